/* A switchover in which somebody falls silent: writes wait as long as a promotion may still come, and not longer; and what
 * is not proved is not said. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

#define SHORT "SENTINEL SET mymaster failover-timeout 2000"
#define BACK  "SENTINEL SET mymaster failover-timeout 10000"

/* The Sentinel would promote it whenever it answers again, and writes of until then would be lost. */
static struct run with_a_silent_replica(enum answer answer)
{
	struct run r = begin();

	write_journal(&r);
	frozen(&r);
	waits(&r, 5000);
	r.w.now += 100;
	command_is(&r, SENTINEL, SHORT, answer, answer == ANSWER_REFUSED ? "NOPERM" : "OK");
	return r;
}

static void goes_back(struct run *r)
{
	command_is(r, MASTER, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
}

static void the_sentinel_is_made_to_give_up(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_OK);

	(void)state;
	assert_int_equal(unrestored(&r), 1);
	assert_int_equal(journalled(&r, SENTINEL, SETTING_TIMEOUT), 10000);
	role_at(&r.w, 21002, ROLE_MASTER, 7000); /* too late, maybe: the Sentinel decides */
	no_command(&r);
	message(&r.w, SENTINEL, "-failover-abort-slave-timeout", ABOUT_MASTER);
	command_is_first(&r, MASTER, "REPLICAOF NO ONE");
	command_is(&r, SENTINEL, BACK, ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(unrestored(&r), 0);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(
	    r.a->outcome,
	    "the chosen replica was not promoted in time; no write was lost, writes waited 5.");
	waited_as_said(r.a, "writes waited");
	finish(&r);
}

/* Its messages do not reach us. */
static void it_has_given_up_by_its_list(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_REFUSED);

	(void)state;
	masters(&r.w, SENTINEL, MASTER, 0, SFLAG_FAILOVER_IN_PROGRESS);
	waits(&r, 1000);
	masters(&r.w, SENTINEL, MASTER, 0, 0);
	goes_back(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "no write was lost");
	finish(&r);
}

/* Our user may not make it give up, and it does not: clients cannot wait for minutes. */
static void what_may_still_come_is_said(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_REFUSED);

	(void)state;
	waits(&r, 14500);
	r.w.now += 600;
	goes_back(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "WILL BE LOST if Sentinel 127.0.0.1:26001 still promotes one");
	assert_null(strstr(r.a->outcome, "no write was lost"));
	finish(&r);
}

/* A Sentinel that hangs was replaced by another one, which gave up: the first one may go on. */
static void a_sentinel_that_hangs_may_go_on(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	link_state(&r.w, id_at(&r.w, SENTINEL), LINK_SILENT, "no reply for 2 s");
	waits(&r, 1000);
	r.w.now += 100;
	polled(&r, 26002);
	command_is(&r, 26002, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	message(&r.w, 26002, "+try-failover", ABOUT_MASTER);
	message(&r.w, 26002, "-failover-abort-no-good-slave", ABOUT_MASTER);
	goes_back(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "WILL BE LOST if Sentinel 127.0.0.1:26001 still promotes one");
	finish(&r);
}

/* What it had taken and no replica has may be gone. */
static void of_a_master_that_died_nothing_is_promised(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	waits(&r, 2000);
	r.w.now += 100;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	r.w.now += 2000; /* the pause has run out */
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(r.a->outcome, "nothing was changed: the master did not answer in time");
	finish(&r);
}

static struct run promoted(void)
{
	struct run r = begin();

	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	return r;
}

/* To the others the new master is a replica, and clients are sent to the old one. */
static void another_sentinel_goes_on_for_a_dead_one(void **state)
{
	struct run r = promoted();

	(void)state;
	link_refused(&r.w, SENTINEL);
	waits(&r, 1000);
	r.w.now += 100;
	polled(&r, 26002);
	command_is(&r, 26002, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	no_command(&r);
	/* It takes another replica. */
	masters(&r.w, 26002, 21002, 1, 0);
	masters(&r.w, 26003, 21002, 1, 0);
	command_is_first(&r, MASTER, "MULTI");
	command_is_first(&r, MASTER, "REPLICAOF 127.0.0.1 21002");
	finish(&r);
}

/* No Sentinel has read that it is master, and none sends clients there: the old one is master again. */
static void a_new_master_that_hangs_unseen_is_none(void **state)
{
	struct run r = promoted();

	(void)state;
	link_state(&r.w, id_at(&r.w, 21003), LINK_SILENT, "no reply for 2 s");
	waits(&r, 1000);
	r.w.now += 100;
	command_is(&r, SENTINEL, SHORT, ANSWER_OK, "OK");
	message(&r.w, SENTINEL, "-failover-abort-slave-timeout", ABOUT_MASTER);
	command_is_first(&r, MASTER, "REPLICAOF NO ONE");
	command_is_first(&r, SENTINEL, BACK);
	command_is(&r, 21002, "REPLICAOF 127.0.0.1 21001", ANSWER_OK, "OK"); /* as before */
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	action_replied(r.a, r.w.m, r.a->command_count - 3, ANSWER_OK, "OK", r.w.now);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "was not promoted in time; no write was lost");
	finish(&r);
}

/* --- the group ------------------------------------------------------------------------------------
 */

static void nobody_watches_it(struct world *w)
{
	for (int port = 26001; port <= 26003; port++)
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, NULL, 0);
	tick(w, 0);
	assert_int_equal(only_deployment(w)->group_count, 0);
}

static void writes_go_on_when_the_set_is_removed(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	nobody_watches_it(&r.w);
	action_follow(r.a, r.w.m, r.w.now);
	assert_false(action_is_over(r.a));
	goes_back(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the Sentinels no longer watch mymaster, its master is as before");
	finish(&r);
	r = promoted();
	nobody_watches_it(&r.w);
	action_follow(r.a, r.w.m, r.w.now);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "the Sentinels no longer watch mymaster; ");
	finish(&r);
}

/* --- what is proved ------------------------------------------------------------------------------
 */

/* The pause is renewed first. */
static void promoted_after_a_lapse(struct run *r)
{
	role_at(&r->w, 21003, ROLE_MASTER, 7000);
	command_is_first(r, MASTER, "CLIENT PAUSE 2500 WRITE");
	command_is(r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	named_at(r, 21003);
	steps_down(r, 21003, ANSWER_OK, "OK 4 1");
}

static bool is_proved(struct run *r)
{
	const struct node *old = node_at(&r->w, MASTER);
	char proof[200];

	if (!old || old->info.replid[0] == '\0')
		return false;
	infof(&r->w, id_at(&r->w, 21003),
	      INFO_HEAD "# Replication\r\nrole:master\r\nmaster_replid2:%s\r\n"
			"second_repl_offset:7001\r\nmaster_repl_offset:7100\r\n",
	      "standalone", 21003, old->info.replid);
	return sentinel_switchover_format_outcome(r->a, r->w.m, proof, sizeof(proof));
}

/* The pause ended before the old master was read-only: it may have taken writes that no replica has. */
static void a_pause_that_lapsed_proves_nothing(void **state)
{
	struct run r = promoted();

	(void)state;
	assert_true(is_proved(&r));
	finish(&r);
	r = begin();
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_TIMEOUT, NULL);
	r.w.now += 1300;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_LOST, NULL);
	r.w.now += 1300;
	promoted_after_a_lapse(&r);
	assert_false(is_proved(&r));
	finish(&r);
}

static void the_end_of_a_pause_is_sent_until_it_is_answered(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	no_command(&r); /* not at once */
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_null(strstr(r.a->outcome, "no write was lost")); /* it may have restarted */
	finish(&r);
	/* A master that hung may read the pause after the first CLIENT UNPAUSE. */
	r = begin();
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_TIMEOUT, NULL);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	finish(&r);
	/* A master that never answers is not waited for without end. */
	r = begin();
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_TIMEOUT, NULL);
	r.w.now += 14000;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	r.w.now += 1100;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_sentinel_is_made_to_give_up),
	    cmocka_unit_test(it_has_given_up_by_its_list),
	    cmocka_unit_test(what_may_still_come_is_said),
	    cmocka_unit_test(a_sentinel_that_hangs_may_go_on),
	    cmocka_unit_test(of_a_master_that_died_nothing_is_promised),
	    cmocka_unit_test(another_sentinel_goes_on_for_a_dead_one),
	    cmocka_unit_test(a_new_master_that_hangs_unseen_is_none),
	    cmocka_unit_test(writes_go_on_when_the_set_is_removed),
	    cmocka_unit_test(a_pause_that_lapsed_proves_nothing),
	    cmocka_unit_test(the_end_of_a_pause_is_sent_until_it_is_answered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
