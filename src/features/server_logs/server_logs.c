/* Fills the dashboard's past from --server-logs, and from each deployment's log-command. */
#include "features/server_logs/server_logs.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "features/server_logs/log_fetch.h"
#include "app/client/child_env.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/server_logs/import_logs.h"
#include "model/inventory/node_labels.h"

#define SLOW_START_MS 5000 /* the files wait this long for the slower deployments */

struct app_logs {
	struct app *app;
	char **env;
	struct log_fetch *fetch; /* one at a time */
	uint32_t deployment_id;  /* of that fetch; 0: it reads the files, for all deployments */
	bool has_read_files;
	int64_t started_ms;
	uint32_t *fetched_ids; /* the deployments whose command has run */
	size_t fetched_count, fetched_cap;
};

struct app_logs *app_logs_new(struct app *app)
{
	const struct options *o = app->options;
	bool is_wanted = o->server_logs.count > 0;
	struct app_logs *l;

	for (size_t i = 0; i < app->network->count; i++)
		is_wanted |= app->network->settings[i]->log_command != NULL;
	if (!is_wanted || (o->mode != RUN_SCREEN && o->mode != RUN_DUMP))
		return NULL;
	l = mem_alloc(sizeof(*l));
	*l = (struct app_logs){.app = app,
			       .env = child_env_new(o),
			       .has_read_files = o->server_logs.count == 0,
			       .started_ms = clock_mono_ms()};
	return l;
}

void app_logs_free(struct app_logs *l)
{
	if (!l)
		return;
	log_fetch_free(l->fetch);
	child_env_free(l->env);
	free(l->fetched_ids);
	free(l);
}

static const char *caveat_of(const struct log_import *result, const struct server_logs *logs)
{
	if (logs->count == 0)
		return "";
	if (!result->is_related)
		return "they name no server of this deployment";
	if (logs->dropped > 0)
		return "they are too long, so older lines are left out";
	if (logs->unlinked > 0)
		return "unrelated servers are left out";
	if (!logs->has_zone && (!result->is_aligned || server_logs_unaligned(logs) > 0))
		return "not all clocks could be aligned";
	return "";
}

static void on_fetched(const struct model *logged, const struct server_logs *logs,
		       const char *error, void *owner)
{
	struct app_logs *l = owner;
	struct app *app = l->app;
	struct log_import all = {0};
	char what[96];

	FOR_EACH_DEPLOYMENT(d, app->model) {
		struct log_import one = {0};

		if (d->past_told && (l->deployment_id == 0 || l->deployment_id == d->id))
			one = import_logs(app->model, d->id, logged, logs->has_zone);
		all.is_related |= one.is_related;
		all.is_aligned |= one.is_aligned;
		all.dropped += one.dropped;
		all.events += one.events;
	}
	app->pending |= TOPIC_EVENTS | TOPIC_HEALTH;
	text_format(what, sizeof(what), "%zu event%s from the server logs", all.events,
		    all.events == 1 ? "" : "s");
	if (all.dropped > 0)
		text_append(what, sizeof(what), " (%zu older ones are left out)", all.dropped);
	error = error[0] ? error : caveat_of(&all, logs);
	if (error[0])
		app_say_trouble(app, what, error);
	else if (all.dropped > 0 || (all.events > 0 && !app->notice[0]))
		app_notice(app, all.dropped > 0 ? HEALTH_WARNING : HEALTH_OK, "%s", what);
	log_fetch_free(l->fetch);
	l->fetch = NULL;
	app_logs_tick(l);
}

/* The running servers know the addresses for the ids in their logs. */
static void new_fetch(struct app_logs *l, uint32_t deployment_id)
{
	struct server_logs *logs = server_logs_new();
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_MODEL_NODE(n, l->app->model) {
		if (endpoint_is_unix(&n->addr) || !endpoint_is_set(&n->addr))
			continue;
		endpoint_format(&n->addr, addr);
		server_logs_add_member(logs, addr);
		server_logs_set_address(logs, n->is_sentinel ? n->sentinel_id : n->cluster_id,
					addr);
		if (node_says_master(n))
			server_logs_set_address(logs, n->info.replid, addr);
	}
	l->deployment_id = deployment_id;
	l->fetch = log_fetch_new(l->app->loop, logs, l->env);
}

static void fetch_files(struct app_logs *l)
{
	const struct argv_list *files = &l->app->options->server_logs;

	l->has_read_files = true;
	new_fetch(l, 0);
	for (size_t i = 0; i < files->count; i++)
		log_fetch_add_file(l->fetch, files->argv[i]);
	log_fetch_start(l->fetch, on_fetched, l);
}

static void add_command(struct log_fetch *fetch, const char *command, const struct node *n)
{
	const char *label = node_label(n, NODE_NAME);
	char name[ENDPOINT_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES];
	struct argv_list words = {0};
	const char *source = strstr(command, "{port}") ? endpoint_format(&n->addr, addr)
			     : strchr(command, '{')    ? name
						       : "log-command";

	if (label)
		text_clean(name, sizeof(name), label, node_name_stem(label));
	else
		text_format(name, sizeof(name), "%s", n->addr.host);
	if (log_command_expand(command, &n->addr, name, &words))
		log_fetch_add_command(fetch, source, words);
	else
		log_fetch_fail(fetch, source, "skipped, its name is unsafe in a command");
}

static void fetch_commands(struct app_logs *l, const struct deployment *d)
{
	const char *command = app_settings(l->app, d->id)->log_command;

	for (size_t i = 0; i < l->fetched_count; i++)
		if (l->fetched_ids[i] == d->id)
			return;
	if (!command)
		return;
	*MEM_APPEND(l->fetched_ids, l->fetched_count, l->fetched_cap) = d->id;
	new_fetch(l, d->id);
	FOR_EACH_NODE(n, l->app->model, d->id)
		if (endpoint_is_set(&n->addr))
			add_command(l->fetch, command, n);
	log_fetch_start(l->fetch, on_fetched, l);
}

static bool is_discovering(const struct app_logs *l)
{
	FOR_EACH_DEPLOYMENT(d, l->app->model)
		if (!d->past_told)
			return clock_mono_ms() - l->started_ms < SLOW_START_MS;
	return false;
}

void app_logs_tick(struct app_logs *l)
{
	const struct deployment *d;

	for (size_t i = 0; l && !l->fetch && (d = model_next_deployment(l->app->model, &i));) {
		if (!d->past_told)
			continue;
		if (l->has_read_files)
			fetch_commands(l, d);
		else if (!is_discovering(l))
			fetch_files(l);
	}
}

void app_logs_wait(struct app_logs *l)
{
	const struct wait w = wait_begin(0);

	for (app_logs_tick(l); l && !l->app->quitting && (l->fetch || is_discovering(l));
	     app_logs_tick(l))
		wait_turn(l->app, w, "waiting for the servers' logs");
}
