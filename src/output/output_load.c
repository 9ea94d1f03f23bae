#include "output/output_load.h"

#include <ctype.h>
#include <string.h>

#include "base/units.h"
#include "analysis/health/health.h"
#include "model/load/commandstats.h"
#include "analysis/load/slow_causes.h"
#include "output/output_values.h"

#define COMMANDS_LISTED 10

/* Returns the problem's name without the prefix "slow-": "slow-command" becomes "command". */
static const char *cause_id(const struct problem *p)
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
	json_object_set_new(o, "id", value_string(cause_id(p)));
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

/* --- metrics ---------------------------------------------------------------------------------- */

/* The master that a series is about. */
struct subject {
	const struct deployment *d;
	const struct group *g;
	const struct node *n;
};

static void write_slow(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;
	bool slow = slow_master_of(w->m, s->g, w->now_ms, &c);

	metric_of_group(w, s->d, s->g);
	metric_value(w, slow);
}

static void write_cause_shares(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;

	if (!slow_master_of(w->m, s->g, w->now_ms, &c))
		return;
	for (size_t i = 0; i < c.count; i++) {
		if (c.items[i].share == 0)
			continue;
		metric_of_group(w, s->d, s->g);
		metric_label(w, "cause", cause_id(&c.items[i]));
		metric_real(w, c.items[i].share / 100.0);
	}
}

static void write_longest_stall(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;

	if (!slow_master_of(w->m, s->g, w->now_ms, &c) || c.longest_stall_ms == FACT_UNKNOWN)
		return;
	metric_of_group(w, s->d, s->g);
	metric_real(w, (double)c.longest_stall_ms / 1000);
}

/* Starts a series labelled with the command's name in commandstats. Returns false for a duplicate,
 * or for a command that used too little time to be tracked permanently. */
static bool begin_command_series(struct metrics *w, const struct subject *s,
				 const struct command_stat *c)
{
	char name[COMMAND_NAME_BYTES];

	if (c->us < LOAD_COMMAND_LEAST_US || !endpoint_is_set(&s->n->addr))
		return false;
	for (const struct command_stat *before = s->n->load->commands; before < c; before++)
		if (strcmp(before->name, c->name) == 0) /* truncated names can collide */
			return false;
	for (size_t i = 0; i < sizeof(name); i++) {
		unsigned char byte = (unsigned char)c->name[i];

		name[i] = (char)(byte == ' ' ? '|' : byte < 0x80 ? tolower(byte) : byte);
	}
	metric_of_node(w, s->d, s->n);
	metric_label(w, "cmd", name);
	return true;
}

static void write_calls(struct metrics *w, const struct subject *s)
{
	for (size_t i = 0; i < s->n->load->command_count; i++)
		if (begin_command_series(w, s, &s->n->load->commands[i]))
			metric_value(w, s->n->load->commands[i].calls);
}

static void write_durations(struct metrics *w, const struct subject *s)
{
	for (size_t i = 0; i < s->n->load->command_count; i++)
		if (begin_command_series(w, s, &s->n->load->commands[i]))
			metric_seconds(w, (double)s->n->load->commands[i].us / 1e6);
}

static void write_cpu_seconds(struct metrics *w, const struct subject *s, double seconds)
{
	if (seconds < 0 || !endpoint_is_set(&s->n->addr))
		return;
	metric_of_node(w, s->d, s->n);
	metric_seconds(w, seconds);
}

static void write_cpu_user(struct metrics *w, const struct subject *s)
{
	write_cpu_seconds(w, s, s->n->info.cpu_user_s);
}

static void write_cpu_system(struct metrics *w, const struct subject *s)
{
	write_cpu_seconds(w, s, s->n->info.cpu_system_s);
}

static const struct {
	const char *name, *type, *help;
	void (*write_series)(struct metrics *w, const struct subject *s);
} load_metrics[] = {
    {"redoubt_slow", "gauge", "1 when the master answers, but lets its clients wait", write_slow},
    {"redoubt_slow_share", "gauge", "The part of a slow master's time that a cause explains",
     write_cause_shares},
    {"redoubt_longest_stop_seconds", "gauge", "The longest recent stall of a slow master",
     write_longest_stall},
    {"redis_commands_total", "counter", "Calls of a command at a master", write_calls},
    {"redis_commands_duration_seconds_total", "counter", "Time of a command at a master",
     write_durations},
    {"redis_cpu_user_main_thread_seconds_total", "counter",
     "User CPU time of a master's main thread", write_cpu_user},
    {"redis_cpu_sys_main_thread_seconds_total", "counter",
     "System CPU time of a master's main thread", write_cpu_system},
};

static void each_master(struct metrics *w,
			void (*write_series)(struct metrics *, const struct subject *))
{
	struct subject s;
	size_t cursor = 0;

	while ((s.d = model_next_deployment(w->m, &cursor)))
		for (size_t i = 0; i < s.d->group_count; i++) {
			s.g = s.d->groups[i];
			s.n = model_node(w->m, s.g->master_id);
			if (s.n && s.n->group_id == s.g->id && s.n->load && node_answers(s.n))
				write_series(w, &s);
		}
}

void output_metrics_load(struct metrics *w)
{
	for (size_t i = 0; i < sizeof(load_metrics) / sizeof(load_metrics[0]); i++) {
		metric_begin(w, load_metrics[i].name, load_metrics[i].type, load_metrics[i].help);
		each_master(w, load_metrics[i].write_series);
	}
}
