#include "analysis/host/nearby.h"

#include <string.h>

#include "base/text.h"
#include "analysis/failover/distance.h"
#include "analysis/host/zone.h"

/* A zone shared with the master takes precedence over the measured round-trip time. */
static enum distance distance_of(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);

	if (!master || !node_answers(master))
		return DISTANCE_UNKNOWN;
	const char *master_zone = zone_of(m, master), *own = zone_of(m, n);
	enum distance measured = distance_measured(master, n);

	if (!master_zone || !own)
		return measured;
	if (strcmp(master_zone, own) == 0)
		return DISTANCE_NEAR;
	return measured == DISTANCE_FAR ? DISTANCE_FAR : DISTANCE_OTHER_ZONE;
}

bool nearby_is_nearer(const struct model *m, const struct group *g, const struct node *a,
		      const struct node *b)
{
	enum distance of_a = distance_of(m, g, a);

	return of_a >= DISTANCE_NEAR && of_a < distance_of(m, g, b);
}

const char *nearby_evidence(const struct model *m, const struct group *g, const struct node *far,
			    char out[static NEARBY_TEXT_BYTES])
{
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&far->addr, addr);
	if (distance_of(m, g, far) == DISTANCE_OTHER_ZONE)
		text_format(out, NEARBY_TEXT_BYTES, "%s is in zone %s, the master in %s", addr,
			    zone_of(m, far), zone_of(m, master));
	else
		text_format(out, NEARBY_TEXT_BYTES,
			    "%s has a round trip of %d ms, the master %d ms", addr,
			    far->link.least_rtt_us / 1000, master->link.least_rtt_us / 1000);
	return out;
}
