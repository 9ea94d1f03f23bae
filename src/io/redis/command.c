#include "io/redis/parse.h"

#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "io/redis/acl_rules.h"
#include "io/redis/resp.h"
#include "model/node_settings.h"
#include "model/server_config.h"

#define COMMAND_WORDS_MAX 4

/* By question; the argument (a master's name, settings) is added where has_arg. */
static const struct {
	const char *words[COMMAND_WORDS_MAX];
	bool has_arg;
} commands[ASK_COUNT] = {
	[ASK_INFO] = { { "INFO" }, false },
	[ASK_COMMANDS] = { { "INFO", "commandstats" }, false },
	[ASK_SLOW_LOG] = { { "SLOWLOG", "GET", "16" }, false }, /* SLOW_CALLS_MAX */
	[ASK_LARGE_REPLIES] = { { "COMMANDLOG", "GET", "16", "large-reply" }, false },
	[ASK_ROLE] = { { "ROLE" }, false },
	[ASK_SENTINEL_MYID] = { { "SENTINEL", "MYID" }, false },
	[ASK_SENTINEL_MASTERS] = { { "SENTINEL", "MASTERS" }, false },
	[ASK_SENTINEL_REPLICAS] = { { "SENTINEL", "REPLICAS" }, true },
	[ASK_SENTINEL_SENTINELS] = { { "SENTINEL", "SENTINELS" }, true },
	[ASK_SENTINEL_CKQUORUM] = { { "SENTINEL", "CKQUORUM" }, true },
	[ASK_SENTINEL_WATCHERS] = { { "PUBSUB", "NUMSUB", SENTINEL_HELLO_CHANNEL }, false },
	[ASK_SENTINEL_HELLO] = { { "SUBSCRIBE", SENTINEL_HELLO_CHANNEL }, false },
	[ASK_INFO_CACHE] = { { "SENTINEL", "INFO-CACHE" }, true },
	[ASK_CLUSTER_SHARDS] = { { "CLUSTER", "SHARDS" }, false },
	[ASK_CLUSTER_INFO] = { { "CLUSTER", "INFO" }, false },
	[ASK_CLUSTER_NODES] = { { "CLUSTER", "NODES" }, false },
	[ASK_CONFIG] = { { "CONFIG", "GET" }, true }, /* append_split */
	[ASK_SETTINGS] = { { "CONFIG", "GET" }, true },
	[ASK_UNWRITTEN] = { { "INFO", "commandstats" }, false },
	[ASK_USERS] = { { "ACL", "USERS" }, false },
	[ASK_COMPARED_SETTINGS] = { { "CONFIG", "GET" }, true },
	[ASK_ACL_RULES] = { { "ACL", "LIST" }, false },
	[ASK_PING] = { { "PING" }, false },
	[ASK_KNOCK] = { { "QUIT" }, false },
	[ASK_CLIENTS] = { { "CLIENT", "LIST" }, false },
	[ASK_COMMAND_INFO] = { { "COMMAND", "INFO" }, true },
	[ASK_CULPRITS] = { { "CLIENT", "LIST" }, false },
	[ASK_APPLICATIONS] = { { "CLIENT", "LIST" }, false },
	[ASK_FUNCTION] = { { "FUNCTION", "STATS" }, false },
	[ASK_ACL_LOG] = { { "ACL", "LOG" }, false },
	[ASK_MIGRATIONS] = { { "CLUSTER", "GETSLOTMIGRATIONS" }, false },
	[ASK_SLOT_KEYS] = { { "CLUSTER", "COUNTKEYSINSLOT" }, true },
	[ASK_SLOT_STATS] = { { "CLUSTER", "SLOT-STATS", "SLOTSRANGE" }, true }, /* append_split */
	[ASK_STARTERS] = { { "CLIENT", "LIST", "TYPE", "normal" }, false },
	[ASK_LINK_AGE] = { { "CLIENT", "LIST", "TYPE" }, true },
	[ASK_REWRITES] = { { "INFO", "commandstats" }, false },
	[ASK_MESSAGE] = { { "PSUBSCRIBE", "*" }, false },
};

/* Of what takes several words none has a blank. */
static void append_split(struct buf *out, enum question q, const char *words)
{
	const char *argv[COMMAND_WORDS_MAX + CONFIG_COUNT];
	char *copy = mem_strdup(words), *rest = NULL;
	int argc = 0;

	for (; argc < COMMAND_WORDS_MAX && commands[q].words[argc]; argc++)
		argv[argc] = commands[q].words[argc];
	for (char *word = strtok_r(copy, " ", &rest); word && argc < COMMAND_WORDS_MAX + CONFIG_COUNT;
	     word = strtok_r(NULL, " ", &rest))
		argv[argc++] = word;
	resp_add_command(out, argc, argv);
	free(copy);
}

/* Hundreds of nodes in a row get the same sections. */
static void append_brief_info(struct buf *out, const char *sections)
{
	static struct buf last, made;

	if (strcmp(buf_str(&last), sections) != 0) {
		buf_reset(&last);
		buf_reset(&made);
		buf_addstr(&last, sections);
		append_split(&made, ASK_INFO, sections);
	}
	buf_add(out, made.data, made.len);
}

static void append_settings(struct buf *out, const char *(*name)(size_t))
{
	const char *argv[2 + SETTINGS_MAX] = { "CONFIG", "GET" };
	int argc = 2;

	for (size_t i = 0; name(i); i++)
		argv[argc++] = name(i);
	resp_add_command(out, argc, argv);
}

void command_append(struct buf *out, enum question q, const char *arg)
{
	static struct buf made[ASK_COUNT];
	const char *argv[COMMAND_WORDS_MAX + 1];
	int argc = 0;

	if ((unsigned)q >= ASK_COUNT || !commands[q].words[0])
		return;
	if (q == ASK_INFO && arg && arg[0]) {
		append_brief_info(out, arg);
		return;
	}
	if (q == ASK_CONFIG || q == ASK_SLOT_STATS) {
		append_split(out, q, arg ? arg : "");
		return;
	}
	if ((q == ASK_SETTINGS || q == ASK_COMPARED_SETTINGS) && !(arg && arg[0])) {
		append_settings(out, q == ASK_SETTINGS ? settings_name : compared_setting_name);
		return;
	}
	if (q == ASK_ACL_RULES && arg && arg[0]) {
		/* Before 7.0, only a pattern gets both settings. Valkey keeps their names. */
		if (strcmp(arg, ARG_REPLICATION_LOGIN) == 0)
			RESP_ADD_COMMAND(out, "CONFIG", "GET", "master*");
		else if (strcmp(arg, ARG_REQUIRED_PASSWORD) == 0)
			RESP_ADD_COMMAND(out, "CONFIG", "GET", "requirepass");
		else
			acl_commands_request(out);
		return;
	}
	if (q == ASK_MIGRATIONS && arg && arg[0]) {
		RESP_ADD_COMMAND(out, "CLUSTER", "MIGRATION", "STATUS", "ALL");
		return;
	}
	if (q == ASK_APPLICATIONS && arg && arg[0]) {
		RESP_ADD_COMMAND(out, "CLIENT", "LIST", "FLAGS", "O");
		return;
	}
	if (!commands[q].has_arg && made[q].len) {
		buf_add(out, made[q].data, made[q].len);
		return;
	}
	while (argc < COMMAND_WORDS_MAX && commands[q].words[argc]) {
		argv[argc] = commands[q].words[argc];
		argc++;
	}
	if (commands[q].has_arg)
		argv[argc++] = arg ? arg : "";
	if (commands[q].has_arg) {
		resp_add_command(out, argc, argv);
		return;
	}
	resp_add_command(&made[q], argc, argv);
	buf_add(out, made[q].data, made[q].len);
}
