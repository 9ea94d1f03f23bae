/* Predicts the cost of a promotion: which replicas need a full resync, and how many writes are
 * lost. */
#include "analysis/failover/forecast_private.h"

#include <string.h>

#include "model/replication/rdb_version.h"
#include "analysis/health/liveness.h"
#include "analysis/state/server_state.h"

/* An estimated loss of more than a year of writes only means that the write rate is almost zero. */
#define LOSS_MAX_S 31536000.0

/* Predicts whether replica n can resync partially from the promoted candidate. That needs the same
 * replication id, and an offset within the candidate's backlog
 * (replication.c:masterTryPartialResync). */
enum resync forecast_resync(const struct model *m, const struct node *candidate,
			    const struct node *n)
{
	if (candidate == NULL || candidate == n)
		return RESYNC_UNKNOWN;
	const struct info_facts *c = &candidate->info, *f = &n->info;
	if (candidate->info_at_ms == 0 || n->info_at_ms == 0 || c->backlog_active == FACT_UNKNOWN ||
	    f->slave_repl_offset == FACT_UNKNOWN || c->slave_repl_offset == FACT_UNKNOWN)
		return RESYNC_UNKNOWN;
	/* A replica that is ahead of the candidate needs a full resync. Compare offsets only if
	 * both links are down; otherwise they differ just because of the poll times. */
	bool offsets_are_final = server_was_unlinked(candidate) && server_was_unlinked(n);
	if (c->backlog_active != 1 || strcmp(c->replid, f->replid) != 0 ||
	    (offsets_are_final && f->slave_repl_offset > c->slave_repl_offset))
		return RESYNC_FULL;
	if (c->backlog_first_byte_offset == FACT_UNKNOWN)
		return RESYNC_UNKNOWN;
	if (f->slave_repl_offset + 1 < c->backlog_first_byte_offset)
		return RESYNC_FULL;
	/* A replica that is down may return without its data, or after the backlog has moved on. */
	return node_is_running(m, n) ? RESYNC_PARTIAL : RESYNC_UNKNOWN;
}

void forecast_cost(const struct model *m, const struct group *g, struct forecast *out)
{
	const struct node *candidate = model_node(m, out->candidate_id);
	const struct node *master = model_node(m, g->master_id);
	double rate = master != NULL ? master->repl_rate_bytes_s : 0;
	for (size_t i = 0; candidate != NULL && i < out->count; i++) {
		struct forecast_replica *r = &out->replicas[i];
		const struct node *n = model_node(m, r->node_id);
		if (n == NULL || n == candidate)
			continue;
		r->resync = forecast_resync(m, candidate, n);
		r->cannot_load = !rdb_can_load(n, candidate);
		/* A replica also needs a full resync if both the forecast's offsets and INFO show
		 * it ahead of the candidate. */
		if (r->resync == RESYNC_PARTIAL && r->offset > out->replicas[0].offset &&
		    n->info.slave_repl_offset > candidate->info.slave_repl_offset)
			r->resync = RESYNC_FULL;
	}
	if (node_is_out_of_sight(master))
		out->loss_bytes = out->loss_ms = FACT_UNKNOWN;
	else if (out->loss_bytes == 0)
		out->loss_ms = 0;
	else if (out->loss_bytes != FACT_UNKNOWN && rate > 0 &&
		 (double)out->loss_bytes / rate < LOSS_MAX_S)
		out->loss_ms = (int64_t)((double)out->loss_bytes * 1000.0 / rate);
}

bool forecast_needs_force(const struct forecast_replica *r)
{
	return r->passed_over & ((unsigned)PASS_LINK_DOWN | PASS_NEVER_LINKED);
}

bool forecast_may_choose(const struct forecast *f, const struct forecast_replica *r)
{
	return r->passed_over == 0 && (!f->tie || (r->priority == f->replicas[0].priority &&
						   r->offset == f->replicas[0].offset));
}

static void count_stranded(const struct model *m, const struct group *g,
			   const struct node *promoted, bool with_old_master,
			   struct forecast_stranded *out)
{
	uint32_t old_id = model_node_resolve(m, g->master_id);
	FOR_EACH_MEMBER(n, m, g) {
		if (n == promoted || (n->id == old_id && !with_old_master) ||
		    rdb_can_load(n, promoted))
			continue;
		out->promoted = promoted;
		if (out->count++ == 0)
			out->first = n;
	}
}

void forecast_strands(const struct model *m, const struct group *g, const struct forecast *f,
		      uint32_t promoted_id, bool with_old_master, struct forecast_stranded *out)
{
	const struct node *promoted = model_node(m, promoted_id);
	*out = (struct forecast_stranded){0};
	if (promoted != NULL)
		count_stranded(m, g, promoted, with_old_master, out);
	for (size_t i = 0; promoted == NULL && i < f->count && out->count == 0; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		if (n != NULL && forecast_may_choose(f, &f->replicas[i]))
			count_stranded(m, g, n, with_old_master, out);
	}
}
