/* Handles `:roll` and the keys of its screen. views/roll.c draws the screen, and
 * src/maintenance/roll_session.c stores the plan. */
#ifndef UI_UI_ROLL_H
#define UI_UI_ROLL_H

#include "base/buf.h"
#include "ui/ui_line.h"
#include "views/keymap.h"

struct ui;

/* `argument` is "", "off", or any of "new", "hosts", "to VERSION" and "since TIME". Returns false
 * with the reason in err. */
bool ui_roll_open(struct ui *ui, const char *argument, struct buf *err);
void ui_roll_complete(struct ui *ui, const char *typed, struct line_candidates *out);
void ui_roll_command(struct ui *ui, enum command cmd); /* the key that stands for a plain :roll */
/* Handles a key. Returns true if the screen is shown and the key belongs to it. */
bool ui_roll_key(struct ui *ui, uint32_t key, enum command cmd);

#endif
