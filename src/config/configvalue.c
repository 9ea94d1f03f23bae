#include "config/configvalue.h"

#include <string.h>

#include "base/mem.h"
#include "base/span.h"
#include "base/textfile.h"

static bool is_blank(char c)
{
	return c != '\0' && strchr(" \t\v\f\r\n", c) != NULL;
}

static struct span trim(struct span v)
{
	while (v.len > 0 && is_blank(v.at[0]))
		v = (struct span){v.at + 1, v.len - 1};
	while (v.len > 0 && is_blank(v.at[v.len - 1]))
		v.len--;
	return v;
}

/* Like trim, but also removes no-break spaces. */
static struct span trim_wide(struct span v)
{
	size_t blank, end;

	while ((blank = textfile_space_len(v.at, v.len)) > 0)
		v = (struct span){v.at + blank, v.len - blank};
	for (end = 0; end < v.len;) {
		size_t at = end;

		while (at < v.len && (blank = textfile_space_len(v.at + at, v.len - at)) > 0)
			at += blank;
		if (at == v.len)
			break;
		end = at + 1;
	}
	v.len = end;
	return trim(v);
}

/* Returns the index of the first `mark` at or after `from` that starts a word, or v.len. */
static size_t find_mark(struct span v, size_t from, char mark)
{
	for (size_t i = from; i < v.len; i++)
		if (v.at[i] == mark && (i == 0 || is_blank(v.at[i - 1])))
			return i;
	return v.len;
}

/* True if only white space or a comment follows index `at`. */
static bool ends_at(struct span v, size_t at)
{
	struct span rest = trim_wide((struct span){v.at + at, v.len - at});

	return rest.len == 0 || rest.at[0] == ';' || rest.at[0] == '#';
}

/* Returns the index of the closing quote, or 0 if the value is not quoted. */
static size_t closing_quote(struct span v)
{
	const char *end;

	if (v.len < 2 || (v.at[0] != '"' && v.at[0] != '\''))
		return 0;
	end = memchr(v.at + 1, v.at[0], v.len - 1);
	return end && ends_at(v, (size_t)(end - v.at) + 1) ? (size_t)(end - v.at) : 0;
}

/* Returns the index of a "#" that stands alone and probably starts a comment, or v.len. */
static size_t find_loose_hash(struct span v)
{
	size_t at = find_mark(v, 0, '#');

	while (at < v.len && at + 1 < v.len && !is_blank(v.at[at + 1]))
		at = find_mark(v, at + 1, '#');
	return at;
}

/* Passwords are read literally, for compatibility. Warns if one seems to have quotes or a
 * comment. */
static void warn_if_secret_is_ambiguous(struct span v, struct buf *warning)
{
	if (find_loose_hash(v) < v.len)
		buf_addstr(warning, "' #' and what follows is taken as a part of it");
	else if (v.len > 2 && closing_quote(v) == v.len - 1)
		buf_addstr(warning, "the quotes are taken as a part of it");
}

static void parse_text(struct span v, struct buf *out, struct buf *warning)
{
	v = trim_wide(v);
	if (find_loose_hash(v) < v.len)
		buf_addstr(warning, "' #' and what follows is taken as a part of it: put a comment "
				    "on a line of its own");
	buf_add(out, v.at, v.len);
}

static void parse_plain(struct span v, struct buf *out)
{
	size_t blank;

	v.len = find_mark(v, 1, '#');
	v = trim_wide(v);
	for (size_t i = 0; i < v.len; i += blank ? blank : 1) {
		blank = textfile_space_len(v.at + i, v.len - i);
		buf_addch(out, blank ? ' ' : v.at[i]);
	}
}

/* Removes the quotes around keys. A quote that stands alone is a key itself. */
static void parse_keys(struct span v, struct buf *out)
{
	for (size_t i = 0; i < v.len; i++) {
		bool opens = (v.at[i] == '"' || v.at[i] == '\'') &&
			     (i == 0 || is_blank(v.at[i - 1])) && i + 2 < v.len &&
			     !is_blank(v.at[i + 1]);
		const char *end = opens ? memchr(v.at + i + 2, v.at[i], v.len - i - 2) : NULL;

		if (end) {
			buf_add(out, v.at + i + 1, (size_t)(end - v.at) - i - 1);
			i = (size_t)(end - v.at);
		} else {
			buf_addch(out, v.at[i]);
		}
	}
}

bool config_value(enum value_kind kind, const char *raw, size_t len, struct buf *out,
		  struct buf *err)
{
	struct span all = {raw, len}, v = trim(all);
	bool literal = kind == VALUE_SECRET || kind == VALUE_KEYS || kind == VALUE_RAW;
	size_t quote;

	/* One allocation: growing would leave copies of a password behind. */
	out->data = mem_grow(out->data, &out->cap, out->len + len + 1, 1);
	out->data[out->len] = '\0';
	/* A ';' directly after the '=' is part of the value. */
	if (literal && kind != VALUE_RAW && find_mark(all, 1, ';') < len) {
		buf_addstr(err, "a value cannot contain ' ;'");
		return false;
	}
	if (kind == VALUE_SECRET)
		warn_if_secret_is_ambiguous(v, err);
	if (kind == VALUE_KEYS) {
		if (v.len != 2 || closing_quote(v) == 0)
			parse_keys(v, out);
		return true;
	}
	if (literal) {
		buf_add(out, v.at, v.len);
		return true;
	}
	v = trim_wide(v);
	quote = closing_quote(v);
	if (quote > 0) {
		buf_add(out, v.at + 1, quote - 1);
		return true;
	}
	all.len = find_mark(all, 1, ';');
	if (kind == VALUE_TEXT)
		parse_text(all, out, err);
	else
		parse_plain(all, out);
	return true;
}

void config_value_print(const char *value, struct buf *out)
{
	struct buf read = BUF_INIT, err = BUF_INIT;
	bool same = config_value(VALUE_TEXT, value, strlen(value), &read, &err) && err.len == 0 &&
		    strcmp(buf_str(&read), value) == 0;
	const char *quote = same ? "" : strchr(value, '"') ? "'" : "\"";

	buf_addf(out, "%s%s%s", quote, value, quote);
	buf_free(&read);
	buf_free(&err);
}
