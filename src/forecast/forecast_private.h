/* Between the files that forecast a promotion. */
#ifndef FORECAST_FORECAST_PRIVATE_H
#define FORECAST_FORECAST_PRIVATE_H

#include "forecast/forecast.h"

/* From judged replicas to a choice: levels their offsets, sorts them by the rules, names the first. */
void forecast_settle(const struct model *m, const struct group *g, enum forecast_case which,
		     int64_t now_ms, struct forecast *out);
void forecast_members(const struct model *m, const struct group *g, bool is_cluster,
		      enum forecast_case which, int64_t now_ms, struct forecast *out);
/* What the others would need to follow the candidate, and how old the lost writes are. */
void forecast_cost(const struct model *m, const struct group *g, struct forecast *out);

#endif
