/*
 * Decides how a server that is down must be restarted. With its old configuration file, a replaced
 * master comes back as a master and accepts writes that will be lost: for about ten seconds under
 * Sentinels, and until somebody notices in standalone replication. In a cluster it becomes a
 * replica by itself.
 */
#ifndef HEALTH_RESTART_ADVICE_H
#define HEALTH_RESTART_ADVICE_H

#include "model/model.h"

/*
 * Returns the master that n must replicate from when it starts; NULL if n can be started unchanged.
 */
const struct node *restart_needs_replicaof(const struct model *m, const struct node *n);
/* The buffer size for restart_replicaof_text. */
#define RESTART_REPLICAOF_BYTES WITH_ADDRESSES(2, 200)
/*
 * Writes how to start a server as a replica of `master`: "replicaof 127.0.0.1 6380 in its
 * configuration file, or --replicaof 127.0.0.1 6380 on its command line".
 */
char *restart_replicaof_text(const struct node *master, char out[static RESTART_REPLICAOF_BYTES]);
/*
 * For dialogs that retire n: writes that it would return as a master. Returns false if it was a
 * replica, a Sentinel or a cluster node.
 */
bool restart_retirement_warning(const struct model *m, const struct node *n,
				char out[static SENTENCE_BYTES]);

#endif
