/* Keeps a master that replaces the Sentinels' master in its group, even if no Sentinel lists it. */
#ifndef SENTINEL_UNLISTED_H
#define SENTINEL_UNLISTED_H

#include <string.h>

#include "model/model.h"

/* A server without a second replication id reports zeros. */
static inline bool replid_is_set(const char *replid)
{
	return replid[strspn(replid, "0")] != '\0';
}

/* True if n was promoted, and `master` was restarted after that. */
bool node_promoted_before_restart(const struct group *g, const struct node *n,
				  const struct node *master);
/*
 * Merges a promoted, unlisted target into its Sentinel deployment. Returns true if it merged one.
 */
bool deployments_merge_promoted(struct model *m);
/*
 * Adds unlisted replacement masters to their groups. old_groups has each member's previous group
 * id.
 */
void groups_place_unlisted(struct model *m, struct deployment *d, const uint32_t *old_groups);
/* True if n responds and may replace the Sentinels' master, so that it must stay in the model. */
bool node_replaces_master(const struct model *m, const struct node *n);

#endif
