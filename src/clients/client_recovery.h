/*
 * Decides whether the clients have recovered after an outage, by comparing INFO's counts of clients
 * and writes before and after. A master that accepts writes again does not prove it: a client
 * library may sleep between retries, wait on a hung server, or still use the old master's address.
 */
#ifndef CLIENTS_CLIENT_RECOVERY_H
#define CLIENTS_CLIENT_RECOVERY_H

#include "model/model.h"

/* Ordered by increasing doubt. */
enum client_recovery_state {
	CLIENT_RECOVERY_DONE,
	/* A server that clients may use is gone, or no Sentinel names the master. */
	CLIENT_RECOVERY_IN_DOUBT,
	CLIENT_RECOVERY_QUIET, /* the clients that were writing have disconnected, without an outage */
	CLIENT_RECOVERY_PENDING, /* clients may still be reconnecting */
};

struct client_recovery {
	enum client_recovery_state state;
	int64_t back, before; /* client counts, while some are missing; else FACT_UNKNOWN */
	int64_t written_ms;   /* CLIENT_RECOVERY_QUIET: when the last write was seen */
};

/* Evaluates the group `only`, or all groups of the deployment if it is NULL. */
void client_recovery_of(const struct model *m, const struct deployment *d, const struct group *only,
			int64_t now_ms, struct client_recovery *out);
/* True for about 15 minutes after an outage that affected clients. */
bool client_recovery_had_outage(const struct group *g, int64_t now_ms);
/* True while clients write steadily to the group's master, and have done so after since_ms. */
bool client_recovery_has_writes(const struct group *g, int64_t since_ms, int64_t now_ms);
/*
 * Updates the state after each poll of the group's master. refuses: the master does not accept
 * writes now.
 */
void client_recovery_update(struct model *m, struct group *g, bool refuses);

#endif
