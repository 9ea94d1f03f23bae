#include "actions/commands/targeted.h"

#include <stdarg.h>

#include "base/text.h"

const struct node *targeted_node(const struct model *m, const struct action_context *on)
{
	const struct node *n = action_node(m, on);

	return n && !n->is_sentinel ? n : NULL;
}

const struct node *targeted_prepare(struct action *a, const struct model *m)
{
	if (targeted_node(m, &a->on))
		return action_node_prepare(a, m);
	action_block(a, "select a master or a replica first");
	return NULL;
}

const struct action_kind *action_for_aim(const struct model *m, const struct action_context *on)
{
	const struct action_target *target = &on->aim;

	/*
	 * Preselect stop-script even if the script has just ended, so that the operator does not
	 * open a failover by accident.
	 */
	if (target->cause == PROBLEM_SCRIPT_RUNS || target->cause == PROBLEM_SCRIPT_OVERTAKEN)
		return &action_stop_script;
	if (target->cause == PROBLEM_HOT_SHARD)
		return &action_hot_keys;
	if (target->kind == ACTION_TARGET_MONITORS)
		return &action_end_monitor;
	if (target->kind == ACTION_TARGET_STUCK)
		return &action_disconnect_stuck;
	if (target->has_key &&
	    (target->kind == ACTION_TARGET_NONE || target->cause == PROBLEM_SLOW_BIG_KEY))
		return &action_look_at_key;
	if (target->kind != ACTION_TARGET_NONE)
		return &action_disconnect;
	return action_to_copy.applies(m, on, 0) ? &action_to_copy : NULL;
}

bool targeted_should_retry(const struct query_reply *r, int64_t since_ms, int64_t now_ms)
{
	return r->answer == ANSWER_LOST && now_ms - since_ms < TARGETED_RETRY_MS;
}

char *targeted_format_error(const char *command, enum server_error error, const char *text,
			    char out[static TARGETED_ERROR_BYTES])
{
	if (error == ERROR_NOPERM)
		permission_format(out, TARGETED_ERROR_BYTES, command, text);
	else
		text_format(out, TARGETED_ERROR_BYTES, "%s", text);
	return out;
}

void targeted_wait(struct action *a, const char *text)
{
	if (a->sheet.state != SHEET_CONFIRM)
		return;
	a->sheet.state = SHEET_ASKS;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", text);
}

void targeted_resume(struct action *a)
{
	if (a->sheet.state != SHEET_ASKS)
		return;
	a->sheet.state = SHEET_CONFIRM;
	a->sheet.outcome[0] = '\0';
}

/* A dialog that is blocked already keeps its reason. */
void targeted_block(struct action *a, const char *fmt, ...)
{
	va_list ap;

	if (a->sheet.state == SHEET_BLOCKED)
		return;
	a->sheet.state = SHEET_BLOCKED;
	va_start(ap, fmt);
	text_vformat(a->sheet.outcome, sizeof(a->sheet.outcome), fmt, ap);
	va_end(ap);
}

bool targeted_send(struct action *a, struct action_command *out)
{
	a->command_count++;
	return action_main_command(a, a->target_ids[0], out);
}
