#include "model/phase.h"

#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "base/units.h"
#include "model/replication/full_resync.h"
#include "model/server_timing.h"
#include "model/store.h"
#include "model/restart/roll_goal.h"

#define SLOW_BYTES_PER_MS 20000 /* a slow rate of saving, loading or freeing small keys */
#define STALL_LEAST_MS    20000
#define ESTIMATE_MAX_S    86400

bool info_loads_files(const struct info_facts *f)
{
	return f->loading == 1 && f->sync_in_progress != 1;
}

int64_t node_data_time_ms(const struct node *n)
{
	return MAX(MAX(n->info.used_memory_bytes, 0) / SLOW_BYTES_PER_MS,
		   2000 * MIN(MAX(n->info.last_save_s, 0), ESTIMATE_MAX_S));
}

/* Returns how long n may be silent in a shutdown before it is overdue. */
static int64_t node_shutdown_time_ms(const struct node *n)
{
	return REPL_TIMEOUT_MS + node_data_time_ms(n);
}

bool info_shuts_down(const struct info_facts *f)
{
	return strcmp(f->paused_reason, "shutdown_in_progress") == 0;
}

static const struct node *responding_master(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	return master && node_answers(master) ? master : NULL;
}

/*
 * A replica blocks while it frees its keys (replication.c:readSyncBulkPayload). Its master lists it
 * as online once the whole snapshot is sent, which tells that from a hang during the transfer.
 */
static bool flushes_silently(const struct model *m, const struct node *n)
{
	const struct node *master = responding_master(m, n);
	bool is_listed_online =
	    master && n->lag_at_ms == master->info_at_ms && !n->sync.listed_busy;
	bool has_old_keys = n->info.keys > 0 && n->info.loading_percent <= 0;

	return n->info.master_link_up == 0 && has_old_keys && n->phase.advanced_ms != 0 &&
	       is_listed_online && m->now_ms - n->info_at_ms < node_data_time_ms(n);
}

/* A replica does not announce its shutdown save, so assume one only during a rolling restart. */
static bool saves_for_roll(const struct model *m, const struct node *n)
{
	const struct roll_goal *roll = model_deployment(m, n->deployment_id)->roll;
	const struct roll_mark *mark =
	    roll && roll->over_wall_ms == 0 ? roll_mark_of(roll, n) : NULL;

	return mark && !mark->skipped && strcmp(mark->run_before, n->run_id) == 0 &&
	       n->info.role == ROLE_REPLICA && m->now_ms - n->info_at_ms < node_data_time_ms(n);
}

static enum server_phase silent_phase(const struct model *m, const struct node *n)
{
	if (flushes_silently(m, n))
		return SERVER_FLUSHING;
	/* A load serves requests after each 2 MB of its file, which can take seconds (rdb.c:rdbLoadProgressCallback). */
	if (n->info.loading == 1 &&
	    !(n->said_down && node_is_master_of(m, n, model_group(m, n->group_id)) &&
	      !node_is_former_master(n)) &&
	    m->now_ms - n->phase.advanced_ms < STALL_LEAST_MS)
		return SERVER_LOADING;
	return info_shuts_down(&n->info) || saves_for_roll(m, n) ? SERVER_SHUTTING_DOWN
								 : SERVER_SILENT;
}

enum server_phase node_phase(const struct model *m, const struct node *n)
{
	if (node_is_unresponsive(n))
		return node_hangs(n) ? silent_phase(m, n) : SERVER_SILENT;
	if (!n || !node_answers(n))
		return SERVER_UNKNOWN;
	if (info_shuts_down(&n->info))
		return SERVER_SHUTTING_DOWN;
	if (n->info.loading == 1)
		return SERVER_LOADING;
	if (n->info.role == ROLE_REPLICA && n->info.master_link_up != 1)
		return full_resync_is_running(m, n) ? SERVER_RECEIVING : SERVER_CONNECTING;
	return n->denials.paused_ms != 0 ? SERVER_PAUSED : SERVER_SERVING;
}

/* --- progress --------------------------------------------------------------------------------- */

/* `gained` is the part of `done` that took span_ms. Less than 1 % gives no useful estimate. */
static void estimate(struct phase_progress *p, int64_t done, int64_t total, int64_t gained,
		     double span_ms)
{
	double left_ms =
	    gained > total / 100 ? span_ms * (double)(total - done) / (double)gained : 0;

	p->percent = done < total ? (int)(100 * (double)done / (double)total) : 100;
	if (left_ms >= 1000 && left_ms < ESTIMATE_MAX_S * 1000.)
		p->left_ms = (int64_t)left_ms;
}

/* Until a snapshot has a size, its master counts the keys that it has saved or sent. */
static void measure_snapshot(const struct model *m, const struct node *n, struct phase_progress *p)
{
	const struct node *master = responding_master(m, n);

	if (!master || !n->sync.listed_busy)
		return;
	const struct info_facts *f = &master->info;

	if (f->rdb_bgsave_in_progress != 0 && f->save_keys_total > 0 && f->save_keys_processed >= 0)
		estimate(p, f->save_keys_processed, f->save_keys_total, f->save_keys_processed,
			 (double)f->save_s * 1000);
}

static void measure_transfer(const struct model *m, const struct node *n, struct phase_progress *p)
{
	const struct info_facts *f = &n->info;

	/* The master replies to PSYNC when this replica's snapshot begins. An earlier save is unrelated. */
	if (f->sync_in_progress != 1)
		return;
	if (f->sync_total_bytes > 0 && f->sync_read_bytes >= 0)
		estimate(p, f->sync_read_bytes, f->sync_total_bytes,
			 f->sync_read_bytes - n->phase.first_bytes,
			 (double)(n->info_at_ms - n->phase.first_ms));
	else
		measure_snapshot(m, n, p);
}

bool node_load_is_unproven(const struct node *n)
{
	return n->info.loading == 1 && n->phase.advanced_ms <= n->phase.first_ms;
}

static void measure_load(const struct node *n, struct phase_progress *p)
{
	const struct info_facts *f = &n->info;

	/* Without a size, the server divides by its master's memory, which is several times larger. */
	if (f->loading_total_bytes == 0)
		return;
	if (f->loading_percent >= 0)
		p->percent = (int)(units_percent(f->loading_percent, 100) + .5);
	/* The estimate comes from the average rate, so a stalled load has one too. */
	if (node_load_is_unproven(n))
		return;
	/* The server reports 1 s until it has an estimate, and years until it has read something. */
	if (p->percent != 0 && f->loading_eta_s > 1 && f->loading_eta_s < ESTIMATE_MAX_S)
		p->left_ms = f->loading_eta_s * 1000;
}

/*
 * Returns for how long the servers say that n's resync has not advanced, so that one poll shows a
 * stall; or 0. Before the first byte, only a snapshot without a saved key has such an age.
 */
static int64_t reported_idle_s(const struct model *m, const struct node *n)
{
	const struct node *master = responding_master(m, n);

	if (n->info.sync_read_bytes > 0)
		return MAX(n->info.sync_last_io_s, 0);
	if (!master || !n->sync.listed_busy || master->info.rdb_bgsave_in_progress != 1 ||
	    master->info.save_keys_processed != 0)
		return 0;
	return MAX(master->info.save_s, 0);
}

struct phase_progress node_phase_progress(const struct model *m, const struct node *n)
{
	struct phase_progress p = {.percent = -1, .left_ms = FACT_UNKNOWN};
	enum server_phase phase = node_phase(m, n);
	int64_t idle_ms = n->phase.advanced_ms != 0 ? n->info_at_ms - n->phase.advanced_ms : 0;
	int64_t patience_ms = STALL_LEAST_MS;

	if (phase == SERVER_LOADING) {
		measure_load(n, &p);
		if (node_hangs(n))
			idle_ms = m->now_ms - n->phase.advanced_ms;
	} else if (phase == SERVER_RECEIVING) {
		measure_transfer(m, n, &p);
		idle_ms = MAX(idle_ms, MIN(reported_idle_s(m, n), ESTIMATE_MAX_S) * 1000);
		if (n->info.sync_read_bytes <= 0)
			patience_ms = REPL_TIMEOUT_MS;
	} else if (phase == SERVER_FLUSHING) {
		idle_ms = m->now_ms - n->info_at_ms;
		patience_ms = node_data_time_ms(n);
	} else if (phase == SERVER_SHUTTING_DOWN) {
		idle_ms = m->now_ms - n->info_at_ms;
		patience_ms = node_shutdown_time_ms(n);
	}
	p.patience_left_ms = patience_ms - idle_ms;
	if (idle_ms >= patience_ms) {
		p.left_ms = FACT_UNKNOWN;
		p.stalled_ms = idle_ms;
	}
	return p;
}

char *node_phase_text(const struct model *m, const struct node *n,
		      char out[static PHASE_TEXT_BYTES])
{
	struct phase_progress p = node_phase_progress(m, n);
	const char *gap = p.percent > 0 ? ", " : "";
	char time[UNITS_BYTES];

	out[0] = '\0';
	if (p.percent > 0)
		text_format(out, PHASE_TEXT_BYTES, "%d %%", p.percent);
	if (p.stalled_ms != 0)
		text_append(out, PHASE_TEXT_BYTES, "%sstalled for %s", gap,
			    units_age(p.stalled_ms, time));
	else if (node_hangs(n) && node_phase(m, n) == SERVER_LOADING)
		text_append(out, PHASE_TEXT_BYTES, "%sno reply for %s", gap,
			    units_age(m->now_ms - n->info_at_ms, time));
	else if (p.left_ms != FACT_UNKNOWN)
		text_append(out, PHASE_TEXT_BYTES, "%s%s left", gap, units_age(p.left_ms, time));
	return out;
}

bool node_loads_silently(const struct model *m, const struct node *n)
{
	return node_hangs(n) &&
	       (silent_phase(m, n) == SERVER_FLUSHING || silent_phase(m, n) == SERVER_LOADING);
}

bool node_is_busy(const struct model *m, const struct node *n)
{
	enum server_phase phase = node_phase(m, n);

	return (phase == SERVER_LOADING || phase == SERVER_FLUSHING ||
		phase == SERVER_SHUTTING_DOWN ||
		(phase == SERVER_RECEIVING && full_resync_failures(n) == 0)) &&
	       node_phase_progress(m, n).stalled_ms == 0;
}

int64_t node_free_since(const struct model *m, const struct node *n, int64_t since_ms)
{
	return node_is_busy(m, n) ? m->now_ms : MAX(since_ms, n ? n->phase.ended_ms : 0);
}

int64_t group_free_since(const struct model *m, const struct group *g, int64_t since_ms)
{
	for (size_t i = 0; g && i < g->member_count; i++)
		since_ms = node_free_since(m, model_node(m, g->member_ids[i]), since_ms);
	return since_ms;
}

/* --- remembering ------------------------------------------------------------------------------ */

/* Before 6.2 a save has no counter, so it counts as advancing. */
static int64_t keys_saved_for(const struct model *m, const struct node *n)
{
	const struct node *master = responding_master(m, n);

	if (!master || n->info.sync_read_bytes > 0 || n->info.loading == 1)
		return 0;
	return MAX(master->info.save_keys_processed != FACT_UNKNOWN
		       ? master->info.save_keys_processed
		       : master->info.save_s,
		   0);
}

void phase_observe(struct model *m, struct node *n, const struct info_facts *f)
{
	const struct info_facts *before = &n->info;
	struct phase_record *r = &n->phase;

	/* Peers can neither use nor reconfigure a restarted server until it has loaded its files. */
	if (info_loads_files(f) || info_loads_files(before))
		n->returned_ms = m->now_ms;
	r->was_shut_down =
	    info_loads_files(f) &&
	    (strcmp(f->run_id, before->run_id) == 0 ? r->was_shut_down : info_shuts_down(before));
	if (f->loading != 1 && (f->master_link_up != 0 || (!full_resync_is_transferring(f) &&
							   !full_resync_is_running(m, n)))) {
		if (r->advanced_ms != 0)
			*r = (struct phase_record){.ended_ms = m->now_ms};
		return;
	}
	bool is_first = r->advanced_ms == 0;

	if (is_first || f->sync_read_bytes != before->sync_read_bytes ||
	    f->loading != before->loading || f->loading_percent > before->loading_percent ||
	    f->keys != before->keys || keys_saved_for(m, n) != r->keys_saved)
		r->advanced_ms = m->now_ms;
	r->keys_saved = keys_saved_for(m, n);
	if (is_first || (f->loading != 1 && (before->sync_read_bytes <= 0 ||
					     f->sync_read_bytes < before->sync_read_bytes))) {
		r->first_bytes = MAX(f->sync_read_bytes, 0);
		r->first_ms = m->now_ms;
	}
}
