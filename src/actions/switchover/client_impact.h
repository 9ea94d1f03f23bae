/* Measures the impact of a running switchover on clients. This module schedules the CLIENT LIST
 * requests, and reconnects.h evaluates the replies. Call these functions in order:
 *
 *   client_impact_begin         Writes are paused. The old master's clients are listed once, just
 *                               before they are disconnected.
 *   client_impact_promoted      The new master is known. If it was a replica until now, its clients
 *                               are listed once, to find those that read from replicas.
 *   client_impact_disconnected  The clients were disconnected. The new master's clients are listed
 *                               repeatedly until all have reconnected.
 *
 * If CLIENT LIST is not permitted, or would block the server for too long, the impact stays unknown
 * and the switchover continues. */
#ifndef SWITCHOVER_CLIENT_IMPACT_H
#define SWITCHOVER_CLIENT_IMPACT_H

#include "actions/switchover/switchover.h"
#include "actions/switchover/reconnects.h"

struct client_impact;

/* Starts measuring how the switchover affects clients. paused_ms is when the write pause was sent
 * to the old master. `redirects` is true for a cluster, whose clients are connected to every
 * node. */
void client_impact_begin(struct action *a, const struct model *m, const struct node *old,
			 int64_t paused_ms, bool redirects);
void client_impact_promoted(struct action *a, uint32_t new_id, bool was_replica);
void client_impact_disconnected(struct action *a, int64_t now_ms);
/* True until every client that had to wait has reconnected, or the measurement has ended. States
 * that wait in the action's dialog. */
bool client_impact_waits(struct action *a, int64_t now_ms);
/* True if the old master was seen without clients, so that nothing waits for them. */
bool client_impact_is_none(const struct action *a);
/* Sets *ms to how long client writes waited during the switchover, or to FACT_UNKNOWN. Returns
 * false if the length of the pause should be reported instead. */
bool client_impact_wait_ms(const struct action *a, int64_t *ms);
/* Formats how long writes waited ("writes waited 0.5 s"), and which clients are still connected to
 * the old master. Returns false if nothing was measured. */
bool client_impact_format(const struct action *a, const struct model *m, char *out, size_t size);
/* Formats which clients are still connected to the old master, for an action that paused no writes.
 * Returns false if there are none. */
bool client_impact_format_staying(const struct action *a, const struct model *m, char *out,
				  size_t size);
void client_impact_describe(struct action *a, const struct model *m);

/* Returns the id of the node that must be sent CLIENT LIST now, or 0 for none. */
uint32_t client_impact_node_to_list(const struct action *a, int64_t now_ms);
/* Handles a node's reply to CLIENT LIST; c is NULL if there was no reply. */
void client_impact_handle_list(struct action *a, uint32_t node_id,
			       const struct client_list_reply *c, int64_t now_ms);

#endif
