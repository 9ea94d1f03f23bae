/* Shared by the steps of a cluster's move and the text about them. */
#ifndef ACTION_CLUSTER_MOVE_PRIVATE_H
#define ACTION_CLUSTER_MOVE_PRIVATE_H

#include "action/cluster_move.h"
#include "action/steps.h"
#include "model/census.h"

/* Clients are not listed if there are more than this: the list costs the master 4 us for each. */
#define MOVE_CLIENTS_MAX CENSUS_CLIENTS_MAX
#define MOVE_CLOSED_MAX  1000
#define MOVE_AGAIN_MAX   2500 /* a second look is left out for more clients */

enum move_step {
	MOVE_LOOK,
	MOVE_CLOSE,
	MOVE_LOOK_AGAIN,
	MOVE_CLOSE_REST,
	MOVE_HAND_OVER,
	MOVE_MASTER,
	MOVE_RELEASE,
	MOVE_END
};

/* Connections that are closed, one command each. */
struct move_clients {
	int64_t ids[MOVE_CLOSED_MAX];
	size_t count, sent;
	size_t left_out; /* beyond the maximum */
};

/* The state of a move, kept as the action's plan. */
struct cluster_move {
	struct steps run;
	size_t first; /* index of the step's first command: the answer to an earlier one is late */
	size_t sent, unanswered; /* commands of this step */
	size_t looks;
	bool looks_again;
	bool holds; /* writes are paused, and blocked clients disconnected first */
	bool moved; /* the old master says that it is a replica */
	struct move_clients blocked, listeners;
	bool refused; /* the replica refused CLUSTER FAILOVER */
};

/* True if the server redirects blocked clients to the new master by itself. */
bool cluster_move_redirects(const struct node *master);

#endif
