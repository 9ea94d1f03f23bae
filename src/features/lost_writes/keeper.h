/* The state of the feature, which app->keeper points to. */
#ifndef LOST_WRITES_KEEPER_H
#define LOST_WRITES_KEEPER_H

#include "features/lost_writes/lost_writes.h"

struct keeper {
	/* Both are NULL if no writes may be kept. */
	struct write_store *store;
	struct peer_poller *peer_poller;
	struct give_back *give_back;           /* NULL unless one is open or runs */
	struct control_socket *control_socket; /* NULL if it could not be opened */
	/* Both are NULL unless this is a service that keeps writes. The socket is for other users. */
	struct service_command *service_command;
	struct control_socket *shared_socket;
};

#endif
