/* Says how a server that is down must be started. With its old configuration file a replaced master comes back as a master,
 * and takes writes that are lost: under Sentinels for some ten seconds, in a plain set until somebody notices. In a cluster
 * it comes back as a replica by itself. */
#ifndef VERDICT_RESTART_H
#define VERDICT_RESTART_H

#include "model/model.h"

/* Returns the master that this server must be started as a replica of. NULL: it can be started as it is. */
const struct node *restart_below(const struct model *m, const struct node *n);
/* Writes "replicaof 127.0.0.1 6380 in its configuration file, or --replicaof 127.0.0.1 6380 on its command line". */
#define RESTART_WAY_BYTES 200
char *restart_way(const struct node *below, char out[static RESTART_WAY_BYTES]);
/* True for a lost master whose append-only file has writes that the new master lacks: as a replica it would drop them. */
bool restart_drops_writes(const struct model *m, const struct node *n);

#endif
