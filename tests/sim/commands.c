/* Dispatches commands. Unknown commands get the same errors as from a real server. */
#include "config.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "answers.h"
#include "figures.h"

#define HELLO_CHANNEL "__sentinel__:hello"

void answer_text(struct buf *out, const char *text, size_t len)
{
	buf_addf(out, "$%zu\r\n", len);
	buf_add(out, text, len);
	buf_addstr(out, "\r\n");
}

void answer_string(struct buf *out, const char *text)
{
	answer_text(out, text, strlen(text));
}

void answer_error(struct buf *out, const char *text)
{
	buf_addf(out, "-%s\r\n", text);
}

static bool arg_is(const struct command *c, size_t i, const char *word)
{
	return i < c->count && strcasecmp(c->words[i], word) == 0;
}

/* server.c: rejectCommandFormat */
static void unknown(struct buf *out, const struct command *c)
{
	buf_addf(out, "-ERR unknown command '%.128s', with args beginning with: ", c->words[0]);
	for (size_t i = 1; i < c->count; i++)
		buf_addf(out, "'%.128s' ", c->words[i]);
	buf_addstr(out, "\r\n");
}

/* --- commands of all servers ----------------------------------------------------------------- */

static void add_replicas(struct buf *out, const struct group *group)
{
	const struct server *end = group->members + group->master->world->group_size;
	unsigned count = 0;
	char number[24];

	for (const struct server *r = group->members; r < end; r++)
		count += r != group->master && r->down_since_ms == 0;
	buf_addf(out, "*%u\r\n", count);
	for (const struct server *r = group->members; r < end; r++) {
		if (r == group->master || r->down_since_ms != 0)
			continue;
		buf_addstr(out, "*3\r\n");
		answer_string(out, r->host);
		snprintf(number, sizeof(number), "%d", r->port);
		answer_string(out, number);
		snprintf(number, sizeof(number), "%lld", (long long)group_offset(group));
		answer_string(out, number);
	}
}

static void answer_role(struct buf *out, const struct server *s)
{
	const struct world *w = s->world;
	const struct group *group = s->group;

	if (!group) {
		buf_addf(out, "*2\r\n$8\r\nsentinel\r\n*%u\r\n", w->group_count);
		for (unsigned i = 0; i < w->group_count; i++)
			answer_string(out, w->groups[i].name);
		return;
	}
	if (s != group->master) {
		buf_addstr(out, "*5\r\n$5\r\nslave\r\n");
		answer_string(out, group->master->host);
		buf_addf(out, ":%d\r\n", group->master->port);
		answer_string(out, group->master->down_since_ms ? "connect" : "connected");
		buf_addf(out, ":%lld\r\n", (long long)group_offset(group));
		return;
	}
	buf_addf(out, "*3\r\n$6\r\nmaster\r\n:%lld\r\n", (long long)group_offset(group));
	add_replicas(out, group);
}

static void answer_clients(struct buf *out, const struct server *s)
{
	struct buf line = BUF_INIT;

	buf_addf(
	    &line,
	    "id=7 addr=%s:50036 laddr=%s:%d fd=9 name= age=0 idle=0 flags=N db=0 sub=0 psub=0 "
	    "ssub=0 multi=-1 qbuf=26 qbuf-free=20448 argv-mem=10 multi-mem=0 rbs=16384 rbp=16384 "
	    "obl=0 oll=0 omem=0 tot-mem=37658 events=r cmd=client|list user=default redir=-1 "
	    "resp=2\n",
	    s->host, s->host, s->port);
	answer_text(out, line.data, line.len);
	buf_free(&line);
}

static bool answer_any(struct buf *out, const struct server *s, const struct command *c)
{
	if (arg_is(c, 0, "ping"))
		buf_addstr(out, "+PONG\r\n");
	else if (arg_is(c, 0, "echo"))
		answer_error(out, "ERR wrong number of arguments for 'echo' command");
	else if (arg_is(c, 0, "info"))
		answer_info(out, s, c);
	else if (arg_is(c, 0, "role"))
		answer_role(out, s);
	else if (arg_is(c, 0, "client") && (arg_is(c, 1, "list") || arg_is(c, 1, "info")))
		answer_clients(out, s);
	else if (arg_is(c, 0, "client"))
		buf_addstr(out, "+OK\r\n");
	else
		return false;
	return true;
}

/* --- data node commands ---------------------------------------------------------------------- */

/* Returns the value of a setting, or NULL if it is unknown. */
static const char *value_of(const struct server *s, const char *name, char timeout[24])
{
	static const char *const values[][2] = {
	    {"cluster-replica-validity-factor", "10"},
	    {"repl-ping-replica-period", "10"},
	    {"min-replicas-to-write", "0"},
	    {"cluster-allow-reads-when-down", "no"},
	    {"client-output-buffer-limit",
	     "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60"},
	    {"save", "3600 1 300 100 60 10000"},
	    {"protected-mode", "no"},
	    {"bind", "127.0.0.1"},
	    {"disable-thp", "yes"},
	    {"cluster-require-full-coverage", "yes"},
	    {"cluster-migration-barrier", "1"},
	    {"cluster-allow-replica-migration", "yes"}};

	snprintf(timeout, 24, "%lld", (long long)s->world->timeout_ms);
	if (strcasecmp(name, "cluster-node-timeout") == 0)
		return timeout;
	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++)
		if (strcasecmp(name, values[i][0]) == 0)
			return values[i][1];
	return NULL;
}

/* CONFIG GET NAME... */
static void answer_config(struct buf *out, const struct server *s, const struct command *c)
{
	struct buf pairs = BUF_INIT;
	char timeout[24];
	size_t known = 0;

	for (size_t i = 2; i < (size_t)c->count; i++) {
		const char *value = value_of(s, c->words[i], timeout);

		if (!value)
			continue;
		answer_string(&pairs, c->words[i]);
		answer_string(&pairs, value);
		known++;
	}
	buf_addf(out, "*%zu\r\n", 2 * known);
	buf_add(out, buf_str(&pairs), pairs.len);
	buf_free(&pairs);
}

static void answer_cluster(struct buf *out, const struct server *s, const struct command *c)
{
	if (!s->world->is_cluster)
		answer_error(out, "ERR This instance has cluster support disabled");
	else if (arg_is(c, 1, "info"))
		answer_cluster_info(out, s);
	else if (arg_is(c, 1, "nodes"))
		answer_cluster_nodes(out, s);
	else if (arg_is(c, 1, "countkeysinslot"))
		buf_addstr(out, ":11\r\n");
	else if (arg_is(c, 1, "myid"))
		answer_string(out, s->id);
	else
		buf_addf(out, "-ERR unknown subcommand '%.128s'. Try CLUSTER HELP.\r\n",
			 c->words[1]);
}

static bool answer_data(struct buf *out, const struct server *s, const struct command *c)
{
	if (arg_is(c, 0, "cluster") && c->count > 1)
		answer_cluster(out, s, c);
	else if (arg_is(c, 0, "config") && arg_is(c, 1, "get") && c->count > 2)
		answer_config(out, s, c);
	else if (arg_is(c, 0, "dbsize"))
		buf_addf(out, ":%lld\r\n", (long long)figures_of(s).keys);
	else if (arg_is(c, 0, "pubsub") && arg_is(c, 1, "numsub") && arg_is(c, 2, HELLO_CHANNEL))
		buf_addf(out, "*2\r\n$18\r\n" HELLO_CHANNEL "\r\n:%u\r\n",
			 s->world->sentinel_count);
	else
		return false;
	return true;
}

/* --- Sentinel commands ----------------------------------------------------------------------- */

static const struct group *find_group(const struct world *w, const char *name)
{
	for (unsigned i = 0; i < w->group_count; i++)
		if (strcmp(w->groups[i].name, name) == 0)
			return &w->groups[i];
	return NULL;
}

static void answer_quorum(struct buf *out, const struct world *w)
{
	unsigned up = 0;

	for (unsigned i = 0; i < w->sentinel_count; i++)
		up += world_sentinel(w, i)->down_since_ms == 0;
	if (up > w->sentinel_count / 2)
		buf_addf(out,
			 "+OK %u usable Sentinels. Quorum and failover authorization can be "
			 "reached\r\n",
			 up);
	else
		buf_addf(
		    out,
		    "-NOQUORUM %u usable Sentinels. Not enough available Sentinels to reach the "
		    "specified quorum for this master. Not enough available Sentinels to reach "
		    "the majority and authorize a failover\r\n",
		    up);
}

static void answer_for_group(struct buf *out, const struct server *s, const struct command *c)
{
	const struct group *group = find_group(s->world, c->words[2]);

	if (!group)
		answer_error(out, "ERR No such master with that name");
	else if (arg_is(c, 1, "master"))
		answer_sentinel_master(out, s, group);
	else if (arg_is(c, 1, "replicas") || arg_is(c, 1, "slaves"))
		answer_sentinel_replicas(out, s, group);
	else if (arg_is(c, 1, "sentinels"))
		answer_sentinel_peers(out, s, group);
	else if (arg_is(c, 1, "ckquorum"))
		answer_quorum(out, s->world);
	else
		buf_addf(out, "-ERR unknown subcommand '%.128s'. Try SENTINEL HELP.\r\n",
			 c->words[1]);
}

static bool answer_sentinel(struct buf *out, const struct server *s, const struct command *c)
{
	if (!arg_is(c, 0, "sentinel") || c->count < 2)
		return false;
	if (arg_is(c, 1, "myid"))
		answer_string(out, s->id);
	else if (arg_is(c, 1, "masters"))
		answer_sentinel_masters(out, s);
	else if (c->count > 2)
		answer_for_group(out, s, c);
	else
		buf_addf(out, "-ERR unknown subcommand '%.128s'. Try SENTINEL HELP.\r\n",
			 c->words[1]);
	return true;
}

void answer_command(struct client *c, struct server *s, const struct command *command)
{
	static struct buf out;
	bool is_known;

	buf_reset(&out);
	if ((arg_is(command, 0, "psubscribe") || arg_is(command, 0, "subscribe")) &&
	    command->count == 2) {
		client_subscribe(c, command->words[1]);
		buf_addf(&out, "*3\r\n%s",
			 arg_is(command, 0, "subscribe") ? "$9\r\nsubscribe\r\n"
							 : "$10\r\npsubscribe\r\n");
		answer_string(&out, command->words[1]);
		buf_addstr(&out, ":1\r\n");
		client_reply(c, &out);
		return;
	}
	is_known = answer_any(&out, s, command) ||
		   (s->group ? answer_data(&out, s, command) : answer_sentinel(&out, s, command));
	if (!is_known)
		unknown(&out, command);
	client_reply(c, &out);
}
