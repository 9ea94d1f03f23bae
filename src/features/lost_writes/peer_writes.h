/* Tracks lost writes that are not stored in this process. Another redoubt process of the same user,
 * or a shared service, has them, or had them when it exited. As a result all processes report the
 * same, even one that starts later. The poller asks them through their sockets (control_socket.h). */
#ifndef LOST_WRITES_PEER_WRITES_H
#define LOST_WRITES_PEER_WRITES_H

#include "features/lost_writes/write_set.h"

/* Another redoubt process's report on lost writes that it has observed itself. */
struct peer_writes_report {
	/* Status of the writes; node and group ids are not set, because they differ between
	 * processes. */
	struct kept_facts facts;
	char name[NAME_BYTES]; /* name of the replication group */
	struct endpoint old_master, new_master;
	const char *socket_name; /* name of the reporting process's control socket */
	/* The command that reaches the process if it is a shared service, or "". */
	char service_command[SERVICE_COMMAND_BYTES];
	uint32_t round; /* number of the polling round */
};

/* True if this process only has a report on the lost writes, and never read the old master's
 * replication stream. */
bool write_set_is_remote(const struct write_set *s);
/* Adds a write set for each undecided report of lost writes that the model has loaded from the
 * previous session. */
void peer_writes_import(struct app *app);
void peer_writes_handle_report(struct app *app, const struct peer_writes_report *r);

struct peer_poller *peer_poller_new(struct app *app);
/* The _tick and _free functions accept a NULL poller. */
void peer_poller_tick(struct peer_poller *poller);
void peer_poller_free(struct peer_poller *poller);

/* Asks the user's other redoubts on this host to stop their streams of g, or without g of d. Accepts
 * NULL for the poller. */
void peer_poller_stop_streams(struct peer_poller *poller, const struct deployment *d,
			      const struct group *g);

#endif
