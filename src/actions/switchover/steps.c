/* The step runner that all switchovers share (steps.h), from the pause to the outcome. */
#include "actions/switchover/steps.h"

#include <stdio.h>

#include "actions/consent/consent_model.h"
#include "analysis/replication/lag.h"
#include "base/text.h"
#include "base/units.h"

#define CAUGHT_UP_BYTES (1024 * 1024)

void steps_init(struct steps *r, const struct node *old, int64_t limit_ms)
{
	r->old_id = old ? old->id : 0;
	snprintf(r->replid, sizeof(r->replid), "%s", old ? old->info.replid : "");
	r->limit_ms = limit_ms;
	r->offset = r->full_syncs_before = r->full_syncs = FACT_UNKNOWN;
}

void steps_enter(struct steps *r, int step, int64_t now_ms)
{
	r->step = step;
	r->since_ms = now_ms;
	steps_resend_at(r, 0);
}

void steps_done(struct steps *r, int next, int64_t now_ms)
{
	r->done_ms[r->step] = now_ms;
	steps_enter(r, next, now_ms);
}

void steps_replicaof_command(struct action_command *out, uint32_t node_id,
			     const struct endpoint *master)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", master->port);
	ACTION_COMMAND(out, node_id, "REPLICAOF", master->host, port);
}

bool steps_record_command(struct action *a, int step, size_t part)
{
	struct steps *r = a->switchover->steps;

	if (a->command_count >= ACTION_COMMANDS_MAX)
		return false;
	r->commands[a->command_count].step = (uint8_t)step;
	r->commands[a->command_count++].part = (uint8_t)part;
	return true;
}

bool steps_is_due(const struct steps *r, int64_t now_ms)
{
	return !r->sent && now_ms >= r->retry_ms;
}

bool steps_send(struct action *a, int step, bool is_pause, int64_t now_ms)
{
	struct steps *r = a->switchover->steps;

	r->sent = steps_record_command(a, step, 0);
	if (r->sent && is_pause)
		r->renewed_ms = now_ms;
	return r->sent;
}

void steps_resend_at(struct steps *r, int64_t at_ms)
{
	r->sent = false;
	r->retry_ms = at_ms;
}

bool steps_reply_is_missing(enum answer answer)
{
	return answer == ANSWER_LOST || answer == ANSWER_TIMEOUT;
}

bool steps_step_down(struct action *a, int step, const struct endpoint *to, int64_t now_ms,
		     struct action_command *out)
{
	struct steps *r = a->switchover->steps;
	bool has_room = a->command_count + STEP_DOWN_COMMANDS < ACTION_COMMANDS_MAX;

	if (!r->down.in_progress && (!to || !steps_is_due(r, now_ms) || !has_room))
		return false;
	r->sent |= !r->down.in_progress;
	return steps_record_command(a, step, step_down_next(&r->down, r->old_id, to, out));
}

struct consent_answer steps_check_promotion(const struct action *a, const struct model *m,
					    enum role_change change)
{
	struct consent_answer answer =
	    action_may_change(a, m, change, 0, a->switchover->steps->new_id);

	if (answer.verdict == CONSENT_OWN_WRITES && !a->consent->gives_up_rest)
		answer.verdict = CONSENT_AWAITS_REPLY;
	return answer;
}

bool steps_may_repoint(struct action *a, const struct model *m, uint32_t node_id, int64_t now_ms)
{
	if (consent_is_refusal(action_skipped(a, m, node_id)))
		return false;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_FOLLOW, node_id, a->switchover->steps->new_id);

	if (consent_is_refusal(answer) && action_obstacle_is(a, m, answer, node_id))
		action_skip(a, answer, now_ms);
	return answer.verdict == CONSENT_GIVEN;
}

/* --- the pause -------------------------------------------------------------------------------- */

void steps_pause_command(const struct steps *r, struct action_command *out)
{
	char limit[24];

	snprintf(limit, sizeof(limit), "%lld", (long long)r->limit_ms);
	ACTION_COMMAND(out, r->old_id, "CLIENT", "PAUSE", limit, "WRITE");
}

bool steps_renew_pause(struct action *a, const struct model *m, int step, int64_t now_ms,
		       struct action_command *out)
{
	struct steps *r = a->switchover->steps;

	if (r->renewal_pending || now_ms - r->renewed_ms <= r->limit_ms / 2 ||
	    !action_node_is_unchanged(a, m, r->old_id) || !steps_record_command(a, step, 0))
		return false;
	r->renewed_ms = now_ms;
	r->renewal_pending = true;
	steps_pause_command(r, out);
	return true;
}

static void check_pause_expiry(struct steps *r, int64_t now_ms)
{
	r->lapsed |= !r->read_only && !r->demotion_is_queued && r->held_until_ms != 0 &&
		     now_ms > r->held_until_ms;
}

void steps_pause_replied(struct steps *r, bool is_first, enum answer answer, int64_t now_ms)
{
	r->pause_unconfirmed = steps_reply_is_missing(answer);
	r->renewal_pending = false;
	if (is_first && answer == ANSWER_REFUSED)
		r->renewed_ms = 0;
	if (answer != ANSWER_OK)
		return;
	if (is_first)
		r->paused_ms = now_ms;
	check_pause_expiry(r, now_ms);
	/* The pause cannot have begun before the command was sent. */
	r->held_until_ms = r->renewed_ms + r->limit_ms;
}

void steps_record_read_only(struct steps *r, int64_t now_ms)
{
	check_pause_expiry(r, now_ms);
	r->read_only = true;
}

/* --- catching up and draining ----------------------------------------------------------------- */

bool steps_has_caught_up(const struct steps *r, const struct model *m, const struct node *n)
{
	int64_t bytes = n ? lag_bytes_since(m, n, r->since_ms) : FACT_UNKNOWN;

	return bytes != FACT_UNKNOWN && bytes <= CAUGHT_UP_BYTES;
}

void steps_wait_for_catch_up(struct action *a, const struct model *m, const struct node *n,
			     int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", lag[UNITS_BYTES];

	if (n)
		endpoint_format(&n->addr, addr);
	units_bytes(n ? lag_bytes_since(m, n, r->since_ms) : FACT_UNKNOWN, lag);
	if (now_ms - r->since_ms > STEPS_CATCH_UP_MS)
		switchover_abort(a, now_ms, "nothing was changed: %s lags by %s", addr, lag);
	else
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "waiting for %s, lag %s",
			    addr, lag);
}

static bool reported_role_in_pause(const struct steps *r, const struct node *n, enum role role)
{
	return n && n->role_fast_at_ms > r->paused_ms && n->role_fast.role == role;
}

void steps_record_offset(struct action *a, const struct model *m)
{
	struct steps *r = a->switchover->steps;
	const struct node *old = model_node(m, r->old_id);

	if (reported_role_in_pause(r, old, ROLE_MASTER) &&
	    action_node_is_unchanged(a, m, r->old_id))
		r->offset = old->role_fast.offset;
}

void steps_require_all_writes(struct action *a)
{
	a->consent->needed_offset = a->switchover->steps->offset;
	a->consent->gives_up_rest = true;
}

bool steps_has_all_writes(const struct steps *r, const struct node *n)
{
	return r->offset != FACT_UNKNOWN && reported_role_in_pause(r, n, ROLE_REPLICA) &&
	       n->role_fast.offset >= r->offset;
}

/* --- the outcome and its description ---------------------------------------------------------- */

void steps_count_full_syncs(struct steps *r, const struct node *new)
{
	if (new->info.sync_full != FACT_UNKNOWN && r->full_syncs_before != FACT_UNKNOWN)
		r->full_syncs = new->info.sync_full - r->full_syncs_before;
}

void steps_progress(const struct steps *r, struct journal_progress *p)
{
	p->paused |= r->renewed_ms != 0;
	p->offset = r->offset;
	p->held = r->read_only && !r->lapsed && r->why[0] == '\0';
}

/* Returns NULL if the node's last INFO is from another process than the confirmed one. */
static const struct node *confirmed_process(const struct action *a, const struct model *m,
					    uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	size_t server = consent_find(a->consent, m, node_id);

	if (server == CONSENT_NONE || n->info_at_ms == 0)
		return NULL;
	return consent_is_same_process(a->consent, server) ? n : NULL;
}

/* Returns whether the switchover lost writes, judged by the latest INFO of the old and new
 * master. */
static struct loss_proof steps_loss(const struct action *a, const struct model *m)
{
	const struct steps *r = a->switchover->steps;
	const struct node *old = confirmed_process(a, m, r->old_id);
	const struct node *new = confirmed_process(a, m, r->new_id);
	const struct loss_proof_facts facts = {
	    .replid = r->replid,
	    .offset = r->offset,
	    .held = !r->lapsed && old, /* a restart ends the pause */
	    .rejoined = r->rejoined && r->full_syncs == 0 && old,
	    .old = old ? &old->info : NULL,
	    .new = new ? &new->info : NULL,
	};

	return loss_proof_of_switchover(&facts);
}

bool steps_format_loss(struct action *a, const struct model *m, char *out, size_t size)
{
	const struct steps *r = a->switchover->steps;
	struct loss_proof loss = steps_loss(a, m);
	char text[PROOF_TEXT_BYTES];

	loss.overwrites_others = action_overwrites(a);
	text_format(out, size, "%s", loss_proof_text(loss, text));
	a->switchover->claim = loss.kind == PROOF_NO_LOSS ? CLAIM_NO_LOSS : CLAIM_NOT_PROVED;
	a->switchover->reported_resyncs = r->full_syncs > 0;
	if (a->switchover->reported_resyncs)
		loss_proof_append_resyncs(r->full_syncs, out, size);
	return loss.kind == PROOF_NO_LOSS;
}

static int64_t longer_round_trip_us(const struct node *n, int64_t longest_us)
{
	return n && node_is_connected(n) && n->link.least_rtt_us > longest_us ? n->link.least_rtt_us
									      : longest_us;
}

int64_t steps_predict_pause_ms(const struct model *m, const struct group *g, int64_t base_ms,
			       int round_trips)
{
	int64_t longest_us = 0;

	for (size_t i = 0; g && i < g->member_count; i++)
		longest_us = longer_round_trip_us(model_node(m, g->member_ids[i]), longest_us);
	return base_ms + round_trips * longest_us / 1000;
}

void steps_describe_command(struct action *a, const struct model *m, const struct action_command *c,
			    const char *note)
{
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];

	sheet_line_add(&a->sheet, HEALTH_OK, "", "%s  %s%s", address_of(m, c->node_id, addr),
		       action_words(c->argc, c->argv, text, sizeof(text)), note);
}

void steps_describe_step_down(struct action *a, const struct model *m, const struct endpoint *to)
{
	const struct steps *r = a->switchover->steps;
	char addr[ENDPOINT_TEXT_BYTES], text[SENTENCE_BYTES];

	step_down_text(&r->down, to, text, sizeof(text));
	sheet_line_add(&a->sheet, HEALTH_OK, "", "%s  %s", address_of(m, r->old_id, addr), text);
}

void steps_label(struct action *a, size_t first, const char *label)
{
	if (first < a->sheet.line_count)
		snprintf(a->sheet.lines[first].label, sizeof(a->sheet.lines[first].label), "%s",
			 label);
}

void steps_describe_done(struct action *a, int first, const char *const words[STEPS_MAX])
{
	const struct steps *r = a->switchover->steps;
	size_t line = a->sheet.line_count;
	int64_t before = a->sent_ms;

	for (int step = first; step < STEPS_MAX; step++) {
		int64_t at_ms = r->done_ms[step];

		if (at_ms == 0 || !words[step])
			continue;
		action_step(a, at_ms, "%s", words[step]);
		sheet_line_add(&a->sheet, HEALTH_OK, "", "%5lld ms (+%lld)  %s",
			       (long long)(at_ms - a->sent_ms), (long long)(at_ms - before),
			       words[step]);
		before = at_ms;
	}
	steps_label(a, line, "steps");
}
