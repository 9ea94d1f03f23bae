/* A step or a remedy needs a reason in the present state, and a follow-up stays until it is done. */
#include "config.h"

#include "analysis/remedy/leads.h"
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/members.h"
#include "tests/unit/helpers/plan_steps.h"

#define MASTER    21001
#define REPLICAS  LISTED(0, 21002, 5000) LISTED(1, 21003, 5000)
#define REFUSES   "min_slaves_good_slaves:0\r\n"
#define LOWER     "lower min-replicas-to-write"
#define MB(count) #count "000000"

static bool offers(const struct world *w, const struct plan_step *step, enum remedy_id id)
{
	struct leads leads = {.count = 0};

	leads_of_step(w->m, step, w->now, &leads);
	for (size_t i = 0; i < leads.count; i++)
		if (leads.items[i].id == id)
			return true;
	return false;
}

/* --- min-replicas-to-write -------------------------------------------------------------------- */

/* Both replicas are stopped, and the master refuses writes. */
static struct world without_replicas(void)
{
	struct world w = listed_world();

	tick(&w, 20000);
	link_refused(&w, 21002);
	link_refused(&w, 21003);
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, MASTER, 0, 0);
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	}
	info_master(&w, MASTER, 5000, REFUSES);
	return w;
}

static void lowering_min_replicas_comes_last_and_with_its_risk(void **state)
{
	struct world w = without_replicas();
	const struct recovery_plan *plan = plan_in(&w);

	(void)state;
	assert_has(printed_plan(&w), "a failover loses the writes that no replica has");
	assert_int_equal(plan->step_count, 2);
	assert_int_equal(plan->steps[0].kind, PLAN_START);
	assert_int_equal(plan->steps[1].form, STEP_LOWER_MIN_REPLICAS);
	assert_true(offers(&w, &plan->steps[1], REMEDY_LOWER_MIN_REPLICAS));
	world_end(&w);
}

static void restoring_writes_comes_before_a_sentinel(void **state)
{
	struct world w = without_replicas();

	(void)state;
	link_refused(&w, 26003);
	const struct recovery_plan *plan = plan_in(&w);

	assert_int_equal(plan->step_count, 3);
	assert_int_equal(plan->steps[0].kind, PLAN_START);
	assert_int_equal(plan->steps[1].form, STEP_LOWER_MIN_REPLICAS);
	assert_int_equal(plan->steps[2].form, STEP_START_SENTINEL);
	world_end(&w);
}

static void stopped_sentinel_names_no_second_master(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_refused(&w, MASTER);
	link_refused(&w, 26001);
	info_master(&w, 21002, 5000, REFUSES);
	tick(&w, 20000);
	for (int port = 26002; port <= 26003; port++) {
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, MASTER, SFLAG_S_DOWN, 21003, 0);
	}
	info_master(&w, 21002, 5000, REFUSES);
	info_replica(&w, 21003, 21002, 5000);
	assert_has(printed_plan(&w), LOWER);
	world_end(&w);
}

static void min_replicas_stays_beside_a_second_master(void **state)
{
	struct world w = without_replicas();

	(void)state;
	link_up(&w, 21002);
	info_master(&w, 21002, 5000, "");
	info_master(&w, MASTER, 5000, REFUSES);
	assert_lacks(printed_plan(&w), LOWER);
	world_end(&w);
}

static void min_replicas_stays_if_a_sentinel_misses_the_master(void **state)
{
	struct world w = without_replicas();

	(void)state;
	masters(&w, 26002, MASTER, 0, SFLAG_S_DOWN);
	assert_lacks(printed_plan(&w), LOWER);
	world_end(&w);
}

static void min_replicas_is_not_raised_above_the_healthy_replicas(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 21002; port <= 21003; port++) {
		info_replica_as(&w, id_at(&w, port), "standalone", port, HOST, MASTER, 5000,
				INFO_LINKED REFUSES);
		apply_config_reply(&w, port, "min-replicas-to-write", "2");
	}
	info_master(&w, MASTER, 5000, REPLICAS "errorstat_NOREPLICAS:count=9\r\n");
	assert_has(printed_plan(&w), "raise min-replicas-to-write");
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, MASTER, 5000,
			INFO_UNLINKED REFUSES);
	info_master(&w, MASTER, 5000, LISTED(0, 21002, 5000) "errorstat_NOREPLICAS:count=9\r\n");
	assert_lacks(printed_plan(&w), "raise min-replicas-to-write");
	world_end(&w);
}

static void lowered_min_replicas_is_raised_again(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 21002; port <= 21003; port++) {
		info_replica_as(&w, id_at(&w, port), "standalone", port, HOST, MASTER, 5000,
				INFO_LINKED REFUSES);
		apply_config_reply(&w, port, "min-replicas-to-write", "1");
	}
	/* A master that has never refused a write may differ on purpose. */
	info_master(&w, MASTER, 5000, REPLICAS);
	assert_lacks(printed_plan(&w), "raise min-replicas-to-write");
	info_master(&w, MASTER, 5000, REPLICAS "errorstat_NOREPLICAS:count=9\r\n");
	assert_has(printed_plan(&w), "raise min-replicas-to-write on 127.0.0.1:21001 again");
	info_master(&w, MASTER, 5000,
		    REPLICAS "min_slaves_good_slaves:2\r\nerrorstat_NOREPLICAS:count=9\r\n");
	assert_lacks(printed_plan(&w), "raise min-replicas-to-write");
	world_end(&w);
}

/* --- symptoms --------------------------------------------------------------------------------- */

#define FULL "used_memory:" MB(101) "\r\nmaxmemory:" MB(100) "\r\nmaxmemory_policy:noeviction\r\n"

static bool doctor_raises_maxmemory(const struct world *w)
{
	const struct finding *f = find_finding(w, "memory-short");

	assert_non_null(f);
	return f && strstr(f->advice, "SET maxmemory") != NULL;
}

static void maxmemory_is_not_raised_for_unread_replies(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_master(&w, MASTER, 5000, REPLICAS FULL);
	assert_has(printed_plan(&w), "raise maxmemory");
	assert_true(offers(&w, &plan_in(&w)->steps[0], REMEDY_SET_MAXMEMORY));
	assert_true(doctor_raises_maxmemory(&w));
	for (int second = 0; second < 3; second++) {
		tick(&w, 1000);
		info_master(&w, MASTER, 5000,
			    REPLICAS FULL
			    "connected_clients:9\r\nmem_clients_normal:" MB(90) "\r\n");
	}
	assert_lacks(printed_plan(&w), "raise maxmemory");
	assert_false(doctor_raises_maxmemory(&w));
	assert_int_equal(plan_in(&w)->steps[0].about.kind, PROBLEM_BUFFERS);
	assert_int_equal(plan_in(&w)->steps[0].phase, PLAN_WRITES);
	world_end(&w);
}

static void no_remedy_assumes_a_proxy(void **state)
{
	struct world w = listed_world();
	const struct problem about = {.kind = PROBLEM_WRITES_TO_REPLICA,
				      .deployment_id = only_deployment(&w)->id,
				      .node_id = id_at(&w, 21002)};
	struct leads leads = {.count = 0};

	(void)state;
	leads_of_problem(w.m, &about, w.now, &leads);
	assert_true(leads.count > 0);
	for (size_t i = 0; i < leads.count; i++)
		assert_lacks(remedy_row(leads.items[i].id)->title, "proxy");
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

#define THREE_MASTERS                                                                              \
	LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")                                       \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")                                         \
	LINE_SLAVE(CID4, 7004, "", "", CID1, 1) LINE_SLAVE(CID5, 7005, "", "", CID2, 2)

/* 7006 replicates from 7002 instead of 7003. */
static struct world with_misplaced_replica(void)
{
	struct world w = cluster_world();

	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7002, 100, INFO_LINKED);
	cluster_nodes(&w, 7001, THREE_MASTERS LINE_SLAVE(CID6, 7006, "", "", CID2, 2));
	return w;
}

static void spare_replica_is_moved(void **state)
{
	struct world w = with_misplaced_replica();
	const struct problem alone = {.deployment_id = only_deployment(&w)->id,
				      .node_id = id_at(&w, 7003)};
	struct leads leads = {.count = 0};

	(void)state;
	assert_has(printed_plan(&w), "a replica of 127.0.0.1:7003");
	assert_int_equal(plan_in(&w)->step_count, 1);
	leads_add(w.m, &(struct remedy_choice){REMEDY_NEW_SERVER, .about = alone}, &leads);
	leads_add(w.m, &(struct remedy_choice){REMEDY_MOVE_SPARE, .about = alone}, &leads);
	assert_int_equal(leads.count, 1);
	assert_int_equal(leads.items[0].id, REMEDY_MOVE_SPARE);
	world_end(&w);
}

#define NEW_ID    CID("7777")
#define OLD_ENTRY CID6 " :0@0 slave,fail,noaddr " CID3 " 0 0 3 disconnected\n"

static void old_id_is_forgotten_after_its_replacement_has_joined(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7006), "cluster", 17006, HOST, 7003, 100, INFO_LINKED);
	cluster_nodes(&w, 7006,
		      NEW_ID " 127.0.0.1:7006@17006 myself,slave " CID3 " 0 0 3 connected\n");
	tick(&w, 1000);
	cluster_nodes(&w, 7001, THREE_MASTERS LINE_SLAVE(NEW_ID, 7006, "", "", CID3, 3) OLD_ENTRY);
	assert_has(printed_plan(&w), "forget the old node id");
	world_end(&w);
}

static void forgotten_id_is_not_forgotten_again(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7006), "cluster", 17006, HOST, 7002, 100, INFO_LINKED);
	cluster_nodes(&w, 7006,
		      NEW_ID " 127.0.0.1:7006@17006 myself,slave " CID2 " 0 0 2 connected\n");
	tick(&w, 1000);
	cluster_nodes(&w, 7001, THREE_MASTERS LINE_SLAVE(NEW_ID, 7006, "", "", CID2, 2) OLD_ENTRY);
	assert_has(printed_plan(&w), "forget the old node id");
	tick(&w, 1000);
	FOR_EACH_NODE(n, w.m, only_deployment(&w)->id)
		if (n->member)
			n->member->self_ms =
			    w.now; /* each has since reported, without the old id */
	cluster_nodes(&w, 7001, THREE_MASTERS LINE_SLAVE(NEW_ID, 7006, "", "", CID2, 2));
	assert_lacks(printed_plan(&w), "forget the old node id");
	assert_has(printed_plan(&w), "a replica of 127.0.0.1:7003");
	world_end(&w);
}

#define SAVES "aof_enabled:0\r\nuptime_in_seconds:900\r\nrdb_saves:1\r\nrdb_last_save_time:5\r\n"

/* Its master also has a warning, so that the planner looks at the shard. */
static void shard_has_keys(struct world *w)
{
	infof(w, id_at(w, 7003),
	      INFO_HEAD "role:master\r\nmaster_replid:" CID3 "\r\nmaster_repl_offset:900\r\n"
			"repl_backlog_active:1\r\nused_memory:95\r\nmaxmemory:100\r\n"
			"maxmemory_policy:noeviction\r\n" SAVES "db0:keys=50,expires=0\r\n",
	      "cluster", 7003);
}

/* The reset empties the replica, but its snapshot has keys, and redoubt sees the stop first. */
static void removed_node_gets_no_backup(void **state)
{
	struct world w = cluster_world();
	uint32_t id = id_at(&w, 7006);

	(void)state;
	shard_has_keys(&w);
	infof(&w, id,
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:7003\r\n" INFO_LINKED
			"master_replid:" CID3 "\r\nslave_repl_offset:900\r\n"
			"cluster_connections:10\r\nrdb_changes_since_last_save:0\r\n" SAVES
			"db0:keys=50,expires=0\r\n",
	      "cluster", 7006);
	tick(&w, 20000);
	all_report_nodes(&w, "");
	infof(&w, id,
	      INFO_HEAD "role:master\r\nmaster_replid:" CID6 "\r\nmaster_replid2:" CID3
			"\r\nsecond_repl_offset:901\r\nmaster_repl_offset:950\r\n"
			"cluster_connections:0\r\nrdb_changes_since_last_save:50\r\n" SAVES,
	      "cluster", 7006);
	link_refused(&w, 7006);
	for (int poll = 0; poll < 30; poll++) {
		tick(&w, 200);
		shard_has_keys(&w);
		all_report_nodes(&w, NULL);
		assert_lacks(printed_plan(&w), "back up");
		assert_lacks(printed_plan(&w), "start 127.0.0.1:7006");
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(lowering_min_replicas_comes_last_and_with_its_risk),
	    cmocka_unit_test(restoring_writes_comes_before_a_sentinel),
	    cmocka_unit_test(stopped_sentinel_names_no_second_master),
	    cmocka_unit_test(min_replicas_stays_beside_a_second_master),
	    cmocka_unit_test(min_replicas_stays_if_a_sentinel_misses_the_master),
	    cmocka_unit_test(min_replicas_is_not_raised_above_the_healthy_replicas),
	    cmocka_unit_test(lowered_min_replicas_is_raised_again),
	    cmocka_unit_test(maxmemory_is_not_raised_for_unread_replies),
	    cmocka_unit_test(no_remedy_assumes_a_proxy),
	    cmocka_unit_test(spare_replica_is_moved),
	    cmocka_unit_test(old_id_is_forgotten_after_its_replacement_has_joined),
	    cmocka_unit_test(forgotten_id_is_not_forgotten_again),
	    cmocka_unit_test(removed_node_gets_no_backup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
