/* Tests the four answers about a group. */
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/worlds.h"

#include "analysis/failover/successor.h"
#include "analysis/replication/lag.h"
#include "analysis/state/group_state.h"
#include "analysis/state/transition.h"
#include "model/store.h"

static const struct failover_state *failover_at(const struct world *w, int port)
{
	static struct failover_state s;

	group_failover_state(w->m, group_of(w, port), w->now, &s);
	return &s;
}

static struct writes_state writes_at(const struct world *w, int port)
{
	return group_writes_state(w->m, group_of(w, port), w->now);
}

/* 21001 crashes, and 21002 replaces it. */
static struct world after_failover(void)
{
	struct world w = sentinel_world();

	tick(&w, 5000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	info_replica(&w, 21003, 21002, 5000);
	tick(&w, 30000);
	return w;
}

static void promotion_is_that_of_the_elected_sentinel(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	w.now += 40;
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(&w, 21002, 5000, "");
	message(&w, 26001, "+promoted-slave", ABOUT_REPLICA);
	w.now += 1000;
	message(&w, 26003, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	const struct failover_record *f = group_master_state(w.m, group_of(&w, 21002)).promotion;

	assert_non_null(f);
	assert_int_equal(f->leader_id, id_at(&w, 26001));
	world_end(&w);
}

static void old_master_returns(struct world *w)
{
	link_up(w, 21001);
	for (int poll = 0; poll < 2; poll++) {
		tick(w, 500);
		info_master(w, 21001, 5000, "");
		info_master(w, 21002, 5000, LISTED(0, 21003, 5000));
	}
}

static void healthy_group(void **state)
{
	struct world w = one_candidate();
	const struct group *g = group_of(&w, 21001);
	const struct master_state master = group_master_state(w.m, g);

	(void)state;
	assert_ptr_equal(master.node, node_at(&w, 21001));
	assert_int_equal(group_master_condition(w.m, g, w.now), MASTER_RUNS);
	assert_null(master.second.node);
	assert_int_equal(writes_at(&w, 21001).impact, IMPACT_NONE);
	assert_int_equal(failover_at(&w, 21001)->outlook, FAILOVER_READY);
	assert_ptr_equal(failover_at(&w, 21001)->successor, node_at(&w, 21002));
	assert_int_equal(failover_at(&w, 21001)->due_ms, 0);
	assert_int_equal(group_data_state(g).missing, MISSING_NOTHING);
	world_end(&w);
}

static void critical_fault_of_another_group_does_not_prolong_a_failover(void **state)
{
	struct world w = shown_set();
	struct sentinel_instance both[] = {
	    shown_instance("mymaster", "10.0.0.1", 6379, SFLAG_MASTER | SFLAG_S_DOWN),
	    shown_instance("other", "10.0.0.7", 6379, SFLAG_MASTER)};
	struct verdict v = {.health = HEALTH_CRITICAL,
			    .lead = {.kind = PROBLEM_SENTINEL_PASSWORD, .health = HEALTH_CRITICAL}};

	(void)state;
	kill_master(&w);
	listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26380), NULL, both, 2);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5880000, "");
	shown_message(&w, 0, "+promoted-slave");

	const struct deployment *d = only_deployment(&w);
	const struct deployment_state all = deployment_state_of(w.m, d);

	v.lead.group_id = d->groups[0]->id;
	assert_int_equal(deployment_writes_state(w.m, d, &all, &v, w.now).basis, BASIS_CHANGE);
	v.lead.group_id = d->groups[1]->id;
	assert_int_equal(deployment_writes_state(w.m, d, &all, &v, w.now).basis, BASIS_REPLIES);
	model_free(w.m);
}

static void failover_of_another_deployment_does_not_end_the_gossip(void **state)
{
	struct world w = one_candidate();
	const struct deployment *d = only_deployment(&w);
	struct failover_record *f = failover_add(w.m);

	(void)state;
	f->deployment_id = d->id;
	f->group_id = d->groups[0]->id;
	f->step_ms[STEP_ODOWN] = w.now - 500;
	f->step_ms[STEP_ROLE_MASTER] = w.now;
	failover_add(w.m)->deployment_id = d->id + 1;
	assert_non_null(promotion_in_gossip(w.m, d, w.now));
	assert_null(promotion_in_gossip(w.m, d, w.now + 5000));
	model_free(w.m);
}

static void writes_that_are_gone_outrank_kept_ones_of_an_earlier_group(void **state)
{
	struct world w = cluster_world();
	struct kept_facts f = {.state = LOST_WRITES_ALL_KEPT, .writes = 5};
	const struct deployment *d = only_deployment(&w);

	(void)state;
	assert_null(deployment_kept_writes(d));
	f.new_master_id = d->groups[0]->master_id;
	apply_lost_writes_facts(&w, &f);
	assert_ptr_equal(deployment_kept_writes(d), d->groups[0]);
	f.state = LOST_WRITES_PARTLY_GONE;
	f.new_master_id = d->groups[1]->master_id;
	apply_lost_writes_facts(&w, &f);
	assert_ptr_equal(deployment_kept_writes(d), d->groups[1]);
	world_end(&w);
}

static void failover_is_due_and_then_overdue(void **state)
{
	struct world w = one_candidate();

	(void)state;
	tick(&w, 5000);
	link_lost(&w, 21001);
	assert_int_equal(failover_at(&w, 21001)->due_ms, w.now + 5000);
	assert_false(failover_at(&w, 21001)->is_overdue);
	w.now = failover_at(&w, 21001)->expected.deadline_ms;
	assert_int_equal(failover_at(&w, 21001)->due_ms, 0);
	assert_true(failover_at(&w, 21001)->is_overdue);
	world_end(&w);
}

static void second_master_puts_writes_at_risk_unless_it_is_demoted(void **state)
{
	struct world w = after_failover();
	const struct group *g = group_of(&w, 21002);

	(void)state;
	assert_null(group_second_master(w.m, g).node);
	old_master_returns(&w);
	assert_true(group_second_master(w.m, g).awaits_demotion);
	tick(&w, 30000);
	assert_int_equal(group_second_master(w.m, g).kind, SECOND_IDLE);
	assert_int_equal(writes_at(&w, 21002).impact, IMPACT_AT_RISK);
	assert_int_equal(writes_at(&w, 21002).service.state, AVAILABILITY_OK);
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply");
	assert_ptr_equal(group_second_master(w.m, g).node, node_at(&w, 21001));
	world_end(&w);
}

static enum successor_state fitness_of(const struct world *w, int port)
{
	struct successor s;

	successor_of(w->m, group_of(w, port), node_at(w, port), false, &s);
	return s.state;
}

static void rejoining_master_counts_for_min_replicas(void **state)
{
	struct world w = after_failover();

	(void)state;
	info_replica_as(&w, id_at(&w, 21003), "standalone", 21003, HOST, 21002, 5000,
			INFO_LINKED "min_slaves_good_slaves:0\r\n");
	assert_int_equal(fitness_of(&w, 21003), SUCCESSOR_WORSE);
	old_master_returns(&w);
	assert_int_not_equal(fitness_of(&w, 21003), SUCCESSOR_WORSE);
	tick(&w, 60000);
	assert_int_equal(fitness_of(&w, 21003), SUCCESSOR_WORSE);
	world_end(&w);
}

/* Two Sentinels report the master down with those flags, and have an 8 s old INFO of each replica. */
static void report_old_info(struct world *w, uint32_t flags)
{
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER | flags);
	struct sentinel_instance a = good(21002), b = good(21003);

	master.quorum = 3;
	master.s_down_time_ms = master.o_down_time_ms = 9000;
	a.info_refresh_ms = b.info_refresh_ms = 8000;
	for (int port = 26001; port <= 26002; port++) {
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &master, 1);
		lists(w, port, a, b);
	}
}

static void missing_quorum_is_not_blamed_on_a_replica(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	link_lost(&w, 26003);
	tick(&w, 14000);
	report_old_info(&w, SFLAG_S_DOWN);
	assert_int_equal(failover_at(&w, 21001)->outlook, FAILOVER_IMPOSSIBLE);
	assert_int_equal(failover_at(&w, 21001)->blocker->problem.kind, PROBLEM_SENTINELS_FEW);
	report_old_info(&w, SFLAG_S_DOWN | SFLAG_O_DOWN);
	assert_int_equal(by_first(&w, FORECAST_CRASH).eligible, 0);
	world_end(&w);
}

static void writes_fail_once_every_port_refuses(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	for (int port = 21001; port <= 21003; port++)
		link_lost(&w, port);
	link_lost(&w, 26001);
	link_lost(&w, 26002);
	assert_int_equal(writes_at(&w, 21001).impact, IMPACT_MAY_FAIL);
	link_lost(&w, 26003);
	assert_int_equal(writes_at(&w, 21001).impact, IMPACT_FAIL);
	assert_int_equal(writes_at(&w, 21001).service.since_ms, w.now);
	world_end(&w);
}

/* Returns the first step after all ports have closed, `gap_ms` apart. */
static enum plan_form step_after_ports_close(bool are_forwarded, int64_t gap_ms)
{
	static const int ports[] = {21001, 21002, 21003, 26001, 26002, 26003};
	struct world w = sentinel_world();

	tick(&w, 5000);
	for (size_t i = 0; i < sizeof(ports) / sizeof(ports[0]); i++) {
		struct node *n = (struct node *)(uintptr_t)node_at(&w, ports[i]);

		w.now += gap_ms;
		link_lost(&w, ports[i]);
		if (are_forwarded) {
			n->dial = n->addr;
			n->dial.port += 100;
		}
	}
	tick(&w, 1000);
	enum plan_form form = plan_in(&w)->steps[0].form;

	world_end(&w);
	return form;
}

static void a_closed_tunnel_is_checked_before_the_servers(void **state)
{
	(void)state;
	assert_int_equal(step_after_ports_close(true, 10), STEP_CHECK_FORWARDS);
	assert_int_not_equal(step_after_ports_close(true, 5000), STEP_CHECK_FORWARDS);
	assert_int_not_equal(step_after_ports_close(false, 10), STEP_CHECK_FORWARDS);
}

/* Only 7001 is reachable. Its CLUSTER SHARDS has these offsets for 7002 and its replica 7005. */
static struct world with_gossiped_offsets(int64_t of_master, int64_t of_replica)
{
	struct relayed_facts items[] = {{.id = CID2, .offset = of_master},
					{.id = CID5, .offset = of_replica}};
	const struct relayed_list list = {.items = items, .count = 2};
	const char *const lines[] = {LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"),
				     LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922"),
				     LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"),
				     LINE_SLAVE(CID5, 7005, "", "", CID2, 2)};
	struct world w = world_new();
	struct observation shards;
	char nodes[1000];

	snprintf(nodes, sizeof(nodes), "%s%s%s%s", lines[0], lines[1], lines[2], lines[3]);
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, nodes);
	link_state(&w, id_at(&w, 7002), LINK_FAILED, "no route");
	link_state(&w, id_at(&w, 7003), LINK_FAILED, "no route");
	link_state(&w, id_at(&w, 7005), LINK_FAILED, "no route");
	tick(&w, 5000);
	cluster_nodes(&w, 7001, nodes);
	shards = observe(&w, ASK_CLUSTER_SHARDS, id_at(&w, 7001));
	shards.u.relayed = &list;
	apply(&w, &shards);
	return w;
}

static void replica_that_never_synced_is_no_successor(void **state)
{
	struct world w = with_gossiped_offsets(50000, 0);

	(void)state;
	assert_int_equal(failover_at(&w, 7002)->outlook, FAILOVER_IMPOSSIBLE);
	assert_int_equal(server_state_of(w.m, node_at(&w, 7005)).phase, SERVER_CONNECTING);
	world_end(&w);
	w = with_gossiped_offsets(0, 0);
	assert_int_equal(failover_at(&w, 7002)->outlook, FAILOVER_READY);
	world_end(&w);
}

static void gossiped_offsets_give_a_lag_only_without_writes(void **state)
{
	struct world w = with_gossiped_offsets(9000000, 50000);

	(void)state;
	assert_int_equal(lag_bytes_of(w.m, node_at(&w, 7005)), FACT_UNKNOWN);
	world_end(&w);
	w = with_gossiped_offsets(50000, 50000);
	assert_int_equal(lag_bytes_of(w.m, node_at(&w, 7005)), 0);
	world_end(&w);
}

/* A master and two replicas on three hosts. The master and one replica time out. */
static struct world with_two_timeouts(void)
{
	struct world w = world_new();
	const uint32_t ids[] = {target_host(&w, "10.0.0.1", 6379),
				target_host(&w, "10.0.0.2", 6379),
				target_host(&w, "10.0.0.3", 6379)};

	for (int i = 0; i < 3; i++)
		link_state(&w, ids[i], LINK_UP, NULL);
	info_master_as(&w, ids[0], "standalone", 1, 100, "");
	for (int i = 1; i < 3; i++)
		info_replica_as(&w, ids[i], "standalone", i + 1, "10.0.0.1", 6379, 100,
				INFO_LINKED);
	tick(&w, 5000);
	link_state(&w, ids[0], LINK_SILENT, "no reply");
	assert_lacks(printed_plan(&w), "own network");
	link_state(&w, ids[1], LINK_SILENT, "no reply");
	return w;
}

static void unconfirmed_timeouts_on_several_hosts_get_a_short_wait(void **state)
{
	struct world w = with_two_timeouts();

	(void)state;
	assert_int_equal(plan_in(&w)->step_count, 1);
	assert_int_equal(plan_in(&w)->steps[0].form, STEP_AWAIT_REPORTS);
	tick(&w, 20000);
	assert_int_not_equal(plan_in(&w)->steps[0].form, STEP_AWAIT_REPORTS);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(healthy_group),
	    cmocka_unit_test(writes_that_are_gone_outrank_kept_ones_of_an_earlier_group),
	    cmocka_unit_test(failover_of_another_deployment_does_not_end_the_gossip),
	    cmocka_unit_test(critical_fault_of_another_group_does_not_prolong_a_failover),
	    cmocka_unit_test(failover_is_due_and_then_overdue),
	    cmocka_unit_test(second_master_puts_writes_at_risk_unless_it_is_demoted),
	    cmocka_unit_test(promotion_is_that_of_the_elected_sentinel),
	    cmocka_unit_test(rejoining_master_counts_for_min_replicas),
	    cmocka_unit_test(missing_quorum_is_not_blamed_on_a_replica),
	    cmocka_unit_test(writes_fail_once_every_port_refuses),
	    cmocka_unit_test(a_closed_tunnel_is_checked_before_the_servers),
	    cmocka_unit_test(replica_that_never_synced_is_no_successor),
	    cmocka_unit_test(gossiped_offsets_give_a_lag_only_without_writes),
	    cmocka_unit_test(unconfirmed_timeouts_on_several_hosts_get_a_short_wait),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
