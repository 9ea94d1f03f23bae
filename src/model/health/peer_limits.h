/* Compares a server's limits with those of its peers. A lower one is likely a mistake. */
#ifndef HEALTH_PEER_LIMITS_H
#define HEALTH_PEER_LIMITS_H

#include "base/units.h"
#include "model/model.h"

enum server_limit { LIMIT_MAXMEMORY, LIMIT_MAXCLIENTS };

#define PEER_LIMIT_BYTES (UNITS_BYTES + 40)

/*
 * Writes "200 MB on the replicas" if peers have a higher limit than n; else "". The peers are the
 * other servers of its group, or else the cluster's other masters. Returns out.
 */
char *peer_limit_text(const struct model *m, const struct node *n, enum server_limit limit,
		      char out[static PEER_LIMIT_BYTES]);
/* Appends that text in parentheses, if there is one. */
void peer_limit_append(const struct model *m, const struct node *n, enum server_limit limit,
		       char *out, size_t size);

#endif
