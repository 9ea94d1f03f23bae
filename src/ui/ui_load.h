/* Controls the Load screen: which master it shows, which pane has the focus, and which servers are
 * queried while it is open. */
#ifndef UI_UI_LOAD_H
#define UI_UI_LOAD_H

#include "views/load/load.h"

struct ui;

struct ui_load {
	uint32_t group_id;   /* the group whose master is shown; 0: none yet */
	uint32_t replica_id; /* shown instead of that master; 0: none */
	/* Id of the row that was last selected in the list of masters. */
	uint64_t marked_id;
	/* The operator selected the master, so the screen no longer switches to the one in the
	 * status line. */
	bool is_chosen;
	enum load_pane focus;
};

/* Resets the Load screen and chooses its initial server. Call it before the screen is shown. */
void ui_load_open(struct ui *ui);
/* Chooses the master for the Load screen: the one that the operator selected, or else the one whose
 * load problem is in the status line. `judged` is the current health verdict, or NULL. */
void ui_load_select_master(struct ui *ui, const struct judged *judged);
/* Replaces a replica that is shown with its master. */
void ui_load_leave_replica(struct ui *ui);
/* Returns the node id of the master or replica that is shown, or 0. */
uint32_t ui_load_node(const struct ui *ui);
void ui_load_move_focus(struct ui *ui, int step);
void ui_load_draw(struct ui *ui, const struct view_context *frame, const struct pane *body);
void ui_load_tick(struct ui *ui);

#endif
