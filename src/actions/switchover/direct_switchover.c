/* Runs the steps of a direct switchover. */
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/switchover/direct_switchover_private.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "model/sentinel/reconcile.h"

#define REPLY_MS    8000
#define ANNOUNCE_MS 1000 /* the old master's clients wait no longer for a slow Sentinel */

struct tally {
	size_t all, ok, refused;
};

static struct tally tally_step(const struct direct_switchover *d)
{
	struct tally t = {0};

	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++) {
		if ((int)c->step != d->run.step)
			continue;
		t.all++;
		t.ok += c->state == DIRECT_OK;
		t.refused += c->state == DIRECT_REFUSED;
	}
	return t;
}

bool direct_step_is_pending(const struct direct_switchover *d, const struct model *m,
			    enum direct_step step)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++)
		if (c->step == step && c->state < DIRECT_OK &&
		    node_is_connected(model_node(m, c->command.node_id)))
			return true;
	return false;
}

bool direct_release_is_refused(const struct direct_switchover *d, const char *name)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++)
		if (c->step == DIRECT_RELEASE && c->state == DIRECT_REFUSED &&
		    strcmp(c->command.argv[0], name) == 0)
			return true;
	return false;
}

static bool awaits_reply(const struct direct_switchover *d)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++)
		if ((int)c->step == d->run.step && c->state == DIRECT_SENT)
			return true;
	return false;
}

static void complete_step(struct direct_switchover *d, int64_t now_ms)
{
	d->error[0] = '\0';
	steps_done(&d->run, d->run.step + 1, now_ms);
}

static bool is_overdue(const struct action *a, int64_t limit_ms, int64_t now_ms)
{
	return now_ms - a->switchover->steps->since_ms > limit_ms + a->failover.stall_allowance_ms;
}

/* Call only if the candidate has certainly not been promoted, or has replied that it is unfit. */
static void roll_back(struct action *a, const char *why, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;

	text_format(d->run.why, sizeof(d->run.why), "%s%s%s", why, d->error[0] ? ": " : "",
		    d->error);
	steps_enter(&d->run, d->run.maybe_demoted ? DIRECT_RESTORE : DIRECT_RESUME, now_ms);
}

static bool sentinels_promote(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	return g && reconcile_sentinels_promote(m, g);
}

/* --- the steps -------------------------------------------------------------------------------- */

static void await_sentinels(struct action *a, struct tally t, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;

	if (t.ok >= d->sentinels_needed)
		complete_step(d, now_ms);
	else if (t.all - t.refused < d->sentinels_needed ||
		 is_overdue(a, DIRECT_SENTINEL_MS, now_ms))
		roll_back(a, "most Sentinels accept no hello message", now_ms);
}

static void await_pause(struct action *a, struct tally t, int64_t now_ms)
{
	if (t.ok == t.all)
		complete_step(a->switchover->direct, now_ms);
	else if (t.refused > 0 || is_overdue(a, REPLY_MS, now_ms))
		roll_back(a, "the master did not pause writes", now_ms);
}

static void await_sync(struct action *a, const struct model *m, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;

	steps_record_offset(a, m);
	if (a->failover.loses_writes) {
		complete_step(d, now_ms);
	} else if (steps_has_all_writes(&d->run, model_node(m, d->run.new_id))) {
		steps_require_all_writes(a);
		complete_step(d, now_ms);
	} else if (is_overdue(a, STEPS_DRAIN_MS, now_ms)) {
		roll_back(a, "the replica did not have every write in time", now_ms);
	}
}

static void await_demotion(struct action *a, struct tally t, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;

	if (d->run.lapsed)
		roll_back(a, "the write pause ended before the demotion", now_ms);
	else if (t.ok == t.all)
		complete_step(d, now_ms);
	else if (t.refused > 0 || is_overdue(a, REPLY_MS, now_ms))
		roll_back(a, "the master did not step down", now_ms);
}

static void await_promotion(struct action *a, const struct model *m, struct tally t, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;

	if (t.ok > 0) {
		a->failover.promoted_ms = a->replied_ms = now_ms;
		a->new_master_id = d->run.new_id;
		action_adopt_master(a, m, d->run.new_id);
		action_accepted(a, "OK");
		complete_step(d, now_ms);
		return;
	}
	if (t.refused == 0 && !is_overdue(a, REPLY_MS, now_ms))
		return;
	if (d->maybe_promoted)
		action_end(a, ACTION_UNKNOWN,
			   "the replica did not answer REPLICAOF NO ONE, and may be master: check "
			   "its role");
	else
		roll_back(a, "the replica was not promoted", now_ms);
}

static bool is_accepted_hello(const struct direct_command *c)
{
	return c->step == DIRECT_ANNOUNCE && c->state == DIRECT_OK &&
	       strcmp(c->command.argv[0], "PUBLISH") == 0;
}

/* Sets *first_ms to the time at which a Sentinel first accepted the hello, or to 0. */
static enum hello_effect effect_of_hello(const struct action *a, const struct model *m,
					 int64_t now_ms, int64_t *first_ms)
{
	const struct direct_switchover *d = a->switchover->direct;
	const struct group *g = model_group(m, a->on.group_id);
	enum hello_effect best = HELLO_UNCONFIRMED;

	*first_ms = 0;
	for (const struct direct_command *c = d->commands; g && c < d->commands + d->count; c++) {
		if (!is_accepted_hello(c))
			continue;
		enum hello_effect effect = repoint_hello_effect(
		    m, g, c->command.node_id, d->run.new_id, c->replied_ms, now_ms);

		best = effect > best ? effect : best;
		if (*first_ms == 0 || c->replied_ms < *first_ms)
			*first_ms = c->replied_ms;
	}
	return best;
}

bool direct_end_if_hello_is_ignored(struct action *a, const struct model *m, int64_t now_ms)
{
	char addr[ENDPOINT_TEXT_BYTES];
	int64_t first_ms;

	if (effect_of_hello(a, m, now_ms, &first_ms) != HELLO_IGNORED)
		return false;
	action_end(a, ACTION_UNKNOWN,
		   "%s was promoted, but " HELLO_IGNORED_TEXT ", so redoubt changes no further "
		   "role: follow the recovery plan",
		   address_of(m, a->switchover->steps->new_id, addr));
	return true;
}

/* The old master keeps its data until a Sentinel has adopted the hello, or is too slow to tell. */
static void await_announcement(struct action *a, const struct model *m, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	int64_t first_ms;
	enum hello_effect effect = effect_of_hello(a, m, now_ms, &first_ms);

	if (direct_end_if_hello_is_ignored(a, m, now_ms))
		return;
	if (effect != HELLO_ADOPTED && first_ms != 0 && now_ms - first_ms < HELLO_ADOPTION_MS)
		return;
	if (!direct_step_is_pending(d, m, DIRECT_ANNOUNCE) ||
	    now_ms - d->run.since_ms > ANNOUNCE_MS)
		complete_step(d, now_ms);
}

static void await_restore(struct action *a, const struct model *m, struct tally t, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_PROMOTE, d->run.old_id, d->run.old_id);

	if (t.ok > 0)
		complete_step(d, now_ms);
	else if (consent_is_refusal(answer))
		withdrawal_begin(a, answer, now_ms);
	else if (sentinels_promote(a, m))
		action_end(a, ACTION_UNKNOWN,
			   "the master was demoted, but then another failover started");
	else if (t.refused > 0 || is_overdue(a, REPLY_MS, now_ms))
		action_end(
		    a, ACTION_UNKNOWN,
		    "%s. The old master may now be a replica: press Esc, then ! for the plan",
		    d->run.why);
}

/* A pause that cannot be ended expires. */
static void await_resume(struct action *a, const struct model *m, struct tally t, int64_t now_ms)
{
	const struct direct_switchover *d = a->switchover->direct;
	const struct steps *r = &d->run;
	char pause[SENTENCE_BYTES] = "";

	if (r->renewed_ms != 0 && direct_step_is_pending(d, m, DIRECT_RESUME) &&
	    !is_overdue(a, REPLY_MS, now_ms))
		return;
	if (t.refused > 0 && r->paused_ms != 0 && now_ms - r->paused_ms < r->limit_ms)
		text_format(pause, sizeof(pause),
			    "; CLIENT UNPAUSE was refused, so writes wait for up to %d s",
			    (int)(r->limit_ms / 1000));
	action_end(a, ACTION_FAILED, "%s: %s%s",
		   r->maybe_demoted ? "rolled back" : "nothing was changed", r->why, pause);
}

/* Checks what may have changed since the confirmation. Call only between two commands. */
static void check_servers(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct direct_switchover *d = a->switchover->direct;
	struct consent_answer answer =
	    steps_check_promotion(a, m, d->sentinels_needed > 0 ? CHANGE_ANNOUNCE : CHANGE_PROMOTE);
	char obstacle[CONSENT_TEXT_BYTES];

	if (consent_is_refusal(answer))
		roll_back(a, consent_text(a->consent, answer, obstacle), now_ms);
	else if (d->maybe_promoted)
		return;
	else if (sentinels_promote(a, m))
		roll_back(a, "another failover has started", now_ms);
	else if (a->failover.mode == &mode_direct_takeover &&
		 server_acts_as_master(model_node(m, d->run.old_id)))
		roll_back(a, "the master answers again", now_ms);
}

static void advance(struct action *a, const struct model *m, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	struct tally t = tally_step(d);

	switch (d->run.step) {
	case DIRECT_PROBE:
		await_sentinels(a, t, now_ms);
		break;
	case DIRECT_PAUSE:
		await_pause(a, t, now_ms);
		break;
	case DIRECT_SYNC:
		await_sync(a, m, now_ms);
		break;
	case DIRECT_DEMOTE:
		await_demotion(a, t, now_ms);
		break;
	case DIRECT_PROMOTE:
		await_promotion(a, m, t, now_ms);
		break;
	case DIRECT_ANNOUNCE:
		await_announcement(a, m, now_ms);
		break;
	case DIRECT_RESTORE:
		await_restore(a, m, t, now_ms);
		break;
	case DIRECT_RESUME:
		await_resume(a, m, t, now_ms);
		break;
	default:
		break;
	}
}

/* --- commands and replies --------------------------------------------------------------------- */

/* The old master's clients are disconnected, and its pause ends, only after it has rejoined. */
static struct consent_answer check_command(const struct action *a, const struct direct_command *c,
					   const struct model *m)
{
	const struct steps *r = a->switchover->steps;

	if (c->step == DIRECT_RELEASE && c->command.node_id == r->old_id)
		return action_may_change(a, m, CHANGE_FOLLOW, r->old_id, r->new_id);
	return action_may_send(a, m, &c->command);
}

static bool is_due(const struct action *a, const struct direct_command *c, const struct model *m,
		   int64_t now_ms)
{
	const struct direct_switchover *d = a->switchover->direct;
	const struct node *n = model_node(m, c->command.node_id);
	bool is_late = c->step == DIRECT_ANNOUNCE && d->run.step == DIRECT_RELEASE;

	if (c->state != DIRECT_DUE || now_ms < c->retry_ms || !n ||
	    ((int)c->step != d->run.step && !is_late))
		return false;
	return (node_is_connected(n) || n->link.woke) &&
	       check_command(a, c, m).verdict != CONSENT_AWAITS_REPLY;
}

static bool next_command(struct action *a, const struct model *m, int64_t now_ms,
			 struct action_command *out)
{
	struct direct_switchover *d = a->switchover->direct;

	for (size_t i = 0; i < d->count; i++) {
		struct direct_command *c = &d->commands[i];

		if (!is_due(a, c, m, now_ms) || !steps_record_command(a, (int)c->step, i))
			continue;
		if (c->step == DIRECT_PAUSE) {
			steps_pause_command(&d->run, &c->command);
			d->run.renewed_ms = now_ms;
		}
		d->run.maybe_demoted |= c->step == DIRECT_DEMOTE;
		d->maybe_promoted |= c->step == DIRECT_PROMOTE;
		c->state = DIRECT_SENT;
		*out = c->command;
		return true;
	}
	return false;
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct steps *r = a->switchover->steps;

	if (r->since_ms == 0)
		r->since_ms = now_ms;
	while (!action_is_over(a)) {
		int before = r->step;

		advance(a, m, now_ms);
		if (!action_is_over(a) && r->step <= DIRECT_PROMOTE &&
		    !awaits_reply(a->switchover->direct))
			check_servers(a, m, now_ms);
		if (r->step == before)
			break;
	}
	return !action_is_over(a) && !withdrawal_has_begun(a) && next_command(a, m, now_ms, out);
}

static void handle_refusal(struct direct_switchover *d, struct direct_command *c,
			   const struct model *m, const char *text)
{
	bool is_first_attempt = c->retry_ms == 0;
	char addr[ENDPOINT_TEXT_BYTES];

	c->state = DIRECT_REFUSED;
	if (c->step == DIRECT_DEMOTE && is_first_attempt)
		d->run.maybe_demoted = false;
	if (c->step == DIRECT_PROMOTE && is_first_attempt)
		d->maybe_promoted = false;
	if (!d->error[0] && (int)c->step == d->run.step)
		text_format(d->error, sizeof(d->error), "%s replied %s",
			    address_of(m, c->command.node_id, addr), text);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	struct direct_command *c = &d->commands[d->run.commands[index].part];

	c->replied_ms = now_ms;
	if (c->step == DIRECT_PAUSE)
		steps_pause_replied(&d->run, true, reply->answer, now_ms);
	if (c->step == DIRECT_DEMOTE && reply->answer == ANSWER_OK) {
		steps_record_read_only(&d->run, now_ms);
		action_note_demotion(a, m, d->run.old_id, now_ms);
	}
	if (c->step == DIRECT_RELEASE && reply->answer == ANSWER_OK &&
	    c->command.node_id == d->run.old_id)
		d->run.released_ms = now_ms;
	if (reply->answer == ANSWER_OK) {
		c->state = DIRECT_OK;
	} else if (reply->answer == ANSWER_REFUSED) {
		handle_refusal(d, c, m, reply->text);
	} else {
		c->state = DIRECT_DUE;
		c->retry_ms = now_ms + STEPS_RETRY_MS;
	}
}

static bool can_cancel(const struct action *a)
{
	return a->switchover->steps->step < DIRECT_DEMOTE;
}

static bool stop(struct action *a, int64_t now_ms)
{
	if (can_cancel(a))
		roll_back(a, "stopped before the master was demoted", now_ms);
	return true;
}

static int64_t waited_ms(const struct action *a)
{
	const struct steps *r = a->switchover->steps;

	if (direct_release_is_refused(a->switchover->direct, "CLIENT"))
		return FACT_UNKNOWN;
	return r->paused_ms != 0 && r->released_ms != 0 ? r->released_ms - r->paused_ms
							: FACT_UNKNOWN;
}

const struct switchover_ops direct_switchover_ops = {
    .next = next,
    .replied = replied,
    .stop = stop,
    .can_cancel = can_cancel,
    .waited_ms = waited_ms,
    .checklist = direct_switchover_checklist,
};
