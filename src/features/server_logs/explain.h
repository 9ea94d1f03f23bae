/* The output of --explain. `m` is the model that was made from the logs. */
#ifndef SERVER_LOGS_EXPLAIN_H
#define SERVER_LOGS_EXPLAIN_H

#include "base/buf.h"
#include "features/server_logs/log_entries.h"

/* One incident report for each deployment, then the files and their servers. */
void output_logs_report(const struct model *m, const struct server_logs *logs, struct buf *out);
/* The incidents and a short timeline, for a terminal of that width. */
void output_logs_text(const struct model *m, const struct server_logs *logs, int columns,
		      struct buf *out);
void output_logs_json(const struct model *m, const struct server_logs *logs, struct buf *out);

#endif
