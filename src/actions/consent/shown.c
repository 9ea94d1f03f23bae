#include "actions/consent/shown.h"

#include <stdlib.h>
#include <string.h>

#include "actions/consent/action_consent.h"
#include "actions/consent/consent_model.h"
#include "base/mem.h"
#include "base/text.h"

bool shown_is_followed(const struct action *a)
{
	return a->consent && a->on.is_attended && a->stage == ACTION_NONE;
}

/* --- the servers ------------------------------------------------------------------------------ */

/* The dialog states the loss of the group's members only. */
static bool replicates_in_group(const struct model *m, const struct group *g,
				const struct consent_server *s)
{
	const struct node *n = model_node(m, s->node_id);

	if (!g || !n || n->group_id != g->id || s->latest.role != ROLE_REPLICA)
		return false;
	return s->latest.upstream == s->confirmed.upstream ||
	       n->upstream_id == model_node_resolve(m, g->master_id);
}

void shown_renew_consent(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	struct consent *c = a->consent;

	action_consent_observe(a, m);
	c->confirmed_ms = now_ms;
	for (size_t i = 0; i < c->count; i++) {
		struct consent_server *s = &c->servers[i];

		if (s->is_current && consent_departure(c, i) == CONSENT_GIVEN &&
		    replicates_in_group(m, g, s))
			s->confirmed = s->latest;
	}
}

bool shown_has_left(const struct action *a, const struct model *m, uint32_t node_id)
{
	size_t server = consent_find(a->consent, m, node_id);

	return server == CONSENT_NONE || consent_departure(a->consent, server) != CONSENT_GIVEN;
}

const struct endpoint *shown_replaced_master(const struct action *a)
{
	const struct consent *c = a->consent;

	if (c->old_master == CONSENT_NONE || !c->servers[c->old_master].is_current ||
	    consent_is_same_process(c, c->old_master) ||
	    consent_departure(c, c->old_master) != CONSENT_GIVEN)
		return NULL;
	return &c->servers[c->old_master].addr;
}

void shown_describe_departures(struct action *a)
{
	const struct consent *c = a->consent;
	char obstacle[CONSENT_TEXT_BYTES];

	for (size_t i = 0; shown_is_followed(a) && i < c->count; i++) {
		const struct consent_answer answer = {consent_departure(c, i), i};

		if (consent_is_refusal(answer) && c->servers[i].confirmed.role == ROLE_REPLICA)
			sheet_line_add(&a->sheet, HEALTH_WARNING, "left out",
				       "%s: redoubt does not take it back",
				       consent_text(c, answer, obstacle));
	}
}

/* --- changes that void the typed text --------------------------------------------------------- */

static void prompt_with_change(struct action *a)
{
	if (a->sheet.state == SHEET_CONFIRM && a->shown.change[0] != '\0')
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s: read the dialog again",
			    a->shown.change);
}

static void report(struct action *a, const char *change, int64_t now_ms)
{
	a->shown.changed_ms = now_ms;
	text_format(a->shown.change, sizeof(a->shown.change), "%s", change);
	prompt_with_change(a);
}

void shown_report_restart(struct action *a, const struct endpoint *addr, int64_t now_ms)
{
	char text[ENDPOINT_TEXT_BYTES], change[sizeof(a->shown.change)];

	text_format(change, sizeof(change), "%s has restarted", endpoint_format(addr, text));
	report(a, change, now_ms);
}

static void compare_candidate(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->failover.effect.candidate_id);
	struct shown *shown = &a->shown;

	if (!n)
		return;
	if (shown->candidate_id != 0 && n != model_node(m, shown->candidate_id))
		report(a, "the candidate has changed", now_ms);
	else if (text_conflicts(shown->candidate_run_id, n->run_id))
		shown_report_restart(a, &n->addr, now_ms);
	shown->candidate_id = n->id;
	memcpy(shown->candidate_run_id, n->run_id, sizeof(shown->candidate_run_id));
}

/* A "none" is still no loss if the dialog's own permission checks have added a condition to it. */
static enum health stated_loss(const struct action *a, const struct model *m, int64_t now_ms)
{
	struct sheet_summary *summary = mem_alloc(sizeof(*summary));
	bool is_conditional =
	    a->failover.effect.loss_condition && !a->failover.loses_writes && !action_overwrites(a);

	action_summarize(a, m, now_ms, summary);
	enum health loss = summary->rows[SUMMARY_LOSS].health;

	free(summary);
	return is_conditional && loss == HEALTH_WARNING ? HEALTH_OK : loss;
}

/* Only the kind of loss counts, because its amount changes with every write. */
static void compare_loss(struct action *a, const struct model *m, int64_t now_ms)
{
	enum health loss = stated_loss(a, m, now_ms);
	bool overwrites = action_overwrites(a) && !a->loss.is_saved;
	struct shown *shown = &a->shown;

	if (shown->since_ms != 0 && (loss > shown->loss || (overwrites && !shown->overwrites)))
		report(a, "more data can be lost now", now_ms);
	shown->loss = loss;
	shown->overwrites = overwrites;
}

void shown_compare(struct action *a, const struct model *m, int64_t now_ms)
{
	if (!shown_is_followed(a) || a->sheet.state != SHEET_CONFIRM)
		return;
	compare_loss(a, m, now_ms);
	compare_candidate(a, m, now_ms);
	if (a->shown.since_ms == 0)
		a->shown.since_ms = now_ms;
	/* The dialog may have been blocked, or have queried a server, since the change. */
	if (a->sheet.outcome[0] == '\0')
		prompt_with_change(a);
}

bool shown_holds_enter(const struct action *a, int64_t now_ms)
{
	return a->shown.changed_ms != 0 && now_ms - a->shown.changed_ms < SHOWN_CHANGE_HOLD_MS;
}
