/*
 * The recognised lines of server logs, as values. No text of a line is kept, because logs can
 * contain passwords.
 *
 * log_reader.h adds the entries. server_logs_resolve then determines which server wrote
 * each entry, aligns the servers' clocks, and finds their addresses. apply_logs.h turns the
 * result into ordinary events and failover records.
 */
#ifndef SERVER_LOGS_LOG_ENTRIES_H
#define SERVER_LOGS_LOG_ENTRIES_H

#include "base/argv.h"
#include "base/buf.h"
#include "model/failover/failovers.h"
#include "features/reports/reports.h"
#include "features/server_logs/log_warnings.h"

#define LOG_ENTRIES_MAX 50000 /* when it is reached, older entries are dropped */
#define LOG_WRITERS_MAX 8192  /* the lines of further processes are dropped */
#define LOG_PLACE_BYTES 512
#define LOG_SKEW_MS     2500 /* a smaller difference between two clocks can be a delay */

/* The comments name the members of struct log_entry that a kind sets. */
enum log_kind {
	LOG_NONE,
	LOG_PORT,    /* number */
	LOG_STARTED, /* id, of a Sentinel */
	LOG_RDB_AGE, /* number: seconds */
	LOG_KEYS,    /* number: loaded from a snapshot */
	LOG_LOADED_RDB,
	LOG_LOADED_AOF,
	LOG_READY,
	LOG_WARNING,   /* warning, reason */
	LOG_SAVED,     /* the first one, and those after a failure */
	LOG_PEER_VOTE, /* id: the candidate; number: epoch; quorum: a hash of the voter */
	LOG_SHUTDOWN,  /* number: 1 after a signal */
	LOG_SHUTDOWN_FAILED,
	LOG_EXITED,
	LOG_CRASHED,
	LOG_REQUESTED,      /* an operator requested a failover */
	LOG_SENTINEL_EVENT, /* event, about, name, addr, master, id, number, quorum */
	/* On a replica. server_logs_resolve sets `master`. */
	LOG_CONNECTING,  /* addr */
	LOG_MASTER_LOST, /* number: 1 if the replica left on purpose */
	LOG_REFUSED,
	LOG_SYNC_REQUEST, /* id, number: replication id and offset */
	LOG_FULL_SYNC,    /* id, number: offset */
	LOG_MASTER_ID,    /* id */
	LOG_SYNCED,       /* number: 1 after a partial resync */
	LOG_REPLICAOF,    /* addr, self */
	LOG_PROMOTED,     /* self; number: 1 if a Sentinel sent the command */
	/* On a master. */
	LOG_OWN_REPLID,     /* id */
	LOG_REPLICA_ASKS,   /* addr */
	LOG_SERVES_FULL,    /* id: the replica's replication id; addr. If it diverged, number: its
 * offset, quorum: the last common one */
	LOG_SERVED,         /* addr */
	LOG_SERVES_PARTIAL, /* addr, number: offset */
	LOG_YIELD,          /* a step of the FAILOVER command; addr, once the replica is chosen */
	LOG_YIELD_ABORTED,
	/* On a cluster node: this kind and all later ones. Valkey adds `addr` to each id. */
	LOG_OWN_ID,    /* id */
	LOG_OWN_HOST,  /* name */
	LOG_PFAIL,     /* id */
	LOG_FAIL,      /* id; name: the id of the sender, unless that is the writer */
	LOG_FAIL_OVER, /* id; number: 1 for a master with slots */
	LOG_ELECTION,  /* number: epoch */
	LOG_VOTE,      /* id, number: epoch */
	LOG_ELECTED,
	LOG_TAKEOVER,
	LOG_HANDOVER, /* id: the replica that requested a manual failover */
	LOG_ELECTION_EXPIRED,
	LOG_TOO_STALE, /* to start an election */
	LOG_REQUEST_EXPIRED,
	LOG_NEW_MASTER, /* id */
	LOG_CLUSTER_DOWN,
	LOG_CLUSTER_UP,
	LOG_KIND_COUNT
};

/* The strings are pooled, so equal strings have equal pointers. NULL: unknown. */
struct log_entry {
	int64_t at_ms; /* since 1970 */
	uint64_t line;
	uint32_t source, writer; /* indexes */
	uint32_t rank;           /* orders the lines of one millisecond */
	enum log_kind kind;
	enum role role; /* of the writer */
	enum event_kind event;
	enum role about; /* the role of `addr` */
	int64_t number, quorum;
	enum log_warning warning;
	uint32_t repeats;     /* later lines that are folded into this one */
	int64_t span_ms;      /* until the last of them */
	const char *reason;   /* a constant, not pooled */
	bool may_be_late;     /* the writer may have hung before it read this message */
	bool is_anonymous;    /* a role change whose client is redacted, and can be a Sentinel */
	bool is_reversed;     /* its source has the newest line first */
	bool is_failed_start; /* from another process than the running server */
	const char *id, *name, *addr;
	const char *master; /* for +switch-master, the new master */
	const char *self;   /* the writer's address */
};

/* A file, or the output of a command. */
struct log_source {
	const char *name;
	uint64_t lines;
	uint64_t server_lines; /* in the format of a server's log */
	uint64_t recognised;
	bool is_empty, is_no_log;
	const char *reason; /* a well-known error outside the log lines, as from a failed ssh */
	int64_t direction;  /* negative if lines of equal time are in reverse order */
};

/* One process in one source. After server_logs_resolve, the first writer of a server stands for all
 * of them. */
struct log_writer {
	uint32_t source;
	const char *channel; /* the name of the file without rotation suffix, and the prefix */
	const char *name;    /* from the prefix, or the source's */
	int64_t pid, port, first_ms, last_ms;
	int64_t begin_ms, end_ms; /* including routine and unrecognised lines */
	const char *id;           /* Sentinel id or cluster node id */
	const char *addr;         /* the last one */
	bool is_sentinel, is_cluster, has_prefix, has_start;
	bool has_zone;     /* its times do not depend on the local time zone */
	int64_t shift_ms;  /* added to its times */
	bool is_aligned;   /* with most other servers */
	bool is_host;      /* no server: the kernel, systemd, or a writer of a rejected source */
	bool has_run;      /* it logged more than a failed start */
	bool has_conflict; /* another server dates one of its events as if in another zone */
	uint32_t server;   /* the index of its server's first writer */
};

/* The lines that prove a failover. NULL: none. */
struct log_evidence {
	const struct log_entry *steps[STEP_COUNT], *cause;
	bool is_applied;     /* its promotion has changed the nodes' roles */
	bool was_master;     /* the new master, by its own log, before this failover */
	unsigned peer_votes; /* that the leader logged */
};

struct server_logs {
	struct pool *strings;
	struct log_source *sources;
	struct log_writer *writers;
	struct log_entry *entries;
	size_t source_count, source_cap, writer_count, writer_cap, count, cap;
	struct log_address *addresses; /* by id */
	uint64_t dropped;              /* recognised lines beyond a limit */
	const char **members;          /* see server_logs_add_member */
	size_t member_count, member_cap;
	size_t set_count; /* sets of servers that no line links to each other */
	size_t unlinked;  /* entries dropped because no line links them to a member */
	int64_t dropped_until_ms;
	int64_t skew_ms;            /* the largest correction beyond a server's shift_ms */
	int64_t since_ms, until_ms; /* the period to report; set before entries are added */
	struct incident_facts facts;
	struct argv_list skipped; /* files that were not read, not completely, or with doubts */
	size_t directory_len;     /* of the directory with which the names of all sources begin */
	bool is_trimmed; /* entries outside that period were dropped, so it must not change */
	bool lacks_year;
	bool has_zone; /* the aligned times do not depend on the local time zone */
	struct log_evidence evidence[FAILOVERS_MAX]; /* by failover id, modulo the size */
};

struct server_logs *server_logs_new(void);
void server_logs_free(struct server_logs *logs);
/* Returns the index of the new source. */
uint32_t server_logs_add_source(struct server_logs *logs, const char *name);
/* Copies the entry and its strings. An empty string becomes NULL. */
void server_logs_add(struct server_logs *logs, const struct log_entry *entry);
/* Forgets the entries and servers of a source. */
void server_logs_reject(struct server_logs *logs, uint32_t source);
/* Declares the address of the server that has this Sentinel, node or replication id. */
void server_logs_set_address(struct server_logs *logs, const char *id, const char *addr);
/* Declares a watched address. If the logs name any, only the servers linked to one are kept. */
void server_logs_add_member(struct server_logs *logs, const char *addr);
/* Call once, after the last entry was added. Sorts the entries by time. */
void server_logs_resolve(struct server_logs *logs);

/* The times of the first and last line in the period to report. False if there are none. */
bool server_logs_span(const struct server_logs *logs, int64_t *first_ms, int64_t *last_ms);
/* Returns the number of servers whose clock seems to differ, but could not be aligned. */
size_t server_logs_unaligned(const struct server_logs *logs);
bool server_logs_is_server(const struct server_logs *logs, size_t writer);
/* Writes "FILE:LINE", or "" if the entry is NULL. */
const char *server_logs_place(const struct server_logs *logs, const struct log_entry *entry,
			      char out[static LOG_PLACE_BYTES]);
/* True for a role change that no Sentinel sent. */
bool log_is_manual(const struct log_entry *e);
/* True for an error that keeps a server from starting. */
bool log_prevents_start(const struct log_entry *e);
/* True if the pid is likely that of a container, which other servers have too. */
bool log_pid_is_common(int64_t pid);
/* Rounds a difference between two clocks to the nearest one that time zones can cause. */
int64_t log_round_to_zone(int64_t difference_ms);

#endif
