/* Tracks which keys the new master changes until an operator decides on the old master's lost
 * writes. The tracker reads the new master's replication stream from the failover on, because the
 * backlog would not reach back far enough later. The tracker writes to no server.
 *
 * A key counts as unchanged only if that stream is known without a gap. */
#ifndef LOST_WRITES_CONFLICT_TRACKER_H
#define LOST_WRITES_CONFLICT_TRACKER_H

#include "features/lost_writes/key_changes.h"
#include "features/lost_writes/write_set.h"

struct conflict_tracker;

struct conflict_tracker *conflict_tracker_new(const struct write_set *s);
/* The _free, _tick and _bytes functions accept a NULL tracker. */
void conflict_tracker_free(struct conflict_tracker *f);
void conflict_tracker_tick(struct conflict_tracker *f);
size_t conflict_tracker_bytes(const struct conflict_tracker *f);

/* Registers the callback `on_update`, which runs when the tracker receives data or its stream ends.
 * NULL unregisters the callback. Registering one also retries a failed connection. */
void conflict_tracker_listen(struct conflict_tracker *f, void (*on_update)(void *owner),
			     void *owner);

/* Returns the name prefix of the marker key. Each transaction that gives lost writes back sets that
 * key, so that the transaction can be recognized in the replication stream. */
const char *conflict_tracker_marker(const struct conflict_tracker *f);
/* Returns the key positions of the new master's commands; NULL until it has answered COMMAND. */
const struct key_rules *conflict_tracker_rules(const struct conflict_tracker *f);
/* Returns the keys that the new master has changed; NULL until it has answered COMMAND. */
struct key_changes *conflict_tracker_changes(const struct conflict_tracker *f);

/* True if the tracker has read the replication stream with the id `replid` up to `offset`. */
bool conflict_tracker_has_reached(const struct conflict_tracker *f, const char *replid,
				  int64_t offset);
/* True if other redoubts have the slots of all servers that could feed the tracker. Accepts NULL. */
bool conflict_tracker_lacks_slot(const struct conflict_tracker *f);
/* Returns why the new master's replication stream cannot be read, or NULL if there is no error. */
const char *conflict_tracker_error(const struct conflict_tracker *f);
/* After a hangup: reconnects as a detached reader. Accepts NULL. */
void conflict_tracker_detach(struct conflict_tracker *f);

#endif
