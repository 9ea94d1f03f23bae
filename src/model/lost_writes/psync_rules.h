/* Decides from INFO whether redoubt can read a server's replication stream without harm. */
#ifndef LOST_WRITES_PSYNC_RULES_H
#define LOST_WRITES_PSYNC_RULES_H

#include "model/model.h"

#define PSYNC_SHUTTING_DOWN "the server is shutting down"
#define PSYNC_COUNTED_AS_REPLICA                                                                   \
	"min-replicas-to-write is set, and it would be counted as a replica"

bool psync_counts_as_replica(const struct info_facts *f);
/* Returns the first offset that no longer belongs to `replid`, or 0 if the server does not know
 * that id. See replication.c:masterTryPartialResynchronization. */
int64_t psync_history_end(const struct info_facts *f, const char *replid);
/* Returns why no stream of this server can be read, whatever its state, or NULL. */
const char *psync_setup_error(const struct info_facts *f);
/* Returns why the stream of `replid` cannot be read now, or NULL if it can. */
const char *psync_stream_error(const struct info_facts *f, const char *replid);

#endif
