/*
 * A planned stop says that a server may go down on purpose: its host was drained, or a rolling
 * restart has reached it. While it is down, that is progress, for an hour at most. The plan is used
 * up once the server has been back. Only dashboards learn of such plans
 * (features/maintenance/planned_stops.h), so they change no other output.
 *
 * A plan reaches the model as a line of roll_goal.h:   stop WHEN drain|roll|over BY
 */
#ifndef RESTART_PLANNED_STOP_H
#define RESTART_PLANNED_STOP_H

#include "analysis/state/expectation.h"
#include "base/buf.h"
#include "model/model.h"

#define PLANNED_STOP_MS 3600000
/* The time that a drained server has to start, once another one on its host has. */
#define PLANNED_START_MS 60000

void planned_stop_format(const struct planned_stop *stop, struct buf *out);
/* Returns the rest of the line after the plan and a space, or NULL if it starts with no plan. */
const char *planned_stop_parse(const char *line, struct planned_stop *out);
/* Returns false if the line is of another kind. */
bool planned_stop_apply(struct model *m, uint32_t node_id, const char *line);

/*
 * True if a stop of n would now be a fault: it has been back, or has become master. A drain also
 * ends if another server on the host has become master, or has come back without n.
 */
bool planned_stop_is_over(const struct model *m, const struct node *n,
			  const struct planned_stop *stop);
/* Expects n's return if it is down as planned. A master never is: its clients need it. */
struct expectation expect_planned_return(const struct model *m, const struct node *n);
/* True if that expectation holds. */
bool node_is_down_as_planned(const struct model *m, const struct node *n);

#endif
