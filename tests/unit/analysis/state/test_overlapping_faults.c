/* Tests the state and the status line when one fault meets or follows another. */
#include "tests/unit/helpers/told.h"

#include "model/cluster/slots.h"
#include "model/failover/failovers.h"
#include "output/output.h"
#include "analysis/plan/plan.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "model/replication/second_master.h"
#include "analysis/state/group_state.h"

static void several_unprotected_shards_are_counted(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 5000;
	link_refused(&w, 7004);
	assert_has(line_of(&w).text, "no automatic failover of 7001");
	link_refused(&w, 7005);
	assert_has(line_of(&w).text, "no automatic failover of several masters");
	world_end(&w);
}

static void exit_of_a_hung_master_is_no_limited_access(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21002);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	tick(&w, 5000);
	info_replica(&w, 21002, 21001, 5000);
	w.now += 300;
	link_refused(&w, 21001);
	tick(&w, 100);
	assert_false(node_at(&w, 21001)->is_hidden);
	assert_int_not_equal(line_of(&w).health, HEALTH_OK);
	world_end(&w);
}

static void failover_that_leaves_no_replica_says_so(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	link_state(&w, id_at(&w, 21003), LINK_SILENT, "no reply");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(&w, 21002, 5000, "");
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	for (int port = 26002; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	tick(&w, 1000);
	assert_string_equal(group_status(w.m, group_of(&w, 21002)), "failover");
	assert_has(line_of(&w).text, "no replica is ready");
	world_end(&w);
}

static void silence_ends_the_time_with_two_masters(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(&w, 21002, 5000, "");
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster " HOST " 21001 " HOST " 21002");
	tick(&w, 3000);
	info_master(&w, 21001, 9000, "");
	w.now += 2000;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	w.now += 2000;
	link_up(&w, 21001);
	info_replica(&w, 21001, 21002, 5000);
	assert_int_equal(failover_two_masters_ms(model_failover_at(w.m, 0), w.now), 3000);
	world_end(&w);
}

static void ckquorum_does_not_revive_sentinels_that_died_before_the_start(void **state)
{
	struct sentinel_instance dead[] = {
	    instance("a", 26002, SFLAG_SENTINEL | SFLAG_DISCONNECTED),
	    instance("b", 26003, SFLAG_SENTINEL | SFLAG_DISCONNECTED)};
	struct ckquorum_facts reply = {.ok = true, .usable = 3};
	struct world w = world_new();
	struct observation o = observe(&w, ASK_SENTINEL_CKQUORUM, target(&w, 26001));

	(void)state;
	link_up(&w, 26001);
	info_sentinel(&w, o.node_id, 26001);
	masters(&w, 26001, 21001, 0, 0);
	replicas(&w, 26001, 21002, 0, 21003, 0);
	listed(&w, ASK_SENTINEL_SENTINELS, o.node_id, "mymaster", dead, 2);
	for (int port = 21001; port <= 21003; port++)
		link_up(&w, port);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	info_replica(&w, 21002, 21001, 5000);
	info_replica(&w, 21003, 21001, 5000);
	link_refused(&w, 26002);
	link_refused(&w, 26003);
	o.arg = "mymaster";
	o.u.ckquorum = &reply;
	apply(&w, &o);
	assert_has(line_of(&w).text, "no automatic failover");
	world_end(&w);
}

static void silent_load_shows_beside_another_warning(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_refused(&w, 26003);
	replica_info_with(&w, "loading:1\r\nloading_loaded_perc:58\r\n");
	w.now += 4000;
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply");
	assert_has(line_with_facts(&w).text, "21002 is loading: 58 %, no reply for 4 s");
	world_end(&w);
}

static void outdated_peer_does_not_clear_a_loading_master(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int percent = 10; percent < 40; percent += 10) {
		cluster_nodes(&w, 7002,
			      LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
				  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
				      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
		cluster_nodes(&w, 7003,
			      LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
				  LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
				      LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383"));
		w.now += 1000;
		infof(&w, id_at(&w, 7001),
		      INFO_HEAD "role:master\r\nloading:1\r\nloading_loaded_perc:%d\r\n", "cluster",
		      7001, percent);
		cluster_nodes(&w, 7004,
			      LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
				  LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1));
	}
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 1);
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL_OVER), 0);
	world_end(&w);
}

static void own_list_after_a_gap_removes_no_node(void **state)
{
	struct world w = cluster_world();
	uint32_t id = id_at(&w, 7004);

	(void)state;
	model_set_interval(w.m, 1000);
	w.now += 60000;
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
			  LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1));
	model_tick(w.m, w.now, model_wall_ms(w.m, w.now));
	assert_non_null(model_node(w.m, id));
	assert_int_equal(events_of(&w, EVENT_NODE_LEFT), 0);
	world_end(&w);
}

static void loading_master_serves_no_slots(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 1000;
	infof(&w, id_at(&w, 7001), INFO_HEAD "role:master\r\nloading:1\r\n", "cluster", 7001);
	assert_int_equal(slot_state(w.m, only_deployment(&w), 0), SLOT_REFUSED);
	assert_int_equal(slot_state(w.m, only_deployment(&w), 16383), SLOT_OK);
	world_end(&w);
}

static void flagged_old_master_may_load_silently(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:master\r\nloading:1\r\nloading_loaded_perc:20\r\n", "standalone",
	      21002);
	w.now += 3000;
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply");
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	assert_true(node_at(&w, 21002)->said_down);
	assert_has(line_of(&w).text, "21002 is loading: 20 %, no reply for 3 s");
	world_end(&w);
}

/* One Sentinel has listed three servers, which redoubt has not tried yet. */
static struct world untried_world(uint32_t flags_of_21003)
{
	struct world w = world_new();

	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, 21001, 0, 0);
	replicas(&w, 26001, 21002, 0, 21003, flags_of_21003);
	return w;
}

static void untried_server_gets_no_order(void **state)
{
	struct world w = untried_world(SFLAG_S_DOWN);

	(void)state;
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	tick(&w, 100);
	assert_null(strstr(line_of(&w).todo, "21003"));
	link_refused(&w, 21003);
	tick(&w, 1000);
	assert_has(line_of(&w).todo, "21003");
	world_end(&w);
}

static void forgotten_replica_gets_no_order(void **state)
{
	struct world w = untried_world(SFLAG_S_DOWN);
	struct sentinel_instance remaining = good(21002);

	(void)state;
	link_up(&w, 21001);
	link_up(&w, 21002);
	link_refused(&w, 21003);
	for (int s = 0; s < 35; s++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		info_replica(&w, 21002, 21001, 5000);
		masters(&w, 26001, 21001, 0, 0);
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &remaining, 1);
		assert_null(strstr(printed_plan(&w), "start " HOST ":21003"));
		assert_true(!find_at(&w, HOST, 21003) || node_at(&w, 21003)->group_id != 0);
	}
	assert_null(find_at(&w, HOST, 21003));
	world_end(&w);
}

static void answer_ends_the_search_for_an_unlisted_replica(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	link_state(&w, id_at(&w, 21002), LINK_FAILED, "timeout");
	for (int s = 0; s < 20; s++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, "");
	}
	assert_has(printed_plan(&w), "start or reconnect");
	apply_local_facts(&w, ASK_ANSWER, id_at(&w, 21002),
			  (union local_facts){.answer = {ANSWER_GONE, "operator"}});
	tick(&w, 1000);
	assert_null(strstr(printed_plan(&w), "21002"));
	assert_null(strstr(printed_plan(&w), "--map"));
	world_end(&w);
}

static void limited_access_is_listed_once(void **state)
{
	struct world w = untried_world(0);
	struct problems found = {0};
	struct buf out = BUF_INIT;
	size_t count = 0;

	(void)state;
	for (int port = 21001; port <= 21003; port++) {
		struct observation o = observe(&w, ASK_INFO, id_at(&w, port));

		link_up(&w, port);
		o.answer = ANSWER_REFUSED;
		o.error = ERROR_NOPERM;
		o.text = "NOPERM no such right";
		apply(&w, &o);
	}
	tick(&w, 1000);
	find_all_problems(w.m, only_deployment(&w), w.now, &found);
	problems_rank(&found);
	for (size_t i = 0; i < found.count; i++)
		count += found.items[i].kind == PROBLEM_PERMISSION_LACKS;
	assert_int_equal(count, 1);
	output_snapshot_text(w.m, w.now, w.now, NULL, 0, &out);
	assert_has(buf_str(&out), "NOPERM");
	assert_null(strstr(strstr(buf_str(&out), "NOPERM") + 1, "NOPERM"));
	buf_free(&out);
	problems_free(&found);
	world_end(&w);
}

static void resync_shows_that_an_unreachable_master_runs(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21002);
	link_up(&w, 21002);
	for (int syncs = 0; syncs < 2; syncs++) {
		infof(&w, id_at(&w, 21002),
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n"
				"master_link_status:down\r\nmaster_sync_in_progress:%d\r\n"
				"master_sync_read_bytes:9\r\n",
		      "standalone", 21002, syncs);
		link_state(&w, id_at(&w, 21001), LINK_FAILED, "no connection");
		tick(&w, 1000);
		assert_int_equal(node_is_running(w.m, node_at(&w, 21001)), syncs);
	}
	world_end(&w);
}

static void old_master_does_not_know_its_successors_data(void **state)
{
	struct world w = untried_world(0);

	(void)state;
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "no connection");
	link_up(&w, 21002);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:master\r\nmaster_replid:" CID1 "\r\nmaster_repl_offset:5000\r\n"
			"%s# Keyspace\r\ndb0:keys=9,expires=0,avg_ttl=0\r\n",
	      "standalone", 21002, LISTED(0, 21001, 4000) LISTED(1, 21003, 4000));
	assert_int_equal(node_at(&w, 21003)->copy.held.kind, DATA_KEYS);
	assert_int_equal(node_at(&w, 21001)->copy.held.kind, DATA_UNKNOWN);
	world_end(&w);
}

static void one_isolated_sentinel_does_not_page_for_a_hidden_master(void **state)
{
	struct sentinel_instance lost = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);
	struct world w = untried_world(0);

	(void)state;
	peers(&w, 26001, 26002, 26003);
	for (int port = 26002; port <= 26003; port++) {
		link_up(&w, port);
		info_sentinel(&w, id_at(&w, port), port);
	}
	for (int port = 21001; port <= 21003; port++)
		link_state(&w, id_at(&w, port), LINK_FAILED, "no connection");
	tick(&w, 9000);
	lost.last_ping_reply_ms = lost.last_ok_ping_reply_ms = 8000;
	masters(&w, 26001, 21001, 0, 0);
	masters(&w, 26002, 21001, 0, 0);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, &lost, 1);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	lost.flags |= SFLAG_O_DOWN;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, &lost, 1);
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	world_end(&w);
}

static void report_failover(struct world *w, const char *step, uint32_t flags)
{
	struct sentinel_instance master =
	    instance("mymaster", 21001, SFLAG_MASTER | SFLAG_FAILOVER_IN_PROGRESS | flags);

	text_format(master.failover_state, sizeof(master.failover_state), "%s", step);
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, 26001), NULL, &master, 1);
}

static void failover_found_in_a_reply_is_manual_only_by_its_flag(void **state)
{
	const uint32_t flags[] = {0, SFLAG_FORCE_FAILOVER, SFLAG_COORDINATED_FAILOVER};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		struct world w = sentinel_world();

		tick(&w, 5000);
		report_failover(&w, "wait_promotion", flags[i]);
		assert_int_equal(model_failover_at(w.m, 0)->cause == CAUSE_MANUAL, flags[i] != 0);
		world_end(&w);
	}
}

static void leader_that_only_repoints_replicas_hides_no_crash(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	report_failover(&w, "reconf_slaves", SFLAG_FORCE_FAILOVER);
	replicas(&w, 26001, 21002, SFLAG_PROMOTED, 21003, 0);
	assert_int_equal(model_failover_at(w.m, 0)->new_master_id, id_at(&w, 21002));
	info_master(&w, 21002, 5000, LISTED(0, 21001, 5000));
	info_replica(&w, 21001, 21002, 5000);
	for (int port = 26002; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	link_refused(&w, 21003);
	tick(&w, 1000);
	assert_has(line_of(&w).text, "21003");
	assert_null(strstr(line_of(&w).text, "replacing"));
	assert_true(failover_is_inferred(model_failover_at(w.m, 0)));
	world_end(&w);
}

static void replica_that_dies_in_its_first_sync_is_not_retired(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
	link_up(&w, 21002);
	for (int s = 0; s < 200; s++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		info_replica(&w, 21002, 21001, 5000);
		if (s != 100)
			continue;
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 0));
		link_up(&w, 21003);
		info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21001, 1,
				"master_link_status:down\r\nmaster_sync_in_progress:1\r\n");
		link_refused(&w, 21003);
	}
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_has(line_of(&w).text, "21003");
	world_end(&w);
}

static void outdated_promotion_hides_no_second_master(void **state)
{
	struct world w = sentinel_world();
	struct stray_master stray;

	(void)state;
	tick(&w, 5000);
	replicas(&w, 26001, 21002, SFLAG_PROMOTED, 21003, 0);
	for (int epoch = 1; epoch <= 2; epoch++) {
		info_master(&w, 21003 - epoch, 5000, "");
		for (int port = 26002; port <= 26003; port++) {
			masters(&w, port, 21003 - epoch, epoch, 0);
			replicas(&w, port, 21000 + epoch, 0, 21003, 0);
		}
		if (epoch == 1)
			info_replica(&w, 21001, 21002, 5000);
		tick(&w, 2000);
	}
	info_master(&w, 21002, 9000, "");
	assert_true(stray_master_of(w.m, group_of(&w, 21001), &stray));
	assert_int_equal(stray.node_id, id_at(&w, 21002));
	world_end(&w);
}

static void shortest_line_keeps_the_dead_sentinels(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_refused(&w, 26002);
	link_refused(&w, 26003);
	tick(&w, 5000);
	assert_has(line_of(&w).least, "2 of 3 Sentinels are down");
	world_end(&w);
}

static void dead_server_that_a_sentinel_names_is_no_second_master(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_refused(&w, 21003);
	for (int s = 0; s < 30; s++) {
		for (int port = 26001; port <= 26003; port++)
			masters(&w, port, port == 26003 ? 21003 : 21001, port != 26003, 0);
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		tick(&w, 1000);
	}
	assert_has(line_of(&w).text, "different masters");
	assert_null(strstr(line_of(&w).brief, "two masters"));
	world_end(&w);
}

static void master_that_returns_as_a_replica_was_not_switched_over(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_refused(&w, 21001);
	tick(&w, 3000);
	link_up(&w, 21001);
	info_replica(&w, 21001, 21002, 5000);
	report_failover(&w, "wait_start", SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_int_equal(model_failover_at(w.m, 0)->cause, CAUSE_CRASH);
	world_end(&w);
}

static void last_shard_can_be_the_one_without_a_replica(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7006, LINE_SLAVE(CID6, 7006, "myself,", "", CID1, 1));
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7001, 100, INFO_LINKED);
	assert_ptr_equal(deployment_state_of(w.m, only_deployment(&w)).lone, group_of(&w, 7003));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(last_shard_can_be_the_one_without_a_replica),
	    cmocka_unit_test(dead_server_that_a_sentinel_names_is_no_second_master),
	    cmocka_unit_test(master_that_returns_as_a_replica_was_not_switched_over),
	    cmocka_unit_test(outdated_promotion_hides_no_second_master),
	    cmocka_unit_test(shortest_line_keeps_the_dead_sentinels),
	    cmocka_unit_test(failover_found_in_a_reply_is_manual_only_by_its_flag),
	    cmocka_unit_test(leader_that_only_repoints_replicas_hides_no_crash),
	    cmocka_unit_test(replica_that_dies_in_its_first_sync_is_not_retired),
	    cmocka_unit_test(untried_server_gets_no_order),
	    cmocka_unit_test(forgotten_replica_gets_no_order),
	    cmocka_unit_test(answer_ends_the_search_for_an_unlisted_replica),
	    cmocka_unit_test(limited_access_is_listed_once),
	    cmocka_unit_test(resync_shows_that_an_unreachable_master_runs),
	    cmocka_unit_test(old_master_does_not_know_its_successors_data),
	    cmocka_unit_test(one_isolated_sentinel_does_not_page_for_a_hidden_master),
	    cmocka_unit_test(own_list_after_a_gap_removes_no_node),
	    cmocka_unit_test(loading_master_serves_no_slots),
	    cmocka_unit_test(flagged_old_master_may_load_silently),
	    cmocka_unit_test(silent_load_shows_beside_another_warning),
	    cmocka_unit_test(outdated_peer_does_not_clear_a_loading_master),
	    cmocka_unit_test(several_unprotected_shards_are_counted),
	    cmocka_unit_test(exit_of_a_hung_master_is_no_limited_access),
	    cmocka_unit_test(failover_that_leaves_no_replica_says_so),
	    cmocka_unit_test(silence_ends_the_time_with_two_masters),
	    cmocka_unit_test(ckquorum_does_not_revive_sentinels_that_died_before_the_start),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
