/* Measures the impact of a running switchover on clients. This module schedules the CLIENT LIST
 * requests, and reconnects.h evaluates the replies. Call these functions in order:
 *
 *   client_impact_begin     Writes are paused. The old master is listed once, just before its clients are
 *                  disconnected.
 *   client_impact_promoted  The new master is known. If it was a replica until now, it is listed once, to
 *                  find the clients that read from replicas.
 *   client_impact_disconnected    The clients were disconnected. The new master is listed repeatedly until all of
 *                  them have reconnected.
 *
 * If CLIENT LIST is not permitted, or would block the server for too long, the impact stays unknown
 * and the switchover continues. */
#ifndef SWITCHOVER_CLIENT_IMPACT_H
#define SWITCHOVER_CLIENT_IMPACT_H

#include "action/action.h"
#include "switchover/reconnects.h"

struct client_impact;

/* `redirects` is true for a cluster, whose clients are connected to every node. */
void client_impact_begin(struct action *a, const struct node *old, int64_t paused_ms,
			 bool redirects);
void client_impact_promoted(struct action *a, uint32_t new_id, bool was_replica);
void client_impact_disconnected(struct action *a, int64_t now_ms);
/* True when every client that had to wait has reconnected, or the measurement has ended. */
bool client_impact_is_over(const struct action *a, int64_t now_ms);
/* Sets *ms to the result of reconnects_waited_ms. Returns false if there is nothing to report. */
bool client_impact_wait_ms(const struct action *a, int64_t *ms);
/* Formats "writes waited 0.5 s" and the clients that stay on the old master. Returns false if
 * nothing was measured. */
bool client_impact_format(const struct action *a, const struct model *m, char *out, size_t size);
/* Formats only the clients that stay on the old master, for an action that paused no writes. */
bool client_impact_format_staying(const struct action *a, const struct model *m, char *out,
				  size_t size);
void client_impact_describe(struct action *a, const struct model *m);

/* Implement clients_of and clients_are of struct action_kind. client_impact_node_to_list returns the id of the node
 * whose clients must be listed now, or 0. client_impact_handle_list handles the list; c is NULL if there was no
 * reply. */
uint32_t client_impact_node_to_list(const struct action *a, int64_t now_ms);
void client_impact_handle_list(struct action *a, uint32_t node_id,
			       const struct client_list_reply *c, int64_t now_ms);

#endif
