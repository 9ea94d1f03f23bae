/* A socket pair between a process and its child, which can also pass a file descriptor. */
#ifndef BASE_CHANNEL_H
#define BASE_CHANNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Creates a socket pair. The parent's end is non-blocking, and the child's end is blocking. Both
 * are closed on exec. */
bool channel_open(int *parent_fd, int *child_fd);
/* Like write(); the caller must ignore SIGPIPE. passed_fd is a descriptor to send along, or -1. */
ssize_t channel_send(int fd, const void *data, size_t len, int passed_fd);
/* Reads exactly len bytes, and waits up to timeout_ms for each part. Sets *passed_fd if a
 * descriptor came with them. Returns false if the peer has closed the connection, or on a
 * timeout. */
bool channel_receive(int fd, void *data, size_t len, int timeout_ms, int *passed_fd);

#endif
