#include "actions/action/action_reply.h"

#include <string.h>

#include "base/text.h"
#include "io/redis/parse.h"

static const struct {
	const char *prefix;
	enum error_detail detail;
} details[] = {
    {"OOM", DETAIL_OUT_OF_MEMORY},
    {"NOTBUSY", DETAIL_NO_SCRIPT_RUNS},
    {"UNKILLABLE", DETAIL_SCRIPT_HAS_WRITTEN},
    {"ERR Unknown node", DETAIL_UNKNOWN_NODE},
    {"ERR The server is running without a config file", DETAIL_NO_CONFIG_FILE},
    {"ERR Failed to save config", DETAIL_CONFIG_NOT_SAVED},
};

static enum error_detail detail_of(const char *text)
{
	for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
		if (text_starts_with(text, details[i].prefix))
			return details[i].detail;
	return DETAIL_NONE;
}

struct action_reply action_reply_of(enum answer answer, const char *text)
{
	struct action_reply reply = {.answer = answer, .text = text};

	if (!text || text[0] == '\0')
		reply.text =
		    answer == ANSWER_TIMEOUT ? "no reply in time" : "the connection was lost";
	if (answer == ANSWER_REFUSED)
		reply.error = error_classify(reply.text, strlen(reply.text));
	if (reply.error == ERROR_OTHER)
		reply.detail = detail_of(reply.text);
	return reply;
}

bool action_reply_is_missing(const struct action_reply *reply)
{
	return reply->answer != ANSWER_OK && reply->answer != ANSWER_REFUSED;
}

const char *action_reply_verb(const struct action_reply *reply)
{
	return action_reply_is_missing(reply) ? "is unconfirmed" : "failed";
}

bool action_reply_denies_command(const struct action_reply *reply)
{
	return reply->error == ERROR_NOPERM || reply->error == ERROR_UNKNOWN_COMMAND;
}

bool action_reply_is_from_command(const struct action_reply *reply)
{
	return reply->answer == ANSWER_REFUSED && reply->error != ERROR_UNKNOWN_COMMAND &&
	       text_starts_with(reply->text, "ERR ");
}

bool action_reply_is_busy(const struct action_reply *reply)
{
	return reply->error == ERROR_BUSY || reply->error == ERROR_LOADING;
}
