#include "io/redis/client_list_parse.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "model/clients/command_traits.h"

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
	FIELD_ARGV,
	FIELD_UNREAD,
	FIELD_COMMANDS,
	FIELD_SENT,
	FIELDS
};

static const char *const names[FIELDS] = {
    "id",   "addr", "name", "age",      "idle",     "flags", "sub",      "psub",
    "ssub", "cmd",  "user", "lib-name", "argv-mem", "omem",  "tot-cmds", "tot-net-out"};

static bool is_one_of(struct span p, const char *const *words, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (span_is(p, words[i]))
			return true;
	return false;
}

#define IS_ONE_OF(p, words) is_one_of(p, words, sizeof(words) / sizeof((words)[0]))

static void split(struct span line, struct span fields[FIELDS])
{
	for (size_t i = 0; i < FIELDS; i++)
		fields[i] = (struct span){"", 0};
	while (line.len > 0) {
		struct span value = span_cut(&line, ' ');
		struct span name = span_cut(&value, '=');

		for (size_t i = 0; i < FIELDS; i++)
			if (span_is(name, names[i]))
				fields[i] = value;
	}
}

/* --- commands --------------------------------------------------------------------------------- */

static bool is_handshake_command(struct span command)
{
	static const char *const handshake[] = {"NULL", "auth", "hello", "client",  "select",
						"ping", "info", "role",  "command", "readonly"};

	return IS_ONE_OF(span_cut(&command, '|'), handshake);
}

/* --- clients ---------------------------------------------------------------------------------- */

static int64_t number_of(struct span p)
{
	int64_t value;

	return number_parse(p.at, p.len, 0, INT64_MAX, &value) ? value : FACT_UNKNOWN;
}

static enum client_wait wait_of(struct span flags, struct command_traits command)
{
	if (!memchr(flags.at, 'b', flags.len))
		return CLIENT_NOT_BLOCKED;
	return command.proves_pause ? CLIENT_BLOCKED_BY_PAUSE : CLIENT_BLOCKED_BY_COMMAND;
}

static void parse_client(struct client_entry *c, const struct node *server,
			 const struct span f[FIELDS], int64_t id)
{
	const struct command_traits command = command_traits_of(server, f[FIELD_CMD]);

	*c = (struct client_entry){
	    .id = id,
	    .wait = wait_of(f[FIELD_FLAGS], command),
	    .writes = command.writes,
	    .is_in_handshake = is_handshake_command(f[FIELD_CMD]),
	    .age_s = number_of(f[FIELD_AGE]),
	    .idle_s = number_of(f[FIELD_IDLE]),
	    .channels = number_of(f[FIELD_SUB]),
	    .patterns = number_of(f[FIELD_PSUB]),
	    .shard_channels = number_of(f[FIELD_SSUB]),
	    .runs_script =
		span_starts_with(f[FIELD_CMD], "eval") || span_starts_with(f[FIELD_CMD], "fcall"),
	    .unread_bytes = number_of(f[FIELD_UNREAD]),
	    .commands = number_of(f[FIELD_COMMANDS]),
	    .sent_bytes = number_of(f[FIELD_SENT]),
	};
	c->port = client_address_split(f[FIELD_ADDR].at, f[FIELD_ADDR].len, c->host);
	text_clean(c->name, sizeof(c->name), f[FIELD_NAME].at, f[FIELD_NAME].len);
	text_clean(c->library, sizeof(c->library), f[FIELD_LIBRARY].at, f[FIELD_LIBRARY].len);
	text_clean(c->user, sizeof(c->user), f[FIELD_USER].at, f[FIELD_USER].len);
	text_clean(c->command, sizeof(c->command), f[FIELD_CMD].at, f[FIELD_CMD].len);
}

static bool has_flag(struct span flags, const char *any_of)
{
	for (; *any_of; any_of++)
		if (memchr(flags.at, *any_of, flags.len))
			return true;
	return false;
}

/* True for a connection of any redoubt process. argv-mem is non-zero only while a command runs or
 * is blocked, so a CLIENT command with argv-mem is the request for this list. */
static bool is_redoubt(const struct span f[FIELDS])
{
	return span_starts_with(f[FIELD_NAME], "redoubt-") ||
	       span_is(f[FIELD_NAME], POLL_CLIENT_NAME) ||
	       (span_starts_with(f[FIELD_CMD], "client") && number_of(f[FIELD_ARGV]) > 0);
}

/* Client flags: S is a replica, M this server's master, O a MONITOR. g and o (Redis 8.4), and E and
 * i (Valkey 9) are slot migration links. */
static enum client_kind kind_of(const struct span f[FIELDS])
{
	if (has_flag(f[FIELD_FLAGS], "O"))
		return CLIENT_MONITOR;
	if (has_flag(f[FIELD_FLAGS], "SMgoEi"))
		return CLIENT_REPLICA;
	if (span_starts_with(f[FIELD_NAME], SENTINEL_CLIENT_PREFIX))
		return CLIENT_SENTINEL;
	return is_redoubt(f) ? CLIENT_REDOUBT : CLIENT_APPLICATION;
}

static void add_client(struct client_list_reply *out, size_t *cap, const struct node *server,
		       const struct span f[FIELDS], int64_t id, bool lists_all)
{
	enum client_kind kind = kind_of(f);

	if (id > out->newest_id)
		out->newest_id = id;
	if (!lists_all && !client_kind_may_be_closed(kind))
		return;
	if (out->count == CLIENT_LIST_ENTRIES_MAX) {
		out->left_out++;
		return;
	}
	out->clients = mem_grow(out->clients, cap, out->count + 1, sizeof(*out->clients));
	parse_client(&out->clients[out->count], server, f, id);
	out->clients[out->count++].kind = kind;
}

int client_compare_ids(const void *a, const void *b)
{
	const struct client_entry *x = a, *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

static bool parse(struct client_list_reply *out, const struct node *server, const char *text,
		  size_t len, bool lists_all)
{
	struct span rest = {text, len}, fields[FIELDS];
	size_t cap = 0;
	bool any = false;

	*out = (struct client_list_reply){0};
	while (rest.len > 0) {
		int64_t id;

		split(span_cut(&rest, '\n'), fields);
		id = number_of(fields[FIELD_ID]);
		if (id == FACT_UNKNOWN || fields[FIELD_FLAGS].len == 0)
			continue;
		any = true;
		add_client(out, &cap, server, fields, id, lists_all);
	}
	mem_sort(out->clients, out->count, sizeof(*out->clients), client_compare_ids);
	return any;
}

bool client_list_parse(struct client_list_reply *out, const struct node *server, const char *text,
		       size_t len)
{
	return parse(out, server, text, len, false);
}

bool client_list_parse_all(struct client_list_reply *out, const struct node *server,
			   const char *text, size_t len)
{
	return parse(out, server, text, len, true);
}

void client_list_done(struct client_list_reply *c)
{
	free(c->clients);
	*c = (struct client_list_reply){0};
}
