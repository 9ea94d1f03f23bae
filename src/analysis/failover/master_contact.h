/* Decides how far a master that still runs can take part in its own replacement. */
#ifndef FAILOVER_MASTER_CONTACT_H
#define FAILOVER_MASTER_CONTACT_H

#include "model/model.h"

/* A master that is silent for longer hangs. */
#define MASTER_STALL_MAX_MS 10000

/* All functions accept NULL. */

/* True if the master does not respond now, but its next reply can be expected. */
bool master_is_stalled(const struct model *m, const struct node *master);
/* True during a stall, shortly after one, and while replies are erratic, as with packet loss. */
bool master_may_stall(const struct model *m, const struct node *master);
/* True if it answers commands with BUSY. */
bool master_runs_script(const struct node *master);
/* True if maxclients leaves no room for the connections of a graceful switchover. */
bool master_lacks_connections(const struct node *master);
/* True if the replica and its master both respond, but its acknowledgements do not arrive. */
bool replica_is_cut_off(const struct model *m, const struct node *replica);
/* True if the Sentinel lists n, and gets replies from it. */
bool sentinel_reaches(const struct model *m, const struct node *sentinel, const struct node *n);

#endif
