#include "ui/ui_menu.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "features/lost_writes/lost_writes.h"
#include "features/maintenance/maintenance.h"
#include "model/inventory/node_labels.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/demo/demo.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"
#include "ui/ui_set.h"

/* No actions, but sheets of their own. */
#define DRAIN	   "drain"

struct action_menu {
	struct menu menu;
	const struct action_kind *kinds[MENU_ENTRIES_MAX];
	struct action_context on;
	const struct action_kind *advised; /* by line 2, whatever is selected: the first entry; or NULL */
	struct action_context advised_on;
	bool lists_advised; /* the search has not removed that entry */
	bool is_searching;
	struct prompt search;
	struct offer *offer; /* owned; if set, the entries are the servers that one command fits */
	uint16_t demo_port; /* of the selected server; 0: it is not one of the demo's */
};

/* --- entries ----------------------------------------------------------------------------------- */

static void say_title(const struct ui *ui, struct action_menu *am)
{
	const struct group *g = model_group(ui->app->model, am->on.group_id);
	const struct node *n = model_node(ui->app->model, am->on.node_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (n != NULL && g != NULL && strcmp(endpoint_format(&n->addr, addr), g->name) != 0)
		text_format(am->menu.title, sizeof(am->menu.title), "Actions  %s of %s", addr, g->name);
	else if (n != NULL)
		text_format(am->menu.title, sizeof(am->menu.title), "Actions  %s",
			    endpoint_format(&n->addr, addr));
	else
		text_format(am->menu.title, sizeof(am->menu.title), "Actions  %s", g != NULL ? g->name : "");
	node_names_apply(ui->app->model, am->on.deployment_id, am->menu.title, sizeof(am->menu.title));
}

/* No action of its own but several failovers: its sheet plans them. */
static void add_drain(const struct ui *ui, struct action_menu *am, bool selected)
{
	const struct app *app = ui->app;
	const struct node *n = model_node(app->model, am->on.node_id);
	struct menu_entry *e = &am->menu.entries[am->menu.count];
	char words[SENTENCE_BYTES];
	if (am->menu.count == MENU_ENTRIES_MAX || n == NULL || !endpoint_is_set(&n->addr))
		return;
	*e = (struct menu_entry){ .name = DRAIN, .label = "Drain its host",
				  .help = "before a reboot: switch every master on this host over to another host" };
	text_format(e->command, sizeof(e->command), "a switchover of each master on %s", node_host(n));
	const char *refusal = app_action_refusal(app, &action_failover, &am->on, words);
	snprintf(e->blocked, sizeof(e->blocked), "%s", refusal != NULL ? refusal : "");
	am->kinds[am->menu.count] = NULL;
	if (selected)
		am->menu.selected = am->menu.count;
	am->menu.count++;
}

/* What is kept of an old master of that set. */
static void add_give_back(const struct ui *ui, struct action_menu *am, bool selected)
{
	if (am->menu.count == MENU_ENTRIES_MAX ||
	    !ui_give_back_entry(ui, am->on.group_id, &am->menu.entries[am->menu.count]))
		return;
	am->kinds[am->menu.count] = NULL;
	if (selected)
		am->menu.selected = am->menu.count;
	am->menu.count++;
}

static void add_demo(const struct ui *ui, struct action_menu *am, const char *selected)
{
	struct menu *menu = &am->menu;
	for (size_t i = 0;
	     menu->count < MENU_ENTRIES_MAX && demo_menu_entry(ui->app, am->demo_port, i, &menu->entries[menu->count]); i++) {
		if (strcmp(menu->entries[menu->count].name, selected) == 0)
			menu->selected = menu->count;
		am->kinds[menu->count++] = NULL;
	}
}

static void add_action(const struct ui *ui, struct action_menu *am, const struct action_kind *kind,
		       const struct action_context *on)
{
	const struct app *app = ui->app;
	struct menu_entry *e = &am->menu.entries[am->menu.count];
	char words[SENTENCE_BYTES];
	const char *refusal = app_action_refusal(app, kind, on, words);
	action_preview(kind, on, app->model, refusal, app_now_ms(app), e);
	/* In a recording also what changes nothing is impossible. */
	if (refusal != NULL)
		snprintf(e->blocked, sizeof(e->blocked), "%s", refusal);
	am->kinds[am->menu.count++] = kind;
}

/* True if the first entry offers that already. */
static bool is_advised(const struct action_menu *am, const struct action_kind *kind)
{
	return kind == am->advised && (kind == &action_stop_script || (am->on.node_id == am->advised_on.node_id &&
									action_target_is_same(&am->on.aim, &am->advised_on.aim)));
}

static bool entry_matches(const struct action_menu *am, size_t index, struct filter_state *state)
{
	const struct menu_entry *e = &am->menu.entries[index];
	char text[sizeof(e->command) + SENTENCE_BYTES];
	text_format(text, sizeof(text), "%s\n%s\n%s\n%s", e->label, e->name, e->command, e->help);
	return filter_matches(am->search.text, state, text, "");
}

static void keep_matches(struct action_menu *am)
{
	struct menu *menu = &am->menu;
	struct filter_state state = { 0 };
	size_t total = menu->count, selected = menu->selected;
	for (size_t i = 0; i < total; i++)
		entry_matches(am, i, &state);
	filter_choose_mode(&state);
	am->lists_advised = am->advised != NULL && entry_matches(am, 0, &state);
	menu->count = menu->selected = 0;
	for (size_t i = 0; i < total; i++) {
		if (!entry_matches(am, i, &state))
			continue;
		if (i == selected)
			menu->selected = menu->count;
		memmove(&menu->entries[menu->count], &menu->entries[i], sizeof(menu->entries[i]));
		am->kinds[menu->count++] = am->kinds[i];
	}
}

/* Made anew for each frame: what is in the way comes and goes while it is looked at. */
static void fill(struct ui *ui, struct action_menu *am)
{
	if (am->offer != NULL) {
		offer_fill(ui, am->offer, am->search.text, &am->menu);
		return;
	}
	bool on_advised = am->lists_advised && am->menu.selected == 0;
	const struct action_kind *selected =
		am->menu.count > 0 ? am->kinds[am->menu.selected] : NULL;
	const struct app *app = ui->app;
	const char *on_sheet = am->menu.count > 0 && selected == NULL ? am->menu.entries[am->menu.selected].name : "";
	am->menu.count = am->menu.selected = 0;
	if (am->advised != NULL)
		add_action(ui, am, am->advised, &am->advised_on);
	for (size_t i = 0; i < action_kind_count && am->menu.count < MENU_ENTRIES_MAX; i++) {
		const struct action_kind *kind = action_kinds[i];
		if (is_advised(am, kind) || !action_applies(kind, &am->on, app->model, app_now_ms(app)))
			continue;
		if (kind == selected && !on_advised)
			am->menu.selected = am->menu.count;
		add_action(ui, am, kind, &am->on);
	}
	add_drain(ui, am, strcmp(on_sheet, DRAIN) == 0);
	add_give_back(ui, am, strcmp(on_sheet, GIVE_BACK_ENTRY) == 0);
	add_demo(ui, am, on_sheet);
	keep_matches(am);
	say_title(ui, am);
}

static void select_kind(struct action_menu *am, const struct action_kind *kind)
{
	for (size_t i = 0; kind != NULL && i < am->menu.count; i++)
		if (am->kinds[i] == kind)
			am->menu.selected = i;
}

/* Line 2 sends the reader here for the first entry, or for demote, which applies only while a second master takes writes that
 * will be lost. A client or key that was selected by hand is preferred to both. */
static void preselect(struct ui *ui, struct action_menu *am)
{
	const struct list *l = &ui_focused_view(ui)->list;
	if (am->advised == NULL)
		select_kind(am, &action_demote);
	if ((l->chosen && !l->held) || (am->advised == NULL && am->menu.selected == 0))
		select_kind(am, action_for_aim(ui->app->model, &am->on));
}

/* Without a selection of its own within the node, the menu has all that applies to what line 2 is about. */
static void aim_menu(struct ui *ui, struct action_menu *am)
{
	am->on = ui_aim(ui, HEADLINE_ACTIONS);
	am->advised = ui_advised_action(ui, am->on.deployment_id, &am->advised_on);
	if (am->advised == NULL || !action_target_is_empty(&am->on.aim) ||
	    (am->on.node_id != 0 ? am->on.node_id != am->advised_on.node_id : am->on.group_id != am->advised_on.group_id))
		return;
	am->on.aim = am->advised_on.aim;
	am->on.node_id = am->advised_on.node_id;
}

void ui_menu_open(struct ui *ui)
{
	ui_menu_close(ui);
	if (ui_refuses_past(ui))
		return;
	struct action_menu *am = mem_alloc(sizeof(*am));
	const struct action_context selected = ui_action_context(ui);
	demo_tick(ui->app);
	am->demo_port = demo_port_of(ui->app, &selected);
	aim_menu(ui, am);
	fill(ui, am);
	preselect(ui, am);
	if (am->menu.count == 0) {
		app_notice(ui->app, HEALTH_UNKNOWN, "no action applies to this selection");
		free(am);
		return;
	}
	ui->menu = am;
}

void ui_menu_open_offer(struct ui *ui, struct offer *offer)
{
	ui_menu_close(ui);
	ui->menu = mem_alloc(sizeof(*ui->menu));
	ui->menu->offer = offer;
	fill(ui, ui->menu);
}

void ui_menu_close(struct ui *ui)
{
	if (ui->menu != NULL)
		offer_free(ui->menu->offer);
	free(ui->menu);
	ui->menu = NULL;
}

bool ui_menu_is_open(const struct ui *ui)
{
	return ui->menu != NULL;
}

bool ui_menu_is_searching(const struct ui *ui)
{
	return ui->menu != NULL && ui->menu->is_searching;
}

void ui_menu_draw(struct ui *ui, const struct pane *whole)
{
	fill(ui, ui->menu);
	menu_draw(whole, &ui->menu->menu, ui->menu->is_searching ? &ui->menu->search : NULL,
		  ui->app->options->config.keys.keys[CMD_FILTER][0]);
}

void ui_menu_select(struct ui *ui, size_t index)
{
	if (index < ui->menu->menu.count)
		ui->menu->menu.selected = index;
}

static void open_other(struct ui *ui, const char *name, const struct action_context *on)
{
	const struct node *n = model_node(ui->app->model, on->node_id);
	struct buf err = BUF_INIT;
	if (strcmp(name, GIVE_BACK_ENTRY) == 0)
		ui_give_back_open(ui, "", &err);
	else if (n != NULL)
		ui_drain_open(ui, node_host(n), &err);
	if (err.len > 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

/* The sheet is the one place from which something is sent. */
static void open_selected(struct ui *ui)
{
	const struct action_context on =
		ui->menu->lists_advised && ui->menu->menu.selected == 0 ? ui->menu->advised_on : ui->menu->on;
	const struct action_kind *kind =
		ui->menu->menu.count > 0 ? ui->menu->kinds[ui->menu->menu.selected] : NULL;
	const char *name = ui->menu->menu.count > 0 ? ui->menu->menu.entries[ui->menu->menu.selected].name : "";
	uint16_t demo_port = ui->menu->demo_port;
	/* The entry says why; the line for notices may be behind the menu. */
	if (ui->menu->menu.count == 0 || ui->replay != NULL)
		return;
	ui_menu_close(ui);
	if (kind != NULL)
		ui_open_dialog(ui, kind, &on, false);
	else if (!demo_run_entry(ui->app, demo_port, name))
		open_other(ui, name, &on);
}

static void accept_offer(struct ui *ui)
{
	struct offer *offer = ui->menu->offer;
	size_t index = ui->menu->menu.selected;
	if (ui->menu->menu.count == 0)
		return;
	ui->menu->offer = NULL;
	ui_menu_close(ui);
	offer_accept(ui, offer, index);
	offer_free(offer);
}

/* A match in a label is better than one in a command or a description. */
static size_t best_match(const struct action_menu *am)
{
	struct filter_state state = { .by_words = true };
	for (size_t i = 0; i < am->menu.count; i++)
		if (filter_matches(am->search.text, &state, am->menu.entries[i].label, ""))
			return i;
	return 0;
}

/* Returns false if the key does not edit the search. Enter may follow before the next frame. */
static bool search_key(struct ui *ui, struct action_menu *am, uint32_t key)
{
	if (key == KEYC_ESC) {
		am->is_searching = false;
		prompt_clear(&am->search);
		fill(ui, am);
		return true;
	}
	if (!prompt_key(&am->search, key))
		return false;
	fill(ui, am);
	am->menu.selected = best_match(am);
	return true;
}

void ui_menu_key(struct ui *ui, uint32_t key)
{
	struct menu *menu = &ui->menu->menu;
	if (key == KEYC_ENTER) {
		(ui->menu->offer != NULL ? accept_offer : open_selected)(ui);
		return;
	}
	if (ui->menu->is_searching && search_key(ui, ui->menu, key))
		return;
	if (key == KEYC_ESC || key == 'q') {
		ui_menu_close(ui);
		return;
	}
	enum command cmd = keymap_command(&ui->app->options->config.keys, key, ui->replay != NULL);
	int at = (int)menu->selected, last = (int)menu->count - 1;
	if (cmd == CMD_ACTIONS)
		ui_menu_close(ui);
	else if (cmd == CMD_FILTER)
		ui->menu->is_searching = true;
	else if (ui_overlay_command(ui, cmd, MENU_ENTRIES_MAX, last, &at))
		menu->selected = (size_t)at;
}

/* --- typed ------------------------------------------------------------------------------------- */

const struct action_kind *ui_action_at(size_t index)
{
	for (size_t i = 0; i < action_kind_count; i++)
		if (!text_starts_with(action_kinds[i]->name, SENTINEL_SET_PREFIX) && index-- == 0)
			return action_kinds[i];
	return NULL;
}

bool ui_action_run(struct ui *ui, const char *name)
{
	for (size_t i = 0; i < action_kind_count; i++) {
		if (strcmp(action_kinds[i]->name, name) != 0)
			continue;
		ui_open_action(ui, action_kinds[i]);
		return true;
	}
	return false;
}
