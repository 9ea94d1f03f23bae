/* Tests the detection of a slow master: each cause, false alarms, and the duration of stalls. */
#include "tests/unit/helpers/slow_stage.h"

#include "tests/unit/helpers/client_lines.h"
#include "analysis/load/slow_clients.h"

/* --- causes ----------------------------------------------------------------------------------- */

static void slow_command_is_reported_until_it_ends(void **state)
{
	struct stage s = stage_new();
	struct active_alert t;
	struct verdict v;

	(void)state;
	run(&s, &keys, 10);
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_string_equal(
	    line_of(&s).text,
	    "for 10 s: KEYS blocks 21001 62 % of the time; clients wait up to 0.6 s");
	assert_string_equal(line_of(&s).effect, "clients wait");
	assert_string_equal(line_of(&s).todo_brief, "21001: stop the KEYS client");
	health_deployment(s.w.m, only_deployment(&s.w), s.w.now, &v);
	active_alert_of(s.w.m, only_deployment(&s.w), &v, s.w.now, &t);
	assert_string_equal(alert_kind_name(t.kind), "slow");
	assert_int_equal(t.health, HEALTH_WARNING);
	assert_has(last_detail(&s, EVENT_SLOW), "is slow: KEYS takes 62 % of its time");
	run(&s, &calm, 10);
	assert_string_equal(line_of(&s).state, "OK");
	assert_string_equal(last_detail(&s, EVENT_SLOW_OVER),
			    "after 10 s: KEYS, longest stall 0.6 s");
	world_end(&s.w);
}

static const struct {
	struct second second;
	const char *expected;
} causes[] = {
    {{.cpu = 300, .command = "keys", .calls = 2, .command_ms = 280}, "KEYS blocks 21001 28 %"},
    {{.cpu = 800, .command = "evalsha", .calls = 4, .command_ms = 800},
     "EVALSHA blocks 21001 80 %"},
    {{.late = 900, .cpu = 700, .command = "hgetall", .calls = 9000, .command_ms = 700},
     "HGETALL blocks 21001 70 % of the time; clients wait up to 0.9 s"},
    {{.cpu = 20, .late_fsyncs = 1, .appends = true}, "the disk of 21001 cannot keep up"},
    {{.late = 83, .busy = 970, .cpu = 8, .appends = true},
     "21001 waits for its disk 97 % of the time; clients wait up to 80 ms"},
    {{.cpu = 400, .fork = 400}, "forks for saves stall 21001"},
    {{.cpu = 400, .fork = 400, .appends = true}, "forks for saves or AOF rewrites stall 21001"},
    {{.cpu = 600,
      .command = "mget",
      .calls = 1,
      .command_ms = 620,
      .client = "shop",
      .key = "a:",
      .more_keys = 9999},
     "MGET from client shop blocks 21001"},
    {{.cpu = 400, .fork = 400, .syncs = true}, "21001 sends all its data to 21002"},
    {{.late = 70, .busy = 600, .cpu = 500, .syncs = true}, "21001 sends all its data to 21002"},
    {{.busy = 540, .cpu = 400, .commands = 470, .sent_mb = 2300}, "21001 sends 2.1 GB/s"},
    {{.late = 400, .busy = 700, .cpu = 200, .swapped_mb = 900},
     "858 MB of the memory of 21001 are likely swapped out"},
    {{.late = 900,
      .cpu = 150,
      .command = "get",
      .calls = 1300,
      .command_ms = 980,
      .swapped_mb = 530},
     "505 MB of the memory of 21001 are likely swapped out"},
    {{.cpu = 600,
      .command = "keys",
      .calls = 1,
      .command_ms = 620,
      .client = "report",
      .key = "a:"},
     "KEYS from client report blocks 21001 62 %"},
    {{.cpu = 600,
      .command = "hgetall",
      .calls = 1,
      .command_ms = 620,
      .client = "shop",
      .key = "cart:"},
     "HGETALL of a cart:* key from client shop blocks 21001 62 %"},
    {{.cpu = 400,
      .late = 400,
      .command = "hgetall",
      .calls = 9000,
      .command_ms = 420,
      .logged_ms = 400,
      .client = "",
      .key = ""},
     "HGETALL of one key from 10.0.0.7 blocks 21001"},
    {{.busy = 997, .cpu = 810, .evicted = 290000, .commands = 900}, "21001 evicts 290k keys/s"},
    {{.cpu = 140, .evicted = 60000, .commands = 450, .above_maxmemory = true},
     "21001 evicts 60k keys/s"},
    {{.busy = 740, .cpu = 380, .expired = 300000, .expiry = 250}, "300k keys expire each second"},
    {{.busy = 450, .cpu = 290, .connections = 5400, .commands = 5400},
     "5.4k new connections/s keep 21001 45 % busy"},
    {{.cpu = 310, .connections = 4100, .commands = 9000}, "4.1k new connections/s"},
    {{.busy = 600, .cpu = 550, .connections = 130, .commands = 260}, "130 new connections/s"},
    {{.cpu = 440, .connections = 120, .commands = 3400}, "120 new connections/s"},
    {{.cpu = 920, .connections = 80, .commands = 1200}, "80 new connections/s"},
    {{.late = 400, .busy = 700, .cpu = 200}, "busy 70 % of the time, but on a CPU for only 20 %"},
    {{.cpu = 940, .commands = 81000}, "21001 is at its limit, 94 % busy with 81k commands/s"},
    {{.late = 1000, .cpu = 5}, "21001 answers late again and again; clients wait up to 1.0 s"},
};

static void each_slowness_cause_is_named_in_status_line(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
		struct stage s = stage_new();
		struct headline h;

		run(&s, &causes[i].second, 14);
		h = line_of(&s);
		assert_has(h.text, causes[i].expected);
		assert_string_equal(h.state, "SLOW");
		/* The cause and the advice must fit in 80 columns; the duration may be dropped. */
		assert_has(h.brief, " (1");
		if (strlen(h.brief) - strlen("  for 12 s") + strlen(h.todo_brief) >
		    80 - strlen(" SLOW    to do: "))
			fail_msg("too long: %s, %s", h.brief, h.todo_brief);
		world_end(&s.w);
	}
}

static void latency_reveals_slowness_without_commandstats(void **state)
{
	struct stage s = stage_new();

	(void)state;
	s.old = true;
	run(&s, &keys, 8);
	assert_has(line_of(&s).text, "21001 is busy 60 % of the time, with long stalls");
	world_end(&s.w);
}

/*
 * Simulates a master where `queued` of ten replies are 9 ms late, polled five times a second when
 * redoubt needs more samples. Returns the seconds until it is reported as slow, or 0.
 */
static int run_with_queueing(struct stage *s, int queued, int seconds)
{
	for (int ms = 0, answers = 0; ms < seconds * 1000; answers++) {
		int step = slow_needs_more_replies(node_at(&s->w, MASTER)) ? 200 : 1000;

		tick(&s->w, step);
		ms += step;
		report_master(s, &(struct second){.late = answers % 10 < queued ? 9 : 0,
						  .cpu = step / 2,
						  .commands = 280 * step});
		if (events_of(&s->w, EVENT_SLOW) > 0)
			return ms / 1000;
	}
	return 0;
}

static void queued_replies_reveal_saturation_of_old_server(void **state)
{
	struct stage s = stage_new();

	(void)state;
	info_replica(&s.w, 21002, MASTER, 5000);
	assert_int_equal(run_with_queueing(&s, 0, 20), 0);
	assert_false(slow_needs_more_replies(node_at(&s.w, MASTER)));
	assert_int_equal(run_with_queueing(&s, 7, 60), 0);
	assert_int_equal(run_with_queueing(&s, 0, 20), 0);
	assert_in_range(run_with_queueing(&s, 10, 20), 8, 13);
	assert_has(line_of(&s).text,
		   "at its limit: 280k commands/s queue, and it gets 50 % of a CPU");
	run(&s, &calm, 14);
	assert_false(slow_needs_more_replies(node_at(&s.w, MASTER)));
	world_end(&s.w);
}

static void delays_of_old_server_with_aof_suggest_disk(void **state)
{
	(void)state;
	for (int appends = 0; appends < 2; appends++) {
		struct stage s = stage_new();

		info_replica(&s.w, 21002, MASTER, 5000);
		for (int i = 0; i < 12; i++)
			run(&s,
			    &(struct second){.late = 80 - i % 3 * 20, .cpu = 9, .appends = appends},
			    1);
		assert_has(line_of(&s).text,
			   appends ? "21001 or its disk takes 40 ms" : "21001 is master");
		world_end(&s.w);
	}
}

static void statement_names_likely_client_from_client_list(void **state)
{
	static const struct {
		struct second second;
		const char *fields, *blame;
	} cases[] = {
	    {{.cpu = 600, .connections = 8000, .commands = 9000}, "age=0", "likely by feed"},
	    {{.cpu = 600, .connections = 8000, .commands = 9000}, "", NULL},
	    {{.cpu = 400, .commands = 470, .sent_mb = 900}, "omem=5000000", "likely to feed"},
	    {{.cpu = 400,
	      .commands = 470,
	      .sent_mb = 900,
	      .command = "hget",
	      .calls = 400,
	      .command_ms = 200},
	     "cmd=hget",
	     "likely to feed"},
	    {{.cpu = 940, .commands = 81000}, "tot-cmds=2000000", "likely by feed"},
	    {{.cpu = 940, .commands = 81000}, "tot-cmds=2000", NULL},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct stage s = stage_new();
		struct buf list = BUF_INIT;

		assert_int_equal(client_list_need_for_load(node_at(&s.w, MASTER)), NEEDS_NO_LIST);
		run(&s, &cases[i].second, 8);
		add_clients(&list, 1, 20, "web", "");
		add_clients(&list, 100, 4, "feed", cases[i].fields);
		apply_client_list(&s.w, MASTER, NULL, &list);
		if (cases[i].blame)
			assert_has(line_of(&s).text, cases[i].blame);
		else
			assert_lacks(line_of(&s).text, "feed");
		assert_lacks(line_of(&s).todo, "feed");
		world_end(&s.w);
	}
}

/* --- what is not slow ------------------------------------------------------------------------- */

static void high_load_or_busy_host_is_not_reported_as_slow(void **state)
{
	static const struct second fine[] = {
	    {.late = 700, .busy = 300, .cpu = 50},
	    {.late = 200, .busy = 800, .cpu = 200},
	    {.cpu = 700, .commands = 90000, .command = "set", .calls = 90000, .command_ms = 400},
	    {.cpu = 300, .command = "eval", .calls = 10, .command_ms = 400},
	    {.cpu = 100, .command = "ft.search", .calls = 2, .command_ms = 900},
	    {.cpu = 600, .commands = 50000, .sent_mb = 200},
	    {.cpu = 400, .syncs = true},
	    {.cpu = 200, .swapped_mb = 900},
	    {.cpu = 400, .commands = 12000, .evicted = 12000},
	    {.cpu = 990, .commands = 50000, .io_threads = true},
	    {.cpu = 990, .commands = 20, .command = "info", .calls = 1, .command_ms = 1},
	    {.cpu = 100, .connections = 2000, .commands = 4000},
	    {.cpu = 500, .connections = 200, .commands = 30000},
	    {.cpu = 500,
	     .connections = 80,
	     .commands = 3000,
	     .command = "eval",
	     .calls = 900,
	     .command_ms = 450},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(fine) / sizeof(fine[0]); i++) {
		struct stage s = stage_new();

		run(&s, &fine[i], 40);
		assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
		world_end(&s.w);
	}
}

static void latency_alone_is_ignored_in_large_fleet(void **state)
{
	struct stage s = stage_new();

	(void)state;
	for (int i = 0; i < LOAD_MANY_NODES; i++)
		target(&s.w, 30000 + i);
	run(&s, &(struct second){.late = 1300, .cpu = 200}, 30);
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	run(&s, &keys, 12);
	assert_has(last_detail(&s, EVENT_SLOW), "KEYS takes");
	world_end(&s.w);
}

static void distant_master_is_not_reported_as_slow(void **state)
{
	struct stage s = {.w = listed_world()};

	(void)state;
	run(&s, &calm, 1);
	run(&s, &(struct second){.late = 300, .cpu = 20}, 620);
	run(&s, &(struct second){.late = 300, .cpu = 600}, 20);
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void counter_reset_is_not_reported_as_slow(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &keys, 2);
	s.sum = (struct second){0};
	run(&s, &calm, 20);
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void idle_master_is_polled_for_commandstats_once_a_minute(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &(struct second){.busy = 20, .cpu = 20}, 4); /* event loop time: Redis 7.2+ */
	s.asked = 0;
	run(&s, &calm, 300);
	assert_int_equal(s.asked, 5);
	assert_null(node_at(&s.w, MASTER)->load->spans);
	assert_null(node_at(&s.w, 21002)->load);
	world_end(&s.w);
}

/* --- stalls ----------------------------------------------------------------------------------- */

/* An INFO is sent, and times out after 2 s. */
static void time_out_info(struct stage *s)
{
	struct observation o = observe(&s->w, ASK_INFO, id_at(&s->w, MASTER));

	advance_without_reply(s, 2000);
	link_state(&s->w, o.node_id, LINK_SILENT, "no reply within 2 s");
	o.recv_ms = s->w.now;
	o.answer = ANSWER_TIMEOUT;
	apply(&s->w, &o);
}

static void single_long_command_logs_stall_event(void **state)
{
	struct stage s = stage_new();

	(void)state;
	advance_without_reply(&s, 1000);
	time_out_info(&s);
	link_up(&s.w, MASTER);
	time_out_info(&s);
	advance_without_reply(&s, 4500);
	link_up(&s.w, MASTER);
	report_master(&s, &(struct second){.command = "debug", .calls = 1, .command_ms = 8500});
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_string_equal(last_detail(&s, EVENT_STOOD_STILL), "busy for 8.5 s with DEBUG");
	run(&s, &calm, 3);
	assert_string_equal(line_of(&s).state, "RECOVERING");
	run(&s, &calm, 20);
	assert_string_equal(line_of(&s).state, "OK");
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void failover_record_names_blocking_command(void **state)
{
	struct stage s = stage_new();
	char text[80];

	(void)state;
	advance_without_reply(&s, 1000);
	time_out_info(&s);
	advance_without_reply(&s, 3000);
	message(&s.w, 26001, "+odown", ABOUT_MASTER);
	message(&s.w, 26001, "+try-failover", ABOUT_MASTER);
	message(&s.w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&s.w, 21002, 5000, "");
	advance_without_reply(&s, 4000);
	link_up(&s.w, MASTER);
	info_replica(&s.w, MASTER, 21002, 5000);
	assert_false(failover_busy_text(model_failover_at(s.w.m, 0), text, sizeof(text)));
	assert_true(node_at(&s.w, MASTER)->load->commands_due);
	count(&s, &(struct second){.command = "keys", .calls = 1, .command_ms = 9000});
	commandstats(&s, MASTER);
	assert_true(failover_busy_text(model_failover_at(s.w.m, 0), text, sizeof(text)));
	assert_string_equal(text, "the old master was busy for 9.0 s with KEYS");
	info_replica(&s.w, MASTER, 21002, 5000);
	assert_null(node_at(&s.w, MASTER)->load);
	world_end(&s.w);
}

static void single_long_fork_logs_stall_event(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &(struct second){.cpu = 800, .fork = 800}, 1);
	run(&s, &calm, 20);
	assert_has(last_detail(&s, EVENT_STOOD_STILL), "busy for 0.8 s with a fork");
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void stall_duration_continues_across_reconnects(void **state)
{
	struct stage s = stage_new();
	struct verdict row;

	(void)state;
	advance_without_reply(&s, 1000);
	time_out_info(&s);
	assert_has(line_of(&s).text, "master 21001 does not answer (3 s)");
	for (int i = 0; i < 3; i++) {
		link_up(&s.w, MASTER);
		assert_int_equal(line_of(&s).health, HEALTH_CRITICAL);
		time_out_info(&s);
	}
	assert_string_equal(
	    line_of(&s).text,
	    "master 21001 does not answer (9 s): it runs, but each answer comes too late");
	health_node(s.w.m, node_at(&s.w, MASTER), s.w.now, &row);
	assert_string_equal(row.text, "no reply for 9 s");
	assert_int_equal(events_of(&s.w, EVENT_LINK_LOST), 1);
	/* Consecutive stalls count as lasting slowness, not as a single stall. */
	link_up(&s.w, MASTER);
	report_master(
	    &s, &(struct second){.cpu = 8000, .command = "keys", .calls = 4, .command_ms = 8800});
	assert_int_equal(events_of(&s.w, EVENT_LINK_BACK), 1);
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_int_equal(line_of(&s).health, HEALTH_CRITICAL);
	world_end(&s.w);
}

static void stall_message_shows_sentinel_timeout(void **state)
{
	struct stage s = stage_new();
	struct sentinel_instance item = instance("mymaster", MASTER, SFLAG_MASTER);

	(void)state;
	advance_without_reply(&s, 2000);
	time_out_info(&s);
	assert_string_equal(line_of(&s).text,
			    "master 21001 does not answer (4 s): no reply within 2 s");
	item.last_ping_sent_ms = 3000;
	for (int port = 26001; port <= 26003; port++) {
		listed(&s.w, ASK_SENTINEL_MASTERS, id_at(&s.w, port), NULL, &item, 1);
		lists(&s.w, port, good(21002), good(21003));
	}
	assert_string_equal(line_of(&s).note, "the Sentinels replace it in about 1 s");
	world_end(&s.w);
}

/* --- parsing commandstats --------------------------------------------------------------------- */

static void commandstats_parser_keeps_costliest_valid_entries(void **state)
{
	static const char text[] =
	    "# Commandstats\r\n"
	    "cmdstat_client|list:calls=3,usec=90000,usec_per_call=3.00\r\n"
	    "cmdstat_exec:calls=3,usec=90000\r\ncmdstat_ping:calls=9,usec=5\r\n"
	    "cmdstat_bad:calls=-1,usec=90000\r\ncmdstat_:calls=1,usec=90000\r\n"
	    "cmdstat_\033x:calls=1,usec=90000";
	struct commands_facts f;
	struct buf many = BUF_INIT;

	(void)state;
	command_stats_parse(&f, text, strlen(text));
	assert_int_equal(f.count, 4);
	assert_string_equal(f.items[0].name, "CLIENT LIST");
	assert_int_equal(f.items[0].us, 90000);
	assert_string_equal(f.items[3].name, "\\x1bX");
	for (int i = 100; i < 200; i++)
		buf_addf(&many, "cmdstat_c%d:calls=1,usec=%d000\r\n", i, i);
	command_stats_parse(&f, many.data, many.len);
	assert_int_equal(f.count, COMMAND_STATS_MAX);
	for (size_t i = 0; i < f.count; i++)
		assert_true(f.items[i].us >= (int64_t)(200 - COMMAND_STATS_MAX) * 1000);
	buf_free(&many);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(slow_command_is_reported_until_it_ends),
	    cmocka_unit_test(each_slowness_cause_is_named_in_status_line),
	    cmocka_unit_test(latency_reveals_slowness_without_commandstats),
	    cmocka_unit_test(queued_replies_reveal_saturation_of_old_server),
	    cmocka_unit_test(statement_names_likely_client_from_client_list),
	    cmocka_unit_test(delays_of_old_server_with_aof_suggest_disk),
	    cmocka_unit_test(high_load_or_busy_host_is_not_reported_as_slow),
	    cmocka_unit_test(latency_alone_is_ignored_in_large_fleet),
	    cmocka_unit_test(distant_master_is_not_reported_as_slow),
	    cmocka_unit_test(counter_reset_is_not_reported_as_slow),
	    cmocka_unit_test(idle_master_is_polled_for_commandstats_once_a_minute),
	    cmocka_unit_test(single_long_command_logs_stall_event),
	    cmocka_unit_test(failover_record_names_blocking_command),
	    cmocka_unit_test(single_long_fork_logs_stall_event),
	    cmocka_unit_test(stall_duration_continues_across_reconnects),
	    cmocka_unit_test(stall_message_shows_sentinel_timeout),
	    cmocka_unit_test(commandstats_parser_keeps_costliest_valid_entries),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
