/* Reports an unfinished switchover to the model, as an observation, so that recordings replay
 * it. */
#ifndef SWITCHOVER_UNFINISHED_REPORT_H
#define SWITCHOVER_UNFINISHED_REPORT_H

#include <stdint.h>

struct app;

/* node_id is any data node of the replication group. A started_wall_ms of 0 withdraws the report.
 * switchover/unfinished_switchover.h reads the reports back. */
void app_report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms);

#endif
