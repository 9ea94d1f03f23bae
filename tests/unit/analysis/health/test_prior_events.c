/* Tests the reconstruction of events from before redoubt started. */
#include "config.h"

#include "analysis/health/prior_events.h"
#include "model/load/slow_log_facts.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/observe.h"
#include "analysis/health/prior_failover.h"

#define AGO_MS  200000
#define REPLICA "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n" INFO_LINKED

static void apply_info(struct world *w, int port, const char *mode, int uptime_s, const char *more)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%d\r\n# Replication\r\n%s"
			"master_repl_offset:5000\r\nslave_repl_offset:5000\r\n",
	      mode, port, uptime_s, more);
}

static void apply_sentinel_lists(struct world *w, int port, int64_t ago_ms,
				 int64_t replicas_later_ms, int replicas)
{
	struct sentinel_instance items[2] = {instance("mymaster", 21001, SFLAG_MASTER)};

	apply_info(w, port, "sentinel", 90000, "");
	items[0].role_reported_time_ms = ago_ms;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, items, 1);
	for (int i = 0; i < replicas; i++) {
		items[i] = instance("replica", 21002 + i, SFLAG_SLAVE);
		items[i].role_reported_time_ms = ago_ms - replicas_later_ms;
	}
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, port), "mymaster", items, (size_t)replicas);
}

/*
 * 21001 was promoted ago_ms ago, and 21002 was restarted two minutes ago. The Sentinels' replica
 * entries are replicas_later_ms newer than their master entry.
 */
static struct world promoted_world(int64_t ago_ms, int64_t replicas_later_ms, int replicas)
{
	struct world w = sentinel_world();

	w.now++;
	for (int port = 26001; port <= 26003; port++)
		apply_sentinel_lists(&w, port, ago_ms, replicas_later_ms, replicas);
	apply_info(&w, 21001, "standalone", 90000,
		   "role:master\r\nmaster_replid2:00000000000000000000000000000000000000aa\r\n"
		   "second_repl_offset:70\r\n" LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	for (int port = 21002; port <= 21003; port++)
		apply_info(&w, port, "standalone", port == 21002 ? 120 : 90000, REPLICA);
	tick(&w, 3000);
	return w;
}

static struct headline headline(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	headline_of(w->m, d, &v, w->now, &h);
	return h;
}

static size_t count_logged(const struct world *w, const char *phrase)
{
	const struct event_log *log = model_events(w->m);
	size_t count = 0;

	for (size_t i = 0; i < event_log_count(log); i++)
		count += strstr(event_log_at(log, i)->detail, phrase) != NULL;
	return count;
}

/* A Sentinel recreates its replica entries at the moment it switches masters. */
static void prior_promotion_is_reported(void **state)
{
	struct world w = promoted_world(AGO_MS, 6, 2);

	(void)state;
	assert_int_equal(count_logged(&w, "was promoted at"), 1);
	assert_int_equal(count_logged(&w, "was started at"), 1);
	assert_has(headline(&w).text, "was promoted 3 m");
	world_end(&w);
}

/* The loss of two Sentinels matters more than a recent promotion. */
static void lost_quorum_outranks_prior_promotion(void **state)
{
	struct world w = promoted_world(30000, 6, 2);

	(void)state;
	link_lost(&w, 26001);
	link_lost(&w, 26002);
	tick(&w, 5000);
	assert_string_equal(
	    headline(&w).text,
	    "no automatic failover: 2 of 3 Sentinels are down; 127.0.0.1:21001 is master now");
	world_end(&w);
}

/* After SENTINEL RESET, the replicas reappear only with the master's next INFO. */
static void reset_is_not_reported_as_promotion(void **state)
{
	struct world w = promoted_world(AGO_MS, 7400, 2);

	(void)state;
	assert_int_equal(count_logged(&w, "was promoted at"), 0);
	assert_int_equal(count_logged(&w, "was started at"), 1);
	assert_null(strstr(headline(&w).text, "was promoted"));
	world_end(&w);
}

/* The only replica is the restarted old master, so its newer role time does not imply a reset. */
static void promotion_is_found_if_old_master_is_only_replica(void **state)
{
	struct world w = promoted_world(AGO_MS, 80000, 1);

	(void)state;
	assert_int_equal(count_logged(&w, "was promoted at"), 1);
	world_end(&w);
}

static void prior_failovers_are_inferred_from_slow_log(void **state)
{
	struct world w = promoted_world(10000, 0, 2);
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	struct observation o = observe(&w, ASK_SLOW_LOG, id_at(&w, 21001));
	struct slow_log_facts log = {.count = 2};

	(void)state;
	for (int i = 0; i < 2; i++)
		log.items[i] = (struct slow_call){.wall_s = o.wall_ms / 1000 - 30 - 40LL * i,
						  .amount = 8000000};
	o.u.slow_log = &log;
	apply(&w, &o);
	/* The epoch is too low for the slow calls to have caused failovers. */
	assert_int_equal(headline(&w).health, HEALTH_OK);
	item.role_reported_time_ms = 13000;
	item.config_epoch = 4;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &item, 1);
	assert_has(headline(&w).text, "2 times in 1 m 1");
	assert_has(headline(&w).todo, "raise down-after");
	world_end(&w);
}

static void reset_with_still_empty_lists_is_no_promotion(void **state)
{
	struct world w = promoted_world(500, 0, 0);

	(void)state;
	assert_int_equal(count_logged(&w, "was promoted at"), 0);
	assert_int_equal(count_logged(&w, "was started at"), 1);
	world_end(&w);
}

/* redoubt itself sends PSYNC to replicas. */
static void partial_resync_does_not_prove_an_old_master(void **state)
{
	struct world w = promoted_world(AGO_MS, 0, 2);

	(void)state;
	apply_info(&w, 21002, "standalone", 90000, REPLICA "sync_full:0\r\nsync_partial_ok:1\r\n");
	assert_null(prior_failover_of(w.m, group_of(&w, 21001)).old);
	apply_info(&w, 21002, "standalone", 90000, REPLICA "sync_full:2\r\nsync_partial_ok:1\r\n");
	assert_ptr_equal(prior_failover_of(w.m, group_of(&w, 21001)).old, node_at(&w, 21002));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(partial_resync_does_not_prove_an_old_master),
	    cmocka_unit_test(reset_with_still_empty_lists_is_no_promotion),
	    cmocka_unit_test(prior_promotion_is_reported),
	    cmocka_unit_test(prior_failovers_are_inferred_from_slow_log),
	    cmocka_unit_test(lost_quorum_outranks_prior_promotion),
	    cmocka_unit_test(reset_is_not_reported_as_promotion),
	    cmocka_unit_test(promotion_is_found_if_old_master_is_only_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
