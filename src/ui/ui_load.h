/* The screen Load: which master it shows, which pane has the focus, and what servers are asked while it is open. */
#ifndef UI_UI_LOAD_H
#define UI_UI_LOAD_H

#include "views/load.h"

struct ui;

struct ui_load {
	uint32_t group_id;  /* whose master is shown; 0: none yet */
	uint64_t marked_id; /* the row of masters that was selected for it */
	bool is_chosen;     /* by the operator: line 2 no longer decides */
	enum load_pane focus;
};

/* Is called before the screen is shown. */
void ui_load_open(struct ui *ui);
/* Follows the selection among the masters, else line 2. judged may be NULL. */
void ui_load_settle(struct ui *ui, const struct judged *judged);
/* Returns the master that is shown; 0: none. */
uint32_t ui_load_node(const struct ui *ui);
void ui_load_move_focus(struct ui *ui, int step);
void ui_load_draw(struct ui *ui, const struct view_context *frame, const struct pane *body);
void ui_load_tick(struct ui *ui);

#endif
