/* Predicts whether a lagging replica will catch up or need a full resync. */
#ifndef REPLICATION_LAG_FORECAST_H
#define REPLICATION_LAG_FORECAST_H

#include "analysis/health/problem.h"
#include "analysis/replication/lag.h"

enum lag_forecast_kind {
	LAG_FORECAST_NONE, /* no forecast: the lag is small or has no clear trend */
	LAG_FORECAST_CATCHES_UP,
	/*
	 * The replica's offset is leaving the master's backlog: if the link drops, the replica will
	 * need a full resync.
	 */
	LAG_FORECAST_RESYNC_IF_LINK_DROPS,
	LAG_FORECAST_RESYNC_AT_RECONNECT,
};

struct lag_forecast {
	enum lag_forecast_kind kind;
	/* Time until the replica catches up or leaves the backlog, at the current trend; 0: now. */
	int64_t in_ms;
};

/*
 * Predicts whether the replica will catch up or need a full resync. `lag` is its current lag, from
 * lag_measured or lag_shown.
 */
void lag_forecast_of(const struct model *m, const struct node *replica, const struct lag *lag,
		     struct lag_forecast *out);
/* True if the forecast predicts a full resync. No other forecast is shown as a warning. */
bool lag_forecast_is_resync(const struct lag_forecast *o);
/* Converts a forecast of a full resync to a problem. Any other forecast gives PROBLEM_NONE. */
struct problem lag_forecast_problem(const struct lag_forecast *o);

#endif
