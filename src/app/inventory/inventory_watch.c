#include "app/inventory/inventory_watch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "model/retired_targets.h"
#include "analysis/inventory/label_changes.h"

#define READ_EVERY_S 1.0
#define STOP_WAIT_MS 200
/* A new server gets this long to be announced by its deployment, before it becomes a target. */
#define ANNOUNCE_MS 15000

/* The only state that the background job accesses. */
struct reading {
	char *path;
	struct buf contents; /* the last valid contents of the file */
	bool has_changed;
	struct inventory parsed; /* valid only if has_changed */
	struct buf error;
};

struct inventory_watch {
	struct inventory_watch *next;
	struct app *app;
	struct label_sources sources;
	struct inventory file;
	struct reading reading;
	struct background_job *job;
	bool error_reported;
	int64_t targets_due_ms; /* 0: all targets of the file were added */
	ev_timer timer;
	ev_prepare relabel;
};

/* --- labels and targets --- */

static void emit_label(void *app, uint32_t node_id, enum node_label label, const char *value)
{
	app_observe_local(app, ASK_LABEL, node_id,
			  (union local_facts){.label = {node_label_key(label), value}});
}

static void on_relabel(struct ev_loop *loop, ev_prepare *prepare, int events)
{
	struct inventory_watch *w = prepare->data;

	(void)events;
	ev_prepare_stop(loop, prepare);
	label_changes_find(w->app->model, &w->sources, emit_label, w->app);
}

static bool is_target_in(const struct inventory *inv, const struct endpoint *addr)
{
	const struct inventory_entry *e = inventory_find(inv, addr->host, addr->port);

	return e && e->is_target;
}

static bool is_dropped(const struct inventory_watch *w, const struct inventory *next,
		       const struct endpoint *addr)
{
	return is_target_in(&w->file, addr) && !is_target_in(next, addr);
}

static bool is_in_profile(const struct inventory_watch *w, const struct retired_target *t)
{
	return model_deployment(w->app->model, t->deployment_id)->profile == w->sources.profile;
}

/* Returns the former node id of a retired target that `next` lacks, or 0. */
static uint32_t dropped_retired_id(const struct inventory_watch *w, const struct inventory *next)
{
	FOR_EACH_RETIRED_TARGET(t, w->app->model)
		if (is_in_profile(w, t) && is_dropped(w, next, &t->addr))
			return t->node_id;
	return 0;
}

static void drop_targets(struct inventory_watch *w, const struct inventory *next)
{
	const struct node *n;

	for (size_t cursor = 0;
	     (n = profile_next_node(w->app->model, w->sources.profile, &cursor));)
		if (is_dropped(w, next, node_dial(n)))
			app_observe_local(w->app, ASK_DROP_TARGET, n->id, (union local_facts){0});
	for (uint32_t id; (id = dropped_retired_id(w, next)) != 0;)
		app_observe_local(w->app, ASK_DROP_TARGET, id, (union local_facts){0});
	watch_nodes_changed(w->app->watch);
}

static void add_targets(struct inventory_watch *w)
{
	bool *is_known = mem_alloc((w->file.count + 1) * sizeof(*is_known));
	const struct node *n;
	uint32_t member_id = 0;

	for (size_t cursor = 0;
	     (n = profile_next_node(w->app->model, w->sources.profile, &cursor));) {
		const struct inventory_entry *e = inventory_entry_of(&w->file, n);

		member_id = member_id ? member_id : n->id;
		if (e)
			is_known[e - w->file.entries] = true;
	}
	FOR_EACH_RETIRED_TARGET(t, w->app->model) {
		const struct inventory_entry *e =
		    inventory_find(&w->file, t->addr.host, t->addr.port);

		if (e && is_in_profile(w, t))
			is_known[e - w->file.entries] = true;
	}
	for (size_t i = 0; i < w->file.count; i++) {
		const struct endpoint *addr = &w->file.entries[i].first;

		if (w->file.entries[i].is_target && !is_known[i])
			app_observe_local(w->app, ASK_ADD_TARGET, member_id,
					  (union local_facts){.target = {addr->host, addr->port}});
	}
	free(is_known);
	w->targets_due_ms = 0;
	watch_nodes_changed(w->app->watch);
}

/* --- the file --- */

/* Compares the contents, because a time stamp can miss the second of two quick changes. */
static void read_file(void *data)
{
	struct reading *r = &((struct inventory_watch *)data)->reading;
	struct buf now = BUF_INIT;

	buf_reset(&r->error);
	inventory_done(&r->parsed);
	r->has_changed = false;
	if (!file_read(r->path, INVENTORY_FILE_BYTES, &now, NULL))
		file_add_reason(&r->error, errno, INVENTORY_FILE_BYTES);
	else if (now.len != r->contents.len ||
		 memcmp(buf_str(&now), buf_str(&r->contents), now.len) != 0)
		r->has_changed = inventory_parse(&r->parsed, buf_str(&now), now.len, &r->error);
	buf_free(r->has_changed ? &r->contents : &now);
	if (r->has_changed)
		r->contents = now;
}

static void apply_file(void *data)
{
	struct inventory_watch *w = data;
	struct reading *r = &w->reading;

	w->job = NULL;
	if (r->error.len > 0 && !w->error_reported)
		app_say_trouble(w->app, "the nodes file was not reloaded", buf_str(&r->error));
	w->error_reported = r->error.len > 0;
	if (!r->has_changed)
		return;
	if (r->parsed.warning[0] && strcmp(r->parsed.warning, w->file.warning) != 0)
		app_say_trouble(w->app, r->parsed.warning, "");
	drop_targets(w, &r->parsed);
	inventory_done(&w->file);
	w->file = r->parsed;
	r->parsed = (struct inventory){.entries = NULL};
	if (w->targets_due_ms == 0)
		w->targets_due_ms = clock_mono_ms() + ANNOUNCE_MS;
	ev_prepare_start(w->app->loop, &w->relabel);
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct inventory_watch *w = timer->data;

	(void)events;
	if (w->targets_due_ms != 0 && clock_mono_ms() >= w->targets_due_ms)
		add_targets(w);
	if (w->reading.path && !w->job)
		w->job = background_job_start(loop, read_file, apply_file, w);
	ev_prepare_start(loop, &w->relabel);
}

/* --- start and stop --- */

/* Only screens name the demo's servers. */
static bool names_demo(const struct app *app)
{
	return app->demo && (app->options->mode == RUN_SCREEN || app->options->mode == RUN_DUMP);
}

static void add_demo_names(const char *labels, struct inventory *inv)
{
	struct buf err = BUF_INIT;

	inventory_parse(inv, labels, strlen(labels), &err);
	buf_free(&err);
}

static bool start_profile(struct app *app, uint32_t profile, const struct settings *s)
{
	struct inventory_watch *w = mem_alloc(sizeof(*w));

	w->next = app->inventories;
	app->inventories = w;
	w->app = app;
	w->sources = (struct label_sources){profile, &w->file, &s->nodes};
	ev_timer_init(&w->timer, on_timer, READ_EVERY_S, READ_EVERY_S);
	ev_prepare_init(&w->relabel, on_relabel);
	ev_set_priority(&w->relabel, EV_MAXPRI); /* before a frame is drawn */
	w->timer.data = w->relabel.data = w;
	ev_timer_start(app->loop, &w->timer);
	ev_prepare_start(app->loop, &w->relabel);
	if (!s->nodes_file && names_demo(app))
		add_demo_names(app->network->temporary->labels, &w->file);
	if (!s->nodes_file)
		return true;
	w->reading.path = mem_strdup(s->nodes_file);
	read_file(w);
	if (w->reading.error.len > 0)
		return app_file_error(s->line > 0 ? "nodes-file" : "--nodes-file", s->nodes_file,
				      &w->reading.error);
	apply_file(w);
	add_targets(w);
	return true;
}

bool inventory_watch_start(struct app *app)
{
	for (uint32_t i = 0; i < app->network->count; i++) {
		const struct settings *s = app->network->settings[i];

		if ((s->nodes_file || s->nodes.count > 0 || names_demo(app)) &&
		    !start_profile(app, i, s))
			return false;
	}
	return true;
}

void inventory_watch_nodes_changed(struct app *app)
{
	for (struct inventory_watch *w = app->inventories; w; w = w->next)
		ev_prepare_start(app->loop, &w->relabel);
}

static void release(void *data)
{
	struct inventory_watch *w = data;

	inventory_done(&w->file);
	inventory_done(&w->reading.parsed);
	buf_free(&w->reading.contents);
	buf_free(&w->reading.error);
	free(w->reading.path);
	free(w);
}

void inventory_watch_stop(struct app *app)
{
	while (app->inventories) {
		struct inventory_watch *w = app->inventories;

		app->inventories = w->next;
		ev_timer_stop(app->loop, &w->timer);
		ev_prepare_stop(app->loop, &w->relabel);
		if (w->job)
			background_job_cancel(w->job, STOP_WAIT_MS, release);
		else
			release(w);
	}
}
