/* Tests that no planned move goes to a replica with which clients would be worse off: what the sheet refuses, and what it
 * only warns of. */
#include "config.h"

#include <stdlib.h>

#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/candidates.h"
#include "analysis/maintenance/host.h"
#include "tests/unit/helpers/places.h"

#define SMALL                                                                                      \
	"used_memory:34000000\r\nmaxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n"            \
	"# Keyspace\r\ndb0:keys=30000,expires=0,avg_ttl=0\r\n"
#define WHY "127.0.0.1:21002 would refuse every write: its maxmemory is 20 MB"

/* Gives a replica too little memory: as a master it would refuse every write. */
static void shrinks(struct world *w, const char *host, int port, const char *mode,
		    const char *master_host, int master_port)
{
	infof(w, id_in(w, host, port),
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\n"
	      "%sslave_repl_offset:5000\r\nslave_priority:100\r\nmaster_replid:%040d\r\n%s",
	      mode, port, master_host, master_port, INFO_LINKED, 1, SMALL);
}

static void is_small(struct world *w, int port)
{
	shrinks(w, HOST, port, "standalone", HOST, 21001);
}

static struct world sentinels(void)
{
	struct world w = listed_world();
	for (int port = 21002; port <= 21003; port++)
		info_replica(&w, port, 21001, 5000);
	return w;
}

static void is_fine(const struct action *a)
{
	if (a->sheet.state != SHEET_CONFIRM)
		fail_msg("%s", a->sheet.outcome);
	assert_string_equal(a->worse, "");
}

/* --- Sentinels ------------------------------------------------------------------------------------ */

static void the_fit_one_is_taken(void **state)
{
	struct world w = sentinels();
	struct action *a = open_on(&w, &action_failover, 21001);
	(void)state;
	is_fine(a);
	assert_int_equal(a->candidate_id, 0);
	/* The sheet was opened when either replica would do. */
	is_small(&w, 21002);
	action_watch(a, w.m, w.now);
	assert_has(a->sheet.outcome, "the facts in this dialog have changed");
	action_free(a);
	a = open_on(&w, &action_failover, 21001);
	is_fine(a);
	assert_int_equal(a->candidate_id, id_at(&w, 21003));
	assert_true(has_line(a, "promoted", "127.0.0.1:21003: others would be worse for clients"));
	assert_true(has_line(a, "not chosen", WHY));
	sent(a, &w);
	action_free(a);
	world_end(&w);
}

static void the_selected_one_is_refused(void **state)
{
	struct world w = sentinels();
	struct action *a;
	(void)state;
	is_small(&w, 21002);
	blocked(&w, &action_failover, 21002, WHY);
	a = open_on(&w, &action_failover, 21002);
	assert_has(a->worse, WHY);
	assert_true(has_line(a, "new master", WHY));
	action_insist(a, w.m, w.now);
	assert_has(a->worse, WHY);
	sent(a, &w);
	action_free(a);
	/* A failover that cannot wait is not refused, but the sheet says what is worse. */
	a = open_at_once(&w, 21002);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_has(a->worse, WHY);
	assert_true(has_line(a, "maybe master", WHY));
	action_free(a);
	world_end(&w);
}

/* The old master could not follow this replica, so the operator cannot insist on it. */
static void nobody_could_follow(void **state)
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
	action_insist(a, w.m, w.now);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "would refuse every write, and every replica");
	action_free(a);
	world_end(&w);
}

static void none_fits(void **state)
{
	struct world w = sentinels();
	(void)state;
	is_small(&w, 21002);
	is_small(&w, 21003);
	blocked(&w, &action_failover, 21001, "would refuse every write");
	/* A worse master is not refused when the old one is gone. */
	w.now += 1000;
	link_lost(&w, 21001);
	struct action *a = open_on(&w, &action_failover, 21001);
	is_fine(a);
	assert_true(has_line(a, "maybe master", WHY));
	action_free(a);
	world_end(&w);
}

/* --- a cluster ------------------------------------------------------------------------------------ */

static void in_a_cluster(void **state)
{
	struct world w = cluster_world();
	(void)state;
	shrinks(&w, HOST, 7004, "cluster", HOST, 7001);
	blocked(&w, &action_failover, 7001, "127.0.0.1:7004 would refuse every write");
	struct action *a = open_form(&w, 7001, "FORCE");
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "new master", "127.0.0.1:7004 would refuse every write"));
	action_free(a);
	world_end(&w);
}

/* A shard with two replicas asks the one that is fit. */
static void the_fit_one_of_a_shard(void **state)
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
		shrinks(&w, HOST, small, "cluster", HOST, 7001);
		struct action *a = open_on(&w, &action_failover, 7001);
		if (small == 7004) {
			is_fine(a);
			assert_int_equal(a->candidate_id, id_at(&w, 7005));
		} else {
			assert_has(a->sheet.outcome, "would refuse every write");
		}
		action_free(a);
	}
	world_end(&w);
}

/* --- a plain set ---------------------------------------------------------------------------------- */

static void in_a_plain_set(void **state)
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
	is_fine(a);
	uint32_t first = a->candidate_id;
	int port = port_of(&w, first), other = port == 21002 ? 21003 : 21002;
	action_free(a);
	is_small(&w, port);
	a = open_on(&w, &action_failover, 21001);
	is_fine(a);
	assert_int_equal(a->candidate_id, id_at(&w, other));
	assert_true(has_line(a, "not chosen", "would refuse every write"));
	action_free(a);
	blocked(&w, &action_failover, port, "would refuse every write");
	world_end(&w);
}

/* --- a host that is emptied ----------------------------------------------------------------------- */

static struct host_switchover move_off(const struct world *w, const char *host)
{
	struct host h;
	struct host_switchover *moves, only;
	assert_true(host_by_name(w->m, host, &h));
	assert_int_equal(host_plan_switchovers(w->m, &h, w->now, &moves), 1);
	only = moves[0];
	free(moves);
	host_free(&h);
	return only;
}

static void nearly_fills(struct world *w, const char *host, int port)
{
	infof(w, id_in(w, host, port),
	      INFO_HEAD "# Replication\r\nrole:slave\r\nmaster_host:" B "\r\nmaster_port:21001\r\n"
			"%sslave_repl_offset:5000\r\nslave_priority:100\r\nused_memory:34000000\r\n"
			"maxmemory:35000000\r\nmaxmemory_policy:noeviction\r\n",
	      "standalone", port, INFO_LINKED);
}

static void off_a_host(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	struct world w = set_at(&spread);
	struct host_switchover move = move_off(&w, B);
	(void)state;
	assert_int_equal(move.to_id, id_in(&w, A, 21002));
	assert_int_equal(move.choices, 2);
	data_nodes(&w, &spread, 12, "used_memory:34000000\r\nmaxmemory:0\r\n");
	shrinks(&w, A, 21002, "standalone", B, 21001);
	move = move_off(&w, B);
	assert_int_equal(move.to_id, id_in(&w, C, 21003));
	assert_int_equal(move.choices, 0); /* that one, and no other */
	assert_string_equal(move.why, "");
	nearly_fills(&w, C, 21003);
	move = move_off(&w, B);
	assert_int_equal(move.to_id, id_in(&w, C, 21003));
	assert_string_equal(move.why, C
			    ":21003 has room for 1.0 MB more until it refuses writes: its "
			    "maxmemory is 35 MB, the old master has no limit. Raise its maxmemory");
	shrinks(&w, C, 21003, "standalone", B, 21001);
	move = move_off(&w, B);
	assert_int_equal(move.to_id, 0);
	assert_has(move.why, A ":21002 would refuse every write: its maxmemory is 20 MB");
	assert_true(move.worse);
	/* The first replica is down. The sheet names what is wrong with the other one, as that can be mended. */
	link_state(&w, id_in(&w, A, 21002), LINK_LOST, "gone");
	move = move_off(&w, B);
	assert_true(move.worse);
	assert_has(move.why, C ":21003 would refuse every write");
	link_state(&w, id_in(&w, C, 21003), LINK_LOST, "gone");
	move = move_off(&w, B);
	assert_false(move.worse);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_fit_one_is_taken), cmocka_unit_test(the_selected_one_is_refused),
	    cmocka_unit_test(nobody_could_follow),  cmocka_unit_test(none_fits),
	    cmocka_unit_test(in_a_cluster),         cmocka_unit_test(the_fit_one_of_a_shard),
	    cmocka_unit_test(in_a_plain_set),       cmocka_unit_test(off_a_host),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
