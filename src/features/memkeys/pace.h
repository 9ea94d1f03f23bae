/*
 * Decides how many keys a batch has, and how long the scan rests after it. The time until a batch's
 * last reply, less the network's round trip, counts as the server's. That includes any wait behind
 * other clients, so the scan takes less of a server that slows down.
 */
#ifndef MEMKEYS_PACE_H
#define MEMKEYS_PACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PACE_BATCH_US 2000
#define PACE_SAMPLES  16

struct pace {
	bool is_master;
	int64_t round_trip_us;       /* the shortest one */
	int64_t count;               /* for the next SCAN */
	double key_us[PACE_SAMPLES]; /* of the last batches; 0: none yet */
	size_t batches;
	double busy_us; /* of a batch, smoothed */
};

struct pace pace_start(bool is_master);
void pace_note_ping(struct pace *p, int64_t elapsed_us);
/* Call after a batch that listed and measured at least `keys` keys. Returns the rest before the next one. */
int64_t pace_after_batch(struct pace *p, size_t keys, int64_t elapsed_us, bool replica_lags);
/* True while batches take far longer than they should. */
bool pace_is_slowed(const struct pace *p);

#endif
