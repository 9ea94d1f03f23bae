/* --explain: reads the logs that are named, and prints their report. */
#include "features/server_logs/server_logs.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/cli/run_commands.h"
#include "app/recording/replay.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_reader.h"
#include "features/server_logs/log_line.h"
#include "features/server_logs/explain.h"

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
