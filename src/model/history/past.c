#include "model/history/past.h"

#include <stdlib.h>
#include <string.h>

#include "model/events/event_ring.h"
#include "model/failover/failovers_store.h"

#define SAME_MOMENT_MS 10000 /* polls, uptimes and other hosts' clocks are inexact */
#define COMPARED_MAX   512

/* --- events ----------------------------------------------------------------------------------- */

/* Returns the kind under which a running redoubt would have logged the event. */
static enum event_kind live_kind(const struct event *e)
{
	if (e->kind != EVENT_BEFORE)
		return e->kind;
	return e->what == WHAT_PROMOTION ? EVENT_OWN_ROLE_CHANGED
	       : e->what == WHAT_RESYNC  ? EVENT_RESYNC
					 : EVENT_RESTARTED;
}

static bool is_same_event(const struct event *a, const struct event *b)
{
	if (live_kind(a) != live_kind(b) || a->deployment_id != b->deployment_id ||
	    (a->what == WHAT_PROMOTION) != (b->what == WHAT_PROMOTION))
		return false;
	return (a->node_id != 0 && a->node_id == b->node_id) || strcmp(a->addr, b->addr) == 0;
}

/* *from is the first index that can match e or a later event. */
static struct event *find_event(struct event_log *log, size_t *from, const struct event *e)
{
	while (*from < log->count && event_slot(log, *from)->mono_ms < e->mono_ms - SAME_MOMENT_MS)
		++*from;
	for (size_t i = *from; i < log->count && i < *from + COMPARED_MAX; i++) {
		struct event *known = event_slot(log, i);
		bool is_upper_bound = known->kind == EVENT_BEFORE && e->kind != EVENT_BEFORE &&
				      known->n[BEFORE_IS_BOUND];

		if ((known->mono_ms <= e->mono_ms + SAME_MOMENT_MS || is_upper_bound) &&
		    is_same_event(known, e))
			return known;
	}
	return NULL;
}

static void swap_with_next(struct event_log *log, size_t index)
{
	struct event *a = event_slot(log, index), *b = event_slot(log, index + 1), first = *a;

	*a = *b;
	*b = first;
	a->seq--;
	b->seq++;
	a->generation = b->generation = log->generation;
}

static void replace_event(struct event_log *log, struct event *inferred, const struct event *e)
{
	uint64_t seq = inferred->seq;
	size_t i = log->count - 1 - (size_t)(log->last_seq - seq);

	event_clear(log, inferred);
	event_copy(log, inferred, e);
	inferred->seq = seq;
	inferred->generation = log->generation;
	for (; i > 0 && event_slot(log, i - 1)->mono_ms > e->mono_ms; i--)
		swap_with_next(log, i - 1);
	for (; i + 1 < log->count && event_slot(log, i + 1)->mono_ms < e->mono_ms; i++)
		swap_with_next(log, i);
}

static size_t keep_unknown(struct event_log *log, struct event *events, size_t count)
{
	size_t kept = 0, from = 0;

	for (size_t i = 0; i < count; i++) {
		struct event *known = find_event(log, &from, &events[i]);

		if (!known)
			events[kept++] = events[i];
		else if (known->kind == EVENT_BEFORE && events[i].kind != EVENT_BEFORE)
			replace_event(log, known, &events[i]);
	}
	return kept;
}

/* An event was inserted before the one that had the number `seq`. */
static void renumber_failovers(struct model *m, uint64_t seq)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++) {
		f->first_seq += f->first_seq >= seq;
		f->last_seq += f->last_seq >= seq;
	}
}

/* Merges from the end, so that each event moves once. */
static void merge_events(struct model *m, const struct event *events, size_t count)
{
	struct event_log *log = m->events;

	for (size_t i = 0; i < count; i++)
		event_log_room(log);
	log->last_seq += count;
	for (size_t to = log->count; count > 0 && to-- > 0;) {
		struct event *at = event_slot(log, to), e = events[count - 1];
		uint64_t seq = log->last_seq - (log->count - 1 - to);

		if (to >= count && event_slot(log, to - count)->mono_ms > e.mono_ms) {
			*at = *event_slot(log, to - count);
		} else {
			e.inserted_at = log->last_seq;
			event_copy(log, at, &e);
			renumber_failovers(m, seq - --count);
		}
		at->seq = seq;
		at->generation = log->generation;
	}
}

size_t past_events_max(const struct model *m)
{
	return m->events->capacity / 4;
}

size_t past_add_events(struct model *m, struct event *events, size_t count)
{
	size_t limit = past_events_max(m);

	if (count == 0)
		return 0;
	if (count > limit) {
		events += count - limit;
		count = limit;
	}
	m->events->generation++;
	m->events->cuts++;
	m->changed |= TOPIC_EVENTS;
	count = keep_unknown(m->events, events, count);
	merge_events(m, events, count);
	return count;
}

/* --- failovers -------------------------------------------------------------------------------- */

static int64_t moment_of(const struct failover_record *f)
{
	return failover_replaced_ms(f) != 0 ? failover_replaced_ms(f) : failover_end_ms(f);
}

static bool is_same_failover(const struct model *m, const struct failover_record *known,
			     const struct failover_record *f)
{
	int64_t later_ms = moment_of(known) - moment_of(f);

	if (known->deployment_id != f->deployment_id)
		return false;
	if (!known->over || failover_replaced_ms(f) == 0)
		return known->group_id == f->group_id &&
		       (!known->over || failover_replaced_ms(known) == 0) &&
		       (known->origin == FAILOVER_LOGGED
			    ? llabs(later_ms) < SAME_MOMENT_MS &&
				  strcmp(known->leader, f->leader) == 0
			    : moment_of(f) >= failover_begin_ms(known) - SAME_MOMENT_MS &&
				  failover_begin_ms(f) <= failover_end_ms(known) + SAME_MOMENT_MS);
	if (failover_replaced_ms(known) == 0 ||
	    !(failover_same_node(m, known->new_master_id, f->new_master_id) ||
	      strcmp(known->new_master, f->new_master) == 0))
		return false;
	if (known->origin == FAILOVER_INFERRED_BEFORE || f->origin == FAILOVER_INFERRED_AFTER)
		return later_ms >= -SAME_MOMENT_MS;
	if (known->origin == FAILOVER_INFERRED_AFTER || f->origin == FAILOVER_INFERRED_BEFORE)
		return later_ms <= SAME_MOMENT_MS;
	return llabs(later_ms) <= SAME_MOMENT_MS;
}

/* Ids rise with the position, so they stay in place. */
static void swap_with_older(struct model *m, size_t age)
{
	struct failover_record *a = failover_recent(m, age), *b = failover_recent(m, age + 1);
	struct failover_record newer = *a;

	*a = *b;
	*b = newer;
	b->id = a->id;
	a->id = newer.id;
}

static void find_events(const struct model *m, struct failover_record *f)
{
	int64_t begin_ms = failover_begin_ms(f), end_ms = failover_end_ms(f);

	f->first_seq = f->last_seq = 0;
	for (size_t i = 0; i < m->events->count && event_slot(m->events, i)->mono_ms <= end_ms;
	     i++) {
		const struct event *e = event_slot(m->events, i);

		if (e->mono_ms < begin_ms || e->deployment_id != f->deployment_id)
			continue;
		f->first_seq = f->first_seq != 0 ? f->first_seq : e->seq;
		f->last_seq = e->seq;
	}
}

void past_add_failover(struct model *m, struct failover_record *f)
{
	struct failover_record *at;
	size_t age = 0;

	while ((at = failover_recent(m, age)) && !is_same_failover(m, at, f))
		age++;
	if (at ? !failover_is_inferred(at) || failover_is_inferred(f)
	       : m->failover_count == FAILOVERS_MAX) {
		failover_free_arrays(f);
		return;
	}
	if (!at) {
		age = 0;
		at = failover_add(m);
		at->id = ++m->last_failover_id;
	}
	failover_free_arrays(at);
	find_events(m, f);
	f->id = at->id;
	f->wall_ms = model_wall_ms(m, failover_begin_ms(f));
	*at = *f;
	for (; age + 1 < m->failover_count && moment_of(failover_recent(m, age + 1)) > moment_of(f);
	     age++)
		swap_with_older(m, age);
	m->changed |= TOPIC_EVENTS | TOPIC_HEALTH;
}
