/* Asking more often where something is wrong, within a budget; and the role of a replica that is
 * being promoted. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/failover/group_failover.h"

#define MASTERS_PER_TOKEN 1 /* of SENTINEL MASTERS */
#define PROMOTION_MAX_MS  30000
#define AFTER_OUTAGE_MS   10000

/* False when the extra requests of this second are used up. MASTERS tells of all masters, so that
 * where there are hundreds, five times as often would be megabytes a second: it counts for more. */
bool watch_take_hurry_token(struct watch *w, enum question q)
{
	double cost = 1.;

	if (q == ASK_SENTINEL_MASTERS)
		cost += (double)w->sentinel_groups / MASTERS_PER_TOKEN;
	if (w->hurry_tokens < cost)
		return false;
	w->hurry_tokens -= cost;
	return true;
}

/* The trouble is a replica's or a Sentinel's, or it is over. */
static bool master_is_healthy(const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);
	int64_t now_ms = clock_mono_ms();

	return n && node_says_master(n) && !n->said_down && !g->writes.refused && !group_failover_running(m, g, now_ms) &&
	       (g->comeback.ended_ms == 0 || now_ms - g->comeback.ended_ms >= AFTER_OUTAGE_MS);
}

static void hurry_group(struct watch *w, const struct group *g, struct group_entry *ge)
{
	for (size_t i = 0; i < g->member_count; i++) {
		struct entry *e = watch_find_up(w, g->member_ids[i]);
		const struct node *n = model_node(w->config.model, g->member_ids[i]);

		watch_poll_reporter(w, n);
		if (e && e->had_round && n && node_says_master(n))
			e->had_round = false;
		else if (e && (e->id != g->master_id || !master_is_healthy(w->config.model, g) ||
			  watch_has_spare_request(w, e->id, POLL_RESERVE)))
			watch_poll_entry(e, true);
	}
	for (size_t i = 0; i < g->view_count; i++) {
		struct entry *e = watch_find_up(w, g->views[i].sentinel_id);

		if (e)
			watch_poll_entry(e, true);
	}
	watch_poll_group(w, g, ge);
}

/* Each time another group is the first, since tokens and links may not do for all. */
static void hurry_groups(struct watch *w, int64_t now_ms)
{
	struct group_entry *first = watch_find_group(w, w->hurry_first), *ge;

	if (!first)
		first = w->groups;
	ge = first;
	while (ge) {
		const struct group *g = model_group(w->config.model, ge->id);
		struct group_entry *next = ge->hh.next ? ge->hh.next : w->groups;

		if (g && watch_hurries(ge, now_ms))
			hurry_group(w, g, ge);
		else if (g && watch_samples(w, g))
			watch_take_sample(w, g);
		if (ge == first)
			w->hurry_first = next->id;
		ge = next != first ? next : NULL;
	}
}

static void on_hurry(struct ev_loop *loop, ev_timer *t, int events)
{
	struct watch *w = t->data;
	int64_t now_ms = clock_mono_ms();

	(void)loop;
	(void)events;
	w->hurry_tokens += (double)(now_ms - w->hurry_tokens_ms) * POLL_HURRY_MAX_PER_S / 1000.;
	w->hurry_tokens_ms = now_ms;
	if (w->hurry_tokens > POLL_HURRY_MAX_PER_S)
		w->hurry_tokens = POLL_HURRY_MAX_PER_S;
	hurry_groups(w, now_ms);
}

void watch_set_hurry(struct watch *w, bool wanted, int64_t now_ms)
{
	double every_s = (double)w->config.interval_ms / 1000. / POLL_HURRY_FACTOR;

	if (wanted == (bool)ev_is_active(&w->hurry_timer))
		return;
	if (!wanted) {
		ev_timer_stop(w->config.loop, &w->hurry_timer);
		return;
	}
	w->hurry_tokens = 0.;
	w->hurry_tokens_ms = now_ms;
	ev_timer_set(&w->hurry_timer, every_s, every_s);
	ev_timer_start(w->config.loop, &w->hurry_timer);
}

/* --- promotion ------------------------------------------------------------------------------- */

static bool is_promoting(const struct group *g, int64_t now_ms)
{
	const struct failover *f = &g->failover;
	int64_t since_ms = f->phase_ms > f->started_ms ? f->phase_ms : f->started_ms;

	return f->selected_id != 0 && f->phase >= PHASE_SELECTED && f->phase < PHASE_ENDED &&
	       now_ms - since_ms < PROMOTION_MAX_MS;
}

/* During a switchover the polls are pipelined: waiting for each reply would add round trips to the pause. */
static bool has_room(const struct entry *e, enum question q, size_t pipelined)
{
	bool pipelines = e->watch->roles_count > 0 && !e->watch->config.low_bandwidth;

	return link_pending_count(e->link, q) < (pipelines ? pipelined : 1);
}

/* INFO has it too, where our user may not ask ROLE. */
static void ask_role(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (n && node_refusal(n, ASK_ROLE))
		watch_ask_once(e, ASK_INFO);
	else if (has_room(e, ASK_ROLE, POLL_MOVE_PIPELINED))
		watch_ask(e, ASK_ROLE, NULL);
}

static bool ask_roles_of(struct watch *w, const struct watch_roles *of)
{
	const struct group *g = model_group(w->config.model, of->group_id);
	struct entry *sentinel = watch_find_up(w, of->sentinel_id);

	if (g && sentinel && w->lists_due && watch_entry_mode(sentinel) == MODE_SENTINEL &&
	    has_room(sentinel, ASK_SENTINEL_REPLICAS, w->roles_count * POLL_MOVE_PIPELINED / 2))
		watch_ask(sentinel, ASK_SENTINEL_REPLICAS, g);
	for (size_t i = 0; g && i < g->member_count; i++) {
		struct entry *e = watch_find_up(w, g->member_ids[i]);

		if (e)
			ask_role(e);
	}
	return g;
}

/* True while that is asked for. */
static bool ask_roles(struct watch *w)
{
	bool any = false;

	w->lists_due = !w->lists_due;
	for (size_t i = 0; i < w->roles_count; i++)
		any = ask_roles_of(w, &w->roles_of[i]) || any;
	return any;
}

static void on_promotion(struct ev_loop *loop, ev_timer *t, int events)
{
	struct watch *w = t->data;
	int64_t now_ms = clock_mono_ms();
	bool any = ask_roles(w);

	(void)events;
	FOR_EACH_DEPLOYMENT(d, w->config.model) {
		for (size_t i = 0; i < d->group_count; i++) {
			const struct group *g = d->groups[i];
			struct entry *e;

			if (!is_promoting(g, now_ms))
				continue;
			any = true;
			e = watch_find_up(w, g->failover.selected_id);
			if (e)
				ask_role(e);
		}
	}
	t->repeat = (w->roles_count > 0 ? POLL_MOVE_EVERY_MS : POLL_PROMOTION_EVERY_MS) / 1000.;
	if (any)
		ev_timer_again(loop, t);
	else
		ev_timer_stop(loop, t);
}

void watch_follow_promotion(struct watch *w)
{
	if (ev_is_active(&w->promotion_timer))
		return;
	ev_timer_set(&w->promotion_timer, 0., POLL_PROMOTION_EVERY_MS / 1000.);
	ev_timer_start(w->config.loop, &w->promotion_timer);
}

/* In another millisecond than the answer that it follows, or nobody could tell which of them is the later one. */
void watch_ask_roles_soon(struct watch *w)
{
	if (!ev_is_active(&w->promotion_timer))
		return;
	ev_timer_stop(w->config.loop, &w->promotion_timer);
	ev_timer_set(&w->promotion_timer, 0.0015, POLL_MOVE_EVERY_MS / 1000.);
	ev_timer_start(w->config.loop, &w->promotion_timer);
}

void watch_follow_roles(struct watch *w, const struct watch_roles *of, size_t count)
{
	w->roles_count = count < WATCH_ROLES_MAX ? count : WATCH_ROLES_MAX;
	for (size_t i = 0; i < w->roles_count; i++)
		w->roles_of[i] = of[i];
	if (count > 0)
		watch_follow_promotion(w);
}

void watch_init_hurry(struct watch *w)
{
	ev_timer_init(&w->hurry_timer, on_hurry, 0., 0.);
	ev_timer_init(&w->promotion_timer, on_promotion, 0., 0.);
	w->hurry_timer.data = w->promotion_timer.data = w;
}
