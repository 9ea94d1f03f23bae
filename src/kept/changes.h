/* The keys that a new master has changed since the failover, read from its replication stream.
 *
 * Only a hash of each key is stored. Redoubt's own transactions begin by setting a marker key, so the stream also shows which
 * keys were given back, even by another redoubt or over a connection that was lost. */
#ifndef KEPT_CHANGES_H
#define KEPT_CHANGES_H

#include "kept/footprint.h"

/* With so many keys the owner should narrow the index to the keys of the lost writes. With twice as many it fails. */
#define CHANGES_KEYS_MAX ((size_t)2 * 1000 * 1000)

enum key_change {
	KEY_UNCHANGED,
	KEY_CHANGED,
	KEY_DELETED, /* the last change deleted it: a client, expiry or eviction */
	KEY_GIVEN,
	KEY_DAMAGED,  /* a give-back failed half-way */
	KEY_UNPROVEN, /* the index did not track this key */
};

struct changes;

/* marker: how the name of the marker key begins. `rules` must outlive the result. */
struct changes *changes_new(const struct key_rules *rules, const char *marker);
void changes_free(struct changes *c); /* NULL is legal */
size_t changes_bytes(const struct changes *c);

/* Takes the next bytes of the stream, cut anywhere. False: the index is unusable from now on. */
bool changes_feed(struct changes *c, const char *data, size_t len);
/* After another failover the stream continues at an earlier command. Some changes are undone, and nobody knows which. */
void changes_rewind(struct changes *c);
void changes_note_damage(struct changes *c, const struct key_ref *key);

enum key_change changes_of(const struct changes *c, const struct key_ref *key);
/* Returns how many lost writes the redoubts that gave some back knew of, at least. */
size_t changes_given_of(const struct changes *c);

bool changes_is_full(const struct changes *c);
/* After changes_narrow only keys that were changed or passed to changes_track before are tracked. */
void changes_track(struct changes *c, const struct key_ref *key);
void changes_narrow(struct changes *c);

#endif
