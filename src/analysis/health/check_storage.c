/* Checks for memory and disk problems of a data node that still serves its clients. */
#include "analysis/health/health_checks.h"

#include "analysis/replication/data_loss.h"
#include "model/sentinel/agreement.h"
#include "analysis/clients/client_checks.h"
#include "analysis/failover/successor.h"
#include "analysis/state/transition.h"

static bool is_replica_without_disk(const struct node *n)
{
	return n && server_last_role(n) == ROLE_REPLICA &&
	       (status_failed(n->info.aof_last_write_status) ||
		status_failed(n->info.rdb_last_bgsave_status));
}

/*
 * Such a replica replies MISCONF to PING, which Sentinels treat as no reply
 * (sentinel.c:sentinelPingReplyCallback).
 */
bool node_is_down_by_disk_error(const struct node *n)
{
	return n && node_answers(n) && n->said_down && n->info.mode != MODE_CLUSTER &&
	       is_replica_without_disk(n);
}

static void find_full_disk(const struct node *n, struct problems *list)
{
	const struct info_facts *f = &n->info;

	if (node_is_down_by_disk_error(n))
		problem_add(list, PROBLEM_DISK_BARS, n, 0);
	else if (is_replica_without_disk(n))
		problem_add(list, PROBLEM_REPLICA_DISK, n, 0);
	/* Without rewrites, the AOF grows until the disk is full. */
	if (f->aof_enabled == 1 && status_failed(f->aof_last_bgrewrite_status))
		problem_add(list, PROBLEM_REWRITE_FAILS, n, 0)->count = f->aof_size_bytes;
}

/* Skipped if redoubt saw the restart: data_loss.c then reports the number of lost keys. */
static void find_unread_dump(const struct group *g, const struct node *n, struct problems *list)
{
	int64_t bytes = data_loss_unread_dump_bytes(n);

	if (bytes > 0 && !(g && g->loss.since_ms != 0))
		problem_add(list, PROBLEM_DUMP_LEFT, n, n->info_at_ms - n->info.uptime_s * 1000)
		    ->count = bytes;
}

static void find_missing_keys(const struct model *m, const struct group *g, const struct node *n,
			      struct problems *list)
{
	struct successor s;

	if (g && successor_lacks_keys(m, g, n, &s))
		problem_add(list, PROBLEM_KEYS_MISSING, n, 0);
}

void find_storage_problems(const struct model *m, const struct group *g, const struct node *n,
			   struct problems *list)
{
	find_full_disk(n, list);
	find_unread_dump(g, n, list);
	client_checks_find_problems(n, list);
	find_missing_keys(m, g, n, list);
}

static bool would_be_worse(const struct model *m, const struct group *g, const struct node *n)
{
	struct successor s;

	successor_of(m, g, n, false, &s);
	return s.state == SUCCESSOR_WORSE;
}

static bool has_worse_replica(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++)
		if (would_be_worse(m, g, model_node(m, g->member_ids[i])))
			return true;
	return false;
}

/*
 * Reports a leftover min-replicas-to-write on any eligible replica, not only on the current
 * candidate: the offsets at the time of the crash decide which one is promoted.
 */
static void find_leftover_fence(const struct model *m, const struct group *g,
				const struct forecast *f, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);

	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		struct problem *p;

		if (!n || f->replicas[i].passed_over != 0 || !successor_may_be_fenced(master, n) ||
		    !would_be_worse(m, g, n))
			continue;
		p = problem_add(list, PROBLEM_NEXT_IS_WORSE, n, 0);
		p->ready = READY_YES;
		p->other_id = g->master_id;
		p->count = (int64_t)f->eligible;
		return;
	}
}

/* Skips standalone replication, where the operator chooses the replica and the dialog warns. */
void find_unfit_candidate(const struct model *m, const struct group *g, int64_t now_ms,
			  struct problems *list)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *master = model_node(m, g->master_id);
	const struct node *n;
	struct successor s;
	struct forecast f;
	size_t cursor = 0;
	bool is_switching = agreement_is_switching(m, g, now_ms);

	if (!d || d->kind == KIND_REPLICATION || !master || !node_answers(master) ||
	    !has_worse_replica(m, g))
		return;
	forecast_group(m, g, FORECAST_CRASH, now_ms, &f, NULL);
	while ((n = successor_next_drawback(m, g, &f, &cursor, &s))) {
		struct problem *p;

		if (s.state != SUCCESSOR_WORSE ||
		    (is_switching && successor_may_be_fenced(master, n)))
			continue;
		p = problem_add(list, PROBLEM_NEXT_IS_WORSE, n, 0);
		p->other_id = g->master_id;
		p->count = f.candidate_id ? 1 : (int64_t)f.eligible;
		problem_expect(m, p, expect_link(m, n, now_ms));
		return;
	}
	if (!is_switching)
		find_leftover_fence(m, g, &f, list);
}
