/* Replays server logs into a model of their own, so that the usual events, timelines and reports
 * describe them. That model has no current state, and its monotonic clock is the wall clock. */
#ifndef SERVER_LOGS_APPLY_LOGS_H
#define SERVER_LOGS_APPLY_LOGS_H

#include "features/server_logs/log_entries.h"

#define LOG_NODES_MAX 2000 /* addresses and master names; later lines about others are dropped */

/* Resolves the logs, and fills logs->evidence. The caller frees the model. */
struct model *model_from_logs(struct server_logs *logs);

#endif
