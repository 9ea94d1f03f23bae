/* Identifies the program that a node runs, and the managed service that operates a deployment.
 *
 * This decides for all other code who performs failovers, and whether actions were tested there. */
#ifndef MODEL_SERVER_KIND_H
#define MODEL_SERVER_KIND_H

#include "model/model.h"

const char *server_name(const struct node *n); /* "Valkey", "KeyDB" */
const char *server_id(const struct node *n);   /* the name in JSON: "valkey", "keydb" */
/* Returns the program's own version; "" if unknown. */
const char *server_release(const struct node *n);
/* Returns n or a member of g that runs neither Redis nor Valkey; else NULL. Both may be NULL. */
const struct node *server_find_untested(const struct model *m, const struct group *g,
					const struct node *n);

/* Returns the name of the managed service; NULL if none is recognised. d may be NULL. */
const char *deployment_provider(const struct model *m, const struct deployment *d);
/* Returns who performs failovers by rules that redoubt does not know, such as "ElastiCache";
 * NULL if the rules of Sentinel, Redis Cluster or standalone replication apply. d may be NULL. */
const char *deployment_failover_owner(const struct model *m, const struct deployment *d);

#endif
