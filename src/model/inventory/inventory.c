#include "model/inventory/inventory.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <uthash.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/textfile.h"

#define BLANKS        " \t"
#define SEPARATORS    BLANKS ","
#define ADDRESSES_MAX 50000
#define WORD_BYTES    (ENDPOINT_TEXT_BYTES + 1)

struct inventory_key {
	size_t entry;
	UT_hash_handle hh;
	char text[];
};

static const char *const label_keys[NODE_LABEL_COUNT] = {
    "name", "host", "zone", "failover-warning", "settings-warning", "fixed-master"};

const char *node_label_key(enum node_label label)
{
	return label_keys[label];
}

enum node_label node_label_by_key(const char *key)
{
	enum node_label label = NODE_NAME;

	while (label < NODE_LABEL_COUNT && strcasecmp(key, label_keys[label]) != 0)
		label++;
	return label;
}

/* --- the index --- */

static void format_key(const char *host, uint16_t port, char out[static WORD_BYTES])
{
	text_format(out, WORD_BYTES, "%u/%s", port, host);
	for (char *c = out; *c; c++)
		*c = (char)tolower((unsigned char)*c);
}

static const struct inventory_entry *find_key(const struct inventory *inv, const char *text)
{
	struct inventory_key *key;

	HASH_FIND_STR(inv->keys, text, key);
	return key ? &inv->entries[key->entry] : NULL;
}

static void add_key(struct inventory *inv, const char *text)
{
	size_t bytes = strlen(text) + 1;
	struct inventory_key *key = mem_alloc(sizeof(*key) + bytes);

	memcpy(key->text, text, bytes);
	key->entry = inv->count - 1;
	HASH_ADD_STR(inv->keys, text, key);
}

const struct inventory_entry *inventory_find(const struct inventory *inv, const char *host,
					     uint16_t port)
{
	char text[WORD_BYTES];

	if (!inv->keys || !host[0])
		return NULL;
	format_key(host, port, text);
	const struct inventory_entry *e = find_key(inv, text);

	for (size_t i = strlen(text) - 1; !e && i-- > 0;) {
		if (text[i] != '.')
			continue;
		memcpy(text + i, ".*", sizeof(".*"));
		e = find_key(inv, text);
	}
	return e;
}

/* --- line parsing; these functions return an error message, or NULL --- */

static bool is_printable(const char *text)
{
	char clean[WORD_BYTES];

	text_clean(clean, sizeof(clean), text, strlen(text));
	return strcmp(clean, text) == 0;
}

static const char *read_word(const char **at, const char *ends, char out[static WORD_BYTES])
{
	const char quote[] = {**at, '\0'};
	bool is_quoted = **at == '"' || **at == '\'';
	const char *start = *at + is_quoted;
	size_t len = strcspn(start, is_quoted ? quote : ends);

	if (is_quoted && !start[len])
		return "a quote is not closed";
	if (len >= WORD_BYTES)
		return "an address or a value is too long";
	memcpy(out, start, len);
	out[len] = '\0';
	*at = start + len + is_quoted;
	return is_printable(out) ? NULL : "has a control character, or is not UTF-8";
}

static bool parse_address(char *word, struct endpoint *out)
{
	char *star = strchr(word, '*');
	struct endpoint other;

	if (star && (star == word || star[-1] != '.' || (star[1] && star[1] != ':')))
		return false;
	if (star)
		*star = 'x';
	if (!endpoint_parse(out, word, 1) || !endpoint_parse(&other, word, 2))
		return false;
	if (other.port != out->port)
		out->port = 0;
	if (star)
		out->host[strlen(out->host) - 1] = '*';
	return true;
}

static const char *add_address(struct inventory *inv, struct inventory_entry *e, char *word)
{
	char text[WORD_BYTES];
	struct endpoint addr;

	if (!parse_address(word, &addr))
		return "an address must be HOST or HOST:PORT";
	format_key(addr.host, addr.port, text);
	if (find_key(inv, text))
		return "an address is listed twice";
	if (HASH_COUNT(inv->keys) == ADDRESSES_MAX)
		return "more than 50000 addresses";
	add_key(inv, text);
	if (!e->first.host[0])
		e->first = addr;
	return NULL;
}

static const char *set_value(struct inventory_entry *e, const char *key, const char *value)
{
	enum node_label label = node_label_by_key(key);
	size_t len = strlen(value);

	if (strcasecmp(key, "target") == 0) {
		e->is_target = strcasecmp(value, "yes") == 0;
		return e->is_target || strcasecmp(value, "no") == 0 ? NULL
								    : "target must be yes or no";
	}
	if (label == NODE_LABEL_COUNT)
		return "unknown key: use name, host, zone, target, failover-warning, "
		       "settings-warning or fixed-master";
	if (e->labels[label])
		return "a key is given twice";
	if (len == 0 || len > NODE_LABEL_MAX)
		return "a value must have 1 to 253 bytes";
	if (label == NODE_NAME && (len > NODE_NAME_MAX || strpbrk(value, " ,:()=")))
		return "a name has at most 63 bytes, no space and none of , : ( ) =";
	if (label <= NODE_ZONE && strchr(value, '='))
		return "a key has no value";
	e->labels[label] = mem_strdup(value);
	return NULL;
}

static const char *parse_line(struct inventory *inv, struct inventory_entry *e, const char *at)
{
	static const char usage[] =
	    "must be ADDRESS... KEY=VALUE..., such as 10.0.0.1:6379 name=cache-1";
	char word[WORD_BYTES], value[WORD_BYTES];
	bool has_value = false;

	for (at += strspn(at, SEPARATORS); *at && *at != '#'; at += strspn(at, SEPARATORS)) {
		const char *reason = read_word(&at, SEPARATORS "=", word);

		if (reason)
			return reason;
		at += strspn(at, BLANKS);
		if (*at == '=') {
			at += 1 + strspn(at + 1, BLANKS);
			reason = read_word(&at, SEPARATORS, value);
			reason = reason ? reason : set_value(e, word, value);
			has_value = true;
		} else {
			reason = has_value ? usage : add_address(inv, e, word);
		}
		if (reason)
			return reason;
	}
	if (e->is_target && (e->first.port == 0 || strchr(e->first.host, '*')))
		return "with target=yes the first address must be HOST:PORT";
	return has_value && e->first.host[0] ? NULL : usage;
}

bool inventory_add(struct inventory *inv, const char *line, struct buf *err)
{
	struct inventory_entry *e = MEM_APPEND(inv->entries, inv->count, inv->cap);

	*e = (struct inventory_entry){.line = mem_strdup(line)};
	const char *reason = parse_line(inv, e, line);

	if (reason)
		buf_addstr(err, reason);
	return !reason;
}

/* --- file parsing --- */

static bool set_warning(struct inventory *inv, const char *at, struct buf *err)
{
	char value[WORD_BYTES];
	const char *reason = read_word(&at, "", value);

	if (reason)
		buf_addstr(err, reason);
	else
		text_clean(inv->warning, sizeof(inv->warning), value, strlen(value));
	return !reason;
}

static bool add_line(struct inventory *inv, const char *line, struct buf *err)
{
	static const char warning[] = "warning=";

	if (strncasecmp(line, warning, strlen(warning)) == 0)
		return set_warning(inv, line + strlen(warning), err);
	return !*line || *line == '#' || *line == ';' || inventory_add(inv, line, err);
}

static bool add_lines(struct inventory *inv, char *line, struct buf *err)
{
	struct buf reason = BUF_INIT;
	bool ok = true;

	for (size_t number = 1; ok && line; number++) {
		char *next = strchr(line, '\n');

		if (next)
			*next++ = '\0';
		ok = add_line(inv, line + strspn(line, BLANKS), &reason);
		if (!ok)
			buf_addf(err, "line %zu: %s", number, buf_str(&reason));
		line = next;
	}
	buf_free(&reason);
	return ok;
}

bool inventory_parse(struct inventory *inv, const char *data, size_t len, struct buf *err)
{
	struct buf text = BUF_INIT;
	bool ok = textfile_decode_words(data, len, &text, err) && add_lines(inv, text.data, err);

	buf_free(&text);
	return ok;
}

void inventory_done(struct inventory *inv)
{
	struct inventory_key *key = inv->keys;

	HASH_CLEAR(hh, inv->keys);
	while (key) {
		struct inventory_key *next = key->hh.next;

		free(key);
		key = next;
	}
	for (size_t i = 0; i < inv->count; i++) {
		free(inv->entries[i].line);
		for (size_t k = 0; k < NODE_LABEL_COUNT; k++)
			free(inv->entries[i].labels[k]);
	}
	free(inv->entries);
	*inv = (struct inventory){.entries = NULL};
}
