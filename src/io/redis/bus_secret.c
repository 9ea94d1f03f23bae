#include "io/redis/bus_secret.h"

#include <string.h>

#include "base/number.h"

/* The secret has as many hex digits as a node id: cluster_legacy.h:CLUSTER_INTERNALSECRETLEN. */
#define SECRET_BYTES 40
#define HOST_AT      (SECRET_BYTES + 1) /* offset of the host in a CLUSTER NODES line */

static bool has_40_digits(const char *at, const char *end)
{
	if (end - at < SECRET_BYTES)
		return false;
	for (size_t i = 0; i < SECRET_BYTES; i++)
		if (!is_digit(at[i]) && (at[i] < 'a' || at[i] > 'f'))
			return false;
	return true;
}

static const char *skip_digits(const char *at, const char *end)
{
	while (at < end && is_digit(*at))
		at++;
	return at;
}

static char *put(char *to, const char *from, size_t len)
{
	memmove(to, from, len);
	return to + len;
}

static char *put_hidden(char *to)
{
	return put(to, BUS_SECRET_HOST, strlen(BUS_SECRET_HOST));
}

static void truncate_at(struct reply *r, char *to)
{
	memset(to, 0, (size_t)(r->str + r->len - to));
	r->len = (size_t)(to - r->str);
}

/* In "MOVED 3300 HOST:7000", replaces everything from HOST on, because the port may be
 * truncated. */
static void hide_in_redirection(struct reply *r, const char *word)
{
	const char *end = r->str + r->len, *at;

	if (r->len <= strlen(word) || memcmp(r->str, word, strlen(word)) != 0)
		return;
	at = skip_digits(r->str + strlen(word), end);
	if (at < end && has_40_digits(at + 1, end))
		truncate_at(r, put_hidden((char *)at + 1));
}

/* --- CLUSTER NODES ---------------------------------------------------------------------------- */

static bool has_secret(const char *line, const char *end)
{
	return end - line > HOST_AT && has_40_digits(line + HOST_AT, end) &&
	       line[SECRET_BYTES] == ' ';
}

/* Finds the next ":7000@17000". */
static const char *find_ports(const char *at, const char *end)
{
	for (; (at = memchr(at, ':', (size_t)(end - at))); at++) {
		const char *after = skip_digits(at + 1, end);

		if (after > at + 1 && end - after > 1 && after[0] == '@' && is_digit(after[1]))
			return at;
	}
	return NULL;
}

/* Returns the start of the line's safe part, or NULL if the line is malformed. Leaked memory that
 * resembles ":port@port" is caught too: the real ports then appear in a line without a node id, or
 * as a second pair in the same line. */
static const char *kept_part(const char *line, const char *end)
{
	const char *ports;

	if (!has_40_digits(line, end))
		return NULL;
	ports = find_ports(line, has_secret(line, end) ? end : text_next_line(line, end));
	if (!ports || find_ports(ports + 1, text_next_line(ports, end)))
		return NULL;
	return has_secret(line, end) ? ports : line;
}

static void hide_from(struct reply *r, const char *line)
{
	const char *end = r->str + r->len;
	char *to = (char *)line;

	while (line < end) {
		const char *kept = kept_part(line, end);

		if (!kept) {
			to = put_hidden((char *)r->str);
			break;
		}
		if (kept != line)
			to = put_hidden(put(to, line, HOST_AT));
		line = text_next_line(kept, end);
		to = put(to, kept, (size_t)(line - kept));
	}
	truncate_at(r, to);
}

static void hide_in_nodes(struct reply *r)
{
	const char *line = r->str, *end = r->str + r->len;

	while (line < end && !has_secret(line, end))
		line = text_next_line(line, end);
	if (line < end)
		hide_from(r, line);
}

void bus_secret_hide(enum question asked, struct reply *r)
{
	if (r->type == REPLY_ERROR) {
		hide_in_redirection(r, "MOVED ");
		hide_in_redirection(r, "ASK ");
	} else if (asked == ASK_CLUSTER_NODES && r->type == REPLY_STRING) {
		hide_in_nodes(r);
	}
}
