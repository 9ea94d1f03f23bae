/* The state of model_from_logs. */
#ifndef INTAKE_APPLY_LOGS_PRIVATE_H
#define INTAKE_APPLY_LOGS_PRIVATE_H

#include "intake/apply_logs.h"
#include "model/failover/failovers_store.h"

/* The first line of each kind about a node's current outage. NULL: none. */
struct logged_outage {
	const struct log_entry *lost, *refused, *sdown, *odown, *exit;
	const struct log_entry *restart; /* that no shutdown preceded */
	uint64_t pfail_seq, fail_seq;    /* events */
};

struct logged_node {
	struct logged_outage outage;
	const struct log_entry *last, *request; /* its own lines */
	int64_t resync_ms, served_ms;           /* its last full resync, as replica and as master */
	bool sees_cluster_down, is_too_stale;
};

struct log_replay {
	struct server_logs *logs;
	struct model *m;
	const struct log_entry *e; /* being applied */
	struct node *self;         /* its writer */
	struct node *about;        /* its `addr` or `id`; may be NULL */
	struct node *master;       /* its `master`; may be NULL */
	const struct log_entry *last_fail;
	struct node *last_failed;
	struct deployment *deployments[KIND_REPLICATION + 1];
	enum deployment_kind default_kind;
	bool is_cluster_down;
	struct logged_node nodes[LOG_NODES_MAX + 1]; /* by node id */
};

/* --- log_failovers.c --- */
/* Call before and after a Sentinel's event is applied as a message. */
void log_failovers_prepare(struct log_replay *r);
void log_failovers_apply(struct log_replay *r, uint32_t last_id_before);
void log_failovers_finish(struct log_replay *r);

#endif
