#include "features/server_logs/import_logs.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/failover/failovers_store.h"
#include "model/history/past.h"
#include "features/server_logs/log_entries.h"

#define EXACT_MS    3000 /* the precision of an inferred time */
#define SKEW_MAX_MS 120000
#define ZONE_MAX_MS 93600000

struct import {
	struct model *m;
	const struct model *logged;
	struct deployment *d;
	uint32_t logged_id; /* the deployment in `logged` */
	bool has_zone;
	int64_t shift_ms; /* from the logs' clock to the monotonic one */
	int64_t skew_ms;  /* of the best shared event; INT64_MAX: none */
};

static const struct node *live_node(const struct import *im, uint32_t logged_id)
{
	const struct node *n = model_node(im->logged, logged_id);

	return n ? model_find_node(im->m, im->d->id, &n->addr) : NULL;
}

static uint32_t live_id(const struct import *im, uint32_t logged_id)
{
	const struct node *n = live_node(im, logged_id);

	return n && n->deployment_id == im->d->id ? n->id : 0;
}

static uint32_t live_group_id(const struct import *im, const char *name, uint32_t node_id)
{
	const struct group *g = im->d->kind == KIND_SENTINEL ? group_find(im->d, name) : NULL;
	const struct node *n = model_node(im->m, node_id);

	return g ? g->id : n ? n->group_id : 0;
}

/* A node that has left still belongs to the deployment; a member of another one does not. */
static bool is_foreign(const struct import *im, uint32_t deployment_id, uint32_t node_id)
{
	return deployment_id != im->logged_id ||
	       (live_node(im, node_id) && live_id(im, node_id) == 0);
}

/* --- the clock -------------------------------------------------------------------------------- */

/* Considers that two times are those of the same event. An inexact one reveals only the zone. */
static void compare_times(struct import *im, int64_t live_ms, int64_t logged_ms, bool is_exact)
{
	int64_t ms = model_wall_ms(im->m, live_ms) - logged_ms;
	int64_t zone_ms = im->has_zone ? 0 : log_round_to_zone(ms), skew_ms = llabs(ms - zone_ms);

	if (llabs(ms) > ZONE_MAX_MS || skew_ms > SKEW_MAX_MS || skew_ms >= im->skew_ms)
		return;
	im->skew_ms = skew_ms;
	im->shift_ms = (is_exact && skew_ms > EXACT_MS ? ms : zone_ms) - model_wall_ms(im->m, 0);
}

static void compare_failovers(struct import *im, const struct failover_record *logged)
{
	uint32_t master_id = live_id(im, logged->new_master_id);
	const struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(im->m, age)); age++)
		if (failover_same_node(im->m, f->new_master_id, master_id) &&
		    failover_replaced_ms(f) != 0)
			compare_times(im, failover_replaced_ms(f), failover_replaced_ms(logged),
				      f->origin <= FAILOVER_INFERRED);
}

static void align(struct import *im)
{
	im->shift_ms = -model_wall_ms(im->m, 0);
	im->skew_ms = INT64_MAX;
	for (size_t i = 0; i < model_failover_count(im->logged); i++)
		compare_failovers(im, model_failover_at(im->logged, i));
	FOR_EACH_NODE(n, im->logged, im->logged_id) {
		const struct node *live = live_node(im, n->id);

		if (live && node_started_ms(live) != 0 && node_started_ms(n) != 0)
			compare_times(im, node_started_ms(live), node_started_ms(n), false);
	}
}

/* --- copying ---------------------------------------------------------------------------------- */

static void shift(const struct import *im, int64_t *ms)
{
	if (*ms != 0)
		*ms += im->shift_ms;
}

static struct event convert_event(const struct import *im, const struct event *from,
				  struct event_source *sources)
{
	struct event e = *from;

	e.deployment_id = im->d->id;
	e.deployment = im->d->name;
	e.node_id = live_id(im, from->node_id);
	e.group_id = live_group_id(im, e.subject, e.node_id);
	e.sources = memcpy(sources, from->sources, e.source_count * sizeof(*sources));
	for (size_t i = 0; i < e.source_count; i++)
		shift(im, &sources[i].mono_ms);
	shift(im, &e.mono_ms);
	shift(im, &e.last_ms);
	e.wall_ms = model_wall_ms(im->m, e.mono_ms);
	return e;
}

static void copy_events(const struct import *im, struct log_import *result)
{
	const struct event_log *log = model_events(im->logged);
	struct event *events = mem_alloc((event_log_count(log) + 1) * sizeof(*events));
	struct event_source *sources = mem_alloc(LOG_ENTRIES_MAX * sizeof(*sources));
	size_t count = 0, used = 0;

	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (is_foreign(im, e->deployment_id, e->node_id) ||
		    e->mono_ms + im->shift_ms > im->d->complete_ms ||
		    used + e->source_count > LOG_ENTRIES_MAX)
			continue;
		events[count++] = convert_event(im, e, sources + used);
		used += e->source_count;
	}
	result->dropped = count > past_events_max(im->m) ? count - past_events_max(im->m) : 0;
	result->events = past_add_events(im->m, events, count);
	free(events);
	free(sources);
}

static void copy_members(const struct import *im, struct failover_record *f,
			 const struct failover_record *from)
{
	f->replicas = NULL;
	f->observers = NULL;
	f->replica_count = f->observer_count = 0;
	for (size_t i = 0; i < from->replica_count; i++) {
		struct failover_replica *r = failover_replica_add(f);

		*r = from->replicas[i];
		r->node_id = live_id(im, r->node_id);
		shift(im, &r->sent_ms);
		shift(im, &r->done_ms);
	}
	for (size_t i = 0; i < from->observer_count; i++) {
		struct failover_observer *o = failover_observer_add(f);

		*o = from->observers[i];
		o->node_id = live_id(im, o->node_id);
		shift(im, &o->sdown_ms);
		shift(im, &o->odown_ms);
		shift(im, &o->voted_ms);
		shift(im, &o->switched_ms);
	}
}

static void copy_failover(const struct import *im, const struct failover_record *from)
{
	struct failover_record f = *from;

	f.deployment_id = im->d->id;
	f.kind = im->d->kind;
	f.leader_id = live_id(im, f.leader_id);
	f.old_master_id = live_id(im, f.old_master_id);
	f.new_master_id = live_id(im, f.new_master_id);
	f.group_id = live_group_id(im, f.name, f.new_master_id ? f.new_master_id : f.old_master_id);
	/* The group's current failover is known from its Sentinels only. */
	f.phase = PHASE_NONE;
	f.phase_ms = 0;
	for (int s = 0; s < STEP_COUNT; s++) {
		shift(im, &f.step_ms[s]);
		shift(im, &f.step_last_ms[s]);
	}
	shift(im, &f.demoted_ms);
	shift(im, &f.over_ms);
	copy_members(im, &f, from);
	past_add_failover(im->m, &f);
}

struct log_import import_logs(struct model *m, uint32_t deployment_id, const struct model *logged,
			      bool has_zone)
{
	struct import im = {
	    .m = m, .logged = logged, .d = deployment_get(m, deployment_id), .has_zone = has_zone};
	struct log_import result = {0};
	const struct failover_record *f;
	const struct node *n;

	for (size_t i = 0; im.d && im.logged_id == 0 && (n = model_next_node(logged, &i));)
		if (live_id(&im, n->id) != 0)
			im.logged_id = n->deployment_id;
	if (im.logged_id == 0)
		return result;
	align(&im);
	result = (struct log_import){.is_related = true, .is_aligned = im.skew_ms != INT64_MAX};
	copy_events(&im, &result);
	for (size_t age = 0; (f = failover_recent(logged, age)); age++)
		if (!is_foreign(&im, f->deployment_id, f->old_master_id) &&
		    !failover_lost_race(logged, f) &&
		    failover_end_ms(f) + im.shift_ms <= im.d->complete_ms)
			copy_failover(&im, f);
	m->log_imports++;
	m->change++;
	return result;
}
