/* Internal interface of the files that forecast which replica will be promoted. */
#ifndef FAILOVER_FORECAST_PRIVATE_H
#define FAILOVER_FORECAST_PRIVATE_H

#include "failover/forecast.h"

/*
 * Chooses among the evaluated replicas: makes their offsets comparable, sorts them by the selection
 * rules, and names the first as candidate.
 */
void forecast_choose(const struct model *m, const struct group *g, enum forecast_case which,
		     int64_t now_ms, struct forecast *out);
void forecast_members(const struct model *m, const struct group *g, bool is_cluster,
		      enum forecast_case which, int64_t now_ms, struct forecast *out);
/*
 * Computes the kind of resync that each other replica would need from the candidate, and how many
 * milliseconds of writes would be lost.
 */
void forecast_cost(const struct model *m, const struct group *g, struct forecast *out);

#endif
