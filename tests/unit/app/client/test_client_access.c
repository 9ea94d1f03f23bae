/* Who may open redis-cli, and with which password. tests/live/cli.sh runs the real client. */
#include "app/client/client_access.h"
#include "tests/unit/helpers/outage_seams.h"

#define IS_INTERACTIVE(arguments) client_is_interactive_shell(arguments, sizeof(arguments))

static void only_a_shell_without_a_command_is_interactive(void **state)
{
	(void)state;
	assert_true(IS_INTERACTIVE("-bash"));
	assert_true(IS_INTERACTIVE("/usr/bin/zsh\0-il"));
	assert_true(IS_INTERACTIVE("bash\0--init-file\0/home/ann/editor.sh"));
	assert_false(IS_INTERACTIVE("bash\0-ic\0redoubt"));
	assert_false(IS_INTERACTIVE("/bin/sh\0/usr/local/bin/menu"));
	assert_false(IS_INTERACTIVE("fish\0--command=redoubt"));
	assert_false(IS_INTERACTIVE("-rbash"));
	assert_false(IS_INTERACTIVE("bash\0-r"));
	assert_false(IS_INTERACTIVE("tmux"));
	assert_false(client_is_interactive_shell("bash", strlen("bash")));
}

static void only_the_operators_own_password_is_passed_on(void **state)
{
	static const struct {
		const char *arguments, *config, *exported;
		bool is_passed;
	} logins[] = {
	    {"", "", "secret", true},
	    {"-a secret", "", NULL, true},
	    {"--pass-file ~/password", "", NULL, false},
	    {"--pass-file ~/password", "", "another", false},
	    {"--pass-file ~/password", "[ui]\ncli = yes\n", NULL, true},
	    {NULL, "[deployment shop]\ntargets = 127.0.0.1:7004\npassword = secret\n", NULL, false},
	    {NULL, "[deployment shop]\ntargets = redis://:secret@127.0.0.1:7004\n", NULL, false},
	};
	static const char *const restrictions[] = {"SUDO_USER", "SSH_CONNECTION", "SSH_CLIENT",
						   "SSH_TTY"};
	struct cli_call call;

	(void)state;
	for (size_t i = 0; i < sizeof(restrictions) / sizeof(restrictions[0]); i++)
		unsetenv(restrictions[i]);
	for (size_t i = 0; i < sizeof(logins) / sizeof(logins[0]); i++) {
		rig_next(KIND_SENTINEL, "login %zu", i + 1);
		rig.password = "secret";
		rig_write_file("password", "secret\n");
		rig_write_file("redoubt.conf", logins[i].config);
		if (logins[i].exported)
			setenv("REDISCLI_AUTH", logins[i].exported, 1);
		if (!logins[i].arguments)
			rig.targets = "";
		const struct rig_process *p =
		    rig_dashboard(logins[i].arguments ? logins[i].arguments : "");

		rig_pass(2000);
		rig_drop_lines();
		assert_null(client_access(p->app, rig_node(p, NEW), &call));
		assert_true(call.needs_password);
		assert_int_equal(call.password != NULL, logins[i].is_passed);
	}
	rig_end("remedy/client_passwords");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_a_shell_without_a_command_is_interactive),
	    RIG_TEST(only_the_operators_own_password_is_passed_on),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
