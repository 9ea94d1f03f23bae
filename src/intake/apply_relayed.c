/* Stores what peers relay of data nodes: SENTINEL INFO-CACHE and CLUSTER SHARDS. */
#include <string.h>
#include <sys/param.h>

#include "model/store.h"
#include "model/server_timing.h"
#include "model/phase.h"

/* INFO has no address, so the Sentinel's lists identify the server. */
static struct node *listed_as(struct model *m, const struct sentinel_view *v, const char *run_id)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if (strcmp(v->replicas[i].facts.run_id, run_id) == 0)
			return node_get(m, v->replicas[i].node_id);
	return v->switched_ms == 0 && strcmp(v->facts.run_id, run_id) == 0
		   ? node_by_addr(m, &v->facts.addr)
		   : NULL;
}

/* The delay assumes the master's average rate since its previous report. */
static void measure_replicas(struct model *m, const struct node *master, const struct info_facts *f,
			     int64_t offset, int64_t at_ms)
{
	int64_t written = master->relayed_ms != 0 ? offset - master->relayed.offset : 0;

	for (const struct info_replica *r = f->replicas; r && r < f->replicas + f->replica_count;
	     r++) {
		struct node *n = node_by_addr(m, &r->addr);

		if (!n || r->offset <= 0)
			continue;
		n->relayed.lag_bytes = MAX(offset - r->offset, 0);
		if (written > 0 || n->relayed.lag_bytes == 0)
			n->relayed_delay_ms =
			    (int64_t)MIN(INT32_MAX, (double)n->relayed.lag_bytes *
							(double)(at_ms - master->relayed_ms) /
							(double)MAX(written, 1));
	}
}

/* True for a cluster node that has just started. It lists offset 0 until a peer has answered it. */
static bool may_lack_gossip(const struct model *m, const struct node *by)
{
	int64_t started_ms = by->returned_ms != 0 ? by->returned_ms : node_started_ms(by);

	if (by->is_sentinel || started_ms == 0)
		return false;
	return info_loads_files(&by->info) ||
	       m->now_ms - node_free_since(m, by, started_ms) < PEERS_CONNECT_MS;
}

void apply_relayed(struct model *m, const struct observation *obs, struct node *by)
{
	const struct relayed_list *list = obs->u.relayed;
	const struct group *g =
	    obs->arg ? group_find(deployment_get(m, by->deployment_id), obs->arg) : NULL;
	const struct sentinel_view *v = g ? group_view(g, by->id) : NULL;

	for (size_t i = 0; i < list->count; i++) {
		struct relayed_facts f = list->items[i];
		struct node *n = v ? listed_as(m, v, f.id) : node_by_key(m, "cluster:", f.id);

		bound_number(&f.offset);
		if (!n || !f.id[0] || f.offset < 0 || f.age_ms < 0 || f.age_ms > INT32_MAX)
			continue;
		if (f.offset == 0 && may_lack_gossip(m, by))
			continue;
		if (list->master && i + 1 == list->count)
			measure_replicas(m, n, list->master, f.offset,
					 MAX(m->now_ms - f.age_ms, n->relayed_ms));
		if (m->now_ms - f.age_ms < n->relayed_ms) /* another Sentinel had a newer INFO */
			continue;
		n->relayed = f;
		n->relayed.lag_bytes = n->relayed_delay_ms = FACT_UNKNOWN;
		n->relayed_ms = m->now_ms - f.age_ms;
		m->changed |= TOPIC_VALUES;
	}
}
