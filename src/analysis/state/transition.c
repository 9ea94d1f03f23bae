#include "analysis/state/transition.h"

#include <string.h>

#include "analysis/health/down_since.h"
#include "base/number.h"
#include "model/failover/group_failover.h"
#include "analysis/failover/latest_failover.h"
#include "model/replication/full_resync.h"
#include "model/switchover/unfinished_switchover.h"

/* An estimate for a service manager. Loading is not included: the server answers by then. */
#define RESTARTS_WITHIN_MS 10000
/* The winner broadcasts its new role at once. */
#define GOSSIP_MS 1500
/* A master that was in a minority refuses clients for this long (CLUSTER_MAX_REJOIN_DELAY). */
#define REJOIN_DELAY_MS 5000
/* Covers the checks before a command, and the drift of the Sentinels' timers. */
#define COMMAND_MARGIN_MS 3000

static bool is_within(int64_t since_ms, int64_t span_ms, int64_t now_ms)
{
	return since_ms != 0 && now_ms - since_ms < span_ms;
}

static struct expectation after_return(const struct node *n, enum actor actor, int64_t span_ms)
{
	return node_is_connected(n) ? expectation_after(actor, n->returned_ms, span_ms)
				    : NO_EXPECTATION;
}

static bool has_returned(const struct model *m, const struct node *n, int64_t within_ms)
{
	return expectation_holds(after_return(n, ACTOR_SERVER, within_ms), model_now_ms(m));
}

enum actor group_failover_actor(const struct model *m, const struct group *g)
{
	enum deployment_kind kind = model_deployment(m, g->deployment_id)->kind;

	if (kind == KIND_CLUSTER)
		return ACTOR_CLUSTER;
	return kind == KIND_SENTINEL ? ACTOR_SENTINELS : ACTOR_SERVER;
}

/* --- one server ------------------------------------------------------------------------------- */

bool server_phase_keeps_failing(const struct model *m, const struct node *n)
{
	if (full_resync_is_running(m, n) && full_resync_failures(n) > 0)
		return true;
	return server_is_loading(n) && n->restart_cause == RESTART_LOADING &&
	       streak_is_loop(&n->restarts, RESTARTS_GAP_MS, model_now_ms(m));
}

struct expectation expect_phase_end(const struct model *m, const struct node *n)
{
	struct phase_progress progress = node_phase_progress(m, n);
	int64_t now_ms = model_now_ms(m);
	struct expectation e = {.actor = ACTOR_SERVER,
				.is_for_progress = node_phase(m, n) != SERVER_SHUTTING_DOWN,
				.deadline_ms = now_ms + progress.patience_left_ms};

	if (server_phase_keeps_failing(m, n))
		return NO_EXPECTATION;
	/* A server that only replies LOADING shows no progress. */
	if (n->link.error == ERROR_LOADING)
		return expectation_after(ACTOR_SERVER, max_i64(n->link.lost_ms, n->joined_ms),
					 REPL_TIMEOUT_MS);
	if (progress.left_ms != FACT_UNKNOWN)
		e.estimate_ms = now_ms + progress.left_ms / 1000 * 1000;
	return e;
}

/* Its time starts when it appears, advances in its sync, is given a master, or comes back. */
struct expectation expect_join(const struct model *m, const struct node *n)
{
	if (!n || n->has_served)
		return NO_EXPECTATION;
	const struct deployment *d = model_deployment(m, n->deployment_id);
	bool saw_it_join = deployment_saw_since(d, n->joined_ms) != 0;
	bool has_failed = n->link.lost_ms != 0 || n->said_down || n->sync.tries > 1;
	struct expectation e = expectation_after(
	    ACTOR_SERVER, max_i64(n->joined_ms, n->phase.advanced_ms), PEERS_NOTICE_MS);

	e = expectation_later(e,
			      expectation_after(ACTOR_SERVER, n->repointed_ms, PEERS_CONNECT_MS));
	e = expectation_later(e, after_return(n, ACTOR_SERVER, PEERS_CONNECT_MS));
	return expectation_if(saw_it_join && !has_failed, e);
}

bool server_is_joining(const struct model *m, const struct node *n)
{
	return expectation_holds(expect_join(m, n), model_now_ms(m));
}

int64_t server_returned_ms(const struct node *n)
{
	if (n->returned_ms != 0 || server_last_role(n) != ROLE_MASTER || n->info.uptime_s < 0 ||
	    n->info.replicated_bytes > 0)
		return n->returned_ms;
	int64_t loaded_ms = node_started_ms(n) + node_data_time_ms(n);

	return loaded_ms < n->role_ms ? loaded_ms : n->role_ms;
}

bool server_is_rejoining(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	/* In standalone replication, nobody demotes a master. */
	if (server_last_role(n) == ROLE_MASTER && g && group_failover_actor(m, g) == ACTOR_SERVER)
		return false;
	return is_within(server_returned_ms(n), SENTINEL_DEMOTION_MS + PEERS_CONNECT_MS,
			 model_now_ms(m));
}

/* A master with slots keeps its flag for twice the node timeout (clearNodeFailureIfNeeded). */
struct expectation expect_flags_cleared(const struct node *n)
{
	int64_t flagged_ms = PEERS_NOTICE_MS;

	if (node_has_slots(n))
		flagged_ms += 2 * server_config_of(n, CONFIG_NODE_TIMEOUT, NULL);
	return after_return(n, ACTOR_PEERS, flagged_ms);
}

bool server_awaits_peers(const struct model *m, const struct node *n)
{
	return expectation_holds(expect_flags_cleared(n), model_now_ms(m));
}

struct expectation expect_start(const struct model *m, const struct node *n)
{
	return expectation_later(after_return(n, ACTOR_SERVER, PEERS_CONNECT_MS),
				 expectation_if(n && !n->is_sentinel, expect_join(m, n)));
}

bool server_is_starting(const struct model *m, const struct node *n)
{
	return expectation_holds(expect_start(m, n), model_now_ms(m));
}

bool server_returns_to_cluster(const struct model *m, const struct node *n)
{
	return n && n->member && !n->is_hidden &&
	       (n->said_down || has_returned(m, n, PEERS_CONNECT_MS));
}

/*
 * Sentinels correct a replica only once it has been up, and has had that master, for failover-timeout
 * (sentinel.c:sentinelRefreshInstanceInfo). True if that takes no longer than a demotion.
 */
static bool sentinels_repoint_soon(const struct model *m, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (v->facts.failover_timeout_ms != FACT_UNKNOWN &&
		    v->facts.failover_timeout_ms + SENTINEL_INFO_MS <= SENTINEL_DEMOTION_MS)
			return true;
	return false;
}

/* Expects the Sentinels or the cluster to point n to the group's new master. */
static struct expectation expect_repointing(const struct model *m, const struct node *n,
					    int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !node_says_master(master) || n->upstream_id == master->id)
		return NO_EXPECTATION;
	bool is_standalone = !n->member && g->view_count == 0;

	if (is_standalone)
		return NO_EXPECTATION;
	enum actor actor = group_failover_actor(m, g);
	/* The master may just have changed, for example by its promotion. */
	struct expectation e =
	    expectation_later(expect_failover_end(m, g, now_ms),
			      expectation_after(actor, master->changed_ms, PEERS_CONNECT_MS));

	if (!group_replica_answering(m, g, n->id) || !sentinels_repoint_soon(m, g))
		return e;
	return expectation_later(e, expectation_after(actor, node_free_since(m, n, n->returned_ms),
						      SENTINEL_DEMOTION_MS));
}

static struct expectation expect_connection(const struct model *m, const struct node *n,
					    int64_t now_ms)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (node_is_busy(m, n))
		return expectation_if(n->sync.tries <= 1, expect_phase_end(m, n));
	if (!node_is_connected(n) || !server_was_unlinked(n))
		return NO_EXPECTATION;
	/* Nobody can repoint it: it refuses REPLICAOF (replication.c:replicaofCommand). */
	if (server_hands_over(n))
		return expect_handover(m, n);
	struct expectation repointing = expect_repointing(m, n, now_ms);

	if (!node_is_connected(master))
		return repointing;
	if (node_is_busy(m, master)) {
		struct expectation load = expect_phase_end(m, master);

		load.actor = ACTOR_PEERS;
		return load;
	}
	int64_t ready_ms = max_i64(n->changed_ms, node_free_since(m, master, master->changed_ms));

	return expectation_later(repointing,
				 expectation_after(ACTOR_SERVER, ready_ms, PEERS_CONNECT_MS));
}

struct expectation expect_link(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct expectation e = expect_connection(m, n, now_ms);

	return expectation_if(expectation_holds(e, now_ms), e);
}

bool server_is_linking(const struct model *m, const struct node *n, int64_t now_ms)
{
	return expectation_holds(expect_link(m, n, now_ms), now_ms);
}

/* --- a change of master ----------------------------------------------------------------------- */

bool server_hands_over(const struct node *n)
{
	return node_says_replica(n) && strcmp(n->info.failover_state, "failover-in-progress") == 0;
}

/* FAILOVER has no timeout for this step, which takes one connection (replication.c:syncWithMaster). */
struct expectation expect_handover(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	/* A step of milliseconds that is found at the start has lasted too long. */
	int64_t span_ms = deployment_saw_since(d, n->role_ms) != 0 ? PEERS_CONNECT_MS : 0;

	return expectation_if(server_hands_over(n),
			      expectation_after(ACTOR_SERVER, n->role_ms, span_ms));
}

const struct node *handover_target(const struct model *m, const struct node *n)
{
	return model_find_node(m, n->deployment_id, &n->info.master);
}

bool handover_can_be_aborted(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *target = handover_target(m, n);

	if (!g || !server_hands_over(n) || n->said_down ||
	    (target && server_last_role(target) == ROLE_MASTER))
		return false;
	FOR_EACH_MEMBER(other, m, g)
		if (server_last_role(other) == ROLE_MASTER)
			return false;
	return true;
}

/* Returns when the running failover last advanced. Its last phase reconfigures each replica. */
static int64_t failover_advanced_ms(const struct model *m, const struct group *g)
{
	int64_t advanced_ms = max_i64(g->failover.started_ms, g->failover.phase_ms);

	if (g->failover.phase != PHASE_RECONF)
		return advanced_ms;
	FOR_EACH_MEMBER(n, m, g)
		advanced_ms = max_i64(advanced_ms, n->repointed_ms);
	return group_free_since(m, g, advanced_ms);
}

struct expectation expect_failover_end(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);

	if (!group_failover_running(m, g, now_ms))
		return NO_EXPECTATION;
	if (master && server_hands_over(master))
		return expect_handover(m, master);
	/* FAILOVER pauses the master while it waits for its replica. */
	int64_t advanced_ms = group_failover_actor(m, g) == ACTOR_SERVER && master
				  ? master->denials.paused_ms
				  : failover_advanced_ms(m, g);

	return expectation_after(group_failover_actor(m, g), advanced_ms, FAILOVER_STEP_MS);
}

bool group_failover_keeps_failing(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t down_ms = master ? node_down_since(m, master) : 0, failed = 0;

	for (size_t i = model_failover_count(m); down_ms != 0 && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id != g->id)
			continue;
		if (failover_replaced_ms(f) != 0 || failover_end_ms(f) < down_ms)
			break;
		failed += f->over && !failover_lost_race(m, f);
	}
	return failed >= LOOP_LEAST;
}

/* A step of redoubt's own switchover may wait for the Sentinels' next INFO. */
static struct expectation expect_next_step(const struct model *m, const struct group *g,
					   const struct failover_record *f)
{
	return expectation_after(group_failover_actor(m, g), failover_end_ms(f),
				 SENTINEL_INFO_MS + PEERS_CONNECT_MS);
}

struct expectation expect_switchover_end(const struct model *m, const struct group *g,
					 int64_t now_ms)
{
	const struct failover_record *f = switchover_in_progress(m, g, now_ms);

	return f ? expect_next_step(m, g, f) : NO_EXPECTATION;
}

struct expectation expect_change_end(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);

	/* No other step of a switchover follows while writes fail. */
	if (master && server_hands_over(master))
		return expect_handover(m, master);
	return expectation_later(expect_failover_end(m, g, now_ms),
				 expect_switchover_end(m, g, now_ms));
}

const struct failover_record *switchover_in_progress(const struct model *m, const struct group *g,
						     int64_t now_ms)
{
	const struct failover_record *f = failover_latest(m, g);

	if (!f || f->over || !failover_is_switchover(f))
		return NULL;
	/* It was interrupted, and needs a repair. */
	if (group_has_unfinished_switchover(m, g))
		return NULL;
	if (!expectation_holds(expect_next_step(m, g, f), now_ms))
		return NULL;
	const struct node *next = model_node(m, f->new_master_id);
	bool is_done =
	    node_is_master_of(m, next, g) && node_says_master(next) && node_answers(next);
	bool has_restarted = next && node_may_have_started_since(next, failover_begin_ms(f));

	return is_done || has_restarted ? NULL : f;
}

const struct failover_record *promotion_in_gossip(const struct model *m, const struct deployment *d,
						  int64_t now_ms)
{
	const struct failover_record *f = deployment_last_failover(m, d);

	if (!f || f->step_ms[STEP_ODOWN] == 0)
		return NULL;
	return is_within(failover_replaced_ms(f), GOSSIP_MS, now_ms) ? f : NULL;
}

struct expectation expect_cluster_up(const struct model *m, const struct deployment *d)
{
	const int64_t span_ms = GOSSIP_MS + REJOIN_DELAY_MS + GOSSIP_MS;
	int64_t promoted_ms = 0;

	if (!d->cluster || !d->cluster->down || d->cluster->assigned < SLOT_COUNT)
		return NO_EXPECTATION;
	for (size_t i = 0; i < d->cluster->owner_count; i++) {
		const struct node *n = model_node(m, d->cluster->owners[i]);

		if (!n || !node_answers(n) || !node_says_master(n) || n->said_down)
			return NO_EXPECTATION;
		const struct failover_record *f = failover_latest(m, model_group(m, n->group_id));

		if (f && failover_replaced_ms(f) >= d->cluster->down_since_ms)
			promoted_ms = max_i64(promoted_ms, failover_replaced_ms(f));
	}
	struct expectation e = expectation_after(ACTOR_CLUSTER, promoted_ms, span_ms);

	e.estimate_ms = promoted_ms + REJOIN_DELAY_MS;
	return e;
}

/* Returns the down-after time of the Sentinel that completes the quorum; 0 without a quorum. */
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

int64_t group_failover_wait_ms(const struct model *m, const struct group *g)
{
	if (g->view_count > 0)
		return quorum_down_after_ms(m, g);
	if (model_deployment(m, g->deployment_id)->kind != KIND_CLUSTER)
		return RESTARTS_WITHIN_MS;

	int64_t timeout_ms = shard_node_timeout_ms(m, g);

	/* Gossip collects the failure reports within half of the timeout (clusterCron). */
	return timeout_ms > 0 ? timeout_ms * 3 / 2 + CLUSTER_ELECTION_DELAY_MS : 0;
}

int64_t group_failover_due_ms(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t since_ms = master ? node_down_since(m, master) : 0;
	int64_t wait_ms = since_ms != 0 ? group_failover_wait_ms(m, g) : 0;

	return wait_ms > 0 ? since_ms + wait_ms : 0;
}

/* See sentinel.c:sentinelCheckSubjectivelyDown. */
bool sentinel_will_flag_role(const struct sentinel_instance *master, int64_t *in_ms)
{
	if (master->role_reported != ROLE_REPLICA ||
	    master->role_reported_time_ms == FACT_UNKNOWN || master->down_after_ms == FACT_UNKNOWN)
		return false;
	*in_ms =
	    master->down_after_ms + 2 * (int64_t)SENTINEL_INFO_MS - master->role_reported_time_ms;
	return true;
}

/* Returns when the Sentinel flags its master for its role; 0: it will not. */
static int64_t role_flagged_ms(const struct model *m, const struct sentinel_view *v)
{
	int64_t in_ms;

	return group_view_answers(m, v) && sentinel_will_flag_role(&v->facts, &in_ms)
		   ? v->at_ms + in_ms
		   : 0;
}

static int64_t count_role_flags(const struct model *m, const struct group *g, int64_t at_ms)
{
	int64_t count = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		int64_t flagged_ms = role_flagged_ms(m, &g->views[i]);

		count += flagged_ms != 0 && flagged_ms <= at_ms;
	}
	return count;
}

int64_t group_role_failover_due_ms(const struct model *m, const struct group *g, int64_t now_ms)
{
	const int64_t window_ms = SENTINEL_INFO_MS + COMMAND_MARGIN_MS;
	int64_t due_ms = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		int64_t flagged_ms = role_flagged_ms(m, &g->views[i]);

		if (flagged_ms != 0 && (due_ms == 0 || flagged_ms < due_ms) &&
		    count_role_flags(m, g, flagged_ms) >= g->views[i].facts.quorum)
			due_ms = flagged_ms;
	}
	/* Well after that time, their failover is not coming. */
	return due_ms - now_ms < window_ms && now_ms - due_ms < SENTINEL_ELECTION_MS ? due_ms : 0;
}
