#include "app/switchover/journal_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/text.h"
#include "base/writer.h"

#define DIRECTORY    "switchovers"
#define SUFFIX       ".json"
#define FILE_MAX     (256 * 1024)
#define PLACE_BYTES  (JOURNAL_PATH_BYTES - 100)
#define RETENTION_MS (INT64_C(30) * 24 * 3600 * 1000)

/* --- the format ------------------------------------------------------------------------------- */

static const struct {
	enum deployment_kind kind;
	const char *name;
} kinds[] = {
    {KIND_SENTINEL, "sentinel"}, {KIND_CLUSTER, "cluster"}, {KIND_REPLICATION, "replication"}};
#define KINDS (sizeof(kinds) / sizeof(kinds[0]))

static json_t *encode_nodes(const struct journal *j)
{
	json_t *list = json_array();
	char alias[ENDPOINT_TEXT_BYTES];

	for (const struct journal_node *n = j->nodes; n < j->nodes + j->node_count; n++)
		json_array_append_new(
		    list, json_pack("{ss si ss sb sI ss*}", "host", n->addr.host, "port",
				    (int)n->addr.port, "run_id", n->run_id, "sentinel",
				    n->is_sentinel, "sync_full",
				    (json_int_t)(n->full_syncs >= 0 ? n->full_syncs : -1), "alias",
				    endpoint_is_set(&n->alias) ? endpoint_format(&n->alias, alias)
							       : NULL));
	return list;
}

static json_t *encode_settings(const struct journal *j)
{
	json_t *list = json_array();

	for (const struct journal_setting *s = j->settings; s < j->settings + j->setting_count; s++)
		json_array_append_new(list, json_pack("{si ss sI sI}", "node", (int)s->node, "name",
						      setting_key_name(s->key), "before",
						      (json_int_t)s->before, "during",
						      (json_int_t)s->during));
	return list;
}

void journal_encode(const struct journal *j, struct buf *out)
{
	const char *kind = "";
	json_t *root;
	char *text;

	for (size_t i = 0; i < KINDS; i++)
		kind = kinds[i].kind == j->kind ? kinds[i].name : kind;
	root = json_pack("{si ss ss sI ss sI si so so}", "format", JOURNAL_FORMAT, "kind", kind,
			 "name", j->name, "started_ms", (json_int_t)j->started_wall_ms, "replid",
			 j->replid, "epoch", (json_int_t)j->epoch, "candidate",
			 j->candidate != JOURNAL_NONE ? (int)j->candidate : -1, "nodes",
			 encode_nodes(j), "settings", encode_settings(j));
	text = json_dumps(root, JSON_INDENT(1));
	buf_addf(out, "%s\n", text ? text : "");
	free(text);
	json_decref(root);
}

static bool decode_node(json_t *value, struct journal_node *n)
{
	const char *host, *run_id, *alias = json_string_value(json_object_get(value, "alias"));
	int port, is_sentinel;
	json_int_t full_syncs;

	if (json_unpack(value, "{ss si ss sb sI}", "host", &host, "port", &port, "run_id", &run_id,
			"sentinel", &is_sentinel, "sync_full", &full_syncs) != 0 ||
	    host[0] == '\0' || port < 0 || port > UINT16_MAX)
		return false;
	text_clean(n->addr.host, sizeof(n->addr.host), host, strlen(host));
	text_clean(n->run_id, sizeof(n->run_id), run_id, strlen(run_id));
	n->addr.port = (uint16_t)port;
	if (alias && !endpoint_parse(&n->alias, alias, 0))
		n->alias = (struct endpoint){0};
	n->is_sentinel = is_sentinel;
	n->full_syncs = full_syncs >= 0 ? full_syncs : FACT_UNKNOWN;
	return true;
}

static bool decode_setting(json_t *value, const struct journal *j, struct journal_setting *s)
{
	const char *name;
	int node;
	json_int_t before, during;

	if (json_unpack(value, "{si ss sI sI}", "node", &node, "name", &name, "before", &before,
			"during", &during) != 0 ||
	    node < 0 || (size_t)node >= j->node_count || before < 0 || during < 0)
		return false;
	*s = (struct journal_setting){.node = (size_t)node, .before = before, .during = during};
	while (s->key < SETTING_KEYS && strcmp(setting_key_name(s->key), name) != 0)
		s->key++;
	return s->key < SETTING_KEYS && (s->key == SETTING_TIMEOUT) == j->nodes[node].is_sentinel;
}

static bool decode_lists(json_t *nodes, json_t *settings, struct journal *j)
{
	bool ok;

	j->node_count = json_array_size(nodes);
	j->setting_count = json_array_size(settings);
	ok = j->node_count > 0 && j->node_count <= JOURNAL_NODES_MAX && json_is_array(settings) &&
	     j->setting_count <= JOURNAL_SETTINGS_MAX;
	for (size_t i = 0; ok && i < j->node_count; i++)
		ok = decode_node(json_array_get(nodes, i), &j->nodes[i]);
	for (size_t i = 0; ok && i < j->setting_count; i++)
		ok = decode_setting(json_array_get(settings, i), j, &j->settings[i]);
	return ok && !j->nodes[JOURNAL_OLD_MASTER].is_sentinel;
}

static bool decode_root(json_t *root, struct journal *j)
{
	const char *kind, *name, *replid;
	int format, candidate;
	json_int_t started, epoch;
	json_t *nodes, *settings;
	size_t k = 0;

	if (json_unpack(root, "{si ss ss sI ss sI si so so}", "format", &format, "kind", &kind,
			"name", &name, "started_ms", &started, "replid", &replid, "epoch", &epoch,
			"candidate", &candidate, "nodes", &nodes, "settings", &settings) != 0 ||
	    format != JOURNAL_FORMAT || started <= 0 || epoch == INT64_MAX ||
	    !decode_lists(nodes, settings, j) || candidate >= (int)j->node_count)
		return false;
	while (k < KINDS && strcmp(kinds[k].name, kind) != 0)
		k++;
	if (k == KINDS)
		return false;
	j->kind = kinds[k].kind;
	j->started_wall_ms = started;
	j->epoch = epoch;
	j->candidate = candidate >= 0 ? (size_t)candidate : JOURNAL_NONE;
	text_clean(j->name, sizeof(j->name), name, strlen(name));
	text_clean(j->replid, sizeof(j->replid), replid, strlen(replid));
	journal_assume_all_sent(j);
	return true;
}

bool journal_decode(const char *text, size_t len, struct journal *out)
{
	json_t *root = json_loadb(text, len, 0, NULL);
	bool ok;

	memset(out, 0, sizeof(*out));
	ok = root && decode_root(root, out);
	json_decref(root);
	return ok;
}

/* --- the files -------------------------------------------------------------------------------- */

enum place { IN_STATE_DIR, IN_FALLBACK_DIR, PLACES };

static bool make_place(enum place place, char path[JOURNAL_PATH_BYTES], struct buf *err)
{
	if (place == IN_STATE_DIR)
		return state_dir(path, PLACE_BYTES, err);
	fallback_dir_path(path, PLACE_BYTES);
	return private_dir_make(path, err);
}

/* A journal in a directory that others can write could make a repair change any setting. */
static bool find_place(enum place place, char path[JOURNAL_PATH_BYTES])
{
	if (place == IN_STATE_DIR)
		return state_dir_path(path, PLACE_BYTES);
	fallback_dir_path(path, PLACE_BYTES);
	return private_dir_exists(path);
}

static bool make_path(enum place place, const char *name, char path[JOURNAL_PATH_BYTES],
		      struct buf *err)
{
	if (!make_place(place, path, err))
		return false;
	text_append(path, JOURNAL_PATH_BYTES, "/" DIRECTORY);
	if (mkdir(path, 0700) != 0 && errno != EEXIST) {
		buf_addf(err, "%s: %s", path, strerror(errno));
		return false;
	}
	text_append(path, JOURNAL_PATH_BYTES, "/%s", name);
	return true;
}

bool journal_file_path(const char *name, char path[JOURNAL_PATH_BYTES])
{
	struct buf err = BUF_INIT;
	bool ok = make_path(IN_STATE_DIR, name, path, &err);

	buf_free(&err);
	return ok;
}

/* Returns 0 or errno. Readers skip the file until it is complete, and it is locked by then. */
static int write_locked(int fd, const struct journal *j)
{
	struct buf text = BUF_INIT;
	size_t done;
	int error;

	if (flock(fd, LOCK_EX) != 0)
		return errno;
	journal_encode(j, &text);
	error = writer_put(fd, &text, &done);
	buf_free(&text);
	return error != 0 || fsync(fd) == 0 ? error : errno;
}

static int create_in(enum place place, const struct journal *j, char path[JOURNAL_PATH_BYTES],
		     struct buf *err)
{
	char name[64];
	int fd, error;

	snprintf(name, sizeof(name), "%lld-%ld" SUFFIX, (long long)j->started_wall_ms,
		 (long)getpid());
	if (!make_path(place, name, path, err))
		return -1;
	fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	error = fd >= 0 ? write_locked(fd, j) : errno;
	if (error == 0) {
		file_sync_directory(path);
		return fd;
	}
	buf_addf(err, "%s: %s", path, strerror(error));
	if (fd >= 0) {
		unlink(path);
		close(fd);
	}
	return -1;
}

int journal_file_create(const struct journal *j, char path[JOURNAL_PATH_BYTES], struct buf *err)
{
	struct buf first = BUF_INIT, second = BUF_INIT;
	char fallback[JOURNAL_PATH_BYTES];
	int fd = create_in(IN_STATE_DIR, j, path, &first);

	if (fd < 0) {
		fd = create_in(IN_FALLBACK_DIR, j, fallback, &second);
		if (fd >= 0)
			memcpy(path, fallback, sizeof(fallback));
		else
			buf_addstr(err, buf_str(&first));
	}
	buf_free(&first);
	buf_free(&second);
	return fd;
}

static int open_locked(const char *path, int lock)
{
	int fd = open(path, O_RDWR | O_CLOEXEC | O_NONBLOCK);

	if (fd >= 0 && flock(fd, lock | LOCK_NB) != 0) {
		close(fd);
		errno = EWOULDBLOCK;
		return -1;
	}
	return fd;
}

int journal_file_lock(const char *path)
{
	return open_locked(path, LOCK_EX);
}

/* The lock is tested after the read, because a guard deletes its file before releasing the lock. */
static bool read_stored(struct stored_journal *s)
{
	struct buf text = BUF_INIT;
	bool ok = file_read(s->path, FILE_MAX, &text, NULL) &&
		  journal_decode(text.data, text.len, &s->journal);
	int fd = ok ? open_locked(s->path, LOCK_SH) : -1;

	buf_free(&text);
	s->is_locked = fd < 0;
	if (fd >= 0)
		close(fd);
	return ok && access(s->path, F_OK) == 0;
}

static int is_journal(const struct dirent *entry)
{
	size_t len = strlen(entry->d_name);

	return len > strlen(SUFFIX) && strcmp(entry->d_name + len - strlen(SUFFIX), SUFFIX) == 0;
}

size_t journal_file_list(struct stored_journal **out)
{
	char unreadable[JOURNAL_PATH_BYTES];

	return journal_file_list_checked(out, unreadable);
}

struct listing {
	struct stored_journal *items;
	size_t count, cap;
};

static void list_directory(const char *directory, struct listing *l,
			   char unreadable[static JOURNAL_PATH_BYTES])
{
	struct dirent **names = NULL;
	int found = scandir(directory, &names, is_journal, alphasort);

	if (found < 0 && errno != ENOENT && errno != ENOTDIR)
		text_format(unreadable, JOURNAL_PATH_BYTES, "%s", directory);
	while (found-- > 0) {
		if (l->count < JOURNAL_FILES_MAX) {
			l->items = mem_grow(l->items, &l->cap, l->count + 1, sizeof(*l->items));
			struct stored_journal *s = &l->items[l->count];

			text_format(s->path, sizeof(s->path), "%s/%s", directory,
				    names[found]->d_name);
			if (read_stored(s))
				l->count++;
			else if (access(s->path, F_OK) == 0)
				memcpy(unreadable, s->path, JOURNAL_PATH_BYTES);
		}
		free(names[found]);
	}
	free(names);
}

static int newest_first(const void *a, const void *b)
{
	const struct stored_journal *x = a, *y = b;

	return (x->journal.started_wall_ms < y->journal.started_wall_ms) -
	       (x->journal.started_wall_ms > y->journal.started_wall_ms);
}

size_t journal_file_list_checked(struct stored_journal **out,
				 char unreadable[static JOURNAL_PATH_BYTES])
{
	struct listing l = {.items = NULL};
	char directory[JOURNAL_PATH_BYTES];

	unreadable[0] = '\0';
	for (enum place place = IN_STATE_DIR; place < PLACES; place++) {
		if (!find_place(place, directory))
			continue;
		text_append(directory, sizeof(directory), "/" DIRECTORY);
		list_directory(directory, &l, unreadable);
	}
	if (l.count > 1)
		qsort(l.items, l.count, sizeof(*l.items), newest_first);
	*out = l.items;
	return l.count;
}

void journal_file_prune(int64_t now_wall_ms)
{
	struct stored_journal *all;
	size_t count = journal_file_list(&all);

	for (size_t i = 0; i < count; i++)
		if (!all[i].is_locked &&
		    now_wall_ms - all[i].journal.started_wall_ms > RETENTION_MS)
			unlink(all[i].path);
	free(all);
}
