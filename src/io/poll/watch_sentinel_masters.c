/* Polls SENTINEL MASTERS (900 bytes per master) only every few rounds when there are many masters
 * and nothing changes. A change shows in the Sentinel's INFO, which has each master's address,
 * state and member counts, or in an event, which a Sentinel publishes for a new setting or
 * epoch. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "io/redis/reply.h"

#define MANY_MASTERS    64
#define STABLE_ROUNDS   5
#define STABLE_MAX_MS   10000 /* upper limit for the extended interval */
#define STABLE_LISTS_MS 2000
#define AFTER_CHANGE_MS 10000
#define AFTER_ACTION_MS 60000 /* an action is verified from the Sentinels' replies */

void watch_sentinel_has_news(struct entry *e)
{
	e->masters_news_ms = e->watch->masters_news_ms = clock_mono_ms();
}

void watch_note_masters(struct entry *e, const struct reply *info)
{
	const char *first = info->str ? memmem(info->str, info->len, "\nmaster0:", 9) : NULL;
	uint64_t hash = first ? watch_hash(1, first, info->len - (size_t)(first - info->str)) : 0;

	if (hash == e->masters)
		return;
	e->masters = hash;
	watch_sentinel_has_news(e);
	watch_ask_once(e, ASK_SENTINEL_MASTERS);
}

static bool is_large_and_stable(const struct watch *w, int64_t changed_ms)
{
	int64_t now_ms = clock_mono_ms();

	return w->sentinel_groups > MANY_MASTERS && !ev_is_active(&w->hurry_timer) &&
	       now_ms - changed_ms > AFTER_CHANGE_MS &&
	       (w->acted_ms == 0 || now_ms - w->acted_ms > AFTER_ACTION_MS);
}

bool watch_masters_are_due(const struct entry *e)
{
	const struct watch *w = e->watch;
	int64_t rounds = STABLE_MAX_MS / w->config.interval_ms;

	if (rounds > STABLE_ROUNDS)
		rounds = STABLE_ROUNDS;
	if (rounds < 2 || e->masters == 0 || !e->events || !link_is_up(e->events) ||
	    !is_large_and_stable(w, e->masters_news_ms))
		return true;
	return (w->round + e->id) % (unsigned)rounds == 0;
}

unsigned watch_lists_every(const struct watch *w)
{
	return 2 * w->config.interval_ms <= STABLE_LISTS_MS &&
		       is_large_and_stable(w, w->masters_news_ms)
		   ? 2
		   : 1;
}
