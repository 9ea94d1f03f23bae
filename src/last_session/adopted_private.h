/* Inside what is taken over from the session before. */
#ifndef LAST_SESSION_ADOPTED_PRIVATE_H
#define LAST_SESSION_ADOPTED_PRIVATE_H

#include "model/model.h"

/* By the ids of the old model's deployments, ours; 0: none of ours. Those are one whose names in a configuration file are
 * the same, or where the old one has a member of ours. NULL: there is none. To be freed. */
uint32_t *adopted_deployments(const struct model *m, const struct model *old);

/* What the graphs of the old model's nodes have of the last ten minutes. NULL: nothing. */
struct adopted_graphs;
struct adopted_graphs *adopted_graphs_take(struct model *old, const uint32_t *here, int64_t now_ms);
/* To the node at the same address, up to then; n may be NULL. */
void adopted_graphs_give(struct adopted_graphs *a, struct node *n, int64_t until_ms);
void adopted_graphs_free(struct adopted_graphs *a); /* NULL is legal */

/* Who the old model's members were, to know them again. */
struct adopted_members;
struct adopted_members *adopted_members_take(const struct model *old, const uint32_t *here);
void adopted_members_free(struct adopted_members *a); /* NULL is legal */
/* Now that all are known: none of d was there then, by its lasting id or its address. False where there are no such ids. */
bool adopted_members_are_strangers(const struct adopted_members *a, const struct model *m,
				   const struct deployment *d);

/* One set of then. */
struct adopted_group {
	uint32_t deployment_id; /* of today */
	uint32_t id;            /* of then */
	const struct group *now;
	bool has_events;
	bool is_settled; /* and its deployment is the one of then */
	char name[NAME_BYTES];
	struct endpoint master;
	int64_t epoch; /* negative: not known */
};

/* Negative: not known. */
int64_t adopted_epoch(const struct deployment *d, const struct group *g);

/* All members of then, by address. */
struct adopted_node {
	uint32_t deployment_id; /* of today */
	uint32_t group_id;      /* of then */
	struct endpoint addr;
	char run_id[ID_BYTES]; /* "" not known */
};
struct adopted_nodes;
struct adopted_nodes *adopted_nodes_take(const struct model *old, const uint32_t *here);
void adopted_nodes_free(struct adopted_nodes *a); /* NULL is legal */
/* Their deployment was merged into that one. */
void adopted_nodes_move(struct adopted_nodes *a, uint32_t from, uint32_t to);
/* NULL: it was not there. */
const struct adopted_node *adopted_node_at(const struct adopted_nodes *a, uint32_t deployment_id,
					   const struct endpoint *addr);

/* Which of them had which slots. */
struct adopted_slots;
struct adopted_slots *adopted_slots_take(const struct model *old, const uint32_t *here,
					 const struct adopted_nodes *nodes);
void adopted_slots_free(struct adopted_slots *a); /* NULL is legal */

/* Holds what the last session said of old masters' writes that were kept, lost or dismissed. */
struct adopted_kept;
struct adopted_kept *adopted_kept_take(const struct model *old, const uint32_t *here,
				       int64_t shift_ms, int64_t now_ms);
/* a may be NULL. */
void adopted_kept_give(const struct adopted_kept *a, const struct model *m,
		       const struct deployment *d, const struct adopted_group *then);
void adopted_kept_free(struct adopted_kept *a); /* NULL is legal */

/* Returns the id of the member that has this address today; 0: there is none. */
uint32_t adopted_member(const struct model *m, const struct deployment *d, const char *addr);

/* What changed while nobody watched, in an event each; g: NULL or whose it is. */
void adopted_tell(struct model *m, const struct deployment *d, const struct group *g,
		  const char *what);
/* The master, and failovers: it may have gone away and come back. */
void adopted_tell_set(struct model *m, const struct deployment *d,
		      const struct adopted_group *then);
/* Its shards have one epoch, and no names that last: then is any of them. */
void adopted_tell_cluster(struct model *m, const struct deployment *d,
			  const struct adopted_group *then, const struct adopted_slots *slots);
/* Returns how many masters were replaced. */
size_t adopted_slots_tell(const struct adopted_slots *a, struct model *m,
			  const struct deployment *d);

/* Of one deployment, in the log and in the list of failovers. */
struct adopted_past {
	uint32_t deployment_id;
	bool is_all; /* nothing else was taken over */
	uint64_t last_seq;
	uint32_t last_failover_id;
};
void adopted_drop(struct model *m, const struct adopted_past *past);
void adopted_drop_failover(struct model *m, size_t age);

/* f is of then, and its group that of today: what we saw of the same failover, in records after last_id, goes into it. */
struct failover_record;
void adopted_join(struct model *m, struct failover_record *f, uint32_t last_id, int64_t until_ms);

#endif
