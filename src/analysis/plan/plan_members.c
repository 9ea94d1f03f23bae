/* Plans how each server other than the master rejoins its group, or leaves it for good. */
#include "analysis/plan/plan_private.h"

#include <string.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/lost_writes/keepable.h"
#include "analysis/restart/planned_stop.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/reach/cause.h"
#include "analysis/membership/membership.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/redundancy.h"
#include "analysis/sentinel/reset_check.h"
#include "analysis/state/transition.h"
#include "model/failover/group_failover.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "model/replication/stale_replica.h"
#include "model/server_timing.h"
#include "model/switchover/unfinished_switchover.h"

/* --- running servers -------------------------------------------------------------------------- */

static void add_resync(const struct chain *c, enum plan_form form, const struct node *n)
{
	state_loss(c, chain_add(c, form, n, c->future), n, c->future);
}

/* A resync that is under way needs no backup any more, but is not offered as free. */
static struct draft *add_wait(const struct chain *c, enum plan_form form, const struct node *n)
{
	struct draft *step =
	    form == STEP_AWAIT_DEMOTION ? await_demotion(c, n) : await_phase(c, form, n, NULL);

	if (loss_of(c, n, c->future) == OVERWRITE_BETTER)
		state_loss(c, step, n, c->future);
	return step;
}

static void back_up_first(struct chain *c, const struct node *n)
{
	if (n->info.keys > 0 && needs_backup(c, n, c->future))
		add_backup(c, n, c->future);
}

static bool is_second_master(const struct chain *c, const struct node *n)
{
	const struct problem *loss = chain_problem(c, PROBLEM_DATA_AT_OLD_MASTER, NULL);

	return (loss && loss->other_id == n->id && node_says_master(n)) ||
	       second_master_of(c->p->m, c->g, n).kind != SECOND_NONE;
}

static bool is_in_progress(const struct chain *c, enum problem_kind kind, const struct node *n)
{
	const struct problem *p = chain_problem(c, kind, n);

	return p && p->is_progress;
}

/* No later step waits for this one: the operator may lack the permission, or want no stream. */
static void offer_to_keep_writes(struct chain c, const struct node *n)
{
	if (loss_of(&c, n, c.future) >= OVERWRITE_MAYBE && keepable_is_advised(c.p->m, c.g, n))
		chain_first(&c, STEP_KEEP_WRITES, n, c.future)->phase = PLAN_PROTECT;
}

static void plan_second_master(struct chain c, const struct node *n, const struct node *master)
{
	const struct sentinel_view *by;

	/* It is the only server that accepts writes until the master is repaired. */
	if (node_says_replica(master) && chain_is_ready(&c))
		return;
	offer_to_keep_writes(c, n);
	/* redoubt may be about to capture the writes. */
	if (c.p->now_ms - master->changed_ms >= RECONNECTS_WITHIN_MS ||
	    !group_failover_running(c.p->m, c.g, c.p->now_ms))
		back_up_first(&c, n);
	c.phase = PLAN_WRITES;
	if (is_in_progress(&c, PROBLEM_SECOND_MASTER_IDLE, n))
		add_wait(&c, STEP_AWAIT_DEMOTION, n)->phase = PLAN_REDUNDANCY;
	else if (!n->member && stray_word_of(c.p->m, c.g, n, master, &by) <= STRAY_UNHEARD)
		add_resync(&c, STEP_DEMOTE, n);
}

/* True if a switchover has left n at the old master, and the new one needs it to accept writes. */
static bool is_missed_by_master(const struct chain *c, const struct node *n)
{
	const struct failover_record *f = failover_latest(c->p->m, c->g);

	return f && n->upstream_id == model_node_resolve(c->p->m, f->old_master_id) &&
	       chain_problem(c, PROBLEM_REPLICAS_FEW, NULL);
}

/* True if n's chain of masters does not lead to `master`, and no failover is about to change that. */
static bool is_astray(const struct chain *c, const struct node *n, const struct node *master)
{
	const struct node *upstream = model_node(c->p->m, n->upstream_id);

	if (n->member || upstream == master || !node_says_master(master) ||
	    group_failover_running(c->p->m, c->g, c->p->now_ms))
		return false;
	/* Pointing the Sentinels at a new master moves the replicas too. */
	if (master != chain_master(c) && !sentinels_are_gone(c))
		return false;
	if (node_is_stale_replica(n))
		return true;
	/* Under Sentinels that is a switchover's leftover, for :repair, which gives up no writes. */
	if (chain_problem(c, PROBLEM_REPLICA_OF_ITSELF, n))
		return c->g->view_count == 0 || loss_of(c, n, c->future) >= OVERWRITE_MAYBE;
	if (is_missed_by_master(c, n))
		return true;
	if (server_was_linked(n))
		return upstream && node_says_master(upstream) && c->g->view_count > 0 &&
		       n->also_listed_in == 0 && upstream->group_id == c->g->id;
	return !upstream || !node_is_running(c->p->m, upstream) || node_says_master(upstream) ||
	       upstream->upstream_id == n->id;
}

/* True if n's extra writes came from an old master that still has them, or whose writes are kept. */
static bool mirrors_old_master(const struct chain *c, const struct node *n)
{
	const struct failover_record *f = failover_latest(c->p->m, c->g);
	const struct node *old = f ? model_node(c->p->m, f->old_master_id) : NULL;
	const struct kept_writes *kept = f ? lost_writes_of_failover(c->p->m, f) : NULL;

	if (old && is_second_master(c, old))
		return loss_of(c, n, old) == OVERWRITE_NONE;
	return kept && !lost_writes_some_gone(&kept->facts) &&
	       strcmp(n->info.replid, model_node(c->p->m, c->g->master_id)->info.replid2) == 0;
}

/*
 * A cluster master that returns after its replacement demotes itself, and resyncs within seconds.
 * That resync kills a save, or overwrites its file.
 */
static bool is_past_saving(const struct chain *c, const struct node *n, const struct node *master)
{
	bool has_returned = n->id == c->g->comeback.left_id && n->link.resumed_ms > master->role_ms;

	if (!n->member || !has_returned || strcmp(n->info.replid, master->info.replid2) != 0)
		return false;
	return is_in_progress(c, PROBLEM_RESYNC_RUNS, n) ||
	       server_is_linking(c->p->m, n, c->p->now_ms);
}

/* During its FAILOVER, a server refuses a plain REPLICAOF. Its problem has the fix. */
static void add_repointing(const struct chain *c, const struct node *n)
{
	const struct problem *stuck = chain_problem(c, PROBLEM_CUT_OFF, n);

	if (stuck && server_hands_over(n))
		chain_add(c, STEP_FIX, n, NULL)->about = *stuck;
	else
		add_resync(c, STEP_REPLICATE, n);
}

static void plan_running(struct chain c, const struct node *n, const struct node *master)
{
	if (group_has_unfinished_switchover(c.p->m, c.g))
		return;
	if (is_second_master(&c, n)) {
		plan_second_master(c, n, master);
		return;
	}
	if (!node_says_replica(n) || (!chain_is_ready(&c) && !node_says_master(master)))
		return;
	if ((server_was_unlinked(n) || node_is_stale_replica(n)) &&
	    standing_of(c.p->m, master) == STANDING_RUNNING && !mirrors_old_master(&c, n) &&
	    !is_past_saving(&c, n, master))
		back_up_first(&c, n);
	/* Its next restart would undo any step. */
	if (keeps_restarting(&c, n))
		return;
	if (is_astray(&c, n, master) && !is_in_progress(&c, PROBLEM_CUT_OFF, n) &&
	    !is_in_progress(&c, PROBLEM_AWAITS_MANAGER, n))
		add_repointing(&c, n);
	else if (chain_problem(&c, PROBLEM_RESYNC_RUNS, n) && mirrors_old_master(&c, n))
		await_phase(&c, STEP_AWAIT_SYNC, n, NULL);
	else if (chain_problem(&c, PROBLEM_RESYNC_RUNS, n))
		add_wait(&c, STEP_AWAIT_SYNC, n);
}

/* --- servers that are down -------------------------------------------------------------------- */

static struct draft *add_start(const struct chain *c, const struct node *n,
			       const struct node *master)
{
	const struct node *upstream =
	    server_last_role(n) == ROLE_REPLICA ? model_node(c->p->m, n->upstream_id) : NULL;

	if (n->is_sentinel || n->member)
		return chain_add(c, n->is_sentinel ? STEP_START_SENTINEL : STEP_START, n, NULL);
	/* A chain of replicas stays as it was. */
	if (upstream &&
	    (upstream == master || (node_says_replica(upstream) && upstream->upstream_id != n->id &&
				    upstream->role_ms <= n->info_at_ms)))
		return chain_add(c, STEP_START, n, upstream);
	return chain_add(c, STEP_START_AS_REPLICA, n, master);
}

/*
 * A cluster keeps the fail flag of a master that has returned for twice the node timeout
 * (cluster.c:clearNodeFailureIfNeeded). A silent replica that returns meanwhile can be elected.
 */
static void await_cleared_flag(struct chain *c, const struct node *n)
{
	const struct model *m = c->p->m;
	const struct node *master = c->future;

	if (!n->member || !may_resume(m, n) || !master || master != chain_master(c) ||
	    !node_says_master(master) || !(master->member->flags & CFLAG_FAIL))
		return;
	int64_t timeout_ms = server_config_of(master, CONFIG_NODE_TIMEOUT, NULL);
	const struct expectation cleared = expectation_after(
	    ACTOR_CLUSTER, master->member->fail_since_ms, 2 * timeout_ms + PEERS_CONNECT_MS);

	if (!expectation_holds(cleared, c->p->now_ms))
		return;
	chain_wait(c, chain_await(c, STEP_AWAIT_CLEARED, master, NULL, cleared));
	chain_add(c, HOLD_RECONNECT, n, master);
}

/*
 * Returns the successor of a silent cluster master that has no higher config epoch, as after a
 * TAKEOVER by a node with an old nodes.conf. The old master then gets its slots back.
 */
static const struct node *outranked_successor(const struct model *m, const struct node *n)
{
	const struct group *g = n->member && may_resume(m, n) ? node_former_group(m, n) : NULL;
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || master == n || !node_is_former_master(n) || !node_says_master(master))
		return NULL;
	return n->member->config_epoch >= master->member->config_epoch ? master : NULL;
}

static void back_up_successor(struct chain *c, const struct node *n)
{
	const struct node *successor = outranked_successor(c->p->m, n);

	if (successor && !answer_allows_resync(successor))
		chain_then(c, STEP_BACK_UP, successor, n);
}

static void plan_return(struct chain c, const struct node *n)
{
	await_cleared_flag(&c, n);
	back_up_successor(&c, n);
	enum standing standing = standing_of(c.p->m, n);
	const struct draft *backup =
	    needs_backup_to_return(&c, n) ? add_backup(&c, n, c.future) : NULL;
	bool is_stopped = standing == STANDING_STOPPED || (backup && standing == STANDING_OFF);
	bool is_unclear = (n->is_hidden && node_is_out_of_reach(n)) || may_have_exited(c.p->m, n);
	struct draft *step = is_stopped ? add_start(&c, n, c.future)
					: chain_add(&c,
						    standing == STANDING_HUNG ? STEP_RESUME
						    : is_unclear              ? STEP_CHECK_HIDDEN
									      : STEP_RECONNECT,
						    n, NULL);

	if (!backup) {
		state_loss(&c, step, n, c.future);
		return;
	}
	chain_add(&c, is_stopped ? HOLD_REJOIN : HOLD_RECONNECT, n, c.future);
	step->server.has_own_data = true;
	step->server.fallback_id = backup->server.fallback_id;
}

static void plan_removal(struct chain c, const struct node *n)
{
	c.phase = PLAN_CLEANUP;
	c.g = obsolete_listing_group(c.p->m, n);
	if (membership_is_unlisted(c.p->m, n)) {
		if (n->is_target && !membership_is_ending(c.p->m, n))
			chain_add(&c, STEP_REMOVE_TARGET, n, NULL);
	} else if (n->member) {
		if (!node_is_running(c.p->m, n) &&
		    (n->member->fail_since_ms != 0 || !chain_is_ready(&c)))
			chain_add(&c, STEP_FORGET, n, NULL);
	} else if (c.g && reset_can_remove(c.p->m, c.g, n, c.p->now_ms)) {
		chain_add(&c, STEP_RESET, n, NULL);
	} else if (c.g && reset_entry_is_stale(c.p->m, c.g, n, c.p->now_ms)) {
		/* A reset would forget the members that are down, so it follows their return. */
		c.needs |= GATE_MEMBERS;
		chain_add(&c, STEP_RESET, n, NULL);
	}
}

/* A master lists a dead replica until repl-timeout, but the cause is known sooner. */
static bool is_on_lost_host(const struct model *m, const struct node *n)
{
	const struct root_cause *cause = root_cause_of_node(m, n);

	return node_connect_fails(n) && cause && cause->kind == ROOT_HOST_DOWN;
}

/* A replica resyncs as soon as it has loaded its own files. */
static void plan_load(struct chain c, const struct node *n)
{
	if (n->info.sync_in_progress != 1 && c.future && node_says_master(c.future) &&
	    loss_of(&c, n, c.future) == OVERWRITE_BETTER && needs_backup(&c, n, c.future))
		add_backup(&c, n, c.future);
	add_wait(&c, STEP_AWAIT_LOAD, n);
}

/* In an outage, or with data that the master lacks, the server is needed before its maintenance ends. */
static bool may_stay_down(const struct chain *c, const struct node *n)
{
	if (!node_is_down_as_planned(c->p->m, n))
		return false;
	for (size_t i = 0; i < c->p->problems.count; i++)
		if (c->p->problems.items[i].health == HEALTH_CRITICAL)
			return false;
	return n->is_sentinel || !c->future || loss_of(c, n, c->future) != OVERWRITE_BETTER;
}

void plan_rejoin(struct chain c, const struct node *n)
{
	const struct node *master = c.future;
	enum standing standing = standing_of(c.p->m, n);

	if (!planner_claim(c.p, n) || (node_presence(n) == PRESENCE_UNASKED &&
				       endpoint_is_set(&n->addr) && standing == STANDING_SILENT))
		return;
	if (standing != STANDING_GONE && may_stay_down(&c, n))
		return;
	if (standing == STANDING_GONE || membership_is_ending(c.p->m, n) ||
	    ((obsolete_of(c.p->m, n) != OBSOLETE_NO || redundancy_is_surplus(c.p->m, n)) &&
	     (n->copy.held.at_ms == 0 || !needs_backup(&c, n, master))))
		plan_removal(c, n);
	else if (standing == STANDING_HUNG && node_is_busy(c.p->m, n))
		await_phase(&c, STEP_AWAIT_EXIT, n, NULL);
	else if (standing == STANDING_LOADING)
		plan_load(c, n);
	else if (standing == STANDING_RUNNING && master && c.g)
		plan_running(c, n, master);
	else if (standing == STANDING_OPAQUE ? is_on_lost_host(c.p->m, n)
					     : standing != STANDING_RUNNING)
		plan_return(c, n);
}

/* --- missing replicas ------------------------------------------------------------------------- */

void plan_new_replica(struct chain *c)
{
	struct spare_replica spare;
	bool has_spare =
	    shard_lacks_replica(c->p->m, c->g) && spare_replica_find(c->p->m, c->g, &spare);
	const struct node *n = has_spare ? spare.node : c->future;
	enum plan_form form = has_spare ? STEP_MOVE_REPLICA : STEP_ADD_REPLICA;

	for (size_t i = 0; i < c->p->count; i++)
		if (c->p->drafts[i]->server.form == form &&
		    c->p->drafts[i]->server.node_id == n->id) {
			chain_wait(c, c->p->drafts[i]);
			return;
		}
	chain_then(c, form, n, has_spare ? c->future : NULL)->needs |= has_spare ? GATE_JOINED : 0;
}

void plan_replica_count(struct chain c)
{
	const struct node *master = c.future;
	const struct model *m = c.p->m;
	bool is_short = chain_problem(&c, PROBLEM_UNREPLICATED, NULL) ||
			chain_problem(&c, PROBLEM_REPLICAS_MISSING, NULL);
	struct spare_replica spare;
	bool has_spare = shard_lacks_replica(m, c.g) && spare_replica_find(m, c.g, &spare);
	const struct node *n, *detached = NULL;
	bool has_retired = false;

	for (size_t cursor = 0; (n = copies_next(m, c.g, &cursor));) {
		enum standing standing = standing_of(m, n);

		has_retired |= answer_of(n) == ANSWER_GONE && !membership_is_unlisted(m, n);
		is_short |= answer_of(n) == ANSWER_GONE && obsolete_of(m, n) == OBSOLETE_NO;
		/* No step starts a replica that the cluster has forgotten. */
		if (n->member && membership_is_ending(m, n) &&
		    chain_problem(&c, PROBLEM_NO_HEALTHY_REPLICA, NULL)) {
			is_short = true;
			continue;
		}
		/* An empty node that started after this one failed is its replacement. */
		if (has_spare && !spare.master && node_is_down(m, n) &&
		    node_may_have_started_since(spare.node,
						node_down_since(m, n) - PEERS_NOTICE_MS))
			is_short = true;
		else if (standing != STANDING_RUNNING && standing != STANDING_GONE)
			return;
		if (n->group_id != c.g->id && node_says_master(n) && n->info.replica_count == 0)
			detached = n;
	}
	if (!is_short || group_failover_running(m, c.g, c.p->now_ms) ||
	    (redundancy_wanted(c.g) > 0 && redundancy_is_met(m, c.g)))
		return;
	if (detached && detached != master) {
		/* Its writes may be intended, so the backup does not stop them. */
		if (needs_backup(&c, detached, master))
			chain_first(&c, STEP_BACK_UP, detached, master);
		add_resync(&c, STEP_REATTACH, detached);
		return;
	}
	/* While a replica is left, the retired one is removed first; the operator may want no other. */
	if (has_retired && !has_spare && redundancy_healthy(m, c.g) > 0)
		c.phase = PLAN_CLEANUP;
	plan_new_replica(&c);
}
