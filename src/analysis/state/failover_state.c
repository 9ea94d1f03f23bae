/*
 * Decides whether an automatic failover will come, when, or why not.
 *
 * The countdown to a failover uses the down-after that completes the quorum, or 1.5 times
 * cluster-node-timeout plus 1 s. Once that estimate is missed, it counts down to the deadline.
 */
#include "analysis/state/state_private.h"

#include <string.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/liveness.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/transition.h"
#include "base/number.h"
#include "model/clients/clients.h"
#include "analysis/health/down_since.h"

/* An estimate: redoubt cannot read the timeouts of another system. */
#define EXTERNAL_WITHIN_MS 120000
#define GROUPS_CHECKED_MAX 8 /* bounds the cost of a search in a mass failure */

/* --- why not ---------------------------------------------------------------------------------- */

static const struct readiness_reason no_replica_ready = {.problem.kind = PROBLEM_NO_HEALTHY_REPLICA,
							 .verdict = READY_NO,
							 .text = "no replica is healthy"};

/* True if a member of g loads, or is in a transfer that lasts long enough to be measured. */
static bool has_long_phase(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (server_has_progress(m, n) || server_is_loading(n))
			return true;
	return false;
}

static bool have_all_replicas_failed(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g) {
		if (node_is_master_of(m, n, g) || node_hangs(n))
			continue;
		/* A closed connection proves nothing: a failover closes those of all replicas. */
		bool has_evidence = n->said_down || node_connect_fails(n);

		if (!has_evidence || !node_is_down(m, n))
			return false;
	}
	return true;
}

/* Returns what prevents an automatic failover, or NULL. */
static const struct readiness_reason *find_blocker(const struct model *m, const struct group *g,
						   const struct readiness *r, bool has_failed)
{
	if (r->is_plain)
		return NULL;
	if (!r->running)
		return readiness_blocker(r);
	if (has_failed)
		return readiness_is_stuck(m, g, r) ? readiness_blocker(r) : NULL;

	/*
	 * After its promotion, a failover runs on until the replicas follow the new master. The
	 * question is then whether another one could follow. Only a lasting lack of replicas counts.
	 */
	if (have_all_replicas_failed(m, g))
		return &no_replica_ready;
	if (redundancy_awaits_first(m, g) && has_long_phase(m, g))
		return &no_replica_ready;
	return NULL;
}

static enum failover_outlook outlook_of(const struct readiness *r,
					const struct readiness_reason *blocker, bool has_failed)
{
	if (blocker && blocker->problem.kind == PROBLEM_LAST_FAILED)
		return FAILOVER_DELAYED;
	if (blocker)
		return FAILOVER_IMPOSSIBLE;
	if (r->running)
		return FAILOVER_RUNNING;
	if (r->is_plain)
		return r->is_managed ? FAILOVER_MANAGED : FAILOVER_MANUAL;
	if (readiness_reason(r, PROBLEM_FAILOVER_EXTERNAL))
		return FAILOVER_EXTERNAL;
	if (r->verdict == READY_YES || (has_failed && r->is_certain))
		return FAILOVER_READY;
	return r->verdict == READY_UNKNOWN ? FAILOVER_UNKNOWN : FAILOVER_UNCERTAIN;
}

/* True if p is a link or a flag that follows a change in seconds, unlike a load or a demotion. */
static bool ends_in_seconds(const struct model *m, const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);

	return p->is_progress && !p->is_planned && !node_is_busy(m, n) && !problem_is_demotion(p) &&
	       !server_returns_to_cluster(m, n);
}

/* True if too few Sentinels or masters could vote, which no replica's return changes. */
static bool lacks_votes(const struct readiness *r)
{
	return readiness_reason(r, PROBLEM_NO_SENTINEL) ||
	       readiness_reason(r, PROBLEM_SENTINELS_FEW) ||
	       readiness_reason(r, PROBLEM_SENTINELS_TILT) ||
	       readiness_reason(r, PROBLEM_VOTES_FEW);
}

/* Decides whether the operator is warned that g has no automatic failover. */
static bool deserves_warning(const struct model *m, const struct group *g,
			     const struct readiness *r, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct verdict v;

	if (readiness_reason(r, PROBLEM_NO_SLOTS))
		return false;
	/* A cluster may be meant to have no replicas. */
	if (d->kind == KIND_CLUSTER && g->member_count < 2)
		return shard_is_lone(m, d, g);
	if (lacks_votes(r))
		return true;
	health_group(m, g, now_ms, &v);
	return !ends_in_seconds(m, &v.lead) || has_long_phase(m, g);
}

/* --- when, and who ---------------------------------------------------------------------------- */

/* True if n has exited, and has persistence. Without it, a restart is not worth waiting for. */
static bool can_restart_with_data(const struct node *n)
{
	if (node_presence(n) != PRESENCE_REFUSED || n->info_at_ms == 0 || n->copy.preloads)
		return false;
	return n->info.aof_enabled == 1 || n->config[CONFIG_SAVES] != 0;
}

/* Returns when the master failed. If that is unknown, returns when redoubt first missed it. */
static int64_t failed_by_ms(const struct model *m, const struct node *master)
{
	int64_t down_ms = node_down_since(m, master);

	if (down_ms != 0)
		return down_ms;
	if (master->link.lost_ms != 0)
		return master->link.lost_ms;
	return master->info_at_ms != 0 ? master->info_at_ms : master->joined_ms;
}

/* Returns who replaces the failed master, and by when. due_ms is when that should begin, or 0. */
static struct expectation expect_new_master(const struct model *m, const struct group *g,
					    enum failover_outlook outlook, int64_t due_ms)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t start_ms = failed_by_ms(m, master) + group_failover_wait_ms(m, g);

	if (outlook == FAILOVER_EXTERNAL)
		return expectation_after(ACTOR_MANAGER, failed_by_ms(m, master),
					 EXTERNAL_WITHIN_MS);
	if (master->said_down)
		start_ms = max_i64(start_ms, master->said_down_ms);
	if (outlook == FAILOVER_DELAYED)
		start_ms = due_ms;
	if (outlook == FAILOVER_RUNNING && g->failover.phase_ms != 0)
		start_ms = due_ms = g->failover.phase_ms;
	return (struct expectation){.actor = group_failover_actor(m, g),
				    .deadline_ms = start_ms + FAILOVER_STEP_MS,
				    .estimate_ms = due_ms};
}

/* Takes the successor from the running failover, which needs no further countdown. */
static void follow_running(const struct model *m, const struct group *g, int64_t now_ms,
			   struct failover_state *s)
{
	const struct failover_record *f = failover_latest(m, g);
	const struct node *chosen = f ? model_node(m, f->new_master_id) : NULL;

	/* If the chosen replica is the failed master, it has died after its promotion. */
	s->successor = chosen != model_node(m, g->master_id) ? chosen : NULL;
	s->is_electing = f && f->cause == CAUSE_CRASH && !chosen && s->due_ms != 0;
	if (s->due_ms > now_ms)
		s->due_ms = now_ms;
}

/* After repeated failures, an attempt is worth waiting for only once it has chosen a replica. */
static bool is_futile(const struct model *m, const struct group *g, const struct failover_state *s)
{
	if (s->outlook == FAILOVER_DELAYED || (s->outlook == FAILOVER_RUNNING && s->successor))
		return false;
	return group_failover_keeps_failing(m, g);
}

/* Sets the times and the successor for a master that has failed. */
static void expect_replacement(const struct model *m, const struct group *g, int64_t now_ms,
			       struct failover_state *s)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t due_ms = group_failover_due_ms(m, g);

	/* redoubt knows neither a manager's timeouts nor its choice. */
	if (s->outlook == FAILOVER_MANAGED) {
		s->successor = NULL;
		return;
	}
	if (s->outlook == FAILOVER_DELAYED)
		due_ms = max_i64(due_ms, now_ms + s->blocker->problem.needed);
	if (s->outlook != FAILOVER_EXTERNAL && now_ms - due_ms < SENTINEL_ELECTION_MS)
		s->due_ms = due_ms;

	if (s->outlook == FAILOVER_MANUAL) {
		if (now_ms < due_ms && can_restart_with_data(master)) {
			s->successor = ranking_candidate(m, g, RANK_FOR_RECOVERY);
			s->awaits_restart = s->successor != NULL;
		}
		return;
	}
	if (s->outlook == FAILOVER_RUNNING)
		follow_running(m, g, now_ms, s);
	if (master)
		s->expected = expect_new_master(m, g, s->outlook, due_ms);
	if (is_futile(m, g, s))
		s->expected.deadline_ms = min_i64(s->expected.deadline_ms, now_ms - 1);
}

/* True if g's master is lost, or runs but is likely to be replaced by its peers all the same. */
static bool has_master_failed(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);

	if (group_master_condition(m, g, now_ms) != MASTER_RUNS)
		return true;
	/* A restart does not end the failover that its outage has started. */
	if (server_is_loading(master) && group_failover_running(m, g, now_ms))
		return true;
	return master->said_down || node_script(master);
}

void group_failover_outlook(const struct model *m, const struct group *g, int64_t now_ms,
			    struct failover_state *out)
{
	const struct readiness *r = &out->readiness;
	bool has_failed = has_master_failed(m, g, now_ms);

	memset(out, 0, offsetof(struct failover_state, readiness));
	readiness_of(m, g, now_ms, &out->readiness);
	out->blocker = find_blocker(m, g, r, has_failed);
	out->outlook = outlook_of(r, out->blocker, has_failed);
	if (out->outlook == FAILOVER_IMPOSSIBLE) {
		out->is_unsafe = readiness_elects(r);
		return;
	}
	out->successor = model_node(m, r->next_id);
	if (has_failed)
		expect_replacement(m, g, now_ms, out);
	else
		out->expected = expect_change_end(m, g, now_ms);
	out->is_overdue = expectation_is_overdue(out->expected, now_ms);
}

void group_failover_state(const struct model *m, const struct group *g, int64_t now_ms,
			  struct failover_state *out)
{
	group_failover_outlook(m, g, now_ms, out);
	if (out->outlook == FAILOVER_IMPOSSIBLE)
		out->is_missing = deserves_warning(m, g, &out->readiness, now_ms);
}

/* --- a deployment ----------------------------------------------------------------------------- */

/* Adds g, which may be NULL, if its automatic failover is missing. */
static void add_if_unprotected(const struct model *m, const struct group *g, int64_t now_ms,
			       struct unprotected *found)
{
	struct failover_state s;

	if (!g || g == found->first || found->has_more)
		return;
	group_failover_state(m, g, now_ms, &s);
	if (!s.is_missing)
		return;
	if (found->first)
		found->has_more = true;
	else
		found->first = g;
}

/* Returns the group whose failover the leading problem most likely prevents; or NULL. */
static const struct group *group_of_lead(const struct model *m, const struct deployment *d,
					 const struct problem *lead)
{
	const struct group *g = model_group(m, lead->group_id);
	const struct node *n = model_node(m, lead->node_id);

	if (g)
		return g;
	/* A Sentinel belongs to no group, but its failure can break every group's quorum. */
	if (d->group_count == 1 || (n && n->is_sentinel))
		return d->groups[0];
	return NULL;
}

static bool has_fault(const struct model *m, const struct group *g, int64_t now_ms)
{
	struct verdict v;

	health_group(m, g, now_ms, &v);
	return v.health >= HEALTH_WARNING && !v.lead.is_access;
}

struct unprotected deployment_unprotected(const struct model *m, const struct deployment *d,
					  const struct deployment_state *all,
					  const struct verdict *v, int64_t now_ms)
{
	int64_t faulty_left = min_i64((int64_t)v->bad_groups, GROUPS_CHECKED_MAX);
	struct unprotected found = {0};

	if (d->group_count == 0 || d->kind == KIND_REPLICATION)
		return found;
	const struct group *likeliest = group_of_lead(m, d, &v->lead);

	add_if_unprotected(m, likeliest, now_ms, &found);
	for (size_t i = 0; i < d->group_count && faulty_left > 0; i++) {
		if (found.has_more)
			return found;
		if (!has_fault(m, d->groups[i], now_ms))
			continue;
		faulty_left--;
		if (d->groups[i] != likeliest)
			add_if_unprotected(m, d->groups[i], now_ms, &found);
	}

	/* These two can lack a replica without having a problem. */
	add_if_unprotected(m, all->lone, now_ms, &found);
	if (all->busy)
		add_if_unprotected(m, model_group(m, all->busy->group_id), now_ms, &found);
	return found;
}

struct dead_masters deployment_dead_masters(const struct model *m, const struct deployment *d,
					    int64_t now_ms)
{
	struct failover_state s;
	struct dead_masters dead = {0};

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *master = model_node(m, d->groups[i]->master_id);

		if (!node_is_confirmed_down(m, master) || node_is_former_master(master))
			continue;
		group_failover_outlook(m, d->groups[i], now_ms, &s);
		if (s.outlook == FAILOVER_IMPOSSIBLE || s.outlook == FAILOVER_MANUAL ||
		    s.is_overdue)
			dead.stuck++;
		else if (s.outlook != FAILOVER_READY && s.outlook != FAILOVER_RUNNING)
			dead.doubtful++;
	}
	return dead;
}
