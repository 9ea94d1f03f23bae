#include "config.h"

#include "io/redis/slow_log.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "base/number.h"

/* slowlog.c:slowlogCommand. Newer servers add fields at the end. */
enum { ENTRY_ID, ENTRY_TIME, ENTRY_AMOUNT, ENTRY_WORDS, ENTRY_ADDR, ENTRY_NAME, ENTRY_FIELDS };
/* slowlog.h: a longer command ends in "... (50 more arguments)", a longer word in "... (7 more bytes)". */
#define WORDS_MOST      32
#define WORD_BYTES_MOST 128
#define CUT_MARK        "... ("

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
	for (size_t i = 0; i < e->elements[ENTRY_WORDS]->element_count; i++)
		if (!e->elements[ENTRY_WORDS]->elements[i]->str)
			return false;
	return e->elements[ENTRY_WORDS]->element_count > 0 && e->elements[ENTRY_ADDR]->str &&
	       e->elements[ENTRY_NAME]->str;
}

/* Returns where the key is among a command's words; 0: it has none, or none at a fixed place. */
static size_t key_place(const struct reply *words)
{
	static const struct {
		const char *commands;
		size_t place;
	} places[] = {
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
	size_t place = 1;
	int64_t keys;

	for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++)
		if (has_word(places[i].commands, words->elements[0]))
			place = places[i].place;
	if (place >= words->element_count)
		return 0;
	if (place == 3 &&
	    !number_parse(words->elements[2]->str, words->elements[2]->len, 1, INT64_MAX, &keys))
		return 0;
	return place;
}

static const struct reply *key_of(const struct reply *words)
{
	size_t place = key_place(words);

	return place > 0 ? words->elements[place] : NULL;
}

const struct reply *slow_log_whole_key(const struct reply *log, int64_t id)
{
	for (size_t i = 0; i < log->element_count; i++) {
		const struct reply *e = log->elements[i];

		if (is_entry(e) && e->elements[ENTRY_ID]->integer == id)
			return key_of(e->elements[ENTRY_WORDS]);
	}
	return NULL;
}

/* --- stripping ----------------------------------------------------------------------------------- */

/* name is "GET" or "CLIENT LIST". */
static bool is_call_of(const struct reply *words, const char *name)
{
	for (size_t i = 0; *name; i++) {
		size_t len = strcspn(name, " ");

		if (i == words->element_count || words->elements[i]->len != len ||
		    strncasecmp(words->elements[i]->str, name, len) != 0)
			return false;
		name += len + (name[len] == ' ');
	}
	return true;
}

static const char *name_of(const struct reply *words, const struct command_stat *known,
			   size_t count)
{
	const char *name = "";

	for (size_t i = 0; i < count; i++)
		if (strlen(known[i].name) > strlen(name) && is_call_of(words, known[i].name))
			name = known[i].name;
	return name[0] ? name : NULL;
}

/* Returns the number in the server's mark at that place of a word; 0: there is no mark. */
static int64_t left_out(const struct reply *word, size_t at)
{
	size_t from = at + strlen(CUT_MARK);
	int64_t count;

	if (word->len <= from || memcmp(word->str + at, CUT_MARK, strlen(CUT_MARK)) != 0)
		return 0;
	return number_parse(word->str + from, strcspn(word->str + from, " "), 1, INT32_MAX, &count)
		   ? count
		   : 0;
}

static int64_t word_count(const struct reply *words)
{
	int64_t more =
	    words->element_count == WORDS_MOST ? left_out(words->elements[WORDS_MOST - 1], 0) : 0;

	return (int64_t)words->element_count + (more > 0 ? more - 1 : 0);
}

static int64_t key_bytes(const struct reply *key)
{
	int64_t more = left_out(key, WORD_BYTES_MOST);

	return more > 0 ? WORD_BYTES_MOST + more : (int64_t)key->len;
}

/* keys has those of the entries before, and this one's at `own`. */
static size_t key_number(const struct reply *const *keys, size_t own)
{
	for (size_t i = 0; keys[own] && i <= own; i++)
		if (keys[i] && keys[i]->len == keys[own]->len &&
		    memcmp(keys[i]->str, keys[own]->str, keys[i]->len) == 0)
			return i + 1;
	return 0;
}

static size_t prefix_length(const struct reply *key)
{
	const char *colon = memchr(key->str, ':', key->len);

	return colon && colon - key->str < SLOW_KEY_BYTES - 1 ? (size_t)(colon - key->str) + 1 : 0;
}

/* A cleaned text has neither a tab nor a newline. */
static void add_text(struct buf *out, const char *text, size_t len)
{
	char clean[SLOW_ADDR_BYTES];

	text_clean(clean, sizeof(clean), text, len);
	buf_addf(out, "\t%s", clean);
}

static void add_entry(struct buf *out, const struct reply *e, const char *name,
		      const struct reply *key, size_t number)
{
	int64_t arguments = word_count(e->elements[ENTRY_WORDS]) - (strchr(name, ' ') ? 2 : 1);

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
		name = name_of(e->elements[ENTRY_WORDS], known, known_count);
		keys[i] = name ? key_of(e->elements[ENTRY_WORDS]) : NULL;
		add_entry(out, e, name ? name : "?", keys[i], key_number(keys, i));
	}
}

/* --- stripped lines ------------------------------------------------------------------------------ */

struct rest {
	const char *at, *end;
};

/* Returns what comes before the next separator, and leaves what comes behind it. */
static struct rest take(struct rest *rest, char separator)
{
	const char *found = memchr(rest->at, separator, (size_t)(rest->end - rest->at));
	struct rest part = {rest->at, found ? found : rest->end};

	rest->at = found ? found + 1 : rest->end;
	return part;
}

static bool take_number(struct rest *line, int64_t *out)
{
	struct rest field = take(line, '\t');

	return number_parse(field.at, (size_t)(field.end - field.at), 0, SLOW_FIGURE_MAX, out);
}

static void take_text(struct rest *line, char *out, size_t size)
{
	struct rest field = take(line, '\t');

	text_clean(out, size, field.at, (size_t)(field.end - field.at));
}

static bool take_call(struct rest line, struct slow_call *c)
{
	*c = (struct slow_call){0};
	if (!take_number(&line, &c->id) || !take_number(&line, &c->wall_s) ||
	    !take_number(&line, &c->amount) || !take_number(&line, &c->arguments) ||
	    !take_number(&line, &c->key_bytes) || !take_number(&line, &c->key_number))
		return false;
	take_text(&line, c->command, sizeof(c->command));
	take_text(&line, c->key, sizeof(c->key));
	take_text(&line, c->client, sizeof(c->client));
	take_text(&line, c->addr, sizeof(c->addr));
	return c->command[0] != '\0';
}

void slow_log_parse(struct slow_log_facts *out, const char *text, size_t len)
{
	struct rest rest = {text, text + len};

	out->count = 0;
	while (rest.at < rest.end && out->count < SLOW_CALLS_MAX)
		out->count += take_call(take(&rest, '\n'), &out->items[out->count]);
}
