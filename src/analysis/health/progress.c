#include "analysis/health/progress.h"

#include "analysis/health/down_since.h"
#include "model/failover/group_failover.h"
#include "model/replication/full_resync.h"
#include "analysis/failover/latest_failover.h"
#include "model/switchover/unfinished_switchover.h"

/* A running server closes its connections at a promotion, and redoubt reconnects at once. */
#define RECONNECTS_WITHIN_MS 1000
/* A replica tries to connect once a second, and cluster nodes gossip as often. */
#define CONNECTS_WITHIN_MS 5000
/* A Sentinel replaces a silent connection after 15 s (SENTINEL_MIN_LINK_RECONNECT_PERIOD). */
#define NOTICED_WITHIN_MS 20000
/* Between two steps of a switchover. redoubt's own may wait 10 s for the Sentinels' next INFO. */
#define SWITCHES_WITHIN_MS 15000
/* An estimate for a service manager. Loading is not included: the server answers by then. */
#define RESTARTS_WITHIN_MS 10000
/* A cluster's replica waits up to this long to ask for votes (clusterHandleSlaveFailover). */
#define ELECTION_DELAY_MS 1000
/* The winner broadcasts its new role at once. */
#define GOSSIP_MS 1500

static bool is_within(int64_t since_ms, int64_t span_ms, int64_t now_ms)
{
	return since_ms != 0 && now_ms - since_ms < span_ms;
}

static bool resyncs(const struct model *m, const struct node *n)
{
	return node_answers(n) && full_resync_is_running(m, n) && n->sync.tries <= 1 &&
	       n->sync.stuck_ms == 0;
}

static int64_t added_ms(const struct model *m, const struct node *n)
{
	return deployment_saw_since(model_deployment(m, n->deployment_id), n->joined_ms);
}

bool progress_is_joining(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (n->has_served || added_ms(m, n) == 0 || n->link.lost_ms != 0 || n->said_down ||
	    n->sync.tries > 1)
		return false;
	/* A transfer may take long, as long as it advances. */
	return is_within(n->joined_ms, NOTICED_WITHIN_MS, now_ms) ||
	       (resyncs(m, n) && (n->info.loading == 1 ||
				  is_within(n->sync.advanced_ms, NOTICED_WITHIN_MS, now_ms))) ||
	       is_within(n->repointed_ms, CONNECTS_WITHIN_MS, now_ms);
}

int64_t progress_returned_ms(const struct node *n)
{
	if (n->returned_ms != 0 || n->info.role != ROLE_MASTER || n->info.uptime_s < 0 ||
	    n->info.replicated_bytes > 0)
		return n->returned_ms;
	return n->info_at_ms - n->info.uptime_s * 1000;
}

bool progress_is_rejoining(const struct model *m, const struct node *n, int64_t now_ms)
{
	return is_within(progress_returned_ms(n), DEMOTED_WITHIN_MS + CONNECTS_WITHIN_MS, now_ms) ||
	       (n->returned_ms != 0 && resyncs(m, n) &&
		n->sync.down_ms - n->returned_ms < DEMOTED_WITHIN_MS);
}

/* Sentinels repoint the replicas one by one, and a returned one as late as a second master. */
static bool awaits_repointing(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !node_says_master(master) || n->upstream_id == master->id)
		return false;
	return group_failover_running(m, g, now_ms) ||
	       ((n->member || g->view_count > 0) &&
		is_within(master->changed_ms, CONNECTS_WITHIN_MS, now_ms)) ||
	       (group_replica_answering(m, g, n->id) &&
		is_within(n->returned_ms, DEMOTED_WITHIN_MS, now_ms));
}

static bool connects(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (n->info.role != ROLE_REPLICA || n->info.master_link_up == 1)
		return false;
	return resyncs(m, n) || awaits_repointing(m, n, now_ms) ||
	       (node_is_connected(master) &&
		(is_within(n->changed_ms, CONNECTS_WITHIN_MS, now_ms) ||
		 is_within(master->changed_ms, CONNECTS_WITHIN_MS, now_ms)));
}

static bool has_returned(const struct node *n, int64_t span_ms, int64_t now_ms)
{
	return node_is_connected(n) && is_within(n->returned_ms, span_ms, now_ms);
}

const struct failover_record *switchover_in_progress(const struct model *m, const struct group *g,
						     int64_t now_ms)
{
	const struct failover_record *f = failover_latest(m, g);
	const struct node *next = f ? model_node(m, f->new_master_id) : NULL;

	if (!f || f->over || !failover_is_switchover(f) || group_has_unfinished_switchover(m, g) ||
	    !is_within(failover_end_ms(f), SWITCHES_WITHIN_MS, now_ms))
		return NULL;
	return node_is_master_of(m, next, g) && node_says_master(next) && node_answers(next) ? NULL
											     : f;
}

const struct failover_record *promotion_in_gossip(const struct model *m, const struct deployment *d,
						  int64_t now_ms)
{
	size_t count = model_failover_count(m);
	const struct failover_record *f = count > 0 ? model_failover_at(m, count - 1) : NULL;

	return f && f->deployment_id == d->id && f->step_ms[STEP_ODOWN] != 0 &&
		       is_within(failover_replaced_ms(f), GOSSIP_MS, now_ms)
		   ? f
		   : NULL;
}

/* True for what would be an outage if it lasted: a closed connection, a switchover's pause. */
static bool is_brief_interruption(const struct model *m, const struct problem *p, int64_t now_ms)
{
	const struct node *n = model_node(m, p->node_id);

	if (p->kind == PROBLEM_LOST)
		return node_presence(n) == PRESENCE_CLOSED &&
		       is_within(n->link.since_ms, RECONNECTS_WITHIN_MS, now_ms);
	return (p->kind == PROBLEM_PAUSE_BEGINS || p->kind == PROBLEM_REPLICAS_FEW ||
		p->kind == PROBLEM_NOT_MASTER) &&
	       switchover_in_progress(m, model_group(m, p->group_id), now_ms);
}

static bool is_progress(const struct model *m, const struct problem *p, int64_t now_ms)
{
	const struct node *n = model_node(m, p->node_id), *other = model_node(m, p->other_id);

	if (p->kind == PROBLEM_FAILOVER_ENDS)
		return true;
	if (!n || p->health == HEALTH_CRITICAL || n->link.lost_ms != 0)
		return false;
	switch (p->kind) {
	case PROBLEM_SECOND_MASTER_IDLE: /* it is critical once overdue */
	case PROBLEM_LOADING:
		return true;
	case PROBLEM_RESYNC_RUNS:
		return n->sync.tries <= 1;
	case PROBLEM_NOT_ASKED:
	case PROBLEM_NO_INFO:
		return progress_is_joining(m, n, now_ms) && n->refusal_count == 0;
	case PROBLEM_CUT_OFF:
	case PROBLEM_RESYNC_AHEAD:
	case PROBLEM_NEXT_IS_WORSE:
		return n->info.loading == 1 || connects(m, n, now_ms);
	case PROBLEM_READS_REFUSED:
		return progress_is_joining(m, n, now_ms);
	case PROBLEM_CALLED_DOWN:
		return has_returned(n, NOTICED_WITHIN_MS, now_ms) || n->info.loading == 1;
	case PROBLEM_NODE_DOUBTED:
		return has_returned(other, NOTICED_WITHIN_MS, now_ms) ||
		       has_returned(n, CONNECTS_WITHIN_MS, now_ms);
	case PROBLEM_NO_INFO_AGAIN:
	case PROBLEM_NO_EVENTS:
	case PROBLEM_DISAGREEMENT:
	case PROBLEM_REFUSES_ALL:
	case PROBLEM_NODES_REFUSE:
		return has_returned(n, CONNECTS_WITHIN_MS, now_ms) ||
		       (!n->is_sentinel && progress_is_joining(m, n, now_ms));
	default:
		return false;
	}
}

void progress_mark(const struct model *m, struct problems *list, size_t first, int64_t now_ms)
{
	for (size_t i = first; i < list->count; i++) {
		struct problem *p = &list->items[i];
		const struct node *n = model_node(m, p->node_id);

		if (is_brief_interruption(m, p, now_ms))
			p->health = HEALTH_WARNING;
		else if (!is_progress(m, p, now_ms))
			continue;
		p->is_progress = true;
		if (n && p->kind != PROBLEM_SECOND_MASTER_IDLE && progress_is_joining(m, n, now_ms))
			p->health = HEALTH_OK;
	}
}

bool progress_is_demotion(const struct problem *p)
{
	return p->kind == PROBLEM_SECOND_MASTER_IDLE && p->is_progress;
}

/* The Sentinel that completes the quorum decides. */
static int64_t quorum_down_after_ms(const struct model *m, const struct group *g)
{
	int64_t least_ms = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_instance *f = &g->views[i].facts;
		int64_t votes = 0;

		for (size_t k = 0; k < g->view_count; k++)
			votes += group_view_answers(m, &g->views[k]) &&
				 g->views[k].facts.down_after_ms <= f->down_after_ms;
		if (votes >= f->quorum && (least_ms == 0 || f->down_after_ms < least_ms))
			least_ms = f->down_after_ms;
	}
	return least_ms;
}

int64_t progress_failover_due_ms(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t since_ms = master ? node_down_since(m, master) : 0, wait_ms;

	if (since_ms == 0)
		return 0;
	/* Gossip collects the failure reports within half of the timeout (clusterCron). */
	if (master->member)
		return shard_node_timeout_ms(m, g) > 0
			   ? since_ms + shard_node_timeout_ms(m, g) * 3 / 2 + ELECTION_DELAY_MS
			   : 0;
	wait_ms = g->view_count > 0 ? quorum_down_after_ms(m, g) : RESTARTS_WITHIN_MS;
	return wait_ms > 0 ? since_ms + wait_ms : 0;
}
