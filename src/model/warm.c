#include "model/warm.h"

#include "base/cpu_cache.h"
#include "model/clients/clients.h"
#include "model/load/load.h"
#include "model/load/load_history.h"
#include "model/node_settings.h"
#include "model/series.h"

void node_warm_state(const struct node *n)
{
	if (!n)
		return;
	CPU_CACHE_WARM_MEMBERS(n, id, link.round_trips);
	CPU_CACHE_WARM_MEMBERS(n, keys, addr.host[0]);
	CPU_CACHE_WARM_MEMBERS(n, addr.port, addr.port);
	CPU_CACHE_WARM_MEMBERS(n, info.role, info.role);
}

/* Leaves out the ends of long texts, and the graph of the lag. */
void node_warm(const struct node *n)
{
	if (!n)
		return;
	node_warm_state(n);
	CPU_CACHE_WARM_MEMBERS(n, labels, event_link.cause);
	CPU_CACHE_WARM_MEMBERS(n, watchers, info.master.host[0]);
	CPU_CACHE_WARM_MEMBERS(n, info.master.port, rejoined_ms);
	CPU_CACHE_WARM_MEMBERS(n, cluster_info, repl_rate_bytes_s);
	CPU_CACHE_WARM_MEMBERS(n, lag_bytes.count, series);
}

static void warm_owned(const struct node *n)
{
	if (!n)
		return;
	cpu_cache_warm(n->info.replicas, n->info.replica_count * sizeof(*n->info.replicas));
	cpu_cache_warm(n->load, sizeof(*n->load));
	cpu_cache_warm(n->load_past, sizeof(*n->load_past));
	if (n->member) {
		CPU_CACHE_WARM_MEMBERS(n->member, flags, master_id);
		CPU_CACHE_WARM_MEMBERS(n->member, bus_port, unlinked);
		CPU_CACHE_WARM_MEMBERS(n->member, sought_by, sought_by);
	}
	if (n->clients)
		CPU_CACHE_WARM_MEMBERS(n->clients, run_id, run_id);
	cpu_cache_warm(n->settings, sizeof(*n->settings));
}

static void warm_group(const struct group *g)
{
	if (!g)
		return;
	CPU_CACHE_WARM_MEMBERS(g, id, name[0]);
	CPU_CACHE_WARM_MEMBERS(g, master_id, ckquorum.usable);
	CPU_CACHE_WARM_MEMBERS(g, ckquorum_from, loss.earlier.verdict);
	CPU_CACHE_WARM_MEMBERS(g, loss.record.verdict, loss.record.keys_after);
	CPU_CACHE_WARM_MEMBERS(g, loss.record.is_restart, rival_name[0]);
	CPU_CACHE_WARM_MEMBERS(g, rival_ms, judged_ms);
}

static void warm_views(const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];

		CPU_CACHE_WARM_MEMBERS(v, sentinel_id, freed_ms);
		CPU_CACHE_WARM_MEMBERS(v, facts.addr.host[0], facts.addr.host[0]);
		CPU_CACHE_WARM_MEMBERS(v, facts.addr.port, peers_at_ms);
		CPU_CACHE_WARM_MEMBERS(v, ckquorum_at_ms, dissent_ms[0]);
	}
}

static void warm_lists(const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];

		cpu_cache_warm(v->replicas, v->replica_count * sizeof(*v->replicas));
	}
}

void node_warm_parts(const struct model *m, const struct node *n)
{
	if (!n)
		return;
	warm_owned(n);
	cpu_cache_warm(n->series, offsetof(struct series, known));
	warm_group(model_group(m, n->group_id));
}

void group_warm(const struct model *m, const struct group *g)
{
	if (!g)
		return;
	warm_group(g);
	warm_views(g);
	for (size_t i = 0; i < g->member_count; i++)
		node_warm(model_node(m, g->member_ids[i]));
	for (size_t i = 0; i < g->member_count; i++)
		warm_owned(model_node(m, g->member_ids[i]));
	warm_lists(g);
}

/* Each stage follows the pointers that the previous call has loaded. */
void groups_warm_ahead(const struct model *m, const struct deployment *d, size_t index)
{
	if (index + 3 < d->group_count)
		warm_group(d->groups[index + 3]);
	if (index + 2 < d->group_count) {
		cpu_cache_warm(d->groups[index + 2]->member_ids, 1);
		warm_views(d->groups[index + 2]);
	}
	for (size_t i = 0; index + 1 < d->group_count && i < d->groups[index + 1]->member_count;
	     i++)
		node_warm_state(model_node(m, d->groups[index + 1]->member_ids[i]));
}
