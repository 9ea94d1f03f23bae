/* Finds blocked clients and failover initiators in CLIENT LIST, which has one line per client:
 * "id=7 addr=... flags=b ... cmd=set ...". */
#include "config.h"

#include "io/redis/parse.h"

#include <string.h>

#include "base/buf.h"
#include "base/number.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"

#define OPERATOR_PREFIX "redoubt-"
#define OPERATOR_SUFFIX "-failover"
/* A client that has been idle for longer did not start the current failover. */
#define STARTED_WITHIN_S 600

const char *client_field(const char *line, size_t len, const char *name, size_t *value_len)
{
	size_t name_len = strlen(name);
	const char *end = line + len;

	while (line < end) {
		const char *space = memchr(line, ' ', (size_t)(end - line));
		const char *stop = space ? space : end;

		if ((size_t)(stop - line) >= name_len && memcmp(line, name, name_len) == 0) {
			*value_len = (size_t)(stop - line) - name_len;
			return line + name_len;
		}
		line = stop + 1;
	}
	return NULL;
}

bool clients_parse(struct clients_facts *out, const char *text, size_t len)
{
	const char *end = text + len;
	bool any = false;

	*out = (struct clients_facts){0};
	while (text < end) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		size_t line_len = (size_t)((newline ? newline : end) - text);
		size_t flags_len = 0, command_len = 0;
		const char *flags = client_field(text, line_len, "flags=", &flags_len);
		const char *command = client_field(text, line_len, "cmd=", &command_len);

		any = any || flags;
		if (flags && command && memchr(flags, 'b', flags_len)) {
			out->blocked++;
			out->postponed += !command_may_block(command, command_len);
		}
		text = newline ? newline + 1 : end;
	}
	return any;
}

int64_t clients_oldest_age_s(const char *text, size_t len)
{
	const char *end = text + len;
	int64_t oldest_s = FACT_UNKNOWN, age_s;

	while ((text = client_field(text, (size_t)(end - text), "age=", &len))) {
		if (number_parse(text, len, 0, INT32_MAX, &age_s) && age_s > oldest_s)
			oldest_s = age_s;
		text += len;
	}
	return oldest_s;
}

/* --- failover initiators ---------------------------------------------------------------------- */

static bool is_text(const char *value, size_t len, const char *text)
{
	return strlen(text) == len && memcmp(value, text, len) == 0;
}

/* Before 7.0, CLIENT LIST omits subcommands, so SENTINEL and CLUSTER FAILOVER are not
 * recognised. */
static bool is_failover_command(const char *command, size_t len)
{
	static const char *const names[] = {"sentinel|failover", "cluster|failover", "failover",
					    "replicaof", "slaveof"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (is_text(command, len, names[i]))
			return true;
	return false;
}

/* Returns OPERATOR from the client name "redoubt-OPERATOR-failover", or NULL for any other name. */
static const char *operator_in(const char *name, size_t len, size_t *operator_len)
{
	const size_t prefix = sizeof(OPERATOR_PREFIX) - 1, suffix = sizeof(OPERATOR_SUFFIX) - 1;

	if (len <= prefix + suffix || memcmp(name, OPERATOR_PREFIX, prefix) != 0 ||
	    memcmp(name + len - suffix, OPERATOR_SUFFIX, suffix) != 0)
		return NULL;
	*operator_len = len - prefix - suffix;
	return name + prefix;
}

/* Recognises another redoubt by its client name, because polls have overwritten its last command.
 * Excludes the client that is running this CLIENT LIST: only it still holds arguments. */
static bool is_redoubt(const char *line, size_t len, const char *command, size_t command_len)
{
	size_t name_len = 0, held_len = 0, unused;
	const char *name = client_field(line, len, "name=", &name_len);
	const char *held = client_field(line, len, "argv-mem=", &held_len);

	return name && operator_in(name, name_len, &unused) &&
	       ((held && is_text(held, held_len, "0")) ||
		(!is_text(command, command_len, "client|list") &&
		 !is_text(command, command_len, "client")));
}

static bool may_be_initiator(const char *line, size_t len)
{
	size_t command_len = 0, idle_len = 0;
	const char *command = client_field(line, len, "cmd=", &command_len), *idle;
	int64_t idle_s;

	if (!command || (!is_failover_command(command, command_len) &&
			 !is_redoubt(line, len, command, command_len)))
		return false;
	idle = client_field(line, len, "idle=", &idle_len);
	return idle && number_parse(idle, idle_len, 0, STARTED_WITHIN_S, &idle_s);
}

bool starters_pick(struct buf *out, const char *text, size_t len)
{
	const char *end = text + len;
	size_t count = 0, unused;
	bool any = false;

	while (text < end && count < STARTERS_MAX) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		size_t line_len = (size_t)((newline ? newline : end) - text);

		any = any || client_field(text, line_len, "cmd=", &unused);
		if (may_be_initiator(text, line_len)) {
			buf_add(out, text, line_len);
			buf_addch(out, '\n');
			count++;
		}
		text = newline ? newline + 1 : end;
	}
	return any;
}

static void copy_field(char *out, size_t size, const char *line, size_t len, const char *name)
{
	size_t value_len = 0;
	const char *value = client_field(line, len, name, &value_len);

	text_clean(out, size, value ? value : "", value_len);
}

static void parse_initiator(struct starter_facts *out, const char *line, size_t len)
{
	size_t name_len = 0, operator_len = 0, idle_len = 0;
	const char *name = client_field(line, len, "name=", &name_len);
	const char *operator_name = name ? operator_in(name, name_len, &operator_len) : NULL;
	const char *idle = client_field(line, len, "idle=", &idle_len);
	size_t command_len = 0;
	const char *command = client_field(line, len, "cmd=", &command_len);
	bool sent_failover = command && is_failover_command(command, command_len);

	copy_field(out->addr, sizeof(out->addr), line, len, "addr=");
	copy_field(out->name, sizeof(out->name), line, len, "name=");
	copy_field(out->user, sizeof(out->user), line, len, "user=");
	copy_field(out->library, sizeof(out->library), line, len, "lib-name=");
	text_clean(out->command, sizeof(out->command), sent_failover ? command : "",
		   sent_failover ? command_len : 0);
	text_clean(out->operator_name, sizeof(out->operator_name),
		   operator_name ? operator_name : "", operator_len);
	out->idle_s = 0;
	if (idle)
		number_parse(idle, idle_len, 0, STARTED_WITHIN_S, &out->idle_s);
}

void starters_parse(struct starters_facts *out, const char *text, size_t len)
{
	const char *end = text + len;

	out->count = 0;
	while (text < end && out->count < STARTERS_MAX) {
		const char *newline = memchr(text, '\n', (size_t)(end - text));
		size_t line_len = (size_t)((newline ? newline : end) - text);

		if (may_be_initiator(text, line_len))
			parse_initiator(&out->items[out->count++], text, line_len);
		text = newline ? newline + 1 : end;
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
