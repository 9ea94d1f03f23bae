/* The placeholders of problem texts for replication, persistence and data loss. */
#include "analysis/health/details_private.h"

#include "analysis/drift/modules.h"
#include "analysis/drift/resync_check.h"
#include "analysis/failover/successor.h"
#include "analysis/lost_writes/advice.h"
#include "analysis/replication/data_loss.h"
#include "analysis/state/group_state.h"
#include "analysis/state/transition.h"
#include "base/units.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/full_resync.h"
#include "model/replication/lag_meter.h"
#include "model/replication/rdb_version.h"

static void missing_module(const struct detail *d)
{
	struct module_difference module;

	if (modules_find_missing(d->n, d->other, &module))
		WRITE(d, "%s", module.name);
}

/* Writes the node's name if it is up and has replica-priority 0. */
static void zero_priority_replica(const struct detail *d)
{
	if (node_answers(d->n) && !d->n->said_down && d->n->info.priority == 0)
		WRITE(d, "%s", NAME(d, d->n));
}

static void sync_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.text);
}

static void sync_advice(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault))
		WRITE(d, "%s", fault.advice);
}

/* Writes what must be fixed before a full resync, besides what the problem's advice names. */
static void login_fault(const struct detail *d)
{
	struct replication_fault fault;

	if (replication_fault_of(d->m, d->n, d->now_ms, &fault) && fault.cause == LINK_FAULT_LOGIN)
		WRITE(d, "likely cannot log in");
}

static void resync_repeats(const struct detail *d)
{
	if (full_resync_repeats(d->n))
		WRITE(d, "resyncs repeatedly");
}

static void before_resync(const struct detail *d)
{
	const struct node *master = d->other ? d->other : model_node(d->m, d->n->upstream_id);
	enum resync_obstacle advised = OBSTACLE_NONE;
	char remedy[RESYNC_REMEDY_BYTES];

	if (d->p->kind == PROBLEM_DATABASES_FEW)
		advised = OBSTACLE_DATABASES;
	else if (d->p->kind == PROBLEM_SKIPS_COMMANDS)
		advised = OBSTACLE_VERSION;
	resync_check(d->n, master, advised, remedy);
	WRITE(d, "%s", remedy);
}

static void databases_setting(const struct detail *d)
{
	WRITE(d, "%s", server_config_name(server_databases_setting(d->n)));
}

static void candidate_flaw(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.text);
}

static void candidate_harm(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.harm);
}

static void candidate_remedy(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	WRITE(d, "%s", s.remedy);
}

static void missing_keys(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.text);
}

static void missing_keys_remedy(const struct detail *d)
{
	struct successor s;

	if (successor_lacks_keys(d->m, d->g, d->n, &s))
		WRITE(d, "%s", s.remedy);
}

static void restart_cause(const struct detail *d)
{
	if (d->n->restart_cause == RESTART_LOADING)
		WRITE(d, "it ends while it loads its data");
	else if (d->n->restart_cause == RESTART_DISK)
		WRITE(d, "it cannot write to its disk");
}

static void failed_saves(const struct detail *d)
{
	const struct streak *s = &d->n->failed_saves;
	char took[UNITS_BYTES];

	if (s->count > 1 && streak_is_active(s, SAVES_GAP_MS, d->now_ms))
		WRITE(d, "%lld saves failed in %s", (long long)s->count,
		      units_age(s->last_ms - s->first_ms, took));
}

static void loss_text(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.text);
}

static void loss_summary(const struct detail *d)
{
	struct data_loss loss;

	if (data_loss_of(d->m, d->g, d->now_ms, &loss))
		WRITE(d, "%s", loss.summary);
}

/* A replica can be ahead of its master by heartbeats or expiry alone, which proves no loss. */
static void loss_claim(const struct detail *d)
{
	char text[SENTENCE_BYTES];
	bool is_proved = data_loss_verdict(d->m, d->g, text) == VERDICT_LOST;

	WRITE(d, "%s", is_proved ? "lost its data" : "may have lost data");
}

static void lost_data(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->g->master_id);
	char text[SENTENCE_BYTES];

	if ((master && master->info.keys == 0) ||
	    data_loss_verdict(d->m, d->g, text) == VERDICT_LOST)
		WRITE(d, "the data");
}

static void failing_phase(const struct detail *d)
{
	if (server_phase_keeps_failing(d->m, d->n))
		WRITE(d, "%s", full_resync_is_running(d->m, d->n) ? "resync" : "load");
}

static void kept_writes(const struct detail *d)
{
	const struct kept_writes *k = group_data_state(d->g).kept;

	if (k)
		lost_writes_text(&k->facts, k->old_master, d->out);
}

static void kept_advice(const struct detail *d)
{
	lost_writes_advice(d->s, d->g, d->out, d->size);
}

static void lag_bound(const struct detail *d)
{
	if (d->p->count == DELAY_AT_LEAST)
		WRITE(d, "at least");
	else if (d->p->count != DELAY_EXACT)
		WRITE(d, "%s", d->p->count == DELAY_ABOUT ? "about" : "up to");
}

static void version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->n, text));
}

static void other_version(const struct detail *d)
{
	char text[SERVER_TEXT_BYTES];

	WRITE(d, "%s", server_version_text(d->other, text));
}

const struct placeholder data_placeholders[] = {
    {"version", version, NODE},
    {"other version", other_version, OTHER},
    {"module", missing_module, NODE | OTHER},
    {"barred", zero_priority_replica, NODE},
    {"sync", sync_fault, NODE},
    {"sync advice", sync_advice, NODE},
    {"before resync", before_resync, NODE},
    {"databases setting", databases_setting, NODE},
    {"login fault", login_fault, NODE},
    {"resync repeats", resync_repeats, NODE},
    {"its flaw", candidate_flaw, NODE | GROUP},
    {"harm", candidate_harm, NODE | GROUP},
    {"its cure", candidate_remedy, NODE | GROUP},
    {"missing keys", missing_keys, NODE | GROUP},
    {"cure of that", missing_keys_remedy, NODE | GROUP},
    {"why it ends", restart_cause, NODE},
    {"failed saves", failed_saves, NODE},
    {"loss", loss_text, GROUP},
    {"lost", loss_summary, GROUP},
    {"lost its data", loss_claim, GROUP},
    {"lost data", lost_data, GROUP},
    {"failing phase", failing_phase, NODE},
    {"kept writes", kept_writes, GROUP},
    {"kept advice", kept_advice, GROUP},
    {"bound", lag_bound, 0},
    {NULL, NULL, 0},
};
