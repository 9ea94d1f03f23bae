/* Verifies the actions that make a node a replica: waits until the node has its master's data. */
#include "actions/commands/nodes.h"

#include <stdio.h>

#include "base/units.h"
#include "actions/failover/failover.h"
#include "model/replication/full_resync.h"
#include "model/phase.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

/* Time limit for the replica to connect, or to start a full resync. */
#define LINK_MS (2 * REPL_RELINK_MS)

static bool is_polled_since_send(const struct action *a, const struct node *n)
{
	return n && node_answers(n) && n->info_at_ms > a->sent_ms;
}

bool attached_is_linked(const struct action *a, const struct model *m)
{
	const struct node *n = failover_bound_node(m, a->on.deployment_id, &a->targets[0]);
	const struct node *master = failover_bound_node(m, a->on.deployment_id, &a->master);

	return is_polled_since_send(a, n) && master && server_last_role(n) == ROLE_REPLICA &&
	       server_was_linked(n) &&
	       model_find_node(m, n->deployment_id, &n->info.master) == master;
}

void attached_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = failover_bound_node(m, a->on.deployment_id, &a->targets[0]);
	const struct node *master = failover_bound_node(m, a->on.deployment_id, &a->master);
	char addr[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES],
	    keys[UNITS_BYTES];
	char why[REPLICATION_FAULT_BYTES] = "it is not linked";
	int64_t since_ms;
	bool was_polled = is_polled_since_send(a, n);

	units_duration(now_ms - a->sent_ms, took);
	if (attached_is_linked(a, m)) {
		action_end(a, ACTION_VERIFIED,
			   "%s replicates from %s after %s, and has its %s key%s",
			   endpoint_format(&n->addr, addr), endpoint_format(&master->addr, to),
			   took, units_count(n->info.keys, keys), n->info.keys == 1 ? "" : "s");
		return;
	}
	/* A full resync has no time limit while it advances. */
	if (was_polled && full_resync_is_running(m, n) &&
	    node_phase_progress(m, n).stalled_ms == 0) {
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "full resync for %s", took);
		return;
	}
	if (now_ms - node_free_since(m, n, node_free_since(m, master, a->sent_ms)) < LINK_MS)
		return;
	if (was_polled && server_is_linked(n) && !master) {
		action_end(a, ACTION_UNKNOWN,
			   "it replicates from %s, but its new master was restarted or has left",
			   endpoint_format(&n->info.master, to));
	} else if (was_polled && server_is_linked(n)) {
		action_end(a, ACTION_FAILED, "it replicates from another master, %s, after %s",
			   endpoint_format(&n->info.master, to), took);
	} else if (was_polled && server_last_role(n) == ROLE_REPLICA) {
		replication_fault_text(m, n, now_ms, why, &since_ms);
		action_end(a, ACTION_FAILED, "it is a replica, but not linked yet: %s", why);
	} else if (was_polled) {
		action_end(a, ACTION_FAILED, "it is still master after %s", took);
	} else {
		action_end(a, ACTION_UNKNOWN, "not known after %s: it does not answer", took);
	}
}
