#include "io/redis/slot_stats.h"

static void parse_metric(struct slot_stat *s, const struct reply *name, const struct reply *value)
{
	if (value->type != REPLY_INTEGER || value->integer < 0 || value->integer > SLOT_FIGURE_MAX)
		return;
	if (reply_is(name, "key-count"))
		s->keys = value->integer;
	else if (reply_is(name, "cpu-usec"))
		s->cpu_us = value->integer;
}

/* Parses one entry of the form [slot, [name, value, ...]]. */
static bool parse_slot(struct slot_stat *s, const struct reply *r)
{
	const struct reply *metrics;

	if (r->type != REPLY_ARRAY || r->element_count != 2 ||
	    r->elements[0]->type != REPLY_INTEGER || r->elements[1]->type != REPLY_ARRAY ||
	    r->elements[0]->integer < 0 || r->elements[0]->integer >= SLOT_COUNT)
		return false;
	*s = (struct slot_stat){.slot = (uint16_t)r->elements[0]->integer,
				.keys = FACT_UNKNOWN,
				.cpu_us = FACT_UNKNOWN};
	metrics = r->elements[1];
	for (size_t i = 0; i + 1 < metrics->element_count; i += 2)
		parse_metric(s, metrics->elements[i], metrics->elements[i + 1]);
	return true;
}

bool slot_stats_parse(struct slot_stats_facts *out, const struct reply *r)
{
	out->count = 0;
	if (r->type != REPLY_ARRAY)
		return false;
	for (size_t i = 0; i < r->element_count && out->count < SLOT_STATS_MAX; i++)
		out->count += parse_slot(&out->items[out->count], r->elements[i]);
	return out->count > 0 || r->element_count == 0;
}
