#include "features/memkeys/pace.h"

#include "base/number.h"

#define COUNT_FIRST     10 /* a refusal or very long names then cost little */
#define COUNT_MOST      2000
#define SLOWED_FROM_US  (10 * PACE_BATCH_US)
#define LAGGING_REST_US 200000
#define REST_MOST_US    10000000

struct pace pace_start(bool is_master)
{
	return (struct pace){
	    .is_master = is_master, .round_trip_us = INT64_MAX, .count = COUNT_FIRST};
}

void pace_note_ping(struct pace *p, int64_t elapsed_us)
{
	p->round_trip_us = min_i64(p->round_trip_us, elapsed_us);
}

/* Delays only ever add time, so the fastest batch is closest to what a key costs. */
static int64_t next_count(const struct pace *p)
{
	double key_us = p->key_us[0];

	for (size_t i = 1; i < PACE_SAMPLES && i < p->batches; i++)
		key_us = p->key_us[i] < key_us ? p->key_us[i] : key_us;
	return clamp((int64_t)(PACE_BATCH_US / key_us), COUNT_FIRST,
		     min_i64(4 * p->count, COUNT_MOST));
}

int64_t pace_after_batch(struct pace *p, size_t keys, int64_t elapsed_us, bool replica_lags)
{
	pace_note_ping(p, elapsed_us);
	int64_t busy_us = max_i64(1, elapsed_us - p->round_trip_us);
	/* The server also rests while the replies and the next batch are on their way. */
	int64_t rest_us = busy_us * (p->is_master ? 3 : 1) - p->round_trip_us;

	p->key_us[p->batches++ % PACE_SAMPLES] = (double)busy_us / (double)(keys > 0 ? keys : 1);
	p->count = next_count(p);
	p->busy_us += ((double)busy_us - p->busy_us) / 8;
	return clamp(rest_us, replica_lags ? LAGGING_REST_US : 0, REST_MOST_US);
}

bool pace_is_slowed(const struct pace *p)
{
	return p->busy_us > SLOWED_FROM_US;
}
