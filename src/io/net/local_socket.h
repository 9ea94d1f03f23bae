/* Unix sockets between processes of the same user. Both sides check the peer's user id, so no other
 * user can connect, whatever the directory's mode. */
#ifndef NET_LOCAL_SOCKET_H
#define NET_LOCAL_SOCKET_H

#include <stdbool.h>

#include "base/buf.h"

/* Creates the directory for redoubt's Unix sockets, and writes its path to `out`. It is accessible
 * only to its owner, and lies in the runtime, state or temporary directory, in that order. Returns
 * false with the reason in err. */
bool local_socket_dir(char *out, size_t size, struct buf *err);
/* Returns a non-blocking listening socket, or -1 with the reason in err. Replaces a socket file
 * that a dead process left behind. */
int local_socket_listen(const char *path, struct buf *err);
/* Accepts a connection on the listening socket fd, and returns its non-blocking descriptor. Returns
 * -1 if none is pending or the peer is another user. */
int local_socket_accept(int fd);
/* Connects to the Unix socket at `path`, and returns a blocking descriptor. Returns -1 if no
 * process of this user listens there. */
int local_socket_connect(const char *path);

#endif
