/* The key frame fields for a server's load and clients, now and over the last day. */
#include "io/recording/keyframe_fields.h"
#include "model/clients/clients.h"
#include "model/load/load.h"
#include "model/load/load_history.h"
#include "model/peaks.h"

/* --- clients ---------------------------------------------------------------------------------- */

#define CLIENT_FIGURE(s, m) INT(s, m, 0, CLIENT_FIGURE_MAX)

static const struct state_field fields_application[] = {
    INT(application, kind, 0, CLIENT_KINDS - 1),
    TEXT(application, name),
    TEXT(application, host),
    TEXT(application, user),
    TEXT(application, library),
    TEXT(application, command),
    CLIENT_FIGURE(application, count),
    CLIENT_FIGURE(application, unused),
    CLIENT_FIGURE(application, scripts),
    CLIENT_FIGURE(application, idle_s),
    CLIENT_FIGURE(application, youngest_s),
    CLIENT_FIGURE(application, oldest_s),
    CLIENT_FIGURE(application, unread_bytes),
    FACT(application, commands),
    FACT(application, sent_bytes),
};
RECORD_OF(application, application, NULL);

static const struct state_field fields_connection[] = {
    INT(connection, application, 0, APPLICATIONS_MAX - 1),
    CLIENT_FIGURE(connection, id),
    INT(connection, port, 0, UINT16_MAX),
    CLIENT_FIGURE(connection, age_s),
    CLIENT_FIGURE(connection, idle_s),
    CLIENT_FIGURE(connection, unread_bytes),
    FACT(connection, commands),
    FACT(connection, sent_bytes),
    TEXT(connection, command),
};
RECORD_OF(connection, connection, NULL);

static const struct state_field fields_client_name[] = {
    TEXT(client_name, name),
    TEXT(client_name, host),
    TEXT(client_name, user),
    CLIENT_FIGURE(client_name, count),
};
RECORD_OF(client_name, client_name, NULL);

static const struct state_field fields_monitors[] = {
    RECORD_AS("who", monitors, client, client_name),
    TIME(monitors, since_ms),
    INT(monitors, calls, 0, COMMAND_FIGURE_MAX),
    BOOL(monitors, is_due),
    TIME(monitors, listed_ms),
    FACT(monitors, clients),
};
RECORD_OF(monitors, monitors, NULL);

static const struct state_field fields_unread_answers[] = {
    CLIENT_FIGURE(unread_answers, memory_before_bytes),
    TIME(unread_answers, since_ms),

};
RECORD_OF(unread_answers, unread_answers, NULL);

#define CLIENTS(s, m) INT(s, m, 0, INT32_MAX)
static const struct state_field fields_client_growth[] = {
    CLIENTS(client_growth, clients), TIME(client_growth, at_ms),    CLIENTS(client_growth, from),
    TIME(client_growth, from_ms),    CLIENTS(client_growth, steps),
};
RECORD_OF(client_growth, client_growth, NULL);

static const struct state_field fields_leak[] = {
    RECORD_AS("who", leak, client, client_name),
    TIME(leak, since_ms),
    TIME(leak, grew_ms),
    CLIENTS(leak, from),
    INT_AS("most", leak, peak, 0, INT32_MAX),
    CLIENT_FIGURE(leak, per_minute),
    INT_AS("pace", leak, interval, 0, LEAK_INTERVALS - 1),
    BOOL(leak, is_due),
    TIME(leak, cleared_until_ms),
};
RECORD_OF(leak, leak, NULL);

static const struct state_field fields_script[] = {
    INT(script, kind, 0, SCRIPT_OTHER),
    TEXT(script, function),
    BOOL_AS("was_asked", script, name_requested),
    BOOL(script, is_unkillable),
};
RECORD_OF(script, script, NULL);

static const struct state_field fields_command_traits[] = {
    BOOL(command_traits, writes),
    BOOL(command_traits, proves_pause),
};
RECORD_OF(command_traits, command_traits, NULL);

static const struct state_field fields_described_command[] = {
    TEXT(described_command, name),
    RECORD(described_command, traits, command_traits),
};
RECORD_OF(described_command, described_command, NULL);

#define GROWTH(interval)                                                                           \
	{                                                                                          \
		.name = "growth " #interval, .members = "growth", .type = STATE_RECORD,            \
		.offset =                                                                          \
		    offsetof(struct clients, growth) + (interval) * sizeof(struct client_growth),  \
		.size = sizeof(struct client_growth), .record = &state_record_client_growth        \
	}
_Static_assert(LEAK_INTERVALS == 3, "each interval has a line below");

static const struct state_field fields_clients[] = {
    TEXT(clients, run_id),
    TIME(clients, listed_ms),
    CLIENT_FIGURE(clients, total),
    SHORT_LIST(clients, applications, application_count, application, APPLICATIONS_MAX),
    SHORT_LIST(clients, connections, connection_count, connection, CONNECTIONS_MAX),
    TIME(clients, answered_ms),
    ENUM(clients, refused, server_error),
    RECORD(clients, monitors, monitors),
    RECORD(clients, unread, unread_answers),
    GROWTH(0),
    GROWTH(1),
    GROWTH(2),
    RECORD(clients, leak, leak),
    RECORD(clients, script, script),
    TEXT(clients, doubled),
    TIME(clients, doubled_ms),
    CLIENT_FIGURE(clients, script_calls),
    TIME(clients, scripts_grew_ms),
    ARRAY(clients, described, described_count, described_command),
};
RECORD_OF(clients, clients, NULL);

/* --- load history and past stalls ------------------------------------------------------------- */

#define SHARE(s, m) INT(s, m, LOAD_PERCENT_UNKNOWN, 100)

#define X(id, name) name,
static const char *const stop_fork_names[] = {STALL_FORKS(X)};
#undef X
static const struct state_enum state_enum_stop_fork = {"stop_fork", stop_fork_names,
						       COUNT(stop_fork_names)};

static const struct state_field fields_load_point[] = {
    INT(load_point, ms, 0, STALLS_RETENTION_MS),
    INT(load_point, late_ms, 0, STALLS_RETENTION_MS),
    SHARE(load_point, busy),
    SHARE(load_point, in_commands),
    SHARE(load_point, on_cpu),
};
RECORD_OF(load_point, load_point, NULL);

static const struct state_field fields_past_stop[] = {
    TIME(past_stop, from_ms),
    TIME(past_stop, until_ms),
    INT(past_stop, ms, 0, LOAD_FIGURE_MAX),
    ENUM(past_stop, fork, stop_fork),
    TEXT(past_stop, command),
};
RECORD_OF(past_stop, past_stop, NULL);

static const struct state_field fields_load_past[] = {
    SHORT_LIST(load_past, points, point_count, load_point, LOAD_POINTS_MAX),
    SHORT_LIST_AS("stops", load_past, stalls, stall_count, past_stop, STALLS_MAX),
    TIME(load_past, first_ms),
    TIME(load_past, counted_ms),
    INT(load_past, busy_ms, 0, STATE_LIMIT),
    INT(load_past, commands_ms, 0, STATE_LIMIT),
    INT(load_past, cpu_ms, 0, STATE_LIMIT),
    INT(load_past, late_ms, 0, LOAD_FIGURE_MAX),
    INT(load_past, forks, 0, INT64_MAX),
    TIME_AS("taken_ms", load_past, copied_ms),
    BOOL_AS("taken_named", load_past, copied_with_command),
    TIME(load_past, hot_ms),
    INT(load_past, hot_slot, 0, SLOT_COUNT - 1),
    INT(load_past, hot_slot_percent, 0, 100),
    INT(load_past, others_percent, 0, 100),
};
RECORD_OF(load_past, load_past, NULL);

/* --- load ------------------------------------------------------------------------------------- */

#define FIGURE(s, m)            INT(s, m, 0, LOAD_FIGURE_MAX)
#define FIGURE_AS(stored, s, m) INT_AS(stored, s, m, 0, LOAD_FIGURE_MAX)
#define COUNTER(s, m, id, title, max)                                                              \
	{.name = (title),                                                                          \
	 .members = #m,                                                                            \
	 .type = STATE_INT,                                                                        \
	 .offset = offsetof(struct s, m) + (id) * sizeof(int64_t),                                 \
	 .size = sizeof(int64_t),                                                                  \
	 .high = (max)},

#define RATE_FACT(m, id, title)                                                                    \
	{.name = (title),                                                                          \
	 .members = #m,                                                                            \
	 .type = STATE_INT,                                                                        \
	 .offset = offsetof(struct node_rates, m) + (id) * sizeof(int64_t),                        \
	 .size = sizeof(int64_t),                                                                  \
	 .low = -STATE_LIMIT,                                                                      \
	 .high = STATE_LIMIT,                                                                      \
	 .fallback = FACT_UNKNOWN},
#define X(id, title) RATE_FACT(counts, id, "count: " title) RATE_FACT(values, id, title)
static const struct state_field fields_node_rates[] = {TIME(node_rates, from_ms),
						       FIGURE(node_rates, own_errors),
						       BOOL(node_rates, has_values), RATES(X)};
#undef X
RECORD_OF(node_rates, node_rates, NULL);

static const struct state_field fields_command_stat[] = {
    TEXT(command_stat, name),
    INT(command_stat, calls, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, us, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, refused, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, failed, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, share, 0, 1000),
};
RECORD_OF(command_stat, command_stat, NULL);

static const struct state_field fields_command_use[] = {
    TEXT(command_use, name),     TIME(command_use, until_ms), FIGURE(command_use, ms),
    FIGURE(command_use, calls),  FIGURE(command_use, us),     FIGURE(command_use, refused),
    FIGURE(command_use, failed),
};
RECORD_OF(command_use, command_use, NULL);

static const struct state_field fields_command_uses[] = {
    SHORT_LIST(command_uses, items, count, command_use, LOAD_USES_MAX),
};
RECORD_OF(command_uses, command_uses, NULL);

static const struct state_field fields_slow_call[] = {
    FIGURE(slow_call, id),
    FIGURE(slow_call, wall_s),
    INT(slow_call, at_ms, -STATE_LIMIT, STATE_LIMIT),
    FIGURE(slow_call, amount),
    FIGURE(slow_call, arguments),
    FIGURE(slow_call, key_bytes),
    FIGURE(slow_call, key_number),
    TEXT(slow_call, command),
    TEXT(slow_call, key),
    TEXT(slow_call, client),
    TEXT(slow_call, addr),
};
RECORD_OF(slow_call, slow_call, NULL);

static const struct state_field fields_load_log[] = {
    SHORT_LIST(load_log, calls, count, slow_call, SLOW_CALLS_MAX),
    TIME(load_log, at_ms),
    ENUM(load_log, refused, server_error),
    BOOL(load_log, is_due),
};
RECORD_OF(load_log, load_log, NULL);

static const struct state_field fields_load_detail[] = {
    TIME(load_detail, needed_ms),
    TEXT(load_detail, cause),
    RECORD(load_detail, recent, command_uses),
    RECORD(load_detail, past, command_uses),
    RECORD(load_detail, slow_log, load_log),
    RECORD(load_detail, large_replies, load_log),
};
RECORD_OF(load_detail, load_detail, NULL);

#define X(id, title) COUNTER(load_span, deltas, id, "grown: " title, LOAD_FIGURE_MAX)
static const struct state_field fields_load_span[] = {
    TIME(load_span, from_ms),
    FIGURE(load_span, ms),
    FIGURE(load_span, late_ms),
    FIGURE(load_span, mean_late_ms),
    FIGURE_AS("answers", load_span, replies),
    FIGURE(load_span, queued),
    FIGURE(load_span, fork_ms),
    FIGURE(load_span, swapped_bytes),
    BOOL(load_span, syncs),
    BOOL(load_span, above_maxmemory),
    BOOL_AS("fork_stopped", load_span, fork_stalled),
    BOOL_AS("command_stopped", load_span, command_stalled),
    BOOL(load_span, overdue),
    BOOL_AS("appends", load_span, has_aof),
    BOOL_AS("crowded", load_span, has_many_nodes),
    BOOL(load_span, io_threads),
    FIGURE(load_span, measured_ms),
    FIGURE(load_span, command_ms),
    FIGURE(load_span, calls),
    TEXT(load_span, command),
    LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load_span, load_span, NULL);

static const struct state_field fields_load_stop[] = {
    TIME(load_stop, from_ms), FIGURE(load_stop, ms),
    BOOL(load_stop, is_open), BOOL_AS("is_told", load_stop, is_logged),
    TEXT(load_stop, command),
};
RECORD_OF(load_stop, load_stop, NULL);

static const struct state_field fields_fsync_waits[] = {
    TIME(fsync_waits, from_ms),
    FIGURE_AS("answers", fsync_waits, replies),
    FIGURE_AS("late_answers", fsync_waits, late_replies),
    FIGURE(fsync_waits, prompt_in_a_row),
    FIGURE(fsync_waits, sum_ms),
    FIGURE_AS("least_ms", fsync_waits, min_ms),
    FIGURE_AS("most_ms", fsync_waits, max_ms),
    BOOL_AS("is_told", fsync_waits, is_reported),
};
RECORD_OF(fsync_waits, fsync_waits, NULL);

#define X(id, title) COUNTER(load, counts, id, "count: " title, STATE_LIMIT)
static const struct state_field fields_load[] = {
    TEXT(load, run_id), TIME(load, first_ms), TIME(load, counted_ms), FIGURE(load, late_ms),
    FIGURE(load, late_sum_ms), FIGURE_AS("answers", load, replies), FIGURE(load, queued),
    BOOL(load, overdue), TIME_AS("owed_ms", load, unanswered_ms), FIGURE(load, timeouts),
    TIME(load, timeout_ms), FIGURE(load, quickest_ms), FIGURE(load, was_quickest_ms),
    TIME(load, quickest_from_ms), TIME(load, delayed_ms), FIGURE(load, delay_ms),
    FIGURE_AS("delayed_answers", load, delayed_replies),
    FIGURE_AS("even_answers", load, even_replies),
    SHORT_LIST(load, spans, span_count, load_span, LOAD_SPANS_MAX),
    BOOL_AS("unjudged", load, needs_evaluation),
    SHORT_LIST(load, commands, command_count, command_stat, COMMAND_STATS_MAX),
    BOOL(load, commands_whole), TIME(load, commands_ms), TIME_AS("asked_ms", load, polled_ms),
    FACT(load, flush_calls), TIME(load, flushed_ms), BOOL(load, commands_due),
    BOOL(load, was_refused), BOOL(load, had_long_calls), BOOL(load, had_scripts),
    RECORD_AS("stop", load, stall, load_stop), RECORD(load, fsyncs, fsync_waits),
    /* NOLINTNEXTLINE(bugprone-sizeof-expression): the table wants the size of the pointer. */
    OPTIONAL(load, detail, load_detail), TIME(load, slow_ms), BOOL(load, begin_is_logged),
    TIME_AS("stopped_ms", load, stalled_ms), TIME(load, confirmed_ms), FIGURE(load, longest_ms),
    RECORD_AS("told", load, reported, load_span), LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load, load, NULL);

/* --- the peaks of the last day ---------------------------------------------------------------- */

#define MARKS PEAK_LINES /* are stored like one more line */

static int64_t cell_at(const struct peaks *p, size_t line, int place)
{
	return line == MARKS ? p->marks[place] : peaks_code(p, (enum peak_line)line, place);
}

/* Each cell is stored as its difference from the previous one. A tail of equal cells is left out. */
static bool save_line(struct state_writer *w, const struct state_field *f, const void *owner)
{
	int64_t cells[PEAKS_CELLS + 1] = {0};
	int count = 0;

	for (int place = 0; place < PEAKS_CELLS; place++) {
		cells[place + 1] = cell_at(owner, f->index, place);
		if (cells[place + 1] != cells[place])
			count = place + 1;
	}
	for (int i = 0; i < count; i++)
		state_put_signed(w, cells[i + 1] - cells[i]);
	return count > 0;
}

static bool load_line(struct state_reader *r, const struct state_field *f, struct state_bytes *in,
		      void *owner)
{
	int64_t cell = 0, most = f->index == MARKS ? UINT8_MAX : PEAK_CODE_MAX;
	struct peaks *p = owner;

	(void)r;
	for (int place = 0; place < PEAKS_CELLS; place++) {
		int64_t step = 0;

		if (!state_at_end(in) && !state_get_signed(in, &step))
			return false;
		if (step < -cell || step > most - cell)
			return false;
		cell += step;
		if (f->index == MARKS)
			p->marks[place] = (uint8_t)cell;
		else
			peaks_set_code(p, (enum peak_line)f->index, place, (unsigned)cell);
	}
	return state_at_end(in);
}

static const struct state_hook line_hook = {.save = save_line, .load = load_line};

#define LINE(title, member, line)                                                                  \
	{                                                                                          \
		.name = (title), .members = (member), .type = STATE_BYTES, .hook = &line_hook,     \
		.index = (line)                                                                    \
	}

static const struct state_field fields_peaks[] = {
    INT(peaks, minute, 0, STATE_LIMIT),     LINE("ops", "codes", PEAK_OPS),
    LINE("reply", "codes", PEAK_REPLY),     LINE("lag", "codes", PEAK_LAG),
    LINE("share", "codes", PEAK_SHARE),     LINE("memory", "codes", PEAK_MEMORY),
    LINE("clients", "codes", PEAK_CLIENTS), LINE("marks", "marks", MARKS),
};
RECORD_OF(peaks, peaks, NULL);

static const char *check_earlier(void *object)
{
	const struct earlier_peaks *e = object;

	return e->peaks ? NULL : "an earlier master has no peaks";
}

static const struct state_field fields_earlier_peaks[] = {
    TEXT(earlier_peaks, name),
    /* NOLINTNEXTLINE(bugprone-sizeof-expression): the table wants the size of the pointer. */
    OPTIONAL(earlier_peaks, peaks, peaks),
};
RECORD_OF(earlier_peaks, earlier_peaks, check_earlier);
