#include "model/history/history_import.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/events/event_ring.h"
#include "model/failover/failovers.h"
#include "model/history/history_import_private.h"
#include "model/hooks.h"
#include "model/series.h"
#include "model/store.h"

/* Until a group of today turns out to be one of then. */
#define OLD_IDS       0x40000000u
#define SAME_CLOCK_MS 5000  /* the machine was not started anew meanwhile */
#define GAP_MS        3000  /* a shorter one is none */
#define JUST_NOW_MS   60000 /* a failover may go on for so long */

/* Where a failover's observer was. */
struct adopted_observer {
	uint32_t failover_id;
	size_t index;
	struct endpoint addr;
};

struct adopted {
	int64_t until_ms, until_wall_ms;
	bool was_just_now;           /* the session before ended */
	bool goes_on;                /* it did not end, but is another's */
	struct import_group *groups; /* by id */
	size_t count, cap;
	struct adopted_observer *observers;
	size_t observer_count, observer_cap;
	uint32_t last_failover_id; /* of those that were taken over */
	uint64_t last_seq;         /* of the log, when they were */
	struct import_graphs *graphs;
	struct import_members *members;
	struct import_nodes *nodes;
	struct import_slots *slots;
	struct import_lost_writes *kept;
	unsigned settled;     /* deployments */
	uint32_t gap_told_of; /* the last of them whose gap is in the log */
};

void adopted_free(struct adopted *a)
{
	if (!a)
		return;
	import_graphs_free(a->graphs);
	import_members_free(a->members);
	import_slots_free(a->slots);
	import_lost_writes_free(a->kept);
	import_nodes_free(a->nodes);
	free(a->groups);
	free(a->observers);
	free(a);
}

/* --- taking it ----------------------------------------------------------------------------------- */

static int by_id(const void *a, const void *b)
{
	const struct import_group *x = a, *y = b;

	return x->id < y->id ? -1 : x->id > y->id;
}

/* here: by ids of then, the deployments of today. */
static void take_groups(struct adopted *a, const struct model *old, const uint32_t *here)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(old, &cursor)))
		for (size_t i = 0; here[d->id] != 0 && i < d->group_count; i++) {
			const struct group *g = d->groups[i];
			const struct node *master = model_node(old, g->master_id);
			struct import_group *to;

			a->groups = mem_grow(a->groups, &a->cap, a->count + 1, sizeof(*a->groups));
			to = &a->groups[a->count++];
			*to = (struct import_group){
			    .deployment_id = here[d->id], .id = g->id, .epoch = import_epoch(d, g)};
			text_format(to->name, sizeof(to->name), "%s", g->name);
			if (master)
				to->master = master->addr;
		}
	if (a->count > 0)
		qsort(a->groups, a->count, sizeof(*a->groups), by_id);
}

/* Of an id that events and failovers have until their group is known; NULL: it is none of these. */
static struct import_group *group_then(const struct adopted *a, uint32_t id)
{
	const struct import_group key = {.id = id - OLD_IDS};

	if (id < OLD_IDS || a->count == 0)
		return NULL;
	return bsearch(&key, a->groups, a->count, sizeof(*a->groups), by_id);
}

/* shift_ms: from their clock to ours. */
static void take_event(struct model *m, const struct event *from, uint32_t deployment_id,
		       int64_t shift_ms)
{
	struct event *e = event_log_room(m->events);
	struct import_group *group;

	event_copy(m->events, e, from);
	e->mono_ms += shift_ms;
	e->last_ms += shift_ms;
	for (size_t k = 0; k < e->source_count; k++)
		e->sources[k].mono_ms += shift_ms;
	e->deployment_id = deployment_id;
	e->group_id += e->group_id ? OLD_IDS : 0;
	e->node_id = 0;
	e->seq = ++m->events->last_seq;
	e->generation = ++m->events->generation;
	group = group_then(m->adopted, e->group_id);
	if (group)
		group->has_events = true;
}

/* Returns our last one after each of theirs: to be freed. */
static uint64_t *take_events(struct model *m, const struct model *old, const uint32_t *here,
			     int64_t shift_ms)
{
	const struct event_log *from = model_events(old);
	size_t count = event_log_count(from);
	uint64_t *last = mem_alloc((count + 1) * sizeof(*last));

	for (size_t i = 0; i < count; i++) {
		const struct event *e = event_log_at(from, i);

		if (e->deployment_id == 0 ||
		    (e->deployment_id <= old->deployment_count && here[e->deployment_id] != 0))
			take_event(m, e, here[e->deployment_id], shift_ms);
		last[i + 1] = m->events->last_seq;
	}
	return last;
}

/* Where the events up to theirs of that number end here. */
static uint64_t seq_now(const struct model *old, const uint64_t *last, uint64_t seq)
{
	const struct event *oldest = event_log_at(model_events(old), 0);

	if (!oldest || seq < oldest->seq)
		return 0;
	return seq - oldest->seq < event_log_count(model_events(old)) ? last[seq - oldest->seq + 1]
								      : 0;
}

static void *copy_of(const void *items, size_t count, size_t size)
{
	void *copy = mem_alloc((count + 1) * size);

	if (count > 0)
		memcpy(copy, items, count * size);
	return copy;
}

/* Ids of then are those of other nodes now. */
static void take_members(struct adopted *a, const struct model *old, struct failover_record *f)
{
	for (size_t i = 0; i < f->replica_count; i++)
		f->replicas[i].node_id = 0;
	for (size_t i = 0; i < f->observer_count; i++) {
		const struct node *n = model_node(old, f->observers[i].node_id);

		f->observers[i].node_id = 0;
		if (!n)
			continue;
		a->observers = mem_grow(a->observers, &a->observer_cap, a->observer_count + 1,
					sizeof(*a->observers));
		a->observers[a->observer_count++] =
		    (struct adopted_observer){.failover_id = f->id, .index = i, .addr = n->addr};
	}
}

static void take_failovers(struct model *m, const struct model *old, const uint32_t *here,
			   const uint64_t *last)
{
	for (size_t i = 0; i < model_failover_count(old); i++) {
		const struct failover_record *from = model_failover_at(old, i);
		struct failover_record *f;

		if (from->deployment_id > old->deployment_count || here[from->deployment_id] == 0)
			continue;
		f = failover_add(m);
		*f = *from;
		f->id = ++m->last_failover_id;
		f->replicas = copy_of(from->replicas, f->replica_count, sizeof(*f->replicas));
		f->observers = copy_of(from->observers, f->observer_count, sizeof(*f->observers));
		take_members(m->adopted, old, f);
		f->deployment_id = here[from->deployment_id];
		f->group_id += OLD_IDS;
		f->old_master_id = f->new_master_id = f->leader_id = 0;
		f->first_seq = from->first_seq ? seq_now(old, last, from->first_seq) : 0;
		f->last_seq = seq_now(old, last, f->last_seq);
		f->over = true;
		if (f->endpoints == FOLLOW_PENDING)
			f->endpoints = FOLLOW_UNWATCHED;
	}
	m->failovers_live = 0;
	m->adopted->last_failover_id = m->last_failover_id;
}

/* What an earlier look at the same session gave: a later one has it, too. */
static void forget(struct model *m)
{
	if (!m->adopted)
		return;
	adopted_free(m->adopted);
	m->adopted = NULL;
	event_log_clear(m->events);
	m->events->last_seq = 0;
	failovers_clear(m);
}

bool history_import(struct model *m, struct model *old, int64_t old_now_ms, int64_t old_wall_ms,
		    int64_t now_ms, int64_t wall_ms)
{
	int64_t shift_ms = (old_wall_ms - old_now_ms) - (wall_ms - now_ms);
	bool same_clock = shift_ms < SAME_CLOCK_MS && shift_ms > -SAME_CLOCK_MS;
	uint32_t *here = import_map_deployments(m, old);
	uint64_t *last;

	if (!here)
		return false;
	if (m->adopted && m->adopted->last_seq != m->events->last_seq) {
		free(here);
		return false;
	}
	forget(m);
	m->adopted = mem_alloc(sizeof(*m->adopted));
	m->adopted->until_wall_ms = old_wall_ms;
	m->adopted->until_ms = now_ms - (wall_ms - old_wall_ms);
	m->adopted->was_just_now = wall_ms - old_wall_ms < JUST_NOW_MS;
	take_groups(m->adopted, old, here);
	m->adopted->members = import_members_extract(old, here);
	m->adopted->nodes = import_nodes_extract(old, here);
	m->adopted->slots = import_slots_extract(old, here, m->adopted->nodes);
	m->adopted->kept = import_lost_writes_extract(old, here, shift_ms, now_ms);
	last = take_events(m, old, here, shift_ms);
	/* Their times are all by the old clock, which a restart of the machine ended. */
	if (same_clock) {
		take_failovers(m, old, here, last);
		m->adopted->graphs = import_graphs_extract(old, here, now_ms);
	}
	m->adopted->last_seq = m->events->last_seq;
	m->changed |= TOPIC_EVENTS;
	free(last);
	free(here);
	return true;
}

void history_import_set_running(struct model *m)
{
	if (m->adopted)
		m->adopted->goes_on = true;
}

void history_import_drop_lost_writes(struct model *m)
{
	if (!m->adopted)
		return;
	import_lost_writes_free(m->adopted->kept);
	m->adopted->kept = NULL;
}

/* --- whose it is now ----------------------------------------------------------------------------- */

/* Where Sentinels name it, by that; else a shard or plain set is where its old master is. */
static const struct group *group_now(const struct model *m, const struct deployment *d,
				     const struct import_group *then)
{
	const struct node *master;

	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, then->name) == 0)
			return d->groups[i];
	master = model_find_node(m, d->id, &then->master);
	return master ? model_group(m, master->group_id) : NULL;
}

uint32_t import_member_id(const struct model *m, const struct deployment *d, const char *addr)
{
	const struct node *n = NULL;
	struct endpoint e;

	if (addr[0] && endpoint_parse(&e, addr, 0))
		n = model_find_node(m, d->id, &e);
	return n ? n->id : 0;
}

static void give_members(const struct model *m, const struct deployment *d,
			 struct failover_record *f)
{
	for (size_t i = 0; i < f->replica_count; i++)
		f->replicas[i].node_id = import_member_id(m, d, f->replicas[i].addr);
	for (size_t i = 0; i < m->adopted->observer_count; i++) {
		const struct adopted_observer *o = &m->adopted->observers[i];
		const struct node *n = model_find_node(m, d->id, &o->addr);

		if (o->failover_id == f->id && o->index < f->observer_count)
			f->observers[o->index].node_id = n ? n->id : 0;
	}
}

static void give_failovers(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < m->failover_count; i++) {
		struct failover_record *f = &m->failovers[(m->failover_first + i) % FAILOVERS_MAX];
		const struct import_group *then = group_then(m->adopted, f->group_id);

		if (!then || then->deployment_id != d->id)
			continue;
		f->group_id = then->now ? then->now->id : f->group_id;
		f->old_master_id = import_member_id(m, d, f->old_master);
		f->new_master_id = import_member_id(m, d, f->new_master);
		f->leader_id = import_member_id(m, d, f->leader);
		give_members(m, d, f);
		if (then->now && m->adopted->was_just_now)
			import_merge_failover(m, f, m->adopted->last_failover_id,
					      m->adopted->until_ms);
	}
}

static void give_events(struct model *m, const struct deployment *d)
{
	struct event_log *log = m->events;

	log->generation++;
	for (size_t i = 0; i < log->count; i++) {
		struct event *e = &log->ring[(log->first + i) % log->capacity];
		const struct import_group *then = group_then(m->adopted, e->group_id);

		if (!then || then->deployment_id != d->id)
			continue;
		e->group_id = then->now ? then->now->id : 0;
		e->node_id = import_member_id(m, d, e->addr);
		e->generation = log->generation;
	}
}

static void tell_gap(struct model *m, const struct deployment *d)
{
	int64_t to_wall_ms = m->wall_ms - (m->now_ms - d->complete_ms);
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], detail[2 * CLOCK_ISO_BYTES + 8];

	if (m->adopted->gap_told_of == d->id)
		return;
	m->adopted->gap_told_of = d->id;
	snprintf(detail, sizeof(detail), "%s to %s",
		 clock_format_hms(m->adopted->until_wall_ms, from),
		 clock_format_hms(to_wall_ms, to));
	model_event(m, &(struct event_args){.kind = EVENT_UNWATCHED,
					    .deployment_id = d->id,
					    .subject = d->name,
					    .addr = "",
					    .detail = detail});
}

void import_log_change(struct model *m, const struct deployment *d, const struct group *g,
		       const char *what)
{
	char detail[SENTENCE_BYTES];

	tell_gap(m, d);
	text_format(detail, sizeof(detail), EVENT_DETAIL_MEANWHILE "%s", what);
	model_event(m, &(struct event_args){.kind = EVENT_UNWATCHED,
					    .deployment_id = d->id,
					    .group_id = g ? g->id : 0,
					    .subject = g ? g->name : d->name,
					    .addr = "",
					    .what = WHAT_CHANGE,
					    .detail = detail});
}

static bool has_gap(const struct model *m, const struct deployment *d)
{
	return !m->adopted->goes_on && d->complete_ms - m->adopted->until_ms >= GAP_MS;
}

static void tell_changes(struct model *m, const struct deployment *d)
{
	const struct adopted *a = m->adopted;
	const struct import_group *any = NULL;

	for (size_t i = 0; i < a->count; i++) {
		const struct import_group *then = &a->groups[i];

		if (then->deployment_id != d->id)
			continue;
		if (!d->cluster)
			import_log_group_changes(m, d, then);
		else if (!any || !any->now)
			any = then;
	}
	if (any)
		import_log_cluster_changes(m, d, any, a->slots);
}

/* Two targets of then may have turned out to be one deployment. */
static bool is_of(const struct model *m, const struct import_group *then,
		  const struct deployment *d)
{
	return then->deployment_id == d->id ||
	       (!model_deployment(m, then->deployment_id) && group_now(m, d, then));
}

unsigned history_import_linked_count(const struct model *m)
{
	return m->adopted ? m->adopted->settled : 0;
}

static void drop_past(struct model *m, const struct deployment *d)
{
	struct adopted *a = m->adopted;
	struct import_range past = {.deployment_id = d->id,
				    .is_all = true,
				    .last_seq = a->last_seq,
				    .last_failover_id = a->last_failover_id};

	for (size_t i = 0; i < a->count; i++)
		past.is_all = past.is_all && a->groups[i].deployment_id == d->id;
	import_drop(m, &past);
	/* A target got the graphs of who was at its address. */
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);

		if (!n->is_target)
			continue;
		free(n->series);
		n->series = NULL;
	}
	a->settled++;
}

void history_import_resolve(struct model *m, const struct deployment *d)
{
	struct adopted *a = m->adopted;
	bool known = false, has_events = false;

	if (a && import_members_are_unrelated(a->members, m, d)) {
		drop_past(m, d);
		return;
	}
	for (size_t i = 0; a && i < a->count; i++) {
		struct import_group *then = &a->groups[i];

		if (!is_of(m, then, d))
			continue;
		import_nodes_move(a->nodes, then->deployment_id, d->id);
		then->deployment_id = d->id;
		then->now = group_now(m, d, then);
		then->is_settled = true;
		import_lost_writes_apply(a->kept, m, d, then);
		known = true;
		has_events = has_events || then->has_events;
	}
	if (has_events)
		give_events(m, d);
	if (known) {
		a->settled++;
		give_failovers(m, d);
		if (has_gap(m, d))
			tell_gap(m, d);
		tell_changes(m, d);
	}
}

void history_import_observe(struct model *m, const struct observation *obs)
{
	/* A value holds until the next one is late: the last one of then must not hold now. */
	int64_t until_ms = m->now_ms - m->late_after_ms - 3 * SERIES_STEP_MS;

	if (m->adopted && m->adopted->graphs && obs->question == ASK_INFO)
		import_graphs_apply(m->adopted->graphs, node_get(m, obs->node_id), until_ms);
}

int64_t history_import_watched_until(const struct model *m, const struct deployment *d)
{
	const struct adopted *a = m->adopted;

	for (size_t i = 0; a && i < a->count; i++)
		if (a->groups[i].is_settled && a->groups[i].deployment_id == d->id)
			return a->until_ms;
	return INT64_MIN;
}

bool history_import_node_restarted(const struct model *m, const struct node *n, int64_t started_ms)
{
	const struct import_node *then =
	    import_node_at(m->adopted->nodes, n->deployment_id, &n->addr);

	if (then && then->run_id[0] && n->run_id[0])
		return strcmp(then->run_id, n->run_id) != 0;
	return started_ms > m->adopted->until_ms;
}
