/* --drain: switches over all masters of a host, using drain.h. */
#include "features/maintenance/maintenance_private.h"

#include <stdlib.h>

#include "analysis/endpoint/describe.h"
#include "features/maintenance/planned_stops.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "features/maintenance/run_gate.h"
#include "features/maintenance/drain.h"
#include "model/phase.h"

/* After a switchover the replicas reconnect, and each Sentinel polls them within 10 s. */
#define SETTLE_MS 30000

static void print_switchover(struct run *r, const struct drain_switchover *switchover,
			     enum run_event event, const char *prefix, const char *detail)
{
	const struct node *now =
	    model_find_node(r->app->model, switchover->deployment_id, &switchover->to);
	char text[sizeof(switchover->text) + 32];

	r->deployment_id = switchover->deployment_id;
	text_format(r->subject, sizeof(r->subject), "%s", switchover->name);
	text_format(text, sizeof(text), "%s%s", prefix, detail);
	run_print(r, event, event == RUN_MOVED && now ? now->id : 0, text);
}

static void print_blocked(struct run *r, const struct drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == MOVE_BLOCKED)
			print_switchover(r, &d->moves[i], RUN_WARNING,
					 "cannot be moved: ", d->moves[i].text);
}

static const char *failure_prefix(const struct drain_switchover *switchover)
{
	if (switchover->moved_ms == 0)
		return "not moved: ";
	return switchover->has_steps_left ? "" : "not finished: ";
}

static void print_ended(struct run *r, const struct drain_switchover *switchover)
{
	if (switchover->stage == MOVE_DONE)
		print_switchover(r, switchover, RUN_MOVED, "", switchover->text);
	else if (switchover->stage == MOVE_FAILED)
		print_switchover(r, switchover, RUN_WARNING, failure_prefix(switchover),
				 switchover->text);
	else if (switchover->stage == MOVE_SKIPPED)
		print_switchover(r, switchover, RUN_WARNING, "not tried", "");
	run_print_to_do(r, switchover->warning, &switchover->restart);
}

enum printed { PRINTED_NOTHING, PRINTED_ENDPOINT_WAIT, PRINTED_END };

/* `printed` has an element for each switchover, because they may end in any order. */
static void print_changes(struct run *r, const struct drain *d, enum printed *printed)
{
	for (size_t i = 0; i < d->count; i++) {
		const struct drain_switchover *s = &d->moves[i];

		if (s->awaits_endpoint && printed[i] == PRINTED_NOTHING) {
			printed[i] = PRINTED_ENDPOINT_WAIT;
			print_switchover(r, s, RUN_STEP, "", ENDPOINT_WAIT_TEXT);
		}
		if (s->stage != MOVE_WAITS && s->stage != MOVE_RUNS && printed[i] != PRINTED_END) {
			printed[i] = PRINTED_END;
			print_ended(r, s);
		}
	}
}

static struct wait wait_of(const struct drain_switchover *s)
{
	if (s->action && s->action->stage != ACTION_NONE)
		return run_wait_of(s->action);
	return (struct wait){.since_ms = s->moved_ms ? s->moved_ms
					 : s->action ? s->began_ms
						     : s->due_ms};
}

static const char *wait_text(const struct run *r, const struct drain_switchover *s,
			     char out[static SENTENCE_BYTES])
{
	if (s->awaits_endpoint)
		return ENDPOINT_WAIT_TEXT;
	if (!s->action)
		return "waiting for a poll of its nodes";
	if (s->action->stage == ACTION_NONE)
		return "waiting for the permission checks";
	return run_wait_text(r, s->action, out);
}

/* Reports the drain's progress, and the switchover that has waited longest. */
static void report_wait(struct run *r, const struct drain *d)
{
	const struct drain_switchover *longest = NULL;
	char text[SENTENCE_BYTES];

	for (const struct drain_switchover *s = d->moves; s < d->moves + d->count; s++) {
		bool waits = s->stage == MOVE_RUNS || (s->stage == MOVE_WAITS && s->due_ms != 0);

		if (waits && (!longest || wait_of(s).since_ms < wait_of(longest).since_ms))
			longest = s;
	}
	if (longest && wait_notice_is_due(r->app, wait_of(longest)))
		wait_notice(r->app, wait_of(longest), "%zu of %zu moved, %zu in progress; %s: %s",
			    d->done, d->movable, drain_count_stage(d, MOVE_RUNS), longest->name,
			    wait_text(r, longest, text));
}

/* Acts on a signal. Returns false if the program must exit now. */
static bool stop_drain(struct run *r, const struct drain *d)
{
	bool continues = false;

	drain_stop(r->app);
	app_actions_follow(r->app);
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].action)
			continues |= run_should_continue(r, d->moves[i].action);
	/* Lets the drain end if its switchovers were rolled back. */
	app_actions_follow(r->app);
	return continues && drain_is_moving(r->app);
}

static void wait_for_drain(struct run *r, const struct drain *d)
{
	enum printed *printed = mem_alloc(d->count * sizeof(*printed));

	while (drain_is_moving(r->app) && (r->signals == 0 || stop_drain(r, d))) {
		report_wait(r, d);
		ev_run(r->app->loop, EVRUN_ONCE);
		print_changes(r, d, printed);
	}
	print_changes(r, d, printed);
	free(printed);
}

/* Checks the host like --ok-to-stop. After a complete drain, waits up to SETTLE_MS for temporary
 * obstacles to clear, and for resyncs that advance. A node that was lost before the drain began is
 * no result of it, and is not waited for. */
static void check_reboot(struct run *r, const struct drain *d, int64_t began_ms)
{
	const struct wait w = wait_begin(0);
	int64_t since_ms = w.since_ms;
	const struct stop_reason *why;

	if (r->signals == 0)
		gate_poll(r->app);
	drain_check_host_now(r->app);
	while (r->signals == 0 && d->state == DRAIN_DONE && d->done == d->count &&
	       clock_mono_ms() - since_ms < SETTLE_MS &&
	       (why = gate_transient_reason(r->app, &d->verdict.stop, began_ms))) {
		since_ms = node_free_since(r->app->model, model_node(r->app->model, why->other_id),
					   since_ms);
		wait_notice(r->app, w, "waiting until the host can be rebooted: %s", why->text);
		gate_poll_again(r->app);
		drain_check_host_now(r->app);
	}
}

/* Returns the switchover whose result decides the exit status; NULL if none was sent. */
static const struct drain_switchover *find_worst(const struct drain *d)
{
	const struct drain_switchover *worst = NULL;

	for (const struct drain_switchover *s = d->moves; s < d->moves + d->count; s++)
		if (s->was_sent && (!worst || worst->status == 0 || s->status == EXIT_UNKNOWN))
			worst = s;
	return worst;
}

static int status_of(const struct run *r, const struct drain *d)
{
	bool can_reboot =
	    d->verdict.counts.masters == 0 && d->verdict.stop.answer <= STOP_LESS_SAFE;
	const struct drain_switchover *worst = find_worst(d);

	if (drain_is_moving(r->app))
		return 128 + r->app->signal_number;
	if (d->done == d->count && d->state != DRAIN_FAILED && can_reboot)
		return 0;
	if (!worst)
		return drain_would_be_worse(d) ? EXIT_WORSE : EXIT_REFUSED;
	if (worst->status == EXIT_UNKNOWN)
		return EXIT_UNKNOWN;
	return d->done > 0 || worst->status == 0 ? EXIT_PARTLY : worst->status;
}

static int print_result(struct run *r, const struct drain *d)
{
	const struct stop_verdict *v = &d->verdict.stop;
	char text[sizeof(d->outcome) + sizeof(d->verdict.answer) + STOP_TEXT_BYTES + 40];

	text_format(text, sizeof(text), "%s; can it be rebooted? %s",
		    drain_is_moving(r->app) ? "it continues without redoubt"
		    : d->outcome[0]         ? d->outcome
		    : d->count == 0         ? "no master runs there"
					    : "none of its masters can be switched over",
		    d->verdict.answer);
	if (v->count > 0 && v->answer != STOP_YES)
		text_append(text, sizeof(text), " (%s)", v->reasons[0].text);
	r->deployment_id = 0;
	text_format(r->subject, sizeof(r->subject), "%s", r->app->options->drain);
	for (size_t i = 0; i < v->count; i++)
		if (v->reasons[i].kind == STOP_OLD_ROLE ||
		    (v->reasons[i].answer == STOP_YES &&
		     (d->done == 0 || v->reasons[i].kind == STOP_MODULE)))
			run_print(r, RUN_WARNING, 0, v->reasons[i].text);
	/* The exit status decides whether a script stops the host, whatever was moved. */
	if (d->count == 0 ? status_of(r, d) == 0 : d->done > 0 && status_of(r, d) != 0)
		planned_stops_set_host(r->app->maintenance->stops, d->host, d->count == 0);
	return run_end(r, status_of(r, d), 0, text);
}

static void wait_for_logins(struct run *r, const struct drain *d)
{
	const struct wait w = wait_begin(0);

	for (size_t i = 0; i < d->count; i++)
		while (!r->app->quitting &&
		       watch_awaits_logins(r->app->watch, d->moves[i].group_id))
			wait_turn(r->app, w, "waiting for the members' masterauth");
}

static int execute_drain(struct run *r)
{
	char why[SENTENCE_BYTES];
	const struct drain *d = drain_open(r->app, r->app->options->drain, why, sizeof(why));
	struct sheet dialog = {.state = SHEET_CONFIRM};
	int status;

	if (!d)
		return run_end(r, EXIT_REFUSED, 0, why);
	r->several = true;
	wait_for_logins(r, d);
	if (r->app->quitting)
		return run_stopped(r);
	if (r->app->options->yes)
		drain_add_warnings(r->app, &dialog);
	else if (d->movable > 0)
		drain_fill_dialog(r->app, &dialog);
	status = r->app->options->yes || d->movable > 0 ? run_confirmed(r, &dialog) : 0;
	if (status != 0)
		return status;
	print_blocked(r, d);
	run_catch_signals(r);
	int64_t began_ms = clock_mono_ms();

	if (d->movable > 0 && drain_start(r->app))
		wait_for_drain(r, d);
	if (!drain_is_moving(r->app))
		check_reboot(r, d, began_ms);
	return print_result(r, d);
}

int run_drain(struct app *app)
{
	return run_main(app, app->options->drain, execute_drain);
}
