#include "ui/ui_offer.h"

#include <stdlib.h>
#include <string.h>

#include "actions/action/fitting.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/short_names.h"
#include "ui/ui_menu.h"
#include "ui/ui_private.h"
#include "ui/ui_remedies.h"

#define PLACE_BYTES WITH_ADDRESSES(1, MASTER_NAME_BYTES)

struct offer {
	const struct action_kind *kind; /* NULL: it is for the commands */
	char value[PROMPT_BYTES];
	struct remedy_choice commands[REMEDIES_SHOWN_MAX];
	size_t command_count;
	char why[SENTENCE_BYTES];
	struct action_fits fits;
	size_t fit_cap; /* while the fits of commands are added */
	/* The menu's entries. */
	size_t indexes[MENU_ENTRIES_MAX];
	char labels[MENU_ENTRIES_MAX][PLACE_BYTES];
};

/* --- actions ---------------------------------------------------------------------------------- */

/* The dialog says what is wrong with the value, and asks again. */
static void open_dialog(struct ui *ui, const struct action_kind *kind,
			const struct action_context *on, const char *value, bool at_once)
{
	ui_open_dialog(ui, kind, on, at_once);
	if (value[0] != '\0' && ui->dialog.action &&
	    action_set_value(ui->dialog.action, ui->app->model, value, app_now_ms(ui->app)))
		app_action_ask(ui->app, ui->dialog.action);
}

/* The dialog must not send the operator to look for another selection. */
static void explain_no_fit(struct action *a, const struct action_fits *fits)
{
	char *outcome = a->sheet.outcome;

	/* An aimed action lacks a client or a key, and says where to select one. */
	if (a->sheet.state != SHEET_BLOCKED || (a->kind->is_aimed && a->on.group_id != 0))
		return;
	if (a->on.node_id != 0)
		text_append(outcome, SENTENCE_BYTES, "; it fits no other server either");
	else if (fits->shared_obstacle[0] != '\0')
		text_format(outcome, SENTENCE_BYTES, "it fits no server (%s)",
			    fits->shared_obstacle);
	else if (a->on.group_id == 0)
		text_format(outcome, SENTENCE_BYTES, "it fits no server of this deployment");
}

void ui_offer(struct ui *ui, const struct action_kind *kind, const struct action_context *on,
	      const char *value)
{
	struct offer *offer = mem_alloc(sizeof(*offer));

	offer->kind = kind;
	text_format(offer->value, sizeof(offer->value), "%s", value);
	if (!ui->past && !ui->replay)
		action_fits_find(kind, on, ui->app->model, app_now_ms(ui->app), &offer->fits);
	if (offer->fits.count > 0) {
		ui_menu_open_offer(ui, offer);
		return;
	}
	open_dialog(ui, kind, on, value, false);
	if (ui->dialog.action && offer->fits.has_tried_servers)
		explain_no_fit(ui->dialog.action, &offer->fits);
	offer_free(offer);
}

void ui_open_or_offer(struct ui *ui, const struct action_kind *kind,
		      const struct action_context *on, const char *value)
{
	if (action_fits(kind, on, ui->app->model, app_now_ms(ui->app)))
		open_dialog(ui, kind, on, value, true);
	else
		ui_offer(ui, kind, on, value);
}

/* --- commands to copy ------------------------------------------------------------------------- */

static bool is_for_whole_cluster(const struct remedy *r)
{
	return r->at == AT_CLUSTER || r->at == AT_ALL_NODES || r->at == AT_MIGRATION ||
	       r->at == AT_HALF_OPEN;
}

/* Points the commands at the selection. False: none applies, or one would have to pick a group. */
static bool aim_commands(const struct model *m, struct offer *offer,
			 const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	bool lacks_group = on->group_id == 0 && d && d->group_count > 1, fits = false;
	struct remedy_servers servers;

	for (struct remedy_choice *c = offer->commands; c < offer->commands + offer->command_count;
	     c++) {
		c->about = (struct problem){.deployment_id = on->deployment_id,
					    .group_id = on->group_id,
					    .node_id = on->node_id};
		c->scope = on->node_id != 0 ? REMEDY_SCOPE_SERVER : REMEDY_SCOPE_PLACE;
		if (!remedy_servers_of(m, c, &servers))
			continue;
		if (lacks_group && !is_for_whole_cluster(remedy_row(c->id)))
			return false;
		fits = true;
	}
	return fits;
}

static bool has_scope(const struct offer *offer)
{
	for (size_t i = 0; i < offer->command_count; i++)
		if (remedy_has_scope(remedy_row(offer->commands[i].id)))
			return true;
	return false;
}

static void add_if_it_fits(const struct model *m, struct offer *offer, struct action_context on)
{
	if (aim_commands(m, offer, &on))
		*MEM_APPEND(offer->fits.items, offer->fits.count, offer->fit_cap) = on;
}

static void add_group_fits(const struct model *m, struct offer *offer, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		add_if_it_fits(
		    m, offer,
		    (struct action_context){.deployment_id = d->id, .group_id = d->groups[i]->id});
}

/* A Sentinel is listed for each master that it watches. */
static void add_server_fits(const struct model *m, struct offer *offer, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id) {
		struct action_context on = {
		    .deployment_id = d->id, .group_id = n->group_id, .node_id = n->id};
		bool is_per_group = n->is_sentinel && d->group_count > 1 && has_scope(offer);

		if (!is_per_group)
			add_if_it_fits(m, offer, on);
		for (size_t i = 0; is_per_group && i < d->group_count; i++) {
			on.group_id = d->groups[i]->id;
			add_if_it_fits(m, offer, on);
		}
	}
}

/* A change lists the narrowest choices first. Other commands list servers only if no group fits. */
static void find_command_fits(const struct model *m, struct offer *offer,
			      const struct deployment *d)
{
	if (has_scope(offer))
		add_server_fits(m, offer, d);
	add_group_fits(m, offer, d);
	if (offer->fits.count == 0)
		add_server_fits(m, offer, d);
}

/*
 * A group is selected if the topology highlights its row. A filter or another screen can also put a
 * cursor there, and with one master the context always has the group; that selects nothing.
 */
static bool is_chosen(struct ui *ui, const struct action_context *on)
{
	const struct view *v = ui_focused_view(ui);
	struct selection s;

	if (v->ops == &topology_view && v->filter[0] == '\0')
		return ui_selected(ui).group_id != 0 || on->node_id != 0;
	if (!ui_is_selected_by_hand(ui))
		return false;
	if (on->node_id != 0)
		return true;
	return ui_selection_get(ui, &s) && s.node_id == 0 && s.group_id == on->group_id;
}

static bool show_commands(struct ui *ui, struct offer *offer, const struct action_context *on)
{
	return aim_commands(ui->app->model, offer, on) &&
	       ui_remedies_open(ui, "", offer->why, offer->commands, offer->command_count);
}

bool ui_show_or_offer(struct ui *ui, const char *why, const struct remedy_choice *choices,
		      size_t count)
{
	if (ui_refuses_past(ui))
		return true;

	const struct action_context on = ui_action_context(ui);
	const struct deployment *d = model_deployment(ui->app->model, on.deployment_id);
	struct offer *offer = mem_alloc(sizeof(*offer));

	offer->command_count = count < REMEDIES_SHOWN_MAX ? count : REMEDIES_SHOWN_MAX;
	memcpy(offer->commands, choices, offer->command_count * sizeof(*choices));
	text_format(offer->why, sizeof(offer->why), "%s", why);
	bool is_shown = (!has_scope(offer) || is_chosen(ui, &on)) && show_commands(ui, offer, &on);

	if (!is_shown && d)
		find_command_fits(ui->app->model, offer, d);
	if (offer->fits.count == 0) {
		offer_free(offer);
		return is_shown;
	}
	ui_menu_open_offer(ui, offer);
	return true;
}

/* --- choosing --------------------------------------------------------------------------------- */

void ui_offer_arguments(struct ui *ui, const char *command)
{
	ui_command(ui, CMD_LINE);
	for (; *command != '\0'; command++)
		line_key(&ui->line, (unsigned char)*command);
	line_key(&ui->line, ' ');
}

void offer_accept(struct ui *ui, struct offer *offer, size_t index)
{
	const struct action_context *on = &offer->fits.items[offer->indexes[index]];

	if (offer->kind)
		open_dialog(ui, offer->kind, on, offer->value, false);
	else if (!show_commands(ui, offer, on))
		app_notice(ui->app, HEALTH_UNKNOWN, "the command no longer fits that server");
}

void offer_free(struct offer *offer)
{
	if (offer)
		action_fits_free(&offer->fits);
	free(offer);
}

/* --- the entries ------------------------------------------------------------------------------ */

/* Writes the server's or group's name, and what it is. False: it has left the model. */
static bool describe(const struct model *m, const struct action_context *on,
		     char name[static PLACE_BYTES], char role[static PLACE_BYTES])
{
	const struct node *n = model_node(m, on->node_id);
	const struct group *g = model_group(m, on->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (on->node_id == 0 && g) {
		text_format(name, PLACE_BYTES, "%s", g->name);
		text_format(role, PLACE_BYTES, "master %s and its replicas",
			    master ? node_short_name(m, master) : "(unknown)");
		short_names_apply(&(struct short_names){m, on->deployment_id}, name, PLACE_BYTES);
	} else if (n) {
		text_format(name, PLACE_BYTES, "%s", node_short_name(m, n));
		text_format(role, PLACE_BYTES, "%s", role_name(node_role(m, n)));
		if (g && (n != master || g->view_count > 0))
			text_append(role, PLACE_BYTES, " of %s", g->name);
		short_names_apply(&(struct short_names){m, on->deployment_id}, role, PLACE_BYTES);
	}
	return on->node_id == 0 ? g != NULL : n != NULL;
}

static void add_entry(const struct ui *ui, struct offer *offer, size_t index, const char *role,
		      struct menu *menu)
{
	const struct action_context *on = &offer->fits.items[index];
	struct menu_entry *e = &menu->entries[menu->count];
	struct short_names names = {ui->app->model, on->deployment_id};
	char words[SENTENCE_BYTES];

	if (offer->kind)
		action_preview(offer->kind, on, ui->app->model,
			       app_action_refusal(ui->app, offer->kind, on, words),
			       app_now_ms(ui->app), e);
	else
		*e = (struct menu_entry){.help = remedy_row(offer->commands[0].id)->title};
	e->label = offer->labels[menu->count];
	bool is_for_sentinels = !offer->kind && on->node_id == 0 &&
				remedy_row(offer->commands[0].id)->at == AT_SENTINELS;

	text_format(e->command, sizeof(e->command), "%s",
		    is_for_sentinels ? "all its Sentinels" : role);
	if (on->aim.name[0] != '\0' || on->aim.host[0] != '\0')
		text_append(e->command, sizeof(e->command), ", client %s",
			    on->aim.name[0] != '\0' ? on->aim.name : on->aim.host);
	short_names_apply(&names, e->target, sizeof(e->target));
	short_names_apply(&names, e->blocked, sizeof(e->blocked));
	offer->indexes[menu->count++] = index;
}

static const char *subject_of(const struct offer *offer)
{
	const struct remedy_choice *command = &offer->commands[0];

	if (offer->kind)
		return offer->kind->name;
	return command->name[0] != '\0' ? command->name : remedy_row(command->id)->name;
}

/* A server is found by its address too. */
static bool is_found(const struct model *m, const struct action_context *on, const char *name,
		     const char *role, const char *search)
{
	struct buf text = BUF_INIT;

	buf_addf(&text, "%s\n%s", name, role);
	short_names_add_synonyms(&(struct short_names){m, on->deployment_id}, name, &text);
	bool found = text_contains(buf_str(&text), search);

	buf_free(&text);
	return found;
}

void offer_fill(struct ui *ui, struct offer *offer, const char *search, struct menu *menu)
{
	size_t selected = menu->count > 0 ? offer->indexes[menu->selected] : 0, matches = 0;
	char name[PLACE_BYTES], role[PLACE_BYTES];

	menu->count = menu->selected = 0;
	for (size_t i = 0; i < offer->fits.count; i++) {
		if (!describe(ui->app->model, &offer->fits.items[i], name, role) ||
		    !is_found(ui->app->model, &offer->fits.items[i], name, role, search) ||
		    matches++ >= MENU_ENTRIES_MAX)
			continue;
		if (i == selected)
			menu->selected = menu->count;
		memcpy(offer->labels[menu->count], name, sizeof(name));
		add_entry(ui, offer, i, role, menu);
	}
	text_format(menu->title, sizeof(menu->title), "Choose a server for %s%s",
		    offer->kind ? ":" : "", subject_of(offer));
	if (offer->fits.items[0].setting.name)
		text_append(menu->title, sizeof(menu->title), " %s",
			    offer->fits.items[0].setting.name);
	if (matches > menu->count)
		text_append(menu->title, sizeof(menu->title), "  (%zu of %zu; search for others)",
			    menu->count, matches);
}
