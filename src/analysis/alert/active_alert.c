#include "analysis/alert/active_alert.h"

#include <string.h>

#include "base/text.h"
#include "analysis/endpoint/checks.h"
#include "analysis/health/health_checks.h"
#include "model/inventory/node_labels.h"
#include "model/lost_writes/lost_writes.h"
#include "model/contact.h"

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
	if (!alert_same_subject(&t->subject, of))
		return false;
	if (t->kind == ALERT_UNKNOWN || t->kind == kind)
		return true;
	/* A lost-writes alert neither masks other alerts nor is masked by them. */
	if (t->kind == ALERT_LOST_WRITES || kind == ALERT_LOST_WRITES)
		return false;
	return t->health >= health && kind > ALERT_OUTAGE;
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
	text_format(out, ALERT_TEXT_BYTES, "%s  %s%s%s", h->state, h->text,
		    h->outage[0] ? "  " : "", h->outage);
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
	    row->alert == ALERT_SLOW || row->alert == ALERT_ENDPOINT)
		return row->alert;
	if (h->unprotected)
		return ALERT_NO_FAILOVER;
	if (n && n->is_sentinel)
		return ALERT_SENTINEL;
	return n && node_role(m, n) == ROLE_REPLICA ? ALERT_REPLICA : ALERT_WARNING;
}

void active_alert_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		     int64_t now_ms, struct active_alert *out)
{
	const struct group *g = model_group(m, v->lead.group_id);

	*out = (struct active_alert){.subject = {d->id, g ? g->id : 0, g ? 0 : v->lead.node_id},
				     .affected_node_id = v->lead.node_id};
	headline_of_alert(m, d, v, now_ms, &out->headline);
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
	if (out->affected_node_id == 0 && g)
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
	bool no_failover_reported;
};

static void report_verdict(struct alert_scan *scan, const struct verdict *v)
{
	struct active_alert t;

	if (v->health == HEALTH_OK)
		return;
	active_alert_of(scan->m, scan->d, v, scan->now_ms, &t);
	if (t.kind != ALERT_NO_FAILOVER || scan->d->group_count > 1 || !scan->no_failover_reported)
		scan->visit(scan->owner, &t);
	scan->no_failover_reported |= t.kind == ALERT_NO_FAILOVER;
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

static void report_groups_and_nodes(struct alert_scan *scan)
{
	const struct node *n;
	struct verdict v;

	for (size_t i = 0; i < scan->d->group_count; i++) {
		const struct kept_writes *k = lost_writes_latest_open(scan->d->groups[i], NULL);

		health_group(scan->m, scan->d->groups[i], scan->now_ms, &v);
		if (v.lead.kind != PROBLEM_WRITES_KEPT)
			report_verdict(scan, &v);
		if (k)
			report_lost_writes(scan, scan->d->groups[i], k);
	}
	for (size_t cursor = 0; (n = model_next_member(scan->m, scan->d->id, &cursor));)
		if (n->group_id == 0) {
			health_ungrouped_node(scan->m, n, scan->now_ms, &v);
			report_verdict(scan, &v);
		}
}

void active_alerts_each(const struct model *m, const struct deployment *d, int64_t now_ms,
			void (*visit)(void *owner, const struct active_alert *t), void *owner)
{
	struct alert_scan scan = {.m = m, .d = d, .now_ms = now_ms, .visit = visit, .owner = owner};
	bool has_replies = health_any_member_reported(m, d) && !contact_is_lost(d);
	struct verdict whole;
	struct active_alert t;

	if (has_replies) {
		health_cluster(m, d, now_ms, &whole);
	} else { /* no node replies: one alert for the whole deployment */
		health_deployment(m, d, now_ms, &whole);
		whole.lead.group_id = 0;
	}
	if (whole.health != HEALTH_OK) {
		active_alert_of(m, d, &whole, now_ms, &t);
		t.subject.node_id = 0;
		t.affected_node_id = has_replies ? t.affected_node_id : 0;
		visit(owner, &t);
	}
	if (has_replies && !(d->cluster && d->cluster->down))
		report_groups_and_nodes(&scan);
}

/* --- advice ----------------------------------------------------------------------------------- */

struct todo_collector {
	const struct model *m;
	const struct deployment *d;
	struct headline_todos *todos;
};

/* A shard is named after its master, so advice on a replica's link is labelled with that replica. */
static void add_todo(const struct todo_collector *c, const struct headline *h,
		     const struct problem *p)
{
	const struct group *g =
	    h->todo_names_server || c->d->group_count < 2 ? NULL : model_group(c->m, p->group_id);
	const struct node *replica =
	    g && p->kind == PROBLEM_CUT_OFF ? model_node(c->m, p->node_id) : NULL;
	struct headline_todos *todos = c->todos;
	char text[HEADLINE_TODO_BYTES], addr[ENDPOINT_TEXT_BYTES], *out;
	const char *label = replica ? endpoint_format(&replica->addr, addr) : g ? g->name : "";

	headline_todo(h, NULL, text, sizeof(text));
	if (!text[0] || todos->count == HEADLINE_TODOS_MAX)
		return;
	out = todos->text[todos->count];
	text_format(out, sizeof(todos->text[0]), "%s%s%s", label, g ? ": " : "", text);
	for (size_t i = 0; i < todos->count; i++)
		if (strcmp(todos->text[i], out) == 0)
			return;
	todos->count++;
}

static void add_todo_of(void *owner, const struct active_alert *t)
{
	if (t->health >= HEALTH_WARNING)
		add_todo(owner, &t->headline,
			 &(struct problem){.kind = t->problem,
					   .group_id = t->subject.group_id,
					   .node_id = t->affected_node_id});
}

/* Lists the advice of the headline, then that of each alert. */
void headline_todos_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct headline_todos *out)
{
	struct todo_collector c = {m, d, out};
	struct verdict v;
	struct headline h;

	out->count = 0;
	health_deployment(m, d, now_ms, &v);
	v.bad_groups = 0; /* each unhealthy group has its own alert */
	headline_of(m, d, &v, now_ms, false, &h);
	add_todo(&c, &h, &v.lead);
	active_alerts_each(m, d, now_ms, add_todo_of, &c);
	for (size_t i = 0; i < out->count; i++)
		node_names_apply(m, d->id, out->text[i], sizeof(out->text[i]));
}
