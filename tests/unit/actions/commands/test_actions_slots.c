/* A half-open slot is closed, unless keys would be lost. */
#include "config.h"

#include "analysis/cluster/open_slots.h"

#include "tests/unit/helpers/members.h"

/* Returns a cluster in which a slot has been open for 16 s, only at 7001. */
static struct world half_open(const char *open)
{
	struct world w = cluster_world();
	char text[400];

	snprintf(text, sizeof(text),
		 CID1 " 127.0.0.1:7001@17001 myself,master - 0 0 1 connected 0-5460 %s\n", open);
	cluster_nodes(&w, 7001, text);
	w.now += 1000;
	report_nodes(&w, 7002, "");
	report_nodes(&w, 7003, "");
	w.now += 15000;
	cluster_nodes(&w, 7001, text);
	return w;
}

/* Replies to the dialog's permission check, then to its COUNTKEYSINSLOT requests. */
static void reply_key_counts(struct world *w, struct action *a, const char *keys)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	assert_int_equal(action_ask(a, w->m, argv, w->now), 4);
	action_asked(a, ANSWER_REFUSED, "ERR Invalid or out of range slot", w->now, &facts);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(action_ask(a, w->m, argv, w->now), 3);
		assert_string_equal(argv[1], "COUNTKEYSINSLOT");
		action_asked(a, ANSWER_OK, i == 0 ? keys : "0", w->now, &facts);
		action_brief_again(a, w->m, w->now);
	}
	assert_int_equal(action_ask(a, w->m, argv, w->now), 0);
}

static void half_open_slot_is_closed_after_counting_keys(void **state)
{
	struct world w = half_open("[42->-" CID2 "]");
	struct action *a = open_on(&w, &action_close_slot, 7001);
	struct action_command c;

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER SETSLOT 42 STABLE");
	assert_string_equal(a->sheet.target, "127.0.0.1:7001  (master)");
	assert_true(
	    has_line(a, "now", "slot 42 is half-open from 127.0.0.1:7001 to 127.0.0.1:7002"));
	assert_true(has_line(a, "keys", "being counted"));
	reply_key_counts(&w, a, "0");
	assert_true(has_line(a, "keys", "none of this slot at another master"));
	sent(a, &w);
	for (size_t i = 0; i < 2; i++) {
		assert_true(action_next(a, w.m, w.now, &c));
		assert_string_equal(c.argv[1], "COUNTKEYSINSLOT");
	}
	assert_false(action_next(a, w.m, w.now, &c));
	action_replied(a, w.m, 0, ANSWER_OK, "0", w.now);
	assert_false(action_next(a, w.m, w.now, &c));
	action_replied(a, w.m, 1, ANSWER_OK, "0", w.now);
	assert_true(action_next(a, w.m, w.now, &c));
	assert_string_equal(c.argv[3], "STABLE");
	assert_int_equal(c.node_id, id_at(&w, 7001));
	action_replied(a, w.m, 2, ANSWER_OK, "OK", w.now);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 1000;
	report_nodes(&w, 7001, "");
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	world_end(&w);
}

/* Some keys were migrated before the reshard was interrupted. */
static void slot_stays_open_if_keys_would_be_lost(void **state)
{
	struct world w = half_open("[42->-" CID2 "]");
	struct action *a = open_on(&w, &action_close_slot, 7001);
	struct action_command c;

	(void)state;
	reply_key_counts(&w, a, "12");
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "closing it would lose keys");
	assert_true(has_line(a, "keys", "12 of this slot at 127.0.0.1:7002"));
	assert_true(has_line(a, "to do", "finish the migration"));
	action_free(a);
	/* The keys arrive after the dialog was opened. */
	a = open_on(&w, &action_close_slot, 7001);
	reply_key_counts(&w, a, "0");
	sent(a, &w);
	while (action_next(a, w.m, w.now, &c))
		;
	action_replied(a, w.m, 0, ANSWER_OK, "3", w.now);
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "nothing was changed: 3 keys of this slot are at 127.0.0.1:7002");
	assert_false(action_next(a, w.m, w.now, &c));
	action_free(a);
	link_lost(&w, 7003);
	blocked(&w, &action_close_slot, 7001,
		"127.0.0.1:7003 does not answer: keys of slot 42 may be");
	world_end(&w);
}

/* Only keys at the importing node could become unreachable. */
static void importing_slot_counts_keys_only_at_the_importer(void **state)
{
	struct world w = half_open("[6000-<-" CID2 "]");
	struct action *a = open_on(&w, &action_close_slot, 7002);
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER SETSLOT 6000 STABLE");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7001");
	action_ask(a, w.m, argv, w.now);
	action_asked(a, ANSWER_REFUSED, "ERR Invalid or out of range slot", w.now, &facts);
	assert_int_equal(action_ask(a, w.m, argv, w.now), 3);
	assert_int_equal(a->may.node_id, id_at(&w, 7001));
	action_asked(a, ANSWER_OK, "0", w.now, &facts);
	assert_int_equal(action_ask(a, w.m, argv, w.now), 0);
	action_free(a);
	/*
	 * The operator confirms with the address of the node that has the open slot, whichever node
	 * is selected.
	 */
	a = open_on(&w, &action_close_slot, 7003);
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7001");
	action_free(a);
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"));
	blocked(&w, &action_close_slot, 7003, "none of its slots is half-open");
	world_end(&w);
}

/* COUNTKEYSINSLOT sees only the selected database. */
static void keys_are_counted_in_every_database(void **state)
{
	struct world w = half_open("[42->-" CID2 "]");
	char argv[ACTION_ASK_ARGV][NAME_BYTES], selected[NAME_BYTES] = "0";
	struct action_facts facts;
	struct action *a;

	(void)state;
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "db2:keys=20,expires=0\r\n");
	a = open_on(&w, &action_close_slot, 7001);
	action_ask(a, w.m, argv, w.now);
	action_asked(a, ANSWER_REFUSED, "ERR Invalid slot", w.now, &facts);
	while (action_ask(a, w.m, argv, w.now) > 0) {
		bool is_select = strcmp(argv[0], "SELECT") == 0;

		if (is_select)
			memcpy(selected, argv[1], sizeof(selected));
		action_asked(a, ANSWER_OK,
			     is_select            ? "OK"
			     : selected[0] == '2' ? "20"
						  : "0",
			     w.now, &facts);
	}
	action_brief_again(a, w.m, w.now);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_true(has_line(a, "keys", "20 of this slot at 127.0.0.1:7002, database 2"));
	assert_string_equal(selected, "0");
	action_free(a);
	world_end(&w);
}

static void refused_select_keeps_the_slot_open(void **state)
{
	struct world w = half_open("[42->-" CID2 "]");
	struct action_command c;
	struct action *a;

	(void)state;
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "db2:keys=20,expires=0\r\n");
	a = open_on(&w, &action_close_slot, 7001);
	sent(a, &w);
	assert_true(action_next(a, w.m, w.now, &c));
	assert_string_equal(c.argv[0], "SELECT");
	action_replied(a, w.m, 0, ANSWER_REFUSED, "NOPERM", w.now);
	assert_int_equal(a->stage, ACTION_FAILED);
	action_free(a);
	world_end(&w);
}

/* --- slots without an owner ------------------------------------------------------------------- */

#define UNOWNED_SLOT 7003

/* No node has the slots 7000 to 7039. Each master has keys. */
static struct world with_unowned_slots(const char *version)
{
	struct world w = cluster_world();

	for (int port = 7001; port <= 7003; port++)
		infof(&w, id_at(&w, port),
		      "redis_version:%s\r\nredis_mode:cluster\r\nrun_id:%040d\r\nrole:master\r\n"
		      "# Keyspace\r\ndb0:keys=5,expires=0\r\n",
		      version, port);
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-6999 7040-10922"));
	return w;
}

/*
 * Opens the step, and answers its queries. The masters from port `first` to `last` have one key in an
 * unowned slot. Each has its other keys in its first slot.
 */
static struct action *count_keys(struct world *w, int first, int last)
{
	const struct action_context on = {.deployment_id = only_deployment(w)->id};
	struct action *a = action_open(&action_cover_slots, &on, w->m, NULL, w->now);
	struct action_query q;

	assert_int_equal(a->sheet.state, SHEET_ASKS);
	while (a->kind->inquire(a, w->m, w->now, &q)) {
		const struct node *n = model_node(w->m, q.node_id);
		struct query_reply r = {.answer = ANSWER_OK, .why = "", .number = 5};
		bool is_holder = n->addr.port >= first && n->addr.port <= last;
		long slot = q.argv[2] ? strtol(q.argv[2], NULL, 10) : -1;

		if (slot == n->member->slots[0].first)
			r.number = 5 - is_holder;
		else if (slot >= 0)
			r.number =
			    slot == UNOWNED_SLOT && is_holder && !hides_keys_of_other_slots(n);
		a->kind->informed(a, w->m, &r, w->now);
	}
	return a;
}

static void unowned_slots_go_to_the_master_with_their_keys(void **state)
{
	static const char *const versions[] = {"7.0.15", "8.8.0", "6.2.14"};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		struct world w = with_unowned_slots(versions[i]);
		struct action *a = count_keys(&w, 7002, 7002);

		assert_int_equal(a->sheet.state, SHEET_CONFIRM);
		assert_int_equal(a->target_ids[0], id_at(&w, 7002));
		assert_string_equal(a->sheet.command,
				    i < 2 ? "CLUSTER ADDSLOTSRANGE 7000 7039"
					  : "CLUSTER ADDSLOTS 7000 7001 7002 7003 7004 7005");
		assert_true(action_recheck(a, w.m, w.now));
		action_free(a);
		world_end(&w);
	}
}

static void unowned_slots_need_exactly_one_master_with_keys(void **state)
{
	struct world w = with_unowned_slots("7.0.15");
	struct action *a = count_keys(&w, 7001, 7002);

	(void)state;
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "several servers have keys");
	action_free(a);
	a = count_keys(&w, 0, 0);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "no running server has keys");
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unowned_slots_go_to_the_master_with_their_keys),
	    cmocka_unit_test(unowned_slots_need_exactly_one_master_with_keys),
	    cmocka_unit_test(keys_are_counted_in_every_database),
	    cmocka_unit_test(refused_select_keeps_the_slot_open),
	    cmocka_unit_test(half_open_slot_is_closed_after_counting_keys),
	    cmocka_unit_test(slot_stays_open_if_keys_would_be_lost),
	    cmocka_unit_test(importing_slot_counts_keys_only_at_the_importer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
