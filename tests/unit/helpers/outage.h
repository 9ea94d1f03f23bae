/*
 * Simulates a group of up to three servers with known contents, under Sentinels, in a cluster or
 * standalone. It is the oracle for statements about data: it shares no code with src, and a model
 * learns of it only through observations. test_outage_rules checks its rules on real servers.
 *
 * outage.c has the behaviour of servers and hosts, outage_voters.c that of the voters,
 * outage_commands.c and outage_polls.c their commands and replies, outage_script.c the language of
 * tests/scenarios, and outage_cases.c the enumerated states. Changes take effect, and reach the
 * model, in outage_run. outage_rig.h runs the whole program against these servers instead.
 */
#ifndef TESTS_OUTAGE_H
#define TESTS_OUTAGE_H

#include "model/plan/answer.h"
#include "observe.h"

/* Servers 0 to 2 are the members. The voters follow: three Sentinels, or two other masters. */
enum { OUTAGE_MEMBERS = 3, OUTAGE_SERVERS = 6, OUTAGE_PORT = 7001, OUTAGE_DOWN_AFTER_MS = 5000 };
enum { OUTAGE_WRITE_BYTES = 3000, OUTAGE_BATCHES = 64, OUTAGE_SHARDS = 3 };
enum { OUTAGE_TICK_MS = 100, OUTAGE_READERS = 6 };
enum { AS_MASTER = -1, AS_CONFIGURED = -2 };

/* A stopped server refuses connections. One that is off has stopped too, but its host is silent. */
enum process_state { IS_RUNNING, IS_HUNG, IS_CUT_OFF, IS_STOPPED, IS_OFF, IS_ABSENT };
enum persistence { PERSISTS_NOTHING, PERSISTS_SNAPSHOTS, PERSISTS_AOF };
enum member_data { HAS_ALL, HAS_STALE, HAS_NOTHING, HAS_UNRELATED };

struct contents {
	uint64_t writes; /* a bit for each batch of writes */
	int keys;
	int replid, offset;
};

/* What outlasts the server's process. */
struct outage_setup {
	char ip[16];
	char alias[16];  /* another address at which redoubt reaches it, or "" */
	char old_ip[16]; /* where cluster nodes seek it until a CLUSTER MEET, or "" */
	int host;
	enum process_state host_state; /* IS_RUNNING, IS_CUT_OFF or IS_OFF */
	int priority, load_s, save_s;
	bool is_cache;
	int manifest_offset; /* Redis 8 records it when it opens or closes an AOF */
	bool is_supervised;  /* it starts after a crash, and when its host boots */
	bool is_destroyed;   /* it never returns */
	bool has_full_disk;
	bool is_unresolved;   /* redoubt cannot look up its name */
	bool has_own_clients; /* they write to it whenever it is a master, even if cut off */
	unsigned forgotten;   /* a bit for each server that it does not list */
	/* A Sentinel's configuration; `monitored` is -1 after SENTINEL REMOVE. */
	int monitored, config_epoch, down_after_ms;
	unsigned duplicates; /* a bit for each replica that it lists at its alias too */
	bool has_other_name; /* it calls its master "other", so the other Sentinels ignore it */
};

struct outage_server {
	struct outage_setup setup;
	enum process_state state;
	enum persistence persistence;
	int upstream, configured_upstream; /* an index, or AS_MASTER */
	struct contents memory, rdb;       /* an AOF always equals the memory */
	int run, linked_run, replid2, fork_offset, backlog_start;
	int changes, saves, keys_loaded, aof_base_bytes, replicated_bytes;
	int full_syncs, partial_syncs; /* served */
	int refused_syncs;             /* set only by tests */
	int reported_offset;           /* as the voters last saw it */
	bool is_linked, has_backlog, can_continue;
	bool is_preferred;  /* the Sentinels list it with a lower priority */
	bool has_reader;    /* another redoubt reads its replication stream */
	bool awaits_rdb;    /* with is_blocked: its master lists it as wait_bgsave */
	bool is_blocked;    /* it cannot log in to any master */
	bool has_dead_link; /* with is_blocked: it still reports its link as up */
	int64_t started_ms, saved_ms, linked_ms, reached_ms, role_ms;
	int64_t restart_ms, loaded_ms, noticed_ms, save_ends_ms, pause_ends_ms;
	struct contents saving;
	bool has_failed_save;
	bool was_elected;     /* since its start */
	uint64_t open_batch;  /* the batch that its clients wrote last */
	bool is_parked;       /* it replicates from port 0; `upstream` is its own index */
	int64_t sync_ends_ms; /* of the full resync that it waits for, or 0 */
	int min_replicas;     /* min-replicas-to-write */
	int reader_count;     /* connections of redoubt that it lists as replicas */
	char readers[OUTAGE_READERS][64];
};

struct outage {
	struct world w; /* w.m is NULL while nobody watches */
	enum deployment_kind kind;
	bool is_redis_6;     /* 6.2 instead of 7.0 and later */
	bool fails_over;     /* the voters replace a master that is down */
	bool sends_no_pings; /* offsets grow only with writes */
	bool is_redis_8;
	bool is_valkey_9; /* only the versions differ */
	bool has_clients; /* they write to `master` every second */
	int down_after_ms;
	int quorum;   /* that the Sentinels report; 0: a majority */
	int notice_s; /* until the voters reach a server that has been reconnected */
	int sync_ms;  /* the duration of a full resync */
	int count;
	struct outage_server servers[OUTAGE_SERVERS];
	int master, epoch; /* by the voters; standalone: the server that was promoted last */
	int64_t retry_ms;
	int last_id, write_count;
	int owners[OUTAGE_SHARDS - 1]; /* of the other shards' slots */
	int batch_sizes[OUTAGE_BATCHES];
	uint64_t closed_batches; /* clients add no writes to these */
	uint32_t polled_id;      /* the node that receives the replies */
	struct contents archive; /* an old backup, for scripts */
};

/* Server 0 is the master of the others. All are empty, and nobody watches. */
void outage_init(struct outage *o, enum deployment_kind kind, int count, enum persistence p);
/* Starts a new model, in which one section names every server. End it with world_end(&o->w). */
void outage_watch(struct outage *o);
/* The same with targets on the command line, a bit for each. The others must be discovered. */
void outage_watch_targets(struct outage *o, unsigned targets);
void outage_run(struct outage *o, int seconds);
/* The same without polls. */
void outage_pass(struct outage *o, int seconds);
void outage_poll(struct outage *o);
/* For a caller that sets the time itself: call at each multiple of OUTAGE_TICK_MS. Clients write. */
void outage_tick(struct outage *o);

/* These three give what the server would reply. */
void outage_info(const struct outage *o, int index, struct buf *text);
void outage_cluster_nodes(const struct outage *o, int index, struct buf *text);
struct cluster_info_facts outage_cluster_info(const struct outage *o);
/* Returns a Sentinel's entry for server `index`. `flags` has the kind of entry. */
struct sentinel_instance outage_listing(const struct outage *o, const struct outage_setup *sentinel,
					int index, uint32_t flags);
/* True if the voter `index` knows the other server. */
bool outage_lists(const struct outage *o, int index, int other);

/* Writes a batch that changes the number of keys; linked replicas receive it. */
void outage_write(struct outage *o, int index, int key_change);
/* Returns a bit for each batch that was ever written. */
uint64_t outage_all_writes(const struct outage *o);
void outage_save(struct outage *o, int index);
/* BGSAVE, which takes save_s. */
void outage_begin_save(struct outage *o, int index);
/* Hangs, cuts off or crashes a server. */
void outage_fail(struct outage *o, int index, enum process_state state);
/* Cuts off (IS_CUT_OFF) or powers off (IS_OFF) the server's host. */
void outage_fail_host(struct outage *o, int index, enum process_state state);
/* Stops the service. The server saves if it has save points, and no supervisor restarts it. */
void outage_stop(struct outage *o, int index);
/* Deletes the data files of a stopped server. */
void outage_wipe(struct outage *o, int index);
/* Ends a hang, or brings back the server's whole host. Only supervised servers start at boot. */
void outage_reconnect(struct outage *o, int index);
/* upstream is an index, AS_MASTER or AS_CONFIGURED. A cluster node always starts as configured. */
void outage_start(struct outage *o, int index, int upstream);
/* REPLICAOF or CLUSTER REPLICATE on this server alone; AS_MASTER is NO ONE. */
void outage_replicaof(struct outage *o, int index, int upstream);
/* A failover or :repoint: the voters and the running replicas follow. */
void outage_promote(struct outage *o, int index);
/* Executes a command; argv ends with NULL. Returns its error, or NULL. An unknown one fails the test. */
const char *outage_command(struct outage *o, int index, const char *const *argv);
/* The same, but an unknown command returns outage_unknown_command. */
const char *outage_try_command(struct outage *o, int index, const char *const *argv);
extern const char outage_unknown_command[];
void outage_answer(struct outage *o, int index, enum operator_answer answer);

/* Returns the replica that the voters would promote, apart from the bits of `excluded`; or -1. */
int outage_select_replica(const struct outage *o, unsigned excluded);
/* The voters promote a replica. Sentinels demote a running master only some seconds later. */
void outage_elect(struct outage *o, int index);
void outage_run_voters(struct outage *o);
void outage_exchange_hellos(struct outage *o);

/* Returns what is in the server's memory, or in its files if it has stopped. */
struct contents outage_contents(const struct outage *o, int index);
/* Returns the writes that any member still has, without the backups. */
uint64_t outage_surviving(const struct outage *o);
/* True if the voters have not reached the server for down_after_ms. */
bool outage_is_flagged(const struct outage *o, int index);
bool outage_has_majority(const struct outage *o);
bool outage_is_loading(const struct outage *o, int index);
/* True if the server is running, reachable and not loading. */
bool outage_is_serving(const struct outage *o, int index);
bool outage_accepts_writes(const struct outage *o, int index);
int outage_good_replicas(const struct outage *o, int index);
bool outage_is_sentinel(const struct outage *o, int index);
/* Returns the server that `from` reaches at this address, or -1. */
int outage_resolve(const struct outage *o, int from, const char *host, const char *port);
const struct node *outage_node(const struct outage *o, int index);
int outage_index(const struct node *n);

/* Returns "db1" to "db3", "s1" to "s3" for Sentinels, or "m2" and "m3" for the other masters. */
const char *outage_name(const struct outage *o, int index);
/* Executes one line of a scenario, and appends its output. *o is zeroed before the first line. */
void outage_execute(struct outage *o, const char *line, struct buf *out);

struct outage_case {
	enum deployment_kind kind;
	enum persistence persistence;
	bool is_watched;
	bool has_hosts; /* the voters share the members' hosts, which are cut off or lose power */
	int count;
	enum process_state states[OUTAGE_MEMBERS];
	enum member_data data[OUTAGE_MEMBERS]; /* in memory, before the server fails */
	char name[160];
};

/*
 * Calls `check` in about `sample` of the enumerated states, or in all if $OUTAGE_CASES is "all".
 * A number there selects one case. Automatic failover is enabled, but has not happened yet.
 */
void outage_enumerate(int sample, void (*check)(struct outage *o, const struct outage_case *c));
void outage_enumerate_hosts(int sample,
			    void (*check)(struct outage *o, const struct outage_case *c));
/* True if `wanted`, a value of $OUTAGE_CASES, is "all", that name, or a part such as "2/5" with it. */
bool outage_case_is_wanted(const char *name, const char *wanted);
/* Appends the scenario that outage_stage executes. */
void outage_case_script(const struct outage_case *c, struct buf *out);
void outage_stage(struct outage *o, const struct outage_case *c);

#endif
