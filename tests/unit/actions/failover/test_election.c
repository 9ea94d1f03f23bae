/* Tests that CLUSTER FAILOVER is delayed until a recently elected replica can win another
 * election. */
#include "config.h"

#include "tests/unit/helpers/actions.h"

#include "model/failover/failovers_store.h"

#define CLIENT                                                                                     \
	"id=9 addr=127.0.0.1:7001 laddr=127.0.0.1:5102 fd=17 name= age=%d idle=0 flags=M db=0"

/* Checks the dialog's next request, and feeds the given reply. */
static void expect_request(const struct world *w, struct action *a, const char *command,
			   enum answer answer, const char *text)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	assert_true(action_ask(a, w->m, argv, w->now) > 0);
	assert_int_equal(strncmp(a->may.command, command, strlen(command)), 0);
	action_asked(a, answer, text, w->now, &facts);
	action_brief_again(a, w->m, w->now);
}

/* Checks that the only remaining request is the permission test for CLIENT LIST. */
static void expect_no_election_request(const struct world *w, struct action *a)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];

	expect_request(w, a, "CLIENT LIST redoubt-", ANSWER_REFUSED,
		       "NOPERM this user has no permissions to run the 'client|list' command");
	assert_int_equal(action_ask(a, w->m, argv, w->now), 0);
}

static void set_counters_at(struct world *w, int port, struct cluster_info_facts facts)
{
	struct observation o = observe(w, ASK_CLUSTER_INFO, id_at(w, port));

	facts.state_ok = true;
	facts.size = 3;
	o.u.cluster_info = &facts;
	apply(w, &o);
}

static void set_counters(struct world *w, struct cluster_info_facts facts)
{
	set_counters_at(w, 7004, facts);
}

/* Replica 7004 has won an election since its start. */
static struct world elected_world(void)
{
	struct world w = cluster_world();

	set_counters(&w, (struct cluster_info_facts){.votes_requested = 5, .votes_received = 2});
	return w;
}

/* Opens the failover dialog for replica 7004, whose replication link is `seconds` old. The
 * master's oldest link is at_master_s old, or must not be requested if that is negative. */
static struct action *open_with_link_ages(const struct world *w, int seconds, int at_master_s)
{
	struct action *a = open_on(w, &action_failover, 7004);
	char client[200];

	snprintf(client, sizeof(client), CLIENT, seconds);
	expect_request(w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	expect_request(w, a, "CLIENT LIST TYPE master", ANSWER_OK, client);
	expect_request(w, a, "CONFIG GET cluster-node-timeout", ANSWER_OK,
		       "cluster-node-timeout 5000");
	snprintf(client, sizeof(client), CLIENT, at_master_s);
	if (at_master_s >= 0)
		expect_request(w, a, "CLIENT LIST TYPE replica", ANSWER_OK, client);
	expect_no_election_request(w, a);
	return a;
}

static struct action *open_with_link_age(const struct world *w, int seconds)
{
	return open_with_link_ages(w, seconds, -1);
}

static void failover_waits_for_election_cooldown(void **state)
{
	struct world w = elected_world();
	struct action *a = open_with_link_age(&w, 8);

	(void)state;
	assert_true(has_line(a, "waits", "12 s, then the command is sent"));
	action_sent(a, w.now);
	assert_true(action_is_held(a));
	w.now += 11900;
	assert_false(action_follow(a, w.m, w.now));
	assert_int_equal(a->due, 0);
	w.now += 100;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->due, 1);
	assert_int_equal(a->sent_ms, w.now);
	action_free(a);
	world_end(&w);
}

static void stopping_during_cooldown_sends_nothing(void **state)
{
	struct world w = elected_world();
	struct action *a = open_with_link_age(&w, 8);

	(void)state;
	action_sent(a, w.now);
	assert_false(action_stop(a, w.now + 1000));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_string_equal(a->outcome, "nothing was changed: stopped while it waited");
	action_free(a);
	world_end(&w);
}

static void epoch_change_cancels_delayed_failover(void **state)
{
	struct world w = elected_world();
	struct action *a = open_with_link_age(&w, 0);

	(void)state;
	action_sent(a, w.now);
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 8, " 0-5460"));
	w.now += 20000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_string_equal(a->outcome, "nothing was sent: the epoch has changed");
	assert_int_equal(a->due, 0);
	action_free(a);
	world_end(&w);
}

static void old_replication_link_causes_no_delay(void **state)
{
	struct world w = elected_world();
	struct action *a = open_with_link_age(&w, 3600);

	(void)state;
	assert_false(has_line(a, "waits", ""));
	action_sent(a, w.now);
	assert_false(action_is_held(a));
	action_free(a);
	world_end(&w);
}

static void expect_wait(struct world *w, int link_age_s, const char *text)
{
	struct action *a = open_with_link_age(w, link_age_s);

	assert_int_equal(has_line(a, "waits", text ? text : ""), text != NULL);
	action_free(a);
}

/* Restarted, or a master since the cluster's creation. A lost election starts the timer too. */
static void replica_that_never_requested_votes_has_no_cooldown(void **state)
{
	struct world w = cluster_world();

	(void)state;
	expect_wait(&w, 8, NULL);
	set_counters(&w, (struct cluster_info_facts){.votes_requested = 5});
	expect_wait(&w, 8, "12 s, then");
	set_counters(&w, (struct cluster_info_facts){.votes_received = 1});
	expect_wait(&w, 8, "12 s, then");
	world_end(&w);
}

/* The voters' cooldown is about the master, whichever replica they have voted for. */
static void master_that_was_replaced_keeps_the_cooldown_of_the_voters(void **state)
{
	struct world w = cluster_world();

	(void)state;
	set_counters_at(&w, 7001, (struct cluster_info_facts){.switchovers_received = 1});
	expect_wait(&w, 8, "2.0 s, then");
	expect_wait(&w, 10, NULL);
	/* Its own restart has cleared that counter. */
	set_counters_at(&w, 7001, (struct cluster_info_facts){.votes_received = 2});
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "uptime_in_seconds:60\r\n");
	expect_wait(&w, 8, NULL);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "uptime_in_seconds:9\r\n");
	expect_wait(&w, 8, "1.0 s, then");
	world_end(&w);
}

#define LIST_OF(flag_1, flag_2, flag_3, line_of_7004)                                              \
	LINE_MASTER(CID1, 7001, flag_1, "", 1, " 0-5460")                                          \
	LINE_MASTER(CID2, 7002, flag_2, "", 2, " 5461-10922")                                      \
	LINE_MASTER(CID3, 7003, flag_3, "", 3, " 10923-16383")                                     \
	line_of_7004 LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)
#define AS_MASTER  LINE_MASTER(CID4, 7004, "", "", 0, "")
#define AS_REPLICA LINE_SLAVE(CID4, 7004, "", "", CID1, 1)

/* A voter refuses its vote to a node that it lists as a master. */
static void new_replica_waits_until_most_voters_know_its_role(void **state)
{
	struct world w = cluster_world();

	(void)state;
	expect_wait(&w, 0, "4.0 s, then");
	cluster_nodes(&w, 7002, LIST_OF("", "myself,", "", AS_MASTER));
	expect_wait(&w, 0, "4.0 s, then");
	cluster_nodes(&w, 7002, LIST_OF("", "myself,", "", AS_REPLICA));
	expect_wait(&w, 0, NULL);
	/* These lists are older than a later link. */
	w.now += 1500;
	set_counters(&w, (struct cluster_info_facts){0});
	expect_wait(&w, 0, "4.0 s, then");
	world_end(&w);
}

/* A master does not pause for a node that it still lists as a master. */
static void new_replica_waits_until_its_master_knows_its_role(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001, LIST_OF("myself,", "", "", AS_MASTER));
	cluster_nodes(&w, 7002, LIST_OF("", "myself,", "", AS_REPLICA));
	cluster_nodes(&w, 7003, LIST_OF("", "", "myself,", AS_REPLICA));
	expect_wait(&w, 0, "4.0 s, then");
	cluster_nodes(&w, 7001, LIST_OF("myself,", "", "", AS_REPLICA));
	expect_wait(&w, 0, NULL);
	world_end(&w);
}

/* The old master 7005 has rejoined the shard. */
static void add_third_member(struct world *w)
{
	cluster_nodes(w, 7005, LINE_SLAVE(CID5, 7005, "myself,", "", CID1, 1));
	info_replica_as(w, id_at(w, 7005), "cluster", 7005, HOST, 7001, 100, INFO_LINKED);
}

/* Master 7001 has won an election, and its replica 7004 has heard of a failure. */
static struct world defeated_world(void)
{
	struct world w = cluster_world();

	set_counters_at(&w, 7001, (struct cluster_info_facts){.votes_received = 2});
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "uptime_in_seconds:9000\r\n");
	set_counters(&w, (struct cluster_info_facts){.fails_received = 1});
	return w;
}

/* The replica's own link has kept its age through a partial resync. */
static void expect_wait_after_defeat(struct world *w, int seconds, const char *text)
{
	struct action *a = open_with_link_ages(w, 3600, seconds);

	assert_int_equal(has_line(a, "waits", text ? text : ""), text != NULL);
	action_free(a);
}

/* Its timer was set when it learnt of the failure, although it requested no vote. */
static void replica_that_may_have_lost_to_a_rival_has_the_cooldown(void **state)
{
	struct world w = defeated_world();

	(void)state;
	expect_wait(&w, 3600, NULL);
	add_third_member(&w);
	expect_wait_after_defeat(&w, 12, "11 s, then");
	expect_wait_after_defeat(&w, 23, NULL);
	set_counters(&w, (struct cluster_info_facts){.fails_sent = 1, .votes_requested = 5});
	expect_wait_after_defeat(&w, 12, "11 s, then");
	set_counters(&w, (struct cluster_info_facts){0});
	expect_wait(&w, 3600, NULL);
	world_end(&w);
}

/* The failure that the replica has heard of was that of another node. */
static void a_switchover_defeats_no_replica(void **state)
{
	struct world w = defeated_world();

	(void)state;
	add_third_member(&w);
	set_counters_at(&w, 7005, (struct cluster_info_facts){.switchovers_received = 1});
	expect_wait_after_defeat(&w, 12, "11 s, then");
	set_counters_at(&w, 7001, (struct cluster_info_facts){.votes_received = 3});
	expect_wait(&w, 3600, NULL);
	/* The old master had won against the replica before. */
	set_counters_at(
	    &w, 7005, (struct cluster_info_facts){.switchovers_received = 1, .votes_received = 2});
	expect_wait_after_defeat(&w, 12, "11 s, then");
	set_counters_at(&w, 7005, (struct cluster_info_facts){0});
	expect_wait_after_defeat(&w, 12, "11 s, then");
	world_end(&w);
}

static void a_master_that_is_still_down_may_have_had_two_replicas(void **state)
{
	struct world w = defeated_world();

	(void)state;
	link_refused(&w, 7005);
	expect_wait_after_defeat(&w, 12, "10 s, then");
	world_end(&w);
}

static void replica_that_started_after_the_election_has_not_lost_it(void **state)
{
	struct world w = defeated_world();

	(void)state;
	add_third_member(&w);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:9\r\n");
	struct action *a = open_with_link_ages(&w, 8, 12);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	world_end(&w);
}

/* The replication link is new only because the replica has just started. */
static void restarted_replica_causes_no_delay(void **state)
{
	struct world w = elected_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:9\r\n");
	struct action *a = open_with_link_age(&w, 8);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	world_end(&w);
}

static void end_load(struct world *w)
{
	infof(w, id_at(w, 7004), INFO_HEAD "role:master\r\nloading:1\r\n", "cluster", 7004);
	w->now += 1000;
	info_replica_as(w, id_at(w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:5\r\n");
}

static void link_after_lost_connection_may_follow_an_election(void **state)
{
	struct world w = elected_world();

	(void)state;
	link_refused(&w, 7004);
	link_up(&w, 7004);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			"master_link_status:down\r\nmaster_sync_in_progress:1\r\nloading:1\r\n");
	w.now += 1000;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:60\r\n");
	struct action *a = open_with_link_age(&w, 0);
	assert_true(has_line(a, "waits", "20 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

static void restart_keeps_the_cooldown_of_the_voters(void **state)
{
	struct world w = elected_world();
	struct failover_record *f = failover_open(w.m, group_get(w.m, node_at(&w, 7001)->group_id),
						  id_at(&w, 7001), CAUSE_MANUAL);

	(void)state;
	f->new_master_id = id_at(&w, 7004);
	f->step_ms[STEP_ROLE_MASTER] = w.now - 6000;
	f->over = true;
	end_load(&w);
	struct action *a = open_with_link_age(&w, 0);
	assert_true(has_line(a, "waits", "3.0 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

static void load_before_first_link_causes_no_delay(void **state)
{
	struct world w = elected_world();

	(void)state;
	end_load(&w);
	struct action *a = open_with_link_age(&w, 0);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	/* A later link can follow an election. */
	w.now += 2500;
	a = open_with_link_age(&w, 0);
	assert_true(has_line(a, "waits", "then the command is sent"));
	action_free(a);
	world_end(&w);
}

/* Makes all masters and replica 7004 report this Valkey version. */
static void runs_valkey(struct world *w, const char *version)
{
	char extra[80];

	snprintf(extra, sizeof(extra), "valkey_version:%s\r\n", version);
	for (int port = 7001; port <= 7003; port++)
		info_master_as(w, id_at(w, port), "cluster", port, 100, extra);
	snprintf(extra, sizeof(extra), INFO_LINKED "valkey_version:%s\r\n", version);
	info_replica_as(w, id_at(w, 7004), "cluster", 7004, HOST, 7001, 100, extra);
}

static void valkey_8_1_has_no_election_cooldown(void **state)
{
	struct world w = elected_world();

	(void)state;
	runs_valkey(&w, "8.1.0");
	struct action *a = open_on(&w, &action_failover, 7004);
	expect_request(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	expect_no_election_request(&w, a);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	world_end(&w);
}

/* In Valkey 8.0 only the voters have a cooldown, not the replica. */
static void valkey_8_0_has_half_the_cooldown(void **state)
{
	struct world w = elected_world();

	(void)state;
	runs_valkey(&w, "8.0.1");
	struct action *a = open_with_link_age(&w, 8);
	assert_true(has_line(a, "waits", "2.0 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

static void valkey_8_0_forgets_a_lost_election(void **state)
{
	struct world w = defeated_world();

	(void)state;
	runs_valkey(&w, "8.0.1");
	add_third_member(&w);
	expect_wait(&w, 3600, NULL);
	world_end(&w);
}

/* CONFIG RESETSTAT clears its counters, and the voters of 8.0 have a cooldown. */
static void valkey_9_needs_a_counted_meet(void **state)
{
	struct world w = cluster_world();

	(void)state;
	runs_valkey(&w, "8.0.1");
	expect_wait(&w, 8, NULL);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "valkey_version:9.0.0\r\n");
	expect_wait(&w, 8, "2.0 s, then");
	set_counters(&w, (struct cluster_info_facts){.meets_sent = 1});
	expect_wait(&w, 8, NULL);
	world_end(&w);
}

/* The masters run different versions, as during a rolling upgrade. */
static void cooldown_depends_on_version_of_most_voters(void **state)
{
	struct world w = elected_world();

	(void)state;
	runs_valkey(&w, "8.1.0");
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "valkey_version:8.0.1\r\n");
	struct action *a = open_on(&w, &action_failover, 7004);
	expect_request(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	expect_no_election_request(&w, a);
	action_free(a);
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "");
	a = open_with_link_age(&w, 8);
	assert_true(has_line(a, "waits", "2.0 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

/* Without CLIENT LIST a recent election cannot be detected, so the command is not delayed. */
static void denied_client_list_does_not_block_failover(void **state)
{
	struct world w = elected_world();
	struct action *a = open_on(&w, &action_failover, 7004);

	(void)state;
	expect_request(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	expect_request(&w, a, "CLIENT LIST", ANSWER_REFUSED,
		       "NOPERM this user has no permissions to run the 'client|list' command");
	expect_no_election_request(&w, a);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "permission", "yes"));
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(failover_waits_for_election_cooldown),
	    cmocka_unit_test(stopping_during_cooldown_sends_nothing),
	    cmocka_unit_test(epoch_change_cancels_delayed_failover),
	    cmocka_unit_test(old_replication_link_causes_no_delay),
	    cmocka_unit_test(replica_that_never_requested_votes_has_no_cooldown),
	    cmocka_unit_test(master_that_was_replaced_keeps_the_cooldown_of_the_voters),
	    cmocka_unit_test(new_replica_waits_until_most_voters_know_its_role),
	    cmocka_unit_test(new_replica_waits_until_its_master_knows_its_role),
	    cmocka_unit_test(replica_that_may_have_lost_to_a_rival_has_the_cooldown),
	    cmocka_unit_test(a_switchover_defeats_no_replica),
	    cmocka_unit_test(a_master_that_is_still_down_may_have_had_two_replicas),
	    cmocka_unit_test(replica_that_started_after_the_election_has_not_lost_it),
	    cmocka_unit_test(valkey_8_0_forgets_a_lost_election),
	    cmocka_unit_test(valkey_9_needs_a_counted_meet),
	    cmocka_unit_test(restarted_replica_causes_no_delay),
	    cmocka_unit_test(link_after_lost_connection_may_follow_an_election),
	    cmocka_unit_test(restart_keeps_the_cooldown_of_the_voters),
	    cmocka_unit_test(load_before_first_link_causes_no_delay),
	    cmocka_unit_test(valkey_8_1_has_no_election_cooldown),
	    cmocka_unit_test(valkey_8_0_has_half_the_cooldown),
	    cmocka_unit_test(cooldown_depends_on_version_of_most_voters),
	    cmocka_unit_test(denied_client_list_does_not_block_failover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
