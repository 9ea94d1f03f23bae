/* What the actions on a cluster's nodes share. */
#ifndef ACTION_MEMBERS_H
#define ACTION_MEMBERS_H

#include "action/action.h"

/* The selected node, else the master of the selected shard. NULL: it is no member of a cluster. */
const struct node *member_selected(const struct model *m, const struct action_context *on);
/* Its address is the subject, and what is typed. */
void member_is_subject(struct action *a, const struct node *n);
/* A question for kind->ask: a CLUSTER subcommand with words in place of its arguments that no server takes.
 * 0: there are no permissions at that node. */
int member_ask(const struct node *n, const char *subcommand, size_t words,
	       char argv[ACTION_ASK_ARGV][NAME_BYTES]);

#endif
