/* The completion conditions and timeouts of the stages of a Sentinel switchover. */
#include <stdio.h>

#include "base/units.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"
#include "model/server_timing.h"

#define HOLD_MS    (SENTINEL_DEMOTION_MS + 5000)
#define CLEANUP_MS 15000
#define ARM_MS     2000
#define RELINK_MS  3000

/* --- before writes are paused --------------------------------------------------------------------
 */

static const char *lost_writes_warning(const struct node *old)
{
	return server_is_replica(old)
		   ? ""
		   : "; writes to the old master are lost until the Sentinels demote it";
}

/* Aborts and returns true if another failover has started, or the fence no longer works. */
static bool abort_if_group_changed(struct action *a, const struct model *m, const struct group *g,
				   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *master = model_node(m, g->master_id);
	const struct node *old = model_node(m, s->run.old_id);
	bool is_replaced = master != NULL && master != old;
	bool is_running = group_failover_running(m, g, now_ms);
	char addr[ENDPOINT_TEXT_BYTES];

	s->is_overtaken |= is_replaced || is_running;
	if (is_replaced)
		switchover_abort(a, now_ms,
				 "nothing was sent: %s is master now, by another failover%s",
				 endpoint_format(&master->addr, addr), lost_writes_warning(old));
	else if (is_running)
		switchover_abort(a, now_ms, "nothing was sent: another failover has started%s",
				 lost_writes_warning(old));
	else if (s->fence_obstacle)
		switchover_abort(a, now_ms,
				 "nothing was changed: the master could not be fenced: %s",
				 s->fence_obstacle);
	else if (!sentinel_fence_still_fits(a, m))
		switchover_abort(a, now_ms,
				 "nothing was changed: a replica has joined or left the master");
	else
		return false;
	return true;
}

/* Lets the Sentinel choose the replica, at the cost of a slightly longer write pause. */
static void continue_without_choice(struct sentinel_switchover *s, int64_t now_ms)
{
	sentinel_priority_drop(&s->target, now_ms);
	steps_enter(&s->run, SWITCH_CATCH_UP, now_ms);
}

static void wait_until_seen(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->target.count == 0 || sentinel_priority_is_seen(a, m, g, &s->target))
		steps_done(&s->run, SWITCH_CATCH_UP, now_ms);
	else if (now_ms - s->run.since_ms > SENTINEL_INFO_SEEN_MS && s->target.is_automatic)
		continue_without_choice(s, now_ms);
	else if (now_ms - s->run.since_ms > SENTINEL_INFO_SEEN_MS)
		switchover_abort(a, now_ms,
				 "nothing was changed: the Sentinel has not read the new "
				 "replica-priority within 15 s");
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting until the Sentinel has read the new replica-priority (10 s at "
			 "most)%s",
			 failover_writes_fail(a, m) ? "" : "; writes go on");
}

/*
 * True if replica i may be promoted: it is the chosen replica or, without a choice, an eligible one
 * with the lowest priority.
 */
static bool may_be_chosen(const struct sentinel_switchover *s, const struct model *m,
			  const struct forecast *f, size_t i)
{
	if (s->target.id != 0)
		return model_node_resolve(m, f->replicas[i].node_id) ==
		       model_node_resolve(m, s->target.id);
	return f->replicas[i].passed_over == 0 &&
	       f->replicas[i].priority == f->replicas[0].priority;
}

/*
 * Returns the first candidate that has not caught up, or NULL. Sets *count to the number of
 * candidates examined.
 */
static const struct node *find_lagging_candidate(const struct action *a, const struct model *m,
						 const struct group *g, int64_t now_ms,
						 size_t *count)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct forecast f;

	*count = 0;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	for (size_t i = 0; i < f.count; i++) {
		const struct node *n = model_node(m, f.replicas[i].node_id);

		if (!may_be_chosen(s, m, &f, i) || n == NULL)
			continue;
		(*count)++;
		if (s->run.step == SWITCH_CATCH_UP ? !steps_has_caught_up(&s->run, m, n)
						   : !steps_has_all_writes(&s->run, n))
			return n;
	}
	return NULL;
}

static void wait_for_catch_up(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms)
{
	struct steps *r = a->switchover->steps;
	size_t count;
	const struct node *n = find_lagging_candidate(a, m, g, now_ms, &count);

	if (n != NULL)
		steps_wait_for_catch_up(a, m, n, now_ms);
	else if (count > 0)
		steps_done(r, SWITCH_TIMING, now_ms);
	else if (now_ms - r->since_ms > STEPS_CATCH_UP_MS)
		switchover_abort(a, now_ms, "nothing was changed: no replica can be promoted now");
}

/* --- while writes wait ---------------------------------------------------------------------------
 */

static void record_synced_replicas(struct sentinel_switchover *s, const struct model *m,
				   const struct group *g)
{
	s->synced_count = 0;
	for (size_t i = 0; i < g->member_count && s->synced_count < FORECAST_REPLICAS_MAX; i++)
		if (steps_has_all_writes(&s->run, model_node(m, g->member_ids[i])))
			s->synced_ids[s->synced_count++] = g->member_ids[i];
}

/* Returns a failover that a Sentinel has started since the action began, or NULL. */
static const struct failover_record *foreign_failover(const struct action *a, const struct model *m,
						      const struct group *g)
{
	const struct failover_record *f = failover_record_of(a, m, g);

	return f != NULL && f->leader_id != 0 && !failover_leader_gave_up(f) ? f : NULL;
}

/*
 * Requests the failover, unless somebody else's has begun during the pause. A second one could
 * promote another replica in the same epoch, so the switchover completes the first instead.
 */
static void start_failover(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct failover_record *f = foreign_failover(a, m, g);

	if (f == NULL && s->is_overtaken) { /* the replicas may not have caught up */
		switchover_abort(a, now_ms, "nothing was changed: another failover interfered");
		return;
	}
	struct consent_answer answer = sentinel_replicas_check(a, m, CHANGE_ANNOUNCE);
	char obstacle[CONSENT_TEXT_BYTES];

	if (f == NULL && answer.verdict != CONSENT_GIVEN) {
		switchover_abort(a, now_ms, "nothing was changed: %s",
				 consent_text(a->consent, answer, obstacle));
		return;
	}
	steps_done(&s->run, SWITCH_FAILOVER, now_ms);
	if (f == NULL)
		return;
	s->sentinel_id = a->target_ids[0] = f->leader_id;
	s->requested_ms = now_ms;
	action_go_on(a, ACTION_ACCEPTED, "another failover has started; completing that one");
	action_step(a, now_ms, "%s", a->outcome);
	steps_enter(&s->run, SWITCH_READ_ONLY, now_ms);
}

static void arm(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	a->switchover->demotion.was_sent = a->switchover->demotion.state == SAFEGUARD_READY;
	a->switchover->fence.offset = s->run.offset;
	if (a->switchover->demotion.was_sent || s->fence != FENCE_NONE)
		steps_done(&s->run, SWITCH_ARM, now_ms);
	else
		start_failover(a, m, g, now_ms);
}

/*
 * True once the old master has replied to the queued demotion, to the change of
 * min-replicas-to-write, and to the placeholder replicas.
 */
static bool is_armed(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	bool has_placeholders =
	    a->switchover->demotion.was_sent && s->fence != FENCE_NONE && s->run.demotion_is_queued;

	return (!a->switchover->demotion.was_sent ||
		a->switchover->demotion.state != SAFEGUARD_READY) &&
	       (s->fence == FENCE_NONE || s->fence == FENCE_RAISED) &&
	       (!has_placeholders || a->switchover->fence.placeholders != SAFEGUARD_READY);
}

/*
 * Delays SENTINEL FAILOVER until the old master's safeguards are confirmed, because their commands
 * could otherwise arrive after the pause has expired.
 */
static void wait_until_armed(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (now_ms > s->run.held_until_ms || s->run.lapsed ||
	    a->switchover->demotion.state == SAFEGUARD_TRIGGERED)
		switchover_abort(a, now_ms,
				 "nothing was changed: the pause of writes ended too early");
	else if (is_armed(a))
		start_failover(a, m, g, now_ms);
	else if (now_ms - s->run.since_ms > ARM_MS + a->failover.stall_allowance_ms)
		switchover_abort(a, now_ms,
				 "nothing was changed: the master did not answer in time");
}

static void wait_for_drain(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	size_t count;

	steps_record_offset(a, m);
	s->is_overtaken = foreign_failover(a, m, g) != NULL;
	if (now_ms > s->run.held_until_ms)
		switchover_abort(a, now_ms, STEPS_NOT_RENEWED);
	else if ((s->is_overtaken && s->run.offset != FACT_UNKNOWN) ||
		 (find_lagging_candidate(a, m, g, now_ms, &count) == NULL && count > 0)) {
		record_synced_replicas(s, m, g);
		steps_require_all_writes(a);
		arm(a, m, g, now_ms);
	} else if (now_ms - s->run.paused_ms > STEPS_DRAIN_MS + a->failover.stall_allowance_ms &&
		   !abort_if_group_changed(a, m, g, now_ms))
		switchover_abort(a, now_ms, "nothing was changed: %s",
				 s->run.offset != FACT_UNKNOWN
				     ? "no replica had every write in time"
				     : "the master did not answer in time");
}

/* --- after the promotion -------------------------------------------------------------------------
 */

static bool is_demoted(const struct sentinel_switchover *s, const struct model *m)
{
	const struct node *n = model_node(m, s->run.old_id);

	return n == NULL || n->role_fast.role == ROLE_REPLICA || node_says_replica(n);
}

/* Waits up to HOLD_MS for the Sentinels to demote the old master, then continues anyway. */
static void wait_for_demotion(struct sentinel_switchover *s, const struct model *m, int64_t now_ms)
{
	if (is_demoted(s, m)) {
		steps_record_read_only(&s->run, now_ms);
		steps_done(&s->run, SWITCH_CLEANUP, now_ms);
	} else if (now_ms - s->run.since_ms > HOLD_MS) {
		s->run.lapsed = true; /* the pause is not renewed any more */
		steps_enter(&s->run, SWITCH_CLEANUP, now_ms);
	}
}

/*
 * Ends an aborted switchover. No write was lost if the old master kept its role and confirmed the
 * end of the pause.
 */
static void end_aborted(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	char unrestored[SENTENCE_BYTES], waited[SENTENCE_BYTES] = "", took[UNITS_BYTES];
	char note[ROLLBACK_NOTE_BYTES];
	int64_t waited_ms = s->is_overtaken ? FACT_UNKNOWN : sentinel_switchover_waited_ms(a);

	sentinel_switchover_format_unrestored(a, m, unrestored, sizeof(unrestored));
	a->switchover->claim = waited_ms != FACT_UNKNOWN ? CLAIM_NO_LOSS : CLAIM_NOTHING;
	if (waited_ms != FACT_UNKNOWN)
		snprintf(waited, sizeof(waited), "; no write was lost, writes waited %s",
			 units_duration(waited_ms, took));
	action_end(a, s->in_doubt ? ACTION_UNKNOWN : ACTION_FAILED, "%s%s%s%s", s->run.why, waited,
		   rollback_pause_note(a, note), unrestored);
}

/* The result counts the full resyncs. With clients, their wait leaves the time for that. */
static bool waits_for_links(struct action *a, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;

	if (!client_impact_is_none(a) || r->full_syncs != FACT_UNKNOWN ||
	    now_ms - r->since_ms > RELINK_MS)
		return false;
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "waiting for the replicas to connect");
	return true;
}

static void wait_for_cleanup(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (!sentinel_switchover_is_restored(s) && now_ms - s->run.since_ms <= CLEANUP_MS)
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting up to %d s to restore the changed settings", CLEANUP_MS / 1000);
	else if (s->run.why[0] != '\0')
		end_aborted(a, m);
	else if (!client_impact_waits(a, now_ms) && !waits_for_links(a, now_ms))
		steps_done(&s->run, SWITCH_DONE, now_ms);
}

/*
 * Advances after the group was removed from the Sentinels, which then no longer promote or demote
 * any node.
 */
static void advance_without_sentinels(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.step <= SWITCH_EXPIRE)
		switchover_abort(a, now_ms,
				 "the Sentinels no longer watch %s, its master is as before",
				 a->subject);
	else if (s->run.step == SWITCH_ANNOUNCE || s->run.step == SWITCH_REASSIGN)
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_CLEANUP)
		wait_for_cleanup(a, m, now_ms);
}

void sentinel_switchover_begin(struct action *a, const struct model *m, const struct group *g,
			       int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.since_ms != 0)
		return;
	s->run.since_ms = now_ms;
	if (g != NULL)
		sentinel_priority_choose(a, m, g);
}

void sentinel_switchover_advance(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	sentinel_switchover_begin(a, m, g, now_ms);
	if (g == NULL) {
		advance_without_sentinels(a, m, now_ms);
		return;
	}
	sentinel_promotion_check_leader(a, m, g);
	if (s->run.step <= SWITCH_TIMING && abort_if_group_changed(a, m, g, now_ms))
		return;
	if (a->switchover->must_wait &&
	    (s->run.step == SWITCH_CATCH_UP || s->run.step == SWITCH_TIMING))
		steps_enter(&s->run, SWITCH_CATCH_UP, now_ms);
	else if (s->run.step == SWITCH_CHOOSE && s->target.is_automatic &&
		 s->target.refusal[0] != '\0')
		continue_without_choice(s, now_ms);
	else if (s->run.step == SWITCH_CHOOSE && sentinel_priority_is_set(&s->target))
		steps_done(&s->run, SWITCH_SEEN, now_ms);
	else if (s->run.step == SWITCH_SEEN)
		wait_until_seen(a, m, g, now_ms);
	else if (s->run.step == SWITCH_CATCH_UP)
		wait_for_catch_up(a, m, g, now_ms);
	else if (s->run.step == SWITCH_TIMING)
		sentinel_timing_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_READ_ONLY && s->run.demotion_is_queued)
		steps_enter(&s->run, SWITCH_PROMOTION, now_ms);
	else if (s->run.step == SWITCH_DRAIN)
		wait_for_drain(a, m, g, now_ms);
	else if (s->run.step == SWITCH_ARM)
		wait_until_armed(a, m, g, now_ms);
	else if (s->run.step == SWITCH_PROMOTION || s->run.step == SWITCH_EXPIRE)
		sentinel_promotion_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_ANNOUNCE)
		sentinel_promotion_wait_for_sentinels(a, m, g, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_CLEANUP)
		wait_for_cleanup(a, m, now_ms);
}
