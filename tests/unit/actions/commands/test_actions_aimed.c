/* stop-script and disconnect: their refusals, each kind of reply, and their time limits. */
#include "tests/unit/actions/commands/aimed.h"
#include "tests/unit/helpers/client_lines.h"

/* --- stop-script --- */

static void run_script(struct world *w, int port, const char *error)
{
	apply_text_reply(w, port, ASK_INFO, NULL, REPLY_ERROR, error);
}

static struct action *kill_script(struct world *w, int port, enum answer reply, const char *text)
{
	run_script(w, port, BUSY_WITH("SCRIPT"));
	struct action *a = open_on(w, &action_stop_script, port);

	sent(a, w);
	action_replied(a, w->m, 0, reply, text, w->now);
	return a;
}

static void test_script_command(void **state)
{
	static const struct {
		const char *error, *command, *blocked;
	} cases[] = {
	    {NULL, "", "no server answers BUSY"},
	    {BUSY_WITH("SCRIPT"), "SCRIPT KILL", ""},
	    {BUSY_WITH("FUNCTION"), "FUNCTION KILL", ""},
	    {"BUSY Redis is busy running a module command.", "", "a command of a module"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();

		if (cases[i].error)
			run_script(&w, 21003, cases[i].error);
		struct action *a = open_on(&w, &action_stop_script, 21001);

		assert_int_equal(applies(&w, a), cases[i].error != NULL);
		assert_string_equal(a->sheet.command, cases[i].command);
		assert_has(a->blocked, cases[i].blocked);
		assert_int_equal(a->sheet.state,
				 cases[i].blocked[0] ? SHEET_BLOCKED : SHEET_CONFIRM);
		if (cases[i].error)
			assert_int_equal(target_port(&w, a, 0), 21003);
		action_free(a);
		world_end(&w);
	}
}

static void test_script_replies(void **state)
{
	static const struct {
		int port;
		enum answer answer;
		const char *text;
		enum action_stage stage;
		const char *outcome;
		bool advises_failover;
	} cases[] = {
	    {21001, ANSWER_OK, "OK", ACTION_ACCEPTED, "OK, waiting until", false},
	    {21001, ANSWER_TIMEOUT, NULL, ACTION_SENT, "no reply in time, waiting until", false},
	    {21001, ANSWER_REFUSED, "NOTBUSY No scripts", ACTION_VERIFIED, "had ended by itself",
	     false},
	    {21001, ANSWER_REFUSED, "ERR no", ACTION_REFUSED, "refused: ERR no", false},
	    {21001, ANSWER_REFUSED, "UNKILLABLE Sorry", ACTION_REFUSED, "it has written", true},
	    {21002, ANSWER_REFUSED, "UNKILLABLE Sorry", ACTION_REFUSED, "it has written", false},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();
		struct action *a = kill_script(&w, cases[i].port, cases[i].answer, cases[i].text);

		assert_has(a->outcome, cases[i].outcome);
		assert_int_equal(a->stage, cases[i].stage);
		assert_int_equal(has_line(a, "fail over", "the Sentinels do that"),
				 cases[i].advises_failover);
		assert_int_equal(has_line(a, "stop it", "unsaved writes"), cases[i].port == 21002);
		action_free(a);
		world_end(&w);
	}
}

static void test_script_time_limits(void **state)
{
	static const struct {
		enum answer answer;
		int64_t limit_ms;
		enum action_stage stage;
	} cases[] = {{ANSWER_OK, 10000, ACTION_FAILED}, {ANSWER_TIMEOUT, 20000, ACTION_UNKNOWN}};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();
		struct action *a = kill_script(&w, 21001, cases[i].answer, "text");

		follow_after(&w, a, a->sent_ms + cases[i].limit_ms - w.now);
		assert_false(action_is_over(a));
		assert_string_equal(due_query(&w, a), "");
		follow_after(&w, a, 1);
		assert_int_equal(a->stage, cases[i].stage);
		action_free(a);
		world_end(&w);
	}
}

static void test_script_names_only_a_single_sender(void **state)
{
	static const struct {
		struct client_entry second;
		const char *sender;
	} cases[] = {
	    {{.name = "web"}, "; likely sent by report"},
	    {{.name = "report", .runs_script = true}, "; likely sent by report"},
	    {{.name = "web", .runs_script = true}, ""},
	};
	char outcome[SENTENCE_BYTES];

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct client_entry entries[] = {{.name = "report", .runs_script = true},
						 cases[i].second};
		const struct client_list_reply list = {.clients = entries, .count = 2};
		struct world w = known_world();
		struct action *a = kill_script(&w, 21001, ANSWER_OK, "OK");

		info_master(&w, 21001, 5000, "");
		follow_after(&w, a, 1);
		assert_false(action_is_over(a));
		answer(&w, a, "21001 CLIENT LIST", (struct query_reply){.clients = &list});
		assert_string_equal(due_query(&w, a), "");
		follow_after(&w, a, 1);
		text_format(outcome, sizeof(outcome),
			    "a script has ended, and the server answers again%s", cases[i].sender);
		assert_result(a, ACTION_VERIFIED, outcome);
		action_free(a);
		world_end(&w);
	}
}

/* --- disconnect --- */

#define LIST "21001 CLIENT LIST"
#define PEER(its_kind, ip, number, its_name, ...)                                                  \
	{                                                                                          \
		.kind = its_kind, .host = ip, .id = number, .port = number, .name = its_name,      \
		__VA_ARGS__                                                                        \
	}
#define CLIENT(...) PEER(CLIENT_APPLICATION, "10.0.0.7", __VA_ARGS__)

static struct client_entry clients[] = {
    CLIENT(1, "web", .user = "app", .command = "get"),
    CLIENT(2, "web", .user = "admin", .command = "keys"),
    PEER(CLIENT_APPLICATION, "10.0.0.8", 3, "web", .unread_bytes = CLIENT_UNREAD_BYTES),
    CLIENT(4, "", .command = "info", .unread_bytes = CLIENT_UNREAD_BYTES - 1),
    PEER(CLIENT_MONITOR, "10.0.0.7", 5, "web", .command = "monitor"),
    PEER(CLIENT_MONITOR, "10.0.0.8", 6, "debug", .command = "monitor"),
};

static struct query_reply list_of_clients(struct client_entry *entries, size_t count,
					  size_t left_out)
{
	static struct client_list_reply list;

	list = (struct client_list_reply){.clients = entries, .count = count, .left_out = left_out};
	return (struct query_reply){.clients = &list};
}

static struct action *open_disconnect(struct world *w, struct action_target aim)
{
	*w = known_world();
	return open_aimed(
	    w, aim.kind == ACTION_TARGET_MONITORS ? &action_end_monitor : &action_disconnect, 21001,
	    aim);
}

/* Returns the ids of the connections that the dialog lists, or why it is blocked. */
static const char *listed_ids(const struct action *a)
{
	static char ids[SENTENCE_BYTES];

	ids[0] = '\0';
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (text_starts_with(a->sheet.lines[i].label, "id "))
			text_append(ids, sizeof(ids), "%s", a->sheet.lines[i].label + 3);
	return a->sheet.state == SHEET_CONFIRM ? ids : a->sheet.outcome;
}

#define APPLICATION .kind = ACTION_TARGET_APPLICATION
#define CONNECTION  .kind = ACTION_TARGET_CONNECTION, .host = "10.0.0.7"
#define GONE        "that client is not connected now"

static void test_which_clients_match(void **state)
{
	static const struct {
		struct action_target aim;
		size_t left_out;
		const char *ids;
	} cases[] = {
	    {{APPLICATION, .name = "web"}, 0, "123"},
	    {{APPLICATION, .name = "web", .host = "10.0.0.7"}, 0, "12"},
	    {{APPLICATION, .name = "web", .user = "admin"}, 0, "2"},
	    {{APPLICATION, .name = ""},
	     0,
	     "they may be other redoubts: select a single connection"},
	    {{APPLICATION, .name = "we"}, 0, GONE},
	    {{APPLICATION, .name = "we"},
	     1,
	     "it is not among the first 10,000 clients, and redoubt reads no more"},
	    {{CONNECTION, .port = 4}, 0, "4"},
	    {{CONNECTION, .port = 3}, 0, GONE},
	    {{CONNECTION, .port = 1, .name = "we"}, 0, "1"},
	    {{CONNECTION, .port = 1, .name = "other"}, 0, GONE},
	    {{CONNECTION, .port = 1, .client_id = 1}, 0, "1"},
	    {{CONNECTION, .port = 1, .client_id = 9}, 0, GONE},
	    {{CONNECTION, .port = 9, .name = "web", .command = "KEYS"}, 0, "2"},
	    {{CONNECTION, .port = 9, .command = "INFO"}, 0, GONE},
	    {{.kind = ACTION_TARGET_MONITORS}, 0, "56"},
	    {{.kind = ACTION_TARGET_MONITORS, .name = "web", .host = "10.0.0.7"}, 0, "5"},
	    {{.kind = ACTION_TARGET_MONITORS, .name = "web", .host = "10.0.0.8"},
	     0,
	     "no MONITOR runs there"},
	    {{.kind = ACTION_TARGET_SLOW_READERS}, 0, "3"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = open_disconnect(&w, cases[i].aim);

		assert_true(applies(&w, a));
		assert_int_equal(action_applies(&action_disconnect, &a->on, w.m, w.now),
				 a->kind == &action_disconnect);
		assert_int_equal(action_applies(&action_end_monitor, &a->on, w.m, w.now),
				 a->kind == &action_end_monitor);
		answer(&w, a, LIST, list_of_clients(clients, COUNT(clients), cases[i].left_out));
		assert_string_equal(listed_ids(a), cases[i].ids);
		assert_string_equal(due_query(&w, a), "");
		action_free(a);
		world_end(&w);
	}
}

/* Confirms the disconnection of the first two clients. */
static struct action *confirm_disconnect(struct world *w)
{
	struct action *a = open_disconnect(
	    w, (struct action_target){APPLICATION, .name = "web", .host = "10.0.0.7"});

	answer(w, a, LIST, list_of_clients(clients, 2, 0));
	sent(a, w);
	return a;
}

static struct action *close_both(struct world *w, enum answer reply, const char *first,
				 const char *second)
{
	struct action *a = confirm_disconnect(w);
	struct action_command c;

	answer(w, a, LIST, list_of_clients(clients, 2, 0));
	assert_false(action_next(a, w->m, w->now, &c));
	answer(w, a, "21001 INFO server",
	       bytes("\nrun_id:0000000000000000000000000000000000021001\r"));
	for (int id = 1; id <= 2; id++) {
		assert_true(action_next(a, w->m, w->now, &c));
		assert_int_equal(c.argv[3][0], '0' + id);
	}
	assert_false(action_next(a, w->m, w->now, &c));
	assert_string_equal(due_query(w, a), "");
	action_replied(a, w->m, 0, ANSWER_OK, first, w->now);
	assert_int_equal(a->stage, ACTION_SENT);
	action_replied(a, w->m, 1, reply, second, w->now);
	return a;
}

static void test_failed_check_closes_nothing(void **state)
{
	struct world w;
	struct action *a = confirm_disconnect(&w);

	(void)state;
	answer(&w, a, LIST, lost);
	answer(&w, a, LIST, list_of_clients(clients, 2, 0));
	answer(&w, a, "21001 INFO server", denied);
	assert_result(
	    a, ACTION_FAILED,
	    "nothing was closed, since the check failed: the user lacks +info: NOPERM no");
	action_free(a);
	world_end(&w);

	a = open_disconnect(&w, (struct action_target){APPLICATION, .name = "web"});
	answer(&w, a, LIST, denied);
	assert_string_equal(listed_ids(a),
			    "its clients are not known: the user lacks +client|list: NOPERM no");
	action_free(a);
	world_end(&w);
}

static void test_kill_replies(void **state)
{
	static const struct {
		const char *first;
		enum answer answer;
		const char *second;
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {"1", ANSWER_OK, "1", ACTION_ACCEPTED, "closed 2 connections of 2 clients;"},
	    {"0", ANSWER_OK, "1", ACTION_ACCEPTED, "closed 1 connection of"},
	    {"0", ANSWER_OK, "0", ACTION_FAILED, "that client has just left"},
	    {"1", ANSWER_LOST, NULL, ACTION_UNKNOWN, "1 of 2 were closed, more may be"},
	    {"1", ANSWER_REFUSED, "NOPERM no", ACTION_REFUSED, "the user lacks +client|kill"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = close_both(&w, cases[i].answer, cases[i].first, cases[i].second);

		assert_has(a->outcome, cases[i].outcome);
		assert_int_equal(a->stage, cases[i].stage);
		action_free(a);
		world_end(&w);
	}
}

static void test_whether_the_client_is_back(void **state)
{
	static const struct {
		struct client_entry client;
		size_t left_out;
		enum action_stage stage;
	} cases[] = {
	    {CLIENT(7, "web", .user = "app", .age_s = 11), 0, ACTION_FAILED},
	    {CLIENT(7, "web", .user = "admin"), 1, ACTION_FAILED},
	    {CLIENT(7, "web", .user = "app", .age_s = 12), 0, ACTION_VERIFIED},
	    {CLIENT(2, "web", .user = "app"), 0, ACTION_VERIFIED},
	    {CLIENT(7, "web", .user = "other"), 0, ACTION_VERIFIED},
	    {PEER(CLIENT_MONITOR, "10.0.0.7", 7, "web", .user = "app"), 0, ACTION_VERIFIED},
	    {PEER(CLIENT_APPLICATION, "10.0.0.8", 7, "web", .user = "app"), 0, ACTION_VERIFIED},
	    {CLIENT(7, "other", .user = "app"), 0, ACTION_VERIFIED},
	    {CLIENT(7, "other", .user = "app"), 1, ACTION_UNKNOWN},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct client_entry client = cases[i].client;
		struct world w;
		struct action *a = close_both(&w, ANSWER_OK, "1", "1");

		w.now += 9999;
		assert_string_equal(due_query(&w, a), "");
		w.now++;
		answer(&w, a, LIST, list_of_clients(&client, 1, cases[i].left_out));
		if (a->stage != cases[i].stage)
			fail_msg("case %zu: %s", i, a->outcome);
		action_free(a);
		world_end(&w);
	}
}

static void test_action_for_each_aim(void **state)
{
	static const struct {
		struct action_target aim;
		const struct action_kind *kind;
	} cases[] = {
	    {{.cause = PROBLEM_SCRIPT_RUNS}, &action_stop_script},
	    {{.cause = PROBLEM_HOT_SHARD}, &action_hot_keys},
	    {{.kind = ACTION_TARGET_MONITORS}, &action_end_monitor},
	    {{.kind = ACTION_TARGET_STUCK}, &action_disconnect_stuck},
	    {{.has_key = true}, &action_look_at_key},
	    {{.kind = ACTION_TARGET_CONNECTION}, &action_disconnect},
	    {{.kind = ACTION_TARGET_CONNECTION, .has_key = true}, &action_disconnect},
	    {{.kind = ACTION_TARGET_CONNECTION, .has_key = true, .cause = PROBLEM_SLOW_BIG_KEY},
	     &action_look_at_key},
	    {{0}, NULL},
	};
	struct world w = known_world();

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++)
		assert_ptr_equal(action_for_aim(w.m, &(struct action_context){.aim = cases[i].aim}),
				 cases[i].kind);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_script_command),
	    cmocka_unit_test(test_script_replies),
	    cmocka_unit_test(test_script_time_limits),
	    cmocka_unit_test(test_script_names_only_a_single_sender),
	    cmocka_unit_test(test_which_clients_match),
	    cmocka_unit_test(test_failed_check_closes_nothing),
	    cmocka_unit_test(test_kill_replies),
	    cmocka_unit_test(test_whether_the_client_is_back),
	    cmocka_unit_test(test_action_for_each_aim),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
