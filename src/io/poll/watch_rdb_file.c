/* Detects a dump.rdb that a local server did not load. No command reports that, so the server's
 * directory is inspected.
 *
 * The reply to CONFIG GET dir starts a background job, because the directory may be a dead mount.
 * When the job has ended, the setting is requested again, and that reply carries the result into
 * the model and the recording. */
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

static bool stat_in(const char *directory, const char *name, struct stat *out)
{
	char path[PATH_MAX];
	int len = snprintf(path, sizeof(path), "%s/%s", directory, name);

	return len > 0 && (size_t)len < sizeof(path) && stat(path, out) == 0;
}

/* Returns the size of a dump.rdb that predates the server's start, or 0. A forwarded port may lead
 * to another host, so the directory must also have an AOF that was modified since that start. */
static long long unread_bytes(const char *directory, int64_t started_s)
{
	struct stat dump, log;

	if (directory[0] != '/' || !stat_in(directory, "dump.rdb", &dump) ||
	    (!stat_in(directory, "appendonlydir", &log) &&
	     !stat_in(directory, "appendonly.aof", &log)))
		return 0;
	if (!S_ISREG(dump.st_mode) || dump.st_size < EMPTY_DUMP_BYTES ||
	    dump.st_mtime > started_s + START_SLACK_S || log.st_mtime < started_s - START_SLACK_S)
		return 0;
	return dump.st_size;
}

struct dump_check {
	struct entry *entry;        /* the job's thread must not use this */
	struct background_job *job; /* NULL once the job has ended */
	int64_t job_start_ms;
	char run_id[sizeof(((struct info_facts *)NULL)->run_id)];
	char directory[PATH_MAX];
	int64_t started_s;
	long long bytes;
};

static void inspect_directory(void *data)
{
	struct dump_check *c = data;

	c->bytes = unread_bytes(c->directory, c->started_s);
}

static void repeat_config_get(void *data)
{
	struct dump_check *c = data;
	struct link *link = c->entry->link;

	c->job = NULL;
	if (link && link_is_up(link))
		link_ask(link, ASK_CONFIG, server_config_name(CONFIG_UNREAD_DUMP), 0);
}

static void start_check(struct entry *e, const struct node *n, const char *directory)
{
	struct dump_check *c = mem_alloc(sizeof(*c));

	c->entry = e;
	c->job_start_ms = clock_mono_ms();
	memcpy(c->run_id, n->info.run_id, sizeof(c->run_id));
	snprintf(c->directory, sizeof(c->directory), "%s", directory);
	c->started_s = clock_wall_ms() / 1000 - n->info.uptime_s;
	c->job =
	    background_job_start(e->watch->config.loop, inspect_directory, repeat_config_get, c);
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

	return c && c->job && clock_mono_ms() - c->job_start_ms < DISK_WAIT_MS;
}

/* Returns the dump's size if a check has finished. Otherwise ensures that a check runs, and returns
 * -1. */
static long long collect_result(struct entry *e, const struct node *n, const char *directory)
{
	const struct dump_check *c = e->dump_check;
	long long bytes;

	if (c && c->job)
		return -1;
	bytes = c && strcmp(c->run_id, n->info.run_id) == 0 ? c->bytes : -1;
	watch_forget_dump(e);
	if (bytes < 0)
		start_check(e, n, directory);
	return bytes;
}

const struct reply *watch_pick_dump(struct entry *e, const struct reply *reply,
				    struct picked_dump *out)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct reply *directory =
	    reply->type == REPLY_ARRAY ? reply_value(reply, server_config_name(CONFIG_UNREAD_DUMP))
				       : NULL;
	size_t capacity = sizeof(out->elements) / sizeof(out->elements[0]);
	long long bytes = 0;

	if (!directory)
		return reply;
	if (n && directory->type == REPLY_STRING && server_started_with_empty_aof(n))
		bytes = collect_result(e, n, directory->str);
	snprintf(out->text, sizeof(out->text), "%lld", bytes);
	out->value =
	    (struct reply){.type = REPLY_STRING, .str = out->text, .len = strlen(out->text)};
	out->whole = (struct reply){.type = REPLY_ARRAY, .elements = out->elements};
	for (size_t i = 0; i < reply->element_count && i < capacity; i++) {
		bool is_directory = reply->elements[i] == directory;

		if (is_directory && bytes < 0)
			out->whole.element_count--; /* drops the setting's name, too */
		else
			out->elements[out->whole.element_count++] =
			    is_directory ? &out->value : reply->elements[i];
	}
	return &out->whole;
}
