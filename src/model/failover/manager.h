/*
 * Decides who manages a deployment's failovers besides redoubt and the servers: a failover manager,
 * such as Pacemaker or keepalived. The operator names it, or redoubt recognises Pacemaker. Sentinels
 * count as one if redoubt's user may not subscribe to the channel that would name them.
 *
 * Without PUBSUB NUMSUB, subscribers only suggest Sentinels. Each Sentinel also publishes on every
 * replica every 2 s, whereas an application's messages arrive through the master. So a pause in a
 * replica's PUBLISH calls ends the suspicion, until a call arrives while its link is down.
 *
 * A manager runs beside ordinary servers, so all checks apply. A provider (server_kind.h) differs:
 * its servers follow rules that redoubt does not know.
 */
#ifndef FAILOVER_MANAGER_H
#define FAILOVER_MANAGER_H

#include "model/model.h"

/* Applies the setting failover-manager to the deployments of a profile. Key frames store it. */
void model_name_manager(struct model *m, uint32_t profile, const char *name);
/* Returns the value of that setting, or NULL. Only this may change what a script relies on. */
const char *deployment_named_manager(const struct model *m, const struct deployment *d);
/* Return the manager's name, or NULL if none is known. d and g may be NULL. */
const char *deployment_manager(const struct model *m, const struct deployment *d);
const char *group_manager(const struct model *m, const struct group *g);
/* True if d has a manager other than hidden Sentinels. */
bool deployment_has_manager_tool(const struct model *m, const struct deployment *d);
/* True if the commandstats of n can confirm or end a suspicion of Sentinels. */
bool manager_needs_publishes(const struct model *m, const struct node *n);
/* True if n has lost its master, and a few more polls will decide that suspicion. */
bool manager_is_undecided(const struct model *m, const struct node *n);
/* Applies a reply to INFO commandstats. */
void manager_count_publishes(struct model *m, const struct observation *obs, struct node *n);

/*
 * True if INFO f is from a replica that Pacemaker holds without a master. Its resource agent then
 * names a placeholder, which is no server.
 */
bool info_awaits_manager(const struct model *m, const struct info_facts *f);
/* The same by the last INFO of n, which may be NULL. */
bool node_awaits_manager(const struct model *m, const struct node *n);
/* Call with the new INFO of n. Recognises Pacemaker, and keeps the servers that it holds together. */
void manager_observe(struct model *m, const struct node *n);
/* Returns another server with n's replication history that has a group, or NULL. */
const struct node *manager_placed_peer(const struct model *m, const struct node *n);

#endif
