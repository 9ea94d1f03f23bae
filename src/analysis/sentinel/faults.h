/*
 * Finds the faults that keep the Sentinels of a master from doing their work. Health, readiness,
 * screens and JSON all use these functions, so that they agree.
 */
#ifndef SENTINEL_FAULTS_H
#define SENTINEL_FAULTS_H

#include "analysis/health/problem.h"

/* Adds the faults of the group's Sentinels to the list. */
void sentinels_find_faults(const struct model *m, const struct group *g, struct problems *list);

/*
 * True if the master responds to redoubt, so that clients can reach it too. If Sentinels flag the
 * master as down, its last reply must be newer than the outage that they report.
 */
bool sentinels_master_is_reachable(const struct model *m, const struct group *g);
/* True if the Sentinel of view v lists a replica that it could promote. */
bool sentinel_has_candidate(const struct sentinel_view *v);
/*
 * True if replica n has a priority above 0, but the Sentinel's view v still shows the old value 0.
 * A Sentinel sends INFO every 10 s, and again before it chooses a replica after a crash
 * (sentinel.c:sentinelSendPeriodicCommands).
 */
bool priority_was_raised(const struct node *n, const struct member_view *v);
/*
 * True if the Sentinels are about to replace the master, even if it is up: one reports it as o_down
 * and lists a replica that it could promote.
 */
bool sentinels_may_replace_master(const struct model *m, const struct group *g);
/* True if the Sentinels send clients to a replica of the real master. */
bool sentinels_monitor_replica(const struct model *m, const struct group *g);
/* If g is only a second name for a replica of another monitored group, returns that group. */
const struct group *sentinels_monitor_replica_of(const struct model *m, const struct group *g);
/*
 * True if all responding Sentinels have flagged the master s_down for longer than they need to
 * agree, and none has reached o_down.
 */
bool sentinels_stuck(const struct model *m, const struct group *g, int64_t now_ms);
/*
 * True if the Sentinel of g->views[view] has the same id as a responding Sentinel at a lower index.
 * The other Sentinels count the two as one.
 */
bool sentinel_has_duplicate_id(const struct model *m, const struct group *g, size_t view);

/* True if every Sentinel flags the running master as down. Client libraries then find no master
 * (redis/sentinel.py:check_master_state). */
bool sentinels_hide_master(const struct model *m, const struct group *g);

#endif
