/*
 * Tests that a switchover stays safe if redoubt dies: min-replicas-to-write (the fence) is raised
 * before SENTINEL FAILOVER, and no second failover starts.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

#define RAISE    "CONFIG SET min-replicas-to-write 2"
#define LOWER    "CONFIG SET min-replicas-to-write 0"
#define FAILOVER "SENTINEL FAILOVER mymaster"
#define SETTINGS "min-replicas-to-write 0 min-replicas-max-lag 10"

/*
 * Answers the dialog's probes. denied: the first word of a command that our user may not send, or
 * NULL.
 */
static void answer_probes(struct run *r, const char *settings, const char *denied)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	while (action_ask(r->a, r->w.m, argv, r->w.now) > 0)
		if (denied && strcmp(argv[0], denied) == 0)
			action_asked(r->a, ANSWER_REFUSED, "NOPERM no", r->w.now, &facts);
		else if (strcmp(argv[1], "GET") == 0)
			action_asked(r->a, ANSWER_OK, settings, r->w.now, &facts);
		else
			action_asked(r->a, ANSWER_REFUSED, "ERR syntax", r->w.now, &facts);
	action_brief_again(r->a, r->w.m, r->w.now);
}

static void master_has_replicas(struct run *r, int count)
{
	static const char two[] =
	    "slave0:ip=127.0.0.1,port=21002,state=online,offset=5000,lag=0\r\n"
	    "slave1:ip=127.0.0.1,port=21003,state=online,offset=5000,lag=0\r\n";

	info_master(&r->w, MASTER, 5000, count == 2 ? two : strchr(two, '\n') + 1);
}

static struct run dialog(const char *settings, const char *denied)
{
	struct run r = {.w = listed_world()};

	master_has_replicas(&r, 2);
	set_info_refresh(&r.w, RIGHT_MOMENT);
	r.a = open_on(&r.w, &action_failover, MASTER);
	answer_probes(&r, settings, denied);
	return r;
}

/* Replies find their action by its id. */
static void a_changed_dialog_gets_no_earlier_reply(void **state)
{
	struct run r = dialog(SETTINGS, NULL);
	uint32_t id = r.a->id;

	(void)state;
	failover_insist(r.a, r.w.m, r.w.now);
	assert_true(r.a->id > id);
	id = r.a->id;
	assert_true(failover_select_mode(r.a, r.w.m, 1, r.w.now));
	assert_true(r.a->id > id);
	action_free(r.a);
	world_end(&r.w);
}

static struct run confirmed(void)
{
	struct run r = dialog(SETTINGS, NULL);

	sent(r.a, &r.w);
	r.a->suspended = true;
	answer_probes(&r, SETTINGS, NULL);
	r.a->suspended = false;
	write_journal(&r);
	r.a->switchover->demotion =
	    (struct switchover_demotion){.state = SAFEGUARD_READY, .client_id = "77"};
	r.a->switchover->fence.placeholders = SAFEGUARD_READY;
	return r;
}

static struct run armed(void)
{
	struct run r = confirmed();

	drained(&r);
	command_is(&r, MASTER, RAISE, ANSWER_OK, "OK");
	assert_int_equal(r.a->switchover->fence.offset, 7000);
	no_command(&r);
	r.a->switchover->demotion.state = SAFEGUARD_PLACED;
	no_command(&r);
	r.a->switchover->fence.placeholders = SAFEGUARD_PLACED;
	return r;
}

static void dialog_shows_whether_the_master_is_fenced(void **state)
{
	struct run r = dialog(SETTINGS, NULL);

	(void)state;
	assert_true(has_line(r.a, "fence", "even without redoubt"));
	assert_true(has_line(r.a, "", RAISE));
	finish(&r);
	r = dialog(SETTINGS, "REPLCONF");
	assert_true(has_line(r.a, "no fence", FENCE_PERMISSIONS));
	assert_true(has_line(r.a, "writes", "none is lost as long as redoubt stays connected"));
	assert_int_equal(r.a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(r.a->failover.mode->name, "graceful");
	finish(&r);
	r = dialog("min-replicas-to-write 0 min-replicas-max-lag 0", NULL);
	assert_true(has_line(r.a, "no fence", "min-replicas-max-lag 0"));
	finish(&r);
	/* The master's min-replicas-to-write is already high enough. */
	r = dialog("min-replicas-max-lag 10 min-replicas-to-write 2", NULL);
	assert_true(has_line(r.a, "fence", "even without redoubt"));
	assert_false(has_line(r.a, "", "CONFIG SET min-replicas-to-write"));
	finish(&r);
}

static void an_unfenced_master_is_not_called_safe(void **state)
{
	struct run r = begin();

	(void)state;
	r.a->switchover->demotion =
	    (struct switchover_demotion){.state = SAFEGUARD_READY, .client_id = "77"};
	drained(&r);
	no_command(&r);
	r.a->switchover->demotion.state = SAFEGUARD_PLACED;
	command_is(&r, SENTINEL, FAILOVER, ANSWER_OK, "OK");
	action_follow(r.a, r.w.m, r.w.now);
	assert_has(r.a->steps[r.a->step_count - 2].words, "no fence was raised");
	finish(&r);
}

static void fence_is_lowered_before_config_rewrite(void **state)
{
	struct run r = armed();

	(void)state;
	assert_int_equal(journalled(&r, MASTER, SETTING_FENCE), 0);
	assert_int_equal(unrestored(&r), 1);
	command_is(&r, SENTINEL, FAILOVER, ANSWER_OK, "OK");
	r.w.now += 200;
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is_first(&r, MASTER, LOWER);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	assert_int_equal(unrestored(&r), 0);
	finish(&r);
}

/* An error does not mean that the value is unchanged. */
static void refused_fence_is_restored_and_no_failover_is_sent(void **state)
{
	struct run r = confirmed();

	(void)state;
	drained(&r);
	command_is(&r, MASTER, RAISE, ANSWER_REFUSED, "ERR no");
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_OK, "1");
	command_is_first(&r, MASTER, LOWER);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_has(r.a->outcome, "nothing was changed: the master could not be fenced");
	finish(&r);
}

static void no_failover_is_sent_after_the_pause_expired(void **state)
{
	struct run r = armed();

	(void)state;
	r.a->switchover->demotion.state = SAFEGUARD_TRIGGERED;
	command_is_first(&r, MASTER, "CLIENT KILL ID 77");
	no_command(&r);
	finish(&r);
}

/* With one replica left, min-replicas-to-write 2 would refuse all writes. */
static void a_replica_that_leaves_stops_the_switchover(void **state)
{
	struct run r = confirmed();

	(void)state;
	master_has_replicas(&r, 1);
	no_command(&r);
	assert_has(r.a->outcome, "nothing was changed: a replica has joined or left");
	finish(&r);
}

static void a_promised_fence_is_not_dropped(void **state)
{
	struct run r = dialog(SETTINGS, NULL);
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	(void)state;
	sent(r.a, &r.w);
	r.a->suspended = true;
	assert_int_equal(action_ask(r.a, r.w.m, argv, r.w.now), 3);
	action_asked(r.a, ANSWER_TIMEOUT, NULL, r.w.now, &facts);
	r.a->suspended = false;
	write_journal(&r);
	no_command(&r);
	assert_has(r.a->outcome, "could not be fenced: CONFIG: no reply in time");
	finish(&r);
}

/* The Sentinel will promote the hung replica as soon as it responds. */
static void fence_stays_while_a_promotion_is_possible(void **state)
{
	struct run r = armed();

	(void)state;
	command_is(&r, SENTINEL, FAILOVER, ANSWER_OK, "OK");
	no_command(&r);
	expect_only_pauses(&r, 5000);
	r.w.now += 100;
	command_is(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 2000", ANSWER_REFUSED,
		   "NOPERM");
	expect_only_pauses(&r, 14500);
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_OK, "1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_int_equal(unrestored(&r), 1);
	finish(&r);
}

static void a_timeout_is_restored_after_an_error(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	expect_only_pauses(&r, 5000);
	r.w.now += 100;
	command_is(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 2000", ANSWER_REFUSED,
		   "ERR Failed to save config file");
	message(&r.w, SENTINEL, "-failover-abort-slave-timeout", ABOUT_MASTER);
	command_is_first(&r, MASTER, "CLIENT UNPAUSE");
	command_is_first(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 10000");
	finish(&r);
}

/* redoubt lost its network, and the second Sentinel is the first one to answer again. */
static void no_second_failover_is_sent_after_a_reconnect(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	link_state(&r.w, id_at(&r.w, SENTINEL), LINK_SILENT, "no reply for 2 s");
	link_state(&r.w, id_at(&r.w, 26002), LINK_SILENT, "no reply for 2 s");
	link_state(&r.w, id_at(&r.w, 26003), LINK_SILENT, "no reply for 2 s");
	expect_only_pauses(&r, 3000);
	link_state(&r.w, id_at(&r.w, 26002), LINK_UP, NULL);
	no_command(&r);
	poll_sentinel(&r, 26002);
	no_command(&r);
	finish(&r);
}

/* The hung Sentinel would still run the first SENTINEL FAILOVER when it resumes. */
static void no_second_failover_is_sent_while_first_is_unanswered(void **state)
{
	struct run r = begin();

	(void)state;
	drained(&r);
	command_is(&r, SENTINEL, FAILOVER, ANSWER_TIMEOUT, NULL);
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
	link_state(&r.w, id_at(&r.w, SENTINEL), LINK_SILENT, "no reply for 2 s");
	expect_only_pauses(&r, 1500);
	poll_sentinel(&r, 26002);
	no_command(&r);
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_changed_dialog_gets_no_earlier_reply),
	    cmocka_unit_test(dialog_shows_whether_the_master_is_fenced),
	    cmocka_unit_test(an_unfenced_master_is_not_called_safe),
	    cmocka_unit_test(fence_is_lowered_before_config_rewrite),
	    cmocka_unit_test(refused_fence_is_restored_and_no_failover_is_sent),
	    cmocka_unit_test(no_failover_is_sent_after_the_pause_expired),
	    cmocka_unit_test(a_replica_that_leaves_stops_the_switchover),
	    cmocka_unit_test(a_promised_fence_is_not_dropped),
	    cmocka_unit_test(fence_stays_while_a_promotion_is_possible),
	    cmocka_unit_test(a_timeout_is_restored_after_an_error),
	    cmocka_unit_test(no_second_failover_is_sent_after_a_reconnect),
	    cmocka_unit_test(no_second_failover_is_sent_while_first_is_unanswered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
