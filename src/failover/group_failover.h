/* Reports whether a group's failover is running, and how many Sentinels flag its master as down. */
#ifndef FAILOVER_GROUP_FAILOVER_H
#define FAILOVER_GROUP_FAILOVER_H

#include "model/model.h"

bool group_failover_running(const struct model *m, const struct group *g, int64_t now_ms);
/*
 * True between the start and the end of a failover, judging only by the Sentinel messages received.
 */
bool failover_phase_is_running(const struct failover *f, int64_t now_ms);
/*
 * The following two functions describe the current phase; both give "" if no failover is running.
 */
/* Returns the phase: "waiting for promotion". */
const char *group_failover_phase(const struct group *g, int64_t now_ms);
/* Writes the phase and its duration: "waiting for promotion 1.2 s". */
void group_failover_text(const struct group *g, int64_t now_ms, char *out, size_t size);
/* Count the responding Sentinels that flag the current master as s_down or o_down. */
size_t group_sdown_count(const struct model *m, const struct group *g);
size_t group_odown_count(const struct model *m, const struct group *g);
/*
 * True if the Sentinels name the group's current master, so that their flags refer to it. This says
 * nothing about its health.
 */
bool group_master_is_named(const struct model *m, const struct group *g);

#endif
