#include "actions/lost_writes/call_counts.h"

#include <ctype.h>
#include <stdlib.h>

#include "actions/lost_writes/command_words.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/redis/info.h"

#define COMMANDS_MAX 2000
#define STAT_PREFIX  "cmdstat_"

static struct call_count *find(const struct call_counts *c, const char *name)
{
	for (size_t i = 0; i < c->count; i++)
		if (strcmp(c->items[i].name, name) == 0)
			return &c->items[i];
	return NULL;
}

int64_t call_counts_of(const struct call_counts *c, const char *name)
{
	const struct call_count *item = find(c, name);

	return item ? item->calls : 0;
}

void call_counts_add(struct call_counts *c, const char *name, int64_t calls)
{
	struct call_count *item = find(c, name);

	if (!item) {
		item = MEM_APPEND(c->items, c->count, c->room);
		*item = (struct call_count){0};
		text_format(item->name, sizeof(item->name), "%s", name);
	}
	item->calls += calls;
}

void call_counts_merge(struct call_counts *c, const struct call_counts *more, int factor)
{
	for (size_t i = 0; i < more->count; i++)
		call_counts_add(c, more->items[i].name, factor * more->items[i].calls);
	c->expired_keys += factor * more->expired_keys;
	c->expired_fields += factor * more->expired_fields;
}

void call_counts_done(struct call_counts *c)
{
	free(c->items);
	*c = (struct call_counts){0};
}

/* --- INFO ------------------------------------------------------------------------------------- */

size_t call_sample_request(bool takes_sections, struct command_arg argv[static CALL_REQUEST_ARGS])
{
	argv[0] = arg_of("INFO");
	argv[1] = arg_of(takes_sections ? "server" : "all");
	argv[2] = arg_of("stats");
	argv[3] = arg_of("replication");
	argv[4] = arg_of("commandstats");
	return takes_sections ? CALL_REQUEST_ARGS : 2;
}

/* Parses the number that follows `label` in a line. Leaves *out alone if it fails. */
static bool number_after(const char *line, const char *label, int64_t *out)
{
	const char *at = strstr(line, label);

	if (!at)
		return false;
	at += strlen(label);
	return number_parse(at, strspn(at, "0123456789"), 0, INT64_C(1) << 48, out);
}

/* Parses a line such as "del:calls=21,usec=38,...". */
static bool parse_command(struct call_sample *out, const char *line)
{
	char name[CALL_NAME_BYTES];
	int64_t calls, failures;

	if (!number_after(line, ":calls=", &calls) || out->counts.count == COMMANDS_MAX)
		return false;
	text_format(name, sizeof(name), "%.*s", (int)strcspn(line, ":"), line);
	for (char *c = name; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	call_counts_add(&out->counts, name, calls);
	if (strcmp(name, "replicaof") == 0 || strcmp(name, "slaveof") == 0)
		out->has_changed_role |=
		    number_after(line, ",failed_calls=", &failures) && failures < calls;
	return true;
}

static int64_t counter(const char *text, const char *label)
{
	int64_t number = 0;

	number_after(text, label, &number);
	return number;
}

static bool parse_counts(struct call_sample *out, char *text)
{
	int64_t valkey_fields = counter(text, "\nexpired_fields:");
	bool is_valid = strstr(text, "# Commandstats") != NULL;

	/* Valkey also replicates a DEL when the last field of a hash expires. */
	out->counts.expired_keys =
	    counter(text, "\nexpired_keys:") + counter(text, "\nevicted_keys:") + valkey_fields;
	out->counts.expired_fields = counter(text, "\nexpired_subkeys:") + valkey_fields;
	while (is_valid && text) {
		const char *line = strsep(&text, "\n");

		if (text_starts_with(line, STAT_PREFIX))
			is_valid = parse_command(out, line + strlen(STAT_PREFIX));
	}
	return is_valid;
}

bool call_sample_parse(struct call_sample *out, const char *text, size_t len)
{
	struct info_facts facts = {0};
	struct buf copy = BUF_INIT;
	bool is_valid = info_parse(&facts, text, len) && facts.master_repl_offset >= 0 &&
			facts.master_repl_offset < INT64_MAX;

	*out = (struct call_sample){.offset = facts.master_repl_offset,
				    .is_replica = facts.role == ROLE_REPLICA};
	memcpy(out->run_id, facts.run_id, sizeof(out->run_id));
	memcpy(out->replid, facts.replid, sizeof(out->replid));
	buf_add(&copy, text, len);
	is_valid = is_valid && parse_counts(out, copy.data);
	buf_free(&copy);
	info_done(&facts);
	return is_valid;
}
