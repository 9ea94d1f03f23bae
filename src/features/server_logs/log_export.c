#include "features/server_logs/log_export.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/server_logs/log_bytes.h"
#include "features/server_logs/log_line.h"

/* --- one record: its message, time and server ------------------------------------------------- */

#define KEY_BYTES    48
#define VALUE_BYTES  LOG_LABEL_BYTES
#define OBJECTS_MAX  64 /* in one record */
#define EPOCH_DIGITS 13

enum field { MESSAGE, TIME, HOST, CONTAINER, NAMESPACE, PATH, PID, PROGRAM, ROLE, FIELD_COUNT };

/* The last one or two components of a field's name, as lower-case letters. The best comes first. */
static const char *const names[FIELD_COUNT] = {
    [MESSAGE] = " message textpayload log line msg body content ",
    [TIME] = " realtimetimestamp timestamp time ts tsns ",
    [HOST] =
	" podname pod podid logstreamname logstream hostname host instanceid instance nodename ",
    [CONTAINER] = " containername container ",
    [NAMESPACE] = " namespacename namespace ",
    [PATH] = " filepath filename ",
    [PID] = " pid syslogpid ",
    [PROGRAM] = " syslogidentifier processname ",
    [ROLE] = " logrole role ",
};

struct record {
	json_t *values[FIELD_COUNT];
	const char *matches[FIELD_COUNT]; /* in `names` */
	struct {
		const char *name;
		json_t *value;
	} objects[OBJECTS_MAX];
	size_t count;
};

/* Writes " parentname ". A name with dots has its parent in it. Returns the start of the name. */
static char *make_key(const char *parent, const char *name, char key[static KEY_BYTES])
{
	const char *last = strrchr(name, '.');
	size_t len = 1, start;

	for (parent = last ? last : parent; last && parent > name && parent[-1] != '.';)
		parent--;
	key[0] = ' ';
	for (; *parent && parent != last && len < KEY_BYTES / 2; parent++)
		if (isalpha((unsigned char)*parent))
			key[len++] = (char)tolower((unsigned char)*parent);
	start = len;
	for (name = last ? last : name; *name && len < KEY_BYTES - 2; name++)
		if (isalpha((unsigned char)*name))
			key[len++] = (char)tolower((unsigned char)*name);
	memcpy(key + len, " ", 2);
	return key + start;
}

static void match_key(struct record *r, const char *key, json_t *value)
{
	for (int f = 0; f < FIELD_COUNT; f++) {
		const char *match = strstr(names[f], key);

		if (match && (!r->matches[f] || match < r->matches[f])) {
			r->matches[f] = match;
			r->values[f] = value;
		}
	}
}

static void add_field(struct record *r, const char *parent, const char *name, json_t *value)
{
	char key[KEY_BYTES], *own;
	const char *text;

	/* Elasticsearch's "fields" are arrays, and Kibana writes a missing value as "-". */
	if (json_is_string(json_array_get(value, 0)))
		value = json_array_get(value, 0);
	text = json_string_value(value);
	if (json_is_null(value) || (text && (!text[0] || strcmp(text, "-") == 0)))
		return;
	if (!json_is_object(value)) {
		own = make_key(parent, name, key) - 1;
		match_key(r, key, value);
		*own = ' ';
		if (own != key)
			match_key(r, own, value);
	} else if (r->count < OBJECTS_MAX) {
		r->objects[r->count].name = name;
		r->objects[r->count++].value = value;
	}
}

static bool log_record_is_message_field(const char *name)
{
	struct record r = {0};

	add_field(&r, "", name, json_true());
	return r.values[MESSAGE] != NULL;
}

/* Loki has [TIME, LINE], and CloudWatch Logs Insights [{"field": NAME, "value": VALUE}, ...]. */
static void add_array(struct record *r, json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++) {
		json_t *item = json_array_get(array, i);
		const char *name = json_string_value(json_object_get(item, "field"));

		if (name)
			add_field(r, "", name, json_object_get(item, "value"));
		else if (i < 2 && json_is_string(item))
			add_field(r, "", i == 0 ? "time" : "line", item);
	}
}

/* Breadth first, so that "message" is preferred to "error.message". */
static void add_objects(struct record *r, size_t first)
{
	for (size_t i = first; i < r->count; i++) {
		const char *name;
		json_t *value;

		json_object_foreach(r->objects[i].value, name, value)
		    add_field(r, r->objects[i].name, name, value);
	}
}

/* Fluent Bit sends its own JSON record as CloudWatch's message. The caller frees the result. */
static json_t *unwrap(struct record *r)
{
	const char *text = json_string_value(r->values[MESSAGE]);
	json_t *inner = text && text[0] == '{' ? json_loads(text, 0, NULL) : NULL;
	size_t first = r->count;

	if (inner && !json_object_get(inner, "role")) {
		r->matches[MESSAGE] = NULL;
		add_field(r, "", "", inner);
		add_objects(r, first);
	}
	return inner;
}

static char *text_of(const struct record *r, enum field f, char out[static VALUE_BYTES])
{
	const json_t *v = r->values[f];

	out[0] = '\0';
	if (json_is_string(v))
		text_clean(out, VALUE_BYTES, json_string_value(v), json_string_length(v));
	else if (json_is_number(v))
		text_format(out, VALUE_BYTES, "%.0f", json_number_value(v));
	return out;
}

/* The path of a container's log changes with each restart. */
static void name_server(const struct record *r, char out[static LOG_LABEL_BYTES])
{
	char text[VALUE_BYTES];

	text_of(r, HOST, out);
	if (r->values[CONTAINER])
		text_append(out, LOG_LABEL_BYTES, "%s%s", out[0] ? "/" : "",
			    text_of(r, CONTAINER, text));
	if (out[0] && r->values[NAMESPACE])
		text_append(out, LOG_LABEL_BYTES, " %s", text_of(r, NAMESPACE, text));
	if (r->values[PATH] && !r->values[CONTAINER] && !r->values[NAMESPACE])
		text_append(out, LOG_LABEL_BYTES, "%s%s", out[0] ? " " : "",
			    text_of(r, PATH, text));
}

/* Writes the other fields as log_line_parse expects them before a message. */
static void add_prefix(const struct record *r, struct buf *line)
{
	char time[VALUE_BYTES], pid[VALUE_BYTES], word[VALUE_BYTES];
	struct log_time parsed;

	if (strspn(text_of(r, TIME, time), "0123456789") > EPOCH_DIGITS)
		time[EPOCH_DIGITS] = '\0'; /* microseconds or nanoseconds */
	if (!log_time_parse(time, &parsed))
		return;
	/* Kibana groups digits. */
	for (char *comma = text_of(r, PID, pid); (comma = strchr(comma, ','));)
		memmove(comma, comma + 1, strlen(comma));
	/* ElastiCache has the role's letter, and no pid. */
	if (text_of(r, ROLE, word)[0] && (pid[0] || !word[1]))
		buf_addf(line, "pid=%s role=%s timestamp=%s message=", pid[0] ? pid : "1", word,
			 time);
	else if (pid[0] || r->values[PROGRAM])
		buf_addf(line, "%s [%s]: ", time, pid[0] ? pid : "0");
	else
		buf_addf(line, "%s ", time);
}

static void pass_lines(const struct record *r, log_line_fn *on_line, void *owner)
{
	const json_t *message = r->values[MESSAGE];
	struct buf bytes = BUF_INIT, line = BUF_INIT;
	char server[LOG_LABEL_BYTES];
	const char *s;

	/* journalctl writes a message with control characters as an array of bytes. */
	for (size_t i = 0; i < json_array_size(message); i++)
		buf_addch(&bytes, (char)json_integer_value(json_array_get(message, i)));
	s = json_is_string(message) ? json_string_value(message) : buf_str(&bytes);
	name_server(r, server);
	do {
		size_t len = strcspn(s, "\r\n");

		buf_reset(&line);
		add_prefix(r, &line);
		buf_add(&line, s, len <= LOG_LINE_MAX ? len : 0);
		on_line(line.data, line.len, server, owner);
		s += len + strspn(s + len, "\r\n");
	} while (*s);
	buf_free(&bytes);
	buf_free(&line);
}

/* Passes on each line of the message. `labels` has further fields, and may be NULL. Returns false
 * if the record has no message. */
static bool log_record_read(json_t *record, json_t *labels, log_line_fn *on_line, void *owner)
{
	struct record r = {0};
	json_t *inner;

	add_array(&r, record);
	add_field(&r, "", "", record);
	add_field(&r, "", "", labels);
	add_objects(&r, 0);
	inner = unwrap(&r);
	if (r.values[MESSAGE])
		pass_lines(&r, on_line, owner);
	json_decref(inner);
	return r.values[MESSAGE] != NULL;
}

/* --- the stream of records -------------------------------------------------------------------- */

#define DEPTH_MAX        32
#define HEADER_LINES     2 /* "sep=," can precede the header */
#define BYTE_ORDER_MARKS "\xef\xbb\xbf\xff\xfe"

struct log_export {
	log_line_fn *on_line;
	void *owner;
	size_t lines, records;
	bool is_mid_line, is_json, is_quoted, is_escaped, is_mid_cell, is_damaged, has_passed;
	struct buf text; /* a CSV row, or the JSON document without its finished records */
	size_t depth, starts[DEPTH_MAX];
	json_t *labels;  /* of Loki's current stream */
	json_t *columns; /* NULL: not CSV */
	char separator;
};

struct log_export *log_export_new(log_line_fn *on_line, void *owner)
{
	struct log_export *x = mem_alloc(sizeof(*x));

	x->on_line = on_line;
	x->owner = owner;
	return x;
}

static void pass_unknown(struct log_export *x)
{
	char empty[1] = "";

	x->on_line(empty, 0, "", x->owner);
}

static void end_document(struct log_export *x, bool is_damaged)
{
	if (!x->has_passed)
		pass_unknown(x);
	x->is_damaged |= is_damaged;
	x->is_quoted = x->is_escaped = x->is_mid_cell = x->has_passed = false;
	x->depth = 0;
	buf_reset(&x->text);
}

static void read_record(struct log_export *x, json_t *record)
{
	if (log_record_read(record, json_is_array(record) ? x->labels : NULL, x->on_line,
			    x->owner)) {
		x->has_passed = true;
		x->records++;
	}
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *parse_from(struct log_export *x, size_t start)
{
	json_t *value = json_loadb(x->text.data + start, x->text.len - start, JSON_ALLOW_NUL, NULL);

	x->is_damaged |= !value;
	return value;
}

/* A record is a whole document or an element of an array. Removing it leaves valid JSON. */
static void close_value(struct log_export *x)
{
	static const char stream[] = "\"stream\":";
	size_t start = x->starts[--x->depth], key_len = sizeof(stream) - 1;
	json_t *value;

	if (start >= key_len && memcmp(x->text.data + start - key_len, stream, key_len) == 0) {
		json_decref(x->labels);
		x->labels = parse_from(x, start);
	}
	if (x->depth > 0 && x->text.data[start - 1] == ':')
		return;
	value = parse_from(x, start);
	read_record(x, value);
	if (x->depth == 0) {
		end_document(x, false);
	} else if (!json_object_get(value, "field") || !json_object_get(value, "value")) {
		bool is_first = x->text.data[start - 1] != ',';

		x->text.len = is_first ? start : start - 1;
		buf_addstr(&x->text, is_first ? "0" : "");
	}
	json_decref(value);
}

/* Invalid UTF-8 would spoil the whole record, and no value that is kept needs more than ASCII. */
static void add_json_byte(struct log_export *x, char c)
{
	bool opens = c == '{' || c == '[';

	if (!x->is_quoted && (c == ' ' || c == '\t' || (x->depth == 0 && !opens)))
		return;
	buf_addch(&x->text, (char)(c & 0x80 ? '?' : c));
	if (x->is_quoted) {
		x->is_quoted = x->is_escaped || c != '"';
		x->is_escaped = !x->is_escaped && c == '\\';
	} else if (c == '"') {
		x->is_quoted = true;
	} else if (opens) {
		x->starts[x->depth++] = x->text.len - 1;
	} else if (c == '}' || c == ']') {
		close_value(x);
	}
}

static void add_json(struct log_export *x, const char *s, bool ends_line)
{
	for (; *s && x->depth < DEPTH_MAX && x->text.len <= LOG_RECORD_MAX; s++)
		add_json_byte(x, *s);
	if (*s || (ends_line && x->is_quoted)) {
		end_document(x, true);
		x->is_json = false;
	}
}

/* An unfinished document must not swallow the log lines or the documents after it. */
static bool is_json_line(struct log_export *x, const char *line)
{
	const char *s = line;
	char next;

	while (*s == ' ' || *s == '\t')
		s++;
	if (x->depth > 0) {
		bool is_next = line[0] == '{' && x->text.data[x->starts[x->depth - 1]] == '{';

		if (!is_next && (strchr("\"{}[],", *s) || !strchr(s, ':')))
			return true;
		end_document(x, true);
	}
	if (*s != '{' && *s != '[')
		return false;
	next = s[1 + strspn(s + 1, " \t")];
	return strchr(*s == '{' ? "\"" : "{[", next) != NULL;
}

/* --- CSV -------------------------------------------------------------------------------------- */

/* Returns the cells as an array, or NULL if a quoted one continues in the next line. */
static json_t *split_row(const char *s, char separator)
{
	json_t *cells = json_array();
	struct buf cell = BUF_INIT;
	bool is_quoted;

	do {
		is_quoted = *s == '"';
		buf_reset(&cell);
		for (s += is_quoted; *s && (is_quoted || *s != separator); s++)
			if (is_quoted && s[0] == '"' && s[1] != '"')
				is_quoted = false;
			else
				buf_addch(&cell, *(s += is_quoted && *s == '"'));
		json_array_append_new(cells, json_string_nocheck(buf_str(&cell)));
	} while (*s++);
	buf_free(&cell);
	if (!is_quoted)
		return cells;
	json_decref(cells);
	return NULL;
}

/* A lone word such as "log" is more likely the title of an excerpt. */
static void find_header(struct log_export *x, const char *line)
{
	json_t *cells;

	x->separator = line[strcspn(line, ",;\t")];
	if ((!x->separator && line[0] != '"') || strstr(line, ": ") || strstr(line, ", "))
		return;
	cells = split_row(line, x->separator);
	for (size_t i = 0; i < json_array_size(cells) && !x->columns; i++)
		if (log_record_is_message_field(json_string_value(json_array_get(cells, i))))
			x->columns = json_incref(cells);
	json_decref(cells);
}

/* Grafana has all labels in one cell, as JSON. */
static void read_row(struct log_export *x, json_t *cells)
{
	json_t *record = json_object();

	for (size_t i = 0; i < json_array_size(cells) && i < json_array_size(x->columns); i++) {
		const char *name = json_string_value(json_array_get(x->columns, i));
		json_t *cell = json_array_get(cells, i);
		const char *text = json_string_value(cell);
		json_t *inner = text[0] == '{' ? json_loads(text, 0, NULL) : NULL;

		json_object_set_new_nocheck(record, name, inner ? inner : json_incref(cell));
	}
	read_record(x, record);
	json_decref(record);
}

static void add_csv(struct log_export *x, const char *part, bool ends_line)
{
	json_t *cells;

	for (const char *s = part; *s; s++)
		if (*s == '"' && !x->is_mid_cell)
			x->is_quoted = !x->is_quoted;
		else if (!x->is_quoted)
			x->is_mid_cell = *s != x->separator;
	buf_addstr(&x->text, part);
	cells = ends_line && !x->is_quoted ? split_row(x->text.data, x->separator) : NULL;
	if (cells)
		read_row(x, cells);
	if (cells || x->text.len > LOG_RECORD_MAX)
		end_document(x, !cells);
	else if (ends_line)
		buf_addch(&x->text, '\n');
	json_decref(cells);
}

/* --- lines ------------------------------------------------------------------------------------ */

void log_export_add(char *part, size_t len, bool ends_line, void *export)
{
	struct log_export *x = export;
	size_t mark = x->lines == 0 && !x->is_mid_line ? strspn(part, BYTE_ORDER_MARKS) : 0;

	part += mark;
	if (!x->is_mid_line && !x->columns)
		x->is_json = is_json_line(x, part);
	if (x->columns) {
		add_csv(x, part, ends_line);
	} else if (x->is_json) {
		add_json(x, part, ends_line);
	} else if (ends_line && x->is_mid_line) {
		pass_unknown(x);
	} else if (ends_line) {
		if (x->lines < HEADER_LINES)
			find_header(x, part);
		x->on_line(part, len - mark, "", x->owner);
	}
	x->is_mid_line = !ends_line;
	x->lines += ends_line;
}

bool log_export_end(struct log_export *x)
{
	bool is_whole;

	if (x->text.len > 0)
		end_document(x, true);
	is_whole = !x->is_damaged || x->records == 0;
	json_decref(x->labels);
	json_decref(x->columns);
	buf_free(&x->text);
	free(x);
	return is_whole;
}
