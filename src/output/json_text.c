#include "output/json_text.h"

#include <string.h>

#include "base/number.h"

static int add_chunk(const char *chunk, size_t len, void *out)
{
	buf_add(out, chunk, len);
	return 0;
}

static void add_by_jansson(const json_t *value, struct buf *out)
{
	json_dump_callback(value, add_chunk, out, JSON_ENCODE_ANY | JSON_REAL_PRECISION(10));
}

static void add_string(const char *s, size_t len, struct buf *out)
{
	size_t plain = 0;

	while (plain < len && (unsigned char)s[plain] >= ' ' && s[plain] != '"' && s[plain] != '\\')
		plain++;
	if (plain < len) {
		json_t *string = json_stringn(s, len);

		add_by_jansson(string, out);
		json_decref(string);
		return;
	}
	buf_addch(out, '"');
	buf_add(out, s, len);
	buf_addch(out, '"');
}

static void add_newline(size_t blanks, struct buf *out)
{
	static const char line[] = "\n                ";
	const size_t max = sizeof(line) - 2;

	buf_add(out, line, 1 + (blanks < max ? blanks : max));
	for (; blanks > max; blanks--)
		buf_addch(out, ' ');
}

struct level {
	size_t indent, blanks;
};

static void begin_item(struct level at, size_t index, struct buf *out)
{
	if (index > 0)
		buf_addch(out, ',');
	if (at.indent > 0)
		add_newline(at.blanks, out);
}

static void add_value(json_t *value, struct level at, struct buf *out);

static void add_items(json_t *container, struct level at, struct buf *out)
{
	const struct level inside = {at.indent, at.blanks + at.indent};
	size_t count = 0;

	buf_addch(out, json_is_array(container) ? '[' : '{');
	for (void *it = json_object_iter(container); it;
	     it = json_object_iter_next(container, it)) {
		const char *key = json_object_iter_key(it);

		begin_item(inside, count++, out);
		add_string(key, strlen(key), out);
		buf_add(out, ": ", at.indent > 0 ? 2 : 1);
		add_value(json_object_iter_value(it), inside, out);
	}
	for (; count < json_array_size(container); count++) {
		begin_item(inside, count, out);
		add_value(json_array_get(container, count), inside, out);
	}
	if (count > 0)
		begin_item(at, 0, out);
	buf_addch(out, json_is_array(container) ? ']' : '}');
}

static void add_value(json_t *value, struct level at, struct buf *out)
{
	char digits[NUMBER_BYTES];

	if (json_is_object(value) || json_is_array(value))
		add_items(value, at, out);
	else if (json_is_string(value))
		add_string(json_string_value(value), json_string_length(value), out);
	else if (json_is_integer(value) && json_integer_value(value) >= 0)
		buf_add(out, digits, number_format(digits, (uint64_t)json_integer_value(value)));
	else if (json_is_null(value) || json_is_boolean(value))
		buf_addstr(out, json_is_null(value)   ? "null"
				: json_is_true(value) ? "true"
						      : "false");
	else
		add_by_jansson(value, out);
}

void json_text_add(json_t *value, size_t indent, struct buf *out)
{
	add_value(value, (struct level){indent, 0}, out);
}
