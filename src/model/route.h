/*
 * Finds routes to members whose announced address is unreachable from here (containers, port
 * forwarding, tunnels). Such a member is reached through a target instead: an address that the
 * operator gave to redoubt.
 */
#ifndef MODEL_ROUTE_H
#define MODEL_ROUTE_H

#include "model/model.h"

/*
 * Marks an ASK_RESOLVED observation that carries a data node's address in the node's own network.
 */
#define ROUTE_OWN_ADDRESS "itself"

/*
 * True if redoubt must query n for its address in its own network. n is a server whose address the
 * operator gave, and all of the following apply:
 * - No other server lists n at that address.
 * - Its master or a replica is unreachable at the announced address.
 * - No Sentinel has reported n's run id yet.
 * Also true for any replica that its master can only be listing at an unreachable address, and
 * for a matched target in standalone replication that has restarted.
 */
bool route_needs_own_address(const struct model *m, const struct node *n);

/* --- called by the reply handlers in src/model --- */

/* Stops reaching n through its target, if n has also replied at its announced address. */
void route_use_announced(struct model *m, struct node *n);
/* True if a new connection to n may lead to another server, so that only its INFO shows that n is back. */
bool route_may_lead_elsewhere(const struct model *m, const struct node *n);
/*
 * Records an error for `sentinel` if it sees a different running server at n's address than the
 * other Sentinels do. The Sentinels are then in two networks that use the same addresses.
 */
void route_report_conflict(struct model *m, struct node *sentinel, const struct node *n,
			   const struct sentinel_instance *f, enum question question);
/*
 * Merges two nodes that are the same server process, and returns the merged node. Logs that the
 * server is back if redoubt had lost one node and is connected to the other.
 */
struct node *route_merge_nodes(struct model *m, struct node *a, struct node *b);
/*
 * Discards the run id and the replies stored for `member`, because they came from another server at
 * the same address.
 */
void route_forget_identity(struct model *m, struct node *member);
/*
 * Applies n's reply with its address in its own network. The member that is listed at that address
 * is merged with n.
 */
void route_apply_own_address(struct model *m, const struct observation *obs, struct node *n);
/*
 * Handles a hello message in which a Sentinel announces n's address. If n is unreachable, and a
 * target with that id knows the same master, the two nodes are merged. n may be NULL.
 */
void route_apply_hello(struct model *m, struct node *n, const struct sentinel_hello *hello);

/* True for a node that is no target, and has never replied. n may be NULL. */
bool route_is_only_address(const struct node *n);
/* Call when n is listed as working at addr. Moves n there if it has returned at that address. */
void route_follow_listing(struct model *m, struct node *n, const struct endpoint *addr);
/*
 * A target can lead to whichever server is master. Call the first before INFO f replaces n's, and
 * the second afterwards: it matches a promoted replica to the address that its master had listed.
 */
void route_note_promoted(struct model *m, const struct node *n, const struct info_facts *f);
void route_match_promoted(struct model *m, struct node *n);

#define FORMER   "former:"   /* prefix of the node keys with the addresses that a server has left */
#define RESOLVED "resolved:" /* prefix of keys: the addresses of a node's host name */
/* Moves n to the address of its host name if entry f of a Sentinel shows that it has left its own. */
struct node *route_follow_name(struct model *m, const struct node *sentinel, struct node *n,
			       const struct sentinel_instance *f);
/* True if route_follow_name has moved n away from addr (NULL: from any). n may be NULL. */
bool route_is_former(const struct node *n, const struct endpoint *addr);

#endif
