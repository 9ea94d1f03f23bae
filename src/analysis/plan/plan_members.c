/* Plans how each server other than the master rejoins its group, or leaves it for good. */
#include "analysis/plan/plan_private.h"

#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/maintenance/host.h"
#include "analysis/maintenance/spare_replicas.h"
#include "analysis/reach/cause.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/redundancy.h"
#include "analysis/sentinel/reset_check.h"
#include "model/contact.h"
#include "model/failover/group_failover.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "model/switchover/unfinished_switchover.h"

/* A running server may close its connections, so a closed one proves nothing for this time. */
#define RECONNECTS_WITHIN_MS 2000
/* A link that fails again within this time is flapping or losing packets. */
#define UNSTABLE_MS 10000
/* A failure is dated from the first unanswered ping, up to this long after it happened. */
#define PING_PERIOD_MS 1000

static enum standing unresponsive_standing(const struct model *m, const struct node *n)
{
	const struct root_cause *cause = root_cause_of_node(m, n);

	if (node_presence(n) == PRESENCE_REFUSED)
		return STANDING_STOPPED;
	if (answer_is_off(n))
		return STANDING_OFF;
	if (node_presence(n) == PRESENCE_CLOSED)
		return n->said_down || model_now_ms(m) - n->link.lost_ms >= RECONNECTS_WITHIN_MS
			   ? STANDING_SILENT
			   : STANDING_OPAQUE;
	return (cause ? cause->kind == ROOT_PROCESS_HUNG : node_hangs(n)) ? STANDING_HUNG
									  : STANDING_SILENT;
}

enum standing standing_of(const struct model *m, const struct node *n)
{
	if (node_answers(n))
		return n->info.loading == 1 ? STANDING_LOADING : STANDING_RUNNING;
	if (n->link.error == ERROR_LOADING)
		return STANDING_LOADING;
	if (answer_of(n) == ANSWER_GONE)
		return STANDING_GONE;
	if (!answer_is_off(n) && !node_is_down(m, n) &&
	    !(node_is_unresponsive(n) && contact_is_lost(model_deployment(m, n->deployment_id))))
		return STANDING_OPAQUE;
	return obsolete_of(m, n) == OBSOLETE_PHANTOM ? STANDING_GONE : unresponsive_standing(m, n);
}

static bool has_backup(const struct chain *c, const struct copy *copy)
{
	const struct node *n;

	for (size_t cursor = 0; c->g && (n = copies_next(c->p->m, c->g, &cursor));)
		if (answer_of(n) == ANSWER_SAVED) {
			struct copy saved = copy_of(c->p->m, n);

			/* The offset that Sentinels report for an unseen server may be old. */
			if (copy->held.at_ms != 0 &&
			    copy_covers_exactly(&saved.survives, &copy->survives))
				return true;
		}
	return answer_of(copy->node) == ANSWER_SAVED;
}

static bool has_several_causes(const struct planner *p)
{
	return root_causes_of(p->m, p->d)->count > 1;
}

/* Unknown data is worth a backup after several failures, or if the master has restarted since. */
static bool is_ordinary_failure(const struct chain *c, const struct node *n,
				const struct node *master)
{
	int64_t down_ms = node_down_since(c->p->m, n);
	const struct node *other;

	for (size_t cursor = 0; c->g && (other = copies_next(c->p->m, c->g, &cursor));)
		if (other != n && standing_of(c->p->m, other) != STANDING_GONE &&
		    (node_is_down(c->p->m, other) || other->link.resumed_ms != 0))
			return false;
	if (has_several_causes(c->p))
		return false;
	/* A replica that has had a link did not restart after its master failed. */
	if (node_says_replica(master) && master->upstream_id == n->id &&
	    master->info.master_link_down_s >= 0)
		return true;
	return down_ms == 0 || !node_may_have_started_since(master, down_ms - PING_PERIOD_MS);
}

static enum overwrite_loss loss_of(const struct chain *c, const struct node *n,
				   const struct node *master)
{
	struct copy kept, copy;

	if (!master || standing_of(c->p->m, n) == STANDING_GONE)
		return OVERWRITE_NONE;
	kept = copy_of(c->p->m, master);
	copy = copy_of(c->p->m, n);
	if (copy_covers(&kept.survives, &copy.survives) || has_backup(c, &copy))
		return OVERWRITE_NONE;
	return overwrite_loss_of(c->p->m, &kept, &copy);
}

bool is_at_risk(const struct chain *c, const struct node *n, const struct node *master)
{
	enum overwrite_loss loss = loss_of(c, n, master);

	return loss >= OVERWRITE_MAYBE ||
	       (loss == OVERWRITE_UNSEEN && !is_ordinary_failure(c, n, master));
}

bool may_outgrow_backup(const struct model *m, const struct node *n)
{
	return answer_of(n) == ANSWER_SAVED && !n->is_sentinel && n->info.role != ROLE_REPLICA &&
	       standing_of(m, n) != STANDING_STOPPED;
}

void state_loss(const struct chain *c, struct draft *step, const struct node *n,
		const struct node *master)
{
	if (loss_of(c, n, master) == OVERWRITE_NONE && !may_outgrow_backup(c->p->m, n))
		return;
	step->server.lost_id = n->id;
	step->server.kept_id = master->id;
}

/* --- running servers -------------------------------------------------------------------------- */

static void add_resync(const struct chain *c, enum plan_form form, const struct node *n,
		       const struct node *master)
{
	state_loss(c, chain_add(c, form, n, master), n, master);
}

static void back_up_first(struct chain *c, const struct node *n, const struct node *master)
{
	const struct chain now = {.p = c->p, .g = c->g};

	if (n->info.keys <= 0 || !is_at_risk(c, n, master) ||
	    lost_writes_growing_at(c->p->m, c->g, n->id))
		return;
	chain_add(&now, STEP_BACK_UP, n, master);
	c->depth++;
}

static bool is_second_master(const struct chain *c, const struct node *n)
{
	const struct problem *loss = chain_problem(c, PROBLEM_DATA_AT_OLD_MASTER, NULL);

	return (loss && loss->other_id == n->id && node_says_master(n)) ||
	       chain_problem(c, PROBLEM_SECOND_MASTER, n) ||
	       chain_problem(c, PROBLEM_SECOND_MASTER_IDLE, n) ||
	       chain_problem(c, PROBLEM_SECOND_MASTER_KEPT, n) ||
	       chain_problem(c, PROBLEM_SECOND_MASTER_REFUSES, n);
}

static bool is_in_progress(const struct chain *c, enum problem_kind kind, const struct node *n)
{
	const struct problem *p = chain_problem(c, kind, n);

	return p && p->is_progress;
}

static void plan_second_master(struct chain c, const struct node *n, const struct node *master)
{
	const struct sentinel_view *by;

	/* redoubt may be about to capture the writes. */
	if (c.p->now_ms - master->changed_ms >= RECONNECTS_WITHIN_MS ||
	    !group_failover_running(c.p->m, c.g, c.p->now_ms))
		back_up_first(&c, n, master);
	c.phase = PLAN_WRITES;
	if (is_in_progress(&c, PROBLEM_SECOND_MASTER_IDLE, n))
		chain_add(&c, STEP_AWAIT_SYNC, n, NULL)->phase = PLAN_REDUNDANCY;
	else if (!n->member && stray_word_of(c.p->m, c.g, n, master, &by) <= STRAY_UNHEARD)
		add_resync(&c, STEP_DEMOTE, n, master);
}

/* True if n's chain of masters does not lead to `master`, and no failover is about to change that. */
static bool is_astray(const struct chain *c, const struct node *n, const struct node *master)
{
	const struct node *upstream = model_node(c->p->m, n->upstream_id);

	if (n->member || upstream == master || !node_says_master(master) ||
	    group_failover_running(c->p->m, c->g, c->p->now_ms))
		return false;
	/* Under Sentinels that is the leftover of a switchover, for :repair. */
	if (chain_problem(c, PROBLEM_REPLICA_OF_ITSELF, n))
		return c->g->view_count == 0;
	if (n->info.master_link_up == 1)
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

static void plan_running(struct chain c, const struct node *n, const struct node *master)
{
	if (group_has_unfinished_switchover(c.p->m, c.g))
		return;
	if (is_second_master(&c, n)) {
		plan_second_master(c, n, master);
		return;
	}
	if (!node_says_replica(n) || (c.depth > 0 && !node_says_master(master)))
		return;
	if (n->info.master_link_up == 0 && node_answers(master) && !mirrors_old_master(&c, n))
		back_up_first(&c, n, master);
	if (is_astray(&c, n, master) && !is_in_progress(&c, PROBLEM_CUT_OFF, n))
		add_resync(&c, STEP_REPLICATE, n, master);
	else if (chain_problem(&c, PROBLEM_RESYNC_RUNS, n))
		chain_add(&c, STEP_AWAIT_SYNC, n, NULL);
}

/* --- servers that are down -------------------------------------------------------------------- */

static struct draft *add_start(const struct chain *c, const struct node *n,
			       const struct node *master)
{
	const struct node *upstream =
	    n->info.role == ROLE_REPLICA ? model_node(c->p->m, n->upstream_id) : NULL;

	if (n->is_sentinel || n->member)
		return chain_add(c, n->is_sentinel ? STEP_START_SENTINEL : STEP_START, n, NULL);
	/* A chain of replicas stays as it was. */
	if (upstream &&
	    (upstream == master || (node_says_replica(upstream) && upstream->upstream_id != n->id &&
				    upstream->role_ms <= n->info_at_ms)))
		return chain_add(c, STEP_START, n, upstream);
	return chain_add(c, STEP_START_AS_REPLICA, n, master);
}

/* An old master that hangs or is cut off may have accepted writes long after it lost its replicas. */
static bool is_unseen_old_master(const struct chain *c, const struct node *n,
				 const struct node *master)
{
	if (n->is_sentinel || n->copy.held.at_ms != 0 || answer_of(n) == ANSWER_SAVED ||
	    (standing_of(c->p->m, n) == STANDING_STOPPED && !n->link.fell_silent))
		return false;
	if ((n->member && !master) || (c->g && n->id == c->g->master_id))
		return true;
	/* Sentinels list it as a replica, but have no offset for it. */
	return master && !n->member && data_stream_of(master->info.replid2) != 0 &&
	       copy_of(c->p->m, n).held.last_write.stream == 0;
}

/*
 * True if n fell silent as a master, and may have served clients afterwards although its replica was
 * in sync when last seen: its link is unstable, or other servers have returned from its side.
 */
static bool may_have_served_apart(const struct planner *p, const struct node *n)
{
	const struct node *other;

	if (n->info.role != ROLE_MASTER || !n->link.fell_silent || answer_of(n) == ANSWER_SAVED)
		return false;
	if (n->link.resumed_ms != 0 && n->link.lost_ms - n->link.resumed_ms < UNSTABLE_MS)
		return true;
	for (size_t cursor = 0; (other = model_next_member(p->m, p->d->id, &cursor));)
		if (other->link.resumed_ms > n->link.lost_ms && !nodes_share_host(n, other) &&
		    node_started_ms(other) < n->link.lost_ms)
			return true;
	return false;
}

static void mark_own_data(struct draft *step, const struct node *master)
{
	step->server.has_own_data = true;
	step->server.fallback_id = master ? master->id : 0;
}

static void plan_return(struct chain c, const struct node *n, const struct node *master)
{
	enum standing standing = standing_of(c.p->m, n);
	/* A cluster does not tell which shard a replaced master had. */
	bool is_unknown =
	    !master && n->member && n->info_at_ms == 0 && answer_of(n) != ANSWER_SAVED;
	bool needs_backup = is_unseen_old_master(&c, n, master) || may_have_served_apart(c.p, n) ||
			    (is_unknown ? has_several_causes(c.p) : is_at_risk(&c, n, master));
	bool is_stopped =
	    standing == STANDING_STOPPED || (needs_backup && standing == STANDING_OFF);
	struct draft *step;

	if (needs_backup) {
		chain_add(&c, is_stopped ? HOLD_REJOIN : HOLD_RECONNECT, n, master);
		step = chain_then(&c,
				  standing == STANDING_OFF ? STEP_POWER_BEST
				  : is_stopped             ? STEP_COPY_FILES
							   : STEP_BACK_UP_ISOLATED,
				  n, master);
		mark_own_data(step, master);
	}
	step = is_stopped ? add_start(&c, n, master)
			  : chain_add(&c, standing == STANDING_HUNG ? STEP_RESUME : STEP_RECONNECT,
				      n, NULL);
	if (needs_backup)
		mark_own_data(step, master);
	else if (master)
		state_loss(&c, step, n, master);
	else if (is_unknown || may_outgrow_backup(c.p->m, n))
		step->server.lost_id = n->id;
}

bool plan_stranger(struct planner *p, const struct node *n)
{
	struct chain c = {.p = p, .g = model_group(p->m, n->group_id), .phase = PLAN_REDUNDANCY};
	bool is_stopped = node_presence(n) == PRESENCE_REFUSED,
	     may_resync = p->d->member_count > 1 && answer_of(n) != ANSWER_SAVED;

	if (n->info_at_ms != 0 || n->is_sentinel || n->member || !node_is_unresponsive(n) ||
	    (c.g && (c.g->member_count > 1 || c.g->view_count > 0)))
		return false;
	if (answer_of(n) == ANSWER_GONE)
		return true;
	if (may_resync)
		chain_add(&c, HOLD_UNKNOWN, n, NULL);
	if (may_resync && (is_stopped || p->d->kind == KIND_REPLICATION))
		chain_then(&c, is_stopped ? STEP_COPY_FILES : STEP_BACK_UP_ISOLATED, n, NULL)
		    ->server.has_own_data = true;
	chain_add(&c, is_stopped ? STEP_START_UNKNOWN : STEP_FIND, n, NULL)->server.lost_id =
	    may_resync ? n->id : 0;
	return true;
}

static void plan_removal(struct chain c, const struct node *n)
{
	c.phase = PLAN_CLEANUP;
	c.g = obsolete_listing_group(c.p->m, n);
	if (n->member ? cluster_node_is_forgotten(c.p->m, n) : !c.g || c.g->view_count == 0) {
		if (n->is_target)
			chain_add(&c, STEP_REMOVE_TARGET, n, NULL);
	} else if (n->member) {
		if (n->member->fail_since_ms != 0 || c.depth > 0)
			chain_add(&c, STEP_FORGET, n, NULL);
	} else if (reset_can_remove(c.p->m, c.g, n, c.p->now_ms)) {
		chain_add(&c, STEP_RESET, n, NULL);
	}
}

/* A master lists a dead replica until repl-timeout, but the cause is known sooner. */
static bool is_on_lost_host(const struct model *m, const struct node *n)
{
	const struct root_cause *cause = root_cause_of_node(m, n);

	return node_connect_fails(n) && cause && cause->kind == ROOT_HOST_DOWN;
}

void plan_rejoin(struct chain c, const struct node *n, const struct node *master)
{
	enum standing standing = standing_of(c.p->m, n);

	if (!planner_claim(c.p, n))
		return;
	if (standing == STANDING_GONE ||
	    ((obsolete_of(c.p->m, n) != OBSOLETE_NO || redundancy_is_surplus(c.p->m, n)) &&
	     (n->copy.held.at_ms == 0 || !is_at_risk(&c, n, master))))
		plan_removal(c, n);
	else if (standing == STANDING_LOADING)
		chain_add(&c, STEP_AWAIT_LOAD, n, NULL);
	else if (standing == STANDING_RUNNING && master && c.g)
		plan_running(c, n, master);
	else if (standing == STANDING_OPAQUE ? is_on_lost_host(c.p->m, n)
					     : standing != STANDING_RUNNING)
		plan_return(c, n, master);
}

/* --- missing replicas ------------------------------------------------------------------------- */

void plan_replica_count(struct chain c, const struct node *master)
{
	const struct model *m = c.p->m;
	bool is_short = chain_problem(&c, PROBLEM_UNREPLICATED, NULL) ||
			chain_problem(&c, PROBLEM_REPLICAS_MISSING, NULL);
	struct spare_replica spare;
	const struct node *n, *detached = NULL;

	for (size_t cursor = 0; (n = copies_next(m, c.g, &cursor));) {
		enum standing standing = standing_of(m, n);

		is_short |= answer_of(n) == ANSWER_GONE && obsolete_of(m, n) == OBSOLETE_NO;
		if (standing != STANDING_RUNNING && standing != STANDING_GONE)
			return;
		if (n->group_id != c.g->id && node_says_master(n) && n->info.replica_count == 0)
			detached = n;
	}
	if (!is_short || group_failover_running(m, c.g, c.p->now_ms) ||
	    (redundancy_wanted(c.g) > 0 && redundancy_is_met(m, c.g)))
		return;
	if (detached && detached != master) {
		back_up_first(&c, detached, master);
		add_resync(&c, STEP_REATTACH, detached, master);
		return;
	}
	if (c.p->d->cluster && shard_lacks_replica(m, c.g) && spare_replica_find(m, c.g, &spare))
		chain_add(&c, STEP_MOVE_REPLICA, spare.node, master);
	else
		chain_add(&c, STEP_ADD_REPLICA, master, NULL);
}
