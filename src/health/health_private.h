/* Between the files that look for what is wrong. Each find_* function looks at one thing, and adds what it found. */
#ifndef HEALTH_HEALTH_PRIVATE_H
#define HEALTH_HEALTH_PRIVATE_H

#include "health/health.h"
#include "verdict/down_since.h"

/* --- one node --- */
/* Of one that does not answer us. */
void find_link_problems(const struct model *m, const struct node *n, bool is_master, int64_t now_ms,
			struct problems *list);
/* Its replication, and the role that it says of itself. */
void find_replica_problems(const struct model *m, const struct node *n, int64_t now_ms,
			   struct problems *list);
/* A full resync that lies ahead, also while it does not answer. */
void find_outlook(const struct model *m, const struct node *n, int64_t now_ms,
		  struct problems *list);
void find_wrong_role(const struct model *m, const struct group *g, const struct node *n,
		     int64_t now_ms, struct problems *list);
/* Its memory and its disk, while it serves its clients. */
void find_storage_problems(const struct model *m, const struct group *g, const struct node *n,
			   struct problems *list);
/* True if the Sentinels call a replica down that answers us, and cannot write to its disk. n may be NULL. */
bool node_is_barred_by_disk(const struct node *n);
/* Restarts, lost replicas and failed saves that happen again and again. */
void find_node_repeats(const struct node *n, int64_t now_ms, struct problems *list);
/* A client publishes at the old master. */
void find_messages_at_replica(const struct model *m, const struct group *g, const struct node *n,
			      int64_t now_ms, struct problems *list);
/* A client writes to a replica that allows it. */
void find_writes_at_replica(const struct model *m, const struct group *g, const struct node *n,
			    int64_t now_ms, struct problems *list);
/* Some of its clients get errors. */
void find_client_errors(const struct model *m, const struct group *g, const struct node *n,
			struct problems *list);
/* Finds what a node that answers refuses its clients; also because of its TLS certificate. */
void find_refusals(const struct model *m, const struct group *g, const struct node *n,
		   int64_t now_ms, struct problems *list);

/* --- a master and its replicas --- */
/* All of them, with those of its members. */
void find_group_problems(const struct model *m, const struct group *g, int64_t now_ms,
			 struct problems *list);
/* Its master was promoted beside the old one, and clients write to both. */
void find_split_set(const struct model *m, const struct group *g, int64_t now_ms,
		    struct problems *list);
/* Its keys are gone, or about to be. */
void find_data_loss(const struct model *m, const struct group *g, const struct node *master,
		    int64_t now_ms, struct problems *list);
/* Its master is replaced again and again. */
void find_failover_repeats(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list);
/* The replica that would take over would refuse writes, or lose keys. */
void find_worse_master(const struct model *m, const struct group *g, int64_t now_ms,
		       struct problems *list);
/* An old master that no Sentinel lists as a replica yet. */
void find_left_behind(const struct model *m, const struct group *g, struct problems *list);
/* What others say of a master is bad for clients: it does not answer us either, or will be replaced. */
bool health_claim_is_grave(const struct model *m, const struct group *g);
/* Its master is watched under another name as well, by these Sentinels or by others. */
void find_rivals(const struct model *m, const struct group *g, int64_t now_ms,
		 struct problems *list);
/* What the Sentinels say of the master, and what keeps them from their work. */
void find_sentinel_problems(const struct model *m, const struct group *g, int64_t now_ms,
			    struct problems *list);
/* The Sentinels' commands fail at the replica that is next, or may. next may be NULL. */
void find_promotion_obstacle(const struct model *m, const struct group *g, const struct node *next,
			     int64_t now_ms, struct problems *list);

/* --- a cluster --- */
#define DOUBTS_LOOKED_AT 16
/* What no node's own problems have. */
void find_cluster_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
			   struct problems *list);
/* Its replicas may not take over, or clients are sent to a port that is not its master's. */
void find_shard_problems(const struct model *m, const struct group *g, struct problems *list);
/* A node that refuses its clients while the cluster as a whole serves. */
void find_cluster_refusal(const struct model *m, const struct node *n, bool is_master,
			  struct problems *list);

/* --- a deployment --- */
/* Returns true if redoubt has lost contact with it. Then that is its only problem: nothing else is known. */
bool find_lost_contact(const struct model *m, uint32_t deployment_id, struct problems *list);
/* Of a node that belongs to no master. */
void health_loose_node(const struct model *m, const struct node *n, int64_t now_ms,
		       struct verdict *out);
/* Of a cluster as a whole, without its nodes. */
void health_cluster(const struct model *m, const struct deployment *d, int64_t now_ms,
		    struct verdict *out);
/* A member has told something of itself; else what is wrong may be wrong with the way to it. */
bool health_has_told(const struct model *m, const struct deployment *d);

#endif
