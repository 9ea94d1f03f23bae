#include "app/history/family_store.h"

#include <jansson.h>
#include <limits.h>
#include <stdlib.h>

#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "model/replication/shared_history.h"
#include "output/output_values.h"

#define FILE_NAME      "/families.json"
#define FILE_FORMAT    1
#define FILE_BYTES_MAX (2 << 20)
#define SERVERS_MAX    10000 /* each restart adds one */
#define REFRESH_MS     INT64_C(86400000)
#define EXPIRY_MS      (30 * REFRESH_MS)
#define CLOSE_MS       2000

/* Both objects have an entry for each run id. */
struct family_store {
	struct app *app;
	json_t *servers, *changes;
	struct background_job *job; /* NULL: none is running */
};

/* A background job that writes changes to the file. */
struct update {
	struct family_store *store; /* must not be used in the job's thread */
	char path[PATH_MAX];
	json_t *changes;
	int64_t wall_ms;
};

static int64_t number_in(const json_t *entry, const char *name)
{
	return json_integer_value(json_object_get(entry, name));
}

/* An object keeps its order, so its first entry is the one that was renewed longest ago. */
static void put_entry(json_t *servers, const char *run_id, const json_t *entry)
{
	json_object_del(servers, run_id);
	json_object_set_new(servers, run_id, json_deep_copy(entry));
	if (json_object_size(servers) > SERVERS_MAX)
		json_object_del(servers, json_object_iter_key(json_object_iter(servers)));
}

/* --- the file --------------------------------------------------------------------------------- */

static bool is_valid(const json_t *entry, int64_t wall_ms)
{
	int64_t seen_ms = number_in(entry, "seen_ms"), family = number_in(entry, "family");

	return family > 0 && family <= MARGIN_ALL && seen_ms > wall_ms - EXPIRY_MS &&
	       seen_ms < wall_ms + EXPIRY_MS;
}

/* Leaves out expired and malformed entries. */
static json_t *read_servers(const char *path, int64_t wall_ms)
{
	struct buf text = BUF_INIT;
	json_t *root = NULL, *servers = json_object();
	struct stat st;

	if (file_read(path, FILE_BYTES_MAX, &text, &st) && file_is_trusted(&st))
		root = json_loadb(buf_str(&text), text.len, 0, NULL);
	json_t *all =
	    number_in(root, "format") == FILE_FORMAT ? json_object_get(root, "servers") : NULL;

	for (void *i = json_object_iter(all); i; i = json_object_iter_next(all, i))
		if (is_valid(json_object_iter_value(i), wall_ms))
			put_entry(servers, json_object_iter_key(i), json_object_iter_value(i));
	json_decref(root);
	buf_free(&text);
	return servers;
}

/* Runs under the file's lock, so the changes of other sessions are kept. */
static int merge_changes(int fd, void *data)
{
	const struct update *u = data;
	json_t *servers = read_servers(u->path, u->wall_ms);

	for (void *i = json_object_iter(u->changes); i; i = json_object_iter_next(u->changes, i))
		put_entry(servers, json_object_iter_key(i), json_object_iter_value(i));
	return value_write(json_pack("{si so}", "format", FILE_FORMAT, "servers", servers), fd);
}

/* A failure is not reported, because a monitoring check often has no home. */
static void write_changes(void *data)
{
	struct update *u = data;
	struct buf err = BUF_INIT;

	if (state_dir(u->path, sizeof(u->path), &err)) {
		text_append(u->path, sizeof(u->path), FILE_NAME);
		file_replace(u->path, merge_changes, u, NULL);
	}
	buf_free(&err);
}

static void free_update(void *data)
{
	struct update *u = data;

	json_decref(u->changes);
	free(u);
}

static void end_update(void *data)
{
	struct update *u = data;

	u->store->job = NULL;
	free_update(u);
}

void family_store_tick(struct family_store *store)
{
	if (!store || store->job || json_object_size(store->changes) == 0)
		return;
	struct update *u = mem_alloc(sizeof(*u));

	u->store = store;
	u->changes = store->changes;
	u->wall_ms = clock_wall_ms();
	store->changes = json_object();
	store->job = background_job_start(store->app->loop, write_changes, end_update, u);
}

/* --- families --------------------------------------------------------------------------------- */

static int64_t family_of(const struct family_store *store, const struct node *n)
{
	return number_in(json_object_get(store->servers, n->run_id), "family");
}

static void note_family(struct family_store *store, const struct node *n, int64_t family)
{
	int64_t seen_ms = number_in(json_object_get(store->servers, n->run_id), "seen_ms");

	if (family == 0 || n->run_id[0] == '\0' ||
	    (family == family_of(store, n) && clock_wall_ms() - seen_ms < REFRESH_MS))
		return;
	json_t *entry = json_pack("{sI sI}", "family", (json_int_t)family, "seen_ms",
				  (json_int_t)clock_wall_ms());

	put_entry(store->changes, n->run_id, entry);
	put_entry(store->servers, n->run_id, entry);
	json_decref(entry);
}

/* A new family is named after its master's replication id, so that all sessions choose alike. */
static int64_t family_or_new(const struct family_store *store, const struct node *n)
{
	return family_of(store, n) != 0 ? family_of(store, n) : data_stream_of(n->info.replid);
}

/* Returns the replica's family, which is that of its master; 0 until that has replied. */
static int64_t join_master(struct family_store *store, const struct node *n)
{
	const struct model *m = store->app->model;
	const struct node *master = model_node(m, n->upstream_id);
	bool is_standalone = model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION;

	if (!master || !node_answers(master) || (!is_standalone && family_of(store, n) == 0))
		return 0;
	int64_t family = family_or_new(store, master);

	note_family(store, master, family);
	return family;
}

/* Of two families the lower one stays, whichever master replies first. */
static int64_t join_peer(struct family_store *store, const struct node *n, const struct node *peer)
{
	int64_t family = family_of(store, peer);

	if (family == 0 || (family_of(store, n) != 0 && family_of(store, n) < family))
		family = family_or_new(store, n);
	note_family(store, peer, family);
	return family;
}

static int64_t current_family(struct family_store *store, const struct node *n)
{
	const struct node *peer = shared_history_peer(store->app->model, n);

	if (n->info.role == ROLE_REPLICA && n->info.master_link_up == 1)
		return join_master(store, n);
	return peer ? join_peer(store, n, peer) : family_of(store, n);
}

void family_store_sync(struct family_store *store, uint32_t node_id)
{
	const struct node *n = store ? model_node(store->app->model, node_id) : NULL;

	if (!n || !node_answers(n) || n->info.mode != MODE_STANDALONE)
		return;
	int64_t family = current_family(store, n);

	note_family(store, n, family);
	shared_history_set_family(store->app->model, n->id, family);
}

/* --- lifecycle -------------------------------------------------------------------------------- */

struct family_store *family_store_new(struct app *app)
{
	char path[PATH_MAX];

	if (app->demo || app->options->no_history || app->options->history_limits.off ||
	    !state_dir_path(path, sizeof(path)))
		return NULL;
	struct family_store *store = mem_alloc(sizeof(*store));

	text_append(path, sizeof(path), FILE_NAME);
	store->app = app;
	store->servers = read_servers(path, clock_wall_ms());
	store->changes = json_object();
	return store;
}

void family_store_free(struct family_store *store)
{
	if (!store)
		return;
	/* A replica may have replied before its master. */
	FOR_EACH_MODEL_NODE(n, store->app->model)
		family_store_sync(store, n->id);
	if (json_object_size(store->changes) > 0 && background_job_wait(store->job, CLOSE_MS))
		family_store_tick(store);
	background_job_cancel(store->job, CLOSE_MS, free_update);
	json_decref(store->servers);
	json_decref(store->changes);
	free(store);
}
