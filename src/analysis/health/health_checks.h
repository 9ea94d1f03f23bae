/* Declares the individual health checks. Each adds the problems that it finds to a list. */
#ifndef HEALTH_HEALTH_CHECKS_H
#define HEALTH_HEALTH_CHECKS_H

#include "analysis/health/down_since.h"
#include "analysis/health/health.h"

/* --- one node --- */
/* Adds the problem that describes why n does not respond to redoubt. */
void find_link_problems(const struct model *m, const struct node *n, bool is_master, int64_t now_ms,
			struct problems *list);
/* Checks the node's replication and the role that it reports. */
void find_replica_problems(const struct model *m, const struct node *n, int64_t now_ms,
			   struct problems *list);
/* Checks whether a replica is heading for a full resync, even while it does not respond. */
void find_resync_risk(const struct model *m, const struct node *n, int64_t now_ms,
		      struct problems *list);
void find_wrong_role(const struct model *m, const struct group *g, const struct node *n,
		     int64_t now_ms, struct problems *list);
/* Checks the memory, the disk and the clients of a node that is still serving. */
void find_storage_problems(const struct model *m, const struct group *g, const struct node *n,
			   struct problems *list);
/*
 * True for a replica that responds to redoubt, but that the Sentinels flag as down because it
 * cannot write to its disk. n may be NULL.
 */
bool node_is_down_by_disk_error(const struct node *n);
/* Checks the Sentinels' report on a replica that redoubt cannot query. */
void find_reported_link(const struct model *m, const struct node *n, struct problems *list);
/* Checks for repeated restarts, lost replica links and failed saves. */
void find_node_repeats(const struct model *m, const struct node *n, int64_t now_ms,
		       struct problems *list);
/*
 * Checks for a client that still sends PUBLISH to n after n was demoted to a replica. The new
 * master's subscribers do not get those messages.
 */
void find_messages_at_replica(const struct model *m, const struct group *g, const struct node *n,
			      int64_t now_ms, struct problems *list);
/* Returns the master to which n's clients should be sent; 0 if that is n itself, or is down. */
uint32_t master_for_clients(const struct model *m, const struct group *g, const struct node *n);
/* Checks for a client that writes to a writable replica. */
void find_writes_at_replica(const struct model *m, const struct group *g, const struct node *n,
			    int64_t now_ms, struct problems *list);
/* Checks for errors that only some of the node's clients get. */
void find_client_errors(const struct model *m, const struct group *g, const struct node *n,
			struct problems *list);
/*
 * Checks whether a responding node refuses its clients, including failures caused by its TLS
 * certificate.
 */
void find_refusals(const struct model *m, const struct group *g, const struct node *n,
		   int64_t now_ms, struct problems *list);
/* The send buffers of the cluster bus count towards maxmemory, and have no limit by default. */
bool has_large_bus_buffers(const struct info_facts *f);
/* Reports a missing module once replication suffers. Until then it is a finding of the doctor. */
void find_missing_module(const struct model *m, const struct node *n, struct problems *list);
/* Returns a lower bound of the replica's reconnections if they came about every gap_s or more often, until
 * recently; else 0. Needs Redis 8.2. */
int64_t replica_reconnections(const struct model *m, const struct node *n, int64_t gap_s);
void find_reconnections(const struct model *m, const struct node *n, struct problems *list);
/* True for a working member of a managed service at an address that is not meant for customers. */
bool node_is_internal(const struct model *m, const struct node *n);
/*
 * True if killing the script on master n can no longer prevent a failover. The Sentinels have begun
 * the failover, or will begin it before their next PING reaches n.
 */
bool script_kill_is_too_late(const struct model *m, const struct node *n, int64_t now_ms);

/* --- a master and its replicas --- */
/* Runs all checks of the group and of its members. */
void find_group_problems(const struct model *m, const struct group *g, int64_t now_ms,
			 struct problems *list);
/*
 * Checks for a split brain in standalone replication: a replica was promoted while the old master
 * stayed a master, and clients write to both.
 */
void find_split_group(const struct model *m, const struct group *g, int64_t now_ms,
		      struct problems *list);
/* Checks whether the group's keys are lost, or about to be. */
void find_data_loss(const struct model *m, const struct group *g, const struct node *master,
		    int64_t now_ms, struct problems *list);
/* Checks for repeated failovers. */
void find_failover_repeats(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list);
/* Checks whether the replica that would be promoted would refuse writes or lose keys. */
void find_unfit_candidate(const struct model *m, const struct group *g, int64_t now_ms,
			  struct problems *list);
/* Checks for an old master that no Sentinel lists as a replica yet. */
void find_shared_history(const struct model *m, const struct node *n, struct problems *list);
void find_unlisted_old_master(const struct model *m, const struct group *g, struct problems *list);
/*
 * True if clients are affected when Sentinels flag the master as down. They are affected if redoubt
 * cannot reach the master either, or if the Sentinels are about to replace it.
 */
bool health_down_report_is_critical(const struct model *m, const struct group *g);
/*
 * Checks whether the master is also monitored under a second master name, by the group's own
 * Sentinels or by other Sentinels.
 */
void find_duplicate_monitoring(const struct model *m, const struct group *g, int64_t now_ms,
			       struct problems *list);
/* Checks the Sentinels' reports on the master, and the faults that keep them from working. */
void find_sentinel_problems(const struct model *m, const struct group *g, int64_t now_ms,
			    struct problems *list);
/*
 * Checks whether the replica `next` refuses, or may refuse, the commands with which the Sentinels
 * would promote it. next may be NULL.
 */
void find_promotion_obstacle(const struct model *m, const struct group *g, const struct node *next,
			     int64_t now_ms, struct problems *list);

/* --- a cluster --- */
#define DISSENTS_CHECKED_MAX 16
void find_bus_fault(const struct model *m, const struct deployment *d, struct problems *list);
/* Checks for cluster-wide problems that belong to no single node. */
void find_cluster_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
			   struct problems *list);
/* Checks the members' addresses. The health, the readiness and the preflight all call this. */
void find_address_problems(const struct model *m, const struct group *g, struct problems *list);
/* Checks whether the shard's replicas are barred from failover, or a migration has stalled. */
void find_shard_problems(const struct model *m, const struct group *g, struct problems *list);
/* Checks for a node that refuses its clients while the cluster as a whole is up. */
void find_cluster_refusal(const struct model *m, const struct node *n, bool is_master,
			  struct problems *list);

/* --- a deployment --- */
/*
 * Adds a problem and returns true if redoubt has lost contact with the whole deployment. No other
 * check applies then, because the state of the servers is unknown.
 */
bool find_lost_contact(const struct model *m, uint32_t deployment_id, struct problems *list);
/* Adds the problems of the deployment, its groups and its nodes; some may occur twice. */
void find_all_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct problems *list);
/* Computes the health of a node that belongs to no group. */
void health_ungrouped_node(const struct model *m, const struct node *n, int64_t now_ms,
			   struct verdict *out);
/* Computes the health of a cluster as a whole, without its nodes' problems. */
void health_cluster(const struct model *m, const struct deployment *d, int64_t now_ms,
		    struct verdict *out);
/* Adds the problems of the deployment as a whole, without those of its groups and nodes. */
void find_deployment_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
			      struct problems *list);
/*
 * True if at least one server of the deployment has ever returned INFO. If none has, the fault may
 * lie in the network between redoubt and the deployment.
 */
bool health_any_member_reported(const struct model *m, const struct deployment *d);

#endif
