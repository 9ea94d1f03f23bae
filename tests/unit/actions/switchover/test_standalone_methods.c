/* Tests how permissions and the server version select the method of a standalone switchover. */
#include "config.h"

#include "tests/unit/helpers/takeovers.h"

#define NOT_A_NUMBER "ERR value is not an integer or out of range"

/*
 * An ACL written for earlier redoubt versions lacks +client|kill, and must still allow a
 * switchover.
 */
static void denied_client_kill_and_failover_fall_back_to_replicaof(void **state)
{
	struct run r = {.w = standalone_world()};

	(void)state;
	r.a = open_on(&r.w, &action_failover, OLD);
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED, NOT_A_NUMBER);
	expect_permission_check(&r, "CLIENT KILL TYPE", ANSWER_REFUSED,
				"NOPERM no permissions 'client|kill'");
	assert_true(failover_fall_back(r.a, r.w.m, r.w.now));
	assert_string_equal(r.a->sheet.command, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000");
	assert_true(has_line(r.a, "short pause", "lacks +client|kill at 127.0.0.1:21001"));
	expect_permission_check(&r, "FAILOVER", ANSWER_REFUSED, "NOPERM no permissions 'failover'");
	assert_true(failover_fall_back(r.a, r.w.m, r.w.now));
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, NOT_A_NUMBER);
	assert_false(failover_fall_back(r.a, r.w.m, r.w.now));
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	command_is(&r, OLD, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	role_at(&r, OTHER, ROLE_REPLICA, OLD, 5100);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	finish(&r);
}

static struct action *opened_on_version(struct world *w, const char *version)
{
	infof(
	    w, id_at(w, OLD),
	    "# Server\r\nredis_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
	    "# Replication\r\nrole:master\r\n" LISTED(0, 21002, 5000) "master_repl_offset:5000\r\n",
	    version, OLD);
	return open_on(w, &action_failover, OLD);
}

/* Before 6.2.6, a pause lasts until the latest deadline of any earlier pause on that server. */
static void redis_before_6_2_6_uses_failover_instead_of_pause(void **state)
{
	static const struct {
		const char *version;
		bool sticks;
	} versions[] = {{"6.2.0", true},   {"6.2.5", true},  {"6.2.6", false},
			{"6.2.14", false}, {"7.0.3", false}, {"6.2.5-debian", true}};

	(void)state;
	for (size_t i = 0; i < sizeof(versions) / sizeof(versions[0]); i++) {
		struct world w = standalone_world();
		struct action *a = opened_on_version(&w, versions[i].version);

		assert_true(versions[i].sticks == (strncmp(a->sheet.command, "FAILOVER", 8) == 0));
		assert_true(versions[i].sticks ==
			    has_line(a, "short pause", "can go on with a pause for ever"));
		action_free(a);
		world_end(&w);
	}
}

/* A user who may send MULTI, but not EXEC, would have every later command queued. */
static void transaction_is_discarded_if_exec_is_denied(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	expect_demotion(&r, ANSWER_REFUSED,
			"NOPERM this user has no permissions to run the 'exec' command");
	command_is(&r, OLD, "DISCARD", ANSWER_OK, "OK");
	command_is(&r, OLD, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT KILL TYPE normal SKIPME yes", ANSWER_OK, "4");
	command_is(&r, OLD, "CLIENT KILL TYPE pubsub", ANSWER_OK, "0");
	role_at(&r, OTHER, ROLE_REPLICA, OLD, 5100);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	finish(&r);
}

/* Without MULTI each command is carried out by itself, and the answer to REPLICAOF counts. */
static void demotion_succeeds_if_multi_is_denied(void **state)
{
	static const char no_multi[] =
	    "NOPERM this user has no permissions to run the 'multi' command";
	struct run r = begin_with_pause();

	(void)state;
	command_is(&r, OLD, "MULTI", ANSWER_REFUSED, no_multi);
	command_is(&r, OLD, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT KILL TYPE normal SKIPME yes", ANSWER_OK, "4");
	command_is(&r, OLD, "CLIENT KILL TYPE pubsub", ANSWER_OK, "0");
	command_is(&r, OLD, "EXEC", ANSWER_REFUSED, no_multi);
	role_at(&r, OTHER, ROLE_REPLICA, OLD, 5100);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	finish(&r);
}

static void refused_demotion_aborts_the_switchover(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	expect_demotion(&r, ANSWER_REFUSED,
			"EXECABORT Transaction discarded because of previous errors.");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome,
		   "nothing was changed: the old master does not step down: EXECABORT");
	finish(&r);
}

static void rollback_waits_for_reply_to_repeated_promotion(void **state)
{
	struct run r = begin_with_pause();
	struct action_command c;
	size_t promotion;

	(void)state;
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	r.w.now += 7900;
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	assert_true(action_next(r.a, r.w.m, r.w.now, &c));
	promotion = r.a->command_count - 1;
	r.w.now += 200;
	assert_false(action_next(r.a, r.w.m, r.w.now, &c));
	action_replied(r.a, r.w.m, promotion, ANSWER_OK, "OK", r.w.now);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->new_master_id, id_at(&r.w, NEW));
	action_free(r.a);
	world_end(&r.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rollback_waits_for_reply_to_repeated_promotion),
	    cmocka_unit_test(denied_client_kill_and_failover_fall_back_to_replicaof),
	    cmocka_unit_test(redis_before_6_2_6_uses_failover_instead_of_pause),
	    cmocka_unit_test(transaction_is_discarded_if_exec_is_denied),
	    cmocka_unit_test(demotion_succeeds_if_multi_is_denied),
	    cmocka_unit_test(refused_demotion_aborts_the_switchover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
