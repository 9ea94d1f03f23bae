#include "io/redis/hot_keys.h"

#include <string.h>

static int64_t number_of(const struct reply *r)
{
	return r && r->type == REPLY_INTEGER && r->integer >= 0 ? r->integer : FACT_UNKNOWN;
}

/* Returns NULL if the name is invalid or the table is full. */
static struct hot_key *find_or_add_key(struct hot_keys_facts *out, const struct reply *name,
				       bool may_be_known)
{
	struct hot_key key = {
	    .cpu_us = FACT_UNKNOWN, .bytes = FACT_UNKNOWN, .per_second = FACT_UNKNOWN};

	if (!name || name->type != REPLY_STRING)
		return NULL;
	text_clean(key.name, sizeof(key.name), name->str, name->len);
	for (size_t i = 0; may_be_known && i < out->count; i++)
		if (out->items[i].bytes == FACT_UNKNOWN &&
		    strcmp(out->items[i].name, key.name) == 0)
			return &out->items[i];
	if (out->count == HOT_KEYS_MAX)
		return NULL;
	out->items[out->count] = key;
	return &out->items[out->count++];
}

/* The elements of `list` alternate between a key name and its number. */
static void parse_ranking(struct hot_keys_facts *out, const struct reply *list, bool by_bytes)
{
	for (size_t i = 0; list && i + 1 < list->element_count; i += 2) {
		struct hot_key *key = find_or_add_key(out, list->elements[i], by_bytes);

		if (key)
			*(by_bytes ? &key->bytes : &key->cpu_us) = number_of(list->elements[i + 1]);
	}
}

static void parse_session(struct hot_keys_facts *out, const struct reply *map)
{
	out->has_session = true;
	out->is_active = number_of(reply_value(map, "tracking-active")) == 1;
	out->started_wall_ms = number_of(reply_value(map, "collection-start-time-unix-ms"));
	out->duration_ms = number_of(reply_value(map, "collection-duration-ms"));
	out->all_us = number_of(reply_value(map, "all-commands-all-slots-us"));
	out->all_bytes = number_of(reply_value(map, "net-bytes-all-commands-all-slots"));
	parse_ranking(out, reply_value(map, "by-cpu-time-us"), false);
	parse_ranking(out, reply_value(map, "by-net-bytes"), true);
}

void hot_keys_parse(struct hot_keys_facts *out, const struct reply *reply)
{
	*out = (struct hot_keys_facts){.started_wall_ms = FACT_UNKNOWN,
				       .duration_ms = FACT_UNKNOWN,
				       .all_us = FACT_UNKNOWN,
				       .all_bytes = FACT_UNKNOWN};
	if (reply_value(reply, "tracking-active")) {
		parse_session(out, reply);
		return;
	}
	for (size_t i = 0; i < reply->element_count && !out->has_session; i++) {
		const struct reply *map = reply->elements[i];
		struct hot_key *key = find_or_add_key(out, reply_value(map, "key"), false);

		if (key)
			key->per_second = number_of(reply_value(map, "qps"));
		else if (reply_value(map, "tracking-active"))
			parse_session(out, map);
	}
}
