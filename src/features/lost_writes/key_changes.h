/* An index of the keys that a new master has changed since the failover, built from its replication
 * stream.
 *
 * Only a hash of each key is stored. redoubt's own transactions begin by setting a marker key, so
 * the stream also shows which keys were given back, even by another redoubt or over a connection
 * that was lost. */
#ifndef LOST_WRITES_KEY_CHANGES_H
#define LOST_WRITES_KEY_CHANGES_H

#include "features/lost_writes/key_rules.h"

/* Number of changed keys at which the index counts as full. The caller should then restrict the
 * index with key_changes_narrow. key_changes_feed fails if an unrestricted index reaches twice this
 * number. */
#define KEY_CHANGES_MAX ((size_t)2 * 1000 * 1000)

enum key_change {
	KEY_UNCHANGED,
	KEY_CHANGED,
	/* The last change was a deletion, by a client, by expiry or by eviction. */
	KEY_DELETED,
	KEY_GIVEN,
	KEY_DAMAGED,  /* a give-back failed half-way */
	KEY_UNPROVEN, /* the index did not track this key */
};

struct key_changes;

/* Creates an empty index of changed keys. `marker` is the name prefix of the key that identifies
 * redoubt's own transactions. `rules` must outlive the index. */
struct key_changes *key_changes_new(const struct key_rules *rules, const char *marker);
void key_changes_free(struct key_changes *c); /* accepts NULL */
size_t key_changes_bytes(const struct key_changes *c);

/* Parses the next bytes of the stream, which may be split anywhere. Returns false if the index has
 * become unusable. */
bool key_changes_feed(struct key_changes *c, const char *data, size_t len);
/* Call when another failover makes the replication stream resume at an earlier command. That
 * failover has undone some of the indexed changes, and it is unknown which. */
void key_changes_rewind(struct key_changes *c);
void key_changes_mark_damaged(struct key_changes *c, const struct key_ref *key);

enum key_change key_changes_of(const struct key_changes *c, const struct key_ref *key);
/* Returns how many lost writes the redoubt process had that gave writes back. If several processes
 * did, returns the lowest number. Returns SIZE_MAX if none did. */
size_t key_changes_known_writes(const struct key_changes *c);
/* Returns the number of give-back transactions in the stream. */
size_t key_changes_give_backs(const struct key_changes *c);

bool key_changes_is_full(const struct key_changes *c);
/* Adds a key to the index, so that its changes are still tracked after key_changes_narrow. */
void key_changes_track(struct key_changes *c, const struct key_ref *key);
/* Stops the index from growing: from now on, only the keys already in it are tracked. */
void key_changes_narrow(struct key_changes *c);

#endif
