#include "analysis/health/restart_advice.h"

#include "base/text.h"
#include "model/failover/failovers.h"
#include "analysis/copies/copies.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/peer_report.h"
#include "analysis/state/server_state.h"

/*
 * Returns n's group. A replaced master has none until the Sentinels list it again, so the group
 * comes from its last failover.
 */
static const struct group *group_of_server(const struct model *m, const struct node *n)
{
	for (size_t i = model_failover_count(m); n->group_id == 0 && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (model_node_resolve(m, f->old_master_id) == n->id)
			return model_group(m, f->group_id);
	}
	return model_group(m, n->group_id);
}

const struct node *restart_needs_replicaof(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = group_of_server(m, n);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!d || d->kind == KIND_CLUSTER || n->is_sentinel)
		return NULL;
	/* A replica's configuration file names its master already. */
	if (server_last_role(n) == ROLE_REPLICA)
		return NULL;
	if (!master || master == n || !peer_report_is_up(m, master))
		return NULL;
	return master;
}

char *restart_replicaof_text(const struct node *master, char out[static RESTART_REPLICAOF_BYTES])
{
	const struct endpoint *e = &master->addr;

	text_format(out, RESTART_REPLICAOF_BYTES,
		    "replicaof %s %u in its configuration file, or --replicaof %s %u on its "
		    "command line",
		    e->host, e->port, e->host, e->port);
	return out;
}

/* Sentinels list a replaced master as a replica, but have no offset for it. */
static bool is_known_replica(const struct model *m, const struct node *n)
{
	return n->lag_at_ms != 0 || copy_of(m, n).held.last_write.stream != 0;
}

bool restart_retirement_warning(const struct model *m, const struct node *n,
				char out[static SENTENCE_BYTES])
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	bool was_master = node_was_master(n) || node_was_lost_as_master(m, n) ||
			  (node_is_master_of(m, n, model_group(m, n->group_id)) &&
			   !server_is_presumed_master(m, n));
	char addr[ENDPOINT_TEXT_BYTES];

	if (!d || d->kind == KIND_CLUSTER || n->is_sentinel ||
	    server_last_role(n) == ROLE_REPLICA || (!was_master && is_known_replica(m, n)))
		return false;
	text_format(
	    out, SENTENCE_BYTES,
	    "%s %s return as a second master, and %s. Disable its service, or add replicaof to "
	    "its configuration",
	    endpoint_format(&n->addr, addr), was_master ? "would" : "may",
	    d->kind == KIND_SENTINEL ? "after SENTINEL RESET no Sentinel would demote it"
				     : "nothing would demote it");
	return true;
}
