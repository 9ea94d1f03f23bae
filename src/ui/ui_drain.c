/* Controls the drain dialog. src/app/maintenance/drain.c runs the drain, and drain_dialog.c writes
 * the text. Closing the dialog does not stop the drain. */
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "app/maintenance/drain.h"
#include "app/net/ambiguity.h"
#include "model/short_names.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

/* --- opening and leaving ---------------------------------------------------------------------- */

static void open_dialog(struct ui *ui)
{
	ui_leave_sheet(ui);
	prompt_clear(&ui->typed);
	ui->drain = mem_alloc(sizeof(*ui->drain));
	ui->drain->opened_ms = clock_mono_ms();
	drain_fill_dialog(ui->app, ui->drain);
}

void ui_drain_close(struct ui *ui)
{
	free(ui->drain);
	ui->drain = NULL;
	ui_all_stale(ui);
}

/* True if the last drain should be shown again: it has started and no host is given, or it is for
 * this host and is still running or has left no master there. */
static bool reuses_last_drain(const struct app *app, const char *host)
{
	const struct drain *d = app->drain;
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
	const struct drain *last = ui->app->drain;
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

void ui_drain_draw(struct ui *ui, const struct view_context *c, const struct pane *whole)
{
	drain_fill_dialog(ui->app, ui->drain);
	sheet_shorten_confirmation(ui->drain, c->model, c->deployment_id);
	ui->drain->scroll_max = sheet_draw(whole, c, ui->drain, &ui->typed);
	ui->typed.unseen = false;
}

/* --- keys ------------------------------------------------------------------------------------- */

static void confirm(struct ui *ui)
{
	struct sheet *s = ui->drain;
	if (ui->typed.unseen && !ui->headless)
		text_format(
		    s->outcome, sizeof(s->outcome),
		    "Not sent: Enter arrived together with the name (pasted?); press Enter again");
	else if (!sheet_accepts(s, ui->typed.text)) {
		text_format(s->outcome, sizeof(s->outcome), "Not sent: the name does not match");
		prompt_clear(&ui->typed);
	} else {
		s->scroll = 0;
		drain_start(ui->app);
	}
}

static void handle_key(struct ui *ui, uint32_t key)
{
	struct buf err = BUF_INIT;
	const struct drain *d = ui->app->drain;
	if (key == 's')
		drain_stop(ui->app);
	else if (key == 'h' && ui->drain->keys && d->state != DRAIN_MOVING)
		ui_drain_home(ui, d->host, &err);
	else if (key == KEYC_ENTER || key == 'q')
		ui_drain_close(ui);
	if (err.len > 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

void ui_drain_key(struct ui *ui, uint32_t key)
{
	struct sheet *s = ui->drain;
	if (key == KEYC_ESC)
		ui_drain_close(ui);
	else if (ui_sheet_scroll(s, key) || ui_sheet_is_deaf(ui, s))
		return;
	else if (s->state != SHEET_CONFIRM)
		handle_key(ui, key);
	else if (key == KEYC_ENTER)
		confirm(ui);
	else if (key == (KEYC_CTRL | 'f'))
		ui->app->drain->declines_rewrite = !ui->app->drain->declines_rewrite;
	else
		prompt_key(&ui->typed, key);
}
