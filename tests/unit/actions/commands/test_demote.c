/*
 * Tests the demote action: finding the second master, the preconditions, and the effect on clients.
 */
#include "config.h"

#include "tests/unit/helpers/takeovers.h"

/*
 * Returns a group just after SENTINEL FAILOVER: all Sentinels report the new master, but the old
 * one still accepts writes.
 */
static struct world failed_over(void)
{
	struct world w = sentinel_world();

	tick(&w, 1000);
	info_master(&w, NEW, 5100, "");
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, NEW, 1, 0);
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, OLD, 0, OTHER, 0);
	info_replica(&w, OTHER, NEW, 5100);
	tick(&w, 1000);
	info_master(&w, NEW, 5100, LISTED(0, 21003, 5100));
	info_master(&w, OLD, 5900, "");
	return w;
}

/*
 * Starts the action with the node at `port` selected. Any node works, because the menu can be
 * opened from the status line.
 */
static struct run demoting(int port)
{
	struct run r = {.w = failed_over()};

	r.a = open_on(&r.w, &action_demote, port);
	sent(r.a, &r.w);
	no_command(&r); /* the action waits for CLIENT LIST */
	expect_client_list(&r, OLD,
			   "id=7 addr=10.0.0.9:5001 fd=8 name=web age=90 idle=0 flags=N db=0 sub=0 "
			   "psub=0 multi=-1 events=r cmd=set user=default\n");
	return r;
}

static void report_old_master_demoted(struct run *r)
{
	r->w.now += 1000;
	info_replica(&r->w, OLD, NEW, 5200);
	action_follow(r->a, r->w.m, r->w.now);
}

/* Writes that redoubt has buffered for :give-back are not reported as lost. */
static void dialog_shows_buffered_writes_as_kept(void **state)
{
	struct world w = failed_over();
	const struct kept_facts facts = {.state = LOST_WRITES_GROWING,
					 .divergence_id = 1,
					 .writes = 3,
					 .old_master_id = id_at(&w, OLD),
					 .new_master_id = id_at(&w, NEW)};
	struct observation o = observe(&w, ASK_KEPT, 0);
	struct action *a;

	(void)state;
	o.u.kept = &facts;
	apply(&w, &o);
	a = open_on(&w, &action_demote, NEW);
	assert_true(has_line(a, "kept", "writes that only this server has"));
	assert_false(has_line(a, "lost", ""));
	action_free(a);
	world_end(&w);
}

static void dialog_shows_data_loss_and_client_impact(void **state)
{
	struct world w = failed_over();
	struct action *a = open_on(&w, &action_demote, NEW);

	(void)state;
	assert_string_equal(a->sheet.command, "REPLICAOF 127.0.0.1 21002");
	assert_has(a->sheet.target, "127.0.0.1:21001  (master)");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:21001");
	assert_true(has_line(a, "lost", "any writes that only this server has"));
	assert_true(has_line(a, "after it", "it is a replica of 127.0.0.1:21002"));
	assert_true(has_line(a, "clients", "each sees one closed connection"));
	assert_true(has_line(a, "commands", "MULTI; REPLICAOF 127.0.0.1 21002; CLIENT KILL"));
	action_free(a);
	world_end(&w);
}

static void demotion_uses_one_transaction(void **state)
{
	static const int selected[] = {OLD, NEW, OTHER, 26002};

	(void)state;
	for (size_t i = 0; i < 4; i++) {
		struct run r = demoting(selected[i]);

		expect_demotion(&r, ANSWER_OK, "OK 4 1");
		assert_int_equal(r.a->stage, ACTION_ACCEPTED);
		command_is(&r, OLD, "CONFIG REWRITE", ANSWER_OK, "OK");
		no_command(&r);
		report_old_master_demoted(&r);
		/* The action still checks for remaining clients. */
		assert_int_equal(r.a->stage, ACTION_ACCEPTED);
		r.w.now += 3000;
		expect_client_list(&r, OLD,
				   "id=20 addr=10.0.0.9:5010 fd=8 name= age=0 idle=0 flags=N db=0 "
				   "sub=0 psub=0 multi=-1 events=r cmd=ping user=default\n");
		action_follow(r.a, r.w.m, r.w.now);
		assert_int_equal(r.a->stage, ACTION_VERIFIED);
		assert_has(r.a->outcome, "127.0.0.1:21001 replicates from 127.0.0.1:21002 after ");
		assert_null(strstr(r.a->outcome, "clients"));
		assert_has(r.a->outcome, " keys; not known whether the last writes were lost");
		finish(&r);
	}
}

static void result_names_clients_still_on_the_old_master(void **state)
{
	struct run r = demoting(OLD);

	(void)state;
	expect_demotion(&r, ANSWER_OK, "OK 4 1");
	command_is(&r, OLD, "CONFIG REWRITE", ANSWER_REFUSED, "NOPERM no permissions");
	report_old_master_demoted(&r);
	r.w.now += 3000;
	expect_client_list(
	    &r, OLD,
	    "id=19 addr=10.0.0.9:5009 fd=8 name=web age=3 idle=0 flags=N db=0 sub=0 psub=0 "
	    "multi=-1 events=r cmd=set user=default\n");
	r.w.now += 500;
	action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->stage, ACTION_VERIFIED);
	assert_has(r.a->outcome, "; 1 client is still connected to 127.0.0.1:21001: 10.0.0.9 web");
	finish(&r);
}

/*
 * The demotion does not wait for a list of clients that never comes, since writes are lost
 * meanwhile.
 */
static void demotion_proceeds_if_client_list_is_late(void **state)
{
	struct run r = {.w = failed_over()};

	(void)state;
	r.a = open_on(&r.w, &action_demote, OLD);
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 301;
	expect_demotion(&r, ANSWER_REFUSED, "EXECABORT no");
	assert_int_equal(r.a->stage, ACTION_REFUSED);
	finish(&r);
}

static void demotion_needs_replicaof_but_not_client_kill(void **state)
{
	struct run r = {.w = failed_over()};

	(void)state;
	r.a = open_on(&r.w, &action_demote, OLD);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED,
				"ERR value is not an integer or out of range");
	expect_permission_check(&r, "CLIENT KILL TYPE", ANSWER_REFUSED,
				"NOPERM no permissions for 'client|kill'");
	assert_int_equal(r.a->sheet.state, SHEET_CONFIRM);
	action_brief_again(r.a, r.w.m, r.w.now);
	assert_true(has_line(r.a, "clients", "READONLY"));
	sent(r.a, &r.w);
	r.w.now += 301;
	command_is(&r, OLD, "REPLICAOF 127.0.0.1 21002", ANSWER_OK, "OK");
	command_is(&r, OLD, "CONFIG REWRITE", ANSWER_OK, "OK");
	finish(&r);
	r.w = failed_over();
	r.a = open_on(&r.w, &action_demote, OLD);
	expect_permission_check(&r, "REPLICAOF", ANSWER_REFUSED,
				"NOPERM no permissions for 'replicaof'");
	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	finish(&r);
}

/* An immediate failover runs until the old master is demoted, so :demote must not wait for it. */
static void demotion_is_allowed_during_an_immediate_failover(void **state)
{
	struct world w = sentinel_world();
	struct action *a = at_once_sent(&w, OLD);

	(void)state;
	assert_false(action_goes_beside(&action_demote, a));
	a->new_master_id = id_at(&w, NEW);
	assert_true(action_goes_beside(&action_demote, a));
	assert_false(action_goes_beside(&action_failover, a));
	a->by_commands = true;
	assert_false(action_goes_beside(&action_demote, a));
	a->by_commands = false;
	action_free(a);
	world_end(&w);
}

/* --- the Sentinels' view ---------------------------------------------------------------------- */

/* A Sentinel with an older epoch will adopt the newer configuration. */
static void outdated_sentinel_causes_only_a_warning(void **state)
{
	struct world w = failed_over();
	struct action *a;

	(void)state;
	masters(&w, 26003, OLD, 0, 0);
	a = open_on(&w, &action_demote, OLD);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(
	    has_line(a, "Sentinels", "127.0.0.1:26003 still sends clients to the old master"));
	action_free(a);
	world_end(&w);
}

static void disagreeing_sentinels_block_the_demotion(void **state)
{
	struct world w = failed_over();

	(void)state;
	masters(&w, 26003, OLD, 1, 0);
	blocked(&w, &action_demote, OLD,
		"the Sentinels disagree: for 127.0.0.1:26003 this one is the right master");
	world_end(&w);
}

/*
 * The leading Sentinel has the new epoch, but lists the old master until all replicas are
 * reconfigured.
 */
static void unfinished_leader_does_not_block_the_demotion(void **state)
{
	struct world w = failed_over();
	struct action *a;

	(void)state;
	masters(&w, 26003, OLD, 1, SFLAG_FAILOVER_IN_PROGRESS);
	replicas(&w, 26003, NEW, SFLAG_PROMOTED, OTHER, SFLAG_RECONF_SENT);
	a = open_on(&w, &action_demote, OLD);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_false(has_line(a, "Sentinels", ""));
	action_free(a);
	world_end(&w);
}

static void failover_of_new_master_blocks_the_demotion(void **state)
{
	struct world w = failed_over();

	(void)state;
	masters(&w, 26003, NEW, 1, SFLAG_FAILOVER_IN_PROGRESS);
	blocked(&w, &action_demote, OLD, "127.0.0.1:21002 is being replaced: wait up to ");
	world_end(&w);
}

static void preconditions_are_rechecked_before_sending(void **state)
{
	struct world w = failed_over();
	struct action *a = open_on(&w, &action_demote, OLD);

	(void)state;
	info_replica(&w, OLD, NEW, 5200);
	not_sent(a, &w, "it is not a second master");
	blocked(&w, &action_demote, OLD, "it is not a second master");
	info_master(&w, OLD, 5900, "");
	a = open_on(&w, &action_demote, OLD);
	link_lost(&w, NEW);
	not_sent(a, &w, "127.0.0.1:21002 was promoted, but does not answer");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(dialog_shows_buffered_writes_as_kept),
	    cmocka_unit_test(dialog_shows_data_loss_and_client_impact),
	    cmocka_unit_test(demotion_uses_one_transaction),
	    cmocka_unit_test(result_names_clients_still_on_the_old_master),
	    cmocka_unit_test(demotion_proceeds_if_client_list_is_late),
	    cmocka_unit_test(demotion_needs_replicaof_but_not_client_kill),
	    cmocka_unit_test(demotion_is_allowed_during_an_immediate_failover),
	    cmocka_unit_test(outdated_sentinel_causes_only_a_warning),
	    cmocka_unit_test(disagreeing_sentinels_block_the_demotion),
	    cmocka_unit_test(unfinished_leader_does_not_block_the_demotion),
	    cmocka_unit_test(failover_of_new_master_blocks_the_demotion),
	    cmocka_unit_test(preconditions_are_rechecked_before_sending),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
