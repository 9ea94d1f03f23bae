/* Tests that programs start while other threads run. A child inherits the locks that those threads
 * hold, and would wait for them forever. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dirent.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/port.h"
#include "base/process.h"

#define STARTS  100
#define HANG_MS 30000

static atomic_bool is_stopping;
static pthread_t allocator;

static void *allocate(void *unused)
{
	while (!is_stopping) {
		DIR *dir = opendir("/");

		if (dir)
			closedir(dir);
	}
	return unused;
}

static int start_allocator(void **state)
{
	(void)state;
	return pthread_create(&allocator, NULL, allocate, NULL);
}

static int stop_allocator(void **state)
{
	(void)state;
	is_stopping = true;
	return pthread_join(allocator, NULL);
}

static void expect_run(const char *path, const char *expected_output, int expected_status)
{
	char name[] = "echo", word[] = "started", output[80] = "";
	char *argv[] = {name, word, NULL}, *env[] = {NULL};
	int fds[2], status;
	pid_t pid;

	assert_true(port_pipe(fds));
	pid = process_start(path, argv, env, -1, fds[1]);
	assert_true(pid > 0);
	close(fds[1]);
	if (poll(&(struct pollfd){.fd = fds[0], .events = POLLIN}, 1, HANG_MS) != 1)
		kill(pid, SIGKILL);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(read(fds[0], output, sizeof(output) - 1) >= 0);
	close(fds[0]);
	assert_string_equal(output, expected_output);
	assert_int_equal(WEXITSTATUS(status), expected_status);
}

static void program_starts_while_another_thread_allocates(void **state)
{
	(void)state;
	for (int i = 0; i < STARTS; i++)
		expect_run("/bin/echo", "started\n", 0);
}

static void a_missing_program_is_reported(void **state)
{
	(void)state;
	for (int i = 0; i < STARTS; i++)
		expect_run("/nonexistent/echo", "No such file or directory", 127);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(program_starts_while_another_thread_allocates),
	    cmocka_unit_test(a_missing_program_is_reported),
	};

	return cmocka_run_group_tests(tests, start_allocator, stop_allocator);
}
