/*
 * Advises on a manual failover of a cluster shard: which form of CLUSTER FAILOVER can work now, and
 * which replica should be promoted.
 */
#ifndef FAILOVER_MANUAL_FAILOVER_H
#define FAILOVER_MANUAL_FAILOVER_H

#include "failover/forecast.h"

/* Each form needs the consent of fewer nodes than the one before, and may lose more writes. */
enum cluster_failover_mode {
	CLUSTER_SAFE,     /* the master pauses writes and hands over; a majority votes */
	CLUSTER_FORCE,    /* without the master; a majority votes */
	CLUSTER_TAKEOVER, /* without the master and without a vote */
};
const char *cluster_failover_mode_name(enum cluster_failover_mode form); /* safe FORCE TAKEOVER */

/* voting: masters with slots; up: those that a vote request can reach; needed: the majority. */
struct cluster_votes {
	size_t voting, up, needed;
};
/* Counts the votes for this replica. If it is NULL, counts all masters that are known to be up. */
void cluster_votes_of(const struct model *m, const struct deployment *d, const struct node *replica,
		      struct cluster_votes *out);
/* Returns the safest form that can work with this replica. */
enum cluster_failover_mode cluster_failover_mode_for(const struct model *m, const struct group *g,
						     const struct node *replica);

/*
 * Returns the forecast's best replica for a manual promotion, or NULL if none is eligible. The
 * criteria, in order: it has data, its link is up, clients are no worse off with it, it has the
 * most data.
 */
const struct node *manual_failover_candidate(const struct model *m, const struct group *g,
					     const struct forecast *f);
/* Returns the number of keys that the master last reported, or FACT_UNKNOWN. */
int64_t manual_failover_master_keys(const struct model *m, const struct group *g);
/* True if the replica has no keys although its master had some, or another replica has some. */
bool manual_failover_replica_is_empty(const struct model *m, const struct group *g,
				      const struct node *replica);

/*
 * Counts the shards other than `but` (may be NULL) that have lost their master and have a
 * responding replica. Sets *first to the first of them.
 */
size_t manual_failover_count_shards(const struct model *m, const struct deployment *d,
				    const struct group *but, const struct group **first);
/*
 * Returns the shard that most needs a manual failover, or NULL. A shard in which the cluster will
 * not elect a master comes first.
 */
const struct group *manual_failover_first_shard(const struct model *m, const struct deployment *d,
						int64_t now_ms);
/*
 * Writes the advice for a cluster that is down: "Start them, or TAKEOVER (f)". Writes "" if the
 * cluster will recover by itself, or nothing can help.
 */
void manual_failover_advice(const struct model *m, const struct deployment *d, int64_t now_ms,
			    char *out, size_t size);

#endif
