/* Controls the give-back dialog. give_back.c does the work, and
 * give_back_dialog.c writes the text. Closing the dialog does not stop a give-back. */
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/write_list.h"
#include "features/lost_writes/write_store.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

#define COMMAND_NOTICE_MS 60000 /* time to copy a shell command */

/* --- opening --------------------------------------------------------------------------------- */

static bool match_any(const struct write_set *s, const void *what)
{
	(void)s;
	(void)what;
	return true;
}

/* Finds a write set by name. Without a name, returns the selected group's set, or else the
 * first. */
static const struct write_set *find_set(struct ui *ui, const char *name)
{
	const struct write_store *store = keeper_store(ui->app);
	const struct write_set *s = write_store_of_group(store, ui_action_context(ui).group_id);

	if (name[0] && !(s && strcmp(s->name, name) == 0))
		return write_list_find(ui->app, name, "");
	if (s)
		return s;
	s = write_store_find(store, match_any, NULL);
	return s ? write_store_of_group(store, s->divergence.group_id) : NULL;
}

/* True if s is not of the selected group, and another group has a set too. */
static bool is_one_of_several(struct ui *ui, const struct write_set *s)
{
	const struct write_store *store = keeper_store(ui->app);

	if (s->divergence.group_id == ui_action_context(ui).group_id)
		return false;
	for (size_t i = 0; i < write_store_count(store); i++) {
		const struct write_set *other = write_store_at(store, i);

		if (other->divergence.group_id != s->divergence.group_id &&
		    (write_set_is_undecided(other) || write_set_is_kept_by_peer(other)))
			return true;
	}
	return false;
}

static void show_service_command(struct app *app, const struct write_set *s)
{
	app_notice(app, HEALTH_WARNING, "for the service, run: %s", s->service_command);
	app->notice_until_ms = clock_mono_ms() + COMMAND_NOTICE_MS;
}

bool ui_give_back_open(struct ui *ui, const char *name, struct buf *err)
{
	const struct write_set *s = find_set(ui, name);
	char why[SENTENCE_BYTES];

	if (ui_refuses_past(ui))
		return true;
	if (!s) {
		buf_addf(err, "no writes%s%s are kept", name[0] ? " of " : "", name);
		return false;
	}
	if (!name[0] && is_one_of_several(ui, s)) {
		ui_offer_arguments(ui, "give-back");
		return true;
	}
	if (name[0] && s->divergence.deployment_id != ui->deployment_id &&
	    write_list_is_ambiguous(ui->app, s, name, "")) {
		buf_addf(err, "%s could be in more than one deployment: select it first", name);
		return false;
	}
	ui_dialog_close(ui);
	if (s->service_command[0]) {
		show_service_command(ui->app, s);
		return true;
	}
	if (!give_back_open(ui->app, s, why, sizeof(why))) {
		buf_addstr(err, why);
		return false;
	}
	give_back_fill_dialog(ui->app, &ui_dialog_open(ui, &give_back_dialog)->shown);
	return true;
}

void ui_give_back_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const struct write_store *store = keeper_store(ui->app);

	for (size_t i = 0; i < write_store_count(store); i++) {
		const struct write_set *s = write_store_at(store, i);

		if (write_set_is_undecided(s) || write_set_is_kept_by_peer(s))
			line_candidates_add(out, s->name, typed, strlen(typed));
	}
}

bool ui_give_back_entry(const struct ui *ui, uint32_t group_id, struct menu_entry *out)
{
	const struct write_set *s = write_store_of_group(keeper_store(ui->app), group_id);
	char old[ENDPOINT_TEXT_BYTES];

	if (!s || (s->buffer && s->facts.writes == 0) || s->facts.state == LOST_WRITES_ELSEWHERE)
		return false;
	endpoint_format(&s->old_master, old);
	if (s->facts.writes > 0) {
		int64_t count =
		    s->facts.state == LOST_WRITES_RESTORED ? s->facts.left : s->facts.writes;

		*out = (struct menu_entry){
		    .name = GIVE_BACK_ENTRY,
		    .label = "Give writes back",
		    .help = "replay the old master's lost writes on the new master, or save them"};
		text_format(out->command, sizeof(out->command), "%lld writes of %s",
			    (long long)count, old);
	} else {
		*out = (struct menu_entry){
		    .name = GIVE_BACK_ENTRY,
		    .label = "Dismiss lost writes",
		    .help =
			"the writes cannot be recovered; remove the warning from the status line"};
		text_format(out->command, sizeof(out->command), "writes of %s", old);
	}
	return true;
}

/* --- the open dialog ------------------------------------------------------------------------- */

/* A give-back that --give-back started is freed when that command ends. Closes the dialog in that
 * case, and returns true. */
static bool close_if_ended(struct ui *ui)
{
	if (give_back_current(ui->app))
		return false;
	ui_dialog_close(ui);
	return true;
}

static void fill(struct ui *ui, struct view_context *c)
{
	struct sheet *s = &ui->dialog.shown;

	if (close_if_ended(ui))
		return;
	give_back_fill_dialog(ui->app, s);
	give_back_add_keys(give_back_current(ui->app), s);
	sheet_shorten_confirmation(s, c->model, c->deployment_id);
}

static void confirm(struct ui *ui, const char *typed)
{
	struct sheet *s = &ui->dialog.shown;

	if (!sheet_accepts(s, typed)) {
		dialog_reject(&ui->dialog, "Not sent: the name does not match");
	} else if (!give_back_start(ui->app)) {
		text_format(s->outcome, sizeof(s->outcome), "Not sent: %s",
			    buf_str(&give_back_current(ui->app)->outcome));
	} else { /* the result lists the skipped keys first */
		s->scroll = 0;
		give_back_current(ui->app)->page = 0;
	}
}

static void choose_next_mode(struct ui *ui)
{
	const struct give_back *g = give_back_current(ui->app);

	give_back_choose(ui->app, (enum give_mode)((g->mode + 1) % GIVE_MODES));
	prompt_clear(&ui->dialog.typed); /* the confirmation was for another mode */
}

static bool turn_page(struct ui *ui, uint32_t key)
{
	if (close_if_ended(ui))
		return true;
	if ((key != KEYC_LEFT && key != KEYC_RIGHT) || ui->dialog.typed.len > 0)
		return false;
	give_back_turn_page(ui->app, key == KEYC_RIGHT ? 1 : -1);
	return true;
}

static bool handle_key(struct ui *ui, uint32_t key)
{
	bool asks = ui->dialog.shown.state == SHEET_CONFIRM;

	if (asks && key == KEYC_TAB)
		choose_next_mode(ui);
	else if (asks)
		return false;
	else if (key == 's')
		give_back_stop(ui->app);
	else if (key == 'c' && give_back_current(ui->app)->stage == GIVE_STOPPED)
		give_back_start(ui->app);
	else if (key == KEYC_ENTER || key == 'q')
		ui_dialog_close(ui);
	else
		return false;
	return true;
}

static void close_dialog(struct ui *ui)
{
	give_back_close(ui->app);
}

const struct dialog_kind give_back_dialog = {
    .fill = fill,
    .page_key = turn_page,
    .key = handle_key,
    .confirm = confirm,
    .close = close_dialog,
    .pasted = "Not sent: " DIALOG_PASTED_NAME,
};
