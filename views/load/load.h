/* The Load screen: several panes about one master, the node view_context.node_id. */
#ifndef VIEWS_LOAD_H
#define VIEWS_LOAD_H

#include "views/view.h"

/* The panes of the Load screen, in the order in which Tab visits them. The table of screens must
 * list them in the same order. */
struct server_fact;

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

/* True if the pane is shown. All panes are, except the list of masters if there is only one
 * master. */
bool load_pane_applies(enum load_pane pane, const struct view_context *c);
/* Fills `out` with the rectangles of the panes that fit on the screen, always including the focused
 * pane. Returns their number. */
size_t load_layout(struct view *const views[static LOAD_PANES], const struct view_context *c,
		   enum load_pane focus, int height, int width, struct rect out[static LOAD_PANES]);
/* True if the Load screen helps to diagnose this kind of problem. */
bool load_explains(enum problem_kind kind);
/* Finds the first fact that the screen lists for n, which may be NULL. */
bool load_fact(const struct model *m, const struct node *n, int64_t now_ms,
	       struct server_fact *out);
/* True if v is the top pane, and Enter opens the remedies of its fact. */
bool load_view_leads_on(const struct view *v);
/* True if n, which may be NULL, is a replica. Only its state and its clients are shown then. */
bool load_shows_replica(const struct model *m, const struct node *n);

#endif
