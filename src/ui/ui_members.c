#include "ui/ui_members.h"

#include <string.h>

#include "actions/membership/accept_replicas.h"
#include "actions/membership/newcomer.h"
#include "analysis/replication/redundancy.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "ui/ui_menu.h"
#include "ui/ui_private.h"
#include "ui/ui_step.h"

#define NEVER_PROMOTED "never-promoted"

/* True if the action, which takes no address, can be done at some member. */
static bool fits_any_member(struct ui *ui, const struct action_kind *kind)
{
	const struct model *m = ui->app->model;

	FOR_EACH_NODE(n, m, ui->deployment_id) {
		const struct action_context on = {
		    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};
		struct menu_entry entry;

		if (!action_applies(kind, &on, m, app_now_ms(ui->app)))
			continue;
		action_preview(kind, &on, m, NULL, app_now_ms(ui->app), &entry);
		if (entry.blocked[0] == '\0' || kind == &action_meet)
			return true;
	}
	return false;
}

/* A member's name stands for its address. */
static bool read_address(struct ui *ui, const char *typed, struct endpoint *out, struct buf *err)
{
	const struct node *n =
	    node_by_name_or_address(ui->app->model, ui->deployment_id, typed, DEFAULT_PORT);
	const char *error = n ? NULL : newcomer_parse_address(typed, out);

	if (n)
		*out = *node_dial(n);
	if (error)
		buf_addstr(err, error);
	return !error;
}

/* A selection that the operator has made outranks the cluster's need. */
static void choose_master(struct ui *ui, struct action_context *on)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct group *needy = d ? newcomer_neediest_shard(m, d, &on->newcomer.addr) : NULL;
	const struct node *newcomer = model_find_node(m, on->deployment_id, &on->newcomer.addr);
	struct selection s;
	bool is_selected = ui_is_detail_screen(ui->current) || ui_selection_get(ui, &s);
	bool is_own_group = node_is_master_of(m, newcomer, model_group(m, on->group_id));

	if (newcomer && node_says_replica(newcomer))
		on->group_id = newcomer->group_id;
	else if (needy && (!is_selected || is_own_group || on->group_id == 0))
		on->group_id = needy->id;
	on->node_id = 0;
}

bool ui_add_replica(struct ui *ui, const char *argument, struct buf *err)
{
	struct action_context on = ui_selection_context(ui);
	size_t len = strcspn(argument, " ");
	const char *option = argument + len + strspn(argument + len, " ");
	char address[PROMPT_BYTES];

	on.newcomer.is_never_promoted = strcmp(option, NEVER_PROMOTED) == 0;
	if (option[0] != '\0' && !on.newcomer.is_never_promoted) {
		buf_addstr(err, "takes the new server's HOST:PORT, and optionally " NEVER_PROMOTED
				"; the dialog chooses the master");
		return false;
	}
	text_format(address, sizeof(address), "%.*s", (int)len, argument);
	if (len > 0 && !read_address(ui, address, &on.newcomer.addr, err))
		return false;
	const struct node *member =
	    model_find_node(ui->app->model, on.deployment_id, &on.newcomer.addr);

	if (member && !on.newcomer.is_never_promoted && ui_open_attachment(ui, member->id))
		return true;
	choose_master(ui, &on);
	ui_open_dialog(ui, &action_add_replica, &on, false);
	return true;
}

void ui_replicate_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *blank = strrchr(typed, ' ');

	(void)ui;
	if (!blank)
		return;
	out->start += (size_t)(blank + 1 - typed);
	line_candidates_add(out, NEVER_PROMOTED, blank + 1, strlen(blank + 1));
}

bool ui_add_node(struct ui *ui, const char *argument, struct buf *err)
{
	struct action_context on = ui_action_context(ui);
	const struct model *m = ui->app->model;

	if (argument[0] != '\0' && !read_address(ui, argument, &on.newcomer.addr, err))
		return false;
	const struct node *n = model_find_node(m, on.deployment_id, &on.newcomer.addr);
	const struct action_context lost = {.deployment_id = on.deployment_id,
					    .group_id = n ? n->group_id : 0,
					    .node_id = n ? n->id : 0};

	if (n && action_applies(&action_meet, &lost, m, app_now_ms(ui->app)))
		ui_open_dialog(ui, &action_meet, &lost, false);
	else
		ui_open_dialog(ui, &action_add_node, &on, false);
	return true;
}

bool ui_replicate(struct ui *ui, const char *argument, struct buf *err)
{
	if (argument[0] == '\0' && fits_any_member(ui, &action_replicate))
		return ui_action_run(ui, action_replicate.name);
	if (argument[0] == '\0' && ui_open_attachment(ui, 0))
		return true;
	return ui_add_replica(ui, argument, err);
}

bool ui_meet(struct ui *ui, const char *argument, struct buf *err)
{
	if (argument[0] == '\0' && fits_any_member(ui, &action_meet))
		return ui_action_run(ui, action_meet.name);
	return ui_add_node(ui, argument, err);
}

static bool lacks_replicas(const struct model *m, const struct group *g)
{
	return g && redundancy_wanted(g) > redundancy_healthy(m, g);
}

/* Without a name, the dialog opens on a group that has something to accept. */
static const struct group *group_to_accept(struct ui *ui, const struct action_context *on,
					   const char *name)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct node *n = node_by_name_or_address(m, on->deployment_id, name, DEFAULT_PORT);
	const struct group *selected = model_group(m, on->group_id);

	if (name[0] == '\0' && lacks_replicas(m, selected))
		return selected;
	for (size_t i = 0; d && i < d->group_count; i++)
		if (name[0] != '\0' ? strcmp(d->groups[i]->name, name) == 0
				    : lacks_replicas(m, d->groups[i]))
			return d->groups[i];
	return name[0] == '\0' ? selected : model_group(m, n ? n->group_id : 0);
}

bool ui_accept_replicas(struct ui *ui, const char *argument, struct buf *err)
{
	struct action_context on = ui_action_context(ui);
	const struct group *g = group_to_accept(ui, &on, argument);

	if (!g) {
		buf_addstr(err, "needs the name or address of a master");
		return false;
	}
	on.group_id = g->id;
	on.node_id = 0;
	ui_open_dialog(ui, &action_accept_replicas, &on, false);
	return true;
}
