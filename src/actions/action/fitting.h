/* Decides whether an action fits a selection, and finds the selections that it does fit. */
#ifndef ACTION_FITTING_H
#define ACTION_FITTING_H

#include "actions/action/action.h"

struct action_fits {
	/* Each leads to other commands. Those that can run now come first. Owned. */
	struct action_context *items;
	size_t count;
	bool has_tried_servers; /* false: the deployment has no data node yet */
	/* The obstacle that every data node has, such as "every master has a replica"; or "". */
	char shared_obstacle[SENTENCE_BYTES];
};

/* True if the action is meant for the selection, even if something blocks it now. */
bool action_fits(const struct action_kind *kind, const struct action_context *on,
		 const struct model *m, int64_t now_ms);
/* Tries each group and server of on's deployment, and for an aimed action their load's causes. */
void action_fits_find(const struct action_kind *kind, const struct action_context *on,
		      const struct model *m, int64_t now_ms, struct action_fits *out);
void action_fits_free(struct action_fits *fits);

#endif
