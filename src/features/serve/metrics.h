/* Outputs a snapshot of the model as Prometheus metrics. */
#ifndef SERVE_METRICS_H
#define SERVE_METRICS_H

#include "base/buf.h"
#include "model/model.h"

/* Appends all metrics in the Prometheus text format. `muted` lists the ids of doctor rules to skip,
 * or is NULL. */
void output_metrics(const struct model *m, int64_t now_ms, const char *muted, struct buf *out);

#endif
