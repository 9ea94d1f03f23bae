#include "features/lost_writes/footprint.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"

static void add_key(struct footprint *f, int db, struct command_arg name)
{
	*MEM_APPEND(f->keys, f->count, f->room) = (struct key_ref){db, name};
}

static int db_at(const struct buffered_write *w, size_t at)
{
	int64_t db;

	if (at >= w->argc ||
	    !number_parse(w->argv[at].data, w->argv[at].len, 0, STREAM_DB_MAX, &db))
		return STREAM_DB_UNKNOWN;
	return (int)db;
}

/* Returns the target database of COPY source destination [DB 2] [REPLACE]. The last DB option
 * wins. */
static int copy_db(const struct buffered_write *w)
{
	int db = w->db;

	for (size_t i = 3; i < w->argc; i++)
		if (arg_is(&w->argv[i], "DB"))
			db = db_at(w, ++i);
	return db;
}

static enum footprint_kind add_databases(struct footprint *f, int first_db, int second_db)
{
	if (first_db == STREAM_DB_UNKNOWN || second_db == STREAM_DB_UNKNOWN)
		return FOOTPRINT_EVERYTHING;
	add_key(f, first_db, arg_of(""));
	add_key(f, second_db, arg_of(""));
	return FOOTPRINT_DATABASES;
}

static enum footprint_kind find_without_keys(struct footprint *f, const struct buffered_write *w)
{
	if (arg_is(&w->argv[0], "FLUSHDB"))
		return add_databases(f, w->db, w->db);
	if (arg_is(&w->argv[0], "SWAPDB"))
		return add_databases(f, db_at(w, 1), db_at(w, 2));
	if (arg_is(&w->argv[0], "FUNCTION") || arg_is(&w->argv[0], "SCRIPT") ||
	    is_module_command(w))
		return FOOTPRINT_NONE;
	return FOOTPRINT_EVERYTHING;
}

/* Adds the key after the last STORE option of a SORT. Returns false if there is no STORE. */
static bool add_sort_destination(struct footprint *f, const struct buffered_write *w)
{
	size_t destination = 0;

	for (size_t i = 2; i + 1 < w->argc; i++)
		if (arg_is(&w->argv[i], "STORE"))
			destination = ++i;
		else if (arg_is(&w->argv[i], "BY") || arg_is(&w->argv[i], "GET"))
			i++;
	if (destination)
		add_key(f, w->db, w->argv[destination]);
	return destination != 0;
}

static enum footprint_kind find_unknown(struct footprint *f, const struct buffered_write *w)
{
	if (arg_is(&w->argv[0], "EVAL") || arg_is(&w->argv[0], "EVALSHA") ||
	    arg_is(&w->argv[0], "FCALL"))
		return FOOTPRINT_EVERYTHING;
	if (arg_is(&w->argv[0], "SORT") && add_sort_destination(f, w))
		return FOOTPRINT_INDIRECT;
	for (size_t i = 1; i < w->argc; i++)
		add_key(f, w->db, w->argv[i]);
	return FOOTPRINT_ALL_ARGS;
}

static void add_known(struct footprint *f, const struct buffered_write *w, size_t count)
{
	for (size_t i = 0; i < count; i++)
		add_key(f, w->db, w->argv[f->indexes[i]]);
	if (arg_is(&w->argv[0], "MOVE"))
		add_key(f, db_at(w, 2), f->keys[0].name);
	else if (arg_is(&w->argv[0], "COPY") && count == 2)
		f->keys[1].db = copy_db(w);
}

void footprint_find(struct footprint *f, const struct key_rules *rules,
		    const struct buffered_write *w)
{
	size_t count;

	f->count = 0;
	f->indexes = mem_grow(f->indexes, &f->index_room, w->argc, sizeof(*f->indexes));
	switch (key_rules_find(rules, w, f->indexes, w->argc, &count)) {
	case KEYS_KNOWN:
		f->kind = FOOTPRINT_KEYS;
		add_known(f, w, count);
		break;
	case KEYS_NONE:
		f->kind = find_without_keys(f, w);
		break;
	case KEYS_UNKNOWN:
		f->kind = find_unknown(f, w);
		break;
	}
}

void footprint_done(struct footprint *f)
{
	free(f->keys);
	free(f->indexes);
	*f = (struct footprint){0};
}
