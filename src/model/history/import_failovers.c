/* Merges the records of a failover that began in the previous session and continued in this one. */
#include <string.h>

#include "model/failover/failovers_store.h"
#include "model/history/history_import_private.h"

/* Maximum time from the failover's last step to the end of the previous session. */
#define MERGE_WINDOW_MS 10000

static int64_t last_step_ms(const struct failover_record *f)
{
	int64_t last_ms = 0;

	for (int step = 0; step < STEP_COUNT; step++) {
		last_ms = f->step_ms[step] > last_ms ? f->step_ms[step] : last_ms;
		last_ms = f->step_last_ms[step] > last_ms ? f->step_last_ms[step] : last_ms;
	}
	return last_ms;
}

static void merge_time(int64_t *at_ms, int64_t later_ms)
{
	if (*at_ms == 0)
		*at_ms = later_ms;
}

static void merge_steps(struct failover_record *f, const struct failover_record *later)
{
	for (int step = 0; step < STEP_COUNT; step++) {
		if (f->step_ms[step] != 0 || later->step_ms[step] == 0)
			continue;
		f->step_ms[step] = later->step_ms[step];
		f->step_last_ms[step] = later->step_last_ms[step];
		f->step_sources[step] = later->step_sources[step];
	}
	merge_time(&f->demoted_ms, later->demoted_ms);
}

static void merge_members(const struct model *m, struct failover_record *f,
			  const struct failover_record *later)
{
	for (size_t i = 0; i < later->replica_count; i++) {
		struct failover_replica *r = failover_replica(m, f, later->replicas[i].node_id);

		if (!r)
			continue;
		merge_time(&r->sent_ms, later->replicas[i].sent_ms);
		merge_time(&r->done_ms, later->replicas[i].done_ms);
	}
	for (size_t i = 0; i < later->observer_count; i++) {
		const struct failover_observer *from = &later->observers[i];
		struct failover_observer *o = failover_observer(m, f, from->node_id);

		if (!o)
			continue;
		merge_time(&o->sdown_ms, from->sdown_ms);
		merge_time(&o->odown_ms, from->odown_ms);
		merge_time(&o->voted_ms, from->voted_ms);
		merge_time(&o->switched_ms, from->switched_ms);
	}
}

static void merge_record(const struct model *m, struct failover_record *f,
			 const struct failover_record *later)
{
	merge_steps(f, later);
	merge_members(m, f, later);
	if (!f->new_master[0]) {
		f->new_master_id = later->new_master_id;
		memcpy(f->new_master, later->new_master, sizeof(f->new_master));
	}
	if (!f->leader[0]) {
		f->leader_id = later->leader_id;
		memcpy(f->leader, later->leader, sizeof(f->leader));
	}
	if (later->last_seq > f->last_seq)
		f->last_seq = later->last_seq;
	if (f->over)
		return;
	f->phase = later->phase;
	f->phase_ms = later->phase_ms;
	f->over = later->over || f->step_ms[STEP_ENDED] != 0;
	f->over_ms = later->over ? later->over_ms : f->step_ms[STEP_ENDED];
	if (f->step_ms[STEP_ENDED] == 0)
		failover_set_abort(f, later->abort_cause);
}

/* A failover that began after f ended, or that redoubt started, is a separate failover. */
static bool is_same(const struct failover_record *f, const struct failover_record *later)
{
	return later->group_id == f->group_id && later->cause != CAUSE_REDOUBT &&
	       (f->step_ms[STEP_ENDED] == 0 || later->step_ms[STEP_TRY] <= f->step_ms[STEP_ENDED]);
}

void import_merge_failover(struct model *m, struct failover_record *f, uint32_t last_id,
			   int64_t until_ms)
{
	const struct failover_record *later;

	if (last_step_ms(f) < until_ms - MERGE_WINDOW_MS)
		return;
	if (f->over_ms == 0)
		f->over = false;
	for (size_t age = 0; (later = failover_recent(m, age)) && later->id > last_id;) {
		if (!is_same(f, later)) {
			age++;
			continue;
		}
		merge_record(m, f, later);
		failover_drop(m, failover_recent(m, age));
	}
}
