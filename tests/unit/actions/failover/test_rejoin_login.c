/* The failover dialog's warning about a master without masterauth, and when it reads that setting. */
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/config_said.h"

enum { MASTER = 21001, SUCCESSOR = 21002 };
enum { EMPTY, SET };

static struct world w;
static struct action *a;

static void connect_without_password(int port)
{
	struct link_facts link = {.state = LINK_UP, .open = true};
	struct observation seen = observe(&w, ASK_LINK, id_at(&w, port));

	seen.u.link = &link;
	apply(&w, &seen);
}

static int open_dialog(void **state)
{
	(void)state;
	w = known_world();
	apply_config_reply(&w, MASTER, "min-replicas-to-write", "0");
	apply_config_reply(&w, SUCCESSOR, "min-replicas-to-write", "0");
	a = open_on(&w, &action_failover, SUCCESSOR);
	a->on.is_attended = true;
	return 0;
}

static int close_dialog(void **state)
{
	(void)state;
	action_free(a);
	return world_end(&w);
}

static void reply(int port, const char *setting, int64_t is_set)
{
	struct action_query q;

	assert_true(a->kind->inquire(a, w.m, w.now, &q));
	assert_int_equal(q.node_id, id_at(&w, port));
	assert_int_equal(q.parser, READS_IS_SET);
	assert_string_equal(q.argv[2], setting);
	a->kind->informed(
	    a, w.m,
	    &(struct query_reply){.answer = is_set == FACT_UNKNOWN ? ANSWER_REFUSED : ANSWER_OK,
				  .number = is_set},
	    w.now);
}

static bool sends_query(void)
{
	struct action_query q;

	return a->kind->inquire(a, w.m, w.now, &q);
}

static void assert_silent(void)
{
	w.now += 2000;
	assert_false(sends_query());
	assert_false(has_line(a, "old master", "masterauth"));
}

static void the_warning_lasts_until_the_password_is_set(void **state)
{
	(void)state;
	reply(MASTER, "masterauth", EMPTY);
	reply(SUCCESSOR, "masterauth", SET);
	reply(SUCCESSOR, "masteruser", EMPTY);
	assert_true(has_line(a, "old master",
			     "21001 has no masterauth, so it cannot log in to 127.0.0.1:21002"));
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_false(sends_query());
	w.now += 2000;
	reply(MASTER, "masterauth", SET);
	assert_silent();
}

static void a_user_for_replication_leaves_a_doubt(void **state)
{
	(void)state;
	reply(MASTER, "masterauth", EMPTY);
	reply(SUCCESSOR, "masterauth", SET);
	reply(SUCCESSOR, "masteruser", SET);
	assert_true(has_line(a, "old master", "may be unable to log in"));
}

static void only_the_successor_has_a_password(void **state)
{
	(void)state;
	connect_without_password(MASTER);
	reply(MASTER, "masterauth", EMPTY);
	reply(SUCCESSOR, "masterauth", EMPTY);
	assert_true(has_line(a, "old master", "cannot log in"));
}

static void replicas_that_need_no_login_cause_no_warning(void **state)
{
	(void)state;
	reply(MASTER, "masterauth", EMPTY);
	reply(SUCCESSOR, "masterauth", EMPTY);
	assert_silent();
}

static void a_failed_read_is_silent_and_not_repeated(void **state)
{
	(void)state;
	reply(MASTER, "masterauth", FACT_UNKNOWN);
	assert_silent();
}

static void nothing_is_read_where_config_is_denied(void **state)
{
	(void)state;
	apply_array_reply(&w, MASTER, ASK_CONFIG, NULL);
	assert_silent();
}

static void nothing_is_read_for_an_open_successor(void **state)
{
	(void)state;
	connect_without_password(SUCCESSOR);
	assert_silent();
}

static void nothing_is_read_for_scripts_or_after_the_confirmation(void **state)
{
	(void)state;
	a->on.is_attended = false;
	assert_false(sends_query());
	sent(a, &w);
	a->on.is_attended = true;
	assert_false(sends_query());
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, open_dialog, close_dialog)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_warning_lasts_until_the_password_is_set),
	    TEST(a_user_for_replication_leaves_a_doubt),
	    TEST(only_the_successor_has_a_password),
	    TEST(replicas_that_need_no_login_cause_no_warning),
	    TEST(a_failed_read_is_silent_and_not_repeated),
	    TEST(nothing_is_read_where_config_is_denied),
	    TEST(nothing_is_read_for_an_open_successor),
	    TEST(nothing_is_read_for_scripts_or_after_the_confirmation),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
