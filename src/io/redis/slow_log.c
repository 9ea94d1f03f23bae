#include "io/redis/slow_log.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "base/number.h"

/* The fields of a SLOWLOG entry (slowlog.c:slowlogCommand). Newer servers append more. */
enum { ENTRY_ID, ENTRY_TIME, ENTRY_AMOUNT, ENTRY_ARGV, ENTRY_ADDR, ENTRY_NAME, ENTRY_FIELDS };
/* The server truncates at these limits (slowlog.h), and appends "... (50 more arguments)" or "...
 * (7 more bytes)". */
#define MAX_ARGC        32
#define MAX_ARG_BYTES   128
#define TRUNCATION_MARK "... ("

#define PREFIX_DIGITS 2 /* as in "app12:" */

#define PREFIX_FIELD 7 /* the index of the key's prefix in a line of add_entry */

static bool has_word(const char *list, const struct reply *word)
{
	while (*list) {
		size_t len = strcspn(list, " ");

		if (len == word->len && strncasecmp(list, word->str, len) == 0)
			return true;
		list += len + (list[len] == ' ');
	}
	return false;
}

static bool is_entry(const struct reply *e)
{
	if (e->type != REPLY_ARRAY || e->element_count < ENTRY_FIELDS)
		return false;
	for (size_t i = ENTRY_ID; i <= ENTRY_AMOUNT; i++)
		if (e->elements[i]->type != REPLY_INTEGER || e->elements[i]->integer < 0 ||
		    e->elements[i]->integer > SLOW_FIGURE_MAX)
			return false;
	for (size_t i = 0; i < e->elements[ENTRY_ARGV]->element_count; i++)
		if (!e->elements[ENTRY_ARGV]->elements[i]->str)
			return false;
	return e->elements[ENTRY_ARGV]->element_count > 0 && e->elements[ENTRY_ADDR]->str &&
	       e->elements[ENTRY_NAME]->str;
}

/* Returns the index of the command's key in argv, or 0 if there is no key at a fixed position. */
static size_t key_position(const struct reply *argv)
{
	static const struct {
		const char *commands;
		size_t position;
	} positions[] = {
	    {"acl auth bgsave client cluster command commandlog config debug echo failover "
	     "flushall flushdb function hello hotkeys info latency lolwut migrate module move "
	     "ping psubscribe psync publish pubsub punsubscribe replconf replicaof scan script "
	     "select shutdown slaveof slowlog spublish ssubscribe subscribe sunsubscribe swapdb "
	     "unsubscribe wait waitaof xread xreadgroup",
	     0},
	    {"bitop lmpop memory msetex object sintercard xgroup xinfo zdiff zinter zintercard "
	     "zmpop "
	     "zunion",
	     2},
	    {"blmpop bzmpop eval eval_ro evalsha evalsha_ro fcall fcall_ro", 3},
	};
	size_t position = 1;
	int64_t keys;

	for (size_t i = 0; i < sizeof(positions) / sizeof(positions[0]); i++)
		if (has_word(positions[i].commands, argv->elements[0]))
			position = positions[i].position;
	if (position >= argv->element_count)
		return 0;
	if (position == 3 &&
	    !number_parse(argv->elements[2]->str, argv->elements[2]->len, 1, INT64_MAX, &keys))
		return 0;
	return position;
}

static const struct reply *key_of(const struct reply *argv)
{
	size_t position = key_position(argv);

	return position > 0 ? argv->elements[position] : NULL;
}

const struct reply *slow_log_whole_key(const struct reply *log, int64_t id)
{
	for (size_t i = 0; i < log->element_count; i++) {
		const struct reply *e = log->elements[i];

		if (is_entry(e) && e->elements[ENTRY_ID]->integer == id)
			return key_of(e->elements[ENTRY_ARGV]);
	}
	return NULL;
}

/* --- removing user data ----------------------------------------------------------------------- */

/* True if argv starts with the command `name`, such as "GET" or "CLIENT LIST". */
static bool is_call_of(const struct reply *argv, const char *name)
{
	for (size_t i = 0; *name; i++) {
		size_t len = strcspn(name, " ");

		if (i == argv->element_count || argv->elements[i]->len != len ||
		    strncasecmp(argv->elements[i]->str, name, len) != 0)
			return false;
		name += len + (name[len] == ' ');
	}
	return true;
}

static const char *name_of(const struct reply *argv, const struct command_stat *known, size_t count)
{
	const char *name = "";

	for (size_t i = 0; i < count; i++)
		if (strlen(known[i].name) > strlen(name) && is_call_of(argv, known[i].name))
			name = known[i].name;
	return name[0] ? name : NULL;
}

/* Returns N from the marker "... (N more" at offset `at`, or 0 if there is no marker. */
static int64_t truncated_count(const struct reply *word, size_t at)
{
	size_t from = at + strlen(TRUNCATION_MARK);
	int64_t count;

	if (word->len <= from ||
	    memcmp(word->str + at, TRUNCATION_MARK, strlen(TRUNCATION_MARK)) != 0)
		return 0;
	return number_parse(word->str + from, strcspn(word->str + from, " "), 1, INT32_MAX, &count)
		   ? count
		   : 0;
}

static int64_t original_argc(const struct reply *argv)
{
	int64_t more =
	    argv->element_count == MAX_ARGC ? truncated_count(argv->elements[MAX_ARGC - 1], 0) : 0;

	return (int64_t)argv->element_count + (more > 0 ? more - 1 : 0);
}

static int64_t key_bytes(const struct reply *key)
{
	int64_t more = truncated_count(key, MAX_ARG_BYTES);

	return more > 0 ? MAX_ARG_BYTES + more : (int64_t)key->len;
}

/* Gives equal keys the same number: the 1-based index of the first key that equals keys[current].
 * Returns 0 for an entry without a key. */
static size_t key_number(const struct reply *const *keys, size_t current)
{
	for (size_t i = 0; keys[current] && i <= current; i++)
		if (keys[i] && keys[i]->len == keys[current]->len &&
		    memcmp(keys[i]->str, keys[current]->str, keys[i]->len) == 0)
			return i + 1;
	return 0;
}

/* A key that starts with a mail address, an id or a token has no prefix. */
static size_t prefix_length(const struct reply *key)
{
	size_t digits = 0;

	for (size_t i = 0; i < key->len && i < SLOW_KEY_BYTES - 1; i++) {
		digits += key->str[i] >= '0' && key->str[i] <= '9';
		if (key->str[i] == '@' || digits > PREFIX_DIGITS)
			return 0;
		if (key->str[i] == ':')
			return i + 1;
	}
	return 0;
}

/* text_clean leaves no tab or newline, so the value cannot break the line format. */
static void add_text(struct buf *out, const char *text, size_t len)
{
	char clean[SLOW_ADDR_BYTES];

	text_clean(clean, sizeof(clean), text, len);
	buf_addf(out, "\t%s", clean);
}

static void add_entry(struct buf *out, const struct reply *e, const char *name,
		      const struct reply *key, size_t number)
{
	int64_t arguments = original_argc(e->elements[ENTRY_ARGV]) - (strchr(name, ' ') ? 2 : 1);

	buf_addf(out, "%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%" PRId64 "\t%zu",
		 e->elements[ENTRY_ID]->integer, e->elements[ENTRY_TIME]->integer,
		 e->elements[ENTRY_AMOUNT]->integer, arguments > 0 ? arguments : 0,
		 key ? key_bytes(key) : 0, number);
	add_text(out, name, strlen(name));
	add_text(out, key ? key->str : "", key ? prefix_length(key) : 0);
	add_text(out, e->elements[ENTRY_NAME]->str, e->elements[ENTRY_NAME]->len);
	add_text(out, e->elements[ENTRY_ADDR]->str, e->elements[ENTRY_ADDR]->len);
	buf_addch(out, '\n');
}

void slow_log_strip(struct buf *out, const struct reply *log, const struct command_stat *known,
		    size_t known_count)
{
	const struct reply *keys[SLOW_CALLS_MAX] = {0};

	for (size_t i = 0; i < log->element_count && i < SLOW_CALLS_MAX; i++) {
		const struct reply *e = log->elements[i];
		const char *name;

		if (!is_entry(e))
			continue;
		name = name_of(e->elements[ENTRY_ARGV], known, known_count);
		keys[i] = name ? key_of(e->elements[ENTRY_ARGV]) : NULL;
		add_entry(out, e, name ? name : "?", keys[i], key_number(keys, i));
	}
}

void slow_log_drop_prefixes(struct buf *lines)
{
	size_t kept = 0, field = 0;

	for (size_t i = 0; i < lines->len; i++) {
		char c = lines->data[i];

		if (field != PREFIX_FIELD || c == '\t')
			lines->data[kept++] = c;
		field = c == '\n' ? 0 : field + (c == '\t');
	}
	if (kept < lines->len)
		lines->data[kept] = '\0';
	lines->len = kept;
}

/* --- parsing the stripped lines --------------------------------------------------------------- */

struct rest {
	const char *at, *end;
};

/* Returns the text before the next separator, and advances *rest past the separator. */
static struct rest next_field(struct rest *rest, char separator)
{
	const char *found = memchr(rest->at, separator, (size_t)(rest->end - rest->at));
	struct rest part = {rest->at, found ? found : rest->end};

	rest->at = found ? found + 1 : rest->end;
	return part;
}

static bool parse_number(struct rest *line, int64_t *out)
{
	struct rest field = next_field(line, '\t');

	return number_parse(field.at, (size_t)(field.end - field.at), 0, SLOW_FIGURE_MAX, out);
}

static void parse_text(struct rest *line, char *out, size_t size)
{
	struct rest field = next_field(line, '\t');

	text_clean(out, size, field.at, (size_t)(field.end - field.at));
}

static bool parse_call(struct rest line, struct slow_call *c)
{
	*c = (struct slow_call){0};
	if (!parse_number(&line, &c->id) || !parse_number(&line, &c->wall_s) ||
	    !parse_number(&line, &c->amount) || !parse_number(&line, &c->arguments) ||
	    !parse_number(&line, &c->key_bytes) || !parse_number(&line, &c->key_number))
		return false;
	parse_text(&line, c->command, sizeof(c->command));
	parse_text(&line, c->key, sizeof(c->key));
	parse_text(&line, c->client, sizeof(c->client));
	parse_text(&line, c->addr, sizeof(c->addr));
	return c->command[0] != '\0';
}

void slow_log_parse(struct slow_log_facts *out, const char *text, size_t len)
{
	struct rest rest = {text, text + len};

	out->count = 0;
	while (rest.at < rest.end && out->count < SLOW_CALLS_MAX)
		out->count += parse_call(next_field(&rest, '\n'), &out->items[out->count]);
}
