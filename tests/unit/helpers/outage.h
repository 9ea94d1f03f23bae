/*
 * Simulates a group of up to three servers with known contents, under Sentinels, in a cluster or
 * standalone. It is the oracle for statements about data: it shares no code with src, and a model
 * learns of it only through observations. test_outage_rules checks its rules on real servers.
 *
 * outage.c has the servers' behaviour, outage_polls.c their replies, and outage_cases.c the
 * enumerated states. Changes take effect, and reach the model, in outage_run.
 */
#ifndef TESTS_OUTAGE_H
#define TESTS_OUTAGE_H

#include "observe.h"

/* Servers 0 to 2 are the members. The voters follow: three Sentinels, or two other masters. */
enum { OUTAGE_MEMBERS = 3, OUTAGE_SERVERS = 6, OUTAGE_PORT = 7001, OUTAGE_DOWN_AFTER_MS = 5000 };
enum { OUTAGE_WRITE_BYTES = 3000 };
enum { AS_MASTER = -1, AS_CONFIGURED = -2 };

/* A stopped server refuses connections. One that is off has stopped too, but its host is silent. */
enum server_state { IS_RUNNING, IS_HUNG, IS_CUT_OFF, IS_STOPPED, IS_OFF, IS_ABSENT };
enum persistence { PERSISTS_NOTHING, PERSISTS_SNAPSHOTS, PERSISTS_AOF };
enum member_data { HAS_ALL, HAS_STALE, HAS_NOTHING, HAS_UNRELATED };

struct contents {
	uint64_t writes; /* a bit for each batch of writes */
	int keys;
	int replid, offset;
};

struct outage_server {
	enum server_state state;
	enum persistence persistence;
	int upstream, configured_upstream; /* an index, or AS_MASTER */
	struct contents memory, rdb;       /* an AOF always equals the memory */
	int run, linked_run, replid2, fork_offset, backlog_start;
	int changes, saves, keys_loaded, aof_base_bytes, replicated_bytes;
	int full_syncs, partial_syncs; /* served */
	int reported_offset;           /* as the voters last saw it */
	bool is_linked, has_backlog, can_continue;
	bool is_preferred;  /* the Sentinels list it with a lower priority */
	bool awaits_rdb;    /* with is_blocked: its master lists it as wait_bgsave */
	bool is_blocked;    /* it cannot log in to any master */
	bool has_dead_link; /* with is_blocked: it still reports its link as up */
	int64_t started_ms, saved_ms, linked_ms, reached_ms, role_ms;
};

struct outage {
	struct world w; /* w.m is NULL while nobody watches */
	enum deployment_kind kind;
	bool is_redis_6;     /* 6.2 instead of 7.0 and later */
	bool fails_over;     /* the voters replace a master that is down */
	bool sends_no_pings; /* offsets grow only with writes */
	int count;
	struct outage_server servers[OUTAGE_SERVERS];
	int master, epoch; /* by the voters; standalone: the server that was promoted last */
	int64_t retry_ms;
	int last_id, write_count;
	uint64_t backups; /* the writes that outage_backup has copied */
};

/* Server 0 is the master of the others. All are empty, and nobody watches. */
void outage_init(struct outage *o, enum deployment_kind kind, int count, enum persistence p);
/* Starts a new model, in which one section names every server. End it with world_end(&o->w). */
void outage_watch(struct outage *o);
void outage_run(struct outage *o, int seconds);
void outage_poll(struct outage *o);

/* Writes a batch that changes the number of keys; linked replicas receive it. */
void outage_write(struct outage *o, int index, int key_change);
void outage_save(struct outage *o, int index);
/* Hangs, cuts off or crashes a server. */
void outage_fail(struct outage *o, int index, enum server_state state);
/* SHUTDOWN, which saves if there are save points. */
void outage_stop(struct outage *o, int index);
/* Deletes the data files of a stopped server. */
void outage_wipe(struct outage *o, int index);
/* Ends a hang or a partition. A host that was off returns with its server stopped. */
void outage_reconnect(struct outage *o, int index);
/* upstream is an index, AS_MASTER or AS_CONFIGURED. A cluster node always starts as configured. */
void outage_start(struct outage *o, int index, int upstream);
/* REPLICAOF or CLUSTER REPLICATE on this server alone; AS_MASTER is NO ONE. */
void outage_replicaof(struct outage *o, int index, int upstream);
/* A failover or :repoint: the voters and the running replicas follow. */
void outage_promote(struct outage *o, int index);
/* Copies the server's files, after a BGSAVE if it is running. */
void outage_backup(struct outage *o, int index);

/* Returns what is in the server's memory, or in its files if it has stopped. */
struct contents outage_contents(const struct outage *o, int index);
/* Returns the writes that any member still has, without the backups. */
uint64_t outage_surviving(const struct outage *o);
/* True if the voters have not reached the server for OUTAGE_DOWN_AFTER_MS. */
bool outage_is_flagged(const struct outage *o, int index);
bool outage_has_majority(const struct outage *o);
const struct node *outage_node(const struct outage *o, int index);
int outage_index(const struct node *n);

struct outage_case {
	enum deployment_kind kind;
	enum persistence persistence;
	bool is_watched;
	int count;
	enum server_state states[OUTAGE_MEMBERS];
	enum member_data data[OUTAGE_MEMBERS]; /* in memory, before the server fails */
	char name[160];
};

/*
 * Calls `check` in about `sample` of the enumerated states, or in all if $OUTAGE_CASES is "all".
 * A number there selects one case. Automatic failover is enabled, but has not happened yet.
 */
void outage_enumerate(int sample, void (*check)(struct outage *o, const struct outage_case *c));
void outage_stage(struct outage *o, const struct outage_case *c);

#endif
