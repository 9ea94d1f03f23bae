/*
 * Decides when a master starts and stops being slow, and logs those events. Also logs single stalls
 * that have a known cause.
 */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers.h"
#include "model/load/commandstats.h"
#include "analysis/load/slow_causes.h"
#include "model/hooks.h"
#include "model/contact.h"
#include "model/store.h"
#include "analysis/state/server_state.h"

#define OVER_MS        10000 /* slowness ends after this long without a slow span */
#define STALE_MS       60000
#define STALL_EVENT_MS 2000
#define FORK_MS        500

#define NEW_CAUSE_SPANS   3
#define LONG_CALL_LATE_MS 30 /* shorter calls cannot make clients wait 15 ms on average */
#define LOG_INTERVAL_MS   5000

static void log_slow(struct model *m, const struct node *n)
{
	const struct format_ctx s = {
	    .m = m, .now_ms = m->now_ms, .without_ages = true, .is_stored = true};
	char detail[PROBLEM_TEXT_BYTES];
	struct problem p;

	if (!slow_problem(n, &p))
		return;
	problem_format(&s, &p, SCOPE_ROW, NULL, detail, sizeof(detail));
	model_node_event(m, EVENT_SLOW, n, detail);
}

static void log_slow_over(struct model *m, const struct node *n)
{
	const struct load *l = n->load;
	const char *cause = l->detail ? l->detail->cause : "";
	char detail[PROBLEM_TEXT_BYTES], lasted[UNITS_BYTES], longest[UNITS_BYTES];
	bool had_stalls = l->longest_ms >= 100;
	bool is_exact = contact_watched_period(model_deployment(m, n->deployment_id), l->slow_ms,
					       l->confirmed_ms);

	text_format(detail, sizeof(detail), "after %s%s%s%s%s%s", is_exact ? "" : "at least ",
		    units_age(l->confirmed_ms - l->slow_ms, lasted), cause[0] ? ": " : "", cause,
		    had_stalls ? ", longest stall " : "",
		    had_stalls ? units_duration(l->longest_ms, longest) : "");
	model_node_event(m, EVENT_SLOW_OVER, n, detail);
}

static void store_cause(const struct model *m, const struct node *n)
{
	const struct format_ctx s = {.m = m, .now_ms = m->now_ms, .is_stored = true};
	struct load_detail *d = load_obtain_detail(n->load, m->now_ms);
	struct problem p;

	if (slow_problem(n, &p))
		slow_cause_name(&s, &p, d->cause, sizeof(d->cause));
}

static void end_slow(struct model *m, const struct node *n)
{
	struct load *l = n->load;

	l->stalled_ms = 0;
	if (l->slow_ms == 0)
		return;
	log_slow_over(m, n);
	l->slow_ms = 0;
	load_drop_spans(l, l->span_count);
	m->changed |= TOPIC_HEALTH;
}

static void log_stall(struct model *m, const struct node *n, int64_t ms, const char *cause)
{
	char detail[UNITS_BYTES + COMMAND_NAME_BYTES + 32], took[UNITS_BYTES];

	if (n->load->slow_ms != 0)
		return;
	text_format(detail, sizeof(detail), "busy for %s with %s", units_duration(ms, took), cause);
	model_event_of(m, n,
		       (struct event_args){.kind = EVENT_STOOD_STILL, .detail = detail, .n = {ms}});
}

/* Drops leading spans that are stale or not slow, so that the list starts with a slow span. */
static void drop_normal_spans(const struct model *m, struct load *l)
{
	int64_t stale_ms = STALE_MS + 2 * model_late_after(m);
	size_t count = 0;

	while (count < l->span_count &&
	       (slow_cause(&l->spans[count]) == PROBLEM_NONE ||
		m->now_ms - l->spans[count].from_ms - l->spans[count].ms > stale_ms))
		count++;
	load_drop_spans(l, count);
}

static bool has_cause(const struct load_span *s, enum problem_kind kind)
{
	const struct slow_rule *found[SLOW_RULES_MAX];

	for (size_t i = slow_rules_of(s, found); i-- > 0;)
		if (found[i]->kind == kind)
			return true;
	return false;
}

/* If the latest spans are slow for a new reason, drops the older spans, which would mask it. */
static void drop_old_cause(struct load *l)
{
	enum problem_kind reported = slow_cause(&l->reported);

	if (l->slow_ms == 0 || l->span_count <= NEW_CAUSE_SPANS)
		return;
	for (size_t i = l->span_count - NEW_CAUSE_SPANS; i < l->span_count; i++)
		if (slow_cause(&l->spans[i]) == PROBLEM_NONE || has_cause(&l->spans[i], reported))
			return;
	load_drop_spans(l, l->span_count - NEW_CAUSE_SPANS);
}

/*
 * Marks the master as slow. `series` is the matching series in the slow log, or NULL. A changed
 * cause is stored for the end event only once it has been seen twice in a row.
 */
static void confirm(struct model *m, const struct node *n, const struct load_span *sum,
		    const struct slow_call_series *series)
{
	struct load *l = n->load;
	bool begins = l->slow_ms == 0, is_same = slow_cause(sum) == slow_cause(&l->reported);

	l->reported = *sum;
	l->confirmed_ms = m->now_ms;
	l->stalled_ms = 0;
	m->changed |= TOPIC_HEALTH;
	if (begins || slow_longest_stall_ms(n) > l->longest_ms)
		l->longest_ms = slow_longest_stall_ms(n);
	if (begins) {
		l->slow_ms = series ? series->began_ms : sum->from_ms;
		l->begin_is_logged = series && series->begin_is_logged;
		log_slow(m, n);
	}
	if (begins || is_same)
		store_cause(m, n);
}

static bool is_logged(const struct model *m, const struct load *l, struct slow_call_series *series)
{
	return slow_calls_find_series(l, m->now_ms, series) && slow_by_command(&series->span);
}

/* The slow log shows long calls that commandstats average out, or that predate the first poll. */
static void copy_logged_command(struct load_span *s, const struct load_span *logged)
{
	if (s->ms == 0)
		s->ms = logged->ms;
	s->from_ms = logged->from_ms;
	s->measured_ms = logged->measured_ms;
	s->command_ms = logged->command_ms;
	s->calls = logged->calls;
	memcpy(s->command, logged->command, sizeof(s->command));
}

/* Returns whether the master is slow. `last` is its latest span, which may be empty. */
static bool confirm_if_slow(struct model *m, const struct node *n, const struct load_span *last,
			    bool log_is_new)
{
	struct slow_call_series series;
	struct load_span sum;
	bool logged = is_logged(m, n->load, &series);
	bool is_sustained = slow_cause(last) != PROBLEM_NONE && slow_is_sustained(n->load, &sum);
	bool adds_counters = n->load->slow_ms != 0 && last->from_ms == n->load->first_ms;

	if (!is_sustained && !(logged && (log_is_new || adds_counters)))
		return false;
	if (!is_sustained)
		sum = *last;
	if (logged && !(is_sustained && slow_by_command(&sum)))
		copy_logged_command(&sum, &series.span);
	confirm(m, n, &sum,
		logged && strcmp(sum.command, series.span.command) == 0 ? &series : NULL);
	return true;
}

/* Shows a single stall immediately, for SLOW_STALL_SHOWN_MS, without marking the master as slow. */
static void show_last_span(struct model *m, struct load *l, const struct load_span *last)
{
	if (slow_has_stall(last)) {
		l->stalled_ms = m->now_ms;
	} else if (l->stalled_ms == 0) {
		l->reported = *last;
		return;
	} else if (m->now_ms - l->stalled_ms < SLOW_STALL_SHOWN_MS) {
		return;
	} else {
		l->stalled_ms = 0;
	}
	l->reported = *last;
	m->changed |= TOPIC_HEALTH;
}

static void evaluate_load(struct model *m, const struct node *n, bool log_is_new)
{
	struct load *l = n->load;
	struct load_span last;

	if (!load_pending_span(l)) {
		last = l->reported;
		if (log_is_new && l->slow_ms == 0)
			confirm_if_slow(m, n, &last, true);
		return;
	}
	last = *load_pending_span(l);
	l->needs_evaluation = false;
	drop_normal_spans(m, l);
	drop_old_cause(l);
	if (!confirm_if_slow(m, n, &last, log_is_new) && l->slow_ms != 0 &&
	    m->now_ms - l->confirmed_ms >= OVER_MS)
		end_slow(m, n);
	if (l->slow_ms == 0)
		show_last_span(m, l, &last);
	if (last.fork_stalled && last.fork_ms >= FORK_MS)
		log_stall(m, n, last.fork_ms, "a fork, to save or resync");
}

static void report_stall(struct model *m, const struct node *n)
{
	struct load_stop *stall = &n->load->stall;

	if (stall->is_logged || stall->is_open || stall->ms == 0)
		return;
	stall->is_logged = true;
	if (stall->command[0] == '\0')
		return;
	failovers_note_stop(m, n);
	if (stall->ms >= STALL_EVENT_MS)
		log_stall(m, n, stall->ms, stall->command);
}

/* --- when the logs are read ------------------------------------------------------------------- */

static void request_log(const struct model *m, struct load *l, enum question q, int64_t max_age_ms)
{
	struct load_detail *d;

	if (!slow_calls_are_older(slow_calls_of(l, q), m->now_ms, max_age_ms))
		return;
	d = load_obtain_detail(l, m->now_ms);
	(q == ASK_SLOW_LOG ? &d->slow_log : &d->large_replies)->is_due = true;
}

static bool may_hide_long_calls(const struct load_span *s)
{
	return s->late_ms >= LONG_CALL_LATE_MS && slow_percent(s->command_ms, s->measured_ms) >= 25;
}

/*
 * Reads the slow log every 5 s while calls are long, and every second for a new stall or slow
 * command.
 */
static void request_logs(const struct model *m, const struct node *n)
{
	struct load *l = n->load;
	const struct load_span *s = load_pending_span(l);

	if (l->stall.is_open || (s && l->slow_ms == 0 && slow_by_command(s)))
		request_log(m, l, ASK_SLOW_LOG, LOAD_STALL_MS);
	else if ((l->had_long_calls && (s || l->reported.ms == 0)) ||
		 (s && (l->slow_ms != 0 || may_hide_long_calls(s))))
		request_log(m, l, ASK_SLOW_LOG, LOG_INTERVAL_MS);
	if (s && n->info.valkey && slow_by_replies(s) && node_version_from(n, 8, 1))
		request_log(m, l, ASK_LARGE_REPLIES, LOG_INTERVAL_MS);
}

static bool has_pending_requests(const struct load *l)
{
	return l->commands_due || slow_calls_of(l, ASK_SLOW_LOG)->is_due ||
	       slow_calls_of(l, ASK_LARGE_REPLIES)->is_due;
}

/* Evaluates without the replies that are still missing since the previous INFO. */
static void stop_waiting(struct model *m, const struct node *n)
{
	struct load_detail *d = n->load->detail;

	if (d)
		d->slow_log.is_due = d->large_replies.is_due = false;
	evaluate_load(m, n, false);
	report_stall(m, n);
}

/* --- observations ----------------------------------------------------------------------------- */

static void drop_load(struct model *m, struct node *n)
{
	end_slow(m, n);
	load_free(n->load);
	n->load = NULL;
}

/* A master that was demoted during a stall is still polled for commandstats, to find the cause. */
static void handle_info(struct model *m, const struct observation *obs, struct node *n)
{
	bool is_master =
	    !n->is_sentinel && server_last_role(n) == ROLE_MASTER && !server_was_loading(n);

	if (n->load &&
	    (strcmp(n->load->run_id, n->run_id) != 0 || (!is_master && !n->load->stall.is_open)))
		drop_load(m, n);
	if (n->load && !is_master) {
		end_slow(m, n);
		n->load->commands_due = true;
		return;
	}
	if (n->load)
		stop_waiting(m, n);
	if (is_master)
		load_observe_info(m, obs, n);
}

void slow_observe(struct model *m, const struct observation *obs)
{
	bool is_log = obs->question == ASK_SLOW_LOG || obs->question == ASK_LARGE_REPLIES;
	bool is_ok = obs->answer == ANSWER_OK;
	struct node *n;

	if (obs->question != ASK_INFO && obs->question != ASK_COMMANDS && !is_log)
		return;
	n = node_get(m, obs->node_id);
	if (!n || n->leads_to != 0)
		return;
	if (is_log)
		slow_calls_observe(m, obs, n);
	else if (is_ok && obs->question == ASK_COMMANDS)
		commandstats_observe(m, obs, n);
	else if (is_ok && n->info_at_ms == m->now_ms)
		handle_info(m, obs, n);
	if (!n->load)
		return;
	if (is_ok && obs->question != ASK_INFO)
		m->changed |= TOPIC_VALUES;
	if (is_ok && !is_log && server_last_role(n) == ROLE_MASTER &&
	    (n->load->commands_due || obs->question == ASK_COMMANDS))
		request_logs(m, n);
	if (has_pending_requests(n->load))
		return;
	if (server_last_role(n) == ROLE_MASTER)
		evaluate_load(m, n, is_ok && obs->question == ASK_SLOW_LOG);
	report_stall(m, n);
}
