#include "analysis/replication/lag_forecast.h"

#include "analysis/health/health.h"

#define HORIZON_MS      (60 * 60 * 1000) /* forecasts further ahead are not shown */
#define CATCH_UP_MIN_MS 1000

/*
 * A small lag fluctuates even on a healthy link. So a forecast requires a lag above 5 % of the
 * backlog, or a link that is down.
 */
static bool is_notable(const struct lag *lag)
{
	if (lag->link_known && !lag->link_up)
		return true;
	if (lag->bytes == FACT_UNKNOWN || lag->backlog_headroom_bytes == FACT_UNKNOWN)
		return false;
	return lag->bytes > (lag->bytes / 2 + lag->backlog_headroom_bytes / 2) / 10;
}

static bool is_soon(int64_t ms)
{
	return ms != FACT_UNKNOWN && ms < HORIZON_MS;
}

/* The backlog does not advance while the master is down. */
static bool backlog_moves(const struct model *m, const struct node *replica)
{
	const struct node *upstream = model_node(m, replica->upstream_id);

	return upstream && node_status(upstream) == STATUS_UP;
}

bool lag_forecast_is_resync(const struct lag_forecast *o)
{
	return o->kind >= LAG_FORECAST_RESYNC_IF_LINK_DROPS;
}

/*
 * A forecast of leaving the backlog has priority over catching up, because it means a full resync.
 */
void lag_forecast_of(const struct model *m, const struct node *replica, const struct lag *lag,
		     struct lag_forecast *out)
{
	enum lag_forecast_kind resync = lag->link_up && node_answers(replica)
					    ? LAG_FORECAST_RESYNC_IF_LINK_DROPS
					    : LAG_FORECAST_RESYNC_AT_RECONNECT;

	*out = (struct lag_forecast){LAG_FORECAST_NONE, 0};
	/* A loading replica has not reported its offset yet; its master may list a stale one. */
	if (node_status(replica) == STATUS_LOADING)
		return;
	if (lag->off_backlog)
		out->kind = resync;
	else if (!is_notable(lag))
		return;
	else if (is_soon(lag->backlog_off_ms) && backlog_moves(m, replica))
		*out = (struct lag_forecast){resync, lag->backlog_off_ms};
	else if (lag->link_up && is_soon(lag->catch_up_ms) && lag->catch_up_ms >= CATCH_UP_MIN_MS)
		*out = (struct lag_forecast){LAG_FORECAST_CATCHES_UP, lag->catch_up_ms};
}

struct problem lag_forecast_problem(const struct lag_forecast *o)
{
	static const enum problem_kind kinds[] = {
	    [LAG_FORECAST_RESYNC_IF_LINK_DROPS] = PROBLEM_RESYNC_RISK,
	    [LAG_FORECAST_RESYNC_AT_RECONNECT] = PROBLEM_RESYNC_AHEAD,
	};

	return (struct problem){
	    .kind = kinds[o->kind], .health = HEALTH_WARNING, .needed = o->in_ms};
}
