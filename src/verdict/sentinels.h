/* What keeps the Sentinels of a master from doing their work, each thing named for what it is.
 * Health, readiness, screens and JSON ask here, so that they say the same. */
#ifndef VERDICT_SENTINELS_H
#define VERDICT_SENTINELS_H

#include "verdict/problem.h"

/* Adds all that hold, at most one of each kind. */
void sentinels_find_faults(const struct model *m, const struct group *g, struct problems *list);

/* The master answers redoubt, and did so after the Sentinels called it down: clients can reach it. */
bool sentinels_err(const struct model *m, const struct group *g);
/* True if that Sentinel lists a replica that it could promote. */
bool sentinel_has_candidate(const struct sentinel_view *v);
/* True if the replica has left priority 0 since the Sentinel's last INFO. A Sentinel asks every 10 s, and anew before it
 * chooses after a crash (sentinel.c:sentinelSendPeriodicCommands). */
bool priority_was_raised(const struct node *n, const struct member_view *v);
/* Sentinels that call it down all the same are about to replace it: it is down for enough of them,
 * and they have a replica to promote. */
bool sentinels_may_depose(const struct model *m, const struct group *g);
/* They send clients to a replica of the real master. */
bool sentinels_misdirect(const struct model *m, const struct group *g);
/* All that answer have called the master down for longer than it takes them to agree, and they did not. */
bool sentinels_stuck(const struct model *m, const struct group *g, int64_t now_ms);
/* Another one that answers, before it among the group's views, has its id: to the rest both are one. */
bool sentinels_is_double(const struct model *m, const struct group *g, size_t view);

#endif
