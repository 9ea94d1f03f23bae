/*
 * Tests a Sentinel switchover in which a server stops answering. Writes stay paused only while a
 * promotion is possible, and the result claims only what is proved.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

#define SHORTEN_TIMEOUT "SENTINEL SET mymaster failover-timeout 2000"
#define RESTORE_TIMEOUT "SENTINEL SET mymaster failover-timeout 10000"

/*
 * The Sentinel would promote the silent replica once it responds, so resuming writes now could lose
 * them.
 */
static struct run with_a_silent_replica(enum answer answer)
{
	struct run r = begin();

	write_journal(&r);
	frozen(&r);
	expect_only_pauses(&r, 5000);
	r.w.now += 100;
	command_is(&r, SENTINEL, SHORTEN_TIMEOUT, answer,
		   answer == ANSWER_REFUSED ? "NOPERM" : "OK");
	return r;
}

static void expect_rollback(struct run *r)
{
	command_is(r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
}

static void short_timeout_makes_the_sentinel_abort(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_OK);

	(void)state;
	assert_int_equal(unrestored(&r), 1);
	assert_int_equal(journalled(&r, SENTINEL, SETTING_TIMEOUT), 10000);
	/* A late promotion counts only if the Sentinel confirms it. */
	role_at(&r.w, 21002, ROLE_MASTER, 7000);
	no_command(&r);
	message(&r.w, SENTINEL, "-failover-abort-slave-timeout", ABOUT_MASTER);
	command_is_first(&r, MASTER, "CLIENT UNPAUSE");
	command_is(&r, SENTINEL, RESTORE_TIMEOUT, ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	assert_int_equal(unrestored(&r), 0);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the chosen replica was not promoted in time");
	/* The old master is read-only until the recovery has read the roles. */
	assert_int_equal(r.a->switchover->claim, CLAIM_NOTHING);
	assert_true(r.journal->progress.roles);
	finish(&r);
}

/* The Sentinel's events do not reach redoubt. */
static void abort_is_detected_from_sentinel_masters(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_REFUSED);

	(void)state;
	masters(&r.w, SENTINEL, MASTER, 0, SFLAG_FAILOVER_IN_PROGRESS);
	expect_only_pauses(&r, 1000);
	masters(&r.w, SENTINEL, MASTER, 0, 0);
	expect_rollback(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the Sentinel gave up");
	finish(&r);
}

/*
 * SENTINEL SET is denied, so the failover keeps running. Writes resume anyway, because clients
 * cannot wait for minutes.
 */
static void result_warns_of_a_possible_late_promotion(void **state)
{
	struct run r = with_a_silent_replica(ANSWER_REFUSED);

	(void)state;
	expect_only_pauses(&r, 14500);
	r.w.now += 600;
	expect_rollback(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "WILL BE LOST if Sentinel 127.0.0.1:26001 still promotes one");
	assert_null(strstr(r.a->outcome, "no write was lost"));
	finish(&r);
}

/* The second Sentinel aborts its failover, but the hung first Sentinel may still resume its own. */
static void result_warns_that_hung_sentinel_may_still_promote(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	link_state(&r.w, id_at(&r.w, SENTINEL), LINK_SILENT, "no reply for 2 s");
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	poll_sentinel(&r, 26002);
	command_is(&r, 26002, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	message(&r.w, 26002, "+try-failover", ABOUT_MASTER);
	message(&r.w, 26002, "-failover-abort-no-good-slave", ABOUT_MASTER);
	expect_rollback(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "WILL BE LOST if Sentinel 127.0.0.1:26001 still promotes one");
	finish(&r);
}

/* The dead master may have acknowledged writes that no replica received. */
static void result_claims_no_safety_after_master_dies(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	expect_only_pauses(&r, 2000);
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

/* The other Sentinels do not know of the promotion, and still direct clients to the old master. */
static void dead_leader_is_replaced_by_another_sentinel(void **state)
{
	struct run r = promoted();

	(void)state;
	link_refused(&r.w, SENTINEL);
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	poll_sentinel(&r, 26002);
	command_is(&r, 26002, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	no_command(&r);
	/* The second Sentinel promotes a different replica. */
	masters(&r.w, 26002, 21002, 1, 0);
	masters(&r.w, 26003, 21002, 1, 0);
	command_is_first(&r, MASTER, "MULTI");
	command_is_first(&r, MASTER, "REPLICAOF 127.0.0.1 21002");
	finish(&r);
}

/* The new master hangs before a Sentinel sees its promotion, so no client was directed to it. */
static void promotion_unseen_by_sentinels_is_rolled_back(void **state)
{
	struct run r = promoted();

	(void)state;
	link_state(&r.w, id_at(&r.w, 21003), LINK_SILENT, "no reply for 2 s");
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	command_is(&r, SENTINEL, SHORTEN_TIMEOUT, ANSWER_OK, "OK");
	message(&r.w, SENTINEL, "-failover-abort-slave-timeout", ABOUT_MASTER);
	command_is_first(&r, MASTER, "CLIENT UNPAUSE");
	command_is(&r, SENTINEL, RESTORE_TIMEOUT, ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "was not promoted in time");
	finish(&r);
}

/* --- removal of the group --------------------------------------------------------------------- */

static void remove_from_sentinels(struct world *w)
{
	for (int port = 26001; port <= 26003; port++)
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, NULL, 0);
	tick(w, 0);
	assert_int_equal(only_deployment(w)->group_count, 0);
}

static void writes_resume_when_the_group_is_removed(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	remove_from_sentinels(&r.w);
	action_follow(r.a, r.w.m, r.w.now);
	assert_false(action_is_over(r.a));
	expect_rollback(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the Sentinels no longer watch mymaster, its master is as before");
	finish(&r);
	r = promoted();
	remove_from_sentinels(&r.w);
	action_follow(r.a, r.w.m, r.w.now);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "the Sentinels no longer watch mymaster; ");
	finish(&r);
}

/* --- proof that no write was lost ------------------------------------------------------------- */

/* Completes the promotion after the pause has expired, which first causes a new CLIENT PAUSE. */
static void promoted_after_a_lapse(struct run *r)
{
	role_at(&r->w, 21003, ROLE_MASTER, 7000);
	command_is_first(r, MASTER, "CLIENT PAUSE 2500 WRITE");
	command_is(r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	sentinels_report_master(r, 21003);
	expect_demotion(r, 21003, ANSWER_OK, "OK 4 1");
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

/*
 * The pause ended before the old master was read-only: it may have taken writes that no replica
 * has.
 */
static void expired_pause_voids_the_no_loss_proof(void **state)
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

static void unpause_is_retried_until_answered(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	no_command(&r); /* the retry is delayed */
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_null(strstr(r.a->outcome, "no write was lost")); /* the master may have restarted */
	finish(&r);
	/* A master that hung may read the pause after the first CLIENT UNPAUSE. */
	r = begin();
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_TIMEOUT, NULL);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	finish(&r);
	/* The retries end if the master never answers. */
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
	    cmocka_unit_test(short_timeout_makes_the_sentinel_abort),
	    cmocka_unit_test(abort_is_detected_from_sentinel_masters),
	    cmocka_unit_test(result_warns_of_a_possible_late_promotion),
	    cmocka_unit_test(result_warns_that_hung_sentinel_may_still_promote),
	    cmocka_unit_test(result_claims_no_safety_after_master_dies),
	    cmocka_unit_test(dead_leader_is_replaced_by_another_sentinel),
	    cmocka_unit_test(promotion_unseen_by_sentinels_is_rolled_back),
	    cmocka_unit_test(writes_resume_when_the_group_is_removed),
	    cmocka_unit_test(expired_pause_voids_the_no_loss_proof),
	    cmocka_unit_test(unpause_is_retried_until_answered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
