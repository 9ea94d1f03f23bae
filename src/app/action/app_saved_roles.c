/* Tells the model which roles an action changes, and which it saves (replication/saved_role.h). */
#include <string.h>

#include "actions/membership/newcomer.h"
#include "app/action/app_actions_private.h"
#include "app/app.h"

static void observe(struct app *app, uint32_t node_id, enum saved_role_news news)
{
	app_observe_local(app, ASK_SAVED_ROLE, node_id,
			  (union local_facts){.saved_role = {.news = news, .master = ""}});
}

void app_action_note_roles(struct app *app, const struct action *a)
{
	const struct group *g;

	/* An observation may move the group. */
	for (size_t i = 0; (g = model_group(app->model, a->on.group_id)) && i < g->member_count;
	     i++) {
		const struct node *n = model_node(app->model, g->member_ids[i]);

		if (n && action_tracks_role(a, app->model, n))
			observe(app, n->id, SAVED_ROLE_WILL_CHANGE);
	}
}

void app_action_note_newcomer(struct app *app, const struct action *a)
{
	const struct node *n = newcomer_server(a);

	if (action_tracks_role(a, app->model, n) && !newcomer_is_saved(a))
		memcpy(app->unsaved_newcomer, n->info.run_id, ID_BYTES);
}

/* Finds an attached server by its run id, because its master may list it under another address. */
void app_action_find_newcomer(struct app *app)
{
	const struct node *n;

	for (size_t at = 0; app->unsaved_newcomer[0] && (n = model_next_node(app->model, &at));)
		if (n->info_at_ms != 0 && strcmp(n->run_id, app->unsaved_newcomer) == 0) {
			app->unsaved_newcomer[0] = '\0';
			observe(app, n->id, SAVED_ROLE_WAS_MASTER);
		}
}

void app_action_note_rewrite(struct app *app, uint32_t node_id)
{
	const struct node *n = model_node(app->model, node_id);

	if (n && n->copy.saved_role.is_noted)
		observe(app, node_id, SAVED_ROLE_IS_CURRENT);
}

void app_action_await_rewrite(struct app_action *slot, const struct action_command *c, uint32_t tag)
{
	if (c->argc == 2 && strcmp(c->argv[1], "REWRITE") == 0 &&
	    slot->rewrite_count < APP_REWRITES_MAX)
		slot->rewrites[slot->rewrite_count++] = (struct sent_rewrite){tag, c->node_id};
}

void app_action_note_success(struct app *app, const struct app_action *slot, uint32_t tag)
{
	for (size_t i = 0; i < slot->rewrite_count; i++)
		if (slot->rewrites[i].tag == tag)
			app_action_note_rewrite(app, slot->rewrites[i].node_id);
}
