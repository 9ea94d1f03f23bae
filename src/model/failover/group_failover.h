/* Reports whether a group's failover is running, and how many Sentinels flag its master as down. */
#ifndef FAILOVER_GROUP_FAILOVER_H
#define FAILOVER_GROUP_FAILOVER_H

#include "model/model.h"

/* A Sentinel gives up an election after at most 11 s. SENTINEL FAILOVER waits this long for it. */
#define ELECTION_WAIT_MS 15000

/* True if too few Sentinels are up to elect a leader. SENTINEL FAILOVER needs no election. */
bool group_cannot_elect(const struct model *m, const struct group *g);
/* True if that Sentinel holds an election that it cannot win. Meanwhile it answers INPROG. */
bool sentinel_elects_in_vain(const struct model *m, const struct group *g,
			     const struct sentinel_view *v);
/* True if the leader of the last failover monitors a replica, and so has nothing to promote. */
bool group_leader_monitors_replica(const struct group *g);
/* True while a responding server runs a failover that it can still complete. */
bool group_failover_running(const struct model *m, const struct group *g, int64_t now_ms);
/*
 * True if the Sentinels' failover has promoted the group's master, which serves, and only waits for the
 * other replicas. That can last until failover-timeout (sentinel.c:sentinelFailoverDetectEnd).
 */
bool group_failover_awaits_replicas(const struct model *m, const struct group *g);
/* True if n aborted a transaction during the last failover, and is still a replica. */
bool group_promotion_was_aborted(const struct group *g, const struct node *n, int64_t now_ms);
/* True if the chosen replica was loading or busy, and missed its promotion. Another Sentinel can
 * still promote it on request. */
bool group_leader_waits_in_vain(const struct model *m, const struct group *g, int64_t now_ms);
/* True if the events that the Sentinels published show a failover that has started and not
 * ended. */
bool failover_phase_is_running(const struct failover *f, int64_t now_ms);
/* Returns the current phase of the group's failover, such as "waiting for promotion", or "" if no
 * failover is running. */
const char *group_failover_phase(const struct group *g, int64_t now_ms);
/* Writes the current phase of the group's failover and its duration, such as
 * "waiting for promotion 1.2 s". Writes "" if no failover is running. */
void group_failover_text(const struct group *g, int64_t now_ms, char *out, size_t size);
/* Returns the number of responding Sentinels that flag the current master as s_down. */
size_t group_sdown_count(const struct model *m, const struct group *g);
/* Returns the number of responding Sentinels that flag the current master as o_down. */
size_t group_odown_count(const struct model *m, const struct group *g);
/* True if the Sentinels report the same master as the model has. Only then do their s_down and
 * o_down flags refer to the current master. The result says nothing about the master's health. */
bool group_master_is_named(const struct model *m, const struct group *g);

#endif
