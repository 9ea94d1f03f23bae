/* Writes a snapshot as Prometheus metrics. Metrics that redis_exporter also has keep its names and
 * meaning, so existing dashboards work; the others start with redoubt_. All series of a metric are
 * written together. An unknown value is omitted, never written as 0. */
#include <stdlib.h>
#include <string.h>

#include "analysis/alert/ack.h"
#include "analysis/endpoint/describe.h"
#include "analysis/reach/cause_text.h"
#include "base/mem.h"
#include "features/doctor/doctor.h"
#include "features/serve/metrics_private.h"
#include "features/serve/serve.h"
#include "model/failover/failovers.h"
#include "model/logins.h"
#include "analysis/failover/forecast.h"
#include "analysis/health/availability.h"
#include "analysis/health/health.h"
#include "model/lost_writes/lost_writes.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/replication/redundancy.h"
#include "model/cluster/slots.h"
#include "model/contact.h"
#include "analysis/state/group_state.h"

/* --- metrics per master ----------------------------------------------------------------------- */

static void write_writable(struct metrics *w, const struct deployment *d, const struct group *g)
{
	const struct availability s = group_writes_state(w->m, g, w->now_ms).service;

	if (s.state == AVAILABILITY_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, s.state != AVAILABILITY_REFUSED);
}

static void write_failover_possible(struct metrics *w, const struct deployment *d,
				    const struct group *g)
{
	struct failover_state s;

	/* Standalone replication has no automatic failover. */
	if (d->kind == KIND_REPLICATION)
		return;
	group_failover_outlook(w->m, g, w->now_ms, &s);
	if (s.outlook == FAILOVER_UNKNOWN || s.outlook == FAILOVER_EXTERNAL)
		return;
	metric_of_group(w, d, g);
	/* No further failover can start while one runs. */
	metric_value(w, s.outlook != FAILOVER_IMPOSSIBLE && s.outlook != FAILOVER_RUNNING);
}

static void write_uncompared(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct failover_state s;

	if (d->kind == KIND_REPLICATION)
		return;
	group_failover_outlook(w->m, g, w->now_ms, &s);
	for (unsigned bit = 1; bit <= s.readiness.uncompared; bit <<= 1) {
		if (!(s.readiness.uncompared & bit))
			continue;
		metric_of_group(w, d, g);
		metric_label(w, "what", logins_uncompared_name(bit));
		metric_value(w, 1);
	}
}

static void write_replicas_wanted(struct metrics *w, const struct deployment *d,
				  const struct group *g)
{
	if (redundancy_wanted(g) == FACT_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, redundancy_wanted(g));
}

static void write_replicas_healthy(struct metrics *w, const struct deployment *d,
				   const struct group *g)
{
	if (contact_is_lost(d))
		return;
	metric_of_group(w, d, g);
	metric_value(w, redundancy_healthy(w->m, g));
}

static void write_candidate(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct forecast f;
	const struct node *n;
	char addr[ENDPOINT_TEXT_BYTES];

	forecast_group(w->m, g, FORECAST_CRASH, w->now_ms, &f, NULL);
	n = f.known ? model_node(w->m, f.candidate_id) : NULL;
	if (!n)
		return;
	metric_of_group(w, d, g);
	metric_label(w, "candidate", endpoint_format(&n->addr, addr));
	metric_value(w, 1);
}

static void write_bytes_at_risk(struct metrics *w, const struct deployment *d,
				const struct group *g)
{
	struct forecast f;

	forecast_group(w->m, g, FORECAST_CRASH, w->now_ms, &f, NULL);
	if (!f.known || f.loss_bytes == FACT_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, f.loss_bytes);
}

static void write_agreement(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct agreement a;

	if (g->view_count == 0)
		return;
	agreement_of(w->m, g, w->now_ms, &a);
	if (!a.known)
		return;
	metric_of_group(w, d, g);
	metric_value(w, a.agree);
}

/* Maps instances to their master, so that a query can select the servers of one group. */
static void write_members(struct metrics *w, const struct deployment *d, const struct group *g)
{
	FOR_EACH_MEMBER(n, w->m, g) {
		char addr[ENDPOINT_TEXT_BYTES];

		if (!endpoint_is_set(&n->addr))
			continue;
		metric_of_group(w, d, g);
		metric_label(w, "instance", endpoint_format(&n->addr, addr));
		metric_value(w, 1);
	}
}

static void write_sentinel_count(struct metrics *w, const struct deployment *d,
				 const struct group *g,
				 size_t (*count)(const struct model *, const struct group *))
{
	if (g->view_count == 0)
		return;
	metric_of_group(w, d, g);
	metric_value(w, (int64_t)count(w->m, g));
}

/* Returns the latest failover that promoted a replica, or else the latest attempt. Failed attempts
 * have records too, including that of a Sentinel that lost the election. */
static const struct failover_record *latest_failover(const struct model *m, const struct group *g)
{
	const struct failover_record *attempt = NULL;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id != g->id || (failover_is_inferred(f) && !failover_is_tracked(f)))
			continue;
		if (f->step_ms[STEP_ROLE_MASTER] != 0)
			return f;
		if (!attempt)
			attempt = f;
	}
	return attempt;
}

static void write_failover_start(struct metrics *w, const struct deployment *d,
				 const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);

	if (!f)
		return;
	metric_of_group(w, d, g);
	metric_value(w, f->wall_ms / 1000);
}

static void write_failover_steps(struct metrics *w, const struct deployment *d,
				 const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);

	for (int s = 0; f && s < STEP_COUNT; s++) {
		if (!failover_time_is_known(f, f->step_ms[s]))
			continue;
		metric_of_group(w, d, g);
		metric_label(w, "step", failover_step_name((enum failover_step)s));
		metric_real(w, (double)(f->step_ms[s] - failover_begin_ms(f)) / 1000.0);
	}
}

static void write_failover_outage(struct metrics *w, const struct deployment *d,
				  const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);
	int64_t gap_ms = f ? failover_unwritable_ms(f) : FACT_UNKNOWN;

	if (gap_ms == FACT_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_real(w, (double)gap_ms / 1000.0);
}

static void write_kept_writes(struct metrics *w, const struct deployment *d, const struct group *g)
{
	int64_t sum = 0;

	for (size_t i = 0; i < g->kept_count; i++)
		if (lost_writes_entry_is_open(&g->kept[i]))
			sum += g->kept[i].facts.left > 0 ? g->kept[i].facts.left
							 : g->kept[i].facts.writes;
	if (g->kept_count == 0)
		return;
	metric_of_group(w, d, g);
	metric_value(w, sum);
}

/* Sums the lost bytes that no operator has dismissed yet. Omitted if any amount is unknown. */
static void write_lost_bytes(struct metrics *w, const struct deployment *d, const struct group *g)
{
	int64_t sum = 0;

	for (size_t i = 0; i < g->kept_count; i++) {
		const struct kept_facts *f = &g->kept[i].facts;

		if (!lost_writes_entry_is_open(&g->kept[i]) ||
		    (f->state != LOST_WRITES_PARTLY_GONE && f->state != LOST_WRITES_GONE))
			continue;
		if (f->lost_bytes == FACT_UNKNOWN)
			return;
		sum += f->lost_bytes;
	}
	if (g->kept_count == 0)
		return;
	metric_of_group(w, d, g);
	metric_value(w, sum);
}

static const struct master_metric {
	const char *name, *help;
	void (*write)(struct metrics *, const struct deployment *, const struct group *);
	size_t (*sentinels)(const struct model *, const struct group *); /* replaces `write` */
} master_metrics[] = {
    {"redoubt_master_writable", "1 when clients can write to the master", .write = write_writable},
    {"redoubt_member", "1 for the master and each of its replicas", .write = write_members},
    {"redoubt_replicas_wanted", "Replicas that the master should have",
     .write = write_replicas_wanted},
    {"redoubt_replicas_healthy", "Replicas that run and replicate",
     .write = write_replicas_healthy},
    {"redoubt_failover_possible", "1 when a replica would be promoted automatically",
     .write = write_failover_possible},
    {"redoubt_failover_not_compared", "1 for what the failover's readiness does not cover",
     .write = write_uncompared},
    {"redoubt_failover_candidate", "The replica that would be promoted", .write = write_candidate},
    {"redoubt_failover_loss_bytes", "Writes that would be lost if the master died now",
     .write = write_bytes_at_risk},
    {"redoubt_sentinels_agree", "1 when all Sentinels agree on the master and its settings",
     .write = write_agreement},
    {"redoubt_sentinels_reachable", "Sentinels of the master that are up",
     .sentinels = group_sentinels_reachable},
    {"redoubt_sentinels_known", "Sentinels of the master", .sentinels = group_sentinels_known},
    {"redoubt_last_failover_timestamp_seconds", "When the master's latest failover started",
     .write = write_failover_start},
    {"redoubt_last_failover_step_seconds",
     "When each step of the master's latest failover happened, from its first one on",
     .write = write_failover_steps},
    {"redoubt_last_failover_outage_seconds",
     "How long the master's latest failover left clients without a master",
     .write = write_failover_outage},
    {"redoubt_kept_writes",
     "Writes that old masters accepted after a failover, kept until somebody decides",
     .write = write_kept_writes},
    {"redoubt_lost_write_bytes",
     "Writes that old masters accepted after a failover and that are gone, until somebody "
     "dismisses "
     "them",
     .write = write_lost_bytes},
};

static void each_master(struct metrics *w, const struct master_metric *metric)
{
	FOR_EACH_DEPLOYMENT(d, w->m)
		for (size_t i = 0; i < d->group_count; i++) {
			if (metric->sentinels)
				write_sentinel_count(w, d, d->groups[i], metric->sentinels);
			else
				metric->write(w, d, d->groups[i]);
		}
}

static void write_masters(struct metrics *w)
{
	for (size_t i = 0; i < sizeof(master_metrics) / sizeof(master_metrics[0]); i++) {
		metric_begin(w, master_metrics[i].name, "gauge", master_metrics[i].help);
		each_master(w, &master_metrics[i]);
	}
}

/* --- client endpoints ------------------------------------------------------------------------- */

/* Starts a series and returns true, unless e is only a target. */
static bool begin_endpoint_series(struct metrics *w, const struct client_endpoint *e)
{
	const struct deployment *d = model_deployment(w->m, e->deployment_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!d || e->spec.is_target)
		return false;
	metric_of_deployment(w, d);
	metric_label(w, "address", endpoint_format(&e->spec.addr, addr));
	return true;
}

static void write_endpoints(struct metrics *w)
{
	metric_begin(w, "redoubt_endpoint_ok", "gauge",
		     "1 when a client endpoint leads to its master, or to a node of its cluster");
	FOR_EACH_ENDPOINT(e, w->m)
		if (client_endpoint_health(e) != HEALTH_UNKNOWN && e->state != LEADS_UNCHECKED &&
		    begin_endpoint_series(w, e))
			metric_value(w, client_endpoint_health(e) == HEALTH_OK);
	metric_begin(w, "redoubt_endpoint_state", "gauge", "Where a client endpoint leads");
	FOR_EACH_ENDPOINT(e, w->m)
		if (begin_endpoint_series(w, e)) {
			metric_label(w, "state", endpoint_state_name(e->state));
			metric_value(w, 1);
		}
	metric_begin(w, "redoubt_endpoint_delay_seconds", "gauge",
		     "Time from the last promotion until all endpoints of the master led to it");
	FOR_EACH_ENDPOINT(e, w->m)
		if (group_endpoint_delay_ms(w->m, e->group_id) != FACT_UNKNOWN &&
		    begin_endpoint_series(w, e))
			metric_seconds(w,
				       (double)group_endpoint_delay_ms(w->m, e->group_id) / 1000.);
}

/* --- deployments ------------------------------------------------------------------------------ */

static void write_health(struct metrics *w)
{
	static const int status[] = {
	    [HEALTH_OK] = 0, [HEALTH_WARNING] = 1, [HEALTH_CRITICAL] = 2, [HEALTH_UNKNOWN] = 3};

	metric_begin(w, "redoubt_health", "gauge",
		     "0 ok, 1 warning, 2 critical, 3 unknown: as the exit status of --once");
	FOR_EACH_DEPLOYMENT(d, w->m) {
		struct verdict v;

		health_deployment(w->m, d, w->now_ms, &v);
		metric_of_deployment(w, d);
		metric_value(w, status[v.health]);
	}
}

static void write_uncovered_slots(struct metrics *w)
{
	metric_begin(w, "redoubt_cluster_slots_uncovered", "gauge",
		     "Slots of a cluster without an owner");
	FOR_EACH_DEPLOYMENT(d, w->m) {
		if (!d->cluster || !d->cluster->mapped)
			continue;
		metric_of_deployment(w, d);
		metric_value(w, (int64_t)(SLOT_COUNT - d->cluster->assigned));
	}
}

/* Counts the slots that have no owner, or whose master is down. FACT_UNKNOWN if there is no such
 * slot, but some master's state is unknown. */
static int64_t count_down_slots(const struct metrics *w, const struct deployment *d)
{
	size_t count = SLOT_COUNT - d->cluster->assigned;
	bool is_complete = true;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct availability s = group_writes_state(w->m, g, w->now_ms).service;

		if (s.state == AVAILABILITY_UNKNOWN)
			is_complete = false;
		else if (s.why == DENIED_DOWN)
			count += slot_count_of(d, g->master_id);
	}
	return count > 0 || is_complete ? (int64_t)count : FACT_UNKNOWN;
}

static void write_down_slots(struct metrics *w)
{
	metric_begin(w, "redoubt_cluster_slots_down", "gauge",
		     "Slots of a cluster that have no owner, or whose master is down");
	FOR_EACH_DEPLOYMENT(d, w->m) {
		int64_t count =
		    d->cluster && d->cluster->mapped ? count_down_slots(w, d) : FACT_UNKNOWN;

		if (count == FACT_UNKNOWN)
			continue;
		metric_of_deployment(w, d);
		metric_value(w, count);
	}
}

/* Sentinels whose names do not resolve have only their ids to tell them apart. */
static void put_subject(struct metrics *w, const struct alert_subject *s)
{
	const struct node *n = s->group_id == 0 ? model_node(w->m, s->node_id) : NULL;
	char text[NAME_BYTES];

	alert_subject_text(w->m, s, text, sizeof(text));
	metric_label(w, "subject",
		     n && !endpoint_is_set(&n->addr) && n->sentinel_id[0] ? n->sentinel_id : text);
}

struct alert_series {
	struct alert_subject subject;
	enum alert_kind kind;
	enum health health;
	const char *problem;
	const struct node *server; /* NULL: none, or its address is unknown */
	bool is_firing;
};

struct alert_listing {
	const struct model *m;
	struct alert_series *items;
	size_t count, cap;
};

static void collect_alert(void *owner, const struct active_alert *t)
{
	struct alert_listing *l = owner;
	const struct node *n = model_node(l->m, t->fault.node_id);

	if (!active_alert_is_real(t))
		return;
	*MEM_APPEND(l->items, l->count, l->cap) =
	    (struct alert_series){t->subject,
				  t->kind,
				  t->health,
				  t->fault.name,
				  n && endpoint_is_set(&n->addr) ? n : NULL,
				  !ack_covers(ack_of(l->m, t), t)};
}

static bool has_same_labels(const struct alert_series *a, const struct alert_series *b,
			    bool by_fault)
{
	return alert_same_subject(&a->subject, &b->subject) && a->kind == b->kind &&
	       (!by_fault || (a->server == b->server && strcmp(a->problem, b->problem) == 0));
}

/* Alerts with the same labels are one series, written at the first and most severe of them. */
static void write_alert(struct metrics *w, const struct alert_listing *l, size_t index,
			bool by_fault)
{
	const struct alert_series *s = &l->items[index];
	char addr[ENDPOINT_TEXT_BYTES];
	bool is_firing = false;

	for (size_t i = 0; i < l->count; i++) {
		if (!has_same_labels(s, &l->items[i], by_fault))
			continue;
		if (i < index)
			return;
		is_firing |= l->items[i].is_firing;
	}
	metric_of_deployment(w, model_deployment(w->m, s->subject.deployment_id));
	put_subject(w, &s->subject);
	metric_label(w, "id", alert_kind_name(s->kind));
	metric_label(w, "severity", health_name(s->health));
	if (by_fault)
		metric_label(w, "problem", s->problem);
	if (by_fault && s->server)
		metric_label(w, "server", endpoint_format(&s->server->addr, addr));
	metric_value(w, is_firing);
}

static void write_alerts(struct metrics *w)
{
	struct alert_listing l = {.m = w->m};

	FOR_EACH_DEPLOYMENT(d, w->m)
		active_alerts_each(w->m, d, w->now_ms, collect_alert, &l);
	metric_begin(w, "redoubt_alert", "gauge",
		     "1 for each thing that is wrong, 0 once somebody has acknowledged it");
	for (size_t i = 0; i < l.count; i++)
		write_alert(w, &l, i, false);
	metric_begin(w, "redoubt_problem", "gauge", "Alerts by problem and server");
	for (size_t i = 0; i < l.count; i++)
		write_alert(w, &l, i, true);
	free(l.items);
}

static void write_muted_name(void *owner, const char *name)
{
	struct metrics *w = owner;

	FOR_EACH_DEPLOYMENT(d, w->m) {
		metric_of_deployment(w, d);
		metric_label(w, "problem", name);
		metric_value(w, 1);
	}
}

static void write_causes_of(struct metrics *w, const struct deployment *d)
{
	const struct format_ctx s = {.m = w->m, .now_ms = w->now_ms};
	const struct root_causes *all = root_causes_of(w->m, d);
	struct cause_text text;

	for (size_t i = 0; i < all->count; i++) {
		cause_describe(&s, &all->items[i], &text);
		metric_of_deployment(w, d);
		metric_label(w, "kind", root_kind_name(all->items[i].kind));
		metric_label(w, "subject", text.subject);
		metric_value(w, 1);
	}
}

static void write_causes(struct metrics *w)
{
	metric_begin(w, "redoubt_cause", "gauge", "1 for each cause of unreachable servers");
	FOR_EACH_DEPLOYMENT(d, w->m)
		write_causes_of(w, d);
}

static void write_findings(struct metrics *w, const char *muted)
{
	struct findings *found = mem_alloc(sizeof(*found));

	metric_begin(w, "redoubt_finding", "gauge",
		     "Findings of the doctor, with the number of affected nodes or groups");
	FOR_EACH_DEPLOYMENT(d, w->m) {
		doctor_examine(w->m, d, w->now_ms, muted, found);
		for (size_t i = 0; i < found->count; i++) {
			const struct finding *f = &found->items[i];

			metric_of_deployment(w, d);
			metric_label(w, "id", f->rule->id);
			metric_label(w, "severity", finding_severity_name(f->rule->severity));
			metric_value(w, (int64_t)f->more + 1);
		}
	}
	free(found);
}

void output_metrics(const struct model *m, int64_t now_ms, const char *muted, struct buf *out)
{
	struct metrics w = {.m = m, .now_ms = now_ms, .out = out};

	metrics_disambiguate(&w);
	write_health(&w);
	write_masters(&w);
	write_endpoints(&w);
	write_uncovered_slots(&w);
	write_down_slots(&w);
	write_alerts(&w);
	metric_begin(&w, "redoubt_muted", "gauge", "1 for each problem that `mute` names");
	fault_each_muted(m, write_muted_name, &w);
	write_causes(&w);
	write_findings(&w, muted);
	metrics_write_servers(&w);
	metrics_end(&w);
}
