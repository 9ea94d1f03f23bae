/* The behaviour of the simulated servers; see outage.h. */
#include "outage.h"

enum { HELLO_BYTES = 200, CONVERT_MS = 8000, RETRY_MS = 20000 };

static bool has_stopped(const struct outage_server *s)
{
	return s->state >= IS_STOPPED;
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
	s->keys_loaded = s->memory.keys;
	s->aof_base_bytes = OUTAGE_WRITE_BYTES;
	s->replid2 = 0;
	s->replicated_bytes += OUTAGE_WRITE_BYTES;
	create_backlog(s);
}

/* A replica without a link accepts no new replicas, but keeps those that it has. */
static void replicate(struct outage *o, struct outage_server *s)
{
	struct outage_server *master = s->upstream >= 0 ? &o->servers[s->upstream] : NULL;

	s->is_linked =
	    master && master != s && s->state == IS_RUNNING && !s->is_blocked &&
	    master->state == IS_RUNNING &&
	    (master->upstream == AS_MASTER || master->is_linked ||
	     (s->linked_run == master->run && s->memory.replid == master->memory.replid));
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

void outage_write(struct outage *o, int index, int key_change)
{
	struct outage_server *s = &o->servers[index];

	assert_true(s->upstream == AS_MASTER && !has_stopped(s) && o->write_count < 64);
	s->memory.writes |= UINT64_C(1) << o->write_count++;
	s->memory.keys += key_change;
	s->memory.offset += s->has_backlog ? OUTAGE_WRITE_BYTES : 0;
	s->changes++;
	replicate_all(o);
}

/* rdb.c:rdbPopulateSaveInfo */
void outage_save(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	s->rdb = s->memory;
	if (s->upstream == AS_MASTER ? !s->has_backlog : !s->can_continue)
		s->rdb.replid = s->rdb.offset = 0;
	s->changes = 0;
	s->saves++;
	s->saved_ms = o->w.now;
}

void outage_backup(struct outage *o, int index)
{
	if (o->servers[index].state == IS_RUNNING)
		outage_save(o, index);
	o->backups |= outage_contents(o, index).writes;
}

void outage_fail(struct outage *o, int index, enum server_state state)
{
	o->servers[index].state = state;
}

void outage_stop(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	if (s->persistence == PERSISTS_SNAPSHOTS && !has_stopped(s) && s->state != IS_HUNG)
		outage_save(o, index);
	s->state = IS_STOPPED;
}

void outage_wipe(struct outage *o, int index)
{
	assert_true(has_stopped(&o->servers[index]));
	o->servers[index].memory = o->servers[index].rdb = (struct contents){0};
}

void outage_reconnect(struct outage *o, int index)
{
	struct outage_server *s = &o->servers[index];

	s->state = has_stopped(s) ? IS_STOPPED : IS_RUNNING;
	s->role_ms = o->w.now;
}

/* server.c:loadDataFromDisk */
void outage_start(struct outage *o, int index, int upstream)
{
	struct outage_server *s = &o->servers[index];
	struct contents loaded = outage_contents(o, index);

	assert_true(has_stopped(s));
	if (upstream == AS_CONFIGURED || o->kind == KIND_CLUSTER)
		upstream = s->configured_upstream;
	*s = (struct outage_server){.persistence = s->persistence,
				    .upstream = upstream,
				    .configured_upstream = upstream,
				    .memory = loaded,
				    .rdb = s->rdb,
				    .run = ++o->last_id,
				    .keys_loaded = s->persistence == PERSISTS_AOF ? 0 : loaded.keys,
				    .changes = s->persistence == PERSISTS_AOF ? loaded.keys : 0,
				    .aof_base_bytes = loaded.keys + (loaded.writes != 0),
				    .is_blocked = s->is_blocked,
				    .started_ms = o->w.now,
				    .saved_ms = o->w.now,
				    .reached_ms = o->w.now,
				    .role_ms = o->w.now};
	if (loaded.replid == 0 || (upstream == AS_MASTER && o->is_redis_6)) {
		s->memory.replid = ++o->last_id;
		s->memory.offset = 0;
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

void outage_promote(struct outage *o, int index)
{
	outage_replicaof(o, index, AS_MASTER);
	for (int i = 0; i < o->count; i++)
		if (i != index && o->servers[i].state == IS_RUNNING &&
		    (i == o->master || o->servers[i].upstream != AS_MASTER))
			outage_replicaof(o, i, index);
	o->master = index;
	o->epoch++;
}

/* --- what the voters do ----------------------------------------------------------------------- */

bool outage_is_flagged(const struct outage *o, int index)
{
	const struct outage_server *s = &o->servers[index];

	return s->state != IS_RUNNING && o->w.now - s->reached_ms >= OUTAGE_DOWN_AFTER_MS;
}

static int running_voters(const struct outage *o)
{
	int count = 0;

	for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
		count += o->servers[i].state == IS_RUNNING;
	return count;
}

bool outage_has_majority(const struct outage *o)
{
	return running_voters(o) +
		   (o->kind == KIND_CLUSTER && o->servers[o->master].state == IS_RUNNING) >=
	       2;
}

/* sentinel.c:sentinelSelectSlave, cluster.c:clusterHandleSlaveFailover */
static bool is_eligible(const struct outage *o, const struct outage_server *s)
{
	int64_t until_ms =
	    o->kind == KIND_SENTINEL ? o->servers[o->master].reached_ms : o->w.now - 10000;

	if (s->state != IS_RUNNING || s->upstream == AS_MASTER)
		return false;
	if (s->linked_ms == 0)
		return o->kind == KIND_SENTINEL;
	return until_ms - s->linked_ms <= INT64_C(11) * OUTAGE_DOWN_AFTER_MS;
}

static void fail_over(struct outage *o)
{
	int best = -1;

	for (int i = 0; i < o->count; i++)
		if (is_eligible(o, &o->servers[i]) &&
		    (best < 0 || o->servers[i].memory.offset > o->servers[best].memory.offset))
			best = i;
	if (best >= 0)
		outage_promote(o, best);
	else if (o->kind == KIND_SENTINEL)
		o->retry_ms = o->w.now + RETRY_MS;
}

static void reconfigure(struct outage *o)
{
	const struct outage_server *master = &o->servers[o->master];
	bool is_sane = master->state == IS_RUNNING && master->upstream == AS_MASTER;

	for (int i = 0; i < o->count; i++) {
		const struct outage_server *s = &o->servers[i];
		bool is_due = o->kind == KIND_CLUSTER ? is_sane || running_voters(o) > 0
						      : is_sane && running_voters(o) > 0 &&
							    o->w.now - s->role_ms > CONVERT_MS;

		if (i != o->master && s->state == IS_RUNNING && is_due)
			outage_replicaof(o, i, o->master);
	}
}

static void pass_second(struct outage *o)
{
	o->w.now += 1000;
	if (o->fails_over && outage_is_flagged(o, o->master) && outage_has_majority(o) &&
	    o->w.now >= o->retry_ms)
		fail_over(o);
	reconfigure(o);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_server *s = &o->servers[i];

		if (s->state != IS_RUNNING)
			continue;
		s->reached_ms = o->w.now;
		s->reported_offset = s->memory.offset;
		if (s->upstream == AS_MASTER && s->has_backlog && !o->sends_no_pings)
			s->memory.offset +=
			    o->kind == KIND_SENTINEL ? HELLO_BYTES : REPL_PING_BYTES;
	}
	replicate_all(o);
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

	*o = (struct outage){.w.now = T0, .kind = kind, .count = count, .epoch = 10};
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		bool is_member = i < OUTAGE_MEMBERS;

		o->servers[i] = (struct outage_server){.state = IS_ABSENT,
						       .persistence = p,
						       .configured_upstream =
							   is_member && i > 0 ? 0 : AS_MASTER};
		if (i < (is_member ? count : OUTAGE_MEMBERS + voters))
			outage_start(o, i, AS_CONFIGURED);
	}
}
