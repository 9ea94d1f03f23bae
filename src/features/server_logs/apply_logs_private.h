/* The state of model_from_logs. */
#ifndef SERVER_LOGS_APPLY_LOGS_PRIVATE_H
#define SERVER_LOGS_APPLY_LOGS_PRIVATE_H

#include "features/server_logs/apply_logs.h"
#include "model/failover/failovers_store.h"

#define TOGETHER_MS 3000 /* observers notice the same failure within this time */

/* The first line of each kind about a node's current outage. NULL: none. */
struct logged_outage {
	const struct log_entry *lost, *refused, *sdown, *odown, *exit;
	const struct log_entry *restart; /* that no shutdown preceded */
	const struct log_entry *retry;   /* a replica's other failure to connect */
	int64_t seen_ms;                 /* the last of all these lines */
	bool follows_failed_save;        /* which explains the Sentinels' reports */
	bool is_reported;
};

/* A node's lines about its data, since its start or its last resync. NULL: none. */
struct logged_data {
	const struct log_entry *loaded, *age, *ready, *keys, *synced;
	const struct log_entry *request, *full, *keys_before; /* of the running resync */
	const struct log_entry *lost, *rejected; /* its link, and a later attempt to restore it */
	size_t restart_fact;
	bool is_diverted; /* by a client's REPLICAOF, while it was in use */
	bool is_empty, has_overwritten, was_master, is_reported;
};

/* A member named *_fact is an index into the facts, plus 1. */
struct logged_node {
	uint32_t id, deployment_id;
	const char *name;
	struct logged_outage outage;
	struct logged_data data;
	const struct log_entry *last, *request, *start, *vote, *failed_save,
	    *cluster_down;                   /* its own lines */
	const struct log_entry *stopped;     /* its first exit, until it is ready again */
	const struct log_entry *replacement; /* the promotion that replaced it as master */
	const struct log_entry *demotion, *synced, *shutdown; /* its last ones, of any run */
	const struct log_entry *reboot;                       /* as a Sentinel logged it */
	const struct log_entry *back;                         /* the last line about its return */
	int64_t last_ms, previous_ms; /* of its last line, and of the last before its start */
	int64_t pfail_ms, warned_ms[WARN_COUNT];
	int64_t resync_ms, served_ms; /* its last full resync, as replica and as master */
	uint64_t pfail_seq, fail_seq; /* events */
	size_t cause_fact, down_fact, exit_fact, kept_fact, state_fact;
	uint32_t origin_id;    /* the first master in its chain of promotions; 0: none */
	size_t cluster_outage; /* the last one that has counted this node */
	uint32_t named_id;     /* the master in this Sentinel's last event */
	bool ends_as_master;   /* by its state, even if it was replaced */
	enum fact_kind state;
	bool has_moved;  /* its server has another address now */
	bool is_unnamed; /* without an address */
	bool is_listed;  /* a master or a Sentinel has logged its sync */
	bool is_master, is_loading, is_too_stale;
	bool is_new;        /* its log has its first start; that of a container cannot show this */
	bool has_restarted; /* since its last resync */
};

struct log_replay {
	struct server_logs *logs;
	struct model *m;
	const struct log_entry *e; /* being applied */
	struct node *self;         /* its writer */
	struct node *about;        /* its `addr` or `id`; may be NULL */
	struct node *master;       /* its `master`; may be NULL */
	struct deployment *deployments[KIND_REPLICATION + 1];
	enum deployment_kind default_kind;
	int64_t cluster_down_ms; /* of the last such event; 0: it is over */
	struct {
		int64_t to_ms;
		bool is_open;
	} cluster_views[LOG_ENTRIES_MAX]; /* by first entry */
	uint32_t promoted_id;
	uint32_t writer_nodes[LOG_ENTRIES_MAX];      /* by entry */
	uint32_t server_nodes[LOG_WRITERS_MAX];      /* by writer: the node of its last line */
	struct logged_node nodes[LOG_NODES_MAX + 1]; /* by node id */
};

/* Adds a fact about n with the time, the repetitions and the place of e. */
struct incident_fact *log_fact(struct log_replay *r, enum fact_kind kind,
			       const struct logged_node *n, const struct log_entry *e,
			       const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Takes back a fact that a later line has made more precise, and sets the index to 0. */
void log_fact_withdraw(struct log_replay *r, size_t *index);
/* The same, and gives its time to `fact`: a restart can explain a failure of hours before. */
void log_fact_replace(struct log_replay *r, struct incident_fact *fact, size_t *index);

/* --- log_outages.c --- */
void log_outages_apply(struct log_replay *r);
/* Notes a promotion. Either id may be 0. */
void log_outages_replace(struct log_replay *r, uint32_t old_id, uint32_t new_id);
/* Hands the past of a server to the node of its new address. */
void log_outages_move(struct log_replay *r, struct logged_node *old, struct logged_node *n);
void log_outages_finish(struct log_replay *r);

/* --- log_data.c --- */
void log_data_apply(struct log_replay *r);
void log_data_demotion(struct log_replay *r, struct logged_node *n);

/* --- log_failovers.c --- */
/* A leader that cannot resolve the new master's name logs +switch-master again with each attempt. */
bool log_failovers_is_repeated_switch(const struct log_replay *r);
/* Call before and after a Sentinel's event is applied as a message. */
void log_failovers_prepare(struct log_replay *r);
void log_failovers_apply(struct log_replay *r, uint32_t last_id_before);
void log_failovers_finish(struct log_replay *r);

#endif
