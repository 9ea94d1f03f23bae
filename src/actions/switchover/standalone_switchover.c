/* Plans and runs the steps of a promotion in standalone replication (standalone_switchover.h). */
#include <stdio.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/standalone_switchover_private.h"
#include "base/mem.h"
#include "model/address.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"

/* --- the steps of each method, their commands, and the replicas to reconfigure ---------------- */

const enum standalone_switchover_step *standalone_method_steps(enum standalone_method method)
{
	static const enum standalone_switchover_step steps[STANDALONE_METHODS][12] = {
	    [METHOD_HANDOVER] = {STANDALONE_CATCH_UP, STANDALONE_FAILOVER, STANDALONE_AWAIT_MASTER,
				 STANDALONE_REPOINT},
	    /*
	     * Demote first, so that the old master already replicates from the candidate if redoubt
	     * dies after the promotion.
	     */
	    [METHOD_PAUSE] = {STANDALONE_CATCH_UP, STANDALONE_PAUSE, STANDALONE_DRAIN,
			      STANDALONE_DEMOTE, STANDALONE_READ_ROLES, STANDALONE_PROMOTE,
			      STANDALONE_AWAIT_MASTER, STANDALONE_UNPAUSE, STANDALONE_REPOINT},
	    [METHOD_DEAD] = {STANDALONE_CHECK, STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER,
			     STANDALONE_REPOINT},
	    [METHOD_ORPHANED] = {STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER, STANDALONE_REPOINT},
	    [METHOD_EMPTIED] = {STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER, STANDALONE_REPOINT},
	};

	return steps[method];
}

bool standalone_step_command(const struct standalone_switchover *t,
			     enum standalone_switchover_step step, const struct endpoint *to,
			     struct action_command *out)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", to->port);
	if (step == STANDALONE_FAILOVER)
		ACTION_COMMAND(out, t->run.old_id, "FAILOVER", "TO", to->host, port, "TIMEOUT",
			       FAILOVER_PLAIN_TIMEOUT_TEXT);
	else if (step == STANDALONE_PAUSE)
		steps_pause_command(&t->run, out);
	else if (step == STANDALONE_PROMOTE)
		ACTION_COMMAND(out, t->run.new_id, "REPLICAOF", "NO", "ONE");
	else if (step == STANDALONE_UNPAUSE)
		ACTION_COMMAND(out, t->run.old_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g)
{
	t->other_count = t->more = 0;
	for (size_t i = 0; i < g->member_count && t->method != METHOD_ORPHANED; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		bool old = n && n->id == t->run.old_id && t->method != METHOD_DEAD;
		/*
		 * No step demotes a master that restarted empty, so it is treated like a replica.
		 */
		bool is_old = old && t->method != METHOD_EMPTIED;

		if (!n || n->id == t->run.new_id || (!old && n->upstream_id != t->run.old_id))
			continue;
		if (t->other_count < STANDALONE_REPLICAS_MAX)
			t->others[t->other_count++] = (struct standalone_replica){
			    .id = n->id, .is_old = is_old, .was_reachable = node_is_connected(n)};
		else
			t->more++;
	}
}

bool standalone_follow_up_at(const struct action *a, const struct model *m, size_t index,
			     struct action_command *out)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	uint32_t ids[STANDALONE_REPLICAS_MAX + 1] = {a->candidate_id};
	size_t count = 0;

	for (size_t i = 0; i < t->other_count; i++)
		if (t->others[i].was_reachable)
			ids[++count] = t->others[i].id;
	if (index == count && a->saves_promotion)
		return ACTION_COMMAND(out, a->candidate_id, "CONFIG", "REWRITE");
	if (index >= count)
		return index <= 2 * count && action_rewrite_policy(a, m) != REWRITE_NEVER &&
		       ACTION_COMMAND(out, ids[index - count], "CONFIG", "REWRITE");
	steps_replicaof_command(out, ids[index + 1], &model_node(m, a->candidate_id)->addr);
	return true;
}

/* Updates the node ids of the old and the new master in the plan. They can change, because a node
 * id follows its address, and a virtual IP can move to another process. */
static void standalone_find_masters(struct action *a, const struct model *m)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *old = failover_bound_node(m, a->on.deployment_id, &a->master);
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);

	t->run.old_id = old ? old->id : 0;
	t->run.new_id = new ? new->id : 0;
	for (size_t i = 0; i < t->other_count; i++)
		if (t->others[i].is_old)
			t->others[i].id = t->run.old_id;
}

/* --- step transitions ------------------------------------------------------------------------- */

#define CHECK_MS     5000
#define ROLES_MS     1000 /* longest wait for a replica that has just stopped answering */
#define PROMOTION_MS 8000
#define REPOINT_MS   20000

/* Completes the current step and enters the method's next one. */
static void standalone_step_done(struct standalone_switchover *t, int64_t now_ms)
{
	steps_done(&t->run, standalone_method_steps(t->method)[++t->step_index], now_ms);
}

static void wait_for_catch_up(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *n = model_node(m, t->run.new_id);

	if (a->switchover->must_wait)
		steps_enter(&t->run, STANDALONE_CATCH_UP, now_ms);
	else if (steps_has_caught_up(&t->run, m, n))
		standalone_step_done(t, now_ms);
	else
		steps_wait_for_catch_up(a, m, n, now_ms);
}

/* True if the candidate and all reachable replicas have replied to INFO since the step began. */
static bool all_polled(const struct standalone_switchover *t, const struct model *m)
{
	const struct node *n = model_node(m, t->run.new_id);
	bool all = n && n->info_at_ms > t->run.since_ms;

	for (size_t i = 0; i < t->other_count; i++) {
		n = model_node(m, t->others[i].id);
		all = all && (!n || !node_is_connected(n) || n->info_at_ms > t->run.since_ms);
	}
	return all;
}

static void wait_for_check(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *n = model_node(m, t->run.new_id);
	struct promotion_plan current;

	promotion_plan_of(m, g, t->run.new_id, now_ms, &current);
	if (current.method == PROMOTION_SWITCHOVER) {
		switchover_abort(a, now_ms, "nothing was changed: the master answers again");
	} else if (current.method == PROMOTION_IMPOSSIBLE) {
		switchover_abort(a, now_ms, "nothing was changed: %s", current.why);
	} else if (current.method == PROMOTION_MASTER_EMPTY || all_polled(t, m) ||
		   (now_ms - t->run.since_ms > CHECK_MS && n->info_at_ms > t->run.since_ms)) {
		t->loss_bytes = current.loss_bytes;
		standalone_step_done(t, now_ms);
		/*
		 * The master has restarted without its data and accepts writes, so it needs
		 * REPLICAOF too.
		 */
		if (current.method == PROMOTION_MASTER_EMPTY) {
			t->method = METHOD_EMPTIED;
			t->step_index = 0;
			standalone_list_replicas(t, m, g);
		}
	} else if (now_ms - t->run.since_ms > CHECK_MS) {
		switchover_abort(a, now_ms, "nothing was changed: the replica no longer answers");
	}
}

static void wait_for_drain(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	steps_record_offset(a, m);
	if (steps_has_all_writes(&t->run, model_node(m, t->run.new_id))) {
		steps_require_all_writes(a);
		standalone_step_done(t, now_ms);
	} else if (now_ms - t->run.since_ms > STEPS_DRAIN_MS + a->failover.stall_allowance_ms) {
		switchover_abort(
		    a, now_ms, "nothing was changed: the replica did not have every write in time");
	}
}

static void abort_unpromoted(struct action *a, struct consent_answer answer, int64_t now_ms)
{
	char obstacle[CONSENT_TEXT_BYTES];

	switchover_abort(a, now_ms, "not promoted: %s", consent_text(a->consent, answer, obstacle));
}

/* Before a role change, aborts if the promotion is no longer what the operator has confirmed. */
static void check_roles(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	const struct node *old = model_node(m, r->old_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (r->sent || r->step > STANDALONE_PROMOTE)
		return;
	struct consent_answer answer = steps_check_promotion(a, m, CHANGE_PROMOTE);

	if (consent_is_refusal(answer))
		abort_unpromoted(a, answer, now_ms);
	else if (a->switchover->is_graceful && !r->maybe_demoted && old && node_says_replica(old))
		switchover_abort(a, now_ms, "not promoted: somebody else has demoted %s",
				 endpoint_format(&old->addr, addr));
	else if (r->lapsed) /* the recovery compares the copies */
		switchover_abort(a, now_ms,
				 "not promoted: the write pause ended before the demotion");
}

/* Returns true if the step's role change may be sent. Otherwise waits for up to limit_ms, or aborts. */
static bool has_consent(struct action *a, struct consent_answer answer, int64_t limit_ms,
			int64_t now_ms)
{
	if (answer.verdict == CONSENT_GIVEN)
		return true;
	if (consent_is_refusal(answer) || now_ms - a->switchover->steps->since_ms > limit_ms)
		abort_unpromoted(a, answer, now_ms);
	return false;
}

static void wait_for_roles(struct standalone_switchover *t, const struct model *m, int64_t now_ms)
{
	for (size_t i = 0; i < t->other_count && now_ms - t->run.since_ms < ROLES_MS; i++) {
		const struct node *n = model_node(m, t->others[i].id);

		if (!t->others[i].is_old && failover_node_is_up(n) &&
		    n->role_fast_at_ms < t->run.since_ms)
			return;
	}
	standalone_step_done(t, now_ms);
}

static void wait_for_master(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *n = model_node(m, t->run.new_id), *old = model_node(m, t->run.old_id);
	int64_t requested_ms =
	    t->method == METHOD_ORPHANED || t->method == METHOD_EMPTIED
		? a->sent_ms
		: t->run.done_ms[t->method == METHOD_HANDOVER ? STANDALONE_CATCH_UP
				 : t->method == METHOD_DEAD   ? STANDALONE_CHECK
							      : STANDALONE_DEMOTE];
	bool uses_failover = t->method == METHOD_HANDOVER;
	int64_t limit_ms =
	    uses_failover ? FAILOVER_PLAIN_TIMEOUT_MS + FAILOVER_GRACE_MS : PROMOTION_MS;

	if (n && n->role_fast_at_ms > requested_ms && n->role_fast.role == ROLE_MASTER) {
		a->failover.promoted_ms = now_ms;
		a->new_master_id = n->id;
		action_adopt_master(a, m, n->id);
		if (uses_failover)
			client_impact_disconnected(a, now_ms);
		standalone_step_done(t, now_ms);
	} else if (uses_failover && old && node_says_master(old) &&
		   old->role_fast_at_ms > t->run.since_ms + FAILOVER_PLAIN_TIMEOUT_MS + 500) {
		switchover_abort(
		    a, now_ms,
		    a->replied_ms != 0
			? "the master gave up: the replica did not have every write within 10 "
			  "s; it is "
			  "master as before"
			: "the master did not answer FAILOVER; it is master as before");
	} else if (t->method == METHOD_PAUSE && t->run.sent) {
		/*
		 * A repeated REPLICAOF NO ONE is pending: a rollback now could create two masters.
		 */
		return;
	} else if (now_ms - t->run.since_ms > limit_ms && t->method == METHOD_PAUSE &&
		   a->replied_ms != 0) {
		/*
		 * The candidate confirmed REPLICAOF NO ONE before it went silent: a rollback would
		 * create two masters.
		 */
		a->failover.promoted_ms = a->replied_ms;
		a->new_master_id = t->run.new_id;
		standalone_step_done(t, now_ms);
	} else if (now_ms - t->run.since_ms > limit_ms && t->method == METHOD_PAUSE) {
		switchover_abort(a, now_ms, "the replica did not answer REPLICAOF NO ONE");
	} else if (now_ms - t->run.since_ms > limit_ms) {
		action_end(a, ACTION_UNKNOWN, "the replica was not master within %lld s%s",
			   (long long)limit_ms / 1000,
			   failover_node_is_up(n) ? "" : ": it does not answer");
	}
}

/* --- the other replicas ----------------------------------------------------------------------- */

static bool standalone_is_linked(const struct model *m, const struct node *n,
				 const struct node *master, int64_t since_ms)
{
	return n && master && n->role_fast_at_ms > since_ms && n->role_fast.role == ROLE_REPLICA &&
	       strcmp(n->role_fast.state, "connected") == 0 &&
	       model_find_node(m, n->deployment_id, &n->role_fast.master) == master;
}

/*
 * True if the replica is or was reachable, and has neither linked to the new master nor refused
 * REPLICAOF.
 */
static bool is_awaited(const struct standalone_replica *o, const struct node *n)
{
	return o->linked_ms == 0 && !o->refused && n && (o->was_reachable || node_is_connected(n));
}

/*
 * True during a full resync that can succeed. Such a resync has no timeout, so replicas that are
 * down or cannot load the data are excluded.
 */
static bool is_resyncing(const struct standalone_replica *o, const struct node *n,
			 const struct node *master)
{
	if (o->linked_ms != 0 || o->sent_ms == 0 || !n || !master || !node_is_connected(n))
		return false;
	return n->role_fast_at_ms > o->sent_ms && strcmp(n->role_fast.state, "sync") == 0 &&
	       rdb_can_load(n, master) && full_resync_failures(n) == 0;
}

static void wait_for_others(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *master = model_node(m, t->run.new_id);
	int64_t last_ms = t->run.since_ms;
	bool all = true, counted;

	for (size_t i = 0; i < t->other_count; i++) {
		struct standalone_replica *o = &t->others[i];
		const struct node *n = model_node(m, o->id);

		if (o->sent_ms != 0 && o->linked_ms == 0 &&
		    standalone_is_linked(m, n, master, o->sent_ms))
			o->linked_ms = now_ms;
		t->run.rejoined |= o->is_old && o->linked_ms != 0;
		/* A replica whose login fails also reports "sync", but the master counts none. */
		if (is_resyncing(o, n, master) &&
		    (master->info.sync_full != t->run.full_syncs_before ||
		     master->info_at_ms < o->sent_ms))
			t->run.since_ms = now_ms;
		all = all && (!is_awaited(o, n) || consent_is_refusal(action_skipped(a, m, o->id)));
		last_ms = o->linked_ms > last_ms ? o->linked_ms : last_ms;
	}
	/*
	 * The count of full resyncs is complete in the new master's first INFO after the last
	 * replica connected.
	 */
	counted = master && master->info_at_ms > last_ms;
	if (!(all && counted) && now_ms - t->run.since_ms <= REPOINT_MS)
		return;
	if (counted)
		steps_count_full_syncs(&t->run, master);
	standalone_step_done(t, now_ms);
}

/* An unconfirmed REPLICAOF is sent again, which is safe because the command is idempotent. */
static bool needs_replicaof(const struct standalone_replica *o, const struct node *n,
			    int64_t now_ms)
{
	return n && node_is_connected(n) &&
	       (o->sent_ms == 0 || (o->unconfirmed && o->linked_ms == 0 && now_ms >= o->retry_ms));
}

static bool next_repoint_command(struct action *a, const struct model *m, int64_t now_ms,
				 struct action_command *out)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *master = model_node(m, t->run.new_id);

	for (size_t i = 0; master && i < t->other_count; i++) {
		struct standalone_replica *o = &t->others[i];
		const struct node *n = model_node(m, o->id);

		if (!needs_replicaof(o, n, now_ms) || a->command_count == ACTION_COMMANDS_MAX)
			continue;
		if (!o->is_old && !steps_may_repoint(a, m, n->id, now_ms))
			continue;
		o->sent_ms = now_ms;
		o->unconfirmed = false;
		if (o->is_old)
			continue;
		steps_replicaof_command(out, n->id, &master->addr);
		return steps_record_command(a, STANDALONE_REPOINT, i);
	}
	return false;
}

/* --- choosing the next command ---------------------------------------------------------------- */

static void advance(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	check_roles(a, m, now_ms);
	if (t->run.step == STANDALONE_CATCH_UP)
		wait_for_catch_up(a, m, now_ms);
	else if (t->run.step == STANDALONE_CHECK && g)
		wait_for_check(a, m, g, now_ms);
	else if (t->run.step == STANDALONE_DRAIN)
		wait_for_drain(a, m, now_ms);
	else if (t->run.step == STANDALONE_READ_ROLES)
		wait_for_roles(t, m, now_ms);
	else if (t->run.step == STANDALONE_AWAIT_MASTER)
		wait_for_master(a, m, now_ms);
	else if (t->run.step == STANDALONE_REPOINT)
		wait_for_others(a, m, now_ms);
}

static bool holds_writes(const struct steps *r)
{
	return r->paused_ms != 0 && r->released_ms == 0 && r->step != STANDALONE_UNPAUSE;
}

/* True if the promotion got no reply and the candidate is still a replica. */
static bool must_resend_promotion(const struct standalone_switchover *t, const struct model *m,
				  int64_t now_ms)
{
	const struct node *n = model_node(m, t->run.new_id);

	return t->run.step == STANDALONE_AWAIT_MASTER && t->promotion_unconfirmed &&
	       now_ms >= t->run.retry_ms && n && n->role_fast_at_ms > t->run.since_ms &&
	       n->role_fast.role == ROLE_REPLICA;
}

/*
 * True if the master may be accepting writes again, so that the offsets read earlier prove nothing.
 */
static bool pause_expired(const struct standalone_switchover *t, int64_t now_ms)
{
	return (t->run.step == STANDALONE_DRAIN || t->run.step == STANDALONE_DEMOTE) &&
	       !t->run.sent && now_ms > t->run.held_until_ms;
}

/* True if the candidate has disappeared from the model before its promotion. */
static bool candidate_is_gone(const struct standalone_switchover *t)
{
	return t->run.new_id == 0 && !t->run.sent && t->run.step != STANDALONE_AWAIT_MASTER &&
	       t->run.step < STANDALONE_UNPAUSE;
}

static bool is_full(const struct action *a)
{
	return a->command_count + STEP_DOWN_COMMANDS >= ACTION_COMMANDS_MAX;
}

static bool step_has_consent(struct action *a, const struct model *m,
			     enum standalone_switchover_step step, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;

	if (step == STANDALONE_DEMOTE)
		return has_consent(a, action_may_change(a, m, CHANGE_FOLLOW, r->old_id, r->new_id),
				   STEPS_DRAIN_MS + a->failover.stall_allowance_ms, now_ms);
	if (step == STANDALONE_PROMOTE)
		return has_consent(a, action_may_change(a, m, CHANGE_PROMOTE, r->new_id, r->new_id),
				   PROMOTION_MS, now_ms);
	return true;
}

static bool standalone_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
				       struct action_command *out)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct group *g = model_group(m, a->on.group_id);
	const struct endpoint no_address = {.port = 0}; /* for commands that contain no address */
	const struct node *to;
	enum standalone_switchover_step step;

	if (t->run.down.in_progress)
		return steps_step_down(a, STANDALONE_DEMOTE, NULL, now_ms, out);
	standalone_find_masters(a, m);
	if (t->run.since_ms == 0) {
		t->run.since_ms = a->sent_ms;
		to = model_node(m, t->run.new_id);
		t->run.full_syncs_before = to ? to->info.sync_full : FACT_UNKNOWN;
		if (g)
			standalone_list_replicas(t, m, g);
	}
	if (!action_is_over(a) && t->run.step != STANDALONE_END && candidate_is_gone(t))
		switchover_abort(a, now_ms,
				 t->run.maybe_demoted ? "the replica is gone"
						      : "nothing was changed: the replica is gone");
	if (pause_expired(t, now_ms))
		switchover_abort(a, now_ms,
				 now_ms - t->run.renewed_ms >= t->run.limit_ms
				     ? "nothing was changed: redoubt was delayed, and the pause of "
				       "writes ran out"
				     : STEPS_NOT_RENEWED);
	if (!action_is_over(a) && t->run.step != STANDALONE_END)
		advance(a, m, g, now_ms);
	if (action_is_over(a) || t->run.step == STANDALONE_END)
		return false;
	if (t->run.step == STANDALONE_ABORT)
		return rollback_next(a, now_ms, out);
	if (holds_writes(&t->run) && steps_renew_pause(a, m, STANDALONE_PAUSE, now_ms, out))
		return true;
	if (t->run.step == STANDALONE_REPOINT)
		return next_repoint_command(a, m, now_ms, out);
	to = model_node(m, t->run.new_id);
	step = t->method != METHOD_HANDOVER && must_resend_promotion(t, m, now_ms)
		   ? STANDALONE_PROMOTE
		   : t->run.step;
	if (!steps_is_due(&t->run, now_ms) || is_full(a))
		return false;
	if (!step_has_consent(a, m, step, now_ms))
		return rollback_next(a, now_ms, out);
	if (step == STANDALONE_DEMOTE)
		return steps_step_down(a, STANDALONE_DEMOTE, to ? &to->addr : NULL, now_ms, out);
	t->has_sent_promotion |= step == STANDALONE_PROMOTE;
	return standalone_step_command(t, step, to ? address_at_master(m, to) : &no_address, out) &&
	       steps_send(a, step, step == STANDALONE_PAUSE, now_ms);
}

static bool can_cancel(const struct action *a)
{
	const struct steps *run = a->switchover->steps;

	return (run->paused_ms == 0 && a->stage != ACTION_ACCEPTED && !run->sent) ||
	       run->step == STANDALONE_DRAIN;
}

/*
 * Once a role change was sent, the switchover continues, so that the group is not left without a
 * master.
 */
static bool standalone_switchover_stop(struct action *a, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;
	bool has_sent = a->stage == ACTION_ACCEPTED || t->run.sent;

	if (t->run.paused_ms == 0 && !has_sent)
		action_end(a, ACTION_FAILED,
			   "nothing was changed: stopped before anything was sent");
	else if (t->run.step == STANDALONE_DRAIN)
		switchover_abort(a, now_ms,
				 "nothing was changed: stopped before the replica was promoted");
	return !action_is_over(a) && t->run.step != STANDALONE_END;
}

/* --- replies ---------------------------------------------------------------------------------- */

/* Starts measuring the impact on clients, once CLIENT PAUSE or FAILOVER has paused writes. */
static void start_client_impact(struct action *a, const struct model *m, int64_t since_ms)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	const struct node *old = model_node(m, t->run.old_id);

	if (!old || a->felt)
		return;
	client_impact_begin(a, m, old, since_ms, false);
	client_impact_promoted(a, t->run.new_id, true);
}

static void handle_pause_reply(struct action *a, const struct model *m,
			       const struct action_reply *reply, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	steps_pause_replied(&t->run, t->run.step == STANDALONE_PAUSE, reply->answer, now_ms);
	if (t->run.step != STANDALONE_PAUSE)
		return;
	if (t->run.pause_unconfirmed) {
		switchover_abort(a, now_ms, "the master did not answer CLIENT PAUSE");
	} else if (reply->answer != ANSWER_OK) {
		action_end(a, ACTION_FAILED,
			   "nothing was changed: the master does not pause writes: %s",
			   reply->text);
	} else {
		start_client_impact(a, m, t->run.renewed_ms);
		standalone_step_done(t, now_ms);
	}
}

/*
 * Handles the reply to FAILOVER or REPLICAOF NO ONE. Only an error aborts: without a reply, the
 * command may still run.
 */
static void handle_promotion_reply(struct action *a, const struct action_reply *reply,
				   int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	if (reply->answer == ANSWER_REFUSED) {
		switchover_abort(a, now_ms, "nothing was changed: refused: %s", reply->text);
		return;
	}
	if (reply->answer == ANSWER_OK)
		a->replied_ms = now_ms;
	t->promotion_unconfirmed = steps_reply_is_missing(reply->answer);
	if (t->run.step == STANDALONE_AWAIT_MASTER) {
		steps_resend_at(&t->run, now_ms + STEPS_RETRY_MS);
		return;
	}
	action_accepted(a, reply->text);
	standalone_step_done(t, now_ms);
}

static void rolled_back(struct action *a, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	char note[ROLLBACK_NOTE_BYTES];

	(void)now_ms;
	if (r->rollback.may_remain_paused)
		action_end(a, ACTION_UNKNOWN, "%s%s", r->why, rollback_pause_note(a, note));
	else
		action_end(a, ACTION_FAILED, "%s%s", r->why,
			   r->paused_ms == 0 && r->renewed_ms != 0
			       ? ": the pause was ended, and it accepts writes again"
			       : "");
}

static void handle_step_down_reply(struct action *a, size_t part, const struct action_reply *reply,
				   int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	if (t->run.step != STANDALONE_DEMOTE) /* an earlier reply has already ended the step */
		return;
	switch (step_down_replied(&t->run.down, part, reply)) {
	case STEP_DOWN_DONE:
		steps_record_read_only(&t->run, now_ms);
		t->run.maybe_demoted = true;
		client_impact_disconnected(a, now_ms);
		standalone_step_done(t, now_ms);
		break;
	case STEP_DOWN_RETRY:
		t->run.sent = false;
		break;
	case STEP_DOWN_REFUSED:
		switchover_abort(a, now_ms,
				 "nothing was changed: the old master does not step down: %s",
				 reply->text);
		break;
	case STEP_DOWN_UNCONFIRMED:
		t->run.maybe_demoted = true;
		switchover_abort(
		    a, now_ms,
		    "nothing was changed: the old master did not answer when it was to step down");
		break;
	case STEP_DOWN_PENDING:
		break;
	}
}

static void handle_repoint_reply(struct standalone_switchover *t, size_t index,
				 const struct action_reply *reply, int64_t now_ms)
{
	struct standalone_replica *o = &t->others[index];

	o->unconfirmed = steps_reply_is_missing(reply->answer) || action_reply_is_busy(reply);
	o->retry_ms = now_ms + STEPS_RETRY_MS;
	o->refused = reply->answer == ANSWER_REFUSED && !o->unconfirmed;
	if (o->refused)
		snprintf(o->why, sizeof(o->why), "%s", reply->text);
}

static void standalone_switchover_replied(struct action *a, const struct model *m, size_t index,
					  const struct action_reply *reply, int64_t now_ms)
{
	struct standalone_switchover *t = a->switchover->standalone;

	if (index >= a->command_count || rollback_replied(a, index, reply->answer, now_ms))
		return;
	switch (t->run.commands[index].step) {
	case STANDALONE_PAUSE:
		handle_pause_reply(a, m, reply, now_ms);
		break;
	case STANDALONE_DEMOTE:
		handle_step_down_reply(a, t->run.commands[index].part, reply, now_ms);
		break;
	case STANDALONE_FAILOVER:
		if (reply->answer == ANSWER_OK)
			start_client_impact(a, m, t->run.done_ms[STANDALONE_CATCH_UP]);
		handle_promotion_reply(a, reply, now_ms);
		break;
	case STANDALONE_PROMOTE:
		handle_promotion_reply(a, reply, now_ms);
		break;
	case STANDALONE_UNPAUSE:
		t->run.released_ms = now_ms;
		standalone_step_done(t, now_ms);
		if (reply->answer != ANSWER_OK) /* the pause expires by itself */
			t->run.done_ms[STANDALONE_UNPAUSE] = 0;
		break;
	case STANDALONE_REPOINT:
		handle_repoint_reply(t, t->run.commands[index].part, reply, now_ms);
		break;
	default:
		break;
	}
}

static void record_progress(const struct action *a, struct journal *j)
{
	const struct steps *r = a->switchover->steps;

	steps_progress(r, &j->progress);
	j->progress.spared_candidate = a->switchover->standalone->method == METHOD_PAUSE &&
				       !a->switchover->standalone->has_sent_promotion;
	j->progress.roles |=
	    r->sent && (r->step == STANDALONE_DEMOTE || r->step == STANDALONE_FAILOVER);
}

static const struct switchover_ops standalone_switchover_ops = {
    .next = standalone_switchover_next,
    .replied = standalone_switchover_replied,
    .stop = standalone_switchover_stop,
    .can_cancel = can_cancel,
    .rollback_step = STANDALONE_ABORT,
    .rolled_back = rolled_back,
    .progress = record_progress,
    .waited_ms = standalone_switchover_waited_ms,
    .checklist = standalone_switchover_checklist,
};

/* --- the plan --------------------------------------------------------------------------------- */

static enum standalone_method method_of(const struct action *a,
					const struct promotion_plan *promotion)
{
	switch (promotion->method) {
	case PROMOTION_MASTER_DEAD:
		return METHOD_DEAD;
	case PROMOTION_NO_MASTER:
		return METHOD_ORPHANED;
	case PROMOTION_MASTER_EMPTY:
		return METHOD_EMPTIED;
	default:
		return failover_mode_has(a->failover.mode, MODE_HANDS_OVER) ? METHOD_HANDOVER
									    : METHOD_PAUSE;
	}
}

void standalone_switchover_plan(struct action *a, const struct model *m, const struct group *g,
				const struct promotion_plan *promotion)
{
	struct standalone_switchover *t = mem_alloc(sizeof(*t));
	const struct node *master = model_node(m, g->master_id),
			  *new = model_node(m, promotion->candidate_id);
	struct action_command c;
	const char *argv[ACTION_ARGV_MAX];

	*t = (struct standalone_switchover){
	    .method = method_of(a, promotion),
	    .run.down.how =
		a->failover.mode == &mode_standalone_bare ? STEP_DOWN_BARE : STEP_DOWN_TRANSACTION,
	    .had_no_master = group_has_only_replicas(m, g),
	    .run.new_id = new->id,
	    .loss_bytes = promotion->loss_bytes,
	};
	steps_init(&t->run, master, STANDALONE_PAUSE_MS);
	t->run.step = standalone_method_steps(t->method)[0];
	standalone_list_replicas(t, m, g);
	/* The dialog's header shows the command that causes the promotion. */
	standalone_step_command(
	    t, t->method == METHOD_HANDOVER ? STANDALONE_FAILOVER : STANDALONE_PROMOTE,
	    address_at_master(m, new), &c);
	for (int i = 0; i < c.argc; i++)
		argv[i] = c.argv[i];
	action_set_argv(a, c.argc, argv);
	a->target_ids[a->target_count++] = c.node_id;
	a->candidate_id = new->id;
	a->fingerprint = t->method + 1; /* several methods have the same main command */
	switchover_new(a, &standalone_switchover_ops, &t->run)->standalone = t;
	a->switchover->is_graceful = t->method == METHOD_PAUSE || t->method == METHOD_HANDOVER;
	a->by_commands = true;
	a->failover.loses_writes = t->method == METHOD_DEAD || t->method == METHOD_EMPTIED;
}

/*
 * Tests the method's commands at the old master and the candidate. Permissions at the other
 * replicas are optional.
 */
bool standalone_switchover_permission_check(const struct action *a, size_t checks_sent,
					    struct action_command *out)
{
	static const struct {
		size_t count;
		struct {
			enum acl_probe probe;
			bool at_candidate;
		} checks[4];
	} methods[STANDALONE_METHODS] = {
	    [METHOD_HANDOVER] = {1, {{ACL_PROBE_FAILOVER, false}}},
	    [METHOD_PAUSE] = {4,
			      {{ACL_PROBE_CLIENT_PAUSE, false},
			       {ACL_PROBE_REPLICAOF, false},
			       {ACL_PROBE_REPLICAOF, true},
			       {ACL_PROBE_CLIENT_KILL, false}}},
	    [METHOD_DEAD] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	    [METHOD_ORPHANED] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	    [METHOD_EMPTIED] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	};
	const struct standalone_switchover *t = a->switchover->standalone;

	if (checks_sent >= methods[t->method].count)
		return false;
	enum acl_probe probe = methods[t->method].checks[checks_sent].probe;
	bool at_candidate = methods[t->method].checks[checks_sent].at_candidate;

	if (probe == ACL_PROBE_CLIENT_KILL && t->run.down.how == STEP_DOWN_BARE)
		return false;
	return acl_probe_command(probe, at_candidate ? t->run.new_id : t->run.old_id, out);
}
