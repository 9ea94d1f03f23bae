#include "io/redis/command_stats.h"

#include <string.h>

#include "base/number.h"
#include "model/clients/client_list.h"

/* A refused command takes no time, but must not be the first to be dropped. */
#define ERROR_COST_US 100

static bool skip(const char **at, const char *end, const char *word)
{
	size_t len = strlen(word);

	if ((size_t)(end - *at) < len || memcmp(*at, word, len) != 0)
		return false;
	*at += len;
	return true;
}

static bool parse_number(const char **at, const char *end, int64_t *out)
{
	const char *from = *at;

	while (*at < end && **at >= '0' && **at <= '9')
		(*at)++;
	return number_parse(from, (size_t)(*at - from), 0, COMMAND_FIGURE_MAX, out);
}

/* Finds an optional field, such as ",failed_calls=". */
static int64_t count_after(const char *name, const char *at, const char *end)
{
	int64_t count = 0;

	for (; at < end; at++)
		if (*at == ',' && skip(&at, end, name))
			return parse_number(&at, end, &count) ? count : 0;
	return 0;
}

/* Parses a line such as "cmdstat_keys:calls=21,usec=3831000,usec_per_call=...". */
static bool parse_line(struct command_stat *c, const char *at, const char *end)
{
	const char *name, *colon;

	if (!skip(&at, end, "cmdstat_"))
		return false;
	name = at;
	at = colon = memchr(name, ':', (size_t)(end - name));
	if (!colon || colon == name || !skip(&at, end, ":calls=") ||
	    !parse_number(&at, end, &c->calls) || !skip(&at, end, ",usec=") ||
	    !parse_number(&at, end, &c->us))
		return false;
	c->refused = count_after(",rejected_calls=", at, end);
	c->failed = count_after(",failed_calls=", at, end);
	command_display_name(c->name, name, (size_t)(colon - name));
	return true;
}

/* For commands that use almost no time, and so may be dropped from the items. */
static void parse_calls(const char *prefix, const char *at, const char *end, int64_t *out)
{
	if (skip(&at, end, prefix) && !parse_number(&at, end, out))
		*out = 0;
}

static double cost_of(const struct command_stat *c)
{
	return (double)c->us + ((double)c->refused + (double)c->failed) * ERROR_COST_US;
}

static void keep_if_costly(struct commands_facts *out, const struct command_stat *c)
{
	struct command_stat *cheapest = out->items;

	if (out->count < COMMAND_STATS_MAX) {
		out->items[out->count++] = *c;
		return;
	}
	for (size_t i = 1; i < out->count; i++)
		if (cost_of(&out->items[i]) < cost_of(cheapest))
			cheapest = &out->items[i];
	if (cost_of(c) > cost_of(cheapest))
		*cheapest = *c;
}

void command_stats_parse(struct commands_facts *out, const char *text, size_t len)
{
	const char *end = text + len;

	out->count = 0;
	out->monitor_calls = out->publish_calls = out->flushall_calls = out->flushdb_calls = 0;
	while (text < end) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		struct command_stat c = {0};

		if (parse_line(&c, text, newline ? newline : end))
			keep_if_costly(out, &c);
		parse_calls("cmdstat_monitor:calls=", text, end, &out->monitor_calls);
		parse_calls("cmdstat_publish:calls=", text, end, &out->publish_calls);
		parse_calls("cmdstat_flushall:calls=", text, end, &out->flushall_calls);
		parse_calls("cmdstat_flushdb:calls=", text, end, &out->flushdb_calls);
		text = newline ? newline + 1 : end;
	}
}
