/* A cluster's replica that was in an election a moment ago: the command waits until it can win the next one. */
#include "config.h"

#include "tests/unit/helpers/actions.h"

#define CLIENT                                                                                     \
	"id=9 addr=127.0.0.1:7001 laddr=127.0.0.1:5102 fd=17 name= age=%d idle=0 flags=M db=0"

/* What the sheet asks next, and its answer. */
static void is_asked(const struct world *w, struct action *a, const char *command,
		     enum answer answer, const char *text)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	assert_true(action_ask(a, w->m, argv, w->now) > 0);
	assert_int_equal(strncmp(a->may.command, command, strlen(command)), 0);
	action_asked(a, answer, answer == ANSWER_OK ? ERROR_NONE : ERROR_OTHER, text, w->now,
		     &facts);
	action_brief_again(a, w->m, w->now);
}

/* None more about elections: the next one is whether clients may be listed at the master. */
static void no_question(const struct world *w, struct action *a)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];

	is_asked(w, a, "CLIENT LIST redoubt-", ANSWER_REFUSED,
		 "NOPERM this user has no permissions to run the 'client|list' command");
	assert_int_equal(action_ask(a, w->m, argv, w->now), 0);
}

/* The sheet for 7004, whose link to its master is so old. */
static struct action *open_linked_for(const struct world *w, int seconds)
{
	struct action *a = open_on(w, &action_failover, 7004);
	char client[200];

	snprintf(client, sizeof(client), CLIENT, seconds);
	is_asked(w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	is_asked(w, a, "CLIENT LIST TYPE master", ANSWER_OK, client);
	is_asked(w, a, "CONFIG GET cluster-node-timeout", ANSWER_OK, "cluster-node-timeout 5000");
	no_question(w, a);
	return a;
}

static void waits_for_the_next_election(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_linked_for(&w, 8);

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

static void who_is_stopped_while_it_waits_has_sent_nothing(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_linked_for(&w, 8);

	(void)state;
	action_sent(a, w.now);
	assert_false(action_stop(a, w.now + 1000));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_string_equal(a->outcome, "nothing was sent: stopped while it waited");
	action_free(a);
	world_end(&w);
}

static void another_master_ends_the_wait(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_linked_for(&w, 0);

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

static void an_old_link_waits_for_nothing(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_linked_for(&w, 3600);

	(void)state;
	assert_false(has_line(a, "waits", ""));
	action_sent(a, w.now);
	assert_false(action_is_held(a));
	action_free(a);
	world_end(&w);
}

/* It started a moment ago, and follows its master since. */
static void a_restarted_replica_was_in_no_election(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:9\r\n");
	struct action *a = open_linked_for(&w, 8);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	world_end(&w);
}

/* All nodes of the cluster run that version. */
static void runs_valkey(struct world *w, const char *version)
{
	char extra[80];

	snprintf(extra, sizeof(extra), "valkey_version:%s\r\n", version);
	for (int port = 7001; port <= 7003; port++)
		info_master_as(w, id_at(w, port), "cluster", port, 100, extra);
	snprintf(extra, sizeof(extra), INFO_LINKED "valkey_version:%s\r\n", version);
	info_replica_as(w, id_at(w, 7004), "cluster", 7004, HOST, 7001, 100, extra);
}

static void valkey_forgets_elections_from_8_1_on(void **state)
{
	struct world w = cluster_world();

	(void)state;
	runs_valkey(&w, "8.1.0");
	struct action *a = open_on(&w, &action_failover, 7004);
	is_asked(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	no_question(&w, a);
	assert_false(has_line(a, "waits", ""));
	action_free(a);
	world_end(&w);
}

/* The replica forgets, those who vote do not. */
static void valkey_8_0_waits_half_as_long(void **state)
{
	struct world w = cluster_world();

	(void)state;
	runs_valkey(&w, "8.0.1");
	struct action *a = open_linked_for(&w, 8);
	assert_true(has_line(a, "waits", "2.0 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

/* In the middle of an upgrade. */
static void most_of_those_who_vote_decide(void **state)
{
	struct world w = cluster_world();

	(void)state;
	runs_valkey(&w, "8.1.0");
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "valkey_version:8.0.1\r\n");
	struct action *a = open_on(&w, &action_failover, 7004);
	is_asked(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	no_question(&w, a);
	action_free(a);
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "");
	a = open_linked_for(&w, 8);
	assert_true(has_line(a, "waits", "2.0 s, then the command is sent"));
	action_free(a);
	world_end(&w);
}

/* Nothing tells of an election then: the command goes out at once, as everywhere else. */
static void a_denied_question_blocks_nothing(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7004);

	(void)state;
	is_asked(&w, a, "CLUSTER FAILOVER", ANSWER_REFUSED, "ERR syntax error");
	is_asked(&w, a, "CLIENT LIST", ANSWER_REFUSED,
		 "NOPERM this user has no permissions to run the 'client|list' command");
	no_question(&w, a);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(a, "permission", "yes"));
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(waits_for_the_next_election),
	    cmocka_unit_test(who_is_stopped_while_it_waits_has_sent_nothing),
	    cmocka_unit_test(another_master_ends_the_wait),
	    cmocka_unit_test(an_old_link_waits_for_nothing),
	    cmocka_unit_test(a_restarted_replica_was_in_no_election),
	    cmocka_unit_test(valkey_forgets_elections_from_8_1_on),
	    cmocka_unit_test(valkey_8_0_waits_half_as_long),
	    cmocka_unit_test(most_of_those_who_vote_decide),
	    cmocka_unit_test(a_denied_question_blocks_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
