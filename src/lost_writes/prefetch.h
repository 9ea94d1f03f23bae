/* Reads a master's stream from the first sign of a failover on: a replica stalls or is promoted,
 * the master is flagged as down, or a Sentinel starts a failover. The offset at which the histories
 * diverge is known only later, when a busy master's backlog has lost it. The prefetch holds only
 * writes that some replica lacks, and discards them if no failover follows. */
#ifndef LOST_WRITES_PREFETCH_H
#define LOST_WRITES_PREFETCH_H

#include "lost_writes/divergence.h"
#include "lost_writes/old_stream.h"

struct prefetch;

struct prefetch *prefetch_new(struct app *app);
void prefetch_free(struct prefetch *p); /* wipes the writes */
/* Processes changes of the model, and starts or stops reading. */
void prefetch_tick(struct prefetch *p, int64_t now_ms);
bool prefetch_is_reading(const struct prefetch *p);
/* Returns the memory used by all prefetched writes. */
size_t prefetch_bytes(const struct prefetch *p);
/* Calls `found` for each replaced master with prefetched writes, even if it has since crashed or
 * been demoted. */
void prefetch_find_divergences(const struct prefetch *p,
			       void (*found)(const struct divergence *parting, void *owner),
			       void *owner);
/* Hands over the old master's stream, and its `kept` if it has one. The caller frees both. */
struct old_stream *prefetch_take(struct prefetch *p, const struct divergence *parting);

#endif
