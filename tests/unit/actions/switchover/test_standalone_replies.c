/*
 * Tests a standalone switchover whose commands are refused or get no reply, or whose replicas fail.
 */
#include "config.h"

#include "analysis/failover/readiness.h"
#include "tests/unit/helpers/takeovers.h"

/* The silent candidate may be master, so only the recovery may promote the old master again. */
static void unconfirmed_promotion_is_left_to_the_recovery(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	r.w.now += 1600;
	/* The pause is renewed at half its duration. */
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	r.w.now += 6500;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the replica did not answer REPLICAOF NO ONE");
	finish(&r);
}

/* The master acknowledges writes until the pause, so only a later reply has its final offset. */
static void offset_from_before_the_pause_is_not_final(void **state)
{
	(void)state;
	for (int is_simultaneous = 0; is_simultaneous <= 1; is_simultaneous++) {
		struct run r = begin(standalone_world(), OLD);

		role_at(&r, OLD, ROLE_MASTER, 0, 5000);
		command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
		if (is_simultaneous) /* with the reply to the pause */
			role_at(&r, OLD, ROLE_MASTER, 0, 5000);
		r.w.now += 50;
		role_at(&r, NEW, ROLE_REPLICA, OLD, 5000);
		no_command(&r);
		role_at(&r, OLD, ROLE_MASTER, 0, 5100);
		role_at(&r, NEW, ROLE_REPLICA, OLD, 5099);
		no_command(&r);
		role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
		expect_demotion(&r, ANSWER_OK, "OK 4 1");
		command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
		finish(&r);
	}
}

static void rollback_is_retried_until_confirmed(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	expect_demotion(&r, ANSWER_TIMEOUT, NULL);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	no_command(&r); /* the retry is delayed */
	r.w.now += 600;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	finish(&r);
}

static void foreign_promotion_stops_the_switchover(void **state)
{
	(void)state;
	for (int is_demoted = 0; is_demoted <= 1; is_demoted++) {
		struct run r = begin_with_pause();

		if (is_demoted)
			expect_demotion(&r, ANSWER_OK, "OK 4 1");
		role_at(&r, OTHER, ROLE_MASTER, 0, 5100);
		command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
		assert_int_equal(r.a->stage, ACTION_FAILED);
		assert_has(r.a->outcome, "127.0.0.1:21003 has become a master meanwhile");
		finish(&r);
	}
}

/* The candidate is removed from the model during the switchover. */
static void switchover_rolls_back_if_candidate_disappears(void **state)
{
	struct run r = begin(dead_world(), OLD);

	(void)state;
	no_command(&r);
	r.a->candidate = (struct action_bound){.id = 0};
	r.w.now += 5100;
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the replica is gone");
	finish(&r);
	r = begin_with_pause();
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	r.a->candidate = (struct action_bound){.id = 0};
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_string_equal(r.a->outcome, "the replica is gone");
	finish(&r);
}

/* Promotes NEW, and gives this reply to the REPLICAOF that is sent to OTHER. */
static struct run run_until_repoint(enum answer answer, const char *text)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	r.w.now += 100;
	role_at(&r, NEW, ROLE_MASTER, 0, 5100);
	command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", answer, text);
	r.w.now += 100;
	role_at(&r, OLD, ROLE_REPLICA, NEW, 5100);
	return r;
}

/* The action ends only after the new master's INFO, which has the number of full resyncs. */
static void expect_verified(struct run *r)
{
	no_command(r);
	r->w.now += 100;
	report_full_syncs(r, 0);
	infof(&r->w, id_at(&r->w, OLD),
	      INFO_HEAD "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21002\r\n"
			"master_link_status:up\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n",
	      "standalone", OLD, 2, 1);
	no_command(r);
	action_follow(r->a, r->w.m, r->w.now);
	assert_int_equal(r->a->stage, ACTION_VERIFIED);
}

/* The replica may not have run REPLICAOF, and only redoubt can point it at the new master. */
static void unconfirmed_replicaof_is_resent(void **state)
{
	static const struct {
		enum answer answer;
		const char *text;
	} failures[] = {{ANSWER_LOST, NULL},
			{ANSWER_TIMEOUT, NULL},
			{ANSWER_REFUSED, "LOADING Redis is loading the dataset in memory"}};

	(void)state;
	for (size_t i = 0; i < sizeof(failures) / sizeof(failures[0]); i++) {
		struct run r = run_until_repoint(failures[i].answer, failures[i].text);

		link_lost(&r.w, OTHER);
		info_master(&r.w, NEW, 5100, LISTED(0, 21001, 5100));
		no_command(&r);
		r.w.now += 3000;
		link_up(&r.w, OTHER);
		no_command(&r); /* somebody may have promoted it meanwhile */
		role_at(&r, OTHER, ROLE_REPLICA, OLD, 5100);
		no_command(&r); /* it may be another process */
		info_replica(&r.w, OTHER, OLD, 5100);
		command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
		r.w.now += 100;
		role_at(&r, OTHER, ROLE_REPLICA, NEW, 5100);
		expect_verified(&r);
		assert_has(r.a->outcome, "2 of 2 others replicate from it");
		finish(&r);
	}
}

static void result_gives_the_command_for_an_unlinked_replica(void **state)
{
	struct run r = run_until_repoint(ANSWER_LOST, NULL);

	(void)state;
	link_lost(&r.w, OTHER);
	r.w.now += 21000;
	expect_verified(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	assert_has(r.a->outcome, "at 127.0.0.1:21003 type REPLICAOF 127.0.0.1 21002");
	finish(&r);
	r = run_until_repoint(ANSWER_REFUSED, "NOPERM no replicaof");
	expect_verified(&r);
	assert_has(r.a->outcome, "and at 127.0.0.1:21003 type REPLICAOF 127.0.0.1 21002");
	finish(&r);
	r = run_until_repoint(ANSWER_REFUSED, "NOPERM no replicaof");
	r.a->loss.level = OVERWRITE_BETTER;
	expect_verified(&r);
	assert_has(r.a->outcome, "after a backup, at 127.0.0.1:21003 type REPLICAOF");
	finish(&r);
}

static void report_syncing(struct run *r)
{
	struct role_facts facts = {
	    .role = ROLE_REPLICA, .master = at_host(HOST, NEW), .state = "sync"};
	struct observation o = observe(&r->w, ASK_ROLE, id_at(&r->w, OTHER));

	o.u.role = &facts;
	apply(&r->w, &o);
}

static struct run run_until_resync(const char *version)
{
	struct run r = run_until_repoint(ANSWER_OK, "OK");

	infof(&r.w, id_at(&r.w, NEW),
	      "# Server\r\nredis_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
	      "# Replication\r\nrole:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
	      "master_repl_offset:5100\r\nsecond_repl_offset:5101\r\n",
	      version, NEW, 2, 1);
	report_syncing(&r);
	r.w.now += 100;
	no_command(&r);
	return r;
}

/* The dead replica's last ROLE reply still shows a running full resync. */
static void replica_that_dies_during_resync_is_not_awaited(void **state)
{
	struct run r = run_until_resync("7.0.15");

	(void)state;
	r.w.now += 60000;
	report_syncing(&r);
	no_command(&r);
	action_follow(r.a, r.w.m, r.w.now);
	assert_false(action_is_over(r.a)); /* a running resync has no time limit */
	link_lost(&r.w, OTHER);
	r.w.now += 10000;
	no_command(&r);
	r.w.now += 10100;
	expect_verified(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	finish(&r);
}

/* The replica's version is too old, so its full resync restarts forever. */
static void replica_that_cannot_load_the_rdb_is_not_awaited(void **state)
{
	struct run r = run_until_resync("8.0.0");

	(void)state;
	for (int i = 0; i < 21; i++) {
		r.w.now += 1000;
		report_syncing(&r);
		no_command(&r);
	}
	expect_verified(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	finish(&r);
}

/* The candidate still reports the replica role, so REPLICAOF NO ONE did not arrive. */
static void unconfirmed_promotion_is_resent(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	r.w.now += 600;
	no_command(&r);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	r.w.now += 100;
	role_at(&r, NEW, ROLE_MASTER, 0, 5100);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

static struct run pause_unanswered(void)
{
	struct run r = {.w = standalone_world()};

	r.a = open_on(&r.w, &action_failover, OLD);
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_TIMEOUT, NULL);
	assert_false(action_is_over(r.a));
	return r;
}

/* The master may have run CLIENT PAUSE, which would keep clients waiting. */
static void unanswered_pause_is_followed_by_unpause(void **state)
{
	struct run r = pause_unanswered();

	(void)state;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	/* The server may read CLIENT PAUSE after the first CLIENT UNPAUSE. */
	assert_false(action_is_over(r.a));
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome,
		   "did not answer CLIENT PAUSE: the pause was ended, and it accepts writes again");
	finish(&r);
	r = pause_unanswered();
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	no_command(&r);
	r.w.now += 15100;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "when the master answers again, writes may wait there for 3 s");
	finish(&r);
}

/*
 * redoubt was suspended for longer than the pause, so writes have resumed and the buffered replies
 * are stale.
 */
static void expired_pause_aborts_the_switchover(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	r.w.now += 3000;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: redoubt was delayed");
	finish(&r);
}

/* The first and the third method need +client|pause, and the second needs +failover. */
static void dialog_names_the_missing_permissions(void **state)
{
	static const char no_pause[] =
	    "NOPERM User ops has no permissions to run the 'client|pause' command";
	struct run r = {.w = standalone_world()};
	struct action_facts facts = {.stage = ACTION_NONE};
	struct observation o;
	struct readiness ready;

	(void)state;
	r.a = open_on(&r.w, &action_failover, OLD);
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, no_pause);
	assert_true(failover_fall_back(r.a, r.w.m, r.w.now));
	expect_permission_check(&r, "FAILOVER", ANSWER_REFUSED,
				"NOPERM User ops has no permissions to run the 'failover' command");
	o = observe(&r.w, ASK_ACTION, r.a->may.node_id);
	facts.command = "FAILOVER x";
	facts.outcome = r.a->may.words;
	o.error = ERROR_NOPERM;
	o.text = r.a->may.words;
	o.u.action = &facts;
	apply(&r.w, &o);
	assert_true(failover_fall_back(r.a, r.w.m, r.w.now));
	readiness_of(r.w.m, group_of(&r.w, OLD), r.w.now, &ready);
	assert_int_equal(ready.verdict, READY_YES);
	expect_permission_check(&r, "CLIENT PAUSE", ANSWER_REFUSED, no_pause);
	assert_false(failover_fall_back(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_has(
	    r.a->sheet.outcome,
	    "the user lacks +failover there, and to do without it +client|pause: nothing is sent");
	facts.command = "CLIENT PAUSE x";
	facts.outcome = no_pause;
	apply(&r.w, &o);
	readiness_of(r.w.m, group_of(&r.w, OLD), r.w.now, &ready);
	assert_int_equal(ready.verdict, READY_DOUBTFUL);
	assert_has(ready.text, "manual failover: the user lacks +failover at 127.0.0.1:21001");
	finish(&r);
}

/*
 * The master may never have read the second pause, and takes writes again when the first one ends.
 */
static void unanswered_renewal_does_not_extend_the_pause(void **state)
{
	struct run r = begin(standalone_world(), OLD);
	struct action_command c;

	(void)state;
	assert_true(action_next(r.a, r.w.m, r.w.now, &c));
	r.w.now += 1400;
	action_replied(r.a, r.w.m, 0, ANSWER_OK, "OK", r.w.now);
	r.w.now += 200;
	role_at(&r, OLD, ROLE_MASTER, 0, 5100);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_LOST, NULL);
	r.w.now += 1450;
	role_at(&r, NEW, ROLE_REPLICA, OLD, 5100);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the master did not answer when the pause had to be renewed");
	finish(&r);
}

static void expect_outcome(struct run *r, int full_syncs, const char *expected)
{
	command_is(r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	all_replicate_after(r, true, full_syncs);
	assert_has(r->a->outcome, expected);
	finish(r);
}

/* late_ms is the time that the old master takes to confirm its demotion. */
static struct run demote_with_pause(int64_t late_ms)
{
	struct run r = begin_with_pause();
	struct action_command c;

	while (action_next(r.a, r.w.m, r.w.now, &c))
		continue;
	r.w.now += late_ms;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK 4 1", r.w.now);
	return r;
}

static struct run switch_with_pause(void)
{
	struct run r = demote_with_pause(5);

	role_at(&r, OTHER, ROLE_REPLICA, OLD, 5100);
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	report_promotion(&r);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	return r;
}

/*
 * A small full resync completes between two polls. Only offsets read during an unbroken pause can
 * then prove that no write was lost.
 */
static void full_resync_makes_loss_unknown_unless_pause_held(void **state)
{
	struct run r = begin_with_failover(standalone_world(), OLD);

	(void)state;
	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	report_promotion(&r);
	expect_outcome(&r, 1, "; lost writes: unknown");
	r = switch_with_pause();
	expect_outcome(&r, 1, "; no write was lost");
}

/* The old master may have accepted writes, so only the recovery's comparison can allow it. */
static void nothing_is_promoted_after_the_pause_has_expired(void **state)
{
	struct run r = demote_with_pause(3100);

	(void)state;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_has(r.a->outcome, "not promoted: the write pause ended before the demotion");
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unconfirmed_replicaof_is_resent),
	    cmocka_unit_test(result_gives_the_command_for_an_unlinked_replica),
	    cmocka_unit_test(replica_that_dies_during_resync_is_not_awaited),
	    cmocka_unit_test(replica_that_cannot_load_the_rdb_is_not_awaited),
	    cmocka_unit_test(unconfirmed_promotion_is_resent),
	    cmocka_unit_test(unanswered_pause_is_followed_by_unpause),
	    cmocka_unit_test(expired_pause_aborts_the_switchover),
	    cmocka_unit_test(dialog_names_the_missing_permissions),
	    cmocka_unit_test(unconfirmed_promotion_is_left_to_the_recovery),
	    cmocka_unit_test(offset_from_before_the_pause_is_not_final),
	    cmocka_unit_test(rollback_is_retried_until_confirmed),
	    cmocka_unit_test(foreign_promotion_stops_the_switchover),
	    cmocka_unit_test(switchover_rolls_back_if_candidate_disappears),
	    cmocka_unit_test(unanswered_renewal_does_not_extend_the_pause),
	    cmocka_unit_test(full_resync_makes_loss_unknown_unless_pause_held),
	    cmocka_unit_test(nothing_is_promoted_after_the_pause_has_expired),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
