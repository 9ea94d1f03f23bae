/* An index of the keys that a new master has changed since the failover, built from its replication
 * stream.
 *
 * Only a hash of each key is stored. redoubt's own transactions begin by setting a marker key, so
 * the stream also shows which keys were given back, even by another redoubt or over a connection
 * that was lost. */
#ifndef LOST_WRITES_KEY_CHANGES_H
#define LOST_WRITES_KEY_CHANGES_H

#include "lost_writes/footprint.h"

/* At this many keys, the caller should narrow the index to the keys of the lost writes. At twice as
 * many, changes_feed fails. */
#define CHANGES_KEYS_MAX ((size_t)2 * 1000 * 1000)

enum key_change {
	KEY_UNCHANGED,
	KEY_CHANGED,
	KEY_DELETED, /* last deleted by a client, by expiry or by eviction */
	KEY_GIVEN,
	KEY_DAMAGED,  /* a give-back failed half-way */
	KEY_UNPROVEN, /* the index did not track this key */
};

struct changes;

/* `marker` is the name prefix of the marker key. `rules` must outlive the result. */
struct changes *changes_new(const struct key_rules *rules, const char *marker);
void changes_free(struct changes *c); /* accepts NULL */
size_t changes_bytes(const struct changes *c);

/* Parses the next bytes of the stream, which may be split anywhere. Returns false if the index has
 * become unusable. */
bool changes_feed(struct changes *c, const char *data, size_t len);
/* Call when another failover makes the stream resume at an earlier command. Some changes are then
 * undone, and it is unknown which. */
void changes_rewind(struct changes *c);
void changes_note_damage(struct changes *c, const struct key_ref *key);

enum key_change changes_of(const struct changes *c, const struct key_ref *key);
/* Returns the lowest number of lost writes known to any redoubt that gave some back, or SIZE_MAX if
 * none did. */
size_t changes_given_of(const struct changes *c);

bool changes_is_full(const struct changes *c);
/* After changes_narrow, the index tracks only the keys that had changed or had been passed to
 * changes_track before. */
void changes_track(struct changes *c, const struct key_ref *key);
void changes_narrow(struct changes *c);

#endif
