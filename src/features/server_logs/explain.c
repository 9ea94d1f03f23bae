/* --explain: reads the logs that are named, and prints their report. */
#include "features/server_logs/explain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/cli/run_commands.h"
#include "app/recording/replay.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/text.h"
#include "base/units.h"
#include "base/wrap.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_line.h"
#include "features/server_logs/log_reader.h"
#include "features/server_logs/server_logs.h"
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

/* --- the command ------------------------------------------------------------------------------ */

#define EXIT_INCOMPLETE 1
#define DAY_MS          86400000

static bool lacks_date(const char *text)
{
	return text && strchr(text, ':') && !text[strspn(text, "0123456789:.")];
}

/* Also accepts a time as a log has it, and one without seconds or without the time of day.
 * A time without a date is the last such time until latest_ms. */
static bool parse_time(const char *option, const char *text, int64_t latest_ms, int64_t *ms)
{
	static const char *const endings[] = {"", ":00", " 00:00:00"};
	struct buf why = BUF_INIT;
	struct log_time time;
	char whole[64];

	for (size_t i = 0; text && i < sizeof(endings) / sizeof(endings[0]); i++) {
		const char *end;

		text_format(whole, sizeof(whole), "%s%s", text, endings[i]);
		end = log_time_parse(whole, &time);
		if (end && !*end) {
			*ms = log_time_ms(&time, clock_wall_ms());
			*ms = time.has_zone ? *ms : log_time_from_local(*ms);
			return true;
		}
	}
	if (!text ||
	    replay_parse_past(text, lacks_date(text) ? latest_ms : clock_wall_ms(), ms, &why))
		return true;
	fprintf(stderr, "redoubt: %s: %s\n", option, buf_str(&why));
	buf_free(&why);
	return false;
}

static bool parse_period(const struct options *o, int64_t end_ms, struct server_logs *logs)
{
	if (!parse_time("--until", o->until, end_ms, &logs->until_ms) ||
	    !parse_time("--since", o->since,
			o->until && !lacks_date(o->until) ? logs->until_ms : end_ms,
			&logs->since_ms))
		return false;
	if (o->since)
		parse_time("--until", o->until, logs->since_ms + DAY_MS - 1, &logs->until_ms);
	if (logs->since_ms > logs->until_ms)
		fputs("redoubt: --until: is before --since\n", stderr);
	return logs->since_ms <= logs->until_ms;
}

/* Moves times without a date into the last 24 hours of the logs, or around shorter logs. */
static void date_period(const struct options *o, struct server_logs *logs)
{
	int64_t first_ms, last_ms;

	if (logs->count == 0 || logs->is_trimmed ||
	    (!lacks_date(o->since) && !lacks_date(o->until)))
		return;
	logs->since_ms = 0;
	logs->until_ms = INT64_MAX;
	server_logs_span(logs, &first_ms, &last_ms);
	if (last_ms - first_ms < DAY_MS)
		last_ms = (first_ms + last_ms + DAY_MS) / 2;
	parse_period(o, last_ms, logs);
}

static int read_files(const struct argv_list *files, struct server_logs *logs)
{
	bool is_complete = true, is_usable = false;
	struct buf err = BUF_INIT;

	for (size_t i = 0; i < files->count; i++)
		is_complete &= log_read_path(logs, files->argv[i], &err);
	for (const char *s = buf_str(&err); *s; s += strspn(s, "\n")) {
		int len = (int)strcspn(s, "\n");

		fprintf(stderr, "redoubt: --explain: %.*s\n", len, s);
		s += len;
	}
	buf_free(&err);
	for (size_t i = 0; i < logs->source_count; i++)
		is_usable |= logs->sources[i].server_lines > 0;
	return is_complete ? 0 : is_usable ? EXIT_INCOMPLETE : EXIT_USAGE;
}

static void format_events(const struct options *o, const struct model *m, int64_t since_ms,
			  struct buf *out)
{
	struct event_stream stream = {.next_seq = 1};
	const struct event *e;

	while ((e = event_log_from(model_events(m), stream.next_seq)) && e->last_ms < since_ms)
		stream.next_seq = e->seq + 1;
	event_stream_pump(&stream, m, o->format, model_now_ms(m), true, out);
}

static int print_result(const struct options *o, struct server_logs *logs, int status)
{
	struct model *m = model_from_logs(logs);
	struct buf out = BUF_INIT;
	int64_t first_ms, last_ms;

	if (o->mode == RUN_EVENTS)
		format_events(o, m, logs->since_ms, &out);
	else if (o->format == FORMAT_JSON)
		output_logs_json(m, logs, &out);
	else if (isatty(STDOUT_FILENO))
		output_logs_text(m, logs, terminal_columns(), &out);
	else
		output_logs_report(m, logs, &out);
	if ((o->since || o->until) && !server_logs_span(logs, &first_ms, &last_ms)) {
		fputs("redoubt: --explain: no recognised line is in that period; for another day, "
		      "write YYYY-MM-DD HH:MM\n",
		      stderr);
		status = EXIT_INCOMPLETE;
	}
	if (server_logs_unaligned(logs) > 0) {
		fputs(
		    "redoubt: --explain: not all clocks could be aligned; the report lists them\n",
		    stderr);
		status = EXIT_INCOMPLETE;
	}
	if (logs->dropped > 0 ||
	    (o->mode != RUN_EVENTS && model_failover_count(m) == FAILOVERS_MAX)) {
		fprintf(stderr,
			"redoubt: --explain: incomplete: the limits are %d recognised lines, %d "
			"failovers, %d processes and %d addresses; use --since and --until\n",
			LOG_ENTRIES_MAX, FAILOVERS_MAX, LOG_WRITERS_MAX, LOG_NODES_MAX);
		status = EXIT_INCOMPLETE;
	}
	if (fwrite(buf_str(&out), 1, out.len, stdout) != out.len || fflush(stdout) != 0)
		status = output_failed("the report", errno);
	buf_free(&out);
	model_free(m);
	return status;
}

int run_explain(const struct options *o)
{
	struct server_logs *logs = server_logs_new();
	int status =
	    parse_period(o, clock_wall_ms(), logs) ? read_files(&o->server_logs, logs) : EXIT_USAGE;

	if (status != EXIT_USAGE) {
		date_period(o, logs);
		status = print_result(o, logs, status);
	}
	server_logs_free(logs);
	return status;
}
