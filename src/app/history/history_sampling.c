#include "config.h"

#include "app/history/history_sampling.h"

#include <string.h>

#include "model/events/event.h"
#include "model/model.h"

#define ONE_IN   5
#define A_SECOND 100 /* of a large fleet: more tell no more */
#define CALM_MS  30000
#define FIRST_MS 10000

int64_t history_sampling_ratio(size_t servers, int64_t interval_ms)
{
	int64_t one_in = interval_ms > 0 ? (int64_t)servers * 1000 / (A_SECOND * interval_ms) : 0;

	return one_in > ONE_IN ? one_in : ONE_IN;
}

/* Nothing has happened for a while. What is wrong may last: it tells the same, too. */
static bool is_calm(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct event_log *log = model_events(m);
	const struct event *last =
	    event_log_count(log) > 0 ? event_log_at(log, event_log_count(log) - 1) : NULL;

	return d && d->complete_ms != 0 && now_ms - d->complete_ms >= FIRST_MS &&
	       (!last || now_ms - last->last_ms >= CALM_MS);
}

static bool tells_the_same(const struct info_facts *a, const struct info_facts *b)
{
	return a->role == b->role && strcmp(a->run_id, b->run_id) == 0 &&
	       endpoint_equal(&a->master, &b->master) && a->master_link_up == b->master_link_up &&
	       a->sync_in_progress == b->sync_in_progress && a->sync_full == b->sync_full &&
	       a->loading == b->loading && a->connected_slaves == b->connected_slaves &&
	       strcmp(a->failover_state, b->failover_state) == 0 &&
	       strcmp(a->paused_reason, b->paused_reason) == 0 &&
	       a->slot_export_bytes == b->slot_export_bytes &&
	       (b->keys == a->keys || b->keys >= a->keys / 2);
}

static bool is_news(const struct node *n, const struct observation *obs)
{
	if (obs->answer != ANSWER_OK)
		return true;
	if (obs->question == ASK_INFO_BRIEF)
		return obs->u.info->sync_full > n->info.sync_full ||
		       obs->u.info->slot_export_bytes > n->info.slot_export_bytes;
	if (obs->question == ASK_INFO)
		return n->info_at_ms == 0 || obs->follows_brief ||
		       !tells_the_same(&n->info, obs->u.info);
	if (obs->question == ASK_CLUSTER_INFO)
		return n->cluster_info_at_ms == 0 ||
		       n->cluster_info.state_ok != obs->u.cluster_info->state_ok ||
		       n->cluster_info.current_epoch != obs->u.cluster_info->current_epoch ||
		       n->cluster_info.known_nodes != obs->u.cluster_info->known_nodes ||
		       n->cluster_info.slots_ok != obs->u.cluster_info->slots_ok;
	return true;
}

bool history_sampling_skips(const struct model *m, const struct observation *obs,
			    int64_t interval_ms, int64_t one_in)
{
	const struct node *n = model_node(m, obs->node_id);

	return n && interval_ms > 0 && obs->recv_ms / interval_ms % one_in != 0 &&
	       is_calm(m, n, obs->recv_ms) && !is_news(n, obs);
}
