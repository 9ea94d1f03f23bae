/* Writes the causes of unreachable servers (analysis/reach/cause.h) as JSON. */
#ifndef OUTPUT_OUTPUT_CAUSES_H
#define OUTPUT_OUTPUT_CAUSES_H

#include <jansson.h>

#include "analysis/reach/cause.h"

json_t *causes_json(const struct model *m, const struct deployment *d, int64_t now_ms);

#endif
