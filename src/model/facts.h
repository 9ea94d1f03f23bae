/* What a reply said, as plain values: the parsers of src/io/redis fill these, the model keeps copies.
 * All strings are cleaned. A number that the server did not give is FACT_UNKNOWN. */
#ifndef MODEL_FACTS_H
#define MODEL_FACTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/endpoint.h"
#include "model/info_fields.h"

#define FACT_UNKNOWN INT64_MIN
#define FACT_UNKNOWN_DOUBLE (-1.0) /* for rates and ratios, which are never negative */

/* The sum, unless the value is not known. */
static inline int64_t fact_add(int64_t value, int64_t more)
{
	return value == FACT_UNKNOWN ? FACT_UNKNOWN : value + more;
}

/* See model/lost_writes/stream_readers.h. */
#define STREAM_READERS_MAX 2
#define READER_NAME_BYTES  96

#define ID_BYTES    41  /* 40 hex digits of a run id or cluster node id */
#define SLOT_COUNT  16384
#define MASTER_NAME_BYTES 128 /* name of a Sentinel's master */
/* Such a name, or an address with a word before it: "cluster db1:6379", "TAKEOVER db1:6379". */
#define NAME_BYTES WITH_ADDRESSES(1, 25)
/* A master sends PING to its replicas, whether clients write or not. It has so many bytes in the replication stream. */
#define REPL_PING_BYTES 14

/* The first word of an error reply, or a failure of our own. */
enum server_error {
	ERROR_NONE,
	ERROR_OTHER,      /* see the text */
	ERROR_NOAUTH,     /* NOAUTH: no password given */
	ERROR_WRONGPASS,  /* WRONGPASS, or ERR invalid password (up to Redis 5) */
	ERROR_NO_PASSWORD_SET, /* ERR AUTH ... called without any password configured */
	ERROR_NOPERM,     /* NOPERM: the ACL lacks a permission */
	ERROR_LOADING,
	ERROR_BUSY,
	ERROR_MASTERDOWN,
	ERROR_READONLY,
	ERROR_CLUSTERDOWN,
	ERROR_INPROG,     /* a failover is already running */
	ERROR_NOGOODSLAVE,
	ERROR_NOQUORUM,
	ERROR_UNKNOWN_COMMAND,
	ERROR_DENIED,     /* protected mode */
	ERROR_MAXCLIENTS,
	ERROR_TLS,        /* no TLS connection: the text says which side refuses what */
	ERROR_MISCONF,    /* writes and PING are refused: it cannot save */
	ERROR_PAUSED,     /* no command is answered, and errors are: CLIENT PAUSE ALL */
};

enum server_mode { MODE_UNKNOWN, MODE_STANDALONE, MODE_CLUSTER, MODE_SENTINEL };
enum role { ROLE_UNKNOWN, ROLE_MASTER, ROLE_REPLICA, ROLE_SENTINEL };
/* Key frames store the values of these two: add new ones at the end. PROGRAM_REDIS includes Valkey. */
enum program { PROGRAM_REDIS, PROGRAM_DRAGONFLY, PROGRAM_KVROCKS, PROGRAM_KEYDB, PROGRAM_COUNT };
enum provider { PROVIDER_NONE, PROVIDER_ELASTICACHE, PROVIDER_MEMORYDB, PROVIDER_AZURE, PROVIDER_REDIS_ENTERPRISE,
		PROVIDER_UPSTASH, PROVIDER_AIVEN, PROVIDER_DIGITALOCEAN, PROVIDER_COUNT };

/* True if the program has its own replication protocol, which counts records instead of bytes. */
static inline bool program_counts_records(enum program p)
{
	return p == PROGRAM_DRAGONFLY || p == PROGRAM_KVROCKS;
}

/* A replica as its master's INFO lists it (slaveN:). */
struct info_replica {
	struct endpoint addr;   /* as the replica announced it */
	char state[16];         /* online, wait_bgsave, send_bulk, ... */
	int64_t offset;         /* acknowledged; 0 unless online */
	int64_t lag_s;          /* whole seconds since the last ACK: silence, not age of data */
	int64_t lag_records;    /* instead of offset and lag_s, if program_counts_records */
};

/* What a peer relays of a data node, in SENTINEL INFO-CACHE or CLUSTER SHARDS. Numbers may be FACT_UNKNOWN. */
struct relayed_facts {
	char id[ID_BYTES]; /* its run id, or cluster id */
	int64_t age_ms, offset, lag_bytes;
	bool is_loading, is_receiving, lacks_replicas; /* lacks_replicas: for min-replicas-to-write */
};

struct slot_range { uint16_t first, last; };

#define FACT_NUMBER(kind, member, name)      int64_t member;
#define FACT_RATIO(member, name)             double member;
#define FACT_TEXT(kind, member, bytes, name) char member[bytes];

/* INFO, default sections. server.c:genRedisInfoString of each version. */
struct info_facts {
	char version[24];       /* valkey_version where given, else redis_version */
	bool valkey;
	bool lists_modules;     /* `modules` is known and complete */
	bool is_active_replica; /* a KeyDB master that also replicates from another one */
	enum program program;
	enum provider provider;
	char program_version[24]; /* if `version` is only the Redis version that it emulates; else "" */
	char modules[192];      /* "search=20810 bf=20612 " */
	char first_reader[READER_NAME_BYTES], second_reader[READER_NAME_BYTES]; /* of its stream; "": none */
	enum server_mode mode;
	enum role role;
	struct endpoint master; /* replica: whom it follows; unset otherwise */
	INFO_TEXTS(FACT_TEXT)
	INFO_ALL_NUMBERS(FACT_NUMBER)
	INFO_RATIOS(FACT_RATIO)
	struct info_replica *replicas; /* owned by whoever owns the struct's storage; see parsers */
	size_t replica_count;
	size_t replica_cap;
};

/* True for a replica that was given port 0 as its master's port, as a switchover does to make a master read-only. */
static inline bool info_is_parked(const struct info_facts *f)
{
	return f->role == ROLE_REPLICA && f->mode != MODE_CLUSTER && f->master_link_up == 0 &&
	       f->master.port == 0 && f->master.host[0] == '\0';
}

/* Sentinel's flags, one bit each; SENTINEL MASTERS/REPLICAS/SENTINELS "flags". */
enum sentinel_flag {
	SFLAG_S_DOWN               = 1u << 0,
	SFLAG_O_DOWN               = 1u << 1,
	SFLAG_MASTER               = 1u << 2,
	SFLAG_SLAVE                = 1u << 3,
	SFLAG_SENTINEL             = 1u << 4,
	SFLAG_DISCONNECTED         = 1u << 5,
	SFLAG_MASTER_DOWN          = 1u << 6,
	SFLAG_FAILOVER_IN_PROGRESS = 1u << 7,
	SFLAG_PROMOTED             = 1u << 8,
	SFLAG_RECONF_SENT          = 1u << 9,
	SFLAG_RECONF_INPROG        = 1u << 10,
	SFLAG_RECONF_DONE          = 1u << 11,
	SFLAG_FORCE_FAILOVER       = 1u << 12,
	SFLAG_COORDINATED_FAILOVER = 1u << 13,
	SFLAG_SCRIPT_KILL_SENT     = 1u << 14,
	SFLAG_MASTER_REBOOT        = 1u << 15,
};

/* One map of SENTINEL MASTERS, REPLICAS or SENTINELS; fields of the other two stay unknown.
 * sentinel.c:addReplySentinelRedisInstance. Ages and times in ms. */
struct sentinel_instance {
	char name[MASTER_NAME_BYTES];
	bool name_cleaned;      /* the name is not what the server said, byte for byte: nothing to send */
	struct endpoint addr;   /* host empty: its name does not resolve at the Sentinel */
	char run_id[ID_BYTES];
	uint32_t flags;         /* enum sentinel_flag */
	enum role role_reported;
	INSTANCE_NUMBERS(FACT_NUMBER)
	char failover_state[24]; /* of a master */
	int64_t master_link_ok;  /* of a replica: 0, 1 */
	char voted_leader[ID_BYTES];
};

struct sentinel_list { /* reply to one of the three */
	struct sentinel_instance *items;
	size_t count;
};

struct ckquorum_facts {
	bool ok;
	int64_t usable;    /* Sentinels; unknown when not said */
	char message[256]; /* the server's words */
};

/* ROLE, short form. */
struct role_facts {
	enum role role;
	int64_t offset;
	struct endpoint master;
	char state[16]; /* replica's link: connect, connecting, sync, connected */
};

#define COMMAND_NAME_BYTES    32
#define UNLISTED_COMMANDS_MAX 16

/* CLIENT LIST. */
struct clients_facts {
	int64_t blocked;   /* clients that wait for something */
	int64_t postponed; /* of these, with a command that never waits by itself: the server is paused */
	/* The commands of blocked clients that are not in redoubt's lists. */
	char unlisted[UNLISTED_COMMANDS_MAX][COMMAND_NAME_BYTES];
	size_t unlisted_count;
};

/* A line of CLIENT LIST whose last command fails over: whoever started that, while it is still there. */
#define STARTER_COMMAND_BYTES 20
struct starter_facts {
	char addr[80];          /* of the client */
	char name[48], user[48], library[48]; /* as it gave them; "" none, or not known to that version */
	char operator_name[48]; /* of another redoubt, which names its connection so; "" it is none */
	char command[STARTER_COMMAND_BYTES]; /* "cluster|failover" */
	int64_t idle_s;         /* since that command */
};

#define STARTERS_MAX 8
struct starters_facts {
	struct starter_facts items[STARTERS_MAX]; /* in the list's order: the oldest connection first */
	size_t count;
};

/* Faults of a client that harm it or the server. INFO counts all but three; key frames have their numbers. */
enum client_fault {
	FAULT_WRITES_TO_REPLICA,
	FAULT_WRONG_PASSWORD,
	FAULT_NO_PASSWORD,
	FAULT_FORBIDDEN,
	FAULT_READS_NOT, /* its answers fill the server's memory */
	FAULT_NO_HELLO,  /* its user lacks the Sentinels' channel */
	FAULT_TURNED_AWAY,
	FAULT_OUTPUT_LIMIT, /* this and the next two: the server closes its connection */
	FAULT_QUERY_LIMIT,
	FAULT_MEMORY_LIMIT,
	FAULT_UNKNOWN_SCRIPT,
	FAULT_UNKNOWN_GROUP,
	FAULT_COMMAND_FAILS, /* ERR, at a master */
	FAULT_PUBLISHES,     /* a fault only at an old master */
	FAULT_IS_SENTINEL,   /* no fault: shows the Sentinels' user */
	FAULT_NO_PROMOTION,  /* a command of a Sentinel's transaction was denied */
	FAULT_LAST_LOGIN,    /* no fault: dates the last failed login */
	FAULT_COUNT
};

/* The client that does so most, by CLIENT LIST or ACL LOG. "": not told. */
struct culprit {
	enum client_fault fault;
	char addr[64], name[48], user[48];
	char command[32]; /* its last one, or the forbidden one */
	int64_t idle_s;   /* only of FAULT_PUBLISHES and FAULT_LAST_LOGIN */
};

#define UNNAMED_USER "?" /* of a failed login, in place of an unknown name, which may be a password */

struct culprits_facts {
	struct culprit items[FAULT_COUNT];
	size_t count;
};

/* An atomic migration, as either side lists it: both know it by one name. Times are the server's. */
#define MIGRATION_RANGES_MAX 16
struct migration_facts {
	char name[ID_BYTES], source[ID_BYTES], target[ID_BYTES];
	struct slot_range ranges[MIGRATION_RANGES_MAX]; /* the first of them */
	size_t range_count;
	uint32_t slots;
	int64_t created_s, updated_s, remaining_bytes;
	char state[24], message[120];
};

#define MIGRATIONS_MAX 32
struct migrations_facts {
	struct migration_facts items[MIGRATIONS_MAX]; /* the newest first; of more, those that run or ended last */
	size_t count;
};

/* CLUSTER SLOT-STATS of so many slots at most. cpu_us: since that node has the slot; only where it is measured. */
#define SLOT_STATS_MAX  1024
#define SLOT_FIGURE_MAX (INT64_C(1) << 50)
struct slot_stat {
	uint16_t slot;
	int64_t keys, cpu_us;
};
struct slot_stats_facts {
	struct slot_stat items[SLOT_STATS_MAX];
	size_t count;
};

/* Certificate dates from a TLS handshake, in seconds since 1970; 0: not known. */
#define CERTIFICATE_S_MAX (INT64_C(1) << 38) /* beyond the year 9999 */
struct certificate_dates { int64_t from_s, until_s; };
struct certificate_facts {
	struct certificate_dates server; /* of the certificate in its chain that expires first */
	struct certificate_dates own;    /* of redoubt's client certificate */
	bool of_issuer; /* that first one is an authority's */
	bool verified;  /* not with --insecure */
	bool refused;   /* by us, for another reason than its dates */
	bool lacks_host;     /* it does not name the host that we asked for, apart from --sni */
	bool has_no_address; /* it names no IP address at all */
};

/* INFO commandstats: a command's calls and their time since the server's start. Never its arguments. */
#define COMMAND_STATS_MAX  64
#define COMMAND_FIGURE_MAX (INT64_C(1) << 52)
struct command_stat {
	char name[COMMAND_NAME_BYTES]; /* as it is typed: "CLIENT LIST" */
	int64_t calls, us;
	int64_t refused, failed; /* errors before and while it ran; only the latter are calls. 0 before Redis 6.2 */
	int64_t share; /* in the model: thousandths of the time since the commandstats before */
};
struct commands_facts {
	struct command_stat items[COMMAND_STATS_MAX];
	int64_t monitor_calls, publish_calls;
	int64_t flushall_calls, flushdb_calls;
	size_t count;
};

/* CLUSTER INFO. */
struct cluster_info_facts {
	bool state_ok;
	int64_t slots_assigned, slots_ok, slots_pfail, slots_fail;
	int64_t known_nodes, size, current_epoch, my_epoch;
	int64_t migrations_running; /* atomic ones; Redis 8.4+ */
	int64_t meets_sent, meets_received, votes_requested, votes_received; /* unknown until there is one */
	int64_t switchovers_received; /* as a master, from its replicas; unknown until there is one */
	int64_t fails_sent, fails_received; /* FAIL messages about any node; likewise */
};

enum cluster_flag {
	CFLAG_MYSELF     = 1u << 0,
	CFLAG_MASTER     = 1u << 1,
	CFLAG_SLAVE      = 1u << 2,
	CFLAG_PFAIL      = 1u << 3,
	CFLAG_FAIL       = 1u << 4,
	CFLAG_HANDSHAKE  = 1u << 5,
	CFLAG_NOADDR     = 1u << 6,
	CFLAG_NOFAILOVER = 1u << 7,
};

/* An open slot on the myself line: [slot->-peer] migrating, [slot-<-peer] importing. */
struct open_slot {
	uint16_t slot;
	bool importing;
	char peer[ID_BYTES];
	/* The model's: */
	uint32_t peer_id;  /* its node; 0: no member */
	bool half;         /* that one does not say so */
	int64_t since_ms;
	/* Keys that its source still has of it: the last count, and two before it, by which they move. */
	int64_t keys, from_keys, next_keys;
	int64_t keys_ms, from_ms, next_ms; /* keys_ms 0: nobody counted */
	int64_t fell_ms;   /* keys left it last, or it was first counted */
};

/* One line of CLUSTER NODES. Slots point into the list's shared arrays. */
struct cluster_node_line {
	char id[ID_BYTES];
	struct endpoint addr;   /* host empty: the asked node's own address */
	char hostname[ENDPOINT_HOST_BYTES]; /* cluster-announce-hostname (7.0+); "" none */
	uint16_t bus_port;      /* of the cluster bus; 0 not given */
	bool is_hidden;         /* its host is empty because it was a secret: io/redis/bus_secret.h */
	uint32_t flags;         /* enum cluster_flag */
	char master_id[ID_BYTES]; /* "" for masters */
	int64_t ping_sent_ms, pong_recv_ms, config_epoch;
	bool link_connected;
	const struct slot_range *slots;
	size_t slot_count;
	const struct open_slot *open;
	size_t open_count;
};

struct cluster_nodes_facts {
	struct cluster_node_line *lines;
	size_t count;
	size_t malformed; /* lines that were passed over */
};

/* What a Sentinel publishes on the data nodes every 2 s: sentinel.c:sentinelSendHello. */
#define SENTINEL_HELLO_CHANNEL "__sentinel__:hello"
struct sentinel_hello {
	struct endpoint sentinel, master;
	char run_id[ID_BYTES]; /* of the Sentinel */
	char master_name[MASTER_NAME_BYTES];
};

/* A message of a Sentinel. Kinds are in model/events/event.h; unknown channels keep their name. */
struct sentinel_message {
	char channel[48];          /* cleaned: "+sdown" */
	char instance_type[12];    /* master, slave, sentinel, or "" */
	char name[NAME_BYTES];     /* the instance's own name (ip:port of a replica, run id of a Sentinel) */
	struct endpoint addr;      /* the instance; unset when the payload has none */
	char master_name[MASTER_NAME_BYTES];
	struct endpoint master;
	struct endpoint new_master; /* +switch-master */
	char run_id[ID_BYTES];     /* +vote-for-leader: the candidate */
	int64_t epoch;             /* +new-epoch, +vote-for-leader */
	char detail[WITH_ADDRESSES(2, 192)]; /* what follows the address, or the whole payload when not understood */
};

#endif
