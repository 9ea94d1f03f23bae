/* Client endpoints as text, JSON and metrics. */
#ifndef OUTPUT_OUTPUT_ENDPOINTS_H
#define OUTPUT_OUTPUT_ENDPOINTS_H

#include "model/model.h"
#include "features/serve/metric_writer.h"
#include "output/output_values.h"
#include "output/text_page.h"

void output_endpoints_text(struct text_page *p, const struct problem *except);
json_t *endpoints_json(const struct model *m, const struct deployment *d, int64_t now_ms);
void output_metrics_endpoints(struct metrics *w);

#endif
