#include "config.h"

#include "app/cli/run_explain.h"

#include <errno.h>
#include <stdio.h>

#include "app/app.h"
#include "intake/apply_logs.h"
#include "io/logs/log_reader.h"
#include "output/output_logs.h"

#define EXIT_INCOMPLETE 1

static int read_files(const struct argv_list *files, struct server_logs *logs)
{
	bool is_complete = true, is_usable = false;

	for (size_t i = 0; i < files->count; i++) {
		struct buf err = BUF_INIT;

		if (!log_read_file(logs, files->argv[i], &err)) {
			fprintf(stderr, "redoubt: --explain: %s\n", buf_str(&err));
			is_complete = false;
		}
		is_usable |= logs->sources[i].server_lines > 0;
		buf_free(&err);
	}
	return is_complete ? 0 : is_usable ? EXIT_INCOMPLETE : EXIT_USAGE;
}

static void format_events(const struct options *o, const struct model *m, struct buf *out)
{
	struct event_stream stream = {.next_seq = 1};

	event_stream_pump(&stream, m, o->format, model_now_ms(m), true, out);
}

static int print_result(const struct options *o, struct server_logs *logs, int status)
{
	struct model *m = model_from_logs(logs);
	struct buf out = BUF_INIT;

	if (o->mode == RUN_EVENTS)
		format_events(o, m, &out);
	else if (o->format == FORMAT_JSON)
		output_logs_json(m, logs, &out);
	else
		output_logs_report(m, logs, &out);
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
			"failovers, %d processes and %d addresses; pass a shorter period\n",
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
	int status = read_files(&o->server_logs, logs);

	if (status != EXIT_USAGE)
		status = print_result(o, logs, status);
	server_logs_free(logs);
	return status;
}
