/* The parts of an imported session (history_import.h). "Old" refers to the previous session's model. */
#ifndef HISTORY_HISTORY_IMPORT_PRIVATE_H
#define HISTORY_HISTORY_IMPORT_PRIVATE_H

#include "model/model.h"

/* Returns an array, called `here` below, that maps old deployment ids to current ones, or to 0. Two
 * deployments match if they have the same name in the configuration file, or share a member
 * address. Returns NULL if none match. The caller frees the array. */
uint32_t *import_map_deployments(const struct model *m, const struct model *old);

/* The last ten minutes of the old nodes' graphs. */
struct import_graphs;
struct import_graphs *import_graphs_extract(struct model *old, const uint32_t *here,
					    int64_t now_ms);
/* Moves the graphs of n's address, up to until_ms, into n. n may be NULL. */
void import_graphs_apply(struct import_graphs *a, struct node *n, int64_t until_ms);
void import_graphs_free(struct import_graphs *a); /* accepts NULL */

/* The identities of the old members, used to recognize a deployment. */
struct import_members;
struct import_members *import_members_extract(const struct model *old, const uint32_t *here);
void import_members_free(struct import_members *a); /* accepts NULL */
/* True if no member of d matches an old member by Sentinel id, cluster id or address. Call once all
 * members are known. Always false if either side has no such ids. */
bool import_members_are_unrelated(const struct import_members *a, const struct model *m,
				  const struct deployment *d);

/* A replication group of the old model. */
struct import_group {
	uint32_t deployment_id; /* current id */
	uint32_t id;            /* old id */
	const struct group *now;
	bool has_events;
	bool is_settled; /* its deployment is confirmed to be the same */
	char name[NAME_BYTES];
	struct endpoint master;
	int64_t epoch; /* negative if unknown */
};

/* Returns the config epoch of the group or its cluster, or a negative value if unknown. */
int64_t import_epoch(const struct deployment *d, const struct group *g);

/* A member of the old model, looked up by address. */
struct import_node {
	uint32_t deployment_id; /* current id */
	uint32_t group_id;      /* old id */
	struct endpoint addr;
	char run_id[ID_BYTES]; /* "" if unknown */
};
struct import_nodes;
struct import_nodes *import_nodes_extract(const struct model *old, const uint32_t *here);
void import_nodes_free(struct import_nodes *a); /* accepts NULL */
/* Reassigns the nodes of deployment `from`, which was merged into `to`. */
void import_nodes_move(struct import_nodes *a, uint32_t from, uint32_t to);
/* Returns NULL if the old model had no node at that address. */
const struct import_node *import_node_at(const struct import_nodes *a, uint32_t deployment_id,
					 const struct endpoint *addr);

/* The slot owners of the old model. */
struct import_slots;
struct import_slots *import_slots_extract(const struct model *old, const uint32_t *here,
					  const struct import_nodes *nodes);
void import_slots_free(struct import_slots *a); /* accepts NULL */

/* The previous session's reports on lost writes, whether stored, gone or dismissed. */
struct import_lost_writes;
struct import_lost_writes *import_lost_writes_extract(const struct model *old, const uint32_t *here,
						      int64_t shift_ms, int64_t now_ms);
/* a may be NULL. */
void import_lost_writes_apply(const struct import_lost_writes *a, const struct model *m,
			      const struct deployment *d, const struct import_group *then);
void import_lost_writes_free(struct import_lost_writes *a); /* accepts NULL */

/* Returns the id of the current member with this address, or 0. */
uint32_t import_member_id(const struct model *m, const struct deployment *d, const char *addr);

/* Logs one change that happened between the sessions. g is the group concerned, or NULL. */
void import_log_change(struct model *m, const struct deployment *d, const struct group *g,
		       const char *what);
/* Logs a change of the group's master, and failovers by the epoch, which also reveals a master that
 * moved away and back. */
void import_log_group_changes(struct model *m, const struct deployment *d,
			      const struct import_group *then);
/* Does the same for a cluster. Its shards share one epoch and have no stable names, so `then` may
 * be any of them. */
void import_log_cluster_changes(struct model *m, const struct deployment *d,
				const struct import_group *then, const struct import_slots *slots);
/* Logs the changes of slot owners. Returns the number of masters that were replaced. */
size_t import_slots_log_changes(const struct import_slots *a, struct model *m,
				const struct deployment *d);

/* Identifies the imported events and failovers of one deployment. */
struct import_range {
	uint32_t deployment_id;
	bool is_all; /* no other deployment was imported */
	uint64_t last_seq;
	uint32_t last_failover_id;
};
void import_drop(struct model *m, const struct import_range *past);
void import_drop_failover(struct model *m, size_t age);

/* Merges this session's records of the same failover, those with ids above last_id, into the
 * imported record f. f->group_id must already be the current id. */
struct failover_record;
void import_merge_failover(struct model *m, struct failover_record *f, uint32_t last_id,
			   int64_t until_ms);

#endif
