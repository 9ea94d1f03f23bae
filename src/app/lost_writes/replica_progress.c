#include "config.h"

#include "app/lost_writes/replica_progress.h"

#define LAG_FRACTION 16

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

static void stall(struct replica_progress *r, int64_t now_ms)
{
	if (r->stalled_ms == 0)
		r->stalled_ms = now_ms;
}

static void advance(struct replica_progress *r, int64_t offset, bool is_self_reported)
{
	r->offset = offset;
	r->is_self_reported = is_self_reported;
	r->lag_since_ms = r->stalled_ms = r->promoted_at = 0;
	r->is_promoted = false;
}

void replica_progress_master_at(struct progress *p, int64_t offset, int64_t now_ms)
{
	if (offset > p->master_offset)
		p->master_offset = offset;
	for (struct replica_progress *r = p->replicas; r < p->replicas + p->count; r++) {
		if (!lags(p, r))
			continue;
		if (r->lag_since_ms == 0)
			r->lag_since_ms = now_ms;
		if (now_ms - r->lag_since_ms >= (r->is_self_reported ? p->report_ms : p->ack_ms))
			stall(r, now_ms);
	}
}

void replica_progress_reported(const struct progress *p, struct replica_progress *r, int64_t offset,
			       int64_t now_ms)
{
	if (offset > r->offset)
		advance(r, offset, true);
	else if (offset == r->offset && lags(p, r))
		stall(r, now_ms);
}

void replica_progress_acknowledged(struct replica_progress *r, int64_t offset)
{
	if (offset > r->offset)
		advance(r, offset, false);
}

void replica_progress_promoted(struct replica_progress *r, int64_t now_ms)
{
	if (r->offset == 0 || r->is_promoted)
		return;
	r->is_promoted = true;
	r->stalled_ms = now_ms;
}

struct replica_progress_summary replica_progress_summarize(const struct progress *p,
							   int64_t since_ms)
{
	struct replica_progress_summary sum = {0};

	for (const struct replica_progress *r = p->replicas; r < p->replicas + p->count; r++) {
		if (r->offset == 0 || r->is_down ||
		    (r->stalled_ms != 0 && r->stalled_ms < since_ms))
			continue;
		if (sum.least_offset == 0 || r->offset < sum.least_offset)
			sum.least_offset = r->offset;
		if (r->promoted_at > 0)
			sum.promoted_at = r->promoted_at;
		sum.has_promoted |= r->is_promoted;
		sum.has_stalled |= r->stalled_ms != 0 && !r->is_promoted;
		sum.has_current |= r->stalled_ms == 0;
	}
	return sum;
}
