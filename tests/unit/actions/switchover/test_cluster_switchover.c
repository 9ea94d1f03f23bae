/*
 * Tests the graceful switchover of a cluster shard: the commands around CLUSTER FAILOVER, and that
 * writes always resume.
 */
#include "config.h"

#include "actions/switchover/cluster_switchover.h"
#include "tests/unit/helpers/takeovers.h"

#define MASTER  7001
#define REPLICA 7004
#define REFUSED "ERR syntax error"

static const char no_pause[] =
    "NOPERM this user has no permissions to run the 'client|pause' command";

/*
 * The clients of the master: one in BLPOP, one in WAIT, one that listens to a shard's channel, and
 * one that does nothing.
 */
static const struct client_entry clients[] = {
    {.id = 11, .wait = CLIENT_BLOCKED_BY_COMMAND, .command = "blpop", .writes = true},
    {.id = 12, .wait = CLIENT_BLOCKED_BY_COMMAND, .command = "wait"},
    {.id = 13, .shard_channels = 2, .command = "ssubscribe"},
    {.id = 14, .command = "get"},
};

static size_t expect_command(struct run *r, int port, const char *expected)
{
	struct action_command c;
	char text[256];

	if (!action_next(r->a, r->w.m, r->w.now, &c))
		fail_msg("nothing was sent, but should be: %s; %s", expected, r->a->outcome);
	assert_string_equal(action_words(c.argc, c.argv, text, sizeof(text)), expected);
	assert_int_equal(node_at(&r->w, port)->id, c.node_id);
	assert_int_equal(c.lists_clients, strcmp(expected, "CLIENT LIST") == 0);
	return r->a->command_count - 1;
}

static void reply_to(struct run *r, size_t index, enum answer answer, const char *text)
{
	r->w.now += 5;
	if (answer == ANSWER_REFUSED)
		action_refused(r->a, r->w.m, index, text, r->w.now);
	else
		action_replied(r->a, r->w.m, index, answer, text, r->w.now);
}

static void reply_client_list(struct run *r, size_t index)
{
	struct client_entry copy[4];
	const struct client_list_reply reply = {.clients = copy, .count = 4};

	memcpy(copy, clients, sizeof(copy));
	action_listed(r->a, index, &reply);
}

/*
 * Opens the dialog, and replies to its permission checks. `pause` is the reply to the CLIENT PAUSE
 * check.
 */
static struct run opened(struct world w, const char *pause)
{
	struct run r = {.w = w};

	r.a = open_on(&r.w, &action_failover, REPLICA);
	expect_permission_check(&r, "CLUSTER FAILOVER", ANSWER_REFUSED, REFUSED);
	expect_permission_check(&r, "CLIENT LIST TYPE master", ANSWER_OK, "id=9 age=90000 idle=0");
	expect_permission_check(&r, "CONFIG GET", ANSWER_OK, "cluster-node-timeout 5000");
	expect_permission_check(&r, "CLIENT LIST", ANSWER_REFUSED, REFUSED);
	expect_permission_check(&r, "CLIENT KILL", ANSWER_REFUSED, "ERR No such client");
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, pause);
	action_brief_again(r.a, r.w.m, r.w.now);
	return r;
}

static struct run begun(void)
{
	struct run r = opened(cluster_world(), "ERR timeout is not an integer or out of range");

	assert_true(has_line(r.a, "before it", "127.0.0.1:7001  CLIENT LIST, CLIENT PAUSE"));
	sent(r.a, &r.w);
	return r;
}

/* Runs a switchover until CLUSTER FAILOVER is due. */
static struct run paused(void)
{
	struct run r = begun();
	size_t list = expect_command(&r, MASTER, "CLIENT LIST");
	size_t pause = expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	no_command(&r);
	reply_client_list(&r, list);
	reply_to(&r, pause, ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT KILL ID 11", ANSWER_OK, "1");
	reply_client_list(&r, expect_command(&r, MASTER, "CLIENT LIST"));
	command_is(&r, MASTER, "CLIENT KILL ID 12", ANSWER_OK, "1");
	return r;
}

static void switchover_disconnects_blocked_clients_and_subscribers(void **state)
{
	struct run r = paused();
	size_t kill;

	(void)state;
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_ACCEPTED);
	no_command(&r);
	r.w.now += 50;
	info_master_as(&r.w, id_at(&r.w, REPLICA), "cluster", REPLICA, 200, "");
	cluster_nodes(&r.w, REPLICA,
		      LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
			  LINE_SLAVE(CID1, 7001, "", "", CID4, 7));
	/* The old master has not stepped down yet, so ending the pause would lose writes. */
	role_at(&r, MASTER, ROLE_MASTER, 0, 200);
	no_command(&r);
	r.w.now += 1;
	info_replica_as(&r.w, id_at(&r.w, MASTER), "cluster", MASTER, HOST, REPLICA, 200,
			INFO_LINKED);
	for (int port = 7001; port <= 7006; port++)
		cluster_info(&r.w, port, true, 7);
	/* All nodes agree, but writes are still held at the old master. */
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	kill = expect_command(&r, MASTER, "CLIENT KILL ID 13");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	reply_to(&r, kill, ANSWER_OK, "1");
	no_command(&r);
	assert_true(action_follow(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_true(has_line(r.a, "clients", "2 blocked ones disconnected"));
	finish(&r);
}

/* The old master dies right after the promotion. */
static void dead_master_gets_no_unpause(void **state)
{
	struct run r = paused();

	(void)state;
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	r.w.now += 5;
	link_lost(&r.w, MASTER);
	role_at(&r, REPLICA, ROLE_MASTER, 0, 200);
	no_command(&r);
	assert_true(cluster_switchover_is_done(r.a));
	finish(&r);
}

static void refused_failover_unpauses_before_ending(void **state)
{
	struct run r = paused();

	(void)state;
	reply_to(&r, expect_command(&r, REPLICA, "CLUSTER FAILOVER"), ANSWER_REFUSED,
		 "ERR Master is down or failed");
	assert_false(action_is_over(r.a));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_REFUSED);
	assert_string_equal(r.a->outcome, "refused: ERR Master is down or failed");
	finish(&r);
}

/* A hung master may still read CLIENT PAUSE when it resumes. */
static void unanswered_unpause_is_reported(void **state)
{
	struct run r = begun();
	size_t list = expect_command(&r, MASTER, "CLIENT LIST");
	size_t pause = expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	reply_client_list(&r, list);
	reply_to(&r, pause, ANSWER_TIMEOUT, "");
	action_stop(r.a, r.w.now);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	r.w.now += 15100;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	assert_has(r.a->outcome, "when the master answers again, writes may wait there for 1 s");
	finish(&r);
}

/*
 * In Redis 6.2, CLIENT PAUSE and CLUSTER FAILOVER share one pause, which must last while the
 * replica can still be promoted.
 */
static void failed_failover_unpauses_only_after_its_timeout(void **state)
{
	struct run r = paused();

	(void)state;
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	r.w.now += 5900;
	no_command(&r);
	r.w.now += 200;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_ACCEPTED);
	finish(&r);
}

/* A hung replica may still start the failover, and CLIENT UNPAUSE could then lose writes. */
static void unanswered_failover_sends_no_unpause(void **state)
{
	struct run r = paused();

	(void)state;
	reply_to(&r, expect_command(&r, REPLICA, "CLUSTER FAILOVER"), ANSWER_TIMEOUT, "");
	r.w.now += 14000;
	no_command(&r);
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	r.w.now += 1000;
	no_command(&r);
	assert_true(action_follow(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	finish(&r);
}

static void refused_pause_disconnects_no_client(void **state)
{
	struct run r = begun();
	size_t list = expect_command(&r, MASTER, "CLIENT LIST");
	size_t pause = expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	reply_client_list(&r, list);
	reply_to(&r, pause, ANSWER_REFUSED, no_pause);
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	assert_int_equal(r.a->refused, ERROR_NONE);
	finish(&r);
}

static void silent_master_does_not_delay_the_failover(void **state)
{
	struct run r = begun();
	size_t list = expect_command(&r, MASTER, "CLIENT LIST");
	size_t pause = expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	reply_to(&r, list, ANSWER_TIMEOUT, "");
	reply_to(&r, pause, ANSWER_TIMEOUT, "");
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	finish(&r);
}

/* redoubt stalls for a second, so the disconnected clients are blocked again. */
static void expired_pause_restarts_the_switchover(void **state)
{
	struct run r = paused();

	(void)state;
	r.w.now += 1000;
	expect_command(&r, MASTER, "CLIENT LIST");
	expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");
	finish(&r);
}

/* The pause began when the master read it, however late redoubt has read the answer. */
static void pause_expiry_counts_from_the_send_time(void **state)
{
	struct run r = begun();
	size_t list = expect_command(&r, MASTER, "CLIENT LIST");
	size_t pause = expect_command(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	r.w.now += 1000;
	reply_to(&r, list, ANSWER_REFUSED, "ERR no list");
	reply_to(&r, pause, ANSWER_OK, "OK");
	expect_command(&r, MASTER, "CLIENT LIST");
	finish(&r);
}

static void concurrent_failover_aborts_the_switchover(void **state)
{
	struct run r = paused();

	(void)state;
	role_at(&r, MASTER, ROLE_REPLICA, REPLICA, 200);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(r.a->outcome, "not sent: another failover happened meanwhile");
	finish(&r);
}

static void stop_aborts_only_before_cluster_failover(void **state)
{
	struct run r = paused();

	(void)state;
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(r.a->outcome,
			    "nothing was changed: stopped before the replica got the command");
	finish(&r);
	r = paused();
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	assert_true(action_stop(r.a, r.w.now));
	assert_false(action_is_over(r.a));
	finish(&r);
}

/* --- CLUSTER FAILOVER alone ------------------------------------------------------------------- */

static void expect_plain_failover(struct run *r)
{
	assert_int_equal(r->a->sheet.state, SHEET_CONFIRM);
	sent(r->a, &r->w);
	assert_int_equal(r->a->due, 1);
	assert_false(r->a->by_commands);
	finish(r);
}

static void missing_permission_falls_back_to_plain_failover(void **state)
{
	struct run r = opened(cluster_world(), no_pause);

	(void)state;
	assert_true(has_line(r.a, "clients", "gets the error UNBLOCKED"));
	assert_true(has_line(r.a, "",
			     "the user lacks +client|pause at 127.0.0.1:7001; to avoid it, allow"));
	assert_true(has_line(r.a, "", CLUSTER_SWITCHOVER_PERMISSIONS));
	expect_plain_failover(&r);
}

static struct run opened_at(const char *info)
{
	struct run r = {.w = cluster_world()};

	info_master_as(&r.w, id_at(&r.w, MASTER), "cluster", MASTER, 100, info);
	r.a = open_on(&r.w, &action_failover, REPLICA);
	expect_permission_check(&r, "CLUSTER FAILOVER", ANSWER_REFUSED, REFUSED);
	expect_permission_check(&r, "CLIENT LIST TYPE master", ANSWER_OK, "id=9 age=90000 idle=0");
	expect_permission_check(&r, "CONFIG GET", ANSWER_OK, "cluster-node-timeout 5000");
	action_brief_again(r.a, r.w.m, r.w.now);
	return r;
}

static void redis_before_6_2_6_is_not_paused(void **state)
{
	struct run r = opened_at("redis_version:6.2.5\r\n");

	(void)state;
	assert_true(has_line(r.a, "", "Redis before 6.2.6"));
	expect_plain_failover(&r);
}

static void too_many_clients_fall_back_to_plain_failover(void **state)
{
	struct run r = opened_at("connected_clients:10001\r\n");

	(void)state;
	assert_true(has_line(r.a, "", "too many clients"));
	expect_plain_failover(&r);
}

/* Valkey 9 redirects blocked clients to the new master by itself. */
static void valkey_9_is_not_paused(void **state)
{
	struct run r = opened_at("valkey_version:9.0.3\r\n");

	(void)state;
	expect_permission_check(&r, "CLIENT LIST", ANSWER_REFUSED, REFUSED);
	expect_permission_check(&r, "CLIENT KILL", ANSWER_REFUSED, "ERR No such client");
	action_brief_again(r.a, r.w.m, r.w.now);
	sent(r.a, &r.w);
	reply_client_list(&r, expect_command(&r, MASTER, "CLIENT LIST"));
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	r.w.now += 5;
	role_at(&r, MASTER, ROLE_REPLICA, REPLICA, 200);
	command_is(&r, MASTER, "CLIENT KILL ID 13", ANSWER_OK, "1");
	no_command(&r);
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(switchover_disconnects_blocked_clients_and_subscribers),
	    cmocka_unit_test(dead_master_gets_no_unpause),
	    cmocka_unit_test(refused_failover_unpauses_before_ending),
	    cmocka_unit_test(failed_failover_unpauses_only_after_its_timeout),
	    cmocka_unit_test(unanswered_failover_sends_no_unpause),
	    cmocka_unit_test(unanswered_unpause_is_reported),
	    cmocka_unit_test(refused_pause_disconnects_no_client),
	    cmocka_unit_test(silent_master_does_not_delay_the_failover),
	    cmocka_unit_test(expired_pause_restarts_the_switchover),
	    cmocka_unit_test(pause_expiry_counts_from_the_send_time),
	    cmocka_unit_test(concurrent_failover_aborts_the_switchover),
	    cmocka_unit_test(stop_aborts_only_before_cluster_failover),
	    cmocka_unit_test(missing_permission_falls_back_to_plain_failover),
	    cmocka_unit_test(redis_before_6_2_6_is_not_paused),
	    cmocka_unit_test(too_many_clients_fall_back_to_plain_failover),
	    cmocka_unit_test(valkey_9_is_not_paused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
