/* Parses CLIENT LIST, which has one line per client: "id=7 addr=... flags=b ... cmd=set ...". */
#include "io/redis/client_list_parse.h"

#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "io/redis/parse.h"
#include "model/clients/command_traits.h"

#define OPERATOR_PREFIX "redoubt-"
#define OPERATOR_SUFFIX "-failover"
/* A client that has been idle for longer did not start the current failover. */
#define STARTED_WITHIN_S 600

struct span client_field(struct span line, const char *name)
{
	while (line.len > 0) {
		struct span field = span_cut(&line, ' ');

		if (span_starts_with(field, name))
			return (struct span){field.at + strlen(name), field.len - strlen(name)};
	}
	return (struct span){NULL, 0};
}

void client_field_copy(char *out, size_t size, struct span line, const char *name)
{
	struct span value = client_field(line, name);

	text_clean(out, size, value.at ? value.at : "", value.len);
}

int64_t client_field_number(struct span line, const char *name, int64_t max, int64_t missing)
{
	struct span text = client_field(line, name);
	int64_t value;

	return text.at && number_parse(text.at, text.len, 0, max, &value) ? value : missing;
}

static void add_unlisted(struct clients_facts *out, struct span command)
{
	for (size_t i = 0; i < out->unlisted_count; i++)
		if (span_is(command, out->unlisted[i]))
			return;
	if (out->unlisted_count < UNLISTED_COMMANDS_MAX && command_is_unlisted(command))
		memcpy(out->unlisted[out->unlisted_count++], command.at, command.len);
}

bool clients_parse(struct clients_facts *out, const char *text, size_t len)
{
	bool any = false;

	*out = (struct clients_facts){0};
	for (struct span rest = {text, len}; rest.len > 0;) {
		struct span line = span_cut(&rest, '\n');
		struct span flags = client_field(line, "flags=");
		struct span command = client_field(line, "cmd=");

		any = any || flags.at;
		if (flags.at && command.at && memchr(flags.at, 'b', flags.len)) {
			out->blocked++;
			out->postponed += command_traits_of(NULL, command).proves_pause;
			add_unlisted(out, command);
		}
	}
	return any;
}

int64_t clients_oldest_age_s(const char *text, size_t len)
{
	int64_t oldest_s = FACT_UNKNOWN;

	for (struct span rest = {text, len}; rest.len > 0;)
		oldest_s = max_i64(oldest_s, client_field_number(span_cut(&rest, ' '),
								 "age=", INT32_MAX, FACT_UNKNOWN));
	return oldest_s;
}

/* --- failover initiators ---------------------------------------------------------------------- */

/* Before 7.0, CLIENT LIST omits subcommands, so SENTINEL and CLUSTER FAILOVER are not
 * recognised. */
static bool is_failover_command(struct span command)
{
	static const char *const names[] = {"sentinel|failover", "cluster|failover", "failover",
					    "replicaof", "slaveof"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (span_is(command, names[i]))
			return true;
	return false;
}

/* Returns OPERATOR from the client name "redoubt-OPERATOR-failover", or "" for any other name. */
static struct span operator_in(struct span name)
{
	const size_t prefix = sizeof(OPERATOR_PREFIX) - 1, suffix = sizeof(OPERATOR_SUFFIX) - 1;

	if (name.len <= prefix + suffix || !span_starts_with(name, OPERATOR_PREFIX) ||
	    memcmp(name.at + name.len - suffix, OPERATOR_SUFFIX, suffix) != 0)
		return (struct span){"", 0};
	return (struct span){name.at + prefix, name.len - prefix - suffix};
}

/* Recognises another redoubt by its client name, because polls have overwritten its last command.
 * Excludes the client that is running this CLIENT LIST: only it still holds arguments. */
static bool is_other_redoubt(struct span line, struct span command)
{
	return operator_in(client_field(line, "name=")).len > 0 &&
	       (span_is(client_field(line, "argv-mem="), "0") ||
		(!span_is(command, "client|list") && !span_is(command, "client")));
}

static bool may_be_initiator(struct span line)
{
	struct span command = client_field(line, "cmd=");

	return command.at && (is_failover_command(command) || is_other_redoubt(line, command)) &&
	       client_field_number(line, "idle=", STARTED_WITHIN_S, -1) >= 0;
}

bool starters_pick(struct buf *out, const char *text, size_t len)
{
	size_t count = 0;
	bool any = false;

	for (struct span rest = {text, len}; rest.len > 0 && count < STARTERS_MAX;) {
		struct span line = span_cut(&rest, '\n');

		any = any || client_field(line, "cmd=").at;
		if (may_be_initiator(line)) {
			buf_add(out, line.at, line.len);
			buf_addch(out, '\n');
			count++;
		}
	}
	return any;
}

static void parse_initiator(struct starter_facts *out, struct span line)
{
	struct span user = operator_in(client_field(line, "name="));

	client_field_copy(out->addr, sizeof(out->addr), line, "addr=");
	client_field_copy(out->name, sizeof(out->name), line, "name=");
	client_field_copy(out->user, sizeof(out->user), line, "user=");
	client_field_copy(out->library, sizeof(out->library), line, "lib-name=");
	out->command[0] = '\0';
	if (is_failover_command(client_field(line, "cmd=")))
		client_field_copy(out->command, sizeof(out->command), line, "cmd=");
	text_clean(out->operator_name, sizeof(out->operator_name), user.at, user.len);
	out->idle_s = client_field_number(line, "idle=", STARTED_WITHIN_S, 0);
}

void starters_parse(struct starters_facts *out, const char *text, size_t len)
{
	out->count = 0;
	for (struct span rest = {text, len}; rest.len > 0 && out->count < STARTERS_MAX;) {
		struct span line = span_cut(&rest, '\n');

		if (may_be_initiator(line))
			parse_initiator(&out->items[out->count++], line);
	}
}

/* A client name may contain only printable ASCII characters, and no space. */
void starter_name(char out[STARTER_NAME_BYTES], const char *operator_name)
{
	char user[STARTER_NAME_BYTES - sizeof(OPERATOR_PREFIX OPERATOR_SUFFIX) + 1];
	size_t len = 0;

	for (; len < sizeof(user) - 1 && operator_name[len] && operator_name[len] != ' '; len++)
		user[len] = '!' <= operator_name[len] && operator_name[len] <= '~'
				? operator_name[len]
				: '_';
	user[len] = '\0';
	text_format(out, STARTER_NAME_BYTES, OPERATOR_PREFIX "%s" OPERATOR_SUFFIX, user);
}

/* --- the whole list --------------------------------------------------------------------------- */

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
