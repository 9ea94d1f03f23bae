/* The behaviour of the simulated servers, hosts and clients; see outage.h. */
#include "outage.h"

enum { HELLO_BYTES = 200, RESTART_MS = 2000, CLIENT_WRITES = 10 };

static bool has_stopped(const struct outage_server *s)
{
	return s->state >= IS_STOPPED;
}

bool outage_is_loading(const struct outage *o, int index)
{
	return !has_stopped(&o->servers[index]) && o->w.now < o->servers[index].loaded_ms;
}

bool outage_is_serving(const struct outage *o, int index)
{
	return o->servers[index].state == IS_RUNNING && !outage_is_loading(o, index);
}

bool outage_is_sentinel(const struct outage *o, int index)
{
	return o->kind == KIND_SENTINEL && index >= OUTAGE_MEMBERS;
}

int outage_good_replicas(const struct outage *o, int index)
{
	int count = o->servers[index].reader_count;

	for (int i = 0; i < o->count; i++)
		count += o->servers[i].is_linked && o->servers[i].upstream == index;
	return count;
}

bool outage_accepts_writes(const struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];

	if (o->kind == KIND_CLUSTER &&
	    (outage_is_flagged(o, index) || outage_is_flagged(o, o->owners[0]) ||
	     outage_is_flagged(o, o->owners[1])))
		return false;
	return (s->state == IS_RUNNING || s->state == IS_CUT_OFF) && s->upstream == AS_MASTER &&
	       o->w.now >= s->pause_ends_ms && !outage_is_loading(o, index) &&
	       outage_good_replicas(o, index) >= s->min_replicas &&
	       !(s->has_failed_save && s->persistence == PERSISTS_SNAPSHOTS);
}

struct contents outage_contents(const struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];

	if (!has_stopped(s))
		return s->memory;
	if (s->persistence != PERSISTS_AOF)
		return s->rdb;
	return (struct contents){.writes = s->memory.writes, .keys = s->memory.keys};
}

uint64_t outage_surviving(const struct outage *o)
{
	uint64_t writes = 0;

	for (int i = 0; i < o->count; i++)
		writes |= outage_contents(o, i).writes;
	return writes;
}

/* --- replication ------------------------------------------------------------------------------ */

/* replication.c:shiftReplicationId */
static void shift_id(struct outage_server *s, int replid)
{
	s->replid2 = s->memory.replid;
	s->fork_offset = s->memory.offset;
	s->memory.replid = replid;
}

static void create_backlog(struct outage_server *s)
{
	s->has_backlog = true;
	s->backlog_start = s->memory.offset;
}

/* replication.c:masterTryPartialResynchronization */
static bool can_continue(const struct outage_server *s, const struct outage_server *master)
{
	const struct contents *own = &s->memory;

	return s->can_continue && master->has_backlog && own->offset >= master->backlog_start &&
	       own->offset <= master->memory.offset &&
	       (own->replid == master->memory.replid ||
		(own->replid == master->replid2 && own->offset <= master->fork_offset));
}

/* The transferred RDB file stays on the replica's disk. Redis 6.2 also writes it on the master. */
static void full_resync(struct outage *o, struct outage_server *s, struct outage_server *master)
{
	if (!master->has_backlog) {
		master->memory.replid = ++o->last_id;
		master->replid2 = 0;
		create_backlog(master);
	}
	if (o->is_redis_6)
		outage_save(o, s->upstream);
	master->full_syncs++;
	s->memory = s->rdb = master->memory;
	s->setup.manifest_offset = s->memory.offset;
	s->keys_loaded = s->memory.keys;
	s->aof_base_bytes = OUTAGE_WRITE_BYTES;
	s->replid2 = 0;
	s->replicated_bytes += OUTAGE_WRITE_BYTES;
	create_backlog(s);
}

static bool awaits_full_resync(const struct outage *o, struct outage_server *s)
{
	if (!s->is_linked || can_continue(s, &o->servers[s->upstream]))
		s->sync_ends_ms = 0;
	else if (s->sync_ends_ms == 0)
		s->sync_ends_ms = o->w.now + o->sync_ms;
	if (o->w.now >= s->sync_ends_ms)
		s->sync_ends_ms = 0;
	return s->sync_ends_ms != 0;
}

/* A replica without a link accepts no new replicas, but keeps those that it has. */
static void replicate(struct outage *o, struct outage_server *s)
{
	struct outage_server *master = s->upstream >= 0 ? &o->servers[s->upstream] : NULL;

	s->is_linked =
	    master && master != s && outage_is_serving(o, (int)(s - o->servers)) &&
	    !s->is_blocked && !master->setup.old_ip[0] && outage_is_serving(o, s->upstream) &&
	    (master->upstream == AS_MASTER || master->is_linked ||
	     (s->linked_run == master->run && s->memory.replid == master->memory.replid));
	if (awaits_full_resync(o, s))
		s->is_linked = false;
	if (s->is_linked && s->linked_run != master->run)
		master->partial_syncs += can_continue(s, master);
	s->linked_run = s->is_linked ? master->run : 0;
	if (!s->is_linked)
		return;
	if (!can_continue(s, master))
		full_resync(o, s, master);
	if (s->memory.replid != master->memory.replid)
		shift_id(s, master->memory.replid);
	if (!s->has_backlog)
		create_backlog(s);
	s->changes += s->memory.writes != master->memory.writes;
	s->replicated_bytes += master->memory.offset - s->memory.offset;
	s->memory = master->memory;
	s->can_continue = true;
	s->linked_ms = o->w.now;
}

/* Two passes serve a chain of replicas. */
static void replicate_all(struct outage *o)
{
	for (int i = 0; i < o->count; i++)
		o->servers[i].is_linked = false;
	for (int i = 0; i < 2 * o->count; i++)
		replicate(o, &o->servers[i % o->count]);
}

/* --- what clients and operators do ------------------------------------------------------------ */

static void add_to_batch(struct outage *o, struct outage_server *s, int batch, int key_change)
{
	assert_true(s->upstream == AS_MASTER && !has_stopped(s) && batch < OUTAGE_BATCHES);
	o->batch_sizes[batch] += abs(key_change);
	s->memory.writes |= UINT64_C(1) << batch;
	s->memory.keys += key_change;
	s->memory.offset += s->has_backlog ? OUTAGE_WRITE_BYTES : 0;
	s->changes++;
	replicate_all(o);
}

void outage_write(struct outage *o, int index, int key_change)
{
	add_to_batch(o, &o->servers[index], o->write_count++, key_change);
}

uint64_t outage_all_writes(const struct outage *o)
{
	return o->write_count < OUTAGE_BATCHES ? (UINT64_C(1) << o->write_count) - 1 : UINT64_MAX;
}

/* Batches are few, so one grows for as long as every copy of it receives the new writes too. */
static void write_as_client(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];
	uint64_t open = s->open_batch & s->memory.writes & ~o->closed_batches;

	for (int i = 0; i < o->count; i++) {
		const struct outage_server *other = &o->servers[i];

		open &= ~(other->rdb.writes | other->saving.writes);
		if (i != index && !(other->is_linked && other->upstream == index))
			open &= ~other->memory.writes;
	}
	int batch = open ? __builtin_ctzll(open) : o->write_count++;

	add_to_batch(o, s, batch, CLIENT_WRITES);
	s->open_batch = UINT64_C(1) << batch;
}

/* rdb.c:rdbPopulateSaveInfo */
static void take_snapshot(struct outage_server *s)
{
	s->saving = s->memory;
	if (s->upstream == AS_MASTER ? !s->has_backlog : !s->can_continue)
		s->saving.replid = s->saving.offset = 0;
	s->saves++;
}

static void end_save(struct outage *o, struct outage_server *s)
{
	s->save_ends_ms = 0;
	s->has_failed_save = s->setup.has_full_disk;
	if (s->has_failed_save)
		return;
	s->rdb = s->saving;
	s->changes = s->memory.writes != s->rdb.writes;
	s->saved_ms = o->w.now;
}

void outage_save(struct outage *o, int index)
{
	take_snapshot(&o->servers[index]);
	end_save(o, &o->servers[index]);
}

void outage_begin_save(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	take_snapshot(s);
	s->save_ends_ms = o->w.now + 1000 * s->setup.save_s;
	if (s->setup.save_s == 0)
		end_save(o, s);
}

void outage_fail(struct outage *o, int index, enum process_state state)
{
	struct outage_server *s = &o->servers[index];

	s->state = state == IS_STOPPED && s->setup.host_state != IS_RUNNING ? IS_OFF : state;
	s->restart_ms = state == IS_STOPPED && s->setup.is_supervised ? o->w.now + RESTART_MS : 0;
	if (has_stopped(s))
		s->save_ends_ms = 0;
}

void outage_fail_host(struct outage *o, int index, enum process_state state)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_server *s = &o->servers[i];

		if (s->state == IS_ABSENT || s->setup.host != o->servers[index].setup.host)
			continue;
		s->setup.host_state = state;
		outage_fail(o, i, has_stopped(s) ? IS_OFF : state);
	}
}

void outage_stop(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	if (s->persistence == PERSISTS_SNAPSHOTS && !has_stopped(s) && s->state != IS_HUNG &&
	    !outage_is_loading(o, index))
		outage_save(o, index);
	if (outage_is_serving(o, index))
		s->setup.manifest_offset = s->memory.offset;
	outage_fail(o, index, IS_STOPPED);
	s->restart_ms = 0;
}

void outage_wipe(struct outage *o, int index)
{
	assert_true(has_stopped(&o->servers[index]));
	o->servers[index].memory = o->servers[index].rdb = (struct contents){0};
}

void outage_reconnect(struct outage *o, int index)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_server *s = &o->servers[i];

		if (i != index && (s->setup.host != o->servers[index].setup.host ||
				   s->setup.host_state == IS_RUNNING))
			continue;
		if (s->setup.host_state == IS_OFF && s->setup.is_supervised)
			s->restart_ms = o->w.now + RESTART_MS;
		s->setup.host_state = IS_RUNNING;
		s->state = has_stopped(s) ? IS_STOPPED : IS_RUNNING;
		s->role_ms = o->w.now;
		s->noticed_ms = o->w.now + 1000 * o->notice_s;
	}
}

/* server.c:loadDataFromDisk */
void outage_start(struct outage *o, int index, int upstream)
{
	struct outage_server *s = &o->servers[index];
	struct contents loaded = outage_contents(o, index);
	int aof_offset =
	    o->is_redis_8 && s->persistence == PERSISTS_AOF ? s->setup.manifest_offset : 0;
	int commands = 0;

	for (int i = 0; i < OUTAGE_BATCHES; i++)
		commands += loaded.writes >> i & 1 ? o->batch_sizes[i] : 0;
	/* A replay would count deletions too. The harder case is an AOF that was rewritten since. */
	bool is_replayed = s->persistence == PERSISTS_AOF && commands <= loaded.keys;

	assert_true(has_stopped(s) && s->setup.host_state != IS_OFF);
	if (upstream == AS_CONFIGURED || o->kind == KIND_CLUSTER)
		upstream = s->configured_upstream;
	*s = (struct outage_server){
	    .setup = s->setup,
	    .state = s->setup.host_state,
	    .persistence = s->persistence,
	    .loaded_ms = loaded.keys > 0 ? o->w.now + 1000 * s->setup.load_s : 0,
	    .upstream = upstream,
	    .configured_upstream = upstream,
	    .memory = loaded,
	    .rdb = s->rdb,
	    .run = ++o->last_id,
	    .keys_loaded = is_replayed ? 0 : loaded.keys,
	    .changes = is_replayed ? loaded.keys : 0,
	    .aof_base_bytes = loaded.keys + (loaded.writes != 0),
	    .is_blocked = s->is_blocked,
	    .started_ms = o->w.now,
	    .saved_ms = o->w.now,
	    .reached_ms = s->setup.host_state == IS_RUNNING ? o->w.now : s->reached_ms,
	    .role_ms = o->w.now};
	if (loaded.replid == 0 || (upstream == AS_MASTER && o->is_redis_6)) {
		s->memory.replid = ++o->last_id;
		s->memory.offset = aof_offset;
	} else if (upstream == AS_MASTER) {
		shift_id(s, ++o->last_id);
		create_backlog(s);
	} else {
		s->can_continue = true;
	}
}

void outage_replicaof(struct outage *o, int index, int upstream)
{
	struct outage_server *s = &o->servers[index];

	if (s->upstream == upstream)
		return;
	s->is_parked = false;
	s->sync_ends_ms = 0;
	if (upstream == AS_MASTER)
		shift_id(s, ++o->last_id);
	/* Redis 6.2 disconnects its replicas now; later versions only when the id changes. */
	for (int i = 0; o->is_redis_6 && i < o->count; i++)
		if (o->servers[i].upstream == index)
			o->servers[i].linked_run = 0;
	s->can_continue |= s->upstream == AS_MASTER;
	s->upstream = s->configured_upstream = upstream;
	s->linked_ms = s->linked_run = 0;
	s->role_ms = o->w.now;
}

/* --- time ------------------------------------------------------------------------------------- */

static void run_timers(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	if (s->restart_ms != 0 && o->w.now >= s->restart_ms && !s->setup.is_destroyed)
		outage_start(o, index, AS_CONFIGURED);
	if (s->save_ends_ms != 0 && o->w.now >= s->save_ends_ms)
		end_save(o, s);
}

static void run_cron(struct outage *o)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		run_timers(o, i);
	outage_run_voters(o);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_server *s = &o->servers[i];

		if (outage_is_serving(o, i) && s->upstream == AS_MASTER && s->has_backlog &&
		    !o->sends_no_pings && o->w.now >= s->pause_ends_ms)
			s->memory.offset +=
			    o->kind == KIND_SENTINEL ? HELLO_BYTES : REPL_PING_BYTES;
	}
}

static void run_clients(struct outage *o)
{
	replicate_all(o);
	for (int i = 0; i < o->count; i++)
		if (outage_accepts_writes(o, i) &&
		    (o->servers[i].setup.has_own_clients ||
		     (o->has_clients && i == o->master && outage_is_serving(o, i))))
			write_as_client(o, i);
}

static void pass_second(struct outage *o)
{
	o->w.now += 1000;
	run_cron(o);
	run_clients(o);
}

void outage_tick(struct outage *o)
{
	if (o->w.now % 1000 == 0)
		run_cron(o);
	run_clients(o);
}

void outage_pass(struct outage *o, int seconds)
{
	while (seconds-- > 0)
		pass_second(o);
}

void outage_run(struct outage *o, int seconds)
{
	while (seconds-- > 0) {
		pass_second(o);
		if (o->w.m)
			outage_poll(o);
	}
}

void outage_init(struct outage *o, enum deployment_kind kind, int count, enum persistence p)
{
	int voters = kind == KIND_SENTINEL ? 3 : kind == KIND_CLUSTER ? 2 : 0;

	*o = (struct outage){.w.now = T0,
			     .kind = kind,
			     .count = count,
			     .epoch = 10,
			     .down_after_ms = OUTAGE_DOWN_AFTER_MS,
			     .owners = {OUTAGE_MEMBERS, OUTAGE_MEMBERS + 1}};
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		bool is_member = i < OUTAGE_MEMBERS;

		o->servers[i] = (struct outage_server){.state = IS_ABSENT,
						       .persistence = p,
						       .configured_upstream =
							   is_member && i > 0 ? 0 : AS_MASTER};
		o->servers[i].setup = (struct outage_setup){.ip = HOST,
							    .host = i,
							    .priority = 100,
							    .config_epoch = o->epoch,
							    .down_after_ms = o->down_after_ms};
		if (i < (is_member ? count : OUTAGE_MEMBERS + voters))
			outage_start(o, i, AS_CONFIGURED);
	}
}
