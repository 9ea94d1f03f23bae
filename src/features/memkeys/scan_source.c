#include "features/memkeys/scan_source.h"

#include "analysis/failover/ranking.h"
#include "analysis/replication/lag.h"
#include "analysis/state/server_state.h"
#include "analysis/state/transition.h"
#include "model/failover/group_failover.h"

#define LAGGING_FROM_MS 1000

static bool lags(const struct model *m, const struct node *replica)
{
	struct lag lag;

	lag_without_trend(m, replica, &lag);
	return lag.current && lag.delay_ms >= LAGGING_FROM_MS;
}

static bool is_in_sync(const struct model *m, const struct node *n)
{
	return node_answers(n) && server_is_linked(n) && !replica_has_half_open_link(m, n) &&
	       !lags(m, n);
}

struct scan_source scan_source_choose(const struct model *m, const struct group *g)
{
	const struct node *candidate = ranking_candidate(m, g, RANK_FOR_SWITCHOVER);
	uint32_t master_id = model_node_resolve(m, g->master_id);
	struct scan_source s = {.group_id = g->id, .master_id = master_id, .node_id = master_id};

	FOR_EACH_MEMBER(n, m, g)
		if (n->id != master_id && is_in_sync(m, n) &&
		    (s.node_id == master_id || model_node(m, s.node_id) == candidate))
			s.node_id = n->id;
	return s;
}

enum source_trouble scan_source_trouble(const struct model *m, const struct scan_source *s,
					int64_t now_ms)
{
	const struct group *g = model_group(m, s->group_id);
	const struct node *n = model_node(m, s->node_id);

	if (!g || !n || !model_node(m, s->master_id))
		return SOURCE_NO_MASTER;
	if ((group_failover_running(m, g, now_ms) && !group_failover_awaits_replicas(m, g)) ||
	    switchover_in_progress(m, g, now_ms) ||
	    model_node_resolve(m, g->master_id) != s->master_id)
		return SOURCE_FAILOVER;
	if (s->node_id == s->master_id)
		return server_is_replica(n) ? SOURCE_FAILOVER : SOURCE_FINE;
	if (node_says_master(n))
		return SOURCE_FAILOVER;
	return server_is_unlinked(n) || n->group_id != g->id ? SOURCE_UNLINKED : SOURCE_FINE;
}

bool scan_source_lags(const struct model *m, const struct scan_source *s)
{
	const struct node *n = model_node(m, s->node_id);

	return n && s->node_id != s->master_id && lags(m, n);
}

unsigned scan_source_slots(const struct model *m, const struct scan_source *s)
{
	const struct node *master = model_node(m, s->master_id);
	unsigned slots = 0;

	for (size_t i = 0; master && master->member && i < master->member->slot_count; i++)
		slots += master->member->slots[i].last - master->member->slots[i].first + 1u;
	return slots;
}
