/* No command tells whether a server has a dump.rdb that it did not load. Of a server on this machine its folder does. */
#include "config.h"
#include "net/watch_private.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/clock.h"

#define EMPTY_DUMP_BYTES 256 /* a dump without keys is smaller */
#define START_SLACK_S    3   /* INFO counts whole seconds */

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
		bytes = unread_bytes(folder->str, clock_wall_ms() / 1000 - n->info.uptime_s);
	snprintf(out->text, sizeof(out->text), "%lld", bytes);
	out->value =
	    (struct reply){.type = REPLY_STRING, .str = out->text, .len = strlen(out->text)};
	out->whole = (struct reply){.type = REPLY_ARRAY, .elements = out->elements};
	for (size_t i = 0; i < reply->element_count && i < most; i++)
		out->elements[out->whole.element_count++] =
		    reply->elements[i] == folder ? &out->value : reply->elements[i];
	return &out->whole;
}
