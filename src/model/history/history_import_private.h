/* The parts of an imported session (history_import.h). "Old" refers to the previous session's
 * model. */
#ifndef HISTORY_HISTORY_IMPORT_PRIVATE_H
#define HISTORY_HISTORY_IMPORT_PRIVATE_H

#include "model/model.h"

/* Maps the previous session's deployments to current ones. Returns an array of current deployment
 * ids, indexed by old id; 0 means no match. Other functions take this array as `deployment_map`.
 * Two deployments match if they have the same name in the configuration file, or share a member
 * address. Returns NULL if none match. The caller frees the array. */
uint32_t *import_map_deployments(const struct model *m, const struct model *old);

/* The ids and addresses of the previous session's nodes, used to recognize a deployment. */
struct import_members;
struct import_members *import_members_extract(const struct model *old,
					      const uint32_t *deployment_map);
void import_members_free(struct import_members *a); /* accepts NULL */
/* True if d is not the deployment that the previous session saw: no member matches by Sentinel id,
 * cluster id or address. Call it once all members are known. Always false if either session has no
 * Sentinel or cluster ids to compare. */
bool import_members_are_unrelated(const struct import_members *a, const struct model *m,
				  const struct deployment *d);

/* A replication group as the previous session saw it. */
struct import_group {
	uint32_t deployment_id; /* id of the deployment in this session */
	uint32_t id;            /* id of the group in the previous session */
	const struct group *now;
	bool has_events;
	/* The group's deployment is confirmed to be the same in both sessions. */
	bool is_settled;
	char name[NAME_BYTES];
	struct endpoint master;
	int64_t epoch; /* config epoch in the previous session; negative if unknown */
	struct redundancy redundancy;
	int64_t sentinels_wanted; /* by its deployment */
	struct loss_record loss, earlier_loss;
	bool is_in_doubt; /* whether writes were lost is not known */
};

/* Returns the config epoch of the group or its cluster, or a negative value if unknown. */
int64_t import_epoch(const struct deployment *d, const struct group *g);

/* A node as the previous session saw it. It is looked up by address. */
struct import_node {
	uint32_t deployment_id; /* id of the deployment in this session */
	uint32_t group_id;      /* id of the group in the previous session */
	struct endpoint addr;
	/* The node's run id in the previous session; "" if unknown. */
	char run_id[ID_BYTES];
	struct node_answer answer;
};
struct import_nodes;
/* Returns the previous session's node at that address, or NULL. */
const struct import_node *import_node_at(const struct import_nodes *a, uint32_t deployment_id,
					 const struct endpoint *addr);

/* The slot owners as the previous session saw them. */
struct import_slots;
struct import_slots *import_slots_extract(const struct model *old, const uint32_t *deployment_map,
					  const struct import_nodes *nodes);
void import_slots_free(struct import_slots *a); /* accepts NULL */

/* The previous session's reports on lost writes, whether stored, gone or dismissed. */
struct import_lost_writes;
struct import_lost_writes *import_lost_writes_extract(const struct model *old,
						      const uint32_t *deployment_map,
						      int64_t shift_ms, int64_t now_ms);
/* Adds the previous session's reports on lost writes for the group `old_group` to the corresponding
 * current group. `a` may be NULL. */
void import_lost_writes_apply(const struct import_lost_writes *a, const struct model *m,
			      const struct deployment *d, const struct import_group *old_group);
void import_lost_writes_free(struct import_lost_writes *a); /* accepts NULL */

/* Returns the id of the current member with this address, or 0. */
uint32_t import_member_id(const struct model *m, const struct deployment *d, const char *addr);

/* Logs one change that happened between the sessions. g is the group concerned, or NULL. */
void import_log_change(struct model *m, const struct deployment *d, const struct group *g,
		       const char *what);
/* Logs whether the group's master changed between the sessions, and how many failovers its config
 * epoch indicates. The epoch also reveals a master that moved away and back. */
void import_log_group_changes(struct model *m, const struct deployment *d,
			      const struct import_group *old_group);
/* Logs how a cluster's masters, slots and epoch changed between the sessions. `old_group` may be
 * any shard of the previous session, because all shards share one epoch and have no stable
 * names. */
void import_log_cluster_changes(struct model *m, const struct deployment *d,
				const struct import_group *old_group,
				const struct import_slots *slots);

/* Identifies the imported events and failovers of one deployment. */
struct import_range {
	uint32_t deployment_id;
	bool is_all;       /* no other deployment was imported */
	uint64_t last_seq; /* the event log's last sequence number after the import */
	uint32_t last_failover_id;
};
void import_drop(struct model *m, const struct import_range *past);

#endif
