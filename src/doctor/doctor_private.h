/* Internal interface between the doctor and its rule files. */
#ifndef DOCTOR_DOCTOR_PRIVATE_H
#define DOCTOR_DOCTOR_PRIVATE_H

#include "doctor/doctor.h"

struct examined {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	bool one_host; /* all nodes share one host; that is reported only once */
};

struct rule_file {
	const char *subject;
	const struct doctor_rule *rules;
	size_t count;
};

extern const struct rule_file access_rules, sentinel_rules, replication_rules, node_rules,
    memory_rules, cluster_rules, host_rules, zone_rules, successor_rules, tls_rules, load_rules;

/* True for a data node that responds and has reported its INFO. */
static inline bool examined_data_node(const struct node *n)
{
	return !n->is_sentinel && node_answers(n);
}

/*
 * True if the master has real replicas. Redis counts the connections of an atomic slot migration as
 * replicas, too.
 */
static inline bool examined_feeds_replicas(const struct group *g, const struct node *master)
{
	return master->info.connected_slaves > 0 && g->member_count > 1;
}

/* Returns a node's location, which is its host or its zone; NULL if unknown. */
typedef const char *node_location_fn(const struct examined *e, const struct node *n);

/* The location that holds the largest number of a cluster's masters with slots. */
struct crowd {
	size_t masters, most; /* all masters, and those at `place` */
	const char *place;    /* "": no location is known */
};

void examined_crowd(const struct examined *e, node_location_fn *place, struct crowd *out);
/* True if the group has replicas, and all are at the same location as their master. */
bool examined_replicas_with_master(const struct examined *e, const struct group *g,
				   node_location_fn *place);

const struct node *examined_master(const struct examined *e, const struct group *g);
bool examined_same_host(const struct node *a, const struct node *b);

#endif
