/*
 * Tracks full resyncs. They are counted by the master's sync_full, because a replica's
 * master_sync_in_progress is also briefly 1 during each attempt that the master refuses.
 *
 * A failed resync is reported immediately if the writes during it exceeded
 * client-output-buffer-limit, or if it had stalled; otherwise after three attempts. After a late
 * start, only a replica that has had no link since its own start shows earlier attempts;
 * its master's counter then tells whether there may have been three.
 */
#ifndef REPLICATION_FULL_RESYNC_H
#define REPLICATION_FULL_RESYNC_H

#include "model/model.h"

/* A resync loop has ended if the link is up this long after the last resync. */
#define LINK_STABLE_MS 10000

/* True if the replica's own INFO shows that the master has accepted a full resync. */
bool full_resync_is_transferring(const struct info_facts *f);
/* True if the replica is receiving a full resync, or waits for the master's snapshot. */
bool full_resync_is_running(const struct model *m, const struct node *n);
/*
 * Returns the master if replica n needs a full resync but cannot load that master's RDB version;
 * else NULL.
 */
const struct node *full_resync_incompatible_master(const struct model *m, const struct node *n);
/*
 * Returns the number of consecutive failed full resyncs of replica n. Returns 0 until the failures repeat, unless their cause is known.
 */
int64_t full_resync_failures(const struct node *n);
/*
 * True if replica n is still empty, and may have lost an earlier snapshot. Only
 * its next attempt can prove a failure.
 */
bool full_resync_seems_to_fail(const struct model *m, const struct node *n);
/* True if n does not answer, but keeps asking its master for new resyncs: each attempt blocks it. */
bool full_resync_retries_silently(const struct model *m, const struct node *n);
/* True if those resyncs completed, and the link broke again within LINK_STABLE_MS each time. */
bool full_resync_repeats(const struct node *n);
/* True if n shows a failed attempt from before the first poll, which the next poll counts. */
bool full_resync_awaits_count(const struct model *m, const struct node *n);

#define REPLICATION_FAULT_BYTES WITH_ADDRESSES(1, 160)
enum link_fault {
	LINK_FAULT_UNKNOWN,
	LINK_FAULT_LOGIN, /* the master seems to refuse its password */
	LINK_FAULT_VERSION,
	LINK_FAULT_BUFFER,
	LINK_FAULT_TIMEOUT,
	LINK_FAULT_MASTER_DISK,
	LINK_FAULT_COUNT
};
/* +replica-stuck: the length of its detail without the advice; 0 if it has found no cause */
enum { STUCK_DIAGNOSIS_BYTES };
/* The reason why a replica is not replicating. */
struct replication_fault {
	int64_t since_ms; /* when replication stopped; 0: unknown */
	char text[REPLICATION_FAULT_BYTES];
	const char *advice; /* what the operator should do, or "" */
	enum link_fault cause;
};
/* True if n recently counted NOAUTH or WRONGPASS errors; after its first INFO, if it ever did. */
bool node_refuses_logins(const struct node *n);
/* True if the master's login errors can explain why replica n has no link. */
bool replica_login_fails(const struct node *n, const struct node *master);
/* Finds out why replica n is not replicating. Returns false if it is, or is in a full resync. */
bool replication_fault_of(const struct model *m, const struct node *n, int64_t now_ms,
			  struct replication_fault *out);
/*
 * Writes one sentence on why replica n is not replicating, including the advice. Returns false if n
 * is replicating or is receiving a full resync.
 */
bool replication_fault_text(const struct model *m, const struct node *n, int64_t now_ms,
			    char out[static REPLICATION_FAULT_BYTES], int64_t *since_ms);

/* Returns a replica whose last attempt overflowed that master's output buffer, or NULL. */
const struct node *full_resync_overflowed_at(const struct model *m, const struct node *master);
/* Failures under a lower limit do not apply to the current attempt. */
void full_resync_note_higher_limit(struct model *m, const struct node *master);

#endif
