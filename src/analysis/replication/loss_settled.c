#include "analysis/replication/loss_settled.h"

#include "analysis/copies/copies.h"
#include "analysis/failover/latest_failover.h"
#include "model/lost_writes/lost_writes.h"

struct stream_position loss_branch(const struct loss_record *r)
{
	return (struct stream_position){.stream = r->lost.last_write.stream,
					.offset = r->fork.offset};
}

static bool is_same_branch(struct stream_position a, struct stream_position b)
{
	return a.stream != 0 && a.stream == b.stream && a.offset == b.offset;
}

static bool is_same_node(const struct model *m, uint32_t a, uint32_t b)
{
	return model_node_resolve(m, a) == model_node_resolve(m, b);
}

bool loss_predates_failover(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && g->loss.record.is_announced && g->comeback.left_id != 0 &&
	       master->role_ms > g->loss.record.at_ms;
}

static bool reports_writes(const struct kept_facts *f)
{
	if (f->state == LOST_WRITES_GROWING)
		return lost_writes_are_undecided(f);
	return f->state != LOST_WRITES_NONE;
}

/* True if the entry is about the promotion of the current master. */
static bool is_of_last_promotion(const struct model *m, const struct group *g,
				 const struct kept_writes *k)
{
	const struct failover_record *latest = failover_latest(m, g);
	uint32_t old_id = g->comeback.left_id;

	if (old_id != 0 && !is_same_node(m, k->facts.old_master_id, old_id))
		return false;
	if (!is_same_node(m, k->facts.new_master_id, g->master_id))
		return false;
	return k == lost_writes_latest_open(g, NULL) ||
	       (latest && k == lost_writes_of_failover(m, latest));
}

/* The loss of an automatic failover is critical, unless the store has all of it. */
static bool needs_loss_alert(const struct model *m, const struct group *g,
			     const struct kept_writes *k)
{
	const struct failover_record *latest = failover_latest(m, g);

	if (g->loss.record.verdict != VERDICT_LOST || k->facts.lost_bytes == 0)
		return false;
	if (g->loss.record.is_announced)
		return true;
	return latest && latest->cause == CAUSE_CRASH &&
	       !is_same_node(m, latest->old_master_id, k->facts.new_master_id);
}

const struct kept_writes *loss_captured(const struct model *m, const struct group *g)
{
	const struct loss_record *r = &g->loss.record;

	if (g->kept_count == 0 || r->is_restart || loss_predates_failover(m, g))
		return NULL;
	bool is_total = r->verdict == VERDICT_LOST && r->keys_after == 0 && r->fork.stream == 0;

	if (is_total)
		return NULL;
	for (size_t i = g->kept_count; i-- > 0;) {
		const struct kept_writes *k = &g->kept[i];
		bool is_about_record =
		    is_same_branch(k->branch, loss_branch(r)) || is_of_last_promotion(m, g, k);

		if (is_about_record && reports_writes(&k->facts) && !needs_loss_alert(m, g, k))
			return k;
	}
	return NULL;
}

void loss_mark_captured(const struct model *m, struct group *g)
{
	const struct kept_writes *k = loss_captured(m, g);

	if (k && g->loss.record.verdict >= VERDICT_NOT_KNOWN)
		g->kept[k - g->kept].branch = loss_branch(&g->loss.record);
}

bool loss_is_settled(const struct group *g, const struct data_set *old, const struct data_set *kept)
{
	const struct stream_position *fork = copy_fork(kept, old);

	if (!fork)
		return false;
	struct stream_position branch = {.stream = old->last_write.stream, .offset = fork->offset};

	/* A further copy may still add to the latest record. */
	if (is_same_branch(branch, loss_branch(&g->loss.record)))
		return false;
	for (size_t i = 0; i < g->kept_count; i++)
		if (is_same_branch(branch, g->kept[i].branch) && reports_writes(&g->kept[i].facts))
			return true;
	return is_same_branch(branch, g->loss.acknowledged);
}
