#include "analysis/health/down_since.h"

#include "analysis/failover/latest_failover.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/prior_failover.h"
#include "analysis/state/transition.h"
#include "base/number.h"

/* Peers that lose a server within this time of each other report the same failure. */
#define SAME_FAILURE_MS 3000

int64_t node_unresponsive_since(const struct node *n)
{
	int64_t lost_ms = node_lost_since(n);

	return lost_ms != 0 && n->link.fell_silent && n->link.last_reply_ms != 0 &&
		       n->link.last_reply_ms < lost_ms
		   ? n->link.last_reply_ms
		   : lost_ms;
}

bool node_failed_unwatched(const struct node *n)
{
	return node_is_unresponsive(n) && (node_lost_since(n) == 0 || n->link.lost_with_all);
}

/* Returns when n fell silent as a master, if no peer has reached it since; else 0. */
static int64_t silent_before_failover(const struct model *m, const struct node *n,
				      const struct peer_report *report)
{
	if (!node_failed_unwatched(n) || report->state != PEER_REPORT_DOWN ||
	    report->served_ms != 0)
		return 0;
	const struct failover_record *f = failover_latest(m, model_group(m, n->group_id));

	return f && model_node_resolve(m, f->old_master_id) == n->id ? f->old_silent_ms : 0;
}

static int64_t down_since(const struct model *m, const struct node *n, bool counts_down_after)
{
	struct peer_report report;
	int64_t lost_ms = node_unresponsive_since(n);

	if (lost_ms != 0 && !n->link.lost_with_all)
		return lost_ms;
	peer_report_of(m, n, &report);
	keep_earliest(&report.since_ms, silent_before_failover(m, n, &report));
	/* A peer that lost it while it still served others had a fault of its own. */
	if (node_failed_unwatched(n) && report.since_ms != 0 && report.served_ms != 0 &&
	    report.served_ms > report.since_ms + SAME_FAILURE_MS)
		return report.served_ms;
	return counts_down_after && report.silent_ms != 0 && report.silent_ms < report.since_ms
		   ? report.silent_ms
		   : report.since_ms;
}

int64_t node_down_since(const struct model *m, const struct node *n)
{
	return down_since(m, n, true);
}

int64_t node_noticed_down_since(const struct model *m, const struct node *n)
{
	return down_since(m, n, false);
}

int64_t shard_node_timeout_ms(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->config[CONFIG_NODE_TIMEOUT] > 0)
			return n->config[CONFIG_NODE_TIMEOUT];
	return 0;
}

static bool has_promoted_in_outage(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; d->cluster->down && i < d->group_count; i++) {
		const struct failover_record *f = failover_latest(m, d->groups[i]);

		if (f && failover_replaced_ms(f) >= d->cluster->down_since_ms)
			return true;
	}
	return false;
}

/* Dates the outage from the first master's failure, not from the later cluster_state:fail. */
int64_t cluster_down_since(const struct model *m, const struct deployment *d)
{
	int64_t first_ms = deployment_saw_since(d, d->cluster->down_since_ms);
	const struct failover_record *f = promotion_in_gossip(m, d, model_now_ms(m));
	bool seen = first_ms != 0;

	keep_earliest(&first_ms, f ? f->step_ms[STEP_LOST] : 0);
	/* A promoted replica no longer reports when it lost its master. */
	if (has_promoted_in_outage(m, d))
		keep_earliest(&first_ms, d->cluster->outage_ms);
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);
		int64_t refused_ms = d->groups[i]->writes.since_ms;

		if (!node_has_slots(n))
			continue;
		/* A partition takes a master's replicas first. Older refusals are separate faults. */
		if (!node_answers(n) || n->said_down || n->returned_ms > refused_ms ||
		    (n->info.good_replicas == 0 &&
		     d->cluster->down_since_ms - refused_ms < ONE_INCIDENT_MS))
			keep_earliest(&first_ms, refused_ms);
		/* Without a majority of masters, a failed one is never flagged as more than PFAIL. */
		bool is_suspected = !node_answers(n) && n->member->flags & CFLAG_PFAIL;

		if (n->member->fail_since_ms == 0 && !is_suspected)
			continue;
		if (!node_answers(n) || refused_ms == 0)
			keep_earliest(&first_ms, node_down_since(m, n));
		/* Peers flag it a node timeout after the unanswered ping (clusterCron). */
		int64_t timeout_ms = seen ? 0 : shard_node_timeout_ms(m, d->groups[i]);

		if (n->member->ping_ms != 0 && timeout_ms > 0)
			keep_earliest(&first_ms, n->member->ping_ms + timeout_ms);
	}
	return first_ms;
}
