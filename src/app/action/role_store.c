#include "app/action/role_store.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/history/history_store.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/writer.h"

#define HEADER           "redoubt unsaved roles 1\n"
#define ENTRIES_MAX      256
#define FILE_BYTES       (ENTRIES_MAX * (ID_BYTES + ENDPOINT_TEXT_BYTES + 32))
#define READ_INTERVAL_MS 2000
#define CLOSE_MS         2000

struct entry {
	struct saved_role role;
	enum { IN_SYNC, NEW_TO_MODEL, NEW_TO_FILE } state;
};

/* The oldest entry comes first, and makes room when the table is full. */
struct table {
	size_t count;
	struct entry entries[ENTRIES_MAX];
};

/* A background job that reads the file, and writes the changes to it. */
struct visit {
	struct role_store *store; /* must not be used in the job's thread */
	char path[HISTORY_PATH_BYTES];
	struct table changes, file; /* `file` includes the changes */
	int error;
};

struct role_store {
	struct app *app;
	char path[HISTORY_PATH_BYTES];
	struct table table;
	struct background_job *job; /* NULL: none is running */
	int64_t visited_ms;
	bool is_writing;
};

/* --- the table -------------------------------------------------------------------------------- */

static struct entry *find(struct table *t, const char *run_id)
{
	for (size_t i = 0; i < t->count; i++)
		if (strcmp(t->entries[i].role.run_id, run_id) == 0)
			return &t->entries[i];
	return NULL;
}

static void put(struct table *t, struct entry entry)
{
	struct entry *old = find(t, entry.role.run_id);

	if (!old && t->count == ENTRIES_MAX)
		old = t->entries;
	if (old) {
		t->count--;
		memmove(old, old + 1, (size_t)(t->entries + t->count - old) * sizeof(*old));
	}
	t->entries[t->count++] = entry;
}

static bool is_same(const struct saved_role *a, const struct saved_role *b)
{
	if (!a->is_noted || !b->is_noted)
		return a->is_noted == b->is_noted;
	return a->rewrites == b->rewrites && endpoint_equal(&a->master, &b->master);
}

/* --- the file --------------------------------------------------------------------------------- */

static bool parse_line(char *line, struct saved_role *out)
{
	char *rest;
	const char *run_id = strtok_r(line, " ", &rest);
	const char *count = strtok_r(NULL, " ", &rest);
	const char *role = strtok_r(NULL, " ", &rest);

	*out = (struct saved_role){0};
	if (!role || strlen(run_id) >= sizeof(out->run_id) ||
	    !number_parse(count, strlen(count), -1, INT32_MAX, &out->rewrites))
		return false;
	text_format(out->run_id, sizeof(out->run_id), "%s", run_id);
	if (out->rewrites < 0)
		out->rewrites = FACT_UNKNOWN;
	out->is_noted = strcmp(role, "current") != 0;
	return !out->is_noted || strcmp(role, "master") == 0 ||
	       (strchr(role, ':') && endpoint_parse(&out->master, role, 0));
}

static void format_line(const struct saved_role *s, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES];
	const char *role =
	    endpoint_is_set(&s->master) ? endpoint_format(&s->master, addr) : "master";

	buf_addf(out, "%s %lld %s\n", s->run_id,
		 s->rewrites == FACT_UNKNOWN ? -1 : (long long)s->rewrites,
		 s->is_noted ? role : "current");
}

static void read_table(const char *path, struct table *out)
{
	struct buf text = BUF_INIT;
	struct entry entry = {.state = NEW_TO_MODEL};
	struct stat st;
	char *rest;

	if (file_read(path, FILE_BYTES, &text, &st) && file_is_trusted(&st) &&
	    strncmp(buf_str(&text), HEADER, strlen(HEADER)) == 0)
		for (char *line = strtok_r(text.data + strlen(HEADER), "\n", &rest); line;
		     line = strtok_r(NULL, "\n", &rest))
			if (parse_line(line, &entry.role))
				put(out, entry);
	buf_free(&text);
}

/* Runs under the file's lock, so the changes of other sessions are kept. */
static int merge_changes(int fd, void *data)
{
	struct visit *v = data;
	struct buf text = BUF_INIT;
	size_t written;

	read_table(v->path, &v->file);
	for (size_t i = 0; i < v->changes.count; i++)
		put(&v->file, v->changes.entries[i]);
	buf_addstr(&text, HEADER);
	for (size_t i = 0; i < v->file.count; i++)
		format_line(&v->file.entries[i].role, &text);
	int error = writer_put(fd, &text, &written);

	buf_free(&text);
	return error;
}

static void visit_file(void *data)
{
	struct visit *v = data;
	char dir[HISTORY_PATH_BYTES];
	struct buf err = BUF_INIT;

	if (v->changes.count == 0)
		read_table(v->path, &v->file);
	else if (state_dir(dir, sizeof(dir), &err))
		v->error = file_replace(v->path, merge_changes, v, NULL);
	else
		v->error = EACCES;
	buf_free(&err);
}

/* --- the model -------------------------------------------------------------------------------- */

static void tell_model(struct app *app, uint32_t node_id, const struct saved_role *s)
{
	char master[ENDPOINT_TEXT_BYTES] = "";
	bool has_count = s->rewrites != FACT_UNKNOWN;

	if (endpoint_is_set(&s->master))
		endpoint_format(&s->master, master);
	app_observe_local(app, ASK_SAVED_ROLE, node_id,
			  (union local_facts){.saved_role = {
						  .news = s->is_noted ? SAVED_ROLE_IS_SHARED
								      : SAVED_ROLE_IS_CURRENT,
						  .master = master,
						  .has_rewrites = has_count,
						  .rewrites = has_count ? s->rewrites : 0,
					      }});
}

void role_store_sync(struct role_store *store, uint32_t node_id)
{
	const struct node *n = store ? model_node(store->app->model, node_id) : NULL;

	if (!n || n->info_at_ms == 0 || n->info.mode != MODE_STANDALONE || n->run_id[0] == '\0')
		return;
	const struct saved_role *own = &n->copy.saved_role;
	bool is_known = strcmp(own->run_id, n->run_id) == 0;
	struct entry *e = find(&store->table, n->run_id);

	if (e && (e->state == NEW_TO_MODEL || !is_known)) {
		e->state = IN_SYNC;
		tell_model(store->app, node_id, &e->role);
	} else if (is_known && (e ? !is_same(own, &e->role) : own->is_noted)) {
		put(&store->table, (struct entry){*own, NEW_TO_FILE});
	}
}

/* Returns false if no server could have an unsaved role. */
static bool sync_all(struct role_store *store)
{
	bool has_standalone = false;

	FOR_EACH_DEPLOYMENT(d, store->app->model) {
		if (d->kind != KIND_REPLICATION)
			continue;
		has_standalone = true;
		FOR_EACH_NODE(n, store->app->model, d->id)
			role_store_sync(store, n->id);
	}
	return has_standalone;
}

/* --- visits ----------------------------------------------------------------------------------- */

/* A change that this session has made meanwhile wins. */
static void end_visit(void *data)
{
	struct visit *v = data;
	struct role_store *store = v->store;

	store->job = NULL;
	sync_all(store);
	if (v->error != 0)
		app_say_trouble(store->app, "other sessions will not show the unsaved roles",
				strerror(v->error));
	for (size_t i = 0; i < v->file.count; i++) {
		const struct saved_role *role = &v->file.entries[i].role;
		const struct entry *e = find(&store->table, role->run_id);

		if (!e || (e->state != NEW_TO_FILE && !is_same(&e->role, role)))
			put(&store->table, (struct entry){*role, NEW_TO_MODEL});
	}
	sync_all(store);
	free(v);
}

static bool has_changes(const struct role_store *store)
{
	for (size_t i = 0; i < store->table.count; i++)
		if (store->table.entries[i].state == NEW_TO_FILE)
			return true;
	return false;
}

static void start_visit(struct role_store *store)
{
	struct visit *v = mem_alloc(sizeof(*v));

	v->store = store;
	memcpy(v->path, store->path, sizeof(v->path));
	for (size_t i = 0; i < store->table.count; i++) {
		struct entry *e = &store->table.entries[i];

		if (e->state == NEW_TO_FILE) {
			e->state = IN_SYNC;
			put(&v->changes, *e);
		}
	}
	store->is_writing = v->changes.count > 0;
	store->visited_ms = clock_mono_ms();
	store->job = background_job_start(store->app->loop, visit_file, end_visit, v);
}

void role_store_tick(struct role_store *store)
{
	if (store && sync_all(store) && !store->job &&
	    (has_changes(store) || clock_mono_ms() - store->visited_ms >= READ_INTERVAL_MS))
		start_visit(store);
}

struct role_store *role_store_new(struct app *app)
{
	char dir[HISTORY_PATH_BYTES / 2];
	struct role_store *store;

	if (app->demo || app->options->no_history || app->options->history_limits.off ||
	    !state_dir_path(dir, sizeof(dir)))
		return NULL;
	store = mem_alloc(sizeof(*store));
	store->app = app;
	store->visited_ms = clock_mono_ms();
	text_format(store->path, sizeof(store->path), "%s/unsaved-roles", dir);
	read_table(store->path, &store->table);
	return store;
}

void role_store_free(struct role_store *store)
{
	if (!store)
		return;
	sync_all(store);
	if (has_changes(store) && background_job_wait(store->job, CLOSE_MS)) {
		start_visit(store);
		background_job_wait(store->job, CLOSE_MS);
	}
	background_job_cancel(store->job, store->is_writing ? CLOSE_MS : 0, free);
	free(store);
}
