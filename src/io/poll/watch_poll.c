/* Asking, by the schedule.
 *
 * A round is one interval. It is cut into slices of about SLICE_NODES nodes, so that a thousand
 * nodes are no long turn of the loop; a small fleet has one slice. Each slice starts with cold processor
 * caches, so a large fleet has larger slices, except with --low-bandwidth. A master and its replicas share a slice,
 * and the replicas are polled just after the master, so that their offsets can be compared (lag_meter.h). */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "base/cpu_cache.h"
#include "base/mem.h"
#include "model/failover/failovers.h"
#include "analysis/clients/client_checks.h"
#include "analysis/load/slow.h"
#include "model/clients/client_errors.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/health/availability.h"
#include "model/replication/lag_meter.h"
#include "model/cluster/bus_reports.h"
#include "model/server_timing.h"
#include "model/warm.h"
#include "analysis/reach/access.h"

#define AWAITED_LINES_MAX 3300 /* of CLUSTER NODES, a round: 33 nodes of a hundred, 3 of a thousand */
#define SECOND_LOOK_MS 900 /* after the first INFO; beyond a failover's pause, and a writer's next try */
#define LOOK_SOON_S    .05 /* members that cannot be reached come in crowds */
#define SHARDS_EVERY 5 /* rounds */
#define RECHECKS_MAX 16 /* pending at one Sentinel */
#define SLICE_NODES  64
#define SLICE_NODES_MAX 256
#define SLICE_GROUPS 84 /* their questions may all go to one Sentinel: LINK_MAX_PENDING */
#define SLICE_MIN_MS 20
#define COLLECT_S    .001

bool watch_ask(struct entry *e, enum question q, const struct group *g)
{
	if (!e->link || watch_defers_client_list(e, q) || !link_ask(e->link, q, g ? g->name : NULL, g ? g->id : 0))
		return false;
	e->asked |= QUESTION_BIT(q);
	return true;
}

/* Without an argument: not again while the same is unanswered. */
bool watch_ask_once(struct entry *e, enum question q)
{
	return e->link && !link_has_pending(e->link, q) && watch_ask(e, q, NULL);
}

static bool poll_is_for(const struct poll *p, const struct entry *e, enum server_mode mode)
{
	switch (p->whom) {
	case POLL_EVERY_NODE:
		return true;
	case POLL_EVERY_SENTINEL:
		return mode == MODE_SENTINEL;
	case POLL_EVERY_CLUSTER_NODE:
		return mode == MODE_CLUSTER;
	case POLL_EVERY_PLAIN_NODE:
		return mode == MODE_STANDALONE && watch_is_plain(e);
	default:
		return false;
	}
}

void watch_poll_entry(struct entry *e, bool hurry)
{
	enum server_mode mode;
	uint64_t replaced;

	if (!e->link || !link_is_up(e->link))
		return;
	e->had_round = !hurry;
	mode = watch_entry_mode(e);
	if (link_has_pending(e->link, ASK_INFO))
		watch_ask_behind(e);
	replaced = hurry ? 0 : watch_poll_briefly(e);
	for (unsigned i = 0; i < poll_count; i++) {
		const struct poll *p = &polls[i];

		if (!hurry && p->every > 1 && (e->watch->round + e->id) % p->every != 0)
			continue;
		if (!poll_is_for(p, e, mode) || (replaced & QUESTION_BIT(p->question)) || link_has_pending(e->link, p->question))
			continue;
		if (!hurry && p->whom == POLL_EVERY_SENTINEL && !watch_masters_are_due(e))
			continue;
		if (hurry && (!p->hurry || !watch_take_hurry_token(e->watch, p->question)))
			continue;
		watch_ask(e, p->question, NULL);
	}
}

/* Prefers a Sentinel with news of the master. Returns true if the request took the turn of another. */
static bool ask_relay(struct watch *w, const struct group *g, struct entry *e, bool may_take_turn)
{
	const struct node *master = model_node(w->config.model, g->master_id);

	FOR_EACH_ANSWERING_VIEW(v, w->config.model, g)
		if (node_is_hidden(master) && group_named(w->config.model, g, v) == master && v->facts.info_refresh_ms > 0 &&
		    v->at_ms - v->facts.info_refresh_ms > master->relayed_ms + SENTINEL_INFO_MS / 2)
			e = watch_find_up(w, v->sentinel_id);
	bool has_spare = e && watch_has_spare_request(w, e->id, 0);

	return e && !e->relay_refused && (has_spare || may_take_turn) && watch_ask(e, ASK_INFO_CACHE, g) && !has_spare;
}

/* Asks again as soon as a NOQUORUM may be over: that Sentinel's turn may be far away. */
static void recheck_quorum(struct watch *w, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, w->config.model, g) {
		struct entry *e = group_noquorum_may_be_over(w->config.model, v) ? watch_find_up(w, v->sentinel_id) : NULL;

		if (e && link_pending_count(e->link, ASK_SENTINEL_CKQUORUM) < RECHECKS_MAX)
			watch_ask(e, ASK_SENTINEL_CKQUORUM, g);
	}
}

/* In a hurry each group has a question of its own under way, whatever else its Sentinel was asked, and
 * the turn goes on with each. What is asked every few rounds has turns of its own: five Sentinels would
 * else leave every fifth round to one and the same. */
void watch_poll_group(struct watch *w, const struct group *g, struct group_entry *ge)
{
	unsigned round = w->round + g->id, lists_every = ge ? 1 : watch_lists_every(w);

	if (ge)
		ge->hurries++;
	else
		recheck_quorum(w, g);
	for (unsigned i = 0; i < poll_count; i++) {
		const struct poll *p = &polls[i];
		unsigned every = p->every > 1 ? p->every : lists_every;
		uint64_t bit = QUESTION_BIT(p->question);
		struct entry *e;

		if (p->whom != POLL_ONE_SENTINEL_PER_MASTER)
			continue;
		if (!ge && round % every != 0)
			continue;
		e = watch_sentinel_in_turn(w, g, ge ? round + ge->hurries : round / every);
		if (!e)
			return;
		if (ge && (!p->hurry || (ge->hurried & bit) ||
			   !watch_take_hurry_token(w, p->question)))
			continue;
		/* INFO-CACHE may take most turns of the list of Sentinels. */
		if (!ge && p->question == ASK_SENTINEL_SENTINELS && access_wants_relay(w->config.model, g) &&
		    ask_relay(w, g, e, round / every % (g->view_count + 1) != 0))
			continue;
		if (watch_ask(e, p->question, g) && ge)
			ge->hurried |= bit;
	}
}

/* While a failover runs: those that have not named the new master yet, not each when its turn comes. In
 * a large cluster some a round, from another place each time: some of them may never name it. */
static void ask_awaited(struct watch *w, const struct deployment *d)
{
	size_t count = d->member_count, left, first;

	if (count == 0)
		return;
	left = count < AWAITED_LINES_MAX ? AWAITED_LINES_MAX / count : 1;
	first = w->round * left % count;
	for (size_t i = 0; i < count && left > 0; i++) {
		uint32_t id = d->member_ids[(first + i) % count];
		const struct node *n = model_node(w->config.model, id);
		struct entry *e = watch_find_up(w, id);

		if (n && e && (failover_waits_for(w->config.model, n) || open_slots_need_poll(n) ||
			       bus_reports_are_wanted(w->config.model, d)))
			left -= watch_ask_once(e, ASK_CLUSTER_NODES);
	}
}

/* One reachable node of each cluster, another one each round. */
static void poll_cluster(struct watch *w, const struct deployment *d)
{
	size_t up = 0, turn;

	FOR_EACH_NODE(n, w->config.model, d->id)
		up += watch_find_up(w, n->id) != NULL;
	if (up == 0)
		return;
	turn = w->round % up;
	FOR_EACH_NODE(n, w->config.model, d->id) {
		struct entry *e = watch_find_up(w, n->id);

		if (!e || turn-- != 0)
			continue;
		watch_ask_once(e, ASK_CLUSTER_NODES);
		for (size_t i = 0; w->round % SHARDS_EVERY == 0 && !e->relay_refused && i < d->group_count; i++)
			if (access_wants_relay(w->config.model, d->groups[i]) && watch_has_spare_request(w, e->id, 0))
				watch_ask_once(e, ASK_CLUSTER_SHARDS);
		return;
	}
}

void watch_ask_peer_about(struct entry *lost)
{
	struct watch *w = lost->watch;
	const struct model *m = w->config.model;
	const struct node *n = model_node(m, lost->id);
	const struct group *g = n && n->member ? model_group(m, n->group_id) : NULL;

	if (w->config.subscribe || !g || !access_wants_relay(m, g))
		return;
	FOR_EACH_NODE(peer, m, n->deployment_id) {
		struct entry *e = watch_find_up(w, peer->id);

		if (!e)
			continue;
		if (!(e->asked & QUESTION_BIT(ASK_CLUSTER_SHARDS)))
			watch_ask_once(e, ASK_CLUSTER_SHARDS);
		return;
	}
}

/* --- follow-ups ------------------------------------------------------------------------------ */

/* A snapshot has no second round. */
bool watch_asks_all(const struct watch *w, int64_t nodes)
{
	return nodes <= NODES_FROM_ALL_MAX && !(w->config.low_bandwidth && w->config.subscribe);
}

/* In a large cluster one is enough to begin with; open slots of the others come in turn. */
static bool wants_first_nodes(const struct entry *e)
{
	const struct watch *w = e->watch;
	const struct node *n = model_node(w->config.model, e->id);
	const struct deployment *d = n ? model_deployment(w->config.model, n->deployment_id) : NULL;

	return watch_asks_all(w, (int64_t)w->entry_count) || !d || !d->cluster ||
	       d->cluster->nodes_at_ms == 0;
}

/* What a node is asked besides INFO as soon as its kind is known. */
void watch_ask_follow_ups(struct entry *e)
{
	enum server_mode mode = watch_entry_mode(e);

	if (mode == MODE_SENTINEL) {
		for (unsigned i = 0; i < poll_count; i++)
			if (polls[i].whom == POLL_SENTINEL_ONCE || polls[i].whom == POLL_EVERY_SENTINEL)
				watch_ask_once(e, polls[i].question);
	} else if (mode == MODE_STANDALONE && watch_is_plain(e)) {
		watch_ask_once(e, ASK_SENTINEL_WATCHERS);
	} else if (mode == MODE_CLUSTER) {
		watch_ask_once(e, ASK_CLUSTER_INFO);
		if (!(e->asked & QUESTION_BIT(ASK_CLUSTER_NODES) && e->mode == MODE_UNKNOWN) && wants_first_nodes(e))
			watch_ask_once(e, ASK_CLUSTER_NODES);
	} else if (mode == MODE_UNKNOWN && watch_is_plain(e)) { /* it denies INFO: does it have peers? */
		watch_ask_once(e, e->done & QUESTION_BIT(ASK_CLUSTER_NODES) ? ASK_SENTINEL_WATCHERS : ASK_CLUSTER_NODES);
	}
}

/* --- in doubt -------------------------------------------------------------------------------- */

/* --once has one INFO of each node: where only more tell, it waits for another one. */
void watch_look_twice(struct entry *e)
{
	struct watch *w = e->watch;
	int64_t now_ms;
	const struct node *n;

	if (w->config.subscribe)
		return;
	now_ms = clock_mono_ms();
	n = model_node(w->config.model, e->id);
	if (e->second_look == LOOK_WAITS && now_ms >= e->second_look_ms)
		e->second_look = LOOK_DONE;
	if (n && e->second_look != LOOK_WAITS &&
	    ((e->second_look == LOOK_NONE && (availability_needs_second_poll(n) || client_errors_need_second_poll(n) ||
					      client_checks_need_second_poll(n))) ||
	     slow_needs_another_poll(w->config.model, n))) {
		e->second_look = LOOK_WAITS;
		e->second_look_ms = now_ms + SECOND_LOOK_MS;
	}
	if (e->second_look == LOOK_WAITS && !ev_is_active(&w->look_timer)) {
		ev_timer_set(&w->look_timer, SECOND_LOOK_MS / 1000. + .01, 0.);
		ev_timer_start(w->config.loop, &w->look_timer);
	}
}

void watch_poll_node(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_up(w, node_id);

	if (e)
		watch_ask_once(e, ASK_INFO);
}

bool watch_looks_at_load(const struct watch *w)
{
	for (size_t i = 0; i < w->entry_count; i++) {
		const struct node *n = model_node(w->config.model, w->entries[i]->id);

		if (n && slow_needs_another_poll(w->config.model, n))
			return true;
	}
	return false;
}

static void on_look(struct ev_loop *loop, ev_timer *t, int events)
{
	struct watch *w = t->data;

	(void)loop;
	(void)events;
	for (size_t i = 0; i < w->entry_count; i++) {
		if (w->entries[i]->second_look == LOOK_WAITS && watch_ask_once(w->entries[i], ASK_INFO))
			watch_ask_with_look(w->entries[i]);
		watch_ask_address(w->entries[i]);
	}
}

void watch_look_soon(struct watch *w)
{
	if (ev_is_active(&w->look_timer))
		return;
	ev_timer_set(&w->look_timer, LOOK_SOON_S, 0.);
	ev_timer_start(w->config.loop, &w->look_timer);
}

/* Whether clients are served, where the INFO that came leaves it open. */
void watch_ask_in_doubt(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (n)
		watch_note_pause(e, n);
	watch_ask_load(e);
	if (n && (availability_needs_ping(n) ||
		  (node_denies_info(n) && (n->denials.ping_ms < n->link.since_ms || n->denials.ping == ERROR_LOADING))))
		watch_ask_once(e, ASK_PING);
	if (n && availability_needs_client_list(n, clock_mono_ms()))
		watch_ask_once(e, ASK_CLIENTS);
	watch_look_at_certificate(e);
	watch_look_for_password(e);
	watch_knock(e);
	watch_ask_address(e);
	watch_check_virtual_ip(e);
	watch_look_twice(e);
}

/* --- rounds ---------------------------------------------------------------------------------- */

static size_t nodes_per_slice(const struct watch *w)
{
	size_t quarter = (w->entry_count + 3) / 4;

	if (w->config.low_bandwidth || quarter < SLICE_NODES)
		return SLICE_NODES;
	return quarter < SLICE_NODES_MAX ? quarter : SLICE_NODES_MAX;
}

static unsigned wanted_slices(const struct watch *w)
{
	size_t by_nodes = (w->entry_count + nodes_per_slice(w) - 1) / nodes_per_slice(w);
	size_t by_groups = (w->sentinel_groups + SLICE_GROUPS - 1) / SLICE_GROUPS;
	size_t most = (size_t)(w->config.interval_ms / SLICE_MIN_MS);
	size_t slices = by_nodes > by_groups ? by_nodes : by_groups;

	if (slices > most)
		slices = most;
	return slices ? (unsigned)slices : 1;
}

static void assign_slices(struct watch *w)
{
	w->slices_dirty = false;
	w->slice_entries = mem_grow(w->slice_entries, &w->slice_cap, w->slices, sizeof(*w->slice_entries));
	memset(w->slice_entries, 0, w->slice_cap * sizeof(*w->slice_entries));
	for (size_t i = w->entry_count; i-- > 0;) {
		struct entry *e = w->entries[i];
		const struct node *n = model_node(w->config.model, e->id);
		const struct group *g = n ? model_group(w->config.model, n->group_id) : NULL;

		e->slice = (g && g->member_count <= SLICE_NODES ? g->id : e->id) % w->slices;
		e->next_in_slice = w->slice_entries[e->slice];
		w->slice_entries[e->slice] = e;
	}
}

static struct entry *first_in_slice(const struct watch *w, unsigned slice)
{
	return slice < w->slice_cap ? w->slice_entries[slice] : NULL;
}

void watch_leave_slice(struct entry *e)
{
	struct watch *w = e->watch;

	if (first_in_slice(w, e->slice) == e)
		w->slice_entries[e->slice] = e->next_in_slice;
	for (struct entry *other = first_in_slice(w, e->slice); other; other = other->next_in_slice)
		if (other->next_in_slice == e)
			other->next_in_slice = e->next_in_slice;
}

static void begin_round(struct watch *w)
{
	unsigned slices = wanted_slices(w);

	w->round++;
	w->nodes_on_change = w->lists_on_change = 0;
	if (slices != w->slices) {
		w->slices = slices;
		w->slices_dirty = true;
		w->slice_timer.repeat = (double)w->config.interval_ms / 1000. / slices;
		ev_timer_again(w->config.loop, &w->slice_timer);
	}
	if (w->slices_dirty)
		assign_slices(w);
	/* Collects replies for COLLECT_S in a large fleet, so that the loop does not wake for each. */
	ev_set_io_collect_interval(w->config.loop, nodes_per_slice(w) > SLICE_NODES ? COLLECT_S : 0.);
	watch_scan_groups(w);
	watch_ask_starters(w);
	watch_drop_names(w);
	FOR_EACH_DEPLOYMENT(d, w->config.model)
		if (d->kind == KIND_CLUSTER) {
			ask_awaited(w, d);
			poll_cluster(w, d);
		}
}

/* The share of slice number `slice` of `count` things begins here. */
static size_t share(const struct watch *w, size_t count, unsigned slice)
{
	return count * slice / w->slices;
}

static void poll_groups_of_slice(struct watch *w, unsigned slice)
{
	size_t index = 0;
	size_t from = share(w, w->sentinel_groups, slice);
	size_t to = share(w, w->sentinel_groups, slice + 1);

	FOR_EACH_DEPLOYMENT(d, w->config.model) {
		if (d->kind != KIND_SENTINEL)
			continue;
		for (size_t i = 0; i < d->group_count; i++, index++)
			if (index >= from && index < to)
				watch_poll_group(w, d->groups[i], NULL);
	}
}

/* The timer does not make up for missed slices, so a late slice delays all that follow. */
static int64_t slice_overdue_ms(const struct watch *w)
{
	int64_t ms = clock_mono_ms() - w->sliced_ms - (int64_t)(w->slice_timer.repeat * 1000.);

	return ms > 0 ? ms : 0;
}

int64_t watch_poll_lag_ms(const struct watch *w)
{
	return w->last_lag_ms + w->lag_ms + slice_overdue_ms(w);
}

/* Loads what the next poll reads, and the entry after it. */
static void warm_next(const struct entry *e)
{
	const struct entry *next = e->next_in_slice;

	if (!next)
		return;
	if (next->next_in_slice)
		CPU_CACHE_WARM_MEMBERS(next->next_in_slice, id, have_cluster_info);
	link_warm(next->link);
	node_warm_state(model_node(e->watch->config.model, next->id));
}

static void poll_deferred_replicas(struct watch *w)
{
	ev_timer_stop(w->config.loop, &w->replica_timer);
	for (struct entry *e = first_in_slice(w, w->deferred_slice); e; e = e->next_in_slice) {
		warm_next(e);
		if (!e->poll_deferred)
			continue;
		e->poll_deferred = false;
		watch_poll_entry(e, false);
	}
}

static void on_replicas_due(struct ev_loop *loop, ev_timer *t, int events)
{
	(void)loop;
	(void)events;
	poll_deferred_replicas(t->data);
}

/* A timer triggers the replicas, not the master's reply: a master that hangs must not delay them. */
static void poll_nodes_of_slice(struct watch *w, unsigned slice)
{
	bool deferred = false;

	w->deferred_slice = slice;
	for (struct entry *e = first_in_slice(w, slice); e; e = e->next_in_slice) {
		const struct node *n = model_node(w->config.model, e->id);

		warm_next(e);
		if (node_rejects_login(n))
			watch_recheck_rejection(e);
		if (n && node_says_replica(n))
			deferred = e->poll_deferred = true;
		else
			watch_poll_entry(e, false);
	}
	if (!deferred)
		return;
	ev_timer_set(&w->replica_timer, LAG_RESOLUTION_MS / 1000., 0.);
	ev_timer_start(w->config.loop, &w->replica_timer);
}

static void run_slice(struct watch *w)
{
	unsigned slice;

	poll_deferred_replicas(w);
	w->lag_ms += slice_overdue_ms(w);
	w->sliced_ms = clock_mono_ms();
	if (w->slice >= w->slices)
		w->slice = 0;
	if (w->slice == 0)
		begin_round(w);
	slice = w->slice++;
	poll_nodes_of_slice(w, slice);
	poll_groups_of_slice(w, slice);
	w->groups_now |= w->details_waiting;
}

void watch_start_rounds(struct watch *w)
{
	w->slice = 0;
	w->sliced_ms = clock_mono_ms();
	w->slices = wanted_slices(w);
	w->slices_dirty = true;
	w->slice_timer.repeat = (double)w->config.interval_ms / 1000. / w->slices;
	ev_timer_again(w->config.loop, &w->slice_timer);
}

static void on_slice(struct ev_loop *loop, ev_timer *t, int events)
{
	struct watch *w = t->data;

	(void)loop;
	(void)events;
	run_slice(w);
	/* After a stall libev fires twice in a row; the lag must stay until the replies have come. */
	if (++w->lag_slices < w->slices || w->sliced_ms - w->lag_since_ms < w->config.interval_ms)
		return;
	w->lag_since_ms = w->sliced_ms;
	w->last_lag_ms = w->lag_ms;
	w->lag_ms = w->lag_slices = 0;
}

void watch_init_rounds(struct watch *w)
{
	ev_timer_init(&w->slice_timer, on_slice, 0., 0.);
	ev_timer_init(&w->look_timer, on_look, 0., 0.);
	ev_timer_init(&w->replica_timer, on_replicas_due, 0., 0.);
	w->replica_timer.data = w->slice_timer.data = w->look_timer.data = w;
	watch_start_rounds(w);
}

void watch_poll_all_now(struct watch *w)
{
	/* The next round, brought forward and in one piece. */
	w->slice = 0;
	do
		run_slice(w);
	while (w->slice < w->slices);
	poll_deferred_replicas(w);
	ev_timer_again(w->config.loop, &w->slice_timer);
}
