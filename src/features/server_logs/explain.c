#include "features/server_logs/explain.h"

#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/units.h"
#include "base/wrap.h"
#include "output/output.h"
#include "output/output_values.h"

#define TEXT_FILES 3

static void report_sources(struct buf *out, const struct server_logs *logs)
{
	buf_addstr(out, "\n### Logs\n\n| File | Lines | Recognised | Unknown, not shown |\n"
			"| --- | ---: | ---: | ---: |\n");
	for (size_t i = 0; i < logs->source_count; i++) {
		const struct log_source *s = &logs->sources[i];

		buf_addstr(out, "| ");
		report_escape(out, s->name);
		buf_addf(out, " | %llu | %llu | %llu |\n", (unsigned long long)s->lines,
			 (unsigned long long)s->recognised,
			 (unsigned long long)(s->lines - s->recognised));
	}
}

static void report_server(struct buf *out, const struct log_writer *server)
{
	char shift[UNITS_BYTES];

	buf_addstr(out, "| ");
	report_escape(out, server->name);
	buf_addf(out, " | %s | ", server->is_sentinel ? "Sentinel" : "data node");
	report_escape(out, server->addr ? server->addr : "not in the logs");
	buf_addf(out, " | %s",
		 server->is_aligned     ? "aligned"
		 : server->has_conflict ? "**could not be aligned**"
					: "as logged: no shared event");
	if (server->shift_ms != 0)
		buf_addf(out, ", moved by %c%s", server->shift_ms < 0 ? '-' : '+',
			 units_duration(llabs(server->shift_ms), shift));
	buf_addstr(out, " |\n");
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

static const char *place_of(const struct server_logs *logs, const struct log_entry *e)
{
	char place[LOG_PLACE_BYTES];

	return pool_take(logs->strings, server_logs_place(logs, e, place));
}

static void cite_failover(const struct server_logs *logs, const struct log_evidence *lines,
			  struct logged_failover *out)
{
	for (int s = 0; s < STEP_COUNT; s++)
		out->steps[s] = place_of(logs, lines->steps[s]);
	out->cause = place_of(logs, lines->cause);
	out->cause_ms = lines->cause ? lines->cause->at_ms : 0;
	out->was_master = lines->was_master;
	out->is_known_by_switch = lines->steps[STEP_ROLE_MASTER] == lines->steps[STEP_SWITCHED];
	out->peer_votes = lines->peer_votes;
}

/* Fills `past`, to which the result refers. Its strings belong to `logs`. */
static struct report_options options_of(const struct model *m, const struct server_logs *logs,
					struct logged_past *past)
{
	struct buf caveats = BUF_INIT;
	int64_t end_ms;

	add_caveats(m, logs, SIZE_MAX, &caveats);
	*past =
	    (struct logged_past){.facts = &logs->facts,
				 .source_count = logs->source_count,
				 .directory = logs->source_count > 0 ? logs->sources[0].name : "",
				 .directory_len = logs->directory_len,
				 .strings = logs->strings,
				 .caveats = pool_take(logs->strings, caveats.data)};
	buf_free(&caveats);
	for (size_t i = 0; i < FAILOVERS_MAX; i++)
		cite_failover(logs, &logs->evidence[i], &past->failovers[i]);
	if (!server_logs_span(logs, &past->first_ms, &end_ms))
		end_ms = logs->since_ms;
	return (struct report_options){.from_ms = logs->since_ms,
				       .now_ms = end_ms,
				       .wall_ms = end_ms,
				       .version = PACKAGE_VERSION,
				       .logs = past};
}

void output_logs_text(const struct model *m, const struct server_logs *logs, int columns,
		      struct buf *out)
{
	struct logged_past past;
	const struct report_options o = options_of(m, logs, &past);
	size_t total = report_logs_text(m, &o, columns, out);
	struct buf notes = BUF_INIT;

	add_caveats(m, logs, TEXT_FILES, &notes);
	buf_addstr(&notes,
		   total > 1 ? " --since and --until (local time) select an incident." : "");
	buf_addstr(&notes, " For the full report, redirect the output to a file or a pager.");
	wrap_add(out, "", 0, notes.data, columns);
	buf_free(&notes);
}

void output_logs_report(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	struct logged_past past;
	const struct report_options o = options_of(m, logs, &past);

	report_logs_markdown(m, &o, out);
	report_sources(out, logs);
	if (logs->count > 0)
		buf_addstr(out,
			   "\n| Server | Kind | Address | Clock |\n| --- | --- | --- | --- |\n");
	for (size_t i = 0; i < logs->writer_count; i++)
		if (server_logs_is_server(logs, i))
			report_server(out, &logs->writers[i]);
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

static void add_member(const char *name, json_t *value, struct buf *out)
{
	buf_addf(out, "\"%s\": ", name);
	value_add(value, JSON_INDENT(2), out);
	buf_addstr(out, ",\n");
}

/* The events are written one by one, because a tree of all would need too much memory. */
void output_logs_json(const struct model *m, const struct server_logs *logs, struct buf *out)
{
	struct logged_past past;
	const struct report_options o = options_of(m, logs, &past);
	json_t *skipped = json_array();

	for (size_t i = 0; i < logs->skipped.count; i++)
		json_array_append_new(skipped, value_string(logs->skipped.argv[i]));
	buf_addstr(out, "{\n");
	add_member("files", sources_json(logs), out);
	add_member("skipped_files", skipped, out);
	add_member("servers", servers_json(logs), out);
	add_member("time_zone_assumed", json_boolean(!logs->has_zone), out);
	add_member("dropped_lines", json_integer((json_int_t)logs->dropped), out);
	add_member("deployments", report_logs_json(m, &o), out);
	buf_addstr(out, "\"events\": [\n");
	for (size_t i = 0, count = 0; i < event_log_count(model_events(m)); i++) {
		if (event_log_at(model_events(m), i)->last_ms < logs->since_ms)
			continue;
		buf_addstr(out, count++ > 0 ? "," : " ");
		output_event_json(event_log_at(model_events(m), i), out);
	}
	buf_addstr(out, "]\n}\n");
}
