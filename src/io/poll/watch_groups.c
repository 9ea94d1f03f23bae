/* Masters and shards: their questions of the first time, whether they are in trouble, and asking
 * more often where they are. */
#include <stdlib.h>

#include "analysis/health/health.h"
#include "base/clock.h"
#include "base/mem.h"
#include "io/poll/watch_private.h"
#include "model/failover/group_failover.h"
#include "model/warm.h"

#define SCAN_EVERY_MS 20
/* A restart check needs the lists of every Sentinel. For this many masters, they cost a Sentinel a few ms. */
#define GATE_MASTERS_MAX 64

static const uint64_t watch_group_questions =
    QUESTION_BIT(ASK_SENTINEL_REPLICAS) | QUESTION_BIT(ASK_SENTINEL_SENTINELS) | QUESTION_BIT(ASK_SENTINEL_CKQUORUM);

struct group_entry *watch_find_group(const struct watch *w, uint32_t group_id)
{
	struct group_entry *ge;

	HASH_FIND_BYHASHVALUE(hh, w->groups, &group_id, sizeof(group_id), group_id, ge);
	return ge;
}

static struct group_entry *meet_group(struct watch *w, uint32_t id)
{
	struct group_entry *ge = watch_find_group(w, id);

	if (!ge) {
		ge = mem_alloc(sizeof(*ge));
		ge->id = id;
		HASH_ADD_BYHASHVALUE(hh, w->groups, id, sizeof(ge->id), id, ge);
	}
	ge->generation = w->generation;
	return ge;
}

void watch_forget_groups(struct watch *w)
{
	struct group_entry *ge, *next;

	HASH_ITER(hh, w->groups, ge, next) {
		if (ge->generation == w->generation)
			continue;
		HASH_DEL(w->groups, ge);
		free(ge);
	}
}

/* For a link that was closed: nobody hears that the questions under way there are lost, so they are
 * asked again. */
void watch_forget_unanswered(struct watch *w)
{
	struct group_entry *ge, *next;

	HASH_ITER(hh, w->groups, ge, next) {
		for (size_t i = 0; i < ge->first_count; i++)
			ge->first[i].asked &= ge->first[i].done;
		ge->hurried = 0;
	}
	w->groups_now = true;
}

/* --- the first time -------------------------------------------------------------------------- */

static struct first_words *find_first(struct group_entry *ge, uint32_t sentinel_id)
{
	for (size_t i = 0; i < ge->first_count; i++)
		if (ge->first[i].sentinel_id == sentinel_id)
			return &ge->first[i];
	return NULL;
}

static bool is_asked_whole(const struct watch *w, const struct group *g)
{
	const struct deployment *d = model_deployment(w->config.model, g->deployment_id);
	bool plans_restarts = clock_mono_ms() < w->settings_until_ms;

	return d && g->view_count <= FIRST_SENTINELS_MAX &&
	       d->group_count <= (plans_restarts ? GATE_MASTERS_MAX : FIRST_MASTERS_MAX);
}

static bool watches(const struct group *g, uint32_t sentinel_id)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].sentinel_id == sentinel_id)
			return true;
	return sentinel_id == 0;
}

/* In the place of one that no longer watches the group, where there is no other. */
static struct first_words *obtain_first(struct group_entry *ge, const struct group *g,
					uint32_t sentinel_id)
{
	struct first_words *f = find_first(ge, sentinel_id);
	size_t at = ge->first_count;

	if (f)
		return f;
	if (at == FIRST_SENTINELS_MAX + 1)
		for (at = 0; at < FIRST_SENTINELS_MAX && watches(g, ge->first[at].sentinel_id);)
			at++;
	else
		ge->first_count++;
	ge->first[at] = (struct first_words){ .sentinel_id = sentinel_id };
	return &ge->first[at];
}

/* An answer of any kind settles a question; without one it is asked again, in a large set of another
 * Sentinel. */
static bool note_first(struct first_words *f, uint64_t bit, bool answered)
{
	if (!f || f->done & bit)
		return false;
	if (answered)
		f->done |= bit;
	else
		f->asked &= ~bit;
	return !answered;
}

void watch_note_group_answer(struct entry *e, enum question q, uint32_t group_id, enum answer answer)
{
	struct watch *w = e->watch;
	uint64_t bit = QUESTION_BIT(q);
	struct group_entry *ge = watch_group_questions & bit ? watch_find_group(w, group_id) : NULL;
	bool answered = answer != ANSWER_TIMEOUT && answer != ANSWER_LOST;

	if (!ge)
		return;
	ge->hurried &= ~bit;
	w->groups_now |= note_first(find_first(ge, e->id), bit, answered);
	w->groups_now |= note_first(find_first(ge, 0), bit, answered);
	if (answered && w->details_waiting)
		w->groups_dirty = true;
}

static bool is_known_from(struct group_entry *ge, uint32_t sentinel_id)
{
	const struct first_words *f = find_first(ge, sentinel_id);

	return f && (f->done & watch_group_questions) == watch_group_questions;
}

bool watch_group_is_known(const struct watch *w, const struct group *g)
{
	struct group_entry *ge = watch_find_group(w, g->id);

	if (!ge || !is_asked_whole(w, g))
		return (ge && is_known_from(ge, 0)) || watch_sentinel_in_turn(w, g, 0) == NULL;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct entry *e = watch_find_up(w, g->views[i].sentinel_id);

		if (e && !is_known_from(ge, e->id))
			return false;
	}
	return true;
}

/* The Sentinels that watch a group take turns, so that each master is asked about once a round, no
 * Sentinel answers for all, and the word of each is at most as many rounds old as there are of them.
 * Who cannot be asked gives its turn to the next one. */
struct entry *watch_sentinel_in_turn(const struct watch *w, const struct group *g, unsigned turn)
{
	for (size_t i = 0; i < g->view_count; i++) {
		size_t at = (turn % g->view_count + i) % g->view_count;
		struct entry *e = watch_find_up(w, g->views[at].sentinel_id);

		if (e)
			return e;
	}
	return NULL;
}

static void ask_first(struct watch *w, struct entry *e, struct first_words *f, const struct group *g)
{
	for (unsigned q = 0; q < QUESTION_BITS; q++) {
		uint64_t bit = QUESTION_BIT(q);

		if (!(watch_group_questions & bit) || (f->asked & bit))
			continue;
		if (watch_ask(e, q, g))
			f->asked |= bit;
		else
			w->details_waiting = true;
	}
}

/* All that is asked about a master, the first time, without waiting for the round. */
static void ask_details(struct watch *w, struct group_entry *ge, const struct group *g)
{
	struct entry *e;

	for (size_t i = 0; is_asked_whole(w, g) && i < g->view_count; i++) {
		e = watch_find_up(w, g->views[i].sentinel_id);
		if (e)
			ask_first(w, e, obtain_first(ge, g, e->id), g);
	}
	if (is_asked_whole(w, g))
		return;
	e = watch_sentinel_in_turn(w, g, g->id);
	if (e)
		ask_first(w, e, obtain_first(ge, g, 0), g);
}

/* --- hurrying --------------------------------------------------------------------------------- */

/* Asking more often where something is wrong, within a budget; and the role of a replica that is
 * being promoted. */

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

static void watch_set_hurry(struct watch *w, bool wanted, int64_t now_ms)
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

/* --- scanning the groups ---------------------------------------------------------------------- */

bool watch_hurries(const struct group_entry *ge, int64_t now_ms)
{
	return ge->trouble_ms != 0 && now_ms - ge->trouble_ms < POLL_HURRY_AFTER_MS;
}

void watch_scan_groups(struct watch *w)
{
	int64_t now_ms = clock_mono_ms();
	bool hurry = false;

	w->groups_dirty = w->groups_now = w->details_waiting = false;
	w->scanned_ms = now_ms;
	w->sentinel_groups = 0;
	w->generation++;
	FOR_EACH_DEPLOYMENT(d, w->config.model) {
		watch_poll_changes(w, d);
		for (size_t i = 0; i < d->group_count; i++) {
			struct group_entry *ge = meet_group(w, d->groups[i]->id);

			groups_warm_ahead(w->config.model, d, i);
			if (group_in_trouble(w->config.model, d->groups[i], now_ms))
				ge->trouble_ms = now_ms;
			hurry |= watch_hurries(ge, now_ms) || watch_samples(w, d->groups[i]);
			if (d->kind != KIND_SENTINEL)
				continue;
			w->sentinel_groups++;
			ask_details(w, ge, d->groups[i]);
		}
	}
	watch_forget_groups(w);
	watch_set_hurry(w, hurry, now_ms);
}

/* Nothing else may happen for long: the turn that it begins ends with the scan that was put off. */
static void on_scan(struct ev_loop *loop, ev_timer *t, int events)
{
	(void)loop;
	(void)t;
	(void)events;
}

static void start_scan_timer(struct watch *w)
{
	ev_timer_set(&w->scan_timer, SCAN_EVERY_MS / 1000., 0.);
	ev_timer_start(w->config.loop, &w->scan_timer);
}

void watch_scan_groups_if_due(struct watch *w)
{
	/* A thousand links that come up are a thousand changes of health: one scan does for many. */
	if (w->groups_now || (w->groups_dirty && clock_mono_ms() - w->scanned_ms >= SCAN_EVERY_MS))
		watch_scan_groups(w);
	else if (w->groups_dirty && !ev_is_active(&w->scan_timer))
		start_scan_timer(w);
}

void watch_init_groups(struct watch *w)
{
	ev_timer_init(&w->scan_timer, on_scan, 0., 0.);
}
