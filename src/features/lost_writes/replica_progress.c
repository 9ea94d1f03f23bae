#include "features/lost_writes/replica_progress.h"

#define LAG_FRACTION 16
/* After a pause, a replica answers all queued requests before it reads from its master. Such replies
 * arrive together, and count as one. */
#define SEPARATE_MS    20
#define REPEATS_MIN    2
#define STEADY_REPORTS 10

struct replica_progress *replica_progress_of(struct progress *p, uint32_t node_id)
{
	for (size_t i = 0; i < p->count; i++)
		if (p->replicas[i].node_id == node_id)
			return &p->replicas[i];
	if (p->count == PROGRESS_REPLICAS_MAX)
		return NULL;
	p->replicas[p->count] = (struct replica_progress){.node_id = node_id};
	return &p->replicas[p->count++];
}

static bool lags(const struct progress *p, const struct replica_progress *r)
{
	return r->offset > 0 && p->master_offset - r->offset > p->backlog_bytes / LAG_FRACTION;
}

static void advance(struct replica_progress *r, int64_t offset, bool is_self_reported,
		    int64_t now_ms)
{
	r->advances = r->repeats == REPEATS_MIN || offset == 0
			  ? 0
			  : r->advances + (r->advances < STEADY_REPORTS);
	r->offset = offset;
	r->is_self_reported = is_self_reported;
	r->moved_ms = r->reported_ms = now_ms;
	r->lag_since_ms = r->promoted_ms = r->promoted_at = r->repeats = 0;
	r->is_cut_off = false;
}

void replica_progress_forget(struct replica_progress *r, int64_t now_ms)
{
	r->forgotten_ms = now_ms;
	advance(r, 0, false, 0);
}

void replica_progress_master_at(struct progress *p, int64_t offset, int64_t now_ms)
{
	if (offset > p->master_offset)
		p->master_offset = offset;
	if (now_ms > p->master_ms)
		p->master_ms = now_ms;
	for (struct replica_progress *r = p->replicas; r < p->replicas + p->count; r++)
		if (lags(p, r) && r->lag_since_ms == 0 &&
		    (r->forgotten_ms == 0 || now_ms - r->forgotten_ms >= p->ack_ms))
			r->lag_since_ms = now_ms > r->moved_ms ? now_ms : r->moved_ms;
}

void replica_progress_reported(const struct progress *p, struct replica_progress *r, int64_t offset,
			       int64_t now_ms)
{
	if (offset > r->offset)
		advance(r, offset, true, now_ms);
	if (offset < r->offset || now_ms - r->reported_ms < SEPARATE_MS)
		return;
	r->repeats += r->repeats < REPEATS_MIN;
	/* The previous report must not be from before a pause, when the master was idle. */
	r->is_cut_off |=
	    r->repeats == REPEATS_MIN && r->lag_since_ms != 0 &&
	    now_ms - r->lag_since_ms >= p->patience_ms &&
	    (r->reported_ms >= r->lag_since_ms || now_ms - r->reported_ms < 5 * SEPARATE_MS);
	r->reported_ms = now_ms;
}

void replica_progress_acknowledged(struct replica_progress *r, int64_t offset, int64_t now_ms)
{
	if (offset > r->offset)
		advance(r, offset, false, now_ms);
}

bool replica_progress_is_known(const struct replica_progress *r)
{
	return r->reported_ms != 0;
}

void replica_progress_promoted(struct replica_progress *r, int64_t now_ms)
{
	if (replica_progress_is_known(r) && r->promoted_ms == 0)
		r->promoted_ms = now_ms;
}

static bool is_silent(const struct progress *p, const struct replica_progress *r)
{
	return r->lag_since_ms != 0 && p->master_ms - r->lag_since_ms >= p->ack_ms;
}

struct replica_progress_summary replica_progress_summarize(const struct progress *p,
							   int64_t since_ms)
{
	struct replica_progress_summary sum = {.all_stopped = true};
	int64_t moved_ms = 0, stalled_ms = 0, cut_off_ms = 0;
	bool all_lag = true, has_repeats = false;

	for (const struct replica_progress *r = p->replicas; r < p->replicas + p->count; r++) {
		int64_t began_ms = r->promoted_ms != 0 ? r->promoted_ms : r->lag_since_ms;

		if (r->offset == 0 || (r->is_ineligible && r->promoted_ms == 0) ||
		    (began_ms != 0 && began_ms < since_ms))
			continue;
		if (sum.least_offset == 0 || r->offset < sum.least_offset)
			sum.least_offset = r->offset;
		if (r->promoted_at > 0)
			sum.promoted_at = r->promoted_at;
		sum.has_promoted |= r->promoted_ms != 0;
		if (r->promoted_ms != 0)
			continue;
		if (r->moved_ms >= moved_ms)
			moved_ms = r->moved_ms;
		if (r->repeats > 0 && r->lag_since_ms == 0)
			has_repeats = true;
		sum.all_stopped &= r->advances == STEADY_REPORTS && r->repeats == REPEATS_MIN;
		all_lag &= r->lag_since_ms != 0 &&
			   (r->is_self_reported || r->is_cut_off || is_silent(p, r));
		if (r->is_cut_off && r->lag_since_ms > cut_off_ms)
			cut_off_ms = r->lag_since_ms;
		if (!r->is_cut_off && !is_silent(p, r)) {
			sum.has_current = true;
			stalled_ms = r->lag_since_ms > stalled_ms ? r->lag_since_ms : stalled_ms;
		}
	}
	/* A replica that fell silent together with the cut-off of another has the same cause. */
	sum.all_cut_off = all_lag && cut_off_ms != 0 && stalled_ms <= cut_off_ms;
	sum.all_stopped &= moved_ms != 0;
	sum.all_silent = moved_ms != 0 && !sum.has_current && cut_off_ms == 0;
	sum.moved_ms = moved_ms;
	sum.idle_since_ms = has_repeats ? moved_ms : 0;
	return sum;
}
