/* Advises on a manual failover of a cluster shard: which mode of CLUSTER FAILOVER can work now, and
 * which shard needs it first. */
#ifndef FAILOVER_MANUAL_FAILOVER_H
#define FAILOVER_MANUAL_FAILOVER_H

#include "analysis/failover/cluster_votes.h"
#include "analysis/failover/forecast.h"
#include "analysis/failover/mode_id.h"

/* CLUSTER FAILOVER has three modes. Each needs the consent of fewer nodes than the one before:
 *
 *   FAILOVER_GRACEFUL  the master pauses writes and hands over; needs a majority of votes
 *   FAILOVER_FORCE     the old master is not asked; needs a majority of votes
 *   FAILOVER_TAKEOVER  the old master is not asked, and there is no vote
 *
 * Returns the command's option for that mode: "FORCE", "TAKEOVER" or "". */
const char *cluster_failover_option(enum failover_mode_id mode);

/* Returns the safest mode of CLUSTER FAILOVER that can promote this replica now. */
enum failover_mode_id cluster_failover_mode_for(const struct model *m, const struct group *g,
						const struct node *replica);
/* The same for a master whose stall is about to end. */
enum failover_mode_id cluster_failover_mode_after_stall(const struct model *m,
							const struct group *g,
							const struct node *replica);

/* Returns the number of keys that the master last reported, or FACT_UNKNOWN. */
int64_t manual_failover_master_keys(const struct model *m, const struct group *g);
/* True if the replica has no keys although another member was last seen with current ones. */
bool manual_failover_replica_is_empty(const struct model *m, const struct group *g,
				      const struct node *replica);

/* Counts the shards whose master is down and that have a responding replica. Skips the shard
 * `except`, which may be NULL. Sets *first to the first shard counted, or to NULL. */
size_t manual_failover_count_shards(const struct model *m, const struct deployment *d,
				    const struct group *except, const struct group **first);
/*
 * Returns the shard that most needs a manual failover, or NULL. A shard in which the cluster will
 * not elect a master comes first.
 */
const struct group *manual_failover_first_shard(const struct model *m, const struct deployment *d,
						int64_t now_ms);

#endif
