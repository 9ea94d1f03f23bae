/*
 * Estimates what the restart of a data node would lose and cost. These are pure functions of the
 * model; the result is more exact once the node's settings have been read (node_settings.h).
 */
#ifndef MAINTENANCE_RESTART_COST_H
#define MAINTENANCE_RESTART_COST_H

#include "base/endpoint.h"
#include "failover/forecast.h"

/* The data that a server has on disk after a clean shutdown. */
enum restart_persistence {
	STORE_UNKNOWN, /* no append-only file, and the save points are unknown */
	STORE_AOF,
	STORE_RDB,       /* it saves when it stops */
	STORE_NOTHING,   /* no file, or an old one */
	STORE_RDB_FAILS, /* its last save failed: it refuses to shut down, and is killed */
	STORE_AOF_FAILS, /* its append-only file lacks writes, or does not exist yet */
};

struct restart_cost {
	enum restart_persistence store;
	bool as_master;     /* the node restarts as master; `resync` then applies to its replicas */
	bool only_copy;     /* no other member is in sync */
	size_t replicas;    /* if as_master: the number of replicas that will copy its data */
	enum resync resync; /* RESYNC_UNKNOWN also if no replica has to sync */
	int64_t bytes, ms;  /* size and rough duration of a full resync; or FACT_UNKNOWN */
	/* The master's stall in a full resync, from its last fork; or FACT_UNKNOWN. */
	int64_t fork_ms;
	/* Longest downtime that allows a partial resync; FACT_UNKNOWN: few writes. */
	int64_t within_ms;
	int64_t load_ms;         /* rough time to load its own data; or FACT_UNKNOWN */
	int64_t keys, functions; /* current numbers; or FACT_UNKNOWN */
};

/* moved_first: a switchover precedes the restart, so a master comes back as a replica. */
void restart_cost_of(const struct model *m, const struct node *n, bool moved_first,
		     struct restart_cost *out);
/*
 * Returns HEALTH_CRITICAL if the restart would lose data, HEALTH_WARNING if it might because the
 * settings are unknown, else HEALTH_OK.
 */
enum health restart_loss(const struct restart_cost *c);

#define RESTART_TEXT_BYTES WITH_ADDRESSES(1, 240)
/* Writes "a full resync of 6.2 GB, about 46 s: it has an append-only file", or "a partial resync if it is back within
 * 40 s, ...". "": there is nothing to say. */
const char *restart_cost_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);
/* Writes what would be lost and how to prevent it; "" if restart_loss is HEALTH_OK. */
const char *restart_loss_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);

#endif
