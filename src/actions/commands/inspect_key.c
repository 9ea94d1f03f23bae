/*
 * look-at-key: reads the type, length and memory of a slow log entry's key from a replica. The
 * model has only the key's prefix, so the entry is fetched again. The full name appears only in the
 * plan and the dialog. Keep the name, and server errors that may quote it, out of command, subject
 * and outcome, which are logged.
 */
#include <string.h>

#include "actions/commands/targeted.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/state/server_state.h"

#define KEY_BYTES     128 /* slowlog.h: SLOWLOG_ENTRY_MAX_STRING */
#define DATABASES_MAX 16

enum step { FETCH, NO_TOUCH, READ_ONLY, KEYSPACE, SELECT, TYPE, LENGTH, MEMORY };

static const struct type {
	const char *name, *command, *unit, *advice;
} types[] = {
    {"string", "STRLEN", "bytes", "GETRANGE reads a part of it"},
    {"hash", "HLEN", "fields", "HSCAN reads it in parts"},
    {"list", "LLEN", "elements", "LRANGE with a short range reads a part of it"},
    {"set", "SCARD", "members", "SSCAN reads it in parts"},
    {"zset", "ZCARD", "members", "ZSCAN, or ZRANGE with a short range, reads a part of it"},
    {"stream", "XLEN", "entries", "XRANGE with COUNT reads a part of it, XTRIM shortens it"},
};

struct plan {
	enum step step;
	int64_t step_ms;
	uint32_t log_node_id; /* the node whose slow log has the entry */
	char key[KEY_BYTES];
	size_t key_len;
	/* The non-empty databases; the slow log does not record the key's database. */
	char databases[DATABASES_MAX][12];
	size_t database_count, database;
	char type_name[24];
	const struct type *type; /* NULL for a module type */
	int64_t length;
};

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return on->aim.has_key && targeted_node(m, on);
}

static const struct node *replica_of(const struct model *m, const struct node *logged)
{
	const struct group *g = model_group(m, logged->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (server_is_replica(n) && server_was_linked(n))
			return n;
	return NULL;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = targeted_prepare(a, m), *replica = n ? replica_of(m, n) : NULL;
	struct plan *p;

	(void)now_ms;
	a->by_commands = true;
	action_set_argv(a, 3, (const char *const[]){"MEMORY", "USAGE", "<key>"});
	if (!n)
		return false;
	if (!a->on.aim.has_key)
		return action_block(
		    a, "select an entry of the slow log that has a key, on the Load screen");
	p = a->plan = mem_alloc(sizeof(*p));
	p->log_node_id = n->id;
	a->target_ids[0] = replica ? replica->id : n->id;
	if (!replica)
		text_format(a->whom, sizeof(a->whom),
			    "nobody: no replica is up. The key is only named");
	return true;
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	(void)m;
	(void)now_ms;
	if (a->plan)
		sheet_line_add(&a->sheet, HEALTH_OK, "key",
			       "its name is fetched from the slow log, and is shown only here");
}

static bool next_query(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_query *out)
{
	struct plan *p = a->plan;

	(void)m;
	if (a->stage != ACTION_SENT)
		return false;
	p->step_ms = p->step_ms != 0 ? p->step_ms : now_ms;
	const struct action_query steps[] = {
	    [FETCH] = {.parser = READS_SLOW_KEY,
		       .argv = {"SLOWLOG", "GET", "128"},
		       .slow_id = a->on.aim.slow_id},
	    [NO_TOUCH] = {.argv = {"CLIENT", "NO-TOUCH", "ON"}},
	    [READ_ONLY] = {.argv = {"READONLY"}},
	    [KEYSPACE] = {.argv = {"INFO", "keyspace"}},
	    [SELECT] = {.argv = {"SELECT", p->databases[p->database]}},
	    [TYPE] = {.argv = {"TYPE"}},
	    [LENGTH] = {.argv = {p->type ? p->type->command : ""}},
	    [MEMORY] = {.argv = {"MEMORY", "USAGE"}},
	};
	*out = steps[p->step];
	if (p->step == FETCH && a->on.aim.is_large_reply) {
		out->argv[0] = "COMMANDLOG";
		out->argv[3] = "large-reply";
	}
	out->node_id = p->step == FETCH ? p->log_node_id : a->target_ids[0];
	out->key = p->step >= TYPE ? p->key : NULL;
	out->key_len = p->key_len;
	return true;
}

/* --- replies ---------------------------------------------------------------------------------- */

static void suggest_key_commands(struct action *a)
{
	const struct plan *p = a->plan;
	char quoted[sizeof(a->sheet.lines[0].text) - 20];

	if (!suggest_quote_arg(p->key, p->key_len, quoted, sizeof(quoted)))
		return;
	sheet_line_add(&a->sheet, HEALTH_OK, "to copy", "TYPE %s", quoted);
	sheet_line_add(&a->sheet, HEALTH_OK, "to copy", "MEMORY USAGE %s", quoted);
}

static void handle_key(struct action *a, const struct query_reply *r)
{
	struct plan *p = a->plan;
	char name[sizeof(a->sheet.lines[0].text)];

	a->sheet.line_count = 0;
	if (!r->bytes) {
		action_end(a, ACTION_FAILED,
			   "the slow log no longer has that entry: select a newer one");
		return;
	}
	text_clean(name, sizeof(name), r->bytes, r->len);
	sheet_line_add(&a->sheet, HEALTH_OK, "key", "%s", name);
	if (r->len > KEY_BYTES) {
		action_end(a, ACTION_FAILED,
			   "the slow log has only the first 128 bytes of its name");
		return;
	}
	memcpy(p->key, r->bytes, r->len);
	p->key_len = r->len;
	if (a->target_ids[0] != p->log_node_id || !a->whom[0])
		return;
	suggest_key_commands(a);
	action_end(a, ACTION_FAILED, "no replica is up, and redoubt reads no key at a master");
}

/* Collects the database numbers from INFO lines such as "db0:keys=1,expires=0". */
static void parse_databases(struct plan *p, const char *info)
{
	for (const char *at = info;
	     at && p->database_count < DATABASES_MAX && (at = strstr(at, "\ndb")); at++) {
		size_t len = strspn(at + 3, "0123456789");

		if (len > 0 && len < sizeof(p->databases[0]))
			memcpy(p->databases[p->database_count++], at + 3, len);
	}
}

static void parse_type(struct plan *p, const struct query_reply *r)
{
	text_clean(p->type_name, sizeof(p->type_name), r->bytes ? r->bytes : "", r->len);
	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++)
		if (strcmp(p->type_name, types[i].name) == 0)
			p->type = &types[i];
}

static void conclude(struct action *a, int64_t bytes)
{
	const struct plan *p = a->plan;
	char length[64] = "", count[UNITS_BYTES], memory[UNITS_BYTES];

	if (p->type) {
		text_format(length, sizeof(length), " of %s %s", units_count(p->length, count),
			    p->type->unit);
		sheet_line_add(&a->sheet, HEALTH_OK, "if too large",
			       "%s; UNLINK deletes it without a stall", p->type->advice);
	}
	if (p->database_count > 1)
		sheet_line_add(&a->sheet, HEALTH_OK, "database",
			       "%s, the first one that has such a key", p->databases[p->database]);
	action_end(a, ACTION_VERIFIED, "a %s%s, about %s in memory", p->type_name, length,
		   units_bytes(bytes, memory));
}

/* Handles the reply to the current step, and returns the next step. */
static enum step advance(struct action *a, const struct node *replica, const struct query_reply *r)
{
	struct plan *p = a->plan;

	switch (p->step) {
	case FETCH:
		handle_key(a, r);
		if (replica && node_version_from(replica, 7, 2))
			return NO_TOUCH;
		/* fall through */
	case NO_TOUCH:
		return replica && replica->info.mode == MODE_CLUSTER ? READ_ONLY : KEYSPACE;
	case READ_ONLY:
		return KEYSPACE;
	case KEYSPACE:
		parse_databases(p, r->bytes);
		return p->database_count > 0 ? SELECT : TYPE;
	case SELECT:
		return TYPE;
	case TYPE:
		parse_type(p, r);
		if (strcmp(p->type_name, "none") != 0)
			return p->type ? LENGTH : MEMORY;
		if (p->database + 1 < p->database_count)
			p->database++;
		else
			action_end(a, ACTION_VERIFIED, "the replica has no such key now");
		return SELECT;
	case LENGTH:
		p->length = r->number;
		return MEMORY;
	case MEMORY:
		conclude(a, r->number);
	}
	return MEMORY;
}

static void end_with_error(struct action *a, const struct model *m, const struct query_reply *r,
			   int64_t now_ms)
{
	const struct plan *p = a->plan;
	char command[40], lacks[PERMISSION_BYTES];
	struct action_query q = {.argv = {""}};

	next_query(a, m, now_ms, &q);
	text_format(command, sizeof(command), "%s %s", q.argv[0], q.argv[1] ? q.argv[1] : "");
	sheet_line_add(&a->sheet, HEALTH_WARNING, "answer", "%s", r->why);
	if (p->step != FETCH)
		suggest_key_commands(a);
	if (r->error == ERROR_NOPERM)
		action_end(a, ACTION_FAILED, "the user lacks %s%s",
			   permission_name(command, "", lacks),
			   q.key ? ", or may not read that key (%R~*)" : "");
	else
		action_end(a, ACTION_FAILED, "%s %s", q.argv[0],
			   r->answer == ANSWER_REFUSED ? "was refused" : "got no answer");
}

/* CLIENT NO-TOUCH is optional, and so is SELECT 0, because connections start in database 0. */
static bool is_harmless_refusal(const struct plan *p, const struct query_reply *r)
{
	return r->answer == ANSWER_REFUSED &&
	       (p->step == NO_TOUCH ||
		(p->step == SELECT && strcmp(p->databases[p->database], "0") == 0));
}

static void handle_query_reply(struct action *a, const struct model *m, const struct query_reply *r,
			       int64_t now_ms)
{
	struct plan *p = a->plan;

	/*
	 * Only the first step is retried: a new connection to the replica would lack SELECT and
	 * READONLY.
	 */
	if (p->step == FETCH && targeted_should_retry(r, p->step_ms, now_ms))
		return;
	if (r->answer == ANSWER_OK || is_harmless_refusal(p, r))
		p->step = advance(a, model_node(m, a->target_ids[0]), r);
	else
		end_with_error(a, m, r, now_ms);
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	(void)a, (void)m, (void)now_ms, (void)out;
	return false;
}

const struct action_kind action_look_at_key = {
    .name = "look-at-key",
    .label = "Inspect the key",
    .help = "inspect a key's type, length and memory",
    .is_aimed = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
    .inquire = next_query,
    .informed = handle_query_reply,
    .next = next,
};
