/*
 * Provides the number of keys and the CPU load of each slot, from CLUSTER SLOT-STATS. The figures
 * are polled only while the slot map is displayed.
 */
#ifndef CLUSTER_SLOT_HEAT_H
#define CLUSTER_SLOT_HEAT_H

#include "model/model.h"

/* True if the server has CLUSTER SLOT-STATS: Valkey from 8.0, Redis from 8.2. */
bool slot_heat_is_supported(const struct node *n);
/* Returns the first slot at or after `from` that n owns; SLOT_COUNT if there is none. */
unsigned slot_heat_next_owned(const struct node *n, unsigned from);

/* Whether the per-slot statistics are available, and if not, why. */
enum slot_heat_status {
	SLOT_HEAT_KNOWN,
	SLOT_HEAT_UNSUPPORTED, /* the servers lack CLUSTER SLOT-STATS */
	SLOT_HEAT_FORBIDDEN,   /* redoubt's user lacks the permission */
	SLOT_HEAT_OFF,         /* HEAT_LOAD only: the servers do not measure CPU time */
	SLOT_HEAT_PENDING,     /* the replies are pending */
};
/*
 * Returns one statistic of a slot, as its owner reported it; FACT_UNKNOWN if it is missing or
 * stale. The statistic HEAT_LOAD is CPU use in millionths of a core.
 */
int64_t slot_heat_figure(const struct slot_heat *h, enum heat_figure figure, unsigned slot,
			 int64_t now_ms);
/*
 * Returns SLOT_HEAT_KNOWN if the per-slot statistic `figure` is available, else the reason why not.
 */
enum slot_heat_status slot_heat_status(const struct model *m, const struct deployment *d,
				       enum heat_figure figure);

#endif
