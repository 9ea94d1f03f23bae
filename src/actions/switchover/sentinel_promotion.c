/* The stages after SENTINEL FAILOVER: detects the promotion or its failure, points the other
 * servers at the new master, and waits until the Sentinels announce it. */
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

/* --- the other replicas ----------------------------------------------------------------------- */

/*
 * Points the replicas that are not promoted at the new master. The Sentinels do that too, but
 * later: until then a ping of the old master would put them ahead of the new one's history, and
 * they would need a full resync.
 */

static void sentinel_replicas_list(struct sentinel_switchover *s, const struct model *m,
				   const struct group *g)
{
	s->other_count = 0;
	for (size_t i = 0; i < g->member_count && s->other_count < FORECAST_REPLICAS_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n != NULL && n->id != s->run.new_id && n->id != s->run.old_id &&
		    n->upstream_id == s->run.old_id && node_is_connected(n))
			s->others[s->other_count++] = (struct other_replica){.id = n->id};
	}
}

struct consent_answer sentinel_replicas_check(const struct action *a, const struct model *m,
					      enum role_change change)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct consent_answer best = {CONSENT_AWAITS_REPLY, CONSENT_NONE};

	for (size_t i = 0; i < s->synced_count; i++) {
		struct consent_answer answer = action_may_change(a, m, change, 0, s->synced_ids[i]);
		bool may_be_chosen =
		    s->target.id == 0 || model_node_resolve(m, s->target.id) == s->synced_ids[i];
		bool has_reconnected = answer.verdict == CONSENT_AWAITS_REPLY &&
				       node_is_connected(model_node(m, s->synced_ids[i]));

		if (may_be_chosen && (consent_is_refusal(answer) || has_reconnected))
			return answer;
		if (best.verdict != CONSENT_GIVEN)
			best = answer;
	}
	return best;
}

bool sentinel_replicas_next(struct action *a, const struct model *m, int64_t now_ms,
			    struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.rollback.phase != ROLLBACK_NONE || s->run.step < SWITCH_ANNOUNCE)
		return false;
	for (size_t i = 0; i < s->other_count; i++) {
		struct other_replica *o = &s->others[i];
		const struct node *to = model_node(m, s->run.new_id);

		if (to == NULL || to->id == o->sent_master_id || to->id == o->id ||
		    !steps_may_repoint(a, m, o->id, now_ms))
			continue;
		o->sent_master_id = to->id;
		steps_replicaof_command(out, o->id, &to->addr);
		return true;
	}
	return false;
}

/* --- the old master --------------------------------------------------------------------------- */

/*
 * Demotes the old master of a Sentinel switchover.
 *
 * The promotion closes redoubt's connection to the new master, and nothing may copy that server
 * until it has identified itself on a new one. That takes up to five round trips. Clients need not
 * wait for them: the old master is parked, which overwrites nothing, and rejoins after the pause.
 */

#define RETRY_MS      200
#define OLD_MASTER_MS 1500

/*
 * Continues without the old master, which hangs or is dead. Its clients find the new master by
 * themselves. The queued demotion or the Sentinels demote it when it returns.
 */
static void skip_old_master(struct action *a, int64_t now_ms)
{
	if (a->switchover->steps->step == SWITCH_STEP_DOWN)
		client_impact_disconnected(a, now_ms);
	steps_enter(a->switchover->steps, SWITCH_CLEANUP, now_ms);
}

/* Waits for a missing reply. After that, or after a refusal, skips the old master or withdraws. */
static void handle_obstacle(struct action *a, const struct model *m, struct consent_answer answer,
			    int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	bool is_about_old = action_obstacle_is(a, m, answer, r->old_id);
	int64_t limit_ms =
	    is_about_old ? OLD_MASTER_MS + a->failover.stall_allowance_ms : CONSENT_REPLY_MS;

	if (!consent_is_refusal(answer) && now_ms - r->since_ms <= limit_ms)
		return;
	if (is_about_old)
		skip_old_master(a, now_ms);
	else
		withdrawal_begin(a, answer, now_ms);
}

/* With min-replicas-to-write, clients would get NOREPLICAS until the new master has its replicas. */
static bool should_park(const struct action *a, const struct model *m, struct consent_answer answer)
{
	const struct steps *r = a->switchover->steps;
	const struct node *master = model_node(m, r->new_id);

	return answer.verdict == CONSENT_AWAITS_REPLY && master != NULL &&
	       master->info.good_replicas == FACT_UNKNOWN &&
	       action_may_change(a, m, CHANGE_STEP_DOWN, r->old_id, 0).verdict == CONSENT_GIVEN;
}

bool sentinel_step_down_next(struct action *a, const struct model *m, int64_t now_ms,
			     struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (!steps_is_due(&s->run, now_ms))
		return false;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_FOLLOW, s->run.old_id, s->run.new_id);
	struct endpoint to;

	if (answer.verdict == CONSENT_GIVEN) {
		to = model_node(m, s->run.new_id)->addr;
	} else if (should_park(a, m, answer)) {
		to = step_down_parking_address(&model_node(m, s->run.old_id)->addr);
	} else {
		handle_obstacle(a, m, answer, now_ms);
		return false;
	}
	s->was_parked = answer.verdict != CONSENT_GIVEN;
	return steps_step_down(a, SWITCH_STEP_DOWN, &to, now_ms, out);
}

/* A missing reply causes a retry, which is safe because REPLICAOF is idempotent. */
void sentinel_step_down_replied(struct action *a, const struct model *m, size_t part,
				const struct action_reply *reply, int64_t now_ms)
{
	struct steps *r = a->switchover->steps;
	enum step_down_result result = step_down_replied(&r->down, part, reply);

	if (r->step != SWITCH_STEP_DOWN || result == STEP_DOWN_PENDING)
		return;
	if (result == STEP_DOWN_DONE) {
		steps_record_read_only(r, now_ms);
		action_note_demotion(a, m, r->old_id, now_ms);
		client_impact_disconnected(a, now_ms);
		steps_done(r, SWITCH_UNPAUSE, now_ms);
	} else if (result == STEP_DOWN_REFUSED && r->down.how == STEP_DOWN_BARE) {
		steps_enter(r, SWITCH_DISCONNECT, now_ms);
	} else if (result == STEP_DOWN_UNCONFIRMED && now_ms - r->since_ms > OLD_MASTER_MS) {
		skip_old_master(a, now_ms);
	} else {
		r->down.how = result == STEP_DOWN_REFUSED ? STEP_DOWN_BARE : r->down.how;
		steps_resend_at(r, result == STEP_DOWN_UNCONFIRMED ? now_ms + RETRY_MS : 0);
	}
}

static enum sentinel_stage stage_after_rejoin(const struct action *a, const struct model *m)
{
	return action_rewrite_policy(a, m) == REWRITE_NEVER ? SWITCH_CLEANUP : SWITCH_REWRITE;
}

enum sentinel_stage sentinel_stage_after_unpause(const struct action *a, const struct model *m)
{
	return a->switchover->sentinel->was_parked ? SWITCH_REJOIN : stage_after_rejoin(a, m);
}

bool sentinel_rejoin_next(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	const struct steps *r = a->switchover->steps;

	if (!steps_is_due(r, now_ms))
		return false;
	struct consent_answer answer = action_may_change(a, m, CHANGE_FOLLOW, r->old_id, r->new_id);

	if (answer.verdict != CONSENT_GIVEN) {
		handle_obstacle(a, m, answer, now_ms);
		return false;
	}
	steps_replicaof_command(out, r->old_id, &model_node(m, r->new_id)->addr);
	return steps_send(a, SWITCH_REJOIN, false, now_ms);
}

/* After a failure, the verification finds the old master parked, and repeats the command. */
void sentinel_rejoin_replied(struct action *a, const struct model *m, enum answer answer,
			     int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_done(a->switchover->steps, stage_after_rejoin(a, m), now_ms);
	else
		skip_old_master(a, now_ms);
}

/* --- the leader: the Sentinel that got SENTINEL FAILOVER -------------------------------------- */

#define PROMOTION_MS 5000 /* timeout; a promotion normally takes half a second */
/* Writes resume after this time, even if the Sentinel has not finished. */
#define PAUSE_LIMIT_MS 20000
/* Longest wait for the other Sentinels after the first reports the new master. */
#define ANNOUNCE_MS      1500
#define SLOW_ANNOUNCE_MS 3000
/* A reply this soon after SENTINEL FAILOVER may predate the failover. */
#define STALE_REPLY_MS 500
#define GONE_MS        1000
#define REASSIGN_MS    3000
#define FRESH_MS       500

static bool is_gone(const struct node *n, int64_t now_ms)
{
	return n == NULL || (!node_is_connected(n) && now_ms - n->link.lost_ms > GONE_MS &&
			     n->link.lost_ms != 0);
}

/*
 * True if the node's process has ended. A Sentinel that only hangs or is unreachable can still
 * continue its failover.
 */
static bool is_dead(const struct node *n, int64_t now_ms)
{
	return is_gone(n, now_ms) && (n == NULL || n->link.cause == LINK_CAUSE_REFUSED);
}

/* Returns the record of the leading Sentinel's failover, or NULL if none was observed. */
static const struct failover_record *leader_failover(const struct action *a, const struct model *m,
						     const struct group *g)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct failover_record *f = failover_record_of(a, m, g);

	return f != NULL &&
		       model_node_resolve(m, f->leader_id) == model_node_resolve(m, s->sentinel_id)
		   ? f
		   : NULL;
}

/* True if a recent SENTINEL MASTERS reply shows that this Sentinel runs no failover. */
static bool is_idle(const struct sentinel_switchover *s, const struct model *m,
		    const struct group *g, uint32_t sentinel_id)
{
	const struct node *n = model_node(m, sentinel_id);
	const struct sentinel_view *v = group_view_of(m, g, sentinel_id);

	return n != NULL && node_is_connected(n) && v != NULL &&
	       v->at_ms > s->requested_ms + STALE_REPLY_MS &&
	       !(v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

/* Detects the abort from the Sentinel's events, or from SENTINEL MASTERS. */
static bool leader_has_aborted(const struct sentinel_switchover *s, const struct model *m,
			       const struct group *g, const struct failover_record *f)
{
	return (f != NULL && failover_leader_gave_up(f)) || is_idle(s, m, g, s->sentinel_id);
}

/*
 * Returns the new master that this Sentinel adopted during the switchover, or NULL. Older reports
 * are ignored: the Sentinel may have missed the previous failover.
 */
static const struct node *switched_to(const struct action *a, const struct model *m,
				      const struct group *g, const struct sentinel_view *v)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *n = group_named(m, g, v);
	int64_t since_ms = s->run.done_ms[SWITCH_DRAIN];
	bool is_recent =
	    v->switched_ms > since_ms || (v->at_ms > since_ms && v->facts.config_epoch > a->epoch);

	return is_recent && n != NULL && n->id != model_node_resolve(m, s->run.old_id) ? n : NULL;
}

/*
 * True if the Sentinel was just polled over an uninterrupted connection, and reports no failover.
 * After an interruption, redoubt's own network may have failed while the leader finished.
 */
static bool is_fresh_and_idle(const struct action *a, const struct node *n,
			      const struct sentinel_view *v, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return n->link.since_ms <= s->run.paused_ms && now_ms - v->at_ms < FRESH_MS &&
	       v->facts.config_epoch == a->epoch && !(v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

/*
 * Returns a Sentinel that can replace the leader, or NULL. Also returns NULL if a Sentinel already
 * knows the new master, because it will inform the others.
 */
static const struct node *another_sentinel(const struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, s->run.old_id), *found = NULL;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (n == NULL || !node_is_connected(n) ||
		    n->id == model_node_resolve(m, s->sentinel_id))
			continue;
		if (switched_to(a, m, g, &g->views[i]) != NULL)
			return NULL;
		if (found == NULL && group_named(m, g, &g->views[i]) == old &&
		    is_fresh_and_idle(a, n, &g->views[i], now_ms))
			found = n;
	}
	return found;
}

/*
 * Sends the failover to another Sentinel if the leader has died or hangs. Only the leader knows of
 * its failover, so the others would direct clients to the old master for another half minute. The
 * later failover overrides the first.
 */
static bool reassign_failover(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *n = another_sentinel(a, m, g, now_ms);
	bool is_dead_now = is_dead(model_node(m, s->sentinel_id), now_ms);

	s->leader_is_gone |= is_gone(model_node(m, s->sentinel_id), now_ms);
	if (!s->leader_is_gone || n == NULL || now_ms - s->reassigned_ms < REASSIGN_MS ||
	    now_ms - s->run.done_ms[SWITCH_DRAIN] > PAUSE_LIMIT_MS)
		return false;
	/*
	 * A Sentinel that hangs with the command unread would start a second failover when it wakes
	 * up.
	 */
	if ((s->failover_unconfirmed && !is_dead_now) || now_ms > s->run.held_until_ms)
		return false;
	if (consent_is_refusal(sentinel_replicas_check(a, m, CHANGE_NO_ROLE)))
		return false;
	s->reassigned_ms = now_ms;
	if (s->hung_id == 0 && !is_dead_now)
		s->hung_id = s->sentinel_id;
	s->sentinel_id = a->target_ids[0] = n->id;
	steps_enter(&s->run, SWITCH_REASSIGN, now_ms);
	return true;
}

/* --- the promotion -------------------------------------------------------------------------------
 */

static const struct node *promoted_by_sentinels(const struct action *a, const struct model *m,
						const struct group *g,
						const struct failover_record *f)
{
	const struct node *n = NULL;

	if (f != NULL && f->step_ms[STEP_PROMOTED] != 0)
		return model_node(m, f->new_master_id);
	for (size_t i = 0; n == NULL && i < g->view_count; i++)
		n = switched_to(a, m, g, &g->views[i]);
	return n;
}

/*
 * True if n now reports the master role and has every write. The offset check excludes a replica
 * that restarted as an empty master.
 */
static bool was_promoted(const struct sentinel_switchover *s, const struct node *n)
{
	return n != NULL && n->role_fast_at_ms > s->run.done_ms[SWITCH_DRAIN] &&
	       n->role_fast.role == ROLE_MASTER && n->role_fast.offset >= s->run.offset;
}

/*
 * Returns the promoted replica, or NULL. The promotion closes redoubt's connection to the replica,
 * so a Sentinel's report counts too; a rollback would create a second master.
 */
static const struct node *find_promoted(const struct action *a, const struct model *m,
					const struct group *g, const struct failover_record *f)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	for (size_t i = 0; i < s->synced_count && s->run.step == SWITCH_PROMOTION; i++) {
		const struct node *n = model_node(m, s->synced_ids[i]);

		if (was_promoted(s, n))
			return n;
	}
	return promoted_by_sentinels(a, m, g, f);
}

static void record_promotion(struct action *a, const struct model *m, const struct node *n)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	client_impact_promoted(a, n->id, true);
	s->saw_two_promoted |= s->run.new_id != 0 && s->run.new_id != n->id;
	s->run.new_id = n->id;
	action_adopt_master(a, m, n->id);
	s->run.full_syncs_before = n->info.sync_full;
}

static bool selected_is_dead(const struct model *m, const struct failover_record *f, int64_t now_ms)
{
	return f != NULL && f->new_master_id != 0 &&
	       is_dead(model_node(m, f->new_master_id), now_ms);
}

/* Aborts the switchover although the Sentinel may still promote a replica. */
static void abort_in_doubt(struct action *a, const struct model *m, uint32_t sentinel_id,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	char addr[ENDPOINT_TEXT_BYTES];

	s->in_doubt = true;
	s->keeps_fence = s->fence != FENCE_NONE;
	if (s->keeps_fence) {
		switchover_abort(
		    a, now_ms,
		    "no replica was promoted in time; the fence stays, since Sentinel %s "
		    "may still promote one",
		    address_of(m, sentinel_id, addr));
		return;
	}
	switchover_abort(a, now_ms,
			 "no replica was promoted in time. Writes to the old master WILL BE LOST "
			 "if Sentinel %s still promotes one",
			 address_of(m, sentinel_id, addr));
}

static void abort_switchover(struct action *a, const struct model *m, const struct group *g,
			     const struct failover_record *f, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	bool aborted = f != NULL && f->step_ms[STEP_ABORTED] != 0;

	if (s->hung_id != 0 && !is_idle(s, m, g, s->hung_id) &&
	    !is_dead(model_node(m, s->hung_id), now_ms))
		abort_in_doubt(a, m, s->hung_id, now_ms);
	else if (is_dead(model_node(m, s->sentinel_id), now_ms))
		switchover_abort(
		    a, now_ms,
		    "the Sentinel that got the command died before a replica was promoted");
	else
		switchover_abort(a, now_ms, "the Sentinel gave up: %s",
				 abort_cause_text(aborted ? f->abort_cause : ABORT_NO_PROMOTION));
}

static void expire_failover(struct sentinel_switchover *s, const struct model *m,
			    const struct group *g, int64_t now_ms)
{
	sentinel_timeout_abort_soon(&s->timeout, group_view_of(m, g, s->sentinel_id));
	steps_enter(&s->run, SWITCH_EXPIRE, now_ms);
}

void sentinel_promotion_wait(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct failover_record *f = leader_failover(a, m, g);
	const struct node *n = find_promoted(a, m, g, f);

	/* The Sentinel has selected a replica, so the temporary priorities are no longer needed. */
	if (n != NULL || (f != NULL && f->step_ms[STEP_SELECTED] != 0))
		sentinel_priority_restore(&s->target, now_ms);
	if (n != NULL) {
		record_promotion(a, m, n);
		sentinel_replicas_list(s, m, g);
		steps_done(&s->run, SWITCH_ANNOUNCE, now_ms);
	} else if (leader_has_aborted(s, m, g, f)) {
		abort_switchover(a, m, g, f, now_ms);
	} else if (reassign_failover(a, m, g, now_ms)) {
		return;
	} else if (is_dead(model_node(m, s->sentinel_id), now_ms)) {
		abort_switchover(a, m, g, f, now_ms);
	} else if (now_ms - s->run.done_ms[SWITCH_DRAIN] > PAUSE_LIMIT_MS) {
		abort_in_doubt(a, m, s->sentinel_id, now_ms);
	} else if (s->run.step == SWITCH_PROMOTION &&
		   (now_ms - s->run.since_ms > PROMOTION_MS || selected_is_dead(m, f, now_ms))) {
		expire_failover(s, m, g, now_ms);
	}
}

/* --- waiting for the Sentinels to announce the new master ------------------------------------- */

/*
 * Returns the master that all reachable Sentinels list, or NULL if they disagree. The leader's list
 * is ignored if no client uses it, because GET-MASTER-ADDR-BY-NAME returns the new master earlier
 * (sentinel.c:sentinelGetCurrentMasterAddress).
 */
static const struct node *listed_by_all(const struct action *a, const struct model *m,
					const struct group *g)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, s->run.old_id), *listed = NULL;
	bool ignores_leader = s->announced_ms != 0 && sentinel_leader_has_no_clients(s);

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id), *reported;

		if (n == NULL || !node_is_connected(n))
			continue;
		reported = group_named(m, g, &g->views[i]) == old
			       ? old
			       : switched_to(a, m, g, &g->views[i]);
		if (reported == old && ignores_leader && n->id == s->sentinel_id)
			reported = model_node(m, s->run.new_id);
		if (reported == NULL || (listed != NULL && reported != listed))
			return NULL;
		listed = reported;
	}
	return listed;
}

/*
 * True if the promoted replica hung or died before any Sentinel saw the promotion. No client was
 * directed to it then.
 */
static bool promotion_was_missed(const struct action *a, const struct model *m,
				 const struct group *g, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return promoted_by_sentinels(a, m, g, leader_failover(a, m, g)) == NULL &&
	       is_gone(model_node(m, s->run.new_id), now_ms);
}

void sentinel_promotion_check_leader(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct sentinel_view *v = group_view_of(m, g, s->sentinel_id);

	s->leader_switched |= s->announced_ms != 0 && v != NULL && switched_to(a, m, g, v) != NULL;
}

/* If CONFIG was renamed, only the Sentinels know its name. */
static bool can_rewrite_replicas(const struct sentinel_switchover *s, const struct model *m)
{
	for (size_t i = 0; i < s->other_count; i++) {
		const struct node *n = model_node(m, s->others[i].id);

		if (n != NULL && n->config_refused == ERROR_UNKNOWN_COMMAND)
			return false;
	}
	return true;
}

/*
 * Records when a Sentinel first reports the promotion. A rollback is now impossible, so the leader
 * is made to end its failover early. That drops its CONFIG REWRITE for the other replicas, which
 * the verification sends instead.
 */
static void record_announcement(struct action *a, const struct model *m, const struct group *g,
				int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *leader = model_node(m, s->sentinel_id);

	if (s->announced_ms != 0 ||
	    promoted_by_sentinels(a, m, g, leader_failover(a, m, g)) == NULL)
		return;
	s->announced_ms = now_ms;
	s->timeout.refused |= !can_rewrite_replicas(s, m);
	if (leader != NULL && node_is_connected(leader))
		sentinel_timeout_end_soon(&s->timeout, group_view_of(m, g, leader->id));
}

/*
 * Limits the wait, because a hung or isolated Sentinel may never report the new master. The limit
 * is longer if the leader's failover-timeout could not be shortened.
 */
static bool announcement_timed_out(const struct sentinel_switchover *s, int64_t now_ms)
{
	int64_t limit_ms = s->timeout.refused ? SLOW_ANNOUNCE_MS : ANNOUNCE_MS;

	return s->announced_ms != 0 && now_ms - s->announced_ms > limit_ms;
}

void sentinel_promotion_wait_for_sentinels(struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *listed;

	record_announcement(a, m, g, now_ms);
	listed = listed_by_all(a, m, g);
	if (listed != NULL && listed->id != model_node_resolve(m, s->run.old_id)) {
		if (listed->id != model_node_resolve(m, s->run.new_id))
			record_promotion(a, m, listed);
		steps_done(&s->run, SWITCH_STEP_DOWN, now_ms);
	} else if (announcement_timed_out(s, now_ms)) {
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	} else if (!reassign_failover(a, m, g, now_ms) && promotion_was_missed(a, m, g, now_ms)) {
		expire_failover(s, m, g, now_ms);
	} else if (now_ms - s->run.done_ms[SWITCH_DRAIN] > PAUSE_LIMIT_MS) {
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	}
}
