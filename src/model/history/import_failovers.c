/* A failover that was running when this session began: the one before saw its first half, and we the rest. */
#include <stdio.h>
#include <string.h>

#include "model/failover/failovers_store.h"
#include "model/history/history_import_private.h"

#define SAME_MS 10000 /* from its last word to the end of that session */

static int64_t last_word(const struct failover_record *f)
{
	int64_t last_ms = 0;

	for (int step = 0; step < STEP_COUNT; step++) {
		last_ms = f->step_ms[step] > last_ms ? f->step_ms[step] : last_ms;
		last_ms = f->step_last_ms[step] > last_ms ? f->step_last_ms[step] : last_ms;
	}
	return last_ms;
}

static void take_time(int64_t *at_ms, int64_t more_ms)
{
	if (*at_ms == 0)
		*at_ms = more_ms;
}

static void take_steps(struct failover_record *f, const struct failover_record *more)
{
	for (int step = 0; step < STEP_COUNT; step++) {
		if (f->step_ms[step] != 0 || more->step_ms[step] == 0)
			continue;
		f->step_ms[step] = more->step_ms[step];
		f->step_last_ms[step] = more->step_last_ms[step];
		f->step_sources[step] = more->step_sources[step];
	}
	take_time(&f->demoted_ms, more->demoted_ms);
}

static void take_members(const struct model *m, struct failover_record *f,
			 const struct failover_record *more)
{
	for (size_t i = 0; i < more->replica_count; i++) {
		struct failover_replica *r = failover_replica(m, f, more->replicas[i].node_id);

		if (!r)
			continue;
		take_time(&r->sent_ms, more->replicas[i].sent_ms);
		take_time(&r->done_ms, more->replicas[i].done_ms);
	}
	for (size_t i = 0; i < more->observer_count; i++) {
		const struct failover_observer *from = &more->observers[i];
		struct failover_observer *o = failover_observer(m, f, from->node_id);

		if (!o)
			continue;
		take_time(&o->sdown_ms, from->sdown_ms);
		take_time(&o->odown_ms, from->odown_ms);
		take_time(&o->voted_ms, from->voted_ms);
		take_time(&o->switched_ms, from->switched_ms);
	}
}

static void take_rest(const struct model *m, struct failover_record *f,
		      const struct failover_record *more)
{
	take_steps(f, more);
	take_members(m, f, more);
	if (!f->new_master[0]) {
		f->new_master_id = more->new_master_id;
		memcpy(f->new_master, more->new_master, sizeof(f->new_master));
	}
	if (!f->leader[0]) {
		f->leader_id = more->leader_id;
		memcpy(f->leader, more->leader, sizeof(f->leader));
	}
	if (more->last_seq > f->last_seq)
		f->last_seq = more->last_seq;
	if (f->over)
		return;
	f->phase = more->phase;
	f->phase_ms = more->phase_ms;
	f->over = more->over || f->step_ms[STEP_ENDED] != 0;
	f->over_ms = more->over ? more->over_ms : f->step_ms[STEP_ENDED];
	if (f->step_ms[STEP_ENDED] == 0)
		failover_set_abort(f, more->abort_cause);
}

/* One that begins after the other's end is another. */
static bool is_same(const struct failover_record *f, const struct failover_record *more)
{
	return more->group_id == f->group_id && more->cause != CAUSE_REDOUBT &&
	       (f->step_ms[STEP_ENDED] == 0 || more->step_ms[STEP_TRY] <= f->step_ms[STEP_ENDED]);
}

void import_drop_failover(struct model *m, size_t age)
{
	for (; age > 0; age--) {
		struct failover_record *f = failover_recent(m, age),
				       *newer = failover_recent(m, age - 1);
		struct failover_record swap = *f;

		*f = *newer;
		*newer = swap;
	}
	failover_drop_newest(m, failover_recent(m, 0));
}

void import_merge_failover(struct model *m, struct failover_record *f, uint32_t last_id,
			   int64_t until_ms)
{
	const struct failover_record *more;

	if (last_word(f) < until_ms - SAME_MS)
		return;
	if (f->over_ms == 0)
		f->over = false;
	for (size_t age = 0; (more = failover_recent(m, age)) && more->id > last_id;) {
		if (!is_same(f, more)) {
			age++;
			continue;
		}
		take_rest(m, f, more);
		import_drop_failover(m, age);
	}
}
