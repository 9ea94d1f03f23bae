#include "config.h"

#include <stdio.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/standalone_switchover_private.h"

#define CHECK_MS     5000
#define PROMOTION_MS 8000
#define FOLLOW_MS    20000

/* --- going on --------------------------------------------------------------------------------- */

/* Completes the current step and enters the method's next one. */
static void standalone_step_done(struct standalone_switchover *t, int64_t now_ms)
{
	steps_done(&t->run, standalone_method_steps(t->way)[++t->at], now_ms);
}

static void wait_for_level(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	const struct node *n = model_node(m, t->run.new_id);

	if (steps_has_caught_up(&t->run, m, n))
		standalone_step_done(t, now_ms);
	else
		steps_wait_for_catch_up(a, m, n, now_ms);
}

/* Who answers was asked since: whether it reaches the master, and how far it has come. */
static bool all_asked(const struct standalone_switchover *t, const struct model *m)
{
	const struct node *n = model_node(m, t->run.new_id);
	bool all = n && n->info_at_ms > t->run.since_ms;

	for (size_t i = 0; i < t->other_count; i++) {
		n = model_node(m, t->others[i].id);
		all = all && (!n || n->link.state != LINK_UP || n->info_at_ms > t->run.since_ms);
	}
	return all;
}

static void wait_for_check(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	const struct node *n = model_node(m, t->run.new_id);
	struct promotion_plan again;

	promotion_plan_of(m, g, t->run.new_id, now_ms, &again);
	if (again.how == PROMOTION_HANDOVER) {
		steps_abort(a, now_ms, "nothing was changed: the master answers again");
	} else if (again.how == PROMOTION_IMPOSSIBLE) {
		steps_abort(a, now_ms, "nothing was changed: %s", again.why);
	} else if (again.how == PROMOTION_MASTER_EMPTY || all_asked(t, m) ||
		   (now_ms - t->run.since_ms > CHECK_MS && n->info_at_ms > t->run.since_ms)) {
		t->loss_bytes = again.loss_bytes;
		standalone_step_done(t, now_ms);
		/* Back without its data: it takes writes, and must be told to follow. */
		if (again.how == PROMOTION_MASTER_EMPTY) {
			t->way = METHOD_EMPTIED;
			t->at = 0;
			standalone_list_replicas(t, m, g);
		}
	} else if (now_ms - t->run.since_ms > CHECK_MS) {
		steps_abort(a, now_ms, "nothing was changed: the replica no longer answers");
	}
}

static void wait_for_drain(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	steps_record_offset(&t->run, m);
	if (steps_has_all_writes(&t->run, model_node(m, t->run.new_id)))
		standalone_step_done(t, now_ms);
	else if (now_ms - t->run.since_ms > STEPS_DRAIN_MS)
		steps_abort(a, now_ms,
			    "nothing was changed: the replica did not have every write in time");
}

static void wait_for_master(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	const struct node *n = model_node(m, t->run.new_id), *old = model_node(m, t->run.old_id);
	int64_t asked_ms = t->way == METHOD_ORPHANED || t->way == METHOD_EMPTIED
			       ? a->sent_ms
			       : t->run.over_ms[t->way == METHOD_HANDOVER ? TAKE_LEVEL
						: t->way == METHOD_DEAD   ? TAKE_CHECK
									  : TAKE_FREEZE];
	bool handed = t->way == METHOD_HANDOVER;
	int64_t limit_ms = handed ? FAILOVER_PLAIN_TIMEOUT_MS + FAILOVER_GRACE_MS : PROMOTION_MS;

	if (n && n->role_fast_at_ms > asked_ms && n->role_fast.role == ROLE_MASTER) {
		a->promoted_ms = now_ms;
		a->new_master_id = n->id;
		if (handed)
			client_impact_disconnected(a, now_ms);
		standalone_step_done(t, now_ms);
	} else if (handed && old && node_says_master(old) &&
		   old->role_fast_at_ms > t->run.since_ms + FAILOVER_PLAIN_TIMEOUT_MS + 500) {
		steps_abort(
		    a, now_ms,
		    a->replied_ms != 0
			? "the master gave up: the replica did not have every write within 10 "
			  "s; it is "
			  "master as before"
			: "the master did not answer FAILOVER; it is master as before");
	} else if (t->way == METHOD_PAUSE && t->run.sent) {
		/* REPLICAOF NO ONE is on its way again: to thaw the old master now could make two. */
		return;
	} else if (now_ms - t->run.since_ms > limit_ms && t->way == METHOD_PAUSE &&
		   a->replied_ms != 0) {
		/* It took REPLICAOF NO ONE before it fell silent: the old one would be a second master. */
		a->promoted_ms = a->replied_ms;
		a->new_master_id = t->run.new_id;
		standalone_step_done(t, now_ms);
	} else if (now_ms - t->run.since_ms > limit_ms && t->way == METHOD_PAUSE) {
		steps_abort(
		    a, now_ms,
		    "the replica did not answer, and the old master accepts writes again. Check "
		    "that the replica "
		    "is not master as well");
	} else if (now_ms - t->run.since_ms > limit_ms) {
		action_end(a, ACTION_UNKNOWN, "the replica was not master within %lld s%s",
			   (long long)limit_ms / 1000,
			   failover_node_is_up(n) ? "" : ": it does not answer");
	}
}

/* --- the other replicas ----------------------------------------------------------------------- */

bool standalone_is_linked(const struct model *m, const struct node *n, const struct node *master,
			  int64_t since_ms)
{
	return n && master && n->role_fast_at_ms > since_ms && n->role_fast.role == ROLE_REPLICA &&
	       strcmp(n->role_fast.state, "connected") == 0 &&
	       model_find_node(m, n->deployment_id, &n->role_fast.master) == master;
}

/* It answered when this began, and has neither followed nor refused. */
static bool is_awaited(const struct standalone_replica *o, const struct node *n)
{
	return o->linked_ms == 0 && !o->refused && n && (o->answered || n->link.state == LINK_UP);
}

/* That takes as long as it takes; but one that died in it, or cannot take the data, would be waited for without end. */
static bool is_copying(const struct standalone_replica *o, const struct node *n,
		       const struct node *master)
{
	return o->linked_ms == 0 && o->told_ms != 0 && n && master && n->link.state == LINK_UP &&
	       n->role_fast_at_ms > o->told_ms && strcmp(n->role_fast.state, "sync") == 0 &&
	       rdb_can_load(n, master) && full_resync_failures(n) == 0;
}

static void wait_for_others(struct action *a, const struct model *m, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	const struct node *master = model_node(m, t->run.new_id);
	int64_t last_ms = t->run.since_ms;
	bool all = true, counted;

	for (size_t i = 0; i < t->other_count; i++) {
		struct standalone_replica *o = &t->others[i];
		const struct node *n = model_node(m, o->id);

		if (o->told_ms != 0 && o->linked_ms == 0 &&
		    standalone_is_linked(m, n, master, o->told_ms))
			o->linked_ms = now_ms;
		t->run.rejoined |= o->is_old && o->linked_ms != 0;
		if (is_copying(o, n, master)) {
			o->copied = true;
			t->run.since_ms = now_ms;
		}
		all = all && !is_awaited(o, n);
		last_ms = o->linked_ms > last_ms ? o->linked_ms : last_ms;
	}
	/* The new master counts full resyncs: its first INFO after the last link has them all. */
	counted = master && master->info_at_ms > last_ms;
	if (!(all && counted) && now_ms - t->run.since_ms <= FOLLOW_MS)
		return;
	if (counted)
		steps_count_full_syncs(&t->run, master);
	standalone_step_done(t, now_ms);
}

/* REPLICAOF may be sent twice: a replica that follows already changes nothing. */
static bool must_be_told(const struct standalone_replica *o, const struct node *n, int64_t now_ms)
{
	return n && n->link.state == LINK_UP &&
	       (o->told_ms == 0 || (o->unheard && o->linked_ms == 0 && now_ms >= o->retry_ms));
}

static bool tell_others(struct action *a, const struct model *m, int64_t now_ms,
			struct action_command *out)
{
	struct standalone_switchover *t = a->plan;
	const struct node *master = model_node(m, t->run.new_id);

	for (size_t i = 0; master && i < t->other_count; i++) {
		struct standalone_replica *o = &t->others[i];
		const struct node *n = model_node(m, o->id);

		if (!must_be_told(o, n, now_ms) || a->command_count == ACTION_COMMANDS_MAX)
			continue;
		o->told_ms = now_ms;
		o->unheard = false;
		if (o->is_old)
			continue;
		steps_replicaof_command(out, n->id, &master->addr);
		return steps_record_command(a, TAKE_OTHERS, i);
	}
	return false;
}

/* --- the engine ------------------------------------------------------------------------------- */

static void look(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	if (t->run.step == TAKE_LEVEL)
		wait_for_level(a, m, now_ms);
	else if (t->run.step == TAKE_CHECK && g)
		wait_for_check(a, m, g, now_ms);
	else if (t->run.step == TAKE_DRAIN)
		wait_for_drain(a, m, now_ms);
	else if (t->run.step == TAKE_MASTER)
		wait_for_master(a, m, now_ms);
	else if (t->run.step == TAKE_OTHERS)
		wait_for_others(a, m, now_ms);
}

static bool holds_writes(const struct steps *r)
{
	return r->paused_ms != 0 && r->released_ms == 0 && r->step != TAKE_RELEASE &&
	       r->step != TAKE_ABORT;
}

/* It may not have heard that it is to lead: it says since that it is a replica. */
static bool must_lead_again(const struct standalone_switchover *t, const struct model *m,
			    int64_t now_ms)
{
	const struct node *n = model_node(m, t->run.new_id);

	return t->run.step == TAKE_MASTER && t->lead_unheard && now_ms >= t->run.retry_ms && n &&
	       n->role_fast_at_ms > t->run.since_ms && n->role_fast.role == ROLE_REPLICA;
}

/* True if the master may take writes again: the offsets that were read prove nothing then. */
static bool pause_ran_out(const struct standalone_switchover *t, int64_t now_ms)
{
	return (t->run.step == TAKE_DRAIN || t->run.step == TAKE_FREEZE) && !t->run.sent &&
	       now_ms > t->run.held_until_ms;
}

/* The one that is to lead is not listed any more. */
static bool is_pointless(const struct standalone_switchover *t)
{
	return t->run.new_id == 0 && !t->run.sent && t->run.step != TAKE_MASTER &&
	       t->run.step < TAKE_RELEASE;
}

static bool is_full(const struct action *a)
{
	return a->command_count + STEP_DOWN_COMMANDS >= ACTION_COMMANDS_MAX;
}

bool standalone_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
				struct action_command *out)
{
	struct standalone_switchover *t = a->plan;
	const struct group *g = model_group(m, a->on.group_id);
	const struct endpoint nobody = {.port = 0}; /* named by none of those that are sent then */
	const struct node *to;
	enum standalone_switchover_step step;

	if (t->run.down.under_way)
		return steps_step_down(a, TAKE_FREEZE, NULL, now_ms, out);
	standalone_find_masters(a, m);
	if (t->run.since_ms == 0) {
		t->run.since_ms = a->sent_ms;
		to = model_node(m, t->run.new_id);
		t->run.full_syncs_before = to ? to->info.sync_full : FACT_UNKNOWN;
		if (g)
			standalone_list_replicas(t, m, g);
	}
	if (!action_is_over(a) && t->run.step != TAKE_END && is_pointless(t))
		steps_abort(a, now_ms,
			    t->run.frozen
				? "the replica is gone, and the old master accepts writes again"
				: "nothing was changed: the replica is gone");
	if (pause_ran_out(t, now_ms))
		steps_abort(a, now_ms,
			    now_ms - t->run.renewed_ms >= STANDALONE_PAUSE_MS
				? "nothing was changed: redoubt was delayed, and the pause of "
				  "writes ran out"
				: STEPS_NOT_RENEWED);
	if (!action_is_over(a) && t->run.step != TAKE_END)
		look(a, m, g, now_ms);
	if (action_is_over(a) || t->run.step == TAKE_END)
		return false;
	if (holds_writes(&t->run) && steps_renew_pause(a, TAKE_PAUSE, now_ms, out))
		return true;
	if (t->run.step == TAKE_OTHERS)
		return tell_others(a, m, now_ms, out);
	to = model_node(m, t->run.new_id);
	step =
	    t->way != METHOD_HANDOVER && must_lead_again(t, m, now_ms) ? TAKE_PROMOTE : t->run.step;
	if (!steps_is_due(&t->run, now_ms) || is_full(a))
		return false;
	if (step == TAKE_FREEZE)
		return steps_step_down(a, TAKE_FREEZE, to, now_ms, out);
	return standalone_step_command(t, step, to ? &to->addr : &nobody, out) &&
	       steps_send(a, step, step == TAKE_PAUSE, now_ms);
}

/* What is told already is finished: a set without a master would be worse. */
bool standalone_switchover_stop(struct action *a, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	bool asked = a->stage == ACTION_ACCEPTED || t->run.sent;

	if (t->run.paused_ms == 0 && !asked)
		action_end(a, ACTION_FAILED,
			   "nothing was changed: stopped before anything was sent");
	else if (t->run.step == TAKE_DRAIN)
		steps_abort(a, now_ms,
			    "nothing was changed: stopped before the replica was promoted");
	return !action_is_over(a) && t->run.step != TAKE_END;
}

/* --- replies ---------------------------------------------------------------------------------- */

/* Begins to watch the clients, as writes are held from now on: by a pause, or by FAILOVER. */
static void look_at_clients(struct action *a, const struct model *m, int64_t since_ms)
{
	const struct standalone_switchover *t = a->plan;
	const struct node *old = model_node(m, t->run.old_id);

	if (!old || a->felt)
		return;
	client_impact_begin(a, m, old, since_ms, false);
	client_impact_promoted(a, t->run.new_id, true);
}

static void pause_answered(struct action *a, const struct model *m, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	steps_pause_replied(&t->run, t->run.step == TAKE_PAUSE, answer, now_ms);
	if (t->run.step != TAKE_PAUSE)
		return;
	if (t->run.pause_unheard) {
		snprintf(t->run.why, sizeof(t->run.why), "the master did not answer CLIENT PAUSE");
		t->run.given_up_ms = now_ms;
		steps_enter(&t->run, TAKE_ABORT, now_ms);
	} else if (answer != ANSWER_OK) {
		action_end(a, ACTION_FAILED,
			   "nothing was changed: the master does not pause writes: %s", text);
	} else {
		look_at_clients(a, m, t->run.renewed_ms);
		standalone_step_done(t, now_ms);
	}
}

/* Handles the answer to the command that decides the takeover. Only a refusal ends it: without an answer the command may
 * still be carried out. */
static void asked_to_lead(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	if (answer == ANSWER_REFUSED) {
		steps_abort(a, now_ms, "nothing was changed: refused: %s", text);
		return;
	}
	if (answer == ANSWER_OK)
		a->replied_ms = now_ms;
	t->lead_unheard = steps_reply_is_missing(answer);
	if (t->run.step == TAKE_MASTER) {
		steps_resend_at(&t->run, now_ms + STEPS_RETRY_MS);
		return;
	}
	action_go_on(a, ACTION_ACCEPTED, "%s", text);
	standalone_step_done(t, now_ms);
}

static void unpause_answered(struct action *a, enum answer answer, int64_t now_ms)
{
	struct steps *r = a->plan;
	enum unpause result = steps_unpause_replied(r, answer, now_ms);

	if (result == UNPAUSE_OVER)
		action_end(a, ACTION_FAILED, "%s%s", r->why,
			   r->paused_ms == 0 ? ": the pause was ended, and it accepts writes again"
					     : "");
	else if (result == UNPAUSE_UNKNOWN)
		action_end(a, ACTION_UNKNOWN,
			   "%s; when it answers again, writes may wait there for %d s", r->why,
			   STANDALONE_PAUSE_MS / 1000);
}

/* True for the errors of a server that reads its data or runs a script. */
static bool is_busy(const char *text)
{
	return strncmp(text, "LOADING ", 8) == 0 || strncmp(text, "BUSY ", 5) == 0;
}

static void step_down_answered(struct action *a, size_t part, enum answer answer, const char *text,
			       int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	if (t->run.step != TAKE_FREEZE) /* an earlier answer has decided already */
		return;
	switch (step_down_replied(&t->run.down, part, answer, text)) {
	case STEP_DOWN_YES:
		steps_record_read_only(&t->run, now_ms);
		t->run.frozen = true;
		client_impact_disconnected(a, now_ms);
		standalone_step_done(t, now_ms);
		break;
	case STEP_DOWN_AGAIN:
		t->run.sent = false;
		break;
	case STEP_DOWN_NO:
		steps_abort(a, now_ms, "nothing was changed: the old master does not step down: %s",
			    text);
		break;
	case STEP_DOWN_PERHAPS:
		t->run.frozen = true;
		steps_abort(
		    a, now_ms,
		    "nothing was changed: the old master did not answer when it was to step down");
		break;
	case STEP_DOWN_OPEN:
		break;
	}
}

static void other_answered(struct standalone_switchover *t, size_t index, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct standalone_replica *o = &t->others[index];

	o->unheard = steps_reply_is_missing(answer) || (answer == ANSWER_REFUSED && is_busy(text));
	o->retry_ms = now_ms + STEPS_RETRY_MS;
	o->refused = answer == ANSWER_REFUSED && !o->unheard;
	if (o->refused)
		snprintf(o->why, sizeof(o->why), "%s", text);
}

void standalone_switchover_replied(struct action *a, const struct model *m, size_t index,
				   enum answer answer, const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	enum standalone_switchover_step step =
	    index < a->command_count ? t->run.asked[index].step : TAKE_END;

	switch (step) {
	case TAKE_PAUSE:
		pause_answered(a, m, answer, text, now_ms);
		break;
	case TAKE_FREEZE:
		step_down_answered(a, t->run.asked[index].part, answer, text, now_ms);
		break;
	case TAKE_HAND_OVER:
		if (answer == ANSWER_OK)
			look_at_clients(a, m, t->run.over_ms[TAKE_LEVEL]);
		asked_to_lead(a, answer, text, now_ms);
		break;
	case TAKE_PROMOTE:
		asked_to_lead(a, answer, text, now_ms);
		break;
	case TAKE_RELEASE:
		t->run.released_ms = now_ms;
		standalone_step_done(t, now_ms);
		break;
	case TAKE_OTHERS:
		other_answered(t, t->run.asked[index].part, answer, text, now_ms);
		break;
	case TAKE_RESTORE_MASTER:
		steps_restore_master_replied(&t->run, answer, "the replica was not promoted",
					     TAKE_ABORT, now_ms);
		break;
	case TAKE_ABORT:
		unpause_answered(a, answer, now_ms);
		break;
	default:
		break;
	}
}
