/* hot-keys and look-at-key: their refusals, each kind of reply, and their time limits. */
#include "tests/unit/actions/commands/aimed.h"

/* --- hot-keys --- */

#define HOTKEYS_GET "21001 HOTKEYS GET"

static const struct hot_keys_facts no_session = {0};
static const struct hot_keys_facts running = {
    .has_session = true, .is_active = true, .started_wall_ms = 7, .duration_ms = 3000};
static const struct hot_keys_facts finished = {.has_session = true,
					       .started_wall_ms = 7,
					       .duration_ms = 10000,
					       .all_us = 200,
					       .all_bytes = 100,
					       .items = {{"cart:1", 150, 10, FACT_UNKNOWN}},
					       .count = 1};

static struct query_reply keys(const struct hot_keys_facts *facts)
{
	return (struct query_reply){.hot_keys = facts};
}

static struct action *open_hot_keys(struct world *w, const char *version)
{
	*w = known_world();
	infof(w, id_at(w, 21001),
	      "# Server\r\n%s\r\nredis_mode:standalone\r\nrun_id:%040d\r\nrole:master\r\n", version,
	      21001);
	return open_on(w, &action_hot_keys, 21001);
}

static struct action *start_session(struct world *w, enum answer reply, const char *text)
{
	struct action *a = open_hot_keys(w, "redis_version:8.6.0");
	struct action_command c;

	answer(w, a, HOTKEYS_GET, keys(&no_session));
	assert_string_equal(due_query(w, a), "");
	sent(a, w);
	assert_false(action_next(a, w->m, w->now, &c));
	answer(w, a, HOTKEYS_GET, keys(&no_session));
	assert_string_equal(due_query(w, a), "");
	assert_true(action_next(a, w->m, w->now, &c));
	assert_string_equal(c.argv[1], "START");
	assert_false(action_next(a, w->m, w->now, &c));
	action_replied(a, w->m, 0, reply, text, w->now);
	return a;
}

static struct action *measure(struct world *w)
{
	struct action *a = start_session(w, ANSWER_OK, "OK");

	answer(w, a, HOTKEYS_GET, keys(&running));
	w->now += 9999;
	assert_string_equal(due_query(w, a), "");
	w->now++;
	return a;
}

#define VALKEY(version) "redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:" version

static void test_hot_keys_first_reply(void **state)
{
	static const struct hot_keys_facts counted = {
	    .items = {{"cart:1", FACT_UNKNOWN, FACT_UNKNOWN, 40}}, .count = 1};
	static const struct {
		const char *version;
		const struct hot_keys_facts *facts; /* NULL: it sends no query */
		enum sheet_state state;
		const char *outcome, *label, *line;
	} cases[] = {
	    {"redis_version:8.4.0", NULL, SHEET_BLOCKED, "this is Redis 8.4.0", "to copy",
	     "redis-cli"},
	    {VALKEY("9.1.0"), NULL, SHEET_BLOCKED, "this is Valkey 9.1.0", "to copy", "valkey-cli"},
	    {"redis_version:8.6.0", &no_session, SHEET_CONFIRM, "", "then", "for 10 s"},
	    {"redis_version:8.6.0", &finished, SHEET_BLOCKED, "is over and took 10 s", "to copy",
	     "HOTKEYS RESET"},
	    {"redis_version:8.6.0", &running, SHEET_BLOCKED, "has run for 3 s", NULL, NULL},
	    {VALKEY("9.2.0"), &no_session, SHEET_BLOCKED, "no hot key", "to copy", "hotkeys-top-k"},
	    {VALKEY("9.2.0"), &counted, SHEET_DONE, "accesses per second", "40/s", "cart:1"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = open_hot_keys(&w, cases[i].version);

		assert_int_equal(applies(&w, a), cases[i].facts != NULL);
		if (cases[i].facts)
			answer(&w, a, HOTKEYS_GET, keys(cases[i].facts));
		assert_string_equal(due_query(&w, a), "");
		assert_has(a->sheet.outcome, cases[i].outcome);
		assert_int_equal(a->sheet.state, cases[i].state);
		assert_true(cases[i].label ? has_line(a, cases[i].label, cases[i].line)
					   : a->sheet.line_count == 0);
		action_free(a);
		world_end(&w);
	}
}

static void test_hot_keys_retries_a_lost_query(void **state)
{
	struct world w;
	struct action *a = open_hot_keys(&w, "redis_version:8.6.0");

	(void)state;
	w.now += TARGETED_RETRY_MS - 1;
	answer(&w, a, HOTKEYS_GET, lost);
	assert_int_equal(a->sheet.state, SHEET_ASKS);
	w.now++;
	answer(&w, a, HOTKEYS_GET, lost);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_string_equal(due_query(&w, a), "");
	action_free(a);
	world_end(&w);
}

static void test_hot_keys_start_replies(void **state)
{
	static const struct {
		enum answer answer;
		const char *text;
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {ANSWER_OK, "OK", ACTION_ACCEPTED, "measuring for 10 s"},
	    {ANSWER_REFUSED, "NOPERM no", ACTION_REFUSED,
	     "refused: the user lacks +hotkeys|start: NOPERM no"},
	    {ANSWER_REFUSED, "ERR no", ACTION_REFUSED, "refused: ERR no"},
	    {ANSWER_LOST, "closed", ACTION_UNKNOWN, "closed: a session may run for 10 s"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = start_session(&w, cases[i].answer, cases[i].text);

		assert_result(a, cases[i].stage, cases[i].outcome);
		assert_string_equal(due_query(&w, a), action_is_over(a) ? "" : HOTKEYS_GET);
		action_free(a);
		world_end(&w);
	}
}

static void test_hot_keys_results(void **state)
{
	static const struct hot_keys_facts foreign = {.has_session = true, .started_wall_ms = 8};
	static const struct hot_keys_facts idle = {.has_session = true, .started_wall_ms = 7};
	const struct query_reply ok = {0};
	const struct {
		struct query_reply result;
		const struct query_reply *reset; /* NULL: it resets nothing */
		enum action_stage stage;
		const char *outcome;
	} cases[] = {
	    {keys(&finished), &ok, ACTION_VERIFIED,
	     "the hottest key took 75 % of the time in commands"},
	    {keys(&idle), &ok, ACTION_VERIFIED, "no key was used"},
	    {keys(&idle), &lost, ACTION_VERIFIED,
	     "no key was used; the result stays in the server: closed"},
	    {keys(&foreign), NULL, ACTION_FAILED,
	     "somebody else has reset the session, or started another one"},
	    {keys(&no_session), NULL, ACTION_FAILED,
	     "somebody else has reset the session, or started another one"},
	    {denied, NULL, ACTION_FAILED,
	     "its result was not read: the user lacks +hotkeys|get: NOPERM no"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w;
		struct action *a = measure(&w);

		answer(&w, a, HOTKEYS_GET, cases[i].result);
		if (cases[i].reset)
			answer(&w, a, "21001 HOTKEYS RESET", *cases[i].reset);
		assert_result(a, cases[i].stage, cases[i].outcome);
		assert_int_equal(has_line(a, "75 % of time", "cart:1  (10 % of bytes)"), i == 0);
		action_free(a);
		world_end(&w);
	}
}

static void test_hot_keys_session_that_does_not_end(void **state)
{
	struct world w;
	struct action *a = measure(&w);

	(void)state;
	w.now += TARGETED_RETRY_MS;
	answer(&w, a, HOTKEYS_GET, keys(&running));
	assert_false(action_is_over(a));
	assert_string_equal(due_query(&w, a), "");
	w.now += 300;
	answer(&w, a, HOTKEYS_GET, keys(&running));
	assert_result(a, ACTION_UNKNOWN, "the session does not end: HOTKEYS STOP ends it");
	action_free(a);
	world_end(&w);
}

/* --- look-at-key --- */

#define FETCH "21001 SLOWLOG GET 128"

static struct action *look_at_key(struct world *w, int port)
{
	struct action *a =
	    open_aimed(w, &action_look_at_key, port, (struct action_target){.has_key = true});

	assert_true(applies(w, a));
	assert_string_equal(due_query(w, a), "");
	sent(a, w);
	return a;
}

static void test_key_is_sought_in_each_database(void **state)
{
	static const struct {
		const char *type, *length_query, *outcome;
	} cases[] = {
	    {"hash", "21002 HLEN k", "a hash of 12 fields, about 500 B in memory"},
	    {"string", "21002 STRLEN k", "a string of 12 bytes, about 500 B in memory"},
	    {"ReJSON-RL", NULL, "a ReJSON-RL, about 500 B in memory"},
	    {"none", NULL, "the replica has no such key now"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();
		struct action *a = look_at_key(&w, 21001);

		answer(&w, a, FETCH, lost);
		answer(&w, a, FETCH, bytes("k"));
		answer(&w, a, "21002 INFO keyspace",
		       bytes("# Keyspace\ndb0:keys=1\ndbx\ndb12:keys=1\n"));
		answer(&w, a, "21002 SELECT 0", denied);
		answer(&w, a, "21002 TYPE k", bytes("none"));
		answer(&w, a, "21002 SELECT 12", bytes("OK"));
		answer(&w, a, "21002 TYPE k", bytes(cases[i].type));
		if (cases[i].length_query)
			answer(&w, a, cases[i].length_query, (struct query_reply){.number = 12});
		if (!action_is_over(a)) {
			answer(&w, a, "21002 MEMORY USAGE k", (struct query_reply){.number = 500});
			assert_true(has_line(a, "database", "12, the first"));
		}
		assert_result(a, ACTION_VERIFIED, cases[i].outcome);
		action_free(a);
		world_end(&w);
	}
}

static void test_key_queries_that_fail(void **state)
{
	const struct query_reply error = {
	    .answer = ANSWER_REFUSED, .error = ERROR_OTHER, .why = "ERR k"};
	const struct {
		const char *keyspace, *query;
		struct query_reply reply;
		const char *outcome;
	} cases[] = {
	    {"\ndb3:", "21002 SELECT 3", denied, "the user lacks +select"},
	    {"\ndb0:", "21002 SELECT 0", lost, "SELECT got no answer"},
	    {"", "21002 TYPE k", denied, "the user lacks +type, or may not read that key (%R~*)"},
	    {"", "21002 TYPE k", error, "TYPE was refused"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();
		struct action *a = look_at_key(&w, 21001);

		answer(&w, a, FETCH, bytes("k"));
		answer(&w, a, "21002 INFO keyspace", bytes(cases[i].keyspace));
		answer(&w, a, cases[i].query, cases[i].reply);
		assert_result(a, ACTION_FAILED, cases[i].outcome);
		assert_true(has_line(a, "to copy", "MEMORY USAGE"));
		action_free(a);
		world_end(&w);
	}
}

static void test_key_that_cannot_be_read(void **state)
{
	static const char name[130] = "k";
	const struct {
		bool has_replica;
		struct query_reply reply;
		const char *outcome;
	} cases[] = {
	    {true, {.bytes = name, .len = 128}, ""},
	    {true,
	     {.bytes = name, .len = 129},
	     "the slow log has only the first 128 bytes of its name"},
	    {true, {0}, "the slow log no longer has that entry: select a newer one"},
	    {true, denied, "the user lacks +slowlog|get"},
	    {false, bytes("k"), "no replica is up, and redoubt reads no key at a master"},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(cases); i++) {
		struct world w = known_world();

		for (int port = 21002; !cases[i].has_replica && port <= 21003; port++)
			link_lost(&w, port);
		struct action *a = look_at_key(&w, 21001);

		answer(&w, a, FETCH, cases[i].reply);
		assert_result(a, cases[i].outcome[0] ? ACTION_FAILED : ACTION_SENT,
			      cases[i].outcome);
		assert_int_equal(has_line(a, "to copy", "TYPE"), !cases[i].has_replica);
		action_free(a);
		world_end(&w);
	}
}

static void test_key_in_a_cluster_needs_readonly(void **state)
{
	struct world w = cluster_world();
	struct action *a = look_at_key(&w, 7002);

	(void)state;
	answer(&w, a, "7002 SLOWLOG GET 128", bytes("k"));
	answer(&w, a, "7005 READONLY", bytes("OK"));
	assert_string_equal(due_query(&w, a), "7005 INFO keyspace");
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_hot_keys_first_reply),
	    cmocka_unit_test(test_hot_keys_retries_a_lost_query),
	    cmocka_unit_test(test_hot_keys_start_replies),
	    cmocka_unit_test(test_hot_keys_results),
	    cmocka_unit_test(test_hot_keys_session_that_does_not_end),
	    cmocka_unit_test(test_key_is_sought_in_each_database),
	    cmocka_unit_test(test_key_queries_that_fail),
	    cmocka_unit_test(test_key_that_cannot_be_read),
	    cmocka_unit_test(test_key_in_a_cluster_needs_readonly),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
