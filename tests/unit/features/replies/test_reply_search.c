/* Finding a server's last replies in recordings. */
#include "config.h"

#include "tests/unit/helpers/recorded.h"

#include "features/replies/reply_sources.h"
#include "features/replies/reply_search.h"

#define HOUR_MS INT64_C(3600000)

static const struct endpoint master = {6379, "127.0.0.1"}, sentinel = {26379, "127.0.0.1"};

static void search(struct reply_set *set, const char *path, bool is_shown, int64_t at_ms,
		   int64_t wall_ms)
{
	struct reply_search *s = reply_search_new(set, "", at_ms, wall_ms);

	reply_search_read(s, path, is_shown);
	reply_search_finish(s, set);
	reply_search_free(s);
}

static void pass_an_hour(struct run *run)
{
	for (int minute = 0; minute < 60; minute++) {
		tick(run, 60000);
		info(run, 2, "sentinel", 2, "");
	}
}

/* The master replies with used_memory 1, 2 and 3 at those seconds, and then dies. */
static void record_outage(struct run *run)
{
	static const char *const lines[] = {
	    "role:master\r\nused_memory:1\r\n", "role:master\r\nused_memory:2\r\n",
	    "role:master\r\nused_memory:3\r\nconfig_file:/" SECRET "\r\n"};

	run_begin(run, path_of("outage"), 0);
	begin_world(run);
	for (size_t i = 0; i < 3; i++) {
		tick(run, 1000);
		info(run, 1, "standalone", 1, lines[i]);
	}
	link_state(run, 1, false, LINK_LOST, "connection reset by peer");
	message(run, 2, "+set", "master mymaster 127.0.0.1 6379 auth-pass unknown-to-redoubt");
	pass_an_hour(run);
	run_close(run);
}

static void finds_the_last_reply_of_a_dead_server(void **state)
{
	struct reply_set set = {0};
	struct run run;

	(void)state;
	record_outage(&run);
	reply_set_obtain(&set, &master, ASK_INFO, "")->node_id = 1;
	reply_set_obtain(&set, &master, ASK_CLUSTER_INFO, "")->node_id = 1;
	search(&set, path_of("outage"), true, run.now, run.wall);
	assert_int_equal(set.slots[0].last.at_ms, T0 + 3000);
	assert_non_null(strstr(set.slots[0].last.text, "\nused_memory:3\n"));
	assert_null(strstr(set.slots[0].last.text, SECRET));
	assert_non_null(strstr(set.slots[0].previous.text, "\nused_memory:2\n"));
	assert_string_equal(set.slots[0].error.text, "connection reset by peer");
	assert_true(set.slots[1].is_searched);
	assert_null(set.slots[1].last.text);
	reply_set_clear(&set);
	run_end(&run);
}

static void ignores_later_replies(void **state)
{
	struct reply_set set = {0};
	struct run run;

	(void)state;
	record_outage(&run);
	reply_set_obtain(&set, &master, ASK_INFO, "")->node_id = 1;
	search(&set, path_of("outage"), true, T0 + 2999, WALL + 2999);
	assert_non_null(strstr(set.slots[0].last.text, "\nused_memory:2\n"));
	assert_null(set.slots[0].error.text);
	reply_set_clear(&set);
	run_end(&run);
}

/* After a reboot, the clock and the node ids are different. */
static void reads_an_earlier_session(void **state)
{
	struct reply_set set = {0};
	struct run run;

	(void)state;
	record_outage(&run);
	reply_set_obtain(&set, &master, ASK_INFO, "")->node_id = 2;
	reply_set_obtain(&set, &sentinel, ASK_MESSAGE, "+set")->message_ms = 500 - 2 * HOUR_MS;
	search(&set, path_of("outage"), false, 500, run.wall + HOUR_MS);
	assert_non_null(strstr(set.slots[0].last.text, "\nused_memory:3\n"));
	assert_int_equal((500 - set.slots[0].last.at_ms) / 1000, 7200);
	assert_string_equal(set.slots[1].last.text,
			    "master mymaster 127.0.0.1 6379 auth-pass ******\n");
	reply_set_clear(&set);
	run_end(&run);
}

static void continues_in_the_file_before_a_rotation(void **state)
{
	struct reply_set set = {0};
	struct buf err = BUF_INIT;
	struct reply_search *s;
	struct run run;

	(void)state;
	record_outage(&run);
	run.r = open_recorder(&run, path_of("next"), 0, &err);
	pass_an_hour(&run);
	run_close(&run);
	reply_set_obtain(&set, &master, ASK_INFO, "")->node_id = 1;
	s = reply_search_new(&set, "", run.now, run.wall);
	reply_search_read(s, path_of("next"), true);
	assert_false(reply_search_needs(s, WALL + 4000));
	assert_true(reply_search_needs(s, WALL));
	reply_search_read(s, path_of("outage"), false);
	assert_false(reply_search_needs(s, WALL - HOUR_MS));
	reply_search_finish(s, &set);
	assert_non_null(strstr(set.slots[0].last.text, "\nused_memory:3\n"));
	reply_search_free(s);
	reply_set_clear(&set);
	run_end(&run);
}

static void reports_a_missing_file(void **state)
{
	struct reply_set set = {0};

	(void)state;
	reply_set_obtain(&set, &master, ASK_INFO, "");
	search(&set, path_of("missing"), true, T0, WALL);
	assert_string_not_equal(set.trouble, "");
	reply_set_clear(&set);
}

/* Returns the number of servers that had an INFO. */
static size_t compare_with_model(const struct replay *r, const char *path, int64_t at_ms)
{
	size_t count = 0;

	FOR_EACH_MODEL_NODE(n, r->m) {
		struct reply_set set = {.subject = reply_subject_of(r->m, n, NULL)};

		if (n->info_at_ms == 0)
			continue;
		reply_sources_update(&set, r->m, n->deployment_id);
		search(&set, path, true, at_ms, player_wall_ms(r->p, at_ms));
		assert_int_equal(set.slots[0].last.at_ms, n->info_at_ms);
		assert_non_null(strstr(set.slots[0].last.text, n->info.run_id));
		reply_set_clear(&set);
		count++;
	}
	return count;
}

static void agrees_with_the_replay_in_every_format(void **state)
{
	static const char *const by_format[] = {
	    "tests/golden/after.rec",    "tests/golden/heat.rec",    "tests/golden/kept.rec",
	    "tests/golden/endpoint.rec", "docs/partition.rec",       "docs/plan.rec",
	    "docs/failover.rec",         "tests/golden/limited.rec", "tests/golden/stray.rec",
	    "docs/dashboard.rec"};
	const char *top = getenv("REDOUBT_SRCDIR");
	char path[4096];

	(void)state;
	for (size_t i = 0; i < sizeof(by_format) / sizeof(by_format[0]); i++) {
		snprintf(path, sizeof(path), "%s/%s", top ? top : ".", by_format[i]);
		struct replay r = replay_open(path);
		int64_t at_ms = player_end_ms(r.p);

		replay_seek(&r, at_ms);
		advance(&r, at_ms, 0);
		assert_true(compare_with_model(&r, path, at_ms) > 0);
		replay_close(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(finds_the_last_reply_of_a_dead_server),
	    cmocka_unit_test(ignores_later_replies),
	    cmocka_unit_test(reads_an_earlier_session),
	    cmocka_unit_test(continues_in_the_file_before_a_rotation),
	    cmocka_unit_test(reports_a_missing_file),
	    cmocka_unit_test(agrees_with_the_replay_in_every_format),
	};

	return cmocka_run_group_tests(tests, recorded_make_folder, recorded_remove_folder);
}
