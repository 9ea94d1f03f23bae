/* The state of a cluster switchover, shared by cluster_switchover.c and cluster_switchover_dialog.c. */
#ifndef SWITCHOVER_CLUSTER_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_CLUSTER_SWITCHOVER_PRIVATE_H

#include "clients/client_list.h"
#include "switchover/cluster_switchover.h"
#include "switchover/steps.h"

/* With more clients than this, CLIENT LIST is not sent: it costs the master 4 us per client. */
#define MOVE_CLIENTS_MAX CLIENT_LIST_ENTRIES_MAX
#define MOVE_CLOSED_MAX  1000
#define MOVE_AGAIN_MAX   2500 /* with more clients, MOVE_LOOK_AGAIN is skipped */

enum cluster_switchover_step {
	MOVE_LOOK,
	MOVE_CLOSE,
	MOVE_LOOK_AGAIN,
	MOVE_CLOSE_REST,
	MOVE_HAND_OVER,
	MOVE_MASTER,
	MOVE_RELEASE,
	MOVE_END
};

/* Client connections to close, with one CLIENT KILL each. */
struct clients_to_close {
	int64_t ids[MOVE_CLOSED_MAX];
	size_t count, sent;
	size_t left_out; /* clients that did not fit into `ids` */
};

/* The state of the switchover, stored in action->plan. */
struct cluster_switchover {
	struct steps run;
	size_t first;            /* index of the step's first command; earlier replies are stale */
	size_t sent, unanswered; /* commands of this step */
	size_t looks;
	bool looks_again;
	bool holds; /* writes are paused, and blocked clients disconnected first */
	bool moved; /* the old master reports that it is a replica */
	struct clients_to_close blocked, listeners;
	bool refused; /* the replica refused CLUSTER FAILOVER */
};

/* True if the server redirects blocked clients to the new master by itself. */
bool cluster_switchover_redirects(const struct node *master);

#endif
