/* Tracks and ends the write pause of a last backup, which outlasts its action. */
#include "app/action/app_actions_private.h"
#include "app/app.h"
#include "base/clock.h"

void app_action_note_pause(struct app *app, const struct node *n, bool is_paused)
{
	app_observe_local(app, ASK_BACKUP_PAUSE, n->id,
			  (union local_facts){.is_paused = is_paused});
}

static bool end_pause(struct app *app, const struct node *n)
{
	const char *argv[] = {"CLIENT", "UNPAUSE"};
	if (app_refusal(app, n->deployment_id) != NULL ||
	    !watch_send(app->watch, n->id, 2, argv, 0, app_action_on_reply, app))
		return false;
	app_action_note_pause(app, n, false);
	return true;
}

/* The pause of a backup ends if the save fails. Otherwise the model keeps it, also for the next session. */
void app_action_follow_pause(struct app *app, struct action *a)
{
	const struct node *n = model_node(app->model, a->target_ids[0]);
	if (a->has_paused && action_is_over(a))
		a->has_paused = n != NULL && a->stage != ACTION_VERIFIED &&
				n->copy.paused_ms != 0 && node_presence(n) != PRESENCE_REFUSED &&
				!end_pause(app, n);
}

/* True if n is the master, and its rival has become its replica during the pause. */
static bool was_chosen(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	FOR_EACH_MEMBER(other, m, g)
		if (other->upstream_id == n->id &&
		    node_said_since(other, other->role_ms) > n->copy.paused_ms)
			return node_is_master_of(m, n, g);
	return false;
}

void app_actions_end_pause(struct app *app, const struct node *n)
{
	if (n != NULL && n->copy.paused_ms != 0 &&
	    (node_says_replica(n) || was_chosen(app->model, n)) && app->options->mode == RUN_SCREEN)
		end_pause(app, n);
}

const struct node *app_actions_paused_node(const struct app *app)
{
	FOR_EACH_MODEL_NODE(n, app->model)
		if (app->replay == NULL && n->copy.paused_ms != 0 &&
		    clock_mono_ms() - n->copy.paused_ms < BACKUP_PAUSE_MS &&
		    node_presence(n) != PRESENCE_REFUSED &&
		    app_refusal(app, n->deployment_id) == NULL)
			return n;
	return NULL;
}
