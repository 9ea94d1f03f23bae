/* Unix sockets between processes of the same user. Both sides check the peer's user id, so no other
 * user can connect, whatever the directory's mode. Only the _shared functions cross accounts. */
#ifndef NET_LOCAL_SOCKET_H
#define NET_LOCAL_SOCKET_H

#include <stdbool.h>
#include <sys/types.h>

#include "base/buf.h"

/* Creates the directory for redoubt's Unix sockets, and writes its path to `out`. It is accessible
 * only to its owner, and lies in the runtime directory, the shipped service's, the state or the
 * temporary directory, in that order. Returns false with the reason in err. */
bool local_socket_dir(char *out, size_t size, struct buf *err);
/* Returns the name of the environment variable that another process of this user needs to find the
 * same directory, or NULL if it needs none. */
const char *local_socket_variable(void);
/* Returns a non-blocking listening socket, or -1 with the reason in err. Replaces a socket file
 * that a dead process left behind. */
int local_socket_listen(const char *path, struct buf *err);
/* Accepts a connection on the listening socket fd, and returns its non-blocking descriptor. Returns
 * -1 if none is pending or the peer is another user. */
int local_socket_accept(int fd);
/* Connects to the Unix socket at `path`, and returns a blocking descriptor. Returns -1 if no
 * process of this user listens there. */
int local_socket_connect(const char *path);

/* Like local_socket_listen, but the file's mode admits the Unix group too. */
int local_socket_listen_shared(const char *path, gid_t group, struct buf *err);
/* Like local_socket_accept, for any user whom the file's mode admits. */
int local_socket_accept_shared(int fd);
/* Like local_socket_connect, for the socket `path` of the user who owns `directory`. Sets *owner.
 * Fails with ENOENT if another user could have created the socket. */
int local_socket_connect_shared(const char *directory, const char *path, uid_t *owner);

#endif
