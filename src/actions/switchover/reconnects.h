/* Computes from CLIENT LIST how long clients waited during a switchover, and which clients did not
 * reconnect to the new master.
 *
 * While writes are paused, CLIENT LIST of the old master shows which clients are held in a write.
 * Their connections are then closed, and each client can write again once it has connected to the
 * new master. Its port has changed by then, so clients are matched by host, user, name and library.
 * Connections that agree in all four form a group, and are counted per group.
 *
 * - A connection counts as waiting if it is held in a write, or is later held or refused at the old
 *   master. A client with nothing to write does not wait, and may reconnect an hour later.
 * - The wait begins with the first held write. That is no earlier than the pause, and no longer ago
 *   than the longest idle time of the waiting connections.
 * - A client that times out closes its connection, and is then missing from the list or has a new
 *   one. So if the master received writes shortly before, a list without a held write leaves the
 *   wait unknown, and a connection that is younger than the pause has waited since the pause.
 * - The wait ends when each group has as many new connections as it had waiting ones. A connection
 *   is dated by the first poll that shows it. If that poll was late, as when redoubt itself had
 *   to reconnect, the wait is unknown.
 * - A connection pool opens only the connections that it needs, which may be fewer than before. A
 *   connection that it opens later for more work does not end a wait. So a connection counts only
 *   if it arrives within RECONNECTS_WITHIN_MS of the group's first one, or of the last time the
 *   group was seen at the old master. A group with too few connections by then is treated as a
 *   pool, which can write with its first connection. A host may run several such pools, so
 *   connections that follow the first one without a gap (RECONNECTS_APART_MS) count as well.
 *
 * Limits: if one of several identical processes on a host reconnects more than RECONNECTS_WITHIN_MS
 * after the others, and was not seen at the old master, it is mistaken for a growing pool. A pool
 * that regains its old size within that time makes the wait up to a second too long. A client whose
 * first write came after the disconnect counts only if it sent that write to the old master.
 *
 * A client "stays" on the old master if it is connected there after the others have left, and
 * either it writes, or it was connected there before and had no connection to the promoted replica.
 * Any other client there is assumed to read from replicas by design.
 *
 * struct reconnects contains no pointers, so it can be part of an action's plan. */
#ifndef SWITCHOVER_RECONNECTS_H
#define SWITCHOVER_RECONNECTS_H

#include "model/action/sheet.h"
#include "model/clients/client_list.h"

#define RECONNECTS_GROUPS    512 /* size of the hash table; a quarter of it stays free */
#define RECONNECTS_POLLS     32
#define RECONNECTS_WITHIN_MS 1000
#define RECONNECTS_APART_MS  250
/* A wait that may be too long by more than this is not reported. */
#define RECONNECTS_ERROR_MS 250
/* Interval between two CLIENT LIST requests to the new master. It grows with the number of clients,
 * because the server needs 1 ms to list 1000 of them. */
#define RECONNECTS_POLL_MS(clients) (50 + (int64_t)(clients) / 8)
#define RECONNECTS_LIMIT_MS         10000 /* longest wait for clients to reconnect */
/* Time from disconnecting the clients to the last CLIENT LIST at the old master. The delay skips
 * clients that reconnect there only to ask for the master, and leave again. */
#define RECONNECTS_SETTLED_MS 3000

struct reconnects_group {
	uint64_t key;     /* hash of host, user, name and library; 0: free slot */
	char label[80];   /* the clients' host, name and library: "10.0.0.9 web (jedis)" */
	uint32_t before;  /* number of connections to the old master before they were closed */
	uint32_t waited;  /* number of connections whose write had to wait at the old master */
	uint32_t present; /* number of new connections to the new master at the last poll */
	/* Number of waiting connections that have reconnected to the new master. */
	uint32_t reconnected;
	uint32_t staying; /* number of connections still on the old master at the last poll */
	uint32_t stuck;   /* number of connections still on the old master that try to write */
	int64_t first_ms; /* when the group's first client reconnected to the new master */
	/* When the group's first burst of reconnects ended. A gap of more than RECONNECTS_APART_MS
	 * ends a burst. */
	int64_t burst_ms;
	int64_t reconnected_ms; /* when the latest of the group's waiting clients reconnected */
				/* How much too late burst_ms and reconnected_ms may be. */
	int64_t burst_error_ms, error_ms;
	int64_t stuck_ms; /* when a writer was last seen at the old master */
	bool reads_replicas;
};

struct reconnects {
	bool redirects;  /* true in a cluster, whose clients are connected to every node */
	bool had_writes; /* the old master received writes shortly before the pause */
	/* Client id of redoubt's own connection to the old master, which is ignored; 0: none. */
	int64_t own_id;
	int64_t paused_ms; /* when writes were paused */
	int64_t first_ms;  /* when the first write was blocked by the pause; 0: none was */
	/* Time of the last CLIENT LIST before clients were disconnected; 0: none. */
	int64_t left_ms;
	int64_t closed_ms;  /* when the clients were disconnected; 0: unknown */
	int64_t replica_id; /* highest client id at the replica before its promotion; 0: unknown */
	struct {
		int64_t newest_id, at_ms;
	} polls[RECONNECTS_POLLS]; /* recent polls of the new master: highest client id, and time */
	size_t poll_count;
	/* group_count: used slots of `groups`. left_out: number of clients that did not fit. */
	size_t group_count, left_out;
	/* Connections at the old master during the pause, without monitoring tools. */
	size_t applications;
	struct reconnects_group groups[RECONNECTS_GROUPS];
};

/* Starts a measurement. paused_ms is when CLIENT PAUSE was sent. `redirects` is true for a cluster,
 * where clients stay connected to the old master by design. All times are on redoubt's clock; the
 * time of a poll is when its reply arrived. */
void reconnects_begin(struct reconnects *r, int64_t paused_ms, bool redirects);
/* Records the clients of the replica before its promotion. They read from replicas by design, so
 * they are not reported if they later connect to the old master. This call is optional. */
void reconnects_record_replica(struct reconnects *r, const struct client_list_reply *c);
/* Records the old master's clients while writes are paused. Call as late as possible before those
 * clients are disconnected. */
void reconnects_record_paused(struct reconnects *r, const struct client_list_reply *c,
			      int64_t now_ms);
/* Records the new master's clients. Call repeatedly after the old master's clients were
 * disconnected, until reconnects_is_over returns true. */
void reconnects_record_new_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms);
/* Records which clients are on the old master after its connections were closed. Call at least
 * once, RECONNECTS_SETTLED_MS or more after they were closed. */
void reconnects_record_old_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms);

/* True if a client may return to the old master: one was connected, or it received writes. */
bool reconnects_may_return(const struct reconnects *r);
/* True when all waiting clients have reconnected, or the time limit has passed. */
bool reconnects_is_over(const struct reconnects *r, int64_t now_ms);
/* Returns the group that reconnected last, or NULL if none has. */
const struct reconnects_group *reconnects_last_group(const struct reconnects *r);
/* Returns how long writes waited, up to the last client that reconnected. Returns 0 if no write
 * waited, and FACT_UNKNOWN if the lists do not show it or no client has reconnected yet. */
int64_t reconnects_waited_ms(const struct reconnects *r);
/* Returns the number of clients that had a write waiting and are now connected to neither
 * master. */
size_t reconnects_missing(const struct reconnects *r);
/* Returns the number of clients that are still connected to the old master and should have
 * moved. */
size_t reconnects_staying(const struct reconnects *r);

/* Formats the result for the switchover's final message, such as "writes waited 0.5 s; 2 clients
 * are still connected to 6379: 10.0.0.9 web (jedis) x2", or "" if nothing is known. `old` is the
 * old master's short name. */
void reconnects_format(const struct reconnects *r, const char *old, char *out, size_t size);
/* Formats "2 clients are still connected to 6379: ...", or "" if there are none. */
void reconnects_format_staying(const struct reconnects *r, const char *old, char *out, size_t size);
/* Adds to a dialog how long writes waited, which clients are still on the old master, and which
 * have not reconnected. `old` is the old master's short name. */
void reconnects_describe(const struct reconnects *r, const char *old, struct sheet *s);

#endif
