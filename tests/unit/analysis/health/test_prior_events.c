/* What happened before redoubt looked: only what the servers know for certain. */
#include "config.h"

#include "analysis/health/prior_events.h"
#include "model/load/slow_log_facts.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/observe.h"

#define AGO_MS 200000

static void server_says(struct world *w, int port, const char *mode, int uptime_s, const char *more)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%d\r\n# Replication\r\n%s"
			"master_repl_offset:5000\r\nslave_repl_offset:5000\r\n",
	      mode, port, uptime_s, more);
}

static void sentinel_says(struct world *w, int port, int64_t ago_ms, int64_t replicas_later_ms,
			  int replicas)
{
	struct sentinel_instance items[2] = {instance("mymaster", 21001, SFLAG_MASTER)};

	server_says(w, port, "sentinel", 90000, "");
	items[0].role_reported_time_ms = ago_ms;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, items, 1);
	for (int i = 0; i < replicas; i++) {
		items[i] = instance("replica", 21002 + i, SFLAG_SLAVE);
		items[i].role_reported_time_ms = ago_ms - replicas_later_ms;
	}
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, port), "mymaster", items, (size_t)replicas);
}

/* 21001 was promoted so long ago, and 21002 was restarted two minutes ago. The Sentinels have reported the master's role
 * for a while, and listed its replicas so much later. */
static struct world later_by(int64_t ago_ms, int64_t replicas_later_ms, int replicas)
{
	struct world w = sentinel_world();

	for (int port = 26001; port <= 26003; port++)
		sentinel_says(&w, port, ago_ms, replicas_later_ms, replicas);
	server_says(&w, 21001, "standalone", 90000,
		    "role:master\r\nmaster_replid2:00000000000000000000000000000000000000aa\r\n"
		    "second_repl_offset:70\r\n" LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	for (int port = 21002; port <= 21003; port++)
		server_says(
		    &w, port, "standalone", port == 21002 ? 120 : 90000,
		    "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n" INFO_LINKED);
	tick(&w, 3000);
	return w;
}

static struct headline headline(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, false, &h);
	return h;
}

static size_t told(const struct world *w, const char *words)
{
	const struct event_log *log = model_events(w->m);
	size_t count = 0;

	for (size_t i = 0; i < event_log_count(log); i++)
		count += strstr(event_log_at(log, i)->detail, words) != NULL;
	return count;
}

/* A Sentinel lists the replicas anew in the moment in which it takes over another master. */
static void a_promotion_is_told(void **state)
{
	struct world w = later_by(AGO_MS, 6, 2);

	(void)state;
	assert_int_equal(told(&w, "was promoted at"), 1);
	assert_int_equal(told(&w, "was started at"), 1);
	assert_has(headline(&w).text, "was promoted 3 m");
	world_end(&w);
}

/* That two Sentinels died in the same minute matters more than who took over. */
static void no_failover_is_no_news(void **state)
{
	struct world w = later_by(30000, 6, 2);

	(void)state;
	link_lost(&w, 26001);
	link_lost(&w, 26002);
	tick(&w, 5000);
	assert_string_equal(headline(&w).text, "no automatic failover: 2 of 3 Sentinels are down");
	world_end(&w);
}

/* SENTINEL RESET at all of them, to drop a dead replica: they find the others with the next INFO. */
static void a_reset_is_none(void **state)
{
	struct world w = later_by(AGO_MS, 7400, 2);

	(void)state;
	assert_int_equal(told(&w, "was promoted at"), 0);
	assert_int_equal(told(&w, "was started at"), 1);
	assert_null(strstr(headline(&w).text, "was promoted"));
	world_end(&w);
}

/* The only replica is the old master, which said master once more when it came back: it tells nothing of a reset. */
static void the_old_master_is_the_only_replica(void **state)
{
	struct world w = later_by(AGO_MS, 80000, 1);

	(void)state;
	assert_int_equal(told(&w, "was promoted at"), 1);
	world_end(&w);
}

static void failovers_are_told_by_the_slow_log(void **state)
{
	struct world w = later_by(10000, 0, 2);
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	struct observation o = observe(&w, ASK_SLOW_LOG, id_at(&w, 21001));
	struct slow_log_facts log = {.count = 2};

	(void)state;
	for (int i = 0; i < 2; i++)
		log.items[i] = (struct slow_call){.wall_s = o.wall_ms / 1000 - 30 - 40LL * i,
						  .amount = 8000000};
	o.u.slow_log = &log;
	apply(&w, &o);
	/* The epoch says that the calls cost no failover. */
	assert_int_equal(headline(&w).health, HEALTH_OK);
	item.role_reported_time_ms = 13000;
	item.config_epoch = 4;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &item, 1);
	assert_has(headline(&w).text, "likely 4 failovers in 1 m 1");
	assert_has(headline(&w).todo, "raise down-after");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_promotion_is_told),
	    cmocka_unit_test(failovers_are_told_by_the_slow_log),
	    cmocka_unit_test(no_failover_is_no_news),
	    cmocka_unit_test(a_reset_is_none),
	    cmocka_unit_test(the_old_master_is_the_only_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
