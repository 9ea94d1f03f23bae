/*
 * Judges each restart, failover and resync, and records the verdict that data_loss.h presents.
 *
 * Missing bytes alone prove no loss, because they can be heartbeats, expiry or eviction. The
 * verdict is none if the master reaches the last write, and no later one can have gone unseen. It
 * is lost if:
 * - a poll in the missing part had more changes or keys, and more is missing than was in flight;
 * - a restarted master lacks the last write, and had unsaved changes;
 * - there is no common replication id, and keys without a TTL are missing, unless clients were
 *   reducing the count, the server loaded more keys than its last snapshot had, or the old master
 *   was a cluster node that had only loaded its file.
 *
 * It is unknown after a cutover to copied data, and for a change before the first poll. It is also
 * unknown if clients wrote just before a failover, if the master ran on out of redoubt's sight, or
 * if a busy master restarts from a snapshot that is newer than the last poll, unless a replica
 * outlasted the restart. Only the replaced process itself can end that doubt, by showing as a
 * replica how far its stream went. A later change without loss leaves unknown in place for an hour.
 *
 * If redoubt reaches only one cluster node, that master's restart is judged after
 * cluster-node-timeout, when a replacement would be known.
 */
#include <string.h>

#include "analysis/copies/copies.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/reach/edges.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/loss_flush.h"
#include "analysis/replication/loss_record.h"
#include "analysis/replication/loss_settled.h"
#include "analysis/replication/stranger.h"
#include "base/text.h"
#include "model/copies/change_counter.h"
#include "model/copies/copy_record.h"
#include "model/failover/failovers_store.h"
#include "model/hooks.h"
#include "model/lost_writes/lost_writes.h"
#include "model/server_timing.h"
#include "model/sentinel/unlisted.h"
#include "model/store.h"
#include "model/replication/second_master.h"
#include "analysis/state/server_state.h"
#include "model/contact.h"

/* Clients may delete this many keys unseen as they exit before a clean shutdown. */
#define LAST_DELETIONS 10
/* The commands that waited for a hung server show in a poll this soon after it has resumed. */
#define QUEUED_MS 2000
/* A smaller drop from peak memory does not suggest lost data: buffers and the backlog vary too. */
#define HINT_BYTES (16 << 20)
/* Allowance for several full resyncs of an empty data set, about 260 bytes each. */
#define EMPTY_RESYNCS_BYTES 4096
/* Maximum bytes per command in a replication stream of only pings and Sentinel hello messages. */
#define KEYLESS_COMMAND_BYTES 100
/*
 * Maximum size of a master's error reply to a failed login. The replica counts it as replicated
 * bytes.
 */
#define REFUSAL_BYTES_MAX 200

/* --- a new master process --------------------------------------------------------------------- */

static void record_failover(struct model *m, struct group *g, const struct data_set *old,
			    enum loss_verdict verdict)
{
	const struct failover_record *latest = failover_latest(m, g);

	loss_record_verdict(m, g, old, verdict, false);
	for (size_t age = 0; latest && age < model_failover_count(m); age++)
		if (failover_recent(m, age) == latest && latest->verdict != VERDICT_LOST &&
		    model_node_resolve(m, latest->new_master_id) == g->master_id)
			failover_recent(m, age)->verdict = verdict;
}

/*
 * Only replication ids and offsets show that lost data is back. A promoted replica may lack the writes
 * that were in flight, but a file may be of any age.
 */
static bool is_restored(const struct loss_record *r, const struct data_set *now, bool is_from_file)
{
	const struct stream_position *fork = copy_fork(now, &r->lost);

	if (r->verdict != VERDICT_LOST || !fork ||
	    (fork->stream == r->fork.stream && fork->offset <= r->fork.offset))
		return false;
	enum loss_verdict verdict = copy_verdict(&r->lost, now, (struct loss_evidence){0});

	return is_from_file ? verdict == VERDICT_NO_LOSS : verdict != VERDICT_LOST;
}

/* Returns true, and keeps the doubt, if the restored data may lack the last writes. */
static bool doubt_restored(struct model *m, struct loss *l, const struct loss_record *r,
			   const struct data_set *now)
{
	struct loss_evidence e = {.is_unseen = r->is_unseen};

	if (copy_verdict(&r->lost, now, e) == VERDICT_NO_LOSS)
		return false;
	l->doubt_ms = m->now_ms;
	return true;
}

/* True if the master has loaded other data, with as many keys as were lost. */
static bool is_backup_of(const struct loss *l, const struct loss_record *r,
			 const struct data_set *kept)
{
	return r->verdict == VERDICT_LOST && !kept->began_empty && !copy_fork(kept, &l->served) &&
	       l->keys < r->lost.keys && kept->keys >= r->lost.keys;
}

static bool is_older_backup(const struct loss *l, const struct data_set *kept)
{
	if (kept->began_empty || l->record.fork.stream != 0 || copy_fork(kept, &l->served))
		return false;
	return kept->keys > l->keys && kept->keys < l->record.lost.keys &&
	       copy_fork(kept, &l->record.lost);
}

static void clear_if_restored(struct model *m, struct group *g, const struct data_set *kept,
			      bool is_from_file)
{
	struct loss *l = &g->loss;

	if (is_restored(&l->earlier, kept, is_from_file)) {
		doubt_restored(m, l, &l->earlier, kept);
		l->record.more_keys += l->earlier.more_keys;
		l->record.more_bytes += l->earlier.more_bytes;
		l->earlier = (struct loss_record){0};
	} else if (is_restored(&l->record, kept, is_from_file)) {
		bool is_in_doubt = doubt_restored(m, l, &l->record, kept);

		if (!l->record.is_acknowledged && loss_return_to_earlier(l))
			return;
		loss_alert_end(m, g,
			       is_in_doubt ? "the lost data is back, except perhaps its last writes"
					   : "the lost data is back");
		l->record = l->earlier = (struct loss_record){0};
	} else if (is_backup_of(l, &l->record, kept) || is_backup_of(l, &l->earlier, kept)) {
		l->record.has_backup_loaded = true;
	} else if (l->record.verdict == VERDICT_LOST && is_older_backup(l, kept)) {
		l->record.keys_after = kept->keys; /* it has restored a part */
	}
}

/* A cluster master that lost its node id stays in its group; its promoted replica gets a new one. */
static void find_successor(struct model *m, struct group *g, const struct node *master)
{
	FOR_EACH_NODE(n, m, master->deployment_id) {
		struct group *next = group_get(m, n->group_id);

		if (!next || !node_says_master(n) || !n->member || n->member->slot_count == 0 ||
		    !copy_fork(&n->copy.held, &g->loss.record.lost))
			continue;
		clear_if_restored(m, g, &n->copy.held, false);
		if (!next->redundancy.is_known) /* the shard had at least this replica */
			next->redundancy = (struct redundancy){.is_known = true, .wanted = 1};
	}
}

/* True if a replica has outlasted the master's restart, and so shows what followed the snapshot. */
static bool has_witness(const struct model *m, const struct group *g)
{
	FOR_EACH_COPY(n, m, g)
		if (node_says_replica(n) && !node_may_have_started_since(n, g->loss.at_ms))
			return true;
	return false;
}

/* A clean shutdown saves deletions that no poll saw. A crash returns to the last snapshot, or AOF. */
static bool started_without_keys(const struct loss *l, const struct node *master, bool is_restart)
{
	int64_t keys = loss_initial_keys(master, is_restart),
		missing = l->served.keys - (l->expiring > 0 ? l->expiring : 0) - keys;

	if (missing <= 0 || (l->shrunk_ms != 0 && l->at_ms - l->shrunk_ms <= LOSS_RECENT_MS))
		return false;
	if (!is_restart || l->unsaved < 0)
		return true;
	return l->unsaved > 0 &&
	       (keys <= l->saved_keys ||
		(missing > LAST_DELETIONS && (l->saved_keys < 0 || master->info.aof_enabled == 1)));
}

/*
 * A restarted cluster node claims its former slots until it hears of its successor, which may still
 * be loading. If it has had neither a replica nor a write, its file may be the older one.
 */
static bool may_have_been_outdated(const struct loss *l, const struct node *old)
{
	return old && old->member && strcmp(old->info.run_id, l->run_id) == 0 &&
	       l->served.written_ms == 0 && old->info.sync_full == 0 &&
	       old->info.sync_partial_ok == 0;
}

/* The restart lost no write, so the replicas are ahead of the loaded file only by heartbeats and expiry. */
static void bound_last_writes(struct model *m, const struct group *g, const struct data_set *kept)
{
	const struct data_set *served = &g->loss.served;
	const struct stream_position *fork = copy_fork(kept, served), *seen = served->lineage;

	for (size_t i = 0; fork && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		struct data_set *set = n ? &n->copy.held : NULL;

		if (!set || set->last_write.stream != seen->stream ||
		    !data_set_reach(set, fork->stream))
			continue;
		int64_t unseen = set->last_write.offset - seen->offset;

		if (!copy_covers(kept, set) &&
		    (unseen <= 0 ||
		     (served->expiring > 0 && !loss_was_busy(served) && set->keys <= served->keys &&
		      !copy_record_exceeds_idle(unseen, 0))))
			set->last_write = *fork;
	}
}

/* True if the server was already running as a master when it joined the group. */
static bool has_joined_as_master(const struct loss *l, const struct node *master)
{
	bool is_newcomer = master->joined_ms > l->first_ms + LOSS_FIRST_REPLIES_MS;

	return is_newcomer && node_started_ms(master) <= master->joined_ms &&
	       node_said_since(master, master->role_ms) == 0;
}

/*
 * True if clients were moved to a server that was filled without replication, as by MIGRATE or an
 * import. Unlike a master that restarted empty, it ran beside the old one, or has as many keys.
 */
static bool is_cutover(const struct loss *l, const struct node *master, bool has_same_address)
{
	const struct data_set *kept = &master->copy.held;
	bool ran_beside =
	    node_started_ms(master) != 0 && !node_may_have_started_since(master, l->at_ms);

	if (kept->kind != DATA_KEYS || copy_fork(kept, &l->served) || master->member)
		return false;
	/* An empty server gets its first keys from clients before a poll sees it. */
	if (kept->keys <= l->served.keys / 10)
		return false;
	if (has_same_address)
		return ran_beside;
	return has_joined_as_master(l, master) && (ran_beside || kept->keys >= l->served.keys);
}

static bool predates_cutover(const struct loss *l, const struct data_set *set)
{
	return data_set_reach(set, l->cutover_stream) != NULL;
}

/*
 * True if an earlier master process may have accepted writes during a gap. A restart is judged only
 * after the load, but no gap can hide such writes once a poll has shown the new process.
 */
static bool was_replaced_unwatched(const struct model *m, const struct group *g,
				   const struct node *master)
{
	const struct loss *l = &g->loss;
	bool has_restarted = l->master_id == master->id && master->restarts.last_ms > l->at_ms;

	return contact_has_gap_between(model_deployment(m, g->deployment_id), l->at_ms,
				       has_restarted ? master->restarts.last_ms : m->now_ms);
}

static bool may_have_unseen_writes(const struct model *m, const struct group *g,
				   const struct node *master, const struct node *old)
{
	bool has_gap = was_replaced_unwatched(m, g, master);
	bool was_busy = loss_was_busy(&g->loss.served);

	if (g->loss.is_out_of_sight)
		return true;
	if (old == master)
		return master->info.aof_enabled == 0 &&
		       (has_gap || (was_busy && !has_witness(m, g)));
	return has_gap || was_busy || (old && old->link.fell_silent);
}

static void judge_new_master(struct model *m, struct group *g, const struct node *master)
{
	struct loss *l = &g->loss;
	const struct data_set *kept = &master->copy.held;
	const struct node *old = node_get(m, l->master_id);
	bool is_restart = old == master;
	struct loss_evidence e = {
	    .lasting_keys = l->ttl_ms > 4 * (m->now_ms - l->at_ms) ? l->served.expiring : 0,
	    .may_be_copied = is_cutover(l, master, is_restart),
	    .is_unsaved = is_restart && l->unsaved > 0,
	    .is_saved = is_restart && l->unsaved == 0,
	    .lacks_keys =
		started_without_keys(l, master, is_restart) && !may_have_been_outdated(l, old),
	    .is_unseen = may_have_unseen_writes(m, g, master, old)};
	enum loss_verdict verdict = copy_verdict(&l->served, kept, e);

	if (e.may_be_copied)
		l->cutover_stream = l->served.lineage[0].stream;
	else if (predates_cutover(l, kept))
		l->cutover_stream = 0;
	if (is_restart && verdict == VERDICT_NO_LOSS)
		bound_last_writes(m, g, kept);
	if (l->record.verdict == VERDICT_NOT_KNOWN)
		l->doubt_ms = m->now_ms;
	clear_if_restored(m, g, kept, is_restart);
	if (!is_restart) {
		loss_record_reduce(&l->earlier, master);
		loss_record_reduce(&l->record, master);
	}
	l->old_master_id = old && !is_restart ? old->id : 0;
	text_format(l->old_run_id, sizeof(l->old_run_id), "%s", l->run_id);
	l->old_stream = l->served.lineage[0].stream;
	l->old_master_hung = false;
	/* A second master's data is judged at its demotion. */
	if (!is_restart && loss_was_busy(&l->served) && old && node_says_master(old) &&
	    kept->kind == DATA_KEYS && copy_fork(kept, &l->served))
		record_failover(m, g, &l->served, VERDICT_NOT_KNOWN);
	else if (is_restart)
		loss_record_verdict(m, g, &l->served, verdict, true);
	else
		record_failover(m, g, &l->served, verdict);
}

/* --- the other copies ------------------------------------------------------------------------- */

/* A master that returns at a new address may start before the promotion, but gets no replica. */
static bool has_returned_alone(const struct node *old, const struct node *master)
{
	if (node_started_ms(old) > master->role_ms)
		return true;
	return old->info.sync_full == 0 && old->info.sync_partial_ok == 0 &&
	       node_started_ms(old) > node_started_ms(master);
}

/* If redoubt came after the promotion, no poll can tell updates of keys from other traffic. */
static void report_doubt(struct model *m, struct group *g, const struct node *old,
			 const struct data_set *set)
{
	const struct node *master = node_get(m, g->master_id);
	int64_t bytes = copy_gap_of(set, &master->copy.held).bytes;

	if (node_said_since(master, master->role_ms) != 0 || g->loss.since_ms != 0 || bytes <= 0)
		return;
	for (size_t i = 0; i < g->kept_count; i++)
		if (model_node_resolve(m, g->kept[i].facts.old_master_id) == old->id)
			return;
	g->loss.before = bytes;
	loss_alert_begin(m, g, master, LOSS_DOUBT, m->now_ms);
}

/*
 * A cluster master that resumes runs its queued commands, and then steps down. Their clients may
 * have given up, so the loss is only possible. Returns true if that explains n's extra writes.
 */
static bool doubt_queued_writes(struct model *m, struct group *g, const struct node *n,
				const struct data_set *set)
{
	const struct node *master = node_get(m, g->master_id);
	bool wrote_on_resuming = set->written_ms >= n->link.resumed_ms &&
				 set->written_ms - n->link.resumed_ms <= QUEUED_MS;

	if (!g->loss.old_master_hung || n->id != g->comeback.left_id || !wrote_on_resuming)
		return false;
	if (n->link.resumed_ms <= master->role_ms ||
	    node_may_have_started_since(n, master->role_ms) ||
	    g->loss.record.verdict == VERDICT_LOST)
		return false;
	record_failover(m, g, set, VERDICT_NOT_KNOWN);
	if (g->loss.since_ms == 0) {
		g->loss.before = copy_gap_of(set, &master->copy.held).bytes;
		loss_alert_begin(m, g, master, LOSS_DOUBT, m->now_ms);
	}
	return true;
}

/*
 * True if the replaced process shows, as a replica, where its stream ended. A full resync clears that
 * stream's id, and a restart may return to an older snapshot.
 */
static bool shows_final_data(const struct loss *l, const struct node *old)
{
	const struct info_facts *f = &old->info;

	if (!node_says_replica(old) || old->copy.held.is_original || l->old_stream == 0 ||
	    strcmp(f->run_id, l->old_run_id) != 0)
		return false;
	return data_stream_of(f->replid) == l->old_stream ||
	       data_stream_of(f->replid2) == l->old_stream;
}

/* A second master that redoubt cannot poll may accept any number of writes. */
static void doubt_unseen_master(struct model *m, struct group *g, const struct node *old)
{
	if (!node_is_out_of_sight(old) || server_last_role(old) != ROLE_MASTER)
		return;
	if (g->loss.record.verdict == VERDICT_NO_LOSS)
		record_failover(m, g, &old->copy.held, VERDICT_NOT_KNOWN);
	g->loss.record.is_unseen = true;
}

static void note_final_data(struct loss *l)
{
	struct loss_record *r = &l->record;

	if (r->is_restart || r->lost.lineage[0].stream != l->old_stream)
		return;
	r->is_final = true;
	r->is_unseen = false;
}

/* The old master's data is final once it is demoted. */
static void judge_old_master(struct model *m, struct group *g, const struct node *master)
{
	const struct node *old = node_get(m, g->loss.old_master_id);
	const struct data_set *set;
	enum loss_verdict verdict;

	if (old && old->member && node_is_unresponsive(old) && !old->link.woke)
		g->loss.old_master_hung = reach_own_state(m, old) == OWN_HUNG;
	if (!old || (node_says_master(old) && old->copy.replaced.at_ms == 0))
		return;
	doubt_unseen_master(m, g, old);
	set = old->copy.replaced.at_ms != 0 ? &old->copy.replaced : &old->copy.held;
	verdict =
	    copy_verdict(set, &master->copy.held,
			 (struct loss_evidence){
			     .replaced_ms = master->role_ms,
			     .may_be_copied = predates_cutover(&g->loss, set),
			     .is_unseen = contact_gap_start(model_deployment(m, g->deployment_id),
							    old->role_ms) != 0});
	/* Only new writes are lost if it restarted empty, or the new master has its earlier data. */
	bool has_only_those = !copy_fork(&master->copy.held, set) &&
			      set->written_ms > master->role_ms && set->changed_after.stream != 0 &&
			      has_returned_alone(old, master) &&
			      (set->began_empty || master->info.second_repl_offset > 1);
	bool is_final = shows_final_data(&g->loss, old);

	if (verdict == VERDICT_LOST ? !doubt_queued_writes(m, g, old, set)
				    : verdict == VERDICT_NO_LOSS && is_final && !set->is_original)
		record_failover(m, g, set, verdict);
	g->loss.record.is_after_return |= has_only_those && g->loss.record.at_ms == m->now_ms;
	if (set != &old->copy.replaced && (set->is_original || !node_says_replica(old)))
		return;
	if (is_final)
		note_final_data(&g->loss);
	g->loss.old_master_id = 0;
	if (verdict == VERDICT_NOT_KNOWN)
		report_doubt(m, g, old, set);
}

/* True if writes are lost or in doubt, also from before redoubt's start. */
static bool has_open_verdict(const struct loss *l, int64_t now_ms)
{
	if (l->record.verdict > VERDICT_NO_LOSS)
		return !l->record.is_acknowledged;
	return l->doubt_ms != 0 &&
	       (l->record.at_ms == 0 || now_ms - l->doubt_ms < DATA_LOSS_ALERT_MS);
}

/* An old master can return from its file, and accept new writes after its verdict. */
static void watch_second_master(struct model *m, struct group *g, const struct node *n)
{
	struct loss *l = &g->loss;
	struct stray_master stray;

	if (n->id == g->master_id || !node_says_master(n) || g->loss.old_master_id == n->id)
		return;
	if (!stray_master_of(m, g, &stray) || stray.node_id != n->id ||
	    !(stray.is_written || stray.may_be_written))
		return;
	l->old_master_id = n->id;
	/* This process cannot answer for the writes of an earlier one. */
	if (!has_open_verdict(l, m->now_ms)) {
		text_format(l->old_run_id, sizeof(l->old_run_id), "%s", n->info.run_id);
		l->old_stream = n->copy.held.lineage[0].stream;
	}
	record_failover(m, g, &n->copy.held, VERDICT_NOT_KNOWN);
}

/* True if the master has loaded and written fewer keys than that in its whole life. */
static bool never_had(const struct info_facts *master, int64_t keys)
{
	return master->replicated_bytes == 0 && master->rdb_saves == 0 &&
	       master->keys_loaded >= 0 && master->rdb_changes_since_last_save >= 0 &&
	       master->keys < keys &&
	       master->keys_loaded + master->rdb_changes_since_last_save < keys;
}

/* Of two AOFs, the one with fewer keys may be the later one. */
static bool lacks_keys_of(const struct node *master, const struct data_set *old)
{
	const struct info_facts *f = &master->info;
	bool has_own_aof =
	    master->copy.held.is_untraced && (node_said_since(master, master->role_ms) != 0 ||
					      (f->aof_enabled == 1 && f->keys_loaded > 0));

	return !(has_own_aof && old->is_untraced) && never_had(f, old->keys - old->expiring);
}

static bool was_known_before(const struct node *n, const struct node *master)
{
	return n->joined_ms + LOSS_FIRST_REPLIES_MS < master->joined_ms;
}

/* A cutover without Sentinels starts a new group, to which the known servers are then moved. */
static void note_moved_replica(struct model *m, struct group *g, const struct node *n,
			       const struct node *master)
{
	const struct data_set *old =
	    n->copy.replaced.at_ms != 0 ? &n->copy.replaced : &n->copy.held;
	const struct data_set *kept = &master->copy.held;
	bool is_new_group = m->now_ms - g->loss.first_ms < LOSS_FIRST_REPLIES_MS;

	if (!is_new_group || !was_known_before(n, master) || old->kind != DATA_KEYS ||
	    copy_fork(kept, old))
		return;
	if (kept->kind != DATA_KEYS || kept->keys < old->keys - old->expiring)
		return;
	g->loss.cutover_stream = old->lineage[0].stream;
	g->loss.doubt_ms = m->now_ms;
}

/* An unrelated copy with a known history came from another group, or was judged with its master. */
static void judge_replaced(struct model *m, struct group *g, struct node *n,
			   const struct node *master)
{
	const struct data_set *old = &n->copy.replaced, *kept = &master->copy.held;
	const struct node *second = node_get(m, g->loss.old_master_id);
	bool is_related = copy_fork(kept, old),
	     is_stranger = !is_related && !copy_fork(old, &g->loss.record.lost);
	/* A detached replica loses its own writes, not any that the master had before a restart. */
	bool was_detached =
	    copy_fork(kept, old) == kept->lineage && copy_fork(old, kept) != old->lineage;
	/* A replica that was reset and reused as a shard has given its keys away with its slots. */
	bool is_drained_shard = n->member && was_detached && old->kind == DATA_EMPTY;
	bool is_from_file = is_stranger && old->is_untraced && old->depth == 1 && !old->is_original;
	enum loss_verdict verdict = copy_verdict(
	    old, kept,
	    (struct loss_evidence){.lacks_keys = is_from_file && lacks_keys_of(master, old),
				   .may_be_copied = predates_cutover(&g->loss, old)});

	if (is_drained_shard || loss_is_settled(g, old, kept) ||
	    (verdict == VERDICT_LOST && doubt_queued_writes(m, g, n, old)))
		return;
	if (is_related && second && second != n && node_says_master(second))
		return;
	if (is_stranger && !is_from_file && n->copy.backup_ms == 0)
		return;
	if (verdict == VERDICT_LOST ||
	    (verdict == VERDICT_NOT_KNOWN && g->loss.record.verdict < verdict &&
	     (!is_related || loss_was_busy(old))))
		loss_record_verdict(m, g, old, verdict,
				    master->info.replicated_bytes == 0 && !old->is_original &&
					!was_detached);
	if (verdict != VERDICT_NO_LOSS && n->copy.backup_ms != 0)
		endpoint_format(&n->addr, g->loss.record.backup);
}

/* --- before redoubt started ------------------------------------------------------------------- */

/*
 * True if replica c once received data in a full resync, which counts as bytes but not as changes.
 * The bytes must exceed what pings and Pub/Sub explain, judged both by the replica's command count
 * and by the master's stream rate.
 */
static bool copied_data(const struct info_facts *c, const struct info_facts *master)
{
	if (c->master_link_up != 1 || c->replicated_bytes == FACT_UNKNOWN ||
	    c->commands_processed == FACT_UNKNOWN || master->master_repl_offset == FACT_UNKNOWN)
		return false;
	int64_t refusals = (master->errors_noauth > 0 ? master->errors_noauth : 0) +
			   (master->errors_wrongpass > 0 ? master->errors_wrongpass : 0);
	int64_t bytes = c->replicated_bytes - EMPTY_RESYNCS_BYTES;
	if (bytes / REFUSAL_BYTES_MAX <= refusals)
		return false;
	return bytes / KEYLESS_COMMAND_BYTES > c->commands_processed &&
	       bytes / (c->uptime_s + 1) / 2 > master->master_repl_offset / (master->uptime_s + 1);
}

/* True if replica c kept its data through its master's promotion: a full resync clears replid2. */
static bool has_continued(const struct info_facts *c, const struct info_facts *master)
{
	return replid_is_set(c->replid2) && strcmp(c->replid2, master->replid2) == 0;
}

/*
 * True if replica c once had data that its restarted master never had: it shows more
 * changes, saves or a resync, or its peak memory was much higher.
 */
static bool held_data(const struct info_facts *c, const struct info_facts *master)
{
	/* The replies are from different moments, and a replica counts some commands differently. */
	if (master->keys > 0 || master->rdb_changes_since_last_save > 0)
		return c->aof_enabled == 0 && c->slave_repl_offset <= master->master_repl_offset &&
		       loss_expired_or_evicted(master) == 0 &&
		       never_had(master, c->rdb_changes_since_last_save / 2) &&
		       master->keys_loaded == 0;
	if (c->keys > 0)
		return false;
	bool has_saved = c->rdb_saves > 0 && c->replica_count == 0 && !has_continued(c, master);

	if (master->rdb_changes_since_last_save == 0 &&
	    (c->rdb_changes_since_last_save > 0 || has_saved || copied_data(c, master)))
		return true;
	return c->peak_memory_bytes - c->used_memory_bytes >= HINT_BYTES &&
	       c->used_memory_bytes < c->peak_memory_bytes / 4;
}

/* A node that joins a cluster can get data and replicas between two polls of either server. */
static bool are_replies_current(const struct model *m, const struct node *replica,
				const struct node *master)
{
	if (!replica->member || !was_known_before(replica, master))
		return true;
	return master->info_at_ms >= replica->info_at_ms &&
	       model_find_node(m, replica->deployment_id, &replica->info.master) == master;
}

/* True for a cluster node that joined a newer master with data: its counters are of another shard. */
static bool came_from_other_shard(const struct node *replica, const struct node *master)
{
	return replica->member && was_known_before(replica, master) && master->info.keys > 0;
}

/*
 * A replica that has been disconnected since its master restarted still has the earlier data. If it
 * has already resynced, its counters give only a hint.
 */
static void infer_loss_from_replica(struct model *m, struct group *g, const struct node *master,
				    const struct node *replica)
{
	const struct info_facts *f = &master->info, *c = &replica->info;
	const struct data_set *old = &replica->copy.held, *kept = &master->copy.held;

	if (g->loss.since_ms != 0 || server_was_loading(replica) || f->uptime_s < 0 ||
	    !node_says_replica(replica) || c->keys == FACT_UNKNOWN || c->uptime_s <= f->uptime_s)
		return;
	note_moved_replica(m, g, replica, master);
	if (g->loss.cutover_stream != 0 || !are_replies_current(m, replica, master))
		return;
	int64_t since_ms = m->now_ms - f->uptime_s * 1000;
	bool is_known =
	    g->loss.record.is_announced && g->loss.record.at_ms + LOSS_FIRST_REPLIES_MS > since_ms;
	/* After a restart behind a partition, the link stays up until the replica gets a reset. */
	bool has_dead_link = server_was_linked(replica) && strcmp(c->replid, f->replid) != 0;
	int64_t silent_s = has_dead_link ? c->master_last_io_s : c->master_link_down_s;

	if (is_known && g->loss.record.is_acknowledged)
		return;
	if (c->keys > 0 && (has_dead_link || server_was_unlinked(replica)) &&
	    silent_s + 3 >= f->uptime_s) {
		bool lacks_keys = f->keys == 0 || lacks_keys_of(master, old);
		enum loss_verdict verdict = copy_verdict(
		    old, kept,
		    (struct loss_evidence){.lacks_keys = lacks_keys, .is_unsaved = lacks_keys});

		/* The replica may itself lack the last writes, so it can prove only a loss. */
		if (verdict == VERDICT_NO_LOSS)
			return;
		if (verdict == VERDICT_LOST && !is_known && g->loss.record.is_announced)
			g->loss.record = (struct loss_record){0};
		loss_record_verdict(m, g, old, verdict, true);
		if (verdict == VERDICT_LOST) {
			g->loss.keys =
			    f->keys; /* not set yet if the master restarted as a replica */
			g->loss.record.at_ms = since_ms;
			g->loss.record.is_announced &= m->now_ms - since_ms > DATA_LOSS_ALERT_MS;
		}
	} else if (!is_known && f->uptime_s * 1000 < DATA_LOSS_ALERT_MS && held_data(c, f) &&
		   !came_from_other_shard(replica, master) && replica->capture.since_ms == 0 &&
		   stranger_emptied_before(m, g) != replica) {
		loss_alert_begin(m, g, master, LOSS_HINT, since_ms);
	}
}

/* True if the master was promoted or restarted before redoubt first saw a master of the group. */
static bool has_unseen_past(const struct model *m, const struct group *g, const struct node *master)
{
	const struct info_facts *f = &master->info;
	const struct node *n;

	for (size_t i = 0; i < g->member_count + g->view_count; i++) {
		n = node_get(m, i < g->member_count ? g->member_ids[i]
						    : g->views[i - g->member_count].sentinel_id);
		if (n && node_started_ms(n) != 0 &&
		    node_started_ms(n) + LOSS_FIRST_REPLIES_MS < node_started_ms(master))
			return true;
	}
	/* A cluster node that knows its peers without any MEET has read them from nodes.conf. */
	if (master->cluster_info.known_nodes > 1 && master->cluster_info.meets_sent <= 0 &&
	    master->cluster_info.meets_received <= 0 && f->uptime_s < DATA_LOSS_ALERT_MS / 1000)
		return true;
	/* Replicas that asked for another history, and might be older, have left. */
	if (f->sync_partial_err > 0 && f->sync_full > (int64_t)f->replica_count &&
	    f->uptime_s < DATA_LOSS_ALERT_MS / 1000)
		return true;
	return f->second_repl_offset > 0 || f->replicated_bytes > 0 || f->keys_loaded > 0 ||
	       master->link.resumed_ms != 0 ||
	       (m->adopted && history_import_node_restarted(m, master, node_started_ms(master)));
}

/* True if a replica that redoubt cannot query may have asked a new master for an older history. */
static bool has_unseen_witness(const struct model *m, const struct group *g,
			       const struct info_facts *master)
{
	if (master->sync_partial_err > 0 && master->uptime_s < DATA_LOSS_ALERT_MS / 1000)
		FOR_EACH_MEMBER(n, m, g)
			if (n->info_at_ms == 0 &&
			    n->joined_ms < g->loss.first_ms + LOSS_FIRST_REPLIES_MS &&
			    (n->is_hidden || n->link.lost_ms != 0 || node_refusal(n, ASK_INFO)))
				return true;
	return false;
}

static void check_at_startup(struct model *m, struct group *g, const struct node *n,
			     const struct node *master)
{
	bool is_early = g->loss.at_ms != 0 && m->now_ms - g->loss.first_ms < LOSS_FIRST_REPLIES_MS;

	if (g->loss.doubt_ms == 0 && g->loss.record.at_ms == 0 &&
	    ((is_early && has_unseen_past(m, g, master)) ||
	     has_unseen_witness(m, g, &master->info))) {
		g->loss.doubt_ms = m->now_ms;
		m->history_doubts += m->adopted != NULL; /* a replay lacks the history */
	}
	if (!is_early ||
	    (g->loss.record.lost.is_original && g->loss.record.at_ms >= g->loss.first_ms))
		return;
	FOR_EACH_MEMBER(replica, m, g)
		if (replica != master && (n == master || n == replica))
			infer_loss_from_replica(m, g, master, replica);
}

/* --- observations ----------------------------------------------------------------------------- */

static void store_baseline(struct loss *l, const struct node *master, int64_t now_ms)
{
	const struct info_facts *f = &master->info;
	const struct data_set *snapshot = &master->copy.snapshot;
	/* As a replica, it counted expiry as changes, and a full resync did not reset the count. */
	bool is_inflated = f->replicated_bytes > 0 &&
			   (f->volatile_keys > 0 || master->copy.held.written_ms == 0) &&
			   f->rdb_changes_since_last_save > 0 &&
			   master->copy.changed_ms <= snapshot->at_ms;
	bool may_be_expiry = f->rdb_changes_since_last_save > 0 &&
			     f->rdb_changes_since_last_save <= change_counter_expiry(f) &&
			     change_counter_may_be_expiry(master, snapshot->at_ms);

	l->master_id = master->id;
	text_format(l->run_id, sizeof(l->run_id), "%s", f->run_id);
	l->first_ms = l->first_ms != 0 ? l->first_ms : now_ms;
	l->at_ms = now_ms;
	l->is_out_of_sight = false;
	if (f->keys < l->keys && (l->gone < 0 || loss_expired_or_evicted(f) < l->gone ||
				  l->keys - f->keys > loss_expired_or_evicted(f) - l->gone))
		l->shrunk_ms = now_ms;
	l->served = master->copy.held;
	l->unsaved =
	    f->aof_enabled != 1 && f->rdb_bgsave_in_progress != 1 && !is_inflated && !may_be_expiry
		? f->rdb_changes_since_last_save
		: FACT_UNKNOWN;
	l->saved_keys = snapshot->kind != DATA_UNKNOWN && copy_covers_exactly(snapshot, snapshot)
			    ? snapshot->keys
			    : FACT_UNKNOWN;
	l->saved_ms = f->aof_enabled == 0 ? master->copy.snapshot.at_ms : 0;
	l->keys = f->keys;
	l->expiring = f->volatile_keys;
	l->ttl_ms = f->keys_ttl_ms;
	l->gone = loss_expired_or_evicted(f);
	if (l->drop_ms == 0)
		l->drop_slots = (int64_t)node_slot_count(master);
	l->dumps_only = f->aof_enabled == 0 &&
			(f->rdb_saves > 0 || server_config_of(master, CONFIG_SAVES, NULL) != 0);
}

static bool is_known_process(const struct loss *l, const struct node *master)
{
	return l->master_id == master->id && strcmp(l->run_id, master->info.run_id) == 0;
}

/* True if the previous master was not replaced, but belongs to another deployment. */
static bool old_master_is_foreign(const struct model *m, const struct group *g)
{
	const struct node *old = model_node(m, g->loss.master_id);

	for (size_t i = 0; old && i < g->view_count; i++)
		if (g->views[i].is_foreign && group_named(m, g, &g->views[i]) == old)
			return true;
	return false;
}

/*
 * A restarted cluster node calls itself master until it hears of its replacement. If redoubt reaches
 * no peer that would report one, the verdict waits until the node must have heard from them.
 */
static bool may_be_replaced_unseen(const struct model *m, const struct group *g,
				   const struct node *n)
{
	if (!n->member || g->member_count < 2 || g->loss.master_id != n->id ||
	    is_known_process(&g->loss, n))
		return false;
	FOR_EACH_NODE(peer, m, n->deployment_id)
		if (peer != n && peer->info_at_ms != 0)
			return false;
	return !n->cluster_info.state_ok ||
	       n->info.uptime_s * 1000 <
		   server_config_of(n, CONFIG_NODE_TIMEOUT, NULL) + PEERS_NOTICE_MS;
}

static void observe_master(struct model *m, struct group *g, const struct node *n)
{
	struct loss *l = &g->loss;

	if (l->at_ms != 0 && is_known_process(l, n)) {
		loss_check_key_drop(m, g, n);
	} else if (l->at_ms != 0 && !old_master_is_foreign(m, g)) {
		l->dump_unread = l->master_id == n->id && l->dumps_only && n->info.aof_enabled == 1;
		l->dump_saved_s = n->info.rdb_last_save_time;
		bound_number(&l->dump_saved_s);
		/* Older key frames have only the count. */
		l->served.keys = l->keys;
		judge_new_master(m, g, n);
	}
	if (l->record.verdict == VERDICT_LOST && n->member && n->member->slot_count == 0)
		find_successor(m, g, n);
	store_baseline(l, n, m->now_ms);
}

static void observe_member(struct model *m, struct group *g, struct node *n,
			   const struct node *master)
{
	note_moved_replica(m, g, n, master);
	if (n->copy.replaced.at_ms != 0) {
		if (n != master)
			judge_replaced(m, g, n, master);
		n->copy.replaced = (struct data_set){0};
	}
	if (n->copy.is_linked && answer_of(n) != ANSWER_SAVED)
		n->copy.backup_ms = 0;
}

void data_loss_observe(struct model *m, const struct observation *obs)
{
	struct node *n =
	    node_get(m, obs->question == ASK_KEPT ? obs->u.kept->new_master_id : obs->node_id);
	const struct node *master;
	struct group *g;

	if (n && obs->question == ASK_ACK)
		loss_acknowledge(m, model_deployment(m, n->deployment_id),
				 obs->u.local->ack.seconds);
	if (n && obs->question == ASK_ANSWER && answer_of(n) != ANSWER_OFF)
		n->copy.backup_ms = answer_of(n) == ANSWER_SAVED ? m->now_ms : 0;
	g = n && !n->is_sentinel ? group_get(m, n->group_id) : NULL;
	if (g && n->id == g->loss.master_id && node_is_out_of_sight(n))
		g->loss.is_out_of_sight = true;
	master = g ? node_get(m, g->master_id) : NULL;
	if (!master || master->info_at_ms == 0 || master->info.keys == FACT_UNKNOWN ||
	    server_was_loading(master))
		return;
	if (obs->question == ASK_INFO && obs->answer == ANSWER_OK && n->info_at_ms == m->now_ms) {
		if (n == master && server_last_role(n) == ROLE_MASTER &&
		    !may_be_replaced_unseen(m, g, n))
			observe_master(m, g, n);
		if (node_says_master(master) && is_known_process(&g->loss, master)) {
			judge_old_master(m, g, master);
			observe_member(m, g, n, master);
			watch_second_master(m, g, n);
		}
	} else if (g->loss.at_ms == 0 && master->member && node_says_master(master)) {
		/* Its first INFO came before its shard was known. */
		store_baseline(&g->loss, master, m->now_ms);
	}
	if (obs->question == ASK_INFO || obs->question == ASK_CLUSTER_INFO ||
	    g->loss.first_ms == m->now_ms || n->info_at_ms == 0)
		check_at_startup(m, g, n, master);
	loss_alert_update(m, g, master);
}
