#include "base/port.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>
#ifndef __APPLE__
#include <link.h>
#endif
#ifdef __GLIBC__
#include <malloc.h>
#endif
#if defined(__linux__)
#include <sys/prctl.h>
#elif defined(__FreeBSD__)
#include <sys/procctl.h>
#endif

/* Sets the flags on systems without SOCK_CLOEXEC or pipe2. */
static bool set_flags(int fd, bool is_blocking)
{
	return fcntl(fd, F_SETFD, FD_CLOEXEC) == 0 &&
	       (is_blocking || fcntl(fd, F_SETFL, O_NONBLOCK) == 0);
}

int port_socket(int family)
{
#ifdef SOCK_NONBLOCK
	return socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
#else
	int fd = socket(family, SOCK_STREAM, 0);

	if (fd < 0 || set_flags(fd, false))
		return fd;
	close(fd);
	return -1;
#endif
}

#ifndef MSG_NOSIGNAL /* older macOS; the program ignores that signal anyway */
#define MSG_NOSIGNAL 0
#endif

ssize_t port_send(int fd, const void *data, size_t len)
{
	return send(fd, data, len, MSG_NOSIGNAL);
}

bool port_peer_is_same_user(int fd)
{
#if defined(__linux__)
	struct ucred peer;
	socklen_t len = sizeof(peer);

	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) == 0 && peer.uid == geteuid();
#else
	uid_t uid;
	gid_t gid;

	return getpeereid(fd, &uid, &gid) == 0 && uid == geteuid();
#endif
}

bool port_pipe(int fds[2])
{
	if (pipe(fds) != 0)
		return false;
	if (set_flags(fds[0], true) && set_flags(fds[1], true))
		return true;
	close(fds[0]);
	close(fds[1]);
	return false;
}

bool port_close_from(int first)
{
#ifdef HAVE_CLOSE_RANGE
	return close_range((unsigned)first, ~0U, 0) == 0;
#else
	(void)first;
	return false;
#endif
}

const char *port_error_text(int error)
{
#ifdef HAVE_STRERRORDESC_NP
	const char *text = strerrordesc_np(error);

	return text ? text : "Unknown error";
#else
	return strerror(error);
#endif
}

bool port_random(void *bytes, size_t size)
{
	return getentropy(bytes, size) == 0;
}

/* Replaces qsort_r, whose argument order differs between systems. */
static _Thread_local struct {
	int (*compare)(const void *, const void *, void *);
	void *arg;
} sorting;

static int compare_sorting(const void *a, const void *b)
{
	return sorting.compare(a, b, sorting.arg);
}

void port_sort(void *base, size_t count, size_t size,
	       int (*compare)(const void *, const void *, void *), void *arg)
{
	sorting.compare = compare;
	sorting.arg = arg;
	qsort(base, count, size, compare_sorting);
}

/* By default glibc raises the mmap threshold to the largest block freed so far, and would then
 * never return the memory of a key frame. */
void port_return_large_blocks(void)
{
#ifdef __GLIBC__
	mallopt(M_MMAP_THRESHOLD, 256 * 1024);
	mallopt(M_TRIM_THRESHOLD, 1024 * 1024);
#endif
}

void port_return_free_pages(void)
{
#ifdef __GLIBC__
	malloc_trim(0);
#endif
}

void port_hide_memory(void)
{
#if defined(__linux__)
	prctl(PR_SET_DUMPABLE, 0);
#elif defined(__FreeBSD__)
	int never = PROC_TRACE_CTL_DISABLE;

	procctl(P_PID, 0, PROC_TRACE_CTL, &never);
#endif
}

void port_name_process(const char *name)
{
#if defined(__linux__)
	prctl(PR_SET_NAME, name);
#elif defined(__FreeBSD__)
	setproctitle("-%s", name);
#else
	(void)name;
#endif
}

#ifdef __APPLE__
bool port_is_static(void)
{
	return false;
}
#else
/* Only a dynamically linked program has PT_INTERP. Checks just the first object, the executable. */
static int find_loader(struct dl_phdr_info *info, size_t size, void *found)
{
	(void)size;
	for (int i = 0; i < info->dlpi_phnum; i++)
		if (info->dlpi_phdr[i].p_type == PT_INTERP)
			*(bool *)found = true;
	return 1;
}

bool port_is_static(void)
{
	bool dynamic = false;

	dl_iterate_phdr(find_loader, &dynamic);
	return !dynamic;
}
#endif

#ifndef HAVE_MEMRCHR
void *memrchr(const void *bytes, int byte, size_t size)
{
	const unsigned char *start = bytes, *p = start + size;

	while (p > start)
		if (*--p == (unsigned char)byte)
			return (void *)p;
	return NULL;
}
#endif

#if defined(__APPLE__) || (defined(__linux__) && !defined(__GLIBC__))
/* A minimal strverscmp for sorting addresses: compares runs of digits numerically. macOS has none,
 * and that of musl before 1.2.4 sorts "10.0.0.1" after "db1". */
int strverscmp(const char *a, const char *b)
{
	const char *whole_a = a, *whole_b = b;

	for (; *a && *b; a++, b++) {
		if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
			char *end_a, *end_b;
			unsigned long long one = strtoull(a, &end_a, 10),
					   other = strtoull(b, &end_b, 10);

			if (one != other)
				return one < other ? -1 : 1;
			a = end_a - 1;
			b = end_b - 1;
		} else if (*a != *b) {
			break;
		}
	}
	return *a != *b ? (unsigned char)*a - (unsigned char)*b : strcmp(whole_a, whole_b);
}
#endif
