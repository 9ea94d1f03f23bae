/*
 * Notes the servers that a drain or a rolling restart expects to stop (planned_stop.h), and shares
 * that with the user's other sessions through a file in the state directory. Every mode notes
 * there when a plan begins and ends, but only a dashboard tells its model.
 */
#ifndef MAINTENANCE_PLANNED_STOPS_H
#define MAINTENANCE_PLANNED_STOPS_H

#include <stdbool.h>

struct app;
struct deployment;
struct planned_stops;
struct roll_plan;

/* Reads the file, so call this before the event loop starts. */
struct planned_stops *planned_stops_new(struct app *app);
/* Waits briefly until the changes are written. Here and below, `stops` may be NULL. */
void planned_stops_free(struct planned_stops *stops);
void planned_stops_tick(struct planned_stops *stops);

/* Plans the stop of all servers on the host, or withdraws that. */
void planned_stops_set_host(struct planned_stops *stops, const char *host, bool is_drained);
/* Plans the stop of the servers that are to be restarted next. `plan` is NULL if d has none. */
void planned_stops_follow_roll(struct planned_stops *stops, const struct deployment *d,
			       const struct roll_plan *plan);

#endif
