/* What the stages of a switchover wait for, and until when. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/units.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define SEEN_MS 15000 /* a Sentinel reads a replica's INFO every 10 s */
#define HOLD_MS 30000 /* they demote within 20 s */
#define TIDY_MS 15000
#define ARM_MS  2000

/* --- before writes are paused --------------------------------------------------------------------
 */

#define TAKES_WRITES "; writes to the old master are lost until the Sentinels demote it"

/* Somebody else's failover, or the Sentinels' own. It pauses nothing. */
static bool is_overtaken(struct action *a, const struct model *m, const struct group *g,
			 int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (master != NULL && master->id != model_node_resolve(m, s->run.old_id))
		steps_abort(a, now_ms,
			    "nothing was sent: %s is master now, by another failover" TAKES_WRITES,
			    endpoint_format(&master->addr, addr));
	else if (group_failover_running(m, g, now_ms))
		steps_abort(a, now_ms,
			    "nothing was sent: another failover has started" TAKES_WRITES);
	else if (!sentinel_fence_still_fits(a, m))
		steps_abort(a, now_ms,
			    "nothing was changed: a replica has joined or left the master");
	else
		return false;
	return true;
}

/* Writes wait a little longer then. */
static void go_on_without(struct sentinel_switchover *s, int64_t now_ms)
{
	sentinel_priority_drop(&s->target, now_ms);
	steps_enter(&s->run, SWITCH_LEVEL, now_ms);
}

static void wait_until_seen(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (s->target.count == 0 || sentinel_priority_is_seen(a, m, g, &s->target))
		steps_done(&s->run, SWITCH_LEVEL, now_ms);
	else if (now_ms - s->run.since_ms > SEEN_MS && s->target.is_ours)
		go_on_without(s, now_ms);
	else if (now_ms - s->run.since_ms > SEEN_MS)
		steps_abort(a, now_ms,
			    "nothing was changed: the Sentinel has not read the new "
			    "replica-priority within 15 s");
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting until the Sentinel has read the new replica-priority (10 s at "
			 "most); writes go on");
}

/* Those that will be promoted: the chosen one, else all of the lowest priority among those that can be. */
static bool may_be_chosen(const struct sentinel_switchover *s, const struct model *m,
			  const struct forecast *f, size_t i)
{
	if (s->target.id != 0)
		return model_node_resolve(m, f->replicas[i].node_id) ==
		       model_node_resolve(m, s->target.id);
	return f->replicas[i].passed_over == 0 &&
	       f->replicas[i].priority == f->replicas[0].priority;
}

/* The first that is not level; NULL: all are, or there is none (count 0). */
static const struct node *who_lacks(const struct action *a, const struct model *m,
				    const struct group *g, int64_t now_ms, size_t *count)
{
	const struct sentinel_switchover *s = a->plan;
	struct forecast f;

	*count = 0;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	for (size_t i = 0; i < f.count; i++) {
		const struct node *n = model_node(m, f.replicas[i].node_id);

		if (!may_be_chosen(s, m, &f, i) || n == NULL)
			continue;
		(*count)++;
		if (s->run.step == SWITCH_LEVEL ? !steps_has_caught_up(&s->run, m, n)
						: !steps_has_all_writes(&s->run, n))
			return n;
	}
	return NULL;
}

static void wait_for_level(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct steps *r = a->plan;
	size_t count;
	const struct node *n = who_lacks(a, m, g, now_ms, &count);

	if (n != NULL)
		steps_wait_for_catch_up(a, m, n, now_ms);
	else if (count > 0)
		steps_done(r, SWITCH_MOMENT, now_ms);
	else if (now_ms - r->since_ms > STEPS_CATCH_UP_MS)
		steps_abort(a, now_ms, "nothing was changed: no replica can be promoted now");
}

/* --- while writes wait ---------------------------------------------------------------------------
 */

static void note_whole(struct sentinel_switchover *s, const struct model *m, const struct group *g)
{
	s->whole_count = 0;
	for (size_t i = 0; i < g->member_count && s->whole_count < FORECAST_REPLICAS_MAX; i++)
		if (steps_has_all_writes(&s->run, model_node(m, g->member_ids[i])))
			s->whole_ids[s->whole_count++] = g->member_ids[i];
}

static void arm(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	s->ordered = a->order.state == ORDER_READY;
	a->fence.offset = s->run.offset;
	steps_done(&s->run, s->ordered || s->fence != FENCE_NONE ? SWITCH_ARM : SWITCH_ASK, now_ms);
}

/* True once the old master has answered the standing order, the fence and the placeholders. */
static bool is_armed(const struct action *a)
{
	const struct sentinel_switchover *s = a->plan;
	bool has_placeholders = s->ordered && s->fence != FENCE_NONE && s->run.order_holds;

	return (!s->ordered || a->order.state != ORDER_READY) &&
	       (s->fence == FENCE_NONE || s->fence == FENCE_RAISED) &&
	       (!has_placeholders || a->fence.placeholders != ORDER_READY);
}

/* The Sentinel is asked only then: a command can be delayed on its way for longer than the pause lasts. */
static void wait_until_armed(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (now_ms > s->run.held_until_ms || s->run.lapsed || a->order.state == ORDER_CARRIED_OUT)
		steps_abort(a, now_ms, "nothing was changed: the pause of writes ended too early");
	else if (is_armed(a))
		steps_done(&s->run, SWITCH_ASK, now_ms);
	else if (now_ms - s->run.since_ms > ARM_MS)
		steps_abort(a, now_ms, "nothing was changed: the master did not answer in time");
}

static void wait_for_drain(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	size_t count;

	steps_record_offset(&s->run, m);
	if (now_ms > s->run.held_until_ms)
		steps_abort(a, now_ms, STEPS_NOT_RENEWED);
	else if (who_lacks(a, m, g, now_ms, &count) == NULL && count > 0) {
		note_whole(s, m, g);
		arm(a, now_ms);
	} else if (now_ms - s->run.paused_ms > STEPS_DRAIN_MS)
		steps_abort(a, now_ms, "nothing was changed: %s",
			    s->run.offset != FACT_UNKNOWN ? "no replica had every write in time"
							  : "the master did not answer in time");
}

/* --- after the promotion -------------------------------------------------------------------------
 */

static bool is_demoted(const struct sentinel_switchover *s, const struct model *m)
{
	const struct node *n = model_node(m, s->run.old_id);

	return n == NULL || n->role_fast.role == ROLE_REPLICA || node_says_replica(n);
}

/* It goes on after the limit as well. */
static void wait_for_demotion(struct sentinel_switchover *s, const struct model *m, int64_t now_ms)
{
	if (is_demoted(s, m)) {
		steps_record_read_only(&s->run, now_ms);
		steps_done(&s->run, SWITCH_TIDY, now_ms);
	} else if (now_ms - s->run.since_ms > HOLD_MS) {
		s->run.lapsed = true; /* the pause is not renewed any more */
		steps_enter(&s->run, SWITCH_TIDY, now_ms);
	}
}

/* Who is master as before has every write. */
static void end_given_up(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->plan;
	char left[SENTENCE_BYTES], waited[SENTENCE_BYTES] = "", took[UNITS_BYTES];
	int64_t waited_ms = sentinel_switchover_waited_ms(a);

	sentinel_switchover_format_unrestored(a, m, left, sizeof(left));
	a->claim = waited_ms != FACT_UNKNOWN ? CLAIM_NO_LOSS : CLAIM_NOTHING;
	if (waited_ms != FACT_UNKNOWN)
		snprintf(waited, sizeof(waited), "; no write was lost, writes waited %s",
			 units_duration(waited_ms, took));
	action_end(a, s->in_doubt ? ACTION_UNKNOWN : ACTION_FAILED, "%s%s%s", s->run.why, waited,
		   left);
}

static void tidy_up(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if ((!sentinel_switchover_is_restored(s) && now_ms - s->run.since_ms <= TIDY_MS) ||
	    (s->run.why[0] == '\0' && !client_impact_is_over(a, now_ms)))
		return;
	if (s->run.why[0] == '\0')
		steps_done(&s->run, SWITCH_DONE, now_ms);
	else
		end_given_up(a, m);
}

/* The set was removed from the Sentinels: nobody promotes, names or demotes a node any more. */
static void go_on_alone(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (s->run.step <= SWITCH_RECALL)
		steps_abort(a, now_ms, "the Sentinels no longer watch %s, its master is as before",
			    a->subject);
	else if (s->run.step == SWITCH_NAMED || s->run.step == SWITCH_ASK_OTHER)
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_TIDY)
		tidy_up(a, m, now_ms);
}

void sentinel_switchover_begin(struct action *a, const struct model *m, const struct group *g,
			       int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (s->run.since_ms != 0)
		return;
	s->run.since_ms = now_ms;
	if (g != NULL)
		sentinel_priority_choose(a, m, g);
}

void sentinel_switchover_advance(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	sentinel_switchover_begin(a, m, g, now_ms);
	if (g == NULL) {
		go_on_alone(a, m, now_ms);
		return;
	}
	sentinel_promotion_check_leader(a, m, g);
	if (s->run.step <= SWITCH_MOMENT && is_overtaken(a, m, g, now_ms))
		return;
	if (s->run.step == SWITCH_CHOOSE && s->target.is_ours && s->target.refusal[0] != '\0')
		go_on_without(s, now_ms);
	else if (s->run.step == SWITCH_CHOOSE && sentinel_priority_is_set(&s->target))
		steps_done(&s->run, SWITCH_SEEN, now_ms);
	else if (s->run.step == SWITCH_SEEN)
		wait_until_seen(a, m, g, now_ms);
	else if (s->run.step == SWITCH_LEVEL)
		wait_for_level(a, m, g, now_ms);
	else if (s->run.step == SWITCH_MOMENT)
		sentinel_timing_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_FREEZE && s->run.order_holds)
		steps_enter(&s->run, SWITCH_PROMOTION, now_ms);
	else if (s->run.step == SWITCH_DRAIN)
		wait_for_drain(a, m, g, now_ms);
	else if (s->run.step == SWITCH_ARM)
		wait_until_armed(a, now_ms);
	else if (s->run.step == SWITCH_PROMOTION || s->run.step == SWITCH_RECALL)
		sentinel_promotion_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_NAMED)
		sentinel_promotion_wait_for_sentinels(a, m, g, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_TIDY)
		tidy_up(a, m, now_ms);
}
