/*
 * The final answers about a group: who is master, whether clients can write, whether an automatic
 * failover comes, and whether data is missing. Outputs only put these into words.
 *
 * Each answer has its own function, so a reader pays only for what it asks. The checks may read the
 * master and the data. The writes and the failover include the checks' results.
 */
#ifndef STATE_GROUP_STATE_H
#define STATE_GROUP_STATE_H

#include "analysis/failover/readiness.h"
#include "analysis/health/availability.h"
#include "analysis/health/health.h"
#include "analysis/state/expectation.h"
#include "model/failover/failovers.h"

/* --- who is master, and is there a second one? (master_state.c) --- */

enum master_condition {
	MASTER_RUNS,   /* nothing shows that it has failed; it may still refuse writes */
	MASTER_SILENT, /* redoubt has lost it, but no server confirms an outage */
	MASTER_HUNG,   /* standalone: silent, with its replicas still linked; do not replace it */
	MASTER_DOWN,   /* also if the group has no master */
};

/* In ascending order of harm. */
enum second_master_kind {
	SECOND_NONE,
	SECOND_REFUSES, /* it is paused, or fenced by min-replicas-to-write */
	SECOND_IDLE,    /* it accepts writes, but none was seen */
	SECOND_KEPT,    /* clients write to it, and redoubt keeps those writes */
	SECOND_WRITTEN, /* clients write to it, and its demotion will lose those writes */
};

struct second_master {
	enum second_master_kind kind;
	const struct node *node; /* NULL for SECOND_NONE */
	bool awaits_demotion;    /* it does no harm, and the servers are about to demote it */
	struct expectation
	    demotion;     /* by the Sentinels or the cluster, unless there is an obstacle */
	int64_t since_ms; /* 0: unknown */
	int64_t bytes;    /* of its stream that the master lacks, or FACT_UNKNOWN */
};

struct master_state {
	const struct node *node;                 /* NULL: none is known */
	struct second_master second;             /* the most harmful one */
	const struct failover_record *promotion; /* that made `node` master, at any age; or NULL */
};

struct master_state group_master_state(const struct model *m, const struct group *g);
/* Single parts of that answer. */
enum master_condition group_master_condition(const struct model *m, const struct group *g,
					     int64_t now_ms);
struct second_master group_second_master(const struct model *m, const struct group *g);
/* Returns a master that shares n's history, unless one is the other's second master, or Sentinels monitor both. */
const struct node *master_with_shared_history(const struct model *m, const struct node *n);
/* Decides whether n is a second master of g. Both may be NULL. */
struct second_master second_master_of(const struct model *m, const struct group *g,
				      const struct node *n);
/*
 * Returns why the Sentinels do not demote n, as a static clause; NULL if they can be expected to.
 * n has been a second master since since_ms; 0: unknown, or not yet.
 */
const char *sentinel_demotion_obstacle(const struct model *m, const struct group *g,
				       const struct node *n, int64_t since_ms, int64_t now_ms);

/* --- can clients write, why not, and since when? (writes_state.c) --- */

enum write_impact {
	IMPACT_UNOBSERVED, /* redoubt has no contact, or awaits a first reply */
	IMPACT_UNKNOWN,    /* a master is hidden, or a fault's effect is not known */
	IMPACT_NONE,       /* clients can write */
	IMPACT_ACCEPTED,   /* the servers accept writes, but clients may not be using them yet */
	IMPACT_SLOW,       /* clients wait for a slow master */
	IMPACT_ERRORS,     /* writes are accepted, but some requests may fail */
	IMPACT_AT_RISK,    /* accepted writes may be lost */
	IMPACT_MAY_WAIT,
	IMPACT_MAY_FAIL,
	IMPACT_WAIT,           /* writes are paused */
	IMPACT_NO_CONNECTIONS, /* only existing connections are served */
	IMPACT_FAIL,
};

/* Which masters IMPACT_WAIT and IMPACT_FAIL apply to. */
enum impact_extent { EXTENT_ALL, EXTENT_SOME, EXTENT_SOME_OR_ALL };

/* The situation that decides the impact. */
enum impact_basis {
	BASIS_REPLIES,     /* the masters' replies, and the leading problem */
	BASIS_UNWITNESSED, /* the only cluster nodes that redoubt can query are busy */
	BASIS_PREPARATION, /* redoubt's own switchover has not paused writes yet */
	BASIS_CHANGE,      /* a master is being replaced */
	BASIS_GOSSIP,      /* a cluster has elected a master, and some nodes do not know that yet */
	BASIS_CLUSTER_DOWN,
	BASIS_MASTER_DOWN,
};

struct writes_state {
	enum write_impact impact;
	enum impact_extent extent;
	enum impact_basis basis;
	/* Whether the masters accept writes, why not, and since when. */
	struct availability service;
	bool is_older;        /* the outage may have begun before service.since_ms */
	bool is_partial_view; /* `service` covers only redoubt's side of a possible partition */
	const struct failover_record *change; /* for BASIS_PREPARATION, _CHANGE and _GOSSIP */
};

struct writes_state group_writes_state(const struct model *m, const struct group *g,
				       int64_t now_ms);

/* True for a data loss or a split brain. */
bool problem_threatens_data(const struct problem *p);
/* True if p harms clients or data, and so matters more than a running or recent failover. */
bool problem_outweighs_failover(const struct problem *p);

/* --- will an automatic failover come, when, or why not? (failover_state.c) --- */

/* While the master runs, this is what would happen if it failed now. */
enum failover_outlook {
	FAILOVER_UNKNOWN,
	FAILOVER_UNCERTAIN, /* it may fail; readiness.text has the reason */
	FAILOVER_READY,
	FAILOVER_RUNNING,
	FAILOVER_DELAYED,    /* the last one failed, and the Sentinels wait before they retry */
	FAILOVER_IMPOSSIBLE, /* also if one runs, but is stuck or has used the last replica */
	FAILOVER_MANUAL,     /* standalone replication has none by itself */
	FAILOVER_MANAGED,    /* ... but its failover manager may perform one */
	FAILOVER_EXTERNAL,   /* another system, such as a managed service, decides */
};

/* Do not copy this struct: `blocker` points into it. */
struct failover_state {
	enum failover_outlook outlook;
	/* The reason for FAILOVER_IMPOSSIBLE and FAILOVER_DELAYED; else NULL. */
	const struct readiness_reason *blocker;
	/* FAILOVER_IMPOSSIBLE deserves a warning: it is not by design, and not over in seconds. */
	bool is_missing;
	/* FAILOVER_IMPOSSIBLE for scripts only: the servers do promote a replica, and lose data. */
	bool is_unsafe;
	const struct node *successor; /* NULL: not certain */
	/* When a failed master is due to be replaced; it may have just passed. 0: unknown or late. */
	int64_t due_ms;
	struct expectation expected; /* of that replacement, or of a change of master that runs */
	bool is_overdue;
	bool is_electing; /* FAILOVER_RUNNING is on time, and has not chosen a replica yet */
	/*
	 * FAILOVER_MANUAL: the master has exited, has persistence, and may be back by due_ms. It also
	 * has a successor, in case it is not.
	 */
	bool awaits_restart;
	struct readiness readiness; /* the evidence, which also covers a manual failover */
};

void group_failover_state(const struct model *m, const struct group *g, int64_t now_ms,
			  struct failover_state *out);
/* The same without is_missing, which needs the group's verdict. The text of a verdict may use it. */
void group_failover_outlook(const struct model *m, const struct group *g, int64_t now_ms,
			    struct failover_state *out);

/* --- is data missing? (data_state.c) --- */

/* What still needs the operator's decision, in ascending order of harm. */
enum missing_data {
	MISSING_NOTHING,
	MISSING_KEPT,   /* redoubt has kept an old master's writes, and can give them back */
	MISSING_WRITES, /* some of an old master's writes could not be kept */
	MISSING_DATA,   /* a loss that nobody has acknowledged */
};

struct data_state {
	enum missing_data missing;
	const struct kept_writes *kept; /* the latest that await a decision; or NULL */
};

/* data_loss.h describes a loss, also after it was acknowledged. */
struct data_state group_data_state(const struct group *g);

/* --- the same answers for all groups of a deployment --- */

/* Counts the masters (deployment_state.c). */
struct deployment_state {
	size_t masters, masters_down, writable, without_writes; /* none without slots */
	size_t undecided;             /* masters that may or may not accept writes */
	size_t hidden;                /* masters that redoubt cannot query */
	double refused_per_s;         /* by the masters that are not down; negative: unknown */
	bool is_outage_older;         /* the outage may predate the known failures */
	bool has_stopped_master;      /* one refuses connections, so it is not just slow */
	const struct group *last_due; /* of those with a dead master, the last to fail over */
	const struct node *on_host;   /* a dead master, if all dead masters share its host */
	const struct group *lone;     /* a shard without a replica, if others have one; or NULL */
	const struct node *busy;      /* a server with a lasting load or transfer; or NULL */
	const struct failover_record *change; /* the latest promotion still in effect; or NULL */
};

struct deployment_state deployment_state_of(const struct model *m, const struct deployment *d);
/* True for a shard that has slots and no replica, although other shards have replicas. */
bool shard_is_lone(const struct model *m, const struct deployment *d, const struct group *g);

/* In the next two functions, v is the result of health_deployment. */
struct writes_state deployment_writes_state(const struct model *m, const struct deployment *d,
					    const struct deployment_state *all,
					    const struct verdict *v, int64_t now_ms);

/* The groups with failover_state.is_missing. The search ends at the second one. */
struct unprotected {
	const struct group *first; /* NULL: none */
	bool has_more;
};

struct unprotected deployment_unprotected(const struct model *m, const struct deployment *d,
					  const struct deployment_state *all,
					  const struct verdict *v, int64_t now_ms);

/* Counts masters that are down, by the outlook of their automatic failover. */
struct dead_masters {
	size_t stuck;    /* there is none, or it is impossible or overdue */
	size_t doubtful; /* it is unknown, may fail, or has failed before */
};

struct dead_masters deployment_dead_masters(const struct model *m, const struct deployment *d,
					    int64_t now_ms);
/* Returns the group with the most harmful missing_data; NULL if nothing is missing. */
const struct group *deployment_missing_data(const struct deployment *d);
/* Returns a group with data_state.kept, preferably one where some writes are gone; or NULL. */
const struct group *deployment_kept_writes(const struct deployment *d);

#endif
