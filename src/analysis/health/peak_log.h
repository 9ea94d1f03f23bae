/* Enters the masters' figures, outages and failovers into the peaks (model/peaks.h). */
#ifndef HEALTH_PEAK_LOG_H
#define HEALTH_PEAK_LOG_H

#include "model/model.h"

/* Call it about once a second; before_ms is the time of the previous call. */
void peak_log_update(struct model *m, int64_t before_ms);

#endif
