#include "config.h"

#include "kept/compare.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "kept/key_table.h"
#include "kept/command_words.h"

struct place {
	int db;
	const struct kept_word *word;
};

struct comparing {
	const struct key_rules *rules;
	struct key_table table;
	uint32_t *key_of; /* for each write, the index of one of its keys */
	size_t *indexes;  /* reused by find_keys */
	struct place *found;
	size_t index_room, found_count, found_room;
	uint8_t *emptied;         /* one bit for each database */
	bool all_emptied, one_db; /* one_db: the databases are not known, so all count as one */
	uint32_t transaction, transaction_key;
};

/* The second database of COPY key key DB 2, and of MOVE key 2. */
static int other_db(const struct kept_write *w)
{
	int64_t db;
	size_t at = 2;

	if (word_is(&w->argv[0], "COPY"))
		for (at = 4; at < w->argc && !word_is(&w->argv[at - 1], "DB");)
			at++;
	else if (!word_is(&w->argv[0], "MOVE"))
		return KEPT_DB_UNKNOWN;
	if (at >= w->argc || !number_parse(w->argv[at].data, w->argv[at].len, 0, KEPT_DB_MAX, &db))
		return KEPT_DB_UNKNOWN;
	return (int)db;
}

static void add_place(struct comparing *c, int db, const struct kept_word *word)
{
	c->found[c->found_count++] = (struct place){c->one_db ? 0 : db, word};
}

/* Puts the command's keys into `found`. If it is not known which words are keys, each of them may be one. */
static enum keys_known find_keys(struct comparing *c, const struct kept_write *w)
{
	int other = other_db(w);
	enum keys_known known;
	size_t count;

	c->indexes = mem_grow(c->indexes, &c->index_room, w->argc, sizeof(*c->indexes));
	c->found = mem_grow(c->found, &c->found_room, w->argc + 1, sizeof(*c->found));
	c->found_count = 0;
	known = key_rules_find(c->rules, w, c->indexes, w->argc, &count);
	for (size_t i = 0; known == KEYS_UNKNOWN && i < w->argc; i++)
		add_place(c, w->db, &w->argv[i]);
	for (size_t i = 0; known == KEYS_KNOWN && i < count; i++) {
		const struct kept_word *word = &w->argv[c->indexes[i]];

		if (other == KEPT_DB_UNKNOWN || i == 0)
			add_place(c, w->db, word);
		if (other != KEPT_DB_UNKNOWN && (i > 0 || count == 1))
			add_place(c, other, word);
	}
	return known;
}

static bool is_deletion(const struct kept_write *w)
{
	return word_is(&w->argv[0], "DEL") || word_is(&w->argv[0], "UNLINK");
}

/* Remembers what a command without keys has emptied. */
static void take_emptied(struct comparing *c, const struct kept_write *w)
{
	bool one = word_is(&w->argv[0], "FLUSHDB") && w->db != KEPT_DB_UNKNOWN;

	if (one && !c->emptied)
		c->emptied = mem_alloc(KEPT_DB_MAX / 8 + 1);
	if (one)
		c->emptied[w->db / 8] |= (uint8_t)(1u << w->db % 8);
	else if (word_is(&w->argv[0], "FLUSHDB") || word_is(&w->argv[0], "FLUSHALL") ||
		 word_is(&w->argv[0], "SWAPDB"))
		c->all_emptied = true;
}

static bool was_emptied(const struct comparing *c, int db)
{
	return c->all_emptied || (c->emptied && (c->one_db || (c->emptied[db / 8] >> db % 8 & 1)));
}

/* --- the old master's writes ---------------------------------------------------------------------- */

static uint32_t take_old_key(struct comparing *c, const struct kept_write *w, uint32_t index,
			     const struct place *place, enum keys_known known)
{
	uint32_t at = key_table_add(&c->table, place->db, place->word);
	struct kept_key *key = &c->table.keys[at];

	/* MSET may name a key twice. */
	if (key->old_writes == 0 || key->old_last != index)
		key->old_writes++;
	key->old_last = index;
	key->named |= known == KEYS_KNOWN;
	key->changed |= !is_deletion(w);
	/* A write collides if nobody knows what else it has read, or which database it belongs to. */
	key->collides |= known == KEYS_UNKNOWN || w->db == KEPT_DB_UNKNOWN;
	return at;
}

static void take_old(struct comparing *c, const struct kept_write *w, uint32_t index)
{
	enum keys_known known = find_keys(c, w);
	uint32_t first = NO_KEY;

	c->key_of[index] = NO_KEY;
	if (known == KEYS_NONE) {
		take_emptied(c, w);
		return;
	}
	if (w->transaction && w->transaction == c->transaction)
		first = c->transaction_key;
	for (size_t i = 0; i < c->found_count; i++) {
		uint32_t at = take_old_key(c, w, index, &c->found[i], known);

		if (first == NO_KEY)
			first = at;
		key_table_join(&c->table, first, at);
	}
	c->key_of[index] = first;
	c->transaction = w->transaction;
	c->transaction_key = first;
}

/* Makes earlier writes to the same keys collide: the new master already has this newer one. */
static void take_given(struct comparing *c, const struct kept_write *w)
{
	find_keys(c, w);
	for (size_t i = 0; i < c->found_count; i++) {
		uint32_t at = key_table_find(&c->table, c->found[i].db, c->found[i].word);

		if (at != NO_KEY)
			c->table.keys[at].collides = true;
	}
}

/* --- the new master's writes ---------------------------------------------------------------------- */

static void take_newer(struct comparing *c, const struct kept_write *w, uint32_t index)
{
	if (find_keys(c, w) == KEYS_NONE)
		take_emptied(c, w);
	for (size_t i = 0; i < c->found_count; i++) {
		uint32_t at = key_table_find(&c->table, c->found[i].db, c->found[i].word);
		struct kept_key *key = at == NO_KEY ? NULL : &c->table.keys[at];

		if (!key)
			continue;
		if (key->newer_writes == 0 || key->newer_last != index)
			key->newer_writes++;
		key->newer_last = index;
		key->changed |= !is_deletion(w);
	}
}

/* --- the verdict ---------------------------------------------------------------------------------- */

static void spread_collisions(struct comparing *c, bool newer_unknown)
{
	for (size_t i = 0; i < c->table.count; i++) {
		struct kept_key *key = &c->table.keys[i];

		if (newer_unknown || key->collides || (key->newer_writes > 0 && key->changed) ||
		    was_emptied(c, key->db))
			c->table.keys[key_table_top(&c->table, (uint32_t)i)].collides = true;
	}
}

static void decide(struct comparing *c, const struct kept *old, size_t writes,
		   struct kept_comparison *out)
{
	for (size_t i = 0; i < writes; i++) {
		if (kept_was_given(old, i)) {
			out->fates[i] = FATE_GIVEN;
			out->given_writes++;
		} else if (c->key_of[i] == NO_KEY) {
			out->fates[i] = FATE_NEVER;
			out->never_writes++;
		} else if (c->table.keys[key_table_top(&c->table, c->key_of[i])].collides) {
			out->fates[i] = FATE_COLLIDES;
			out->colliding_writes++;
		} else {
			out->fates[i] = FATE_FREE;
			out->free_writes++;
		}
	}
}

/* Moves the keys that collide from the table to the comparison, in their order. */
static void list_collisions(struct key_table *t, struct kept_comparison *out)
{
	for (size_t i = 0; i < t->count; i++)
		t->keys[i].collides = t->keys[key_table_top(t, (uint32_t)i)].collides;
	for (size_t i = 0; i < t->count; i++) {
		if (!t->keys[i].named)
			continue;
		if (t->keys[i].collides)
			t->keys[out->colliding_keys++] = t->keys[i];
		else
			out->free_keys++;
	}
	if (out->colliding_keys == 0)
		return;
	out->collisions = mem_realloc(t->keys, out->colliding_keys * sizeof(*t->keys));
	t->keys = NULL;
}

static void list_commands(size_t *counts, const struct key_rules *rules,
			  struct kept_comparison *out)
{
	size_t most, number = key_rules_count(rules);

	for (; out->command_count < sizeof(out->commands) / sizeof(out->commands[0]);
	     out->command_count++) {
		most = 0;
		for (size_t i = 1; i < number; i++)
			if (counts[i] > counts[most])
				most = i;
		if (counts[most] == 0)
			return;
		snprintf(out->commands[out->command_count].name, sizeof(out->commands[0].name),
			 "%.23s", key_rules_name(rules, most));
		out->commands[out->command_count].count = counts[most];
		counts[most] = 0;
	}
}

static void take_all_old(struct comparing *c, const struct kept *old, size_t writes,
			 struct kept_comparison *out)
{
	size_t *counts = mem_alloc(key_rules_count(c->rules) * sizeof(*counts)), number;
	struct kept_write w;

	for (size_t i = 0; i < writes && kept_at(old, i, &w); i++) {
		if (!kept_was_given(old, i))
			take_old(c, &w, (uint32_t)i);
		else
			take_given(c, &w);
		number = key_rules_number(c->rules, &w);
		if (number != SIZE_MAX)
			counts[number]++;
		if (i == 0)
			out->first_ms = w.at_ms;
		out->last_ms = w.at_ms;
	}
	list_commands(counts, c->rules, out);
	free(counts);
}

/* True if the database of some writes is not known. The first write is one of them then. */
static bool begins_anywhere(const struct kept *k)
{
	struct kept_write w;

	return k && kept_at(k, 0, &w) && w.db == KEPT_DB_UNKNOWN;
}

void kept_compare(const struct kept *old, const struct kept *newer, const struct key_rules *rules,
		  struct kept_comparison *out)
{
	size_t writes = kept_count(old);
	struct comparing c = {.rules = rules,
			      .table = key_table_new(),
			      .key_of = mem_alloc(writes * sizeof(*c.key_of)),
			      .one_db = begins_anywhere(old) || begins_anywhere(newer)};
	struct kept_write w;

	*out = (struct kept_comparison){.fates = mem_alloc(writes),
					.newer_unknown = !newer || kept_trouble(newer)[0]};
	take_all_old(&c, old, writes, out);
	for (size_t i = 0; newer && kept_at(newer, i, &w); i++)
		take_newer(&c, &w, (uint32_t)i);
	spread_collisions(&c, out->newer_unknown);
	decide(&c, old, writes, out);
	list_collisions(&c.table, out);
	key_table_done(&c.table);
	free(c.key_of);
	free(c.found);
	free(c.indexes);
	free(c.emptied);
}

void kept_comparison_done(struct kept_comparison *c)
{
	free(c->fates);
	free(c->collisions);
	*c = (struct kept_comparison){0};
}

bool kept_collision_at(const struct kept *old, const struct kept *newer,
		       const struct kept_comparison *c, size_t index, struct kept_collision *out)
{
	if (index >= c->colliding_keys)
		return false;
	const struct kept_key *key = &c->collisions[index];
	*out = (struct kept_collision){.key = {key->data, key->len},
				       .old_writes = key->old_writes,
				       .newer_writes = key->newer_writes};
	kept_at(old, key->old_last, &out->old_last);
	out->db = out->old_last.db == KEPT_DB_UNKNOWN ? KEPT_DB_UNKNOWN : key->db;
	if (key->newer_writes > 0)
		kept_at(newer, key->newer_last, &out->newer_last);
	return true;
}
