/* Tests the stop and readiness checks in states that are too brief, or need too many servers, for
 * live tests. */
#include "features/maintenance/stop_check.h"
#include "tests/unit/helpers/places.h"
#include "tests/unit/helpers/config_said.h"
#include "analysis/endpoint/describe.h"

static const struct places apart = {{A, B, C}, A, {B, C}};
static const struct rejoin_goal any_start;

static void assert_waits(const struct world *w, uint32_t id, enum rejoin_state state,
			 enum rejoin_wait wait)
{
	struct rejoin r;
	rejoin_of(w->m, model_node(w->m, id), &any_start, &r);
	assert_string_equal(rejoin_wait_name(r.wait), rejoin_wait_name(wait));
	assert_int_equal(r.state, state);
}

static void assert_ready(const struct world *w, uint32_t id)
{
	assert_waits(w, id, REJOIN_READY, WAIT_NOTHING);
}

/* `text` is the expected text of the worst reason. */
static void assert_stop(const struct world *w, uint32_t id, enum stop_answer answer,
			const char *text)
{
	static struct stop_verdict v;
	stop_check(w->m, &id, 1, NULL, w->now, &v);
	assert_string_equal(v.count > 0 ? v.reasons[0].text : "", text);
	assert_int_equal(v.answer, answer);
}

/* --- standalone replication: master 6379, replica 6380 ---------------------------------------- */

static void master_at(struct world *w, int64_t offset)
{
	info_master(w, 6379, offset, LISTED(0, 6380, 1));
}

static void replica_at(struct world *w, int run, int64_t offset, const char *lines)
{
	info_replica_as(w, id_at(w, 6380), "standalone", run, HOST, 6379, offset, lines);
}

static struct world standalone_world(void)
{
	struct world w = world_new();
	target(&w, 6379);
	link_up(&w, 6379);
	master_at(&w, 100);
	link_up(&w, 6380);
	replica_at(&w, 1, 100, INFO_LINKED);
	return w;
}

static void linked_replica_is_ready_only_after_catching_up(void **state)
{
	(void)state;
	struct world w = standalone_world();
	uint32_t id = id_at(&w, 6380);
	assert_ready(&w, id);
	master_at(&w, 5000);
	replica_at(&w, 2, 100, INFO_LINKED);
	assert_waits(&w, id, REJOIN_UNPROVED, WAIT_OFFSET);
	for (int round = 1; round <= 2; round++) {
		tick(&w, 1000);
		master_at(&w, 5000 + round);
		replica_at(&w, 2, 100 + round, INFO_LINKED);
	}
	assert_waits(&w, id, REJOIN_WAITS, WAIT_OFFSET);
	assert_stop(&w, id_at(&w, 6379), STOP_NO, "127.0.0.1:6380 catching up, lag 4.8 kB");
	/* Under write load, a replica always lags slightly behind the master's latest offset. */
	tick(&w, 1000);
	master_at(&w, 6000);
	replica_at(&w, 2, 5990, INFO_LINKED);
	assert_ready(&w, id);
	tick(&w, 1000);
	info_master(&w, 6379, 6000,
		    "slave0:ip=127.0.0.1,port=6380,state=wait_bgsave,offset=0,lag=0\r\n");
	assert_waits(&w, id, REJOIN_WAITS, WAIT_ONLINE);
	world_end(&w);
}

static void replica_is_ready_once_error_count_is_stable(void **state)
{
	(void)state;
	struct world w = standalone_world();
	replica_at(&w, 1, 100, INFO_LINKED "unexpected_error_replies:3\r\n");
	assert_waits(&w, id_at(&w, 6380), REJOIN_WAITS, WAIT_COMMANDS);
	tick(&w, 3000);
	master_at(&w, 100);
	replica_at(&w, 1, 100, INFO_LINKED "unexpected_error_replies:3\r\n");
	assert_ready(&w, id_at(&w, 6380));
	world_end(&w);
}

static void start_time_is_derived_from_uptime(void **state)
{
	(void)state;
	struct world w = standalone_world();
	const struct node *n = node_at(&w, 6380);
	int64_t wall_ms = model_wall_ms(w.m, w.now);
	assert_false(rejoin_started_after(w.m, n, 1));
	replica_at(&w, 1, 100, INFO_LINKED "uptime_in_seconds:10\r\n");
	assert_true(rejoin_started_after(w.m, n, wall_ms - 10000));
	assert_false(rejoin_started_after(w.m, n, wall_ms - 9000));
	world_end(&w);
}

static void a_replica_started_as_an_empty_master_is_stuck(void **state)
{
	(void)state;
	struct world w = world_new();
	for (int port = 6379; port <= 6380; port++) {
		target(&w, port);
		link_up(&w, port);
		infof(&w, id_at(&w, port),
		      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\n# Keyspace\r\n%s",
		      "standalone", port, port,
		      port == 6379 ? "db0:keys=5,expires=0,avg_ttl=0\r\n" : "");
	}
	assert_ready(&w, id_at(&w, 6379));
	assert_waits(&w, id_at(&w, 6380), REJOIN_STUCK, WAIT_DATA);
	infof(&w, id_at(&w, 6380), INFO_HEAD "role:master\r\n# Keyspace\r\ndb0:keys=4\r\n",
	      "standalone", 6380);
	assert_waits(&w, id_at(&w, 6380), REJOIN_UNPROVED, WAIT_DEMOTION);
	world_end(&w);
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static void replica_is_not_ready_until_sentinels_list_its_run_id(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&apart);
	uint32_t id = id_in(&w, B, 21002);
	assert_ready(&w, id);
	assert_stop(&w, id_in(&w, C, 21003), STOP_YES, "");
	info_replica_as(&w, id, "standalone", 77, A, 21001, 10, INFO_LINKED);
	assert_waits(&w, id, REJOIN_WAITS, WAIT_SENTINELS);
	assert_stop(&w, id_in(&w, C, 21003), STOP_NO,
		    "10.0.0.2:21002 is up, but Sentinel 10.0.0.1:26001 does not see it yet");
	world_end(&w);
}

static void a_second_master_may_not_stop(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&apart);
	uint32_t id = id_in(&w, B, 21002);
	info_master_as(&w, id, "standalone", 21002, 10, "");
	assert_stop(&w, id, STOP_NO,
		    "10.0.0.2:21002 is a second master beside 10.0.0.1:21001, and may have writes "
		    "of its own: demote it first");
	world_end(&w);
}

static void unqueried_node_gets_unknown_stop_verdict(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&apart);
	uint32_t id = id_in(&w, B, 21002);
	struct observation o = observe(&w, ASK_LINK, id);
	struct link_facts refused = {.state = LINK_AUTH_ERROR};
	o.u.link = &refused;
	o.error = ERROR_WRONGPASS;
	o.text = "WRONGPASS";
	apply(&w, &o);
	assert_stop(&w, id, STOP_UNKNOWN, "10.0.0.2:21002 runs, but cannot be queried from here");
	target(&w, 26009);
	link_up(&w, 26009);
	info_sentinel(&w, id_at(&w, 26009), 26009);
	assert_stop(&w, id_at(&w, 26009), STOP_UNKNOWN,
		    "127.0.0.1:26009 has not reported its masters");
	world_end(&w);
}

/* Makes the first Sentinel report these ping times for the second Sentinel. */
static void report_peer_ping_times(struct world *w, int64_t ping_sent_ms, int64_t reply_ms)
{
	struct sentinel_instance items[2] = {instance_at(B, 26002, SFLAG_SENTINEL),
					     instance_at(C, 26003, SFLAG_SENTINEL)};
	items[0].last_ping_sent_ms = ping_sent_ms;
	items[0].last_ok_ping_reply_ms = reply_ms;
	listed(w, ASK_SENTINEL_SENTINELS, id_in(w, A, 26001), "mymaster", items, 2);
}

static void sentinel_is_ready_only_when_peers_reach_it(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&apart);
	uint32_t second = id_in(&w, B, 26002);
	assert_ready(&w, second);
	report_peer_ping_times(&w, 1500, 2500);
	assert_waits(&w, second, REJOIN_WAITS, WAIT_PEERS);
	assert_stop(&w, id_in(&w, C, 26003), STOP_NO,
		    "no automatic failover of mymaster: 0 of 3 Sentinels left, 2 needed; "
		    "10.0.0.1:26001 and 10.0.0.2:26002 do not hear each other yet");
	report_peer_ping_times(&w, 300, 300); /* equal times, as on a new link */
	assert_waits(&w, second, REJOIN_WAITS, WAIT_PEERS);
	report_peer_ping_times(&w, 0, 300);
	assert_ready(&w, second);
	/* After a reconnect, the Sentinel's INFO arrives before its list of masters. */
	link_state(&w, second, LINK_LOST, "closed");
	tick(&w, 100);
	link_state(&w, second, LINK_UP, NULL);
	info_sentinel(&w, second, 99);
	assert_stop(&w, id_in(&w, C, 26003), STOP_UNKNOWN,
		    "perhaps no automatic failover of mymaster: 0 of 3 Sentinels left, 2 needed; "
		    "10.0.0.1:26001 is not confirmed by 10.0.0.2:26002 yet");
	world_end(&w);
}

static void same_reason_for_several_groups_is_reported_once(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&apart);
	for (int i = 0; i < 3; i++) {
		uint32_t id = id_in(&w, apart.sentinels[i], 26001 + i);
		struct sentinel_instance items[2] = {instance_at(A, 21001, SFLAG_MASTER),
						     instance_at(B, 22001, SFLAG_MASTER)};
		snprintf(items[1].name, sizeof(items[1].name), "other");
		listed(&w, ASK_SENTINEL_MASTERS, id, NULL, items, 2);
		listed(&w, ASK_SENTINEL_REPLICAS, id, "other", items, 0);
		for (int s = 1; s <= 2; s++)
			items[s - 1] = instance_at(apart.sentinels[(i + s) % 3],
						   26001 + (i + s) % 3, SFLAG_SENTINEL);
		listed(&w, ASK_SENTINEL_SENTINELS, id, "other", items, 2);
	}
	assert_stop(&w, id_in(&w, C, 26003), STOP_LESS_SAFE,
		    "2 of 3 Sentinels left: one more failure, and mymaster has no automatic "
		    "failover; the same in 1 more group");
	world_end(&w);
}

/* --- a cluster -------------------------------------------------------------------------------- */

/* Applies a CLUSTER NODES reply from port `by`, with `link` as the link state of 7004. */
static void cluster_list(struct world *w, int by, const char *link)
{
	static const char *const ids[] = {CID1, CID2, CID3, CID4, CID5, CID6};
	static const char *const slots[] = {" 0-5460", " 5461-10922", " 10923-16383", "", "", ""};
	char text[1200];
	size_t len = 0;
	for (int i = 0; i < 6; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len,
					"%s 127.0.0.1:%d@%d %s%s %s 0 0 %d %s%s\n", ids[i],
					7001 + i, 17001 + i, 7001 + i == by ? "myself," : "",
					i < 3 ? "master" : "slave", i < 3 ? "-" : ids[i - 3],
					i % 3 + 1, i == 3 ? link : "connected", slots[i]);
	cluster_nodes(w, by, text);
}

static void cluster_node_is_ready_only_when_all_peers_reach_it(void **state)
{
	(void)state;
	struct world w = cluster_world();
	uint32_t id = id_at(&w, 7004);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, LISTED(0, 7004, 100));
	assert_waits(&w, id, REJOIN_UNPROVED, WAIT_CLUSTER_NODES);
	for (int port = 7002; port <= 7006; port++)
		cluster_list(&w, port, port == 7002 ? "disconnected" : "connected");
	assert_waits(&w, id, REJOIN_WAITS, WAIT_CLUSTER_NODES);
	cluster_list(&w, 7002, "connected");
	assert_ready(&w, id);
	cluster_info(&w, 7004, false, 3);
	assert_waits(&w, id, REJOIN_WAITS, WAIT_CLUSTER_STATE);
	world_end(&w);
}

/* --- the copies that remain ------------------------------------------------------------------- */

static const struct places together = {{HOST, HOST, HOST}, HOST, {HOST, HOST}};

static void assert_crash(const struct world *w, uint32_t id, enum stop_answer answer,
			 const char *part)
{
	static struct stop_verdict v;
	stop_check_crash(w->m, &id, 1, w->now, &v);
	assert_has(v.count > 0 ? v.reasons[0].text : "", part);
	assert_int_equal(v.answer, answer);
}

static void remaining_replicas_must_satisfy_min_replicas_to_write(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&together);
	uint32_t id = id_at(&w, 21003);
	data_nodes(&w, &together, 12, "min_slaves_good_slaves:2\r\n");
	assert_stop(&w, id, STOP_UNKNOWN,
		    HOST ":21001 may refuse writes: min-replicas-to-write, and 1 replica left");
	assert_crash(&w, id, STOP_LESS_SAFE, "may refuse writes");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "1");
	assert_stop(&w, id, STOP_YES, "");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "2");
	assert_stop(&w, id, STOP_NO,
		    HOST ":21001 would refuse writes: min-replicas-to-write, and 1 replica left");
	assert_crash(&w, id, STOP_NO, "would refuse writes");
	/* Stopping a replica that is already down changes nothing. */
	link_refused(&w, 21003);
	data_nodes(&w, &together, 12, "min_slaves_good_slaves:1\r\n");
	assert_stop(&w, id, STOP_YES, "");
	world_end(&w);
}

static void no_replica_may_stop_during_a_failover(void **state)
{
	(void)state;
	struct world w = sentinel_group_at(&together);
	uint32_t id = id_at(&w, 21003);
	assert_stop(&w, id, STOP_YES, "");
	masters(&w, 26001, 21001, 0, SFLAG_FAILOVER_IN_PROGRESS);
	assert_stop(&w, id, STOP_NO, "a failover of mymaster is running");
	assert_crash(&w, id, STOP_LESS_SAFE, "a failover of mymaster is running");
	world_end(&w);
}

static void broken_replicas_do_not_wait_for_each_other(void **state)
{
	(void)state;
	static struct stop_verdict v;
	struct world w = sentinel_group_at(&together);
	uint32_t id = id_at(&w, 21003);
	link_refused(&w, 21002);
	stop_check(w.m, &id, 1, NULL, w.now, &v);
	assert_int_equal(v.answer, STOP_NO);
	link_refused(&w, 21003);
	stop_check(w.m, &id, 1, NULL, w.now, &v);
	assert_int_equal(v.answer, STOP_LESS_SAFE);
	link_refused(&w, 21001);
	stop_check(w.m, &id, 1, NULL, w.now, &v);
	assert_int_equal(v.answer, STOP_NO);
	world_end(&w);
}

static void a_crashed_master_needs_sentinels_and_a_replica(void **state)
{
	(void)state;
	struct world w = standalone_world();
	assert_crash(&w, id_at(&w, 6379), STOP_NO, "standalone replication has none");
	world_end(&w);
	w = sentinel_group_at(&together);
	assert_crash(&w, id_at(&w, 21001), STOP_YES, "");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	assert_crash(&w, id_at(&w, 21001), STOP_NO, "nothing replaces mymaster");
	world_end(&w);
}

static void endpoint_leads_to(struct world *w, int port)
{
	struct endpoint_facts f = {.spec.addr = at_host("db", 6379),
				   .kind = SAMPLE_SERVER,
				   .role = node_at(w, port)->info.role,
				   .mode = MODE_STANDALONE};
	struct observation o = observe(w, ASK_ENDPOINT, 0);
	snprintf(f.run_id, sizeof(f.run_id), "%040d", port);
	o.u.endpoint = &f;
	for (int i = 0; i < 24; i++)
		apply(w, &o);
}

static void a_replica_behind_the_client_endpoint_may_not_stop(void **state)
{
	(void)state;
	const char *reason = "endpoint db:6379 leads to replica " HOST ":21002";
	struct world w = sentinel_group_at(&together);
	endpoint_leads_to(&w, 21002);
	assert_stop(&w, id_at(&w, 21002), STOP_NO, reason);
	assert_stop(&w, id_at(&w, 21003), STOP_LESS_SAFE, reason);
	endpoint_leads_to(&w, 21001);
	assert_stop(&w, id_at(&w, 21002), STOP_YES, "");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(linked_replica_is_ready_only_after_catching_up),
	    cmocka_unit_test(replica_is_ready_once_error_count_is_stable),
	    cmocka_unit_test(start_time_is_derived_from_uptime),
	    cmocka_unit_test(a_replica_started_as_an_empty_master_is_stuck),
	    cmocka_unit_test(replica_is_not_ready_until_sentinels_list_its_run_id),
	    cmocka_unit_test(a_second_master_may_not_stop),
	    cmocka_unit_test(unqueried_node_gets_unknown_stop_verdict),
	    cmocka_unit_test(sentinel_is_ready_only_when_peers_reach_it),
	    cmocka_unit_test(same_reason_for_several_groups_is_reported_once),
	    cmocka_unit_test(cluster_node_is_ready_only_when_all_peers_reach_it),
	    cmocka_unit_test(remaining_replicas_must_satisfy_min_replicas_to_write),
	    cmocka_unit_test(no_replica_may_stop_during_a_failover),
	    cmocka_unit_test(broken_replicas_do_not_wait_for_each_other),
	    cmocka_unit_test(a_crashed_master_needs_sentinels_and_a_replica),
	    cmocka_unit_test(a_replica_behind_the_client_endpoint_may_not_stop),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
