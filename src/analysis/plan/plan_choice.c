/* Chooses a group's future master: by data, then by effort, then by the ranking. */
#include "analysis/plan/plan_private.h"

#include <string.h>

#include "analysis/failover/manual_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/self_replication.h"
#include "model/contact.h"
#include "model/copies/change_counter.h"
#include "model/replication/full_resync.h"
#include "model/replication/second_master.h"
#include "model/sentinel/reconcile.h"
#include "model/server_timing.h"
#include "model/switchover/unfinished_switchover.h"

/* A shorter load ends before an operator could stop it. */
#define SLOW_LOAD_S 3
/* A replica that was detached earlier than this before a restart has another purpose. */
#define DETACHED_BEFORE_MS 600000

bool may_have_exited(const struct model *m, const struct node *n)
{
	const struct root_cause *cause = root_cause_of_node(m, n);

	if (node_connect_fails(n) && n->link.cause == LINK_CAUSE_WANTS_TLS)
		return true;
	return node_has_vanished(n) && cause && cause->kind == ROOT_PROCESS_HUNG;
}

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
	/* A hung process leaves its connections open. */
	if (may_have_exited(m, n))
		return STANDING_SILENT;
	return (cause ? cause->kind == ROOT_PROCESS_HUNG : node_hangs(n)) ? STANDING_HUNG
									  : STANDING_SILENT;
}

static bool seems_down(const struct model *m, const struct node *n)
{
	if (answer_is_off(n) || node_is_down(m, n))
		return true;
	/* A run id shows that the last session had access. */
	if (node_is_out_of_reach(n) && n->copy.run_id[0] && !node_is_running(m, n))
		return true;
	return node_is_unresponsive(n) && contact_is_lost(model_deployment(m, n->deployment_id));
}

enum standing standing_of(const struct model *m, const struct node *n)
{
	if (node_answers(n))
		return server_was_loading(n) ? STANDING_LOADING : STANDING_RUNNING;
	if (n->link.error == ERROR_LOADING || node_loads_silently(m, n))
		return STANDING_LOADING;
	if (answer_of(n) == ANSWER_GONE)
		return STANDING_GONE;
	if (!seems_down(m, n))
		return STANDING_OPAQUE;
	return obsolete_of(m, n) == OBSOLETE_PHANTOM ? STANDING_GONE : unresponsive_standing(m, n);
}

bool may_resume(const struct model *m, const struct node *n)
{
	return standing_of(m, n) == STANDING_HUNG || standing_of(m, n) == STANDING_SILENT;
}

int prefer(const struct model *m, const struct node *a, const struct node *b)
{
	struct copy x = copy_of(m, a), y = copy_of(m, b);

	return copy_rank(m, &x, &y);
}

/* A replica that must not be promoted comes after all servers that only need a start. */
static int effort_of(const struct model *m, const struct node *n)
{
	enum standing standing = standing_of(m, n);

	return (int)standing +
	       (standing > STANDING_STOPPED || ranking_is_barred(n) ? STANDING_GONE : 0);
}

/* a may be NULL. */
static const struct node *better(const struct chain *c, const struct node *a, const struct node *b)
{
	const struct model *m = c->p->m;
	const struct node *master = chain_master(c), *other = a == master ? b : a;
	int order = a ? prefer(m, a, b) : -1;

	if (order == 0)
		order = effort_of(m, b) - effort_of(m, a);
	/* Under Sentinels, a second master has probably been replaced before. */
	if (order == 0)
		order =
		    (node_says_master(a) - node_says_master(b)) * (c->g->view_count > 0 ? -1 : 1);
	if (order != 0)
		return order > 0 ? a : b;
	/* A replica can be started and inspected without harm, but a master cannot. */
	if (a == master || b == master)
		return standing_of(m, master) != STANDING_STOPPED ||
			       restarts_with_all_of(m, master, other)
			   ? master
			   : other;
	return ranking_better(m, c->g, RANK_FOR_RECOVERY, a, b);
}

/* A server that redoubt cannot query cannot be promoted, so its backup is all that can be done. */
static bool is_in_choice(const struct model *m, const struct node *n)
{
	return standing_of(m, n) != STANDING_OPAQUE || !answer_allows_resync(n);
}

static bool is_newer(const struct model *m, const struct node *a, const struct node *b)
{
	struct copy x = copy_of(m, a), y = copy_of(m, b);

	return copy_compare(&x.survives, &y.survives) == COPY_NEWER;
}

const struct node *find_best(const struct chain *c, enum standing most, const struct node *except)
{
	const struct node *n, *best = NULL;

	/* Key counts make the order cyclic, so a second pass lets only the history decide. */
	for (int pass = 0; pass < 2; pass++)
		for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));)
			if (n != except && n != best && standing_of(c->p->m, n) <= most &&
			    is_in_choice(c->p->m, n) && (pass == 0 || is_newer(c->p->m, n, best)))
				best = better(c, best, n);
	return best;
}

/* A host is powered on for files that were never seen, or before a stopped master replaces them. */
static bool may_be_better(const struct chain *c, const struct node *n, const struct node *best)
{
	return (standing_of(c->p->m, n) < STANDING_OFF || n->copy.held.at_ms == 0 ||
		(best == chain_master(c) && standing_of(c->p->m, best) == STANDING_STOPPED)) &&
	       loss_of(c, n, best) == OVERWRITE_MAYBE && is_in_choice(c->p->m, n);
}

static bool is_wanted_for(const struct chain *c, const struct node *n, const struct node *best)
{
	enum standing standing = standing_of(c->p->m, n);

	if (n != best && keeps_restarting(c, n))
		return false;
	if (n == chain_master(c) || standing == STANDING_RUNNING)
		return false;
	return n == best || may_be_better(c, n, best) ||
	       (ranking_is_barred(best) && standing == STANDING_STOPPED && n->info_at_ms == 0);
}

bool is_unseen_stopped_replica(const struct chain *c, const struct node *n)
{
	return c->g->view_count > 0 && n->info_at_ms == 0 && n != chain_master(c) &&
	       standing_of(c->p->m, n) == STANDING_STOPPED;
}

/* True if a server that redoubt has never seen may have more than the stopped replica n. */
static bool yields_to_unseen(const struct chain *c, const struct node *n)
{
	const struct model *m = c->p->m;

	if (n->info_at_ms == 0 || standing_of(m, n) != STANDING_STOPPED)
		return false;
	FOR_EACH_COPY(other, m, c->g)
		if (other->info_at_ms == 0 &&
		    (may_resume(m, other) || is_unseen_stopped_replica(c, other)) &&
		    (other == c->future || is_wanted_for(c, other, c->future)))
			return true;
	return false;
}

bool is_wanted(const struct chain *c, const struct node *n)
{
	return c->future && is_wanted_for(c, n, c->future) && !yields_to_unseen(c, n);
}

/*
 * With equal data, a restart is safer than a promotion that no majority confirms. But what a server
 * loads is a prediction, so a running copy comes first unless that risks a second master.
 */
static bool should_restart(const struct chain *c, const struct node *master,
			   const struct node *best)
{
	const struct model *m = c->p->m;

	if (standing_of(m, master) != STANDING_STOPPED || node_says_master(best) ||
	    !restarts_with_all_of(m, master, best))
		return false;
	if (view_is_partial(m, c->p->d, c->g))
		return true;
	return c->p->d->cluster && standing_of(m, best) != STANDING_RUNNING &&
	       copy_of(m, master).loads == LOADS_AOF &&
	       cluster_failover_mode_for(m, c->g, best) == FAILOVER_TAKEOVER;
}

/* An unseen cluster master cannot be inspected. It probably has an AOF if its replica has one. */
static bool has_outlived(const struct model *m, const struct node *master, const struct node *best)
{
	if (!master->member || master->info_at_ms != 0 ||
	    standing_of(m, master) != STANDING_STOPPED || answer_of(master) == ANSWER_DISCARD)
		return false;
	return best->copy.loads == LOADS_AOF && best->copy.current_until_ms != 0 &&
	       master->copy.current_until_ms > best->copy.current_until_ms + SAME_TIME_MS;
}

/* Clients may already be writing to a server that an operator or the Sentinels have promoted. */
static const struct node *find_promoted(const struct chain *c)
{
	const struct model *m = c->p->m;
	const struct node *n = reconcile_promoted(m, c->g);

	if (n && n->info.keys != 0)
		return n;
	/* reconcile_promoted first waits for the Sentinels' events. */
	for (size_t cursor = 0; c->g->view_count > 0 && (n = copies_next(m, c->g, &cursor));)
		if (chain_master(c)->info_at_ms == 0 && node_says_master(n) && n->info.keys != 0 &&
		    node_said_since(n, n->role_ms) != 0 &&
		    c->p->now_ms - n->role_ms <= RECONNECTS_WITHIN_MS)
			return n;
	if (!reconcile_sentinels_promote(m, c->g))
		return NULL;

	const struct node *running = find_best(c, STANDING_RUNNING, NULL);

	/* If their choice hangs, the Sentinels wait for it until failover-timeout. */
	for (size_t cursor = 0; (n = copies_next(m, c->g, &cursor));)
		if (group_promotes(m, c->g, n) &&
		    (node_says_master(n) ||
		     (may_resume(m, n) && running && prefer(m, n, running) >= 0)))
			return n;
	return running;
}

static const struct node *choose_successor(const struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *n, *best = find_best(c, STANDING_OFF, NULL);
	const struct node *running = find_best(c, STANDING_RUNNING, NULL);
	const struct node *promoted = find_promoted(c);

	if (promoted || !best)
		return promoted;
	if (running && copy_of(m, best).survives.kind == DATA_UNKNOWN &&
	    !is_at_risk(c, best, running))
		best = running;
	else if (may_resume(m, master) && copy_of(m, master).held.kind == DATA_UNKNOWN &&
		 may_be_better(c, master, best))
		return master;
	for (size_t cursor = 0; (n = copies_next(m, c->g, &cursor));)
		if (is_wanted_for(c, n, best))
			return best;
	return should_restart(c, master, best) || has_outlived(m, master, best) ? master : best;
}

bool keeps_restarting(const struct chain *c, const struct node *n)
{
	return chain_problem(c, PROBLEM_RESTARTS, n);
}

/* A restart undoes a promotion, so any other server is better unless it is known to lack writes. */
static const struct node *prefer_steady(const struct chain *c, const struct node *best)
{
	const struct model *m = c->p->m;
	const struct node *steady = NULL;

	if (!best || best == chain_master(c) || node_says_master(best) ||
	    !keeps_restarting(c, best))
		return best;
	FOR_EACH_COPY(n, m, c->g)
		if (!keeps_restarting(c, n) && standing_of(m, n) != STANDING_GONE &&
		    is_in_choice(m, n) && loss_of(c, best, n) != OVERWRITE_BETTER)
			steady = better(c, steady, n);
	return steady ? steady : best;
}

/* Servers do not report whether the snapshot that they load was saved by a clean shutdown. */
static const struct node *choose_while_loading(const struct chain *c, const struct node *master)
{
	const struct node *best = find_best(c, STANDING_RUNNING, master);
	enum overwrite_loss loss = best ? loss_of(c, best, master) : OVERWRITE_NONE;

	if (loss >= OVERWRITE_MAYBE && master->copy.preloads)
		return best;
	if (loss == OVERWRITE_BETTER && master->info.aof_enabled != 1 &&
	    !copy_of(c->p->m, master).may_have_saved)
		return best;
	return loss >= OVERWRITE_MAYBE && master->info.aof_enabled == 0 &&
		       master->info.uptime_s >= SLOW_LOAD_S && !master->phase.was_shut_down
		   ? best
		   : master;
}

/* After an ordinary failover the old master has a few more writes, which justify no outage. */
static bool has_lost_data_of(const struct chain *c, const struct node *master, const struct node *n)
{
	const struct model *m = c->p->m;
	struct copy theirs = copy_of(m, n);

	if (n->group_id != c->g->id || !node_says_replica(n) || !is_at_risk(c, n, master))
		return false;
	/* It has neither restarted nor been promoted since n replicated from it. */
	if (c->g->loss.since_ms == 0 &&
	    theirs.held.lineage[0].stream == master->copy.held.lineage[0].stream)
		return false;
	if (theirs.survives.kind != DATA_KEYS)
		return false;
	/* The master has only loaded an older snapshot of this replica's history. */
	if (theirs.held.is_live && copy_fork(&master->copy.held, &theirs.held) &&
	    may_have_restarted_alone(master) && change_counter_is_clean(&master->info) &&
	    master->info.rdb_saves == 0 && loss_of(c, n, master) == OVERWRITE_BETTER)
		return true;
	if (prefer(m, n, master) <= 0)
		return false;
	return master->info.keys == 0 ||
	       (data_loss_justifies_rescue(m, c->g, n) && c->g->loss.cause == LOSS_RESTART);
}

bool is_disposable_cache(const struct node *n)
{
	return n->info.maxmemory_bytes > 0 &&
	       strncmp(n->info.maxmemory_policy, "allkeys-", 8) == 0 && n->info.aof_enabled == 0 &&
	       n->config[CONFIG_SAVES] == 0;
}

bool was_started_to_compare(const struct node *master)
{
	return master && !master->member && master->copy.current_until_ms != 0 &&
	       node_says_replica(master);
}

static bool has_abdicated(const struct chain *c)
{
	if (group_has_unfinished_switchover(c->p->m, c->g))
		return false;
	if (was_started_to_compare(chain_master(c)) || chain_problem(c, PROBLEM_ORPHANED, NULL) ||
	    group_needs_other_master(c->p->m, c->g) ||
	    chain_problem(c, PROBLEM_FOLLOWS_ITS_REPLICA, NULL))
		return true;
	return chain_problem(c, PROBLEM_NOT_MASTER, NULL) && chain_master(c)->said_down &&
	       reconcile_group(c->p->m, c->g).kind == MISMATCH_NONE;
}

bool lacks_master(const struct chain *c)
{
	enum standing standing = standing_of(c->p->m, chain_master(c));

	return standing == STANDING_RUNNING
		   ? has_abdicated(c)
		   : standing != STANDING_LOADING && standing != STANDING_OPAQUE;
}

bool cannot_resync(const struct chain *c, const struct node *n, const struct node *master)
{
	return c->p->now_ms - n->link.since_ms > REPL_RELINK_MS &&
	       c->p->now_ms - master->link.since_ms > REPL_RELINK_MS &&
	       !full_resync_is_running(c->p->m, n);
}

/* True if n was detached to save the data that the master has lost in a restart. */
static bool was_detached_with_data(const struct chain *c, const struct node *master,
				   const struct node *n)
{
	const struct loss *loss = &c->g->loss;

	if (loss->since_ms == 0 || loss->cause != LOSS_RESTART || c->g->view_count > 0)
		return false;
	return node_says_master(n) && n->group_id != c->g->id &&
	       loss_of(c, n, master) >= OVERWRITE_MAYBE && prefer(c->p->m, n, master) > 0 &&
	       n->repointed_ms >= node_started_ms(master) - DETACHED_BEFORE_MS;
}

/* A copy that was saved replaces no master that was itself promoted to rescue the data. */
static bool is_settled(const struct node *master, const struct node *holder)
{
	bool was_promoted = master->info.keys > 0 && data_stream_of(master->info.replid2) != 0 &&
			    !may_have_restarted_alone(master);

	return answer_of(holder) == ANSWER_DISCARD ||
	       (answer_of(holder) == ANSWER_SAVED && was_promoted);
}

static const struct node *choose_by_data(const struct chain *c)
{
	const struct model *m = c->p->m;
	const struct node *master = chain_master(c), *holder;
	struct data_loss loss;

	if (lacks_master(c))
		return prefer_steady(c, choose_successor(c, master));
	if (standing_of(m, master) == STANDING_LOADING)
		return choose_while_loading(c, master);
	if (is_disposable_cache(master))
		return master;
	if (data_loss_is_imminent(m, c->g, c->p->now_ms, &loss) &&
	    !is_settled(master, model_node(m, loss.holder_id)))
		return model_node(m, loss.holder_id);
	holder = find_best(c, STANDING_RUNNING, master);
	if (!holder || !node_says_master(master) || is_settled(master, holder))
		return master;
	return has_lost_data_of(c, master, holder) || was_detached_with_data(c, master, holder)
		   ? holder
		   : master;
}

const struct node *choose_future_master(const struct chain *c)
{
	return choose_beside_relative(c, choose_by_data(c));
}
