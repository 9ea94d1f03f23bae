/* Sends an action's permission probes one by one, and blocks its dialog if a permission is missing. */
#include <string.h>

#include "actions/failover/failover.h"
#include "base/text.h"

static bool question_is_due(const struct action *a)
{
	bool last_has_passed = a->may.state == MAY_UNASKED || a->may.state == MAY_YES;
	bool is_in_time = a->stage == ACTION_NONE || (a->by_commands && a->command_count == 0 &&
						      (a->suspended || !a->switchover));

	return a->kind->ask && !a->refusal && last_has_passed && is_in_time;
}

int action_ask(struct action *a, const struct model *m, char argv[ACTION_ASK_ARGV][NAME_BYTES],
	       int64_t now_ms)
{
	struct action_command c;

	a->may.is_deferred = false;
	if (!question_is_due(a) || !a->kind->ask(a, m, a->may.questions, &c))
		return 0;
	a->may = (struct action_may){
	    .state = MAY_ASKED, .node_id = c.node_id, .questions = a->may.questions + 1};
	action_words(c.argc, c.argv, a->may.command, sizeof(a->may.command));
	memcpy(argv, c.argv, ACTION_ASK_ARGV * sizeof(argv[0]));
	action_brief_again(a, m, now_ms);
	return c.argc;
}

/* LOADING and its like prove nothing, and neither does a command that is renamed or that a proxy rejects. */
static enum may permission_of(const struct action_reply *reply)
{
	/* SENTINEL RESET matches no name; a Sentinel answers PUBLISH with 1. */
	if (reply->answer == ANSWER_OK)
		return strcmp(reply->text, "0") == 0 || strcmp(reply->text, "1") == 0 ? MAY_YES
										      : MAY_UNKNOWN;
	if (reply->error == ERROR_NOPERM)
		return MAY_NO;
	return action_reply_is_from_command(reply) ? MAY_YES : MAY_UNKNOWN;
}

/* An operator's failover outlasts a stall of the master, and repeats the probe afterwards. */
static bool is_deferred(const struct action *a, const struct action_reply *reply)
{
	return reply->answer != ANSWER_OK && reply->answer != ANSWER_REFUSED &&
	       a->kind->replaces_master && a->on.is_attended && a->may.node_id == a->master_id;
}

static void block_dialog(struct action *a)
{
	a->sheet.state = SHEET_BLOCKED;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
		    failover_lacks_both_ways(a)
			? "the user lacks +failover there, and to do without it %s"
			: "the user lacks %s there",
		    a->may.lacks);
	text_append(a->sheet.outcome, sizeof(a->sheet.outcome),
		    ": nothing is sent. Grant it with ACL SETUSER");
}

bool action_asked(struct action *a, enum answer answer, const char *text, int64_t now_ms,
		  struct action_facts *out)
{
	const struct action_reply reply = action_reply_of(answer, text);

	a->may.at_ms = now_ms;
	if (is_deferred(a, &reply)) {
		a->may =
		    (struct action_may){.is_deferred = true, .questions = a->may.questions - 1};
		return false;
	}
	if (a->kind->heard && a->kind->heard(a, &reply, now_ms)) {
		a->may.state = MAY_YES;
		return false;
	}
	a->may.state = permission_of(&reply);
	text_format(a->may.words, sizeof(a->may.words), "%s", reply.text);
	permission_name(a->may.command, reply.text, a->may.lacks);
	if (a->stage == ACTION_NONE && a->may.state == MAY_NO && a->sheet.state != SHEET_BLOCKED &&
	    !failover_may_fall_back(a))
		block_dialog(a);
	action_facts_fill(a, out);
	out->stage = ACTION_NONE;
	out->command = a->may.command;
	out->outcome = a->may.state == MAY_NO ? a->may.words : "";
	return a->may.state == MAY_NO || a->may.state == MAY_YES;
}
