/* The commands of a give-back on the rig's servers; see outage_stream.h. */
#include <fnmatch.h>

#include "base/text.h"
#include "kept_streams.h"
#include "outage_rig_private.h"
#include "outage_stream.h"

enum { CLIENTS_MAX = 32, RULES_MAX = 16, SHOWN_COMMANDS = 14, SHOWN_BYTES = 70 };

/* A connection that has sent a command of a give-back. */
struct client {
	int connection_id, server, db;
	struct buf watched; /* "|0:a|2:b|" */
	struct buf queued;  /* a command on each line */
	bool is_in_transaction, is_dirty, has_refusal;
	struct buf log; /* the commands since the last line of the transcript */
	int logged;
};

struct rule {
	const char *pattern, *reply;
	bool is_in_exec;
};

static struct client clients[CLIENTS_MAX];
static struct rule rules[RULES_MAX];
static size_t client_count, rule_count;

/* --- the test's rules ------------------------------------------------------------------------- */

static void add_rule(struct rule rule)
{
	assert_true(rule_count < RULES_MAX);
	rules[rule_count++] = rule;
}

void keys_reply(const char *pattern, const char *reply)
{
	add_rule((struct rule){pattern, reply, false});
}

void keys_fail_in_exec(const char *pattern, const char *reply)
{
	add_rule((struct rule){pattern, reply, true});
}

/* The latest rule wins. */
static const char *ruled_reply(const char *line, bool is_in_exec)
{
	for (size_t i = rule_count; i-- > 0;)
		if (rules[i].is_in_exec == is_in_exec && fnmatch(rules[i].pattern, line, 0) == 0)
			return rules[i].reply;
	return NULL;
}

/* --- the transcript --------------------------------------------------------------------------- */

static void log_command(struct client *k, const char *line, const char *error)
{
	char clean[SHOWN_BYTES];

	if (k->logged++ >= SHOWN_COMMANDS)
		return;
	text_clean(clean, sizeof(clean), line, strlen(line));
	buf_addf(&k->log, "%s%s", k->log.len > 0 ? "; " : "", clean);
	if (error)
		buf_addf(&k->log, " [%.*s]", (int)strcspn(error + 1, " "), error + 1);
}

static void flush_log(struct client *k, const struct rig_command *c, const char *result)
{
	char who[64];

	text_format(who, sizeof(who), "%s > %s", c->from->owner->name,
		    outage_name(&rig.o, c->server));
	if (k->logged > SHOWN_COMMANDS)
		buf_addf(&k->log, "; and %d more", k->logged - SHOWN_COMMANDS);
	transcript_add(who, "%s%s", buf_str(&k->log), result);
	buf_reset(&k->log);
	k->logged = 0;
}

/* --- transactions ----------------------------------------------------------------------------- */

void keys_touch(int server, int db, const char *key)
{
	char entry[200];

	text_format(entry, sizeof(entry), "|%d:%s|", db, key ? key : "");
	for (struct client *k = clients; k < clients + client_count; k++)
		k->is_dirty |= k->server == server && strstr(buf_str(&k->watched), entry);
}

static void unwatch(struct client *k)
{
	buf_reset(&k->watched);
	k->is_dirty = false;
}

/* Only the commands that succeed are replicated. */
static void run_queued(struct client *k, struct buf *out)
{
	struct buf writes = BUF_INIT, replies = BUF_INIT;
	int count = 0;

	for (char *rest = k->queued.data; rest && *rest; count++) {
		const char *line = strsep(&rest, "\n"), *error = ruled_reply(line, true);

		buf_addf(&replies, "%s\r\n", error ? error : "+OK");
		if (!error)
			buf_addf(&writes, "%s|", line);
	}
	buf_addf(out, "*%d\r\n%s", count, buf_str(&replies));
	if (writes.len > 0)
		client_write(k->server, "SELECT %d|MULTI|%sEXEC", k->db, writes.data);
	streams.transactions += writes.len > 0;
	buf_free(&writes);
	buf_free(&replies);
}

static void exec(struct client *k, const struct rig_command *c)
{
	struct buf *out = &c->from->out;
	size_t before = out->len;

	if (streams.before_exec)
		streams.before_exec();
	flush_log(k, c, k->has_refusal ? " => discarded" : k->is_dirty ? " => aborted" : "");
	if (k->has_refusal)
		buf_addstr(out, "-EXECABORT Transaction discarded because of previous errors.\r\n");
	else if (k->is_dirty)
		buf_addstr(out, "*-1\r\n");
	else
		run_queued(k, out);
	if (streams.drops_exec_reply) {
		out->len = before;
		c->from->is_closing = true;
	}
	streams.drops_exec_reply = k->is_in_transaction = false;
	unwatch(k);
}

/* --- commands --------------------------------------------------------------------------------- */

static bool is(const struct rig_command *c, const char *name)
{
	return strcmp(c->argv[0], name) == 0;
}

/* Returns the reply for a key without expiry, or NULL for a command that others send too. */
static const char *default_reply(const struct rig_command *c)
{
	static const char *const replies[][2] = {
	    {"UNWATCH", "+OK"},
	    {"WATCH", "+OK"},
	    {"SELECT", "+OK"},
	    {"EXISTS", ":0"},
	    {"PTTL", ":-1"},
	    {"BITFIELD", "*1\r\n:0"},
	    {"HPEXPIRETIME", "*1\r\n:-1"},
	    {"HLEN", ":0"},
	    {"HSCAN", "*2\r\n$1\r\n0\r\n*0"},
	};

	for (size_t i = 0; i < sizeof(replies) / sizeof(replies[0]); i++)
		if (is(c, replies[i][0]))
			return replies[i][1];
	return NULL;
}

/* Returns the reply, or NULL for a command that the rig answers. */
static const char *execute(struct client *k, const struct rig_command *c)
{
	if (k->is_in_transaction) {
		buf_addf(&k->queued, "%s\n", c->line);
		return "+QUEUED";
	}
	if (is(c, "MULTI")) {
		buf_reset(&k->queued);
		k->is_in_transaction = true;
		k->has_refusal = false;
		return "+OK";
	}
	if (is(c, "UNWATCH"))
		unwatch(k);
	if (is(c, "SELECT"))
		k->db = (int)strtol(c->argv[1], NULL, 10);
	for (int i = 1; is(c, "WATCH") && i < c->argc; i++)
		buf_addf(&k->watched, "|%d:%s|", k->db, c->argv[i]);
	return default_reply(c);
}

static struct client *client_of(const struct rig_command *c)
{
	for (struct client *k = clients; k < clients + client_count; k++)
		if (k->connection_id == c->from->id)
			return k;
	if (!default_reply(c))
		return NULL;
	if (client_count == CLIENTS_MAX)
		abort();
	clients[client_count] = (struct client){.connection_id = c->from->id, .server = c->server};
	return &clients[client_count++];
}

static void list_commands(struct buf *out)
{
	struct buf reply = stream_load(rig.o.is_redis_6 ? "6.2.6" : "8.0.6", "commands");

	buf_add(out, reply.data, reply.len);
	buf_free(&reply);
}

bool keys_serve(struct rig_command *c)
{
	struct client *k = client_of(c);
	const char *reply;

	if (strcmp(c->line, "COMMAND") == 0) {
		list_commands(&c->from->out);
		return true;
	}
	if (!k)
		return false;
	reply = ruled_reply(c->line, false);
	log_command(k, c->line, reply && reply[0] == '-' ? reply : NULL);
	if (!reply && is(c, "EXEC")) {
		exec(k, c);
		return true;
	}
	k->has_refusal |= reply && reply[0] == '-';
	if (strcmp(c->line, "INFO replication") == 0 || is(c, "EXEC"))
		flush_log(k, c, "");
	reply = reply ? reply : execute(k, c);
	if (reply)
		buf_addf(&c->from->out, "%s\r\n", reply);
	return reply != NULL;
}

void keys_reset(void)
{
	for (; client_count > 0; client_count--) {
		buf_free(&clients[client_count - 1].watched);
		buf_free(&clients[client_count - 1].queued);
		buf_free(&clients[client_count - 1].log);
	}
	rule_count = 0;
}
