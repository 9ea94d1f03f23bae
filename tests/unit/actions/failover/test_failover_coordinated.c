/* Tests the dialog for SENTINEL FAILOVER COORDINATED, with captured Sentinel events and the
 * master's INFO. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/published.h"

#define MASTER 21001

struct run {
	struct play p;
	struct action *a;
};

static struct run begin(struct play p)
{
	struct run r = {.p = p};

	valkey_sentinels(&r.p.w, "9.1.2");
	r.a = open_form(&r.p.w, MASTER, "COORDINATED");
	action_sent(r.a, r.p.w.now);
	report(&r.p.w, r.a);
	action_replied(r.a, r.p.w.m, 0, ANSWER_OK, "OK", r.p.w.now);
	return r;
}

static void finish(struct run *r)
{
	action_free(r->a);
	world_end(&r->p.w);
}

static bool advance(struct run *r)
{
	return action_follow(r->a, r->p.w.m, r->p.w.now);
}

/* Feeds the INFO of a Valkey 9.1.2 master. If is_paused, the master has paused writes and waits for
 * a replica. */
static void master_info(struct run *r, int64_t after_ms, bool is_paused)
{
	r->p.w.now += after_ms;
	infof(&r->p.w, id_at(&r->p.w, MASTER),
	      INFO_HEAD "# Clients\r\npaused_reason:%s\r\npaused_actions:%s\r\n"
			"# Replication\r\nrole:master\r\nmaster_failover_state:%s\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:5000\r\n",
	      "standalone", MASTER, is_paused ? "failover_in_progress" : "none",
	      is_paused ? "write" : "none", is_paused ? "waiting-for-sync" : "no-failover", 1);
}

static void coordinated_failover_is_tracked_to_success(void **state)
{
	struct run r = begin(PLAY(coordinated));

	(void)state;
	while (r.p.next < r.p.end) {
		bool promoted = strcmp(r.p.next->channel, "+promoted-slave") == 0;

		publish_next(&r.p);
		if (promoted) {
			info_replica(&r.p.w, MASTER, 21003, 5000);
			info_master(&r.p.w, 21003, 5000, LISTED(0, 21001, 5000));
		}
		if (r.p.next < r.p.end)
			assert_false(advance(&r));
	}
	assert_true(advance(&r));
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome, "127.0.0.1:21003 is master after");
	assert_true(has_line(r.a, "elected", "1052 ms (+44)  127.0.0.1:26001"));
	assert_true(has_line(r.a, "selected", "1111 ms (+59)  127.0.0.1:21003"));
	assert_true(has_line(r.a, "ended", "3241 ms"));
	finish(&r);
}

/* The dialog shows the length of the pause and how to end it. The outcome names the candidate and
 * the unchanged master. */
static void dialog_reports_paused_writes(void **state)
{
	struct run r = begin(PLAY(coordinated_aborted));

	(void)state;
	play_to(&r.p, 26001, "+failover-state-wait-promotion");
	for (int i = 0; i < 5; i++)
		master_info(&r, 1000, true);
	assert_false(advance(&r));
	assert_true(
	    has_line(r.a, "writes",
		     "paused for 4.0 s at 127.0.0.1:21001: end the pause with FAILOVER ABORT and "
		     "CLIENT UNPAUSE"));
	play_out(&r.p);
	master_info(&r, 100, false);
	assert_true(advance(&r));
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(
	    r.a->outcome,
	    "aborted: 127.0.0.1:21002 was not promoted in time (-failover-abort-slave-timeout); "
	    "127.0.0.1:21001 is still master, writes waited at least 4.0 s");
	finish(&r);
}

/* The Sentinels' user lacks +failover, so the master rejects their command, and no event reports
 * that. */
static void dialog_reports_that_master_never_started_failover(void **state)
{
	struct run r = begin(PLAY(coordinated_aborted));

	(void)state;
	play_to(&r.p, 26001, "+failover-state-wait-promotion");
	master_info(&r, 1000, false);
	assert_false(advance(&r));
	assert_false(has_line(r.a, "master", "")); /* too early to report a problem */
	master_info(&r, 1100, false);
	assert_false(advance(&r));
	assert_true(has_line(r.a, "master", "needs +failover and +client|pause"));
	play_out(&r.p);
	assert_true(advance(&r));
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_string_equal(r.a->outcome,
			    "127.0.0.1:21001 is still master and never started it: the Sentinels' "
			    "own user there needs +failover and +client|pause");
	finish(&r);
}

/* A hung master may still run the command that waits in its socket; a dead master cannot. */
static void hung_master_makes_outcome_unknown(void **state)
{
	static const struct {
		enum link_state state;
		const char *reason;
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {LINK_SILENT, "no reply within 2 s", ACTION_UNKNOWN,
	     "the Sentinels gave up, but 127.0.0.1:21001 hangs, and may still carry it out when it "
	     "continues"},
	    {LINK_LOST, "Connection refused", ACTION_FAILED,
	     "aborted: 127.0.0.1:21002 was not promoted in time (-failover-abort-slave-timeout)"},
	};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct run r = begin(PLAY(coordinated_aborted));

		play_to(&r.p, 26001, "+failover-state-wait-promotion");
		r.p.w.now += 2000;
		link_state(&r.p.w, id_at(&r.p.w, MASTER), cases[i].state, cases[i].reason);
		assert_false(advance(&r));
		assert_int_equal(
		    has_line(r.a, "master", "may still carry this out when it continues"), i == 0);
		play_out(&r.p);
		assert_true(advance(&r));
		assert_int_equal(r.a->stage, cases[i].stage);
		assert_string_equal(r.a->outcome, cases[i].outcome);
		finish(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(coordinated_failover_is_tracked_to_success),
	    cmocka_unit_test(dialog_reports_paused_writes),
	    cmocka_unit_test(dialog_reports_that_master_never_started_failover),
	    cmocka_unit_test(hung_master_makes_outcome_unknown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
