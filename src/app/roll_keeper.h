/* Looks after the rolling restarts of a running program: begins or resumes one, notes what is known only before and right after
 * a node's restart, keeps that in the state folder, and looks for other redoubts. It sends nothing that changes a server. */
#ifndef APP_ROLL_KEEPER_H
#define APP_ROLL_KEEPER_H

#include "model/roll_goal.h"

struct app;

/* The words that an operator has typed behind :roll. */
struct roll_wish {
	const char *to;        /* NULL: not said */
	int64_t since_wall_ms; /* 0: not said */
	bool by_hosts;
	bool is_new; /* even if there is such a plan already */
};

/* True if the goal is what was wished for. A wish for nothing in particular fits every goal. */
bool roll_wish_fits(const struct roll_wish *wish, const struct roll_goal *wished,
		    const struct roll_goal *g);
/* Makes the goal of a wish. False with the reason in err. */
bool roll_wish_goal(const struct model *m, const struct deployment *d, const struct roll_wish *wish,
		    int64_t wall_ms, struct roll_goal *out, struct buf *err);

/* Goes on with the deployment's plan, also one of a session before, if it fits the wish; else begins one. False with the reason
 * in err. */
bool app_roll_begin(struct app *app, uint32_t deployment_id, const struct roll_wish *wish,
		    struct buf *err);
/* Takes an operator's change: lines of roll_goal.h. */
void app_roll_change(struct app *app, uint32_t deployment_id, const char *lines);
/* False: there is no plan. */
bool app_roll_end(struct app *app, uint32_t deployment_id);
/* True if the plan outlives this session. */
bool app_roll_is_kept(const struct app *app, uint32_t deployment_id);
void app_rolls_tick(struct app *app);
void app_rolls_free(struct app *app);

#endif
