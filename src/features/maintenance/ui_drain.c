/* Controls the drain dialog. drain.c runs the drain, and drain_dialog.c writes the text.
 * Closing the dialog does not stop the drain. */
#include <string.h>

#include "features/maintenance/maintenance_private.h"
#include "model/inventory/node_labels.h"
#include "features/maintenance/drain.h"
#include "app/net/ambiguity.h"
#include "model/short_names.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

/* --- opening ---------------------------------------------------------------------------------- */

static void open_dialog(struct ui *ui)
{
	drain_fill_dialog(ui->app, &ui_dialog_open(ui, &drain_dialog)->shown);
}

/* True if the last drain should be shown again: it has started and no host is given, or it is for
 * this host and is still running or has left no master there. */
static bool reuses_last_drain(const struct app *app, const char *host)
{
	const struct drain *d = drain_of(app);
	struct host h;
	if (!d || host[0] == '\0' || d->state == DRAIN_PLANNED)
		return d && d->state != DRAIN_PLANNED;
	bool same = host_by_name(app->model, host, &h) && host_has_name(&h, d->host);
	host_free(&h);
	return same &&
	       (d->state == DRAIN_MOVING || (!d->is_return && d->verdict.counts.masters == 0));
}

/* Short names are unique only within a deployment, so they refer to the one that is shown. */
static const char *full_host(const struct ui *ui, const char *typed)
{
	const struct model *m = ui->app->model;
	char text[ENDPOINT_TEXT_BYTES];
	const char *as_address = host_name_to_address(m, ui->deployment_id, typed, text);
	const struct node *n = node_by_name_or_address(m, ui->deployment_id, typed, 0);

	if (n && as_address != typed)
		return node_host(n);
	for (size_t cursor = 0; (n = model_next_node(m, &cursor));)
		if (strcmp(as_address, node_host(n)) == 0)
			return node_host(n);
	for (size_t cursor = 0; typed[0] && (n = model_next_member(m, ui->deployment_id, &cursor));)
		if (strcmp(typed, node_short_host(m, n)) == 0 ||
		    strcmp(typed, node_short_name(m, n)) == 0)
			return node_host(n);
	return typed;
}

bool ui_drain_open(struct ui *ui, const char *host, struct buf *err)
{
	const struct node *n = model_node(ui->app->model, ui_action_context(ui).node_id);
	char why[SENTENCE_BYTES];
	host = full_host(ui, host);
	if (!reuses_last_drain(ui->app, host)) {
		if (host[0] == '\0' && !n) {
			ui_offer_arguments(ui, "drain");
			return true;
		}
		host = host[0] ? host : node_host(n);
		if (name_is_ambiguous(ui->app->network, ui->app->model, host, why) ||
		    !drain_open(ui->app, host, why, sizeof(why))) {
			buf_addstr(err, why);
			return false;
		}
	}
	open_dialog(ui);
	return true;
}

bool ui_drain_home(struct ui *ui, const char *host, struct buf *err)
{
	char why[SENTENCE_BYTES];
	const struct drain *last = drain_of(ui->app);
	if (!drain_open_return(ui->app, host[0] || !last ? full_host(ui, host) : last->host, why,
			       sizeof(why))) {
		buf_addstr(err, why);
		return false;
	}
	open_dialog(ui);
	return true;
}

void ui_drain_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	FOR_EACH_MODEL_NODE(n, ui->app->model)
		line_candidates_add(out,
				    n->deployment_id == ui->deployment_id
					? node_short_host(ui->app->model, n)
					: node_host(n),
				    typed, strlen(typed));
}

/* --- the open dialog -------------------------------------------------------------------------- */

static void fill(struct ui *ui, struct view_context *c)
{
	drain_fill_dialog(ui->app, &ui->dialog.shown);
	sheet_shorten_confirmation(&ui->dialog.shown, c->model, c->deployment_id);
}

static void confirm(struct ui *ui, const char *typed)
{
	if (ui->dialog.shown.needs_files_choice) {
		dialog_reject(&ui->dialog, "Not sent: " FILES_CHOICE_IS_MISSING);
		return;
	}
	if (!sheet_accepts(&ui->dialog.shown, typed)) {
		dialog_reject(&ui->dialog, "Not sent: the name does not match");
		return;
	}
	ui->dialog.shown.scroll = 0;
	drain_start(ui->app);
}

static void open_return(struct ui *ui)
{
	struct buf err = BUF_INIT;

	if (!ui_drain_home(ui, drain_of(ui->app)->host, &err))
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

/* The next key may come before the next frame. */
static void toggle_rewrite(struct ui *ui)
{
	struct sheet *s = &ui->dialog.shown;

	if (!s->files_key)
		return;
	drain_of(ui->app)->files_choice = s->files_choice;
	s->outcome[0] = '\0';
	drain_fill_dialog(ui->app, s);
}

static bool handle_key(struct ui *ui, uint32_t key)
{
	const struct sheet *s = &ui->dialog.shown;
	struct drain *d = drain_of(ui->app);

	if (s->state == SHEET_CONFIRM && key != (KEYC_CTRL | 'f'))
		return false;
	if (s->state == SHEET_CONFIRM)
		toggle_rewrite(ui);
	else if (key == 's')
		drain_stop(ui->app);
	else if (key == 'h' && s->keys && d->state != DRAIN_MOVING)
		open_return(ui);
	else if (key == KEYC_ENTER || key == 'q')
		ui_dialog_close(ui);
	else
		return false;
	return true;
}

const struct dialog_kind drain_dialog = {
    .fill = fill,
    .key = handle_key,
    .confirm = confirm,
    .pasted = "Not sent: " DIALOG_PASTED_NAME,
};
