/* A full resync ahead, or catching up. */
#include "config.h"

#include "analysis/replication/lag_forecast.h"
#include "tests/unit/helpers/observe.h"

/* 10 MB behind, with as much of the backlog left. */
static struct lag behind(bool link_up)
{
	return (struct lag){.bytes = 10000000,
			    .backlog_headroom_bytes = 10000000,
			    .backlog_off_ms = FACT_UNKNOWN,
			    .catch_up_ms = FACT_UNKNOWN,
			    .link_known = true,
			    .link_up = link_up};
}

static void outlook_is(const struct lag *lag, enum lag_forecast_kind kind, int64_t in_ms)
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

static void test_a_full_resync_lies_ahead(void **state)
{
	struct lag up = behind(true), down = behind(false);

	(void)state;
	outlook_is(&up, LAG_FORECAST_NONE, 0);
	outlook_is(&down, LAG_FORECAST_NONE, 0);
	up.backlog_off_ms = down.backlog_off_ms = 20000;
	outlook_is(&up, LAG_FORECAST_RESYNC_IF_LINK_DROPS, 20000);
	outlook_is(&down, LAG_FORECAST_RESYNC_AT_RECONNECT, 20000);
	up.off_backlog = down.off_backlog = true;
	outlook_is(&up, LAG_FORECAST_RESYNC_IF_LINK_DROPS, 0);
	outlook_is(&down, LAG_FORECAST_RESYNC_AT_RECONNECT, 0);
}

static void test_nothing_is_said_while_it_loads(void **state)
{
	struct world w = sentinel_world();
	struct lag lag = behind(false);
	struct lag_forecast o;

	(void)state;
	lag.off_backlog = true;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 1, "loading:1\r\n");
	lag_forecast_of(w.m, node_at(&w, 21002), &lag, &o);
	assert_int_equal(o.kind, LAG_FORECAST_NONE);
	world_end(&w);
}

static void test_it_catches_up(void **state)
{
	struct lag lag = behind(true);

	(void)state;
	lag.catch_up_ms = 5000;
	outlook_is(&lag, LAG_FORECAST_CATCHES_UP, 5000);
	lag.catch_up_ms = 500;
	outlook_is(&lag, LAG_FORECAST_NONE, 0);
}

/* What is in flight is no lag, and what is days away no forecast. */
static void test_nothing_is_said_of_noise(void **state)
{
	struct lag lag = behind(true);

	(void)state;
	lag.backlog_off_ms = (int64_t)2 * 3600 * 1000;
	outlook_is(&lag, LAG_FORECAST_NONE, 0);
	lag.backlog_off_ms = 20000;
	lag.bytes = 1000;
	outlook_is(&lag, LAG_FORECAST_NONE, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_a_full_resync_lies_ahead),
	    cmocka_unit_test(test_nothing_is_said_while_it_loads),
	    cmocka_unit_test(test_it_catches_up),
	    cmocka_unit_test(test_nothing_is_said_of_noise),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
