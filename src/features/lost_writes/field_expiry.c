#include "features/lost_writes/field_expiry.h"

#include <stdlib.h>

#include "base/mem.h"
#include "features/lost_writes/key_table.h"

#define FIELDS_MAX 1000000 /* limit on tracked fields; each COPY duplicates a hash's fields */

struct field {
	int64_t time_ms;       /* expiry time, FIELD_ABSENT or FIELD_NO_EXPIRY */
	uint32_t next;         /* index of the hash's next field, plus one */
	bool is_set_by_writes; /* time_ms comes from a lost write */
	bool may_be_absent;    /* the field's existence was not checked on the new master */
	/* Unknown whether the field has an expiry: the field came from RESTORE, or may have been
	 * absent when the expiry was set. */
	bool is_uncertain;
	/* The field may already have expired when a command tried to change its expiry. */
	bool may_be_expired;
};

struct hash {
	uint32_t origin; /* the hash's key before the failover; NO_KEY if created later */
	uint32_t first;  /* index of the hash's first field, plus one */
	enum hash_content unlisted; /* what is known about fields that are not in the list */
};

struct field_expiry {
	size_t key_count;
	bool base_may_expire, is_exact;
	uint32_t *hash_of; /* maps a key's index to an index in `hashes` */
	struct hash *hashes;
	size_t hash_count, hash_room;
	struct key_table names; /* maps (hash index, field name) to an index in `fields` */
	struct field *fields;
	size_t field_room;
	struct key_table base_names; /* maps (key index, field name) to an index in `base_times` */
	int64_t *base_times;
	size_t base_room;
};

/* --- hashes and their fields ------------------------------------------------------------------ */

static uint32_t add_hash(struct field_expiry *f, uint32_t origin, enum hash_content unlisted)
{
	f->hashes = mem_grow(f->hashes, &f->hash_room, f->hash_count + 1, sizeof(*f->hashes));
	f->hashes[f->hash_count] = (struct hash){.origin = origin, .unlisted = unlisted};
	return (uint32_t)f->hash_count++;
}

static struct field *add_field(struct field_expiry *f, uint32_t hash,
			       const struct command_arg *name, struct field state)
{
	uint32_t at = key_table_add(&f->names, (int)hash, name);

	f->fields = mem_grow(f->fields, &f->field_room, f->names.count, sizeof(*f->fields));
	state.next = f->hashes[hash].first;
	f->hashes[hash].first = at + 1;
	f->fields[at] = state;
	return &f->fields[at];
}

static int64_t base_time(struct field_expiry *f, uint32_t key, const struct command_arg *name)
{
	size_t before = f->base_names.count;
	uint32_t at = key_table_add(&f->base_names, (int)key, name);

	f->base_times =
	    mem_grow(f->base_times, &f->base_room, f->base_names.count, sizeof(*f->base_times));
	if (at == before)
		f->base_times[at] = FIELD_NO_EXPIRY;
	return f->base_times[at];
}

/* Finds or adds a hash field. needs_state is true if the write depends on the field's earlier
 * state. */
static struct field *field_of(struct field_expiry *f, uint32_t hash, const struct command_arg *name,
			      bool needs_state)
{
	uint32_t at = key_table_find(&f->names, (int)hash, name);
	const struct hash *h = &f->hashes[hash];
	struct field state = {.time_ms = FIELD_ABSENT};

	if (at != NO_KEY)
		return &f->fields[at];
	if (needs_state && h->origin != NO_KEY && f->base_may_expire)
		state.time_ms = base_time(f, h->origin, name);
	else if (h->unlisted != HASH_NONE)
		state = (struct field){.time_ms = FIELD_NO_EXPIRY,
				       .may_be_absent = true,
				       .is_uncertain = h->unlisted == HASH_EXPIRING};
	return add_field(f, hash, name, state);
}

static void set_state(struct field *field, int64_t time_ms)
{
	*field = (struct field){
	    .time_ms = time_ms, .next = field->next, .is_set_by_writes = time_ms >= 0};
}

/* --- commands --------------------------------------------------------------------------------- */

static bool meets_conditions(const struct field *field, const struct effects *e)
{
	bool expires = field->time_ms >= 0;

	if (!expires)
		return !(e->conditions & (IF_EXPIRY | IF_LATER));
	if (e->conditions & IF_LATER && e->time_ms <= field->time_ms)
		return false;
	if (e->conditions & IF_EARLIER && e->time_ms >= field->time_ms)
		return false;
	return !(e->conditions & IF_NO_EXPIRY);
}

/* Sets the field's expiry if the field meets the NX, XX, GT or LT condition. Redis replicates only
 * the fields that met the condition, but Valkey replicates all named fields. A command with a
 * single field is replicated only if that field met the condition. */
static bool expire(struct field_expiry *f, struct field *field, const struct effects *e)
{
	bool is_known_to_meet = e->conditions == 0 || e->field_count == 1;

	if (field->time_ms == FIELD_ABSENT)
		return false;
	f->is_exact &= is_known_to_meet || !field->is_uncertain;
	if (!is_known_to_meet && !meets_conditions(field, e))
		return false;
	field->time_ms = e->time_ms;
	field->is_set_by_writes = true;
	field->is_uncertain = false;
	field->may_be_absent &= e->field_count > 1;
	return true;
}

static void update(struct field *field)
{
	if (field->time_ms == FIELD_ABSENT)
		set_state(field, FIELD_NO_EXPIRY);
	field->is_uncertain |= field->may_be_absent && field->is_set_by_writes;
	field->may_be_absent = false;
}

static void persist(struct field *field)
{
	if (field->time_ms == FIELD_ABSENT)
		return;
	field->time_ms = FIELD_NO_EXPIRY;
	field->is_set_by_writes = field->is_uncertain = false;
}

bool field_expiry_apply(struct field_expiry *f, size_t key, const struct effects *e,
			const struct command_arg *name, int64_t ran_by_ms)
{
	bool needs_state =
	    e->is_conditional || (e->fields != FIELDS_REPLACE && e->fields != FIELDS_DELETE);
	struct field *field = field_of(f, f->hash_of[key], name, needs_state);

	/* A multi-field command is replicated whole if it changed any field, so this field may
	 * already have expired. A later HDEL removes the uncertainty. */
	if ((e->fields == FIELDS_EXPIRE || e->fields == FIELDS_PERSIST) && e->field_count > 1)
		field->may_be_expired |= field->time_ms >= 0 && field->time_ms <= ran_by_ms;
	if (e->fields == FIELDS_EXPIRE)
		return expire(f, field, e);
	if (e->fields == FIELDS_UPDATE)
		update(field);
	else if (e->fields == FIELDS_PERSIST)
		persist(field);
	else if (e->fields == FIELDS_DELETE)
		set_state(field, FIELD_ABSENT);
	else
		set_state(field, e->time_at ? e->time_ms : FIELD_NO_EXPIRY);
	return true;
}

void field_expiry_reset(struct field_expiry *f, size_t key, enum hash_content content)
{
	const struct hash *h = &f->hashes[f->hash_of[key]];

	if (h->first != 0 || h->origin != NO_KEY || h->unlisted != content)
		f->hash_of[key] = add_hash(f, NO_KEY, content);
}

void field_expiry_copy(struct field_expiry *f, size_t from, size_t to)
{
	const struct hash source = f->hashes[f->hash_of[from]];
	uint32_t copy = add_hash(f, source.origin, source.unlisted);

	f->hash_of[to] = copy;
	f->is_exact &= f->names.count < FIELDS_MAX;
	for (uint32_t at = source.first; at != 0 && f->is_exact; at = f->fields[at - 1].next) {
		const struct table_key *name = &f->names.keys[at - 1];

		add_field(f, copy, &(struct command_arg){name->data, name->len}, f->fields[at - 1]);
	}
}

void field_expiry_move(struct field_expiry *f, size_t from, size_t to)
{
	f->hash_of[to] = f->hash_of[from];
	f->hash_of[from] = add_hash(f, NO_KEY, HASH_NONE);
}

/* --- results ---------------------------------------------------------------------------------- */

bool field_expiry_next(const struct field_expiry *f, size_t key, uint32_t *cursor,
		       struct command_arg *name, int64_t *time_ms)
{
	uint32_t at = *cursor ? f->fields[*cursor - 1].next : f->hashes[f->hash_of[key]].first;

	while (at != 0 && !f->fields[at - 1].is_set_by_writes)
		at = f->fields[at - 1].next;
	if (at == 0)
		return false;
	*cursor = at;
	*name = (struct command_arg){f->names.keys[at - 1].data, f->names.keys[at - 1].len};
	*time_ms = f->fields[at - 1].time_ms;
	return true;
}

bool field_expiry_base(const struct field_expiry *f, size_t index, size_t *key,
		       struct command_arg *name)
{
	if (index >= f->base_names.count)
		return false;
	*key = (size_t)f->base_names.keys[index].db;
	*name = (struct command_arg){f->base_names.keys[index].data, f->base_names.keys[index].len};
	return true;
}

void field_expiry_set_base(struct field_expiry *f, size_t index, int64_t time_ms)
{
	f->base_times[index] = time_ms;
}

bool field_expiry_is_exact(const struct field_expiry *f)
{
	for (size_t key = 0; key < f->key_count; key++)
		for (uint32_t at = f->hashes[f->hash_of[key]].first; at != 0;
		     at = f->fields[at - 1].next)
			if (f->fields[at - 1].may_be_expired)
				return false;
	return f->is_exact;
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

void field_expiry_rewind(struct field_expiry *f)
{
	key_table_done(&f->names);
	f->names = key_table_new();
	f->hash_count = 0;
	f->is_exact = true;
	for (uint32_t key = 0; key < f->key_count; key++)
		f->hash_of[key] = add_hash(f, key, HASH_PERSISTENT);
}

struct field_expiry *field_expiry_new(size_t key_count, bool base_may_expire)
{
	struct field_expiry *f = mem_alloc(sizeof(*f));

	f->key_count = key_count;
	f->base_may_expire = base_may_expire;
	f->hash_of = mem_alloc(key_count * sizeof(*f->hash_of));
	f->base_names = key_table_new();
	field_expiry_rewind(f);
	return f;
}

void field_expiry_free(struct field_expiry *f)
{
	if (!f)
		return;
	key_table_done(&f->names);
	key_table_done(&f->base_names);
	free(f->base_times);
	free(f->fields);
	free(f->hashes);
	free(f->hash_of);
	free(f);
}
