/* Can clients write to a master, and read from it? By what the servers say of themselves: INFO, its
 * counts of refused commands, and how they answer us. Nothing is written for it. */
#ifndef VERDICT_WRITES_H
#define VERDICT_WRITES_H

#include "model/model.h"

/* X(id, the first word of the error that clients get, or "") */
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

enum service_state {
	SERVICE_UNKNOWN,
	SERVICE_OK,
	SERVICE_SHAKY, /* served, or nearly so: a pause that has only begun, no room for a new
			  client */
	SERVICE_REFUSED,
};

struct service {
	enum service_state state;
	enum denial why;
	int64_t since_ms;     /* 0: nobody saw it begin */
	double refused_per_s; /* commands, between the last two INFOs; negative: not known */
	char reason[112]; /* "out of memory (maxmemory 2.0 GB, noeviction)"; "" while it is well */
	char cure[96];    /* of a pause or a full disk: "end it by CLIENT UNPAUSE"; else "" */
	bool reads_too;   /* wait as well, while writes are paused */
};

/* "OOM"; "" where clients get no error of its own. */
const char *denial_error(enum denial why);
/* Of the group's master. */
void writes_of(const struct model *m, const struct group *g, int64_t now_ms, struct service *out);
void reads_of(const struct model *m, const struct group *g, int64_t now_ms, struct service *out);
/* Of any other node: a replica may have lost its master. */
void replica_reads_of(const struct node *n, struct service *out);
/* Percent of maxmemory, once it is nearly full and will refuse writes then; a cache that evicts is always full. 0: no. */
int writes_memory_short(const struct node *n);
/* What counts towards maxmemory, whether there is one or not; FACT_UNKNOWN. */
int64_t writes_memory_counted(const struct info_facts *f);
/* Above it every write is refused, since there is no key that it would throw away. */
bool writes_evicts_nothing(const struct info_facts *f);
/* Nothing is known of it but that it serves no client, or no new one: it answers, and is no quiet
 * "unknown". */
bool turns_all_away(const struct node *n);
/* Of all masters: refused as soon as one of them refuses. */
void writes_of_all(const struct model *m, const struct deployment *d, int64_t now_ms,
		   struct service *out);

/* What INFO leaves open and another question settles. PING is refused like a write while a server
 * cannot save: server.c:processCommand. */
bool writes_ask_ping(const struct node *n);
/* Blocked clients that nobody has accounted for yet: CLIENT LIST says whether writes are paused. */
bool writes_ask_clients(const struct node *n, int64_t now_ms);
/* Only a second INFO tells: a pause that lasts, errors that go on. */
bool writes_want_second_look(const struct node *n);

/* It runs, whatever others say of it. */
bool refuses_our_password(const struct node *n);

#endif
