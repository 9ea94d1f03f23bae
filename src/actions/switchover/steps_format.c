/* Determines and formats the outcome of a switchover of any kind. */
#include <stdio.h>

#include "actions/consent/consent_model.h"
#include "base/text.h"
#include "actions/switchover/steps.h"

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
