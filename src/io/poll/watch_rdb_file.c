/* No command reports a dump.rdb that a server did not load, but the directory of a server on this machine shows it.
 *
 * The answer to CONFIG GET dir starts a background job, because the directory may be a dead mount. When the job has ended, the
 * setting is requested again, and that answer carries the result into the model and the recording. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"

#define EMPTY_DUMP_BYTES 256  /* a dump without keys is smaller */
#define START_SLACK_S    3    /* INFO counts whole seconds */
#define DISK_WAIT_MS     1000 /* --once waits this long for the job */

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

struct dump_check {
	struct entry *entry;        /* not for the job's thread */
	struct background_job *job; /* NULL: it has ended */
	int64_t begun_ms;
	char run_id[sizeof(((struct info_facts *)NULL)->run_id)];
	char folder[PATH_MAX];
	int64_t started_s;
	long long bytes;
};

static void read_folder(void *data)
{
	struct dump_check *c = data;

	c->bytes = unread_bytes(c->folder, c->started_s);
}

static void ask_again(void *data)
{
	struct dump_check *c = data;
	struct link *link = c->entry->link;

	c->job = NULL;
	if (link && link_is_up(link))
		link_ask(link, ASK_CONFIG, server_config_name(CONFIG_UNREAD_DUMP), 0);
}

static void start_check(struct entry *e, const struct node *n, const char *folder)
{
	struct dump_check *c = mem_alloc(sizeof(*c));

	c->entry = e;
	c->begun_ms = clock_mono_ms();
	memcpy(c->run_id, n->info.run_id, sizeof(c->run_id));
	snprintf(c->folder, sizeof(c->folder), "%s", folder);
	c->started_s = clock_wall_ms() / 1000 - n->info.uptime_s;
	c->job = background_job_start(e->watch->config.loop, read_folder, ask_again, c);
	e->dump_check = c;
}

void watch_forget_dump(struct entry *e)
{
	struct dump_check *c = e->dump_check;

	e->dump_check = NULL;
	if (c && c->job)
		background_job_cancel(c->job, 0, free);
	else
		free(c);
}

bool watch_dump_is_pending(const struct entry *e)
{
	const struct dump_check *c = e->dump_check;

	return c && c->job && clock_mono_ms() - c->begun_ms < DISK_WAIT_MS;
}

/* Returns the result of a check that has ended. Otherwise starts one, unless one runs, and returns -1. */
static long long take_result(struct entry *e, const struct node *n, const char *folder)
{
	const struct dump_check *c = e->dump_check;
	long long bytes;

	if (c && c->job)
		return -1;
	bytes = c && strcmp(c->run_id, n->info.run_id) == 0 ? c->bytes : -1;
	watch_forget_dump(e);
	if (bytes < 0)
		start_check(e, n, folder);
	return bytes;
}

const struct reply *watch_pick_dump(struct entry *e, const struct reply *reply,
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
	if (n && folder->type == REPLY_STRING && server_started_with_empty_aof(n))
		bytes = take_result(e, n, folder->str);
	snprintf(out->text, sizeof(out->text), "%lld", bytes);
	out->value =
	    (struct reply){.type = REPLY_STRING, .str = out->text, .len = strlen(out->text)};
	out->whole = (struct reply){.type = REPLY_ARRAY, .elements = out->elements};
	for (size_t i = 0; i < reply->element_count && i < most; i++) {
		bool is_folder = reply->elements[i] == folder;

		if (is_folder && bytes < 0)
			out->whole.element_count--; /* drops the setting's name, too */
		else
			out->elements[out->whole.element_count++] =
			    is_folder ? &out->value : reply->elements[i];
	}
	return &out->whole;
}
