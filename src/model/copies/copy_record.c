#include "model/copies/copy_record.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "model/copies/change_counter.h"
#include "model/node_settings.h"
#include "model/replication/stale_replica.h"
#include "model/store.h"
#include "model/server_timing.h"

/* PINGs and Sentinel hellos stay below this rate. */
#define IDLE_BYTES_PER_MS  1
#define COMMAND_BYTES_MIN  20
#define ARGUMENT_BYTES_MIN 7   /* one command can count a change for each argument */
#define STEADY_GAP_MS      900 /* the extra polls around a change may fall between two writes */
#define STEADY_POLLS       3
#define EMPTY_AOF_BYTES    200 /* a base file without keys */
#define DEFAULT_UNSEEN_MS  2000
/* A Sentinel repeats an unanswered hello at every tick (sentinel.c:sentinelSendPeriodicCommands). */
#define QUEUED_HELLO_BYTES_PER_MS 2

static int64_t offset_of(const struct info_facts *f)
{
	int64_t offset = f->role == ROLE_REPLICA && f->slave_repl_offset > 1
			     ? f->slave_repl_offset
			     : f->master_repl_offset;

	return offset > 0 ? offset : 0;
}

/* A master counts no offsets until its first replica attaches. */
static bool lacks_backlog(const struct info_facts *f)
{
	return f->role == ROLE_MASTER && f->backlog_active == 0;
}

/* Redis 8 takes the offset from the AOF manifest, but it counts under a new replication id. */
static bool has_offset_of_aof(const struct info_facts *f)
{
	return f->aof_enabled == 1 && f->master_link_down_s == -1 && f->backlog_active == 0;
}

struct data_set copy_record_reported_set(const struct info_facts *f)
{
	struct data_set set = {0};
	int64_t parent = f->second_repl_offset > 0 ? data_stream_of(f->replid2) : 0;
	bool is_at_fork = parent != 0 && offset_of(f) < f->second_repl_offset && !lacks_backlog(f);
	bool lacks_offset = offset_of(f) <= 1 || lacks_backlog(f) || has_offset_of_aof(f);

	if (parent != 0)
		data_set_advance(&set, parent, f->second_repl_offset - 1);
	data_set_advance(&set, data_stream_of(f->replid), offset_of(f));
	set.last_write = set.lineage[is_at_fork ? 1 : 0];
	set.began_empty = parent == 0 && f->role == ROLE_MASTER &&
			  (f->keys == 0 || (f->aof_enabled == 0 && f->keys_loaded == 0 &&
					    f->replicated_bytes == 0));
	set.is_untraced = !set.began_empty && f->keys != 0 && f->master_link_up != 1 &&
			  parent == 0 && lacks_offset;
	return set;
}

/* Moves a set to the position in f, through the promotion that f may report. */
static void follow_ids(struct data_set *set, const struct info_facts *f)
{
	int64_t stream = data_stream_of(f->replid), parent = data_stream_of(f->replid2);

	if (stream == set->lineage[0].stream && lacks_backlog(f))
		return;
	if (stream != set->lineage[0].stream && parent != 0 && f->second_repl_offset > 0 &&
	    (parent != set->lineage[0].stream || f->second_repl_offset > set->lineage[0].offset))
		data_set_advance(set, parent, f->second_repl_offset - 1);
	data_set_advance(set, stream, offset_of(f));
}

static int64_t unseen_ms(const struct model *m)
{
	return model_late_after(m) > 0 ? model_late_after(m) : DEFAULT_UNSEEN_MS;
}

struct data_set copy_record_last_seen(const struct model *m, const struct copy_record *record)
{
	struct data_set set = record->held;
	double margin = (double)set.rate * (double)unseen_ms(m) / 1000;

	set.is_open = true;
	if (set.is_original)
		set.lineage[0].margin = MARGIN_ALL;
	else if (record->is_linked && record->busy_polls > 0 && margin < (double)MARGIN_ALL)
		set.lineage[0].margin = (int64_t)margin;
	return set;
}

/* Returns a set of which only the upper bound is known: it is `set` or an earlier state. */
static struct data_set at_most(const struct data_set *set)
{
	struct data_set earlier = {
	    .depth = set->depth, .last_write = set->last_write, .is_untraced = true};

	for (size_t i = 0; i < set->depth; i++)
		earlier.lineage[i] = (struct stream_position){set->lineage[i].stream, -1, 0};
	return earlier;
}

/* --- a new process ---------------------------------------------------------------------------- */

/* rdb_last_save_time is initialised with the start time. Redis 6.2 has no rdb_saves. */
static bool has_saved(const struct model *m, const struct info_facts *f)
{
	int64_t now_s = f->server_time_us > 0 ? f->server_time_us / 1000000
					      : model_wall_ms(m, m->now_ms) / 1000;

	return f->rdb_saves > 0 ||
	       (f->uptime_s >= 0 && f->rdb_last_save_time > now_s - f->uptime_s + 1);
}

static bool is_unchanged_since_start(const struct model *m, const struct info_facts *f)
{
	return change_counter_is_clean(f) && !has_saved(m, f);
}

/* An AOF has no replication id. Its size shows whether it is the same file. */
static bool has_same_aof(const struct copy_record *r, const struct info_facts *f)
{
	if (r->loads != LOADS_AOF || r->held.kind != DATA_KEYS || f->aof_base_bytes == 0)
		return false;
	if (f->aof_size_bytes != r->aof_bytes)
		return f->aof_size_bytes > r->aof_bytes;
	return f->keys <= r->held.keys && f->keys >= r->held.keys - r->held.expiring;
}

/* Returns the AOF's growth, less the DELs of expired keys unless there are many new keys. */
static int64_t written_aof_bytes(const struct copy_record *r, const struct info_facts *f)
{
	int64_t growth = f->aof_size_bytes - r->aof_bytes,
		gone = r->held.keys - (f->keys > 0 ? f->keys : 0);

	if (!r->held.is_original || r->held.is_outdated || f->expired_keys <= 0 ||
	    f->expired_keys > gone + r->held.rate * DEFAULT_UNSEEN_MS / 1000 / COMMAND_BYTES_MIN)
		return growth;
	return f->expired_keys > growth / EXPIRY_BYTES_MAX
		   ? 0
		   : growth - f->expired_keys * EXPIRY_BYTES_MAX;
}

/* What the AOF has gained since the last poll was also in the replication stream. */
static struct data_set reloaded_set(const struct model *m, const struct copy_record *r,
				    const struct info_facts *f)
{
	struct data_set set = copy_record_last_seen(m, r);
	int64_t growth = written_aof_bytes(r, f);
	int64_t idle_bytes =
	    f->mode == MODE_CLUSTER ? REPL_PING_BYTES : IDLE_BYTES_PER_MS * unseen_ms(m);
	/* If a master's growth is from after its restart, it leads past what its replicas have. */
	bool is_of_old_stream = f->role == ROLE_REPLICA ||
				(lacks_backlog(f) && !set.is_outdated && set.written_ms != 0);
	bool was_in_flight =
	    set.is_original && !set.is_outdated && growth <= set.rate * DEFAULT_UNSEEN_MS / 1000;

	/* A replica's AOF shows all that it received after the last poll, except heartbeats. */
	if (!set.is_original && set.lineage[0].margin > idle_bytes)
		set.lineage[0].margin = idle_bytes;
	set.is_open = f->aof_size_bytes > r->aof_bytes;
	set.is_outdated &= growth > 0;
	if (growth > 0 && is_of_old_stream && !was_in_flight) {
		if (r->aof_offset + growth > set.lineage[0].offset)
			set.lineage[0].offset = r->aof_offset + growth;
		set.last_write = set.lineage[0];
	}
	follow_ids(&set, f);
	if (growth > 0 && !is_of_old_stream)
		set.last_write = set.lineage[0];
	return set;
}

/* True if a master has begun a new AOF, and has only the keys that clients wrote since. */
static bool has_new_aof(const struct copy_record *r, const struct info_facts *f)
{
	bool has_empty_base = f->aof_base_bytes >= 0 && f->aof_base_bytes < EMPTY_AOF_BYTES;
	bool has_only_new_keys = f->keys_loaded <= 0 && f->keys <= f->commands_processed;

	return r->loads == LOADS_AOF && !r->held.is_outdated && f->aof_size_bytes < r->aof_bytes &&
	       has_empty_base && has_only_new_keys;
}

static struct data_set restarted_set(const struct model *m, const struct copy_record *r,
				     const struct info_facts *f)
{
	struct data_set set = copy_record_reported_set(f);
	bool is_master = f->role == ROLE_MASTER, has_parent = set.lineage[1].stream != 0;
	bool has_position = has_parent || (!is_master && !set.is_untraced);
	/* A replica counts even its master's refusals as replicated bytes. */
	bool was_never_synced = is_master ? f->replicated_bytes == 0 : f->master_link_down_s == -1;

	if (!has_position && has_same_aof(r, f))
		return reloaded_set(m, r, f);
	if (is_master && !has_position && has_new_aof(r, f)) {
		set.began_empty = true;
		set.is_untraced = false;
	}
	if (has_position || f->keys == 0 || set.began_empty) {
		if (has_parent && was_never_synced && is_unchanged_since_start(m, f))
			set.last_write = set.lineage[1];
		data_set_inherit(&set, &r->held);
		data_set_inherit(&set, &r->snapshot);
	}
	return set;
}

/* --- the same process ------------------------------------------------------------------------- */

/* True if a full resync may have replaced the data since the reply `before`. */
static bool was_replaced(const struct data_set *held, const struct info_facts *before,
			 const struct info_facts *f)
{
	int64_t stream = held->lineage[0].stream;

	if (before->loading == 1)
		return true;
	if (data_stream_of(f->replid) == stream)
		return f->role == ROLE_REPLICA && offset_of(f) != held->lineage[0].offset &&
		       f->backlog_first_byte_offset > held->lineage[0].offset + 1 &&
		       (before->master_link_up != 1 ||
			f->backlog_histlen_bytes < f->backlog_size_bytes);
	if (data_stream_of(f->replid2) == stream)
		return false;
	/* A master that creates or frees its backlog takes a new id, and clears replid2. */
	return f->role != ROLE_MASTER || data_stream_of(f->replid2) != 0 ||
	       f->replicated_bytes != before->replicated_bytes;
}

static bool has_new_save(const struct info_facts *before, const struct info_facts *f)
{
	return f->rdb_last_save_time != before->rdb_last_save_time ||
	       f->rdb_changes_since_last_save < before->rdb_changes_since_last_save;
}

bool copy_record_exceeds_idle(int64_t bytes, int64_t span_ms)
{
	return bytes > IDLE_BYTES_PER_MS * (span_ms + SENTINEL_HELLO_MS);
}

/* Only a master's counter can be told from expiry and eviction: a replica gets them as commands. */
static bool counts_only_clients(const struct info_facts *before, const struct info_facts *f)
{
	return before->rdb_changes_since_last_save >= 0 && f->rdb_changes_since_last_save >= 0 &&
	       before->role == ROLE_MASTER &&
	       (f->role == ROLE_MASTER || strcmp(f->replid, before->replid) == 0);
}

/* True if clients have created keys. Where expiry counts as a change, it can hide that. */
static bool has_new_keys(const struct info_facts *before, const struct info_facts *f)
{
	bool has_counted_expiry =
	    change_counter_expiry_between(before, f) > 0 && counts_only_clients(before, f) &&
	    before->expired_keys != FACT_UNKNOWN && f->expired_keys > before->expired_keys;
	int64_t expired = has_counted_expiry ? f->expired_keys - before->expired_keys : 0;

	return f->keys > fact_add(before->keys, -expired);
}

/* A count below that of the expired keys shows expiry on access, which may hide a write. */
static bool may_have_client_changes(const struct info_facts *before, const struct info_facts *f)
{
	int64_t earlier = before->rdb_changes_since_last_save, now = f->rdb_changes_since_last_save;

	if (now <= earlier)
		return false;
	return earlier == FACT_UNKNOWN ||
	       now - earlier != change_counter_expiry_between(before, f) || has_new_keys(before, f);
}

/* A replica's brief INFO keeps the old counters. A full one has counted at least itself as a command. */
static bool counts_all_changes(const struct info_facts *before, const struct info_facts *f)
{
	if (before->role != ROLE_REPLICA || f->role != ROLE_REPLICA)
		return counts_only_clients(before, f);
	return before->rdb_changes_since_last_save >= 0 && before->commands_processed >= 0 &&
	       f->commands_processed > before->commands_processed;
}

static bool was_written(const struct info_facts *before, const struct info_facts *f,
			int64_t span_ms)
{
	int64_t growth = offset_of(f) - offset_of(before);

	if (may_have_client_changes(before, f))
		return true;
	if (growth == 0 && !lacks_backlog(f) && !lacks_backlog(before) &&
	    before->backlog_active != 0)
		return false;
	/* A save that was already running subtracts only earlier changes. */
	if (before->rdb_bgsave_in_progress == 1 && f->rdb_changes_since_last_save == 0 &&
	    f->rdb_saves == before->rdb_saves && f->rdb_saves > 0)
		return false;
	/* A save resets the counter of changes, so only the offset can rule out writes. */
	if (has_new_save(before, f) || f->rdb_changes_since_last_save == FACT_UNKNOWN)
		return growth != 0 || f->role == ROLE_MASTER;
	return (f->keys != before->keys && f->expired_keys == before->expired_keys &&
		f->evicted_keys == before->evicted_keys) ||
	       (!counts_all_changes(before, f) && copy_record_exceeds_idle(growth, span_ms));
}

/* Returns how much of the growth may be hellos that were queued while the server hung. */
static int64_t queued_hello_bytes(const struct model *m, const struct node *n, int64_t growth)
{
	int64_t sentinels = 0;

	if (!copy_record_exceeds_idle(growth, 0))
		return 0;
	FOR_EACH_NODE(other, m, n->deployment_id)
		sentinels += other->is_sentinel;
	return sentinels * QUEUED_HELLO_BYTES_PER_MS * (m->now_ms - n->info_at_ms);
}

/*
 * Returns a lower bound on the replication bytes of each change during missed polls: half the usual
 * size, if the growth confirms that. Otherwise the changes may be one batch, as of MSET.
 */
static int64_t unseen_change_bytes(const struct model *m, const struct node *n, int64_t changes,
				   int64_t growth)
{
	int64_t usual = n->copy.change_bytes;
	int64_t bytes = usual > 0 ? usual / 2 + 1 : COMMAND_BYTES_MIN;

	if (changes > growth / bytes)
		return 0;
	bool is_confirmed = changes <= (growth - queued_hello_bytes(m, n, growth)) / bytes;

	return is_confirmed || bytes < ARGUMENT_BYTES_MIN ? bytes : ARGUMENT_BYTES_MIN;
}

static void note_changes(const struct model *m, const struct node *n, const struct info_facts *f,
			 struct copy_record *r)
{
	const struct info_facts *before = &n->info;
	int64_t changes = f->rdb_changes_since_last_save, growth = offset_of(f) - offset_of(before);

	/* A promotion can set the role before an INFO has reported it. */
	if (!r->held.is_original || !counts_only_clients(before, f))
		changes = 0;
	else if (!has_new_save(before, f) || before->rdb_bgsave_in_progress == 1)
		changes -= before->rdb_changes_since_last_save;
	changes -= change_counter_expiry_between(before, f);
	if (changes <= 0 && !has_new_keys(before, f))
		return;
	r->held.changed_after = r->held.lineage[0];
	r->changed_ms = m->now_ms;
	if (changes <= 0 || growth <= 0)
		return;
	if (m->now_ms - n->info_at_ms <= unseen_ms(m))
		r->change_bytes = r->held.rate > 0 ? growth / changes : 0;
	else
		r->held.changed_after.offset +=
		    (changes - 1) * unseen_change_bytes(m, n, changes, growth);
}

static void continue_set(const struct model *m, const struct node *n, const struct info_facts *f,
			 struct copy_record *r)
{
	struct data_set *set = &r->held;
	int64_t span_ms = m->now_ms - n->info_at_ms, growth = offset_of(f) - offset_of(&n->info);
	int64_t rate =
	    span_ms > 0 && growth > 0 && growth < MARGIN_ALL / 1000 ? growth * 1000 / span_ms : 0;

	note_changes(m, n, f, r);
	follow_ids(set, f);
	if (!was_written(&n->info, f, span_ms)) {
		if (m->now_ms - set->written_ms >= STEADY_GAP_MS)
			r->busy_polls = 0;
		return;
	}
	set->lineage[0].offset += lacks_backlog(f);
	set->last_write =
	    lacks_backlog(f) ? set->lineage[0] : copy_record_reported_set(f).last_write;
	set->written_ms = m->now_ms;
	if (f->rdb_changes_since_last_save == FACT_UNKNOWN)
		r->changed_ms = m->now_ms;
	set->is_open = set->is_outdated = false;
	r->busy_polls += r->busy_polls < STEADY_POLLS;
	/* Clients lose a server that is cut off, so its average then understates what was in flight. */
	if (span_ms > unseen_ms(m))
		rate = max_i64(rate, set->rate);
	if (r->busy_polls < STEADY_POLLS || n->in_step.behind)
		set->rate = 0;
	else
		set->rate = set->rate > 0 ? (set->rate + rate) / 2 : rate;
}

/* --- the snapshot ----------------------------------------------------------------------------- */

static int64_t saved_ms(const struct model *m, const struct info_facts *f)
{
	int64_t now_ms =
	    f->server_time_us > 0 ? f->server_time_us / 1000 : model_wall_ms(m, m->now_ms);

	if (f->rdb_last_save_time <= 0 || f->rdb_last_save_time > now_ms / 1000)
		return 0;
	return m->now_ms - (now_ms - f->rdb_last_save_time * 1000);
}

/* A full resync may leave an RDB file on the replica, even without save points. */
static struct data_set first_snapshot(const struct model *m, const struct data_set *held,
				      const struct info_facts *f)
{
	bool never_synced = f->role == ROLE_MASTER
				? f->replicated_bytes == 0 ||
				      (f->replicated_bytes < 0 && data_stream_of(f->replid2) == 0)
				: f->master_link_down_s == -1 && f->replicated_bytes <= 0;
	struct data_set set = at_most(held);

	if (never_synced && change_counter_is_clean(f))
		set = *held;
	else if (never_synced && f->keys_loaded == 0 && !has_saved(m, f))
		set = (struct data_set){.kind = DATA_EMPTY};
	set.at_ms = has_saved(m, f) ? saved_ms(m, f) : 0;
	return set;
}

static void note_save(const struct model *m, const struct node *n, const struct info_facts *f,
		      const struct data_set *previous, struct copy_record *r)
{
	if (f->rdb_changes_since_last_save == 0)
		r->snapshot = r->held;
	else if (n->info.rdb_bgsave_in_progress != 1 && previous->kind == DATA_KEYS)
		r->snapshot = *previous;
	else if (r->snapshot.kind != DATA_KEYS)
		r->snapshot = at_most(&r->held);
	r->snapshot.last_write = r->held.last_write;
	r->snapshot.at_ms = saved_ms(m, f);
}

static enum restart_source restart_source_of(const struct copy_record *r,
					     const struct info_facts *f)
{
	if (r->preloads)
		return LOADS_UNKNOWN;
	if (f->aof_enabled == 1)
		return status_failed(f->aof_last_write_status) ? LOADS_UNKNOWN : LOADS_AOF;
	if (f->aof_enabled != 0)
		return LOADS_UNKNOWN;
	return r->snapshot.kind == DATA_EMPTY ? LOADS_NOTHING : LOADS_SNAPSHOT;
}

/* Writes the value of preload-file that names the file which n would load anyway. */
static void write_own_preload(const struct node *n, char *out, size_t size)
{
	char dir[SETTING_VALUE_BYTES] = "", log[SETTING_VALUE_BYTES] = "";
	char name[SETTING_VALUE_BYTES] = "";
	bool has_aof = n->info.aof_enabled == 1;

	settings_value(n, "dir", dir);
	settings_value(n, "appenddirname", log);
	settings_value(n, has_aof ? "appendfilename" : "dbfilename", name);
	if (has_aof)
		text_format(out, size, "aof:%s/%s/%s.manifest", dir, log, name);
	else
		text_format(out, size, "rdb:%s/%s", dir, name);
}

static bool preloads_backup(const struct node *n)
{
	char value[SETTING_VALUE_BYTES], own[4 * SETTING_VALUE_BYTES];

	if (!settings_value(n, "preload-file", value) || !value[0])
		return false;
	write_own_preload(n, own, sizeof(own));
	return strcmp(value, own) != 0;
}

/* Until a new process has reported its settings, those of the previous one count. */
void copy_record_note_settings(struct node *n)
{
	if (node_settings_of(n)->values)
		n->copy.preloads = preloads_backup(n);
	if (n->copy.preloads)
		n->copy.loads = LOADS_UNKNOWN;
}

/* --- updates ---------------------------------------------------------------------------------- */

/* A failed full resync or CLUSTER RESET removes the keys, but leaves the id and the offset. */
static bool was_emptied(const struct copy_record *r, const struct data_set *previous,
			const struct info_facts *f, bool continues)
{
	if (f->keys != 0 || f->master_link_up == 1)
		return false;
	if (!continues)
		return f->role == ROLE_REPLICA;
	return previous->kind == DATA_KEYS &&
	       r->held.lineage[0].offset == previous->lineage[0].offset;
}

/* True if a cluster replica became an empty master, and no command can have deleted its keys. */
static bool was_reset(const struct info_facts *before, const struct info_facts *f)
{
	bool is_promoted = f->role == ROLE_MASTER && strcmp(f->replid2, before->replid) == 0;
	int64_t growth = offset_of(f) - offset_of(before);

	if (f->mode != MODE_CLUSTER || !is_promoted || f->keys != 0 || before->keys <= 0)
		return false;
	if (growth == 0)
		return true;
	if (before->rdb_changes_since_last_save < 0 || has_new_save(before, f))
		return false;
	return f->rdb_changes_since_last_save - before->rdb_changes_since_last_save <
		   before->keys &&
	       growth / ARGUMENT_BYTES_MIN < before->keys;
}

/* CLUSTER RESET keeps the shard's replication id as replid2, but none of its data. */
static struct data_set set_after_reset(const struct info_facts *f)
{
	struct data_set set = {.began_empty = true};

	data_set_advance(&set, data_stream_of(f->replid), offset_of(f));
	set.last_write = set.lineage[0];
	return set;
}

/* True if a replica still has the data of a record from the history. */
static bool is_at_position(const struct copy_record *r, const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && strcmp(r->replid, f->replid) == 0 &&
	       r->held.lineage[0].offset == offset_of(f);
}

static void learn_from_master(struct data_set *set, const struct data_set *master,
			      bool has_advanced)
{
	const struct stream_position *write = &master->last_write;

	data_set_inherit(set, master);
	/* A replica's second_repl_offset is where it resumed, which may be before the promotion. */
	for (size_t i = 1; i < set->depth && set->lineage[0].stream == master->lineage[0].stream;
	     i++) {
		const struct stream_position *end = data_set_reach(master, set->lineage[i].stream);

		if (end && end->offset > set->lineage[i].offset &&
		    end->offset <= set->lineage[0].offset)
			set->lineage[i].offset = end->offset;
	}
	/* A replica's brief INFO has no counter of changes. */
	if (has_advanced && write->stream == set->lineage[0].stream &&
	    write->offset > set->last_write.offset)
		set->last_write = write->offset < set->lineage[0].offset ? *write : set->lineage[0];
}

/* A stale replica's link can read "up" although its upstream is dead. */
static bool receives_writes(const struct node *n, const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && f->master_link_up == 1 && !node_is_stale_replica(n);
}

static void follow_pause(const struct model *m, const struct node *n, const struct info_facts *f,
			 struct copy_record *r)
{
	/* A write that follows a poll within the pause shows that somebody has ended it. */
	if (m->now_ms - r->paused_ms > BACKUP_PAUSE_MS ||
	    (f->role == ROLE_MASTER && n->info_at_ms > r->paused_ms + DEFAULT_UNSEEN_MS &&
	     (r->changed_ms == m->now_ms || strcmp(f->paused_reason, "none") == 0)))
		r->paused_ms = 0;
	if (r->paused_ms != 0 && f->role == ROLE_MASTER)
		r->pause_to_ms = m->now_ms;
}

static void update_own(const struct model *m, const struct node *n, const struct info_facts *f,
		       struct copy_record *r)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	const struct data_set previous = r->held;
	bool is_same_run = r->held.at_ms != 0 && strcmp(r->run_id, f->run_id) == 0;
	bool continues = is_same_run && strcmp(n->info.run_id, f->run_id) == 0 &&
			 n->info_at_ms != 0 && !was_replaced(&previous, &n->info, f);

	if (continues) {
		continue_set(m, n, f, r);
	} else if (is_same_run && is_at_position(r, f)) {
		r->held.is_outdated = false;
	} else {
		r->held = is_same_run ? copy_record_reported_set(f) : restarted_set(m, r, f);
		data_set_inherit(&r->held, &previous);
		r->busy_polls = r->changed_ms = 0;
		if (r->replaced.at_ms == 0 && !previous.is_outdated && r->held.at_ms == 0)
			r->replaced = previous;
	}
	if (!is_same_run)
		r->rewrites_needed = r->paused_ms = 0;
	else if (n->info_at_ms != 0 && n->info.aof_enabled == 0 && f->aof_enabled == 1 &&
		 continues && (f->role == ROLE_MASTER || n->info.master_link_up == 1))
		r->rewrites_needed = node_settings_of(n)->role_commands.rewrites + 1;
	follow_pause(m, n, f, r);
	if (upstream)
		learn_from_master(&r->held, &upstream->copy.held,
				  offset_of(f) > offset_of(&n->info));
	if (continues && was_reset(&n->info, f))
		r->held = set_after_reset(f);
	else if (was_emptied(r, &previous, f, continues))
		r->held = (struct data_set){.began_empty = true};
	r->held.kind = f->keys > 0 ? DATA_KEYS : f->keys == 0 ? DATA_EMPTY : DATA_UNKNOWN;
	r->held.keys = f->keys > 0 ? f->keys : 0;
	r->held.expiring = f->volatile_keys > 0 ? f->volatile_keys : 0;
	r->held.at_ms = m->now_ms;
	r->held.is_original = f->role == ROLE_MASTER;
	if (!continues)
		r->snapshot = first_snapshot(m, &r->held, f);
	else if (has_new_save(&n->info, f))
		note_save(m, n, f, &previous, r);
	/* After a full resync or CONFIG SET appendonly, the AOF is valid only once it is rewritten. */
	if (is_same_run && f->aof_rewrite_in_progress == 1 && (!continues || r->loads != LOADS_AOF))
		r->loads = LOADS_UNKNOWN;
	else
		r->loads = restart_source_of(r, f);
	if (!continues || f->aof_size_bytes != r->aof_bytes)
		r->aof_offset = offset_of(f);
	r->aof_bytes = f->aof_size_bytes > 0 ? f->aof_size_bytes : 0;
	r->is_linked = receives_writes(n, f);
	r->never_saves = n->config[CONFIG_SAVES] == 0;
	if (r->held.depth > 0 &&
	    (r->is_linked || f->master_link_down_s >= 0 || f->replica_count > 0))
		r->family = r->held.lineage[0].stream;
	memcpy(r->run_id, f->run_id, sizeof(r->run_id));
	memcpy(r->replid, f->replid, sizeof(r->replid));
}

static void note_acknowledged(struct node *replica, const struct node *master, int64_t offset)
{
	const struct data_set *source = &master->copy.held;
	struct copy_record *r = &replica->copy;
	const struct stream_position *known = data_set_reach(&r->held, source->lineage[0].stream);
	bool has_all = source->last_write.stream != source->lineage[0].stream ||
		       offset >= source->last_write.offset;

	if (node_answers(replica) || offset <= 0 ||
	    (known && (known != r->held.lineage || known->offset >= offset)))
		return;
	if (!known || has_all || r->held.kind != DATA_KEYS)
		r->held = *source;
	r->held.is_original = false;
	data_set_advance(&r->held, source->lineage[0].stream, offset);
	if (!has_all) {
		r->held.last_write = r->held.lineage[0];
		r->held.changed_after = (struct stream_position){0};
	}
	r->held.rate = source->rate;
	r->busy_polls = master->copy.busy_polls;
	r->is_linked = true;
	r->family = source->lineage[0].stream;
	memcpy(r->replid, master->copy.replid, sizeof(r->replid));
}

static bool lists_replica(const struct model *m, const struct info_facts *f, const struct node *n)
{
	for (size_t i = 0; i < f->replica_count; i++)
		if (node_is_at(m, n, &f->replicas[i].addr))
			return true;
	return false;
}

/* Replaces the estimate of what a silent replica has received by the bound that is now known. */
static void limit_margin(const struct model *m, struct copy_record *r,
			 const struct stream_position *bound)
{
	struct stream_position reach = copy_record_last_seen(m, r).lineage[0];

	if (reach.stream != bound->stream || reach.offset > bound->offset)
		return;
	r->held.lineage[0].margin = min_i64(reach.margin, bound->offset - reach.offset);
	r->busy_polls = 0;
}

/* A replica that its master no longer lists receives none of the master's later writes. */
static void note_dropped_replicas(struct model *m, const struct node *master,
				  const struct info_facts *f)
{
	const struct group *g = model_group(m, master->group_id);

	for (size_t i = 0; g && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);

		if (n && n->upstream_id == master->id && n->copy.is_linked && !node_answers(n) &&
		    !lists_replica(m, f, n))
			limit_margin(m, &n->copy, &master->copy.held.lineage[0]);
	}
}

void copy_record_update(struct model *m, struct node *n, const struct info_facts *f)
{
	if (f->loading == 1)
		return;
	update_own(m, n, f, &n->copy);
	note_dropped_replicas(m, n, f);
	for (size_t i = 0; i < f->replica_count; i++) {
		const struct info_replica *listed = &f->replicas[i];
		struct node *replica = node_by_addr(m, &listed->addr);

		/* A master that was cut off still lists the replica that has replaced it. */
		if (replica && replica != n &&
		    !node_is_master_of(m, replica, model_group(m, replica->group_id)) &&
		    n->copy.held.depth > 0 && listed->offset <= offset_of(f) &&
		    strcmp(listed->state, "online") == 0)
			note_acknowledged(replica, n, listed->offset);
	}
}

void copy_record_restore(struct model *m, struct node *n)
{
	if (n->copy.held.at_ms != 0 || n->info_at_ms == 0 || n->is_sentinel || n->info.loading == 1)
		return;
	update_own(m, n, &n->info, &n->copy);
	n->copy.held.at_ms = n->info_at_ms;
}
