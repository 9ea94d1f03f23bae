/* Follows the expiry of hash fields through the writes of one key group. Keys are named by their rank in the group.
 *
 * A field that the writes use without setting it first has the state that it had before the failover. Such base fields are
 * collected, so that the caller can query the new master and follow the writes once more. */
#ifndef KEPT_FIELD_EXPIRY_H
#define KEPT_FIELD_EXPIRY_H

#include "kept/effects.h"

/* As HPEXPIRETIME reports them. */
#define FIELD_ABSENT    (-2)
#define FIELD_NO_EXPIRY (-1)

struct field_expiry;

/* The content of a key after it was overwritten: no hash, or one with unknown fields. */
enum hash_content { HASH_NONE, HASH_PERSISTENT, HASH_EXPIRING };

/* base_may_expire: the new master has hashes whose fields expire. */
struct field_expiry *field_expiry_new(size_t key_count, bool base_may_expire);
void field_expiry_free(struct field_expiry *f); /* NULL is legal */
/* Goes back to before the first write. The base fields stay. */
void field_expiry_rewind(struct field_expiry *f);
/* False if the writes since then leave the expiry of some field in doubt. */
bool field_expiry_is_exact(const struct field_expiry *f);

/* Applies a hash command to one of its fields. For FIELDS_EXPIRE, returns whether the field met the conditions.
 * ran_by_ms: the old master has run the command by then. */
bool field_expiry_apply(struct field_expiry *f, size_t key, const struct effects *e,
			const struct kept_word *name, int64_t ran_by_ms);
/* The key is deleted or overwritten. */
void field_expiry_reset(struct field_expiry *f, size_t key, enum hash_content content);
void field_expiry_copy(struct field_expiry *f, size_t from, size_t to);
void field_expiry_move(struct field_expiry *f, size_t from, size_t to);

/* Returns the key's next field whose expiry the writes have set. *cursor starts as 0. */
bool field_expiry_next(const struct field_expiry *f, size_t key, uint32_t *cursor,
		       struct kept_word *name, int64_t *time_ms);

/* Returns a base field by its index. False: there are no more. */
bool field_expiry_base(const struct field_expiry *f, size_t index, size_t *key,
		       struct kept_word *name);
void field_expiry_set_base(struct field_expiry *f, size_t index, int64_t time_ms);

#endif
