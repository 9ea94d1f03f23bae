#include "features/lost_writes/key_rules.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"

#define RULE_NAME_BYTES 48

/* The key positions of one command: every step-th argument from `first` to `last`. A negative
 * `last` counts from the end. `first` is 0 if no key has a fixed position. */
struct rule {
	char name[RULE_NAME_BYTES]; /* in lower case; "xgroup|create" for a subcommand */
	int32_t first, last, step;
	bool movable, container;
};

struct key_rules {
	struct rule *rules; /* sorted by name */
	size_t count, room;
};

struct key_indexes {
	size_t *keys;
	size_t max, count;
};

/* --- parsing the reply to COMMAND ------------------------------------------------------------- */

/* Indexes into one entry of the COMMAND reply: [name, arity, flags, first, last, step, ...]. */
enum { AT_NAME, AT_ARITY, AT_FLAGS, AT_FIRST, AT_LAST, AT_STEP, MIN_ELEMENTS, AT_SUBCOMMANDS = 9 };

static bool has_flag(const struct reply *flags, const char *name)
{
	if (flags->type == REPLY_ARRAY)
		for (size_t i = 0; i < flags->element_count; i++)
			if (reply_is(flags->elements[i], name))
				return true;
	return false;
}

static bool parse_position(const struct reply *r, int32_t *out)
{
	if (r->type != REPLY_INTEGER || r->integer < -INT32_MAX || r->integer > INT32_MAX)
		return false;
	*out = (int32_t)r->integer;
	return true;
}

static bool copy_lowercase(char name[RULE_NAME_BYTES], const char *text, size_t len)
{
	if (len == 0 || len >= RULE_NAME_BYTES)
		return false;
	for (size_t i = 0; i < len; i++)
		name[i] = (char)tolower((unsigned char)text[i]);
	name[len] = '\0';
	return true;
}

static bool parse_rule(struct key_rules *rules, const struct reply *r)
{
	struct rule rule = {.first = 0};

	if (r->type != REPLY_ARRAY || r->element_count < MIN_ELEMENTS ||
	    !reply_is_text(r->elements[AT_NAME]))
		return false;
	if (!parse_position(r->elements[AT_FIRST], &rule.first) ||
	    !parse_position(r->elements[AT_LAST], &rule.last) ||
	    !parse_position(r->elements[AT_STEP], &rule.step) ||
	    !copy_lowercase(rule.name, r->elements[AT_NAME]->str, r->elements[AT_NAME]->len))
		return false;
	rule.movable = has_flag(r->elements[AT_FLAGS], "movablekeys");
	if (r->element_count > AT_SUBCOMMANDS && r->elements[AT_SUBCOMMANDS]->type == REPLY_ARRAY)
		rule.container = r->elements[AT_SUBCOMMANDS]->element_count > 0;
	*MEM_APPEND(rules->rules, rules->count, rules->room) = rule;
	return true;
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(((const struct rule *)a)->name, ((const struct rule *)b)->name);
}

struct key_rules *key_rules_new(const struct reply *command)
{
	struct key_rules *r = mem_alloc(sizeof(*r));

	for (size_t i = 0; command->type == REPLY_ARRAY && i < command->element_count; i++) {
		const struct reply *entry = command->elements[i], *subcommands;

		if (!parse_rule(r, entry) || !r->rules[r->count - 1].container)
			continue;
		subcommands = entry->elements[AT_SUBCOMMANDS];
		for (size_t k = 0; k < subcommands->element_count; k++)
			parse_rule(r, subcommands->elements[k]);
	}
	if (r->count == 0) {
		key_rules_free(r);
		return NULL;
	}
	qsort(r->rules, r->count, sizeof(*r->rules), compare_names);
	return r;
}

void key_rules_free(struct key_rules *r)
{
	if (!r)
		return;
	free(r->rules);
	free(r);
}

static const struct rule *find_rule(const struct key_rules *r, const struct buffered_write *w)
{
	struct rule wanted;
	const struct rule *rule;
	size_t len = w->argv[0].len;

	if (!copy_lowercase(wanted.name, w->argv[0].data, len))
		return NULL;
	rule = bsearch(&wanted, r->rules, r->count, sizeof(wanted), compare_names);
	if (!rule || !rule->container || w->argc < 2 || len + 1 >= RULE_NAME_BYTES ||
	    w->argv[1].len >= RULE_NAME_BYTES - len - 1 ||
	    !copy_lowercase(wanted.name + len + 1, w->argv[1].data, w->argv[1].len))
		return rule;
	wanted.name[len] = '|';
	return bsearch(&wanted, r->rules, r->count, sizeof(wanted), compare_names);
}

size_t key_rules_count(const struct key_rules *r)
{
	return r->count;
}

size_t key_rules_number(const struct key_rules *r, const struct buffered_write *w)
{
	const struct rule *rule = find_rule(r, w);

	return rule ? (size_t)(rule - r->rules) : SIZE_MAX;
}

const char *key_rules_name(const struct key_rules *r, size_t number)
{
	return number < r->count ? r->rules[number].name : "";
}

/* --- keys ------------------------------------------------------------------------------------- */

static void add_key(struct key_indexes *f, size_t index)
{
	if (f->count < f->max)
		f->keys[f->count] = index;
	f->count++;
}

static void add_range(struct key_indexes *f, const struct rule *rule, size_t argc)
{
	int64_t last = rule->last < 0 ? (int64_t)argc + rule->last : rule->last;
	int64_t step = rule->step > 0 ? rule->step : 1;

	if (rule->first <= 0)
		return;
	for (int64_t i = rule->first; i <= last && i < (int64_t)argc; i += step)
		add_key(f, (size_t)i);
}

/* Adds the keys that follow a key count in argv[position]. The keys are `step` arguments apart. */
static bool add_counted(struct key_indexes *f, const struct buffered_write *w, size_t position,
			size_t step)
{
	int64_t keys;

	if (position >= w->argc || !number_parse(w->argv[position].data, w->argv[position].len, 1,
						 (int64_t)((w->argc - position - 1) / step), &keys))
		return false;
	for (size_t i = 0; i < (size_t)keys; i++)
		add_key(f, position + 1 + i * step);
	return true;
}

/* Adds the key that follows the option `name`, searching from argv[position]. If the option is
 * repeated, the last one wins, as on the server. */
static void add_option_key(struct key_indexes *f, const struct buffered_write *w, size_t position,
			   const char *name)
{
	size_t key = 0;

	for (size_t i = position; i + 1 < w->argc; i++)
		if (arg_is(&w->argv[i], name))
			key = ++i;
	if (key)
		add_key(f, key);
}

/* ZUNIONSTORE destination 2 key key [...] */
static bool add_numkeys(struct key_indexes *f, const struct buffered_write *w)
{
	return add_counted(f, w, 2, 1);
}

/* MSETEX 2 key value key value [...] */
static bool add_msetex(struct key_indexes *f, const struct buffered_write *w)
{
	return add_counted(f, w, 1, 2);
}

/* SORT key [BY pattern] [GET pattern...] [STORE destination]: a pattern with * reads keys that the
 * command does not name. */
static bool add_sort(struct key_indexes *f, const struct buffered_write *w)
{
	for (size_t i = 2; i + 1 < w->argc; i++)
		if ((arg_is(&w->argv[i], "BY") || arg_is(&w->argv[i], "GET")) &&
		    memchr(w->argv[i + 1].data, '*', w->argv[i + 1].len))
			return false;
	add_option_key(f, w, 2, "STORE");
	return true;
}

/* GEORADIUS key longitude latitude radius unit [...] [STORE destination] [STOREDIST destination] */
static bool add_georadius(struct key_indexes *f, const struct buffered_write *w)
{
	add_option_key(f, w, 5, "STORE");
	add_option_key(f, w, 5, "STOREDIST");
	return true;
}

/* Parsers for commands whose key positions COMMAND does not report. XREADGROUP, MIGRATE, ZMPOP and
 * the like need no parser, because they are replicated as XCLAIM, DEL and ZPOPMIN. */
static const struct {
	const char *name;
	bool (*add)(struct key_indexes *f, const struct buffered_write *w);
} movable_key_commands[] = {
    {"georadius", add_georadius}, {"georadiusbymember", add_georadius},
    {"msetex", add_msetex},       {"sort", add_sort},
    {"zdiffstore", add_numkeys},  {"zinterstore", add_numkeys},
    {"zunionstore", add_numkeys},
};

static bool add_movable(struct key_indexes *f, const struct rule *rule,
			const struct buffered_write *w)
{
	for (size_t i = 0; i < sizeof(movable_key_commands) / sizeof(movable_key_commands[0]); i++)
		if (strcmp(rule->name, movable_key_commands[i].name) == 0)
			return movable_key_commands[i].add(f, w);
	return false;
}

enum keys_known key_rules_find(const struct key_rules *r, const struct buffered_write *w,
			       size_t *keys, size_t max, size_t *count)
{
	const struct rule *rule = find_rule(r, w);
	struct key_indexes f = {.keys = keys, .max = max};

	*count = 0;
	if (!rule)
		return KEYS_UNKNOWN;
	if (!rule->movable && rule->first <= 0)
		return KEYS_NONE;
	add_range(&f, rule, w->argc);
	if ((rule->movable && !add_movable(&f, rule, w)) || f.count == 0)
		return KEYS_UNKNOWN;
	*count = f.count;
	return KEYS_KNOWN;
}

/* --- the footprint of a write ----------------------------------------------------------------- */

static void add_ref(struct footprint *f, int db, struct command_arg name)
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
	add_ref(f, first_db, arg_of(""));
	add_ref(f, second_db, arg_of(""));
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
		add_ref(f, w->db, w->argv[destination]);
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
		add_ref(f, w->db, w->argv[i]);
	return FOOTPRINT_ALL_ARGS;
}

static void add_known(struct footprint *f, const struct buffered_write *w, size_t count)
{
	for (size_t i = 0; i < count; i++)
		add_ref(f, w->db, w->argv[f->indexes[i]]);
	if (arg_is(&w->argv[0], "MOVE"))
		add_ref(f, db_at(w, 2), f->keys[0].name);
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
