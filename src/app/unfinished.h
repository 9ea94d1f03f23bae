/* Reports an unfinished switchover to the model, as an observation, so that recordings replay it. */
#ifndef APP_UNFINISHED_H
#define APP_UNFINISHED_H

#include <stdint.h>

struct app;

/* node_id: any data node of the replication group. started_wall_ms 0 withdraws the report. The model answers through
 * model/unfinished_switchover.h. */
void app_report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms);

#endif
