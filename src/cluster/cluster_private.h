/*
 * Internal interface of the files that process CLUSTER NODES: slot ownership, failure reports, and
 * which node knows which.
 */
#ifndef CLUSTER_CLUSTER_PRIVATE_H
#define CLUSTER_CLUSTER_PRIVATE_H

#include "model/store.h"

/* --- slots (slot_map.c) --- */
/* Returns the member with this cluster node id, or NULL. */
struct node *member_by_id(const struct model *m, const char *id);
bool slots_are_same(const struct cluster_member *cm, const struct cluster_node_line *line);
/*
 * Stores the slots of one CLUSTER NODES line as n's claim, unless a more authoritative report
 * exists (a higher config epoch, or n's own).
 */
void slots_claim(struct model *m, struct node *n, const struct cluster_node_line *line);
/* True if the reply agrees with the slot map on the owner of every slot. */
bool slot_map_confirms(const struct model *m, const struct cluster *c,
		       const struct cluster_nodes_facts *f);
/*
 * Updates the slot map from a reply whose lines have all been applied. Returns true if a slot
 * changed owner.
 */
bool slot_map_update(struct model *m, struct deployment *d, const struct node *by,
		     const struct cluster_nodes_facts *f, int64_t asked_ms);

/* --- reports of nodes about each other (failure_reports.c) --- */
/* Records the failure flags that node `by` reports for cm. */
void failure_reports_record(struct model *m, struct cluster_member *cm, uint32_t by,
			    uint32_t flags);
/*
 * Records the members that are missing from the reply of `by`. Call after all lines have been
 * applied.
 */
void failure_reports_record_missing(struct model *m, struct deployment *d, const struct node *by,
				    const struct cluster_nodes_facts *f);
void failure_reports_expire(struct model *m, struct cluster_member *cm, const struct node *observer,
			    size_t nodes);
/* Decides from the failure reports whether the cluster considers n down, and logs changes. */
void failure_reports_evaluate(struct model *m, const struct deployment *d, struct node *n);

/* --- additional sources of an event (event_sources.c) --- */
/*
 * Adds `by` as a source to each recent event that its reply confirms. f is NULL for CLUSTER INFO.
 */
void cluster_add_event_sources(struct model *m, const struct deployment *d, const struct node *by,
			       const struct cluster_nodes_facts *f);

/* --- identical replies (nodes_digest.c) --- */
/* Remembers the digest of a reply that was parsed in full. */
void nodes_digest_record(const struct model *m, struct deployment *d, const struct node *by,
			 const struct observation *obs);
/* Records that `by` sent an identical reply, of which only its own line is applied. */
void nodes_digest_confirm(struct model *m, struct deployment *d, const struct node *by);

#endif
