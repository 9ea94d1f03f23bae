/*
 * The tabs, which never come and go, and the screens that share one. Problems and the Doctor are two
 * panes of one tab, and so are the failovers and the events. The focused pane has most of the rows.
 */
#ifndef UI_UI_TABS_H
#define UI_UI_TABS_H

#include "views/view.h"

#define TABS_MAX 8

struct ui;

size_t ui_tabs(const struct ui *ui, struct tab out[static TABS_MAX], size_t *active);
/* Returns the other pane of that screen's tab, or the screen itself. */
size_t ui_partner_of(size_t screen);
/* Draws the current screen, which has a partner. */
void ui_draw_with_partner(struct ui *ui, const struct view_context *c, const struct pane *body);

#endif
