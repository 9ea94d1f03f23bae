/* Unix sockets between processes of the same user. Both sides check the peer's user id, so no other
 * user can connect, whatever the directory's mode. */
#ifndef NET_LOCAL_SOCKET_H
#define NET_LOCAL_SOCKET_H

#include <stdbool.h>

#include "base/buf.h"

/* Creates the directory for these sockets, accessible only to its owner, in the runtime directory
 * or else in the state directory. Returns false with the reason in err. */
bool local_socket_dir(char *out, size_t size, struct buf *err);
/* Returns a non-blocking listening socket, or -1 with the reason in err. Replaces a socket file
 * that a dead process left behind. */
int local_socket_listen(const char *path, struct buf *err);
/* Returns a non-blocking connection, or -1 if none is pending or the peer is another user. */
int local_socket_accept(int fd);
/* Returns a blocking connection, or -1 if no process of this user listens there. */
int local_socket_connect(const char *path);

#endif
