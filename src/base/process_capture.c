/* The event loop reaps every child, so a thread cannot wait for one. A supervising process waits
 * instead, and writes the status to a pipe. It kills the program on timeout or when redoubt exits. */
#include "base/process_capture.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/port.h"
#include "base/process.h"

#define WAIT_MS   20
#define STATUS_FD STDIN_FILENO /* of the supervisor, which keeps only the standard descriptors */

static void kill_group(int number)
{
	(void)number;
	kill(0, SIGKILL);
}

static _Noreturn void supervise(const char *path, const struct process_capture *c)
{
	int status = 0;
	struct pollfd parent = {.fd = STATUS_FD}; /* reports an error once it has no reader */
	pid_t ended = -1, pid = fork();

	if (pid == 0) {
		process_fd_to_null(STATUS_FD);
		execv(path, c->argv);
		_exit(127);
	}
	signal(SIGALRM, kill_group);
	alarm(c->timeout_s);
	while (pid > 0 && (ended = waitpid(pid, &status, WNOHANG)) == 0)
		if (poll(&parent, 1, WAIT_MS) > 0)
			kill_group(0);
	if (ended > 0)
		(void)!write(STATUS_FD, &status, sizeof(status));
	_exit(0);
}

static bool read_output(struct process_capture *c, int fd)
{
	char excess[4096];
	bool is_full = c->len == c->size;
	ssize_t n = is_full ? read(fd, excess, sizeof(excess))
			    : read(fd, c->output + c->len, c->size - c->len);

	mem_wipe(excess, sizeof(excess));
	if (n > 0 && !is_full)
		c->len += (size_t)n;
	return n > 0;
}

/* Ends with the program, not with its output: an agent that it started may keep the pipe open. */
static void collect(struct process_capture *c, int output, int ended)
{
	struct pollfd fds[] = {{.fd = output, .events = POLLIN}, {.fd = ended, .events = POLLIN}};

	while (!fds[1].revents)
		if (poll(fds, 2, -1) > 0 && fds[0].revents && !read_output(c, output))
			fds[0].fd = -1;
	while (c->len < c->size && poll(fds, 1, 0) > 0 && read_output(c, output))
		;
}

static void check_status(const struct process_capture *c, int ended, struct buf *err)
{
	int status;

	if (read(ended, &status, sizeof(status)) != sizeof(status))
		buf_addf(err, "did not finish within %u s", c->timeout_s);
	else if (WIFSIGNALED(status))
		buf_addf(err, "was killed by signal %d", WTERMSIG(status));
	else if (WEXITSTATUS(status) != 0)
		buf_addf(err, "exited with status %d", WEXITSTATUS(status));
}

static void close_pair(int a, int b)
{
	if (a >= 0)
		close(a);
	if (b >= 0)
		close(b);
}

bool process_capture(struct process_capture *c, struct buf *err)
{
	char path[4096];
	int output[2] = {-1, -1}, ended[2] = {-1, -1};
	pid_t pid = -1;

	if (process_find((const char *const *)c->argv, 1, path, sizeof(path)) &&
	    port_pipe(output) && port_pipe(ended))
		pid = process_fork(ended[1], output[1], c->shows_errors ? STDERR_FILENO : -1);
	if (pid == 0)
		supervise(path, c);
	if (pid < 0)
		buf_addf(err, "cannot be started: %s", strerror(errno));
	close_pair(output[1], ended[1]);
	if (pid > 0) {
		collect(c, output[0], ended[0]);
		check_status(c, ended[0], err);
		waitpid(pid, NULL, 0);
	}
	close_pair(output[0], ended[0]);
	return err->len == 0;
}
