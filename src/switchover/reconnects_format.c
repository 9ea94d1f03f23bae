/* Says in words what clients noticed of a move, and which of them did not come along. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "switchover/reconnects.h"

#define CLAUSE_BYTES 120 /* of a list of clients in a closing line */
#define OTHERS_BYTES 24  /* " and 12345 others" */

typedef size_t count_of(const struct reconnects_group *g);

/* Puts larger groups first, then sorts them by name. */
static bool comes_before(count_of *of, const struct reconnects_group *a,
			 const struct reconnects_group *b)
{
	int names = strcmp(a->who, b->who);

	if (of(a) != of(b))
		return of(a) > of(b);
	return names != 0 ? names < 0 : a < b;
}

/* Returns the group that comes after `last`; NULL as `last`: the first one. */
static const struct reconnects_group *next_of(const struct reconnects *r, count_of *of,
					      const struct reconnects_group *last)
{
	const struct reconnects_group *next = NULL;

	for (size_t i = 0; i < RECONNECTS_GROUPS; i++) {
		const struct reconnects_group *g = &r->groups[i];

		if (of(g) > 0 && (!last || comes_before(of, last, g)) &&
		    (!next || comes_before(of, g, next)))
			next = g;
	}
	return next;
}

/* Writes "10.0.0.9 web (jedis) x2, 10.0.0.7 job and 3 others", with as many names as there is room for. */
static void list(const struct reconnects *r, count_of *of, size_t all, char *out, size_t size)
{
	const struct reconnects_group *g = NULL;
	size_t len = 0, listed = 0;

	out[0] = '\0';
	while ((g = next_of(r, of, g)) != NULL) {
		char one[sizeof(g->who) + 16], times[16] = "";

		if (of(g) > 1)
			snprintf(times, sizeof(times), " x%zu", of(g));
		text_format(one, sizeof(one), "%s%s%s", listed ? ", " : "", g->who, times);
		if (len + strlen(one) + OTHERS_BYTES >= size)
			break;
		memcpy(out + len, one, strlen(one) + 1);
		len += strlen(one);
		listed += of(g);
	}
	if (listed > 0 && listed < all)
		snprintf(out + len, size - len, " and %zu others", all - listed);
}

static void say_waited(const struct reconnects *r, char *out, size_t size)
{
	int64_t waited_ms = reconnects_waited_ms(r);

	out[0] = '\0';
	if (waited_ms == 0)
		text_format(out, size, "no write had to wait");
	else if (waited_ms != FACT_UNKNOWN)
		text_format(out, size, "writes waited %.1f s", (double)waited_ms / 1000.);
}

/* Writes "2 clients are still connected to 6379: ...", or "" if none is. meaning: adds what that means for them. */
static void say_staying(const struct reconnects *r, const char *old, bool meaning, char *out,
			size_t size)
{
	size_t count = reconnects_staying(r), len;

	out[0] = '\0';
	if (count == 0)
		return;
	text_format(out, size, "%zu client%s still connected to %s%s%s: ", count,
		    count == 1 ? " is" : "s are", old,
		    meaning ? ", which refuses " : "", /* a replica takes no writes */
		    !meaning     ? ""
		    : count == 1 ? "its writes"
				 : "their writes");
	len = strlen(out);
	list(r, reconnects_staying_of, count, out + len, size - len);
}

static void say_missing(const struct reconnects *r, char *out, size_t size)
{
	size_t count = reconnects_missing(r), len;

	out[0] = '\0';
	if (count == 0)
		return;
	text_format(out, size, "%zu client%s not reconnected: ", count,
		    count == 1 ? " has" : "s have");
	len = strlen(out);
	list(r, reconnects_missing_of, count, out + len, size - len);
}

static void append(char *out, size_t size, const char *text)
{
	size_t len = strlen(out);

	if (text[0] != '\0')
		text_format(out + len, size - len, "%s%s", len ? "; " : "", text);
}

void reconnects_format(const struct reconnects *r, const char *old, char *out, size_t size)
{
	char text[WITH_ADDRESSES(1, CLAUSE_BYTES)];

	say_waited(r, out, size);
	say_staying(r, old, false, text, CLAUSE_BYTES + strnlen(old, ENDPOINT_TEXT_BYTES));
	append(out, size, text);
	say_missing(r, text, CLAUSE_BYTES);
	append(out, size, text);
}

void reconnects_format_staying(const struct reconnects *r, const char *old, char *out, size_t size)
{
	say_staying(r, old, false, out, size);
}

void reconnects_describe(const struct reconnects *r, const char *old, struct sheet *s)
{
	const struct reconnects_group *last = reconnects_last_group(r);
	char text[sizeof(s->lines[0].text)];

	say_waited(r, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_OK, "clients", "%s%s%s", text,
			       last ? ", the last to reconnect was " : "", last ? last->who : "");
	say_staying(r, old, true, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_WARNING, "clients", "%s", text);
	say_missing(r, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_WARNING, "clients", "%s", text);
}
