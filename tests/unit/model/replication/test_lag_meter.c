/* The measured lag: poll skew, delay in time, and replicas of a dead master. */
#include "config.h"

#include "analysis/replication/lag_forecast.h"
#include "tests/unit/helpers/observe.h"

#define START     INT64_C(1000000000)
#define PER_MS    INT64_C(20000) /* 20 MB/s */
#define LINK_DOWN "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n"

static void poll_master(struct world *w, int64_t ms, int64_t offset, int64_t acknowledged)
{
	char line[128];

	snprintf(line, sizeof(line),
		 "slave0:ip=127.0.0.1,port=21002,state=online,offset=%lld,lag=0\r\n",
		 (long long)acknowledged);
	w->now = T0 + ms;
	info_master(w, 21001, offset, line);
}

static void poll_replica(struct world *w, int64_t ms, int64_t offset)
{
	w->now = T0 + ms;
	info_replica(w, 21002, 21001, offset);
}

static struct lag shown(const struct world *w, int port)
{
	struct lag lag;

	lag_shown(w->m, node_at(w, port), w->now, &lag);
	assert_int_equal(lag.bytes, lag_bytes_of(w->m, node_at(w, port)));
	return lag;
}

/* Steady writes; the acknowledgement is always 900 ms old. */
static struct world steady(int64_t delay_ms, int64_t skew_ms)
{
	struct world w = sentinel_world();

	for (int64_t ms = 1000; ms <= 30000; ms += 1000) {
		poll_master(&w, ms, START + ms * PER_MS, START + (ms - delay_ms - 900) * PER_MS);
		poll_replica(&w, ms + skew_ms, START + (ms + skew_ms - delay_ms) * PER_MS);
	}
	return w;
}

static void poll_skew_does_not_change_measured_lag(void **state)
{
	static const int64_t skews[] = {0, 20, 400, 600, 995}, delays[] = {0, 700, 2500, 12000};

	(void)state;
	for (size_t i = 0; i < sizeof(skews) / sizeof(skews[0]); i++)
		for (size_t k = 0; k < sizeof(delays) / sizeof(delays[0]); k++) {
			struct world w = steady(delays[k], skews[i]);
			struct lag lag = shown(&w, 21002);

			assert_int_equal(lag.basis, LAG_MEASURED);
			assert_int_equal(lag.bytes, delays[k] * PER_MS);
			assert_int_equal(lag.delay_ms, delays[k]);
			assert_int_equal(lag.off_backlog, delays[k] > 0);
			world_end(&w);
		}
}

static void safety_checks_use_upper_bound_of_lag(void **state)
{
	struct world w = steady(0, 20);
	struct lag lag;

	(void)state;
	lag_of_now(w.m, node_at(&w, 21002), w.now, &lag);
	assert_int_equal(lag.bytes, 900 * PER_MS);
	assert_int_equal(lag_bytes_since(w.m, node_at(&w, 21002), w.now), 900 * PER_MS);
	world_end(&w);
}

/* The delay is the age of the missing writes, whatever the write rate is now. */
static void delay_grows_after_a_burst(void **state)
{
	struct world w = steady(0, 0);
	int64_t base = START + 30000 * PER_MS;

	(void)state;
	for (int64_t s = 1; s <= 50; s++) {
		poll_master(&w, 30000 + s * 1000, base + (s < 3 ? s : 3) * 20000000, base);
		poll_replica(&w, 30000 + s * 1000, base + s * 1000000);
	}
	assert_int_equal(shown(&w, 21002).delay_ms, 47500);
	world_end(&w);
}

static void lag_of_unresponsive_replica_is_upper_bound(void **state)
{
	struct world w = steady(0, 0);

	(void)state;
	for (int64_t ms = 31000; ms <= 35000; ms += 1000)
		poll_master(&w, ms, START + ms * PER_MS, START + 29500 * PER_MS);
	assert_int_equal(shown(&w, 21002).basis, LAG_UPPER_BOUND);
	assert_int_equal(shown(&w, 21002).bytes, 5000 * PER_MS);
	world_end(&w);
}

static void replicas_of_a_dead_master_are_compared(void **state)
{
	struct world w = steady(0, 20);
	int64_t end = START + 30500 * PER_MS;

	(void)state;
	link_lost(&w, 21001);
	assert_int_equal(shown(&w, 21002).bytes, FACT_UNKNOWN); /* the offset is not final yet */
	w.now += 1000;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, end - 13000,
			LINK_DOWN);
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, end, LINK_DOWN);
	assert_int_equal(shown(&w, 21003).basis, LAG_BEST);
	assert_int_equal(shown(&w, 21003).bytes, 0);
	assert_int_equal(shown(&w, 21002).basis, LAG_BEHIND_BEST);
	link_lost(&w, 21003);
	assert_int_equal(shown(&w, 21003).bytes, FACT_UNKNOWN);
	assert_int_equal(shown(&w, 21002).basis, LAG_BEST);
	assert_int_equal(shown(&w, 21002).bytes, 13000);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n" LINK_DOWN
			"slave_repl_offset:1\r\nmaster_replid:%040d\r\nmaster_repl_offset:%lld\r\n",
	      "standalone", 21002, 1, (long long)(end - 13000));
	assert_int_equal(shown(&w, 21002).bytes, 13000);
	world_end(&w);
}

/* The replica lacks 74 s of writes at the first poll. Returns its verdict after `seconds`. */
static struct verdict after_late_start(int64_t seconds, int64_t bytes_s)
{
	struct world w = world_new();
	struct verdict v;

	target(&w, 21001);
	link_up(&w, 21001);
	for (int64_t s = 0; s <= seconds; s++) {
		int64_t offset = START + s * bytes_s;

		poll_master(&w, 1000 + s * 1000, offset, offset - 7400);
		if (s == 0)
			link_up(&w, 21002);
		poll_replica(&w, 1000 + s * 1000, offset - 7400);
	}
	health_node(w.m, node_at(&w, 21002), w.now, &v);
	world_end(&w);
	return v;
}

static void lag_from_before_the_start_is_not_understated(void **state)
{
	(void)state;
	assert_int_equal(after_late_start(1, 100).health, HEALTH_OK);
	assert_has(after_late_start(2, 100).text, "lags by about 1 m 14 s");
	assert_has(after_late_start(6, 0).text, "lags by at least 6 s");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(poll_skew_does_not_change_measured_lag),
	    cmocka_unit_test(safety_checks_use_upper_bound_of_lag),
	    cmocka_unit_test(delay_grows_after_a_burst),
	    cmocka_unit_test(lag_of_unresponsive_replica_is_upper_bound),
	    cmocka_unit_test(replicas_of_a_dead_master_are_compared),
	    cmocka_unit_test(lag_from_before_the_start_is_not_understated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
