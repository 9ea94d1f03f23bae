/*
 * to-copy: suggests commands that fix a problem. redoubt does not send them, because they change
 * settings or permissions permanently.
 */
#include <string.h>

#include "actions/action/targeted.h"
#include "base/text.h"

static const struct remedy {
	enum problem_kind cause;
	const char *command, *effect;
} remedies[] = {
    {PROBLEM_SLOW_FORK, "CONFIG SET save \"\"",
     "ends its saves; let a replica save. If the master restarts without an append-only file, it "
     "has old data or none"},
    {PROBLEM_SLOW_FSYNC, "CONFIG SET no-appendfsync-on-rewrite yes",
     "helps if saves keep the disk busy; a crash of the host during one can lose 30 s of writes"},
    {PROBLEM_SLOW_DISK, "CONFIG SET appendfsync everysec",
     "a crash of the host can then lose the writes of 2 s"},
    {PROBLEM_SLOW_EVICTION, "CONFIG SET maxmemory <bytes>",
     "only as far as the host has memory; at the replicas first"},
    {PROBLEM_SLOW_LIMIT, "CONFIG SET io-threads 4",
     "helps if the network takes more time than commands, and CPUs are free; before Valkey 9 only "
     "in its file, with a restart"},
    {PROBLEM_SLOW_HOST, "cat /proc/pressure/cpu",
     "on its host: for how long processes wait for a CPU"},
    {PROBLEM_SLOW_HOST, "redis-cli --intrinsic-latency 10",
     "on its host: measures the latency of the host itself"},
    {PROBLEM_BUFFERS, "CONFIG SET client-output-buffer-limit \"normal 256mb 64mb 60\"",
     "closes each client with 256 MB of unread replies, or with 64 MB for a minute"},
    {PROBLEM_LEAK, "CONFIG SET timeout 300",
     "closes each connection that is idle for 5 minutes, those of pools too"},
};
#define REMEDY_COUNT (sizeof(remedies) / sizeof(remedies[0]))

static bool is_plain(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
	       (c != '\0' && strchr("_-.:@/", c));
}

bool suggest_quote_arg(const char *bytes, size_t len, char *out, size_t size)
{
	size_t escaped = 0, at = 0;

	for (size_t i = 0; i < len; i++)
		escaped += !is_plain(bytes[i]);
	if (len + 3 * escaped + 3 > size)
		return false;
	if (escaped > 0 || len == 0)
		out[at++] = '"';
	for (size_t i = 0; i < len; i++) {
		text_format(out + at, size - at, is_plain(bytes[i]) ? "%c" : "\\x%02x",
			    (unsigned char)bytes[i]);
		at += strlen(out + at);
	}
	text_format(out + at, size - at, "%s", escaped > 0 || len == 0 ? "\"" : "");
	return true;
}

/*
 * Writes an ACL rule such as "-keys" or "-client|list". Returns false if the command name is
 * invalid in an ACL.
 */
static bool write_rule(const char *command, char out[static COMMAND_NAME_BYTES + 1])
{
	size_t len = strlen(command);

	out[0] = '-';
	for (size_t i = 0; i <= len; i++) {
		out[i + 1] = command[i];
		if (command[i] >= 'A' && command[i] <= 'Z')
			out[i + 1] = (char)(command[i] - 'A' + 'a');
		else if (command[i] == ' ')
			out[i + 1] = '|';
		else if (i < len && !is_plain(command[i]))
			return false;
	}
	return len > 0;
}

/*
 * ACL SETUSER creates unknown users, so a name that may have been escaped or truncated is shown as
 * <user>.
 */
void suggest_acl_deny(struct sheet *s, const char *user, const char *command)
{
	char rule[COMMAND_NAME_BYTES + 1], quoted[200] = "<user>";
	size_t len = strlen(user);

	if (!write_rule(command, rule))
		return;
	if (len > 0 && len < 40 && !strchr(user, '\\'))
		suggest_quote_arg(user, len, quoted, sizeof(quoted));
	sheet_line_add(s, HEALTH_OK, "to copy", "ACL SETUSER %s %s", quoted, rule);
	sheet_line_add(s, HEALTH_WARNING, "", "immediately denies %s to %s, on this server only",
		       command,
		       strcmp(user, "default") == 0 ? "EVERY client without a user of its own"
						    : "all clients of that user");
}

void suggest_remedies(struct sheet *s, enum problem_kind cause)
{
	for (const struct remedy *r = remedies; r < remedies + REMEDY_COUNT; r++) {
		if (r->cause != cause)
			continue;
		sheet_line_add(s, HEALTH_OK, "to copy", "%s", r->command);
		sheet_line_add(s, HEALTH_WARNING, "", "%s", r->effect);
	}
}

static const char *command_of(const struct action_target *target)
{
	return target->kind == ACTION_TARGET_MONITORS ? "MONITOR" : target->command;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	char rule[COMMAND_NAME_BYTES + 1];
	bool has_any = write_rule(command_of(&on->aim), rule);

	(void)now_ms;
	for (size_t i = 0; i < REMEDY_COUNT; i++)
		has_any |= remedies[i].cause == on->aim.cause;
	return has_any && targeted_node(m, on);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	if (!targeted_prepare(a, m))
		return false;
	a->target_count = 0;
	return applies(m, &a->on, now_ms) || action_block(a, "select a cause on the Load screen");
}

static const char *user_of(const struct node *n, const struct action_target *target)
{
	const struct clients *c = node_clients(n);
	const char *user = target->user;

	for (size_t i = 0; c && !target->user[0] && i < c->application_count; i++) {
		const struct application *a = &c->applications[i];

		if (!client_kind_may_be_closed(a->kind) || strcmp(a->name, target->name) != 0 ||
		    strcmp(a->host, target->host) != 0)
			continue;
		if (user[0] && strcmp(user, a->user) != 0)
			return "";
		user = a->user;
	}
	return user;
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = targeted_node(m, &a->on);

	(void)now_ms;
	if (!n)
		return;
	suggest_acl_deny(&a->sheet, user_of(n, &a->on.aim), command_of(&a->on.aim));
	suggest_remedies(&a->sheet, a->on.aim.cause);
	a->sheet.own_words = a->sheet.line_count > 0;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "redoubt sends none of these");
}

const struct action_kind action_to_copy = {
    .name = "to-copy",
    .label = "Commands to copy",
    .help = "suggest CONFIG and ACL commands; sends nothing",
    .only_tells = true,
    .is_aimed = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
};
