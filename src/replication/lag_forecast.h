/* Predicts whether a lagging replica will catch up or need a full resync. */
#ifndef REPLICATION_LAG_FORECAST_H
#define REPLICATION_LAG_FORECAST_H

#include "health/problem.h"
#include "replication/lag.h"

enum lag_forecast_kind {
	LAG_FORECAST_NONE, /* nothing unusual */
	LAG_FORECAST_CATCHES_UP,
	/*
	 * A full resync lies ahead, because the replica's offset falls out of the master's backlog.
	 */
	LAG_FORECAST_RESYNC_IF_LINK_DROPS,
	LAG_FORECAST_RESYNC_AT_RECONNECT,
};

struct lag_forecast {
	enum lag_forecast_kind kind;
	int64_t in_ms; /* time until then at the current trend; 0: now */
};

/* lag is the replica's lag, from lag_of or lag_of_now. */
void lag_forecast_of(const struct model *m, const struct node *replica, const struct lag *lag,
		     struct lag_forecast *out);
/* True if a full resync lies ahead. Only that outlook is a warning. */
bool lag_forecast_is_resync(const struct lag_forecast *o);
/* Returns that warning as a problem of the replica; its kind is PROBLEM_NONE if there is none. */
struct problem lag_forecast_problem(const struct lag_forecast *o);

#endif
