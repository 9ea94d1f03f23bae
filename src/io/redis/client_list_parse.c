#include "config.h"

#include "io/redis/client_list_parse.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

struct piece {
	const char *at;
	size_t len;
};

/* The fields of a line, in the order of `names`. */
enum field {
	FIELD_ID,
	FIELD_ADDR,
	FIELD_NAME,
	FIELD_AGE,
	FIELD_IDLE,
	FIELD_FLAGS,
	FIELD_SUB,
	FIELD_PSUB,
	FIELD_SSUB,
	FIELD_CMD,
	FIELD_USER,
	FIELD_LIBRARY,
	FIELD_VERSION,
	FIELD_ARGV,
	FIELD_UNREAD,
	FIELD_COMMANDS,
	FIELD_SENT,
	FIELDS
};

static const char *const names[FIELDS] = {
    "id",  "addr", "name",     "age",     "idle",     "flags", "sub",      "psub",       "ssub",
    "cmd", "user", "lib-name", "lib-ver", "argv-mem", "omem",  "tot-cmds", "tot-net-out"};

static bool is_text(struct piece p, const char *text)
{
	return strlen(text) == p.len && memcmp(text, p.at, p.len) == 0;
}

static bool starts(struct piece p, const char *text)
{
	size_t len = strlen(text);

	return p.len >= len && memcmp(text, p.at, len) == 0;
}

static bool is_one_of(struct piece p, const char *const *words, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (is_text(p, words[i]))
			return true;
	return false;
}

#define IS_ONE_OF(p, words) is_one_of(p, words, sizeof(words) / sizeof((words)[0]))

/* Returns what stands before the next `end`, and takes both off the rest. */
static struct piece cut(struct piece *rest, char end)
{
	const char *found = memchr(rest->at, end, rest->len);
	struct piece first = {rest->at, found ? (size_t)(found - rest->at) : rest->len};
	size_t taken = first.len + (found ? 1 : 0);

	rest->at += taken;
	rest->len -= taken;
	return first;
}

static void split(struct piece line, struct piece fields[FIELDS])
{
	for (size_t i = 0; i < FIELDS; i++)
		fields[i] = (struct piece){"", 0};
	while (line.len > 0) {
		struct piece value = cut(&line, ' ');
		struct piece name = cut(&value, '=');

		for (size_t i = 0; i < FIELDS; i++)
			if (is_text(name, names[i]))
				fields[i] = value;
	}
}

/* --- commands --------------------------------------------------------------------------------- */

bool command_may_block(const char *name, size_t len)
{
	/* CLUSTER SETSLOT waits until its replicas have it, in Valkey 8.0. */
	static const char *const waiting[] = {
	    "blpop",    "brpop",   "brpoplpush", "blmove",          "blmpop", "bzpopmin",
	    "bzpopmax", "bzmpop",  "xread",      "xreadgroup",      "wait",   "waitaof",
	    "flushall", "flushdb", "shutdown",   "cluster|setslot",
	};

	return IS_ONE_OF(((struct piece){name, len}), waiting) || memchr(name, '.', len) != NULL;
}

/* The commands that COMMAND flags as writes in Redis 6.2 to 8 and Valkey 8 and 9. Scripts and transactions
 * are not here: they may only read. */
static const char writing[] =
    " append bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax "
    "bzpopmin copy decr decrby del delifeq expire expireat flushall flushdb geoadd "
    "georadius georadiusbymember geosearchstore getdel getex getset hdel hexpire "
    "hexpireat hgetdel hgetex hincrby hincrbyfloat hmset hpersist hpexpire hpexpireat "
    "hset hsetex hsetnx incr incrby incrbyfloat linsert lmove lmpop lpop lpush lpushx "
    "lrem lset ltrim migrate move mset msetex msetnx persist pexpire pexpireat pfadd "
    "pfdebug pfmerge psetex rename renamenx restore restore-asking rpop rpoplpush rpush "
    "rpushx sadd sdiffstore set setbit setex setnx setrange sinterstore smove sort spop "
    "srem sunionstore swapdb unlink vadd vrem vsetattr xack xackdel xadd xautoclaim "
    "xclaim xdel xdelex xgroup xreadgroup xsetid xtrim zadd zdiffstore zincrby "
    "zinterstore zmpop zpopmax zpopmin zrangestore zrem zremrangebylex zremrangebyrank "
    "zremrangebyscore zunionstore ";

bool command_is_write(const char *name, size_t len)
{
	struct piece command = {name, len}, first = cut(&command, '|');
	char word[24];

	if (first.len == 0 || first.len + 2 >= sizeof(word))
		return false;
	word[0] = word[first.len + 1] = ' ';
	memcpy(word + 1, first.at, first.len);
	word[first.len + 2] = '\0';
	return strstr(writing, word) != NULL;
}

static bool command_greets(struct piece command)
{
	static const char *const greetings[] = {"NULL", "auth", "hello", "client",  "select",
						"ping", "info", "role",  "command", "readonly"};

	return IS_ONE_OF(cut(&command, '|'), greetings);
}

/* --- clients ---------------------------------------------------------------------------------- */

static void take_text(char *out, size_t size, struct piece p)
{
	text_clean(out, size, p.at, p.len);
}

static int64_t number_of(struct piece p)
{
	int64_t value;

	return number_parse(p.at, p.len, 0, INT64_MAX, &value) ? value : FACT_UNKNOWN;
}

static enum client_wait wait_of(struct piece flags, struct piece command)
{
	if (!memchr(flags.at, 'b', flags.len))
		return CLIENT_NOT_BLOCKED;
	return command_may_block(command.at, command.len) ? CLIENT_BLOCKED_BY_COMMAND
							  : CLIENT_BLOCKED_BY_PAUSE;
}

static void take_client(struct client_entry *c, const struct piece f[FIELDS], int64_t id)
{
	*c = (struct client_entry){
	    .id = id,
	    .wait = wait_of(f[FIELD_FLAGS], f[FIELD_CMD]),
	    .writes = command_is_write(f[FIELD_CMD].at, f[FIELD_CMD].len),
	    .greets = command_greets(f[FIELD_CMD]),
	    .age_s = number_of(f[FIELD_AGE]),
	    .idle_s = number_of(f[FIELD_IDLE]),
	    .channels = number_of(f[FIELD_SUB]),
	    .patterns = number_of(f[FIELD_PSUB]),
	    .shard_channels = number_of(f[FIELD_SSUB]),
	    .runs_script = starts(f[FIELD_CMD], "eval") || starts(f[FIELD_CMD], "fcall"),
	    .unread_bytes = number_of(f[FIELD_UNREAD]),
	    .commands = number_of(f[FIELD_COMMANDS]),
	    .sent_bytes = number_of(f[FIELD_SENT]),
	};
	c->port = client_address_split(f[FIELD_ADDR].at, f[FIELD_ADDR].len, c->host);
	take_text(c->name, sizeof(c->name), f[FIELD_NAME]);
	take_text(c->library, sizeof(c->library), f[FIELD_LIBRARY]);
	take_text(c->version, sizeof(c->version), f[FIELD_VERSION]);
	take_text(c->user, sizeof(c->user), f[FIELD_USER]);
	take_text(c->flags, sizeof(c->flags), f[FIELD_FLAGS]);
	take_text(c->command, sizeof(c->command), f[FIELD_CMD]);
}

static bool has_flag(struct piece flags, const char *any_of)
{
	for (; *any_of; any_of++)
		if (memchr(flags.at, *any_of, flags.len))
			return true;
	return false;
}

/* True for a redoubt's connection. argv-mem is above 0 only while a server carries out or holds a command: for a CLIENT
 * command that is this very question. */
static bool is_own(const struct piece f[FIELDS])
{
	return starts(f[FIELD_NAME], "redoubt-") ||
	       (starts(f[FIELD_CMD], "client") && number_of(f[FIELD_ARGV]) > 0);
}

/* S: a replica; M: the master that this one follows; O: MONITOR. g and o (Redis 8.4), E and i (Valkey 9) move slots. */
static enum client_kind kind_of(const struct piece f[FIELDS])
{
	if (has_flag(f[FIELD_FLAGS], "O"))
		return CLIENT_MONITOR;
	if (has_flag(f[FIELD_FLAGS], "SMgoEi"))
		return CLIENT_REPLICA;
	if (starts(f[FIELD_NAME], "sentinel-"))
		return CLIENT_SENTINEL;
	return is_own(f) ? CLIENT_REDOUBT : CLIENT_APPLICATION;
}

static void take_line(struct client_list_reply *out, size_t *cap, const struct piece f[FIELDS],
		      int64_t id, bool lists_all)
{
	enum client_kind kind = kind_of(f);

	if (id > out->newest_id)
		out->newest_id = id;
	out->replicas += kind == CLIENT_REPLICA;
	out->sentinels += kind == CLIENT_SENTINEL;
	out->redoubts += kind == CLIENT_REDOUBT;
	if (!lists_all && !client_kind_may_be_closed(kind))
		return;
	if (out->count == CLIENT_LIST_ENTRIES_MAX) {
		out->left_out++;
		return;
	}
	out->clients = mem_grow(out->clients, cap, out->count + 1, sizeof(*out->clients));
	take_client(&out->clients[out->count], f, id);
	out->clients[out->count++].kind = kind;
}

static int compare_ids(const void *a, const void *b)
{
	const struct client_entry *x = a, *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

static bool parse(struct client_list_reply *out, const char *text, size_t len, bool lists_all)
{
	struct piece rest = {text, len}, fields[FIELDS];
	size_t cap = 0;
	bool any = false;

	*out = (struct client_list_reply){0};
	while (rest.len > 0) {
		int64_t id;

		split(cut(&rest, '\n'), fields);
		id = number_of(fields[FIELD_ID]);
		if (id == FACT_UNKNOWN || fields[FIELD_FLAGS].len == 0)
			continue;
		any = true;
		take_line(out, &cap, fields, id, lists_all);
	}
	if (out->count > 1)
		qsort(out->clients, out->count, sizeof(*out->clients), compare_ids);
	return any;
}

bool client_list_parse(struct client_list_reply *out, const char *text, size_t len)
{
	return parse(out, text, len, false);
}

bool client_list_parse_all(struct client_list_reply *out, const char *text, size_t len)
{
	return parse(out, text, len, true);
}

void client_list_done(struct client_list_reply *c)
{
	free(c->clients);
	*c = (struct client_list_reply){0};
}
