/* Tests the on-alert command: its parsing, its environment and its execution. */
#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/child_env.h"
#include "features/alert_command/alert_runner.h"
#include "base/argv.h"
#include "tests/unit/helpers/run_until.h"

/* Returns the arguments as "[a] [b c]", or the error message. */
static const char *split(const char *text)
{
	static struct buf out;
	struct buf err = BUF_INIT;
	struct argv_list args;

	buf_reset(&out);
	if (argv_split(text, &args, &err)) {
		assert_null(args.argv[args.count]);
		for (size_t i = 0; i < args.count; i++)
			buf_addf(&out, "%s[%s]", i ? " " : "", args.argv[i]);
		argv_free(&args);
	} else {
		assert_null(args.argv);
		buf_addstr(&out, buf_str(&err));
	}
	buf_free(&err);
	return buf_str(&out);
}

static void command_is_split_at_unquoted_spaces(void **state)
{
	(void)state;
	assert_string_equal(split("/bin/mail"), "[/bin/mail]");
	assert_string_equal(split("  a \t b  "), "[a] [b]");
	assert_string_equal(split("a 'b c' \"d 'e'\" ''"), "[a] [b c] [d 'e'] []");
	assert_string_equal(split("a --to='the office'x"), "[a] [--to=the officex]");
	assert_string_equal(split("sh -c 'echo \"$A\" | b; c #'"),
			    "[sh] [-c] [echo \"$A\" | b; c #]");
	assert_string_equal(split("a b#c d~e"), "[a] [b#c] [d~e]");
	/* a no-break space, as pasted from a web page */
	assert_string_equal(split("a\xc2\xa0"
				  "b"),
			    "[a] [b]");
}

static void shell_syntax_in_command_is_rejected(void **state)
{
	static const char *const refused[] = {
	    "a | b",    "a > b",       "a & b",    "$HOME/a", "a $(b)", "a `b`", "a *.c", "a b\\ c",
	    "a \"$B\"", "a \"b\\\"\"", "~other/a", "A=1 b",   "a ; b",  "a # b", "a 'b",  "a \"b",
	    "",         " ",           "'' a",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
		if (split(refused[i])[0] == '[')
			fail_msg("%s is %s", refused[i], split(refused[i]));
	assert_string_equal(split("a | b"),
			    "| means something to a shell, and there is none: put it "
			    "in '...', or the command in a script");
	assert_string_equal(split("a 'b"), "a ' is not closed");
	assert_string_equal(split("a # b"),
			    "# could begin a comment: put that on a line of its own, "
			    "or the # in '...'");
	assert_string_equal(split("~other/a"), "~ is not expanded: write the whole path");
	assert_string_equal(split("A=1 b"), "A=1 in front of a command needs a shell: use env");
	assert_string_equal(split(" "), "must name a command");
}

static void on_alert_is_parsed_from_config_file(void **state)
{
	static const char text[] = "[alerts]\non-alert = '/my mail' \"to me\" ; now\n";
	static const char good[] = "[alerts]\non-alert = '/my mail' \"to me\"\n";
	struct config c;
	struct buf err = BUF_INIT;

	(void)state;
	assert_false(config_parse(&c, text, strlen(text), "f", &err));
	assert_string_equal(buf_str(&err),
			    "f:2: on-alert: ; could begin a comment: put that on a line "
			    "of its own, or the ; in '...'");
	config_done(&c);
	buf_reset(&err);
	assert_true(config_parse(&c, good, strlen(good), "f", &err));
	assert_int_equal(c.command.count, 2);
	assert_string_equal(c.command.argv[0], "/my mail");
	assert_string_equal(c.command.argv[1], "to me");
	assert_string_equal(c.on_alert, "'/my mail' \"to me\"");
	config_done(&c);
	buf_free(&err);
}

/* --- the environment ----------------------------------------------------------------------------- */

/* Returns NULL if the variable is not set. */
static const char *value_of(char **env, const char *name)
{
	size_t len = strlen(name);

	for (; *env; env++)
		if (strncmp(*env, name, len) == 0 && (*env)[len] == '=')
			return *env + len + 1;
	return NULL;
}

static void environment_has_alert_but_no_secrets(void **state)
{
	static const char text[] = "[deployment a]\ntargets = 127.0.0.1:6379\npass-env = OF_A\n"
				   "sentinel-pass-env = OF_SENTINELS\nmaster-pass-env = m=OF_M\n";
	static const char *const secrets[] = {
	    "OF_A",          "OF_SENTINELS",          "OF_M",
	    "REDISCLI_AUTH", "REDOUBT_SENTINEL_AUTH", "REDOUBT_ALERT_OLD"};
	const struct alert_message message = {.kind = ALERT_SPLIT_BRAIN,
					      .health = HEALTH_CRITICAL,
					      .deployment = "prod",
					      .subject = "my\x1b[31m master\nBcc: all",
					      .text = "\xe2\x80\xaetext"};
	struct options o = {.help = false};
	struct buf err = BUF_INIT;
	char **env;

	(void)state;
	assert_true(config_parse(&o.config, text, strlen(text), "f", &err));
	for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++)
		setenv(secrets[i], "secret", 1);
	setenv("OF_ANOTHER", "kept", 1);
	env = alert_env_new(&message, 1795170667120, &o);
	for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++)
		assert_null(value_of(env, secrets[i]));
	assert_string_equal(value_of(env, "OF_ANOTHER"), "kept");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_ID"), "split-brain");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_STATE"), "firing");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_SEVERITY"), "critical");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_SUBJECT"), "my\\x1b[31m master Bcc: all");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_TEXT"), "\\u202etext");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_SINCE"), "2026-11-20T10:31:07.120Z");
	assert_string_equal(value_of(env, "REDOUBT_ALERT_TODO"), "");
	child_env_free(env);
	config_done(&o.config);
	buf_free(&err);
}

static void passwords_of_every_deployment_are_hidden(void **state)
{
	static const char text[] = "[deployment a]\ntargets = a\npass-env = FIRST\n"
				   "[deployment b]\ntargets = b\nsentinel-pass-env = SECOND\n"
				   "[deployment c]\ntargets = c\npass-env = THIRD\n"
				   "master-pass-env = m=OF_M\nmaster-pass-env = n=OF_N\n";
	static const char *const secrets[] = {"FIRST", "SECOND", "THIRD", "OF_M", "OF_N", "OF_CLI"};
	char of_cli[] = "OF_CLI";
	struct options o = {.cli.pass_env = of_cli};
	struct buf err = BUF_INIT;
	char **env;

	(void)state;
	assert_true(config_parse(&o.config, text, strlen(text), "f", &err));
	for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++)
		setenv(secrets[i], "secret", 1);
	setenv("THIRD_PARTY", "kept", 1);
	env = child_env_new(&o);
	for (size_t i = 0; i < sizeof(secrets) / sizeof(secrets[0]); i++)
		assert_null(value_of(env, secrets[i]));
	assert_string_equal(value_of(env, "THIRD_PARTY"), "kept");
	child_env_free(env);
	config_done(&o.config);
	buf_free(&err);
}

/* --- the command itself -------------------------------------------------------------------------- */

static void on_ended(void *owner, uint32_t number, const char *failure)
{
	(void)number;
	assert_null(failure);
	*(bool *)owner = true;
}

/* The command keeps running for a second after closing its output. */
static void closed_output_causes_no_busy_loop(void **state)
{
	char name[] = "sh", option[] = "-c", script[] = "exec >&- 2>&-; sleep 1";
	char *const argv[] = {name, option, script, NULL}, *const env[] = {NULL};
	struct ev_loop *loop = ev_default_loop(EVFLAG_AUTO);
	bool ended = false;
	struct alert_runner *r = alert_runner_new(loop, 300, on_ended, &ended);
	unsigned before = ev_iteration(loop);

	(void)state;
	assert_true(alert_runner_start(r, 1, "/bin/sh", argv, env));
	errno = EAGAIN; /* simulates a stale errno from an earlier read */
	RUN_LOOP_UNTIL(loop, ended, print_message("it runs still\n"));
	assert_in_range(ev_iteration(loop) - before, 1, 20);
	alert_runner_free(r);
	ev_loop_destroy(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(command_is_split_at_unquoted_spaces),
	    cmocka_unit_test(shell_syntax_in_command_is_rejected),
	    cmocka_unit_test(on_alert_is_parsed_from_config_file),
	    cmocka_unit_test(environment_has_alert_but_no_secrets),
	    cmocka_unit_test(passwords_of_every_deployment_are_hidden),
	    cmocka_unit_test(closed_output_causes_no_busy_loop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
