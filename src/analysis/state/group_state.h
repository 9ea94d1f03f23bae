/* Derives the state of a group and of a deployment from the states of their servers. */
#ifndef STATE_GROUP_STATE_H
#define STATE_GROUP_STATE_H

#include "analysis/failover/readiness.h"
#include "analysis/health/availability.h"
#include "model/failover/failovers.h"

/* The state of an automatic failover. */
enum failover_state { FAILOVER_UNCERTAIN, FAILOVER_READY, FAILOVER_RUNNING, FAILOVER_IMPOSSIBLE };

struct group_state {
	const struct node *master; /* NULL: unknown */
	struct availability writes;
	enum failover_state failover;
	bool is_stuck; /* the Sentinels cannot fail over now, although they may keep trying */
	int64_t replicas_ready;
	struct readiness readiness;
	const struct readiness_reason *blocker; /* in `readiness`; NULL: none */
};

void group_state_of(const struct model *m, const struct group *g, int64_t now_ms,
		    struct group_state *out);

struct deployment_state {
	size_t masters, masters_down, writable, without_writes; /* none without slots */
	size_t undecided;             /* masters that may or may not accept writes */
	size_t hidden;                /* masters that redoubt cannot query */
	bool is_outage_older;         /* the outage may predate the known failures */
	bool has_stopped_master;      /* one refuses connections, so it is not just slow */
	const struct group *last_due; /* of those with a dead master, the last to fail over */
	const struct node *on_host;   /* a dead master, if all dead masters share its host */
	const struct group *lone;     /* a shard without a replica, if others have one; or NULL */
	const struct node *busy;      /* a server with a lasting load or transfer; or NULL */
	const struct failover_record *change; /* the latest promotion still in effect; or NULL */
};

struct deployment_state deployment_state_of(const struct model *m, const struct deployment *d);

#endif
