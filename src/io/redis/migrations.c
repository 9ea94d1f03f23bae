#include "io/redis/migrations.h"

#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "model/cluster/migrations.h"
#include "model/observation.h"
#include "io/redis/field.h"

enum { SPECIAL_RANGES };

static const struct field fields[] = {
    FIELD_MEMBER(migration_facts, "name", FIELD_ID, name),
    FIELD_MEMBER(migration_facts, "source_node", FIELD_ID, source),
    FIELD_MEMBER(migration_facts, "target_node", FIELD_ID, target),
    FIELD_MEMBER(migration_facts, "create_time", FIELD_COUNT, created_s),
    FIELD_MEMBER(migration_facts, "last_update_time", FIELD_COUNT, updated_s),
    FIELD_MEMBER(migration_facts, "state", FIELD_TEXT, state),
    FIELD_MEMBER(migration_facts, "message", FIELD_TEXT, message),
    FIELD_MEMBER(migration_facts, "remaining_repl_size", FIELD_COUNT, remaining_bytes),
    {"slot_ranges", FIELD_SPECIAL, SPECIAL_RANGES, 0},
};

/* Redis reports times in milliseconds, and end_time is -1 until the migration ends. */
static const struct field redis_fields[] = {
    FIELD_MEMBER(migration_facts, "id", FIELD_ID, name),
    FIELD_MEMBER(migration_facts, "source", FIELD_ID, source),
    FIELD_MEMBER(migration_facts, "dest", FIELD_ID, target),
    FIELD_MEMBER(migration_facts, "create_time", FIELD_COUNT, created_s),
    FIELD_MEMBER(migration_facts, "end_time", FIELD_COUNT, updated_s),
    FIELD_MEMBER(migration_facts, "state", FIELD_TEXT, state),
    FIELD_MEMBER(migration_facts, "last_error", FIELD_TEXT, message),
    {"slots", FIELD_SPECIAL, SPECIAL_RANGES, 0},
};

static struct field_table table = FIELD_TABLE(fields), redis_table = FIELD_TABLE(redis_fields);

static void range_add(struct migration_facts *m, const char *s, size_t len)
{
	const char *dash = memchr(s, '-', len);
	size_t first_len = dash ? (size_t)(dash - s) : len;
	int64_t first, last;

	if (!number_parse(s, first_len, 0, SLOT_COUNT - 1, &first))
		return;
	last = first;
	if (dash && !number_parse(dash + 1, len - first_len - 1, first, SLOT_COUNT - 1, &last))
		return;
	m->slots += (uint32_t)(last - first + 1);
	if (m->range_count < MIGRATION_RANGES_MAX)
		m->ranges[m->range_count++] =
		    (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)last};
}

/* Parses slot ranges such as "0-999 1500-1600". */
static void parse_ranges(struct migration_facts *m, const char *s, size_t len)
{
	const char *end = s + len;

	while (s < end) {
		const char *space = memchr(s, ' ', (size_t)(end - s));
		size_t word = (size_t)((space ? space : end) - s);

		range_add(m, s, word);
		s += word + (space != NULL);
	}
}

static void parse_field(struct field_table *t, struct migration_facts *m, const struct reply *name,
			const struct reply *value)
{
	const struct field *f = reply_is_text(name) ? field_find(t, name->str, name->len) : NULL;
	int64_t *number;

	if (f && value->type == REPLY_INTEGER && f->kind == FIELD_COUNT) {
		number = (int64_t *)(void *)((char *)m + f->offset);
		*number = value->integer >= 0 ? value->integer : FACT_UNKNOWN;
	} else if (f && reply_is_text(value) && f->kind == FIELD_SPECIAL) {
		parse_ranges(m, value->str, value->len);
	} else if (f && reply_is_text(value)) {
		field_store(f, m, value->str, value->len);
	}
}

static bool has_operation(const struct reply *map, const char *name)
{
	for (size_t i = 0; i + 1 < map->element_count; i += 2)
		if (reply_is(map->elements[i], "operation") && reply_is(map->elements[i + 1], name))
			return true;
	return false;
}

static int64_t seconds_of(int64_t ms)
{
	return ms == FACT_UNKNOWN ? ms : ms / 1000;
}

/* The target node retries a failed import until it is cancelled, and keeps reporting the last
 * error. */
static void normalize_redis_fields(struct migration_facts *m, bool is_import)
{
	m->created_s = seconds_of(m->created_s);
	m->updated_s = seconds_of(m->updated_s);
	if (is_import && m->updated_s == FACT_UNKNOWN && strcmp(m->state, "failed") == 0)
		text_format(m->state, sizeof(m->state), "retrying");
	if (strcmp(m->state, "completed") == 0)
		m->message[0] = '\0';
}

static bool parse_migration(struct migration_facts *m, const struct reply *map)
{
	bool is_import, is_redis;

	*m = (struct migration_facts){0};
	field_reset(&table, m);
	if (map->type != REPLY_ARRAY)
		return false;
	/* Valkey spells its operations "IMPORT" and "EXPORT". */
	is_import = has_operation(map, "import");
	is_redis = is_import || has_operation(map, "migrate");
	for (size_t i = 0; i + 1 < map->element_count; i += 2)
		parse_field(is_redis ? &redis_table : &table, m, map->elements[i],
			    map->elements[i + 1]);
	if (is_redis)
		normalize_redis_fields(m, is_import);
	return m->name[0] && m->slots > 0;
}

/* Running migrations rank first, then the most recently ended. */
static bool is_more_relevant(const struct migration_facts *a, const struct migration_facts *b)
{
	bool ended = migration_has_ended(a);

	if (ended != migration_has_ended(b))
		return !ended;
	return ended && a->updated_s > b->updated_s;
}

/* Servers list up to 1,000 ended migrations, so a full table drops the least relevant entry. */
static void keep_if_relevant(struct migrations_facts *out, const struct migration_facts *m)
{
	size_t least = 0;

	for (size_t i = 1; out->count == MIGRATIONS_MAX && i < out->count; i++)
		if (!is_more_relevant(&out->items[i], &out->items[least]))
			least = i;
	if (out->count == MIGRATIONS_MAX) {
		if (!is_more_relevant(m, &out->items[least]))
			return;
		out->count--;
		memmove(&out->items[least], &out->items[least + 1],
			(out->count - least) * sizeof(*out->items));
	}
	out->items[out->count++] = *m;
}

bool migrations_parse(struct migrations_facts *out, const struct reply *r)
{
	struct migration_facts m;

	out->count = 0;
	if (r->type != REPLY_ARRAY)
		return false;
	for (size_t i = 0; i < r->element_count; i++)
		/* A Redis source node lists every attempt under the same name, newest first. */
		if (parse_migration(&m, r->elements[i]) && !migrations_contain(out, m.name))
			keep_if_relevant(out, &m);
	return out->count > 0 || r->element_count == 0;
}
