/* Writes the causes of unreachable servers (analysis/reach/cause.h) as JSON and metrics. */
#ifndef OUTPUT_OUTPUT_CAUSES_H
#define OUTPUT_OUTPUT_CAUSES_H

#include <jansson.h>

#include "analysis/reach/cause.h"
#include "features/serve/metric_writer.h"

json_t *causes_json(const struct model *m, const struct deployment *d, int64_t now_ms);
void output_metrics_causes(struct metrics *w);

#endif
