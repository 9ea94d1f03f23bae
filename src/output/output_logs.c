#include "config.h"

#include "output/output_logs.h"

#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/units.h"
#include "output/json_text.h"
#include "output/output.h"
#include "output/output_failovers.h"
#include "output/output_values.h"
#include "output/report_private.h"

static void report_sources(struct report *r, const struct server_logs *logs)
{
	buf_addstr(r->out, "\n## Logs\n\n| File | Lines | Recognised | Unknown, not shown |\n"
			   "| --- | ---: | ---: | ---: |\n");
	for (size_t i = 0; i < logs->source_count; i++) {
		const struct log_source *s = &logs->sources[i];

		buf_addstr(r->out, "| ");
		report_text(r, s->name);
		buf_addf(r->out, " | %llu | %llu | %llu |\n", (unsigned long long)s->lines,
			 (unsigned long long)s->recognised,
			 (unsigned long long)(s->lines - s->recognised));
	}
}

static void report_server(struct report *r, const struct log_writer *server)
{
	char shift[UNITS_BYTES];

	buf_addstr(r->out, "| ");
	report_text(r, server->name);
	buf_addf(r->out, " | %s | ", server->is_sentinel ? "Sentinel" : "data node");
	report_text(r, server->addr ? server->addr : "not in the logs");
	buf_addf(r->out, " | %s", server->is_aligned ? "aligned" : "**could not be aligned**");
	if (server->shift_ms != 0)
		buf_addf(r->out, ", moved by %c%s", server->shift_ms < 0 ? '-' : '+',
			 units_duration(llabs(server->shift_ms), shift));
	buf_addstr(r->out, " |\n");
}

/* After a crash, the log of a container begins with its start. Names the latest such server. */
static void report_first_start(struct report *r, const struct server_logs *logs)
{
	bool *has_written = mem_alloc(logs->writer_count * sizeof(*has_written));
	const struct log_entry *start = NULL;
	char at[CLOCK_ISO_BYTES];

	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];

		if (e->kind == LOG_STARTED && !has_written[e->writer])
			start = e;
		has_written[e->writer] |= e->kind != LOG_PORT && e->kind != LOG_OWN_ID;
	}
	free(has_written);
	if (!start)
		return;
	buf_addch(r->out, ' ');
	report_text(r, start->self ? start->self : logs->writers[start->writer].name);
	buf_addf(r->out,
		 " started at %s, where its log begins; a crash would be in the previous log.",
		 clock_format_iso(start->at_ms, at));
}

void report_log_caveats(struct report *r)
{
	const struct server_logs *logs = r->o->logs;
	size_t unaligned = server_logs_unaligned(logs);

	buf_addstr(r->out, "\nTimes are UTC.");
	if (!logs->has_zone)
		buf_addstr(r->out,
			   " The logs have no time zone, so this machine's (`TZ`) is assumed.");
	if (unaligned > 0)
		buf_addf(r->out,
			 " **The clock of %zu server%s could not be aligned** by a shared event; "
			 "see Logs.",
			 unaligned, unaligned == 1 ? "" : "s");
	report_first_start(r, logs);
	if (logs->set_count > 1)
		buf_addf(r->out,
			 " **The logs have %zu sets of servers that no line links,** which may be "
			 "different deployments.",
			 logs->set_count);
	if (logs->dropped > 0)
		buf_addf(r->out, " **%llu recognised lines exceed the limits, and are left out.**",
			 (unsigned long long)logs->dropped);
	if (model_failover_count(r->m) == FAILOVERS_MAX)
		buf_addf(r->out, " **Only the last %d failover attempts are listed.**",
			 FAILOVERS_MAX);
	buf_addch(r->out, '\n');
}

void output_logs_report(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	struct report_options o = {.now_ms = model_now_ms(m),
				   .wall_ms = model_now_ms(m),
				   .version = PACKAGE_VERSION,
				   .logs = logs};
	struct report r = {.out = out};
	const struct deployment *d;

	if (model_deployment_count(m) == 0)
		buf_addstr(out, "# Incident report\n\n"
				"The logs show no failover, restart or full resync.\n");
	for (size_t i = 0; (d = model_next_deployment(m, &i));) {
		buf_addstr(out, o.deployment_id != 0 ? "\n" : "");
		o.deployment_id = d->id;
		report_write(m, &o, out);
	}
	report_sources(&r, logs);
	if (logs->count > 0)
		buf_addstr(out,
			   "\n| Server | Kind | Address | Clock |\n| --- | --- | --- | --- |\n");
	for (size_t i = 0; i < logs->writer_count; i++)
		if (logs->writers[i].server == i)
			report_server(&r, &logs->writers[i]);
}

static json_t *sources_json(const struct server_logs *logs)
{
	json_t *list = json_array();

	for (size_t i = 0; i < logs->source_count; i++) {
		const struct log_source *s = &logs->sources[i];

		json_array_append_new(list,
				      json_pack("{so sI sI}", "name", value_string(s->name),
						"lines", (json_int_t)s->lines, "unknown_lines",
						(json_int_t)(s->lines - s->recognised)));
	}
	return list;
}

static json_t *servers_json(const struct server_logs *logs)
{
	json_t *list = json_array();

	for (size_t i = 0; i < logs->writer_count; i++) {
		const struct log_writer *w = &logs->writers[i];

		if (w->server == i)
			json_array_append_new(
			    list, json_pack("{so so sb sI}", "name", value_string(w->name), "addr",
					    value_text(w->addr ? w->addr : ""), "aligned",
					    w->is_aligned, "shift_ms", (json_int_t)w->shift_ms));
	}
	return list;
}

static json_t *deployments_json(const struct model *m, const struct server_logs *logs)
{
	json_t *list = json_array();
	const struct deployment *d;

	for (size_t i = 0; (d = model_next_deployment(m, &i));)
		json_array_append_new(list,
				      json_pack("{so ss so}", "name", value_string(d->name), "kind",
						deployment_kind_name(d->kind), "failovers",
						failovers_json(m, d, model_now_ms(m), logs)));
	return list;
}

static void add_member(const char *name, json_t *value, struct buf *out)
{
	buf_addf(out, "\"%s\": ", name);
	json_text_add(value, 2, out);
	buf_addstr(out, ",\n");
	json_decref(value);
}

/* The events are written one by one, because a tree of all would need too much memory. */
void output_logs_json(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	buf_addstr(out, "{\n");
	add_member("files", sources_json(logs), out);
	add_member("servers", servers_json(logs), out);
	add_member("time_zone_assumed", json_boolean(!logs->has_zone), out);
	add_member("dropped_lines", json_integer((json_int_t)logs->dropped), out);
	add_member("deployments", deployments_json(m, logs), out);
	buf_addstr(out, "\"events\": [\n");
	for (size_t i = 0; i < event_log_count(model_events(m)); i++) {
		buf_addstr(out, i > 0 ? "," : " ");
		output_event_json(event_log_at(model_events(m), i), out);
	}
	buf_addstr(out, "]\n}\n");
}
