/* Between the doctor and the files of its rules. */
#ifndef DOCTOR_DOCTOR_PRIVATE_H
#define DOCTOR_DOCTOR_PRIVATE_H

#include "doctor/doctor.h"

struct examined {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	bool one_host; /* of all: what that means is said once */
};

struct rule_file {
	const char *subject;
	const struct doctor_rule *rules;
	size_t count;
};

extern const struct rule_file access_rules, sentinel_rules, replication_rules, node_rules,
    memory_rules, cluster_rules, host_rules, zone_rules, successor_rules, tls_rules, load_rules;

/* It answers, and says what it has to say of itself. */
static inline bool examined_data_node(const struct node *n)
{
	return !n->is_sentinel && node_answers(n);
}

/* Redis counts the connections of an atomic slot migration as replicas, too. */
static inline bool examined_feeds_replicas(const struct group *g, const struct node *master)
{
	return master->info.connected_slaves > 0 && g->member_count > 1;
}

/* Where a node is: its host or its zone; NULL: not known. */
typedef const char *place_of(const struct examined *e, const struct node *n);

/* The place that most of a cluster's masters with slots share. */
struct crowd {
	size_t masters, most; /* all, and those there */
	const char *place;    /* "": there are none */
};

void examined_crowd(const struct examined *e, place_of *place, struct crowd *out);
/* It has replicas, and each is where its master is. */
bool examined_replicas_with_master(const struct examined *e, const struct group *g,
				   place_of *place);

const struct node *examined_master(const struct examined *e, const struct group *g);
bool examined_same_host(const struct node *a, const struct node *b);

#endif
