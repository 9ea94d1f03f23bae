/*
 * Decides whether the clients have recovered after an outage, by comparing INFO's counts of clients
 * and writes before and after. It is not enough that the master accepts writes again: a client
 * library may sleep between retries, wait on a hung server, or still use the old master's address.
 *
 * A write proves one client. While the probe runs, fewer than three writes per second go unnoticed.
 * After a standalone promotion, the clients count as redirected after writes in three polls, or in
 * one if a new client has stayed; also when clients that only read are back, or after a late start
 * with any new client.
 */
#ifndef CLIENTS_CLIENT_RECOVERY_H
#define CLIENTS_CLIENT_RECOVERY_H

#include "model/model.h"

/* Whether the clients have recovered. For several groups, the highest value applies. */
enum client_recovery_state {
	CLIENT_RECOVERY_DONE,
	/*
	 * Some clients may still fail: a server that they may use is down, or no Sentinel reports
	 * the master's address.
	 */
	CLIENT_RECOVERY_IN_DOUBT,
	/* The clients that were writing have disconnected, although there was no outage. */
	CLIENT_RECOVERY_QUIET,
	CLIENT_RECOVERY_PENDING, /* clients may still be reconnecting */
};

struct client_recovery {
	bool is_overdue; /* libraries have had the time to reconnect */
	enum client_recovery_state state;
	/*
	 * Numbers of clients now (back) and earlier (before); both are FACT_UNKNOWN if no client is
	 * missing.
	 */
	int64_t back, before;
	/* When the last write was seen; valid in the state CLIENT_RECOVERY_QUIET. */
	int64_t written_ms;
};

/*
 * Determines whether the clients of the group `only` have recovered. If `only` is NULL, the result
 * covers all groups of the deployment.
 */
void client_recovery_of(const struct model *m, const struct deployment *d, const struct group *only,
			int64_t now_ms, struct client_recovery *out);
/* True for about 15 minutes after an outage that affected clients. */
bool client_recovery_had_outage(const struct group *g, int64_t now_ms);
/*
 * True if g's standalone master has replaced one that is down, and the clients have not followed.
 * False once the problem clients-missing reports that.
 */
bool client_recovery_needs_redirect(const struct model *m, const struct group *g, int64_t now_ms);
/* True while clients write steadily to the group's master, and have done so after since_ms. */
bool client_recovery_has_writes(const struct group *g, int64_t since_ms, int64_t now_ms);
/*
 * Updates the group's client recovery state; call after each poll of its master. Pass refuses as
 * true if the master does not accept writes now.
 */
void client_recovery_update(struct model *m, struct group *g, bool refuses);

/* Call before INFO f replaces that of n. Keeps the probe of another redoubt from counting as a client. */
void client_recovery_skip_probe(struct model *m, const struct node *n, const struct info_facts *f);

/* True if CLIENT LIST should show which of the few connections of n belong to other redoubts. */
bool client_recovery_needs_list(const struct model *m, const struct node *n);

#endif
