/* What each system does in its own way: all that redoubt takes from Linux and that the BSDs and macOS have
 * otherwise is here. (--demo is Linux's alone: configure --disable-demo.) */
#ifndef BASE_PORT_H
#define BASE_PORT_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Of a TCP or Unix socket: does not wait, is closed on exec. -1 with errno set. */
int port_socket(int family);
/* send() that raises no SIGPIPE. */
ssize_t port_send(int fd, const void *data, size_t len);
/* The other end of a Unix socket is a process of this user. */
bool port_peer_is_us(int fd);
/* Both ends are closed on exec. */
bool port_pipe(int fds[2]);

bool port_random(void *bytes, size_t size);

/* qsort whose comparison knows more than the two: no two at a time in one thread. */
void port_sort(void *base, size_t count, size_t size,
	       int (*compare)(const void *, const void *, void *), void *arg);

/* Blocks of 256 kB or more go back to the system when they are freed. */
void port_return_large_blocks(void);
/* So do the pages of small ones that are free now. */
void port_return_free_pages(void);
/* No other process of this user looks into this one's memory. */
void port_hide_memory(void);
/* What `ps` shows; at most 15 bytes. */
void port_name_process(const char *name);

/* The program needs no library of the host. */
bool port_is_static(void);

#ifdef __APPLE__
#define PORT_WAIT_CLOCK                        CLOCK_REALTIME /* pthread_cond_timedwait knows no other */
#define fdatasync                              fsync
#define pthread_condattr_setclock(attr, clock) ((void)(clock))
int strverscmp(const char *a, const char *b);
#else
#define PORT_WAIT_CLOCK CLOCK_MONOTONIC
#endif

#ifndef HAVE_MEMRCHR
void *memrchr(const void *bytes, int byte, size_t size);
#endif

#endif
