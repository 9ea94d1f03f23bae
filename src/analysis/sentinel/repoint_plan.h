/*
 * Plans how to resolve a mismatch (reconcile.h), and decides whether that is safe. The advice and
 * the :repoint action use the same plan.
 *
 * Sentinels learn of a new master from a hello message with a higher configuration epoch, which
 * they also accept through PUBLISH (sentinel.c:sentinelPublishCommand). Unlike SENTINEL REMOVE and
 * MONITOR, that is one atomic command. It preserves settings and passwords, keeps the old master
 * listed so that it is demoted, and overrides Sentinels that return with the old configuration.
 */
#ifndef SENTINEL_REPOINT_PLAN_H
#define SENTINEL_REPOINT_PLAN_H

#include "model/sentinel/reconcile.h"

#define HELLO_CHANNEL "__sentinel__:hello"

#define REPOINT_SERVERS_MAX 16 /* limit for Sentinels, and separately for replicas */

/* Why a plan must not be carried out. */
enum repoint_obstacle {
	REPOINT_POSSIBLE,
	REPOINT_NOT_NEEDED,
	REPOINT_FAILOVER_RUNS,
	REPOINT_UNFINISHED, /* a switchover must be repaired first */
	REPOINT_NO_SENTINEL,
	REPOINT_MINORITY, /* the other Sentinels may have promoted another replica */
	REPOINT_STILL_LINKED,
	REPOINT_OTHER_MASTER,
	REPOINT_FOREIGN, /* the Sentinels would reconfigure a server of another group */
	REPOINT_EMPTY,
	REPOINT_LOADING,
	REPOINT_PRIORITY_ZERO,
	REPOINT_INCOMPATIBLE,
	REPOINT_ADDRESS, /* the master's address is probably valid only for redoubt */
	REPOINT_NO_HELLO,
	REPOINT_TOO_MANY,
};

struct repoint_plan {
	enum mismatch_kind kind;
	enum repoint_obstacle obstacle;
	uint32_t obstacle_id; /* the node that the obstacle is about */
	uint32_t master_id, monitored_id;
	int64_t epoch; /* the new configuration's epoch */
	uint32_t sentinels[REPOINT_SERVERS_MAX], replicas[REPOINT_SERVERS_MAX];
	size_t sentinel_count, replica_count;
};

void repoint_plan_of(const struct model *m, const struct group *g, struct repoint_plan *out);
/* Returns an epoch that overrides the configuration of every Sentinel. */
int64_t repoint_epoch(const struct group *g);
/* Writes the hello message for one Sentinel. Returns false if none can be formed. */
bool repoint_hello(const struct model *m, const struct group *g, const struct repoint_plan *p,
		   uint32_t sentinel_id, char out[static NAME_BYTES]);
/* The same for a Sentinel without peers. The sender is its own port, so it needs a reset later. */
bool repoint_lone_hello(const struct model *m, const struct group *g, const struct repoint_plan *p,
			uint32_t sentinel_id, char out[static NAME_BYTES]);

#define HELLO_ADOPTION_MS  5000
#define HELLO_IGNORED_TEXT "no Sentinel adopted the hello message within 5 s"

/* Ordered: for several Sentinels, the greatest value counts. */
enum hello_effect { HELLO_UNCONFIRMED, HELLO_IGNORED, HELLO_ADOPTED };

/* What became of a hello for `master_id`, which this Sentinel accepted at accepted_ms. */
enum hello_effect repoint_hello_effect(const struct model *m, const struct group *g,
				       uint32_t sentinel_id, uint32_t master_id,
				       int64_t accepted_ms, int64_t now_ms);

/* True if a server has reported the address of n; false if only the operator gave it. */
bool repoint_address_is_announced(const struct model *m, const struct group *g,
				  const struct node *n);

/* Returns a template (problem_format.h): {node} is the obstacle's node, and {other} the master. */
const char *repoint_obstacle_text(enum repoint_obstacle obstacle);

#endif
