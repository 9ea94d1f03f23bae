#include "analysis/alert/active_alert.h"

#include <string.h>

#include "analysis/reach/cause.h"
#include "base/text.h"
#include "analysis/endpoint/checks.h"
#include "analysis/health/health_checks.h"
#include "model/lost_writes/lost_writes.h"
#include "model/contact.h"
#include "analysis/health/problem_format.h"
#include "analysis/state/group_state.h"

static const char *const names[] = {
#define X(id, name, help) name,
    ALERT_KINDS(X)
#undef X
};

const char *alert_kind_name(enum alert_kind kind)
{
	return names[kind];
}

enum alert_kind alert_kind_by_name(const char *name)
{
	enum alert_kind kind = 0;

	while (kind < ALERT_COUNT && strcmp(names[kind], name) != 0)
		kind++;
	return kind;
}

bool alert_same_subject(const struct alert_subject *a, const struct alert_subject *b)
{
	return a->deployment_id == b->deployment_id && a->group_id == b->group_id &&
	       a->node_id == b->node_id;
}

bool active_alert_is_real(const struct active_alert *t)
{
	if (t->is_silent)
		return false;
	return t->health >= HEALTH_WARNING ||
	       (t->health == HEALTH_UNKNOWN && t->subject.group_id == 0 && t->subject.node_id == 0);
}

bool active_alert_hides(const struct active_alert *t, const struct alert_subject *of,
			enum alert_kind kind, enum health health)
{
	if (t->subject.deployment_id != of->deployment_id)
		return false;
	if (t->kind == ALERT_CLUSTER_DOWN || (t->kind == ALERT_UNKNOWN && active_alert_is_real(t)))
		return true;
	if (!alert_same_subject(&t->subject, of) || t->is_silent)
		return false;
	if (t->kind == ALERT_UNKNOWN || t->kind == kind)
		return true;
	/* A lost-writes alert neither masks other alerts nor is masked by them. */
	if (t->kind == ALERT_LOST_WRITES || kind == ALERT_LOST_WRITES)
		return false;
	return t->can_mask && t->health >= health && kind > ALERT_OUTAGE;
}

/* --- text ------------------------------------------------------------------------------------- */

void alert_subject_text(const struct model *m, const struct alert_subject *s, char *out,
			size_t size)
{
	const struct deployment *d = model_deployment(m, s->deployment_id);
	const struct group *g = model_group(m, s->group_id);
	const struct node *n = model_node(m, s->node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(out, size, "%s",
		    g   ? g->name
		    : n ? endpoint_format(&n->addr, addr)
		    : d ? d->name
			: "");
}

void alert_headline_text(const struct headline *h, char out[static ALERT_TEXT_BYTES])
{
	headline_join(h, true, out, ALERT_TEXT_BYTES);
}

/* --- converting a verdict to an alert --------------------------------------------------------- */

static enum alert_kind kind_of(const struct model *m, const struct verdict *v,
			       const struct headline *h)
{
	const struct problem_row *row = problem_row(v->lead.kind);
	const struct node *n = row->of_node ? model_node(m, v->lead.node_id) : NULL;

	if (v->health <= HEALTH_UNKNOWN)
		return ALERT_UNKNOWN;
	if (v->health == HEALTH_CRITICAL)
		return row->alert;
	if (v->lead.kind == PROBLEM_WRITES_KEPT || row->alert == ALERT_NO_FAILOVER ||
	    row->alert == ALERT_SLOW || row->alert == ALERT_ENDPOINT || row->alert == ALERT_REPLICA)
		return row->alert;
	if (h->unprotected)
		return ALERT_NO_FAILOVER;
	if (row->alert == ALERT_SENTINEL || (n && n->is_sentinel))
		return ALERT_SENTINEL;
	return n && node_role(m, n) == ROLE_REPLICA ? ALERT_REPLICA : ALERT_WARNING;
}

/* The status line prefers a failover, or the lack of one, to a problem that is unrelated to it. */
static void describe_alone(const struct model *m, const struct problem *p, int64_t now_ms,
			   struct headline *h)
{
	const struct format_ctx ctx = {.m = m, .now_ms = now_ms, .with_means = true};

	*h = (struct headline){.health = p->health, .since_ms = p->since_ms};
	text_format(h->state, sizeof(h->state), "%s",
		    p->health == HEALTH_CRITICAL ? "CRITICAL" : "WARNING");
	problem_format(&ctx, p, SCOPE_ALL, NULL, h->text, sizeof(h->text));
	headline_advise(&ctx, model_deployment(m, p->deployment_id), p, h);
}

static bool is_overshadowed(const struct model *m, const struct problem *p,
			    const struct headline *h)
{
	if (p->kind == PROBLEM_SENTINELS_MISSING)
		return h->unprotected || h->topic == HEADLINE_CHANGE;
	if (h->topic == HEADLINE_CHANGE && fault_of(m, p).node_id != 0)
		return true;
	return (h->unprotected || h->topic == HEADLINE_CHANGE) && !fault_can_mask(p) &&
	       problem_row(p->kind)->of_node;
}

static void write_facts(const struct model *m, const struct problem *p, int64_t now_ms,
			char out[static SENTENCE_BYTES])
{
	const struct format_ctx ctx = {.m = m, .now_ms = now_ms};

	problem_format_facts(&ctx, p, out, SENTENCE_BYTES);
	if (!out[0] && !p->is_progress && p->health >= HEALTH_WARNING)
		problem_format(&ctx, p, SCOPE_ROLE, NULL, out, SENTENCE_BYTES);
}

void active_alert_advice(const struct active_alert *t, char *out, size_t size)
{
	headline_todo(&t->headline, NULL, out, size);
	if (!out[0])
		text_format(out, size, "%s", t->facts);
}

void active_alert_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		     int64_t now_ms, struct active_alert *out)
{
	const struct group *g = model_group(m, v->lead.group_id);

	*out = (struct active_alert){.subject = {d->id, g ? g->id : 0, g ? 0 : v->lead.node_id},
				     .affected_node_id = v->lead.node_id};
	headline_of_alert(m, d, v, now_ms, &out->headline);
	if (is_overshadowed(m, &v->lead, &out->headline))
		describe_alone(m, &v->lead, now_ms, &out->headline);
	write_facts(m, &v->lead, now_ms, out->facts);
	out->fault = fault_of(m, &v->lead);
	out->can_mask = fault_can_mask(&v->lead);
	out->is_silent = !fault_needs_operator(m, &v->lead);
	out->problem = v->lead.kind;
	out->health = out->headline.health;
	out->kind = kind_of(m, v, &out->headline);
	out->event = out->headline.unprotected ? EVENT_UNKNOWN : problem_row(v->lead.kind)->event;
	/* "no automatic failover: 2 of 3 Sentinels are down" is one alert for the only master, not
	 * one for each Sentinel. */
	if (out->headline.unprotected && !g)
		out->subject = (struct alert_subject){d->id, d->groups[0]->id, 0};
	if (out->affected_node_id == 0)
		out->affected_node_id = endpoint_problem_server(m, &v->lead);
	if (g && (out->affected_node_id == 0 ||
		  (out->headline.topic == HEADLINE_CHANGE && !problem_row(v->lead.kind)->of_node)))
		out->affected_node_id = g->master_id;
	/* A cluster-down alert applies to the whole deployment. */
	if (out->kind == ALERT_CLUSTER_DOWN)
		out->subject.group_id = out->subject.node_id = 0;
}

/* --- listing a deployment's alerts ------------------------------------------------------------ */

struct alert_scan {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	void (*visit)(void *owner, const struct active_alert *t);
	void *owner;
	bool no_failover_reported;   /* for the current group */
	struct problem cluster_down; /* PROBLEM_NONE unless the cluster is down */
};

static void report_problem(struct alert_scan *scan, const struct problem *p, bool of_deployment)
{
	const struct format_ctx ctx = {
	    .m = scan->m, .now_ms = scan->now_ms, .with_means = true, .with_todo = true};
	struct verdict v = {.health = p->health, .lead = *p};
	struct active_alert t;

	problem_format(&ctx, p, of_deployment ? SCOPE_ALL : SCOPE_ROLE, NULL, v.text,
		       sizeof(v.text));
	active_alert_of(scan->m, scan->d, &v, scan->now_ms, &t);
	if (of_deployment)
		t.subject.node_id = 0;
	if (t.kind == ALERT_CLUSTER_DOWN)
		scan->cluster_down = *p;
	if (t.headline.unprotected && scan->no_failover_reported) {
		if (p->group_id == 0 || t.fault.node_id == 0)
			return;
		describe_alone(scan->m, p, scan->now_ms, &t.headline);
		t.kind = kind_of(scan->m, &v, &t.headline);
	}
	scan->no_failover_reported |= t.kind == ALERT_NO_FAILOVER && !t.is_silent;
	scan->visit(scan->owner, &t);
}

static void sort_by_rank(struct problems *list)
{
	for (size_t i = 1; i < list->count; i++) {
		struct problem p = list->items[i];
		size_t k = i;

		for (; k > 0 && problem_outranks(&p, &list->items[k - 1]); k--)
			list->items[k] = list->items[k - 1];
		list->items[k] = p;
	}
}

static bool is_separate(const struct alert_scan *scan, const struct problems *list, size_t index)
{
	const struct problem *p = &list->items[index];

	if (p->health < (index == 0 ? HEALTH_UNKNOWN : HEALTH_WARNING) ||
	    p->kind == PROBLEM_WRITES_KEPT)
		return false;
	/* The deployment's network alert covers a Sentinel that is cut off. */
	if (p->kind == PROBLEM_CALLED_DOWN && p->group_id == 0 &&
	    root_cause_of_problem(scan->m, p) &&
	    root_cause_of_problem(scan->m, p) == root_cause_in_network(scan->m, scan->d))
		return false;
	for (size_t i = 0; i < index; i++)
		if (fault_explains(scan->m, &list->items[i], p))
			return false;
	if (scan->cluster_down.kind == PROBLEM_NONE)
		return true;
	/* A master that was replaced before redoubt started is in no group. */
	return (p->group_id != 0 || p->kind == PROBLEM_DOWN) &&
	       !fault_explains(scan->m, &scan->cluster_down, p);
}

/* Empties the list. */
static void report_faults(struct alert_scan *scan, struct problems *list, bool of_deployment)
{
	sort_by_rank(list);
	for (size_t i = 0; i < list->count; i++)
		if (is_separate(scan, list, i))
			report_problem(scan, &list->items[i], of_deployment);
	problems_free(list);
}

static void report_lost_writes(struct alert_scan *scan, const struct group *g,
			       const struct kept_writes *k)
{
	struct verdict v = {.health = HEALTH_WARNING,
			    .lead = {.kind = PROBLEM_WRITES_KEPT,
				     .health = HEALTH_WARNING,
				     .deployment_id = scan->d->id,
				     .group_id = g->id,
				     .since_ms = k->facts.since_ms}};
	struct active_alert t;

	active_alert_of(scan->m, scan->d, &v, scan->now_ms, &t);
	t.affected_node_id = model_node_resolve(scan->m, k->facts.old_master_id);
	scan->visit(scan->owner, &t);
}

static void report_group(struct alert_scan *scan, const struct group *g)
{
	const struct kept_writes *kept = group_data_state(g).kept;
	struct problems list = {.deployment_id = scan->d->id, .group_id = g->id};
	struct verdict cached;

	health_group(scan->m, g, scan->now_ms, &cached);
	if (cached.health != HEALTH_OK)
		find_group_problems(scan->m, g, scan->now_ms, &list);
	scan->no_failover_reported &= scan->d->group_count == 1;
	report_faults(scan, &list, false);
	if (kept)
		report_lost_writes(scan, g, kept);
}

/* An old master that the Sentinels do not list yet already has an alert in its former group. */
static void report_ungrouped(struct alert_scan *scan, const struct node *n)
{
	struct problems list = {0}, reported = {0};
	const struct group *former;

	problems_of_node(scan->m, n, scan->now_ms, &list);
	former = model_group(scan->m, list.group_id);
	if (former)
		find_unlisted_old_master(scan->m, former, &reported);
	sort_by_rank(&list);
	for (size_t i = 0; i < list.count; i++)
		if (is_separate(scan, &list, i) &&
		    (reported.count == 0 || reported.items[0].kind != list.items[i].kind))
			report_problem(scan, &list.items[i], false);
	problems_free(&reported);
	problems_free(&list);
}

static void report_no_replies(const struct alert_scan *scan)
{
	struct verdict whole;
	struct active_alert t;

	health_deployment(scan->m, scan->d, scan->now_ms, &whole);
	if (whole.health == HEALTH_OK)
		return;
	whole.lead.group_id = 0;
	active_alert_of(scan->m, scan->d, &whole, scan->now_ms, &t);
	t.subject.node_id = t.affected_node_id = 0;
	t.fault = (struct fault){problem_row(PROBLEM_NO_CONTACT)->name, 0};
	t.is_silent = !fault_needs_operator(scan->m, &(struct problem){.kind = PROBLEM_NO_CONTACT});
	scan->visit(scan->owner, &t);
}

void active_alerts_each(const struct model *m, const struct deployment *d, int64_t now_ms,
			void (*visit)(void *owner, const struct active_alert *t), void *owner)
{
	struct alert_scan scan = {.m = m, .d = d, .now_ms = now_ms, .visit = visit, .owner = owner};
	struct problems list = {.deployment_id = d->id};

	if (!health_any_member_reported(m, d) || contact_is_lost(d)) {
		report_no_replies(&scan);
		return;
	}
	find_deployment_problems(m, d, now_ms, &list);
	report_faults(&scan, &list, true);
	for (size_t i = 0; i < d->group_count; i++)
		report_group(&scan, d->groups[i]);
	FOR_EACH_NODE(n, m, d->id)
		if (n->group_id == 0)
			report_ungrouped(&scan, n);
}
