#include "config.h"

#include "app/newer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/number.h"
#include "kept/key_table.h"
#include "kept/command_words.h"
#include "redis/reply.h"

#define DBS_MAX 64

struct newer {
	const struct kept *old;
	const struct key_rules *rules;
	char mark[NEWER_MARK_BYTES];
	size_t marked, marks;
	struct key_table keys; /* keys of the old writes; `collides`: changed since */
	int dbs[DBS_MAX];      /* databases of these keys */
	size_t db_count;
	bool all_changed;
	/* The new master's stream. */
	struct reply_reader *reader;
	bool in_transaction, is_ours;
	struct buf wire;
	/* The current command's words, and indexes of those that are keys. */
	struct kept_word *words;
	size_t *found;
	size_t word_room, found_room;
};

/* --- keys ---------------------------------------------------------------------------------------- */

/* Puts the indexes of all words that are keys, or may be keys, into n->found. Returns how many there are. */
static size_t find_keys(struct newer *n, const struct kept_write *w, enum keys_known *known)
{
	size_t count = 0;

	n->found = mem_grow(n->found, &n->found_room, w->argc + 1, sizeof(*n->found));
	*known = key_rules_find(n->rules, w, n->found, w->argc, &count);
	if (*known == KEYS_KNOWN)
		return count;
	for (count = 0; *known == KEYS_UNKNOWN && count < w->argc; count++)
		n->found[count] = count;
	return count;
}

static void note_db(struct newer *n, int db)
{
	for (size_t i = 0; i < n->db_count; i++)
		if (n->dbs[i] == db)
			return;
	if (n->db_count < DBS_MAX)
		n->dbs[n->db_count++] = db;
	else
		n->all_changed = true; /* too many to tell apart: all keys count as changed */
}

static void take_old(struct newer *n)
{
	struct kept_write w;
	enum keys_known known;

	for (size_t i = 0; kept_at(n->old, i, &w); i++) {
		size_t count = find_keys(n, &w, &known);

		note_db(n, w.db);
		for (size_t k = 0; k < count; k++)
			key_table_add(&n->keys, w.db, &w.argv[n->found[k]]);
	}
}

/* Marks the key as changed in every database. The current one may be unknown, since a stream names its
 * database only when that changes. */
static void change(struct newer *n, const struct kept_word *key)
{
	for (size_t i = 0; i < n->db_count; i++) {
		uint32_t at = key_table_find(&n->keys, n->dbs[i], key);

		if (at != NO_KEY)
			n->keys.keys[at].collides = true;
	}
}

void newer_add(struct newer *n, const struct kept_write *w)
{
	enum keys_known known;
	size_t count = find_keys(n, w, &known);

	for (size_t i = 0; i < count; i++)
		change(n, &w->argv[n->found[i]]);
}

bool newer_has(struct newer *n, const struct kept_write *w)
{
	enum keys_known known;
	size_t count = find_keys(n, w, &known);

	for (size_t i = 0; i < count && !n->all_changed; i++) {
		uint32_t at = key_table_find(&n->keys, w->db, &w->argv[n->found[i]]);

		if (at == NO_KEY || n->keys.keys[at].collides)
			return true;
	}
	return n->all_changed;
}

bool newer_key(const struct newer *n, size_t index, int *db, struct kept_word *key)
{
	if (index >= n->keys.count)
		return false;
	*db = n->keys.keys[index].db;
	*key = (struct kept_word){n->keys.keys[index].data, n->keys.keys[index].len};
	return true;
}

bool newer_keys_of(struct newer *n, const struct kept_write *w,
		   void (*take)(const struct kept_word *key, void *owner), void *owner)
{
	enum keys_known known;
	size_t count = find_keys(n, w, &known);

	for (size_t i = 0; known == KEYS_KNOWN && i < count; i++)
		take(&w->argv[n->found[i]], owner);
	return known == KEYS_KNOWN;
}

/* --- the stream ---------------------------------------------------------------------------------- */

static bool take_mark(struct newer *n, const struct kept_write *w)
{
	size_t len = strlen(n->mark);
	int64_t next;

	if (w->argc < 3 || !word_is(&w->argv[0], "SET") || w->argv[1].len < len ||
	    memcmp(w->argv[1].data, n->mark, len) != 0)
		return false;
	n->marks++;
	if (number_parse(w->argv[2].data, w->argv[2].len, 0, UINT32_MAX, &next) &&
	    (size_t)next > n->marked)
		n->marked = (size_t)next;
	return true;
}

/* True for commands that change no key themselves: they begin or end a transaction, select a
 * database, or keep the link alive. */
static bool take_control(struct newer *n, const struct kept_word *name)
{
	if (word_is(name, "MULTI"))
		n->in_transaction = true;
	else if (word_is(name, "EXEC"))
		n->in_transaction = n->is_ours = false;
	else
		return word_is(name, "PING") || word_is(name, "REPLCONF") ||
		       word_is(name, "SELECT");
	return true;
}

static bool empties(const struct kept_write *w)
{
	return word_is(&w->argv[0], "FLUSHALL") || word_is(&w->argv[0], "FLUSHDB") ||
	       word_is(&w->argv[0], "SWAPDB");
}

static void keep(struct newer *n, const struct reply *r, struct kept *all)
{
	buf_reset(&n->wire);
	reply_encode(r, NULL, NULL, &n->wire);
	kept_feed(all, n->wire.data, n->wire.len, 0); /* the caller looks at kept_trouble */
}

static bool take_command(struct newer *n, const struct reply *r, struct kept *all)
{
	struct kept_write w = {.argc = r->element_count};

	n->words = mem_grow(n->words, &n->word_room, w.argc + 1, sizeof(*n->words));
	for (size_t i = 0; i < w.argc; i++)
		n->words[i] = (struct kept_word){r->elements[i]->str, r->elements[i]->len};
	w.argv = n->words;
	if (all && word_is(&w.argv[0], "SELECT"))
		keep(n, r, all);
	if (take_control(n, &w.argv[0]) || n->is_ours)
		return true;
	if (take_mark(n, &w)) {
		n->is_ours = n->in_transaction;
		return true;
	}
	if (all) {
		keep(n, r, all);
		return true;
	}
	n->all_changed |= empties(&w);
	newer_add(n, &w);
	return true;
}

static bool is_command(const struct reply *r)
{
	if (r->type != REPLY_ARRAY || r->element_count == 0)
		return false;
	for (size_t i = 0; i < r->element_count; i++)
		if (r->elements[i]->type != REPLY_STRING)
			return false;
	return true;
}

bool newer_feed(struct newer *n, const char *data, size_t len, struct kept *all)
{
	const struct reply *r;
	int status;

	reader_feed(n->reader, data, len);
	while ((status = reader_next(n->reader, &r)) == 1)
		if (!is_command(r) || !take_command(n, r, all))
			return false;
	return status == 0;
}

void newer_restart(struct newer *n)
{
	reader_free(n->reader);
	n->reader = reader_new();
	n->in_transaction = n->is_ours = false;
}

size_t newer_mark(const struct newer *n)
{
	return n->marked;
}

size_t newer_marks(const struct newer *n)
{
	return n->marks;
}

/* --- life ---------------------------------------------------------------------------------------- */

struct newer *newer_new(const struct kept *old, const struct key_rules *rules, const char *mark)
{
	struct newer *n = mem_alloc(sizeof(*n));

	n->old = old;
	n->rules = rules;
	snprintf(n->mark, sizeof(n->mark), "%s", mark);
	n->keys = key_table_new();
	n->reader = reader_new();
	take_old(n);
	return n;
}

void newer_free(struct newer *n)
{
	if (!n)
		return;
	key_table_done(&n->keys);
	reader_free(n->reader);
	mem_wipe_free(n->wire.data, n->wire.cap);
	free(n->words);
	free(n->found);
	free(n);
}
