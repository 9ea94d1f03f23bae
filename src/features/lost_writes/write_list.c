#include "features/lost_writes/write_list.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/net/ambiguity.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "config/target.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/service_command.h"
#include "features/lost_writes/write_store.h"
#include "model/lost_writes/lost_writes.h"
#include "output/output_values.h"

#define ESCAPE_BYTES 4 /* maximum length of one byte after text_clean has escaped it */

static bool is_in_deployment(const struct app *app, const struct write_set *s, const char *target)
{
	struct endpoint addr;

	return target[0] == '\0' ||
	       (endpoint_parse(&addr, target, DEFAULT_PORT) &&
		model_find_node(app->model, s->divergence.deployment_id, &addr));
}

bool write_list_covers(const struct app *app, const char *target)
{
	struct endpoint addr;

	if (!endpoint_parse(&addr, target, DEFAULT_PORT))
		return target[0] == '\0';
	FOR_EACH_DEPLOYMENT(d, app->model)
		if (model_find_node(app->model, d->id, &addr))
			return true;
	return false;
}

static int64_t lost_bytes(const struct write_set *s)
{
	return lost_writes_some_gone(&s->facts) ? s->facts.lost_bytes : 0;
}

static void format_text(const struct write_set *s, struct buf *out)
{
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], bytes[UNITS_BYTES];
	char old[ENDPOINT_TEXT_BYTES];

	if (s->facts.state == LOST_WRITES_ELSEWHERE) {
		buf_addf(out, "%s  %s  elsewhere: kept by %s\n", s->name,
			 endpoint_format(&s->old_master, old), s->facts.why);
		return;
	}
	buf_addf(out, "%s  %s  %s: %lld write%s, %s", s->name, endpoint_format(&s->old_master, old),
		 lost_writes_state_name(s->facts.state), (long long)s->facts.writes,
		 s->facts.writes == 1 ? "" : "s", units_bytes(s->facts.bytes, bytes));
	if (s->first_wall_ms != 0)
		buf_addf(out, ", %s to %s", clock_format_iso(s->first_wall_ms, from),
			 clock_format_iso(s->last_wall_ms, to));
	if (s->facts.left > 0)
		buf_addf(out, ", %lld left", (long long)s->facts.left);
	if (s->facts.deadline_wall_ms != 0)
		buf_addf(out, ", kept until %s", clock_format_iso(s->facts.deadline_wall_ms, to));
	if (lost_bytes(s) > 0)
		buf_addf(out, ", %s%s %s", s->facts.lost_at_least ? "at least " : "",
			 units_bytes(lost_bytes(s), bytes), lost_writes_gone_text(&s->facts));
	buf_addf(out, "%s%s\n", s->facts.why[0] ? ": " : "", s->facts.why);
}

static json_t *time_value(int64_t wall_ms)
{
	return wall_ms != 0 ? value_time(wall_ms) : json_null();
}

static json_t *set_value(const struct app *app, const struct write_set *s)
{
	const struct deployment *d = model_deployment(app->model, s->divergence.deployment_id);
	char old[ENDPOINT_TEXT_BYTES], new[ENDPOINT_TEXT_BYTES];
	json_t *o = json_object();

	json_object_set_new(o, "deployment", value_text(d ? d->name : ""));
	json_object_set_new(o, "name", value_text(s->name));
	json_object_set_new(o, "state", value_string(lost_writes_state_name(s->facts.state)));
	json_object_set_new(o, "old_master", value_text(endpoint_format(&s->old_master, old)));
	json_object_set_new(o, "new_master", value_text(endpoint_format(&s->new_master, new)));
	json_object_set_new(o, "writes", json_integer(s->facts.writes));
	json_object_set_new(o, "bytes", json_integer(s->facts.bytes));
	json_object_set_new(o, "left", json_integer(s->facts.left));
	json_object_set_new(o, "lost_bytes", value_number(lost_bytes(s)));
	json_object_set_new(o, "lost_at_least",
			    json_boolean(lost_bytes(s) > 0 && s->facts.lost_at_least));
	json_object_set_new(o, "first", time_value(s->first_wall_ms));
	json_object_set_new(o, "last", time_value(s->last_wall_ms));
	json_object_set_new(o, "deadline", time_value(s->facts.deadline_wall_ms));
	json_object_set_new(o, "reason", value_text(s->facts.why));
	return o;
}

void write_list_format(const struct app *app, const char *target, enum output_format format,
		       struct buf *out)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		const struct write_set *s = write_store_at(keeper_store(app), i);

		if (s->facts.state == LOST_WRITES_NONE || s->socket_name[0] ||
		    s->divergence.is_tentative || !is_in_deployment(app, s, target))
			continue;
		if ((s->facts.state == LOST_WRITES_GROWING ||
		     s->facts.state == LOST_WRITES_ELSEWHERE) &&
		    !lost_writes_are_undecided(&s->facts))
			continue;
		if (format == FORMAT_JSON)
			value_add_line(set_value(app, s), out);
		else
			format_text(s, out);
	}
}

void write_list_for_peer(const struct app *app, struct buf *out)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		const struct write_set *s = write_store_at(keeper_store(app), i);
		char command[SERVICE_COMMAND_BYTES];
		json_t *o;

		if (s->facts.state == LOST_WRITES_NONE || s->socket_name[0] ||
		    s->divergence.is_tentative || s->facts.state == LOST_WRITES_ELSEWHERE)
			continue;
		o = set_value(app, s);
		json_object_set_new(o, "parting", json_integer(s->facts.divergence_id));
		json_object_set_new(o, "since_ms", json_integer(s->facts.since_ms));
		json_object_set_new(o, "until_ms", json_integer(s->facts.until_ms));
		if (app->keeper->service_command) {
			service_command_format(app->keeper->service_command, s, command);
			json_object_set_new(o, "command", value_text(command));
		}
		value_add_line(o, out);
	}
}

struct search {
	const struct app *app;
	const char *name, *target;
};

static bool matches_search(const struct write_set *s, const void *context)
{
	const struct search *w = context;
	const struct group *g = model_group(w->app->model, s->divergence.group_id);
	const char *name = w->name;
	struct endpoint addr;

	if (!is_in_deployment(w->app, s, w->target))
		return false;
	if (strcmp(s->name, name) == 0 || (g && strcmp(g->name, name) == 0))
		return true;
	return endpoint_parse(&addr, name, DEFAULT_PORT) &&
	       (endpoint_equal(&addr, &s->old_master) || endpoint_equal(&addr, &s->new_master));
}

const struct write_set *write_list_find(const struct app *app, const char *name, const char *target)
{
	return write_store_find(keeper_store(app), matches_search,
				&(struct search){app, name, target});
}

bool write_list_is_ambiguous(const struct app *app, const struct write_set *found, const char *name,
			     const char *target)
{
	const struct options *o = app->options;
	struct endpoint addr;
	bool has_target = endpoint_parse(&addr, target, DEFAULT_PORT);
	char why[SENTENCE_BYTES];

	FOR_EACH_DEPLOYMENT(d, app->model) {
		const struct node *member =
		    has_target ? model_find_node(app->model, d->id, &addr) : NULL;

		if (d->id == found->divergence.deployment_id ||
		    (has_target && (!member || member->deployment_id != d->id)))
			continue;
		for (size_t i = 0; i < d->group_count; i++)
			if (strcmp(d->groups[i]->name, name) == 0)
				return true;
	}
	bool watches_some = o->selects_by_name && app->network->count < o->config.deployment_count;

	return !has_target && (name_is_ambiguous(app->network, app->model, name, why) ||
			       (watches_some && !endpoint_parse(&addr, name, 0)));
}

/* --- the keys of a give-back ------------------------------------------------------------------ */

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

static void format_key_json(const struct give_back *g, const struct plan_row *row, const char *name,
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

static void format_key_text(const struct plan_row *row, const char *name, struct buf *out)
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
		format_key_json(g, &r, name, out);
	else
		format_key_text(&r, name, out);
	mem_wipe_free(name, size);
}
