/* An operator's answer lasts until an observation outdates it, also across sessions. */
#include "tests/unit/helpers/observe.h"

#include "model/history/history_import.h"

#define SERVER 21002

static void give(struct world *w, enum operator_answer answer)
{
	apply_local_facts(w, ASK_ANSWER, id_at(w, SERVER),
			  (union local_facts){.answer = {answer, "op"}});
}

static void time_out(struct world *w)
{
	link_state(w, id_at(w, SERVER), LINK_FAILED, "timeout");
}

#define assert_answer(w, answer) assert_int_equal(answer_of(node_at(w, SERVER)), answer)

static void off_lasts_until_host_or_server_responds(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	give(&w, ANSWER_OFF);
	assert_answer(&w, ANSWER_NONE);
	time_out(&w);
	give(&w, ANSWER_OFF);
	time_out(&w);
	assert_answer(&w, ANSWER_OFF);
	link_refused(&w, SERVER);
	assert_answer(&w, ANSWER_NONE);
	give(&w, ANSWER_GONE);
	link_refused(&w, SERVER);
	assert_answer(&w, ANSWER_GONE);
	link_state(&w, id_at(&w, SERVER), LINK_AUTH_ERROR, "WRONGPASS");
	assert_answer(&w, ANSWER_NONE);
	assert_int_equal(events_of(&w, EVENT_ANSWER), 2);
	assert_int_equal(events_of(&w, EVENT_ANSWER_OVER), 2);
	world_end(&w);
}

static void report(struct world *w, int run, const char *link)
{
	info_replica_as(w, id_at(w, SERVER), "standalone", run, HOST, 21001, 5000, link);
}

static void saved_lasts_until_restart_resync_or_withdrawal(void **state)
{
	static const char down[] = "master_link_status:down\r\n";
	struct world w = sentinel_world();

	(void)state;
	give(&w, ANSWER_SAVED);
	report(&w, SERVER, down);
	assert_answer(&w, ANSWER_SAVED);
	report(&w, SERVER, INFO_LINKED);
	assert_answer(&w, ANSWER_NONE);
	give(&w, ANSWER_SAVED);
	link_refused(&w, SERVER);
	assert_answer(&w, ANSWER_SAVED);
	link_up(&w, SERVER);
	report(&w, 7, down); /* a replica restarts with no more than it had */
	assert_answer(&w, ANSWER_SAVED);
	report(&w, 8, INFO_LINKED);
	assert_answer(&w, ANSWER_NONE);
	give(&w, ANSWER_SAVED);
	give(&w, ANSWER_NONE);
	assert_answer(&w, ANSWER_NONE);
	assert_int_equal(events_of(&w, EVENT_ANSWER_OVER), 3);
	info_master(&w, SERVER, 5000, "");
	give(&w, ANSWER_SAVED);
	for (int minutes = 6; minutes <= 12; minutes += 6) {
		w.now += 360000;
		info_master(&w, SERVER, 6000, "");
		assert_answer(&w, minutes < 10 ? ANSWER_SAVED : ANSWER_NONE);
	}
	world_end(&w);
}

static enum operator_answer answer_in_next_session(int64_t gap_ms, bool is_back)
{
	struct world old = sentinel_world(), w = {.m = model_new(1000), .now = old.now + gap_ms};
	enum operator_answer answer;

	time_out(&old);
	give(&old, ANSWER_GONE);
	target(&w, 26001);
	assert_true(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	w = sentinel_world_in(w);
	if (!is_back)
		time_out(&w);
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	answer = answer_of(node_at(&w, SERVER));
	world_end(&old);
	world_end(&w);
	return answer;
}

static void next_session_imports_a_recent_answer(void **state)
{
	(void)state;
	assert_int_equal(answer_in_next_session(60000, false), ANSWER_GONE);
	assert_int_equal(answer_in_next_session(60000, true), ANSWER_NONE);
	assert_int_equal(answer_in_next_session(3600000, false), ANSWER_NONE);
}

static void backup_of_an_idle_master_outlasts_a_load(void **state)
{
	struct world w = sentinel_world();
	char load[80];

	(void)state;
	info_master(&w, SERVER, 5000, "");
	give(&w, ANSWER_SAVED);
	for (int percent = 1; percent < 100; percent++) {
		w.now += 10000;
		snprintf(load, sizeof(load), "loading:1\r\nloading_loaded_perc:%d\r\n", percent);
		info_master(&w, 21001, 0, load);
		info_master(&w, SERVER, 5000, "");
	}
	assert_answer(&w, ANSWER_SAVED);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(off_lasts_until_host_or_server_responds),
	    cmocka_unit_test(saved_lasts_until_restart_resync_or_withdrawal),
	    cmocka_unit_test(next_session_imports_a_recent_answer),
	    cmocka_unit_test(backup_of_an_idle_master_outlasts_a_load),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
