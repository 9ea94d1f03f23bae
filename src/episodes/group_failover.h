/* Whether a failover of a group runs, and how many of its Sentinels call its master down. */
#ifndef EPISODES_GROUP_FAILOVER_H
#define EPISODES_GROUP_FAILOVER_H

#include "model/model.h"

bool group_failover_running(const struct model *m, const struct group *g, int64_t now_ms);
/* By the Sentinels' messages alone: between its begin and its end, as far as they came. */
bool failover_phase_runs(const struct failover *f, int64_t now_ms);
/* "waiting for promotion 1.2 s", or "" when no failover runs. */
/* "waiting for promotion"; "": none runs. */
const char *group_failover_phase(const struct group *g, int64_t now_ms);
/* The same, and since when. */
void group_failover_text(const struct group *g, int64_t now_ms, char *out, size_t size);
/* Sentinels that flag the master s_down / o_down now. */
size_t group_sdown_count(const struct model *m, const struct group *g);
size_t group_odown_count(const struct model *m, const struct group *g);
/* True if the Sentinels name the master of the day, so that their flags are about it. It may be well. */
bool group_master_is_named(const struct model *m, const struct group *g);

#endif
