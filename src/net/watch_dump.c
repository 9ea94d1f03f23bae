/* No command tells whether a server has a dump.rdb that it did not load. Of a server on this machine its folder does. */
#include "config.h"
#include "net/watch_private.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/thread.h"

#define EMPTY_DUMP_BYTES 256 /* a dump without keys is smaller */
#define START_SLACK_S    3   /* INFO counts whole seconds */
#define DISK_WAIT_MS     200

static bool stat_in(const char *folder, const char *name, struct stat *out)
{
	char path[PATH_MAX];
	int len = snprintf(path, sizeof(path), "%s/%s", folder, name);

	return len > 0 && (size_t)len < sizeof(path) && stat(path, out) == 0;
}

/* A forwarded port leads to another machine, so the folder counts only if it has an append-only file of this server's time. */
static long long unread_bytes(const char *folder, int64_t started_s)
{
	struct stat dump, log;

	if (folder[0] != '/' || !stat_in(folder, "dump.rdb", &dump) ||
	    (!stat_in(folder, "appendonlydir", &log) && !stat_in(folder, "appendonly.aof", &log)))
		return 0;
	if (!S_ISREG(dump.st_mode) || dump.st_size < EMPTY_DUMP_BYTES ||
	    dump.st_mtime > started_s + START_SLACK_S || log.st_mtime < started_s - START_SLACK_S)
		return 0;
	return dump.st_size;
}

/* Holds the question and the answer of a look at a folder. Only the thread uses it while that runs. */
static struct {
	pthread_mutex_t lock;
	pthread_cond_t ended;
	bool has_cond, runs;
	char folder[PATH_MAX];
	int64_t started_s;
	long long bytes;
} disk = {.lock = PTHREAD_MUTEX_INITIALIZER};

static void *look_at_disk(void *unused)
{
	long long bytes = unread_bytes(disk.folder, disk.started_s);

	pthread_mutex_lock(&disk.lock);
	disk.bytes = bytes;
	disk.runs = false;
	pthread_cond_signal(&disk.ended);
	pthread_mutex_unlock(&disk.lock);
	return unused;
}

/* The server names the folder, which may be a dead mount here. The loop waits for it briefly, and only once: no other look
 * starts while one hangs. */
static long long unread_bytes_in_time(const char *folder, int64_t started_s)
{
	struct timespec until = clock_mono_in(DISK_WAIT_MS);
	long long bytes = 0;

	pthread_mutex_lock(&disk.lock);
	if (!disk.has_cond)
		thread_cond_init(&disk.ended);
	disk.has_cond = true;
	if (!disk.runs) {
		snprintf(disk.folder, sizeof(disk.folder), "%s", folder);
		disk.started_s = started_s;
		disk.bytes = 0;
		disk.runs = thread_start(NULL, 0, look_at_disk, NULL);
		while (disk.runs && pthread_cond_timedwait(&disk.ended, &disk.lock, &until) == 0)
			continue;
		bytes = disk.bytes;
	}
	pthread_mutex_unlock(&disk.lock);
	return bytes;
}

const struct reply *watch_pick_dump(const struct entry *e, const struct reply *reply,
				    struct picked_dump *out)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct reply *folder =
	    reply->type == REPLY_ARRAY ? reply_value(reply, server_config_name(CONFIG_UNREAD_DUMP))
				       : NULL;
	size_t most = sizeof(out->elements) / sizeof(out->elements[0]);
	long long bytes = 0;

	if (!folder)
		return reply;
	if (n && folder->type == REPLY_STRING && server_began_new_file(n))
		bytes =
		    unread_bytes_in_time(folder->str, clock_wall_ms() / 1000 - n->info.uptime_s);
	snprintf(out->text, sizeof(out->text), "%lld", bytes);
	out->value =
	    (struct reply){.type = REPLY_STRING, .str = out->text, .len = strlen(out->text)};
	out->whole = (struct reply){.type = REPLY_ARRAY, .elements = out->elements};
	for (size_t i = 0; i < reply->element_count && i < most; i++)
		out->elements[out->whole.element_count++] =
		    reply->elements[i] == folder ? &out->value : reply->elements[i];
	return &out->whole;
}
