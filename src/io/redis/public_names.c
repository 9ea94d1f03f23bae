#include "io/redis/public_names.h"

#include <ctype.h>

#include "base/span.h"
#include "io/redis/error_words.h"
#include "model/facts.h"

#define NAME_MAX_BYTES 255 /* keeps the search linear in a hostile reply */

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Returns the next place from `at` on where `word` stands between punctuation, or NULL. */
static const char *find_part(struct span text, const char *at, const char *word)
{
	const char *end = text.at + text.len;
	size_t len = strlen(word);

	for (; len > 0 && at < end && (at = memmem(at, (size_t)(end - at), word, len)); at++)
		if ((at == text.at || !isalnum((unsigned char)at[-1])) &&
		    (at + len == end || !isalnum((unsigned char)at[len])))
			return at;
	return NULL;
}

bool public_name_has(const char *name, const char *word)
{
	return find_part((struct span){name, strlen(name)}, name, word) != NULL;
}

static bool value_has(const struct reply *value, const char *word)
{
	return value && value->str &&
	       find_part((struct span){value->str, value->len}, value->str, word);
}

/* --- in a text -------------------------------------------------------------------------------- */

static bool is_name_byte(char c)
{
	return isalnum((unsigned char)c) || (c != '\0' && strchr("-._/|", c));
}

static bool ends_with(struct span s, const char *end)
{
	return s.len >= strlen(end) && memcmp(s.at + s.len - strlen(end), end, strlen(end)) == 0;
}

/* CLUSTER NODES has a host name after "address:port@bus-port,". */
static bool ends_with_bus_port(struct span before)
{
	if (!ends_with(before, ","))
		return false;
	before.len--;
	while (before.len > 0 && isdigit((unsigned char)before.at[before.len - 1]))
		before.len--;
	return ends_with(before, "@");
}

/* A client's name is no such name: a misconfigured application can put the password there. */
static bool is_in_name(struct span text, const char *at)
{
	static const char *const labels[] = {
	    ":name=", ",address=",      ":ip=",           ",port=",
	    " user=", "\nmaster_host:", "\nmaster_port:", "\ntcp_port:",
	};

	for (size_t i = 0; i < NAME_MAX_BYTES && at > text.at && is_name_byte(at[-1]); i++)
		at--;
	struct span before = {text.at, (size_t)(at - text.at)}, rest = {at, text.len - before.len};

	for (size_t i = 0; i < COUNT(labels); i++)
		if (ends_with(before, labels[i]))
			return true;
	if (ends_with(before, "\nconfig_file:"))
		return ends_with(span_cut(&rest, '\r'), ".conf");
	/* The name of an INFO field. */
	if (span_starts_with(text, "# ") && ends_with(before, "\n"))
		return !span_starts_with(rest, ERROR_COUNTER_PREFIX);
	return ends_with_bus_port(before);
}

static bool text_has(struct span text, const char *word)
{
	for (const char *at = text.at; (at = find_part(text, at, word)); at += strlen(word))
		if (is_in_name(text, at))
			return true;
	return false;
}

/* --- in a list -------------------------------------------------------------------------------- */

/* These two messages can be the first to name a master. */
static bool message_has(const struct reply *r, const char *word)
{
	size_t count = r->element_count;

	if (count < 3 ||
	    (!reply_is(r->elements[0], "message") && !reply_is(r->elements[0], "pmessage")))
		return false;
	return (reply_is(r->elements[count - 2], SENTINEL_HELLO_CHANNEL) ||
		reply_is(r->elements[count - 2], "+monitor")) &&
	       value_has(r->elements[count - 1], word);
}

/* A server's entry starts with one of two keys, unlike the arguments in the slow log. */
static bool is_name_at(const struct reply *list, size_t index)
{
	static const char *const keys[] = {"name",        "ip",       "port",
					   "master-host", "hostname", "endpoint"};

	if (index % 2 == 0 ||
	    (!reply_is(list->elements[0], "name") && !reply_is(list->elements[0], "id")))
		return false;
	for (size_t i = 0; i < COUNT(keys); i++)
		if (reply_is(list->elements[index - 1], keys[i]))
			return true;
	return false;
}

bool public_names_have(const struct reply *r, const char *word)
{
	if (r->type == REPLY_STRING)
		return text_has((struct span){r->str, r->len}, word);
	for (size_t i = 0; i < r->element_count; i++) {
		const struct reply *e = r->elements[i];

		if (!e || (e->str && !value_has(e, word)))
			continue;
		if ((e->str && is_name_at(r, i)) || public_names_have(e, word))
			return true;
	}
	return message_has(r, word);
}
