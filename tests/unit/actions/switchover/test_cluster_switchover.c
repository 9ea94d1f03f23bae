/* Tests the safe failover of a cluster's shard: which commands go before and after CLUSTER FAILOVER, and that writes go on
 * whatever happens. */
#include "config.h"

#include "actions/switchover/cluster_switchover.h"
#include "tests/unit/helpers/takeovers.h"

#define MASTER  7001
#define REPLICA 7004
#define REFUSED "ERR syntax error"

static const char no_pause[] =
    "NOPERM this user has no permissions to run the 'client|pause' command";

/* The clients of the master: one in BLPOP, one in WAIT, one that listens to a shard's channel, and one that does
 * nothing. */
static const struct client_entry clients[] = {
    {.id = 11, .wait = CLIENT_BLOCKED_BY_COMMAND, .command = "blpop", .writes = true},
    {.id = 12, .wait = CLIENT_BLOCKED_BY_COMMAND, .command = "wait"},
    {.id = 13, .shard_channels = 2, .command = "ssubscribe"},
    {.id = 14, .command = "get"},
};

static size_t next_is(struct run *r, int port, const char *words)
{
	struct action_command c;
	char text[256];

	if (!action_next(r->a, r->w.m, r->w.now, &c))
		fail_msg("nothing was sent, but should be: %s; %s", words, r->a->outcome);
	assert_string_equal(action_words(c.argc, c.argv, text, sizeof(text)), words);
	assert_int_equal(node_at(&r->w, port)->id, c.node_id);
	assert_int_equal(c.lists_clients, strcmp(words, "CLIENT LIST") == 0);
	return r->a->command_count - 1;
}

static void answered(struct run *r, size_t index, enum answer answer, const char *text)
{
	r->w.now += 5;
	if (answer == ANSWER_REFUSED)
		action_refused(r->a, r->w.m, index, error_classify(text, strlen(text)), text,
			       r->w.now);
	else
		action_replied(r->a, r->w.m, index, answer, text, r->w.now);
}

static void censused(struct run *r, size_t index)
{
	struct client_entry copy[4];
	const struct client_list_reply census = {.clients = copy, .count = 4};

	memcpy(copy, clients, sizeof(copy));
	action_listed(r->a, index, &census);
}

/* Opens the sheet, and answers its questions about permissions. pause: the answer to the last one, about CLIENT PAUSE. */
static struct run opened(struct world w, const char *pause)
{
	struct run r = {.w = w};

	r.a = open_on(&r.w, &action_failover, REPLICA);
	asked(&r, "CLUSTER FAILOVER", ANSWER_REFUSED, REFUSED);
	asked(&r, "CLIENT LIST TYPE master", ANSWER_OK, "id=9 age=90000 idle=0");
	asked(&r, "CONFIG GET", ANSWER_OK, "cluster-node-timeout 5000");
	asked(&r, "CLIENT LIST", ANSWER_REFUSED, REFUSED);
	asked(&r, "CLIENT KILL", ANSWER_REFUSED, "ERR No such client");
	asked(&r, "CLIENT PAUSE", ANSWER_REFUSED, pause);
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

/* Runs a move up to the point where CLUSTER FAILOVER is due. */
static struct run paused(void)
{
	struct run r = begun();
	size_t list = next_is(&r, MASTER, "CLIENT LIST");
	size_t pause = next_is(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	no_command(&r);
	censused(&r, list);
	answered(&r, pause, ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT KILL ID 11", ANSWER_OK, "1");
	censused(&r, next_is(&r, MASTER, "CLIENT LIST"));
	command_is(&r, MASTER, "CLIENT KILL ID 12", ANSWER_OK, "1");
	return r;
}

static void moves_clients_along(void **state)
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
	/* The old master has not heard of the new one yet, and would take writes that are lost. */
	role_at(&r, MASTER, ROLE_MASTER, 0, 200);
	no_command(&r);
	r.w.now += 1;
	info_replica_as(&r.w, id_at(&r.w, MASTER), "cluster", MASTER, HOST, REPLICA, 200,
			INFO_LINKED);
	for (int port = 7001; port <= 7006; port++)
		cluster_info(&r.w, port, true, 7);
	/* All nodes agree, but writes are still held at the old master. */
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	kill = next_is(&r, MASTER, "CLIENT KILL ID 13");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	answered(&r, kill, ANSWER_OK, "1");
	no_command(&r);
	assert_true(action_follow(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_true(has_line(r.a, "clients", "2 blocked ones disconnected"));
	finish(&r);
}

/* The old master died right after it had handed over. */
static void a_dead_master_has_no_pause_to_end(void **state)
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

static void a_refusal_ends_the_pause_first(void **state)
{
	struct run r = paused();

	(void)state;
	answered(&r, next_is(&r, REPLICA, "CLUSTER FAILOVER"), ANSWER_REFUSED,
		 "ERR Master is down or failed");
	assert_false(action_is_over(r.a));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_REFUSED);
	assert_string_equal(r.a->outcome, "refused: ERR Master is down or failed");
	finish(&r);
}

/* Redis 6.2 has one pause for CLIENT PAUSE and CLUSTER FAILOVER: it may not end while the replica can still take over. */
static void an_attempt_that_fails_ends_the_pause_last(void **state)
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

/* The replica may still begin when it wakes up, and then the master needs its pause. */
static void a_silent_replica_leaves_the_pause_to_the_master(void **state)
{
	struct run r = paused();

	(void)state;
	answered(&r, next_is(&r, REPLICA, "CLUSTER FAILOVER"), ANSWER_TIMEOUT, "");
	r.w.now += 14000;
	no_command(&r);
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	r.w.now += 1000;
	no_command(&r);
	assert_true(action_follow(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	finish(&r);
}

static void a_refused_pause_closes_nobody(void **state)
{
	struct run r = begun();
	size_t list = next_is(&r, MASTER, "CLIENT LIST");
	size_t pause = next_is(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	censused(&r, list);
	answered(&r, pause, ANSWER_REFUSED, no_pause);
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	assert_int_equal(r.a->refused, ERROR_NONE);
	finish(&r);
}

static void a_silent_master_is_no_reason_to_wait(void **state)
{
	struct run r = begun();
	size_t list = next_is(&r, MASTER, "CLIENT LIST");
	size_t pause = next_is(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	answered(&r, list, ANSWER_TIMEOUT, "");
	answered(&r, pause, ANSWER_TIMEOUT, "");
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	finish(&r);
}

/* redoubt stood still for a second: clients that were disconnected are blocked again. */
static void a_pause_that_ran_out_begins_anew(void **state)
{
	struct run r = paused();

	(void)state;
	r.w.now += 1000;
	next_is(&r, MASTER, "CLIENT LIST");
	next_is(&r, MASTER, "CLIENT PAUSE 1000 WRITE");
	finish(&r);
}

/* The pause began when the master read it, however late redoubt has read the answer. */
static void a_pause_counts_from_when_it_was_sent(void **state)
{
	struct run r = begun();
	size_t list = next_is(&r, MASTER, "CLIENT LIST");
	size_t pause = next_is(&r, MASTER, "CLIENT PAUSE 1000 WRITE");

	(void)state;
	r.w.now += 1000;
	answered(&r, list, ANSWER_REFUSED, "ERR no list");
	answered(&r, pause, ANSWER_OK, "OK");
	next_is(&r, MASTER, "CLIENT LIST");
	finish(&r);
}

static void somebody_else_was_faster(void **state)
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

static void whoever_leaves_early_changes_nothing(void **state)
{
	struct run r = paused();

	(void)state;
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(r.a->outcome, "not sent: stopped before the replica got the command");
	finish(&r);
	r = paused();
	command_is(&r, REPLICA, "CLUSTER FAILOVER", ANSWER_OK, "OK");
	assert_true(action_stop(r.a, r.w.now));
	assert_false(action_is_over(r.a));
	finish(&r);
}

/* --- CLUSTER FAILOVER alone ------------------------------------------------------------------- */

static void goes_alone(struct run *r)
{
	assert_int_equal(r->a->sheet.state, SHEET_CONFIRM);
	sent(r->a, &r->w);
	assert_int_equal(r->a->due, 1);
	assert_false(r->a->by_commands);
	finish(r);
}

static void a_missing_permission_is_no_obstacle(void **state)
{
	struct run r = opened(cluster_world(), no_pause);

	(void)state;
	assert_true(has_line(r.a, "clients", "gets the error UNBLOCKED"));
	assert_true(has_line(r.a, "",
			     "the user lacks +client|pause at 127.0.0.1:7001; to avoid it, allow"));
	assert_true(has_line(r.a, "", CLUSTER_SWITCHOVER_PERMISSIONS));
	goes_alone(&r);
}

static struct run opened_at(const char *info)
{
	struct run r = {.w = cluster_world()};

	info_master_as(&r.w, id_at(&r.w, MASTER), "cluster", MASTER, 100, info);
	r.a = open_on(&r.w, &action_failover, REPLICA);
	asked(&r, "CLUSTER FAILOVER", ANSWER_REFUSED, REFUSED);
	asked(&r, "CLIENT LIST TYPE master", ANSWER_OK, "id=9 age=90000 idle=0");
	asked(&r, "CONFIG GET", ANSWER_OK, "cluster-node-timeout 5000");
	action_brief_again(r.a, r.w.m, r.w.now);
	return r;
}

static void a_pause_that_may_not_end_is_not_begun(void **state)
{
	struct run r = opened_at("redis_version:6.2.5\r\n");

	(void)state;
	assert_true(has_line(r.a, "", "Redis before 6.2.6"));
	goes_alone(&r);
}

static void a_list_of_very_many_clients_costs_too_much(void **state)
{
	struct run r = opened_at("connected_clients:10001\r\n");

	(void)state;
	assert_true(has_line(r.a, "", "too many clients"));
	goes_alone(&r);
}

/* Valkey 9 redirects blocked clients to the new master by itself. */
static void valkey_9_is_not_paused(void **state)
{
	struct run r = opened_at("valkey_version:9.0.3\r\n");

	(void)state;
	asked(&r, "CLIENT LIST", ANSWER_REFUSED, REFUSED);
	asked(&r, "CLIENT KILL", ANSWER_REFUSED, "ERR No such client");
	action_brief_again(r.a, r.w.m, r.w.now);
	sent(r.a, &r.w);
	censused(&r, next_is(&r, MASTER, "CLIENT LIST"));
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
	    cmocka_unit_test(moves_clients_along),
	    cmocka_unit_test(a_dead_master_has_no_pause_to_end),
	    cmocka_unit_test(a_refusal_ends_the_pause_first),
	    cmocka_unit_test(an_attempt_that_fails_ends_the_pause_last),
	    cmocka_unit_test(a_silent_replica_leaves_the_pause_to_the_master),
	    cmocka_unit_test(a_refused_pause_closes_nobody),
	    cmocka_unit_test(a_silent_master_is_no_reason_to_wait),
	    cmocka_unit_test(a_pause_that_ran_out_begins_anew),
	    cmocka_unit_test(a_pause_counts_from_when_it_was_sent),
	    cmocka_unit_test(somebody_else_was_faster),
	    cmocka_unit_test(whoever_leaves_early_changes_nothing),
	    cmocka_unit_test(a_missing_permission_is_no_obstacle),
	    cmocka_unit_test(a_pause_that_may_not_end_is_not_begun),
	    cmocka_unit_test(a_list_of_very_many_clients_costs_too_much),
	    cmocka_unit_test(valkey_9_is_not_paused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
