#include "app/alert/wanted_replicas.h"

#include <string.h>

#include "analysis/replication/redundancy.h"
#include "app/app.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"

static void configure_group(struct app *app, const struct settings *s, const struct group *g)
{
	const struct node *master = model_node(app->model, g->master_id);
	const struct wanted_replicas *found = NULL;

	if (g->redundancy.is_configured || !master || master->group_id != g->id)
		return;
	for (size_t i = 0; i < s->replicas_count; i++) {
		const struct wanted_replicas *r = &s->replicas[i];

		if (r->master[0] ? strcmp(r->master, g->name) == 0 : !found || !found->master[0])
			found = r;
	}
	if (found)
		app_observe_local(app, ASK_REPLICAS, master->id,
				  (union local_facts){.replicas = {found->count, true}});
}

void wanted_replicas_configure(struct app *app)
{
	FOR_EACH_DEPLOYMENT(d, app->model) {
		const struct settings *s = app->network->settings[d->profile];

		for (size_t i = 0; s->replicas_count > 0 && i < d->group_count; i++)
			configure_group(app, s, d->groups[i]);
	}
}

static bool has_name(const struct model *m, const struct deployment *d, const struct group *g,
		     const char *name)
{
	const struct node *n = node_by_name_or_address(m, d->id, name, DEFAULT_PORT);

	return strcmp(g->name, name) == 0 || (n && n->group_id == g->id) ||
	       (d->named && strcmp(d->name, name) == 0);
}

static bool contains(const struct model *m, const struct deployment *d, const char *name,
		     const char *target)
{
	if (target[0] && !node_by_name_or_address(m, d->id, target, DEFAULT_PORT))
		return false;
	for (size_t i = 0; i < d->group_count; i++)
		if (has_name(m, d, d->groups[i], name))
			return true;
	return false;
}

static void describe_accepted_sentinels(const struct model *m, const struct group *g,
					char text[static SENTENCE_BYTES])
{
	struct problems missing = {.deployment_id = g->deployment_id};

	find_missing_sentinels(m, model_deployment(m, g->deployment_id), &missing);
	if (missing.count > 0)
		text_append(text, SENTENCE_BYTES, ", and %lld of the former %lld Sentinels",
			    (long long)missing.items[0].count, (long long)missing.items[0].of);
	problems_free(&missing);
}

static bool accept_group(struct app *app, const struct group *g, struct buf *out)
{
	const struct node *master = model_node(app->model, g->master_id);
	int64_t count = redundancy_healthy(app->model, g);
	char text[SENTENCE_BYTES];

	buf_addf(out, "%s%s: ", out->len > 0 ? "; " : "", g->name);
	if (!redundancy_can_count(app->model, g)) {
		buf_addstr(out, "its replicas cannot be counted until its master answers");
		return false;
	}
	text_format(text, sizeof(text), "%lld replica%s expected from now on%s", (long long)count,
		    count == 1 ? " is" : "s are",
		    g->redundancy.is_configured ? " (change the configuration file too)" : "");
	describe_accepted_sentinels(app->model, g, text);
	buf_addstr(out, text);
	app_observe_local(app, ASK_REPLICAS, master->id,
			  (union local_facts){.replicas = {count, false}});
	app_observe_local(app, ASK_NOTE, master->id,
			  (union local_facts){.note = {g->name, text, app->operator_name}});
	return true;
}

bool wanted_replicas_accept(struct app *app, const char *name, const char *target, struct buf *out)
{
	const struct deployment *found = NULL;
	bool ok = true;

	FOR_EACH_DEPLOYMENT(d, app->model) {
		if (!contains(app->model, d, name, target))
			continue;
		if (found) {
			buf_addstr(out,
				   "several deployments have this name; use the master's address");
			return false;
		}
		found = d;
	}
	for (size_t i = 0; found && i < found->group_count; i++)
		if (has_name(app->model, found, found->groups[i], name))
			ok &= accept_group(app, found->groups[i], out);
	return found && ok;
}

void wanted_replicas_confirm(struct app *app, struct action *a)
{
	struct buf result = BUF_INIT;
	bool is_accepted = accept_group(app, model_group(app->model, a->on.group_id), &result);

	a->sheet.line_count = 0;
	action_end(a, is_accepted ? ACTION_VERIFIED : ACTION_FAILED, "%s", buf_str(&result));
	buf_free(&result);
}
