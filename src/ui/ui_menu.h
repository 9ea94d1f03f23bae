/* The menu of actions: what can be done to the selection, over whatever screen is shown; and the names
 * of the actions behind `:`. */
#ifndef UI_UI_MENU_H
#define UI_UI_MENU_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tui/pane.h"

struct action_kind;
struct offer;
struct ui;

void ui_menu_open(struct ui *ui);
void ui_menu_open_offer(struct ui *ui, struct offer *offer); /* see ui_offer.h; takes ownership */
void ui_menu_close(struct ui *ui);
bool ui_menu_is_open(const struct ui *ui);
bool ui_menu_is_searching(const struct ui *ui);
void ui_menu_key(struct ui *ui, uint32_t key); /* while it is open */
void ui_menu_select(struct ui *ui, size_t index);
void ui_menu_draw(struct ui *ui, const struct pane *whole);

/* Actions that are typed by their name alone: NULL behind the last one. */
const struct action_kind *ui_action_at(size_t index);
/* False: no action has this name. */
bool ui_action_run(struct ui *ui, const char *name);

#endif
