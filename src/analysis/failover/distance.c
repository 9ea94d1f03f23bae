#include "analysis/failover/distance.h"

#include <stdlib.h>
#include <strings.h>

/* A difference counts once it has held for this many round trips to both servers. */
#define ROUND_TRIPS_MIN 4
/* The least difference between two sites, on top of a tenth of the shorter time for jitter. */
#define APART_US 10000
/* One address is usually one machine, which may be overloaded; it can also be a proxy in front of several sites. */
#define APART_AT_ONE_ADDRESS_US 50000

static bool is_measured(const struct node *n)
{
	return n && n->link.state == LINK_UP && n->link.round_trips > 0;
}

enum distance distance_measured(const struct node *master, const struct node *replica)
{
	if (!is_measured(master) || !is_measured(replica))
		return DISTANCE_UNKNOWN;
	int64_t a = master->link.least_rtt_us, b = replica->link.least_rtt_us;
	bool one_address = strcasecmp(master->addr.host, replica->addr.host) == 0;
	int64_t apart_us =
	    (one_address ? APART_AT_ONE_ADDRESS_US : APART_US) + (a < b ? a : b) / 10;

	if (llabs(a - b) < apart_us)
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
