/* Manages the rolling restarts of a running redoubt. It begins or resumes a plan, records the facts
 * that are visible only just before or after a node's restart, saves the plan in the state
 * directory, and detects other redoubts that follow the same plan. It sends no command that changes
 * a server. */
#ifndef MAINTENANCE_ROLL_SESSION_H
#define MAINTENANCE_ROLL_SESSION_H

#include "model/restart/roll_goal.h"

struct app;

/* The arguments of :roll. */
struct roll_request {
	const char *to;        /* the target version; NULL: not given */
	int64_t since_wall_ms; /* nodes must have started after this time; 0: not given */
	bool by_hosts;
	bool is_new; /* replace an existing plan, even one with the same goal */
};

/* True if the :roll arguments in `request` refer to the existing plan with the goal g. `requested`
 * is the goal built from those arguments. A :roll without arguments matches any plan. */
bool roll_request_fits(const struct roll_request *request, const struct roll_goal *requested,
		       const struct roll_goal *g);
/* Builds a goal from the arguments of :roll. On failure, returns false with the reason in err. */
bool roll_request_goal(const struct model *m, const struct deployment *d,
		       const struct roll_request *request, int64_t wall_ms, struct roll_goal *out,
		       struct buf *err);

typedef void roll_command_fn(struct app *app, uint32_t deployment_id, const char *argument);

/* Postpones a :roll command until the saved plans have been read from disk. Call it before
 * app_roll_begin or app_roll_end. Returns false if the caller can continue now. Returns true if a
 * background job reads the plans first; `command` is then called with a copy of `argument`. A later
 * command for the same deployment replaces one that is still waiting. */
bool app_roll_defer(struct app *app, uint32_t deployment_id, roll_command_fn *command,
		    const char *argument);
/* Resumes the deployment's rolling restart if it matches the :roll arguments, even if an earlier
 * session began it. Otherwise begins a new one. On failure, returns false with the reason in
 * err. */
bool app_roll_begin(struct app *app, uint32_t deployment_id, const struct roll_request *request,
		    struct buf *err);
/* Applies an operator's change to the rolling restart, such as skipping a node. `lines` has the
 * format of the plan file (roll_goal.h). */
void app_roll_change(struct app *app, uint32_t deployment_id, const char *lines);
/* Ends the rolling restart and deletes its plan file. Returns false if there is no plan. */
bool app_roll_end(struct app *app, uint32_t deployment_id);
/* True if the plan is saved for later sessions. */
bool app_roll_is_stored(const struct app *app, uint32_t deployment_id);
void app_rolls_tick(struct app *app);
void app_rolls_free(struct app *app);

#endif
