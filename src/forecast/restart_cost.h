/* Says what the restart of a data node would lose and cost. A pure function of the model; it knows more once the node's
 * settings were read (node_settings.h). */
#ifndef FORECAST_RESTART_COST_H
#define FORECAST_RESTART_COST_H

#include "forecast/forecast.h"

/* The data that a server has on its disk after an orderly stop. */
enum restart_store {
	STORE_UNKNOWN, /* no append-only file, and its save points were not told */
	STORE_AOF,
	STORE_RDB,       /* it saves when it stops */
	STORE_NOTHING,   /* no file, or an old one */
	STORE_RDB_FAILS, /* its last save failed: it refuses to shut down, and is killed */
	STORE_AOF_FAILS, /* its append-only file lacks writes, or does not exist yet */
};

struct restart_cost {
	enum restart_store store;
	bool as_master;  /* it stops and comes back as master: the resync is that of its replicas */
	bool only_copy;  /* no other member is in sync */
	size_t replicas; /* as master: so many copy what it comes back with */
	enum resync resync; /* RESYNC_UNKNOWN also where nobody has to sync */
	int64_t bytes, ms;  /* of a full resync; the time is a rough guess. FACT_UNKNOWN */
	int64_t
	    fork_ms; /* for which a full resync stops the master, by its last fork; FACT_UNKNOWN */
	int64_t
	    within_ms; /* partial if it is back by then; FACT_UNKNOWN: hardly anything is written */
	int64_t
	    load_ms; /* rough guess of the time that it takes to load its own data; FACT_UNKNOWN */
	int64_t keys, functions; /* that it has; FACT_UNKNOWN */
};

/* moved_first: a master hands over to a replica before it stops, so it comes back as a replica. */
void restart_cost_of(const struct model *m, const struct node *n, bool moved_first,
		     struct restart_cost *out);
/* HEALTH_CRITICAL: data is lost; HEALTH_WARNING: it may be, since the settings are not known; else HEALTH_OK. */
enum health restart_loss(const struct restart_cost *c);

#define RESTART_TEXT_BYTES 240
/* Writes "a full resync of 6.2 GB, about 46 s: it has an append-only file", or "a partial resync if it is back within
 * 40 s, ...". "": there is nothing to say. */
const char *restart_cost_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);
/* Writes what is lost and how to keep it. "": restart_loss is HEALTH_OK. */
const char *restart_loss_text(const struct restart_cost *c, char out[static RESTART_TEXT_BYTES]);

#endif
