/* A switchover from the Sentinel's answer on: who was promoted, when none is, and when clients can find the new master. */
#include "config.h"

#include <stdio.h>

#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define PROMOTION_MS 5000  /* it takes half a second */
#define HELD_MS      20000 /* then writes go on where they were, whatever the Sentinel does */
#define NAMED_MS     1500  /* for all Sentinels, from the first that has the new master on */
#define LISTED_MS    3000
#define WORD_MS      500 /* an answer of the Sentinel that was under way when it was asked */
#define GONE_MS      1000
#define OTHER_MS     3000
#define FRESH_MS     500

/* --- the Sentinel that was asked ------------------------------------------------------------------
 */

static bool is_gone(const struct node *n, int64_t now_ms)
{
	return n == NULL || (n->link.state != LINK_UP && now_ms - n->link.lost_ms > GONE_MS &&
			     n->link.lost_ms != 0);
}

/* What a Sentinel does ends with its process; one that only hangs, or is out of reach, goes on with it. */
static bool is_dead(const struct node *n, int64_t now_ms)
{
	return is_gone(n, now_ms) && (n == NULL || n->link.cause == LINK_CAUSE_REFUSED);
}

/* Its own failover; NULL: nothing was heard of it. */
static const struct failover_record *record_of(const struct action *a, const struct model *m,
					       const struct group *g)
{
	const struct sentinel_switchover *s = a->plan;
	const struct failover_record *f = failover_record_of(a, m, g);

	return f != NULL &&
		       model_node_resolve(m, f->leader_id) == model_node_resolve(m, s->sentinel_id)
		   ? f
		   : NULL;
}

/* It runs none, by its list of masters. */
static bool is_idle(const struct sentinel_switchover *s, const struct model *m,
		    const struct group *g, uint32_t sentinel_id)
{
	const struct node *n = model_node(m, sentinel_id);
	const struct sentinel_view *v = group_view_of(m, g, sentinel_id);

	return n != NULL && n->link.state == LINK_UP && v != NULL &&
	       v->at_ms > s->asked_ms + WORD_MS && !(v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

/* By its messages, or that list. */
static bool has_given_up(const struct sentinel_switchover *s, const struct model *m,
			 const struct group *g, const struct failover_record *f)
{
	return (f != NULL && failover_leader_gave_up(f)) || is_idle(s, m, g, s->sentinel_id);
}

/* The master that it went over to since it was asked; NULL: none. What it said before is no promotion: it may have missed
 * the last failover, or have died before that one. */
static const struct node *switched_to(const struct action *a, const struct model *m,
				      const struct group *g, const struct sentinel_view *v)
{
	const struct sentinel_switchover *s = a->plan;
	const struct node *n = group_named(m, g, v);
	int64_t since_ms = s->run.over_ms[SWITCH_DRAIN];
	bool is_news =
	    v->switched_ms > since_ms || (v->at_ms > since_ms && v->facts.config_epoch > a->epoch);

	return is_news && n != NULL && n->id != model_node_resolve(m, s->run.old_id) ? n : NULL;
}

/* True if the Sentinel was read after the first one fell silent, over a connection that was never lost, and knows of no
 * failover. Otherwise it may be redoubt that lost its network, and the first Sentinel may have finished. */
static bool is_fresh_and_idle(const struct action *a, const struct node *n,
			      const struct sentinel_view *v, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->plan;

	return n->link.since_ms <= s->run.paused_ms && now_ms - v->at_ms < FRESH_MS &&
	       v->facts.config_epoch == a->epoch && !(v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

/* One that has the old master still; NULL as well when another one has the new master, and will tell the rest. */
static const struct node *another_sentinel(const struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms)
{
	const struct sentinel_switchover *s = a->plan;
	const struct node *old = model_node(m, s->run.old_id), *found = NULL;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (n == NULL || n->link.state != LINK_UP ||
		    n->id == model_node_resolve(m, s->sentinel_id))
			continue;
		if (switched_to(a, m, g, &g->views[i]) != NULL)
			return NULL;
		if (found == NULL && group_named(m, g, &g->views[i]) == old &&
		    is_fresh_and_idle(a, n, &g->views[i], now_ms))
			found = n;
	}
	return found;
}

/* Only the one that was asked knows of this failover. If it dies or hangs, clients are sent to the old master, which is
 * none any more, until the others replace it half a minute later. So one of them does it now: they take the same
 * replica, and the later failover is the one that counts. */
static bool ask_another(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *n = another_sentinel(a, m, g, now_ms);
	bool is_dead_now = is_dead(model_node(m, s->sentinel_id), now_ms);

	s->orphaned |= is_gone(model_node(m, s->sentinel_id), now_ms);
	if (!s->orphaned || n == NULL || now_ms - s->other_asked_ms < OTHER_MS ||
	    now_ms - s->run.over_ms[SWITCH_DRAIN] > HELD_MS)
		return false;
	/* A Sentinel that hangs with the command unread would start a second failover when it wakes up. */
	if ((s->ask_unheard && !is_dead_now) || now_ms > s->run.held_until_ms)
		return false;
	s->other_asked_ms = now_ms;
	if (s->hung_id == 0 && !is_dead_now)
		s->hung_id = s->sentinel_id;
	s->sentinel_id = a->target_ids[0] = n->id;
	steps_enter(&s->run, SWITCH_ASK_OTHER, now_ms);
	return true;
}

/* --- the promotion -------------------------------------------------------------------------------
 */

static const struct node *promoted_by_sentinels(const struct action *a, const struct model *m,
						const struct group *g,
						const struct failover_record *f)
{
	const struct node *n = NULL;

	if (f != NULL && f->step_ms[STEP_PROMOTED] != 0)
		return model_node(m, f->new_master_id);
	for (size_t i = 0; n == NULL && i < g->view_count; i++)
		n = switched_to(a, m, g, &g->views[i]);
	return n;
}

/* It was a replica with every write, and still has them: others may say master as well, such as one of before that is
 * back, or one that was restarted without its data. */
static bool leads_since(const struct sentinel_switchover *s, const struct node *n)
{
	return n != NULL && n->role_fast_at_ms > s->run.over_ms[SWITCH_DRAIN] &&
	       n->role_fast.role == ROLE_MASTER && n->role_fast.offset >= s->run.offset;
}

/* The replica that says master since the Sentinel was asked. It closes all connections then: if we do not get to it
 * again, the Sentinel has read it. To go back would make a second master. */
static const struct node *promoted(const struct action *a, const struct model *m,
				   const struct group *g, const struct failover_record *f)
{
	const struct sentinel_switchover *s = a->plan;

	for (size_t i = 0; i < s->whole_count && s->run.step == SWITCH_PROMOTION; i++) {
		const struct node *n = model_node(m, s->whole_ids[i]);

		if (leads_since(s, n))
			return n;
	}
	return promoted_by_sentinels(a, m, g, f);
}

static void take_promoted(struct action *a, const struct node *n)
{
	struct sentinel_switchover *s = a->plan;

	client_impact_promoted(a, n->id, true);
	s->saw_two |= s->run.new_id != 0 && s->run.new_id != n->id;
	s->run.new_id = n->id;
	s->run.full_syncs_before = n->info.sync_full;
}

static bool selected_is_dead(const struct model *m, const struct failover_record *f, int64_t now_ms)
{
	return f != NULL && f->new_master_id != 0 &&
	       is_dead(model_node(m, f->new_master_id), now_ms);
}

/* It neither promotes nor gives up, or does not answer. */
static void give_up_in_doubt(struct action *a, const struct model *m, uint32_t sentinel_id,
			     int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	s->in_doubt = true;
	s->keeps_fence = s->fence != FENCE_NONE;
	if (s->keeps_fence) {
		steps_abort(a, now_ms,
			    "no replica was promoted in time; the fence stays, since Sentinel %s "
			    "may still promote one",
			    steps_addr(m, sentinel_id, addr));
		return;
	}
	steps_abort(a, now_ms,
		    "no replica was promoted in time, and the old master accepts writes "
		    "again. THEY WILL BE LOST if "
		    "Sentinel %s still promotes one",
		    steps_addr(m, sentinel_id, addr));
}

static void give_up(struct action *a, const struct model *m, const struct group *g,
		    const struct failover_record *f, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	bool aborted = f != NULL && f->step_ms[STEP_ABORTED] != 0;

	if (s->hung_id != 0 && !is_idle(s, m, g, s->hung_id) &&
	    !is_dead(model_node(m, s->hung_id), now_ms))
		give_up_in_doubt(a, m, s->hung_id, now_ms);
	else if (is_dead(model_node(m, s->sentinel_id), now_ms))
		steps_abort(a, now_ms,
			    "the Sentinel that got the command died before a replica was promoted");
	else
		steps_abort(a, now_ms, "the Sentinel gave up: %s",
			    abort_cause_text(aborted ? f->abort_cause : ABORT_NO_PROMOTION));
}

static void recall(struct sentinel_switchover *s, const struct model *m, const struct group *g,
		   int64_t now_ms)
{
	sentinel_timeout_abort_soon(&s->recall, group_view_of(m, g, s->sentinel_id));
	steps_enter(&s->run, SWITCH_RECALL, now_ms);
}

void sentinel_promotion_wait(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct failover_record *f = record_of(a, m, g);
	const struct node *n = promoted(a, m, g, f);

	/* The choice is made: the priorities have done their work. */
	if (n != NULL || (f != NULL && f->step_ms[STEP_SELECTED] != 0))
		sentinel_priority_restore(&s->target, now_ms);
	if (n != NULL) {
		take_promoted(a, n);
		sentinel_replicas_list(s, m, g);
		steps_done(&s->run, SWITCH_NAMED, now_ms);
	} else if (has_given_up(s, m, g, f)) {
		give_up(a, m, g, f, now_ms);
	} else if (ask_another(a, m, g, now_ms)) {
		return;
	} else if (is_dead(model_node(m, s->sentinel_id), now_ms)) {
		give_up(a, m, g, f, now_ms);
	} else if (now_ms - s->run.over_ms[SWITCH_DRAIN] > HELD_MS) {
		give_up_in_doubt(a, m, s->sentinel_id, now_ms);
	} else if (s->run.step == SWITCH_PROMOTION &&
		   (now_ms - s->run.since_ms > PROMOTION_MS || selected_is_dead(m, f, now_ms))) {
		recall(s, m, g, now_ms);
	}
}

/* --- who names the new master --------------------------------------------------------------------
 */

/* Whom all Sentinels that answer list as master; NULL: not the same. What the leader answers to GET-MASTER-ADDR-BY-NAME is
 * the new one earlier than that (sentinel.c:sentinelGetCurrentMasterAddress), so its list counts only where a client asks
 * for it. */
static const struct node *listed_by_all(const struct action *a, const struct model *m,
					const struct group *g)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *old = model_node(m, s->run.old_id), *listed = NULL;
	bool is_alone = s->taken_ms != 0 && sentinel_leader_has_no_clients(s);

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id), *by;

		if (n == NULL || n->link.state != LINK_UP)
			continue;
		by = group_named(m, g, &g->views[i]) == old ? old
							    : switched_to(a, m, g, &g->views[i]);
		if (by == old && is_alone && n->id == s->sentinel_id)
			by = model_node(m, s->run.new_id);
		if (by == NULL || (listed != NULL && by != listed))
			return NULL;
		listed = by;
	}
	return listed;
}

/* By its own word it was master, and it hung or died before the Sentinel read that: nobody was sent there. */
static bool is_unseen(const struct action *a, const struct model *m, const struct group *g,
		      int64_t now_ms)
{
	const struct sentinel_switchover *s = a->plan;

	return promoted_by_sentinels(a, m, g, record_of(a, m, g)) == NULL &&
	       is_gone(model_node(m, s->run.new_id), now_ms);
}

void sentinel_promotion_check_leader(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = a->plan;
	const struct sentinel_view *v = group_view_of(m, g, s->sentinel_id);

	s->led |= s->taken_ms != 0 && v != NULL && switched_to(a, m, g, v) != NULL;
}

/* Some Sentinel has it: there is no way back, and the one that leads may come to its end. */
static void note_taken(struct action *a, const struct model *m, const struct group *g,
		       int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *leader = model_node(m, s->sentinel_id);

	if (s->taken_ms != 0 || promoted_by_sentinels(a, m, g, record_of(a, m, g)) == NULL)
		return;
	s->taken_ms = now_ms;
	if (leader != NULL && leader->link.state == LINK_UP)
		sentinel_timeout_end_soon(&s->recall, group_view_of(m, g, leader->id));
}

/* A Sentinel that hangs tells clients nothing, and one that is cut off from the others would be waited for without end. The
 * leader takes longer where it could not be told to come to its end. */
static bool is_long_enough(const struct sentinel_switchover *s, int64_t now_ms)
{
	int64_t limit_ms = s->recall.refused ? LISTED_MS : NAMED_MS;

	return s->taken_ms != 0 && now_ms - s->taken_ms > limit_ms;
}

void sentinel_promotion_wait_for_sentinels(struct action *a, const struct model *m,
					   const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *listed;

	note_taken(a, m, g, now_ms);
	listed = listed_by_all(a, m, g);
	if (listed != NULL && listed->id != model_node_resolve(m, s->run.old_id)) {
		if (listed->id != model_node_resolve(m, s->run.new_id))
			take_promoted(a, listed);
		steps_done(&s->run, SWITCH_STEP_DOWN, now_ms);
	} else if (is_long_enough(s, now_ms)) {
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	} else if (!ask_another(a, m, g, now_ms) && is_unseen(a, m, g, now_ms)) {
		recall(s, m, g, now_ms);
	} else if (now_ms - s->run.over_ms[SWITCH_DRAIN] > HELD_MS) {
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	}
}
