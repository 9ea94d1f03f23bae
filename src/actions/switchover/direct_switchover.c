/* A direct switchover (direct_switchover.h): its steps, its dialog and its plan. */
#include "actions/switchover/direct_switchover.h"

#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "actions/failover/failover.h"
#include "actions/switchover/steps.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/successor.h"
#include "analysis/health/peer_report.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/majority.h"
#include "model/plan/answer.h"
#include "model/sentinel/reconcile.h"
#include "model/sentinel/sides.h"
#include "model/switchover/unfinished_switchover.h"

/* A Sentinel whose name lookups block reads its connections only between two lookups. */
#define DIRECT_SENTINEL_MS 45000

enum direct_step {
	DIRECT_PROBE, /* most Sentinels must accept PUBLISH, or they could undo the promotion */
	DIRECT_PAUSE,
	DIRECT_SYNC,
	DIRECT_DEMOTE,
	DIRECT_PROMOTE,
	DIRECT_ANNOUNCE,
	DIRECT_RELEASE, /* the old master rejoins, and its clients are disconnected */
	DIRECT_RESTORE, /* after a failure: the old master is promoted again */
	DIRECT_RESUME,  /* after a failure: the pause ends */
};

/* Every command is idempotent, and is repeated if its reply is missing. */
struct direct_command {
	enum direct_step step;
	enum { DIRECT_DUE, DIRECT_SENT, DIRECT_OK, DIRECT_REFUSED } state;
	int64_t retry_ms, replied_ms;
	struct action_command command;
};

struct direct_switchover {
	struct steps run;
	size_t sentinels_needed;            /* most of those that may run; standalone: 0 */
	char error[WITH_ADDRESSES(1, 200)]; /* the first error reply of the current step */
	bool maybe_promoted;
	size_t count;
	struct direct_command commands[];
};

/* --- running the steps ------------------------------------------------------------------------ */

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

/* True if a connected server has not yet answered a command of this step. */
static bool direct_step_is_pending(const struct direct_switchover *d, const struct model *m,
				   enum direct_step step)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++)
		if (c->step == step && c->state < DIRECT_OK &&
		    node_is_connected(model_node(m, c->command.node_id)))
			return true;
	return false;
}

/* True if the old master has refused a command of that name after the promotion. */
static bool direct_release_is_refused(const struct direct_switchover *d, const char *name)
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

/* Ends the action, and returns true, if the Sentinels have ignored the hello. */
static bool direct_end_if_hello_is_ignored(struct action *a, const struct model *m, int64_t now_ms)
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

/* --- the dialog: cost, progress and result ---------------------------------------------------- */

#define PAUSE_BASE_MS     80
#define PAUSE_ROUND_TRIPS 5

static void describe_takeover(struct action *a, const struct node *old)
{
	const char *risk = "stop it, or block its clients, if it may still run";

	if (master_runs_script(old))
		risk = "it accepts writes again if its script ends";
	else if (node_presence(old) == PRESENCE_REFUSED)
		risk = "it accepts writes again if it starts as a master";
	else if (node_rejects_us(old))
		risk = "it runs, and connected clients can write: stop it first";
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "old master", "cannot be demoted now; %s. %s",
		       risk,
		       a->failover.effect.demotes_later
			   ? "Keep redoubt running: it demotes that server when it answers"
			   : "redoubt leaves its demotion to the failover manager");
}

void direct_switchover_describe(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	if (a->blocked[0] && !a->is_only_refused)
		return;
	if (a->failover.mode == &mode_direct)
		a->failover.effect.pause_ms =
		    steps_predict_pause_ms(m, g, PAUSE_BASE_MS, PAUSE_ROUND_TRIPS);
	if (a->failover.mode == &mode_direct_takeover)
		describe_takeover(a, model_node(m, a->master_id));
	else
		sheet_line_add(&a->sheet, HEALTH_WARNING, "no guard",
			       "if redoubt dies midway, writes fail until you follow the recovery "
			       "plan. Blocked clients get UNBLOCKED");
	if (g->view_count > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "Sentinels",
			       "switch to epoch %lld as with :repoint, without an election",
			       (long long)a->epoch);
	action_describe_commands(a, m);
}

/* --- progress and result ---------------------------------------------------------------------- */

static const char *step_text(const struct action *a, enum direct_step step)
{
	bool has_sentinels = a->switchover->direct->sentinels_needed > 0;

	switch (step) {
	case DIRECT_PROBE:
		return has_sentinels ? "Reach most Sentinels" : NULL;
	case DIRECT_SYNC:
		return a->failover.mode == &mode_direct ? "Pause writes and sync the replica"
							: NULL;
	case DIRECT_DEMOTE:
		return a->failover.mode != &mode_direct_takeover ? "Demote the old master" : NULL;
	case DIRECT_PROMOTE:
		return "Promote the replica";
	case DIRECT_RELEASE:
		return "Reconfigure the other servers";
	default:
		return NULL;
	}
}

static void direct_switchover_checklist(const struct action *a, struct sheet_summary *out)
{
	for (enum direct_step step = DIRECT_PROBE; step <= DIRECT_RELEASE; step++)
		if (step_text(a, step))
			summary_add_step(out, step_text(a, step),
					 a->switchover->steps->done_ms[step] != 0);
}

static size_t count_informed_sentinels(const struct model *m, const struct group *g,
				       const struct node *master)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count; i++)
		count += group_named(m, g, &g->views[i]) == master;
	return count;
}

/* True if a Sentinel has accepted the hello, but still reports the old master. */
static bool awaits_sentinel_poll(const struct direct_switchover *d, const struct model *m,
				 const struct group *g)
{
	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++) {
		const struct sentinel_view *v = group_view_of(m, g, c->command.node_id);

		if (c->step == DIRECT_ANNOUNCE && c->state == DIRECT_OK && v &&
		    group_view_answers(m, v) &&
		    group_named(m, g, v) != model_node(m, d->run.new_id))
			return true;
	}
	return false;
}

/* Returns what the polls have not confirmed yet, or NULL. */
static const char *find_unconfirmed(const struct action *a, const struct model *m)
{
	const struct direct_switchover *d = a->switchover->direct;
	const struct node *n = model_node(m, a->new_master_id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	if (!g || !server_acts_as_master(n))
		return "it does not answer as master";
	/* ROLE can report the promotion first, but the proof needs the replication ids of INFO. */
	if (n->info_at_ms <= a->failover.promoted_ms)
		return "it has not answered INFO";
	if (count_informed_sentinels(m, g, n) < d->sentinels_needed ||
	    awaits_sentinel_poll(d, m, g))
		return "not all Sentinels have confirmed it";
	if (!node_is_master_of(m, n, g))
		return "the other servers do not follow it";
	if (direct_step_is_pending(d, m, DIRECT_RELEASE) ||
	    (d->run.maybe_demoted && d->run.released_ms == 0))
		return "the old master has not rejoined";
	return direct_step_is_pending(d, m, DIRECT_ANNOUNCE) ? "a server has not answered" : NULL;
}

static void finish(struct action *a, const struct model *m, int64_t now_ms)
{
	struct direct_switchover *d = a->switchover->direct;
	const struct node *n = model_node(m, a->new_master_id);
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	a->failover.agreed_ms = d->run.done_ms[DIRECT_RELEASE] = now_ms;
	/* The copies are compared only after the old master's next polls. */
	if (a->failover.loses_writes &&
	    node_presence(model_node(m, d->run.old_id)) != PRESENCE_REFUSED)
		text_format(text, sizeof(text),
			    "any writes that only the old master has are lost unless given back");
	else if (a->failover.loses_writes)
		action_loss_verdict(a, m, model_group(m, n->group_id), text);
	else
		steps_format_loss(a, m, text, sizeof(text));
	a->checked.has_loss = !a->failover.loses_writes;
	a->checked.loss.kind =
	    a->switchover->claim == CLAIM_NO_LOSS ? PROOF_NO_LOSS : PROOF_UNKNOWN;
	if (direct_release_is_refused(d, "REPLICAOF"))
		text_append(text, sizeof(text), "; the old master refused redoubt's REPLICAOF");
	if (direct_release_is_refused(d, "CLIENT"))
		text_append(text, sizeof(text),
			    "; the old master refused to release its clients: they may wait, or "
			    "get READONLY");
	if (d->sentinels_needed == 0)
		text_append(text, sizeof(text),
			    ". Point DNS, proxy, virtual IP or applications at the new master");
	if (a->failover.effect.demotes_later)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master",
			       "redoubt demotes %s when it answers; keep clients away until then",
			       address_of(m, d->run.old_id, addr));
	if (d->error[0])
		sheet_line_add(&a->sheet, HEALTH_WARNING, "refused", "%s", d->error);
	action_end(a, a->switchover->claim == CLAIM_NOT_PROVED ? ACTION_UNKNOWN : ACTION_VERIFIED,
		   "%s is master; %s", endpoint_format(&n->addr, addr), text);
}

void direct_switchover_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	const char *texts[STEPS_MAX] = {NULL};
	char addr[ENDPOINT_TEXT_BYTES];

	for (enum direct_step step = DIRECT_PROBE; step <= DIRECT_RELEASE; step++)
		texts[step] = step_text(a, step);
	a->sheet.line_count = 0;
	steps_describe_done(a, DIRECT_PROBE, texts);
	if (r->step != DIRECT_RELEASE || direct_end_if_hello_is_ignored(a, m, now_ms))
		return;
	const char *unconfirmed = find_unconfirmed(a, m);
	struct consent_answer skipped = action_skipped(a, m, r->old_id);
	char obstacle[CONSENT_TEXT_BYTES];

	if (consent_is_refusal(skipped) &&
	    !direct_step_is_pending(a->switchover->direct, m, DIRECT_RELEASE))
		action_end(a, ACTION_UNKNOWN,
			   "%s was promoted, but %s, and was skipped: follow the recovery plan",
			   address_of(m, r->new_id, addr),
			   consent_text(a->consent, skipped, obstacle));
	else if (!unconfirmed)
		finish(a, m, now_ms);
	else if (now_ms - r->since_ms > DIRECT_SENTINEL_MS)
		action_end(a, ACTION_UNKNOWN, "%s was promoted, but %s",
			   address_of(m, r->new_id, addr), unconfirmed);
}

static const struct switchover_ops direct_switchover_ops = {
    .next = next,
    .replied = replied,
    .stop = stop,
    .can_cancel = can_cancel,
    .waited_ms = waited_ms,
    .checklist = direct_switchover_checklist,
};

/* --- the plan: whether it can work, and its commands ------------------------------------------ */

#define ADDRESS(n) endpoint_format(&(n)->addr, (char[ENDPOINT_TEXT_BYTES]){0})

#define PAUSE_MS              5000
#define SERVERS_MAX           32
#define COMMANDS_FOR_MASTER   8
#define COMMANDS_PER_SENTINEL 3

static bool check_master(struct action *a, const struct model *m, const struct group *g,
			 const struct node *master)
{
	const char *fixed = node_label(master, NODE_FIXED_MASTER);
	char why[SUCCESSOR_TEXT_BYTES];

	if (fixed)
		return action_block(a, "%s", fixed);
	if (server_is_replica(master))
		return action_block(a, "the master is a replica now: press ! for the plan");
	if (a->failover.mode == &mode_direct_takeover)
		return !server_acts_as_master(master) ||
		       action_block(a, "the master answers again, so a safer mode can demote it");
	if (!failover_can_demote(m, master))
		return action_block(a, "the master does not answer, so it cannot be demoted");
	if (successor_leaves_writable(m, g, why, sizeof(why)))
		return action_block(a, "%s", why);
	if (a->failover.mode == &mode_direct &&
	    (!node_version_from(master, 6, 2) || client_pause_can_stick(master)))
		return action_block(a, "pausing writes needs Redis 6.2.6 or later");
	return true;
}

static bool check_candidate(struct action *a, const struct model *m, const struct node *n)
{
	if (!server_is_replica(n))
		return action_block(a, "%s does not answer as a replica: choose another",
				    ADDRESS(n));
	if (server_is_loading(n))
		return action_block(a, "%s is loading its data", ADDRESS(n));
	if (ranking_is_barred(n))
		return action_block(a, "%s has replica-priority 0", ADDRESS(n));
	if (a->failover.mode == &mode_direct &&
	    (n->upstream_id != a->master_id || !server_is_linked(n) || replica_is_cut_off(m, n)))
		return action_block(a, FAILOVER_CUT_OFF, ADDRESS(n));
	return true;
}

static bool check_members(struct action *a, const struct model *m, const struct group *g,
			  const struct node *candidate)
{
	if (g->member_count > SERVERS_MAX || g->view_count > REPOINT_SERVERS_MAX)
		return action_block(a, "the group has too many servers for this mode");
	if (group_has_unfinished_switchover(m, g))
		return action_block(a, "%s", repoint_obstacle_text(REPOINT_UNFINISHED));
	FOR_EACH_MEMBER(n, m, g) {
		if (n->watchers > 0 && g->view_count == 0)
			return action_block(a, "Sentinels watch this master, and would undo it");
		if (n->also_listed_in != 0)
			return action_block(a, "%s may belong to another replication group",
					    ADDRESS(n));
		if (n->id != a->master_id && server_acts_as_master(n))
			return action_block(a, "%s is a master too: type :demote first",
					    ADDRESS(n));
		if (node_answers(n) && !action_check_address(a, m, candidate, n))
			return false;
	}
	return true;
}

/* --- commands --------------------------------------------------------------------------------- */

static struct action_command *add(struct direct_switchover *d, enum direct_step step)
{
	d->commands[d->count].step = step;
	return &d->commands[d->count++].command;
}

static void add_demotion(struct direct_switchover *d, const struct node *master, bool pauses)
{
	const struct endpoint parking = step_down_parking_address(&master->addr);

	if (pauses)
		steps_pause_command(&d->run, add(d, DIRECT_PAUSE));
	steps_replicaof_command(add(d, DIRECT_DEMOTE), master->id, &parking);
}

static void add_release(struct direct_switchover *d, const struct node *candidate, bool pauses)
{
	uint32_t old_id = d->run.old_id;

	steps_replicaof_command(add(d, DIRECT_RELEASE), old_id, &candidate->addr);
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "KILL", "TYPE", "normal");
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "KILL", "TYPE", "pubsub");
	ACTION_COMMAND(add(d, DIRECT_RESTORE), old_id, "REPLICAOF", "NO", "ONE");
	if (!pauses)
		return;
	ACTION_COMMAND(add(d, DIRECT_RELEASE), old_id, "CLIENT", "UNPAUSE");
	ACTION_COMMAND(add(d, DIRECT_RESUME), old_id, "CLIENT", "UNPAUSE");
}

static bool add_sentinel(struct action *a, const struct model *m, const struct group *g,
			 const struct node *sentinel)
{
	struct direct_switchover *d = a->switchover->direct;
	const struct repoint_plan plan = {.master_id = a->candidate_id, .epoch = a->epoch};
	bool is_alone = group_sentinels_known(m, g) == 1;
	char hello[NAME_BYTES];

	if (!action_check_address(a, m, model_node(m, a->candidate_id), sentinel))
		return false;
	if (!(is_alone ? repoint_lone_hello : repoint_hello)(m, g, &plan, sentinel->id, hello))
		return action_block(a, "no hello message can be formed for %s", ADDRESS(sentinel));
	acl_probe_command(ACL_PROBE_HELLO, sentinel->id, add(d, DIRECT_PROBE));
	ACTION_COMMAND(add(d, DIRECT_ANNOUNCE), sentinel->id, "PUBLISH", HELLO_CHANNEL, hello);
	if (is_alone)
		ACTION_COMMAND(add(d, DIRECT_RELEASE), sentinel->id, "SENTINEL", "RESET", g->name);
	return true;
}

/* A stopped Sentinel elects nobody, and learns the new master from its peers when it starts. */
static bool is_stopped(const struct model *m, const struct node *n)
{
	return !node_is_connected(n) && !peer_report_is_up(m, n) &&
	       (node_presence(n) == PRESENCE_REFUSED || answer_is_off(n));
}

static size_t count_possible_voters(const struct model *m, const struct group *g)
{
	size_t count = group_sentinels_known(m, g);

	for (size_t i = 0; i < g->peer_count && count > 0; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);

		/* A merged node is listed again under its surviving id. */
		count -= n && n->id == g->peers[i].node_id && is_stopped(m, n) &&
			 !node_is_on_separate_side(m, g, n);
	}
	return count;
}

static bool add_sentinels(struct action *a, const struct model *m, const struct group *g)
{
	struct direct_switchover *d = a->switchover->direct;
	size_t running = 0;

	a->epoch = repoint_epoch(g);
	d->sentinels_needed = majority_of(count_possible_voters(m, g));
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (side_needs_consent(m, g, &g->views[i]))
			continue;
		if (!node_is_connected(n) && !node_hangs(n))
			continue;
		if (!add_sentinel(a, m, g, n))
			return false;
		running++;
	}
	return running >= d->sentinels_needed ||
	       action_block(a, "%s: start or reconnect them",
			    repoint_obstacle_text(REPOINT_MINORITY));
}

static bool add_commands(struct action *a, const struct model *m, const struct group *g,
			 const struct node *master, const struct node *candidate)
{
	struct direct_switchover *d = a->switchover->direct;
	bool demotes = a->failover.mode != &mode_direct_takeover,
	     pauses = a->failover.mode == &mode_direct;

	if (demotes)
		add_demotion(d, master, pauses);
	ACTION_COMMAND(add(d, DIRECT_PROMOTE), candidate->id, "REPLICAOF", "NO", "ONE");
	FOR_EACH_MEMBER(n, m, g)
		if (n != candidate && n != master && n->upstream_id == master->id)
			steps_replicaof_command(add(d, DIRECT_ANNOUNCE), n->id, &candidate->addr);
	if (g->view_count > 0 && !add_sentinels(a, m, g))
		return false;
	if (demotes)
		add_release(d, candidate, pauses);
	return true;
}

bool direct_switchover_command_at(const struct action *a, size_t index, struct action_command *out)
{
	const struct direct_switchover *d = a->switchover->direct;

	for (const struct direct_command *c = d->commands; c < d->commands + d->count; c++) {
		if (c->step == DIRECT_PROBE || c->step > DIRECT_RELEASE || index-- > 0)
			continue;
		*out = c->command;
		return true;
	}
	return false;
}

/* After the confirmation, DIRECT_PROBE tests all Sentinels at once. */
bool direct_switchover_permission_check(const struct action *a, const struct model *m,
					size_t checks_sent, struct action_command *out)
{
	return acl_probe_listed_commands(a, m, checks_sent, out) &&
	       (a->stage == ACTION_NONE || !model_node(m, out->node_id)->is_sentinel);
}

/* --- the plan --------------------------------------------------------------------------------- */

static const struct node *choose_candidate(const struct action *a, const struct model *m,
					   const struct group *g)
{
	const struct node *n = model_node(m, a->on.node_id);

	if (n && !n->is_sentinel && n->id != a->master_id)
		return n;
	return ranking_candidate(
	    m, g, a->failover.loses_writes ? RANK_FOR_RECOVERY : RANK_FOR_SWITCHOVER);
}

static void set_confirmation(struct action *a, const struct group *g)
{
	struct sheet *s = &a->sheet;

	if (a->failover.loses_writes)
		text_format(s->confirm, sizeof(s->confirm), "%s %s", a->failover.mode->name,
			    g->name);
	else
		text_format(s->confirm, sizeof(s->confirm), "%s", g->name);
	if (a->failover.mode == &mode_direct_takeover)
		s->confirm_what = "you confirm that no client can write to the old master";
}

bool direct_switchover_plan(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	size_t room = COMMANDS_FOR_MASTER + g->member_count + COMMANDS_PER_SENTINEL * g->view_count;
	struct direct_switchover *d = mem_alloc(sizeof(*d) + room * sizeof(d->commands[0]));
	const struct node *master = model_node(m, a->master_id);

	(void)now_ms;
	switchover_new(a, &direct_switchover_ops, &d->run)->direct = d;
	a->switchover->is_graceful = false;
	a->by_commands = a->sheet.lists_commands = true;
	a->failover.loses_writes = failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC);
	set_confirmation(a, g);
	action_set_argv(a, 3, (const char *const[]){"REPLICAOF", "NO", "ONE"});
	const struct node *candidate = choose_candidate(a, m, g);

	if (!master || !candidate)
		return action_block(a, "no replica answers: start one");
	steps_init(&d->run, master, PAUSE_MS);
	d->run.new_id = a->candidate_id = a->target_ids[a->target_count++] = candidate->id;
	return check_master(a, m, g, master) && check_candidate(a, m, candidate) &&
	       check_members(a, m, g, candidate) && add_commands(a, m, g, master, candidate);
}
