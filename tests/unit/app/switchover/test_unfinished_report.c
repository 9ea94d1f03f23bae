/* Tests how an interrupted switchover is reported, from its journal and from the servers' state. */
#include "tests/unit/helpers/told.h"

#include "io/recording/keyframe.h"
#include "analysis/replication/self_replication.h"
#include "model/node_settings.h"
#include "model/switchover/unfinished_switchover.h"

#define LINK_DOWN                                                                                  \
	"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"                                 \
	"master_link_down_since_seconds:-1\r\n"

static void report(struct world *w, int port, int64_t started_wall_ms)
{
	apply_local_facts(w, ASK_UNFINISHED, id_at(w, port),
			  (union local_facts){.unfinished_wall_ms = started_wall_ms});
}

static void replicate_from_itself(struct world *w, int port)
{
	info_replica_as(w, id_at(w, port), "standalone", port, HOST, port, 5000, LINK_DOWN);
}

static struct world standalone_world(void)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	return w;
}

static void unfinished_switchover_warns_until_withdrawn(void **state)
{
	struct world w = listed_world();

	(void)state;
	report(&w, 21001, WALL - 8000);
	assert_true(group_has_unfinished_switchover(w.m, group_of(&w, 21003)));
	assert_warning(&w, "a switchover was not finished (started 8 s ago)",
		       "type :repair to clean up the switchover");
	assert_int_equal(events_of(&w, EVENT_ACTION), 0);
	report(&w, 21002, 0);
	assert_healthy(&w);
	world_end(&w);
}

static void the_report_survives_a_change_of_master(void **state)
{
	struct world w = listed_world();

	(void)state;
	report(&w, 21001, WALL);
	info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	assert_true(group_has_unfinished_switchover(w.m, group_of(&w, 21002)));
	report(&w, 21001, 0);
	assert_false(group_has_unfinished_switchover(w.m, group_of(&w, 21002)));
	world_end(&w);
}

static void a_key_frame_keeps_the_report(void **state)
{
	struct world w = listed_world();
	struct buf frame = BUF_INIT, err = BUF_INIT;

	(void)state;
	report(&w, 21001, WALL - 8000);
	model_save(w.m, &frame);
	model_free(w.m);
	w.m = model_load(frame.data, frame.len, &err);
	assert_non_null(w.m);
	assert_warning(&w, "a switchover was not finished (started 8 s ago)",
		       "type :repair to clean up the switchover");
	buf_free(&frame);
	buf_free(&err);
	world_end(&w);
}

static void without_a_master_the_advice_is_to_repair(void **state)
{
	struct world w = standalone_world();

	(void)state;
	replicate_from_itself(&w, 21001);
	tick(&w, 3000);
	assert_int_equal(line_of(&w).key, HEADLINE_FAILOVER);
	report(&w, 21002, WALL);
	assert_critical(&w, "NO MASTER", "all nodes are replicas",
			"type :repair to clean up the switchover");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

static void self_replicating_master_is_critical(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_null(group_self_replicating_node(w.m, group_of(&w, 21001)));
	replicate_from_itself(&w, 21001);
	assert_ptr_equal(group_self_replicating_node(w.m, group_of(&w, 21001)), node_at(&w, 21001));
	assert_critical(&w, "NO WRITES", "21001 should be master, but replicates from itself",
			"type :repair to make it master again");
	/* The Sentinels mark the master as down, because it reports the replica role. */
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN);
	assert_critical(&w, "NO WRITES", "replicates from itself",
			"type :repair to make it master again");
	world_end(&w);
}

static void self_replicating_replica_is_reported_as_stale(void **state)
{
	struct world w = listed_world();

	(void)state;
	replicate_from_itself(&w, 21003);
	assert_ptr_equal(group_self_replicating_node(w.m, group_of(&w, 21001)), node_at(&w, 21003));
	assert_warning(&w, "21003 replicates from itself, so its data is stale",
		       "type :repair to reattach the replica");
	world_end(&w);
}

static void a_running_switchover_may_fence_its_master_for_a_moment(void **state)
{
	struct world w = listed_world();

	(void)state;
	masters(&w, 26001, 21001, 0, SFLAG_FAILOVER_IN_PROGRESS);
	replicate_from_itself(&w, 21001);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_lacks(line_of(&w).todo, ":repair");
	tick(&w, 6000);
	replicate_from_itself(&w, 21001);
	assert_critical(&w, "NO WRITES", "replicates from itself",
			"type :repair to make it master again");
	world_end(&w);
}

static void has_timeout(struct world *w, int port, int64_t ms, uint32_t flags)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER | flags);

	item.failover_timeout_ms = ms;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &item, 1);
}

static void short_failover_timeout_at_one_sentinel_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	has_timeout(&w, 26002, 1, 0);
	assert_warning(&w, "Sentinel 26002 has failover-timeout 1 ms: failovers may abort",
		       "type :set failover-timeout 10000");
	has_timeout(&w, 26002, 2000, 0);
	assert_has(line_of(&w).text, "failover-timeout 2000 ms");
	report(&w, 21001, WALL);
	assert_string_equal(line_of(&w).todo, "type :repair to clean up the switchover");
	report(&w, 21001, 0);
	has_timeout(&w, 26002, 1, SFLAG_FAILOVER_IN_PROGRESS);
	assert_lacks(line_of(&w).text, "failover-timeout");
	world_end(&w);
}

static void a_uniform_timeout_is_reported_only_if_it_cannot_work(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		has_timeout(&w, port, 1000, 0);
	tick(&w, 1000);
	assert_healthy(&w);
	for (int port = 26001; port <= 26003; port++)
		has_timeout(&w, port, 1, 0);
	assert_string_equal(line_of(&w).todo, "type :set failover-timeout 180000");
	world_end(&w);
}

/* 21002 is the candidate. */
static void leftover_min_replicas_on_a_replica_is_reported(void **state)
{
	struct world w = listed_world();
	struct settings_facts facts = {.count = 0};
	struct observation o = observe(&w, ASK_CONFIG, id_at(&w, 21003));

	(void)state;
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 4000,
			INFO_LINKED "min_slaves_good_slaves:0\r\n");
	for (size_t i = 0; i < CONFIG_COUNT; i++)
		facts.numbers[i] = i == CONFIG_MIN_REPLICAS ? 2 : FACT_UNKNOWN;
	o.arg = "min-replicas-to-write";
	o.u.settings = &facts;
	apply(&w, &o);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_has(line_of(&w).text, "its min-replicas-to-write is 2");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unfinished_switchover_warns_until_withdrawn),
	    cmocka_unit_test(the_report_survives_a_change_of_master),
	    cmocka_unit_test(a_key_frame_keeps_the_report),
	    cmocka_unit_test(without_a_master_the_advice_is_to_repair),
	    cmocka_unit_test(self_replicating_master_is_critical),
	    cmocka_unit_test(self_replicating_replica_is_reported_as_stale),
	    cmocka_unit_test(a_running_switchover_may_fence_its_master_for_a_moment),
	    cmocka_unit_test(short_failover_timeout_at_one_sentinel_is_reported),
	    cmocka_unit_test(a_uniform_timeout_is_reported_only_if_it_cannot_work),
	    cmocka_unit_test(leftover_min_replicas_on_a_replica_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
