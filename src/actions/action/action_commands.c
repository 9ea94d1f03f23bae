/* Shows, checks and sends the commands that an action lists through kind->command_at. */
#include "actions/action/action.h"

#include <string.h>

#include "actions/commands/sentinels.h"
#include "base/text.h"

#define COMMANDS_SHOWN 48
#define CHECKS_MAX     64
/* As long as a node id: since Redis 7.2, CLUSTER FORGET reads past the end of a shorter one. */
#define INVALID_ARG "redoubt-asks-permission-with-invalid-arg"

bool action_command(struct action_command *out, uint32_t node_id, const char *const *words)
{
	*out = (struct action_command){.node_id = node_id};
	for (; words[out->argc]; out->argc++)
		text_format(out->argv[out->argc], NAME_BYTES, "%s", words[out->argc]);
	return true;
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

/* See server.c:processCommand. A Sentinel ignores an invalid hello. Optional commands have no form. */
bool action_make_harmless(struct action_command *c)
{
	static const struct {
		const char *word;
		int at, argc;
	} forms[] = {{"REPLICAOF", 0, 3}, {"BGSAVE", 0, 2},
		     {"PAUSE", 1, 3},     {"__sentinel__:hello", 1, 3},
		     {"FAILOVER", 1, 3},  {"FORGET", 1, 3},
		     {"MEET", 1, 4},      {"REPLICATE", 1, 3},
		     {"ADDSLOTS", 1, 3},  {"ADDSLOTSRANGE", 1, 4},
		     {"REMOVE", 1, 3},    {"RESET", 1, 3},
		     {"SET", 1, 5}};

	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
		if (strcmp(c->argv[forms[i].at], forms[i].word) != 0)
			continue;
		for (c->argc = forms[i].at + 1; c->argc < forms[i].argc; c->argc++)
			text_format(c->argv[c->argc], NAME_BYTES, INVALID_ARG);
		return true;
	}
	return false;
}

int action_check_command(const struct model *m, struct action_command *c, uint32_t *node_id,
			 char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	const struct node *n = model_node(m, c->node_id);

	if (!n || !node_version_from(n, 6, 0) || !action_make_harmless(c))
		return 0;
	*node_id = c->node_id;
	memcpy(argv, c->argv, ACTION_ASK_ARGV * sizeof(argv[0]));
	return c->argc;
}

int action_check_commands(const struct action *a, const struct model *m, size_t checks_sent,
			  uint32_t *node_id, char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	struct action_command c;

	for (size_t i = 0; a->target_count > 0 && i < CHECKS_MAX && action_command_at(a, m, i, &c);
	     i++) {
		int argc = action_check_command(m, &c, node_id, argv);

		if (argc > 0 && checks_sent-- == 0)
			return argc;
	}
	return 0;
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
			    enum answer answer, const char *text, int64_t now_ms)
{
	char name[NODE_NAMES_BYTES], words[SENTENCE_BYTES], why[SENTENCE_BYTES];
	struct action_command c = {0};

	a->answered++;
	a->replied_ms = now_ms;
	/* Since 7.2, CLUSTER FORGET also spreads by gossip. */
	if (answer == ANSWER_OK || strncmp(text, "ERR Unknown node", 16) == 0) {
		if (!action_command_at(a, m, index + 1, &c))
			action_accepted(a, text);
		return;
	}
	action_command_at(a, m, index, &c);
	permission_format(why, sizeof(why), action_words(c.argc, c.argv, words, sizeof(words)),
			  text);
	action_end(a, answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN,
		   "%s: %s failed at %s: %s",
		   index == 0 && answer == ANSWER_REFUSED ? "nothing was changed" : "not finished",
		   words, node_names(m, &c.node_id, 1, name, sizeof(name)),
		   a->refused == ERROR_NOPERM ? why : text);
}
