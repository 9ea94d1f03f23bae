/* Tests the forecast of whether a replica catches up or needs a full resync. */
#include "config.h"

#include "analysis/replication/lag_forecast.h"
#include "tests/unit/helpers/observe.h"

/* Returns a lag of 10 MB, with 10 MB of backlog headroom. */
static struct lag make_lag(bool link_up)
{
	return (struct lag){.bytes = 10000000,
			    .backlog_headroom_bytes = 10000000,
			    .backlog_off_ms = FACT_UNKNOWN,
			    .catch_up_ms = FACT_UNKNOWN,
			    .link_known = true,
			    .link_up = link_up};
}

static void assert_forecast(const struct lag *lag, enum lag_forecast_kind kind, int64_t in_ms)
{
	struct world w = world_new();
	struct lag_forecast o;

	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000000, LISTED(0, 21002, 5000000));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000000);
	lag_forecast_of(w.m, node_at(&w, 21002), lag, &o);
	assert_int_equal(o.kind, kind);
	assert_int_equal(o.in_ms, in_ms);
	assert_int_equal(lag_forecast_is_resync(&o), kind >= LAG_FORECAST_RESYNC_IF_LINK_DROPS);
	world_end(&w);
}

static void leaving_backlog_predicts_full_resync(void **state)
{
	struct lag up = make_lag(true), down = make_lag(false);

	(void)state;
	assert_forecast(&up, LAG_FORECAST_NONE, 0);
	assert_forecast(&down, LAG_FORECAST_NONE, 0);
	up.backlog_off_ms = down.backlog_off_ms = 20000;
	assert_forecast(&up, LAG_FORECAST_RESYNC_IF_LINK_DROPS, 20000);
	assert_forecast(&down, LAG_FORECAST_RESYNC_AT_RECONNECT, 20000);
	up.off_backlog = down.off_backlog = true;
	assert_forecast(&up, LAG_FORECAST_RESYNC_IF_LINK_DROPS, 0);
	assert_forecast(&down, LAG_FORECAST_RESYNC_AT_RECONNECT, 0);
}

static void loading_replica_has_no_forecast(void **state)
{
	struct world w = sentinel_world();
	struct lag lag = make_lag(false);
	struct lag_forecast o;

	(void)state;
	lag.off_backlog = true;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 1, "loading:1\r\n");
	lag_forecast_of(w.m, node_at(&w, 21002), &lag, &o);
	assert_int_equal(o.kind, LAG_FORECAST_NONE);
	world_end(&w);
}

static void catch_up_is_predicted_unless_under_a_second(void **state)
{
	struct lag lag = make_lag(true);

	(void)state;
	lag.catch_up_ms = 5000;
	assert_forecast(&lag, LAG_FORECAST_CATCHES_UP, 5000);
	lag.catch_up_ms = 500;
	assert_forecast(&lag, LAG_FORECAST_NONE, 0);
}

static void small_lag_or_distant_resync_has_no_forecast(void **state)
{
	struct lag lag = make_lag(true);

	(void)state;
	lag.backlog_off_ms = (int64_t)2 * 3600 * 1000;
	assert_forecast(&lag, LAG_FORECAST_NONE, 0);
	lag.backlog_off_ms = 20000;
	lag.bytes = 1000;
	assert_forecast(&lag, LAG_FORECAST_NONE, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(leaving_backlog_predicts_full_resync),
	    cmocka_unit_test(loading_replica_has_no_forecast),
	    cmocka_unit_test(catch_up_is_predicted_unless_under_a_second),
	    cmocka_unit_test(small_lag_or_distant_resync_has_no_forecast),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
