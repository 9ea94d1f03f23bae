/* Tests which commands of a service a dashboard shows to its operator. */
#include "config.h"

#include "features/lost_writes/service_command.h"
#include "tests/unit/helpers/captured.h"

static void command_runs_as_the_owner_of_the_socket(void **state)
{
	char out[SERVICE_COMMAND_BYTES];

	(void)state;
	service_command_with_sudo("redoubt", "redoubt --give-back '[::1]:6379'", out);
	assert_string_equal(out, "sudo -u redoubt redoubt --give-back '[::1]:6379'");
	service_command_with_sudo("", "redoubt --give-back mymaster", out);
	assert_string_equal(out, "");
}

static void shell_syntax_and_sudo_options_are_refused(void **state)
{
	static const char *const commands[] = {"",
					       "-u root redoubt --give-back a",
					       "redoubt --give-back a; id",
					       "redoubt --give-back $(id)",
					       "redoubt --give-back `id`",
					       "redoubt --give-back a >file",
					       "redoubt --give-back a\nid"};
	char out[SERVICE_COMMAND_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		service_command_with_sudo("redoubt", commands[i], out);
		assert_string_equal(out, "");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(command_runs_as_the_owner_of_the_socket),
	    cmocka_unit_test(shell_syntax_and_sudo_options_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
