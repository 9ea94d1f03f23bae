/* The classes of the servers' error replies, and the permission probe of each command. */
#include "tests/unit/helpers/actions.h"

#include "actions/action/acl_probe.h"
#include "base/text.h"

#define INVALID "redoubt-asks-permission"

enum { DENIED = 1, BUSY = 2, FROM_COMMAND = 4 };

static void test_error_classes(void **state)
{
	static const struct {
		const char *text;
		enum error_detail detail;
		int traits;
	} cases[] = {
	    {"NOPERM this user has no permissions to run the 'bgsave' command", DETAIL_NONE,
	     DENIED},
	    {"ERR unknown command 'CONFIG', with args beginning with: 'SET'", DETAIL_NONE, DENIED},
	    {"ERR Unknown subcommand or wrong number of arguments for 'SET'", DETAIL_NONE, DENIED},
	    {"LOADING Redis is loading the dataset in memory", DETAIL_NONE, BUSY},
	    {"BUSY Redis is busy running a script.", DETAIL_NONE, BUSY},
	    {"BUSYKEY Target key name already exists.", DETAIL_NONE, 0},
	    {"OOM command not allowed when used memory > 'maxmemory'.", DETAIL_OUT_OF_MEMORY, 0},
	    {"NOTBUSY No scripts in execution right now.", DETAIL_NO_SCRIPT_RUNS, 0},
	    {"UNKILLABLE Sorry the script already executed write", DETAIL_SCRIPT_HAS_WRITTEN, 0},
	    {"ERR Unknown node 1234", DETAIL_UNKNOWN_NODE, FROM_COMMAND},
	    {"ERR The server is running without a config file", DETAIL_NO_CONFIG_FILE,
	     FROM_COMMAND},
	    {"ERR Failed to save config file. Check server logs.", DETAIL_CONFIG_NOT_SAVED,
	     FROM_COMMAND},
	    {"ERR syntax error", DETAIL_NONE, FROM_COMMAND},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct action_reply r = action_reply_of(ANSWER_REFUSED, cases[i].text);
		int traits = action_reply_denies_command(&r) * DENIED +
			     action_reply_is_busy(&r) * BUSY +
			     action_reply_is_from_command(&r) * FROM_COMMAND;

		if (r.detail != cases[i].detail || traits != cases[i].traits)
			fail_msg("%s: detail %d, traits %d", cases[i].text, r.detail, traits);
		/* A value that reads like an error is none. */
		r = action_reply_of(ANSWER_OK, cases[i].text);
		assert_true(r.error == ERROR_NONE && r.detail == DETAIL_NONE);
		assert_false(action_reply_is_from_command(&r));
	}
}

static void test_missing_reply_has_text(void **state)
{
	(void)state;
	assert_string_equal(action_reply_of(ANSWER_TIMEOUT, NULL).text, "no reply in time");
	assert_string_equal(action_reply_of(ANSWER_LOST, "").text, "the connection was lost");
	assert_string_equal(action_reply_of(ANSWER_LOST, "reset").text, "reset");
}

static void test_probe_of_each_command(void **state)
{
	static const struct {
		const char *command[6], *probe; /* NULL: it has none */
	} cases[] = {
	    {{"BGSAVE"}, "BGSAVE " INVALID},
	    {{"REPLICAOF", "NO", "ONE"}, "REPLICAOF " INVALID " " INVALID},
	    /* With a third argument, Redis 6 answers as if it had no CONFIG SET. */
	    {{"CONFIG", "SET", "maxmemory", "0"}, "CONFIG SET " INVALID " " INVALID},
	    {{"SENTINEL", "RESET", "mymaster"}, "SENTINEL RESET " INVALID},
	    {{"CLUSTER", "ADDSLOTS", "1", "2"}, "CLUSTER ADDSLOTS " INVALID},
	    {{"CLUSTER", "ADDSLOTSRANGE", "1", "2"}, "CLUSTER ADDSLOTSRANGE " INVALID " " INVALID},
	    {{"PUBLISH", SENTINEL_HELLO_CHANNEL, "hello"},
	     "PUBLISH " SENTINEL_HELLO_CHANNEL " " INVALID},
	    {{"PUBLISH", "news", "hello"}, NULL},
	    {{"CLIENT", "KILL", "TYPE", "normal"}, NULL},
	    {{"CONFIG", "REWRITE"}, NULL},
	    {{"CLUSTER"}, NULL},
	};
	struct action_command c;
	char words[SENTENCE_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		action_command(&c, 7, cases[i].command);
		assert_int_equal(acl_probe_replace(&c), cases[i].probe != NULL);
		assert_int_equal(c.node_id, 7);
		if (cases[i].probe)
			assert_string_equal(action_words(c.argc, c.argv, words, sizeof(words)),
					    cases[i].probe);
	}
}

static void test_every_probe_is_invalid(void **state)
{
	struct action_command c, again;

	(void)state;
	for (enum acl_probe probe = 0; probe < ACL_PROBE_COUNT; probe++) {
		assert_true(acl_probe_command(probe, 1, &c));
		assert_in_range(c.argc, 2, ACTION_ASK_ARGV);
		assert_true(text_starts_with(c.argv[c.argc - 1], INVALID));
	}
	acl_probe_command(ACL_PROBE_CLUSTER_FORGET, 1, &c);
	assert_int_equal(strlen(c.argv[2]), ID_BYTES - 1);
	acl_probe_command(ACL_PROBE_SENTINEL_FAILOVER, 1, &c);
	acl_probe_command(ACL_PROBE_SENTINEL_FAILOVER, 1, &again);
	assert_string_not_equal(c.argv[2], again.argv[2]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_error_classes),
	    cmocka_unit_test(test_missing_reply_has_text),
	    cmocka_unit_test(test_probe_of_each_command),
	    cmocka_unit_test(test_every_probe_is_invalid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
