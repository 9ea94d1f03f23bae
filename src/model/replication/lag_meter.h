/* Measures replication lag from the offsets that a replica and its master report themselves.
 *
 * The offset that a master lists for a replica is acknowledged only once a second, so it overstates
 * the lag by up to one second of writes. The replica's own offset is exact, but is sampled at
 * another time than the master's. The meter pairs each replica sample with the nearest master
 * sample, and corrects for the writes in between. Read the result with lag_measured (lag.h). */
#ifndef REPLICATION_LAG_METER_H
#define REPLICATION_LAG_METER_H

#include "model/model.h"

/* Replicas are polled this long after their masters. A shorter lag is measured as 0. */
#define LAG_RESOLUTION_MS 20

/* Call after an INFO of n was stored. Updates the lag of n and of its replicas. */
void lag_meter_update(struct model *m, struct node *n);

#endif
