#include "ui/ui_cli.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "app/client/client_access.h"
#include "app/client/client_process.h"
#include "model/short_names.h"
#include "ui/ui_private.h"
#include "views/topology/topology.h"

static void give_terminal(struct ui *ui)
{
	ev_io_stop(ui->app->loop, &ui->readable);
	ev_io_stop(ui->app->loop, &ui->writable);
	ev_timer_stop(ui->app->loop, &ui->rest);
	screen_suspend(ui->screen);
}

static void take_terminal(void *owner)
{
	struct ui *ui = owner;

	screen_reclaim(ui->screen);
	screen_resume(ui->screen);
	ev_io_start(ui->app->loop, &ui->readable);
	ui_all_stale(ui);
	ui->dirty = true;
}

static void write_banner(const struct app *app, const struct node *n, const char *advice,
			 struct buf *out)
{
	const char *label = app_settings(app, n->deployment_id)->label;

	buf_addf(out, "\n%s%s%s (%s). Type quit to return to redoubt, which keeps watching.\n",
		 label ? label : "", label ? ": " : "", node_short_name(app->model, n),
		 role_name(node_role(app->model, n)));
	if (advice[0])
		buf_addf(out, "Advised, and not run yet:\n%s\n", advice);
}

static const char *start(struct ui *ui, const struct node *n, const struct cli_call *call,
			 const char *advice)
{
	struct buf banner = BUF_INIT;
	int terminal = screen_open_for_child();

	if (terminal < 0)
		return strerror(errno);
	write_banner(ui->app, n, advice, &banner);
	const struct client_start s = {n, call, terminal, buf_str(&banner), take_terminal, ui};

	give_terminal(ui);
	const char *error = client_process_start(ui->app, &s) ? NULL : strerror(errno);

	if (error)
		take_terminal(ui);
	close(terminal);
	buf_free(&banner);
	return error;
}

const char *ui_cli_open(struct ui *ui, uint32_t node_id, const char *advice)
{
	const struct node *n = model_node(ui->app->model, node_id);
	struct cli_call call;

	if (ui->past)
		return "this is the past: go back to now first ($)";
	if (!n)
		return "select a server first";
	const char *refusal = client_access(ui->app, n, &call);

	if (refusal)
		return refusal;
	return ui->headless ? "it needs a terminal" : start(ui, n, &call, advice);
}

/* Prefers one that responds. */
static uint32_t any_sentinel(const struct model *m, uint32_t deployment_id)
{
	const struct node *found = NULL;

	FOR_EACH_NODE(n, m, deployment_id)
		if (n->is_sentinel && (!found || (node_answers(n) && !node_answers(found))))
			found = n;
	return found ? found->id : 0;
}

/* The row of a group stands for its master. */
static uint32_t selected_server(struct ui *ui)
{
	const struct view *v = ui_focused_view(ui);
	const struct action_context on = ui_selection_context(ui);
	const struct group *g = model_group(ui->app->model, on.group_id);

	if (v->ops == &topology_view && v->list.selected_id == ID_SENTINELS)
		return any_sentinel(ui->app->model, on.deployment_id);
	return on.node_id == 0 && g ? g->master_id : on.node_id;
}

void ui_cli_open_selected(struct ui *ui, enum command cmd)
{
	const char *refusal = ui_cli_open(ui, selected_server(ui), "");

	(void)cmd;
	if (refusal)
		app_notice(ui->app, HEALTH_UNKNOWN, "cli: %s", refusal);
}

void ui_cli_close(struct ui *ui)
{
	if (!ui->app->client)
		return;
	client_process_stop(ui->app);
	screen_reclaim(ui->screen);
}
