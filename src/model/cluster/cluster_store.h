/*
 * Internal interface of the files that process CLUSTER NODES: slot ownership, failure reports, and
 * which node knows which.
 */
#ifndef CLUSTER_CLUSTER_STORE_H
#define CLUSTER_CLUSTER_STORE_H

#include "model/store.h"

/* --- slots (slot_map.c) --- */
/* Returns the member with this cluster node id, or NULL. */
struct node *member_by_id(const struct model *m, const char *id);
bool slots_are_same(const struct cluster_member *cm, const struct cluster_node_line *line);
/*
 * Stores the slots that one line of the CLUSTER NODES reply f assigns to n. Ignores the line if the
 * stored report has a higher config epoch or came from n itself, or if the sender knows no owner.
 */
void slots_claim(struct model *m, struct node *n, const struct cluster_nodes_facts *f,
		 const struct cluster_node_line *line);
/* True if the CLUSTER NODES reply f agrees with the stored slot map on the owner of every slot. */
bool slot_map_confirms(const struct model *m, const struct cluster *c,
		       const struct cluster_nodes_facts *f);
/*
 * Updates the slot map from the CLUSTER NODES reply f of node `by`. Call after all lines of f have
 * been applied. Returns true if a slot changed owner.
 */
bool slot_map_update(struct model *m, struct deployment *d, const struct node *by,
		     const struct cluster_nodes_facts *f, int64_t asked_ms);

/* --- reports of nodes about each other (failure_reports.c) --- */
/* Records the failure flags that node `by` reports for cm. */
void failure_reports_record(struct model *m, const struct node *n, uint32_t by, uint32_t flags);
/*
 * Records which cluster nodes are missing from the CLUSTER NODES reply f of node `by`. Call after
 * all lines of f have been applied.
 */
void failure_reports_record_missing(struct model *m, struct deployment *d, const struct node *by,
				    const struct cluster_nodes_facts *f);
void failure_reports_expire(struct model *m, struct cluster_member *cm, const struct node *observer,
			    size_t nodes);
/* Decides from the failure reports whether the cluster considers n down, and logs changes. */
void failure_reports_evaluate(struct model *m, const struct deployment *d, struct node *n);

/* --- additional sources of an event (event_sources.c) --- */
/*
 * Adds node `by` as a further source to each recent event that its reply confirms. f is its CLUSTER
 * NODES reply, or NULL if the reply was to CLUSTER INFO.
 */
void cluster_add_event_sources(struct model *m, const struct deployment *d, const struct node *by,
			       const struct cluster_nodes_facts *f);

/* --- identical replies (nodes_digest.c) --- */
/* Remembers the digest of a fully parsed CLUSTER NODES reply, to recognize identical replies. */
void nodes_digest_record(const struct model *m, struct deployment *d, const struct node *by,
			 const struct observation *obs);
/*
 * Records that node `by` sent a CLUSTER NODES reply with the remembered digest. Of such a reply,
 * only the sender's own line is applied.
 */
void nodes_digest_confirm(struct model *m, struct deployment *d, const struct node *by);

#endif
