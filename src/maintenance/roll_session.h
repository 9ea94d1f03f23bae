/* Manages the rolling restarts of a running redoubt. It begins or resumes a plan, records the facts that are visible only just
 * before or after a node's restart, saves the plan in the state directory, and detects other redoubts that follow the same
 * plan. It sends no command that changes a server. */
#ifndef MAINTENANCE_ROLL_SESSION_H
#define MAINTENANCE_ROLL_SESSION_H

#include "maintenance/roll_goal.h"

struct app;

/* The arguments of :roll. */
struct roll_request {
	const char *to;        /* the target version; NULL: not given */
	int64_t since_wall_ms; /* 0: not given */
	bool by_hosts;
	bool is_new; /* replace an existing plan, even one with the same goal */
};

/* True if the existing goal `g` satisfies the arguments, whose own goal is `wished`. No arguments match every goal. */
bool roll_request_fits(const struct roll_request *wish, const struct roll_goal *wished,
		       const struct roll_goal *g);
/* Builds the goal that the arguments describe. False with the reason in err. */
bool roll_request_goal(const struct model *m, const struct deployment *d,
		       const struct roll_request *wish, int64_t wall_ms, struct roll_goal *out,
		       struct buf *err);

typedef void roll_command_fn(struct app *app, uint32_t deployment_id, const char *argument);

/* Call this before app_roll_begin or app_roll_end, and continue if it returns false. True: the saved plans must be read first.
 * A background job does that, and then `command` is called with a copy of `argument` to try again. A later command for the same
 * deployment replaces one that still waits. */
bool app_roll_defer(struct app *app, uint32_t deployment_id, roll_command_fn *command,
		    const char *argument);
/* Resumes the deployment's plan, including one of an earlier session, if it matches the arguments; otherwise begins a new plan.
 * False with the reason in err. */
bool app_roll_begin(struct app *app, uint32_t deployment_id, const struct roll_request *wish,
		    struct buf *err);
/* Applies an operator's change, given as lines of roll_goal.h. */
void app_roll_change(struct app *app, uint32_t deployment_id, const char *lines);
/* Ends the plan and deletes its file. False if there is no plan. */
bool app_roll_end(struct app *app, uint32_t deployment_id);
/* True if the plan is saved for later sessions. */
bool app_roll_is_stored(const struct app *app, uint32_t deployment_id);
void app_rolls_tick(struct app *app);
void app_rolls_free(struct app *app);

#endif
