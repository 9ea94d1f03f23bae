/*
 * Recognises limited access. If no discovered data node has ever returned INFO, although some run,
 * they are hidden (node.is_hidden); the same holds for Sentinels. That is no evidence of a fault.
 */
#ifndef REACH_ACCESS_H
#define REACH_ACCESS_H

#include "model/model.h"

void access_update(struct model *m, const struct deployment *d);
/* True if peers can report on a running member of g that redoubt cannot query. */
bool access_wants_relay(const struct model *m, const struct group *g);
/* Returns the relayed facts of n; NULL if they are outdated, or n answers or is down. */
const struct relayed_facts *access_relayed(const struct model *m, const struct node *n);
/*
 * True if no voter is left to report, because voters are hidden, cluster nodes reject the login, or
 * most masters were never reached.
 */
bool access_hides_votes(const struct model *m, const struct deployment *d);
/* Without INFO, a PING on each new connection shows whether the server loads; so may its peers. */
bool access_is_loading(const struct model *m, const struct node *n);
/*
 * True for a cluster replica that has never received its master's data. CLUSTER SHARDS gives it the
 * health "loading", which stands for a replica with offset 0 (addNodeDetailsToShardReply).
 */
bool access_is_unsynced(const struct model *m, const struct node *n);
/* True if n, which may be NULL, is hidden, and last told a Sentinel that it is a replica. */
bool access_is_replica(const struct model *m, const struct node *n);
/* True if the Sentinels still await a hidden master's reply, which a pause also delays. */
bool access_only_stalls(const struct model *m, const struct node *n);
/* True if redoubt cannot tell a silent server that is down from one that it does not reach. */
bool access_lacks_witness(const struct model *m, const struct node *n);
bool access_explains(const struct model *m, const struct event *e);
/* Describes limited access and its fix, if any server is hidden. True if a master is hidden. */
bool access_describe(const struct model *m, const struct deployment *d, char *out, size_t size);

#endif
