/* Checks for repeated restarts, silences, reconnections, failed saves and failovers. */
#include "analysis/health/health_checks.h"

#include "analysis/host/host.h"
#include "model/inventory/node_labels.h"
#include "model/failover/failovers.h"
#include "model/load/slow_calls.h"
#include "model/replication/full_resync.h"

#define FAILOVERS_LEAST 3
#define YOUNG_S         600
#define YOUNG_GAP_S     20
#define RELAPSES_LEAST  3 /* failed saves, with successful ones in between */

static void add_streak(struct problems *list, enum problem_kind kind, const struct node *n,
		       const struct streak *s)
{
	problem_add(list, kind, n, s->first_ms)->count = s->count;
}

static bool keeps_going_silent(const struct node *n, int64_t now_ms)
{
	return streak_is_loop(&n->silences, SILENCES_GAP_MS, now_ms);
}

/*
 * True if all servers on n's host keep going silent, and n is the first of them. If no other server
 * has kept answering, the fault may be in redoubt's own network.
 */
static bool stands_for_flapping_host(const struct model *m, const struct node *n, int64_t now_ms)
{
	bool has_steady_server = false;

	if (!keeps_going_silent(n, now_ms))
		return false;
	FOR_EACH_NODE(other, m, n->deployment_id) {
		bool is_steady = !keeps_going_silent(other, now_ms);

		if (other->link.last_reply_ms == 0 || node_was_replaced(other))
			continue;
		if ((is_steady || other->id < n->id) && nodes_share_host(n, other))
			return false;
		has_steady_server |= is_steady;
	}
	return has_steady_server;
}

void find_node_repeats(const struct model *m, const struct node *n, int64_t now_ms,
		       struct problems *list)
{
	if (stands_for_flapping_host(m, n, now_ms))
		add_streak(list, PROBLEM_HOST_FLAPS, n, &n->silences);
	if (streak_is_loop(&n->restarts, RESTARTS_GAP_MS, now_ms))
		add_streak(list, PROBLEM_RESTARTS, n, &n->restarts);
	if (link_is_flapping(&n->relinks, now_ms))
		add_streak(list, PROBLEM_RELINKS, n, &n->relinks);
	if (n->save_relapses >= RELAPSES_LEAST &&
	    streak_is_active(&n->failed_saves, SAVES_GAP_MS, now_ms))
		add_streak(list, PROBLEM_SAVES_FAIL, n, &n->failed_saves);
}

/* Counts the latest series of slow log entries before until_ms that exceeded down-after. */
static struct streak stalls_before(const struct load_log *log, int64_t down_after_ms,
				   int64_t until_ms)
{
	struct streak s = {.first_ms = until_ms};

	for (size_t i = 0; i < log->count; i++) {
		const struct slow_call *c = &log->calls[i];

		if (c->at_ms > until_ms || s.first_ms - c->at_ms > FAILOVERS_GAP_MS ||
		    c->amount / 1000 <= down_after_ms)
			continue;
		/* A transaction or script is logged in addition to its commands; count it once. */
		s.count += s.count == 0 || s.first_ms - c->at_ms > down_after_ms;
		s.first_ms = c->at_ms - c->amount / 1000;
	}
	return s;
}

/*
 * Infers earlier failovers from the slow log. Each stall above down-after before the master's last
 * promotion implies two: one that replaced this master, and one that promoted it again.
 */
static void find_failovers_before(const struct model *m, const struct group *g, int64_t now_ms,
				  struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	const struct load_log *log = slow_calls_of(master ? master->load : NULL, ASK_SLOW_LOG);
	const struct sentinel_view *v = log->count > 1 ? group_best_answering(m, g) : NULL;
	int64_t promoted_ms;
	struct streak s;

	if (!master || !v || v->facts.down_after_ms <= 0 || v->facts.role_reported_time_ms <= 0 ||
	    master->info.second_repl_offset <= 0)
		return;
	promoted_ms = v->at_ms - v->facts.role_reported_time_ms;
	if (now_ms - promoted_ms > FAILOVERS_GAP_MS)
		return;
	s = stalls_before(log, v->facts.down_after_ms, promoted_ms);
	if (2 * s.count < FAILOVERS_LEAST || 2 * s.count > v->facts.config_epoch)
		return;
	problem_add(list, PROBLEM_FAILOVERS_BEFORE, master, s.first_ms)->count = s.count;
}

/* Returns a replica that started long after its master and at most 2 * gap_s ago, or NULL. */
static const struct node *restarted_replica(const struct model *m, const struct group *g,
					    const struct node *master, int64_t gap_s)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n != master && n->info.uptime_s >= 0 && n->info.uptime_s <= 2 * gap_s &&
		    n->info.uptime_s < master->info.uptime_s / 2)
			return n;
	return NULL;
}

/* True if a master's resync counters are known, and cover only a short time in that role. */
static bool has_recent_counters(const struct info_facts *f)
{
	if (f->uptime_s < 0 || f->sync_full < 0 || f->sync_partial_ok < 0)
		return false;
	bool was_replica = f->second_repl_offset > 0;

	return !was_replica && f->uptime_s <= YOUNG_S && f->uptime_s * 1000 >= RELINKS_LAST_MS;
}

static bool has_resync_loop(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (full_resync_failures(n) > 0)
			return true;
	return false;
}

/*
 * Each partial resync is a reconnection. Full resyncs also go to new replicas, which may have left
 * again, so they count only while a replica that has run for most of that time needs another.
 */
static int64_t count_reconnections(const struct model *m, const struct group *g,
				   const struct node *master)
{
	const struct info_facts *f = &master->info;
	int64_t first_syncs = (int64_t)g->member_count - 1;

	FOR_EACH_MEMBER(n, m, g)
		if (full_resync_is_running(m, n) && n->info.uptime_s > f->uptime_s / 2)
			return f->sync_partial_ok + f->sync_full - first_syncs;
	return f->sync_partial_ok;
}

/* True if the counters are mostly from before the first poll, and no pause has exceeded limit_ms. */
static bool reconnections_continue(const struct node *master, int64_t limit_ms, int64_t now_ms)
{
	const struct streak *seen = &master->relinks;
	int64_t unseen_ms = (seen->count > 0 ? seen->first_ms : now_ms) - master->joined_ms;
	int64_t earlier_ms = master->info.uptime_s * 1000 - (now_ms - master->joined_ms);

	return unseen_ms <= limit_ms && unseen_ms <= earlier_ms &&
	       (seen->count == 0 || now_ms - seen->last_ms <= limit_ms);
}

/*
 * Infers earlier link failures from the resync counters. These have no timestamps, so they are used
 * only for a recently started master that was never a replica. The problem lasts while further
 * reconnections follow at that rate, until redoubt has seen enough of them for PROBLEM_RELINKS.
 */
static void find_relinks_before(const struct model *m, const struct group *g, int64_t now_ms,
				struct problems *list)
{
	const struct node *master = model_node(m, g->master_id), *replica;
	int64_t replicas = (int64_t)g->member_count - 1, count, gap_s;
	struct problem *p;

	if (!master || !node_answers(master) || replicas < 1)
		return;
	if (!has_recent_counters(&master->info) || link_is_flapping(&master->relinks, now_ms) ||
	    has_resync_loop(m, g))
		return;
	count = count_reconnections(m, g, master) / replicas;
	if (count - master->relinks.count < RELINKS_LEAST)
		return;
	gap_s = master->info.uptime_s / count;
	if (gap_s > YOUNG_GAP_S || !reconnections_continue(master, (gap_s + 1) * 2000, now_ms))
		return;
	replica = restarted_replica(m, g, master, gap_s);
	p = problem_add(list, PROBLEM_RELINKS_BEFORE, master,
			master->info_at_ms - master->info.uptime_s * 1000);
	p->count = count;
	p->other_id = replica ? replica->id : 0;
}

void find_failover_repeats(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list)
{
	int64_t next_ms = now_ms, count = 0, needless = 0;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id != g->id)
			continue;
		int64_t begin_ms = failover_begin_ms(f);

		if (next_ms - begin_ms > FAILOVERS_GAP_MS)
			break;
		if (f->cause != CAUSE_CRASH || f->step_ms[STEP_ROLE_MASTER] == 0 ||
		    failover_lost_race(m, f))
			continue;
		next_ms = begin_ms;
		needless += f->old_lived;
		count++;
	}
	if (count >= FAILOVERS_LEAST)
		problem_add(
		    list, needless == count ? PROBLEM_FAILOVERS_NEEDLESS : PROBLEM_FAILOVERS_REPEAT,
		    NULL, next_ms)
		    ->count = count;
	else
		find_failovers_before(m, g, now_ms, list);
	find_relinks_before(m, g, now_ms, list);
}
