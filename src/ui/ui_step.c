#include "ui/ui_step.h"

#include <string.h>

#include "actions/action/dry_run.h"
#include "actions/commands/nodes.h"
#include "analysis/copies/copies.h"
#include "analysis/copies/kept_files.h"
#include "analysis/failover/ranking.h"
#include "analysis/restart/restart_command.h"
#include "analysis/remedy/leads.h"
#include "analysis/replication/data_loss.h"
#include "analysis/state/server_state.h"
#include "features/demo/demo.h"
#include "base/text.h"
#include "features/lost_writes/lost_writes.h"
#include "features/maintenance/maintenance.h"
#include "model/cluster/masterless.h"
#include "model/inventory/node_labels.h"
#include "model/replication/stale_replica.h"
#include "model/short_names.h"
#include "output/step_line.h"
#include "ui/ui_private.h"
#include "ui/ui_remedies.h"
#include "features/doctor/doctor.h"
#include "views/load/load.h"

static void open_dialog(struct ui *ui, const struct advice_query *q)
{
	const struct node *n = model_node(q->m, q->about->node_id);
	struct action_context on;
	const struct action_kind *kind = dry_run_target(q, &on);
	struct buf err = BUF_INIT;

	ui->passed_over_id = 0;
	if (kind)
		ui_open_dialog(ui, kind, &on, false);
	else if (strcmp(q->action, ADVICE_GIVE_BACK) == 0)
		ui_give_back_open(ui, "", &err);
	else if (strcmp(q->action, ADVICE_DRAIN) == 0 && n)
		ui_drain_open(ui, node_host(n), &err);
	if (err.len > 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

static void describe_step(const struct ui *ui, const struct plan_step *step, struct plan_text *out)
{
	const struct short_names names = {ui->app->model, step->about.deployment_id};
	const struct format_ctx format = {.m = ui->app->model,
					  .now_ms = app_now_ms(ui->app),
					  .names = &names,
					  .without_ages = true};

	plan_outline(&format, step, out);
}

static void open_remedies(struct ui *ui, const struct plan_step *step)
{
	struct leads leads = {.count = 0};
	struct plan_text text;

	describe_step(ui, step, &text);
	leads_of_step(ui->app->model, step, app_now_ms(ui->app), &leads);
	/* If its servers have just left, the step has no remedy any more. */
	if (!ui_remedies_open(ui, text.text, text.reason, leads.items, leads.count))
		ui_open_anything(ui, CMD_ENTER);
}

void ui_open_step(struct ui *ui, const struct plan_step *step)
{
	struct advice_query q = {.m = ui->app->model,
				 .about = &step->about,
				 .step = step->kind == PLAN_FIX ? NULL : step,
				 .now_ms = app_now_ms(ui->app)};

	if (ui_refuses_past(ui))
		return;
	enum step_lead lead = step_lead_of(q.m, step, q.now_ms, &q.action);

	if (lead == LEAD_TO_ACTION)
		open_dialog(ui, &q);
	else if (demo_start_step(ui->app, step))
		return;
	else if (lead == LEAD_TO_HOST)
		ui_answer_step(ui, step);
	else if (lead == LEAD_TO_REMEDIES)
		open_remedies(ui, step);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "not yet: step %zu must come first",
			   step->waits_for[0] + 1);
}

/* The Load screen has its own master; elsewhere, the status line's fact is meant. */
static bool find_fact(struct ui *ui, struct server_fact *out)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, ui->deployment_id);

	if (ui->past || !d)
		return false;
	if (ui->current == SCREEN_LOAD)
		return load_fact(m, model_node(m, ui_load_node(ui)), app_now_ms(ui->app), out);
	return server_fact_leading(m, d, app_now_ms(ui->app), out);
}

static void describe_fact(const struct ui *ui, const struct server_fact *f,
			  char out[static SENTENCE_BYTES])
{
	const struct short_names names = {ui->app->model, f->node->deployment_id};
	const struct format_ctx format = {
	    .m = ui->app->model, .now_ms = app_now_ms(ui->app), .names = &names};
	char explanation[SENTENCE_BYTES];

	server_fact_sentence(&format, f, out);
	text_append(out, SENTENCE_BYTES, "; %s", server_fact_explanation(f, explanation));
}

bool ui_open_fact(struct ui *ui)
{
	struct leads leads = {.count = 0};
	struct server_fact fact;
	char why[SENTENCE_BYTES];

	if (ui_refuses_past(ui))
		return true;
	if (!find_fact(ui, &fact))
		return false;
	describe_fact(ui, &fact, why);
	leads_of_fact(ui->app->model, &fact, &leads);
	return ui_remedies_open(ui, "", why, leads.items, leads.count);
}

/* --- :to-copy --------------------------------------------------------------------------------- */

/* Returns the selected step, else the first one that has remedies; or NULL. */
static const struct plan_step *step_to_copy(struct ui *ui, const struct deployment *d)
{
	const struct model *m = ui->app->model;
	const struct recovery_plan *plan = recovery_plan_of(m, d, app_now_ms(ui->app));
	const struct plan_step *selected = problems_view_step(ui_focused_view(ui));

	if (selected)
		return selected->is_ready ? selected : NULL;
	for (size_t i = 0; i < plan->step_count; i++) {
		struct leads leads = {.count = 0};

		leads_of_step(m, &plan->steps[i], app_now_ms(ui->app), &leads);
		if (plan->steps[i].is_ready && leads.count > 0)
			return &plan->steps[i];
	}
	return NULL;
}

/* Adds the remedies of what is selected, or of what is wrong, and writes what they are for. */
static void add_current_leads(struct ui *ui, const struct action_context *on,
			      const struct problem *about, struct plan_text *text,
			      struct leads *out)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct plan_step *step = d ? step_to_copy(ui, d) : NULL;
	struct server_fact fact;

	leads_of_aim(m, about, &on->aim, out);
	leads_of_problem(m, about, app_now_ms(ui->app), out);
	if (out->count > 0)
		return;
	if (doctor_add_leads(ui, on->deployment_id, text->reason, sizeof(text->reason), out))
		return;
	if (step) {
		leads_of_step(m, step, app_now_ms(ui->app), out);
		describe_step(ui, step, text);
	} else if (find_fact(ui, &fact)) {
		leads_of_fact(m, &fact, out);
		describe_fact(ui, &fact, text->reason);
	}
}

void ui_open_commands(struct ui *ui, const struct action_context *on)
{
	static const enum remedy_id always[] = {REMEDY_FINISH_MIGRATION, REMEDY_RESUME_MIGRATION,
						REMEDY_SLOWLOG,          REMEDY_CLIENT_LIST,
						REMEDY_BIGKEYS,          REMEDY_CLUSTER_CHECK};
	const struct problem about = {.kind = on->aim.cause,
				      .deployment_id = on->deployment_id,
				      .group_id = on->group_id,
				      .node_id = on->node_id};
	struct leads leads = {.count = 0};
	struct plan_text text = {.answer_count = 0};

	if (ui_refuses_past(ui))
		return;
	add_current_leads(ui, on, &about, &text, &leads);
	for (size_t i = 0; i < sizeof(always) / sizeof(always[0]); i++)
		leads_add(ui->app->model, &(struct remedy_choice){.id = always[i], .about = about},
			  &leads);
	if (!ui_remedies_open(ui, text.text, text.reason, leads.items, leads.count))
		app_notice(ui->app, HEALTH_UNKNOWN, "no commands: no data node is known yet");
}

static bool open_direct_rescue(struct ui *ui, uint32_t group_id)
{
	const struct deployment *d = model_deployment(ui->app->model, ui->deployment_id);
	struct plan_step step;

	if (!d ||
	    !plan_step_for(recovery_plan_of(ui->app->model, d, app_now_ms(ui->app)),
			   &(struct problem){.kind = PROBLEM_DATA_LOST, .group_id = group_id},
			   &step) ||
	    step.form != STEP_RESCUE_DIRECTLY || step.about.group_id != group_id)
		return false;
	const struct action_context on = step_context(&step);

	ui_open_dialog(ui, &action_repoint, &on, false);
	return true;
}

/* Finds the first step of that form for the node, or with node_id 0 for any. */
static bool find_step(struct ui *ui, enum plan_form form, uint32_t node_id, struct plan_step *out)
{
	const struct model *m = ui->app->model;
	const struct recovery_plan *plan =
	    recovery_plan_of(m, model_deployment(m, ui->deployment_id), app_now_ms(ui->app));

	for (size_t i = 0; i < plan->step_count; i++)
		for (size_t k = 0; k < plan->steps[i].server_count; k++) {
			*out = plan_step_at(&plan->steps[i], k);
			if (out->form == form && (node_id == 0 || out->about.node_id == node_id))
				return true;
		}
	return false;
}

/*
 * Returns the selected stale replica, or without a selected replica the best one if no other is
 * connected. If the master is down or has lost its data, an ordinary failover promotes it instead.
 */
static const struct node *stale_candidate(const struct model *m, const struct group *g,
					  const struct node *selected, int64_t now_ms)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL, *best = NULL;
	struct data_loss loss;

	if (!master || !server_acts_as_master(master) || data_loss_is_imminent(m, g, now_ms, &loss))
		return NULL;
	if (selected && selected != master)
		return node_is_stale_replica(selected) ? selected : NULL;
	FOR_EACH_MEMBER(n, m, g)
		if (master->info.replica_count == 0 && node_is_stale_replica(n) && node_answers(n))
			best = ranking_better(m, g, RANK_FOR_RECOVERY, best, n);
	return best;
}

static bool open_stale_promotion(struct ui *ui, uint32_t group_id, const struct node *selected)
{
	const struct model *m = ui->app->model;
	const struct node *n = stale_candidate(
	    m, model_group(m, group_id),
	    selected && selected->group_id == group_id ? selected : NULL, app_now_ms(ui->app));

	if (!n)
		return false;
	const struct action_context on = {
	    .deployment_id = n->deployment_id,
	    .group_id = group_id,
	    .node_id = n->id,
	    .step = {.intent = INTENT_DETACH, .kind = PLAN_PROMOTE, .node_id = n->id}};

	ui_open_dialog(ui, &action_repoint, &on, false);
	return true;
}

static bool open_orphan_promotion(struct ui *ui, const struct node *selected)
{
	struct plan_step step;

	if (selected && !node_replicates_lost_owner(ui->app->model, selected))
		return false;
	if (!find_step(ui, STEP_PROMOTE_ORPHAN, 0, &step))
		return false;
	ui_open_step(ui, &step);
	return true;
}

bool ui_open_rescue(struct ui *ui, uint32_t group_id)
{
	if (open_direct_rescue(ui, group_id))
		return true;
	if (ui->past)
		return false;
	const struct node *selected =
	    ui_is_selected_by_hand(ui)
		? model_node(ui->app->model, ui_selection_context(ui).node_id)
		: NULL;

	return open_stale_promotion(ui, group_id, selected) || open_orphan_promotion(ui, selected);
}

bool ui_open_attachment(struct ui *ui, uint32_t node_id)
{
	struct plan_step step, backup;

	if (!find_step(ui, STEP_REPLICATE, node_id, &step) ||
	    !plan_attaches_stale_replica(ui->app->model, &step))
		return false;
	if (step.is_ready || !find_step(ui, STEP_BACK_UP, step.about.node_id, &backup)) {
		ui_open_step(ui, &step);
		return true;
	}
	ui_open_step(ui, &backup);
	app_notice(ui->app, HEALTH_WARNING, "back it up first: it may have data of its own");
	return true;
}

void ui_copy_step(struct ui *ui, const struct plan_step *step, struct buf *out)
{
	const struct model *m = ui_model(ui);
	const struct node *n = model_node(m, step->servers->node_id);
	struct plan_text text;

	if (n && step->servers->kept_files != 0)
		kept_files_line(n, step->servers->kept_files, out);
	else
		step_line(m, step, out);
	plan_describe(&(struct format_ctx){.m = m, .now_ms = model_now_ms(m)}, step, &text);
	if (out->len == 0)
		shell_add_word(out, "", text.text);
}

void ui_copy_kept_files(struct ui *ui, const struct plan_step *step)
{
	const struct node *n = model_node(ui->app->model, step->servers->node_id);
	struct buf line = BUF_INIT;

	ui_copy_step(ui, step, &line);
	if (n && ui_copy_line(ui, buf_str(&line)))
		app_notice(ui->app, HEALTH_OK, "sent to the clipboard: the line for %s",
			   node_short_name(ui->app->model, n));
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "this terminal has no clipboard (OSC 52)");
	buf_free(&line);
}

/* --- steps on a host -------------------------------------------------------------------------- */

#define ADD_LINE(...) sheet_line_add(s, HEALTH_UNKNOWN, __VA_ARGS__)

static void describe_kept_files(const struct plan_step *step, const struct node *n, struct sheet *s)
{
	char text[SENTENCE_BYTES];

	ADD_LINE("backup",
		 "press y to copy the backup command, and run it %s. " KEPT_FILES_CONDITION,
		 kept_files_text(n, step->servers->kept_files, text));
	sheet_line_add_once(s, HEALTH_UNKNOWN, "if disk full", KEPT_FILES_NO_SPACE);
}

void ui_describe_backup_line(const struct ui *ui, const struct plan_step *step, bool names_host,
			     struct sheet *s)
{
	const struct node *n = model_node(ui->app->model, step->about.node_id);
	struct buf line = BUF_INIT;

	if (!n || !step->is_ready)
		return;
	size_t first = s->line_count;

	if (names_host)
		sheet_line_add(s, HEALTH_OK, "for", "%s, port %u", node_host(n), n->addr.port);
	kept_files_line(n, step->servers->kept_files, &line);
	sheet_line_add(s, HEALTH_OK, "backup", "%s", buf_str(&line));
	sheet_mark_commands(s, first, SHEET_EXTRA_COMMAND);
	buf_free(&line);
}

static void describe_start(const struct ui *ui, const struct plan_step *step, const struct node *n,
			   struct sheet *s)
{
	const char *command = app_settings(ui->app, n->deployment_id)->restart_command;
	bool keeps_files = plan_step_keeps_files(step);
	struct buf text = BUF_INIT;

	if (keeps_files)
		describe_kept_files(step, n, s);
	if (copy_preload_hides_files(n))
		sheet_line_add(s, HEALTH_WARNING, "first remove",
			       "preload-file from its configuration and command line, unless that "
			       "backup is newer than its data files");
	step_line(ui->app->model, step, &text);
	if (text.len > 0 && step->form != STEP_START)
		ADD_LINE("first set", "%s in its configuration file",
			 buf_str(&text) + strlen("--"));
	buf_reset(&text);
	if (command)
		restart_command_expand(&text, command, n);
	ADD_LINE(command ? "run" : "how", "%s", command ? buf_str(&text) : "start its service");
	if (keeps_files)
		sheet_line_add_once(s, HEALTH_UNKNOWN, "later", KEPT_FILES_UNTIL);
	buf_free(&text);
}

/*
 * A replica of a working master needs none of its files, and moving them loses nothing. Any other
 * server may start as the master, and pass on whatever a repair has left.
 */
static void describe_failed_start(const struct plan_step *step, const struct node *n,
				  struct sheet *s)
{
	bool rejoins = step->form == STEP_START || step->form == STEP_START_AS_REPLICA;

	if (n->is_sentinel)
		return;
	if (rejoins)
		sheet_line_add_once(
		    s, HEALTH_UNKNOWN, "if it fails",
		    "read its log. If its RDB file or AOF is damaged, move those files away and "
		    "start it again. It then copies the master's data");
	else
		sheet_line_add_once(
		    s, HEALTH_UNKNOWN, "if it fails",
		    "read its log. If its files are damaged, prefer another server that has the "
		    "data. If there is none, copy the AOF, then run redis-check-aof --fix, which "
		    "drops the writes after the damage");
}

void ui_describe_host_step(const struct ui *ui, const struct plan_step *step, struct sheet *s)
{
	const struct node *n = model_node(ui->app->model, step->about.node_id);
	char file[SENTENCE_BYTES];

	if (!n)
		return;
	ADD_LINE("host", "%s, port %u", node_host(n), n->addr.port);
	if (!step->is_ready)
		sheet_line_add(s, HEALTH_WARNING, "not yet",
			       "finish the earlier steps of the plan first");
	else if (step->kind == PLAN_START)
		describe_start(ui, step, n, s);
	else if (step->kind == PLAN_STOP)
		ADD_LINE("how", "stop its service or container, so that no supervisor restarts it");
	else if (step->kind == PLAN_BACKUP || step->kind == PLAN_RESTORE)
		ADD_LINE(step->kind == PLAN_BACKUP ? "copy" : "replace", "%s%s",
			 rdb_file_text(n, file),
			 n->info_at_ms != 0 && n->info.aof_enabled == 0
			     ? ""
			     : ", and any AOF in that directory");
	if (step->is_ready && step->kind == PLAN_START)
		describe_failed_start(step, n, s);
	if (step->is_ready && step->form == STEP_BACK_UP_ISOLATED)
		ADD_LINE("then",
			 "if it runs, BGSAVE there, wait for the end, and copy the new file too");
}
