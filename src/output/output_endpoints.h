/* Client endpoints as text and JSON. */
#ifndef OUTPUT_OUTPUT_ENDPOINTS_H
#define OUTPUT_OUTPUT_ENDPOINTS_H

#include "model/model.h"
#include "output/output_values.h"
#include "output/text_page.h"

void output_endpoints_text(struct text_page *p, const struct problem *except);
json_t *endpoints_json(const struct model *m, const struct deployment *d, int64_t now_ms);

#endif
