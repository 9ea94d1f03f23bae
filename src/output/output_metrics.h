/* Outputs a snapshot of the model as Prometheus metrics. */
#ifndef OUTPUT_OUTPUT_METRICS_H
#define OUTPUT_OUTPUT_METRICS_H

#include "base/buf.h"
#include "model/model.h"

/* muted: as in doctor_examine. */
void output_metrics(const struct model *m, int64_t now_ms, const char *muted, struct buf *out);

#endif
