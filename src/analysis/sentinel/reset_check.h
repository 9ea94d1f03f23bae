/* Decides whether SENTINEL RESET can remove a stale entry without harm. */
#ifndef SENTINEL_RESET_CHECK_H
#define SENTINEL_RESET_CHECK_H

#include "model/model.h"

/* A reset also drops members that are down only briefly, and needs the master to find the rest. */
bool reset_can_remove(const struct model *m, const struct group *g, const struct node *n,
		      int64_t now_ms);
/* True if the entry of n is stale, whether or not a reset is safe now. */
bool reset_entry_is_stale(const struct model *m, const struct group *g, const struct node *n,
			  int64_t now_ms);
/* True if that Sentinel lists n as a replica or as a peer. */
bool reset_entry_is_listed(const struct sentinel_view *v, const struct node *n);

#endif
