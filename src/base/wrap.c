#include "base/wrap.h"

#include <ctype.h>
#include <string.h>

#include "base/endpoint.h"
#include "base/text.h"

static bool starts_with_unit(const char *word)
{
	static const char *const units[] = {"us", "ms", "s",  "m",  "min", "h", "d",
					    "%",  "B",  "kB", "MB", "GB",  "TB"};

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		if (text_starts_with(word, units[i]) && strchr(" ,.;:)/", word[strlen(units[i])]))
			return true;
	return false;
}

/* Each of these tests the position `at` within a text, after its first byte. */

static bool ends_word(const char *at)
{
	return at[0] == ' ' && at[-1] != ' ';
}

static bool ends_word_without_unit(const char *at)
{
	return ends_word(at) && !(at[-1] >= '0' && at[-1] <= '9' && starts_with_unit(at + 1));
}

static bool ends_clause(const char *at)
{
	return ends_word(at) && strchr(":;.,", at[-1]);
}

static bool ends_list_item(const char *at)
{
	return at[-1] == ',';
}

static bool ends_address_part(const char *at)
{
	return at[0] == ':' || at[0] == '.';
}

/* Returns the last position up to `fit` that passes the test, or 0. */
static size_t last_break(const char *text, size_t fit, bool (*may_break)(const char *at))
{
	while (fit > 0 && text[fit] && !may_break(text + fit))
		fit--;
	return fit;
}

size_t wrap_words(const char *text, int columns)
{
	return last_break(text, text_fit(text, columns), ends_word_without_unit);
}

size_t wrap_clauses(const char *text, int columns)
{
	return last_break(text, text_fit(text, columns), ends_clause);
}

/* A list breaks after an item, and an address before its port or a label if that wastes little. */
static size_t split_word(const char *word, size_t fit)
{
	size_t item = last_break(word, fit, ends_list_item);
	size_t part = last_break(word, fit, ends_address_part);
	const char *second = word;

	if (item > 0)
		return item;
	if (part > fit * 3 / 4)
		return part;
	if (fit > 0)
		return fit;
	text_next(&second); /* even the first character is too wide */
	return (size_t)(second - word);
}

struct span wrap_next(const char **text, int columns, enum wrap_long_word long_word)
{
	struct span row = {*text, wrap_words(*text, columns)};

	/* The first word needs the room of its indentation, or of its unit, or even more. */
	if (row.len == 0) {
		row.at += strspn(row.at, " ");
		size_t fit = text_fit(row.at, columns);

		row.len = last_break(row.at, fit, ends_word);
		if (row.len == 0 && row.at[0])
			row.len = long_word == WRAP_SPLIT ? split_word(row.at, fit)
							  : strcspn(row.at, " ");
	}
	*text = row.at + row.len + strspn(row.at + row.len, " ");
	return row;
}

size_t wrap_before_remark(const char *text)
{
	const char *remark = strstr(text, " (");

	return remark ? (size_t)(remark - text) : strlen(text);
}

bool wrap_shortens_legibly(const char *text, int columns)
{
	char shorter[SENTENCE_BYTES];

	text_shorten(text, columns, "~", shorter, sizeof(shorter));
	const char *cut = strchr(shorter, '~');

	if (!cut)
		return true;
	if (cut == shorter || !strchr(shorter, ' '))
		return false;
	return !isdigit((unsigned char)cut[-1]) && !strstr(shorter, " of~");
}

size_t wrap_add(struct buf *out, const char *label, int indent, const char *text, int columns)
{
	size_t lines = 0;

	for (; *text; lines++) {
		int margin = indent + (lines > 0 && indent > 0 ? 2 : 0);
		struct span row = wrap_next(&text, columns - margin, WRAP_OVERFLOW);

		buf_addf(out, "%-*s%.*s\n", margin, lines == 0 ? label : "", (int)row.len, row.at);
	}
	return lines;
}
