#include "analysis/replication/stranger.h"

#include "analysis/health/liveness.h"
#include "analysis/state/server_state.h"
#include "model/replication/full_resync.h"

/* After this time the new master counts as intended. */
#define CAPTURE_SHOWN_MS 3600000
/* A lower bound on the replication bytes per change; the shortest RESP argument has 7 bytes. */
#define CHANGE_BYTES_MIN 4
/* An hour of pings, by the default repl-ping-replica-period. */
#define YOUNG_STREAM_BYTES 5040

/*
 * True if a replica that has never synced was a master in this process. One that starts from its AOF
 * reports two different offsets, and one that starts from its RDB file reports an offset above 0.
 * Neither serves a replica before it has synced.
 */
static bool was_master(const struct info_facts *f)
{
	if (f->slave_repl_offset != f->master_repl_offset)
		return false;
	return f->master_repl_offset == 0 || f->aof_enabled == 1 || f->sync_full > 0;
}

/* True if a server has received no data, and has passed it only to the replicas that it still has. */
static bool has_kept_to_itself(const struct info_facts *f)
{
	return f->master_link_down_s == -1 && f->replicated_bytes <= 0 &&
	       f->second_repl_offset <= 0 && f->sync_full >= 0 &&
	       f->sync_full + f->sync_partial_ok <= (int64_t)f->replica_count;
}

/* True if no target, no earlier session and no other replica ties `master` to n's group. */
static bool is_named_only_by(const struct model *m, const struct node *master, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (master->is_target || master->info_at_ms != 0 || master->copy.held.at_ms != 0)
		return false;
	FOR_EACH_MEMBER(other, m, g)
		if (other != n && other->upstream_id == master->id)
			return false;
	return true;
}

/* Recognises a REPLICAOF from before redoubt started, as long as the new master is down. */
static bool awaits_unknown_master(const struct model *m, const struct node *n,
				  const struct node *master)
{
	if (!has_kept_to_itself(&n->info) || !was_master(&n->info) || n->info.keys <= 0)
		return false;
	return node_says_replica(n) &&
	       model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION &&
	       is_named_only_by(m, master, n) && node_is_down(m, master);
}

enum stranger_effect stranger_effect_on(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct capture *c = &n->capture;
	const struct node *master = model_node(m, n->upstream_id);

	if (!master)
		return STRANGER_NONE;
	if (!c->said || now_ms - c->since_ms > CAPTURE_SHOWN_MS)
		return awaits_unknown_master(m, n, master) ? STRANGER_UNREACHED : STRANGER_NONE;
	if (c->verdict == VERDICT_LOST)
		return STRANGER_ERASED;
	bool is_syncing = !server_was_unlinked(n) || full_resync_is_transferring(&n->info);

	if (c->verdict == VERDICT_UNJUDGED && master->info_at_ms == 0 && !is_syncing)
		return STRANGER_UNREACHED;
	return STRANGER_UNCOMPARED;
}

/*
 * True if a replica counts more changes than replication can explain, so it accepted writes as a
 * master. With AOF this proves nothing, because replayed commands count as changes too.
 */
static bool accepted_client_writes(const struct node *n)
{
	const struct info_facts *f = &n->info;

	return server_last_role(n) == ROLE_REPLICA && f->aof_enabled != 1 && f->read_only != 0 &&
	       f->keys == 0 && f->replicated_bytes != FACT_UNKNOWN &&
	       f->rdb_changes_since_last_save > f->replicated_bytes / CHANGE_BYTES_MIN;
}

const struct node *stranger_emptied_before(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	if (g->view_count > 0 || master == NULL || master->member != NULL || !node_answers(master))
		return NULL;
	if (master->info.keys != 0 || master->info.rdb_changes_since_last_save != 0 ||
	    master->info.master_repl_offset > YOUNG_STREAM_BYTES)
		return NULL;
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n) && n->capture.since_ms == 0 &&
		    node_said_since(n, n->role_ms) == 0 && accepted_client_writes(n))
			return n;
	return NULL;
}
