/*
 * Aggregates events that affect many servers of a large deployment at once. The first few are
 * logged individually; further events of one kind within a second merge into one event with a
 * count.
 */
#include "model/events/event_ring.h"

#include <string.h>

#include "base/buf.h"

#define WINDOW_MS         1000
#define INDIVIDUAL_MAX    3    /* events logged individually per window, over all mergeable kinds */
#define SEARCH_EVENTS_MAX 512  /* bounds the search during a flood of events */
#define OTHERS_BYTES      4000 /* size limit of the list of merged servers: about 200 addresses */

enum merge_rule {
	NEVER,
	SAME_VARIANT, /* merge only events with the same `what` and n[0] */
	ANY_VARIANT
};

static const enum merge_rule merge_rules[EVENT_KIND_COUNT] = {
    [EVENT_LINK_LOST] = ANY_VARIANT,           [EVENT_LINK_BACK] = ANY_VARIANT,
    [EVENT_NODE_PFAIL] = ANY_VARIANT,          [EVENT_NODE_PFAIL_OVER] = ANY_VARIANT,
    [EVENT_NODE_FAIL] = ANY_VARIANT,           [EVENT_NODE_FAIL_OVER] = ANY_VARIANT,
    [EVENT_RESTARTED] = ANY_VARIANT,           [EVENT_NODE_JOINED] = ANY_VARIANT,
    [EVENT_NODE_LEFT] = ANY_VARIANT,           [EVENT_SLOTS_MOVED] = ANY_VARIANT,
    [EVENT_CLUSTER_EPOCH] = ANY_VARIANT,       [EVENT_REPLICA_MOVED] = ANY_VARIANT,
    [EVENT_ADDRESS_CHANGED] = ANY_VARIANT,     [EVENT_RESYNC] = ANY_VARIANT,
    [EVENT_OWN_ROLE_CHANGED] = SAME_VARIANT,   [EVENT_REPLICA_STUCK] = SAME_VARIANT,
    [EVENT_REPLICA_STUCK_OVER] = SAME_VARIANT, [EVENT_REFUSED] = SAME_VARIANT,
    [EVENT_REFUSED_OVER] = SAME_VARIANT,
};

static bool can_merge(const struct event *e, const struct event_draft *d)
{
	if (e->servers == 0 || e->brief || e->kind != d->kind || e->severity != d->severity)
		return false;
	return merge_rules[d->kind] == ANY_VARIANT || (e->what == d->what && e->n[0] == d->n[0]);
}

struct event *event_crowd(struct event_log *log, const struct event_draft *d, bool *is_crowded)
{
	unsigned individual = 0;

	*is_crowded = false;
	if (!d->of_many || merge_rules[d->kind] == NEVER)
		return NULL;
	for (size_t back = 1; back <= log->count && back <= SEARCH_EVENTS_MAX; back++) {
		struct event *e = event_slot(log, log->count - back);

		if (d->mono_ms - e->mono_ms >= WINDOW_MS)
			break;
		if (e->deployment_id != d->deployment_id || merge_rules[e->kind] == NEVER)
			continue;
		if (can_merge(e, d))
			return e;
		individual += e->servers == 0;
	}
	*is_crowded = individual >= INDIVIDUAL_MAX;
	return NULL;
}

void event_crowd_join(struct event_log *log, struct event *e, const struct event_draft *d)
{
	struct buf others = BUF_INIT;

	e->servers++;
	if (event_is_of_link(e)) { /* it is minor only if all its parts are */
		e->n[LINK_IS_MINOR] &= d->n[LINK_IS_MINOR];
		if (e->n[LINK_SERVERS] > 0 && d->n[LINK_SERVERS] > 0)
			e->n[LINK_SERVERS] = d->n[LINK_SERVERS];
	}
	e->last_ms = d->mono_ms;
	e->generation = log->generation;
	if (strlen(e->others) + strlen(d->addr) >= OTHERS_BYTES)
		return;
	buf_addf(&others, "%s%s%s", e->others, e->others[0] ? " " : "", d->addr);
	pool_drop(log->strings, e->others);
	e->others = pool_take(log->strings, buf_str(&others));
	buf_free(&others);
}
