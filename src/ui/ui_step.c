#include "ui/ui_step.h"

#include <string.h>

#include "actions/action/dry_run.h"
#include "actions/action/nodes.h"
#include "analysis/maintenance/roll.h"
#include "app/demo/app_demo.h"
#include "model/inventory/node_labels.h"
#include "output/step_line.h"
#include "ui/ui_private.h"

static void open_dialog(struct ui *ui, const struct advice_query *q)
{
	const struct node *n = model_node(q->m, q->about->node_id);
	struct action_context on;
	const struct action_kind *kind = dry_run_target(q, &on);
	struct buf err = BUF_INIT;

	ui->passed_over_id = 0;
	if (kind)
		ui_open_sheet(ui, kind, &on, false);
	else if (strcmp(q->action, ADVICE_GIVE_BACK) == 0)
		ui_give_back_open(ui, "", &err);
	else if (strcmp(q->action, ADVICE_DRAIN) == 0 && n)
		ui_drain_open(ui, node_host(n), &err);
	if (err.len > 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

void ui_open_step(struct ui *ui, const struct plan_step *step)
{
	struct advice_query q = {.m = ui->app->model,
				 .about = &step->about,
				 .step = step->kind == PLAN_FIX ? NULL : step,
				 .now_ms = app_now_ms(ui->app)};

	if (ui_refuses_past(ui))
		return;
	q.action = plan_action(q.m, step, q.now_ms);
	if (!q.action && q.step && step->is_ready)
		q.action = plan_action_at(q.m, step, 0); /* its dialog names the obstacle */
	if (q.action)
		open_dialog(ui, &q);
	else if (app_demo_start_step(ui->app, step) || ui_answer_step(ui, step))
		return;
	else if (step->is_ready)
		ui_open_anything(ui, CMD_ENTER);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "not yet: an earlier step must come first");
}

bool ui_open_rescue(struct ui *ui, uint32_t group_id)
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

	ui_open_sheet(ui, &action_repoint, &on, false);
	return true;
}

void ui_copy_step(struct ui *ui, const struct plan_step *step, struct buf *out)
{
	const struct model *m = ui_model(ui);
	struct plan_text text;

	step_line(m, step, out);
	plan_describe(&(struct format_ctx){.m = m, .now_ms = model_now_ms(m)}, step, &text);
	if (out->len == 0)
		shell_add_word(out, "", text.text);
}

/* --- steps on a host -------------------------------------------------------------------------- */

#define ADD_LINE(...) sheet_line_add(s, HEALTH_UNKNOWN, __VA_ARGS__)

static void describe_start(const struct ui *ui, const struct plan_step *step, const struct node *n,
			   struct sheet *s)
{
	const char *command = app_settings(ui->app, n->deployment_id)->restart_command;
	struct buf text = BUF_INIT;

	step_line(ui->app->model, step, &text);
	if (text.len > 0 && step->form != STEP_START)
		ADD_LINE("first set", "%s in its configuration file",
			 buf_str(&text) + strlen("--"));
	buf_reset(&text);
	if (command)
		restart_command_expand(&text, command, n);
	ADD_LINE(command ? "run" : "how", "%s", command ? buf_str(&text) : "start its service");
	buf_free(&text);
}

void ui_describe_host_step(const struct ui *ui, const struct plan_step *step, struct sheet *s)
{
	const struct node *n = model_node(ui->app->model, step->about.node_id);
	char file[SENTENCE_BYTES];

	if (!n)
		return;
	ADD_LINE("host", "%s, port %u", node_host(n), n->addr.port);
	if (!step->is_ready)
		sheet_line_add(s, HEALTH_WARNING, "not yet", "an earlier step must come first");
	else if (step->kind == PLAN_START)
		describe_start(ui, step, n, s);
	else if (step->form == STEP_SAVE_AND_STOP)
		ADD_LINE("file", "%s", rdb_file_text(n, file));
	else if (step->kind == PLAN_STOP)
		ADD_LINE("how", "stop its service or container, so that no supervisor restarts it");
	else if (step->kind == PLAN_BACKUP || step->kind == PLAN_RESTORE)
		ADD_LINE(step->kind == PLAN_BACKUP ? "copy" : "replace", "%s%s",
			 rdb_file_text(n, file),
			 n->info_at_ms != 0 && n->info.aof_enabled == 0
			     ? ""
			     : ", and any AOF in that directory");
	if (step->is_ready && step->form == STEP_BACK_UP_ISOLATED)
		ADD_LINE("then",
			 "if it runs, BGSAVE there, wait for the end, and copy the new file too");
}
