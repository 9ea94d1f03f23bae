/* Tracks which keys the new master changes while lost writes await a decision. It reads that
 * master's replication stream from the failover on, because the backlog would not reach back far
 * enough later. It writes to no server. */
#ifndef LOST_WRITES_CONFLICT_TRACKER_H
#define LOST_WRITES_CONFLICT_TRACKER_H

#include "lost_writes/key_changes.h"
#include "lost_writes/write_set.h"

struct conflict_tracker;

struct conflict_tracker *conflict_tracker_new(const struct write_set *s);
/* These three accept NULL. */
void conflict_tracker_free(struct conflict_tracker *f);
void conflict_tracker_tick(struct conflict_tracker *f);
size_t conflict_tracker_bytes(const struct conflict_tracker *f);

/* Registers `heard`, which is called whenever the state advances; NULL unregisters it. Registering
 * a listener also retries a failed connection. */
void conflict_tracker_listen(struct conflict_tracker *f, void (*heard)(void *owner), void *owner);

/* Returns the name prefix of the marker key that records a give-back of these writes. */
const char *conflict_tracker_marker(const struct conflict_tracker *f);
/* Both return NULL until the new master has answered COMMAND. */
const struct key_rules *conflict_tracker_rules(const struct conflict_tracker *f);
struct key_changes *conflict_tracker_changes(const struct conflict_tracker *f);

/* True if the changes are known up to `offset` of the history `replid`. */
bool conflict_tracker_has_reached(const struct conflict_tracker *f, const char *replid,
				  int64_t offset);
/* Returns why the stream is not being read, or NULL if it is. */
const char *conflict_tracker_error(const struct conflict_tracker *f);

#endif
