/* A master that answers, and lets its clients wait: each cause, what is none, and the one clock of a stop. */
#include "tests/unit/helpers/slow_stage.h"

#include "tests/unit/helpers/client_lines.h"
#include "analysis/load/slow_clients.h"

/* --- causes -------------------------------------------------------------------------------------- */

static void a_command_from_its_start_to_its_end(void **state)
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
	assert_string_equal(line_of(&s).outage, "");
	assert_string_equal(line_of(&s).todo_brief, "stop the KEYS client");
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
	const char *says;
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
     "MGET by shop blocks 21001"},
    {{.cpu = 400, .fork = 400, .syncs = true}, "21001 sends all its data to 21002"},
    {{.late = 70, .busy = 600, .cpu = 500, .syncs = true}, "21001 sends all its data to 21002"},
    {{.busy = 540, .cpu = 400, .commands = 470, .sent_mb = 2300}, "21001 sends 2.3 GB/s"},
    {{.late = 400, .busy = 700, .cpu = 200, .swapped_mb = 900},
     "900 MB of the memory of 21001 are likely swapped out"},
    {{.late = 900,
      .cpu = 150,
      .command = "get",
      .calls = 1300,
      .command_ms = 980,
      .swapped_mb = 530},
     "530 MB of the memory of 21001 are likely swapped out"},
    {{.cpu = 600,
      .command = "keys",
      .calls = 1,
      .command_ms = 620,
      .client = "report",
      .key = "a:"},
     "KEYS by report blocks 21001 62 %"},
    {{.cpu = 600,
      .command = "hgetall",
      .calls = 1,
      .command_ms = 620,
      .client = "shop",
      .key = "cart:"},
     "HGETALL of a cart:* key by shop blocks 21001 62 %"},
    {{.cpu = 400,
      .late = 400,
      .command = "hgetall",
      .calls = 9000,
      .command_ms = 420,
      .logged_ms = 400,
      .client = "",
      .key = ""},
     "HGETALL of one key by 10.0.0.7 blocks 21001"},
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

static void each_cause_is_named(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
		struct stage s = stage_new();
		struct headline h;

		run(&s, &causes[i].second, 14);
		h = line_of(&s);
		assert_has(h.text, causes[i].says);
		assert_string_equal(h.state, "SLOW");
		/* At 80 columns the age may have to go, never the cause or the advice. */
		assert_has(h.brief, "  for 1");
		if (strlen(h.brief) - strlen("  for 12 s") + strlen(h.todo_brief) >
		    80 - strlen(" SLOW    to do: "))
			fail_msg("too long: %s, %s", h.brief, h.todo_brief);
		world_end(&s.w);
	}
}

static void our_own_waits_tell_without_commandstats(void **state)
{
	struct stage s = stage_new();

	(void)state;
	s.old = true;
	run(&s, &keys, 8);
	assert_has(line_of(&s).text, "21001 is busy 60 % of the time, with long stalls");
	world_end(&s.w);
}

/* Returns after how many seconds the master is slow, or 0. It answers five times a second where the watch would ask so often;
 * of ten answers `queued` are 9 ms late. */
static int queues(struct stage *s, int queued, int seconds)
{
	for (int ms = 0, answers = 0; ms < seconds * 1000; answers++) {
		int step = slow_needs_more_replies(node_at(&s->w, MASTER)) ? 200 : 1000;

		tick(&s->w, step);
		ms += step;
		answer(s, &(struct second){.late = answers % 10 < queued ? 9 : 0,
					   .cpu = step / 2,
					   .commands = 280 * step});
		if (events_of(&s->w, EVENT_SLOW) > 0)
			return ms / 1000;
	}
	return 0;
}

static void an_old_server_with_half_a_cpu_is_at_its_limit(void **state)
{
	struct stage s = stage_new();

	(void)state;
	info_replica(&s.w, 21002, MASTER, 5000);
	assert_int_equal(queues(&s, 0, 20), 0);
	assert_false(slow_needs_more_replies(node_at(&s.w, MASTER)));
	assert_int_equal(queues(&s, 7, 60), 0);
	assert_int_equal(queues(&s, 0, 20), 0);
	assert_in_range(queues(&s, 10, 20), 8, 13);
	assert_has(line_of(&s).text,
		   "at its limit: 280k commands/s queue, and it gets 50 % of a CPU");
	run(&s, &calm, 14);
	assert_false(slow_needs_more_replies(node_at(&s.w, MASTER)));
	world_end(&s.w);
}

static void an_old_server_waits_for_one_fsync_or_two(void **state)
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
			   appends ? "21001 or its disk takes 40 ms" : "clients can write");
		world_end(&s.w);
	}
}

static void the_list_of_clients_gives_a_hint(void **state)
{
	static const struct {
		struct second second;
		const char *fields, *todo;
	} cases[] = {
	    {{.cpu = 600, .connections = 8000, .commands = 9000},
	     "age=0",
	     "use a pool in client feed"},
	    {{.cpu = 600, .connections = 8000, .commands = 9000}, "", "use a pool in the clients"},
	    {{.cpu = 400, .commands = 470, .sent_mb = 900},
	     "omem=5000000",
	     "make client feed read less"},
	    {{.cpu = 400,
	      .commands = 470,
	      .sent_mb = 900,
	      .command = "hget",
	      .calls = 400,
	      .command_ms = 200},
	     "cmd=hget",
	     "make client feed read less"},
	    {{.cpu = 940, .commands = 81000}, "tot-cmds=2000000", "slow down client feed"},
	    {{.cpu = 940, .commands = 81000}, "tot-cmds=2000", "add a shard"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct stage s = stage_new();
		struct buf list = BUF_INIT;

		assert_int_equal(client_list_need_for_load(node_at(&s.w, MASTER)), NEEDS_NO_LIST);
		run(&s, &cases[i].second, 8);
		add_clients(&list, 1, 20, "web", "");
		add_clients(&list, 100, 4, "feed", cases[i].fields);
		lists_all(&s.w, MASTER, NULL, &list);
		assert_string_equal(line_of(&s).todo_brief, cases[i].todo);
		world_end(&s.w);
	}
}

/* --- what is not slow ---------------------------------------------------------------------------- */

static void hard_work_and_a_busy_machine_are_not_slow(void **state)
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

static void in_a_large_fleet_lateness_alone_may_be_our_own(void **state)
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

static void a_far_master_is_not_slow(void **state)
{
	struct stage s = {.w = listed_world()};

	(void)state;
	run(&s, &calm, 1);
	run(&s, &(struct second){.late = 300, .cpu = 20}, 620);
	run(&s, &(struct second){.late = 300, .cpu = 600}, 20);
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void counters_that_fall_have_not_grown(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &keys, 2);
	s.sum = (struct second){0};
	run(&s, &calm, 20);
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void a_calm_master_is_asked_once_a_minute(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &(struct second){.busy = 20, .cpu = 20}, 4); /* from Redis 7.2 on */
	s.asked = 0;
	run(&s, &calm, 300);
	assert_int_equal(s.asked, 5);
	assert_null(node_at(&s.w, MASTER)->load->spans);
	assert_null(node_at(&s.w, 21002)->load);
	world_end(&s.w);
}

/* --- stops --------------------------------------------------------------------------------------- */

/* An INFO is sent, and times out after 2 s. */
static void falls_silent(struct stage *s)
{
	struct observation o = observe(&s->w, ASK_INFO, id_at(&s->w, MASTER));

	passes(s, 2000);
	link_state(&s->w, o.node_id, LINK_SILENT, "no reply within 2 s");
	o.recv_ms = s->w.now;
	o.answer = ANSWER_TIMEOUT;
	apply(&s->w, &o);
}

static void one_long_command_is_an_event(void **state)
{
	struct stage s = stage_new();

	(void)state;
	passes(&s, 1000);
	falls_silent(&s);
	link_up(&s.w, MASTER);
	falls_silent(&s);
	passes(&s, 4500);
	link_up(&s.w, MASTER);
	answer(&s, &(struct second){.command = "debug", .calls = 1, .command_ms = 8500});
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_string_equal(last_detail(&s, EVENT_STOOD_STILL), "busy for 8.5 s with DEBUG");
	run(&s, &calm, 3);
	assert_string_equal(line_of(&s).state, "RECOVERING");
	run(&s, &calm, 20);
	assert_string_equal(line_of(&s).state, "OK");
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void a_failover_names_the_command(void **state)
{
	struct stage s = stage_new();
	char text[80];

	(void)state;
	passes(&s, 1000);
	falls_silent(&s);
	passes(&s, 3000);
	message(&s.w, 26001, "+odown", ABOUT_MASTER);
	message(&s.w, 26001, "+try-failover", ABOUT_MASTER);
	message(&s.w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&s.w, 21002, 5000, "");
	passes(&s, 4000);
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

static void one_long_fork_is_an_event(void **state)
{
	struct stage s = stage_new();

	(void)state;
	run(&s, &(struct second){.cpu = 800, .fork = 800}, 1);
	run(&s, &calm, 20);
	assert_has(last_detail(&s, EVENT_STOOD_STILL), "busy for 0.8 s with a fork");
	assert_int_equal(events_of(&s.w, EVENT_SLOW), 0);
	world_end(&s.w);
}

static void a_stop_has_one_clock(void **state)
{
	struct stage s = stage_new();
	struct verdict row;

	(void)state;
	passes(&s, 1000);
	falls_silent(&s);
	assert_has(line_of(&s).text, "from master 21001 for 3 s");
	for (int i = 0; i < 3; i++) {
		link_up(&s.w, MASTER);
		assert_int_equal(line_of(&s).health, HEALTH_CRITICAL);
		falls_silent(&s);
	}
	assert_string_equal(line_of(&s).text,
			    "from master 21001 for 9 s: it runs, but each answer comes too late");
	health_node(s.w.m, node_at(&s.w, MASTER), s.w.now, &row);
	assert_string_equal(row.text, "no reply for 9 s");
	assert_int_equal(events_of(&s.w, EVENT_LINK_LOST), 1);
	/* Stops that follow each other are no single one. */
	link_up(&s.w, MASTER);
	answer(&s,
	       &(struct second){.cpu = 8000, .command = "keys", .calls = 4, .command_ms = 8800});
	assert_int_equal(events_of(&s.w, EVENT_LINK_BACK), 1);
	assert_string_equal(line_of(&s).state, "SLOW");
	assert_int_equal(line_of(&s).health, HEALTH_CRITICAL);
	world_end(&s.w);
}

static void the_sentinels_count_down(void **state)
{
	struct stage s = stage_new();
	struct sentinel_instance item = instance("mymaster", MASTER, SFLAG_MASTER);

	(void)state;
	passes(&s, 2000);
	falls_silent(&s);
	assert_string_equal(line_of(&s).text, "from master 21001 for 4 s: no reply within 2 s");
	item.last_ping_sent_ms = 3000;
	for (int port = 26001; port <= 26003; port++) {
		listed(&s.w, ASK_SENTINEL_MASTERS, id_at(&s.w, port), NULL, &item, 1);
		lists(&s.w, port, good(21002), good(21003));
	}
	assert_string_equal(line_of(&s).text,
			    "21001 stalled for 4 s; after 5 s the Sentinels replace it");
	world_end(&s.w);
}

/* --- the reply ----------------------------------------------------------------------------------- */

static void commandstats_are_read(void **state)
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
	    cmocka_unit_test(a_command_from_its_start_to_its_end),
	    cmocka_unit_test(each_cause_is_named),
	    cmocka_unit_test(our_own_waits_tell_without_commandstats),
	    cmocka_unit_test(an_old_server_with_half_a_cpu_is_at_its_limit),
	    cmocka_unit_test(the_list_of_clients_gives_a_hint),
	    cmocka_unit_test(an_old_server_waits_for_one_fsync_or_two),
	    cmocka_unit_test(hard_work_and_a_busy_machine_are_not_slow),
	    cmocka_unit_test(in_a_large_fleet_lateness_alone_may_be_our_own),
	    cmocka_unit_test(a_far_master_is_not_slow),
	    cmocka_unit_test(counters_that_fall_have_not_grown),
	    cmocka_unit_test(a_calm_master_is_asked_once_a_minute),
	    cmocka_unit_test(one_long_command_is_an_event),
	    cmocka_unit_test(a_failover_names_the_command),
	    cmocka_unit_test(one_long_fork_is_an_event),
	    cmocka_unit_test(a_stop_has_one_clock),
	    cmocka_unit_test(the_sentinels_count_down),
	    cmocka_unit_test(commandstats_are_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
