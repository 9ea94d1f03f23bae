/* Puts the cause (reach/cause.h) into the headline: in place of a symptom, or beside an outage. */
#include "analysis/status_line/headline_private.h"

#include "analysis/health/check_server.h"
#include "analysis/reach/cause_text.h"
#include "analysis/reach/partial_view.h"

static void replace_text(struct headline_ctx *t, const struct cause_text *text, const char *effect)
{
	const char *gap = effect[0] && !t->omits_cause ? "; " : "";
	struct headline *h = t->h;

	PUT(h->text, "%s%s%s", t->omits_cause ? "" : text->full, gap, effect);
	PUT(h->brief, "%s%s%s", t->omits_cause ? "" : text->brief, gap, effect);
	h->note[0] = '\0';
	h->quotes_lead = h->dates_cause = false;
}

/* No server on this side can know whether clients are served on the other. */
static void report_partial_view(struct headline_ctx *t, const struct cause_text *text)
{
	struct headline *h = t->h;
	const struct node *master = t->g ? model_node(t->m, t->g->master_id) : NULL;

	headline_set_state(h, "PARTIAL VIEW", h->health);
	replace_text(t, text, "");
	bool accepts_writes = master && node_says_master(master) && !t->d->cluster;

	PUT(h->effect, "%s", accepts_writes ? "writes are at risk" : "writes may fail");
	PUT(h->note, "%s",
	    accepts_writes ? "writes on this side may be lost"
			   : "the other side may serve clients");
	h->topic = HEADLINE_PROBLEM;
}

/* The problem's own text is already exact for a dead process, a short stall, and NAT. */
static bool adds_nothing(const struct headline_ctx *t, const struct root_cause *c)
{
	enum problem_kind lead = t->verdict->lead.kind;

	return (c->kind == ROOT_PROCESS_DOWN &&
		(lead != PROBLEM_CLUSTER_DOWN || t->counts_servers)) ||
	       (c->kind == ROOT_PROCESS_HUNG && t->counts_servers) ||
	       (c->kind == ROOT_PROCESS_HUNG && lead == PROBLEM_SILENT &&
		t->verdict->lead.of_master) ||
	       (c->kind == ROOT_REDOUBT_CUT_OFF && lead == PROBLEM_OUT_OF_REACH);
}

static bool may_hide_servers(const struct root_cause *c)
{
	return c->kind <= ROOT_HOST_DOWN || (c->kind == ROOT_PROCESS_DOWN && c->alternatives != 0);
}

static void report_cause(struct headline_ctx *t, const struct root_cause *c, bool is_partial)
{
	struct headline *h = t->h;
	struct cause_text text;

	cause_describe(&t->format, c, &text);
	h->cause = c->kind;
	if (h->topic != HEADLINE_HEALTHY || is_partial)
		PUT(h->least, "%s", text.brief);
	if (h->topic != HEADLINE_HEALTHY && c->kind == ROOT_PROCESS_DOWN && c->servers > 1)
		PUT(h->least, "%zu servers refuse connections", c->servers);
	if (is_partial && may_hide_servers(c)) {
		report_partial_view(t, &text);
	} else if (h->topic == HEADLINE_PROBLEM &&
		   (problem_is_symptom(&t->verdict->lead) || c->kind == ROOT_REDOUBT_CUT_OFF ||
		    t->counts_servers)) {
		if (t->verdict->lead.kind != PROBLEM_CLUSTER_DOWN)
			headline_set_state(h, NULL, h->health);
		replace_text(t, &text,
			     h->unprotected ? "no automatic failover"
			     : t->verdict->lead.kind == PROBLEM_CLUSTER_DOWN
				 ? "all keys are refused"
				 : "");
	} else if (!t->omits_cause) {
		struct format_ctx format = t->format;

		format.without_ages = h->dates_cause;
		cause_describe(&format, c, &text);
		if (!h->brief[0])
			PUT(h->brief, "%s", h->text);
		ADD(h->text, "; cause: %s", text.full);
		/* The cause of a master's outage says all that its short form does. */
		if (t->verdict->lead.of_master && h->note[0] && c->masters > 0)
			PUT(h->brief, "%s", text.brief);
		else if (h->topic != HEADLINE_HEALTHY)
			ADD(h->brief, "; cause: %s", text.brief);
		if (c->accepts_writes)
			PUT(h->least, "%s: cut off, but accepting writes", text.subject);
	}
}

void headline_add_cause(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct root_cause *c = root_cause_of_problem(t->m, lead);
	bool is_partial;

	if (t->verdict->health < HEALTH_WARNING)
		return;
	t->h->dates_cause |=
	    t->h->topic != HEADLINE_HEALTHY && t->h->since_ms != 0 &&
	    (lead->of_master || lead->kind == PROBLEM_CLUSTER_DOWN || t->counts_servers);
	is_partial = view_is_partial(t->m, t->d, t->g);
	if (c && (!adds_nothing(t, c) || (is_partial && may_hide_servers(c))))
		report_cause(t, c, is_partial);
}

static bool may_come_from_bus(enum problem_kind kind)
{
	return kind == PROBLEM_CLUSTER_DOWN || kind == PROBLEM_SLOTS_UNCOVERED ||
	       kind == PROBLEM_SLOTS_LOST || kind == PROBLEM_NODES_REFUSE ||
	       kind == PROBLEM_REFUSES_ALL || kind == PROBLEM_NODE_DOUBTED ||
	       kind == PROBLEM_CALLED_DOWN;
}

void headline_add_bus_fault(struct headline_ctx *t)
{
	struct problems found = {.deployment_id = t->d->id};
	struct headline *h = t->h;
	char cause[SENTENCE_BYTES];

	if (h->topic != HEADLINE_PROBLEM || !may_come_from_bus(t->verdict->lead.kind))
		return;
	find_bus_fault(t->m, t->d, &found);
	if (found.count == 0)
		return;
	problem_format(&t->format, found.items, SCOPE_ROW, NULL, cause, sizeof(cause));
	if (!h->brief[0])
		PUT(h->brief, "%s", h->text);
	ADD(h->text, "; %s", cause);
	problems_free(&found);
}
