/* Chooses a replica on another host for each master of a host. */
#ifndef HOST_HOST_SWITCHOVERS_H
#define HOST_HOST_SWITCHOVERS_H

#include "analysis/failover/forecast.h"
#include "analysis/host/host.h"

/* True if n is the group's master and clients need it. False for a cluster master without slots. */
bool node_is_serving_master(const struct model *m, const struct group *g, const struct node *n);
/* Returns the best replica to promote that does not run on host h. If there is none, returns NULL
 * with the reason in `why`. Sets *worse if the reason is that a promotion would harm clients: they
 * would lose keys or could not write. `worse` may be NULL. */
const struct node *host_replica_elsewhere(const struct model *m, const struct host *h,
					  const struct group *g, enum forecast_case which,
					  int64_t now_ms, bool *worse, char *why, size_t size);

/* A planned switchover of a master on the host to a replica on another host. */
struct host_switchover {
	uint32_t deployment_id, group_id, from_id;
	/* Node id of the replica to promote; 0: there is none, and `why` has the reason. */
	uint32_t to_id;
	/* Number of replicas, if all of them run on other hosts and any of them may be promoted;
	 * else 0. */
	size_t choices;
	/* to_id was chosen because it is nearer to the master than an equally good replica. */
	bool nearest;
	/* The switchover is refused, because clients would lose keys or could not write to the new
	 * master. */
	bool worse;
	char name[NAME_BYTES]; /* the group's name */
	/* If to_id is 0, why no replica can be promoted. Otherwise the manual work that remains
	 * after the switchover, or "". */
	char why[SENTENCE_BYTES];
};
/*
 * Plans a switchover for each master on the host, and returns their number. The caller frees *out,
 * which is NULL if there are none.
 */
size_t host_plan_switchovers(const struct model *m, const struct host *h, int64_t now_ms,
			     struct host_switchover **out);
/*
 * True if the replica can be promoted now without loss: it responds, its link is up, and it is not
 * in a full resync. Otherwise writes the reason.
 */
bool host_replica_is_ready(const struct model *m, const struct node *n, char *why, size_t size);

#endif
