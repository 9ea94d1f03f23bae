#include "analysis/health/health_checks.h"

#include "analysis/cluster/bus.h"
#include "analysis/drift/modules.h"
#include "analysis/failover/successor.h"
#include "analysis/health/peer_report.h"
#include "model/server_kind.h"
#include "model/replication/full_resync.h"
#include "analysis/state/server_state.h"

void find_missing_module(const struct model *m, const struct node *n, struct problems *list)
{
	const struct node *master = model_node(m, n->upstream_id);
	const struct group *g;
	struct module_difference module;
	struct successor s;

	if (server_last_role(n) != ROLE_REPLICA || !modules_find_missing(n, master, &module))
		return;
	g = model_group(m, n->group_id);
	if (n->sync.skipped > 0 || full_resync_failures(n) > 0 ||
	    (g && successor_lacks_keys(m, g, n, &s)))
		problem_add(list, PROBLEM_MODULE_MISSING, n, 0)->other_id = master->id;
}

void find_bus_fault(const struct model *m, const struct deployment *d, struct problems *list)
{
	static const enum problem_kind kinds[] = {[BUS_NO_PONG] = PROBLEM_BUS_CLOSED,
						  [BUS_NO_HANDSHAKE] = PROBLEM_BUS_HANDSHAKE,
						  [BUS_NO_PEERS] = PROBLEM_BUS_UNUSED};
	struct bus_fault fault;

	if (bus_fault_of(m, d, &fault))
		problem_add(list, kinds[fault.kind], fault.node, 0)->count = fault.port;
}

/*
 * A replica tries to connect when its link breaks, and then once a second. Its master counts the
 * attempts that succeeded.
 */
int64_t replica_reconnections(const struct model *m, const struct node *n, int64_t gap_s)
{
	const struct info_facts *f = &n->info;
	const struct node *master = f->all_link_attempts > 1 ? model_node(m, n->upstream_id) : NULL;
	int64_t count, served;

	if (!master || f->master_link_up_s > gap_s)
		return 0;
	bool has_attempts =
	    f->link_attempts >= 0 && f->disconnected_s >= 0 && f->master_link_up_s >= 0;
	bool has_resyncs = master->info.sync_full >= 0 && master->info.sync_partial_ok >= 0 &&
			   master->info.connected_slaves >= 0;

	if (!has_attempts || !has_resyncs)
		return 0;
	count = f->all_link_attempts -
		(f->link_attempts > f->disconnected_s ? f->link_attempts : f->disconnected_s + 1);
	served =
	    master->info.sync_full + master->info.sync_partial_ok - master->info.connected_slaves;
	if (served < count)
		count = served;
	return count >= RELINKS_LEAST && f->uptime_s >= 0 && f->uptime_s / count <= gap_s ? count
											  : 0;
}

void find_reconnections(const struct model *m, const struct node *n, struct problems *list)
{
	int64_t count = replica_reconnections(m, n, RELINKS_GAP_MS / 1000);

	if (count > 0 && n->info.uptime_s < INT32_MAX &&
	    !link_is_flapping(&model_node(m, n->upstream_id)->relinks, model_now_ms(m)))
		problem_add(list, PROBLEM_RECONNECTS, n, n->info_at_ms - n->info.uptime_s * 1000)
		    ->count = count;
}

bool node_is_internal(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return n->info_at_ms == 0 && !n->is_target && deployment_provider(m, d) &&
	       d->kind == KIND_REPLICATION && peer_report_is_up(m, n);
}
