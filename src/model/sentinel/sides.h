/*
 * Sentinels that name the same master are one side of their group. Only a common server,
 * present or lost, joins two sides in one deployment, because a Sentinel id can be copied with a
 * configuration file. This module also decides whether their data nodes belong together. Those of a
 * separate side are in no group, so they are never promoted, demoted or compared with its master.
 *
 * A master has returned with its Sentinel if that Sentinel has a lower epoch and knows no peer or
 * replica, both processes started after the other Sentinels lost its id, and those still miss a
 * data node. An id that is in use on two sides together is a copy. Without a common server, two
 * targets are joined only if the master's name is the same, a data node and that id are lost, no id
 * runs twice, and the peers did not reach the original after both processes had started.
 */
#ifndef SENTINEL_SIDES_H
#define SENTINEL_SIDES_H

#include "model/model.h"

/* True if the group's Sentinels name different masters. Always false in a recording before 1.6. */
bool group_has_sides(const struct model *m, const struct group *g);
/* True if a side that shares no data node with v lists v's Sentinel as down at addr. */
bool side_has_left_address(const struct model *m, const struct group *g,
			   const struct sentinel_view *v, const struct endpoint *addr);
/* True if n is the group's old master, which moved to a new host with its Sentinel. */
bool node_is_returned_master(const struct model *m, const struct group *g, const struct node *n);
/*
 * Merges two deployments if one has lost a master and a Sentinel, and the other can be these two at
 * new addresses. Returns true if it merged any.
 */
bool deployments_merge_returned(struct model *m);
/* True if a separate side has the data node or Sentinel n, and no other side does. */
bool node_is_on_separate_side(const struct model *m, const struct group *g, const struct node *n);
/* True for a data node on a separate side of any group: it may belong to another deployment. */
bool node_may_be_foreign(const struct model *m, const struct node *n);
/* True if re-pointing v's Sentinel may overwrite another deployment, and the operator has not agreed. */
bool side_needs_consent(const struct model *m, const struct group *g,
			const struct sentinel_view *v);
/* Returns a Sentinel of v's side whose id a running Sentinel of another side has too; or NULL. */
const struct node *side_copied_id(const struct model *m, const struct group *g,
				  const struct sentinel_view *v);
/*
 * Updates is_foreign of each view. The epochs of a copy cannot be compared with the original's, so the
 * group stays with the side of its first Sentinel. The mark lasts until the sides share a data node.
 */
void sides_mark_foreign(const struct model *m, struct group *g);
/* True if the Sentinel n answers, or an answering peer reaches it, and its master is known. */
bool sentinel_has_side(const struct model *m, const struct node *n);
/* True if both Sentinels have a side, and monitor no common server. They are in one deployment. */
bool sentinels_monitor_different_servers(const struct model *m, const struct node *a,
					 const struct node *b);

/* Returns the group of another target that has only its name in common with g; or NULL. */
const struct group *group_with_same_name(const struct model *m, const struct group *g);

#endif
