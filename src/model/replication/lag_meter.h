/*
 * Measures replication lag from the offsets that a replica and its master report themselves.
 *
 * The offset that a master lists for a replica is acknowledged only once a second, so it overstates
 * the lag by up to one second of writes. The replica's own offset is exact, but is sampled at
 * another time than the master's. The meter pairs each replica sample with the nearest master
 * sample, and corrects for the writes in between. Read the result with lag_measured (lag.h).
 *
 * A delay from before the first poll is a lower bound. Once it has hardly shrunk for two polls, or
 * has lasted 5 s, it is extrapolated from the write rate, by at most 10 minutes.
 */
#ifndef REPLICATION_LAG_METER_H
#define REPLICATION_LAG_METER_H

#include "model/model.h"

/* Replicas are polled this long after their masters. A shorter lag is measured as 0. */
#define LAG_RESOLUTION_MS 20
/* From this delay on, a replica is reported as lagging. */
#define LAG_WARNING_MS 5000

enum delay_bound {
	DELAY_EXACT,
	DELAY_AT_MOST,  /* the replica's offset is outdated */
	DELAY_AT_LEAST, /* the replica lacks writes from before the first poll */
	DELAY_ABOUT,    /* the same, extrapolated from the write rate */
};

/* The bytes that a replica has not acknowledged, from the two offsets in its master's INFO.
 * FACT_UNKNOWN after any resync, until the replica's first acknowledgement. */
int64_t lag_meter_listed_bytes(int64_t master_offset, int64_t listed_offset);
/* True if n's latest listing had state=online, with or without an acknowledgement. */
bool lag_meter_was_online(const struct node *n);
/* Call after an INFO of n was stored. Updates the lag of n and of its replicas. */
void lag_meter_update(struct model *m, struct node *n);
/* Estimates when the master's stream passed `offset`. Returns 0 unless samples surround that time. */
int64_t lag_meter_passed_ms(const struct lag_meter *s, int64_t offset);
/* Qualifies s->delay_ms. The meter must have a mark. */
enum delay_bound lag_meter_bound(const struct lag_meter *s);

#endif
