/* The command :keep-writes [MASTER] [off]. */
#include <string.h>

#include "analysis/lost_writes/keepable.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/peer_writes.h"
#include "features/lost_writes/write_store.h"
#include "base/text.h"
#include "model/lost_writes/stream_readers.h"
#include "model/inventory/node_labels.h"
#include "ui/ui_private.h"

#define OFF "off"

/* Accepts a group's name, and the name or address of its new or its old master. */
static const struct group *group_named_by(const struct model *m, const struct deployment *d,
					  const char *name)
{
	const struct node *n = node_by_name_or_address(m, d->id, name, DEFAULT_PORT);
	struct divergence p;

	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, name) == 0)
			return d->groups[i];
	if (n && keepable_find(m, 0, n->id, &p))
		return model_group(m, p.group_id);
	return n ? model_group(m, n->group_id) : NULL;
}

/* Without a name, prefers the selected group, but only if it has writes that nobody keeps. */
static uint32_t group_with_writes(const struct model *m, const struct deployment *d,
				  uint32_t selected_id)
{
	struct divergence p;
	uint32_t found_id = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		uint32_t id = d->groups[i]->id;

		if ((found_id == 0 || id == selected_id) && keepable_find(m, id, 0, &p) &&
		    !keepable_reader(model_node(m, p.old_id)))
			found_id = id;
	}
	return found_id != 0 ? found_id : selected_id;
}

static const char *find_reader(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (keepable_reader(n))
			return keepable_reader(n);
	return NULL;
}

static void stop_streams(struct app *app, const struct deployment *d, const struct group *g)
{
	bool had_own = write_store_stop(keeper_store(app), d->id, g ? g->id : 0);
	const char *reader = find_reader(app->model, d);
	char who[READER_TEXT_BYTES];

	if (app->keeper)
		peer_poller_stop_streams(app->keeper->peer_poller, d, g);
	if (had_own)
		app_notice(app, HEALTH_OK,
			   "streams stopped; writes stay kept, and :keep-writes continues");
	else if (reader)
		app_notice(app, HEALTH_UNKNOWN, "%s reads; it stops if it runs as you on this host",
			   reader_describe(reader, who));
	else
		app_notice(app, HEALTH_OK, "no stream is read");
}

/* Removes a last word "off" from the name, and returns whether there was one. */
static bool take_off(char *name)
{
	char *last = strrchr(name, ' ');

	if (strcmp(last ? last + 1 : name, OFF) != 0)
		return false;
	*(last ? last : name) = '\0';
	return true;
}

bool ui_keep_writes(struct ui *ui, const char *argument, struct buf *err)
{
	struct action_context on = ui_action_context(ui);
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, on.deployment_id);
	char name[NAME_BYTES + sizeof(OFF)];

	text_format(name, sizeof(name), "%s", argument);
	bool is_off = take_off(name);
	const struct group *g = d && name[0] ? group_named_by(m, d, name) : NULL;

	if (!d || (name[0] && !g)) {
		buf_addstr(err, "needs the name or address of a master");
		return false;
	}
	if (is_off) {
		stop_streams(ui->app, d, g);
		return true;
	}
	on.group_id = g ? g->id : group_with_writes(m, d, on.group_id);
	on.node_id = 0;
	ui_open_dialog(ui, &action_keep_writes, &on, false);
	return true;
}

void ui_keep_writes_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	(void)ui;
	line_candidates_add(out, OFF, typed, strlen(typed));
}
