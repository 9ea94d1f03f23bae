/* Several redoubts report the same about lost writes, whichever of them keeps the writes. */
#include "tests/unit/helpers/live.h"
#include "features/lost_writes/keeper.h"
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "tests/unit/helpers/outage_seams.h"

#include "features/lost_writes/conflict_tracker.h"
#include "features/lost_writes/peer_writes.h"

static struct rig_process *keeper, *late;

/* Key b cannot go back. */
static void keep_and_start_another(const char *heading, const char *arguments)
{
	scenario(KIND_SENTINEL, heading);
	keeper = dashboard("");
	lose_writes_quietly("SET a 1|SET b 1");
	client_write(NEW, "SET b 2");
	late = dashboard(arguments);
	rig_pass(1000);
}

static void a_later_dashboard_decides_through_the_keeper(void **state)
{
	(void)state;
	keep_and_start_another("it gives the writes back, and discards the rest", "");
	assert_null(newest_set(late)->stream);
	rig_run("--lost-writes");
	open_give_back(late);
	open_give_back(keeper);
	give_back_turn_page(late->app, 1);
	confirm_give_back(late, GIVE_TO_MASTER);
	close_give_back(late);
	rig_pass(2000);
	open_give_back(late);
	confirm_give_back(late, GIVE_DISCARD);
	close_give_back(late);
	rig_pass(2000);
	note_sets(keeper);
	note_sets(late);

	keep_and_start_another("it stops the give-back, and continues", "");
	await_plan(late);
	rig.latency_ms = 100;
	streams.drops_exec_reply = true;
	assert_true(give_back_start(late->app));
	rig_pass(50);
	give_back_stop(late->app);
	await_give_back(late);
	confirm_give_back(late, GIVE_TO_MASTER);

	keep_and_start_another("it is read-only", "--read-only");
	await_plan(late);
	confirm_give_back(late, GIVE_TO_MASTER);
	confirm_give_back(late, GIVE_DISCARD);
	close_give_back(late);
	rig_pass(500);
	await_plan(keeper);
	open_give_back(late);
	scenarios_end("later_dashboard");
}

static void the_keeper_may_hang_or_exit(void **state)
{
	(void)state;
	keep_and_start_another("the keeper is suspended", "");
	keeper->is_frozen = true;
	open_give_back(late);
	close_give_back(late);
	rig_pass(5000);
	assert_true(has_state(late, LOST_WRITES_ALL_KEPT));

	keep_and_start_another("it hangs during the give-back", "");
	await_plan(late);
	keeper->is_frozen = true;
	confirm_give_back(late, GIVE_TO_MASTER);

	keep_and_start_another("it has exited just before", "");
	rig_signal(keeper, SIGTERM);
	rig_wait(keeper);
	open_give_back(late);

	keep_and_start_another("it exits while the dialog is open", "");
	await_plan(late);
	rig_signal(keeper, SIGTERM);
	rig_pass(3000);
	note_give_back(late);
	close_give_back(late);
	open_give_back(late);
	confirm_give_back(late, GIVE_DISCARD);
	scenarios_end("failing_keeper");
}

static void a_server_feeds_only_one_dashboard(void **state)
{
	struct rig_process *first, *second;

	(void)state;
	scenario(KIND_SENTINEL, "two users watch; the keeper exits after the demotion");
	second = dashboard("--read-only");
	first = foreign_dashboard("");
	lose_writes("SET a 1");
	rig_pass(2000);
	note_sets(second);
	open_give_back(second);
	rig_run("--lost-writes");
	rig_run("--give-back mymaster --yes --anyway");
	rig_signal(first, SIGTERM);
	rig_pass(20000);
	note_sets(second);

	scenario(KIND_SENTINEL, "the keeper exits while the old master accepts writes");
	first = foreign_dashboard("");
	promote();
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	client_write(OLD, "SET a 1");
	rig_pass(2000);
	second = dashboard("");
	client_write(OLD, "SET b 1");
	rig_pass(3000);
	rig_signal(first, SIGTERM);
	rig_pass(7000);
	demote();
	rig_pass(3000);
	note_sets(second);
	assert_int_equal(newest_set(second)->facts.writes, 2);
	scenarios_end("two_users");
}

/* A dashboard after a hangup gets a slot besides one that has a terminal. */
static void a_detached_dashboard_keeps_the_writes_for_an_hour(void **state)
{
	struct rig_process *next;

	(void)state;
	scenario(KIND_SENTINEL, "the next dashboard gives them back");
	keeper = dashboard("");
	lose_writes_quietly("SET a 1");
	rig_signal(keeper, SIGHUP);
	next = dashboard("");
	rig_pass(1000);
	rig_run("--lost-writes");
	open_give_back(next);
	confirm_give_back(next, GIVE_TO_MASTER);
	close_give_back(next);
	rig_wait(keeper);
	note_sets(next);

	scenario(KIND_SENTINEL, "nobody comes");
	keeper = dashboard("");
	lose_writes_quietly("SET a 1");
	rig_signal(keeper, SIGHUP);
	rig_pass(1000);
	rig.o.w.now += INT64_C(3595) * 1000;
	rig_wait(keeper);

	scenario(KIND_SENTINEL, "they are only those of a write probe");
	keeper = dashboard("");
	lose_writes_quietly("SET redoubt:probe:1 x|DEL redoubt:probe:1");
	rig_signal(keeper, SIGHUP);
	rig_wait(keeper);
	scenarios_end("detached");
}

static void a_detached_dashboard_keeps_its_slot_only_with_writes(void **state)
{
	struct rig_process *next;

	(void)state;
	scenario(KIND_SENTINEL,
		 "the old master still accepts writes when the next dashboard starts");
	keeper = dashboard("");
	promote();
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	client_write(OLD, "SET a 1");
	rig_pass(2000);
	rig_signal(keeper, SIGHUP);
	rig_pass(1000);
	next = dashboard("");
	client_write(OLD, "SET b 1");
	rig_pass(3000);
	demote();
	rig_pass(12000);
	note_sets(next);

	scenario(KIND_SENTINEL, "it has read no write yet, and leaves the slot to the next one");
	keeper = dashboard("");
	lose_writes_quietly("SET a 1");
	outage_elect(&rig.o, OTHER);
	rig.o.servers[NEW].noticed_ms = INT64_MAX;
	rig_pass(2000);
	rig_signal(keeper, SIGHUP);
	rig_pass(1000);
	next = dashboard("");
	client_write(NEW, "SET b 1");
	rig_pass(3000);
	note_sets(keeper);
	note_sets(next);
	scenarios_end("detached_slot");
}

/* The marker key shows in the new master's stream that the writes were given back. */
static void a_give_back_on_another_host_is_noticed(void **state)
{
	(void)state;
	for (int is_complete = 0; is_complete <= 1; is_complete++) {
		const char *marker;

		scenario(KIND_SENTINEL, is_complete ? "of all writes" : "of one write");
		keeper = dashboard("");
		lose_writes_quietly("SET a 1|SET b 1");
		marker = conflict_tracker_marker(newest_set(keeper)->tracker);
		client_write(NEW, "MULTI|SET %s 2|DEL %s|SET a 1|%sEXEC", marker, marker,
			     is_complete ? "SET b 1|" : "");
		rig_pass(7000);
		open_give_back(keeper);
	}
	scenarios_end("other_host");
}

static void the_next_session_knows_that_the_writes_are_gone(void **state)
{
	(void)state;
	scenario(KIND_SENTINEL, "with a history");
	rig.keeps_history = true;
	keeper = dashboard("");
	lose_writes_quietly("SET a 1");
	rig_signal(keeper, SIGTERM);
	rig_wait(keeper);
	late = dashboard("");
	rig_pass(3000);
	open_give_back(late);
	confirm_give_back(late, GIVE_DISCARD);
	rig_signal(late, SIGTERM);
	rig_wait(late);
	late = dashboard("");
	rig_pass(3000);
	assert_int_equal(write_store_count(keeper_store(late->app)), 0);

	scenario(KIND_SENTINEL, "the old master still has them in its backlog");
	rig.keeps_history = true;
	keeper = dashboard("");
	promote();
	rig.o.servers[OLD].noticed_ms = INT64_MAX;
	client_write(OLD, "SET a 1");
	rig_pass(2000);
	rig_signal(keeper, SIGTERM);
	rig_wait(keeper);
	outage_fail(&rig.o, OLD, IS_HUNG);
	late = dashboard("");
	rig_pass(3000);
	outage_reconnect(&rig.o, OLD);
	rig_pass(3000);
	note_sets(late);
	assert_non_null(newest_set(late)->buffer);
	scenarios_end("next_session");
}

/* Its port is real, and varies, so the transcript leaves out the start. */
static struct rig_process *start_service(const char *options)
{
	size_t len = rig.transcript.len;
	struct rig_process *service;
	char arguments[80];

	text_format(arguments, sizeof(arguments), "--serve=127.0.0.1:%u %s", live_free_port(),
		    options);
	service = rig_spawn(arguments);
	rig_pass(100);
	rig.transcript.data[rig.transcript.len = len] = '\0';
	assert_false(service->has_exited);
	return service;
}

static void a_service_and_a_dashboard_both_keep_the_writes(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		struct rig_process *service;

		scenario(KIND_SENTINEL, i == 0 ? "the dashboard decides" : "the dashboard exits");
		service = start_service(i == 0 ? "" : "--read-only");
		keeper = dashboard("");
		lose_writes_quietly("SET a 1");
		control_request(service, "known");
		if (i == 0) {
			await_plan(keeper);
			confirm_give_back(keeper, GIVE_DISCARD);
			rig_pass(11000);
			control_request(service, "list text");
			continue;
		}
		service->is_frozen = true; /* so the next dashboard mirrors the first one */
		late = dashboard("");
		service->is_frozen = false;
		rig_pass(2000);
		note_sets(late);
		rig_signal(keeper, SIGTERM);
		rig_pass(4000);
		note_sets(late);
	}
	scenarios_end("service");
}

/* --- the reaction to each kind of report ------------------------------------------------------ */

struct example {
	const char *name;
	enum lost_writes_state state;
	int bytes, left;
	bool is_stored;
	const char *socket_name;
};

static const struct example holdings[] = {
    {"stream", LOST_WRITES_GROWING, 6400, 0, true, ""},
    {"writes", LOST_WRITES_ALL_KEPT, 6400, 0, true, ""},
    {"remainder", LOST_WRITES_RESTORED, 6400, 2, true, ""},
    {"decision", LOST_WRITES_RESTORED, 6400, 2, false, "peer"},
    {"dismissal", LOST_WRITES_DISMISSED, 6400, 0, false, ""},
    {"reader", LOST_WRITES_ELSEWHERE, 9000, 0, false, ""},
    {"same peer", LOST_WRITES_ALL_KEPT, 6400, 0, false, "peer"},
    {"other peer", LOST_WRITES_ALL_KEPT, 6400, 0, false, "other"},
    {"loss", LOST_WRITES_GONE, 0, 0, false, ""},
    {"nothing", LOST_WRITES_NONE, 0, 0, false, ""},
};

static const struct example reports[] = {
    {"growing", LOST_WRITES_GROWING, 7000, 0, false, "peer"},
    {"fewer", LOST_WRITES_ALL_KEPT, 6000, 0, false, "peer"},
    {"more", LOST_WRITES_ALL_KEPT, 7000, 0, false, "peer"},
    {"gone", LOST_WRITES_GONE, 0, 0, false, "peer"},
    {"saved", LOST_WRITES_SAVED, 6350, 0, false, "peer"},
    {"saved fewer", LOST_WRITES_SAVED, 6200, 0, false, "peer"},
    {"1 left", LOST_WRITES_RESTORED, 6400, 1, false, "peer"},
    {"2 left", LOST_WRITES_RESTORED, 6400, 2, false, "peer"},
};

static struct kept_facts facts_of(const struct example *e, int writes)
{
	return (struct kept_facts){.state = e->state,
				   .divergence_id = 7,
				   .writes = e->bytes > 0 ? writes : 0,
				   .bytes = e->bytes,
				   .left = e->left};
}

/* Returns '.' if the report is ignored, 'm' if it is mirrored, and 'c' if it closes the set. */
static char reaction(const struct example *own, const struct example *peer, bool is_busy)
{
	struct options options = {0};
	struct keeper parts = {0};
	struct app app = {.options = &options, .model = model_new(1), .loop = ev_loop_new(0)};
	struct peer_writes_report r = {.facts = facts_of(peer, 4),
				       .socket_name = peer->socket_name};
	struct kept_facts facts = facts_of(own, 5);
	struct write_set *s;
	char result = '.';

	facts.since_ms = 1;
	app.keeper = &parts;
	parts.store = write_store_new(&app);
	s = write_set_new_remote(&app, parts.store, 1, &facts);
	s->buffer = own->is_stored ? write_buffer_new(4096) : NULL;
	s->busy = is_busy;
	text_format(s->socket_name, sizeof(s->socket_name), "%s", own->socket_name);
	write_store_add(parts.store, s);
	peer_writes_handle_report(&app, &r);
	if (s->facts.since_ms == 0 || s->facts.state != own->state || s->facts.left != own->left) {
		result = s->facts.since_ms == 0 ? 'm' : 'c';
		assert_string_equal(s->socket_name, result == 'm' ? "peer" : "");
		assert_int_equal(s->facts.state, peer->state);
		assert_int_equal(s->facts.writes, r.facts.writes);
	}
	assert_int_equal(s->buffer != NULL, own->is_stored && result == '.');
	s->busy = false;
	write_store_free(parts.store);
	model_free(app.model);
	ev_loop_destroy(app.loop);
	return result;
}

static void stored_writes_are_wiped_only_for_a_decision_that_covers_them(void **state)
{
	/* A row for each holding, and a column for each report. */
	static const char *const expected[] = {"........", "....c.mm", "....c...", "....m.m.",
					       "........", "mmm.mmmm", "mmmmm.mm", "m.m.m.mm",
					       "mmm.mmmm", ".mm....."};

	(void)state;
	for (size_t i = 0; i < sizeof(holdings) / sizeof(holdings[0]); i++)
		for (size_t k = 0; k < sizeof(reports) / sizeof(reports[0]); k++)
			if (reaction(&holdings[i], &reports[k], false) != expected[i][k])
				fail_msg("%s, and a report of %s", holdings[i].name,
					 reports[k].name);
	assert_int_equal(reaction(&holdings[1], &reports[4], true), '.');
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(a_later_dashboard_decides_through_the_keeper),
	    SCENARIOS(the_keeper_may_hang_or_exit),
	    SCENARIOS(a_server_feeds_only_one_dashboard),
	    SCENARIOS(a_detached_dashboard_keeps_the_writes_for_an_hour),
	    SCENARIOS(a_detached_dashboard_keeps_its_slot_only_with_writes),
	    SCENARIOS(a_give_back_on_another_host_is_noticed),
	    SCENARIOS(the_next_session_knows_that_the_writes_are_gone),
	    cmocka_unit_test(stored_writes_are_wiped_only_for_a_decision_that_covers_them),
	    SCENARIOS(a_service_and_a_dashboard_both_keep_the_writes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
