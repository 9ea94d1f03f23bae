/*
 * Tracks full resyncs. They are counted by the master's sync_full, because a replica's
 * master_sync_in_progress is also briefly 1 during each attempt that the master refuses.
 */
#ifndef REPLICATION_FULL_RESYNC_H
#define REPLICATION_FULL_RESYNC_H

#include "model/model.h"

/* True if the replica's own INFO shows that the master has accepted a full resync. */
bool sync_transfers(const struct info_facts *f);
/* True if the replica is receiving a full resync, or waits for the master's snapshot. */
bool sync_running(const struct model *m, const struct node *n);
/*
 * Returns the master if replica n needs a full resync but cannot load that master's RDB version;
 * else NULL.
 */
const struct node *sync_in_vain(const struct model *m, const struct node *n);
/* Returns the number of consecutive failed full resyncs; 0 if they do not form a loop. */
int64_t sync_failures(const struct node *n);

#define SYNC_TROUBLE_BYTES WITH_ADDRESSES(1, 160)
/* The reason why a replica is not replicating. */
struct sync_trouble {
	int64_t since_ms; /* 0: unknown */
	char text[SYNC_TROUBLE_BYTES];
	const char *advice; /* or "" */
};
/*
 * Fills in the reason. Returns false if the replica is replicating or is receiving a full resync.
 */
bool sync_trouble_of(const struct model *m, const struct node *n, int64_t now_ms,
		     struct sync_trouble *out);
/* Like sync_trouble_of, but writes one sentence that includes the advice. */
bool sync_trouble(const struct model *m, const struct node *n, int64_t now_ms,
		  char out[static SYNC_TROUBLE_BYTES], int64_t *since_ms);

#endif
