/* A server's clients by application, the problems that they cause, and the actions on them. */
#include "tests/unit/helpers/told.h"

#include "actions/commands/targeted.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/client_lines.h"
#include "analysis/clients/client_checks.h"

static const struct clients *master_clients(const struct world *w)
{
	return node_clients(node_at(w, 21001));
}

static void clients_are_summed_up_by_application(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;
	const struct application *a;
	size_t count;

	(void)state;
	add_clients(&list, 1, 2, "", "flags=S cmd=replconf");
	add_clients(&list, 3, 1, "sentinel-ab-cmd", "");
	add_clients(&list, 4, 1, "sentinel-cd-cmd", "addr=10.0.0.8:4");
	add_clients(&list, 5, 1, "report", "cmd=client|setname");
	add_clients(&list, 6, 1, "", "cmd=client|list argv-mem=10");
	add_clients(&list, 7, 1, "redoubt-spy", "flags=O cmd=monitor");
	add_clients(&list, 10, 900, "web", "idle=9 tot-cmds=2");
	add_clients(&list, 1000, 1, "web", "cmd=set tot-cmds=5");
	apply_client_list(&w, 21001, NULL, &list);
	assert_int_equal(master_clients(&w)->total, 908);
	assert_int_equal(master_clients(&w)->application_count, 6);
	a = master_clients(&w)->applications;
	assert_int_equal(a[0].kind, CLIENT_MONITOR);
	assert_true(a[1].count == 901 && a[1].unused == 900 && a[1].commands == 1805);
	assert_string_equal(a[1].command, "SET");
	assert_int_equal(clients_connections(master_clients(&w), &a[1], &count)->id, 1000);
	assert_int_equal(count, CONNECTIONS_MAX - 7);
	assert_string_equal(a[2].command, "CLIENT SETNAME");
	assert_true(a[2].commands == FACT_UNKNOWN);
	assert_string_equal(application_label(&a[3]), "Sentinels");
	assert_string_equal(a[3].host, "");
	assert_string_equal(application_label(&a[4]), "replicas");
	assert_string_equal(application_label(&a[5]), "redoubt");
	world_end(&w);
}

static void missing_client_list_reports_reason(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	assert_null(node_at(&w, 21001)->clients);
	master_info_with(&w, "connected_clients:2001\r\n");
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_MANY);
	apply_text_reply(&w, 21001, ASK_APPLICATIONS, NULL, REPLY_ERROR, "NOPERM no");
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_FORBIDDEN);
	assert_healthy(&w);
	add_clients(&list, 1, 1, "web", "");
	apply_client_list(&w, 21001, NULL, &list);
	assert_int_equal(clients_state(node_at(&w, 21001)), CLIENTS_LISTED);
	tick(&w, 301000);
	assert_null(master_clients(&w));
	world_end(&w);
}

static const struct node *master(const struct world *w)
{
	return node_at(w, 21001);
}

static void assert_todo(const struct world *w, const char *on_screen, const char *elsewhere)
{
	const struct headline h = line_of(w);
	char todo[HEADLINE_TODO_BYTES];

	headline_todo(&h, "a", todo, sizeof(todo));
	assert_string_equal(todo, on_screen);
	headline_todo(&h, NULL, todo, sizeof(todo));
	assert_has(todo, elsewhere);
}

static void counts_monitors(struct world *w, const char *calls)
{
	char text[80];

	snprintf(text, sizeof(text), "cmdstat_monitor:calls=%s,usec=1,usec_per_call=1\r\n", calls);
	apply_text_reply(w, 21001, ASK_COMMANDS, NULL, REPLY_STRING, text);
}

static void monitor_is_reported_while_it_runs(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	counts_monitors(&w, "1");
	assert_int_equal(client_list_need_for_monitors(master(&w)), NEEDS_LIST_NOW);
	assert_healthy(&w);
	add_clients(&list, 1, 1, "profiler", "flags=O idle=7 cmd=monitor");
	apply_client_list(&w, 21001, "monitors", &list);
	assert_null(master_clients(&w));
	assert_has(line_of(&w).text, "profiler at 10.0.0.7 reads every command of 21001");
	assert_todo(&w, "press a to end MONITOR on 21001", "end the MONITOR");
	add_clients(&list, 1, 1, "profiler", "flags=O");
	add_clients(&list, 2, 3, "", "flags=O");
	apply_client_list(&w, 21001, NULL, &list);
	assert_string_equal(line_of(&w).brief, "4 clients run MONITOR on 21001");
	apply_client_list(&w, 21001, "monitors", &list);
	assert_healthy(&w);
	counts_monitors(&w, "1");
	assert_int_equal(client_list_need_for_monitors(master(&w)), NEEDS_NO_LIST);
	world_end(&w);
}

static void report_memory(struct world *w, int seconds, int used_mb, int buffers_mb)
{
	char lines[100];

	snprintf(lines, sizeof(lines), "used_memory:%d000000\r\nmem_clients_normal:%d000000\r\n",
		 used_mb, buffers_mb);
	for (; seconds > 0; seconds--) {
		tick(w, 1000);
		master_info_with(w, lines);
	}
}

static void unread_replies_are_reported_only_if_they_persist_and_use_memory(void **state)
{
	struct world w = listed_world();

	(void)state;
	report_memory(&w, 9, 4000, 0);
	report_memory(&w, 9, 4000, 300);
	assert_healthy(&w);
	report_memory(&w, 1, 4000, 0);
	report_memory(&w, 1, 4300, 0); /* INFO reports the buffers one poll late */
	report_memory(&w, 2, 4300, 300);
	assert_healthy(&w);
	report_memory(&w, 3, 4300, 300);
	assert_has(line_of(&w).text, "6 % of its memory (286 MB) on replies that clients do not");
	report_memory(&w, 1, 4000, 0);
	assert_healthy(&w);
	world_end(&w);
}

/*
 * Adds `each` clients every every_s seconds, and replies to CLIENT LIST when needed. Returns the
 * seconds until a leak was reported; 0 if none was.
 */
static int grow_clients(struct world *w, int *clients, int seconds, int each, int every_s,
			const char *more)
{
	for (int second = 1; second <= seconds; second++) {
		struct buf list = BUF_INIT;
		char line[60];

		*clients += second % every_s == 0 ? each : 0;
		snprintf(line, sizeof(line), "connected_clients:%d\r\nmaxclients:10000\r\n",
			 *clients);
		tick(w, 1000);
		master_info_with(w, line);
		if (client_list_need_for_growth(master(w)) == NEEDS_LIST_NOW) {
			add_clients(&list, 1, *clients, "cart-api", more);
			apply_client_list(w, 21001, NULL, &list);
		}
		if (strstr(line_of(w).text, "leak"))
			return second;
	}
	return 0;
}

static int seconds_until_leak(int seconds, int each, int every_s, const char *more)
{
	struct world w = listed_world();
	int clients = 40, after;

	grow_clients(&w, &clients, 10, 0, 1, "");
	after = grow_clients(&w, &clients, seconds, each, every_s, more);
	world_end(&w);
	return after;
}

static void slower_leak_is_reported_later(void **state)
{
	(void)state;
	assert_in_range(seconds_until_leak(20, 47, 1, "idle=9"), 9, 12);
	/* Slow growth is a pool until it reaches 500 connections. */
	assert_in_range(seconds_until_leak(200, 3, 1, "idle=9 age=1"), 154, 157);
	assert_in_range(seconds_until_leak(500, 1, 1, "idle=9"), 460, 480);
	assert_in_range(seconds_until_leak(2500, 1, 5, "idle=9"), 2300, 2410);
	/*
	 * Not leaks: a pool that fills at once, an active pool, blocked workers, and subscribers.
	 */
	assert_int_equal(seconds_until_leak(50, 200, 40, "idle=9"), 0);
	assert_int_equal(seconds_until_leak(20, 47, 1, "idle=0"), 0);
	assert_int_equal(seconds_until_leak(20, 47, 1, "idle=9 flags=b cmd=blpop"), 0);
	assert_int_equal(seconds_until_leak(20, 47, 1, "idle=9 sub=1"), 0);
}

static void leak_is_reported_until_connections_close(void **state)
{
	struct world w = listed_world();
	int clients = 40;

	(void)state;
	grow_clients(&w, &clients, 10, 0, 1, "");
	grow_clients(&w, &clients, 20, 50, 1, "idle=9");
	assert_has(line_of(&w).text, "cart-api at 10.0.0.7 has ");
	assert_has(line_of(&w).text, "connections to 21001, 50 more each second");
	assert_has(line_of(&w).todo, "close the unused connections of cart-api");
	for (int second = 0; second < 4; second++)
		grow_clients(&w, &clients, 1, 50, 1, "idle=9");
	assert_int_equal(events_of(&w, EVENT_PROBLEM), 1);
	clients = 40;
	grow_clients(&w, &clients, 1, 0, 1, "");
	assert_healthy(&w);
	world_end(&w);
}

/* A host alone would read like advice to restart a server. */
static void leak_without_a_name_is_called_a_client(void **state)
{
	struct world w = listed_world();
	int clients = 40;

	(void)state;
	grow_clients(&w, &clients, 10, 0, 1, "");
	grow_clients(&w, &clients, 20, 50, 1, "idle=9 name=");
	assert_has(line_of(&w).todo, "close the unused connections of the client at 10.0.0.7");
	world_end(&w);
}

static void leak_warning_clears_when_pool_stops_growing(void **state)
{
	struct world w = listed_world();
	int clients = 40;

	(void)state;
	grow_clients(&w, &clients, 10, 0, 1, "");
	assert_int_not_equal(grow_clients(&w, &clients, 20, 50, 1, "idle=9"), 0);
	for (int second = 0; second < 11; second++)
		grow_clients(&w, &clients, 1, 0, 1, "");
	assert_healthy(&w);
	world_end(&w);
}

static void long_client_list_is_polled_rarely(void **state)
{
	struct world w = listed_world();
	int clients = 2000;

	(void)state;
	grow_clients(&w, &clients, 1, 0, 1, "");
	/* Listing 2,000 clients was measured at 33 ms on a busy host. */
	assert_true(clients_list_pause_ms(master(&w)) >= 33000);
	world_end(&w);
}

static void clients_doubled_event_names_application(void **state)
{
	struct world w = listed_world();
	const struct event *e = NULL;
	int clients = 10;

	(void)state;
	grow_clients(&w, &clients, 20, 0, 1, "");
	clients = 210;
	grow_clients(&w, &clients, 6, 0, 1, "idle=9");
	assert_int_equal(count_events(&w, EVENT_CLIENTS_DOUBLED, &e), 1);
	assert_has(e ? e->detail : "", "; 210 are of cart-api at 10.0.0.7");
	world_end(&w);
}

static void busy_error_reports_script_and_likely_sender(void **state)
{
	struct world w = listed_world();
	struct buf list = BUF_INIT;

	(void)state;
	add_clients(&list, 1, 1, "report", "cmd=fcall");
	add_clients(&list, 2, 9, "web", "");
	apply_client_list(&w, 21001, NULL, &list);
	apply_text_reply(&w, 21001, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("FUNCTION"));
	assert_has(line_of(&w).brief, "a function likely by report blocks 21001");
	apply_text_reply(&w, 21001, ASK_FUNCTION, NULL, REPLY_STRING, "report_all");
	assert_has(line_of(&w).text, "function report_all blocks it, likely sent by report at");
	assert_todo(&w, "press a to stop the script on 21001", "FUNCTION KILL");
	master_info_with(&w, "");
	assert_healthy(&w);
	add_clients(&list, 1, 1, "report", "cmd=eval");
	add_clients(&list, 2, 9, "web", "cmd=evalsha");
	apply_client_list(&w, 21001, NULL, &list);
	apply_text_reply(&w, 21001, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("SCRIPT"));
	assert_has(line_of(&w).text, "likely sent by web or report");
	assert_todo(&w, "press a to stop the script on 21001", "SCRIPT KILL;");
	apply_text_reply(&w, 21001, ASK_INFO, NULL, REPLY_ERROR,
			 "BUSY Redis is busy running a module command.");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

/* --- actions ---------------------------------------------------------------------------------- */

static struct action *open_at(const struct world *w, const struct action_kind *kind,
			      struct action_target selection)
{
	const struct action_context on = {.deployment_id = master(w)->deployment_id,
					  .group_id = master(w)->group_id,
					  .aim = selection};

	return action_open(kind, &on, w->m, NULL, w->now);
}

static void sentinels_wait(struct world *w, int64_t for_ms)
{
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);

	item.last_ping_sent_ms = for_ms;
	for (int port = 26001; port <= 26003; port++)
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &item, 1);
}

static void script_kill_is_blocked_when_failover_is_imminent(void **state)
{
	struct world w = listed_world();
	struct action *a;

	(void)state;
	apply_text_reply(&w, 21001, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("SCRIPT"));
	sentinels_wait(&w, 3000);
	assert_todo(&w, "press a to stop the script on 21001", "SCRIPT KILL");
	a = open_at(&w, &action_stop_script, (struct action_target){0});
	assert_string_equal(a->blocked, "");
	tick(&w, 1000);
	assert_false(action_recheck(a, w.m, w.now));
	assert_has(a->sheet.outcome, "Wait up to 24 s for the new master");
	assert_has(line_of(&w).todo, "wait up to 24 s for the failover of 21001");
	a->on.aim.cause = PROBLEM_SCRIPT_OVERTAKEN;
	assert_ptr_equal(action_for_aim(w.m, &a->on), &action_stop_script);
	action_free(a);
	/* down-after has long expired without a failover. */
	sentinels_wait(&w, 12000);
	assert_todo(&w, "press a to stop the script on 21001", "SCRIPT KILL");
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21002, 1, 0);
		lists(&w, port, good(21001), good(21003));
	}
	info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
	assert_string_equal(line_of(&w).todo, "stop the old master 21001");
	link_refused(&w, 21001);
	assert_string_equal(line_of(&w).todo,
			    "start 21001 as a replica of 21002; back up its data files first");
	world_end(&w);
}

/* Asserts that the action's next query is `command`, and replies with r. */
static void reply_to_query(struct action *a, const struct world *w, const char *command,
			   struct query_reply r)
{
	struct action_query q;

	assert_true(a->kind->inquire(a, w->m, w->now, &q));
	assert_string_equal(q.argv[0], command);
	r.len = r.bytes ? strlen(r.bytes) : 0;
	a->kind->informed(a, w->m, &r, w->now);
}

static void reply_client_list(struct action *a, const struct world *w, const char *name,
			      const char *more)
{
	struct client_list_reply clients;
	struct buf list = BUF_INIT;

	add_clients(&list, 7, 1, name, more);
	client_list_parse_all(&clients, NULL, buf_str(&list), list.len);
	reply_to_query(a, w, "CLIENT", (struct query_reply){.clients = &clients});
	client_list_done(&clients);
	buf_free(&list);
}

static void disconnect_checks_again_before_it_closes(void **state)
{
	static const struct {
		const char *more;
		int run;
		bool closes;
	} cases[] = {{"", 21001, true},          {"", 5, false},
		     {"name=web", 21001, false}, {"id=8", 21001, false},
		     {"flags=S", 21001, false},  {"addr=10.0.0.7:8", 21001, false}};
	struct world w = listed_world();

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct action *a =
		    open_at(&w, &action_disconnect,
			    action_target_of_slow_call(1, false, "GET", "report", "10.0.0.7:7"));
		struct action_command command;
		char info[80];

		reply_client_list(a, &w, "report", "");
		assert_string_equal(a->sheet.command, "CLIENT KILL ID 7");
		sent(a, &w);
		assert_false(action_next(a, w.m, w.now, &command) || action_conflicts(a, &a->on));
		reply_client_list(a, &w, "report", cases[i].more);
		snprintf(info, sizeof(info), "# Server\r\nrun_id:%040d\r\n", cases[i].run);
		if (!action_is_over(a))
			reply_to_query(a, &w, "INFO", (struct query_reply){.bytes = info});
		assert_int_equal(action_next(a, w.m, w.now, &command), cases[i].closes);
		if (cases[i].closes) {
			action_replied(a, w.m, 0, ANSWER_OK, "1", w.now);
			w.now += 10000;
			reply_client_list(a, &w, "report", "id=9 age=9");
		}
		assert_has(a->outcome, cases[i].closes ? "but it is back" : "nothing was closed");
		action_free(a);
	}
	world_end(&w);
}

static void disconnect_finds_reconnected_client_only_by_name(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int is_named = 0; is_named <= 1; is_named++) {
		const char *name = is_named ? "report" : "";
		struct action *a =
		    open_at(&w, &action_disconnect,
			    action_target_of_slow_call(1, false, "GET", name, "10.0.0.7:5"));

		reply_client_list(a, &w, name, "");
		assert_int_equal(a->sheet.state, is_named ? SHEET_CONFIRM : SHEET_BLOCKED);
		assert_int_equal(has_line(a, "gone", "the same name"), is_named);
		action_free(a);
	}
	world_end(&w);
}

static void members_are_never_disconnected(void **state)
{
	static const char *const members[] = {"flags=S", "flags=M", "name=sentinel-ab-cmd",
					      "name=redoubt-anna-failover",
					      "cmd=client|list argv-mem=10"};
	struct world w = listed_world();

	(void)state;
	for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++) {
		struct action *a =
		    open_at(&w, &action_disconnect,
			    action_target_of_slow_call(1, false, "GET", "", "10.0.0.7:7"));

		reply_client_list(a, &w, "", members[i]);
		assert_int_equal(a->sheet.state, SHEET_BLOCKED);
		assert_has(a->sheet.outcome, "never disconnected");
		action_free(a);
	}
	world_end(&w);
}

static void key_name_is_shown_in_dialog_but_not_in_outcome(void **state)
{
	struct world w = listed_world();
	struct action *a =
	    open_at(&w, &action_look_at_key, action_target_of_slow_call(1, true, "GET", "", ""));

	(void)state;
	assert_int_not_equal(a->target_ids[0], id_at(&w, 21001));
	sent(a, &w);
	reply_to_query(a, &w, "SLOWLOG", (struct query_reply){.bytes = "secret \"$(x)"});
	reply_to_query(a, &w, "INFO", (struct query_reply){.bytes = ""});
	reply_to_query(a, &w, "TYPE",
		       (struct query_reply){.answer = ANSWER_REFUSED,
					    .why = "ERR unknown command, with args: secret"});
	assert_string_equal(a->outcome, "TYPE was refused");
	assert_true(has_line(a, "to copy", "TYPE \"secret\\x20\\x22\\x24\\x28x\\x29\""));
	action_free(a);
	world_end(&w);
}

static void hotkeys_does_not_start_during_another_session(void **state)
{
	const struct hot_keys_facts none = {0}, other = {.has_session = true};
	struct world w = listed_world();
	struct action_command command;
	struct action *a;

	(void)state;
	master_info_with(&w, "redis_version:8.6.0\r\n");
	a = open_at(&w, &action_hot_keys, (struct action_target){0});
	reply_to_query(a, &w, "HOTKEYS", (struct query_reply){.hot_keys = &none});
	sent(a, &w);
	reply_to_query(a, &w, "HOTKEYS", (struct query_reply){.hot_keys = &other});
	assert_has(a->outcome, "nothing was started");
	assert_false(action_next(a, w.m, w.now, &command));
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(clients_are_summed_up_by_application),
	    cmocka_unit_test(missing_client_list_reports_reason),
	    cmocka_unit_test(monitor_is_reported_while_it_runs),
	    cmocka_unit_test(unread_replies_are_reported_only_if_they_persist_and_use_memory),
	    cmocka_unit_test(slower_leak_is_reported_later),
	    cmocka_unit_test(leak_is_reported_until_connections_close),
	    cmocka_unit_test(leak_without_a_name_is_called_a_client),
	    cmocka_unit_test(leak_warning_clears_when_pool_stops_growing),
	    cmocka_unit_test(long_client_list_is_polled_rarely),
	    cmocka_unit_test(clients_doubled_event_names_application),
	    cmocka_unit_test(busy_error_reports_script_and_likely_sender),
	    cmocka_unit_test(script_kill_is_blocked_when_failover_is_imminent),
	    cmocka_unit_test(disconnect_checks_again_before_it_closes),
	    cmocka_unit_test(disconnect_finds_reconnected_client_only_by_name),
	    cmocka_unit_test(members_are_never_disconnected),
	    cmocka_unit_test(key_name_is_shown_in_dialog_but_not_in_outcome),
	    cmocka_unit_test(hotkeys_does_not_start_during_another_session),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
