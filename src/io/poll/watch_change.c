/* Requests again the reports that a change has outdated (model/change.h). */
#include "io/poll/watch_private.h"

#include "model/change.h"

/* In a large deployment, the most lists of nodes or replicas that changes cause in one round. */
#define LISTS_PER_ROUND 8

static bool may_request_list(struct watch *w)
{
	return watch_asks_all(w, (int64_t)w->entry_count) || w->lists_on_change++ < LISTS_PER_ROUND;
}

static void poll_sentinels(struct watch *w, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		struct entry *e = watch_find_up(w, g->views[i].sentinel_id);

		if (!e || !may_request_list(w))
			continue;
		if (w->sentinel_groups <= FIRST_MASTERS_MAX)
			watch_ask_once(e, ASK_SENTINEL_MASTERS);
		watch_ask(e, ASK_SENTINEL_REPLICAS, g);
	}
}

static void poll_node(struct watch *w, const struct node *n)
{
	const struct group *g = model_group(w->config.model, n->group_id);
	int64_t changed_ms = n->changed_ms > n->outdated_ms ? n->changed_ms : n->outdated_ms;
	struct entry *e = watch_find_entry(w, n->id);

	if (!e || changed_ms <= e->polled_change_ms)
		return;
	e->polled_change_ms = changed_ms;
	if (change_outdates(n, ASK_INFO))
		watch_ask_once(e, ASK_INFO);
	if (n->is_sentinel && node_is_connected(n))
		watch_ask_once(e, ASK_SENTINEL_MASTERS);
	if (change_outdates(n, ASK_CLUSTER_INFO))
		watch_ask_once(e, ASK_CLUSTER_INFO);
	if (change_outdates(n, ASK_CLUSTER_NODES)) {
		e->nodes_applied_ms = 0;
		/* Its own role or link has changed, not only the cluster's state. */
		if ((n->repointed_ms >= n->member->self_ms ||
		     n->returned_ms >= n->member->self_ms) &&
		    may_request_list(w))
			watch_ask_once(e, ASK_CLUSTER_NODES);
	}
	if (node_is_master_of(w->config.model, n, g))
		poll_sentinels(w, g);
}

/* A report that the node is up replaces all older ones. Later, the rounds repeat the request. */
void watch_poll_reporter(struct watch *w, const struct node *n)
{
	bool is_back = n && model_now_ms(w->config.model) - n->returned_ms < w->config.interval_ms;
	const struct fail_claim *report = is_back ? newest_failure_report(n) : NULL;

	if (report && may_request_list(w))
		watch_ask_list(w, report->by);
}

void watch_poll_changes(struct watch *w, const struct deployment *d)
{
	const struct node *n;

	for (size_t cursor = 0;
	     d->settling_ms != 0 && (n = model_next_member(w->config.model, d->id, &cursor));)
		poll_node(w, n);
}
