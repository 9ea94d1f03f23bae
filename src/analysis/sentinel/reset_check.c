#include "analysis/sentinel/reset_check.h"

#include "analysis/sentinel/agreement_verdict.h"
#include "model/failover/group_failover.h"
#include "model/store.h"

#define STALE_MAX 16

static bool is_among(const struct stale_entry *entries, size_t count, uint32_t id)
{
	while (count > 0 && entries[count - 1].node_id != id)
		count--;
	return count > 0;
}

/* True if every responding Sentinel has read the INFO of each replica that is up. */
static bool lists_are_complete(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->replica_count; i++) {
		const struct node *n = model_node(m, g->replicas[i].node_id);

		if (!n || !node_says_replica(n))
			continue;
		for (size_t k = 0; k < g->view_count; k++) {
			const struct sentinel_view *v = &g->views[k];
			const struct member_view *entry =
			    member_view_find(v->replicas, v->replica_count, n->id);

			if (group_view_answers(m, v) &&
			    (!entry || entry->facts.info_refresh_ms == 0))
				return false;
		}
	}
	return true;
}

bool reset_can_remove(const struct model *m, const struct group *g, const struct node *n,
		      int64_t now_ms)
{
	struct stale_entry stale[STALE_MAX];
	size_t count = agreement_stale_entries(m, g, now_ms, stale, STALE_MAX);
	struct agreement a;

	for (size_t i = 0; i < g->member_count + g->peer_count; i++) {
		const struct node *other =
		    model_node(m, i < g->member_count ? g->member_ids[i]
						      : g->peers[i - g->member_count].node_id);

		if (other && !is_among(stale, count, other->id) &&
		    (other->said_down || node_lost_since(other) != 0 ||
		     other->info.sentinel_tilt == 1))
			return false;
	}
	agreement_of(m, g, now_ms, &a);
	return a.agree && lists_are_complete(m, g) && is_among(stale, count, n->id) &&
	       !group_failover_running(m, g, now_ms);
}

bool reset_entry_is_stale(const struct model *m, const struct group *g, const struct node *n,
			  int64_t now_ms)
{
	struct stale_entry stale[STALE_MAX];

	return is_among(stale, agreement_stale_entries(m, g, now_ms, stale, STALE_MAX), n->id);
}

bool reset_entry_is_listed(const struct sentinel_view *v, const struct node *n)
{
	return member_view_find(v->replicas, v->replica_count, n->id) ||
	       member_view_find(v->peers, v->peer_count, n->id);
}
