/* Internal interface between the doctor and its rule files. */
#ifndef DOCTOR_RULES_H
#define DOCTOR_RULES_H

#include "features/doctor/findings.h"
#include "analysis/reach/hosts.h"

struct doctor_ctx {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	bool has_zoned_node; /* the zone of at least one node is known */
	/* All nodes run on one host, which is reported once instead of by each rule. */
	bool one_host;
	struct reach_hosts hosts;
};

struct rule_file {
	const char *subject;
	const struct doctor_rule *rules;
	size_t count;
};

extern const struct rule_file access_rules, sentinel_rules, replication_rules, node_rules,
    memory_rules, cluster_rules, host_rules, zone_rules, successor_rules, tls_rules, load_rules,
    drift_rules, counter_rules, watching_rules;

/* True for a data node that responds and has reported its INFO. */
static inline bool doctor_is_data_node(const struct node *n)
{
	return !n->is_sentinel && node_answers(n);
}

/*
 * True if the master has real replicas. Redis counts the connections of an atomic slot migration as
 * replicas, too.
 */
static inline bool doctor_master_has_replicas(const struct group *g, const struct node *master)
{
	return master->info.connected_slaves > 0 && g->member_count > 1;
}

/* Returns a node's location, which is its host or its zone; NULL if unknown. */
typedef const char *node_location_fn(const struct doctor_ctx *e, const struct node *n);

/* The host or zone that has the most masters of a cluster. Only masters with slots count. */
struct location_count {
	/* Number of all masters, and of the masters in the host or zone `place`. */
	size_t masters, most;
	const char *place; /* name of the host or zone; "": unknown */
};

void doctor_top_location(const struct doctor_ctx *e, node_location_fn *place,
			 struct location_count *out);
/* Returns the replica whose promotion best relieves the top location; NULL if none would. */
const struct node *doctor_spreading_replica(const struct doctor_ctx *e, node_location_fn *place);
/* True if the group has replicas, and all are in the same host or zone as their master. */
bool doctor_replicas_share_location(const struct doctor_ctx *e, const struct group *g,
				    node_location_fn *place);
/* A rule's simpler_advice, for a shard that can exchange a replica with another one. */
void doctor_advise_swap(const struct doctor_ctx *e, const struct group *g, char *advice);

const struct node *doctor_master_of(const struct doctor_ctx *e, const struct group *g);

#endif
