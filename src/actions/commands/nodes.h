/* What the actions on one node share. */
#ifndef ACTION_NODES_H
#define ACTION_NODES_H

#include "actions/action/action.h"
#include "base/mem.h"

/* The selected node; with a group alone its master. NULL: neither, or of another deployment. */
const struct node *action_node(const struct model *m, const struct action_context *on);
/* The same as the one target; its address is subject and what is typed. NULL and blocked: none. */
const struct node *action_node_prepare(struct action *a, const struct model *m);
/* False if n must not be given the master's address: it is local, and n is on another host. */
bool address_is_valid_at(const struct model *m, const struct node *master, const struct node *n);
/* The same, and blocks the action. */
bool action_check_address(struct action *a, const struct model *m, const struct node *master, const struct node *n);
/* Writes where n keeps its RDB file, as far as that is known. Returns out. */
char *rdb_file_text(const struct node *n, char out[static SENTENCE_BYTES]);
/* kind->follow of what makes the one target a replica of old_master. */
void attached_follow(struct action *a, const struct model *m, int64_t now_ms);
/* True if the node is a replica of old_master and has its data. */
bool attached_is_linked(const struct action *a, const struct model *m);
/* "0.214 ms" "2.14 ms" "12 ms" */
char *round_trip_text(int32_t us, char *out);

#endif
