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
 * - The wait ends when each group has as many new connections as it had waiting ones. A connection
 *   is dated by the first poll that shows it, or by its `age` if polls are seconds apart.
 * - A connection pool opens only the connections that it needs, which may be fewer than before. A
 *   connection that it opens later for more work does not end a wait. So a connection counts only
 *   if it arrives within RECONNECTS_WITHIN_MS of the group's first one, or of the last time that the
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

#include "action/sheet.h"
#include "clients/client_list.h"

#define RECONNECTS_GROUPS    512 /* size of the hash table; a quarter of it stays free */
#define RECONNECTS_POLLS     32
#define RECONNECTS_WITHIN_MS 1000
#define RECONNECTS_APART_MS  250
/* Interval between two polls of the new master, which needs 1 ms to list 1000 clients. */
#define RECONNECTS_POLL_MS(clients) (50 + (int64_t)(clients) / 8)
#define RECONNECTS_LIMIT_MS         10000 /* longest wait for clients to reconnect */
/* Delay from the disconnect to the last poll of the old master. Some clients reconnect there only
 * to ask for the master, and leave again. */
#define RECONNECTS_SETTLED_MS 3000

struct reconnects_group {
	uint64_t key;     /* hash of host, user, name and library; 0: free slot */
	char who[80];     /* "10.0.0.9 web (jedis)" */
	uint32_t before;  /* connections to the old master before the disconnect */
	uint32_t waited;  /* how many of `before` were held in a write */
	uint32_t present; /* new connections to the new master at the last poll */
	uint32_t back;    /* how many of `present` replace a waiting connection */
	uint32_t staying; /* connections that stay on the old master at the last poll */
	uint32_t stuck;   /* how many of `staying` try to write */
	int64_t first_ms; /* when the first connection in `back` arrived */
	int64_t burst_ms; /* when the last connection of the first burst arrived */
	int64_t back_ms;  /* when the last connection in `back` arrived */
	int64_t stuck_ms; /* when a writer was last seen at the old master */
	bool reads_replicas;
};

struct reconnects {
	bool redirects; /* a cluster, whose clients are connected to every node */
	/* Client id of redoubt's own connection to the old master, which is ignored; 0: none. */
	int64_t own_id;
	int64_t paused_ms;  /* when writes were paused */
	int64_t first_ms;   /* when the first held write arrived; 0: none did */
	int64_t left_ms;    /* time of the last poll before the disconnect; 0: none */
	int64_t replica_id; /* highest client id at the replica before its promotion; 0: unknown */
	struct {
		int64_t newest_id, at_ms;
	} looks[RECONNECTS_POLLS]; /* the latest polls of the new master */
	size_t look_count;
	size_t group_count, left_out; /* left_out: clients that did not fit into the table */
	struct reconnects_group groups[RECONNECTS_GROUPS];
};

/* paused_ms is when the pause was sent. `redirects` is true for a cluster, where a connection to
 * the old master does not mean that a client stays there. All times are on redoubt's clock; the
 * time of a poll is when its reply arrived. */
void reconnects_begin(struct reconnects *r, int64_t paused_ms, bool redirects);
/* Records the replica's clients before its promotion: they read from replicas by design.
 * Optional. */
void reconnects_record_replica(struct reconnects *r, const struct client_list_reply *c);
/* Records the old master's clients during the pause. Call as late as possible before the
 * disconnect. */
void reconnects_record_paused(struct reconnects *r, const struct client_list_reply *c,
			      int64_t now_ms);
/* Records the new master's clients. Call repeatedly after the disconnect, until
 * reconnects_is_over. */
void reconnects_record_new_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms);
/* Records the old master's clients after the disconnect. Call at least once, after
 * RECONNECTS_SETTLED_MS. */
void reconnects_record_old_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms);

/* True when all waiting clients have reconnected, or the time limit has passed. */
bool reconnects_is_over(const struct reconnects *r, int64_t now_ms);
/* Returns how long writes waited, up to the last client that reconnected. Returns 0 if no write
 * waited, and FACT_UNKNOWN if the clients were not listed or none has reconnected yet. */
int64_t reconnects_waited_ms(const struct reconnects *r);
/* Count the waiting clients that are connected to neither master, and those that stay on the old
 * one. */
size_t reconnects_missing(const struct reconnects *r);
size_t reconnects_staying(const struct reconnects *r);

/* Formats the closing line, such as "writes waited 0.5 s; 2 clients are still connected to 6379:
 * 10.0.0.9 web (jedis) x2", or "" if nothing is known. `old` is the old master's short name. */
void reconnects_format(const struct reconnects *r, const char *old, char *out, size_t size);
/* Formats "2 clients are still connected to 6379: ...", or "" if there are none. */
void reconnects_format_staying(const struct reconnects *r, const char *old, char *out, size_t size);
/* Adds the same results to a dialog, with an explanation. */
void reconnects_describe(const struct reconnects *r, const char *old, struct sheet *s);

#endif
