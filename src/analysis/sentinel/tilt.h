/*
 * Tells when a Sentinel's TILT mode ends, and recognises Sentinels that enter it again and again.
 *
 * With resolve-hostnames, a Sentinel looks up the name of a dead server before each connection
 * attempt, in its only thread (sentinel.c:sentinelReconnectInstance). The name of a stopped container
 * vanishes, so each lookup can block until it times out, and each stall starts TILT anew.
 */
#ifndef SENTINEL_TILT_H
#define SENTINEL_TILT_H

#include "model/model.h"

/* Returns when Sentinel n leaves TILT mode, unless it stalls again; 0: it is overdue, or keeps stalling. */
int64_t sentinel_tilt_ends_ms(const struct model *m, const struct node *n);
/*
 * Returns when the first of g's Sentinels leaves TILT mode, unless it stalls again. Returns 0 if
 * none is in that mode, or if all keep stalling.
 */
int64_t group_tilt_ends_ms(const struct model *m, const struct group *g);
/* Returns the host name by which its peers know the data node n, or NULL. */
const char *server_dns_name(const struct model *m, const struct node *n);
/* Returns a dead member of g whose name probably stalls most Sentinels, or NULL. */
const struct node *group_blocked_lookup(const struct model *m, const struct group *g);
/* Remembers that result. Call it at each tick. */
void blocked_lookup_update(const struct model *m, struct group *g);
/* True if n is a Sentinel that such lookups stall. It runs, even while it does not reply. */
bool sentinel_stalls_on_lookup(const struct model *m, const struct node *n);

#endif
