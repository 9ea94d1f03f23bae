/* A takeover whose commands are refused, or have no answer, and whose replica goes: the old master is one again. */
#include "config.h"

#include "analysis/failover/readiness.h"
#include "tests/unit/helpers/takeovers.h"

/* The replica dies meanwhile: the old master is one again before writes go on there. */
static void without_a_new_master_the_old_one_goes_on(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	steps_down(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	r.w.now += 1600;
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK"); /* renewed at half of it */
	r.w.now += 6500;
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the old master accepts writes again");
	finish(&r);
}

/* Nobody would be master, and "writes go on" would be false. */
static void the_way_back_is_sent_until_it_is_taken(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	steps_down(&r, ANSWER_TIMEOUT, NULL);
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	no_command(&r); /* not at once */
	r.w.now += 600;
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	finish(&r);
	r = begin_with_pause();
	steps_down(&r, ANSWER_TIMEOUT, NULL);
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	r.w.now += 15100;
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_LOST, NULL);
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_LOST, NULL);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	assert_has(r.a->outcome, "the old master may refuse writes");
	finish(&r);
}

/* It is taken from the lists while this goes on. */
static void goes_back_when_the_replica_is_gone(void **state)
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
	steps_down(&r, ANSWER_OK, "OK 4 1");
	r.a->candidate = (struct action_bound){.id = 0};
	command_is(&r, OLD, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_has(r.a->outcome, "the replica is gone, and the old master accepts writes again");
	finish(&r);
}

/* The new one leads, and OTHER is asked to follow it. */
static struct run other_asked(enum answer answer, const char *text)
{
	struct run r = begin_with_failover(plain_world(), OLD);

	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	r.w.now += 100;
	role_at(&r, NEW, ROLE_MASTER, 0, 5100);
	command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", answer, text);
	r.w.now += 100;
	role_at(&r, OLD, ROLE_REPLICA, NEW, 5100);
	return r;
}

/* Its INFO counts full synchronisations, so the end waits for that. */
static void ends(struct run *r)
{
	no_command(r);
	r->w.now += 100;
	new_counts(r, 0);
	infof(&r->w, id_at(&r->w, OLD),
	      INFO_HEAD "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21002\r\n"
			"master_link_status:up\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n",
	      "standalone", OLD, 2, 1);
	no_command(r);
	action_follow(r->a, r->w.m, r->w.now);
	assert_int_equal(r->a->stage, ACTION_VERIFIED);
}

/* The connection is closed with the command on it. Nobody else would point that replica at the new master. */
static void who_may_not_have_heard_is_told_again(void **state)
{
	static const struct {
		enum answer answer;
		const char *text;
	} silences[] = {{ANSWER_LOST, NULL},
			{ANSWER_TIMEOUT, NULL},
			{ANSWER_REFUSED, "LOADING Redis is loading the dataset in memory"}};

	(void)state;
	for (size_t i = 0; i < sizeof(silences) / sizeof(silences[0]); i++) {
		struct run r = other_asked(silences[i].answer, silences[i].text);

		link_lost(&r.w, OTHER);
		info_master(&r.w, NEW, 5100, LISTED(0, 21001, 5100));
		no_command(&r);
		r.w.now += 3000;
		link_up(&r.w, OTHER);
		command_is(&r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
		r.w.now += 100;
		role_at(&r, OTHER, ROLE_REPLICA, NEW, 5100);
		ends(&r);
		assert_has(r.a->outcome, "2 of 2 others replicate from it");
		finish(&r);
	}
}

static void who_stays_behind_is_named_with_the_command(void **state)
{
	struct run r = other_asked(ANSWER_LOST, NULL);

	(void)state;
	link_lost(&r.w, OTHER);
	r.w.now += 21000;
	ends(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	assert_has(r.a->outcome, "at 127.0.0.1:21003 type REPLICAOF 127.0.0.1 21002");
	finish(&r);
	r = other_asked(ANSWER_REFUSED, "NOPERM no replicaof");
	ends(&r);
	assert_has(r.a->outcome, "at 127.0.0.1:21003 type REPLICAOF 127.0.0.1 21002");
	finish(&r);
}

static void says_sync(struct run *r)
{
	struct role_facts facts = {
	    .role = ROLE_REPLICA, .master = at_host(HOST, NEW), .state = "sync"};
	struct observation o = observe(&r->w, ASK_ROLE, id_at(&r->w, OTHER));

	o.u.role = &facts;
	apply(&r->w, &o);
}

static struct run other_copies(const char *version)
{
	struct run r = other_asked(ANSWER_OK, "OK");

	infof(&r.w, id_at(&r.w, NEW),
	      "# Server\r\nredis_version:%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
	      "# Replication\r\nrole:master\r\nmaster_repl_offset:5100\r\n",
	      version, NEW);
	says_sync(&r);
	r.w.now += 100;
	no_command(&r);
	return r;
}

/* Its last word is of the middle of the full synchronisation. */
static void who_dies_while_it_copies_is_not_waited_for(void **state)
{
	struct run r = other_copies("7.0.15");

	(void)state;
	r.w.now += 60000;
	says_sync(&r);
	no_command(&r);
	action_follow(r.a, r.w.m, r.w.now);
	assert_false(action_is_over(r.a)); /* as long as it takes */
	link_lost(&r.w, OTHER);
	r.w.now += 10000;
	no_command(&r);
	r.w.now += 10100;
	ends(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	finish(&r);
}

/* It begins again and again. */
static void who_cannot_load_the_data_is_not_waited_for(void **state)
{
	struct run r = other_copies("8.0.0");

	(void)state;
	for (int i = 0; i < 21; i++) {
		r.w.now += 1000;
		says_sync(&r);
		no_command(&r);
	}
	ends(&r);
	assert_has(r.a->outcome, "1 of 2 others replicate from it");
	finish(&r);
}

/* It says that it is a replica, and was told to lead: it has not heard that. */
static void the_new_master_is_told_again(void **state)
{
	struct run r = begin_with_pause();

	(void)state;
	steps_down(&r, ANSWER_OK, "OK 4 1");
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
	struct run r = {.w = plain_world()};

	r.a = open_on(&r.w, &action_failover, OLD);
	sent(r.a, &r.w);
	command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_TIMEOUT, NULL);
	assert_false(action_is_over(r.a));
	return r;
}

/* It may have taken the command: then clients wait. */
static void a_pause_without_an_answer_is_ended(void **state)
{
	struct run r = pause_unanswered();

	(void)state;
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_false(action_is_over(r.a)); /* the pause may have been read after it */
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
	assert_has(r.a->outcome, "when it answers again, writes may wait there for 3 s");
	finish(&r);
}

/* A stopped process or a suspended laptop: the answers that it reads then are of before, and writes went on. */
static void a_pause_that_ran_out_changes_nothing(void **state)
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

/* A permission that was missing for one way is missing for the last one, too: the one between would take +failover. */
static void names_the_permission_that_is_missing(void **state)
{
	static const char no_pause[] =
	    "NOPERM User ops has no permissions to run the 'client|pause' command";
	struct run r = {.w = plain_world()};
	struct action_facts facts = {.stage = ACTION_NONE};
	struct observation o;
	struct readiness ready;

	(void)state;
	r.a = open_on(&r.w, &action_failover, OLD);
	asked(&r, "CLIENT PAUSE", ANSWER_REFUSED, no_pause);
	assert_true(action_fall_back(r.a, r.w.m, r.w.now));
	asked(&r, "FAILOVER", ANSWER_REFUSED,
	      "NOPERM User ops has no permissions to run the 'failover' command");
	o = observe(&r.w, ASK_ACTION, r.a->may.node_id);
	facts.command = "FAILOVER x";
	facts.outcome = r.a->may.words;
	o.error = ERROR_NOPERM;
	o.text = r.a->may.words;
	o.u.action = &facts;
	apply(&r.w, &o);
	assert_true(action_fall_back(r.a, r.w.m, r.w.now));
	readiness_of(r.w.m, group_of(&r.w, OLD), r.w.now, &ready);
	assert_int_equal(ready.verdict, READY_YES);
	asked(&r, "CLIENT PAUSE", ANSWER_REFUSED, no_pause);
	assert_false(action_fall_back(r.a, r.w.m, r.w.now));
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

/* The master may never have read the second pause, and takes writes again when the first one ends. */
static void a_renewal_without_an_answer_holds_nothing(void **state)
{
	struct run r = begin(plain_world(), OLD);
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

static void ends_with(struct run *r, int full_syncs, const char *words)
{
	command_is(r, OTHER, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	all_follow_after(r, true, full_syncs);
	assert_has(r->a->outcome, words);
	finish(r);
}

/* late_ms: so long the old master takes to step down. */
static struct run moved_with_pause(int64_t late_ms)
{
	struct run r = begin_with_pause();
	struct action_command c;

	while (action_next(r.a, r.w.m, r.w.now, &c))
		continue;
	r.w.now += late_ms;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK 4 1", r.w.now);
	if (late_ms > 1500)
		command_is(&r, OLD, "CLIENT PAUSE 3000 WRITE", ANSWER_OK, "OK");
	command_is(&r, NEW, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	new_leads(&r);
	command_is(&r, OLD, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	return r;
}

/* A small data set is copied between two polls. Only offsets that were read within a pause prove more. */
static void a_full_resync_that_no_poll_saw_counts(void **state)
{
	struct run r = begin_with_failover(plain_world(), OLD);

	(void)state;
	command_is(&r, OLD, "FAILOVER TO 127.0.0.1 21002 TIMEOUT 10000", ANSWER_OK, "OK");
	new_leads(&r);
	ends_with(&r, 1, "; lost writes: unknown");
	r = moved_with_pause(3100);
	ends_with(&r, 1, "; lost writes: unknown");
	r = moved_with_pause(3100);
	ends_with(&r, 0, "; no write was lost");
	r = moved_with_pause(5);
	ends_with(&r, 1, "; no write was lost");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(who_may_not_have_heard_is_told_again),
	    cmocka_unit_test(who_stays_behind_is_named_with_the_command),
	    cmocka_unit_test(who_dies_while_it_copies_is_not_waited_for),
	    cmocka_unit_test(who_cannot_load_the_data_is_not_waited_for),
	    cmocka_unit_test(the_new_master_is_told_again),
	    cmocka_unit_test(a_pause_without_an_answer_is_ended),
	    cmocka_unit_test(a_pause_that_ran_out_changes_nothing),
	    cmocka_unit_test(names_the_permission_that_is_missing),
	    cmocka_unit_test(without_a_new_master_the_old_one_goes_on),
	    cmocka_unit_test(the_way_back_is_sent_until_it_is_taken),
	    cmocka_unit_test(goes_back_when_the_replica_is_gone),
	    cmocka_unit_test(a_renewal_without_an_answer_holds_nothing),
	    cmocka_unit_test(a_full_resync_that_no_poll_saw_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
