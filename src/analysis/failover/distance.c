#include "analysis/failover/distance.h"

#include <stdlib.h>

#include "analysis/host/host.h"

/* Round trips to each server that are needed before a latency difference is trusted. */
#define ROUND_TRIPS_MIN 4
/* Minimum difference in round-trip time that indicates another site. A tenth of the shorter time is
 * added for jitter. */
#define FAR_MIN_US 10000
/* A higher threshold for servers on the same host. That is usually one machine, possibly
 * overloaded, but can be a proxy for several sites. */
#define FAR_MIN_SAME_HOST_US 50000

static bool is_measured(const struct node *n)
{
	return n && node_is_connected(n) && n->link.round_trips > 0;
}

enum distance distance_measured(const struct node *master, const struct node *replica)
{
	if (!is_measured(master) || !is_measured(replica))
		return DISTANCE_UNKNOWN;
	int64_t a = master->link.least_rtt_us, b = replica->link.least_rtt_us;
	bool same_host = nodes_share_host(master, replica);
	int64_t threshold_us =
	    (same_host ? FAR_MIN_SAME_HOST_US : FAR_MIN_US) + (a < b ? a : b) / 10;

	if (llabs(a - b) < threshold_us)
		return DISTANCE_NEAR;
	if (master->link.round_trips < ROUND_TRIPS_MIN ||
	    replica->link.round_trips < ROUND_TRIPS_MIN)
		return DISTANCE_MEASURING;
	return DISTANCE_FAR;
}

bool distance_is_measuring(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	for (size_t i = 0; g->member_count > 2 && i < g->member_count; i++)
		if (distance_measured(master, model_node(m, g->member_ids[i])) ==
		    DISTANCE_MEASURING)
			return true;
	return false;
}
