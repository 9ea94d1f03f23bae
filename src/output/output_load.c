#include "output/output_load.h"

#include <string.h>

#include "base/units.h"
#include "analysis/health/health.h"
#include "model/load/commandstats.h"
#include "analysis/load/slow_causes.h"
#include "output/output_values.h"

#define COMMANDS_LISTED 10

const char *slow_cause_id(const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);

	return row->alert == ALERT_SLOW || p->kind == PROBLEM_SLOW_NETWORK ||
		       p->kind == PROBLEM_SLOW_DISK_LIKELY
		   ? row->name + strlen("slow-")
		   : row->name;
}

/* --- text ------------------------------------------------------------------------------------- */

void output_text_slow(struct text_page *p, const struct group *g, const struct problem *except)
{
	const struct format_ctx s = {
	    .m = p->format.m, .now_ms = p->format.now_ms, .without_ages = true};
	char text[PROBLEM_TEXT_BYTES], age[UNITS_FOR_BYTES];
	bool has_name = p->d->group_count > 1;
	struct slow_causes c;

	if (!slow_master_of(s.m, g, s.now_ms, &c))
		return;
	for (size_t i = 0; i < c.count; i++) {
		bool has_age = i == 0 && c.items[i].since_ms != 0;

		if (i == 0 && except->kind == c.items[i].kind && except->group_id == g->id)
			continue;
		slow_cause_text(&s, &c.items[i], text, sizeof(text));
		text_page_row(p, "slow", "%s%s%s%s%s", has_name ? g->name : "",
			      has_name ? ": " : "", text, has_age ? "," : "",
			      has_age ? units_for(s.now_ms, c.items[i].since_ms, age) : "");
	}
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *advice_json(const struct format_ctx *s, const struct problem *p)
{
	char text[PROBLEM_TEXT_BYTES] = "";

	if (problem_row(p->kind)->todo)
		problem_expand_template(s, p, problem_row(p->kind)->todo, text, sizeof(text));
	return value_text(text);
}

static json_t *message_json(const struct format_ctx *s, const struct problem *p)
{
	char text[PROBLEM_TEXT_BYTES];

	slow_cause_text(s, p, text, sizeof(text));
	return value_text(text);
}

static json_t *cause_json(const struct format_ctx *s, const struct node *n, const struct problem *p)
{
	json_t *o = json_object();
	struct slow_call_source b;

	slow_find_source(n, p->kind, &b);
	json_object_set_new(o, "id", value_string(slow_cause_id(p)));
	json_object_set_new(o, "severity", value_string(health_name(p->health)));
	json_object_set_new(o, "message", message_json(s, p));
	json_object_set_new(o, "advice", advice_json(s, p));
	json_object_set_new(o, "share", value_real(p->share > 0 ? p->share / 100.0 : -1));
	json_object_set_new(o, "command", value_text(slow_command_of(n, p->kind)));
	json_object_set_new(o, "client", value_text(b.client ? b.client->client : NULL));
	json_object_set_new(o, "addr", value_text(b.client ? b.client->addr : NULL));
	json_object_set_new(o, "key", value_text(b.key ? b.key->key : NULL));
	return o;
}

json_t *slow_json(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms, .without_ages = true};
	struct slow_causes c;
	const struct node *n = slow_master_of(m, g, now_ms, &c);
	json_t *o, *causes;

	if (!n)
		return json_null();
	causes = json_array();
	for (size_t i = 0; i < c.count; i++)
		json_array_append_new(causes, cause_json(&s, n, &c.items[i]));
	o = json_object();
	json_object_set_new(o, "message", message_json(&s, &c.items[0]));
	json_object_set_new(o, "advice", advice_json(&s, &c.items[0]));
	json_object_set_new(o, "age_ms", value_age(now_ms, c.items[0].since_ms));
	json_object_set_new(o, "mean_wait_ms", value_number(c.mean_wait_ms));
	json_object_set_new(o, "longest_stop_ms", value_number(c.longest_stall_ms));
	json_object_set_new(o, "follows", json_boolean(slow_survives_failover(c.items[0].kind)));
	json_object_set_new(o, "causes", causes);
	return o;
}

static json_t *command_json(const struct command_row *row)
{
	json_t *o = json_object();

	json_object_set_new(o, "name", value_string(row->name));
	json_object_set_new(o, "per_sec", value_real(row->per_second));
	json_object_set_new(o, "share", value_real(row->share));
	json_object_set_new(o, "ms", value_real(row->each_ms));
	return o;
}

static json_t *commands_json(const struct node *n, int64_t now_ms)
{
	struct command_table table;
	json_t *list;

	slow_commands_of(n, now_ms, &table);
	if (table.ms == 0)
		return json_null();
	list = json_array();
	for (size_t i = 0; i < table.count && i < COMMANDS_LISTED; i++)
		if (table.rows[i].per_second > 0 || table.rows[i].is_cause) /* else only refused */
			json_array_append_new(list, command_json(&table.rows[i]));
	return list;
}

json_t *load_json(const struct node *n, int64_t now_ms)
{
	struct slow_times times = slow_times_of(n);
	json_t *o;

	if (!n->load || !node_answers(n) || n->load->reported.ms == 0)
		return json_null();
	o = json_object();
	json_object_set_new(o, "busy", value_real(times.busy));
	json_object_set_new(o, "in_commands", value_real(times.in_commands));
	json_object_set_new(o, "on_cpu", value_real(times.on_cpu));
	json_object_set_new(o, "network_ms", value_number(slow_network_ms(n)));
	json_object_set_new(o, "commands", commands_json(n, now_ms));
	return o;
}
