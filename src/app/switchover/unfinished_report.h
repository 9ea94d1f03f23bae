/* Reports an unfinished switchover to the model. The report is an observation, like a server's
 * reply, so that recordings store and replay it. */
#ifndef SWITCHOVER_UNFINISHED_REPORT_H
#define SWITCHOVER_UNFINISHED_REPORT_H

#include <stdint.h>

struct app;

/*
 * Reports that a replication group has an unfinished switchover, which started at started_wall_ms;
 * 0 withdraws the report. node_id is any data node of the group.
 * model/switchover/unfinished_switchover.h reads the reports back.
 */
void app_report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms);

#endif
