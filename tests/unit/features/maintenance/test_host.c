/* Tests which nodes run on a host, where its masters can go, and whether it can be rebooted. */
#include <stdlib.h>

#include "analysis/host/host_switchovers.h"
#include "tests/unit/helpers/actions.h"
#include "features/maintenance/reboot.h"
#include "tests/unit/helpers/places.h"

static struct host_verdict reboot_verdict(const struct world *w, const char *host)
{
	struct host h;
	struct host_verdict v;
	if (!host_by_name(w->m, host, &h))
		fail_msg("nothing runs on %s", host);
	host_check_reboot(w->m, &h, w->now, &v);
	host_free(&h);
	return v;
}

/* Asserts the reboot verdict, and that one of its reasons contains `text`. */
static void assert_reason(const struct world *w, const char *host, enum stop_answer answer,
			  const char *text)
{
	struct host_verdict v = reboot_verdict(w, host);
	struct buf all = BUF_INIT;
	for (size_t i = 0; i < v.stop.count; i++)
		buf_addf(&all, "%s\n", v.stop.reasons[i].text);
	assert_has(buf_str(&all), text);
	assert_int_equal(v.stop.answer, answer);
	buf_free(&all);
}

/* Asserts the switchover target of the host's only master, or the reason why there is none. */
static void assert_switchover(const struct world *w, const char *host, const char *to,
			      const char *why)
{
	struct host h;
	struct host_switchover *switchovers;
	assert_true(host_by_name(w->m, host, &h));
	assert_int_equal(host_plan_switchovers(w->m, &h, w->now, &switchovers), 1);
	const struct node *n = model_node(w->m, switchovers[0].to_id);
	char addr[ENDPOINT_TEXT_BYTES];
	assert_string_equal(n ? endpoint_format(&n->addr, addr) : "", to);
	assert_string_equal(switchovers[0].why, why);
	free(switchovers);
	host_free(&h);
}

/* Returns the number of replicas that the Sentinels may choose from; 0 if any is unsuitable. */
static size_t choices(const struct world *w, const char *host)
{
	struct host h;
	struct host_switchover *switchovers;
	assert_true(host_by_name(w->m, host, &h));
	assert_int_equal(host_plan_switchovers(w->m, &h, w->now, &switchovers), 1);
	size_t count = switchovers[0].choices;
	free(switchovers);
	host_free(&h);
	return count;
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static const struct places SPREAD = {{A, B, C}, B, {A, C}};

static void master_host_needs_switchover_before_reboot(void **state)
{
	struct world w = sentinel_group_at(&SPREAD);
	struct host_verdict v = reboot_verdict(&w, B);
	(void)state;
	assert_int_equal(v.stop.answer, STOP_NO);
	assert_string_equal(v.answer, "NO: 1 master runs here");
	/* 12 connections, of which six are the Sentinels' and one is redoubt's. */
	assert_string_equal(v.counts.text, "1 master, 1 Sentinel, 5 clients");
	assert_reason(&w, B, STOP_NO, B ":21001 is master: switch over to " A ":21002 first");
	assert_reason(&w, A, STOP_LESS_SAFE, "2 of 3 Sentinels left: one more failure");
	v = reboot_verdict(&w, A);
	assert_string_equal(v.answer, "yes, with less safety until it is back");
	assert_string_equal(v.counts.text, "1 replica, 1 Sentinel");
	assert_switchover(&w, B, A ":21002", "");
	assert_int_equal(choices(&w, B), 2);
	world_end(&w);
}

static void reboot_that_loses_sentinel_majority_is_refused(void **state)
{
	const struct places p = {{A, A, B}, B, {C, C}};
	struct world w = sentinel_group_at(&p);
	(void)state;
	assert_reason(&w, A, STOP_NO,
		      "no automatic failover of mymaster: 1 of 3 Sentinels left, 2 needed");
	assert_string_equal(reboot_verdict(&w, C).answer, "yes, with less safety until it is back");
	/* A Sentinel that is already down does not count as a voter. */
	link_state(&w, id_in(&w, A, 26002), LINK_LOST, "closed");
	assert_reason(&w, B, STOP_NO,
		      "no automatic failover of mymaster: 1 of 3 Sentinels left, 2 needed");
	world_end(&w);
}

static void switchover_needs_replica_on_another_host(void **state)
{
	const struct places p = {{A, B, C}, B, {B, B}};
	struct world w = sentinel_group_at(&p);
	(void)state;
	assert_switchover(&w, B, "", "all its replicas run here");
	assert_reason(&w, B, STOP_NO, "its replica: stop one at a time");
	world_end(&w);
}

/* One of the two replicas runs on the master's host. */
static void only_remote_replica_is_chosen_if_ready(void **state)
{
	const struct places p = {{A, B, C}, B, {B, C}};
	struct world w = sentinel_group_at(&p);
	(void)state;
	assert_switchover(&w, B, C ":21003", "");
	assert_int_equal(choices(&w, B), 0);
	assert_int_equal(reboot_verdict(&w, C).stop.count, 1); /* the only reason is C's Sentinel */
	info_replica_as(&w, id_in(&w, C, 21003), "standalone", 21003, B, 21001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n"
			"master_sync_in_progress:0\r\n");
	assert_switchover(&w, B, "", C ":21003 is not in sync: it has no link to its master");
	link_state(&w, id_in(&w, C, 21003), LINK_LOST, "closed");
	assert_switchover(&w, B, "", C ":21003 does not answer");
	world_end(&w);
}

static void reboot_that_violates_min_replicas_is_refused(void **state)
{
	const struct places p = {{A, B, C}, A, {B, B}};
	struct world w = sentinel_group_at(&p);
	(void)state;
	data_nodes(&w, &p, 12, "min_slaves_good_slaves:2\r\n");
	struct host_verdict v = reboot_verdict(&w, B);
	assert_int_equal(v.stop.answer, STOP_NO);
	assert_string_equal(v.answer, "NO");
	assert_reason(&w, B, STOP_NO,
		      A ":21001 would refuse writes: min-replicas-to-write, and 0 replicas left");
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

static void reboot_that_loses_cluster_majority_is_refused(void **state)
{
	static const char *const hosts[6] = {A, A, B, B, C, C};
	struct world w = cluster_at(NODE(CID1, A, 7001, "myself,", "master", "-", " 0-5460")
					NODE(CID2, A, 7002, "", "master", "-", " 5461-10922")
					    NODE(CID3, B, 7003, "", "master", "-", " 10923-16383")
						NODE(CID4, B, 7004, "", "slave", CID1, "")
						    NODE(CID5, C, 7005, "", "slave", CID2, "")
							NODE(CID6, C, 7006, "", "slave", CID3, ""),
				    hosts);
	struct host_verdict v = reboot_verdict(&w, A);
	(void)state;
	assert_string_equal(v.answer, "NO: 2 masters run here");
	assert_reason(&w, A, STOP_NO, "all keys would be refused: 1 of 3 masters left, 2 needed");
	/* Host B has only one master, so the other two keep the majority. */
	assert_switchover(&w, B, C ":7006", "");
	assert_reason(&w, B, STOP_NO, B ":7003 is master: switch over to " C ":7006 first");
	assert_reason(&w, B, STOP_NO, A ":7001 is left without a replica");
	v = reboot_verdict(&w, B);
	assert_null(stop_reason_of(&v.stop, STOP_NO_MAJORITY));
	world_end(&w);
}

/* --- standalone replication, and host names --------------------------------------------------- */

static struct world standalone_at(const char *master, const char *replica)
{
	struct world w = world_new();
	target_host(&w, master, 21001);
	link_state(&w, id_in(&w, master, 21001), LINK_UP, NULL);
	infof(&w, id_in(&w, master, 21001),
	      INFO_HEAD "# Replication\r\nrole:master\r\n"
			"slave0:ip=%s,port=21002,state=online,offset=10,lag=0\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:10\r\n",
	      "standalone", 21001, replica, 1);
	link_state(&w, id_in(&w, replica, 21002), LINK_UP, NULL);
	info_replica_as(&w, id_in(&w, replica, 21002), "standalone", 21002, master, 21001, 10,
			INFO_LINKED);
	return w;
}

static void standalone_master_needs_switchover_before_reboot(void **state)
{
	struct world w = standalone_at(A, B);
	(void)state;
	assert_switchover(&w, A, B ":21002", "");
	assert_reason(&w, A, STOP_NO, A ":21001 is master: switch over to " B ":21002 first");
	assert_int_equal(reboot_verdict(&w, B).stop.answer, STOP_LESS_SAFE);
	world_end(&w);
}

/* The server on C replicates from the replica on B, and is cut off when B reboots. */
static void replica_chained_through_host_is_no_failover_candidate(void **state)
{
	struct world w = standalone_at(A, B);
	(void)state;
	infof(&w, id_in(&w, B, 21002),
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:21001\r\n" INFO_LINKED
	      "slave0:ip=%s,port=21003,state=online,offset=10,lag=0\r\n"
	      "slave_repl_offset:10\r\nmaster_replid:%040d\r\nmaster_repl_offset:10\r\n",
	      "standalone", 21002, A, C, 1);
	link_state(&w, id_in(&w, C, 21003), LINK_UP, NULL);
	info_replica_as(&w, id_in(&w, C, 21003), "standalone", 21003, B, 21002, 10, INFO_LINKED);
	assert_reason(&w, B, STOP_LESS_SAFE,
		      "no replica replaces " A ":21001 meanwhile: " C
		      ":21003 gets its data from a replica here");
	world_end(&w);
}

static void resolved(struct world *w, uint32_t id, const char *addrs)
{
	struct observation o = observe(w, ASK_RESOLVED, id);
	o.u.addrs = addrs;
	apply(w, &o);
}

/* One deployment announces the machine's name, another one its address. */
static void host_name_and_address_match_same_nodes(void **state)
{
	struct world w = standalone_at("db1", B);
	struct host h;
	(void)state;
	target_host(&w, A, 21009);
	assert_true(host_by_name(w.m, A, &h));
	assert_int_equal(h.count, 1);
	host_free(&h);
	resolved(&w, id_in(&w, "db1", 21001), A);
	for (int i = 0; i < 2; i++) {
		assert_true(host_by_name(w.m, i == 0 ? A : "DB1", &h));
		assert_int_equal(h.count, 2);
		assert_true(host_has(&h, id_in(&w, "db1", 21001)));
		assert_true(host_has(&h, id_in(&w, A, 21009)));
		assert_false(host_has(&h, id_in(&w, B, 21002)));
		host_free(&h);
	}
	assert_false(host_by_name(w.m, "db2", &h));
	host_free(&h);
	world_end(&w);
}

static void replica_counts_as_ready_only_when_in_sync(void **state)
{
	struct world w = standalone_at(A, B);
	struct host h;
	char waits[120];
	(void)state;
	assert_true(host_by_name(w.m, B, &h));
	assert_int_equal(host_count_ready_nodes(w.m, &h, waits, sizeof(waits)), 1);
	assert_string_equal(waits, "");
	link_state(&w, id_in(&w, B, 21002), LINK_LOST, "closed");
	assert_int_equal(host_count_ready_nodes(w.m, &h, waits, sizeof(waits)), 0);
	assert_string_equal(waits, B ":21002 does not answer");
	link_state(&w, id_in(&w, B, 21002), LINK_UP, NULL);
	info_replica_as(&w, id_in(&w, B, 21002), "standalone", 21002, A, 21001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n");
	assert_int_equal(host_count_ready_nodes(w.m, &h, waits, sizeof(waits)), 0);
	assert_string_equal(waits, B ":21002 has no link to its master yet");
	host_free(&h);
	world_end(&w);
}

static void host_names_ignore_case_and_may_be_ambiguous(void **state)
{
	static const char *const names[] = {"db-1.prod.example", "db-1.dr.example", "DB3.example"};
	static const char *const hosts[] = {B, A, C};
	struct world w = sentinel_group_at(&SPREAD);
	struct host h;
	(void)state;
	for (int i = 0; i < 3; i++)
		apply_local_facts(&w, ASK_HOST_NAME, find_at(&w, hosts[i], 21001 + i)->id,
				  (union local_facts){.host_name = names[i]});
	assert_true(host_by_name(w.m, "db3", &h));
	assert_true(host_has_name(&h, C));
	host_free(&h);
	assert_false(host_by_name(w.m, "db-1", &h));
	assert_has(name_lookup_failure(w.m, "db-1"), "ambiguous");
	assert_has(name_lookup_failure(w.m, "db-2"), "none of the deployments");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(host_names_ignore_case_and_may_be_ambiguous),
	    cmocka_unit_test(master_host_needs_switchover_before_reboot),
	    cmocka_unit_test(reboot_that_loses_sentinel_majority_is_refused),
	    cmocka_unit_test(switchover_needs_replica_on_another_host),
	    cmocka_unit_test(only_remote_replica_is_chosen_if_ready),
	    cmocka_unit_test(reboot_that_violates_min_replicas_is_refused),
	    cmocka_unit_test(reboot_that_loses_cluster_majority_is_refused),
	    cmocka_unit_test(standalone_master_needs_switchover_before_reboot),
	    cmocka_unit_test(replica_chained_through_host_is_no_failover_candidate),
	    cmocka_unit_test(host_name_and_address_match_same_nodes),
	    cmocka_unit_test(replica_counts_as_ready_only_when_in_sync),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
