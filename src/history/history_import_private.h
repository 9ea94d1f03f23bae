/* The parts of an imported session (history_import.h). "Old" refers to the previous session's model. */
#ifndef HISTORY_HISTORY_IMPORT_PRIVATE_H
#define HISTORY_HISTORY_IMPORT_PRIVATE_H

#include "model/model.h"

/* Returns an array, called `here` below, that maps old deployment ids to current ones, or to 0. Two
 * deployments match if they have the same name in the configuration file, or share a member
 * address. Returns NULL if none match. The caller frees the array. */
uint32_t *adopted_deployments(const struct model *m, const struct model *old);

/* The last ten minutes of the old nodes' graphs. */
struct adopted_graphs;
struct adopted_graphs *adopted_graphs_take(struct model *old, const uint32_t *here, int64_t now_ms);
/* Moves the graphs of n's address, up to until_ms, into n. n may be NULL. */
void adopted_graphs_give(struct adopted_graphs *a, struct node *n, int64_t until_ms);
void adopted_graphs_free(struct adopted_graphs *a); /* accepts NULL */

/* The identities of the old members, used to recognize a deployment. */
struct adopted_members;
struct adopted_members *adopted_members_take(const struct model *old, const uint32_t *here);
void adopted_members_free(struct adopted_members *a); /* accepts NULL */
/* True if no member of d matches an old member by Sentinel id, cluster id or address. Call once all
 * members are known. Always false if either side has no such ids. */
bool adopted_members_are_strangers(const struct adopted_members *a, const struct model *m,
				   const struct deployment *d);

/* A replication group of the old model. */
struct adopted_group {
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
int64_t adopted_epoch(const struct deployment *d, const struct group *g);

/* A member of the old model, looked up by address. */
struct adopted_node {
	uint32_t deployment_id; /* current id */
	uint32_t group_id;      /* old id */
	struct endpoint addr;
	char run_id[ID_BYTES]; /* "" if unknown */
};
struct adopted_nodes;
struct adopted_nodes *adopted_nodes_take(const struct model *old, const uint32_t *here);
void adopted_nodes_free(struct adopted_nodes *a); /* accepts NULL */
/* Reassigns the nodes of deployment `from`, which was merged into `to`. */
void adopted_nodes_move(struct adopted_nodes *a, uint32_t from, uint32_t to);
/* Returns NULL if the old model had no node at that address. */
const struct adopted_node *adopted_node_at(const struct adopted_nodes *a, uint32_t deployment_id,
					   const struct endpoint *addr);

/* The slot owners of the old model. */
struct adopted_slots;
struct adopted_slots *adopted_slots_take(const struct model *old, const uint32_t *here,
					 const struct adopted_nodes *nodes);
void adopted_slots_free(struct adopted_slots *a); /* accepts NULL */

/* The previous session's reports on lost writes, whether stored, gone or dismissed. */
struct adopted_kept;
struct adopted_kept *adopted_kept_take(const struct model *old, const uint32_t *here,
				       int64_t shift_ms, int64_t now_ms);
/* a may be NULL. */
void adopted_kept_give(const struct adopted_kept *a, const struct model *m,
		       const struct deployment *d, const struct adopted_group *then);
void adopted_kept_free(struct adopted_kept *a); /* accepts NULL */

/* Returns the id of the current member with this address, or 0. */
uint32_t adopted_member(const struct model *m, const struct deployment *d, const char *addr);

/* Logs one change that happened between the sessions. g is the group concerned, or NULL. */
void adopted_tell(struct model *m, const struct deployment *d, const struct group *g,
		  const char *what);
/* Logs a change of the group's master, and failovers by the epoch, which also reveals a master that
 * moved away and back. */
void adopted_tell_set(struct model *m, const struct deployment *d,
		      const struct adopted_group *then);
/* Does the same for a cluster. Its shards share one epoch and have no stable names, so `then` may
 * be any of them. */
void adopted_tell_cluster(struct model *m, const struct deployment *d,
			  const struct adopted_group *then, const struct adopted_slots *slots);
/* Logs the changes of slot owners. Returns the number of masters that were replaced. */
size_t adopted_slots_tell(const struct adopted_slots *a, struct model *m,
			  const struct deployment *d);

/* Identifies the imported events and failovers of one deployment. */
struct adopted_past {
	uint32_t deployment_id;
	bool is_all; /* no other deployment was imported */
	uint64_t last_seq;
	uint32_t last_failover_id;
};
void adopted_drop(struct model *m, const struct adopted_past *past);
void adopted_drop_failover(struct model *m, size_t age);

/* Merges this session's records of the same failover, those with ids above last_id, into the
 * imported record f. f->group_id must already be the current id. */
struct failover_record;
void adopted_join(struct model *m, struct failover_record *f, uint32_t last_id, int64_t until_ms);

#endif
