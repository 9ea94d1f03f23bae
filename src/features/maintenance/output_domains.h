/* Outputs, as JSON, what the loss of each host and each zone would cost. */
#ifndef MAINTENANCE_OUTPUT_DOMAINS_H
#define MAINTENANCE_OUTPUT_DOMAINS_H

#include <jansson.h>

#include "model/model.h"

json_t *domains_json(const struct model *m, const struct deployment *d, int64_t now_ms);

#endif
