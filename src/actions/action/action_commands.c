/* Builds and formats commands, and sends those that an action lists through kind->command_at. */
#include "actions/action/action.h"

#include <stdio.h>
#include <string.h>

#include "actions/commands/sentinels.h"
#include "base/text.h"

#define COMMANDS_SHOWN 48

bool action_command(struct action_command *out, uint32_t node_id, const char *const *words)
{
	*out = (struct action_command){.node_id = node_id};
	for (; words[out->argc]; out->argc++)
		text_format(out->argv[out->argc], NAME_BYTES, "%s", words[out->argc]);
	return true;
}

void action_set_argv(struct action *a, int argc, const char *const *argv)
{
	a->argc = argc < ACTION_ARGV_MAX ? argc : ACTION_ARGV_MAX;
	for (int i = 0; i < a->argc; i++)
		snprintf(a->argv[i], sizeof(a->argv[i]), "%s", argv[i]);
}

char *action_words(int argc, const char (*argv)[NAME_BYTES], char *out, size_t size)
{
	out[0] = '\0';
	for (int i = 0; i < argc; i++) {
		const char *quote = argv[i][0] == '\0' || strchr(argv[i], ' ') ? "\"" : "";
		text_append(out, size, "%s%s%s%s", i > 0 ? " " : "", quote, argv[i], quote);
	}
	return out;
}

char *action_command_text(const struct action *a, char *out, size_t size)
{
	return action_words(a->argc, (const char(*)[NAME_BYTES])a->argv, out, size);
}

bool action_main_command(const struct action *a, uint32_t node_id, struct action_command *out)
{
	*out = (struct action_command){.node_id = node_id, .argc = a->argc};
	memcpy(out->argv, a->argv, sizeof(out->argv));
	return true;
}

bool action_command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	if (a->kind->command_at)
		return a->kind->command_at(a, m, index, out);
	return index < a->target_count && action_main_command(a, a->target_ids[index], out);
}

bool action_set_main_command(struct action *a, const struct model *m, size_t index)
{
	struct action_command c;

	if (!action_command_at(a, m, index, &c))
		return false;
	a->argc = c.argc;
	memcpy(a->argv, c.argv, sizeof(a->argv));
	a->target_ids[a->target_count++] = c.node_id;
	return true;
}

void action_describe_commands(struct action *a, const struct model *m)
{
	size_t first = a->sheet.line_count;
	char name[NODE_NAMES_BYTES], words[SENTENCE_BYTES];
	struct action_command c;

	for (size_t i = 0; i <= COMMANDS_SHOWN && action_command_at(a, m, i, &c); i++)
		sheet_line_add(&a->sheet, HEALTH_OK, i == 0 ? "commands" : "", "%s %s",
			       node_names(m, &c.node_id, 1, name, sizeof(name)),
			       i == COMMANDS_SHOWN
				   ? "and so on"
				   : action_words(c.argc, c.argv, words, sizeof(words)));
	sheet_mark_commands(&a->sheet, first, SHEET_COMMAND);
}

bool action_next_command(struct action *a, const struct model *m, int64_t now_ms,
			 struct action_command *out)
{
	(void)now_ms;
	if (a->answered < a->command_count || !action_command_at(a, m, a->command_count, out))
		return false;
	a->command_count++;
	return true;
}

void action_command_replied(struct action *a, const struct model *m, size_t index,
			    const struct action_reply *reply, int64_t now_ms)
{
	char name[NODE_NAMES_BYTES], words[SENTENCE_BYTES], why[SENTENCE_BYTES];
	struct action_command c = {0};

	a->answered++;
	a->replied_ms = now_ms;
	/* Since 7.2, CLUSTER FORGET also spreads by gossip. */
	if (reply->answer == ANSWER_OK || reply->detail == DETAIL_UNKNOWN_NODE) {
		if (!action_command_at(a, m, index + 1, &c))
			action_accepted(a, reply->text);
		return;
	}
	action_command_at(a, m, index, &c);
	permission_format(why, sizeof(why), action_words(c.argc, c.argv, words, sizeof(words)),
			  reply->text);
	action_end(
	    a, reply->answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN,
	    "%s: %s %s at %s: %s",
	    index == 0 && reply->answer == ANSWER_REFUSED ? "nothing was changed" : "not finished",
	    words, action_reply_verb(reply), node_names(m, &c.node_id, 1, name, sizeof(name)),
	    reply->error == ERROR_NOPERM ? why : reply->text);
}
