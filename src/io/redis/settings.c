#include "io/redis/settings.h"

#include <string.h>

#include "base/number.h"
#include "base/span.h"
#include "base/string_map.h"
#include "model/facts.h"

/* Stores the next word in *out and advances *rest. Returns false at the end. */
static bool next_word(struct span *rest, struct span *out)
{
	const char *blank;

	while (rest->len > 0 && *rest->at == ' ') {
		rest->at++;
		rest->len--;
	}
	blank = rest->len > 0 ? memchr(rest->at, ' ', rest->len) : NULL;
	*out = (struct span){rest->at, blank ? (size_t)(blank - rest->at) : rest->len};
	rest->at += out->len;
	rest->len -= out->len;
	return out->len > 0;
}

static int64_t number_of(const struct span *w)
{
	int64_t value = FACT_UNKNOWN;

	if (span_is(*w, "yes") || span_is(*w, "no"))
		return span_is(*w, "yes");
	number_parse(w->at, w->len, INT64_MIN + 1, INT64_MAX, &value);
	return value;
}

/* Returns one of the three replica limits in "normal 0 0 0 slave 268435456 67108864 60 pubsub
 * ...". */
static int64_t replica_buffer_limit(struct span rest, unsigned position)
{
	struct span word;

	while (next_word(&rest, &word)) {
		if (!span_is(word, "slave") && !span_is(word, "replica"))
			continue;
		while (next_word(&rest, &word))
			if (position-- == 0)
				return number_of(&word);
	}
	return FACT_UNKNOWN;
}

/* Returns 1 if `bind` has only loopback addresses, 2 if it is empty (all interfaces), and otherwise
 * 0. */
static int64_t classify_bind(struct span rest)
{
	struct span word;
	bool any = false;

	for (; next_word(&rest, &word); any = true) {
		if (*word.at == '-') { /* "-" marks an optional address */
			word.at++;
			word.len--;
		}
		if (!span_starts_with(word, "127.") && !span_is(word, "::1") &&
		    !span_is(word, "localhost"))
			return 0;
	}
	return any ? 1 : 2;
}

static int64_t read_value(enum server_config c, struct span value)
{
	switch (c) {
	case CONFIG_BUFFER_HARD:
	case CONFIG_BUFFER_SOFT:
	case CONFIG_BUFFER_SOFT_S:
		return replica_buffer_limit(value, c - CONFIG_BUFFER_HARD);
	case CONFIG_ENDPOINTS:
		return value.len == strlen("hostname") && span_starts_with(value, "hostname");
	case CONFIG_FSYNC_ALWAYS:
		return span_is(value, "always");
	case CONFIG_NOTIFIES: /* no event is published without K or E */
		return value.len > 0 &&
		       (memchr(value.at, 'K', value.len) || memchr(value.at, 'E', value.len));
	case CONFIG_SAVES:
	case CONFIG_SUBNETS:
	case CONFIG_REPLICA_ANNOUNCE_IP:
	case CONFIG_CLUSTER_ANNOUNCE_IP:
		return value.len > 0;
	case CONFIG_LOOPBACK:
		return classify_bind(value);
	default:
		return number_of(&value);
	}
}

static bool is_list_of_strings(const struct reply *r)
{
	for (size_t i = 0; r->type == REPLY_ARRAY && i < r->element_count; i++)
		if (r->elements[i]->type != REPLY_STRING)
			return false;
	return r->type == REPLY_ARRAY;
}

/* Replaces semicolons with commas, because semicolons separate the settings when they are
 * stored. */
static size_t copy_text(char *out, size_t size, const struct reply *r)
{
	size_t len = text_clean(out, size, r->str, r->len);

	for (char *at = out; (at = strchr(at, ';'));)
		*at = ',';
	return len;
}

void settings_clear(struct settings_facts *out)
{
	out->count = 0;
	for (unsigned c = 0; c < CONFIG_COUNT; c++)
		out->numbers[c] = FACT_UNKNOWN;
}

/* Returns the first row of SERVER_CONFIG with that name, or CONFIG_COUNT. */
static unsigned first_config_named(const char *name)
{
	static struct string_map *rows; /* the row plus 1 */

	if (!rows)
		for (unsigned c = CONFIG_COUNT; c-- > 0;)
			*string_map_put(&rows, server_config_name(c)) = c + 1;
	size_t place = string_map_get(rows, name);

	return place > 0 ? (unsigned)place - 1 : CONFIG_COUNT;
}

void settings_parse_value(struct settings_facts *out, const struct reply *name,
			  const struct reply *value)
{
	char key[sizeof(out->items->name)];

	copy_text(key, sizeof(key), name);
	/* A setting with several values has consecutive rows. */
	for (unsigned c = first_config_named(key);
	     c < CONFIG_COUNT && reply_is(name, server_config_name(c)); c++)
		out->numbers[c] = read_value(c, (struct span){value->str, value->len});
	const char *stored = settings_name(settings_index(key));

	if (!stored || !reply_is(name, stored) || out->count == SETTINGS_MAX)
		return;
	struct setting *s = &out->items[out->count++];

	memcpy(s->name, key, strlen(key) + 1);
	copy_text(s->value, sizeof(s->value), value);
}

/* Stores no users if the list is too long: a truncated list would make existing users look lost. */
bool settings_parse_users(struct settings_facts *out, const struct reply *r)
{
	size_t len = 0;

	out->users[0] = '\0';
	if (!is_list_of_strings(r))
		return false;
	for (size_t i = 0; i < r->element_count; i++) {
		char name[SETTING_VALUE_BYTES];
		size_t more = copy_text(name, sizeof(name), r->elements[i]) + (len > 0);

		if (len + more >= sizeof(out->users)) {
			out->users[0] = '\0';
			break;
		}
		text_format(out->users + len, sizeof(out->users) - len, "%s%s", len > 0 ? " " : "",
			    name);
		len += more;
	}
	return true;
}

/* --- CONFIG REWRITE --------------------------------------------------------------------------- */

/* Finds a number in "calls=2,usec=90,failed_calls=2". */
static int64_t count_of(struct span counts, const char *name)
{
	while (counts.len > 0) {
		struct span value = span_cut(&counts, ',');
		const struct span key = span_cut(&value, '=');

		if (span_is(key, name))
			return number_of(&value);
	}
	return FACT_UNKNOWN;
}

/* Finds the counts of one command in INFO commandstats; empty if it never ran. */
static struct span counts_of(struct span rest, const char *command)
{
	while (rest.len > 0) {
		struct span line = span_cut(&rest, '\n');
		const struct span name = span_cut(&line, ':');

		if (span_is(name, command))
			return span_cut(&line, '\r');
	}
	return rest;
}

bool settings_rewrites_fail(const char *text, size_t len)
{
	const struct span counts = counts_of((struct span){text, len}, "cmdstat_config|rewrite");

	return count_of(counts, "calls") > 0 &&
	       count_of(counts, "calls") == count_of(counts, "failed_calls");
}

static int64_t successes_of(struct span all, const char *command)
{
	const struct span counts = counts_of(all, command);
	int64_t calls = count_of(counts, "calls"), failed = count_of(counts, "failed_calls");

	return failed >= 0 && calls > failed && calls <= INT32_MAX ? calls - failed : 0;
}

int64_t settings_count_rewrites(const char *text, size_t len)
{
	return successes_of((struct span){text, len}, "cmdstat_config|rewrite");
}

static int64_t failures_of(struct span all, const char *command)
{
	const struct span counts = counts_of(all, command);
	int64_t failed = count_of(counts, "failed_calls");
	int64_t rejected = count_of(counts, "rejected_calls");

	return failed >= 0 && rejected >= 0 && (failed | rejected) <= INT32_MAX ? failed + rejected
										: 0;
}

/* The counters do not show the order of commands, so any successful save is assumed to cover all
 * changes. */
void settings_parse_unwritten(struct settings_facts *out, const char *text, size_t len)
{
	const struct span all = {text, len};

	out->sets = out->user_sets = 0;
	out->role_commands = (struct role_commands){
	    .changes = successes_of(all, "cmdstat_replicaof") +
		       successes_of(all, "cmdstat_slaveof") + successes_of(all, "cmdstat_failover"),
	    .rewrites = settings_count_rewrites(text, len),
	    .failed_rewrites = failures_of(all, "cmdstat_config|rewrite"),
	};
	if (out->role_commands.rewrites > 0)
		return;
	out->sets = successes_of(all, "cmdstat_config|set");
	if (successes_of(all, "cmdstat_acl|save") == 0)
		out->user_sets = successes_of(all, "cmdstat_acl|setuser") +
				 successes_of(all, "cmdstat_acl|deluser");
}
