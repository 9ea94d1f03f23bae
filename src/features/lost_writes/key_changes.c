#include "features/lost_writes/key_changes.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/key_table.h"
#include "io/redis/reply.h"

#define FIRST_SLOTS 8
#define SHARDS      256 /* sub-tables are resized separately, to avoid stalling the event loop */

/* Flags in the lowest byte of a table slot. The upper bits hold the key's hash. A free slot is
 * 0. */
enum { USED = 1, CHANGED = 2, DELETED = 4, GIVEN = 8, DAMAGED = 16, FLAG_BITS = 8 };

struct shard {
	uint64_t *slots;
	size_t slot_count, used; /* slot_count is a power of two */
};

struct key_changes {
	const struct key_rules *rules;
	char *marker;
	uint64_t seed[2];
	struct shard shards[SHARDS];
	size_t changed, bytes;
	bool is_narrow, all_changed, has_unknown_db;
	uint8_t *flushed; /* bitmap of flushed databases; NULL if none was flushed */
	size_t known_writes, give_backs;
	/* State of the replication stream parser. */
	struct reply_reader *reader;
	int db;
	bool in_transaction, is_give_back;
	struct command_arg *args;
	size_t arg_room;
	struct footprint footprint;
};

/* --- hash table ------------------------------------------------------------------------------- */

static uint64_t *slot_in(const struct shard *s, uint64_t hash)
{
	for (size_t at = (size_t)(hash / SHARDS);; at++) {
		uint64_t *slot = &s->slots[at & (s->slot_count - 1)];

		if (*slot == 0 || *slot >> FLAG_BITS == hash)
			return slot;
	}
}

static uint64_t *slot_of(const struct key_changes *c, uint64_t hash)
{
	return slot_in(&c->shards[hash % SHARDS], hash);
}

static uint64_t hash_of(const struct key_changes *c, int db, const struct command_arg *name)
{
	return key_hash(c->seed, db, name) >> FLAG_BITS;
}

static void grow(struct key_changes *c, struct shard *s)
{
	struct shard old = *s;

	s->slot_count = old.slot_count ? old.slot_count * 2 : FIRST_SLOTS;
	s->slots = mem_alloc(s->slot_count * sizeof(*s->slots));
	c->bytes += (s->slot_count - old.slot_count) * sizeof(*s->slots);
	for (size_t i = 0; i < old.slot_count; i++)
		if (old.slots[i])
			*slot_in(s, old.slots[i] >> FLAG_BITS) = old.slots[i];
	free(old.slots);
}

/* Finds or adds the key's slot. Returns NULL for a new key once key_changes_narrow has stopped the
 * index from growing. */
static uint64_t *entry_of(struct key_changes *c, const struct key_ref *key)
{
	uint64_t hash = hash_of(c, key->db, &key->name), *slot;
	struct shard *s = &c->shards[hash % SHARDS];

	if (!c->is_narrow && s->used * 3 >= s->slot_count * 2)
		grow(c, s);
	slot = slot_of(c, hash);
	if (*slot == 0 && !c->is_narrow) {
		*slot = hash << FLAG_BITS | USED;
		s->used++;
	}
	return *slot ? slot : NULL;
}

static void record_change(struct key_changes *c, const struct key_ref *key, unsigned flags)
{
	uint64_t *slot = entry_of(c, key);

	if (key->db == STREAM_DB_UNKNOWN) {
		c->has_unknown_db = true;
		c->all_changed |= !slot;
	}
	if (!slot)
		return;
	c->changed += !(*slot & CHANGED);
	*slot = (*slot & ~(uint64_t)DELETED) | CHANGED | flags;
}

enum key_change key_changes_of(const struct key_changes *c, const struct key_ref *key)
{
	uint64_t slot = *slot_of(c, hash_of(c, key->db, &key->name));

	if (slot & DAMAGED)
		return KEY_DAMAGED;
	if (slot & GIVEN)
		return KEY_GIVEN;
	if (c->all_changed ||
	    (c->flushed && key->db >= 0 && (c->flushed[key->db / 8] >> key->db % 8 & 1)) ||
	    (c->has_unknown_db &&
	     (*slot_of(c, hash_of(c, STREAM_DB_UNKNOWN, &key->name)) & CHANGED)))
		return KEY_CHANGED;
	if (slot & CHANGED)
		return slot & DELETED ? KEY_DELETED : KEY_CHANGED;
	return slot == 0 && c->is_narrow ? KEY_UNPROVEN : KEY_UNCHANGED;
}

void key_changes_mark_damaged(struct key_changes *c, const struct key_ref *key)
{
	record_change(c, key, DAMAGED);
}

void key_changes_track(struct key_changes *c, const struct key_ref *key)
{
	entry_of(c, key);
}

void key_changes_narrow(struct key_changes *c)
{
	c->is_narrow = true;
}

bool key_changes_is_full(const struct key_changes *c)
{
	return !c->is_narrow && c->changed >= KEY_CHANGES_MAX;
}

size_t key_changes_give_backs(const struct key_changes *c)
{
	return c->give_backs;
}

size_t key_changes_known_writes(const struct key_changes *c)
{
	return c->known_writes;
}

/* --- parsing the replication stream ----------------------------------------------------------- */

static void record_flush(struct key_changes *c, int db)
{
	if (!c->flushed)
		c->flushed = mem_alloc(STREAM_DB_MAX / 8 + 1);
	c->flushed[db / 8] |= (uint8_t)(1u << db % 8);
}

static bool names_marker(const struct key_changes *c, const struct buffered_write *w)
{
	size_t len = strlen(c->marker);

	return w->argc > 1 && w->argv[1].len >= len && memcmp(w->argv[1].data, c->marker, len) == 0;
}

static void record_write(struct key_changes *c, const struct buffered_write *w)
{
	struct footprint *f = &c->footprint;
	unsigned flags = c->is_give_back ? GIVEN : 0;

	if (arg_is(&w->argv[0], "DEL") || arg_is(&w->argv[0], "UNLINK"))
		flags |= DELETED;
	footprint_find(f, c->rules, w);
	c->all_changed |= f->kind == FOOTPRINT_EVERYTHING;
	for (size_t i = 0; i < f->count; i++)
		if (f->kind == FOOTPRINT_DATABASES)
			record_flush(c, f->keys[i].db);
		else
			record_change(c, &f->keys[i], flags);
}

/* Recognizes "SET marker count", the first command of a give-back transaction. The count is the
 * number of lost writes that the sending redoubt had stored. */
static bool read_marker(struct key_changes *c, const struct buffered_write *w)
{
	int64_t writes;

	if (!c->in_transaction || w->argc < 3 || !arg_is(&w->argv[0], "SET") ||
	    !names_marker(c, w) ||
	    !number_parse(w->argv[2].data, w->argv[2].len, 0, UINT32_MAX, &writes))
		return false;
	if ((size_t)writes < c->known_writes)
		c->known_writes = (size_t)writes;
	return true;
}

static bool is_control_command(const struct command_arg *name)
{
	return arg_is(name, "PING") || arg_is(name, "REPLCONF") || arg_is(name, "PUBLISH") ||
	       arg_is(name, "SPUBLISH");
}

static bool read_command(struct key_changes *c, const struct reply *r)
{
	struct buffered_write w = {.db = c->db, .argc = r->element_count};
	int64_t db;

	if (r->type != REPLY_ARRAY || w.argc == 0)
		return false;
	c->args = mem_grow(c->args, &c->arg_room, w.argc, sizeof(*c->args));
	for (size_t i = 0; i < w.argc; i++) {
		if (r->elements[i]->type != REPLY_STRING)
			return false;
		c->args[i] = (struct command_arg){r->elements[i]->str, r->elements[i]->len};
	}
	w.argv = c->args;
	if (arg_is(&w.argv[0], "SELECT")) {
		if (w.argc != 2 ||
		    !number_parse(w.argv[1].data, w.argv[1].len, 0, STREAM_DB_MAX, &db))
			return false;
		c->db = (int)db;
	} else if (arg_is(&w.argv[0], "MULTI")) {
		c->in_transaction = true;
	} else if (arg_is(&w.argv[0], "EXEC")) {
		c->in_transaction = c->is_give_back = false;
	} else if (read_marker(c, &w)) {
		c->is_give_back = true;
		c->give_backs++;
	} else if (!is_control_command(&w.argv[0])) {
		record_write(c, &w);
	}
	return true;
}

bool key_changes_feed(struct key_changes *c, const char *data, size_t len)
{
	const struct reply *r;
	int status;

	reader_feed(c->reader, data, len);
	while ((status = reader_next(c->reader, &r)) == 1)
		if (!read_command(c, r))
			return false;
	return status == 0 && (c->is_narrow || c->changed < 2 * KEY_CHANGES_MAX);
}

static void restart(struct key_changes *c)
{
	reader_free(c->reader);
	c->reader = reader_new();
	c->db = STREAM_DB_UNKNOWN;
	c->in_transaction = c->is_give_back = false;
}

void key_changes_rewind(struct key_changes *c)
{
	restart(c);
	for (struct shard *s = c->shards; s < c->shards + SHARDS; s++)
		for (size_t i = 0; i < s->slot_count; i++)
			s->slots[i] &= ~(uint64_t)(DELETED | GIVEN);
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

struct key_changes *key_changes_new(const struct key_rules *rules, const char *marker)
{
	struct key_changes *c = mem_alloc(sizeof(*c));

	c->rules = rules;
	c->marker = mem_strdup(marker);
	c->known_writes = SIZE_MAX;
	for (size_t i = 0; i < SHARDS; i++)
		grow(c, &c->shards[i]);
	key_hash_seed(c->seed);
	restart(c);
	return c;
}

void key_changes_free(struct key_changes *c)
{
	if (!c)
		return;
	reader_free(c->reader);
	footprint_done(&c->footprint);
	free(c->args);
	free(c->flushed);
	for (size_t i = 0; i < SHARDS; i++)
		free(c->shards[i].slots);
	free(c->marker);
	free(c);
}

size_t key_changes_bytes(const struct key_changes *c)
{
	return c->bytes;
}
