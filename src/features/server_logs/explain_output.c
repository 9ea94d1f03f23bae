#include "features/server_logs/explain_output.h"

#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/units.h"
#include "base/wrap.h"
#include "output/output.h"
#include "output/output_failovers.h"
#include "output/output_values.h"
#include "features/reports/report_private.h"

#define TEXT_INCIDENTS 3
#define TEXT_FILES     3

static void report_sources(struct report *r, const struct server_logs *logs)
{
	buf_addstr(r->out, "\n### Logs\n\n| File | Lines | Recognised | Unknown, not shown |\n"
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
	buf_addf(r->out, " | %s",
		 server->is_aligned     ? "aligned"
		 : server->has_conflict ? "**could not be aligned**"
					: "as logged: no shared event");
	if (server->shift_ms != 0)
		buf_addf(r->out, ", moved by %c%s", server->shift_ms < 0 ? '-' : '+',
			 units_duration(llabs(server->shift_ms), shift));
	buf_addstr(r->out, " |\n");
}

/* After a crash, the log of a container begins with its start. Names the latest such server. */
static void add_first_start(const struct server_logs *logs, struct buf *out)
{
	bool *has_written = mem_alloc((logs->writer_count + 1) * sizeof(*has_written));
	const struct log_entry *start = NULL;
	char at[CLOCK_ISO_BYTES];

	for (size_t i = 0; i < logs->count; i++) {
		const struct log_entry *e = &logs->entries[i];

		if (e->kind == LOG_STARTED && !has_written[e->writer] &&
		    log_pid_is_common(logs->writers[e->writer].pid))
			start = e;
		has_written[e->writer] |= e->kind != LOG_PORT && e->kind != LOG_OWN_ID;
	}
	free(has_written);
	if (start)
		buf_addf(out,
			 " %s started at %s, where its log begins; a crash would be in the "
			 "previous log.",
			 start->self ? start->self : logs->writers[start->writer].name,
			 clock_format_iso(start->at_ms, at));
}

static void add_caveats(const struct model *m, const struct server_logs *logs, size_t files,
			struct buf *out)
{
	size_t unaligned = server_logs_unaligned(logs);

	for (size_t i = 0; i < logs->skipped.count && i < files; i++)
		buf_addf(out, "%s %s", i == 0 ? "Skipped or unreliable:" : ",",
			 logs->skipped.argv[i]);
	if (logs->skipped.count > files)
		buf_addstr(out, " and others");
	buf_addf(out, "%sTimes are UTC.", logs->skipped.count > 0 ? ". " : "");
	if (!logs->has_zone)
		buf_addstr(out, " The logs have no time zone, so this machine's (TZ) is assumed.");
	if (logs->lacks_year)
		buf_addstr(out,
			   " Lines without a year are assumed to be from the last twelve months.");
	if (unaligned > 0)
		buf_addf(
		    out,
		    " The clock of %zu server%s could not be aligned, and may be in another zone.",
		    unaligned, unaligned == 1 ? "" : "s");
	if (logs->skew_ms > 0)
		buf_addf(out, " Lines that preceded their cause are moved by up to %lld ms.",
			 (long long)logs->skew_ms);
	add_first_start(logs, out);
	if (logs->set_count > 1)
		buf_addf(out,
			 " The logs have %zu sets of servers that no line links, which may be "
			 "different deployments.",
			 logs->set_count);
	if (logs->dropped > 0)
		buf_addf(out, " %llu recognised lines exceed the limits, and are left out.",
			 (unsigned long long)logs->dropped);
	if (model_failover_count(m) == FAILOVERS_MAX)
		buf_addf(out, " Only the last %d failover attempts are listed.", FAILOVERS_MAX);
}

void report_log_caveats(struct report *r)
{
	struct buf text = BUF_INIT;

	add_caveats(r->m, r->o->logs, SIZE_MAX, &text);
	buf_addch(r->out, '\n');
	report_text(r, text.data);
	buf_addch(r->out, '\n');
	buf_free(&text);
}

static struct report_options options_of(const struct server_logs *logs)
{
	int64_t first_ms, end_ms;

	if (!server_logs_span(logs, &first_ms, &end_ms))
		end_ms = logs->since_ms;
	return (struct report_options){.from_ms = logs->since_ms,
				       .now_ms = end_ms,
				       .wall_ms = end_ms,
				       .version = PACKAGE_VERSION,
				       .logs = logs};
}

void output_logs_text(const struct model *m, const struct server_logs *logs, int columns,
		      struct buf *out)
{
	const struct report_options o = options_of(logs);
	struct report r = {.m = m, .o = &o, .out = out};
	struct buf notes = BUF_INIT;
	size_t total = 0;

	for (size_t i = 0; (r.d = model_next_deployment(m, &i));) {
		struct incidents all;

		report_incidents(&r, &all);
		for (size_t k = 0; k < all.count && k < TEXT_INCIDENTS; k++)
			report_incident_text(&r, &all, &all.items[k], columns);
		total += all.total;
		incidents_free(&all);
	}
	if (total == 0)
		wrap_add(out, "", 0, REPORT_NOTHING_LOGGED, columns);
	add_caveats(m, logs, TEXT_FILES, &notes);
	buf_addstr(&notes,
		   total > 1 ? " --since and --until (local time) select an incident." : "");
	buf_addstr(&notes, " For the full report, redirect the output to a file or a pager.");
	wrap_add(out, "", 0, notes.data, columns);
	buf_free(&notes);
}

void output_logs_report(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	struct report_options o = options_of(logs);
	struct report r = {.m = m, .o = &o, .out = out};

	if (model_deployment_count(m) == 0) {
		buf_addstr(out, "# Incident report\n\n" REPORT_NOTHING_LOGGED "\n");
		report_log_caveats(&r);
	}
	FOR_EACH_DEPLOYMENT(d, m) {
		buf_addstr(out, o.deployment_id != 0 ? "\n" : "");
		o.deployment_id = d->id;
		report_write(m, &o, out);
	}
	report_sources(&r, logs);
	if (logs->count > 0)
		buf_addstr(out,
			   "\n| Server | Kind | Address | Clock |\n| --- | --- | --- | --- |\n");
	for (size_t i = 0; i < logs->writer_count; i++)
		if (server_logs_is_server(logs, i))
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

		if (server_logs_is_server(logs, i))
			json_array_append_new(
			    list, json_pack("{so so sb sI}", "name", value_string(w->name), "addr",
					    value_text(w->addr ? w->addr : ""), "aligned",
					    w->is_aligned, "shift_ms", (json_int_t)w->shift_ms));
	}
	return list;
}

static json_t *failovers_in_period(const struct report *r)
{
	json_t *list = failovers_json(r->m, r->d, r->o->now_ms, r->o->logs);
	size_t kept = 0;

	for (size_t i = 0; i < model_failover_count(r->m); i++) {
		const struct failover_record *f = model_failover_at(r->m, i);

		if (report_tells(r, f))
			kept++;
		else if (f->deployment_id == r->d->id && !failover_lost_race(r->m, f))
			json_array_remove(list, kept);
	}
	return list;
}

static json_t *deployments_json(const struct model *m, const struct server_logs *logs)
{
	const struct report_options o = options_of(logs);
	struct report r = {.m = m, .o = &o, .from_ms = o.from_ms};
	json_t *list = json_array();

	for (size_t i = 0; (r.d = model_next_deployment(m, &i));)
		json_array_append_new(list,
				      json_pack("{so ss so so}", "name", value_string(r.d->name),
						"kind", deployment_kind_name(r.d->kind),
						"incidents", report_incidents_json(&r), "failovers",
						failovers_in_period(&r)));
	return list;
}

static void add_member(const char *name, json_t *value, struct buf *out)
{
	buf_addf(out, "\"%s\": ", name);
	value_add(value, JSON_INDENT(2), out);
	buf_addstr(out, ",\n");
}

/* The events are written one by one, because a tree of all would need too much memory. */
void output_logs_json(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	json_t *skipped = json_array();

	for (size_t i = 0; i < logs->skipped.count; i++)
		json_array_append_new(skipped, value_string(logs->skipped.argv[i]));
	buf_addstr(out, "{\n");
	add_member("files", sources_json(logs), out);
	add_member("skipped_files", skipped, out);
	add_member("servers", servers_json(logs), out);
	add_member("time_zone_assumed", json_boolean(!logs->has_zone), out);
	add_member("dropped_lines", json_integer((json_int_t)logs->dropped), out);
	add_member("deployments", deployments_json(m, logs), out);
	buf_addstr(out, "\"events\": [\n");
	for (size_t i = 0, count = 0; i < event_log_count(model_events(m)); i++) {
		if (event_log_at(model_events(m), i)->last_ms < logs->since_ms)
			continue;
		buf_addstr(out, count++ > 0 ? "," : " ");
		output_event_json(event_log_at(model_events(m), i), out);
	}
	buf_addstr(out, "]\n}\n");
}
