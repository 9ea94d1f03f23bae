/* Past failovers in the JSON snapshot: a live one looks once and has none, a recording's has all. */
#ifndef OUTPUT_OUTPUT_FAILOVERS_H
#define OUTPUT_OUTPUT_FAILOVERS_H

#include <jansson.h>

#include "model/model.h"
#include "model/failover/failovers.h"

/* The deployment's, oldest first. All times are milliseconds since the first step. */
json_t *failovers_json(const struct model *m, const struct deployment *d, int64_t now_ms);
/* One of them. The places, or NULL, are those of the log lines that prove its cause and each step. */
json_t *failover_json(const struct model *m, const struct failover_record *f, int64_t now_ms,
		      const char *cause_place, const char *const *step_places);

#endif
