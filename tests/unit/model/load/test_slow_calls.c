/* Tests the redaction and analysis of the slow log, stalls, and the list of causes of slowness. */
#include "tests/unit/helpers/slow_stage.h"

#include <math.h>

#include "analysis/clients/private_names.h"
#include "model/load/commandstats.h"
#include "output/output.h"
#include "output/output_load.h"
#include "features/serve/serve.h"
#include "io/recording/keyframe.h"
#include "tests/unit/helpers/acl_said.h"
#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/config_said.h"

static const struct second report = {.late = 200,
				     .cpu = 600,
				     .commands = 400,
				     .command = "keys",
				     .calls = 1,
				     .command_ms = 620,
				     .client = "report"};

/* --- removing user data ----------------------------------------------------------------------- */

/* Builds a slow log with one entry per command (arguments separated by spaces), and redacts it. */
static void strip(const char *const *commands, size_t count, struct slow_log_facts *out)
{
	static const struct command_stat known[] = {{.name = "SET"},    {.name = "DEL"},
						    {.name = "EVAL"},   {.name = "ECHO"},
						    {.name = "MEMORY"}, {.name = "MEMORY USAGE"}};
	struct reply_reader *reader = reader_new();
	struct buf wire = BUF_INIT, lines = BUF_INIT;
	const struct reply *log;

	buf_addf(&wire, "*%zu\r\n", count);
	for (size_t i = 0; i < count; i++) {
		size_t words = 1;

		for (const char *c = commands[i]; *c; c++)
			words += *c == ' ';
		buf_addf(&wire, "*7\r\n:%zu\r\n:1700000000\r\n:12000\r\n*%zu\r\n", i, words);
		for (const char *c = commands[i]; words-- > 0; c += strcspn(c, " ") + 1) {
			buf_addf(&wire, "$%zu\r\n", strcspn(c, " "));
			for (size_t k = 0; k < strcspn(c, " "); k++)
				buf_addf(&wire, "%c", c[k] == '_' ? ' ' : c[k]);
			buf_addstr(&wire, "\r\n");
		}
		buf_addstr(&wire, "+10.0.0.7:5\r\n$4\r\nw\t\033b\r\n:3\r\n");
	}
	reader_feed(reader, wire.data, wire.len);
	assert_int_equal(reader_next(reader, &log), 1);
	slow_log_strip(&lines, log, known, sizeof(known) / sizeof(known[0]));
	assert_null(strstr(buf_str(&lines), "secret"));
	slow_log_parse(out, lines.data, lines.len);
	assert_int_equal(out->count, count);
	assert_true(reply_is(slow_log_whole_key(log, 0), "user:17:secret"));
	buf_free(&wire);
	buf_free(&lines);
	reader_free(reader);
}

static void slow_log_keeps_only_key_prefixes(void **state)
{
	static const char *const commands[] = {"set user:17:secret secret",
					       "SET secret secret:",
					       "set user:17:secret x",
					       "eval secret:x 1 cart:secret secret:",
					       "eval secret: 0 secret:",
					       "echo secret:",
					       "memory usage cart:secret",
					       "secret secret:",
					       "set a-secret-that-is-too-long-for-a-prefix:1 x",
					       ("del 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 "
						"4 5 6 7 8 9 0 ..._(50_more_arguments)"),
					       "set secret@example.com:cart x",
					       "set secret9f31:cart x",
					       "set app12:345 x"};
	static const char *const expected[] = {"SET user: 14 2 #1",
					       "SET  6 2 #2",
					       "SET user: 14 2 #1",
					       "EVAL cart: 11 4 #4",
					       "EVAL  0 3 #0",
					       "ECHO  0 1 #0",
					       "MEMORY USAGE cart: 11 1 #4",
					       "?  0 1 #0",
					       "SET  40 2 #9",
					       "DEL  1 80 #10",
					       "SET  23 2 #11",
					       "SET  15 2 #12",
					       "SET app12: 9 2 #13"};
	struct slow_log_facts f;
	char text[100];

	(void)state;
	strip(commands, sizeof(expected) / sizeof(expected[0]), &f);
	for (const struct slow_call *c = f.items; c < f.items + f.count; c++) {
		text_format(text, sizeof(text), "%s %s %d %d #%d", c->command, c->key,
			    (int)c->key_bytes, (int)c->arguments, (int)c->key_number);
		assert_string_equal(text, expected[c->id]);
		assert_string_equal(c->client, "w \\x1bb");
	}
}

/* --- the responsible client and the start time ------------------------------------------------ */

static void client_of_slow_calls_is_named(void **state)
{
	struct stage s = stage_new();
	struct second other = report;

	(void)state;
	run(&s, &report, 10);
	assert_has(line_of(&s).brief, "KEYS from report blocks 21001 up to 0.6 s (9 s)");
	assert_string_equal(line_of(&s).todo_brief, "21001: stop client report");
	assert_string_equal(line_of(&s).todo,
			    "21001: stop client report (10.0.0.7:36866); make it use SCAN");
	assert_has(last_detail(&s, EVENT_SLOW), "KEYS from client report takes");
	other.client = "export";
	for (int i = 0; i < 16; i++)
		run(&s, i % 2 ? &report : &other, 1);
	assert_has(line_of(&s).text, "KEYS from 2 clients blocks");
	assert_string_equal(line_of(&s).todo_brief, "21001: stop the KEYS client");
	assert_in_range(s.logs_asked, 4, 7);
	other.client = "";
	run(&s, &other, 22);
	assert_has(line_of(&s).text, "KEYS from 10.0.0.7 blocks");
	assert_has(line_of(&s).todo, "stop the KEYS client at 10.0.0.7:36866");
	world_end(&s.w);
}

static void denied_slow_log_is_not_polled_again_soon(void **state)
{
	struct stage s = stage_new();

	(void)state;
	s.log_refused = true;
	run(&s, &report, 120);
	assert_has(line_of(&s).text, "KEYS blocks 21001");
	assert_int_equal(s.logs_asked, 1);
	assert_int_equal(node_at(&s.w, MASTER)->refusal_count, 0);
	world_end(&s.w);
}

/* Applies the first poll of a master that ran slow calls for 12 s, ending ago_s seconds ago. */
static struct stage first_poll(int ago_s)
{
	struct stage s = {.w = listed_world()};

	for (int i = 12; i-- > 0;) {
		count(&s, &report);
		log_call(&s, &report, ago_s + i);
	}
	report_master(&s, &calm);
	return s;
}

static void slow_log_reveals_slowness_before_first_poll(void **state)
{
	struct stage s = first_poll(0);

	(void)state;
	assert_has(line_of(&s).text, "for at least 11 s: KEYS from client report blocks 21001 6");
	/* A second poll adds the main thread's times. */
	assert_true(slow_needs_another_poll(s.w.m, node_at(&s.w, MASTER)));
	run(&s, &report, 1);
	assert_false(slow_needs_another_poll(s.w.m, node_at(&s.w, MASTER)));
	assert_true(slow_times_of(node_at(&s.w, MASTER)).on_cpu > .5);
	assert_has(line_of(&s).text, "for at least 12 s: KEYS from client report blocks 21001 6");
	world_end(&s.w);
	s = first_poll(4);
	assert_string_equal(line_of(&s).state, "OK");
	world_end(&s.w);
	s = first_poll(30);
	assert_false(slow_needs_another_poll(s.w.m, node_at(&s.w, MASTER)));
	world_end(&s.w);
}

/* --- stalls ----------------------------------------------------------------------------------- */

static void confirmed_stall_shows_slow_state_immediately(void **state)
{
	static const struct second stalls[] = {
	    {.late = 1200, .command = "keys", .calls = 1, .command_ms = 1400},
	    {.late = 1200, .command = "keys", .calls = 9000, .command_ms = 1400, .exec_ms = 1400},
	    {.late = 1200,
	     .command = "keys",
	     .calls = 9000,
	     .command_ms = 1400,
	     .logged_ms = 1300,
	     .client = "report"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(stalls) / sizeof(stalls[0]); i++) {
		struct stage s = stage_new();

		run(&s, &calm, 31);
		advance_without_reply(&s, 1200);
		run(&s, &stalls[i], 1);
		assert_string_equal(line_of(&s).state, "SLOW");
		assert_has(line_of(&s).text, ": KEYS ");
		run(&s, &calm, 3);
		assert_string_equal(line_of(&s).state, "OK");
		assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
		advance_without_reply(&s, 2100);
		assert_has(line_of(&s).text, "21001 stalled for 2 s, likely KEYS");
		report_master(&s, &stalls[i]);
		assert_int_equal(events_of(&s.w, EVENT_SLOW), 1);
		world_end(&s.w);
	}
}

static void stall_is_not_attributed_to_ordinary_commands(void **state)
{
	static const struct second work[] = {
	    {.cpu = 50, .command = "keys", .calls = 1, .command_ms = 40},
	    {.cpu = 90, .command = "set", .calls = 9000, .command_ms = 60, .exec_ms = 70},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(work) / sizeof(work[0]); i++) {
		struct stage s = stage_new();
		struct second held = work[i];

		held.late = 1200;
		run(&s, &work[i], 155);
		advance_without_reply(&s, 1200);
		run(&s, &held, 1);
		assert_string_equal(line_of(&s).state, "OK");
		world_end(&s.w);
	}
}

static void stall_after_scripts_is_attributed_to_a_script(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &(struct second){.cpu = 50, .command = "evalsha", .calls = 100, .command_ms = 30},
	    61);
	advance_without_reply(&s, 2100);
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_string_equal(line_of(&s).text, "21001 stalled for 2 s, likely a script");
	link_state(&s.w, id_at(&s.w, MASTER), LINK_SILENT, "no reply within 2 s");
	assert_string_equal(line_of(&s).text,
			    "master 21001 does not answer (2 s), likely because of a script");
	world_end(&s.w);
}

static void script_is_no_suspect_once_it_would_have_caused_busy(void **state)
{
	static const struct {
		const char *settings;
		bool is_suspect;
	} cases[] = {{NULL, false},
		     {"lua-time-limit,5000", false},
		     {"lua-time-limit,60000", true},
		     {"lua-time-limit,0", true}};
	const struct second scripts = {
	    .cpu = 50, .command = "evalsha", .calls = 100, .command_ms = 30};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct stage s = stage_new();

		run(&s, &scripts, 61);
		apply_array_reply(&s.w, MASTER, ASK_COMPARED_SETTINGS, cases[i].settings);
		advance_without_reply(&s, 2100);
		link_state(&s.w, id_at(&s.w, MASTER), LINK_SILENT, "no reply within 2 s");
		advance_without_reply(&s, 3000);
		assert_non_null(strstr(line_of(&s).text, "a script"));
		advance_without_reply(&s, 5000);
		assert_int_equal(strstr(line_of(&s).text, "a script") != NULL, cases[i].is_suspect);
		world_end(&s.w);
	}
}

/* --- the list of causes ----------------------------------------------------------------------- */

static const char *cause_text(const struct stage *s, const struct problem *p)
{
	static char text[PROBLEM_TEXT_BYTES];

	slow_cause_text(&(struct format_ctx){.m = s->w.m, .now_ms = s->w.now}, p, text,
			sizeof(text));
	return text;
}

static void causes_are_sorted_by_share_of_time(void **state)
{
	struct stage s = stage_new();
	const struct node *n = node_at(&s.w, MASTER);
	struct second all = report;
	struct slow_causes c;
	char text[200];

	(void)state;
	all.busy = 950;
	all.cpu = 210;
	all.expired = 300000;
	all.expiry = 250;
	run(&s, &all, 12);
	slow_causes_of(s.w.m, n, s.w.now, &c);
	assert_int_equal(c.count, 3);
	assert_string_equal(
	    cause_text(&s, &c.items[0]),
	    "KEYS from client report (10.0.0.7:36866): 62 % of the time, up to 0.6 s a call");
	assert_has(cause_text(&s, &c.items[1]), "expiry: 300k keys");
	assert_has(cause_text(&s, &c.items[2]),
		   "needed a CPU 95 % of the time, but got one only 21 %");
	assert_true(slow_survives_failover(c.items[0].kind) &&
		    !slow_survives_failover(c.items[2].kind));
	assert_int_equal(c.mean_wait_ms, 192);
	assert_int_equal(c.longest_stall_ms, 620);
	slow_ruled_out_text(n, &c, false, text, sizeof(text));
	assert_has(text, "network (<1 ms), saving, disk, eviction, connections, big replies");
	world_end(&s.w);
}

static void new_slowness_cause_replaces_old_cause(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &keys, 20);
	run(&s, &(struct second){.cpu = 300, .expired = 80000, .expiry = 250}, 6);
	assert_has(line_of(&s).text, "for 26 s: 80k keys expire");
	world_end(&s.w);
}

static void longest_call_is_not_below_the_average(void **state)
{
	struct stage s = stage_new();
	struct second partly_logged = report;
	struct command_table t;

	(void)state;
	partly_logged.logged_ms = 494;
	run(&s, &partly_logged, 40);
	slow_commands_of(node_at(&s.w, MASTER), s.w.now, &t);
	assert_int_equal((int)t.rows[0].each_ms, 620);
	assert_int_equal(t.rows[0].longest_us, 620000);
	world_end(&s.w);
}

static void command_table_and_history_show_slow_command(void **state)
{
	struct stage s = stage_new();
	const struct node *n = node_at(&s.w, MASTER);
	struct command_table t;
	float past[20];

	(void)state;
	assert_null(n->load->detail);
	run(&s, &report, 40);
	slow_commands_of(n, s.w.now, &t);
	assert_int_equal(t.count, 2);
	assert_true(t.rows[0].is_cause && t.rows[0].longest_us == 620000);
	assert_string_equal(t.rows[0].client, "report");
	assert_string_equal(t.rows[1].name, "GET");
	assert_int_equal((int)t.rows[1].per_second, 400);
	command_history_series(n->load, "KEYS", s.w.now, 5000, past, 20);
	assert_true(isnan(past[0]) && (int)past[19] == 62);
	run(&s, &calm, 700);
	assert_null(n->load->detail);
	world_end(&s.w);
}

static void a_network_that_becomes_slow_is_a_warning(void **state)
{
	static const struct second far = {.late = 80, .cpu = 20, .commands = 400};
	struct stage s = stage_new();
	struct slow_causes c;

	(void)state;
	run(&s, &far, 10);
	assert_string_equal(line_of(&s).state, "OK");
	run(&s, &far, 1);
	assert_string_equal(line_of(&s).state, "WARNING");
	assert_string_equal(line_of(&s).brief, "the network to 21001 takes 80 ms");
	/* After ten minutes, the delay counts as the base round-trip time. */
	run(&s, &far, 620);
	assert_string_equal(line_of(&s).state, "OK");
	slow_causes_of(s.w.m, node_at(&s.w, MASTER), s.w.now, &c);
	assert_int_equal(c.count, 1);
	assert_has(cause_text(&s, &c.items[0]), "network: each answer takes 80 ms");
	world_end(&s.w);
}

/* These latencies were measured over loopback, on a host with a load average of 14. */
static void overloaded_host_is_not_reported_as_slow_network(void **state)
{
	static const int late[] = {348, 252, 330, 82, 515, 248, 101, 214, 209, 95};
	struct stage s = stage_new();

	(void)state;
	for (size_t i = 0; i < 100; i++) {
		run(&s, &(struct second){.late = late[i % 10], .cpu = 120, .commands = 400}, 1);
		assert_string_equal(line_of(&s).state, "OK");
	}
	world_end(&s.w);
}

static void outputs_report_slowness_after_key_frame_reload(void **state)
{
	struct stage s = stage_new();
	struct buf saved = BUF_INIT, out = BUF_INIT;
	const struct group *g;
	struct model *copy;
	json_t *json;
	char *text;

	(void)state;
	run(&s, &report, 12);
	model_save(s.w.m, &saved);
	copy = model_load(saved.data, saved.len, &out);
	assert_non_null(copy);
	g = model_group(copy, node_at(&s.w, MASTER)->group_id);
	output_text_slow(&(struct text_page){.format = {.m = copy, .now_ms = s.w.now},
					     .d = model_deployment(copy, g->deployment_id),
					     .out = &out},
			 g, &(struct problem){0});
	assert_string_equal(buf_str(&out),
			    " slow       KEYS from client report (10.0.0.7:36866): 62 % of "
			    "the time, up to 0.6 s a call, for 11 s\n");
	output_metrics(copy, s.w.now, NULL, &out);
	assert_has(out.data, "\nredoubt_slow{deployment=\"mymaster\",master=\"mymaster\"} 1\n");
	assert_has(out.data, ",cause=\"command\"} 0.62\n");
	assert_has(out.data, ",cmd=\"keys\"} 7.440\n");
	json = slow_json(copy, g, s.w.now);
	text = json_dumps(json, 0);
	assert_has(text, "\"mean_wait_ms\": 192, \"longest_stop_ms\": 620, \"follows\": true");
	assert_has(text,
		   "\"command\": \"KEYS\", \"client\": \"report\", \"addr\": \"10.0.0.7:36866\"");
	free(text);
	json_decref(json);
	buf_free(&out);
	buf_free(&saved);
	model_free(copy);
	world_end(&s.w);
}

/* --- private names ---------------------------------------------------------------------------- */

static const struct second big_key = {.late = 400,
				      .cpu = 550,
				      .commands = 6000,
				      .command = "hgetall",
				      .calls = 118,
				      .command_ms = 440,
				      .client = "jane-client",
				      .key = "jane-key:",
				      .logged_ms = 400};

static bool mentions(const struct buf *bytes, const char *word)
{
	return memmem(bytes->data, bytes->len, word, strlen(word)) != NULL;
}

static void saved_model_has_no_part_of_a_key(void **state)
{
	struct stage s = stage_new();
	struct string_map *numbers = NULL;
	struct buf saved = BUF_INIT;

	(void)state;
	run(&s, &big_key, 14);
	assert_int_equal(count_events(&s.w, EVENT_SLOW, NULL), 1);
	struct private_names *hidden = private_names_hide(s.w.m, PRIVACY_RECORDING, &numbers);

	model_save(s.w.m, &saved);
	private_names_restore(hidden);
	assert_false(mentions(&saved, "ane-key"));
	assert_true(mentions(&saved, "jane-client"));
	assert_has(line_of(&s).text, "jane-key:");
	buf_free(&saved);
	world_end(&s.w);
}

static void expect_names_in_snapshot(const struct stage *s, bool is_expected)
{
	static const char *const names[] = {"jane-client", "jane-key", "jane-pattern",
					    "jane-channel"};
	struct buf page = BUF_INIT;

	output_snapshot_json(s->w.m, s->w.now, WALL, NULL, &page);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_int_equal(mentions(&page, names[i]), is_expected);
	assert_true(mentions(&page, "10.0.0.7:36866"));
	assert_true(mentions(&page, "user app keys"));
	buf_free(&page);
}

/* The model does not change in between, so cached verdicts would still count. */
static void service_hides_names_only_while_it_writes(void **state)
{
	struct stage s = stage_new();
	struct string_map *numbers = NULL;

	(void)state;
	run(&s, &big_key, 14);
	apply_acl_list(&s.w, MASTER, "user app on ~jane-pattern &jane-channel +@all");
	apply_acl_list(&s.w, MASTER + 1, "user app on ~other &other +@all");
	expect_names_in_snapshot(&s, true);
	struct private_names *hidden = private_names_hide(s.w.m, PRIVACY_SERVICE, &numbers);

	expect_names_in_snapshot(&s, false);
	private_names_restore(hidden);
	assert_has(line_of(&s).text, "jane-client");
	expect_names_in_snapshot(&s, true);
	string_map_free(numbers);
	world_end(&s.w);
}

/* Only sentences that were stored may still have a name, and this model has none. */
static void service_hides_every_name_of_a_client(void **state)
{
	struct stage s = stage_new();
	struct string_map *numbers = NULL;
	struct buf list = BUF_INIT, saved = BUF_INIT;

	(void)state;
	add_clients(&list, 1, 3, "jane-client", "lib-name=jane-library");
	apply_client_list(&s.w, MASTER, NULL, &list);
	apply_text_reply(&s.w, MASTER, ASK_CULPRITS, NULL, REPLY_STRING,
			 "fault=memory addr=10.0.0.7:1 name=jane-culprit user=app cmd=get\n");
	model_save(s.w.m, &saved);
	assert_true(mentions(&saved, "jane-library") && mentions(&saved, "jane-culprit"));
	struct private_names *hidden = private_names_hide(s.w.m, PRIVACY_SERVICE, &numbers);

	buf_reset(&saved);
	model_save(s.w.m, &saved);
	private_names_restore(hidden);
	assert_false(mentions(&saved, "ane-"));
	buf_free(&saved);
	world_end(&s.w);
}

static bool service_blames(const char *client)
{
	struct stage s = stage_new();
	struct second second = report;
	struct string_map *numbers = NULL;
	struct repeated_calls calls;

	second.client = client;
	run(&s, &second, 14);
	struct private_names *hidden = private_names_hide(s.w.m, PRIVACY_SERVICE, &numbers);
	bool is_blamed = slow_calls_find_repeated(node_at(&s.w, MASTER)->load, s.w.now, &calls);

	private_names_restore(hidden);
	world_end(&s.w);
	return is_blamed;
}

static void service_takes_no_own_call_for_an_application(void **state)
{
	(void)state;
	assert_true(service_blames("report"));
	assert_false(service_blames("redoubt"));
	assert_false(service_blames("sentinel-16b32c5b-cmd"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(slow_log_keeps_only_key_prefixes),
	    cmocka_unit_test(saved_model_has_no_part_of_a_key),
	    cmocka_unit_test(service_hides_names_only_while_it_writes),
	    cmocka_unit_test(service_hides_every_name_of_a_client),
	    cmocka_unit_test(service_takes_no_own_call_for_an_application),
	    cmocka_unit_test(client_of_slow_calls_is_named),
	    cmocka_unit_test(denied_slow_log_is_not_polled_again_soon),
	    cmocka_unit_test(slow_log_reveals_slowness_before_first_poll),
	    cmocka_unit_test(confirmed_stall_shows_slow_state_immediately),
	    cmocka_unit_test(stall_is_not_attributed_to_ordinary_commands),
	    cmocka_unit_test(stall_after_scripts_is_attributed_to_a_script),
	    cmocka_unit_test(script_is_no_suspect_once_it_would_have_caused_busy),
	    cmocka_unit_test(causes_are_sorted_by_share_of_time),
	    cmocka_unit_test(new_slowness_cause_replaces_old_cause),
	    cmocka_unit_test(longest_call_is_not_below_the_average),
	    cmocka_unit_test(command_table_and_history_show_slow_command),
	    cmocka_unit_test(a_network_that_becomes_slow_is_a_warning),
	    cmocka_unit_test(overloaded_host_is_not_reported_as_slow_network),
	    cmocka_unit_test(outputs_report_slowness_after_key_frame_reload),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
