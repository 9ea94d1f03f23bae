/* Tests that a switchover never promotes a replica that would harm clients: when the dialog
 * refuses, and when it only warns. */
#include "config.h"

#include <stdlib.h>

#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/candidates.h"
#include "analysis/host/host_switchovers.h"
#include "tests/unit/helpers/places.h"

#define SMALL                                                                                      \
	"used_memory:34000000\r\nmaxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n"            \
	"# Keyspace\r\ndb0:keys=30000,expires=0,avg_ttl=0\r\n"
#define WHY "127.0.0.1:21002 would refuse every write: its maxmemory is 19 MB"

/* Gives a replica too little memory: as a master it would refuse every write. */
static void report_low_maxmemory(struct world *w, const char *host, int port, const char *mode,
				 const char *master_host, int master_port)
{
	infof(w, id_in(w, host, port),
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\n"
	      "%sslave_repl_offset:5000\r\nslave_priority:100\r\nmaster_replid:%040d\r\n%s",
	      mode, port, master_host, master_port, INFO_LINKED, 1, SMALL);
}

static void make_undersized(struct world *w, int port)
{
	report_low_maxmemory(w, HOST, port, "standalone", HOST, 21001);
}

static struct world sentinels(void)
{
	struct world w = listed_world();
	for (int port = 21002; port <= 21003; port++)
		info_replica(&w, port, 21001, 5000);
	return w;
}

static void assert_allowed(const struct action *a)
{
	if (a->sheet.state != SHEET_CONFIRM)
		fail_msg("%s", a->sheet.outcome);
	assert_string_equal(a->failover.worse, "");
}

/* --- Sentinels ------------------------------------------------------------------------------------ */

static void undersized_replica_is_not_chosen(void **state)
{
	struct world w = sentinels();
	struct action *a = open_on(&w, &action_failover, 21001);
	(void)state;
	assert_allowed(a);
	assert_int_equal(a->candidate_id, 0);
	/* The dialog was opened while both replicas were suitable. */
	make_undersized(&w, 21002);
	action_watch(a, w.m, w.now);
	assert_has(a->sheet.outcome, "the facts in this dialog have changed");
	action_free(a);
	a = open_on(&w, &action_failover, 21001);
	assert_allowed(a);
	assert_int_equal(a->candidate_id, id_at(&w, 21003));
	assert_true(has_line(a, "promoted", "127.0.0.1:21003: others would be worse for clients"));
	assert_true(has_line(a, "not chosen", WHY));
	sent(a, &w);
	action_free(a);
	world_end(&w);
}

static void selected_undersized_replica_is_refused(void **state)
{
	struct world w = sentinels();
	struct action *a;
	(void)state;
	make_undersized(&w, 21002);
	blocked(&w, &action_failover, 21002, WHY);
	a = open_on(&w, &action_failover, 21002);
	assert_has(a->failover.worse, WHY);
	assert_true(has_line(a, "new master", WHY));
	failover_insist(a, w.m, w.now);
	assert_has(a->failover.worse, WHY);
	sent(a, &w);
	action_free(a);
	/* An immediate failover is allowed, but the dialog warns of the harm. */
	a = open_at_once(&w, 21002);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_has(a->failover.worse, WHY);
	assert_true(has_line(a, "if promoted", WHY));
	action_free(a);
	world_end(&w);
}

/* The old master could not replicate from this replica, so the refusal cannot be overridden. */
static void replica_with_aof_error_cannot_be_forced(void **state)
{
	struct world w = sentinels();
	struct action *a;
	(void)state;
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n"
	      "%sslave_repl_offset:5000\r\nslave_priority:100\r\naof_enabled:1\r\n"
	      "aof_last_write_status:err\r\n",
	      "standalone", 21002, INFO_LINKED);
	a = open_on(&w, &action_failover, 21002);
	failover_insist(a, w.m, w.now);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "would refuse every write, and every replica");
	action_free(a);
	world_end(&w);
}

static void undersized_replicas_are_refused_unless_master_is_down(void **state)
{
	struct world w = sentinels();
	(void)state;
	make_undersized(&w, 21002);
	make_undersized(&w, 21003);
	blocked(&w, &action_failover, 21001, "would refuse every write");
	/* An undersized replica is accepted once the master is down. */
	w.now += 1000;
	link_lost(&w, 21001);
	struct action *a = open_on(&w, &action_failover, 21001);
	assert_allowed(a);
	assert_true(has_line(a, "if promoted", WHY));
	action_free(a);
	world_end(&w);
}

/* --- a cluster ------------------------------------------------------------------------------------ */

static void undersized_cluster_replica_needs_force(void **state)
{
	struct world w = cluster_world();
	(void)state;
	report_low_maxmemory(&w, HOST, 7004, "cluster", HOST, 7001);
	blocked(&w, &action_failover, 7001, "127.0.0.1:7004 would refuse every write");
	struct action *a = open_form(&w, 7001, "FORCE");
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "new master", "127.0.0.1:7004 would refuse every write"));
	action_free(a);
	world_end(&w);
}

/* The shard has two replicas, which become undersized one after the other. */
static void cluster_switchover_skips_undersized_replica(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				      LINE_SLAVE(CID5, 7005, "", "", CID1, 1)
					  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7001, 100, INFO_LINKED);
	for (int small = 7004; small <= 7005; small++) {
		report_low_maxmemory(&w, HOST, small, "cluster", HOST, 7001);
		struct action *a = open_on(&w, &action_failover, 7001);
		if (small == 7004) {
			assert_allowed(a);
			assert_int_equal(a->candidate_id, id_at(&w, 7005));
		} else {
			assert_has(a->sheet.outcome, "would refuse every write");
		}
		action_free(a);
	}
	world_end(&w);
}

/* --- standalone replication ------------------------------------------------------------------- */

static void standalone_switchover_skips_undersized_replica(void **state)
{
	struct world w = world_new();
	struct action *a;
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	for (int port = 21002; port <= 21003; port++) {
		link_up(&w, port);
		info_replica(&w, port, 21001, 5000);
	}
	a = open_on(&w, &action_failover, 21001);
	assert_allowed(a);
	uint32_t first = a->candidate_id;
	int port = port_of(&w, first), other = port == 21002 ? 21003 : 21002;
	action_free(a);
	make_undersized(&w, port);
	a = open_on(&w, &action_failover, 21001);
	assert_allowed(a);
	assert_int_equal(a->candidate_id, id_at(&w, other));
	assert_true(has_line(a, "not chosen", "would refuse every write"));
	action_free(a);
	blocked(&w, &action_failover, port, "would refuse every write");
	world_end(&w);
}

/* --- draining a host -------------------------------------------------------------------------- */

static struct host_switchover plan_switchover_off(const struct world *w, const char *host)
{
	struct host h;
	struct host_switchover *switchovers, only;
	assert_true(host_by_name(w->m, host, &h));
	assert_int_equal(host_plan_switchovers(w->m, &h, w->now, &switchovers), 1);
	only = switchovers[0];
	free(switchovers);
	host_free(&h);
	return only;
}

static void report_nearly_full(struct world *w, const char *host, int port)
{
	infof(w, id_in(w, host, port),
	      INFO_HEAD "# Replication\r\nrole:slave\r\nmaster_host:" B "\r\nmaster_port:21001\r\n"
			"%sslave_repl_offset:5000\r\nslave_priority:100\r\nused_memory:34000000\r\n"
			"maxmemory:35000000\r\nmaxmemory_policy:noeviction\r\n",
	      "standalone", port, INFO_LINKED);
}

static void drain_skips_undersized_replica(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = sentinel_group_at(&spread);
	struct host_switchover switchover = plan_switchover_off(&w, B);
	(void)state;
	assert_int_equal(switchover.to_id, id_in(&w, A, 21002));
	assert_int_equal(switchover.choices, 2);
	data_nodes(&w, &spread, 12, "used_memory:34000000\r\nmaxmemory:0\r\n");
	report_low_maxmemory(&w, A, 21002, "standalone", B, 21001);
	switchover = plan_switchover_off(&w, B);
	assert_int_equal(switchover.to_id, id_in(&w, C, 21003));
	assert_int_equal(switchover.choices, 0); /* the Sentinels may not choose */
	assert_string_equal(switchover.why, "");
	report_nearly_full(&w, C, 21003);
	switchover = plan_switchover_off(&w, B);
	assert_int_equal(switchover.to_id, id_in(&w, C, 21003));
	assert_string_equal(switchover.why, C
			    ":21003 has room for 977 kB more until it refuses writes: its "
			    "maxmemory is 33 MB, the old master has no limit. Raise its maxmemory");
	report_low_maxmemory(&w, C, 21003, "standalone", B, 21001);
	switchover = plan_switchover_off(&w, B);
	assert_int_equal(switchover.to_id, 0);
	assert_has(switchover.why, A ":21002 would refuse every write: its maxmemory is 19 MB");
	assert_true(switchover.worse);
	/* The first replica is down. The reason names the second replica's problem, which can be
	 * fixed. */
	link_state(&w, id_in(&w, A, 21002), LINK_LOST, "gone");
	switchover = plan_switchover_off(&w, B);
	assert_true(switchover.worse);
	assert_has(switchover.why, C ":21003 would refuse every write");
	link_state(&w, id_in(&w, C, 21003), LINK_LOST, "gone");
	switchover = plan_switchover_off(&w, B);
	assert_false(switchover.worse);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(undersized_replica_is_not_chosen),
	    cmocka_unit_test(selected_undersized_replica_is_refused),
	    cmocka_unit_test(replica_with_aof_error_cannot_be_forced),
	    cmocka_unit_test(undersized_replicas_are_refused_unless_master_is_down),
	    cmocka_unit_test(undersized_cluster_replica_needs_force),
	    cmocka_unit_test(cluster_switchover_skips_undersized_replica),
	    cmocka_unit_test(standalone_switchover_skips_undersized_replica),
	    cmocka_unit_test(drain_skips_undersized_replica),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
