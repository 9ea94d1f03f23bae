/* --drain: switches over all masters of a host, using src/app/maintenance/drain.c. */
#include "app/cli/run_commands.h"

#include "analysis/endpoint/describe.h"
#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "app/cli/run_gate.h"
#include "app/maintenance/drain.h"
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
	return text_starts_with(switchover->text, "not finished") ? "" : "not finished: ";
}

/* Prints the newly finished switchovers, which finish in the order of the plan. */
static void print_ended(struct run *r, const struct drain *d, size_t *printed)
{
	for (; *printed < d->count; (*printed)++) {
		const struct drain_switchover *switchover = &d->moves[*printed];

		if (switchover->stage == MOVE_WAITS || switchover->stage == MOVE_RUNS)
			return;
		if (switchover->stage == MOVE_DONE)
			print_switchover(r, switchover, RUN_MOVED, "", switchover->text);
		else if (switchover->stage == MOVE_FAILED)
			print_switchover(r, switchover, RUN_WARNING, failure_prefix(switchover),
					 switchover->text);
		else if (switchover->stage == MOVE_SKIPPED)
			print_switchover(r, switchover, RUN_WARNING, "not tried", "");
		run_print_to_do(r, switchover->warning, &switchover->restart);
	}
}

static struct action *running_action(const struct drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == MOVE_RUNS)
			return d->moves[i].action;
	return NULL;
}

static void wait_for_drain(struct run *r, const struct drain *d)
{
	struct action *now;
	size_t printed = 0, announced = SIZE_MAX;

	while (drain_is_moving(r->app)) {
		if (r->signals > 0) {
			drain_stop(r->app);
			app_actions_follow(r->app);
		}
		if (!drain_is_moving(r->app))
			break;
		now = running_action(d);
		if (!run_should_continue(r, now)) {
			/* Lets the drain end if its switchover was rolled back. */
			if (now && action_is_over(now))
				app_actions_follow(r->app);
			break;
		}
		ev_run(r->app->loop, EVRUN_ONCE);
		print_ended(r, d, &printed);
		if (printed < d->count && d->moves[printed].awaits_endpoint &&
		    announced != printed) {
			announced = printed;
			run_print(r, RUN_STEP, 0, ENDPOINT_WAIT_TEXT);
		}
	}
	print_ended(r, d, &printed);
}

/* Checks the host like --ok-to-stop. After a complete drain, waits up to SETTLE_MS for temporary
 * obstacles to clear, and for resyncs that advance. */
static void check_reboot(struct run *r, const struct drain *d)
{
	int64_t since_ms = clock_mono_ms();
	const struct stop_reason *why;

	if (r->signals == 0)
		gate_poll(r->app);
	drain_check_host_now(r->app);
	while (r->signals == 0 && d->state == DRAIN_DONE && d->done == d->count &&
	       clock_mono_ms() - since_ms < SETTLE_MS &&
	       (why = gate_transient_reason(r->app, &d->verdict.stop))) {
		since_ms = node_free_since(r->app->model, model_node(r->app->model, why->other_id),
					   since_ms);
		gate_poll_again(r->app);
		drain_check_host_now(r->app);
	}
}

static int status_of(const struct run *r, const struct drain *d)
{
	bool can_reboot =
	    d->verdict.counts.masters == 0 && d->verdict.stop.answer <= STOP_LESS_SAFE;
	int last = run_status(r); /* status of the last switchover */

	if (drain_is_moving(r->app))
		return 128 + r->app->signal_number;
	if (d->done == d->count && d->state != DRAIN_FAILED && can_reboot)
		return 0;
	if (r->stage == ACTION_NONE)
		return drain_would_be_worse(d) ? EXIT_WORSE : EXIT_REFUSED;
	if (last == EXIT_UNKNOWN)
		return last;
	return d->done > 0 || last == 0 ? EXIT_PARTLY : last;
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
	return run_end(r, status_of(r, d), 0, text);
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
	if (r->app->options->yes)
		drain_add_warnings(r->app, &dialog);
	else if (d->movable > 0)
		drain_fill_dialog(r->app, &dialog);
	status = r->app->options->yes || d->movable > 0 ? run_confirmed(r, &dialog) : 0;
	if (status != 0)
		return status;
	print_blocked(r, d);
	run_catch_signals(r);
	if (d->movable > 0 && drain_start(r->app))
		wait_for_drain(r, d);
	if (!drain_is_moving(r->app))
		check_reboot(r, d);
	return print_result(r, d);
}

int run_drain(struct app *app)
{
	return run_main(app, app->options->drain, execute_drain);
}
