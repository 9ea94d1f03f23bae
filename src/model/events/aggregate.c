/* What happens to many servers of a large deployment at once is a few events, not hundreds: the first ones are
 * told one by one, and within a second the others of a kind become one event that counts them. */
#include "model/events/event_ring.h"

#include <string.h>

#include "base/buf.h"

#define WINDOW_MS    1000
#define TOLD_ALONE   3    /* within the window, of all kinds below */
#define LOOK_BACK    512  /* events; bounds the search in a storm */
#define OTHERS_BYTES 4000 /* of the list of the others: some 200 addresses */

enum gathers {
	NEVER,
	SAME_WORDS, /* only what tells the same; details may differ in ages */
	ANY_WORDS
};

static const enum gathers gathers[EVENT_KIND_COUNT] = {
    [EVENT_LINK_LOST] = ANY_WORDS,           [EVENT_LINK_BACK] = ANY_WORDS,
    [EVENT_NODE_PFAIL] = ANY_WORDS,          [EVENT_NODE_PFAIL_OVER] = ANY_WORDS,
    [EVENT_NODE_FAIL] = ANY_WORDS,           [EVENT_NODE_FAIL_OVER] = ANY_WORDS,
    [EVENT_RESTARTED] = ANY_WORDS,           [EVENT_NODE_JOINED] = ANY_WORDS,
    [EVENT_NODE_LEFT] = ANY_WORDS,           [EVENT_SLOTS_MOVED] = ANY_WORDS,
    [EVENT_CLUSTER_EPOCH] = ANY_WORDS,       [EVENT_REPLICA_MOVED] = ANY_WORDS,
    [EVENT_ADDRESS_CHANGED] = ANY_WORDS,     [EVENT_RESYNC] = ANY_WORDS,
    [EVENT_OWN_ROLE_CHANGED] = SAME_WORDS,   [EVENT_REPLICA_STUCK] = SAME_WORDS,
    [EVENT_REPLICA_STUCK_OVER] = SAME_WORDS, [EVENT_REFUSED] = SAME_WORDS,
    [EVENT_REFUSED_OVER] = SAME_WORDS,
};

static bool takes(const struct event *e, const struct event_draft *d)
{
	return e->servers > 0 && !e->brief && e->kind == d->kind && e->severity == d->severity &&
	       (gathers[d->kind] == ANY_WORDS || (e->what == d->what && e->n[0] == d->n[0]));
}

struct event *event_crowd(struct event_log *log, const struct event_draft *d, bool *is_crowded)
{
	unsigned alone = 0;

	*is_crowded = false;
	if (!d->of_many || gathers[d->kind] == NEVER)
		return NULL;
	for (size_t back = 1; back <= log->count && back <= LOOK_BACK; back++) {
		struct event *e = &log->ring[(log->first + log->count - back) % log->capacity];

		if (d->mono_ms - e->mono_ms >= WINDOW_MS)
			break;
		if (e->deployment_id != d->deployment_id || gathers[e->kind] == NEVER)
			continue;
		if (takes(e, d))
			return e;
		alone += e->servers == 0;
	}
	*is_crowded = alone >= TOLD_ALONE;
	return NULL;
}

void event_crowd_join(struct event_log *log, struct event *e, const struct event_draft *d)
{
	struct buf others = BUF_INIT;

	e->servers++;
	e->last_ms = d->mono_ms;
	e->generation = log->generation;
	if (strlen(e->others) + strlen(d->addr) >= OTHERS_BYTES)
		return;
	buf_addf(&others, "%s%s%s", e->others, e->others[0] ? " " : "", d->addr);
	pool_drop(log->strings, e->others);
	e->others = pool_take(log->strings, buf_str(&others));
	buf_free(&others);
}
