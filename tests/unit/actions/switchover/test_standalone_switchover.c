/*
 * Tests promotions in standalone replication: the order and recipients of the commands, and the
 * handling of failed steps.
 */
#include "config.h"

#include "analysis/failover/readiness.h"
#include "model/replication/second_master.h"
#include "tests/unit/helpers/takeovers.h"

#include "actions/switchover/client_impact.h"

/* --- the master answers ----------------------------------------------------------------------- */

static void failover_command_switches_without_loss(void **state)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	assert_string_equal(r.a->sheet.command, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000");
	assert_has(r.a->sheet.target, "127.0.0.1:21001  (master)");
	assert_true(has_line(r.a, "commands",
			     "127.0.0.1:21001  FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000"));
	assert_true(has_line(r.a, "", "127.0.0.1:21003  REPLICAOF 127.0.0.1 21002"));
	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	no_command(&r);
	report_promotion(&r);
	command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	no_command(&r);
	all_replicate(&r, true);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome,
		   "127.0.0.1:21002 is master, 2 of 2 others replicate from it; no write was lost");
	waited_as_said(r.a, "writes were paused for");
	finish(&r);
}

static void selected_replica_is_promoted(void **state)
{
	struct world w = standalone_world();
	struct action *a = open_on(&w, &action_failover, OTHER);

	(void)state;
	assert_string_equal(a->sheet.command, "REPLICAOF NO ONE");
	assert_has(a->sheet.target, "127.0.0.1:21003  (replica)");
	assert_true(has_line(a, "", "127.0.0.1:21002  REPLICAOF 127.0.0.1 21003"));
	action_free(a);
	world_end(&w);
}

static void failover_timeout_at_master_fails_the_switchover(void **state)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	r.w.now += 10400;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_ACCEPTED);
	r.w.now += 600;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the master gave up");
	finish(&r);
}

static void refused_failover_changes_nothing(void **state)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_REFUSED, "ERR no");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: refused: ERR no");
	finish(&r);
}

#define NOT_A_NUMBER "ERR value is not an integer or out of range"

/* Runs a normal switchover until REPLICAOF NO ONE is due. */
static struct run run_until_promotion(void)
{
	struct run r = {.w = standalone_world()};

	r.a = open_on(&r.w, &action_failover, OLD);
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "CLIENT KILL TYPE", ANSWER_REFUSED,
				"ERR Unknown client type 'x'");
	assert_false(failover_fall_back(r.a, r.w.m, r.w.now));
	assert_true(has_line(r.a, "commands", "127.0.0.1:21001  CLIENT PAUSE 3000 WRITE"));
	assert_true(has_line(r.a, "",
			     "127.0.0.1:21001  MULTI; REPLICAOF 127.0.0.1 21002; CLIENT KILL TYPE "
			     "normal SKIPME yes; CLIENT KILL TYPE pubsub; EXEC"));
	assert_true(has_line(r.a, "to do",
			     "point DNS, proxy, virtual IP or applications at 127.0.0.1:21002"));
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5000);
	no_command(&r);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	/*
	 * The demotion comes first, so the roles are correct even if redoubt dies right after the
	 * promotion.
	 */
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	return r;
}

/*
 * Replicas acknowledge once a second, so the INFO of a busy master always shows megabytes of lag.
 */
static struct run under_load(void)
{
	struct run r = {.w = standalone_world()};

	r.a = open_on(&r.w, &action_failover, OLD);
	info_master(&r.w, OLD, 9005000, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 50;
	return r;
}

static void busy_master_is_paused_once_replica_has_caught_up(void **state)
{
	struct run r = under_load();

	(void)state;
	role_at(&r, OLD, ROLE_MASTER, 0, 9005000);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 9004000);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	finish(&r);
}

static void lagging_replica_aborts_the_switchover(void **state)
{
	struct run r = under_load();

	(void)state;
	role_at(&r, OLD, ROLE_MASTER, 0, 9005000);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5000);
	no_command(&r);
	r.w.now += 10100;
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: 127.0.0.1:21002 lags by 8.6 MB");
	finish(&r);
}

static void old_master_is_demoted_while_writes_are_paused(void **state)
{
	struct run r = run_until_promotion();

	(void)state;
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	no_command(&r);
	report_promotion(&r);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	all_replicate(&r, true);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome, "no write was lost");
	assert_has(r.a->outcome, "Point DNS, proxy, virtual IP or applications at the new master");
	finish(&r);
}

#define CLIENT "fd=8 db=0 sub=0 psub=0 multi=-1 events=r user=default "

/*
 * Two clients reconnect to the demoted master. `reports` already read from a replica before, so it
 * is not reported.
 */
static void replica_readers_are_not_reported_as_staying(void **state)
{
	struct run r = {.w = standalone_world()};
	char staying[200];

	(void)state;
	r.a = open_on(&r.w, &action_failover, OLD);
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	expect_client_list(&r, OLD,
			   CLIENT
			   "id=7 addr=10.0.0.9:5001 name=web age=90 idle=9 flags=N cmd=get\n" CLIENT
			   "id=8 addr=10.0.0.8:5001 name=reports age=90 idle=9 flags=N cmd=get\n");
	expect_client_list(
	    &r, NEW, CLIENT "id=3 addr=10.0.0.8:5002 name=reports age=90 idle=1 flags=N cmd=get\n");
	assert_int_equal(action_wants_clients(r.a, r.w.m, r.w.now), 0);
	r.w.now += 50;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	report_promotion(&r);
	r.w.now += 3100;
	expect_client_list(&r, OLD,
			   CLIENT
			   "id=17 addr=10.0.0.9:6001 name=web age=3 idle=2 flags=N cmd=get\n" CLIENT
			   "id=18 addr=10.0.0.8:6001 name=reports age=3 idle=2 flags=N cmd=get\n");
	assert_true(client_impact_format_staying(r.a, r.w.m, staying, sizeof(staying)));
	assert_string_equal(staying,
			    "1 client is still connected to 127.0.0.1:21001: 10.0.0.9 web");
	finish(&r);
}

/*
 * The candidate confirms REPLICAOF NO ONE and then stops answering. The old master must stay a
 * replica.
 */
static void confirmed_promotion_is_not_rolled_back_on_silence(void **state)
{
	struct run r = run_until_promotion();

	(void)state;
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	r.w.now += 9000;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

static void blocked_switchover_shows_its_reason(void **state)
{
	struct world w = standalone_world();
	struct observation obs = observe(&w, ASK_SENTINEL_WATCHERS, id_at(&w, OLD));

	(void)state;
	infof(&w, id_at(&w, OLD),
	      INFO_HEAD "role:master\r\nmaster_failover_state:waiting-for-sync\r\n" LISTED(
		  0, 21002, 5000) "master_repl_offset:5000\r\n",
	      "standalone", OLD);
	blocked(&w, &action_failover, NEW, "a failover is already running");
	info_master(&w, OLD, 5000, LISTED(0, 21002, 5000));
	blocked(&w, &action_failover, OTHER, "this replica is not connected");
	info_text(&w, id_at(&w, OLD),
		  "redis_version:6.0.16\r\nredis_mode:standalone\r\nrole:master\r\n" LISTED(
		      0, 21002, 5000));
	blocked(&w, &action_failover, NEW,
		"the master runs 6.0.16, and only Redis 6.2 or later can hand over");
	info_master(&w, OLD, 5000, "");
	blocked(&w, &action_failover, OLD, "no connected replica");
	obs.u.watchers = 3;
	apply(&w, &obs);
	blocked(&w, &action_failover, OLD, "Sentinels watch this master");
	world_end(&w);
}

/* --- the master does not answer --------------------------------------------------------------- */

static void dead_master_is_replaced_by_the_best_replica(void **state)
{
	struct run r = begin(dead_world(), OLD);

	(void)state;
	assert_string_equal(r.a->sheet.command, "REPLICAOF NO ONE");
	/* The replica with the most data. */
	assert_has(r.a->sheet.target, "127.0.0.1:21002  (replica)");
	assert_true(has_line(r.a, "", "127.0.0.1:21003  REPLICAOF 127.0.0.1 21002"));
	no_command(&r); /* waits until the replicas are polled again */
	r.w.now += 100;
	info_orphan(&r.w, NEW, 5100);
	no_command(&r);
	info_orphan(&r.w, OTHER, 4900);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	no_command(&r);
	report_promotion(&r);
	command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	all_replicate(&r, false);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome, "127.0.0.1:21002 is master, 1 of 1 others replicate from it; not "
				 "known whether the last writes were lost");
	finish(&r);
}

#define SUB_MASTER 21004
#define UNLINKED   "master_link_status:down\r\nmaster_link_down_since_seconds:1\r\n"

/* 21002 replicates from 21004, which lags; 21003 has the most data. */
static struct world chained_world(void)
{
	struct world w = world_new();

	target(&w, OLD);
	link_up(&w, OLD);
	info_master(&w, OLD, 5100, LISTED(0, 21003, 5100) LISTED(1, 21004, 4900));
	for (int port = OTHER; port <= SUB_MASTER; port++) {
		link_up(&w, port);
		info_replica(&w, port, OLD, port == OTHER ? 5100 : 4900);
	}
	target(&w, NEW);
	link_up(&w, NEW);
	return w;
}

static void report_chain(struct world *w, int64_t offset, const char *link)
{
	infof(
	    w, id_at(w, SUB_MASTER),
	    INFO_HEAD
	    "# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n%s"
	    "slave_repl_offset:%lld\r\nslave_priority:100\r\nslave0:ip=127.0.0.1,port=21002,"
	    "state=online,offset=%lld,lag=0\r\nmaster_replid:%040d\r\nmaster_repl_offset:%lld\r\n",
	    "standalone", SUB_MASTER, link, (long long)offset, (long long)offset, 1,
	    (long long)offset);
	info_replica(w, NEW, SUB_MASTER, offset);
}

static void target_is(struct world *w, const char *expected)
{
	struct action *a = open_on(w, &action_failover, OLD);

	assert_has(a->sheet.target, expected);
	action_free(a);
}

/* A chained replica's link is up, but it has no more data than its upstream replica. */
static void chained_replica_is_not_preferred_for_its_working_link(void **state)
{
	struct world w = chained_world();

	(void)state;
	report_chain(&w, 4900, INFO_LINKED);
	w.now += 1000;
	link_lost(&w, OLD);
	w.now += 1000;
	info_orphan(&w, OTHER, 5100);
	report_chain(&w, 4900, UNLINKED);
	target_is(&w, "127.0.0.1:21003  (replica)");
	/* With equal offsets, the upstream replica is preferred. */
	info_orphan(&w, OTHER, 4000);
	target_is(&w, "127.0.0.1:21004  (replica)");
	world_end(&w);
}

static void switchover_chooses_a_direct_replica(void **state)
{
	struct world w = chained_world();
	struct action *a;

	(void)state;
	report_chain(&w, 5100, INFO_LINKED);
	a = open_on(&w, &action_failover, OLD);
	assert_has(a->sheet.target, "127.0.0.1:21003  (replica)");
	action_free(a);
	world_end(&w);
}

/*
 * After an interrupted switchover, all nodes replicate from the old master, including the old
 * master itself.
 */
static void self_replicating_master_is_promoted_again(void **state)
{
	struct world w = standalone_world();
	struct run r;
	struct readiness ready;
	struct verdict v;

	(void)state;
	w.now += 1000;
	info_replica_as(&w, id_at(&w, OLD), "standalone", OLD, HOST, OLD, 5100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n");
	w.now += 3000;
	health_node(w.m, node_at(&w, OLD), w.now, &v);
	assert_int_equal(v.health, HEALTH_CRITICAL);
	assert_has(v.text, "no master: all nodes are replicas");
	readiness_of(w.m, group_of(&w, OLD), w.now, &ready);
	assert_int_equal(ready.verdict, READY_YES);
	struct action *dialog = open_on(&w, &action_failover, NEW);
	struct sheet_summary summary;

	action_summarize(dialog, w.m, w.now, &summary);
	assert_has(summary.rows[SUMMARY_ADVICE].text, "all nodes are replicas");
	action_free(dialog);
	r = begin(w, NEW);
	assert_has(r.a->sheet.target, "127.0.0.1:21001  (replica)");
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	r.w.now += 100;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	no_command(&r);
	r.w.now += 100;
	info_master(&r.w, OLD, 5100, LISTED(0, 21002, 5100) LISTED(1, 21003, 5100));
	no_command(&r);
	action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome, "127.0.0.1:21001 is master; nothing was lost");
	assert_true(r.a->checked.has_loss && r.a->checked.loss.kind == PROOF_NO_LOSS);
	finish(&r);
}

/*
 * A switchover was interrupted before redoubt started, and two nodes replicate from each other. The
 * node with more replicas was the master.
 */
static void replication_loop_promotes_node_with_most_replicas(void **state)
{
	struct world w = world_new();
	struct action *a;

	(void)state;
	target(&w, NEW);
	link_up(&w, NEW);
	info_replica(&w, NEW, OLD, 5100);
	link_up(&w, OLD);
	info_replica(&w, OLD, NEW, 5100);
	target(&w, OTHER);
	link_up(&w, OTHER);
	info_replica(&w, OTHER, OLD, 5100);
	assert_int_equal(only_deployment(&w)->group_count, 1);
	a = open_on(&w, &action_failover, OTHER);
	assert_string_equal(a->sheet.command, "REPLICAOF NO ONE");
	assert_has(a->sheet.target, "127.0.0.1:21001  (replica)");
	action_free(a);
	world_end(&w);
}

static void dialog_shows_the_maximum_data_loss(void **state)
{
	struct world w = dead_world();
	struct action *a = open_on(&w, &action_failover, OTHER);

	(void)state;
	assert_has(a->sheet.target, "127.0.0.1:21003  (replica)");
	assert_true(has_line(a, "lost", "at most 100 B of writes"));
	action_free(a);
	world_end(&w);
}

static void failover_is_blocked_while_unreachable_master_is_alive(void **state)
{
	struct world w = dead_world();

	(void)state;
	info_replica(&w, OTHER, OLD, 5200);
	blocked(&w, &action_failover, NEW,
		"the master is alive: 1 replica is linked to it, only redoubt cannot");
	link_state(&w, id_at(&w, OLD), LINK_AUTH_ERROR, "WRONGPASS");
	info_orphan(&w, OTHER, 4900);
	blocked(&w, &action_failover, NEW,
		"the master is there, but does not answer redoubt: WRONGPASS");
	world_end(&w);
}

static void returning_master_aborts_the_failover(void **state)
{
	struct run r = begin(dead_world(), OLD);

	(void)state;
	r.w.now += 100;
	link_up(&r.w, OLD);
	info_master(&r.w, OLD, 5200, LISTED(0, 21002, 5000));
	info_orphan(&r.w, NEW, 5100);
	info_orphan(&r.w, OTHER, 4900);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the master answers again");
	finish(&r);
}

/* Runs the demote action while the new master is selected. */
static void demote_old_master(struct world *w)
{
	struct run r = {.a = open_on(w, &action_demote, NEW)};
	struct action *a = r.a;

	assert_string_equal(a->sheet.command, "REPLICAOF 127.0.0.1 21002");
	assert_has(a->sheet.target, "127.0.0.1:21001  (master)");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:21001");
	assert_true(has_line(a, "lost", "any writes that only this server has"));
	sent(a, w);
	r.w = *w;
	no_command(&r);
	action_sees_clients(a, id_at(w, OLD), NULL, r.w.now);
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	no_command(&r); /* CONFIG REWRITE is a separate action */
	*w = r.w;
	action_follow(a, w->m, w->now);
	assert_int_equal(a->stage, ACTION_ACCEPTED);
	w->now += 1000;
	info_replica(w, OLD, NEW, 5100);
	action_follow(a, w->m, w->now);
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	blocked(w, &action_demote, OLD, "it is not a second master");
}

/* 21002 was promoted. The dead master then restarts with the master role. */
static void returning_old_master_is_reported_and_can_be_demoted(void **state)
{
	struct world w = dead_world();
	struct stray_master stray;
	struct verdict v;

	(void)state;
	w.now += 1000;
	info_master(&w, NEW, 5100, "");
	assert_int_equal(master_port(&w, group_of(&w, NEW)), NEW);
	assert_int_equal(group_of(&w, OLD)->id, group_of(&w, NEW)->id);
	info_replica(&w, OTHER, NEW, 5100);
	info_master(&w, NEW, 5100, LISTED(0, 21003, 5100));
	w.now += 5000;
	link_up(&w, OLD);
	infof(&w, id_at(&w, OLD),
	      "redis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\nrole:master\r\n",
	      7);
	for (int i = 0; i < 70; i++) {
		tick(&w, 1000);
		info_master(&w, NEW, 5100, LISTED(0, 21003, 5100));
		infof(&w, id_at(&w, OLD),
		      "redis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\nrole:"
		      "master\r\n",
		      7);
	}
	assert_int_equal(only_deployment(&w)->group_count, 1);
	assert_true(stray_master_of(w.m, group_of(&w, NEW), &stray));
	assert_int_equal(stray.node_id, id_at(&w, OLD));
	health_node(w.m, node_at(&w, OLD), w.now, &v);
	assert_has(v.text, "second master");
	demote_old_master(&w);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(failover_command_switches_without_loss),
	    cmocka_unit_test(selected_replica_is_promoted),
	    cmocka_unit_test(failover_timeout_at_master_fails_the_switchover),
	    cmocka_unit_test(refused_failover_changes_nothing),
	    cmocka_unit_test(busy_master_is_paused_once_replica_has_caught_up),
	    cmocka_unit_test(lagging_replica_aborts_the_switchover),
	    cmocka_unit_test(old_master_is_demoted_while_writes_are_paused),
	    cmocka_unit_test(replica_readers_are_not_reported_as_staying),
	    cmocka_unit_test(confirmed_promotion_is_not_rolled_back_on_silence),
	    cmocka_unit_test(blocked_switchover_shows_its_reason),
	    cmocka_unit_test(dead_master_is_replaced_by_the_best_replica),
	    cmocka_unit_test(chained_replica_is_not_preferred_for_its_working_link),
	    cmocka_unit_test(switchover_chooses_a_direct_replica),
	    cmocka_unit_test(self_replicating_master_is_promoted_again),
	    cmocka_unit_test(replication_loop_promotes_node_with_most_replicas),
	    cmocka_unit_test(dialog_shows_the_maximum_data_loss),
	    cmocka_unit_test(failover_is_blocked_while_unreachable_master_is_alive),
	    cmocka_unit_test(returning_master_aborts_the_failover),
	    cmocka_unit_test(returning_old_master_is_reported_and_can_be_demoted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
