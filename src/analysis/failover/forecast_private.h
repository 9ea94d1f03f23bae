/* Internal interface of the files that forecast which replica will be promoted. */
#ifndef FAILOVER_FORECAST_PRIVATE_H
#define FAILOVER_FORECAST_PRIVATE_H

#include "analysis/failover/forecast.h"

/* Predicts which replica in `out` will be promoted. Makes the replicas' offsets comparable, sorts
 * the replicas by the selection rules, and sets the candidate. */
void forecast_choose(const struct model *m, const struct group *g, enum forecast_case which,
		     int64_t now_ms, struct forecast *out);
void forecast_members(const struct model *m, const struct group *g, bool is_cluster,
		      enum forecast_case which, int64_t now_ms, struct forecast *out);
/* Computes the cost of promoting the forecast's candidate: how many milliseconds of writes would be
 * lost, and whether each other replica would need a partial or a full resync. */
void forecast_cost(const struct model *m, const struct group *g, struct forecast *out);

#endif
