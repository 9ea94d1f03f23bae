/* The portability layer: every Linux feature that the BSDs and macOS provide differently. (--demo
 * needs Linux; build with configure --disable-demo elsewhere.) */
#ifndef BASE_PORT_H
#define BASE_PORT_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Returns a non-blocking, close-on-exec stream socket, or -1 with errno set. */
int port_socket(int family);
/* Like send(), but raises no SIGPIPE. */
ssize_t port_send(int fd, const void *data, size_t len);
/* True if the peer of a Unix socket is a process of the same user. */
bool port_peer_is_same_user(int fd);
/* Like pipe(); both ends are closed on exec. */
bool port_pipe(int fds[2]);
/* Closes all descriptors from `first` on with one system call. False if the system has none. */
bool port_close_from(int first);
/* Like strerror(), but without glibc's translation, which takes locks and allocates. */
const char *port_error_text(int error);

bool port_random(void *bytes, size_t size);

/* Like qsort_r. Not reentrant: `compare` must not call port_sort. */
void port_sort(void *base, size_t count, size_t size,
	       int (*compare)(const void *, const void *, void *), void *arg);

/* Makes free() return blocks of 256 kB or more to the system. */
void port_return_large_blocks(void);
/* Gives unused heap memory back to the operating system, like malloc_trim. */
void port_return_free_pages(void);
/* Keeps other processes of the same user from reading this process's memory. */
void port_hide_memory(void);
/* Sets the name that `ps` shows; at most 15 bytes. */
void port_name_process(const char *name);

/* True if the program is statically linked. */
bool port_is_static(void);

#ifdef __APPLE__
/* The clock for pthread_cond_timedwait; macOS supports no other. */
#define PORT_WAIT_CLOCK                        CLOCK_REALTIME
#define fdatasync                              fsync
#define pthread_condattr_setclock(attr, clock) ((void)(clock))
int strverscmp(const char *a, const char *b);
#else
#define PORT_WAIT_CLOCK CLOCK_MONOTONIC
#endif

/* On Linux, CLOCK_MONOTONIC stops while the machine sleeps. */
#ifdef __linux__
#define PORT_ELAPSED_CLOCK CLOCK_BOOTTIME
#else
#define PORT_ELAPSED_CLOCK CLOCK_MONOTONIC
#endif

#ifndef HAVE_MEMRCHR
void *memrchr(const void *bytes, int byte, size_t size);
#endif

#endif
