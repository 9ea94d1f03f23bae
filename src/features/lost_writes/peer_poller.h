/* Polls this user's other redoubt processes on this host for the lost writes that they know of, so
 * that all processes report the same. The processes reply through their sockets (control_socket.h),
 * and peer_writes.h handles the replies. A service that shares its history is polled too. */
#ifndef LOST_WRITES_PEER_POLLER_H
#define LOST_WRITES_PEER_POLLER_H

#include <stdbool.h>

struct app;
struct deployment;
struct group;
struct peer_poller;

struct peer_poller *peer_poller_new(struct app *app);
/* The _tick, _all_replied and _free functions accept a NULL poller. */
void peer_poller_tick(struct peer_poller *poller);
/* True once every other redoubt process has replied at least once. */
bool peer_poller_all_replied(const struct peer_poller *poller);
void peer_poller_free(struct peer_poller *poller);

/* Asks the user's other redoubts on this host to stop their streams of g, or without g of d. Accepts
 * NULL for the poller. */
void peer_poller_stop_streams(struct peer_poller *poller, const struct deployment *d,
			      const struct group *g);

#endif
