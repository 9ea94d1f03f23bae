/*
 * Decides how standalone replication can get another master, where only an operator promotes
 * replicas. Both the advice on the screen and the failover command use the result.
 */
#ifndef FAILOVER_PROMOTION_PLAN_H
#define FAILOVER_PROMOTION_PLAN_H

#include "model/model.h"

enum promotion_method {
	PROMOTION_IMPOSSIBLE,   /* not possible; see `why` */
	PROMOTION_HANDOVER,     /* the master responds, and hands over */
	PROMOTION_MASTER_DEAD,  /* the master responds to nobody: promote a replica without it */
	PROMOTION_NO_MASTER,    /* all nodes are replicas: promote the one that the others follow */
	PROMOTION_MASTER_EMPTY, /* the master restarted empty: promote a replica that has the data */
};

struct promotion_plan {
	enum promotion_method how;
	uint32_t candidate_id; /* the node to promote; 0: none */
	/* PROMOTION_MASTER_DEAD: the most that the candidate can lack; or FACT_UNKNOWN. */
	int64_t loss_bytes;
	size_t lost_by;      /* number of replicas that have lost the master too */
	size_t still_linked; /* those of them whose link is still up, but silent */
	/* PROMOTION_IMPOSSIBLE because the master hangs: time of its last reply; else 0. */
	int64_t hangs_ms;
	bool unsure; /* PROMOTION_IMPOSSIBLE only for now: the next replies decide */
	char why[WITH_ADDRESSES(2, 200)];
};

/* chosen_id is the replica that the operator selected; 0 selects the one with the most data. */
void promotion_plan_of(const struct model *m, const struct group *g, uint32_t chosen_id,
		       int64_t now_ms, struct promotion_plan *out);
/*
 * True for Redis 6.2.0 to 6.2.5. There a CLIENT PAUSE lasts until the latest end time of any
 * earlier pause, and FAILOVER sets an endless one. So a pause must be ended explicitly, not left to
 * expire.
 */
bool client_pause_can_stick(const struct node *master);
/*
 * True if all members are replicas, and the group's top node replicates from itself, directly or in
 * a cycle. An aborted switchover or an operator's mistake leaves this state.
 */
bool group_has_only_replicas(const struct model *m, const struct group *g);

#endif
