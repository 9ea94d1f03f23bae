/*
 * Decides how a server that is down must be restarted. With its old configuration file, a replaced
 * master comes back as a master and accepts writes that will be lost: for about ten seconds under
 * Sentinels, and until somebody notices in standalone replication. In a cluster it becomes a
 * replica by itself.
 */
#ifndef HEALTH_RESTART_ADVICE_H
#define HEALTH_RESTART_ADVICE_H

#include "model/model.h"

/* Returns the master that n must be started as a replica of; NULL: start it unchanged. */
const struct node *restart_needs_replicaof(const struct model *m, const struct node *n);
#define RESTART_REPLICAOF_BYTES WITH_ADDRESSES(2, 200)
/* Writes the directive and the option that start a server as a replica of `master`. */
char *restart_replicaof_text(const struct node *master, char out[static RESTART_REPLICAOF_BYTES]);

#endif
