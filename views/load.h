/* The screen Load: several panes about the master in the context's node_id. */
#ifndef VIEWS_LOAD_H
#define VIEWS_LOAD_H

#include "views/view.h"

/* In the order of Tab, and of their rows in the table of screens. */
enum load_pane {
	LOAD_MASTERS,
	LOAD_CAUSES,
	LOAD_COMMAND_LIST,
	LOAD_CLIENTS,
	LOAD_SLOW_LOG,
	LOAD_THREAD,
	LOAD_PANES
};

extern const struct view_ops load_masters_view, load_causes_view, load_commands_view,
    load_clients_view, load_slow_log_view, load_thread_view;

/* False for the list of masters where there is only one. */
bool load_pane_applies(enum load_pane pane, const struct view_context *c);
/* Fills out for the panes that have room, of which the focused one always is one. Returns how many. */
size_t load_layout(struct view *const views[static LOAD_PANES], const struct view_context *c,
		   enum load_pane focus, int height, int width, struct rect out[static LOAD_PANES]);
/* True for a problem that this screen explains. */
bool load_explains(enum problem_kind kind);

#endif
