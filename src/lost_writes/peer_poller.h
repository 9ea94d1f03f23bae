/* Polls the other redoubts of this user on this host for the lost writes that they know of, so that
 * all report the same. They reply through their sockets (control_socket.h), and peer_writes.h handles
 * the replies. */
#ifndef LOST_WRITES_PEER_POLLER_H
#define LOST_WRITES_PEER_POLLER_H

#include <stdbool.h>

struct app;
struct neighbours;

struct neighbours *neighbours_new(struct app *app);
/* These functions accept NULL. */
void neighbours_tick(struct neighbours *all);
/* True once every other redoubt has replied at least once. */
bool neighbours_have_answered(const struct neighbours *all);
void neighbours_free(struct neighbours *all);

#endif
