#include "app/switchover/supervisor.h"

#include <stdlib.h>
#include <string.h>

#include "app/action/app_keeping.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/maintenance/maintenance.h"
#include "model/replication/full_resync.h"
#include "io/net/link_route.h"
#include "app/switchover/guard.h"
#include "app/switchover/journal_scan.h"
#include "app/switchover/recovery_run.h"
#include "app/preflight/preflight_run.h"
#include "actions/switchover/rollback.h"
#include "actions/failover/failover.h"
#include "actions/switchover/steps.h"
#include "analysis/state/server_state.h"
#include "model/failover/manager.h"

#define FRESH_MS 2500 /* maximum age of each server's last reply when the action starts */
/* Contact is lost if no server replies for this long, at 50 polls per second. */
#define SILENCE_MS 1500

enum phase { HELD, PREFLIGHT, PREPARING, GUARDING, RUNNING, UNGUARDED, RECOVERING, OVER };

struct supervisor {
	struct app *app;
	struct action *action;
	enum phase phase;
	int64_t since_ms; /* when the current phase began */
	bool has_polled;  /* a poll of all servers was requested in this phase */
	int64_t busy_ms;  /* when the preflight last made the action wait; 0: never */
	struct preflight_run *preflight;
	int64_t contact_ms; /* when any server last replied */
	struct journal journal;
	uint32_t broken_ids[JOURNAL_NODES_MAX]; /* replicas that had no link before the action */
	size_t broken_count;
	uint32_t spared_ids[JOURNAL_NODES_MAX]; /* members whose files need no rewrite */
	size_t spared_count;
	char stored_path[JOURNAL_PATH_BYTES]; /* the journal file being repaired, or "" */
	struct link_config routes[JOURNAL_NODES_MAX];
	struct guard *guard;
	bool has_guard_reply;
	bool began_with_guard; /* and with its journal */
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
	s->has_polled = false;
	s->action->suspended =
	    phase != HELD && phase != RUNNING && phase != UNGUARDED && phase != OVER;
	if (phase == OVER) {
		preflight_run_free(s->preflight);
		s->preflight = NULL;
	} else if (phase > RUNNING) {
		preflight_run_stop(s->preflight);
	}
}

static void end_guard(struct supervisor *s, enum guard_verdict verdict)
{
	char orphan[JOURNAL_PATH_BYTES];

	guard_end(s->guard, verdict, orphan);
	s->guard = NULL;
	if (verdict == GUARD_FINISHED && orphan[0] != '\0')
		journal_scan_delete(s->app->journals, orphan);
}

/* Returns what the operator can do about a missing guard or journal; NULL if both are there. */
static const char *guard_remedy(const struct supervisor *s)
{
	switch (guard_state(s->guard)) {
	case GUARD_NO_JOURNAL:
		return "Set XDG_STATE_HOME to a writable directory";
	case GUARD_TOO_SLOW:
		return "Try again, or set XDG_STATE_HOME to a directory on another disk";
	case GUARD_NO_TLS:
		return "It reads the TLS files again, so they must be valid regular files";
	case GUARD_FAILED:
		return "Check this host's memory and process limit, then start redoubt again";
	default:
		return NULL;
	}
}

/*
 * A repair and the end of an outage are worth more than the guard. A cluster completes its
 * failover by itself, and has no setting to restore.
 */
static bool needs_guard(const struct supervisor *s)
{
	const struct action *a = s->action;
	const struct model *m = s->app->model;

	return !is_repair(s) && !a->switchover->cluster && !failover_writes_fail(a, m) &&
	       !failover_awaits_master(a, m);
}

static void note_missing_guard(struct supervisor *s)
{
	if (!guard_remedy(s))
		return;
	text_format(s->warning, sizeof(s->warning), "no %s: %s",
		    guard_is_running(s->guard) ? "journal" : "guard", guard_error(s->guard));
	if (s->phase != GUARDING)
		action_step(s->action, clock_mono_ms(), "%s", s->warning);
}

static void end_unsent(struct supervisor *s, const char *why)
{
	end_guard(s, is_repair(s) ? GUARD_LEAVE : GUARD_FINISHED);
	enter(s, OVER);
	action_end(s->action, ACTION_FAILED, "%s%s",
		   s->action->failed_preflight ? "" : "nothing was changed: ", why);
}

static void refuse(struct supervisor *s, const char *reason)
{
	char text[sizeof(s->action->outcome)];

	text_format(text, sizeof(text), "%s", reason); /* the reason may belong to the preflight */
	s->action->failed_preflight = true;
	end_unsent(s, text);
}

/* While the master is down, no replica has a link, but some have never had one. */
static void find_broken_replicas(struct supervisor *s)
{
	const struct model *m = s->app->model;
	const struct group *g = model_group(m, s->action->on.group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	const struct node *candidate = model_node(m, s->action->failover.effect.candidate_id);
	bool is_partitioned = replica_is_cut_off(m, candidate) ||
			      (switchover_is_direct(s->action) && server_is_unlinked(candidate));

	for (size_t i = 0; master && i < g->member_count && i < JOURNAL_NODES_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && (n == master ? is_partitioned : replica_is_cut_off(m, n))) {
			s->broken_ids[s->broken_count++] = n->id;
			continue;
		}
		if (!n || server_last_role(n) != ROLE_REPLICA || server_was_linked(n))
			continue;
		if (n->info.master_link_down_s == -1 ||
		    preflight_urgency(s->action, m) != URGENCY_EMERGENCY)
			s->broken_ids[s->broken_count++] = n->id;
	}
}

static void find_spared_files(struct supervisor *s)
{
	const struct model *m = s->app->model;
	const struct group *g = model_group(m, s->action->on.group_id);

	for (size_t i = 0; g && i < g->member_count && i < JOURNAL_NODES_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && action_spares_file(s->action, m, n))
			s->spared_ids[s->spared_count++] = n->id;
	}
}

/* Adds what the verification needs beyond the stored part of the journal. */
static void set_expectations(struct supervisor *s)
{
	const struct model *m = s->app->model;

	s->journal.rewrite = action_rewrite_policy(s->action, m);
	s->journal.has_manager =
	    deployment_manager(m, model_deployment(m, s->action->on.deployment_id)) != NULL;
	for (size_t i = 0; i < s->journal.node_count; i++) {
		struct journal_node *n = &s->journal.nodes[i];

		n->keeps_file = ids_contain(s->spared_ids, s->spared_count, n->node_id);
		n->saves_promotion =
		    s->action->saves_promotion && n->node_id == s->action->candidate_id;
	}
	for (size_t i = 0; i < s->broken_count; i++) {
		size_t node = journal_find_node(&s->journal, s->broken_ids[i]);

		if (node != JOURNAL_NONE)
			s->journal.nodes[node].was_broken = true;
	}
}

static void note_skipped_nodes(struct supervisor *s)
{
	for (size_t i = 0; i < s->journal.node_count; i++)
		s->journal.nodes[i].skipped =
		    action_skipped(s->action, s->app->model, s->journal.nodes[i].node_id).verdict;
}

static void find_routes(struct supervisor *s, bool only_reachable)
{
	const struct app *app = s->app;

	for (size_t i = 0; i < s->journal.node_count; i++) {
		const struct node *n = model_node(app->model, s->journal.nodes[i].node_id);

		if (n && only_reachable && n->id == s->action->master_id &&
		    (info_loads_files(&n->info) || master_runs_script(n)))
			continue; /* the result reports that it is demoted later */
		if (n &&
		    !(only_reachable && !node_is_connected(n) && n->link.lost_ms < s->since_ms))
			(n->is_sentinel ? link_route_sentinel : link_route_data_node)(
			    app->model, n, app->network->profiles, app->network->count,
			    &s->routes[i]);
	}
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

static void add_restart_notes(struct supervisor *s)
{
	const struct recovery *r = s->recovery;
	const struct model *m = s->app->model;
	struct action *a = s->action;

	if (r->verifying_ms == 0 || r->result.master == JOURNAL_NONE)
		return;
	const struct node *master = model_node(m, s->journal.nodes[r->result.master].node_id);

	if (master)
		restart_notes_of(m, a, master, (r->role_files & ~r->failed_files) != 0,
				 &a->restart);
	restart_notes_describe(&a->restart, &a->sheet);
}

static void note_rewrites(struct supervisor *s)
{
	uint64_t saved = s->recovery->role_files & ~s->recovery->failed_files;

	for (size_t i = 0; i < s->journal.node_count; i++)
		if (saved >> i & 1)
			app_action_note_rewrite(s->app, s->journal.nodes[i].node_id);
}

static void keep_findings(struct supervisor *s)
{
	const struct recovery_result *result = &s->recovery->result;
	struct action *a = s->action;

	if (s->recovery->purpose != RECOVERY_VERIFY || result->has_master_restarted) {
		a->checked.has_loss = true;
		a->checked.loss = result->loss;
	}
	a->checked.is_unfinished =
	    s->recovery->purpose != RECOVERY_VERIFY && !result->is_complete && !result->is_refused;
	text_format(a->checked.files, sizeof(a->checked.files), "%s%s%s", result->files,
		    result->files[0] && result->temporary[0] ? "; " : "", result->temporary);
}

/* The recovery has no model, which alone tells recent login errors from old ones. */
static void note_failed_logins(struct supervisor *s)
{
	const struct model *m = s->app->model;
	struct replication_fault fault;

	for (size_t i = 0; i < s->journal.node_count; i++) {
		const struct node *n = model_node(m, s->journal.nodes[i].node_id);

		s->recovery->login_fails[i] = n &&
					      replication_fault_of(m, n, model_now_ms(m), &fault) &&
					      fault.cause == LINK_FAULT_LOGIN;
	}
}

static void apply_result(struct supervisor *s)
{
	const struct recovery_result *result = &s->recovery->result;
	struct action *a = s->action;
	char outcome[sizeof(a->outcome)];
	enum action_stage stage;

	text_format(outcome, sizeof(outcome), "%s", s->ended_with);
	s->recovery->result.loss.overwrites_others = action_overwrites(a);
	stage = recovery_conclude(s->recovery, a, s->ended_as, outcome, sizeof(outcome));
	if (result->master != JOURNAL_NONE && switchover_is_graceful(a) &&
	    s->recovery->purpose != RECOVERY_VERIFY)
		a->new_master_id =
		    result->master != JOURNAL_OLD_MASTER
			? model_node_resolve(s->app->model,
					     s->journal.nodes[result->master].node_id)
			: 0;
	if (result->is_refused)
		a->new_master_id = 0;
	a->sheet.is_cancelled &= result->is_complete && a->new_master_id == 0;
	if (!result->is_complete && !result->is_refused)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "not finished", "%s", result->left);
	text_format(a->unverified, sizeof(a->unverified), "%s%s%s", result->unverified,
		    result->unverified[0] && result->temporary[0] ? "; " : "", result->temporary);
	if (a->unverified[0] != '\0')
		sheet_detail_add(&a->sheet, HEALTH_WARNING, "to do", "%s", a->unverified);
	keep_findings(s);
	note_rewrites(s);
	add_restart_notes(s);
	if (result->note[0] != '\0') {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "note", "%s", result->note);
		action_step(a, clock_mono_ms(), "%s", result->note);
	}
	action_end(a, stage, "%s", outcome);
}

static enum guard_verdict verdict_for_guard(const struct supervisor *s)
{
	if (!recovery_needs_journal(s->recovery))
		return GUARD_FINISHED;
	return is_repair(s) || s->recovery->result.is_handed_over ? GUARD_LEAVE : GUARD_TAKE_OVER;
}

static void on_decided(bool is_over, void *owner)
{
	struct supervisor *s = owner;
	struct app *app = s->app;
	enum action_stage before = s->action->stage;
	bool is_complete = s->recovery->result.is_complete;

	s->action->awaits_replicas = !is_over && is_complete && s->recovery->result.awaits_links;
	if (!is_over) {
		note_failed_logins(s);
		describe_commands(s);
		describe_progress(s);
	} else {
		enum guard_verdict verdict = verdict_for_guard(s);

		recovery_run_free(s->run);
		s->run = NULL;
		if (verdict == GUARD_TAKE_OVER)
			describe_guard_handoff(s);
		end_guard(s, verdict);
		if (verdict == GUARD_FINISHED && is_repair(s))
			journal_scan_forget(app->journals, s->stored_path);
		enter(s, OVER);
		apply_result(s);
		if (s->recovery->purpose != RECOVERY_CHECK &&
		    s->recovery->purpose != RECOVERY_VERIFY)
			watch_poll_now(app->watch);
	}
	app_action_changed(app, s->action, before);
	app_actions_follow(app); /* may free s */
}

void supervisor_end_verification(struct supervisor *s)
{
	if (s && s->action->awaits_replicas)
		on_decided(true, s);
}

static void start_recovery(struct supervisor *s, enum recovery_purpose purpose)
{
	enter(s, RECOVERING);
	note_skipped_nodes(s);
	s->recovery = recovery_new(&s->journal, purpose, clock_mono_ms());
	s->recovery->needs_old_master = purpose == RECOVERY_REPAIR && !s->stored_path[0];
	s->run = recovery_run_new(&(struct recovery_run_config){
	    .loop = s->app->loop,
	    .recovery = s->recovery,
	    .routes = s->routes,
	    .timeout_ms = s->app->options->timeout_ms + s->action->failover.stall_allowance_ms,
	    .decided = on_decided,
	    .owner = s,
	});
	s->action->sheet.state = SHEET_SENT;
	describe_progress(s);
}

/* Lists the servers of a completed action that has no journal. False if it replaces no master. */
static bool plan_verification(struct supervisor *s)
{
	const struct action *a = s->action;
	const struct model *m = s->app->model;
	const struct node *master = model_node(m, a->new_master_id);
	const struct group *g = model_group(m, master ? master->group_id : a->on.group_id);

	if (!master && g && a->kind->urgency == URGENCY_EMERGENCY)
		master = model_node(m, g->master_id);
	if (!g || !master || master->info_at_ms == 0 || a->stage != ACTION_VERIFIED)
		return false;
	/* Such a step of the plan leaves the rest of the group to later steps. */
	if (a->kind == &action_assign_slots || (a->kind == &action_repoint && a->on.step.intent))
		return false;
	journal_begin(&s->journal, m, g, master, NULL);
	s->journal.progress.asked =
	    a->kind == &action_failover && !switchover_is_direct(a) ? UINT64_MAX : 0;
	set_expectations(s);
	find_routes(s, true);
	return true;
}

void supervisor_check_end(struct supervisor *s, enum action_stage before)
{
	if (!s || s->phase >= RECOVERING || !action_is_over(s->action))
		return;
	supervisor_report_progress(s, -1);
	if (s->phase == UNGUARDED ? !plan_verification(s) : !journal_has_changes(&s->journal)) {
		end_guard(s, GUARD_FINISHED);
		enter(s, OVER);
		return;
	}
	s->ended_as = s->action->stage;
	memcpy(s->ended_with, s->action->outcome, sizeof(s->ended_with));
	s->action->stage = before;
	start_recovery(s, s->phase == UNGUARDED ? RECOVERY_VERIFY : RECOVERY_CHECK);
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
	if (!s || !s->guard || !s->has_guard_reply || guard_state(s->guard) == GUARD_BUSY)
		return;
	const struct switchover *w = s->action->switchover;

	if (w && s->phase != GUARDING)
		w->ops->progress(s->action, &s->journal);
	guard_update(s->guard, &s->journal.progress, w && w->demotion.state == SAFEGUARD_PLACED,
		     demotion_fd);
	note_missing_guard(s);
}

/* --- before the first command ----------------------------------------------------------------- */

static void on_guard_ready(void *owner)
{
	struct supervisor *s = owner;

	s->has_guard_reply = true;
	note_missing_guard(s);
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
	    .timeout_ms = app->options->timeout_ms + s->action->failover.stall_allowance_ms,
	    .stored_path = is_repair(s) ? s->stored_path : NULL,
	    .log_path = app->options->log_file,
	    .operator_name = app->operator_name,
	};

	set_expectations(s);
	find_routes(s, false);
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
static bool is_stale(const struct node *n, int64_t busy_ms)
{
	if (!n || !node_is_connected(n) || master_runs_script(n))
		return false;
	return clock_mono_ms() - n->link.last_reply_ms > FRESH_MS ||
	       (!n->is_sentinel && n->info_at_ms < busy_ms) ||
	       (n->is_sentinel ? n->masters_at_ms : n->info_at_ms) < n->link.since_ms;
}

static bool any_is_stale(const struct model *m, const struct group *g, int64_t busy_ms)
{
	bool any = false;

	for (size_t i = 0; g && i < g->member_count; i++)
		any |= is_stale(model_node(m, g->member_ids[i]), busy_ms);
	for (size_t i = 0; g && i < g->view_count; i++)
		any |= is_stale(model_node(m, g->views[i].sentinel_id), busy_ms);
	return any;
}

/*
 * True while a permission check is pending, an old master's writes are being read, or a server's
 * state is stale. The wait for stale servers ends after the timeout.
 */
static bool must_wait(struct supervisor *s)
{
	const struct app *app = s->app;

	if (s->action->may.state == MAY_ASKED || app_keeping_delays(s->app, s->action))
		return true;
	if (switchover_is_graceful(s->action) && failover_awaits_master(s->action, app->model))
		return clock_mono_ms() - s->since_ms < MASTER_STALL_MAX_MS;
	if (!any_is_stale(app->model, model_group(app->model, s->action->on.group_id), s->busy_ms))
		return false;
	if (!s->has_polled)
		watch_poll_now(app->watch);
	s->has_polled = true;
	return clock_mono_ms() - s->since_ms < app->options->timeout_ms + FRESH_MS / 5;
}

static void describe_wait(const struct supervisor *s, const struct preflight_result *result)
{
	static const char *const costs[] = {
	    [COST_SLOWER] = "it may be slower, or rejoin later",
	    [COST_READERS_HANG] = "its readers hang until that ends, and writes may pause longer",
	    [COST_CLIENTS_HANG] = "ALL its clients hang until that ends, or they time out"};
	struct action *a = s->action;
	char *out = a->sheet.outcome;
	bool is_attended = preflight_is_attended(s->app);

	text_format(out, SENTENCE_BYTES, "waiting");
	if (!is_attended || result->verdict == PREFLIGHT_DELAY)
		text_append(out, SENTENCE_BYTES, " up to %d s",
			    (int)(preflight_limit_ms(s->app) / 1000));
	text_append(out, SENTENCE_BYTES, ": %s", result->reason);
	action_step(a, s->busy_ms, "%s", out);
	text_append(out, SENTENCE_BYTES, "%s", result->progress);
	a->offered_cost = is_attended ? result->cost : COST_NOT_OFFERED;
	if (a->offered_cost)
		text_append(out, SENTENCE_BYTES, ".%s If you proceed now, %s",
			    failover_writes_fail(a, s->app->model) ? "" : " Writes continue.",
			    costs[result->cost]);
}

/* Shows the preflight's wait, or acts on its refusal. Returns true if the action may proceed. */
static bool apply_preflight(struct supervisor *s)
{
	const struct preflight_result *result = preflight_run_result(s->preflight);
	struct action *a = s->action;
	const char *hold = drain_hold_reason(s->app, a);

	a->offered_cost = COST_NOT_OFFERED;
	if (hold && result && result->verdict == PREFLIGHT_CLEAR) {
		s->busy_ms = clock_mono_ms();
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", hold);
		return false;
	}
	if (!result || result->verdict == PREFLIGHT_CLEAR)
		return result != NULL;
	if (result->verdict != PREFLIGHT_REFUSE) {
		s->busy_ms = clock_mono_ms();
		describe_wait(s, result);
	} else if (s->phase == RUNNING) {
		switchover_abort(a, clock_mono_ms(), "nothing was changed: %s", result->reason);
	} else {
		refuse(s, result->reason);
	}
	return false;
}

/* Refuses the action if the plan that the operator confirmed is outdated. */
static bool plan_holds(struct supervisor *s)
{
	if (action_still_holds(s->action, s->app->model, "", clock_mono_ms()))
		return true;
	refuse(s, s->action->sheet.outcome);
	return false;
}

/* A graceful switchover handles a missing permission in its own steps. */
static bool is_permitted(struct supervisor *s)
{
	char why[SENTENCE_BYTES];

	if ((!is_repair(s) && !switchover_is_direct(s->action)) || s->action->may.state != MAY_NO)
		return true;
	text_format(why, sizeof(why), "the user lacks %s", s->action->may.lacks);
	refuse(s, why);
	return false;
}

static bool can_keep_writes(struct supervisor *s)
{
	const char *obstacle = app_keeping_obstacle(s->app, s->action);
	char why[SENTENCE_BYTES];

	if (!obstacle)
		return true;
	text_format(why, sizeof(why),
		    "its writes cannot be kept (%s). To discard them, repeat with Ctrl-K",
		    obstacle);
	refuse(s, why);
	return false;
}

/* The switchover has changed priorities by now, so its dialog cannot be prepared again. */
static void recheck_candidate(struct supervisor *s)
{
	struct action *a = s->action;
	const struct group *g = model_group(s->app->model, a->on.group_id);

	if (action_server_was_replaced(a, s->app->model))
		switchover_abort(a, clock_mono_ms(), "nothing was changed: a server was restarted");
	else if (g && !failover_successor_fits(a, s->app->model, g))
		switchover_abort(a, clock_mono_ms(), "nothing was changed: %s", a->blocked);
}

static void start_action(struct supervisor *s, enum phase phase)
{
	app_action_note_roles(s->app, s->action);
	if (is_repair(s))
		start_recovery(s, RECOVERY_REPAIR);
	else
		enter(s, phase);
	switchover_allow_stalls(s->action);
	app_action_started(s->app, s->action);
}

static void start_guarded(struct supervisor *s)
{
	char why[sizeof(s->action->outcome)];

	s->action->has_rival = guard_state(s->guard) == GUARD_BUSY;
	if (s->action->has_rival) {
		refuse(s, "another redoubt or its guard is working on these servers");
	} else if (guard_remedy(s) && needs_guard(s)) {
		text_format(why, sizeof(why), "%s. %s", s->warning, guard_remedy(s));
		refuse(s, why);
	} else if (is_repair(s) || plan_holds(s)) {
		s->began_with_guard = !guard_remedy(s);
		if (!s->began_with_guard)
			action_step(s->action, clock_mono_ms(), "%s", s->warning);
		start_action(s, RUNNING);
	}
}

/* Once writes are paused, finishing is the shortest way to a safe state. */
static void stop_without_guard(struct supervisor *s)
{
	if (s->began_with_guard && guard_remedy(s) && needs_guard(s))
		switchover_abort(s->action, clock_mono_ms(), "nothing was changed: %s", s->warning);
}

static void advance(struct supervisor *s)
{
	if (s->phase == PREFLIGHT) {
		enter(s, PREPARING);
		app_action_ask(s->app, s->action);
	}
	if (s->phase == PREPARING && !must_wait(s) && is_permitted(s) && can_keep_writes(s) &&
	    plan_holds(s)) {
		if (s->action->kind == &action_failover || s->action->kind == &action_demote)
			find_broken_replicas(s);
		find_spared_files(s);
		if (write_journal(s))
			start_guard(s);
		else if (is_repair(s))
			end_unsent(s, "no switchover is unfinished any more");
		else
			start_action(s, UNGUARDED);
	} else if (s->phase == GUARDING && s->has_guard_reply) {
		start_guarded(s);
	}
}

void supervisor_prepare(struct supervisor *s)
{
	if (!s || s->phase > RUNNING)
		return;
	struct action *a = s->action;
	enum action_stage before = a->stage;

	if (s->phase == HELD && !action_is_held(a))
		enter(s, PREFLIGHT);
	if (s->phase != RUNNING) {
		if (apply_preflight(s))
			advance(s);
		else if (s->phase == PREFLIGHT && s->busy_ms != 0)
			plan_holds(s);
	} else if (switchover_is_preparing(a)) {
		bool has_waited = a->switchover->must_wait;

		a->switchover->must_wait = !apply_preflight(s);
		if (has_waited && !a->switchover->must_wait)
			recheck_candidate(s);
		stop_without_guard(s);
		supervisor_check_end(s, before);
	} else {
		preflight_run_stop(s->preflight);
		return;
	}
	app_action_changed(s->app, a, before);
}

/* --- lifecycle -------------------------------------------------------------------------------- */

struct supervisor *supervisor_new(struct app *app, struct action *a)
{
	struct supervisor *s = mem_alloc(sizeof(*s));

	s->app = app;
	s->action = a;
	s->preflight = preflight_run_new(app, a);
	enter(s, action_is_held(a) ? HELD : PREFLIGHT);
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "checking the servers");
	return s;
}

void supervisor_free(struct supervisor *s)
{
	if (!s)
		return;
	end_guard(s, GUARD_TAKE_OVER);
	preflight_run_free(s->preflight);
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
	if (s && s->phase >= PREFLIGHT && s->phase <= GUARDING)
		end_unsent(s, "stopped before anything was sent");
	if (s && s->recovery)
		s->recovery->is_impatient = true;
	return supervisor_is_busy(s);
}

bool supervisor_can_cancel(const struct supervisor *s)
{
	if (!s || s->phase > UNGUARDED || s->action->sheet.is_cancelled)
		return false;
	const struct switchover *w = s->action->switchover;

	return s->phase < RUNNING ||
	       (w && s->action->by_commands && w->steps->rollback.phase == ROLLBACK_NONE &&
		!withdrawal_has_begun(s->action) && w->ops->can_cancel(s->action));
}

bool supervisor_is_busy(const struct supervisor *s)
{
	return s && s->phase != HELD && s->phase != UNGUARDED && s->phase != OVER;
}

bool supervisor_has_guard(const struct supervisor *s)
{
	return s && s->guard && s->phase >= RUNNING && guard_is_running(s->guard);
}
