#include "app/cli/run.h"

#include <stdio.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/failover/mode_table.h"
#include "actions/switchover/rollback.h"
#include "analysis/host/host.h"
#include "app/cli/run_find.h"
#include "app/net/ambiguity.h"
#include "app/net/name_lookups.h"
#include "base/clock.h"
#include "base/text.h"
#include "analysis/restart/restart_config.h"
#include "app/cli/run_confirm.h"
#include "analysis/failover/successor.h"

/* --- output ----------------------------------------------------------------------------------- */

static void add_line(struct run *r, struct run_line line, uint32_t node_id)
{
	const struct model *m = r->app->model;
	const struct node *n = model_node(m, node_id);
	const struct deployment *d = model_deployment(m, r->deployment_id);
	char addr[ENDPOINT_TEXT_BYTES] = "";

	line.addr = n ? endpoint_format(&n->addr, addr) : "";
	line.deployment = d ? d->name : "";
	line.is_configured = d && d->named;
	line.subject = r->subject;
	run_output_add(&r->out, &line);
}

void run_print(struct run *r, enum run_event event, uint32_t node_id, const char *detail)
{
	add_line(r, (struct run_line){.event = event, .mono_ms = clock_mono_ms(), .detail = detail},
		 node_id);
}

int run_end(struct run *r, int status, uint32_t node_id, const char *detail)
{
	text_format(r->subject, sizeof(r->subject), "%s", r->name);
	add_line(
	    r,
	    (struct run_line){
		.event = RUN_END, .mono_ms = clock_mono_ms(), .detail = detail, .status = status},
	    node_id);
	return status;
}

/* --- confirmation ----------------------------------------------------------------------------- */

int run_stopped(struct run *r)
{
	return run_end(r, 128 + r->app->signal_number, 0, "nothing was sent");
}

static void print_warnings(struct run *r, const struct sheet *s)
{
	char text[sizeof(s->lines[0].label) + sizeof(s->lines[0].text) + 2];

	for (size_t i = 0; i < s->line_count; i++) {
		const struct sheet_line *l = &s->lines[i];

		if (l->health < HEALTH_WARNING && !l->is_caveat)
			continue;
		text_format(text, sizeof(text), "%s%s%s", l->label, l->label[0] ? ": " : "",
			    l->text);
		run_print(r, l->is_caveat ? RUN_STEP : RUN_WARNING, 0, text);
	}
}

void run_print_to_do(struct run *r, const char *unverified, const struct restart_notes *notes)
{
	const char *const warnings[] = {unverified, notes->absent, notes->module};

	for (size_t i = 0; i < sizeof(warnings) / sizeof(warnings[0]); i++)
		if (warnings[i][0] != '\0')
			run_print(r, RUN_WARNING, 0, warnings[i]);
	if (notes->has_rewritten)
		run_print(r, RUN_STEP, 0, REWRITE_CAVEAT);
}

#define FILES_NEED_OPTION                                                                          \
	"choose whether to save the new roles. With --rewrite-config never, a restart restores "   \
	"the old roles until you correct the files. With --rewrite-config try, redoubt runs "      \
	"CONFIG REWRITE: then " REWRITE_RISK

int run_confirmed(struct run *r, const struct sheet *dialog)
{
	if (dialog->needs_files_choice)
		return run_end(r, EXIT_REFUSED, 0, FILES_NEED_OPTION);
	if (r->app->options->yes) {
		print_warnings(r, dialog);
		return 0;
	}
	const struct deployment *d = model_deployment(r->app->model, r->deployment_id);

	if (d && d->named)
		fprintf(stderr, "%s: ", d->name); /* before the title */
	switch (run_prompt(r->app, r->deployment_id, dialog)) {
	case CONFIRM_STOPPED:
		return run_stopped(r);
	case CONFIRM_BLOCKED:
		return run_end(r, EXIT_REFUSED, 0, dialog->outcome);
	case CONFIRM_TIMEOUT:
		return run_end(r, EXIT_UNCONFIRMED, 0, "no answer for 5 minutes");
	case CONFIRM_MISMATCH:
		return run_end(r, EXIT_UNCONFIRMED, 0, "the name does not match");
	case CONFIRM_YES:
		break;
	}
	return 0;
}

/* --- following the action --------------------------------------------------------------------- */

static void on_signal(struct ev_loop *loop, ev_signal *w, int revents)
{
	struct run *r = w->data;

	(void)loop, (void)revents;
	if (app_note_signal(r->app, w->signum))
		run_print(r, RUN_WARNING, 0,
			  "stopping: the switchover is finished or rolled back first");
	r->signals = r->app->stop_requests;
}

void run_catch_signals(struct run *r)
{
	ev_signal *const watchers[] = {&r->app->on_int, &r->app->on_term, &r->app->on_hup};

	for (size_t i = 0; i < sizeof(watchers) / sizeof(watchers[0]); i++) {
		ev_set_cb(watchers[i], on_signal);
		watchers[i]->data = r;
	}
}

bool run_should_continue(struct run *r, struct action *a)
{
	if (r->signals == 0)
		return true;
	if (r->signals > 1 || !a || !app_action_stop(r->app, a))
		return false;
	app_actions_follow(r->app); /* sends the rollback commands */
	return true;
}

static void print_start(struct run *r, const struct action *a)
{
	const struct sheet *s = &a->sheet;
	const char *mode = a->failover.offered_count > 0 ? a->failover.mode->name : NULL;
	char text[sizeof(s->command) + sizeof(s->target) + 64];

	text_format(text, sizeof(text), "%s%s%s%s, to %s", mode ? "mode: " : "", mode ? mode : "",
		    mode ? "; sending " : "", s->command, s->target);
	run_print(r,
		  a->kind == &action_failover || a->kind == &action_repair ? RUN_START : RUN_STEP,
		  a->master_id, text);
}

void run_print_progress(struct run *r, struct app_action *slot)
{
	const struct action *a = slot->action;
	const struct group *g = model_group(r->app->model, a->on.group_id);
	/* A rescue demotes the empty master during the failover. Only its start is printed. */
	size_t steps = a->kind == &action_demote ? 0 : a->step_count;

	if (!a->kind->changes || a->stage == ACTION_NONE ||
	    (slot->printed.has_start && slot->printed.steps >= steps))
		return;
	/* Outside Sentinel, a group's name changes with its master. */
	if (!slot->printed.has_start)
		text_format(slot->printed.name, sizeof(slot->printed.name), "%s",
			    g ? g->name : a->subject);
	r->deployment_id = a->on.deployment_id;
	if (r->several)
		text_format(r->subject, sizeof(r->subject), "%s", slot->printed.name);
	if (!slot->printed.has_start)
		print_start(r, a);
	slot->printed.has_start = true;
	for (; slot->printed.steps < steps; slot->printed.steps++)
		add_line(r,
			 (struct run_line){.event = RUN_STEP,
					   .mono_ms = a->steps[slot->printed.steps].at_ms,
					   .detail = a->steps[slot->printed.steps].words},
			 0);
}

struct wait run_wait_of(const struct action *a)
{
	int64_t step_ms = a->step_count > 0 ? a->steps[a->step_count - 1].at_ms : 0;

	return (struct wait){.since_ms = step_ms > a->sent_ms ? step_ms : a->sent_ms};
}

const char *run_wait_text(const struct run *r, const struct action *a,
			  char out[static SENTENCE_BYTES])
{
	struct sheet_summary summary = {0};

	/* In the other phases, the dialog's text is precise. */
	if (a->kind == &action_failover && !a->suspended && !action_is_held(a) &&
	    !switchover_is_preparing(a) && !rollback_has_begun(a))
		failover_summarize(a, r->app->model, clock_mono_ms(), &summary);
	for (size_t i = 0; i < summary.step_count; i++) {
		if (summary.steps[i].is_done)
			continue;
		text_format(out, SENTENCE_BYTES, "%s: %s", summary.steps[i].text, a->sheet.outcome);
		return out;
	}
	return a->sheet.outcome;
}

void run_follow(struct run *r, struct action *a)
{
	char text[SENTENCE_BYTES];

	while (!action_is_over(a) && run_should_continue(r, a)) {
		if (wait_notice_is_due(r->app, run_wait_of(a)))
			wait_notice(r->app, run_wait_of(a), "%s", run_wait_text(r, a, text));
		ev_run(r->app->loop, EVRUN_ONCE);
	}
	run_print_progress(r, app_action_slot(r->app, a->id));
	run_print_to_do(r, a->unverified, &a->restart);
}

int run_status(const struct action *a)
{
	return a->failed_preflight ? EXIT_REFUSED : run_status_of(a->stage, a->new_master_id != 0);
}

int run_status_of(enum action_stage stage, bool has_moved)
{
	switch (stage) {
	case ACTION_VERIFIED:
		return 0;
	case ACTION_REFUSED:
		return EXIT_UNCHANGED;
	case ACTION_FAILED:
		return has_moved ? EXIT_PARTLY : EXIT_UNCHANGED;
	default:
		return EXIT_UNKNOWN;
	}
}

/* --- entry point ------------------------------------------------------------------------------ */

#define SETTINGS_TIMEOUTS 3

static bool settings_are_pending(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		for (size_t i = 0; i < d->group_count; i++)
			if (successor_awaits_replies(m, d->groups[i]))
				return true;
	return false;
}

/* The choice of replica may depend on settings that are requested after the first INFO. */
static void wait_for_settings(struct app *app)
{
	const struct wait w = wait_begin(SETTINGS_TIMEOUTS * app->options->timeout_ms);

	while (!app->quitting && !wait_is_over(w) && settings_are_pending(app->model))
		wait_turn(app, w, "waiting for the replicas' settings");
}

/* Host names are looked up only for a name that means nothing without them. */
static void look_up_unknown_names(struct run *r)
{
	struct app *app = r->app;
	const char *to = app->options->to;
	struct host h;
	bool is_host = host_by_name(app->model, r->name, &h);

	host_free(&h);
	if (app->options->mode == RUN_DRAIN ? !is_host : !run_find_knows(app->model, r->name))
		name_lookups_await(app, r->name);
	if (to && !run_find_knows(app->model, to))
		name_lookups_await(app, to);
}

static int poll_and_execute(struct run *r, int (*execute)(struct run *r))
{
	const struct options *o = r->app->options;
	char why[SENTENCE_BYTES];

	if (o->read_only)
		return run_end(r, EXIT_REFUSED, 0, "read-only: no action can be triggered");
	if (!o->yes && !run_can_prompt())
		return run_end(r, EXIT_UNCONFIRMED, 0,
			       "there is no terminal for the prompt: needs --yes");
	app_settle(r->app);
	look_up_unknown_names(r);
	wait_for_settings(r->app);
	if (r->app->quitting)
		return run_stopped(r);
	if (fleet_health(r->app->model, clock_mono_ms()) == HEALTH_UNKNOWN)
		return run_end(r, EXIT_UNREACHED, 0, "no node could be queried");
	if (name_is_ambiguous(r->app->network, r->app->model, r->name, why))
		return run_end(r, EXIT_REFUSED, 0, why);
	return execute(r);
}

int run_main(struct app *app, const char *name, int (*execute)(struct run *r))
{
	struct run r = {.app = app};
	int status;

	if (!run_output_open(&r.out, app->options->format))
		return EXIT_OUTPUT;
	text_clean(r.name, sizeof(r.name), name, strlen(name));
	memcpy(r.subject, r.name, sizeof(r.subject));
	app->run = &r;
	status = poll_and_execute(&r, execute);
	app->run = NULL;
	/* The signal watchers point to r, which goes out of scope. */
	ev_signal_stop(app->loop, &app->on_int);
	ev_signal_stop(app->loop, &app->on_term);
	ev_signal_stop(app->loop, &app->on_hup);
	run_output_close(&r.out);
	return status;
}
