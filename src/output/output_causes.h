/* Writes the causes of unreachable servers (analysis/reach/cause.h) as JSON, metrics and text. */
#ifndef OUTPUT_OUTPUT_CAUSES_H
#define OUTPUT_OUTPUT_CAUSES_H

#include <jansson.h>

#include "analysis/reach/cause.h"
#include "output/metric_writer.h"

json_t *causes_json(const struct model *m, const struct deployment *d, int64_t now_ms);
void output_metrics_causes(struct metrics *w);
/* Writes a line for each cause, except for the one that the headline has already named. */
void output_causes_text(const struct model *m, const struct deployment *d, enum root_kind named,
			int64_t now_ms, struct buf *out);

#endif
