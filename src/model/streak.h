/* Something that happens again and again: how often, and since when. */
#ifndef MODEL_STREAK_H
#define MODEL_STREAK_H

#include <stdbool.h>
#include <stdint.h>

/* It is over once it has not happened for so long. */
#define RESTARTS_GAP_MS  600000
#define RELINKS_GAP_MS   60000
#define FAILOVERS_GAP_MS 600000
#define SAVES_GAP_MS     600000
/* A change of masters makes each replica link anew, within a few looks. */
#define RELINKS_LEAST   4
#define RELINKS_LAST_MS 8000

struct streak {
	int64_t count; /* 0: never */
	int64_t first_ms, last_ms;
};

static inline bool streak_goes_on(const struct streak *s, int64_t gap_ms, int64_t now_ms)
{
	return s->count > 0 && now_ms - s->last_ms <= gap_ms;
}

static inline bool relinks_flap(const struct streak *s, int64_t now_ms)
{
	return s->count >= RELINKS_LEAST && s->last_ms - s->first_ms >= RELINKS_LAST_MS &&
	       streak_goes_on(s, RELINKS_GAP_MS, now_ms);
}

static inline void streak_note(struct streak *s, int64_t gap_ms, int64_t now_ms)
{
	if (!streak_goes_on(s, gap_ms, now_ms))
		*s = (struct streak){.first_ms = now_ms};
	s->count++;
	s->last_ms = now_ms;
}

#endif
