/*
 * Estimates what the restart of a data node would lose and cost. These are pure functions of the
 * model; the result is more exact once the node's settings have been read (node_settings.h).
 */
#ifndef MAINTENANCE_RESTART_COST_H
#define MAINTENANCE_RESTART_COST_H

#include "base/endpoint.h"
#include "analysis/failover/forecast.h"

/* The data that a server has on disk after a clean shutdown. */
enum restart_persistence {
	STORE_UNKNOWN, /* no append-only file, and the save points are unknown */
	STORE_AOF,
	STORE_RDB, /* the server saves an RDB file when it stops */
	/* The server saves nothing, so it has no data file or an outdated one. */
	STORE_NOTHING,
	/* The last save failed, so the server will refuse to shut down and be killed. */
	STORE_RDB_FAILS,
	STORE_AOF_FAILS, /* the append-only file lacks writes, or does not exist yet */
	STORE_PRELOADS,  /* whatever it saves, a start loads the backup that preload-file names */
};

struct restart_cost {
	enum restart_persistence store;
	bool as_master; /* the node restarts as master; `resync` then applies to its replicas */
	/* The node has the only copy of the data: no other member is in sync. */
	bool only_copy;
	/* Number of replicas that will resync, if the node restarts as master. */
	size_t replicas;
	/* The expected kind of resync; RESYNC_UNKNOWN also if no replica has to sync. */
	enum resync resync;
	int64_t bytes, ms; /* size and rough duration of a full resync; or FACT_UNKNOWN */
	/* Expected stall of the master in a full resync: the duration of its last fork, or
	 * FACT_UNKNOWN. */
	int64_t fork_ms;
	/* Longest downtime after which a partial resync is still possible. FACT_UNKNOWN if the
	 * write rate is too low to set a limit. */
	int64_t within_ms;
	int64_t load_ms; /* estimated time for the node to load its data, or FACT_UNKNOWN */
	/* The node's current numbers of keys and functions, or FACT_UNKNOWN. */
	int64_t keys, functions;
};

/* Estimates the cost of restarting n. after_switchover is true if a switchover precedes the
 * restart, so that a master comes back as a replica. */
void restart_cost_of(const struct model *m, const struct node *n, bool after_switchover,
		     struct restart_cost *out);
/*
 * Returns HEALTH_CRITICAL if the restart would lose data, HEALTH_WARNING if it might because the
 * settings are unknown, else HEALTH_OK.
 */
enum health restart_loss(const struct restart_cost *c);

#define RESTART_TEXT_BYTES WITH_ADDRESSES(1, 240)
/* Describes the resync that a restart causes: "a full resync of 6.2 GB, about 46 s: it has an
 * append-only file", or "a partial resync if it is back within 40 s, ...". Writes "" if no resync
 * is needed, or if the data size is unknown. */
const char *restart_cost_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);
/* Describes the data that a restart would lose, and how to prevent the loss. Writes "" if no data
 * is at risk. */
const char *restart_loss_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);

#endif
