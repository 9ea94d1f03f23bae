#include "actions/setting/data_setting.h"

#include <string.h>
#include <strings.h>

#include "analysis/health/availability.h"
#include "base/number.h"
#include "base/span.h"
#include "base/text.h"
#include "model/clients/client_errors.h"

#define KB INT64_C(1024)
#define MB (1024 * KB)
#define GB (1024 * MB)

static void memory_usage(const struct node *n, int64_t *used, int64_t *limit)
{
	const struct info_facts *f = &n->info;

	*used = maxmemory_counted_bytes(f);
	*limit = f->maxmemory_bytes;
}

static void client_usage(const struct node *n, int64_t *used, int64_t *limit)
{
	const struct info_facts *f = &n->info;

	*used = f->connected_clients == FACT_UNKNOWN ? FACT_UNKNOWN
						     : clients_counted_for_maxclients(n, f);
	*limit = f->maxclients;
}

static const struct data_setting settings[] = {
    {.name = "maxmemory",
     .help = "the memory at which a server evicts keys or refuses writes",
     .form = "a size with a unit, such as 512mb or 2gb, or 0",
     .type = TYPE_SIZE,
     .zero_is_unlimited = true,
     .effect_of_fall = "keys are evicted, or writes refused, sooner",
     .usage = memory_usage},
    {.name = "maxclients",
     .help = "how many connections a server accepts",
     .form = "a number of connections, from 1 to 1000000",
     .type = TYPE_COUNT,
     .min = 1,
     /* Our limit: a server stalls while it counts down to its open files (adjustOpenFilesLimit). */
     .max = 1000000,
     .effect_of_fall = "new connections are refused sooner",
     .usage = client_usage},
    {.name = "repl-backlog-size",
     .help = "how many recent writes are kept for a replica that reconnects",
     .form = "a size with a unit, such as 64mb, at least 16kb",
     .type = TYPE_SIZE,
     .min = 16 * KB, /* server.h: CONFIG_REPL_BACKLOG_MIN_SIZE */
     .is_backlog = true,
     .effect_of_fall = "a replica that reconnects needs a full resync sooner"},
    {.name = "repl-timeout",
     .help = "how long a replication link may be silent before it is closed",
     .form = "a number of seconds, at least 1",
     .type = TYPE_SECONDS,
     .min = 1,
     .effect_of_fall = "a slow link or a long full resync is cut off sooner"},
    {.name = "client-output-buffer-limit",
     .help = "how much unsent data a master holds before it drops a replica",
     .form = "the hard limit, soft limit and seconds, such as 256mb 64mb 60",
     .type = TYPE_BUFFER_LIMIT,
     .zero_is_unlimited = true,
     .effect_of_fall = "a lagging replica is dropped sooner, and may need a full resync"},
    {.name = "replica-priority",
     .help = "the replica with the lowest number is promoted first; 0 means never",
     .form = "a number; the default is 100, and 0 means never",
     .type = TYPE_COUNT,
     .max = INT32_MAX,
     .is_per_server = true,
     .barring_value = 0},
    {.name = "cluster-replica-no-failover",
     .help = "yes keeps the cluster from promoting this replica automatically",
     .form = "yes or no",
     .type = TYPE_YES_NO,
     .is_per_server = true,
     .barring_value = 1,
     .needs_cluster = true},
};

const struct data_setting *data_setting_at(size_t index)
{
	return index < sizeof(settings) / sizeof(settings[0]) ? &settings[index] : NULL;
}

const struct data_setting *data_setting_named(const char *name)
{
	for (size_t i = 0; name && data_setting_at(i); i++)
		if (strcasecmp(settings[i].name, name) == 0)
			return &settings[i];
	return NULL;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The units of the server's util.c:memtoull, in the order of preference for display. */
static const struct unit {
	const char *name;
	int64_t bytes;
} units[] = {{"gb", GB}, {"mb", MB},  {"g", 1000000000}, {"m", 1000000},
	     {"kb", KB}, {"k", 1000}, {"b", 1}};
#define UNIT_COUNT (sizeof(units) / sizeof(units[0]))

static struct span next_word(const char **text)
{
	const char *start = *text + strspn(*text, " \"'");
	size_t len = strcspn(start, " \"'");

	*text = start + len;
	return (struct span){start, len};
}

static bool word_is(struct span word, const char *text)
{
	return word.len == strlen(text) && strncasecmp(word.at, text, word.len) == 0;
}

static bool parse_size(struct span word, int64_t min, int64_t *out)
{
	size_t digits = strspn(word.at, "0123456789");
	const struct span suffix = {word.at + digits, word.len - digits};

	if (suffix.len == 0)
		return number_parse(word.at, digits, min, 0, out);
	for (const struct unit *u = units; u < units + UNIT_COUNT; u++)
		if (word_is(suffix, u->name) &&
		    number_parse(word.at, digits, 0, INT64_MAX / u->bytes, out)) {
			*out *= u->bytes;
			return *out >= min;
		}
	return false;
}

static bool parse_count(struct span word, int64_t min, int64_t max, int64_t *out)
{
	return number_parse(word.at, word.len, min, max, out);
}

static bool parse_seconds(struct span word, int64_t min, int64_t *out)
{
	word.len -= word.len > 0 && word.at[word.len - 1] == 's';
	return parse_count(word, min, INT32_MAX, out);
}

static bool parse_yes_no(struct span word, int64_t *out)
{
	*out = word_is(word, "yes");
	return *out || word_is(word, "no");
}

static bool parse_buffer_limit(const char **text, int64_t parts[static SETTING_PARTS_MAX])
{
	struct span word = next_word(text);

	if (word_is(word, "replica") || word_is(word, "slave"))
		word = next_word(text);
	return parse_size(word, 0, &parts[0]) && parse_size(next_word(text), 0, &parts[1]) &&
	       parse_seconds(next_word(text), 0, &parts[2]);
}

static bool parse_words(const struct data_setting *s, const char **text, int64_t *parts)
{
	switch (s->type) {
	case TYPE_SIZE:
		return parse_size(next_word(text), s->min, parts);
	case TYPE_COUNT:
		return parse_count(next_word(text), s->min, s->max, parts);
	case TYPE_SECONDS:
		return parse_seconds(next_word(text), s->min, parts);
	case TYPE_BUFFER_LIMIT:
		return parse_buffer_limit(text, parts);
	case TYPE_YES_NO:
		return parse_yes_no(next_word(text), parts);
	}
	return false;
}

bool setting_value_parse(const struct data_setting *s, const char *typed, struct setting_value *out)
{
	*out = (struct setting_value){0};
	return parse_words(s, &typed, out->parts) && next_word(&typed).len == 0;
}

bool setting_names_other_clients(const struct data_setting *s, const char *typed)
{
	const struct span first = next_word(&typed);

	return s->type == TYPE_BUFFER_LIMIT &&
	       (word_is(first, "normal") || word_is(first, "pubsub"));
}

bool setting_value_of(const struct data_setting *s, const struct settings_facts *reply,
		      struct setting_value *out)
{
	const char *text = reply->items[0].value;

	*out = (struct setting_value){0};
	if (reply->count == 0 || strcmp(reply->items[0].name, s->name) != 0)
		return false;
	if (s->type == TYPE_YES_NO)
		return parse_yes_no(next_word(&text), out->parts);
	if (s->type != TYPE_BUFFER_LIMIT)
		return number_parse(text, strlen(text), 0, INT64_MAX, out->parts);
	*out = (struct setting_value){{reply->numbers[CONFIG_BUFFER_HARD],
				       reply->numbers[CONFIG_BUFFER_SOFT],
				       reply->numbers[CONFIG_BUFFER_SOFT_S]}};
	return out->parts[0] >= 0 && out->parts[1] >= 0 && out->parts[2] >= 0;
}

/* --- writing ---------------------------------------------------------------------------------- */

static void append_size(char out[static SETTING_TEXT_MAX], int64_t bytes, const char *after)
{
	const struct unit *u = units;

	while (bytes % u->bytes != 0)
		u++;
	text_append(out, SETTING_TEXT_MAX, "%lld%s%s", (long long)(bytes / u->bytes),
		    bytes != 0 ? u->name : "", after);
}

char *setting_value_text(const struct data_setting *s, const struct setting_value *v,
			 char out[static SETTING_TEXT_MAX])
{
	out[0] = '\0';
	if (s->type == TYPE_BUFFER_LIMIT) {
		append_size(out, v->parts[0], " ");
		append_size(out, v->parts[1], " ");
		text_append(out, SETTING_TEXT_MAX, "%lld", (long long)v->parts[2]);
	} else if (s->type == TYPE_SIZE) {
		append_size(out, v->parts[0], "");
	} else if (s->type == TYPE_YES_NO) {
		text_format(out, SETTING_TEXT_MAX, "%s", v->parts[0] ? "yes" : "no");
	} else {
		text_format(out, SETTING_TEXT_MAX, "%lld", (long long)v->parts[0]);
	}
	return out;
}

char *setting_value_argument(const struct data_setting *s, const struct setting_value *v,
			     char out[static SETTING_TEXT_MAX])
{
	char text[SETTING_TEXT_MAX];

	text_format(out, SETTING_TEXT_MAX, "%s%s", s->type == TYPE_BUFFER_LIMIT ? "replica " : "",
		    setting_value_text(s, v, text));
	return out;
}

char *setting_amount_text(const struct data_setting *s, int64_t amount,
			  char out[static SETTING_TEXT_MAX])
{
	if (s->type == TYPE_COUNT)
		text_format(out, SETTING_TEXT_MAX, "%lld", (long long)amount);
	else
		text_format(out, SETTING_TEXT_MAX, amount >= GB ? "%.1fgb" : "%.1fmb",
			    (double)amount / (double)(amount >= GB ? GB : MB));
	return out;
}

/* --- comparing -------------------------------------------------------------------------------- */

bool setting_values_equal(const struct setting_value *a, const struct setting_value *b)
{
	return memcmp(a->parts, b->parts, sizeof(a->parts)) == 0;
}

static int64_t limit_of(const struct data_setting *s, int64_t number)
{
	return number == 0 && s->zero_is_unlimited ? INT64_MAX : number;
}

bool setting_value_falls(const struct data_setting *s, const struct setting_value *from,
			 const struct setting_value *to)
{
	bool keeps_soft_limit = to->parts[1] != 0; /* the seconds apply only to that */

	return s->type != TYPE_YES_NO && (limit_of(s, to->parts[0]) < limit_of(s, from->parts[0]) ||
					  limit_of(s, to->parts[1]) < limit_of(s, from->parts[1]) ||
					  (keeps_soft_limit && to->parts[2] < from->parts[2]));
}

int64_t setting_value_bytes(const struct data_setting *s, const struct setting_value *v)
{
	return s->type == TYPE_SIZE || s->type == TYPE_BUFFER_LIMIT
		   ? max_i64(v->parts[0], v->parts[1])
		   : 0;
}
