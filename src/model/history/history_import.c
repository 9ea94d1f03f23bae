/* Imports the previous session into a new model (history_import.h). */
#include "model/history/history_import.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/contact.h"
#include "model/events/event_ring.h"
#include "model/failover/failovers.h"
#include "model/failover/failovers_store.h"
#include "model/history/history_import_private.h"
#include "model/history/import_peaks.h"
#include "model/hooks.h"
#include "model/series.h"
#include "model/store.h"

/* --- nodes ------------------------------------------------------------------------------------ */

struct import_nodes {
	struct import_node *items;
	size_t count, cap;
};

static int by_address(const void *a, const void *b)
{
	const struct import_node *x = a, *y = b;
	int order = endpoint_compare(&x->addr, &y->addr);

	if (order != 0)
		return order;
	return (x->deployment_id > y->deployment_id) - (x->deployment_id < y->deployment_id);
}

static void add_node(struct import_nodes *a, const struct node *n, uint32_t deployment_id)
{
	struct import_node *to;

	to = MEM_APPEND(a->items, a->count, a->cap);
	*to = (struct import_node){
	    .deployment_id = deployment_id, .group_id = n->group_id, .addr = n->addr};
	memcpy(to->run_id, n->run_id, sizeof(to->run_id));
	to->answer = n->answer;
}

static struct import_nodes *import_nodes_extract(const struct model *old,
						 const uint32_t *deployment_map)
{
	struct import_nodes *a = mem_alloc(sizeof(*a));

	FOR_EACH_MODEL_NODE(n, old)
		if (deployment_map[n->deployment_id] != 0)
			add_node(a, n, deployment_map[n->deployment_id]);
	mem_sort(a->items, a->count, sizeof(*a->items), by_address);
	return a;
}

/* accepts NULL */
static void import_nodes_free(struct import_nodes *a)
{
	if (a)
		free(a->items);
	free(a);
}

/* Moves the imported nodes of deployment `from` to deployment `to`, after the two were merged.
 * Does not sort again, because slot ranges point to the items. The order holds unless both
 * deployments share an address. */
static void import_nodes_move(struct import_nodes *a, uint32_t from, uint32_t to)
{
	for (size_t i = 0; a && from != to && i < a->count; i++)
		if (a->items[i].deployment_id == from)
			a->items[i].deployment_id = to;
}

const struct import_node *import_node_at(const struct import_nodes *a, uint32_t deployment_id,
					 const struct endpoint *addr)
{
	const struct import_node key = {.deployment_id = deployment_id, .addr = *addr};

	return a->count > 0 ? bsearch(&key, a->items, a->count, sizeof(key), by_address) : NULL;
}

/* --- the last ten minutes of each node's graphs ----------------------------------------------- */

struct graph {
	struct endpoint addr;
	uint32_t deployment_id; /* id in the current session */
	struct series *series;
};

struct import_graphs {
	struct graph *items; /* sorted by address */
	size_t count, cap;
};

static int by_addr(const void *a, const void *b)
{
	const struct graph *x = a, *y = b;

	return endpoint_compare(&x->addr, &y->addr);
}

static void move_graph(struct import_graphs *a, struct node *n, uint32_t deployment_id)
{
	*MEM_APPEND(a->items, a->count, a->cap) =
	    (struct graph){.addr = n->addr, .deployment_id = deployment_id, .series = n->series};
	n->series = NULL;
}

static struct import_graphs *import_graphs_extract(struct model *old,
						   const uint32_t *deployment_map, int64_t now_ms)
{
	struct import_graphs *a = mem_alloc(sizeof(*a));

	for (size_t i = 0; i < old->node_count; i++) {
		struct node *n = old->nodes[i];

		if (!n || !n->series || deployment_map[n->deployment_id] == 0 ||
		    !series_is_recent(n->series, now_ms))
			continue;
		series_fill(n->series, old->late_after_ms);
		move_graph(a, n, deployment_map[n->deployment_id]);
	}
	mem_sort(a->items, a->count, sizeof(*a->items), by_addr);
	return a;
}

/* Moves the previous session's graphs for n's address into n, up to until_ms. n may be NULL. */
static void import_graphs_apply(struct import_graphs *a, struct node *n, int64_t until_ms)
{
	struct graph key, *found;

	if (!n || a->count == 0)
		return;
	key.addr = n->addr;
	found = bsearch(&key, a->items, a->count, sizeof(*a->items), by_addr);
	if (!found || !found->series || found->deployment_id != n->deployment_id)
		return;
	series_cut(found->series, until_ms);
	series_merge(&n->series, &found->series);
	series_free(found->series);
	found->series = NULL;
}

/* accepts NULL */
static void import_graphs_free(struct import_graphs *a)
{
	for (size_t i = 0; a && i < a->count; i++)
		series_free(a->items[i].series);
	if (a)
		free(a->items);
	free(a);
}

/* --- a failover that began in the previous session and continued in this one ------------------ */

/* Maximum time from the failover's last step to the end of the previous session. */
#define MERGE_WINDOW_MS 10000

static int64_t last_step_ms(const struct failover_record *f)
{
	int64_t last_ms = 0;

	for (int step = 0; step < STEP_COUNT; step++) {
		last_ms = f->step_ms[step] > last_ms ? f->step_ms[step] : last_ms;
		last_ms = f->step_last_ms[step] > last_ms ? f->step_last_ms[step] : last_ms;
	}
	return last_ms;
}

static void merge_time(int64_t *at_ms, int64_t later_ms)
{
	if (*at_ms == 0)
		*at_ms = later_ms;
}

static void merge_steps(struct failover_record *f, const struct failover_record *later)
{
	for (int step = 0; step < STEP_COUNT; step++) {
		if (f->step_ms[step] != 0 || later->step_ms[step] == 0)
			continue;
		f->step_ms[step] = later->step_ms[step];
		f->step_last_ms[step] = later->step_last_ms[step];
		f->step_sources[step] = later->step_sources[step];
	}
	merge_time(&f->demoted_ms, later->demoted_ms);
}

static void merge_members(const struct model *m, struct failover_record *f,
			  const struct failover_record *later)
{
	for (size_t i = 0; i < later->replica_count; i++) {
		struct failover_replica *r = failover_replica(m, f, later->replicas[i].node_id);

		if (!r)
			continue;
		merge_time(&r->sent_ms, later->replicas[i].sent_ms);
		merge_time(&r->done_ms, later->replicas[i].done_ms);
	}
	for (size_t i = 0; i < later->observer_count; i++) {
		const struct failover_observer *from = &later->observers[i];
		struct failover_observer *o = failover_observer(m, f, from->node_id);

		if (!o)
			continue;
		merge_time(&o->sdown_ms, from->sdown_ms);
		merge_time(&o->odown_ms, from->odown_ms);
		merge_time(&o->voted_ms, from->voted_ms);
		merge_time(&o->switched_ms, from->switched_ms);
	}
}

static void merge_record(const struct model *m, struct failover_record *f,
			 const struct failover_record *later)
{
	merge_steps(f, later);
	merge_members(m, f, later);
	if (!f->new_master[0]) {
		f->new_master_id = later->new_master_id;
		memcpy(f->new_master, later->new_master, sizeof(f->new_master));
	}
	if (!f->leader[0]) {
		f->leader_id = later->leader_id;
		memcpy(f->leader, later->leader, sizeof(f->leader));
	}
	if (later->last_seq > f->last_seq)
		f->last_seq = later->last_seq;
	if (f->over)
		return;
	f->phase = later->phase;
	f->phase_ms = later->phase_ms;
	f->over = later->over || f->step_ms[STEP_ENDED] != 0;
	f->over_ms = later->over ? later->over_ms : f->step_ms[STEP_ENDED];
	if (f->step_ms[STEP_ENDED] == 0)
		failover_set_abort(f, later->abort_cause);
}

/* A failover that began after f ended, or that redoubt started, is a separate failover. */
static bool is_same(const struct failover_record *f, const struct failover_record *later)
{
	return later->group_id == f->group_id && later->cause != CAUSE_REDOUBT &&
	       (f->step_ms[STEP_ENDED] == 0 || later->step_ms[STEP_TRY] <= f->step_ms[STEP_ENDED]);
}

/* Completes the imported failover f, which was still running when this session began, with this
 * session's records of the same failover. Those records have ids above last_id. f->group_id must
 * already be the group's id in this session. */
static void import_merge_failover(struct model *m, struct failover_record *f, uint32_t last_id,
				  int64_t until_ms)
{
	const struct failover_record *later;

	if (last_step_ms(f) < until_ms - MERGE_WINDOW_MS)
		return;
	if (f->over_ms == 0)
		f->over = false;
	for (size_t age = 0; (later = failover_recent(m, age)) && later->id > last_id;) {
		if (!is_same(f, later)) {
			age++;
			continue;
		}
		merge_record(m, f, later);
		failover_drop(m, failover_recent(m, age));
	}
}

/* --- the import ------------------------------------------------------------------------------- */

/* Added to an imported group id until the group is linked to a current group. */
#define OLD_ID_OFFSET 0x40000000u
#define SAME_CLOCK_MS 5000  /* a smaller clock shift means that the machine was not rebooted */
#define GAP_MS        3000  /* a shorter gap between sessions is not logged */
#define RECENT_MS     60000 /* a failover may continue across a gap of this length */
/* After a longer gap, a silent server may have been back in the meantime. */
#define ANSWER_GAP_MS 900000

/* The address of a node that observed an imported failover. */
struct import_observer {
	uint32_t failover_id;
	size_t index;
	struct endpoint addr;
};

struct adopted {
	int64_t until_ms, until_wall_ms;
	bool ended_recently;         /* the previous session ended less than RECENT_MS ago */
	bool is_running;             /* the imported session is still running in another process */
	struct import_group *groups; /* sorted by id */
	size_t count, cap;
	struct import_observer *observers;
	size_t observer_count, observer_cap;
	uint32_t last_failover_id; /* id of the last imported failover */
	uint64_t last_seq;         /* the event log's last sequence number after the import */
	struct import_graphs *graphs;
	struct import_members *members;
	struct import_nodes *nodes;
	struct import_slots *slots;
	struct import_lost_writes *lost_writes;
	unsigned linked_count;  /* number of deployments linked or dropped so far */
	uint32_t gap_logged_id; /* the last deployment whose gap was logged */
};

void adopted_free(struct adopted *a)
{
	if (!a)
		return;
	import_graphs_free(a->graphs);
	import_members_free(a->members);
	import_slots_free(a->slots);
	import_lost_writes_free(a->lost_writes);
	import_nodes_free(a->nodes);
	free(a->groups);
	free(a->observers);
	free(a);
}

/* --- copying from the previous session -------------------------------------------------------- */

static int by_id(const void *a, const void *b)
{
	const struct import_group *x = a, *y = b;

	return x->id < y->id ? -1 : x->id > y->id;
}

static struct loss_record shifted_loss(struct loss_record r, int64_t shift_ms)
{
	r.at_ms += shift_ms;
	r.acked_until_ms += shift_ms;
	r.lost.written_ms += r.lost.written_ms != 0 ? shift_ms : 0;
	r.from_ms += r.from_ms != 0 ? shift_ms : 0;
	return r;
}

/* deployment_map has the current deployment ids, indexed by old id. */
static void copy_groups(struct adopted *a, const struct model *old, const uint32_t *deployment_map,
			int64_t shift_ms)
{
	FOR_EACH_DEPLOYMENT(d, old)
		for (size_t i = 0; deployment_map[d->id] != 0 && i < d->group_count; i++) {
			const struct group *g = d->groups[i];
			const struct node *master = model_node(old, g->master_id);
			struct import_group *to;

			to = MEM_APPEND(a->groups, a->count, a->cap);
			*to = (struct import_group){.deployment_id = deployment_map[d->id],
						    .id = g->id,
						    .epoch = import_epoch(d, g),
						    .redundancy = g->redundancy,
						    .sentinels_wanted = d->sentinels_wanted,
						    .loss = shifted_loss(g->loss.record, shift_ms),
						    .earlier_loss =
							shifted_loss(g->loss.earlier, shift_ms)};
			text_format(to->name, sizeof(to->name), "%s", g->name);
			to->is_in_doubt = g->loss.doubt_ms || to->loss.verdict > VERDICT_NO_LOSS;
			if (master)
				to->master = master->addr;
		}
	mem_sort(a->groups, a->count, sizeof(*a->groups), by_id);
}

/* Returns the imported group for an id that includes OLD_ID_OFFSET; NULL for any other id. */
static struct import_group *find_old_group(const struct adopted *a, uint32_t id)
{
	const struct import_group key = {.id = id - OLD_ID_OFFSET};

	if (id < OLD_ID_OFFSET || a->count == 0)
		return NULL;
	return bsearch(&key, a->groups, a->count, sizeof(*a->groups), by_id);
}

/* Releases up to 2.0 stored "HGETALL of a cart:* key", which this session would record again. */
static void drop_key(char *detail)
{
	static const char before[] = " of a ", instead[] = " of one";
	char *at = strstr(detail, before);
	const char *end = at ? strstr(at + strlen(before), "* key") : NULL;

	if (!end)
		return;
	memmove(at + strlen(instead), end + 1, strlen(end + 1) + 1);
	memcpy(at, instead, sizeof(instead) - 1);
}

static void copy_without_key(struct event_log *log, struct event *to, const struct event *from)
{
	struct event e = *from;
	char *detail = mem_strdup(from->detail);

	if (e.kind == EVENT_SLOW || e.kind == EVENT_SLOW_OVER)
		drop_key(detail);
	e.detail = detail;
	event_copy(log, to, &e);
	free(detail);
}

/* shift_ms converts the previous session's monotonic times to this session's clock. */
static void copy_event(struct model *m, const struct event *from, uint32_t deployment_id,
		       int64_t shift_ms)
{
	struct event *e = event_log_room(m->events);
	struct import_group *group;

	copy_without_key(m->events, e, from);
	e->mono_ms += shift_ms;
	e->last_ms += shift_ms;
	for (size_t k = 0; k < e->source_count; k++)
		e->sources[k].mono_ms += shift_ms;
	e->deployment_id = deployment_id;
	e->group_id += e->group_id ? OLD_ID_OFFSET : 0;
	e->node_id = 0;
	e->inserted_at = m->events->last_insertion = 0;
	e->seq = ++m->events->last_seq;
	e->generation = ++m->events->generation;
	group = find_old_group(m->adopted, e->group_id);
	if (group)
		group->has_events = true;
}

/* Copies the events. Returns a map of their sequence numbers for map_seq; the caller frees it. */
static uint64_t *copy_events(struct model *m, const struct model *old,
			     const uint32_t *deployment_map, int64_t shift_ms)
{
	const struct event_log *from = model_events(old);
	size_t count = event_log_count(from);
	uint64_t *seq_map = mem_alloc((count + 1) * sizeof(*seq_map));

	for (size_t i = 0; i < count; i++) {
		const struct event *e = event_log_at(from, i);

		if (e->deployment_id == 0 || (e->deployment_id <= old->deployment_count &&
					      deployment_map[e->deployment_id] != 0))
			copy_event(m, e, deployment_map[e->deployment_id], shift_ms);
		seq_map[i + 1] = m->events->last_seq;
	}
	return seq_map;
}

/* Converts an old sequence number to that of the last event imported up to it; 0: none. */
static uint64_t map_seq(const struct model *old, const uint64_t *seq_map, uint64_t seq)
{
	const struct event *oldest = event_log_at(model_events(old), 0);

	if (!oldest || seq < oldest->seq)
		return 0;
	return seq - oldest->seq < event_log_count(model_events(old))
		   ? seq_map[seq - oldest->seq + 1]
		   : 0;
}

static void *copy_of(const void *items, size_t count, size_t size)
{
	void *copy = mem_alloc((count + 1) * size);

	if (count > 0)
		memcpy(copy, items, count * size);
	return copy;
}

/* Clears the failover's node ids, which are invalid in this session, and saves the observers'
 * addresses. */
static void unlink_members(struct adopted *a, const struct model *old, struct failover_record *f)
{
	for (size_t i = 0; i < f->replica_count; i++)
		f->replicas[i].node_id = 0;
	for (size_t i = 0; i < f->observer_count; i++) {
		const struct node *n = model_node(old, f->observers[i].node_id);

		f->observers[i].node_id = 0;
		if (!n)
			continue;
		*MEM_APPEND(a->observers, a->observer_count, a->observer_cap) =
		    (struct import_observer){.failover_id = f->id, .index = i, .addr = n->addr};
	}
}

static void copy_failovers(struct model *m, const struct model *old, const uint32_t *deployment_map,
			   const uint64_t *seq_map)
{
	for (size_t i = 0; i < model_failover_count(old); i++) {
		const struct failover_record *from = model_failover_at(old, i);
		struct failover_record *f;

		if (from->deployment_id > old->deployment_count ||
		    deployment_map[from->deployment_id] == 0)
			continue;
		f = failover_add(m);
		*f = *from;
		f->id = ++m->last_failover_id;
		f->replicas = copy_of(from->replicas, f->replica_count, sizeof(*f->replicas));
		f->observers = copy_of(from->observers, f->observer_count, sizeof(*f->observers));
		unlink_members(m->adopted, old, f);
		f->deployment_id = deployment_map[from->deployment_id];
		f->group_id += OLD_ID_OFFSET;
		f->old_master_id = f->new_master_id = f->leader_id = 0;
		f->first_seq = from->first_seq ? map_seq(old, seq_map, from->first_seq) : 0;
		f->last_seq = map_seq(old, seq_map, f->last_seq);
		f->over = true;
		if (f->endpoints == FOLLOW_PENDING)
			f->endpoints = FOLLOW_UNWATCHED;
	}
	m->failovers_live = 0;
	m->adopted->last_failover_id = m->last_failover_id;
}

/* Discards an earlier import of the same session; the new import includes all its data. */
static void discard_import(struct model *m)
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
	uint32_t *deployment_map = import_map_deployments(m, old);
	uint64_t *seq_map;

	if (!deployment_map)
		return false;
	if (m->adopted && m->adopted->last_seq != m->events->last_seq) {
		free(deployment_map);
		return false;
	}
	discard_import(m);
	m->adopted = mem_alloc(sizeof(*m->adopted));
	m->adopted->until_wall_ms = old_wall_ms;
	m->adopted->until_ms = now_ms - (wall_ms - old_wall_ms);
	m->adopted->ended_recently = wall_ms - old_wall_ms < RECENT_MS;
	copy_groups(m->adopted, old, deployment_map, shift_ms);
	m->adopted->members = import_members_extract(old, deployment_map);
	m->adopted->nodes = import_nodes_extract(old, deployment_map);
	m->adopted->slots = import_slots_extract(old, deployment_map, m->adopted->nodes);
	m->adopted->lost_writes = import_lost_writes_extract(old, deployment_map, shift_ms, now_ms);
	seq_map = copy_events(m, old, deployment_map, shift_ms);
	import_peaks(m, old, deployment_map, wall_ms);
	/* Failovers and graphs use monotonic times, which are invalid after a reboot. */
	if (same_clock) {
		copy_failovers(m, old, deployment_map, seq_map);
		m->adopted->graphs = import_graphs_extract(old, deployment_map, now_ms);
	}
	m->adopted->last_seq = m->events->last_seq;
	m->changed |= TOPIC_EVENTS;
	free(seq_map);
	free(deployment_map);
	return true;
}

void history_import_set_running(struct model *m)
{
	if (m->adopted)
		m->adopted->is_running = true;
}

void history_import_drop_lost_writes(struct model *m)
{
	if (!m->adopted)
		return;
	import_lost_writes_free(m->adopted->lost_writes);
	m->adopted->lost_writes = NULL;
}

/* --- linking to current groups and nodes ------------------------------------------------------ */

/* A restart of redoubt must not end the alert for a missing replica or Sentinel. */
static void keep_redundancy(struct model *m, const struct import_group *old_group)
{
	const struct redundancy *old = &old_group->redundancy;
	struct group *g = old_group->now ? group_get(m, old_group->now->id) : NULL;

	if (g)
		deployment_get(m, g->deployment_id)->sentinels_wanted = old_group->sentinels_wanted;
	if (!g || g->redundancy.is_known || !old->is_known || old->is_configured)
		return;
	g->redundancy.is_known = true;
	g->redundancy.wanted = old->wanted;
	g->redundancy.known_ms = m->now_ms;
	g->redundancy.accepted_ms = old->accepted_ms != 0 ? m->now_ms : 0;
}

/* A loss returns without its alert, and replaces a mere suspicion about the same restart. */
static void keep_loss(struct model *m, const struct import_group *old_group)
{
	struct group *g = old_group->now ? group_get(m, old_group->now->id) : NULL;

	if (g && old_group->is_in_doubt && !old_group->loss.is_announced)
		g->loss.doubt_ms = m->now_ms;
	if (!g || g->loss.record.verdict == VERDICT_LOST || !old_group->loss.is_announced)
		return;
	g->loss.record = old_group->loss;
	g->loss.earlier = old_group->earlier_loss;
	if (g->loss.cause == LOSS_HINT && g->loss.since_ms < m->adopted->until_ms)
		g->loss.since_ms = 0;
}

/* Matches by group name, else by the address of the group's old master. */
static const struct group *find_current_group(const struct model *m, const struct deployment *d,
					      const struct import_group *old_group)
{
	const struct node *master;

	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, old_group->name) == 0)
			return d->groups[i];
	master = model_find_node(m, d->id, &old_group->master);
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

static void link_members(const struct model *m, const struct deployment *d,
			 struct failover_record *f)
{
	for (size_t i = 0; i < f->replica_count; i++)
		f->replicas[i].node_id = import_member_id(m, d, f->replicas[i].addr);
	for (size_t i = 0; i < m->adopted->observer_count; i++) {
		const struct import_observer *o = &m->adopted->observers[i];
		const struct node *n = model_find_node(m, d->id, &o->addr);

		if (o->failover_id == f->id && o->index < f->observer_count)
			f->observers[o->index].node_id = n ? n->id : 0;
	}
}

static void link_failovers(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < m->failover_count; i++) {
		struct failover_record *f = &m->failovers[(m->failover_first + i) % FAILOVERS_MAX];
		const struct import_group *old_group = find_old_group(m->adopted, f->group_id);

		if (!old_group || old_group->deployment_id != d->id)
			continue;
		f->group_id = old_group->now ? old_group->now->id : f->group_id;
		f->old_master_id = import_member_id(m, d, f->old_master);
		f->new_master_id = import_member_id(m, d, f->new_master);
		f->leader_id = import_member_id(m, d, f->leader);
		link_members(m, d, f);
		if (old_group->now && m->adopted->ended_recently)
			import_merge_failover(m, f, m->adopted->last_failover_id,
					      m->adopted->until_ms);
	}
}

static void link_events(struct model *m, const struct deployment *d)
{
	struct event_log *log = m->events;

	log->generation++;
	for (size_t i = 0; i < log->count; i++) {
		struct event *e = event_slot(log, i);
		const struct import_group *old_group = find_old_group(m->adopted, e->group_id);

		if (!old_group || old_group->deployment_id != d->id)
			continue;
		e->group_id = old_group->now ? old_group->now->id : 0;
		e->node_id = import_member_id(m, d, e->addr);
		e->generation = log->generation;
	}
}

static void link_answers(struct model *m, const struct deployment *d)
{
	if (m->now_ms - m->adopted->until_ms > ANSWER_GAP_MS)
		return;
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		const struct import_node *old = import_node_at(m->adopted->nodes, d->id, &n->addr);

		if (!old || old->answer.kind == ANSWER_NONE || answer_of(n) != ANSWER_NONE)
			continue;
		n->answer = old->answer;
		m->changed |= TOPIC_HEALTH;
		answer_expire(m, n);
	}
}

static void log_gap(struct model *m, const struct deployment *d)
{
	if (m->adopted->gap_logged_id != d->id)
		contact_log_gap(m, d, m->adopted->until_wall_ms, model_wall_ms(m, d->complete_ms));
	m->adopted->gap_logged_id = d->id;
}

void import_log_change(struct model *m, const struct deployment *d, const struct group *g,
		       const char *what)
{
	char detail[SENTENCE_BYTES];

	log_gap(m, d);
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
	return !m->adopted->is_running && d->complete_ms - m->adopted->until_ms >= GAP_MS;
}

static void log_changes(struct model *m, const struct deployment *d)
{
	const struct adopted *a = m->adopted;
	const struct import_group *any = NULL;

	for (size_t i = 0; i < a->count; i++) {
		const struct import_group *old_group = &a->groups[i];

		if (old_group->deployment_id != d->id)
			continue;
		if (!d->cluster)
			import_log_group_changes(m, d, old_group);
		else if (!any || !any->now)
			any = old_group;
	}
	if (any)
		import_log_cluster_changes(m, d, any, a->slots);
}

/* Also matches a group whose deployment has since been merged into d. */
static bool belongs_to(const struct model *m, const struct import_group *old_group,
		       const struct deployment *d)
{
	return old_group->deployment_id == d->id ||
	       (!model_deployment(m, old_group->deployment_id) &&
		find_current_group(m, d, old_group));
}

unsigned history_import_linked_count(const struct model *m)
{
	return m->log_imports + (m->adopted ? m->adopted->linked_count : 0);
}

unsigned history_import_doubt_count(const struct model *m)
{
	return m->history_doubts;
}

static void drop_unrelated_history(struct model *m, const struct deployment *d)
{
	struct adopted *a = m->adopted;
	struct import_range past = {.deployment_id = d->id,
				    .is_all = true,
				    .last_seq = a->last_seq,
				    .last_failover_id = a->last_failover_id};

	for (size_t i = 0; i < a->count; i++)
		past.is_all = past.is_all && a->groups[i].deployment_id == d->id;
	import_drop(m, &past);
	deployment_drop_peaks(deployment_get(m, d->id));
	/* Drops the graphs that the targets inherited from other servers at the same addresses. */
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);

		if (!n->is_target)
			continue;
		series_free(n->series);
		n->series = NULL;
	}
	a->linked_count++;
}

void history_import_resolve(struct model *m, const struct deployment *d)
{
	struct adopted *a = m->adopted;
	bool known = false, has_events = false;

	if (a && import_members_are_unrelated(a->members, m, d)) {
		drop_unrelated_history(m, d);
		return;
	}
	import_peaks_link(m, deployment_get(m, d->id));
	for (size_t i = 0; a && i < a->count; i++) {
		struct import_group *old_group = &a->groups[i];

		if (!belongs_to(m, old_group, d))
			continue;
		import_nodes_move(a->nodes, old_group->deployment_id, d->id);
		old_group->deployment_id = d->id;
		old_group->now = find_current_group(m, d, old_group);
		old_group->is_settled = true;
		keep_redundancy(m, old_group);
		keep_loss(m, old_group);
		import_lost_writes_apply(a->lost_writes, m, d, old_group);
		known = true;
		has_events = has_events || old_group->has_events;
	}
	if (has_events)
		link_events(m, d);
	if (known) {
		a->linked_count++;
		link_failovers(m, d);
		link_answers(m, d);
		if (has_gap(m, d))
			log_gap(m, d);
		log_changes(m, d);
	}
}

void history_import_observe(struct model *m, const struct observation *obs)
{
	/* Cuts off the end of the old graphs, or their last value would appear to be current. */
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
	const struct import_node *old_node =
	    import_node_at(m->adopted->nodes, n->deployment_id, &n->addr);

	if (old_node && old_node->run_id[0] && n->run_id[0])
		return strcmp(old_node->run_id, n->run_id) != 0;
	return started_ms > m->adopted->until_ms;
}
