/*
 * Decides who is a member; intake/departures.c applies the result.
 *
 * Sentinels and cluster nodes keep listing their dead. A silent server that none of them lists was
 * therefore removed on purpose, if a majority answers and the master works (voters.h). Some servers
 * stay nevertheless (retention.h). A standalone master lists only the living, so there a server
 * leaves after a timeout, and a target never does.
 *
 * A master that is no longer monitored leaves with its replicas, unless one of them is a running
 * target. A standalone replica that is down stays until it is replaced. A server that only peers
 * report on, or whose master was down, leaves later than others.
 */
#ifndef MEMBERSHIP_MEMBERSHIP_H
#define MEMBERSHIP_MEMBERSHIP_H

#include "model/model.h"

/* Finds the nodes of d that have left, and returns their number. The caller frees *ids. */
size_t membership_find_departed(const struct model *m, const struct deployment *d, uint32_t **ids);
/* The rule of older recordings, in which only an obsolete replica left before the timeout. */
bool membership_ended_in_1_5(const struct model *m, const struct node *n);
/* True if no SENTINEL RESET or CLUSTER FORGET is needed to remove n. */
bool membership_is_unlisted(const struct model *m, const struct node *n);
/* True for a silent server that leaves in a moment, unless it is listed again. */
bool membership_is_ending(const struct model *m, const struct node *n);
/*
 * True for a target that never answered, beside voters that work and do not list it. It stays,
 * because it may as well be a wrong address, or another deployment that is down.
 */
bool membership_may_be_retired(const struct model *m, const struct node *n);

/* True if n, which the Sentinels last listed for g at that time, is no longer in g's lists. */
bool membership_entry_has_ended(const struct model *m, const struct group *g, const struct node *n,
				int64_t listed_ms);
/* True if only the last reports of a silent minority still name this master. */
bool membership_group_has_ended(const struct model *m, const struct group *g);
/* True if the Sentinel of v is silent, and a majority has reported since. */
bool membership_is_outvoted(const struct model *m, const struct group *g,
			    const struct sentinel_view *v);

#endif
