/* A child process that shuts a socket down if this process freezes (SIGSTOP, a debugger), because a
 * server would buffer its replication stream meanwhile. The default event loop reaps the child. */
#ifndef LOST_WRITES_SOCKET_WATCHDOG_H
#define LOST_WRITES_SOCKET_WATCHDOG_H

/* Returns a descriptor for socket_watchdog_feed, or -1. Closing it ends the child. */
int socket_watchdog_start(int socket_fd);
/* The socket is shut down unless the next call comes within that time, clamped to 0.5 to 10 s. */
void socket_watchdog_feed(int watchdog, double seconds);

#endif
