#include "analysis/maintenance/nearby.h"

#include <string.h>

#include "base/text.h"
#include "analysis/failover/distance.h"
#include "analysis/failover/successor.h"
#include "analysis/maintenance/fault_domains.h"
#include "model/replication/rdb_version.h"

/* --- distance --------------------------------------------------------------------------------- */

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

/* --- equal replicas --------------------------------------------------------------------------- */

static const struct node *candidate_at(const struct model *m, const struct group *g,
				       const struct forecast_replica *r,
				       const struct host *excluded)
{
	const struct node *n = model_node(m, r->node_id);
	char why[SENTENCE_BYTES];

	if (!n || r->passed_over != 0 || r->hidden || (excluded && host_has(excluded, n->id)))
		return NULL;
	if (!node_is_master_of(m, model_node(m, n->upstream_id), g))
		return NULL;
	return host_replica_is_ready(m, n, why, sizeof(why)) ? n : NULL;
}

static bool is_never_elected(const struct node *n)
{
	return n->member && (n->member->flags & CFLAG_NOFAILOVER);
}

static bool has_same_priority(const struct node *a, const struct node *b)
{
	return a->info.priority == b->info.priority && is_never_elected(a) == is_never_elected(b) &&
	       server_config_of(a, CONFIG_CLUSTER_PRIORITY, NULL) ==
		   server_config_of(b, CONFIG_CLUSTER_PRIORITY, NULL);
}

static bool is_as_good(const struct model *m, const struct group *g, const struct node *n,
		       const struct node *other)
{
	struct successor own, others;

	if (!has_same_priority(n, other) || (n->in_step.behind && !other->in_step.behind) ||
	    !rdb_can_load(other, n))
		return false;
	successor_of(m, g, n, true, &own);
	successor_of(m, g, other, true, &others);
	return own.state != SUCCESSOR_WORSE && own.state <= others.state;
}

const struct node *nearby_choice(const struct model *m, const struct group *g,
				 const struct forecast *f, const struct node *first,
				 const struct host *excluded)
{
	const struct node *best = first;

	for (size_t i = 0; first && i < f->count; i++) {
		const struct node *n = candidate_at(m, g, &f->replicas[i], excluded);

		if (n && nearby_is_nearer(m, g, n, best) && is_as_good(m, g, n, first))
			best = n;
	}
	return best;
}

const struct node *nearby_farther_equal(const struct model *m, const struct group *g,
					const struct forecast *f, const struct node *chosen,
					const struct host *excluded)
{
	for (size_t i = 0; chosen && i < f->count; i++) {
		const struct node *n = candidate_at(m, g, &f->replicas[i], excluded);

		if (n && nearby_is_nearer(m, g, chosen, n) && is_as_good(m, g, chosen, n))
			return n;
	}
	return NULL;
}
