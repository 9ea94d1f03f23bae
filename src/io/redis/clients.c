/* Finds blocked clients and failover initiators in CLIENT LIST, which has one line per client:
 * "id=7 addr=... flags=b ... cmd=set ...". */
#include "io/redis/parse.h"

#include <string.h>

#include "base/buf.h"
#include "base/number.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"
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
static bool is_redoubt(struct span line, struct span command)
{
	return operator_in(client_field(line, "name=")).len > 0 &&
	       (span_is(client_field(line, "argv-mem="), "0") ||
		(!span_is(command, "client|list") && !span_is(command, "client")));
}

static bool may_be_initiator(struct span line)
{
	struct span command = client_field(line, "cmd=");

	return command.at && (is_failover_command(command) || is_redoubt(line, command)) &&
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
