/* Whom a cluster's node lists, and as what: its own latest CLUSTER NODES. */
#ifndef VERDICT_CLUSTER_LISTS_H
#define VERDICT_CLUSTER_LISTS_H

#include "model/model.h"

enum listed {
	LISTED_UNKNOWN, /* it does not answer, or was not asked yet */
	LISTED_NOT,     /* no line, or only one of a node that it is being introduced to */
	LISTED_FAILED,  /* fail, or without an address */
	LISTED_SILENT,  /* fail?: it does not reach that one, and has not given it up yet */
	LISTED_REACHED,
};

enum listed cluster_lists(const struct model *m, const struct node *by, const struct node *about);
/* The same of all members of the deployment, in the order of its member_ids, at linear cost; the caller's. */
enum listed *cluster_lists_all(const struct model *m, const struct deployment *d,
			       const struct node *about);
enum listed cluster_lists_at(const struct deployment *d, const enum listed *all, uint32_t id);
/* It answers here, as a node of a cluster. */
bool cluster_node_answers(const struct node *n);
/* The member with that id, also when its address has led to another one since; NULL. */
const struct node *cluster_member_of_id(const struct model *m, const struct deployment *d,
					const char *id);
/* The id of a dead member that nodes still list, though it has no address any more or another server has it;
 * "": none. */
const char *cluster_dead_id(const struct model *m, const struct deployment *d);

#endif
