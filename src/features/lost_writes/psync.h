/* Decides from INFO from which offset PSYNC is safe. */
#ifndef LOST_WRITES_PSYNC_H
#define LOST_WRITES_PSYNC_H

#include "model/lost_writes/psync_rules.h"

int64_t psync_lag_limit(const struct node *n, const struct info_facts *f);
/* Returns the first byte that is still in the backlog when PSYNC arrives, one round trip after that
 * INFO. While a replica lags, the backlog can exceed its size. The server
 * drops the excess as soon as that replica catches up or disconnects
 * (replication.c:incrementalTrimReplicationBacklog). */
int64_t psync_earliest_byte(const struct node *n, const struct info_facts *f, int64_t rtt_us);
const char *psync_offset_error(const struct info_facts *f, const char *replid, int64_t offset,
			       int64_t earliest);
/* True if the server's replication stream can be read from `offset` on, judging by its last INFO.
 * The backlog must hold that offset with a safety margin, and an extra replica connection must do
 * no harm. Otherwise writes the reason to `why`. */
bool psync_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		       size_t size);
/* Returns how long a byte must stay in the backlog, from now on, for a standby tail to get it. */
int64_t psync_start_ms(const struct node *n);

#endif
