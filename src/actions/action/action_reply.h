/* The reply to an action's command, or its absence. Hooks decide by its class, and only show its text. */
#ifndef ACTION_ACTION_REPLY_H
#define ACTION_ACTION_REPLY_H

#include "model/observation.h"

/* Refines ERROR_OTHER. Only actions need these classes, so recordings do not store them. */
enum error_detail {
	DETAIL_NONE,
	DETAIL_OUT_OF_MEMORY,
	DETAIL_NO_SCRIPT_RUNS,
	DETAIL_SCRIPT_HAS_WRITTEN,
	DETAIL_UNKNOWN_NODE,
	DETAIL_NO_CONFIG_FILE,
	DETAIL_CONFIG_NOT_SAVED, /* a Sentinel has made the change, but could not write its file */
};

struct action_reply {
	enum answer answer;
	enum server_error error; /* ERROR_NONE unless the answer is ANSWER_REFUSED */
	enum error_detail detail;
	const char *text; /* never empty; valid only during the hook */
};

/* Classifies a reply. `text` may be NULL or empty if the reply is missing. */
struct action_reply action_reply_of(enum answer answer, const char *text);
/* True if no reply has arrived. The command may have run, so it has neither failed nor succeeded. */
bool action_reply_is_missing(const struct action_reply *reply);
/* Returns the words that follow the name of a command without an OK: "failed" or "is unconfirmed". */
const char *action_reply_verb(const struct action_reply *reply);
/* True if the user may not send the command, or the server lacks it. The command has not run. */
bool action_reply_denies_command(const struct action_reply *reply);
/* True if the command itself has raised the error, so that the ACL has let it pass. */
bool action_reply_is_from_command(const struct action_reply *reply);
/* True if the server is loading its data or running a script, so that a later attempt may work. */
bool action_reply_is_busy(const struct action_reply *reply);

#endif
