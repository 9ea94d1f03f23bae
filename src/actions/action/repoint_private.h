/* The state of a :repoint action, shared by its dialog and its steps. */
#ifndef ACTION_REPOINT_PRIVATE_H
#define ACTION_REPOINT_PRIVATE_H

#include "actions/action/action.h"
#include "analysis/sentinel/repoint_plan.h"

#define HELLO_CHANNEL "__sentinel__:hello"
#define HELLO_PROBE   "redoubt-asks-permission" /* a Sentinel ignores a malformed hello */

enum repoint_step {
	REPOINT_PROBE,
	REPOINT_PROMOTE,
	REPOINT_ANNOUNCE,
	REPOINT_ATTACH,
	REPOINT_DISCONNECT, /* disconnects the clients of a demoted master */
	REPOINT_PERSIST,
	REPOINT_DONE,
};

struct repoint {
	struct repoint_plan plan;
	enum repoint_step step;
	size_t sent, answered;              /* commands of the step */
	int64_t step_ms;                    /* when the step began, or had its last reply */
	bool is_changing;                   /* a command that changes a server was sent */
	char error[WITH_ADDRESSES(1, 200)]; /* the first error reply */
};

/* Writes command number `index` of a step. Returns false if the step has no more. */
bool repoint_command(const struct action *a, const struct model *m, enum repoint_step step,
		     size_t index, struct action_command *out);
/* Fills the confirmation dialog. */
void repoint_describe(struct action *a, const struct model *m, int64_t now_ms);

#endif
