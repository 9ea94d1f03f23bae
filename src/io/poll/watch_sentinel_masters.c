/* SENTINEL MASTERS has 900 bytes of each master, and every Sentinel is asked each round. Its INFO, which is asked
 * anyway, has a line of each: the address, the state, how many replicas and Sentinels it knows. With hundreds of
 * masters, while those lines stay as they are and the Sentinel publishes nothing, as it does when a setting or an
 * epoch changes, the long answer comes every few rounds. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "io/redis/reply.h"

#define MANY_MASTERS    64
#define CALM_ROUNDS     5
#define CALM_MS         10000 /* not longer than that, whatever the interval is */
#define CALM_LISTS_MS   2000
#define AFTER_NEWS_MS   10000
#define AFTER_ACTION_MS 60000 /* it is followed by what the Sentinels say */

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

/* Since that piece of news. */
static bool is_calm(const struct watch *w, int64_t news_ms)
{
	int64_t now_ms = clock_mono_ms();

	return w->sentinel_groups > MANY_MASTERS && !ev_is_active(&w->hurry_timer) &&
	       now_ms - news_ms > AFTER_NEWS_MS &&
	       (w->acted_ms == 0 || now_ms - w->acted_ms > AFTER_ACTION_MS);
}

bool watch_masters_are_due(const struct entry *e)
{
	const struct watch *w = e->watch;
	int64_t rounds = CALM_MS / w->config.interval_ms;

	if (rounds > CALM_ROUNDS)
		rounds = CALM_ROUNDS;
	if (rounds < 2 || e->masters == 0 || !e->events || !link_is_up(e->events) ||
	    !is_calm(w, e->masters_news_ms))
		return true;
	return (w->round + e->id) % (unsigned)rounds == 0;
}

unsigned watch_lists_every(const struct watch *w)
{
	return 2 * w->config.interval_ms <= CALM_LISTS_MS && is_calm(w, w->masters_news_ms) ? 2 : 1;
}
