/* Decides whether and how a replica can be promoted in standalone replication (no Sentinels, no
 * cluster). Both the advice on the screen and the failover command use the result. */
#ifndef FAILOVER_PROMOTION_PLAN_H
#define FAILOVER_PROMOTION_PLAN_H

#include "model/model.h"

enum promotion_method {
	PROMOTION_IMPOSSIBLE, /* no replica can be promoted; promotion_plan.why has the reason */
	PROMOTION_SWITCHOVER, /* the master responds: switch over gracefully */
	/* Neither redoubt nor a replica reaches the master: promote without it. */
	PROMOTION_MASTER_DEAD,
	/* All nodes are replicas: promote the one that the others replicate from. */
	PROMOTION_NO_MASTER,
	PROMOTION_MASTER_EMPTY, /* the master restarted empty: promote a replica with data */
};

struct promotion_plan {
	enum promotion_method method;
	uint32_t candidate_id; /* the node to promote; 0: none */
	/* For PROMOTION_MASTER_DEAD: the most bytes of writes that the promotion can lose, or
	 * FACT_UNKNOWN. */
	int64_t loss_bytes;
	size_t lost_by; /* number of replicas that, like redoubt, cannot reach the master */
	/* Number of replicas that hear nothing from the master, but still report their link as
	 * up. */
	size_t still_linked;
	/* If the promotion is impossible because the master hangs: the time of the master's last
	 * reply. Otherwise 0. */
	int64_t hangs_ms;
	bool is_silent; /* the replicas' links are up, but receive no data */
	bool unsure; /* the promotion is impossible only for now, until the next replies arrive */
	/* Only redoubt's view is the obstacle: after a crash, a replica may well be promoted. */
	bool lacks_insight;
	char why[WITH_ADDRESSES(2, 200)];
};

/* Decides how a replica of the group can be promoted, and writes the plan to *out. chosen_id is the
 * replica that the operator selected; 0 selects the best one (ranking.h). */
void promotion_plan_of(const struct model *m, const struct group *g, uint32_t chosen_id,
		       int64_t now_ms, struct promotion_plan *out);
/* The same for a master whose stall is about to end. */
void promotion_plan_after_stall(const struct model *m, const struct group *g, uint32_t chosen_id,
				int64_t now_ms, struct promotion_plan *out);
/* True if the master runs Redis 6.2.0 to 6.2.5, where CLIENT PAUSE may never expire. In those
 * versions a pause lasts until the latest end time of any earlier pause, and FAILOVER sets an
 * endless one. So a pause must be ended with CLIENT UNPAUSE. */
bool client_pause_can_stick(const struct node *master);
/* True if a standalone group has no master because its replication forms a loop: the node that
 * should be master replicates from itself, directly or through other replicas. An aborted
 * switchover or an operator's mistake leaves this state. A candidate that has restarted without the
 * data counts as no master. */
bool group_has_only_replicas(const struct model *m, const struct group *g);

#endif
