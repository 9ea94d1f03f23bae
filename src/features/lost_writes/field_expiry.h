/* Simulates how lost writes change the expiry of hash fields. One simulation covers one key group:
 * the keys that commands or transactions tie together (plan.h). A key is identified by its index in
 * the group.
 *
 * A "base field" is a field that the writes use without setting it first, so its state dates from
 * before the failover. The simulation collects the base fields. The caller can then query them on
 * the new master and run the simulation again. */
#ifndef LOST_WRITES_FIELD_EXPIRY_H
#define LOST_WRITES_FIELD_EXPIRY_H

#include "features/lost_writes/effects.h"

/* HPEXPIRETIME's replies for a missing field, and for a field without an expiry. */
#define FIELD_ABSENT    (-2)
#define FIELD_NO_EXPIRY (-1)

struct field_expiry;

/* What a key holds after it was overwritten: no hash, a hash whose fields never expire, or a hash
 * whose fields may expire. The names of the fields are unknown. */
enum hash_content { HASH_NONE, HASH_PERSISTENT, HASH_EXPIRING };

/* Creates a simulation of field expiry for key_count keys. base_may_expire is true if the new
 * master has hashes with expiring fields. */
struct field_expiry *field_expiry_new(size_t key_count, bool base_may_expire);
void field_expiry_free(struct field_expiry *f); /* accepts NULL */
/* Resets the simulation to before the first write. Keeps the base fields: the fields whose expiry
 * is queried on the new master. */
void field_expiry_rewind(struct field_expiry *f);
/* True if the expiry of every hash field is known after the writes applied so far. */
bool field_expiry_is_exact(const struct field_expiry *f);

/* Simulates a hash command for one field, `name`. For FIELDS_EXPIRE, returns whether the field met
 * the command's NX, XX, GT or LT condition. ran_by_ms is the latest time at which the old master
 * can have run the command. */
bool field_expiry_apply(struct field_expiry *f, size_t key, const struct effects *e,
			const struct command_arg *name, int64_t ran_by_ms);
/* Records that the key was deleted or overwritten. */
void field_expiry_reset(struct field_expiry *f, size_t key, enum hash_content content);
void field_expiry_copy(struct field_expiry *f, size_t from, size_t to);
void field_expiry_move(struct field_expiry *f, size_t from, size_t to);

/* Iterates over the key's fields whose expiry the writes have set. Start with *cursor = 0. */
bool field_expiry_next(const struct field_expiry *f, size_t key, uint32_t *cursor,
		       struct command_arg *name, int64_t *time_ms);

/* Gets the index-th base field: a hash field that the writes use without setting it first. Returns
 * false after the last one. */
bool field_expiry_base(const struct field_expiry *f, size_t index, size_t *key,
		       struct command_arg *name);
void field_expiry_set_base(struct field_expiry *f, size_t index, int64_t time_ms);

#endif
