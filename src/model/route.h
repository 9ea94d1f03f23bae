/*
 * Finds routes to members whose announced address is unreachable from here (containers, port
 * forwarding, tunnels). Such a member is reached at the address of a target instead.
 */
#ifndef MODEL_ROUTE_H
#define MODEL_ROUTE_H

#include "model/model.h"

/* ASK_RESOLVED with this argument carries the address that a data node has in its own network. */
#define ROUTE_OWN_ADDRESS "itself"

/*
 * True if target n must be asked for its own address: no server lists it at the target address, the
 * other members of its group are unreachable at their announced addresses, and no Sentinel has
 * reported its run id yet.
 */
bool route_needs_own_address(const struct model *m, const struct node *n);

/* For the handlers of src/model. */

/*
 * Reports an error on the Sentinel's row if it sees another server than the other Sentinels at n's
 * address while both servers run. The Sentinels are then in two different networks.
 */
void route_report_conflict(struct model *m, struct node *sentinel, const struct node *n,
			   const struct sentinel_instance *f, enum question question);
/*
 * Merges two nodes that are the same process. Logs an event if one was lost and is reachable at the
 * other's address.
 */
struct node *route_merge_nodes(struct model *m, struct node *a, struct node *b);
/*
 * Discards the member's identity and replies, because they came from another server at its address.
 */
void route_forget_identity(struct model *m, struct node *member);
/* Applies a target's reply with the address that it has in its own network. */
void route_apply_own_address(struct model *m, const struct observation *obs, struct node *n);
/*
 * Handles a hello message in which the Sentinel with this id announces n's address. n may be NULL.
 */
void route_apply_hello(struct model *m, struct node *n, const char *sentinel_id);

#endif
