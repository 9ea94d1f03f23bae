/* Starts to read a master's replication stream once there is evidence that the master is being replaced: a failover runs, a replica was promoted, voters flag the master as down, or all promotable replicas have lost it. Reading must start
 * early, because the offset at which the old and the new master diverge is known only later. By
 * then a busy master's backlog no longer contains that offset.
 *
 * The prefetch holds only writes that some replica lacks, and discards them if no failover
 * follows. Without a permit (keep_permits.h), it only notes the offsets of the regular polls. */
#ifndef LOST_WRITES_PREFETCH_H
#define LOST_WRITES_PREFETCH_H

#include "analysis/lost_writes/divergence.h"
#include "features/lost_writes/old_stream.h"

struct prefetch;

struct prefetch *prefetch_new(struct app *app);
void prefetch_free(struct prefetch *p); /* also wipes the prefetched writes from memory */
/* Checks the model for signs of a failover, and starts or stops reading the masters' streams. */
void prefetch_tick(struct prefetch *p, int64_t now_ms);
/* Makes the next tick consider every master, as after a new permit. */
void prefetch_wake(struct prefetch *p);
/* Notes command boundaries of a replaced master that is not read, in case it will be. */
void prefetch_note_replaced(struct prefetch *p, const struct divergence *divergence);
/* Stops the streams of a group, or with group_id 0 of a deployment. Returns true if there were any. */
bool prefetch_stop(struct prefetch *p, uint32_t deployment_id, uint32_t group_id);
/* Returns the reader of the stream with that replication id while it reads, or NULL. */
const struct old_stream *prefetch_stream(const struct prefetch *p, const char *replid);
void prefetch_detach(struct prefetch *p); /* see old_stream_detach */
bool prefetch_is_reading(const struct prefetch *p);
/* Returns the memory used by all prefetched writes. */
size_t prefetch_bytes(const struct prefetch *p);
/* Calls `found` for each replaced master with prefetched writes, even if it has since crashed or
 * been demoted. */
void prefetch_find_divergences(const struct prefetch *p,
			       void (*found)(const struct divergence *divergence, void *owner),
			       void *owner);
/* Removes the reader of the old master's stream from the prefetch, and returns it. The caller frees
 * the reader, and the reader's write buffer (`buffer`) if it has one. */
struct old_stream *prefetch_take(struct prefetch *p, const struct divergence *divergence);

#endif
