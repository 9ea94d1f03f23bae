#include "base/process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/number.h"
#include "base/port.h"

static bool is_program(const char *path)
{
	struct stat st;

	if (stat(path, &st) != 0 || access(path, X_OK) != 0)
		return false;
	errno = S_ISDIR(st.st_mode) ? EISDIR : 0;
	return errno == 0;
}

/* Rejects relative directories, because the child may change its working directory. */
static bool is_in_directory(const char *directory, int len, const char *name, char *out,
			    size_t size)
{
	int n = snprintf(out, size, "%.*s/%s", len, directory, name);

	return directory[0] == '/' && n > 0 && (size_t)n < size && is_program(out);
}

bool process_find(const char *const *names, size_t count, char *out, size_t size)
{
	const char *path = getenv("PATH");
	const char *dir = path && *path ? path : "/usr/local/bin:/usr/bin:/bin";

	if (strchr(names[0], '/'))
		return (size_t)snprintf(out, size, "%s", names[0]) < size && is_program(out);
	while (*dir) {
		size_t len = strcspn(dir, ":");

		for (size_t i = 0; i < count; i++)
			if (is_in_directory(dir, (int)len, names[i], out, size))
				return true;
		dir += len;
		dir += *dir == ':';
	}
	errno = ENOENT;
	return false;
}

static bool is_kept(int fd, const int *keep, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (keep[i] == fd)
			return true;
	return false;
}

void process_close_others(const int *keep, size_t count)
{
	DIR *dir = opendir("/proc/self/fd");
	struct dirent *entry;

	if (!dir)
		dir = opendir("/dev/fd");
	if (!dir)
		return;
	while ((entry = readdir(dir))) {
		int64_t fd;

		if (number_parse(entry->d_name, strlen(entry->d_name), 3, INT32_MAX, &fd) &&
		    !is_kept((int)fd, keep, count) && fd != dirfd(dir))
			close((int)fd);
	}
	closedir(dir);
}

void process_fd_to_null(int fd)
{
	int null = open("/dev/null", O_RDWR);

	if (null < 0 || null == fd)
		return;
	dup2(null, fd);
	close(null);
}

void process_stdio_to_null(void)
{
	for (int fd = 0; fd < 3; fd++)
		process_fd_to_null(fd);
}

/* --- starting a program ----------------------------------------------------------------------- */

/* Inherited handlers would wake the parent's event loop, and ignored signals stay ignored after
 * exec. */
static void reset_signals(void)
{
	sigset_t none;

	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

/* Undoes redoubt's raised limit: some programs close every possible descriptor, and select()
 * supports only 1,024. */
static void lower_descriptor_limit(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur <= 1024)
		return;
	limit.rlim_cur = 1024;
	setrlimit(RLIMIT_NOFILE, &limit);
}

/* Runs in the child, and avoids allocating: another thread may have held the allocator's lock at
 * the fork. The C library releases that lock, but a replacement such as AddressSanitizer's does
 * not. */
static void prepare_child(const int standard[3], bool detaches)
{
	if (detaches)
		setsid(); /* detach from the terminal; the process group can be killed as a whole */
	for (int fd = 0; fd < 3; fd++) {
		if (standard[fd] >= 0)
			dup2(standard[fd], fd);
		else
			process_fd_to_null(fd);
	}
	if (!port_close_from(STDERR_FILENO + 1))
		process_close_others(NULL, 0);
	lower_descriptor_limit();
	reset_signals();
}

/* Blocks signals until the child has reset the parent's handlers. */
static pid_t fork_child(const int standard[3], bool detaches)
{
	sigset_t all, before;
	pid_t pid;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pid = fork();
	if (pid == 0)
		prepare_child(standard, detaches);
	else
		pthread_sigmask(SIG_SETMASK, &before, NULL);
	return pid;
}

pid_t process_fork(int input, int output, int errors)
{
	return fork_child((const int[]){input, output, errors}, true);
}

pid_t process_fork_on_terminal(int terminal)
{
	return fork_child((const int[]){terminal, terminal, terminal}, false);
}

pid_t process_start(const char *path, char *const *argv, char *const *env, int input, int output)
{
	pid_t pid = process_fork(input, output, output);
	const char *why;

	if (pid != 0)
		return pid;
	execve(path, argv, env);
	why = port_error_text(errno);
	(void)!write(STDERR_FILENO, why, strlen(why));
	_exit(127);
}
