/*
 * Replaces the functions through which redoubt meets the system; see outage_rig.h. Include this in
 * exactly one file of a test program. It is no part of libunit.a, from which the linker would put
 * it into programs that use real servers too.
 *
 * Where one function of a file in src is replaced, all must be, or a static link finds two.
 */
#ifndef TESTS_OUTAGE_SEAMS_H
#define TESTS_OUTAGE_SEAMS_H

#include <errno.h>
#include <netdb.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/port.h"
#include "base/process.h"
#include "base/text.h"
#include "base/thread.h"
#include "base/writer.h"
#include "io/net/reverse_lookup.h"
#include "outage_rig_private.h"

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the system's names are reserved */

/* --- time: libev and base/clock.c use these --------------------------------------------------- */

int clock_gettime(clockid_t id, struct timespec *out)
{
	return seam_clock_gettime(id, out);
}

int poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	return seam_poll(fds, count, timeout_ms);
}

int nanosleep(const struct timespec *duration, struct timespec *left)
{
	(void)left;
	return seam_poll(NULL, 0, (int)(duration->tv_sec * 1000 + duration->tv_nsec / 1000000));
}

/* --- the network ------------------------------------------------------------------------------ */

#ifdef __GLIBC__
int connect(int fd, __CONST_SOCKADDR_ARG addr, socklen_t len)
{
	return seam_connect(fd, addr.__sockaddr__, len);
}
#else
int connect(int fd, const struct sockaddr *addr, socklen_t len)
{
	return seam_connect(fd, addr, len);
}
#endif

int socketpair(int domain, int type, int protocol, int fds[2])
{
	return seam_socketpair(domain, type, protocol, fds);
}

ssize_t recvmsg(int fd, struct msghdr *message, int flags)
{
	return seam_recvmsg(fd, message, flags);
}

/* No name resolves. */
int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
		struct addrinfo **out)
{
	__typeof__(getaddrinfo) *real = (__typeof__(real))system_function("getaddrinfo");
	struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};

	numeric.ai_flags |= AI_NUMERICHOST;
	return real(host, service, &numeric, out);
}

/* 10.0.0.7 is host7.example. */
bool reverse_lookup(const char *address, char name[static ENDPOINT_HOST_BYTES])
{
	name[0] = '\0';
	if (strncmp(address, "10.0.0.", strlen("10.0.0.")) == 0)
		text_format(name, ENDPOINT_HOST_BYTES, "host%s.example", strrchr(address, '.') + 1);
	return true;
}

/* --- processes -------------------------------------------------------------------------------- */

pid_t getpid(void)
{
	return seam_getpid();
}

int gethostname(char *name, size_t size)
{
	text_format(name, size, "bastion");
	return 0;
}

/* Redoubt then takes the user's name from $USER, whoever runs the test. */
int getpwuid_r(uid_t uid, struct passwd *entry, char *strings, size_t size, struct passwd **found)
{
	(void)uid, (void)entry, (void)strings, (void)size;
	*found = NULL;
	return 0;
}

int getentropy(void *bytes, size_t size)
{
	memset(bytes, 0x11, size);
	return 0;
}

int isatty(int fd)
{
	return seam_isatty(fd);
}

/* The process ids are made up, so no signal may reach the system. */
int kill(pid_t pid, int number)
{
	return seam_kill(pid, number);
}

pid_t waitpid(pid_t pid, int *status, int options)
{
	(void)status, (void)options;
	return seam_waitpid(pid);
}

void ev_child_start(struct ev_loop *loop, ev_child *w)
{
	seam_watch_child(loop, w, true);
}

void ev_child_stop(struct ev_loop *loop, ev_child *w)
{
	seam_watch_child(loop, w, false);
}

struct ev_loop *ev_default_loop(unsigned flags)
{
	(void)flags;
	return seam_default_loop();
}

void ev_signal_start(struct ev_loop *loop, ev_signal *w)
{
	(void)loop;
	seam_watch_signal(w, true);
}

void ev_signal_stop(struct ev_loop *loop, ev_signal *w)
{
	ev_clear_pending(loop, w);
	seam_watch_signal(w, false);
}

bool process_find(const char *const *names, size_t count, char *out, size_t size)
{
	(void)count;
	text_format(out, size, "%s", names[0]);
	return true;
}

pid_t process_start(const char *path, char *const *argv, char *const *env, int input, int output)
{
	(void)path;
	return seam_process_start(argv, env, input, output);
}

pid_t process_fork(int input, int output, int errors)
{
	(void)input, (void)output, (void)errors;
	errno = EAGAIN;
	return -1;
}

pid_t process_fork_on_terminal(int terminal)
{
	return process_fork(terminal, terminal, terminal);
}

/* Only the child of process_fork would call these three. */
void process_close_others(const int *keep, size_t count)
{
	(void)keep, (void)count;
	abort();
}

void process_stdio_to_null(void)
{
	abort();
}

void process_fd_to_null(int fd)
{
	(void)fd;
	abort();
}

/* --- files and threads: background jobs and writers work inline ------------------------------- */

int flock(int fd, int operation)
{
	return seam_flock(fd, operation);
}

int fsync(int fd)
{
	(void)fd;
	return 0;
}

int fdatasync(int fd)
{
	return fsync(fd);
}

bool thread_start(pthread_t *id, size_t stack_bytes, void *(*run)(void *), void *arg)
{
	(void)id, (void)stack_bytes, (void)run, (void)arg;
	return false;
}

void thread_cond_init(pthread_cond_t *cond)
{
	pthread_cond_init(cond, NULL);
}

struct writer {
	const struct writer_kind *kind;
	void *file;
};

struct writer *writer_start(const struct writer_kind *kind, void *file)
{
	struct writer *w = mem_alloc(sizeof(*w));

	*w = (struct writer){kind, file};
	return w;
}

bool writer_add(struct writer *w, struct writer_job *job)
{
	w->kind->write(w->file, job);
	buf_free(&job->data);
	free(job);
	processes_flush();
	return true;
}

bool writer_is_behind(struct writer *w)
{
	(void)w;
	return false;
}

bool writer_finish(struct writer *w, int timeout_ms)
{
	(void)w, (void)timeout_ms;
	return true;
}

void writer_free(struct writer *w)
{
	w->kind->free_file(w->file);
	free(w);
}

/* The history reads the time of a file's last change, which must be virtual too. */
int writer_put(int fd, const struct buf *data, size_t *done)
{
	ssize_t written = write(fd, data->data, data->len);
	struct timespec times[2];

	*done = written > 0 ? (size_t)written : 0;
	if (written < 0)
		return errno;
	clock_gettime(CLOCK_REALTIME, &times[0]);
	times[1] = times[0];
	futimens(fd, times);
	return 0;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */

#endif
