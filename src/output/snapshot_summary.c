#include "output/snapshot_private.h"

#include "analysis/state/group_state.h"
#include "analysis/alert/fault.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/health/health_checks.h"
#include "analysis/reach/cause_text.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "output/output_endpoints.h"
#include "output/output_load.h"

#define OPEN_SLOTS_MAX 8

bool snapshot_has_stated(const struct snapshot *s, const struct problem *p)
{
	for (size_t i = 0; i < s->stated.count; i++) {
		const struct problem *stated = &s->stated.items[i];

		if (stated->kind == p->kind && stated->node_id == p->node_id &&
		    (p->group_id == 0 || stated->group_id == p->group_id))
			return true;
	}
	return false;
}

static void add_clause(char text[static SENTENCE_BYTES], const char *clause)
{
	if (clause[0])
		text_append(text, SENTENCE_BYTES, "%s%s", text[0] ? "; " : "", clause);
}

/* Without a state of its own, such as NO MASTER, a problem's text is no effect on clients. */
static bool text_is_cause(const struct snapshot *s, const struct headline *h)
{
	return h->quotes_lead && h->is_health && h->effect[0] &&
	       s->verdict.lead.kind != PROBLEM_SLOT_HALF_OPEN;
}

static void add_impact(struct snapshot *s, const struct headline *h)
{
	const struct problem *lead = &s->verdict.lead;
	const struct problem_row *row = problem_row(lead->kind);
	char text[SENTENCE_BYTES] = "";

	add_clause(text, h->effect);
	if (!text_is_cause(s, h))
		add_clause(text, h->text);
	else if (h->warning_at > 0)
		text_append(text, sizeof(text), "%s", h->text + h->warning_at);
	add_clause(text, h->note);
	if (h->quotes_lead && lead->what < sizeof(row->means) / sizeof(*row->means) &&
	    row->means[lead->what] && !row->line && !h->adds_no_failover)
		add_clause(text, row->means[lead->what]);
	text_page_row(&s->page, h->health == HEALTH_OK ? "status" : "impact", "%s%s%s",
		      h->is_health ? "" : h->state, h->is_health ? "" : "  ", text);
}

static void add_causes(struct snapshot *s, const struct headline *h)
{
	const struct root_causes *all = root_causes_of(s->m, s->d);
	const struct root_cause *of_lead = root_cause_of_problem(s->m, &s->verdict.lead);
	struct format_ctx format = s->page.format;
	struct cause_text text;

	if (text_is_cause(s, h))
		text_page_row(&s->page, "cause", "%.*s",
			      h->warning_at > 0 ? (int)h->warning_at : SENTENCE_BYTES, h->text);
	/* On a single host, only an outage needs more than the table, which also has the ages. */
	if (all->host_count < 2 && (h->health < HEALTH_CRITICAL || h->quotes_lead))
		return;
	for (size_t i = 0; i < all->count; i++) {
		const struct root_cause *c = &all->items[i];

		if (c == of_lead && text_is_cause(s, h) && h->cause == ROOT_NONE &&
		    c->servers == 1 && c->kind != ROOT_REDOUBT_CUT_OFF)
			continue;
		format.without_ages = all->host_count < 2 || (c == of_lead && h->dates_cause);
		cause_describe(&format, c, &text);
		text_page_row(&s->page, "cause", "%s", text.full);
	}
}

/* True if p only restates the impact or a cause, or has a row of its own elsewhere. */
static bool is_implied(const struct snapshot *s, const struct problem *p)
{
	const struct problem *lead = &s->verdict.lead;
	bool has_own_row = problem_row(p->kind)->of_node ||
			   problem_row(p->kind)->alert == ALERT_SLOW ||
			   problem_row(p->kind)->alert == ALERT_ENDPOINT ||
			   p->kind == PROBLEM_SLOT_HALF_OPEN || p->kind == PROBLEM_NODE_DOUBTED;

	if (has_own_row || p->is_master_unresponsive || p->kind == PROBLEM_NO_HEALTHY_REPLICA)
		return true;
	if (problem_is_symptom(p) && root_cause_of_problem(s->m, p))
		return true;
	return p->kind != lead->kind && (lead->group_id == 0 || lead->group_id == p->group_id) &&
	       fault_explains(s->m, lead, p);
}

/* Lost slots are part of the impact; the other problems follow the causes. */
static void add_problems(struct snapshot *s, const struct problems *found, bool of_impact)
{
	struct format_ctx format = s->page.format;
	char text[SENTENCE_BYTES];

	format.with_means = true;
	for (size_t i = 0; i < found->count; i++) {
		const struct problem *p = &found->items[i];

		if ((p->kind == PROBLEM_SLOTS_LOST) != of_impact || is_implied(s, p) ||
		    snapshot_has_stated(s, p))
			continue;
		problem_format(&format, p, s->d->group_count > 1 ? SCOPE_ALL : SCOPE_ROLE, NULL,
			       text, sizeof(text));
		text_page_row(&s->page, of_impact ? "impact" : "also", "%s", text);
		problem_add_copy(&s->stated, p);
	}
}

/* Only the first half-open slot is a problem, and has a step in the plan. */
static void add_open_slots(struct snapshot *s)
{
	struct half_open_slot open[OPEN_SLOTS_MAX];
	char text[HALF_OPEN_BYTES];
	size_t count = half_open_slots(s->m, s->d, open, OPEN_SLOTS_MAX);
	bool has_first = snapshot_has_stated(s, &(struct problem){.kind = PROBLEM_SLOT_HALF_OPEN});

	if (count == 0 && slots_are_migrating(s->m, s->d))
		text_page_row(&s->page, "open slots", "a slot migration is not finished");
	for (size_t i = has_first; i < count && i < OPEN_SLOTS_MAX; i++)
		text_page_row(&s->page, "open slots", "%s: %s",
			      half_open_text(&open[i], text, sizeof(text)),
			      half_open_impact(&open[i]));
	if (count > OPEN_SLOTS_MAX)
		text_page_row(&s->page, "open slots", "and %zu more", count - OPEN_SLOTS_MAX);
}

static bool states_lead(const struct headline *h, const struct problem *lead)
{
	return h->quotes_lead || lead->kind == PROBLEM_CLUSTER_DOWN ||
	       (lead->kind == PROBLEM_FAILOVER_RUNS && h->topic == HEADLINE_CHANGE) ||
	       (lead->kind == PROBLEM_CKQUORUM_FAILS && h->unprotected);
}

void snapshot_summary(struct snapshot *s)
{
	struct problems found = {0};
	struct headline h;

	find_all_problems(s->m, s->d, s->now_ms, &found);
	problems_rank(&found);
	headline_of_impact(s->m, s->d, &s->verdict, s->now_ms, s->page.format.names != NULL, &h);
	if (states_lead(&h, &s->verdict.lead))
		problem_add_copy(&s->stated, &s->verdict.lead);
	if (h.quotes_lost_writes)
		problem_add(&s->stated, PROBLEM_WRITES_KEPT, NULL, 0)->group_id =
		    deployment_kept_writes(s->d)->id;
	const struct problem quoted = h.quotes_lead ? s->verdict.lead : (struct problem){0};

	add_impact(s, &h);
	add_problems(s, &found, true);
	add_causes(s, &h);
	for (size_t i = 0; i < s->d->group_count; i++)
		output_text_slow(&s->page, s->d->groups[i], &quoted);
	add_problems(s, &found, false);
	problems_free(&found);
	output_endpoints_text(&s->page, &quoted);
	if (s->d->kind == KIND_CLUSTER)
		add_open_slots(s);
}
