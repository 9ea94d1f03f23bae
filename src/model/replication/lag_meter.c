#include "model/replication/lag_meter.h"

#include <string.h>

#include "model/series.h"
#include "model/store.h"

#define FIRST_PERIOD_MS     1000   /* assumed until the master was polled twice */
#define SAMPLE_VALID_MS     2000   /* minimum; a long poll interval extends it */
#define EXTRAPOLATED_MAX_MS 600000 /* before the oldest mark, the write rate is a guess */
#define STUCK_MS            1500   /* two polls in which a lag has hardly shrunk */

/* Estimates when the master was at `offset`, by linear interpolation between two marks. */
static double time_at(const struct offset_mark *a, const struct offset_mark *b, int64_t offset)
{
	if (b->offset == a->offset)
		return (double)b->at_ms;
	return (double)a->at_ms + (double)(offset - a->offset) * (double)(b->at_ms - a->at_ms) /
				      (double)(b->offset - a->offset);
}

static void drop_mark(struct lag_meter *s, size_t index)
{
	s->mark_count--;
	memmove(&s->marks[index], &s->marks[index + 1],
		(s->mark_count - index) * sizeof(s->marks[0]));
}

/*
 * Returns the mark that is best interpolated from its neighbours, so marks at rate changes are
 * kept.
 */
static size_t least_useful_mark(const struct lag_meter *s, const struct offset_mark *next)
{
	size_t best = 1;
	double min_error = 0;

	for (size_t i = 1; i < s->mark_count; i++) {
		const struct offset_mark *mark = &s->marks[i];
		const struct offset_mark *after = i + 1 < s->mark_count ? mark + 1 : next;
		double error = time_at(mark - 1, after, mark->offset) - (double)mark->at_ms;

		if (after->offset == mark[-1].offset)
			return i;
		if (i == 1 || error * error < min_error) {
			min_error = error * error;
			best = i;
		}
	}
	return best;
}

/* Records the master's latest sample, once. Another master, or a restart, resets the meter. */
static void add_mark(struct lag_meter *s, const struct node *master)
{
	struct offset_mark mark = {master->info_at_ms, master->info.master_repl_offset};
	const struct offset_mark *last = s->mark_count ? &s->marks[s->mark_count - 1] : NULL;

	if (!last || s->master_id != master->id || mark.offset < last->offset)
		*s = (struct lag_meter){.master_id = master->id, .period_ms = FIRST_PERIOD_MS};
	else if (last->at_ms == mark.at_ms)
		s->mark_count--;
	else
		s->period_ms = mark.at_ms - last->at_ms;
	if (s->mark_count == LAG_MARKS)
		drop_mark(s, least_useful_mark(s, &mark));
	s->marks[s->mark_count++] = mark;
}

/*
 * The age of the oldest write that a replica at `offset` lacks. The time of a write before the first
 * mark is extrapolated. If that is implausible, or would raise a warning about a burst that is
 * draining, the result is the age of that mark.
 */
static int64_t delay_ms(const struct lag_meter *s, int64_t offset)
{
	const struct offset_mark *first = s->marks, *last = &s->marks[s->mark_count - 1];
	int64_t proven_ms = last->at_ms - first->at_ms;
	bool is_stuck = proven_ms >= STUCK_MS && last->offset - offset >= s->bytes - s->bytes / 10;
	double guess_ms;

	if (offset >= last->offset)
		return 0;
	if (first == last)
		return FACT_UNKNOWN;
	if (offset >= first->offset)
		return last->at_ms - (int64_t)time_at(first, first + 1, offset);
	guess_ms = (double)last->at_ms - time_at(first, last, offset);
	if (first->offset == last->offset || guess_ms > (double)(proven_ms + EXTRAPOLATED_MAX_MS) ||
	    (guess_ms >= LAG_WARNING_MS && proven_ms < LAG_WARNING_MS && !is_stuck))
		return proven_ms;
	return (int64_t)guess_ms;
}

int64_t lag_meter_passed_ms(const struct lag_meter *s, int64_t offset)
{
	for (size_t i = 1; i < s->mark_count; i++)
		if (s->marks[i - 1].offset <= offset && offset < s->marks[i].offset)
			return (int64_t)time_at(&s->marks[i - 1], &s->marks[i], offset);
	return 0;
}

enum delay_bound lag_meter_bound(const struct lag_meter *s)
{
	const struct offset_mark *first = s->marks, *last = &s->marks[s->mark_count - 1];

	if (last->offset - s->bytes >= first->offset)
		return s->sampled_ms != 0 ? DELAY_EXACT : DELAY_AT_MOST;
	return s->delay_ms > last->at_ms - first->at_ms ? DELAY_ABOUT : DELAY_AT_LEAST;
}

/* `bytes` is the lag at the time of the master's latest sample. */
static void record(struct node *n, const struct node *master, int64_t bytes, int64_t now_ms)
{
	struct lag_meter *s = &n->lag_meter;
	int64_t offset = master->info.master_repl_offset - bytes;

	while (s->mark_count > 1 && s->marks[1].offset <= offset)
		drop_mark(s, 0);
	s->known = true;
	s->delay_ms = delay_ms(s, offset);
	s->bytes = bytes;
	history_add(&n->lag_bytes, now_ms, bytes);
	series_add(n, SERIES_LAG, (double)bytes, now_ms);
	if (s->delay_ms != FACT_UNKNOWN)
		series_add(n, SERIES_DELAY, (double)s->delay_ms / 1000, now_ms);
}

int64_t lag_meter_listed_bytes(int64_t master_offset, int64_t listed_offset)
{
	if (master_offset == FACT_UNKNOWN || listed_offset == FACT_UNKNOWN)
		return FACT_UNKNOWN;
	if (listed_offset >= master_offset)
		return 0;
	/* Each new connection is listed with offset 0, whatever data the replica has. */
	return listed_offset == 0 ? FACT_UNKNOWN : master_offset - listed_offset;
}

bool lag_meter_was_online(const struct node *n)
{
	return n->lag_at_ms != 0 &&
	       (n->lag_now_bytes != FACT_UNKNOWN || n->lag_now_s != FACT_UNKNOWN);
}

static int64_t unacknowledged_bytes(const struct node *n, const struct node *master)
{
	return n->lag_at_ms == master->info_at_ms ? n->lag_now_bytes : FACT_UNKNOWN;
}

static bool has_comparable_offset(const struct node *n, const struct node *master)
{
	return n->info_at_ms != 0 && n->info.role == ROLE_REPLICA &&
	       n->info.slave_repl_offset >= 0 && n->info.sync_in_progress != 1 &&
	       n->info.replid[0] && strcmp(n->info.replid, master->info.replid) == 0;
}

/* The difference between the two offsets, corrected for the time between their samples. */
static double corrected_bytes(const struct node *n, const struct node *master)
{
	double bytes = (double)(master->info.master_repl_offset - n->info.slave_repl_offset);
	double per_ms = master->repl_rate_bytes_s > 0 ? master->repl_rate_bytes_s / 1000 : 0;
	double skew_ms = (double)(n->info_at_ms - master->info_at_ms);

	if (bytes <= 0)
		return 0;
	if (n->info.master_link_up == 0) /* a disconnected replica's offset does not move */
		return bytes;
	bytes += per_ms * skew_ms;
	/* Uneven writes explain a small difference, and more if the replica was sampled first. */
	return bytes < per_ms * (LAG_RESOLUTION_MS - (skew_ms < 0 ? skew_ms : 0)) ? 0 : bytes;
}

static void measure(struct node *n, const struct node *master, int64_t now_ms)
{
	int64_t max_bytes = unacknowledged_bytes(n, master);
	double bytes = corrected_bytes(n, master);

	if (max_bytes == FACT_UNKNOWN)
		max_bytes = master->info.master_repl_offset;
	n->lag_meter.sampled_ms = n->info_at_ms;
	record(n, master, bytes < (double)max_bytes ? (int64_t)bytes : max_bytes, now_ms);
}

/* Estimates the lag of a replica without a recent sample, from its highest known offset. */
static void estimate(struct node *n, const struct node *master, int64_t now_ms)
{
	int64_t bytes = unacknowledged_bytes(n, master);

	if (has_comparable_offset(n, master)) {
		int64_t own = master->info.master_repl_offset - n->info.slave_repl_offset;

		if (own >= 0 && (bytes == FACT_UNKNOWN || own < bytes))
			bytes = own;
	}
	n->lag_meter.sampled_ms = 0;
	n->lag_meter.known = false;
	if (bytes == FACT_UNKNOWN)
		history_add(&n->lag_bytes, now_ms, FACT_UNKNOWN);
	else
		record(n, master, bytes, now_ms);
}

static void master_sampled(const struct model *m, struct node *n, const struct node *master)
{
	int64_t valid_ms = m->late_after_ms > SAMPLE_VALID_MS ? m->late_after_ms : SAMPLE_VALID_MS;

	add_mark(&n->lag_meter, master);
	if (!node_answers(n) || !has_comparable_offset(n, master) ||
	    m->now_ms - n->info_at_ms > valid_ms)
		estimate(n, master, m->now_ms);
	else if (n->lag_meter.sampled_ms != n->info_at_ms)
		measure(n, master, m->now_ms);
}

/*
 * If the master's next sample will be closer in time than its last, the measurement waits for it.
 */
static void replica_sampled(const struct model *m, struct node *n, const struct node *master)
{
	add_mark(&n->lag_meter, master);
	if (!has_comparable_offset(n, master))
		n->lag_meter.known = false;
	else if (m->now_ms - master->info_at_ms <= n->lag_meter.period_ms / 2)
		measure(n, master, m->now_ms);
}

static bool reports_offset(const struct node *n)
{
	return n && node_answers(n) && n->info.master_repl_offset >= 0;
}

void lag_meter_update(struct model *m, struct node *n)
{
	const struct node *master = node_get(m, n->upstream_id);
	const struct group *g = model_group(m, n->group_id);

	if (master != n && reports_offset(master))
		replica_sampled(m, n, master);
	if (!g || !reports_offset(n) || (n->info.role != ROLE_MASTER && n->info.replica_count == 0))
		return;
	for (size_t i = 0; i < g->member_count; i++) {
		struct node *replica = node_get(m, g->member_ids[i]);

		if (replica && replica != n && model_node_resolve(m, replica->upstream_id) == n->id)
			master_sampled(m, replica, n);
	}
}
