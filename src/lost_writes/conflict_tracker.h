/* Tracks which keys the new master changes while lost writes await a decision. It reads that
 * master's replication stream from the failover on, because the backlog would not reach back far
 * enough later. It writes to no server. */
#ifndef LOST_WRITES_CONFLICT_TRACKER_H
#define LOST_WRITES_CONFLICT_TRACKER_H

#include "lost_writes/key_changes.h"
#include "lost_writes/write_set.h"

struct follower;

struct follower *follower_new(const struct kept_set *s);
/* These three accept NULL. */
void follower_free(struct follower *f);
void follower_tick(struct follower *f);
size_t follower_bytes(const struct follower *f);

/* Registers `heard`, which is called whenever the state advances; NULL unregisters it. Registering
 * a listener also retries a failed connection. */
void follower_listen(struct follower *f, void (*heard)(void *owner), void *owner);

/* Returns the name prefix of the marker key that records a give-back of these writes. */
const char *follower_marker(const struct follower *f);
/* Both return NULL until the new master has answered COMMAND. */
const struct key_rules *follower_rules(const struct follower *f);
struct changes *follower_changes(const struct follower *f);

/* True if the changes are known up to `offset` of the history `replid`. */
bool follower_has_reached(const struct follower *f, const char *replid, int64_t offset);
/* Returns why the stream is not being read, or NULL if it is. */
const char *follower_trouble(const struct follower *f);

#endif
