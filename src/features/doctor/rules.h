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

const struct node *doctor_master_of(const struct doctor_ctx *e, const struct group *g);

#endif
