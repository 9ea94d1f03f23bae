/* Counts a server's restarts, replica reconnections and failed saves, for check_repeats.c. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/store.h"

/* A role that is seen this soon after the node's discovery does not count as a promotion. */
#define FIRST_POLL_MS 3000

void repeats_note_restart(struct model *m, struct node *n)
{
	const struct info_facts *last = &n->info;

	streak_add(&n->restarts, RESTARTS_GAP_MS, m->now_ms);
	if (status_failed(last->aof_last_write_status) ||
	    status_failed(last->rdb_last_bgsave_status))
		n->restart_cause = RESTART_DISK;
	else if (last->loading == 1)
		n->restart_cause = RESTART_LOADING;
	/* Keep RESTART_DISK within a series: the disk may have failed again after the last poll. */
	else if (n->restarts.count == 1 || n->restart_cause == RESTART_LOADING)
		n->restart_cause = RESTART_UNKNOWN;
}

/* Each restart of a replica ends its link, too. */
static bool has_restarted_member(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (streak_is_active(&n->restarts, RELINKS_GAP_MS, m->now_ms))
			return true;
	return false;
}

/* A redoubt that starts to read the stream causes a partial resync too. */
static bool has_new_reader(const struct node *n, const struct info_facts *f)
{
	int64_t readers =
	    (f->first_reader[0] && strcmp(f->first_reader, n->info.first_reader) != 0) +
	    (f->second_reader[0] && strcmp(f->second_reader, n->info.second_reader) != 0);

	return f->sync_partial_ok - n->info.sync_partial_ok <= readers;
}

/* Counts partial resyncs as reconnections, except after a promotion, when every replica resyncs. */
static void note_relinks(struct model *m, struct node *n, const struct info_facts *f)
{
	bool was_promoted = n->role_ms - n->joined_ms > FIRST_POLL_MS;
	bool has_resynced =
	    n->info.sync_partial_ok != FACT_UNKNOWN && f->sync_partial_ok > n->info.sync_partial_ok;
	bool flapped = link_is_flapping(&n->relinks, m->now_ms);
	char detail[80], took[UNITS_BYTES];

	if (f->role != ROLE_MASTER || (was_promoted && m->now_ms - n->role_ms < RELINKS_GAP_MS) ||
	    !has_resynced || has_new_reader(n, f) || has_restarted_member(m, n))
		return;
	streak_add(&n->relinks, RELINKS_GAP_MS, m->now_ms);
	if (flapped || !link_is_flapping(&n->relinks, m->now_ms))
		return;
	text_format(detail, sizeof(detail), "lost its replicas %lld times in %s",
		    (long long)n->relinks.count, units_age(m->now_ms - n->relinks.first_ms, took));
	model_node_event(m, EVENT_LINK_FLAPS, n, detail);
}

/*
 * rdb_saves counts each try as it begins (rdb.c:rdbSaveBackground); before 7.0 only tries that INFO
 * shows are counted.
 */
static void note_saves(struct model *m, struct node *n, const struct info_facts *f)
{
	const struct info_facts *last = &n->info;
	bool begins = !status_failed(last->rdb_last_bgsave_status);
	bool tried = f->rdb_bgsave_in_progress != 1 &&
		     (last->rdb_bgsave_in_progress == 1 || f->rdb_saves > last->rdb_saves);

	if (!status_failed(f->rdb_last_bgsave_status) || !(begins || tried))
		return;
	if (!streak_is_active(&n->failed_saves, SAVES_GAP_MS, m->now_ms))
		n->save_relapses = 0;
	streak_add(&n->failed_saves, SAVES_GAP_MS, m->now_ms);
	n->save_relapses += begins;
	if (n->restart_cause == RESTART_UNKNOWN)
		n->restart_cause = RESTART_DISK; /* may explain earlier restarts too */
	if (begins)
		model_node_event(m, EVENT_SAVE_FAILED, n, "could not save to disk");
}

void repeats_note(struct model *m, struct node *n, const struct info_facts *f)
{
	if (n->is_sentinel || n->info_at_ms == 0 || strcmp(n->info.run_id, f->run_id) != 0)
		return;
	note_relinks(m, n, f);
	note_saves(m, n, f);
}
