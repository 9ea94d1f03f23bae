/* Formats the give-back result for one key as text or JSON. Key names are user data, and are never
 * logged. */
#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/give_back.h"
#include "output/output_values.h"

#define ESCAPE_BYTES 4 /* maximum length of one byte after text_clean has escaped it */

static json_t *hex_value(const struct command_arg *name)
{
	struct buf hex = BUF_INIT;
	json_t *value;

	for (size_t i = 0; i < name->len; i++)
		buf_addf(&hex, "%02x", (unsigned char)name->data[i]);
	value = value_string(buf_str(&hex));
	buf_free(&hex);
	return value;
}

static void format_json(const struct give_back *g, const struct plan_row *row, const char *name,
			struct buf *out)
{
	const struct command_arg *raw = &row->key.name;
	json_t *o = json_object();

	json_object_set_new(o, "event", value_string("key"));
	json_object_set_new(o, "subject", value_text(g->name));
	json_object_set_new(o, "db", row->key.db < 0 ? json_null() : json_integer(row->key.db));
	json_object_set_new(o, "key", row->is_command ? json_null() : value_string(name));
	if (row->is_command)
		json_object_set_new(o, "command", value_string(name));
	else if (strlen(name) != raw->len || memcmp(name, raw->data, raw->len) != 0)
		json_object_set_new(o, "key_hex", hex_value(raw));
	json_object_set_new(o, "action", value_string(plan_action_name(row->action)));
	json_object_set_new(o, "reason", value_text(plan_reason_name(row->reason)));
	json_object_set_new(o, "writes", json_integer((json_int_t)row->writes));
	value_add_line(o, out);
}

static void format_text(const struct plan_row *row, const char *name, struct buf *out)
{
	buf_addf(out, "%-9s  db ", plan_action_name(row->action));
	if (row->key.db < 0)
		buf_addch(out, '?');
	else
		buf_addf(out, "%d", row->key.db);
	buf_addf(out, "  %s%s  (%zu write%s)%s%s\n", row->is_command ? "command " : "", name,
		 row->writes, row->writes == 1 ? "" : "s", row->reason != REASON_NONE ? ": " : "",
		 plan_reason_text(row->reason));
}

void give_back_format_row(const struct give_back *g, size_t row, enum output_format format,
			  struct buf *out)
{
	struct plan_row r = plan_row_at(g->plan, row);
	size_t size = r.key.name.len * ESCAPE_BYTES + 1;
	char *name = mem_alloc(size);

	text_clean(name, size, r.key.name.data, r.key.name.len);
	for (char *c = name; r.is_command && *c; c++)
		*c = (char)tolower((unsigned char)*c);
	if (format == FORMAT_JSON)
		format_json(g, &r, name, out);
	else
		format_text(&r, name, out);
	mem_wipe_free(name, size);
}
