/* --drain: every master leaves a host. What is done is src/app/maintenance/drain.c's. */
#include "config.h"

#include "app/cli/run_commands.h"

#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "app/cli/run_gate.h"
#include "app/maintenance/drain.h"

/* After a switchover the replicas reconnect, and each Sentinel polls them within 10 s. */
#define SETTLE_MS 30000

static void say_move(struct run *r, const struct drain_move *move, enum run_event event,
		     const char *what, const char *words)
{
	const struct node *now = model_find_node(r->app->model, move->deployment_id, &move->to);
	char text[sizeof(move->text) + 32];

	r->deployment_id = move->deployment_id;
	text_format(r->subject, sizeof(r->subject), "%s", move->name);
	text_format(text, sizeof(text), "%s%s", what, words);
	run_print(r, event, event == RUN_MOVED && now ? now->id : 0, text);
}

static void say_blocked(struct run *r, const struct drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == MOVE_BLOCKED)
			say_move(r, &d->moves[i], RUN_WARNING,
				 "cannot be moved: ", d->moves[i].text);
}

/* They end in the order of the plan. */
static void say_ended(struct run *r, const struct drain *d, size_t *told)
{
	for (; *told < d->count; (*told)++) {
		const struct drain_move *move = &d->moves[*told];

		if (move->stage == MOVE_WAITS || move->stage == MOVE_RUNS)
			return;
		if (move->stage == MOVE_DONE)
			say_move(r, move, RUN_MOVED, "", move->text);
		else if (move->stage == MOVE_FAILED)
			say_move(r, move, RUN_WARNING, "not moved: ", move->text);
		else if (move->stage == MOVE_LEFT)
			say_move(r, move, RUN_WARNING, "not tried", "");
		if (move->warning[0])
			say_move(r, move, RUN_WARNING, "", move->warning);
	}
}

static struct action *running(const struct drain *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == MOVE_RUNS)
			return d->moves[i].action;
	return NULL;
}

static void follow(struct run *r, const struct drain *d)
{
	struct action *now;
	size_t told = 0;

	while (drain_is_moving(r->app)) {
		if (r->signals > 0) {
			drain_stop(r->app);
			app_actions_follow(r->app);
		}
		if (!drain_is_moving(r->app))
			break;
		now = running(d);
		if (!run_should_continue(r, now)) {
			/* One that was taken back is over, and with it the plan. */
			if (now && action_is_over(now))
				app_actions_follow(r->app);
			break;
		}
		ev_run(r->app->loop, EVRUN_ONCE);
		say_ended(r, d, &told);
	}
	say_ended(r, d, &told);
}

/* Polls as --ok-to-stop does; after switchovers as with its --within. */
static void judge_reboot(struct run *r, const struct drain *d)
{
	int64_t until_ms = clock_mono_ms() + (d->done > 0 && d->done == d->count ? SETTLE_MS : 0);

	if (r->signals == 0)
		gate_poll(r->app);
	drain_check_host_now(r->app);
	while (r->signals == 0 && clock_mono_ms() < until_ms &&
	       gate_transient_reason(r->app, &d->verdict.stop)) {
		gate_poll_again(r->app);
		drain_check_host_now(r->app);
	}
}

static int status_of(const struct run *r, const struct drain *d)
{
	bool fit = d->verdict.here.masters == 0 && d->verdict.stop.answer <= STOP_LESS_SAFE;
	int last = run_status(r); /* of the last move */

	if (drain_is_moving(r->app))
		return 128 + r->app->signal_number;
	if (d->done == d->count && fit)
		return 0;
	if (r->stage == ACTION_NONE)
		return drain_would_be_worse(d) ? EXIT_WORSE : EXIT_REFUSED;
	if (last == EXIT_UNKNOWN)
		return last;
	return d->done > 0 || last == 0 ? EXIT_PARTLY : last;
}

static int end(struct run *r, const struct drain *d)
{
	const struct stop_verdict *v = &d->verdict.stop;
	char text[sizeof(d->outcome) + sizeof(d->verdict.answer) + STOP_TEXT_BYTES + 40];

	text_format(text, sizeof(text), "%s; can it be rebooted? %s",
		    drain_is_moving(r->app) ? "it continues without redoubt"
		    : d->outcome[0]         ? d->outcome
		    : d->count == 0         ? "no master runs there"
					    : "none of its masters can be switched over",
		    d->verdict.answer);
	if (v->count > 0)
		text_append(text, sizeof(text), " (%s)", v->reasons[0].text);
	r->deployment_id = 0;
	return run_end(r, status_of(r, d), 0, text);
}

static int move(struct run *r)
{
	char why[SENTENCE_BYTES];
	const struct drain *d = drain_open(r->app, r->app->options->drain, why, sizeof(why));
	struct sheet sheet = {.state = SHEET_CONFIRM};
	int status;

	if (!d)
		return run_end(r, EXIT_REFUSED, 0, why);
	r->several = true;
	if (d->movable > 0) {
		drain_fill_dialog(r->app, &sheet);
		status = run_confirmed(r, &sheet);
		if (status != 0)
			return status;
	}
	say_blocked(r, d);
	run_catch_signals(r);
	if (d->movable > 0 && drain_start(r->app))
		follow(r, d);
	if (!drain_is_moving(r->app))
		judge_reboot(r, d);
	return end(r, d);
}

int run_drain(struct app *app)
{
	return run_main(app, app->options->drain, move);
}
