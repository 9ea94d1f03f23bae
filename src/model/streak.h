/* Counts a recurring occurrence, such as restarts: how often it happened, and since when. */
#ifndef MODEL_STREAK_H
#define MODEL_STREAK_H

#include <stdbool.h>
#include <stdint.h>

/*
 * A series of restarts, silences, replica reconnections, failovers or failed saves ends after this
 * long without another one.
 */
#define RESTARTS_GAP_MS  600000
#define SILENCES_GAP_MS  600000
#define RELINKS_GAP_MS   60000
#define FAILOVERS_GAP_MS 600000
#define SAVES_GAP_MS     600000
/*
 * A replication link is flapping after at least RELINKS_LEAST reconnections that are spread over at
 * least RELINKS_LAST_MS. The time limit excludes a change of master, after which all replicas
 * reconnect within a few polls.
 */
#define RELINKS_LEAST   4
#define RELINKS_LAST_MS 8000

#define LOOP_LEAST     3
#define LOOP_GAPS_OVER 4

struct streak {
	int64_t count; /* number of occurrences in the streak; 0: none yet */
	int64_t first_ms, last_ms;
};

static inline bool streak_is_active(const struct streak *s, int64_t gap_ms, int64_t now_ms)
{
	return s->count > 0 && now_ms - s->last_ms <= gap_ms;
}

/* True from the third occurrence on, until four average intervals have passed without another. */
static inline bool streak_is_loop(const struct streak *s, int64_t gap_ms, int64_t now_ms)
{
	return s->count >= LOOP_LEAST && streak_is_active(s, gap_ms, now_ms) &&
	       now_ms - s->last_ms <= LOOP_GAPS_OVER * (s->last_ms - s->first_ms) / (s->count - 1);
}

static inline bool link_is_flapping(const struct streak *s, int64_t now_ms)
{
	return s->count >= RELINKS_LEAST && s->last_ms - s->first_ms >= RELINKS_LAST_MS &&
	       streak_is_active(s, RELINKS_GAP_MS, now_ms);
}

static inline void streak_add(struct streak *s, int64_t gap_ms, int64_t now_ms)
{
	if (!streak_is_active(s, gap_ms, now_ms))
		*s = (struct streak){.first_ms = now_ms};
	s->count++;
	s->last_ms = now_ms;
}

#endif
