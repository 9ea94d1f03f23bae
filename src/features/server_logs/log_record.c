#include "features/server_logs/log_record.h"

#include <ctype.h>
#include <string.h>

#include "base/buf.h"
#include "base/text.h"
#include "features/server_logs/log_bytes.h"
#include "features/server_logs/log_line.h"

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

bool log_record_is_message_field(const char *name)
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

bool log_record_read(json_t *record, json_t *labels, log_line_fn *on_line, void *owner)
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
