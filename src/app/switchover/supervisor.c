#include "config.h"

#include "app/switchover/supervisor.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/link_route.h"
#include "app/switchover/guard.h"
#include "app/switchover/journal_scan.h"
#include "app/switchover/recovery_run.h"

#define FRESH_MS 2500 /* maximum age of each server's last reply when the action starts */
/* Contact is lost if no server replies for this long, at 50 polls per second. */
#define SILENCE_MS 1500

enum phase { HELD, PREPARING, GUARDING, RUNNING, RECOVERING, OVER };

struct supervisor {
	struct app *app;
	struct action *action;
	enum phase phase;
	int64_t since_ms;   /* when the current phase began */
	bool was_stale;     /* the servers had to be polled again before the start */
	int64_t contact_ms; /* when any server last replied */
	struct journal journal;
	char stored_path[JOURNAL_PATH_BYTES]; /* the journal file being repaired, or "" */
	struct link_config routes[JOURNAL_NODES_MAX];
	struct guard *guard;
	char warning[GUARD_ERROR_BYTES + 80];
	struct recovery *recovery;
	struct recovery_run *run;
	enum action_stage ended_as; /* the action's own result; ACTION_NONE if it was interrupted */
	char ended_with[sizeof(((struct action *)NULL)->outcome)];
};

static bool is_repair(const struct supervisor *s)
{
	return s->action->kind == &action_repair;
}

static void enter(struct supervisor *s, enum phase phase)
{
	s->phase = phase;
	s->since_ms = s->contact_ms = clock_mono_ms();
	s->action->suspended = phase != HELD && phase != RUNNING && phase != OVER;
}

static void end_guard(struct supervisor *s, enum guard_verdict verdict)
{
	guard_end(s->guard, verdict);
	s->guard = NULL;
}

static void warn_of_guard(struct supervisor *s)
{
	enum guard_state state = guard_state(s->guard);

	if (state != GUARD_NO_JOURNAL && state != GUARD_FAILED)
		return;
	text_format(s->warning, sizeof(s->warning), "no %s: %s",
		    state == GUARD_FAILED ? "guard" : "journal", guard_error(s->guard));
	action_step(s->action, clock_mono_ms(), "%s", s->warning);
}

static void end_unsent(struct supervisor *s, const char *why)
{
	end_guard(s, is_repair(s) ? GUARD_LEAVE : GUARD_FINISHED);
	enter(s, OVER);
	action_end(s->action, ACTION_FAILED, "nothing was changed: %s", why);
}

/* --- the recovery ----------------------------------------------------------------------------- */

static void describe_progress(struct supervisor *s)
{
	struct sheet *sheet = &s->action->sheet;
	const struct recovery *r = s->recovery;

	text_format(sheet->outcome, sizeof(sheet->outcome), "%s%s%s",
		    r->purpose == RECOVERY_RESUME ? "contact was lost, reading the servers again"
						  : "checking the servers",
		    r->result.left[0] ? ": " : "", r->result.left);
}

/* Lists what the recovery sends, as steps of the action. */
static void describe_commands(struct supervisor *s)
{
	const struct recovery *r = s->recovery;
	char addr[ENDPOINT_TEXT_BYTES], command[SENTENCE_BYTES];

	for (const struct recovery_command *c = r->commands; c < r->commands + r->command_count;
	     c++) {
		size_t steps = s->action->step_count;

		endpoint_format(&s->journal.nodes[c->node].addr, addr);
		action_words(c->command.argc, c->command.argv, command, sizeof(command));
		action_step(s->action, clock_mono_ms(), "%s  %s", addr, command);
		if (s->action->step_count > steps)
			sheet_line_add(&s->action->sheet, HEALTH_OK, "sent", "%s  %s", addr,
				       command);
	}
}

static void describe_guard_handoff(struct supervisor *s)
{
	const char *text = supervisor_has_guard(s) ? GUARD_NAME
			       " continues for a minute or more; after that, use :repair"
						   : "no guard continues: use :repair";

	sheet_line_add(&s->action->sheet, HEALTH_WARNING, "guard", "%s", text);
	action_step(s->action, clock_mono_ms(), "%s", text);
}

static void apply_result(struct supervisor *s)
{
	const struct recovery_result *result = &s->recovery->result;
	struct action *a = s->action;
	char outcome[sizeof(a->outcome)];
	enum action_stage stage;

	text_format(outcome, sizeof(outcome), "%s", s->ended_with);
	stage = recovery_conclude(s->recovery, a, s->ended_as, outcome, sizeof(outcome));
	if (result->master != JOURNAL_NONE && !is_repair(s))
		a->new_master_id =
		    result->master != JOURNAL_OLD_MASTER
			? model_node_resolve(s->app->model,
					     s->journal.nodes[result->master].node_id)
			: 0;
	if (!result->is_complete)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "not finished", "%s", result->left);
	if (result->note[0] != '\0') {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "note", "%s", result->note);
		action_step(a, clock_mono_ms(), "%s", result->note);
	}
	action_end(a, stage, "%s", outcome);
}

static void on_decided(bool is_over, void *owner)
{
	struct supervisor *s = owner;
	struct app *app = s->app;
	enum action_stage before = s->action->stage;
	bool is_complete = s->recovery->result.is_complete;

	if (!is_over) {
		describe_commands(s);
		describe_progress(s);
	} else {
		recovery_run_free(s->run);
		s->run = NULL;
		if (!is_complete && !is_repair(s))
			describe_guard_handoff(s);
		end_guard(s, is_complete    ? GUARD_FINISHED
			     : is_repair(s) ? GUARD_LEAVE
					    : GUARD_TAKE_OVER);
		if (is_complete && is_repair(s))
			journal_scan_forget(app->journals, s->stored_path);
		enter(s, OVER);
		apply_result(s);
		if (s->recovery->purpose != RECOVERY_CHECK)
			watch_poll_now(app->watch);
	}
	app_action_changed(app, s->action, before);
	app_actions_follow(app); /* may free s */
}

static void start_recovery(struct supervisor *s, enum recovery_purpose purpose)
{
	enter(s, RECOVERING);
	s->recovery = recovery_new(&s->journal, purpose, clock_mono_ms());
	s->run = recovery_run_new(&(struct recovery_run_config){
	    .loop = s->app->loop,
	    .recovery = s->recovery,
	    .routes = s->routes,
	    .timeout_ms = s->app->options->timeout_ms,
	    .decided = on_decided,
	    .owner = s,
	});
	s->action->sheet.state = SHEET_SENT;
	describe_progress(s);
}

void supervisor_check_end(struct supervisor *s, enum action_stage before)
{
	if (!s || s->phase != RUNNING || !action_is_over(s->action))
		return;
	supervisor_report_progress(s, -1);
	if (!journal_has_changes(&s->journal)) {
		end_guard(s, GUARD_FINISHED);
		enter(s, OVER);
		return;
	}
	s->ended_as = s->action->stage;
	memcpy(s->ended_with, s->action->outcome, sizeof(s->ended_with));
	s->action->stage = before;
	start_recovery(s, RECOVERY_CHECK);
}

/* --- while the action runs -------------------------------------------------------------------- */

static void handle_lost_contact(struct supervisor *s)
{
	enum action_stage before = s->action->stage;

	supervisor_report_progress(s, -1);
	for (size_t i = 0; i < s->journal.node_count; i++)
		watch_withdraw_commands(s->app->watch, s->journal.nodes[i].node_id);
	if (!journal_has_changes(&s->journal)) {
		end_unsent(s, "redoubt lost contact with the servers");
		app_action_changed(s->app, s->action, before);
		return;
	}
	start_recovery(s, RECOVERY_RESUME);
	action_step(s->action, clock_mono_ms(), "contact with the servers was lost");
	sheet_line_add(&s->action->sheet, HEALTH_WARNING, "contact",
		       "lost: nothing more is sent until the servers were read again");
}

void supervisor_watch_contact(struct supervisor *s)
{
	int64_t last_ms = 0, rtt_ms = 0;

	if (!s || s->phase != RUNNING)
		return;
	for (size_t i = 0; i < s->journal.node_count; i++) {
		const struct node *n = model_node(s->app->model, s->journal.nodes[i].node_id);

		if (n && n->link.last_reply_ms > last_ms) {
			last_ms = n->link.last_reply_ms;
			rtt_ms = n->link.rtt_us / 1000;
		}
	}
	/*
	 * Compare with the previous contact time, so that replies buffered in the sockets do not
	 * hide a gap.
	 */
	if (clock_mono_ms() - s->contact_ms <= SILENCE_MS + (rtt_ms < 500 ? 2 * rtt_ms : 1000)) {
		s->contact_ms = last_ms > s->contact_ms ? last_ms : s->contact_ms;
		return;
	}
	handle_lost_contact(s);
}

void supervisor_report_progress(struct supervisor *s, int demotion_fd)
{
	if (!s || (s->phase != RUNNING && s->phase != RECOVERING))
		return;
	const struct switchover *w = s->action->switchover;

	if (w)
		w->ops->progress(s->action, &s->journal);
	guard_update(s->guard, &s->journal.progress, w && w->demotion.state == SAFEGUARD_PLACED,
		     demotion_fd);
	warn_of_guard(s);
}

/* --- before the first command ----------------------------------------------------------------- */

static void on_guard_ready(void *owner)
{
	struct supervisor *s = owner;
	enum action_stage before = s->action->stage;
	enum guard_state state = guard_state(s->guard);

	warn_of_guard(s);
	if (state == GUARD_BUSY)
		end_unsent(s, "another redoubt or its guard is working on these servers");
	else if (is_repair(s))
		start_recovery(s, RECOVERY_REPAIR);
	else
		enter(s, RUNNING);
	app_action_changed(s->app, s->action, before);
	app_actions_follow(s->app); /* may free s */
}

static void start_guard(struct supervisor *s)
{
	const struct app *app = s->app;
	const struct settings *settings = app_settings(app, s->action->on.deployment_id);
	const struct guard_job job = {
	    .journal = &s->journal,
	    .routes = s->routes,
	    .tls = network_tls_options(settings),
	    .timeout_ms = app->options->timeout_ms,
	    .stored_path = is_repair(s) ? s->stored_path : NULL,
	    .log_path = app->options->log_file,
	    .operator_name = app->operator_name,
	};

	for (size_t i = 0; i < s->journal.node_count; i++) {
		const struct node *n = model_node(app->model, s->journal.nodes[i].node_id);

		if (n)
			(s->journal.nodes[i].is_sentinel
			     ? link_route_sentinel
			     : link_route_data_node)(app->model, n, app->network->profiles,
						     app->network->count, &s->routes[i]);
	}
	enter(s, GUARDING);
	s->guard = guard_start(app->loop, &job, on_guard_ready, s);
}

static bool write_journal(struct supervisor *s)
{
	struct action *a = s->action;
	const struct stored_journal *stored =
	    is_repair(s) ? journal_scan_find(s->app->journals, a->on.group_id, false) : NULL;

	if (!is_repair(s))
		return switchover_journal(a, s->app->model, clock_mono_ms(), &s->journal);
	if (!stored)
		return repair_journal(a, s->app->model, &s->journal);
	s->journal = stored->journal;
	memcpy(s->stored_path, stored->path, sizeof(s->stored_path));
	return true;
}

/* A node that is known to be silent is not stale: the action was planned without it. */
static bool is_stale(const struct node *n)
{
	if (!n || n->link.state != LINK_UP)
		return false;
	return clock_mono_ms() - n->link.last_reply_ms > FRESH_MS ||
	       (n->is_sentinel ? n->masters_at_ms : n->info_at_ms) < n->link.since_ms;
}

static bool any_is_stale(const struct model *m, const struct group *g)
{
	bool any = false;

	for (size_t i = 0; g && i < g->member_count; i++)
		any |= is_stale(model_node(m, g->member_ids[i]));
	for (size_t i = 0; g && i < g->view_count; i++)
		any |= is_stale(model_node(m, g->views[i].sentinel_id));
	return any;
}

/*
 * True while a permission check is pending, or a server's state is stale. The wait for stale
 * servers ends after the timeout.
 */
static bool must_wait(struct supervisor *s)
{
	const struct app *app = s->app;

	if (s->action->may.state == MAY_ASKED)
		return true;
	if (!any_is_stale(app->model, model_group(app->model, s->action->on.group_id)))
		return false;
	if (!s->was_stale)
		watch_poll_now(app->watch);
	s->was_stale = true;
	return clock_mono_ms() - s->since_ms < app->options->timeout_ms + FRESH_MS / 5;
}

void supervisor_prepare(struct supervisor *s)
{
	enum action_stage before = s ? s->action->stage : ACTION_NONE;
	char why[sizeof(s->action->sheet.outcome)];

	if (s && s->phase == HELD && !action_is_held(s->action) && !action_is_over(s->action)) {
		enter(s, PREPARING);
		app_action_ask(s->app, s->action);
	}
	if (!s || s->phase != PREPARING || must_wait(s))
		return;
	if (s->was_stale && !action_still_holds(s->action, s->app->model, "", clock_mono_ms())) {
		text_format(why, sizeof(why), "%s", s->action->sheet.outcome);
		end_unsent(s, why);
	} else if (write_journal(s)) {
		start_guard(s);
	} else if (is_repair(s)) {
		end_unsent(s, "no switchover is unfinished any more");
	} else {
		enter(s, OVER);
	}
	app_action_changed(s->app, s->action, before);
}

/* --- lifecycle -------------------------------------------------------------------------------- */

struct supervisor *supervisor_new(struct app *app, struct action *a)
{
	struct supervisor *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->action = a;
	supervisor_prepare(s);
	return s;
}

void supervisor_free(struct supervisor *s)
{
	if (!s)
		return;
	end_guard(s, GUARD_TAKE_OVER);
	recovery_run_free(s->run);
	free(s->recovery);
	free(s);
}

void supervisor_describe(const struct supervisor *s)
{
	if (s && s->phase == RUNNING && s->warning[0] != '\0')
		sheet_line_add(&s->action->sheet, HEALTH_WARNING, "guard", "%s", s->warning);
}

bool supervisor_stop(struct supervisor *s)
{
	if (s && (s->phase == PREPARING || s->phase == GUARDING))
		end_unsent(s, "stopped before anything was sent");
	return supervisor_is_busy(s);
}

bool supervisor_is_busy(const struct supervisor *s)
{
	return s && s->phase != HELD && s->phase != OVER;
}

bool supervisor_has_guard(const struct supervisor *s)
{
	return s && s->guard && s->phase >= RUNNING && guard_state(s->guard) != GUARD_FAILED;
}
