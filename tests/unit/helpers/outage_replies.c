/* The commands that the rig's servers accept beyond outage_commands.c; see outage_rig.h. */
#include <ctype.h>
#include <fnmatch.h>

#include "base/text.h"
#include "io/redis/resp.h"
#include "outage_rig_private.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct {
	int server;
	const char *pattern, *error; /* pattern NULL: it has ended */
} rules[RIG_RULES_MAX];
static int rule_count;
static const char *awaited;
static bool has_arrived;

static bool matches(const char *pattern, const char *line)
{
	return (pattern[0] == line[0] || pattern[0] == '*') && fnmatch(pattern, line, 0) == 0;
}

void reply_text(struct buf *out, const char *format, ...)
{
	struct buf text = BUF_INIT;
	va_list ap;

	va_start(ap, format);
	buf_vaddf(&text, format, ap);
	va_end(ap);
	resp_add_bulk(out, buf_str(&text), text.len);
	buf_free(&text);
}

static struct rig_server *extras_of(int server)
{
	struct rig_server *extras = &rig.servers[server];

	if (extras->run != 0 && extras->run != rig.o.servers[server].run)
		*extras = (struct rig_server){0};
	extras->run = rig.o.servers[server].run;
	return extras;
}

/* --- settings --------------------------------------------------------------------------------- */

void rig_set(int server, const char *name, const char *value)
{
	struct rig_server *s = extras_of(server);
	size_t i = 0;

	while (s->settings[i].name[0] != '\0' && strcmp(s->settings[i].name, name) != 0)
		i++;
	if (i == RIG_SETTINGS_MAX - 1)
		abort();
	text_format(s->settings[i].name, sizeof(s->settings[i].name), "%s", name);
	text_format(s->settings[i].value, sizeof(s->settings[i].value), "%s", value);
}

/* Those of Redis 7.0, apart from protected-mode and bind. */
static const char *const defaults[][2] = {
    {"appendfsync", "everysec"},
    {"appendonly", "no"},
    {"bind", "* -::*"},
    {"client-output-buffer-limit",
     "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60"},
    {"cluster-node-timeout", "5000"},
    {"databases", "16"},
    {"masterauth", ""},
    {"masteruser", ""},
    {"maxclients", "10000"},
    {"maxmemory", "0"},
    {"maxmemory-policy", "noeviction"},
    {"min-replicas-max-lag", "10"},
    {"min-replicas-to-write", "0"},
    {"protected-mode", "no"},
    {"repl-backlog-size", "1048576"},
    {"repl-diskless-sync", "yes"},
    {"repl-ping-replica-period", "10"},
    {"repl-timeout", "60"},
    {"replica-priority", "100"},
    {"replica-read-only", "yes"},
    {"save", "3600 1"},
};

static void add_setting(int server, const char *name, const char *value, struct buf *out)
{
	const struct outage_server *s = &rig.o.servers[server];
	const struct rig_server *extras = extras_of(server);

	for (size_t i = 0; extras->settings[i].name[0] != '\0'; i++)
		if (strcmp(extras->settings[i].name, name) == 0)
			value = extras->settings[i].value;
	reply_text(out, "%s", name);
	if (strcmp(name, "replica-priority") == 0)
		reply_text(out, "%d", s->setup.priority);
	else if (strcmp(name, "min-replicas-to-write") == 0)
		reply_text(out, "%d", s->min_replicas);
	else if (strcmp(name, "save") == 0 && s->persistence != PERSISTS_SNAPSHOTS)
		reply_text(out, "%s", "");
	else
		reply_text(out, "%s", value);
}

static void config_get(struct wire *c, const struct rig_command *command)
{
	struct buf pairs = BUF_INIT;
	int count = 0;

	for (size_t i = 0; i < COUNT(defaults); i++)
		for (int k = 2; k < command->argc; k++)
			if (matches(command->argv[k], defaults[i][0])) {
				add_setting(command->server, defaults[i][0], defaults[i][1],
					    &pairs);
				count += 2;
				break;
			}
	buf_addf(&c->public.out, "*%d\r\n%s", count, buf_str(&pairs));
	buf_free(&pairs);
}

/* --- state ------------------------------------------------------------------------------------ */

static void add_sentinel_info(int server, struct buf *text)
{
	const struct outage_server *s = &rig.o.servers[server];

	buf_addf(
	    text,
	    "# Server\r\nredis_version:7.0.15\r\nredis_mode:sentinel\r\nrun_id:%040d\r\n"
	    "uptime_in_seconds:%d\r\n%s# Sentinel\r\nsentinel_masters:%d\r\nsentinel_tilt:0\r\n",
	    s->run, (int)((rig.o.w.now - s->started_ms) / 1000),
	    rig.o.is_valkey_9 ? "server_name:valkey\r\nvalkey_version:9.1.0\r\n" : "",
	    s->setup.monitored >= 0);
}

static void info(struct wire *c, const struct rig_command *command)
{
	const char *extra = extras_of(command->server)->info;
	struct buf text = BUF_INIT;
	int clients = 0, blocked = 0;

	FOR_EACH_CONNECTION(other, command->server)
	{
		clients += !other->public.is_replica;
		blocked += other->is_blocked;
	}
	if (outage_is_sentinel(&rig.o, command->server))
		add_sentinel_info(command->server, &text);
	else
		outage_info(&rig.o, command->server, &text);
	buf_addf(&text,
		 "# Clients\r\ntcp_port:%d\r\nconnected_clients:%d\r\nblocked_clients:%d\r\n%s",
		 OUTAGE_PORT + command->server, clients, blocked, extra ? extra : "");
	resp_add_bulk(&c->public.out, text.data, text.len);
	buf_free(&text);
}

static void command_stats(struct wire *c, const struct rig_command *command)
{
	static const char rest[] = "usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0\r\n";
	const struct rig_server *s = extras_of(command->server);

	reply_text(
	    &c->public.out,
	    "# Commandstats\r\ncmdstat_replicaof:calls=%d,%scmdstat_config|rewrite:calls=%d,%s",
	    s->role_changes, rest, s->rewrites, rest);
}

static void role(struct wire *c, const struct rig_command *command)
{
	const struct outage_server *s = &rig.o.servers[command->server];
	struct buf *out = &c->public.out, replicas = BUF_INIT;
	int count = 0;

	if (s->upstream != AS_MASTER) {
		buf_addstr(out, "*5\r\n$5\r\nslave\r\n");
		reply_text(out, "%s", rig.o.servers[s->upstream].setup.ip);
		buf_addf(out, ":%d\r\n", s->is_parked ? 0 : OUTAGE_PORT + s->upstream);
		reply_text(out, "%s", s->is_linked ? "connected" : "connect");
		buf_addf(out, ":%d\r\n", s->is_linked ? s->memory.offset : -1);
		return;
	}
	for (int i = 0; i < rig.o.count; i++) {
		const struct outage_server *replica = &rig.o.servers[i];

		if (!replica->is_linked || replica->upstream != command->server)
			continue;
		buf_addstr(&replicas, "*3\r\n");
		reply_text(&replicas, "%s", replica->setup.ip);
		reply_text(&replicas, "%d", OUTAGE_PORT + i);
		reply_text(&replicas, "%d", replica->memory.offset);
		count++;
	}
	buf_addf(out, "*3\r\n$6\r\nmaster\r\n:%d\r\n*%d\r\n%s", s->memory.offset, count,
		 buf_str(&replicas));
	buf_free(&replicas);
}

static void reply_cluster_nodes(struct wire *c, const struct rig_command *command)
{
	struct buf text = BUF_INIT;

	outage_cluster_nodes(&rig.o, command->server, &text);
	resp_add_bulk(&c->public.out, text.data, text.len);
	buf_free(&text);
}

static void reply_cluster_info(struct wire *c, const struct rig_command *command)
{
	struct cluster_info_facts f = outage_cluster_info(&rig.o);

	reply_text(&c->public.out,
		   "cluster_state:%s\r\ncluster_slots_assigned:16384\r\ncluster_size:%d\r\n"
		   "cluster_current_epoch:%d\r\n%s",
		   f.state_ok ? "ok" : "fail", (int)f.size, (int)f.current_epoch,
		   rig.o.servers[command->server].was_elected
		       ? "cluster_stats_messages_auth-req_sent:2\r\n"
		       : "");
}

/* --- clients ---------------------------------------------------------------------------------- */

static void client_list(struct wire *c, const struct rig_command *command)
{
	const char *extra = extras_of(command->server)->clients;
	struct buf text = BUF_INIT;

	FOR_EACH_CONNECTION(other, command->server)
	buf_addf(&text,
		 "id=%d addr=127.0.0.1:%d name=%s age=%d idle=%d flags=%s db=0 sub=0 psub=%d "
		 "cmd=%s user=default\n",
		 other->public.id, 40000 + other->public.id, other->public.name,
		 (int)((rig.o.w.now - other->opened_ms) / 1000),
		 (int)((rig.o.w.now - other->used_ms) / 1000),
		 other->public.is_replica ? "S"
		 : other->is_subscribed   ? "P"
		 : other->is_blocked      ? "b"
					  : "N",
		 other->is_subscribed, other->last_command);
	reply_text(&c->public.out, "%s%s", buf_str(&text), extra ? extra : "");
	buf_free(&text);
}

static void list_master_link(struct wire *c, const struct rig_command *command)
{
	const struct outage_server *s = &rig.o.servers[command->server];

	if (s->is_linked)
		reply_text(&c->public.out, "id=1 addr=%s:%d name= age=%d idle=0 flags=M cmd=ping\n",
			   rig.o.servers[s->upstream].setup.ip, OUTAGE_PORT + s->upstream,
			   (int)((rig.o.w.now - s->role_ms) / 1000));
	else
		reply_text(&c->public.out, "%s", "");
}

static void client_id(struct wire *c, const struct rig_command *command)
{
	(void)command;
	buf_addf(&c->public.out, ":%d\r\n", c->public.id);
}

static void auth(struct wire *c, const struct rig_command *command)
{
	c->has_logged_in =
	    rig.password && strcmp(command->argv[command->argc - 1], rig.password) == 0;
	buf_addstr(&c->public.out,
		   c->has_logged_in ? "+OK\r\n"
		   : rig.password
		       ? "-WRONGPASS invalid username-password pair or user is disabled.\r\n"
		       : "-ERR AUTH <password> called without any password configured for the "
			 "default user\r\n");
}

static void set_name(struct wire *c, const struct rig_command *command)
{
	text_format(c->public.name, sizeof(c->public.name), "%s", command->argv[command->argc - 1]);
	buf_addstr(&c->public.out, "+OK\r\n");
}

static void client_kill(struct wire *c, const struct rig_command *command)
{
	const char *which = command->argv[3], *extra = extras_of(command->server)->clients;
	char id[32];
	int count;

	text_format(id, sizeof(id), "id=%s ", which);
	count = extra && strstr(extra, id);
	FOR_EACH_CONNECTION(other, command->server)
	{
		const char *type = other->public.is_replica ? "replica"
				   : other->is_subscribed   ? "pubsub"
							    : "normal";

		other->public.is_closing =
		    other != c &&
		    (strcmp(which, type) == 0 || strtol(which, NULL, 10) == other->public.id);
		count += other->public.is_closing;
	}
	buf_addf(&c->public.out, ":%d\r\n", count);
}

void replies_kill_clients(int server)
{
	FOR_EACH_CONNECTION(c, server)
	c->public.is_closing = !c->public.is_replica;
}

static void subscribe(struct wire *c, const struct rig_command *command)
{
	c->is_subscribed = true;
	buf_addstr(&c->public.out, "*3\r\n");
	reply_text(&c->public.out, "%ssubscribe", command->line[0] == 'P' ? "p" : "");
	reply_text(&c->public.out, "%s", command->argv[1]);
	buf_addstr(&c->public.out, ":1\r\n");
}

static void ping(struct wire *c, const struct rig_command *command)
{
	if (outage_is_loading(&rig.o, command->server))
		buf_addstr(&c->public.out, "-LOADING Redis is loading the dataset in memory\r\n");
	else
		buf_addstr(&c->public.out,
			   c->is_subscribed ? "*2\r\n$4\r\npong\r\n$0\r\n\r\n" : "+PONG\r\n");
}

/* Only Sentinels subscribe to a channel of a data node. */
static void count_subscribers(struct wire *c, const struct rig_command *command)
{
	int sentinels = 0;

	for (int i = VOTER; rig.o.kind == KIND_SENTINEL && i < OUTAGE_SERVERS; i++)
		sentinels +=
		    outage_is_serving(&rig.o, i) && outage_lists(&rig.o, i, command->server);
	buf_addf(&c->public.out, "*%d\r\n", 2 * (command->argc - 2));
	for (int i = 2; i < command->argc; i++) {
		reply_text(&c->public.out, "%s", command->argv[i]);
		buf_addf(&c->public.out, ":%d\r\n",
			 matches("*:hello", command->argv[i]) ? sentinels : 0);
	}
}

static void name_replica(struct wire *c, const struct rig_command *command)
{
	text_format(c->public.replica_name, sizeof(c->public.replica_name), "%s", command->argv[4]);
	buf_addstr(&c->public.out, "+OK\r\n");
}

/* The stream is empty, unless a test sends one. */
static void psync(struct wire *c, const struct rig_command *command)
{
	const struct outage_server *s = &rig.o.servers[command->server];
	long replid = strtol(command->argv[1], NULL, 10),
	     offset = strtol(command->argv[2], NULL, 10) - 1;

	c->public.is_replica = true;
	if (replid == s->memory.replid ? offset <= s->memory.offset
				       : replid == s->replid2 && offset <= s->fork_offset)
		buf_addf(&c->public.out, "+CONTINUE %040d\r\n", s->memory.replid);
	else
		buf_addf(&c->public.out, "+FULLRESYNC %040d %d\r\n", s->memory.replid,
			 s->memory.offset);
}

/* --- transactions ----------------------------------------------------------------------------- */

static void multi(struct wire *c, const struct rig_command *command)
{
	c->is_in_transaction = command->line[0] == 'M';
	c->transaction_has_failed = c->transaction_writes = false;
	c->queued_count = 0;
	buf_reset(&c->queued);
	buf_addstr(&c->public.out, "+OK\r\n");
}

static void enqueue(struct wire *c, const struct rig_command *command)
{
	resp_add_header(&c->queued, '*', command->argc);
	for (int i = 0; i < command->argc; i++)
		resp_add_bulk(&c->queued, command->argv[i], command->lengths[i]);
	c->queued_count++;
	c->transaction_writes |= matches("PUBLISH *", command->line);
	buf_addstr(&c->public.out, "+QUEUED\r\n");
}

static bool is_executing_transaction;

static void exec(struct wire *c, const struct rig_command *command)
{
	(void)command;
	c->is_in_transaction = false;
	if (c->transaction_has_failed) {
		buf_addstr(&c->public.out,
			   "-EXECABORT Transaction discarded because of previous errors.\r\n");
		return;
	}
	buf_addf(&c->public.out, "*%d\r\n", c->queued_count);
	is_executing_transaction = true;
	wire_execute(c, &c->queued);
	is_executing_transaction = false;
}

/* --- dispatch --------------------------------------------------------------------------------- */

enum effect { READS, SHOWN, CHANGES }; /* the transcript has the last two */

static const struct entry {
	const char *pattern;
	enum effect effect;
	void (*run)(struct wire *c, const struct rig_command *command);
	const char *reply; /* if there is no function; if there is neither, see execute_elsewhere */
} entries[] = {
    {"INFO commandstats", READS, command_stats, NULL},
    {"INFO*", READS, info, NULL},
    {"ROLE", READS, role, NULL},
    {"PING", READS, ping, NULL},
    /* Permission checks have invalid arguments. */
    {"SENTINEL RESET *redoubt-asks*", READS, NULL, ":0"},
    {"PUBLISH *redoubt-asks*", READS, NULL, ":1"},
    {"*redoubt-asks*", READS, NULL, "-ERR syntax error"},
    {"SENTINEL MASTERS", READS, NULL, NULL},
    {"SENTINEL REPLICAS *", READS, NULL, NULL},
    {"SENTINEL SENTINELS *", READS, NULL, NULL},
    {"SENTINEL CKQUORUM *", READS, NULL, NULL},
    {"SENTINEL MYID", READS, NULL, NULL},
    {"SENTINEL INFO-CACHE *", READS, NULL, "*0"},
    {"SENTINEL FLUSHCONFIG", CHANGES, NULL, "+OK"},
    {"CLUSTER NODES", READS, reply_cluster_nodes, NULL},
    {"CLUSTER INFO", READS, reply_cluster_info, NULL},
    {"CLUSTER SHARDS", READS, NULL, "*0"},
    {"CLUSTER COUNTKEYSINSLOT *", READS, NULL, ":0"},
    {"CLUSTER GETSLOTMIGRATIONS", READS, NULL, "*0"},
    {"CONFIG GET *", READS, config_get, NULL},
    {"CLIENT LIST TYPE master", READS, list_master_link, NULL},
    {"CLIENT LIST TYPE replica", READS, NULL, "$0\r\n"},
    {"CLIENT LIST*", READS, client_list, NULL},
    {"AUTH *", READS, auth, NULL},
    {"RESET", READS, NULL, "+RESET"},
    {"CLIENT ID", READS, client_id, NULL},
    {"CLIENT SETNAME *", READS, set_name, NULL},
    {"HELLO 2 SETNAME *", READS, set_name, NULL},
    {"CLIENT KILL * *", SHOWN, client_kill, NULL},
    {"UNSUBSCRIBE", READS, NULL, "*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0"},
    {"*SUBSCRIBE *", READS, subscribe, NULL},
    {"PUBSUB NUMSUB *", READS, count_subscribers, NULL},
    {"PUBLISH redoubt*", READS, NULL, ":0"},
    {"REPLCONF listening-port * ip-address *", READS, name_replica, NULL},
    {"PSYNC * *", SHOWN, psync, NULL},
    {"MULTI", READS, multi, NULL},
    {"DISCARD", READS, multi, NULL},
    {"EXEC", SHOWN, exec, NULL},
    {"SLOWLOG GET *", READS, NULL, "*0"},
    {"COMMANDLOG GET *", READS, NULL, "*0"},
    {"COMMAND INFO *", READS, NULL, "*0"},
    {"ACL USERS", READS, NULL, "*1\r\n$7\r\ndefault"},
    {"ACL LIST", READS, NULL, "*1\r\n$34\r\nuser default on nopass ~* &* +@all"},
    {"ACL LOG*", READS, NULL, "*0"},
    {"ECHO", READS, NULL, "-ERR wrong number of arguments for 'echo' command"},
    {"QUIT", READS, NULL, "+OK"},
    {"*", CHANGES, NULL, NULL},
};

/* A server reports a size in bytes. */
static void set_setting(const struct rig_command *c)
{
	char *unit, bytes[24];
	long long number = strtoll(c->argv[3], &unit, 10);
	int shift = strcmp(unit, "mb") == 0 ? 20 : strcmp(unit, "gb") == 0 ? 30 : 0;

	text_format(bytes, sizeof(bytes), "%lld", number << shift);
	rig_set(c->server, c->argv[2], shift > 0 ? bytes : c->argv[3]);
}

/* Returns the error, or NULL. */
static const char *change_server(const struct rig_command *c)
{
	struct outage_server *s = &rig.o.servers[c->server];
	struct rig_server *extras = extras_of(c->server);
	int upstream = s->upstream;
	const char *error = outage_try_command(&rig.o, c->server, c->argv);

	if (error == outage_unknown_command && matches("CONFIG SET * *", c->line)) {
		set_setting(c);
		return NULL;
	}
	s->is_linked &= s->upstream == upstream;
	extras->role_changes += !error && matches("REPLICAOF *", c->line);
	extras->rewrites += !error && matches("CONFIG REWRITE", c->line);
	return error;
}

static void execute_elsewhere(const struct rig_command *c, struct buf *out)
{
	const char *error;

	if (failovers_execute(c, out))
		return;
	error = change_server(c);
	if (error)
		buf_addf(out, "-%s\r\n", error);
	else if (matches("PUBLISH *", c->line) || matches("SENTINEL RESET *", c->line))
		buf_addstr(out, ":1\r\n");
	else if (matches("BGSAVE*", c->line))
		buf_addstr(out, "+Background saving started\r\n");
	else if (!matches("SHUTDOWN*", c->line))
		buf_addstr(out, "+OK\r\n");
}

static const char *refusal_of(const struct rig_command *c)
{
	if (rig.password && !((const struct wire *)c->from)->has_logged_in &&
	    !matches("AUTH *", c->line) && !matches("RESET", c->line))
		return "NOAUTH Authentication required.";
	for (int i = 0; i < rule_count; i++)
		if (rules[i].pattern &&
		    (rules[i].server == ANY_SERVER || rules[i].server == c->server) &&
		    matches(rules[i].pattern, c->line))
			return rules[i].error;
	return NULL;
}

/* A write pause delays PUBLISH, and a transaction that contains one. */
static bool must_wait(const struct wire *c, const struct rig_command *command)
{
	if (rig.o.w.now >= rig.o.servers[command->server].pause_ends_ms || is_executing_transaction)
		return false;
	return c->is_in_transaction ? c->transaction_writes && matches("EXEC", command->line)
				    : matches("PUBLISH *", command->line);
}

static void note_command(const struct rig_command *c, const char *reply)
{
	const struct rig_process *sender = c->from->owner;
	char who[64];

	text_format(who, sizeof(who), "%s > %s", sender ? sender->name : "",
		    outage_name(&rig.o, c->server));
	if (reply[0] == '-')
		transcript_add(who, "%s: %.*s", c->line, (int)strcspn(reply + 1, "\r"), reply + 1);
	else if (matches("PSYNC *", c->line))
		transcript_add(who, "PSYNC as %s: %.*s", c->from->replica_name,
			       (int)strcspn(reply + 1, " "), reply + 1);
	else if (!matches("EXEC", c->line))
		transcript_add(who, "%s%s", c->line, is_executing_transaction ? " (in MULTI)" : "");
}

static void note_use(struct wire *c, const struct rig_command *command)
{
	c->used_ms = rig.o.w.now;
	text_format(c->last_command, sizeof(c->last_command), "%s", command->argv[0]);
	for (char *letter = c->last_command; *letter; letter++)
		*letter = (char)tolower((unsigned char)*letter);
}

static void dispatch(struct wire *c, const struct rig_command *command, const struct entry *e)
{
	if (e->effect == CHANGES && rig.on_change)
		rig.on_change(command);
	rig.changes += e->effect == CHANGES;
	if (e->effect == CHANGES && rig.changes == rig.refused_change)
		buf_addstr(&c->public.out, "-ERR refused by the test\r\n");
	else if (e->run)
		e->run(c, command);
	else if (e->reply)
		buf_addf(&c->public.out, "%s\r\n", e->reply);
	else
		execute_elsewhere(command, &c->public.out);
}

bool replies_execute(struct wire *c, struct rig_command *command)
{
	const struct entry *e = entries;
	const char *refusal = is_executing_transaction ? NULL : refusal_of(command);
	struct buf *out = &c->public.out;
	size_t before = out->len;

	note_use(c, command);
	while (!matches(e->pattern, command->line))
		e++;
	if (refusal) {
		buf_addf(out, "-%s\r\n", refusal);
		c->transaction_has_failed = true;
	} else if (must_wait(c, command)) {
		return false;
	} else if (rig.serve && rig.serve(command)) {
		return true;
	} else if (c->is_in_transaction && e->run != exec && e->run != multi) {
		enqueue(c, command);
		return true;
	} else {
		dispatch(c, command, e);
	}
	if (e->effect != READS || getenv("TRACE_POLLS"))
		note_command(command, buf_str(out) + before);
	has_arrived |= awaited && matches(awaited, command->line);
	return true;
}

int rig_refuse(int server, const char *pattern, const char *error)
{
	assert_true(rule_count < RIG_RULES_MAX);
	rules[rule_count].server = server;
	rules[rule_count].pattern = pattern;
	rules[rule_count].error = error;
	return rule_count++;
}

void rig_allow(int rule)
{
	rules[rule].pattern = NULL;
}

void replies_await(const char *pattern)
{
	awaited = pattern;
	has_arrived = false;
}

bool replies_has_arrived(void)
{
	return has_arrived;
}

void replies_reset(void)
{
	rule_count = 0;
	replies_await(NULL);
}
