/*
 * What the voters, which are Sentinels or a cluster's slot owners, list, and whether their lists
 * can be trusted. membership.h draws the conclusions.
 */
#ifndef MEMBERSHIP_VOTERS_H
#define MEMBERSHIP_VOTERS_H

#include "model/model.h"

enum authority {
	AUTHORITY_NONE,
	AUTHORITY_RELAYED, /* a majority and the master work, but redoubt knows that from peers */
	AUTHORITY_DIRECT,  /* a majority answers, and so does the master */
};

enum authority sentinels_authority(const struct model *m, const struct group *g);
/* Takes linear time. */
enum authority cluster_authority(const struct model *m, const struct deployment *d);
/* Returns the cluster's authority, unless the master of n's shard has failed. */
enum authority shard_authority(const struct model *m, const struct node *n,
			       enum authority of_cluster);

/* True if a majority of g's Sentinels answer, whether or not they still monitor g. */
bool sentinels_majority_answers(const struct model *m, const struct group *g);
/* True if a Sentinel that answers has n as master, replica or peer of g, or may have. */
bool sentinels_may_list(const struct model *m, const struct group *g, const struct node *n);
/* Returns the time of the latest list of g in which n would appear; 0: there is none. */
int64_t sentinels_latest_list_ms(const struct group *g, const struct node *n);

#endif
