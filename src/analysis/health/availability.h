/*
 * Decides whether clients can write to a master and read from it. It uses only what the servers
 * report (INFO and its error counters) and how they reply to redoubt; it never sends a test write.
 *
 * min-replicas-to-write and cluster-allow-reads-when-down have no safe default. If they are
 * unreadable, the availability is unknown until error counters prove it.
 */
#ifndef HEALTH_AVAILABILITY_H
#define HEALTH_AVAILABILITY_H

#include "model/model.h"

/*
 * Lists the reasons why a server does not serve its clients. Each row is X(enum value, error code
 * that clients get). The code is "" if clients get no specific error.
 */
#define DENIALS(X)                                                                                 \
	X(DENIED_NOT, "")                                                                          \
	X(DENIED_NO_MASTER, "")                                                                    \
	X(DENIED_DOWN, "")                                                                         \
	X(DENIED_REPLICA, "READONLY")                                                              \
	X(DENIED_BUSY, "BUSY")                                                                     \
	X(DENIED_LOADING, "LOADING")                                                               \
	X(DENIED_CLUSTER, "CLUSTERDOWN")                                                           \
	X(DENIED_MEMORY, "OOM")                                                                    \
	X(DENIED_DISK, "MISCONF")                                                                  \
	X(DENIED_REPLICAS, "NOREPLICAS")                                                           \
	X(DENIED_STALE, "MASTERDOWN")                                                              \
	X(DENIED_PAUSE, "")                                                                        \
	X(DENIED_FULL, "ERR")                                                                      \
	X(DENIED_CERTIFICATE, "")

enum denial {
#define X(id, error) id,
	DENIALS(X)
#undef X
};

enum availability_state {
	AVAILABILITY_UNKNOWN,
	AVAILABILITY_OK,
	/* Clients are still served, but a client pause has just begun or maxclients is reached. */
	AVAILABILITY_DEGRADED,
	AVAILABILITY_REFUSED,
};

struct availability {
	enum availability_state state;
	enum denial why;
	int64_t since_ms; /* when this state began; 0: redoubt did not observe the start */
	/* Commands refused per second between the last two INFO replies; negative: unknown. */
	double refused_per_s;
	/*
	 * Why clients are refused, such as "out of memory (maxmemory 2.0 GB, noeviction)"; "" if
	 * the server is healthy.
	 */
	char reason[112];
	/* Advice for a client pause or a full disk, such as "end the pause with CLIENT UNPAUSE"; else "". */
	char advice[96];
	/* To end the pause: the command that takes ABORT, or NULL; then CLIENT UNPAUSE. */
	const char *command_to_abort;
	bool needs_unpause;
	int64_t ends_within_ms; /* the server's own timer ends the pause; 0: it does not */
	bool reads_too;         /* the client pause blocks reads as well as writes */
};

/* Returns the error code that clients get for `why`, such as "OOM"; "" if there is none. */
const char *denial_error(enum denial why);
/* Determines whether the group's master accepts writes. */
void availability_of_writes(const struct model *m, const struct group *g, struct availability *out);
/* The same without since_ms, which takes a pass over all shards while a cluster is down. */
void availability_of_writes_undated(const struct model *m, const struct group *g,
				    struct availability *out);
/* The same for any server that has the master role. g and n may be NULL. */
void availability_of_server(const struct model *m, const struct group *g, const struct node *n,
			    struct availability *s);
/* Determines whether the group's master serves reads. */
void availability_of_reads(const struct model *m, const struct group *g, struct availability *out);
/*
 * Determines whether a node other than the master serves reads. A replica that has lost the link to
 * its master may refuse them.
 */
void availability_of_replica_reads(const struct node *n, struct availability *out);
/*
 * Returns the percentage of maxmemory in use if it deserves a warning; else 0. That is the case
 * from 90 % on, if the server will refuse writes at the limit. A cache that evicts keys is always
 * full, so it gets no warning.
 */
int maxmemory_warning_percent(const struct node *n);
/* Returns the bytes that count towards maxmemory, even if no limit is set; or FACT_UNKNOWN. */
int64_t maxmemory_counted_bytes(const struct info_facts *f);
/*
 * True if the server has no key that it may evict, so that it refuses every write above maxmemory.
 */
bool maxmemory_evicts_nothing(const struct info_facts *f);
/* True under an allkeys policy, as in a cache. */
bool maxmemory_evicts_any_key(const struct info_facts *f);
/*
 * True if n refuses all clients, or all new ones, and has never returned INFO. The error replies
 * prove that n is running, so its state is not "unknown".
 */
bool node_refuses_all_clients(const struct node *n);
/*
 * Determines whether all masters of the deployment accept writes. The result is
 * AVAILABILITY_REFUSED if any master refuses them. Its reason and start are those of `subject`
 * (may be NULL) if that group refuses, and otherwise those of the first group that does.
 */
void availability_of_all_writes(const struct model *m, const struct deployment *d,
				const struct group *subject, struct availability *out);

/*
 * True if redoubt must send PING to find out whether n refuses clients: n has failed to write to
 * its disk, or has lost the link to its master. A server that refuses writes because it cannot save
 * also refuses PING (server.c:processCommand).
 */
bool availability_needs_ping(const struct node *n);
/*
 * True if n has unexplained blocked clients, so that CLIENT LIST is needed to see whether writes
 * are paused.
 */
bool availability_needs_client_list(const struct node *n, int64_t now_ms);
/* True if a second INFO is needed to see whether a pause or errors continue. */
bool availability_needs_second_poll(const struct node *n);

/*
 * True if n rejects redoubt's password. The rejection proves that n is running, even if other
 * servers report it as down.
 */
bool node_rejects_our_password(const struct node *n);

#endif
