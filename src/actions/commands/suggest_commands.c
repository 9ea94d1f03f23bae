/*
 * Suggests commands in the dialogs of other actions, and has the menu's entry for :to-copy. The
 * controller opens the list of remedies for it (ui/ui_step.h), so that action has no dialog.
 */
#include <string.h>

#include "actions/commands/targeted.h"
#include "analysis/remedy/leads.h"
#include "base/number.h"
#include "base/text.h"

static bool is_plain(char c)
{
	bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');

	return is_letter || is_digit(c) || (c != '\0' && strchr("_-.:@/", c));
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

void suggest_acl_deny(struct sheet *s, const char *user, const char *command)
{
	char rule[ACL_RULE_BYTES], quoted[200] = "<user>";

	if (!acl_rule_of('-', command, rule))
		return;
	if (acl_user_is_exact(user))
		suggest_quote_arg(user, strlen(user), quoted, sizeof(quoted));
	sheet_line_add(s, HEALTH_OK, "to copy", "ACL SETUSER %s %s", quoted, rule);
	sheet_line_add(s, HEALTH_WARNING, "", "immediately denies %s to %s, on this server only",
		       command,
		       strcmp(user, "default") == 0 ? "EVERY client without a user of its own"
						    : "all clients of that user");
}

/* Returns the first command or check with a command among the remedies of `cause`, or NULL. */
static const struct remedy *command_for(enum problem_kind cause)
{
	for (const enum remedy_id *id = problem_row(cause)->remedies; *id != REMEDY_NONE; id++)
		if (remedy_row(*id)->command)
			return remedy_row(*id);
	return NULL;
}

void suggest_remedies(struct sheet *s, enum problem_kind cause)
{
	if (command_for(cause))
		sheet_line_add(s, HEALTH_OK, "more", "type :to-copy for other remedies");
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return targeted_node(m, on) &&
	       (on->aim.command[0] || on->aim.kind == ACTION_TARGET_MONITORS ||
		(problem_row(on->aim.cause)->load != LOAD_NO_CAUSE && command_for(on->aim.cause)));
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	bool has_node = targeted_prepare(a, m) != NULL;

	(void)now_ms;
	a->target_count = 0;
	return has_node;
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	(void)m;
	(void)now_ms;
	suggest_remedies(&a->sheet, a->on.aim.cause);
}

const struct action_kind action_to_copy = {
    .name = "to-copy",
    .label = "Commands to copy",
    .help = "show redis-cli commands to copy; sends nothing",
    .only_tells = true,
    .is_aimed = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
};
