/* Counts the masters that can vote in a cluster's election. */
#ifndef FAILOVER_CLUSTER_VOTES_H
#define FAILOVER_CLUSTER_VOTES_H

#include "model/model.h"

/* Returns g's master if it has slots, and thus a vote; else NULL. */
const struct node *cluster_voter_of(const struct model *m, const struct group *g);
/* Counts the masters that can vote for the promotion of `replica`. If `replica` is NULL, every
 * master with slots that is known to be up counts as reachable. */
void cluster_votes_of(const struct model *m, const struct deployment *d, const struct node *replica,
		      struct cluster_votes *out);
/* The same without a replica. All shards share one count, until the model changes. */
struct cluster_votes cluster_votes_shared(const struct model *m, const struct deployment *d);

/* Why a replica would lose an election for which enough masters run. */
enum vote_obstacle {
	VOTES_AVAILABLE,
	VOTES_UNREACHED, /* too few exchange messages with it on the cluster bus */
	VOTES_STRANGERS, /* too few know it, or it knows too few; CLUSTER MEET ends that */
};
enum vote_obstacle cluster_vote_obstacle(const struct model *m, const struct node *replica);
/* True if the voters know a newer config epoch of its master than the replica does, and so deny it
 * their votes. Only TAKEOVER promotes it. */
bool cluster_has_old_epoch(const struct model *m, const struct node *replica);
/*
 * Counts the other masters that would report a failure of the running voter `master`, and whose reports reach a
 * majority (cluster_legacy.c:markNodeAsFailingIfNeeded).
 */
size_t cluster_count_witnesses(const struct model *m, const struct deployment *d,
			       const struct node *master);

#endif
