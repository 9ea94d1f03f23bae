/* Simulates the expiry of hash fields through the writes of one key group. A key is identified by
 * its rank in the group.
 *
 * A "base field" is one that the writes use without setting it first, so it has its state from
 * before the failover. Base fields are collected, so that the caller can query them at the new
 * master and run the simulation again. */
#ifndef LOST_WRITES_FIELD_EXPIRY_H
#define LOST_WRITES_FIELD_EXPIRY_H

#include "lost_writes/effects.h"

/* The values that HPEXPIRETIME returns. */
#define FIELD_ABSENT    (-2)
#define FIELD_NO_EXPIRY (-1)

struct field_expiry;

/* The content of an overwritten key: not a hash, or a hash with unknown fields. */
enum hash_content { HASH_NONE, HASH_PERSISTENT, HASH_EXPIRING };

/* base_may_expire: the new master has hashes whose fields expire. */
struct field_expiry *field_expiry_new(size_t key_count, bool base_may_expire);
void field_expiry_free(struct field_expiry *f); /* accepts NULL */
/* Resets the simulation to before the first write, but keeps the base fields. */
void field_expiry_rewind(struct field_expiry *f);
/* False if the writes applied so far leave the expiry of some field unknown. */
bool field_expiry_is_exact(const struct field_expiry *f);

/* Applies a hash command to one of its fields. For FIELDS_EXPIRE, returns whether the field met the
 * conditions. ran_by_ms is the latest time at which the old master can have run the command. */
bool field_expiry_apply(struct field_expiry *f, size_t key, const struct effects *e,
			const struct command_arg *name, int64_t ran_by_ms);
/* Records that the key was deleted or overwritten. */
void field_expiry_reset(struct field_expiry *f, size_t key, enum hash_content content);
void field_expiry_copy(struct field_expiry *f, size_t from, size_t to);
void field_expiry_move(struct field_expiry *f, size_t from, size_t to);

/* Iterates over the key's fields whose expiry the writes have set. Start with *cursor = 0. */
bool field_expiry_next(const struct field_expiry *f, size_t key, uint32_t *cursor,
		       struct command_arg *name, int64_t *time_ms);

/* Gets the base field with that index. Returns false after the last one. */
bool field_expiry_base(const struct field_expiry *f, size_t index, size_t *key,
		       struct command_arg *name);
void field_expiry_set_base(struct field_expiry *f, size_t index, int64_t time_ms);

#endif
