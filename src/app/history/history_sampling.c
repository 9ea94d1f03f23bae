#include "app/history/history_sampling.h"

#include <string.h>

#include "model/events/event.h"
#include "model/model.h"
#include "model/sentinel/repeated_list.h"

#define RATIO_MIN          5
#define REPLIES_PER_SECOND 100 /* recording rate to aim for in a large fleet */
#define QUIET_MS           30000
#define WARMUP_MS          10000

int64_t history_sampling_ratio(size_t servers, int64_t interval_ms)
{
	int64_t ratio =
	    interval_ms > 0 ? (int64_t)servers * 1000 / (REPLIES_PER_SECOND * interval_ms) : 0;

	return ratio > RATIO_MIN ? ratio : RATIO_MIN;
}

/* True if the warm-up is over and no event was logged for QUIET_MS, even if a problem persists. */
static bool is_quiet_period(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct event_log *log = model_events(m);
	const struct event *last =
	    event_log_count(log) > 0 ? event_log_at(log, event_log_count(log) - 1) : NULL;

	return d && d->complete_ms != 0 && now_ms - d->complete_ms >= WARMUP_MS &&
	       (!last || now_ms - last->last_ms >= QUIET_MS);
}

static bool has_same_state(const struct info_facts *a, const struct info_facts *b)
{
	bool has_same_links = endpoint_equal(&a->master, &b->master) &&
			      a->master_link_up == b->master_link_up &&
			      a->connected_slaves == b->connected_slaves;
	bool has_same_transfers = a->sync_in_progress == b->sync_in_progress &&
				  a->sync_full == b->sync_full && a->loading == b->loading &&
				  a->slot_export_bytes == b->slot_export_bytes;
	bool has_same_pause = strcmp(a->failover_state, b->failover_state) == 0 &&
			      strcmp(a->paused_reason, b->paused_reason) == 0;
	bool has_kept_keys = b->keys == a->keys || b->keys >= a->keys / 2;

	return a->role == b->role && strcmp(a->run_id, b->run_id) == 0 && has_same_links &&
	       has_same_transfers && has_same_pause && has_kept_keys;
}

static bool is_significant(const struct node *n, const struct observation *obs)
{
	if (obs->answer != ANSWER_OK)
		return true;
	if (obs->question == ASK_INFO_BRIEF)
		return obs->u.info->sync_full > n->info.sync_full ||
		       obs->u.info->slot_export_bytes > n->info.slot_export_bytes;
	if (obs->question == ASK_INFO)
		return n->info_at_ms == 0 || obs->follows_brief ||
		       !has_same_state(&n->info, obs->u.info);
	if (obs->question == ASK_CLUSTER_INFO)
		return n->cluster_info_at_ms == 0 ||
		       n->cluster_info.state_ok != obs->u.cluster_info->state_ok ||
		       n->cluster_info.current_epoch != obs->u.cluster_info->current_epoch ||
		       n->cluster_info.known_nodes != obs->u.cluster_info->known_nodes ||
		       n->cluster_info.slots_ok != obs->u.cluster_info->slots_ok;
	return true;
}

/* These replies are not polled in every round, so the first one of each period is recorded. The Sentinels take turns
 * with the lists of members, which a replay keeps for three periods. */
static bool repeats_topology(const struct model *m, const struct node *n,
			     const struct observation *obs, int64_t period_ms)
{
	switch (obs->question) {
	case ASK_CLUSTER_NODES:
		return obs->again && obs->answer == ANSWER_OK && n->refusal_count == 0;
	case ASK_SENTINEL_MASTERS:
		return sentinel_list_repeats(m, n, obs, obs->recv_ms - obs->recv_ms % period_ms);
	case ASK_SENTINEL_REPLICAS:
	case ASK_SENTINEL_SENTINELS:
		return sentinel_list_repeats(m, n, obs,
					     obs->recv_ms - obs->recv_ms % (2 * period_ms));
	default:
		return false;
	}
}

bool history_sampling_skips(const struct model *m, const struct observation *obs,
			    int64_t interval_ms, int64_t ratio)
{
	const struct node *n = model_node(m, obs->node_id);

	if (!n || interval_ms <= 0 || !is_quiet_period(m, n, obs->recv_ms))
		return false;
	if (ratio > RATIO_MIN && repeats_topology(m, n, obs, ratio * interval_ms))
		return true;
	return obs->recv_ms / interval_ms % ratio != 0 && !is_significant(n, obs);
}
