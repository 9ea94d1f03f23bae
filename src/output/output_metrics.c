/* A snapshot as Prometheus reads it. What redis_exporter has as well has its names and meaning, so that dashboards go on
 * working; what only redoubt knows begins with redoubt_. Each name is written once, with all that have a value: an absent
 * one is left out, never 0. */
#include "output/output_metrics.h"

#include <stdlib.h>

#include "analysis/alert/ack.h"
#include "base/mem.h"
#include "analysis/doctor/doctor.h"
#include "model/failover/failovers.h"
#include "analysis/failover/forecast.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/availability.h"
#include "analysis/health/health.h"
#include "model/lost_writes/lost_writes.h"
#include "output/metric_writer.h"
#include "output/output_endpoints.h"
#include "output/output_load.h"
#include "output/output_metrics_servers.h"
#include "analysis/sentinel/agreement_verdict.h"

/* --- masters: what only redoubt knows -------------------------------------------------------------- */

static void writes(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct availability s;

	availability_of_writes(w->m, g, w->now_ms, &s);
	if (s.state == AVAILABILITY_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, s.state != AVAILABILITY_REFUSED);
}

static void ready(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct readiness r;

	/* In a plain set nobody ever does. */
	if (d->kind == KIND_REPLICATION)
		return;
	readiness_of(w->m, g, w->now_ms, &r);
	if (r.verdict == READY_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, r.verdict != READY_NO && !r.by_hand);
}

static void candidate(struct metrics *w, const struct deployment *d, const struct group *g)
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

static void at_risk(struct metrics *w, const struct deployment *d, const struct group *g)
{
	struct forecast f;

	forecast_group(w->m, g, FORECAST_CRASH, w->now_ms, &f, NULL);
	if (!f.known || f.loss_bytes == FACT_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_value(w, f.loss_bytes);
}

static void agree(struct metrics *w, const struct deployment *d, const struct group *g)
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

/* So that a query can ask for the servers of one master. */
static void members(struct metrics *w, const struct deployment *d, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(w->m, g->member_ids[i]);
		char addr[ENDPOINT_TEXT_BYTES];

		if (!n || !endpoint_is_set(&n->addr))
			continue;
		metric_of_group(w, d, g);
		metric_label(w, "instance", endpoint_format(&n->addr, addr));
		metric_value(w, 1);
	}
}

static void sentinels(struct metrics *w, const struct deployment *d, const struct group *g,
		      size_t (*count)(const struct model *, const struct group *))
{
	if (g->view_count == 0)
		return;
	metric_of_group(w, d, g);
	metric_value(w, (int64_t)count(w->m, g));
}

/* The latest one that made a replica master. Of two Sentinels that tried at once the one that was not elected has a
 * record as well, and so has an attempt that failed: it counts only as long as there is nothing else. */
static const struct failover_record *latest_failover(const struct model *m, const struct group *g)
{
	const struct failover_record *attempt = NULL;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id != g->id)
			continue;
		if (f->step_ms[STEP_ROLE_MASTER] != 0)
			return f;
		if (!attempt)
			attempt = f;
	}
	return attempt;
}

static void last_begun(struct metrics *w, const struct deployment *d, const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);

	if (!f)
		return;
	metric_of_group(w, d, g);
	metric_value(w, f->wall_ms / 1000);
}

static void last_steps(struct metrics *w, const struct deployment *d, const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);

	for (int s = 0; f && s < STEP_COUNT; s++) {
		if (f->step_ms[s] == 0)
			continue;
		metric_of_group(w, d, g);
		metric_label(w, "step", failover_step_name((enum failover_step)s));
		metric_real(w, (double)(f->step_ms[s] - failover_begin_ms(f)) / 1000.0);
	}
}

static void last_outage(struct metrics *w, const struct deployment *d, const struct group *g)
{
	const struct failover_record *f = latest_failover(w->m, g);
	int64_t gap_ms = f ? failover_unwritable_ms(f) : FACT_UNKNOWN;

	if (gap_ms == FACT_UNKNOWN)
		return;
	metric_of_group(w, d, g);
	metric_real(w, (double)gap_ms / 1000.0);
}

static void count_lost_writes(struct metrics *w, const struct deployment *d, const struct group *g)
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

/* Until somebody has said that he knows; left out while it is not known how much. */
static void lost_bytes(struct metrics *w, const struct deployment *d, const struct group *g)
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
	void (*line)(struct metrics *, const struct deployment *, const struct group *);
	size_t (*sentinels)(const struct model *, const struct group *); /* instead of line */
} master_metrics[] = {
    {"redoubt_master_writable", "1 when clients can write to the master", .line = writes},
    {"redoubt_member", "1 for the master and each of its replicas", .line = members},
    {"redoubt_failover_possible", "1 when a replica would be promoted automatically",
     .line = ready},
    {"redoubt_failover_candidate", "The replica that would be promoted", .line = candidate},
    {"redoubt_failover_loss_bytes", "Writes that would be lost if the master died now",
     .line = at_risk},
    {"redoubt_sentinels_agree", "1 when all Sentinels agree on the master and its settings",
     .line = agree},
    {"redoubt_sentinels_reachable", "Sentinels of the master that are up",
     .sentinels = group_sentinels_reachable},
    {"redoubt_sentinels_known", "Sentinels of the master", .sentinels = group_sentinels_known},
    {"redoubt_last_failover_timestamp_seconds", "When the master's latest failover started",
     .line = last_begun},
    {"redoubt_last_failover_step_seconds",
     "When each step of the master's latest failover happened, from its first one on",
     .line = last_steps},
    {"redoubt_last_failover_outage_seconds",
     "How long the master's latest failover left clients without a master", .line = last_outage},
    {"redoubt_kept_writes",
     "Writes that old masters accepted after a failover, kept until somebody decides",
     .line = count_lost_writes},
    {"redoubt_lost_write_bytes",
     "Writes that old masters accepted after a failover and that are gone, until somebody "
     "dismisses "
     "them",
     .line = lost_bytes},
};

static void each_master(struct metrics *w, const struct master_metric *metric)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(w->m, &cursor)))
		for (size_t i = 0; i < d->group_count; i++) {
			if (metric->sentinels)
				sentinels(w, d, d->groups[i], metric->sentinels);
			else
				metric->line(w, d, d->groups[i]);
		}
}

static void masters(struct metrics *w)
{
	for (size_t i = 0; i < sizeof(master_metrics) / sizeof(master_metrics[0]); i++) {
		metric_begin(w, master_metrics[i].name, "gauge", master_metrics[i].help);
		each_master(w, &master_metrics[i]);
	}
}

/* --- deployments --------------------------------------------------------------------------------- */

static void health(struct metrics *w)
{
	static const int status[] = {
	    [HEALTH_OK] = 0, [HEALTH_WARNING] = 1, [HEALTH_CRITICAL] = 2, [HEALTH_UNKNOWN] = 3};
	const struct deployment *d;
	size_t cursor = 0;

	metric_begin(w, "redoubt_health", "gauge",
		     "0 ok, 1 warning, 2 critical, 3 unknown: as the exit status of --once");
	while ((d = model_next_deployment(w->m, &cursor))) {
		struct verdict v;

		health_deployment(w->m, d, w->now_ms, &v);
		metric_of_deployment(w, d);
		metric_value(w, status[v.health]);
	}
}

static void slots(struct metrics *w)
{
	const struct deployment *d;
	size_t cursor = 0;

	metric_begin(w, "redoubt_cluster_slots_uncovered", "gauge",
		     "Slots of a cluster without an owner");
	while ((d = model_next_deployment(w->m, &cursor))) {
		if (!d->cluster || !d->cluster->mapped)
			continue;
		metric_of_deployment(w, d);
		metric_value(w, (int64_t)(SLOT_COUNT - d->cluster->assigned));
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

static void alert(void *owner, const struct active_alert *t)
{
	struct metrics *w = owner;

	if (!active_alert_is_real(t))
		return;
	metric_of_deployment(w, model_deployment(w->m, t->of.deployment_id));
	put_subject(w, &t->of);
	metric_label(w, "id", alert_kind_name(t->kind));
	metric_label(w, "severity", health_name(t->health));
	metric_value(w, !ack_covers(ack_of(w->m, t), t));
}

static void alerts(struct metrics *w)
{
	const struct deployment *d;
	size_t cursor = 0;

	metric_begin(w, "redoubt_alert", "gauge",
		     "1 for each thing that is wrong, 0 once somebody has acknowledged it");
	while ((d = model_next_deployment(w->m, &cursor)))
		active_alerts_each(w->m, d, w->now_ms, alert, w);
}

static void doctor(struct metrics *w, const char *muted)
{
	struct findings *found = mem_alloc(sizeof(*found));
	const struct deployment *d;
	size_t cursor = 0;

	metric_begin(w, "redoubt_finding", "gauge",
		     "Findings of the doctor, with the number of affected nodes or groups");
	while ((d = model_next_deployment(w->m, &cursor))) {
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
	health(&w);
	masters(&w);
	output_metrics_endpoints(&w);
	slots(&w);
	alerts(&w);
	doctor(&w, muted);
	output_metrics_servers(&w);
	output_metrics_load(&w);
	metrics_end(&w);
}
