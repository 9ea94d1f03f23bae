/*
 * Decides whether clients can write to a master and read from it. It uses only what the servers
 * report (INFO and its error counters) and how they reply to redoubt; it never sends a test write.
 */
#ifndef HEALTH_AVAILABILITY_H
#define HEALTH_AVAILABILITY_H

#include "model/model.h"

/* X(id, the error code that clients get, or "") */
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
	AVAILABILITY_DEGRADED, /* still served, but a pause has just begun or maxclients is reached */
	AVAILABILITY_REFUSED,
};

struct availability {
	enum availability_state state;
	enum denial why;
	int64_t since_ms;     /* 0: the start was not observed */
	double refused_per_s; /* refused commands between the last two INFOs; negative: unknown */
	char reason[112];     /* "out of memory (maxmemory 2.0 GB, noeviction)"; "" if healthy */
	char cure[96];  /* advice for a pause or a full disk: "end it by CLIENT UNPAUSE"; else "" */
	bool reads_too; /* the pause also blocks reads */
};

/* Returns the error code, such as "OOM"; "" if clients get no specific error. */
const char *denial_error(enum denial why);
/* Determine whether the group's master accepts writes, and whether it serves reads. */
void availability_of_writes(const struct model *m, const struct group *g, int64_t now_ms,
			    struct availability *out);
void availability_of_reads(const struct model *m, const struct group *g, int64_t now_ms,
			   struct availability *out);
/*
 * Determines whether a node other than the master serves reads. A replica that has lost its master
 * may not.
 */
void availability_of_replica_reads(const struct node *n, struct availability *out);
/*
 * Returns the used percentage of maxmemory if it is 90 or more and the server will refuse writes at
 * the limit; else 0. A cache that evicts is always full, and gives 0.
 */
int maxmemory_warning_percent(const struct node *n);
/* Returns the bytes that count towards maxmemory, even if no limit is set; or FACT_UNKNOWN. */
int64_t maxmemory_counted_bytes(const struct info_facts *f);
/*
 * True if the server has no key that it may evict, so that it refuses every write above maxmemory.
 */
bool maxmemory_evicts_nothing(const struct info_facts *f);
/*
 * True if all that is known about n is that it refuses all clients, or all new ones. It does
 * respond, so its state is not "unknown".
 */
bool node_refuses_all_clients(const struct node *n);
/* Combines availability_of_writes for all masters: the result is refused if any master refuses. */
void availability_of_all_writes(const struct model *m, const struct deployment *d, int64_t now_ms,
				struct availability *out);

/*
 * True if a PING is needed to settle what INFO leaves open. A server that cannot save refuses PING
 * like a write (server.c:processCommand).
 */
bool availability_needs_ping(const struct node *n);
/*
 * True if n has unexplained blocked clients, so that CLIENT LIST is needed to see whether writes
 * are paused.
 */
bool availability_needs_client_list(const struct node *n, int64_t now_ms);
/* True if a second INFO is needed to see whether a pause or errors continue. */
bool availability_needs_second_poll(const struct node *n);

/* True if n rejects redoubt's password. It is then running, whatever other servers report. */
bool node_rejects_our_password(const struct node *n);

#endif
