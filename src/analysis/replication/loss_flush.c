#include "analysis/replication/loss_flush.h"

#include "analysis/replication/loss_record.h"
#include "model/load/load.h"
#include "model/store.h"

/* The longest time between the end of an import and the deletion of its keys. */
#define IMPORT_CLEANUP_MS 30000
/* Minimum key count for reporting a flush. Smaller changes are normal. */
#define FLUSHED_KEYS 100
/* Without commandstats after this time, a drop counts as a flush. */
#define COMMANDSTATS_WAIT_MS 10000
/* Redis 8 counts a FLUSHALL only after it has freed the memory, which can take this long. */
#define FLUSH_COUNTED_MS 120000

int64_t loss_expired_or_evicted(const struct info_facts *f)
{
	return f->expired_keys == FACT_UNKNOWN || f->evicted_keys == FACT_UNKNOWN
		   ? FACT_UNKNOWN
		   : f->expired_keys + f->evicted_keys;
}

/* True if the same process lost 90 % of its keys, and expiry and eviction do not explain that. */
static bool was_flushed(const struct loss *l, const struct info_facts *f)
{
	int64_t decrease = l->keys - f->keys, gone = loss_expired_or_evicted(f);
	if (l->keys < FLUSHED_KEYS || f->keys > l->keys / 10)
		return false;
	if (gone == FACT_UNKNOWN || l->gone == FACT_UNKNOWN || gone < l->gone)
		return l->expiring < l->keys / 2;
	return gone - l->gone < decrease / 2;
}

static bool has_migrating_slot(const struct node *n)
{
	for (size_t i = 0; n->member != NULL && i < n->member->open_count; i++)
		if (!n->member->open[i].importing)
			return true;
	return false;
}

/* The target of a cancelled or failed atomic migration deletes the keys that it has received. */
static bool drops_imported_keys(const struct model *m, const struct node *n, int64_t drop_ms)
{
	const struct cluster *c = model_deployment(m, n->deployment_id)->cluster;
	for (size_t i = 0; c != NULL && i < c->migration_count; i++) {
		const struct slot_migration *move = &c->migrations[i];
		if (model_node_resolve(m, move->to) == n->id && move->range_count > 0 &&
		    n->member != NULL && !member_has_slot(n->member, move->ranges[0].first) &&
		    (move->over_ms == 0 || drop_ms - move->over_ms < IMPORT_CLEANUP_MS))
			return true;
	}
	return false;
}

/* Requests the commandstats that tell a flush from a queue that was drained key by key. */
static bool awaits_commandstats(const struct model *m, const struct loss *l, struct load *load)
{
	if (!load || load->commands_ms == 0 || load->commands_ms >= l->drop_ms ||
	    m->now_ms - l->drop_ms >= COMMANDSTATS_WAIT_MS)
		return false;
	load->commands_due = true;
	return true;
}

static bool was_drained(const struct loss *l, const struct load *load)
{
	return load && load->commands_ms >= l->drop_ms && load->flushed_ms < l->full_ms;
}

/* The alert of an earlier loss stays. */
static void report_flush(struct model *m, struct group *g, const struct node *master)
{
	enum loss_cause cause = g->loss.cause;
	int64_t since_ms = g->loss.since_ms;

	g->loss.keys = master->info.keys;
	loss_alert_begin(m, g, master, LOSS_DELETED, g->loss.drop_ms);
	if (since_ms != 0 && cause < LOSS_DELETED) {
		g->loss.cause = cause;
		g->loss.since_ms = since_ms;
	}
}

/*
 * In a cluster, waits for the next CLUSTER NODES, because the keys may have moved with their slots.
 */
void loss_check_key_drop(struct model *m, struct group *g, const struct node *master)
{
	struct loss *l = &g->loss;
	if ((l->drop_ms == 0 || was_drained(l, master->load)) && was_flushed(l, &master->info)) {
		l->drop_ms = m->now_ms;
		l->full_ms = l->at_ms;
		l->before = l->keys;
	}
	if (l->drop_ms == 0 || awaits_commandstats(m, l, master->load) ||
	    (master->member != NULL && master->member->self_ms <= l->drop_ms))
		return;
	if (was_drained(l, master->load) && m->now_ms - l->drop_ms < FLUSH_COUNTED_MS) {
		/* The interval doubles. */
		master->load->commands_due |=
		    m->now_ms - master->load->commands_ms > master->load->commands_ms - l->drop_ms;
		return;
	}
	if (!was_drained(l, master->load) && (int64_t)node_slot_count(master) >= l->drop_slots &&
	    !has_migrating_slot(master) && !drops_imported_keys(m, master, l->drop_ms))
		report_flush(m, g, master);
	l->drop_ms = 0;
}
