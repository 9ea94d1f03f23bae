/*
 * Tests indirect evidence on a slow master: which client sends short commands or scripts, and
 * causes for which old servers have no counter.
 */
#include "tests/unit/helpers/slow_stage.h"

#include "tests/unit/helpers/client_lines.h"
#include "tests/unit/helpers/config_said.h"
#include "analysis/load/slow_clients.h"

static const struct second flood = {
    .cpu = 940, .commands = 81000, .command = "hget", .calls = 80000, .command_ms = 450};

static void the_only_sender_of_the_top_command_is_named(void **state)
{
	static const char *const cases[][2] = {
	    {"", "likely by feed"}, {"cmd=hget idle=9", "likely by feed"}, {"cmd=hget", NULL}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct stage s = stage_new();
		struct buf list = BUF_INIT;

		run(&s, &flood, 8);
		assert_int_equal(client_list_need_for_load(node_at(&s.w, MASTER)), NEEDS_LIST_NOW);
		add_clients(&list, 1, 20, "web", cases[i][0]);
		add_clients(&list, 100, 4, "feed", "cmd=hget");
		apply_client_list(&s.w, MASTER, NULL, &list);
		if (cases[i][1])
			assert_has(line_of(&s).text, cases[i][1]);
		else
			assert_lacks(line_of(&s).text, "feed");
		assert_string_equal(line_of(&s).todo, "");
		world_end(&s.w);
	}
}

/* Returns the number of CLIENT LIST requests. */
static int run_with_lists(struct stage *s, const struct second *d, int seconds)
{
	int lists = 0;

	for (int i = 0; i < seconds; i++) {
		struct buf list = BUF_INIT;

		run(s, d, 1);
		if (client_list_need_for_scripts(node_at(&s->w, MASTER)) == NEEDS_NO_LIST)
			continue;
		add_clients(&list, 1, 1, "billing", "cmd=eval");
		add_clients(&list, 2, 1, "reports", "cmd=fcall");
		apply_client_list(&s->w, MASTER, NULL, &list);
		lists++;
	}
	return lists;
}

static void clients_are_listed_before_script_blocks_server(void **state)
{
	const struct second scripts = {.cpu = 20, .commands = 400, .command = "eval", .calls = 1};
	struct stage s = stage_new();

	(void)state;
	assert_int_equal(run_with_lists(&s, &calm, 200), 0);
	assert_in_range(run_with_lists(&s, &scripts, 300), 4, 5);
	apply_text_reply(&s.w, MASTER, ASK_INFO, NULL, REPLY_ERROR, BUSY_WITH("SCRIPT"));
	assert_has(line_of(&s).brief, "script likely by billing blocks 21001");
	assert_in_range(run_with_lists(&s, &calm, 300), 0, 2);
	world_end(&s.w);
}

static void set_replica_latency(struct stage *s, int late_ms)
{
	for (int port = 21002; port <= 21003; port++)
		info_replica(&s->w, port, MASTER, 5000);
	for (int port = 21002; port <= 21003; port++)
		((struct node *)node_at(&s->w, port))->link.rtt_us = late_ms * 1000;
}

static void uneven_waits_point_to_the_disk(void **state)
{
	static const int delays[] = {35, 12, 2, 39, 21, 30, 8, 27, 1, 33, 38, 16};
	static const struct {
		const char *appendfsync;
		int others_late, stall;
		const char *expected;
	} cases[] = {{"always", 0, 0, "21001 likely waits for its disk, up to 30 ms"},
		     {"always", 30, 0, "21001 is master"},
		     {"always", 0, 600, "21001 is master"},
		     {"everysec", 0, 0, "21001 is master"}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct stage s = stage_new();

		apply_config_reply(&s.w, MASTER, "appendfsync", cases[i].appendfsync);
		set_replica_latency(&s, cases[i].others_late);
		for (size_t k = 0; k < sizeof(delays) / sizeof(delays[0]); k++)
			run(&s,
			    &(struct second){.late = delays[k] + (k == 3 ? cases[i].stall : 0),
					     .cpu = 9,
					     .appends = true},
			    1);
		assert_has(line_of(&s).text, cases[i].expected);
		run(&s, &(struct second){.cpu = 9, .appends = true}, 4);
		assert_has(line_of(&s).text, "21001 is master");
		world_end(&s.w);
	}
}

static void command_time_without_cpu_time_reveals_starved_host(void **state)
{
	const struct second starved = {.late = 60,
				       .cpu = 220,
				       .commands = 2500,
				       .command = "sort",
				       .calls = 2300,
				       .command_ms = 950};
	struct stage s = stage_new();

	(void)state;
	run(&s, &starved, 12);
	assert_has(line_of(&s).brief, "21001 gets too little CPU time");
	world_end(&s.w);
}

/* Applications send many short calls of the same command, so its average is 4 ms. */
static void big_key_is_found_among_many_short_calls(void **state)
{
	const struct second big = {.late = 60,
				   .cpu = 550,
				   .commands = 6000,
				   .command = "hgetall",
				   .calls = 118,
				   .command_ms = 440,
				   .client = "basket",
				   .key = "cart:",
				   .logged_ms = 400};
	struct stage s = stage_new();

	(void)state;
	run(&s, &big, 14);
	assert_has(line_of(&s).text, "HGETALL of a cart:* key from client basket");
	world_end(&s.w);
}

/* Each poll falls between two calls, which take no CPU time. */
static void stalls_between_polls_are_detected(void **state)
{
	const struct second sleeps = {
	    .cpu = 20, .commands = 400, .command = "debug", .calls = 2, .command_ms = 600};
	struct stage s = stage_new();

	(void)state;
	run(&s, &sleeps, 15);
	assert_string_equal(line_of(&s).state, "SLOW");
	world_end(&s.w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(stalls_between_polls_are_detected),
	    cmocka_unit_test(big_key_is_found_among_many_short_calls),
	    cmocka_unit_test(the_only_sender_of_the_top_command_is_named),
	    cmocka_unit_test(clients_are_listed_before_script_blocks_server),
	    cmocka_unit_test(uneven_waits_point_to_the_disk),
	    cmocka_unit_test(command_time_without_cpu_time_reveals_starved_host),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
