/*
 * Tells a known server from a mere address. An address is a known server if redoubt or its history
 * has had a reply from there, or if a member knows a run id or node id for it, has had a link to it,
 * or holds data as its replica.
 *
 * Any other address is only configured somewhere, and may be mistyped or outdated. It may also be a
 * stopped master with the only copy: after a power failure, restarted Sentinels and empty replicas
 * know nothing else about it.
 */
#ifndef MODEL_KNOWN_SERVER_H
#define MODEL_KNOWN_SERVER_H

#include "model/model.h"

/* n may be NULL, which is no address. */
bool node_is_mere_address(const struct model *m, const struct node *n);
/*
 * True for a mere address, and for a standalone master that only replicas without a link to it name.
 * Their data makes it a known server, so this changes the wording of a step, but no step.
 */
bool node_may_be_mistyped(const struct model *m, const struct node *n);
/*
 * True for a standalone master that only one replica names. After a mistyped REPLICAOF command, that
 * replica's INFO is the same as after its master's crash.
 */
bool node_is_named_by_one_replica(const struct model *m, const struct node *n);
/* Returns a replica or a Sentinel that has n as its master; or NULL. */
const struct node *node_named_as_master_by(const struct model *m, const struct node *n);
/* The same, or else a Sentinel that lists n as a replica. */
const struct node *node_named_by(const struct model *m, const struct node *n);
/* True for a mere address that some Sentinels monitor instead of their group's master. */
bool node_is_stray_address(const struct model *m, const struct node *n);
/* True for a mere address that only replicaof makes a master. Clients may use another one. */
bool node_is_unproven_master(const struct model *m, const struct node *n);
/* Stores the evidence, which a member loses when it restarts. */
void known_servers_remember(struct model *m);

#endif
