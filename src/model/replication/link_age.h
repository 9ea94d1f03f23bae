/*
 * The age of a node's replication links, which dates events from before redoubt started.
 *
 * On a master, the oldest replica has connected after the promotion. On a replica, the master's
 * client survives partial resyncs (replication.c:replicationResurrectCachedMaster), so its age is
 * that of the last full resync. CLIENT LIST is sent once, and only if INFO shows such an event.
 */
#ifndef REPLICATION_LINK_AGE_H
#define REPLICATION_LINK_AGE_H

#include "model/model.h"

/* True for a master that was a replica since its process started. */
bool node_was_promoted(const struct node *n);
/* True if a master has served more full resyncs than its replicas needed to begin with. */
bool node_served_resync(const struct node *n);
bool link_age_is_wanted(const struct model *m, const struct node *n);
void apply_link_age(const struct observation *obs, struct node *n);

#endif
