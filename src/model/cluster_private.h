/* Between the files that keep what the nodes of a cluster say: who has which slot, who fails, and who
 * knows whom. */
#ifndef MODEL_CLUSTER_PRIVATE_H
#define MODEL_CLUSTER_PRIVATE_H

#include "model/model_private.h"

/* --- slots (slot_map.c) --- */
/* NULL: none that is known by that id. */
struct node *member_by_id(const struct model *m, const char *id);
bool slots_are_same(const struct cluster_member *cm, const struct cluster_node_line *line);
/* What one line says that a node owns: kept as its claim if it is the best word on it. */
void slots_claim(struct model *m, struct node *n, const struct cluster_node_line *line);
/* It gives each slot the owner that is known. */
bool slot_map_confirms(const struct model *m, const struct cluster *c,
		       const struct cluster_nodes_facts *f);
/* One whole answer, after each line of it was taken: true when a slot has another owner now. */
bool slot_map_take(struct model *m, struct deployment *d, const struct node *by,
		   const struct cluster_nodes_facts *f, int64_t asked_ms);

/* --- what they say of each other (cluster_claims.c) --- */
/* The flags that `by` gives a node. */
void claims_take(struct model *m, struct cluster_member *cm, uint32_t by, uint32_t flags);
/* Whom the whole answer of `by` does not list, after each line of it was taken. */
void claims_take_missing(struct model *m, struct deployment *d, const struct node *by,
			 const struct cluster_nodes_facts *f);
void claims_expire(struct model *m, struct cluster_member *cm, const struct node *observer,
		   size_t nodes);
/* Whether the node is down by the word of the cluster, with its events. */
void claims_judge(struct model *m, const struct deployment *d, struct node *n);

/* --- who says the same (event_seconds.c) --- */
/* What was told in the last seconds, and is in that answer as well. f: NULL for CLUSTER INFO. */
void cluster_second_events(struct model *m, const struct deployment *d, const struct node *by,
			   const struct cluster_nodes_facts *f);

/* --- answers that are alike (cluster_again.c) --- */
/* After a whole answer was taken. */
void cluster_note_said(const struct model *m, struct deployment *d, const struct node *by,
		       const struct observation *obs);
/* Another one said the same; its own line is taken. */
void cluster_said_again(struct model *m, struct deployment *d, const struct node *by);

#endif
