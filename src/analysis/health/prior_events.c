#include "analysis/health/prior_events.h"

#include <stdlib.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/health/prior_failover.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/pool.h"
#include "base/text.h"
#include "model/failover/failovers_store.h"
#include "model/failover/group_failover.h"
#include "model/history/past.h"
#include "model/hooks.h"
#include "model/replication/link_age.h"
#include "model/phase.h"

/* Servers that started within this time of each other count as started together, not restarted. */
#define STARTED_TOGETHER_MS 60000
#define RELINKED_MS         5000 /* the same, for a replica whose master has counted a further sync */
#define SETTLED_MS          2000 /* for every responding member to complete its first poll */

/* --- restarts and full resyncs ---------------------------------------------------------------- */

struct first_starts {
	int64_t any_ms, sentinel_ms;
};

static struct first_starts first_starts_of(const struct model *m, const struct deployment *d)
{
	struct first_starts first = {m->now_ms, m->now_ms};

	FOR_EACH_NODE(n, m, d->id) {
		keep_earliest(&first.any_ms, node_started_ms(n));
		if (n->is_sentinel)
			keep_earliest(&first.sentinel_ms, node_started_ms(n));
	}
	return first;
}

/* Returns when n was started, if the others were running by then; otherwise 0. */
static int64_t restarted_ms(const struct model *m, const struct node *n, struct first_starts first)
{
	const struct node *master = model_node(m, n->upstream_id);
	int64_t at_ms = node_started_ms(n);
	int64_t later_ms = at_ms - (n->is_sentinel ? first.sentinel_ms : first.any_ms);
	bool has_relinked = master && (node_was_promoted(master) || node_served_resync(master) ||
				       master->info.sync_partial_ok > 0);

	int64_t least_ms = has_relinked ? RELINKED_MS : STARTED_TOGETHER_MS;

	return later_ms >= least_ms ? at_ms : 0;
}

/* Returns when the replica's last full resync ended, unless that was its first sync; otherwise 0. */
static int64_t resynced_ms(const struct model *m, const struct node *n, struct first_starts first)
{
	const struct node *master = model_node(m, n->upstream_id);
	int64_t at_ms = n->link_age.role == ROLE_REPLICA ? n->link_age.since_ms : 0;
	int64_t loaded_ms = node_started_ms(n) + SETTLED_MS;

	/* A full resync clears the second replication id. */
	if (at_ms == 0 || !master || !node_says_replica(n) || n->info.second_repl_offset > 0)
		return 0;
	loaded_ms += node_data_time_ms(n);
	if (at_ms > loaded_ms + STARTED_TOGETHER_MS)
		return at_ms;
	/* A restarted replica may have continued from its dump instead. */
	if (restarted_ms(m, n, first) != 0)
		return at_ms > loaded_ms ||
			       master->info.sync_partial_ok < master->info.connected_slaves
			   ? at_ms
			   : 0;
	return at_ms > loaded_ms + RELINKED_MS ? at_ms : 0;
}

static bool is_prior(const struct deployment *d, int64_t at_ms)
{
	return at_ms != 0 && at_ms < d->complete_ms && d->complete_ms - at_ms < PRIOR_EVENTS_MS;
}

struct prior_event prior_event_latest(const struct model *m, const struct deployment *d)
{
	struct first_starts first = first_starts_of(m, d);
	struct prior_event latest = {0};

	FOR_EACH_NODE(n, m, d->id) {
		struct prior_event e = {n, restarted_ms(m, n, first), WHAT_ELSE};
		int64_t resync_ms = resynced_ms(m, n, first);

		/* A resync just after a restart is only its consequence. */
		if (resync_ms != 0 && (e.at_ms == 0 || resync_ms - e.at_ms > STARTED_TOGETHER_MS))
			e = (struct prior_event){n, resync_ms, WHAT_RESYNC};
		if (is_prior(d, e.at_ms) && !n->was_reset &&
		    (!latest.node || e.at_ms > latest.at_ms))
			latest = e;
	}
	return latest;
}

/* --- inserting them --------------------------------------------------------------------------- */

struct findings {
	struct model *m;
	const struct deployment *d;
	int64_t watched_ms; /* the end of the previous session; INT64_MIN: there was none */
	struct pool *strings;
	struct event *events;
	struct event_source *sources;
	size_t count;
};

static bool is_unknown(const struct findings *f, int64_t at_ms)
{
	return at_ms != 0 &&
	       (is_prior(f->d, at_ms) || (f->watched_ms != INT64_MIN && at_ms > f->watched_ms));
}

static void add_event(struct findings *f, struct prior_event p, const char *verb,
		      enum failover_origin origin)
{
	const struct group *g = model_group(f->m, p.node->group_id);
	char detail[SENTENCE_BYTES], time[CLOCK_ISO_BYTES], text[ENDPOINT_TEXT_BYTES];
	char zone[CLOCK_ISO_BYTES];
	const char *addr = pool_take(f->strings, endpoint_format(&p.node->addr, text));
	int64_t wall_ms = model_wall_ms(f->m, p.at_ms);

	if (origin == FAILOVER_INFERRED)
		text_format(detail, sizeof(detail), "%s at %s%s (inferred)", verb,
			    clock_format_hms(wall_ms, time), clock_format_zone(wall_ms, zone));
	else
		text_format(detail, sizeof(detail), "%s %s (inferred)", verb,
			    origin == FAILOVER_INFERRED_BEFORE ? "earlier" : "later");
	f->sources[f->count] = (struct event_source){"redoubt", p.at_ms};
	f->events[f->count] = (struct event){.kind = EVENT_BEFORE,
					     .severity = event_kind_info(EVENT_BEFORE)->severity,
					     .name = event_kind_info(EVENT_BEFORE)->name,
					     .mono_ms = p.at_ms,
					     .last_ms = p.at_ms,
					     .wall_ms = wall_ms,
					     .deployment_id = f->d->id,
					     .deployment = f->d->name,
					     .node_id = p.node->id,
					     .group_id = p.node->group_id,
					     .subject = g ? g->name : addr,
					     .addr = addr,
					     .detail = pool_take(f->strings, detail),
					     .what = p.what,
					     .n[BEFORE_IS_BOUND] = origin != FAILOVER_INFERRED ||
								   p.what == WHAT_RESYNC,
					     .about = "",
					     .others = "",
					     .sources = &f->sources[f->count],
					     .source_count = 1,
					     .source_total = 1};
	f->count++;
}

static struct failover_record new_record(struct model *m, const struct group *g,
					 struct prior_failover p, enum failover_step step)
{
	struct failover_record record;

	failover_init(m, &record, g);
	record.origin = p.origin;
	record.over = true;
	record.over_ms = p.at_ms;
	if (p.old) {
		record.old_master_id = p.old->id;
		endpoint_format(&p.old->addr, record.old_master);
	}
	if (p.old && record.kind != KIND_SENTINEL)
		endpoint_format(&p.old->addr, record.name);
	failover_note(m, &record, step, p.at_ms);
	return record;
}

static void add_promotion(struct findings *f, const struct group *g)
{
	const struct failover_record *known = failover_latest(f->m, g);
	const struct node *master = model_node(f->m, g->master_id);
	struct prior_failover p = prior_failover_of(f->m, g);
	struct failover_record record;

	if (!is_unknown(f, p.at_ms) ||
	    (known && failover_same_node(f->m, known->new_master_id, master->id) &&
	     (p.at_ms <= f->watched_ms || failover_end_ms(known) >= f->d->complete_ms)))
		return;
	add_event(f, (struct prior_event){master, p.at_ms, WHAT_PROMOTION}, "was promoted",
		  p.origin);
	record = new_record(f->m, g, p, STEP_ROLE_MASTER);
	failover_set_new_master(f->m, &record, master);
	past_add_failover(f->m, &record);
}

static void add_promotion_in_gap(struct findings *f, const struct group *g)
{
	const struct node *master = model_node(f->m, g->master_id);
	struct prior_failover p = prior_failover_of(f->m, g);
	int64_t from_ms = f->d->gaps[0].from_ms;

	if (!master || !node_was_promoted(master) || master->repointed_ms <= from_ms ||
	    master->role_ms > f->d->gaps[0].to_ms || g->comeback.left_id == 0)
		return;
	if (p.at_ms <= from_ms)
		p = (struct prior_failover){master->role_ms, FAILOVER_INFERRED_BEFORE, NULL};
	add_event(f, (struct prior_event){master, p.at_ms, WHAT_PROMOTION}, "was promoted",
		  p.origin);
	failover_date_in_gap(f->m, g, p.at_ms, p.origin);
}

static void add_aborted_attempt(struct model *m, const struct group *g)
{
	struct prior_failover p = {prior_attempt_ms(m, g), FAILOVER_INFERRED_AFTER,
				   model_node(m, g->master_id)};
	struct failover_record record;

	if (p.at_ms == 0 || group_failover_running(m, g, m->now_ms))
		return;
	record = new_record(m, g, p, STEP_ODOWN);
	record.cause = CAUSE_CRASH;
	failover_note(m, &record, STEP_ABORTED, p.at_ms);
	failover_set_abort(&record, ABORT_NO_PROMOTION);
	past_add_failover(m, &record);
}

static void add_node_events(struct findings *f, const struct node *n, struct first_starts first)
{
	struct prior_event start = {n, node_started_ms(n), WHAT_ELSE};
	struct prior_event resync = {n, resynced_ms(f->m, n, first), WHAT_RESYNC};

	if (f->watched_ms == INT64_MIN
		? is_prior(f->d, restarted_ms(f->m, n, first))
		: start.at_ms != 0 && history_import_node_restarted(f->m, n, start.at_ms))
		add_event(f, start, "was started", FAILOVER_INFERRED);
	if (is_unknown(f, resync.at_ms) && resync.at_ms > f->watched_ms)
		add_event(f, resync, "had a full resync", FAILOVER_INFERRED);
}

static int by_time(const void *a, const void *b)
{
	const struct event *x = a, *y = b;

	if (x->mono_ms == y->mono_ms)
		return (x->sources > y->sources) - (x->sources < y->sources);
	return x->mono_ms > y->mono_ms ? 1 : -1;
}

static void insert_findings(struct model *m, const struct deployment *d, bool in_gap)
{
	size_t most = d->group_count + 2 * d->member_count + 1;
	struct first_starts first = first_starts_of(m, d);
	struct findings f = {.m = m,
			     .d = d,
			     .watched_ms = history_import_watched_until(m, d),
			     .strings = pool_new(),
			     .events = mem_alloc(most * sizeof(*f.events)),
			     .sources = mem_alloc(most * sizeof(*f.sources))};

	for (size_t i = 0; in_gap && i < d->group_count; i++)
		add_promotion_in_gap(&f, d->groups[i]);
	for (size_t i = 0; !in_gap && i < d->group_count; i++) {
		add_promotion(&f, d->groups[i]);
		add_aborted_attempt(m, d->groups[i]);
	}
	for (size_t i = 0; !in_gap && i < d->member_count; i++)
		add_node_events(&f, member_at(m, d, i), first);
	qsort(f.events, f.count, sizeof(*f.events), by_time);
	past_add_events(m, f.events, f.count);
	pool_free(f.strings);
	free(f.events);
	free(f.sources);
}

/*
 * Nobody lists a dead node of standalone replication, so a dead target would pass for a master of
 * its own. Without a configured section, it is in the deployment only as a remembered member.
 */
static void place_dead_target(struct model *m, struct deployment *d)
{
	for (size_t i = 0; d->kind == KIND_REPLICATION && !d->named && d->group_count == 2 && i < 2;
	     i++) {
		struct node *n = node_get(m, d->groups[i]->master_id);

		if (n && n->is_target && n->info_at_ms == 0 && d->groups[i]->member_count == 1) {
			n->listed_by = d->groups[1 - i]->master_id;
			deployment_regroup(m, d);
			m->changed |= TOPIC_TOPOLOGY;
		}
	}
}

/* True if n may be reachable, and its discovery is not complete. */
static bool owes_reply(const struct model *m, const struct deployment *d, const struct node *n)
{
	if (node_presence(n) > PRESENCE_ANSWERS)
		return false;
	if (n->info_at_ms == 0 || link_age_is_wanted(m, n))
		return true;
	bool has_unknown_sentinels = d->kind == KIND_REPLICATION && n->watchers > 0;

	return has_unknown_sentinels || (n->is_sentinel && n->masters_at_ms == 0);
}

/* True once all evidence is in. A snapshot needs this, because it does not last SETTLED_MS. */
static bool has_all_replies(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (owes_reply(m, d, n))
			return false;
	for (size_t i = 0; i < d->group_count; i++)
		for (size_t k = 0; k < d->groups[i]->view_count; k++) {
			const struct sentinel_view *v = &d->groups[i]->views[k];

			if (v->replicas_at_ms == 0 || v->peers_at_ms == 0)
				return false;
		}
	return true;
}

void prior_events_log(struct model *m, struct deployment *d)
{
	if (d->gaps[0].is_unexamined && m->now_ms > d->gaps[0].to_ms) {
		d->gaps[0].is_unexamined = false;
		insert_findings(m, d, true);
	}
	if (d->past_told || d->complete_ms == 0 ||
	    (m->now_ms - d->complete_ms < SETTLED_MS && (m->adopted || !has_all_replies(m, d))))
		return;
	d->past_told = true;
	m->scope = d->profile;
	place_dead_target(m, d);
	history_import_resolve(m, d);
	insert_findings(m, d, false);
}
