#include "features/memkeys/census.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "model/cluster/slots.h"

#define TTL_STRIDE        20 /* each PTTL counts as a keyspace hit */
#define TTL_SAMPLES_LEAST 100

struct census *census_new(unsigned slots)
{
	struct census *c = mem_alloc(sizeof(*c));

	c->slots = slots;
	return c;
}

void census_free(struct census *c)
{
	if (!c)
		return;
	prefix_tree_free(&c->tree);
	free(c->databases);
	free(c);
}

/* INFO lists them in ascending order, on which census_database relies. */
void census_add_databases(struct census *c, struct span info)
{
	struct database_size size;

	for (int last = -1; memory_info_next_database(&info, &size) && size.db > last;
	     last = size.db)
		*MEM_APPEND(c->databases, c->database_count, c->database_cap) =
		    (struct database){.size = size,
				      .root = prefix_tree_add_root(&c->tree, size.db),
				      .cursor = "0",
				      .is_slot_order = c->slots > 0};
}

static int compare_database(const void *db, const void *database)
{
	return COMPARE(*(const int *)db, ((const struct database *)database)->size.db);
}

static const struct database *census_database(const struct census *c, int db)
{
	return bsearch(&db, c->databases, c->database_count, sizeof(c->databases[0]),
		       compare_database);
}

/* Returns the TTL that all its keys have, or TTL_UNREAD. */
static enum ttl_state database_ttl(const struct database *d)
{
	if (d->size.expires == 0)
		return TTL_NONE;
	return d->size.expires == d->size.keys ? TTL_SET : TTL_UNREAD;
}

int64_t database_ttl_stride(const struct database *d)
{
	if (database_ttl(d) != TTL_UNREAD)
		return 0;
	return clamp(d->size.keys / TTL_SAMPLES_LEAST, 1, TTL_STRIDE);
}

/* --- keys ------------------------------------------------------------------------------------- */

struct large_key *census_large_key(struct census *c, size_t database, struct span name)
{
	for (struct large_key *k = c->largest; k < c->largest + c->largest_count; k++)
		if (k->database == database && k->len == name.len &&
		    memcmp(k->name, name.at, name.len) == 0)
			return k;
	return NULL;
}

static void rank_key(struct census *c, size_t database, const struct measured_key *key)
{
	size_t at = c->largest_count;

	while (at > 0 && c->largest[at - 1].bytes < key->bytes)
		at--;
	if (at == LARGEST_KEYS || census_large_key(c, database, key->name))
		return;
	c->largest_count += c->largest_count < LARGEST_KEYS;
	struct large_key *k = &c->largest[at];

	memmove(k + 1, k, (c->largest_count - at - 1) * sizeof(*k));
	*k = (struct large_key){.database = database,
				.bytes = key->bytes,
				.is_cut = key->name.len > LARGE_KEY_BYTES,
				.ttl = key->ttl};
	k->len = k->is_cut ? LARGE_KEY_BYTES : key->name.len;
	memcpy(k->name, key->name.at, k->len);
}

/* Finds out whether the server goes slot by slot. Returns the key's lump. */
static unsigned follow_slots(struct database *d, struct span name)
{
	unsigned slot = slot_of_key(name.at, name.len);

	d->is_slot_order = slot >= d->last_slot;
	d->slots_seen += slot != d->last_slot || d->slots_seen == 0;
	d->last_slot = slot;
	return d->is_slot_order && memchr(name.at, '{', name.len) ? slot + 1 : 0;
}

void census_add_key(struct census *c, size_t database, struct span true_name,
		    struct measured_key key)
{
	struct database *d = &c->databases[database];

	if (d->is_slot_order)
		key.lump = follow_slots(d, true_name);
	if (key.ttl == TTL_UNREAD)
		key.ttl = database_ttl(d);
	prefix_tree_add(&c->tree, d->root, &key);
	rank_key(c, database, &key);
}

void census_end_database(struct census *c, size_t database)
{
	c->databases[database].is_done = true;
	if (census_is_complete(c))
		prefix_tree_finish(&c->tree);
}

/* --- estimates -------------------------------------------------------------------------------- */

bool census_is_complete(const struct census *c)
{
	for (size_t i = 0; i < c->database_count; i++)
		if (!c->databases[i].is_done)
			return false;
	return true;
}

int census_percent(const struct census *c)
{
	double seen = 0, all = 0;

	if (census_is_complete(c))
		return 100;
	for (const struct database *d = c->databases; d < c->databases + c->database_count; d++) {
		seen += (double)(d->is_done ? d->size.keys
					    : min_i64(d->root->tally.all.keys, d->size.keys));
		all += (double)d->size.keys;
	}
	return min_int(99, (int)(100 * seen / all));
}

/* The keys of a tally that more keys ahead will resemble. One of the others replaces a single key. */
static struct estimate typical_part(const struct tally *t)
{
	double keys = (double)(t->all.keys - t->largest.keys);
	double bytes = (double)(t->all.bytes - t->largest.bytes);

	if (t->largest.keys == 1 && keys > 0)
		return (struct estimate){.keys = keys + 1, .bytes = bytes + bytes / keys};
	return (struct estimate){.keys = keys, .bytes = bytes};
}

/* Returns how many keys are still ahead for each typical one that was seen. */
static double keys_ahead(const struct census *c, const struct database *d)
{
	const struct tally *seen = &d->root->tally;
	struct estimate typical = typical_part(seen);

	if (d->is_done || typical.keys == 0 || typical.bytes == 0 || seen->all.keys >= d->size.keys)
		return 0;
	double ahead = (double)(d->size.keys - seen->all.keys) / typical.keys;
	double by_slots = d->is_slot_order ? (double)c->slots / d->slots_seen - 1 : ahead;
	double by_memory = (double)(c->memory.used - seen->all.bytes) / typical.bytes;

	/* If the slots ahead have more keys than that, those belong to a hash tag. */
	if (by_slots >= 0 && by_slots < 0.9 * ahead)
		ahead = by_slots;
	/* A few large keys early in the scan must not add up to more than the server holds. */
	if (c->memory.used > 0 && by_memory < ahead)
		ahead = by_memory > 0 ? by_memory : 0;
	return ahead;
}

struct estimate census_estimate(const struct census *c, int db, const struct tally *t)
{
	const struct database *d = census_database(c, db);
	struct estimate typical = typical_part(t);
	double ahead = keys_ahead(c, d);

	return (struct estimate){.keys = (double)t->all.keys + ahead * typical.keys,
				 .bytes = (double)t->all.bytes + ahead * typical.bytes,
				 .variance = t->squares * ahead * (ahead + 1),
				 .is_exact = d->is_done};
}

struct explanation census_explain(const struct census *c)
{
	struct explanation e = {.keys.is_exact = true};
	double tagged_bytes = 0;

	for (const struct database *d = c->databases; d < c->databases + c->database_count; d++) {
		struct estimate part = census_estimate(c, d->size.db, &d->root->tally);

		if (d->is_slot_order && !d->is_done && part.keys > 0 &&
		    part.keys < (double)d->size.keys)
			tagged_bytes += ((double)d->size.keys / part.keys - 1) * part.bytes;
		e.keys.keys += part.keys;
		e.keys.bytes += part.bytes;
		e.keys.is_exact &= part.is_exact;
		e.index_bytes += memory_info_index_bytes(&d->size);
	}
	double left = (double)memory_info_dataset(&c->memory) - e.keys.bytes;

	e.index_bytes = min_i64(e.index_bytes, left > 0 ? (int64_t)left : 0);
	e.unexplained_bytes = left > 0 ? (int64_t)left - e.index_bytes : 0;
	e.total_bytes = e.keys.bytes + (double)min_i64((int64_t)tagged_bytes, e.unexplained_bytes);
	return e;
}
