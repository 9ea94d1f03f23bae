/* Tests --switchover and --drain: option parsing, master lookup and output lines. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "analysis/host/host.h"
#include "app/cli/run_find.h"
#include "app/cli/run_output.h"
#include "tests/unit/helpers/candidates.h"
#include "config/options.h"
#include "tests/unit/helpers/observe.h"
#include "tests/unit/helpers/worlds.h"
#include "features/maintenance/gate_nodes.h"
#include "app/recording/replay.h"

/* --- the command line ----------------------------------------------------------------------- */

/* Parses a command line. `why` is the expected error, or NULL for success. */
static void assert_parse(char *arguments, const char *why)
{
	char program[] = "redoubt", *argv[12] = {program};
	int argc = 1;
	struct options o;
	struct buf err = BUF_INIT;

	for (char *word = strtok(arguments, " "); word; word = strtok(NULL, " "))
		argv[argc++] = word;
	assert_int_equal(options_parse(&o, argc, argv, &err), why == NULL);
	assert_string_equal(buf_str(&err), why ? why : "");
	if (!why)
		assert_int_equal(o.mode, o.drain        ? RUN_DRAIN
					 : o.switchover ? RUN_SWITCHOVER
							: RUN_KEPT);
	buf_free(&err);
	options_free(&o);
}

#define PARSES(arguments, why)                                                                     \
	do {                                                                                       \
		char text[] = arguments;                                                           \
		assert_parse(text, why);                                                           \
	} while (0)

static void switchover_and_drain_options_are_validated(void **state)
{
	(void)state;
	PARSES("--switchover mymaster h:1", NULL);
	PARSES("--yes --to=h:2 --format json --switchover=mymaster --may-lose-writes", NULL);
	PARSES("--yes h:1", "--yes: requires --switchover, --repair, --drain or --give-back");
	PARSES("--once --to h:2",
	       "--to: requires --switchover, --roll, --ok-to-stop or --wait-ready");
	PARSES("--drain h --yes h:1", NULL);
	PARSES("--drain h --to h:2",
	       "--to: requires --switchover, --roll, --ok-to-stop or --wait-ready");
	PARSES("--drain h --yes --may-lose-writes",
	       "--may-lose-writes: requires --switchover and --yes");
	PARSES("--switchover a --may-lose-writes",
	       "--may-lose-writes: requires --switchover and --yes");
	PARSES("--switchover a --anyway", NULL);
	PARSES("--drain a --anyway", NULL);
	PARSES("--once --anyway", "--anyway: requires --switchover, --drain or --give-back");
	PARSES("--give-back m --save --anyway", "--anyway: cannot be used with --save");
	PARSES("--switchover a --drain h", "only one of --once, --events, --dump, --serve, "
					   "--switchover, --repair, --drain, --roll, "
					   "--ok-to-stop, --wait-ready, --lost-writes "
					   "and --give-back");
	PARSES("--once --switchover a", "only one of --once, --events, --dump, --serve, "
					"--switchover, --repair, --drain, --roll, "
					"--ok-to-stop, --wait-ready, --lost-writes "
					"and --give-back");
	PARSES("--replay f --switchover a",
	       "--switchover: cannot be used with --replay, nothing is sent");
	PARSES("--switchover", "--switchover: needs a value");
	PARSES("--switchover=", "--switchover: must not be empty");
}

static void lost_writes_options_are_validated(void **state)
{
	(void)state;
	PARSES("--give-back mymaster --yes h:1", NULL);
	PARSES("--lost-writes --format json", NULL);
	PARSES("--lost-writes --yes",
	       "--yes: requires --switchover, --repair, --drain or --give-back");
	PARSES("--lost-writes --give-back a", "--give-back: cannot be used with --lost-writes");
	PARSES("--give-back a --replay f",
	       "--give-back: cannot be used with --replay, nothing is sent");
}

static void serve_address_is_distinguished_from_targets(void **state)
{
	static const struct {
		const char *args[3];
		const char *host;
		uint16_t port;
		size_t targets;
	} cases[] = {
	    {{"--serve"}, "127.0.0.1", 9379, 0},
	    {{"--serve", "10.0.0.5:9000"}, "10.0.0.5", 9000, 0},
	    {{"--serve=10.0.0.5:9000", "h:1"}, "10.0.0.5", 9000, 1},
	    {{"--serve", "[::1]:9000", "h:1"}, "::1", 9000, 1},
	    {{"h:1", "--serve"}, "127.0.0.1", 9379, 1},
	    {{"--serve", "sentinel-1:26379"}, "127.0.0.1", 9379, 1},
	    {{"--serve", "10.0.0.1:26379"}, "127.0.0.1", 9379, 1},
	    {{"--serve", "10.0.0.1:6380", "10.0.0.2:6380"}, "127.0.0.1", 9379, 2},
	    {{"--serve", "[::1]:7001"}, "127.0.0.1", 9379, 1},
	    {{"--serve", "0.0.0.0:7000", "h:1"}, "0.0.0.0", 7000, 1},
	    {{"--serve", "[::]:7000", "h:1"}, "::", 7000, 1},
	    {{"--serve=10.0.0.1:7001", "h:1"}, "10.0.0.1", 7001, 1},
	    {{"--serve", "redis"}, "127.0.0.1", 9379, 1}, /* no port: a target */
	    {{"--serve", "--read-only"}, "127.0.0.1", 9379, 0},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char arguments[3][32];
		char program[] = "redoubt", *argv[5] = {program};
		int argc = 1;
		struct options o;
		struct buf err = BUF_INIT;

		for (; argc <= 3 && cases[i].args[argc - 1]; argc++) {
			snprintf(arguments[argc - 1], sizeof(arguments[0]), "%s",
				 cases[i].args[argc - 1]);
			argv[argc] = arguments[argc - 1];
		}
		assert_true(options_parse(&o, argc, argv, &err));
		assert_string_equal(o.serve.host, cases[i].host);
		assert_int_equal(o.serve.port, cases[i].port);
		assert_int_equal(o.cli.target_count, cases[i].targets);
		options_free(&o);
	}
}

/* --- master lookup ---------------------------------------------------------------------------- */

/* `master` and `replica` are the expected ports; replica 0: no replica is selected. */
static void assert_found(const struct world *w, const char *name, const char *to, int master,
			 int replica, const char *already)
{
	struct run_found found;
	struct buf err = BUF_INIT;

	if (!run_find(w->m, name, to, &found, &err))
		fail_msg("%s", buf_str(&err));
	assert_int_equal(master_port(w, model_group(w->m, found.on.group_id)), master);
	assert_int_equal(found.on.node_id ? port_of(w, found.on.node_id) : 0, replica);
	assert_int_equal(found.on.deployment_id, node_at(w, master)->deployment_id);
	assert_int_equal(found.already, already != NULL);
	assert_string_equal(buf_str(&err), already ? already : "");
	buf_free(&err);
}

static void assert_refused(const struct world *w, const char *name, const char *to, const char *why)
{
	struct run_found found;
	struct buf err = BUF_INIT;

	assert_false(run_find(w->m, name, to, &found, &err));
	assert_string_equal(buf_str(&err), why);
	buf_free(&err);
}

static void group_is_found_by_name_or_master_address(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_found(&w, "mymaster", NULL, 21001, 0, NULL);
	assert_found(&w, "127.0.0.1:21001", NULL, 21001, 0, NULL);
	assert_found(&w, "mymaster", "127.0.0.1:21003", 21001, 21003, NULL);
	assert_found(&w, "mymaster", "127.0.0.1:21001", 21001, 21001,
		     "127.0.0.1:21001 is already master");
	assert_refused(&w, "mymastre", NULL,
		       "there is no master mymastre; there are: mymaster (127.0.0.1:21001)");
	assert_refused(&w, "\033[2J", NULL,
		       "there is no master \\x1b[2J; there are: mymaster (127.0.0.1:21001)");
	assert_refused(&w, "mymaster", "127.0.0.1:9",
		       "--to 127.0.0.1:9: no replica of mymaster; there are: 127.0.0.1:21002, "
		       "127.0.0.1:21003");
	assert_refused(&w, "mymaster", "127.0.0.1:26001",
		       "--to 127.0.0.1:26001: no replica of mymaster; there are: 127.0.0.1:21002, "
		       "127.0.0.1:21003");
	world_end(&w);
}

/* The dead target remains a separate deployment on the same network. */
static void dead_target_does_not_make_lookup_ambiguous(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, target(&w, 9) ? 9 : 0);
	assert_found(&w, "127.0.0.1:21001", NULL, 21001, 0, NULL);
	assert_found(&w, "mymaster", NULL, 21001, 0, NULL);
	world_end(&w);
}

/* Includes a repeated run, in which the given address already belongs to a replica. */
static void shard_is_found_by_master_address(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_found(&w, "127.0.0.1:7002", NULL, 7002, 0, NULL);
	assert_found(&w, "127.0.0.1:7001", "127.0.0.1:7004", 7001, 7004, NULL);
	assert_found(&w, "127.0.0.1:7004", "127.0.0.1:7001", 7001, 7001,
		     "127.0.0.1:7001 is already master");
	assert_found(&w, "127.0.0.1:7004", NULL, 7001, 0,
		     "127.0.0.1:7004 is no master, the master is 127.0.0.1:7001");
	assert_refused(&w, "127.0.0.1:7004", "127.0.0.1:7004",
		       "127.0.0.1:7004 is no master, the master is 127.0.0.1:7001");
	assert_refused(
	    &w, "127.0.0.1:7001", "127.0.0.1:7005",
	    "--to 127.0.0.1:7005: no replica of 127.0.0.1:7001; there are: 127.0.0.1:7004");
	assert_refused(
	    &w, "A", NULL,
	    "there is no master A; there are: 127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003");
	world_end(&w);
}

/* Two deployments each have a master named "mymaster". */
static void ambiguous_master_name_is_refused(void **state)
{
	struct world w = world_new();

	(void)state;
	for (int i = 0; i < 2; i++) {
		uint32_t id = target(&w, 26001 + i);

		link_up(&w, 26001 + i);
		info_sentinel(&w, id, 26001 + i);
		masters(&w, 26001 + i, 21001 + i, 0, 0);
	}
	assert_refused(&w, "mymaster", NULL,
		       "mymaster could be more than one: mymaster (127.0.0.1:21001), mymaster "
		       "(127.0.0.1:21002); give the master's address, or the targets of one only");
	world_end(&w);
}

static void ambiguous_short_name_is_not_called_unknown(void **state)
{
	struct world w = world_new();
	struct gate_nodes nodes = {.count = 0};

	(void)state;
	target_host(&w, "node-0.east.example", 6379);
	target_host(&w, "node-0.west.example", 6379);
	gate_nodes_find(w.m, "node-0", &nodes);
	assert_int_equal(nodes.count, 0);
	assert_has(name_lookup_failure(w.m, nodes.missing), "is ambiguous");
	assert_has(name_lookup_failure(w.m, "node-1"), "is in none");
	gate_nodes_free(&nodes);
	world_end(&w);
}

/* --- lines ---------------------------------------------------------------------------------- */

static void assert_printed(const struct run_line *line, enum output_format format, const char *text)
{
	struct buf out = BUF_INIT;

	run_line_format(line, format, &out);
	/* Matches a substring, because the timestamp varies. */
	assert_has(buf_str(&out), text);
	assert_int_equal(buf_str(&out)[out.len - 1], '\n');
	buf_free(&out);
}

static void progress_lines_are_formatted_as_text_and_json(void **state)
{
	struct run_line line = {RUN_STEP, 0, "prod", "mymaster", "", "writes paused", 0, false};

	(void)state;
	assert_printed(&line, FORMAT_TEXT, "Z  mymaster  writes paused\n");
	assert_printed(
	    &line, FORMAT_JSON,
	    "\"deployment\":\"prod\",\"event\":\"step\",\"subject\":\"mymaster\",\"addr\":null,"
	    "\"detail\":\"writes paused\",\"outcome\":null,\"status\":null}\n");
	line = (struct run_line){RUN_END, 0, "", "a", "h:1", "no \"b\"", EXIT_REFUSED, false};
	assert_printed(&line, FORMAT_TEXT, "Z  a  not sent: no \"b\"\n");
	assert_printed(&line, FORMAT_JSON,
		       "\"deployment\":null,\"event\":\"end\",\"subject\":\"a\",\"addr\":\"h:1\","
		       "\"detail\":\"no \\\"b\\\"\",\"outcome\":\"refused\",\"status\":5}\n");
	assert_string_equal(run_outcome(0), "verified");
	assert_string_equal(run_outcome(143), "stopped");
}

static void options_accept_short_names_and_ages(void **state)
{
	static const char *const wrong[] = {"3", "m", "+3m", "3x", "3m3", "99999999999999999d"};
	struct world w = sentinel_world();
	struct gate_nodes nodes = {.count = 0};
	struct buf err = BUF_INIT;
	struct run_found found;
	int64_t ms;

	(void)state;
	assert_true(replay_parse_past("3m", WALL, &ms, &err) && ms == WALL - 180000);
	assert_true(replay_parse_past("-1h30m", WALL, &ms, &err) && ms == WALL - 5400000);
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++, buf_reset(&err))
		assert_false(replay_parse_past(wrong[i], WALL, &ms, &err));
	assert_true(run_find(w.m, "21001", "21003", &found, &err));
	assert_int_equal(found.on.node_id, id_at(&w, 21003));
	assert_false(run_find(w.m, "mymaster", "2100", &found, &err));
	gate_nodes_find(w.m, "21002,2100", &nodes);
	assert_int_equal(nodes.count, 1);
	assert_int_equal(nodes.ids[0], id_at(&w, 21002));
	assert_string_equal(nodes.missing, "2100");
	gate_nodes_free(&nodes);
	buf_free(&err);
	world_end(&w);
}

/* The master and one replica share 10.0.0.1, and another replica is alone on 10.0.0.2. */
static void host_name_is_refused_only_if_ambiguous(void **state)
{
	struct world w = world_new();
	struct gate_nodes nodes = {.count = 0};
	struct run_found found;
	struct buf err = BUF_INIT;

	(void)state;
	target_host(&w, "10.0.0.1", 6379);
	link_state(&w, id_of(&w, "10.0.0.1", 6379), LINK_UP, NULL);
	shown_master(&w, id_of(&w, "10.0.0.1", 6379), "standalone", 1, 500,
		     "slave0:ip=10.0.0.1,port=6380,state=online,offset=500,lag=0\r\n"
		     "slave1:ip=10.0.0.2,port=6380,state=online,offset=500,lag=0\r\n");
	assert_false(run_find_knows(w.m, "db2"));
	FOR_EACH_MODEL_NODE(n, w.m)
		apply_local_facts(&w, ASK_HOST_NAME, n->id,
				  (union local_facts){.host_name = n->addr.host[7] == '1'
								       ? "db1.test"
								       : "db2.test"});
	assert_true(run_find(w.m, "db1:6379", "db2", &found, &err));
	assert_int_equal(found.on.node_id, id_of(&w, "10.0.0.2", 6380));
	assert_true(run_find(w.m, "10.0.0.1", "db1.test:6380", &found, &err));
	assert_int_equal(found.on.node_id, id_of(&w, "10.0.0.1", 6380));
	assert_refused(&w, "db1", NULL,
		       "db1 is ambiguous: add the port; the masters are: 10.0.0.1:6379");
	assert_refused(&w, "db1:6379", "db1",
		       "--to db1 is ambiguous: add the port; the replicas of 10.0.0.1:6379 are: "
		       "10.0.0.1:6380, 10.0.0.2:6380");
	gate_nodes_find(w.m, "db1", &nodes);
	assert_true(nodes.count == 2 && nodes.has_host);
	gate_nodes_free(&nodes);
	buf_free(&err);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(options_accept_short_names_and_ages),
	    cmocka_unit_test(ambiguous_short_name_is_not_called_unknown),
	    cmocka_unit_test(switchover_and_drain_options_are_validated),
	    cmocka_unit_test(lost_writes_options_are_validated),
	    cmocka_unit_test(serve_address_is_distinguished_from_targets),
	    cmocka_unit_test(group_is_found_by_name_or_master_address),
	    cmocka_unit_test(shard_is_found_by_master_address),
	    cmocka_unit_test(ambiguous_master_name_is_refused),
	    cmocka_unit_test(host_name_is_refused_only_if_ambiguous),
	    cmocka_unit_test(progress_lines_are_formatted_as_text_and_json),
	    cmocka_unit_test(dead_target_does_not_make_lookup_ambiguous),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
