/* Decides whether a root cause, such as a lost host, follows the statement or replaces it. */
#include "analysis/status_line/headline_private.h"

/* True if the statement is exact without the cause: a dead process, a short stall, or NAT. */
static bool adds_nothing(const struct headline_ctx *t, const struct root_cause *c)
{
	const struct problem *lead = &t->verdict->lead;

	if (c->kind == ROOT_PROCESS_DOWN)
		return t->line.counts_servers || lead->kind != PROBLEM_CLUSTER_DOWN;
	if (c->kind == ROOT_PROCESS_HUNG)
		return t->line.counts_servers ||
		       (lead->kind == PROBLEM_SILENT && lead->is_master_unresponsive);
	return c->kind == ROOT_REDOUBT_CUT_OFF && lead->kind == PROBLEM_OUT_OF_REACH;
}

/* Chooses PARTIAL VIEW: no server on this side knows whether clients are served on the other. */
static void choose_partial_view(struct headline_ctx *t)
{
	t->line = (struct line){.state = "PARTIAL VIEW",
				.min_health = t->line.min_health,
				.counts_servers = t->line.counts_servers};
	if (t->writes.impact == IMPACT_AT_RISK)
		t->line.note = "writes on this side may be lost";
	else
		t->line.note = "the other side may serve clients";
}

static bool states_only_symptom(const struct headline_ctx *t, const struct root_cause *c)
{
	if (t->line.topic != HEADLINE_PROBLEM)
		return false;
	return problem_is_symptom(&t->verdict->lead) || c->kind == ROOT_REDOUBT_CUT_OFF ||
	       t->line.counts_servers;
}

/* Reduces the statement to the consequence that follows the cause, if there is one. */
static void keep_only_consequence(struct headline_ctx *t)
{
	t->line.note = NULL;
	if (t->verdict->lead.kind == PROBLEM_CLUSTER_DOWN) {
		t->line.text = "all keys are refused";
		return;
	}
	t->line.state = NULL;
	t->line.text = t->h->unprotected ? "no automatic failover" : NULL;
}

/* True if the headline has the age of an outage, which its cause need not repeat. */
static bool dates_outage(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (t->line.topic == HEADLINE_HEALTHY || t->h->since_ms == 0)
		return false;
	return lead->is_master_unresponsive || lead->kind == PROBLEM_CLUSTER_DOWN ||
	       t->line.counts_servers;
}

void headline_choose_cause(struct headline_ctx *t)
{
	if (t->is_electing || t->verdict->health < HEALTH_WARNING)
		return;
	if (dates_outage(t))
		t->h->dates_cause = true;
	const struct root_cause *c = root_cause_of_problem(t->m, &t->verdict->lead);

	if (!c)
		return;
	if (!t->writes.is_partial_view && adds_nothing(t, c))
		return;
	t->cause = c;
	t->h->cause = c->kind;

	if (t->writes.is_partial_view)
		choose_partial_view(t);
	else if (states_only_symptom(t, c))
		keep_only_consequence(t);
	else
		return;
	t->cause_replaces = true;
	t->h->quotes_lead = false;
	t->h->dates_cause = false;
}
