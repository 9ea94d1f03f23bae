/* Failovers that Sentinels run: one record for each attempt of each leader, by its own messages. */
#include <string.h>

#include "base/text.h"
#include "model/failover/failovers_store.h"
#include "model/failover/group_failover.h"
#include "model/contact.h"
#include "model/server_timing.h"
#include "model/sentinel/sides.h"

/* A reply of the leader that was under way when its failover ended or moved on. */
#define JUST_ENDED_MS 2000
#define STATE_LATE_MS 3000
/* An operator's command is answered by +try-failover at once. */
#define ASKED_MS 10000

/* What a message of the leader begins. */
static const struct {
	enum event_kind kind;
	enum failover_phase phase;
	enum failover_step step; /* STEP_COUNT: none of its own */
} stages[] = {
	{ EVENT_TRY_FAILOVER, PHASE_TRY, STEP_TRY },
	{ EVENT_ELECTED_LEADER, PHASE_ELECTED, STEP_ELECTED },
	{ EVENT_FAILOVER_SELECT_SLAVE, PHASE_SELECT, STEP_COUNT },
	{ EVENT_SELECTED_SLAVE, PHASE_SELECTED, STEP_SELECTED },
	{ EVENT_FAILOVER_SEND_SLAVEOF_NOONE, PHASE_SELECTED, STEP_COUNT },
	{ EVENT_FAILOVER_WAIT_PROMOTION, PHASE_PROMOTION, STEP_PROMOTING },
	{ EVENT_PROMOTED_SLAVE, PHASE_RECONF, STEP_PROMOTED },
	{ EVENT_FAILOVER_RECONF_SLAVES, PHASE_RECONF, STEP_COUNT },
	{ EVENT_FAILOVER_END, PHASE_ENDED, STEP_ENDED },
	{ EVENT_ABORT_NOT_ELECTED, PHASE_ABORTED, STEP_ABORTED },
	{ EVENT_ABORT_NO_GOOD_SLAVE, PHASE_ABORTED, STEP_ABORTED },
	{ EVENT_ABORT_SLAVE_TIMEOUT, PHASE_ABORTED, STEP_ABORTED },
	{ EVENT_ABORT_MASTER_TIMEOUT, PHASE_ABORTED, STEP_ABORTED },
};
#define STAGE_COUNT (sizeof(stages) / sizeof(stages[0]))

/* What must have happened for a leader to be in that phase. */
static const enum failover_step begun[] = {
	[PHASE_TRY] = STEP_TRY,		  [PHASE_SELECT] = STEP_ELECTED,
	[PHASE_SELECTED] = STEP_SELECTED, [PHASE_PROMOTION] = STEP_PROMOTING,
	[PHASE_RECONF] = STEP_PROMOTED,
};

/* --- which record ------------------------------------------------------------------------------ */

static struct failover_record *open_of(const struct model *m, const struct group *g,
				       const struct node *leader)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (!f->over && failover_is_of(f, g) &&
		    (leader == NULL || failover_same_node(m, f->leader_id, leader->id)))
			return f;
	return NULL;
}

/* One that our own command opened, before any Sentinel spoke. */
static struct failover_record *asked_for(const struct model *m, const struct group *g,
					 const struct node *sentinel)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (!f->over && f->leader_id == 0 && f->cause == CAUSE_REDOUBT &&
		    failover_is_of(f, g) &&
		    (f->asked_digest == 0 || f->asked_digest == listed_digest(&sentinel->addr)))
			return f;
	return NULL;
}

static void set_leader(struct failover_record *f, const struct node *sentinel)
{
	char text[ENDPOINT_TEXT_BYTES];
	f->leader_id = sentinel->id;
	text_format(f->leader, sizeof(f->leader), "%s", endpoint_format(&sentinel->addr, text));
}

/* Somebody made it one, maybe by a COORDINATED failover that it carried out late: to Sentinels a master that says
 * so for long enough is down (sentinel.c:sentinelCheckSubjectivelyDown). A restart as a replica does not count. */
static bool is_a_replica_now(const struct model *m, const struct failover_record *f)
{
	const struct node *n = node_get(m, f->old_master_id);
	int64_t served_ms = f->step_ms[STEP_LAST_REPLY];

	if (n == NULL || n->link.state != LINK_UP || !node_says_replica(n))
		return false;
	bool is_same_process = served_ms != 0 && node_started_ms(n) != 0 && !node_may_have_started_since(n, served_ms);

	bool saw_change = deployment_saw_since(model_deployment(m, f->deployment_id), n->role_ms) != 0;

	return is_same_process || (saw_change && n->role_ms > n->returned_ms + PEERS_CONNECT_MS);
}

/* Its view names the old master until the very end, and says whether an operator forced it. */
static enum failover_cause cause_of(const struct model *m, const struct failover_record *f,
				    const struct sentinel_view *v)
{
	uint32_t flags = v != NULL ? v->facts.flags : 0;
	if (flags & (SFLAG_FORCE_FAILOVER | SFLAG_COORDINATED_FAILOVER) || is_a_replica_now(m, f))
		return CAUSE_MANUAL;
	/* sentinel.c:sentinelStartFailoverIfNeeded wants O_DOWN; SENTINEL FAILOVER does not. */
	if (f->step_ms[STEP_ODOWN] != 0 || flags & SFLAG_O_DOWN)
		return CAUSE_CRASH;
	/* The leader loses O_DOWN when the others switch or the master returns, so only the start is evidence. */
	if (contact_gap_start(model_deployment(m, f->deployment_id), m->now_ms) != 0 || flags & SFLAG_FAILOVER_IN_PROGRESS)
		return CAUSE_UNKNOWN;
	return CAUSE_MANUAL;
}

static struct failover_record *begin(struct model *m, struct group *g, const struct node *sentinel,
				     uint32_t old_master_id)
{
	struct failover_record *f = asked_for(m, g, sentinel);
	if (f == NULL) {
		f = failover_open(m, g, old_master_id, CAUSE_UNKNOWN);
		if (f->cause == CAUSE_UNKNOWN)
			f->cause = cause_of(m, f, group_view(g, sentinel->id));
	}
	set_leader(f, sentinel);
	return f;
}

/* Its own message is more exact than when the command was sent, or a reply came. */
static void forget_try(struct failover_record *f)
{
	f->step_ms[STEP_TRY] = f->step_last_ms[STEP_TRY] = 0;
	f->step_sources[STEP_TRY] = 0;
}

/* A reply showed that it was over before the message of its end came. */
static struct failover_record *just_over(const struct model *m, const struct group *g,
					 const struct node *sentinel)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (f->over && failover_is_of(f, g) && m->now_ms - f->over_ms < JUST_ENDED_MS &&
		    failover_same_node(m, f->leader_id, sentinel->id)) {
			failover_set_abort(f, ABORT_NONE);
			return f;
		}
	return NULL;
}

/* A leader that was only hung or unreachable continues its failover. */
static void resume(struct model *m, const struct group *g, const struct node *leader)
{
	struct failover_record *f = failover_recent(m, 0);
	for (size_t age = 1; f != NULL && !(failover_is_of(f, g) && f->leader_id == leader->id); age++)
		f = failover_recent(m, age);
	if (f == NULL || f->phase != PHASE_ENDED || f->step_ms[STEP_ENDED] != 0 || !failover_is_live(m, f) ||
	    (node_is_connected(leader) && leader->link.since_ms < f->over_ms) || node_started_ms(leader) > f->over_ms)
		return;
	f->over = false;
	f->phase = PHASE_TRY;
	failover_set_abort(f, ABORT_NONE);
}

/* The record that a message of a leader belongs to; a new one where there is none. */
static struct failover_record *record_for(struct model *m, struct group *g, const struct node *sentinel,
					  enum event_kind kind, uint32_t old_master_id)
{
	if (kind != EVENT_TRY_FAILOVER)
		resume(m, g, sentinel);
	struct failover_record *f = open_of(m, g, sentinel);
	if (f == NULL && kind != EVENT_TRY_FAILOVER)
		f = just_over(m, g, sentinel);
	if (kind != EVENT_TRY_FAILOVER)
		return f != NULL ? f : begin(m, g, sentinel, old_master_id);
	if (f != NULL && f->step_ms[STEP_TRY] != 0 &&
	    (f->phase != PHASE_TRY || m->now_ms - f->step_ms[STEP_TRY] >= JUST_ENDED_MS)) {
		failover_finish(m, f, STEP_COUNT, ABORT_OUT_OF_SIGHT);
		f = NULL;
	}
	if (f == NULL)
		f = begin(m, g, sentinel, old_master_id);
	forget_try(f);
	return f;
}

/* --- a group's failover, as the screen and the polls see it --------------------------------------- */

static bool was_elected(const struct failover_record *f)
{
	return f->step_ms[STEP_ELECTED] != 0 || f->step_ms[STEP_PROMOTED] != 0;
}

bool failover_was_only_tried(const struct failover_record *f)
{
	return f->leader[0] != '\0' && f->step_ms[STEP_TRY] != 0 && !was_elected(f);
}

/* Tried while the other, which was elected, ran: it says nothing of how that one went on. */
static bool is_rival_of(const struct failover_record *a, const struct failover_record *b)
{
	return !was_elected(a) && was_elected(b) && a->step_ms[STEP_TRY] != 0 &&
	       (!b->over || a->step_ms[STEP_TRY] <= b->over_ms) &&
	       (!a->over || b->step_ms[STEP_TRY] <= a->over_ms);
}

bool failover_lost_to(const struct failover_record *f, const struct failover_record *winner)
{
	return f->kind == KIND_SENTINEL && f->group_id == winner->group_id && f->cause != CAUSE_REDOUBT &&
	       is_rival_of(f, winner);
}

bool failover_lost_race(const struct model *m, const struct failover_record *f)
{
	const struct failover_record *other;
	if (f->kind != KIND_SENTINEL || was_elected(f) || f->step_ms[STEP_TRY] == 0)
		return false;
	for (size_t age = 0; (other = failover_recent(m, age)) != NULL; age++)
		if (failover_lost_to(f, other))
			return true;
	return false;
}

/* What runs goes before what is over; of two that try who tried first, else the later one. */
static bool stands_before(const struct failover_record *a, const struct failover_record *b)
{
	if (is_rival_of(a, b) || is_rival_of(b, a))
		return is_rival_of(b, a);
	/* The later one replaces the master that the earlier one promoted. */
	if (a->id < b->id && was_elected(b) && a->new_master_id == b->old_master_id)
		return false;
	if (a->over != b->over)
		return !a->over;
	if (!a->over && !was_elected(a) && !was_elected(b))
		return a->id < b->id;
	return a->id > b->id;
}

static const struct failover_record *shown_of(const struct model *m, const struct group *g)
{
	const struct failover_record *best = NULL, *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (failover_is_of(f, g) && f->phase != PHASE_NONE &&
		    (best == NULL || stands_before(f, best)))
			best = f;
	return best;
}

static void failovers_show_in_group(struct model *m, struct group *g)
{
	const struct failover_record *f = shown_of(m, g);
	if (f == NULL)
		return;
	const struct failover was = g->failover;
	int64_t tried = f->step_ms[STEP_TRY];
	g->failover = (struct failover){ .phase = f->phase,
					 .started_ms = tried != 0 ? tried : f->phase_ms,
					 .phase_ms = f->phase_ms,
					 .phase_found = was.phase_found && was.phase == f->phase &&
							was.phase_ms == f->phase_ms,
					 .ended_ms = f->over ? f->over_ms : 0,
					 .leader_id = f->leader_id,
					 .selected_id = f->new_master_id,
					 .role_master_ms = f->step_ms[STEP_ROLE_MASTER] };
	if (f->phase == PHASE_ABORTED)
		text_format(g->failover.abort_reason, sizeof(g->failover.abort_reason), "%s",
			    f->abort_reason);
	if (was.phase != f->phase || was.phase_ms != f->phase_ms || was.leader_id != f->leader_id ||
	    was.selected_id != f->new_master_id || was.ended_ms != g->failover.ended_ms)
		m->changed |= TOPIC_HEALTH;
}

static void set_phase(struct model *m, struct failover_record *f, enum failover_phase phase)
{
	f->phase = phase;
	f->phase_ms = m->now_ms;
}

static void end_unseen(struct model *m, struct failover_record *f, enum abort_cause cause)
{
	set_phase(m, f, PHASE_ENDED);
	failover_finish(m, f, STEP_COUNT, cause);
	struct group *g = group_get(m, f->group_id);
	if (g != NULL)
		failovers_show_in_group(m, g);
}

/* --- who names the new master -------------------------------------------------------------------- */

/* The last one that answers: who is out of reach can say nothing. */
static void judge_agreement(struct model *m, struct failover_record *f, const struct group *g)
{
	size_t named = 0;
	if (f->step_ms[STEP_SWITCHED] == 0 || f->step_ms[STEP_SWITCHED_ALL] != 0)
		return;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = node_get(m, g->views[i].sentinel_id);
		if (n == NULL || n->link.state != LINK_UP || g->views[i].is_foreign)
			continue;
		if (!failover_announced_by(m, f, n->id))
			return;
		named++;
	}
	if (named == 0)
		return;
	failover_note(m, f, STEP_SWITCHED_ALL, f->step_last_ms[STEP_SWITCHED]);
	f->step_sources[STEP_SWITCHED_ALL] = (uint16_t)named;
}

static bool another_promoted(const struct model *m, const struct group *g,
			     const struct failover_record *own)
{
	const struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (f != own && failover_is_of(f, g) && failover_is_live(m, f) &&
		    f->step_ms[STEP_PROMOTED] != 0 &&
		    failover_same_node(m, f->old_master_id, own->old_master_id))
			return true;
	return false;
}

/* It names the new master while it still led a failover of its own: another one's came first, and
 * its own is gone with the old configuration (sentinel.c:sentinelResetMasterAndChangeAddress). */
static void leave_own(struct model *m, struct group *g, const struct node *sentinel)
{
	struct failover_record *own = open_of(m, g, sentinel);
	if (own == NULL)
		return;
	if (own->step_ms[STEP_PROMOTED] != 0 || !another_promoted(m, g, own)) {
		set_phase(m, own, PHASE_ENDED);
		failover_finish(m, own, STEP_ENDED, ABORT_NONE);
		return;
	}
	set_phase(m, own, PHASE_ABORTED);
	failover_finish(m, own, STEP_ABORTED, ABORT_SUPERSEDED);
}

static void take_switch(struct model *m, struct group *g, const struct node *sentinel,
			const struct sentinel_message *msg)
{
	const struct node *old = node_by_addr(m, &msg->addr), *now = node_by_addr(m, &msg->new_master);
	struct failover_record *f;
	bool taken = false;
	leave_own(m, g, sentinel);
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (!failover_is_of(f, g) || !failover_is_live(m, f) || f->phase == PHASE_ABORTED ||
		    f->abort_cause == ABORT_NO_PROMOTION)
			continue;
		if (now != NULL && f->new_master_id == 0 && old != NULL &&
		    failover_same_node(m, f->old_master_id, old->id))
			failover_set_new_master(m, f, now);
		if (now == NULL || !failover_same_node(m, f->new_master_id, now->id))
			continue;
		taken = true;
		failover_said(m, f, STEP_SWITCHED, sentinel->id, m->now_ms);
		judge_agreement(m, f, g);
	}
	if (taken || old == NULL || now == NULL || old == now)
		return;
	/* A Sentinel that rejoins the others changes no master. */
	if (node_is_master_of(m, now, g) && (node_is_returned_master(m, g, old) || node_is_on_separate_side(m, g, old)))
		return;
	/* Nothing of it was heard before: its leader's messages do not reach us. */
	f = failover_open(m, g, old->id, CAUSE_UNKNOWN);
	failover_set_new_master(m, f, now);
	failover_said(m, f, STEP_SWITCHED, sentinel->id, m->now_ms);
	set_phase(m, f, PHASE_ENDED);
	failover_finish(m, f, STEP_COUNT, ABORT_NONE);
	judge_agreement(m, f, g);
}

/* --- messages ------------------------------------------------------------------------------------ */

static void take_down(struct model *m, struct group *g, const struct node *sentinel,
		      enum event_kind kind, const struct sentinel_message *msg)
{
	const struct node *about = node_by_addr(m, &msg->addr);
	struct failover_record *f;
	if (about == NULL || strcmp(msg->instance_type, "master") != 0)
		return;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++)
		if (!f->over && failover_is_of(f, g) &&
		    failover_same_node(m, f->old_master_id, about->id))
			failover_said(m, f, kind == EVENT_SDOWN ? STEP_SDOWN : STEP_ODOWN, sentinel->id,
				      m->now_ms);
}

static bool is_vote_for(const struct model *m, const struct failover_record *f, const char *run_id)
{
	const struct node *leader = node_get(m, f->leader_id);
	return leader != NULL && (leader->sentinel_id[0] == '\0' ||
				  strcmp(leader->sentinel_id, run_id) == 0);
}

/* "+vote-for-leader <run id> <epoch>" names no master: the leader votes for itself right after its
 * +try-failover, which tells the epoch; the others follow in that epoch. */
static void take_vote(struct model *m, const struct node *sentinel, const struct sentinel_message *msg)
{
	struct failover_record *f;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (f->over || f->kind != KIND_SENTINEL || f->deployment_id != sentinel->deployment_id ||
		    f->leader_id == 0 || !is_vote_for(m, f, msg->run_id))
			continue;
		bool own = failover_same_node(m, f->leader_id, sentinel->id);
		if (own && f->epoch == FACT_UNKNOWN && f->phase == PHASE_TRY)
			f->epoch = msg->epoch;
		if (f->epoch == FACT_UNKNOWN || f->epoch != msg->epoch)
			continue;
		struct failover_observer *o = failover_observer(m, f, sentinel->id);
		if (o != NULL && o->voted_ms == 0)
			o->voted_ms = m->now_ms;
		return;
	}
}

static void choose_replica(struct model *m, struct failover_record *f, const struct sentinel_message *msg)
{
	const struct node *chosen = node_by_addr(m, &msg->addr);
	char text[ENDPOINT_TEXT_BYTES];
	f->new_master_id = 0;
	text_format(f->new_master, sizeof(f->new_master), "%s", endpoint_format(&msg->addr, text));
	if (chosen != NULL)
		failover_set_new_master(m, f, chosen);
}

static void take_reconfigured(struct model *m, struct group *g, const struct node *sentinel,
			      enum event_kind kind, const struct sentinel_message *msg)
{
	struct failover_record *f = open_of(m, g, sentinel);
	const struct node *about = node_by_addr(m, &msg->addr);
	struct failover_replica *r =
	    f != NULL && about != NULL ? failover_replica(m, f, about->id) : NULL;
	if (r == NULL)
		return;
	if (kind == EVENT_SLAVE_RECONF_SENT && r->sent_ms == 0)
		r->sent_ms = m->now_ms;
	if (kind == EVENT_SLAVE_RECONF_DONE)
		failover_replica_done(m, f, r);
}

static void take_stage(struct model *m, struct group *g, const struct node *sentinel, size_t stage,
		       const struct sentinel_message *msg)
{
	const struct node *old = node_by_addr(m, &msg->master);
	enum failover_phase phase = stages[stage].phase;
	enum event_kind kind = stages[stage].kind;
	struct failover_record *f =
	    record_for(m, g, sentinel, kind, old != NULL ? old->id : g->master_id);
	if (kind == EVENT_SELECTED_SLAVE) {
		choose_replica(m, f, msg);
		m->changed |= TOPIC_SELECTED;
	}
	if (kind == EVENT_PROMOTED_SLAVE && f->new_master_id == 0)
		choose_replica(m, f, msg);
	if (f->phase != phase)
		set_phase(m, f, phase);
	if (phase == PHASE_ABORTED)
		failover_finish(m, f, STEP_ABORTED, abort_cause_find(msg->channel));
	else if (phase == PHASE_ENDED)
		failover_finish(m, f, STEP_ENDED, ABORT_NONE);
	else if (stages[stage].step != STEP_COUNT)
		failover_note(m, f, stages[stage].step, m->now_ms);
	else if (failover_begin_ms(f) == 0) /* nothing was heard of it before */
		failover_note(m, f, begun[phase], m->now_ms);
	deployment_get(m, g->deployment_id)->regroup = true;
}

/* A planned move gives its leader a failover-timeout of a moment, so that clients are sent to the new master at once. The
 * other Sentinels have the real one; logs do not. */
bool failovers_end_is_wanted(const struct model *m, const struct group *g, const struct node *sentinel)
{
	const struct failover_record *f = open_of(m, g, sentinel);
	int64_t timeout_ms = f != NULL && f->origin == FAILOVER_LOGGED && f->cause == CAUSE_MANUAL ? ASKED_MS : 0;
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].facts.failover_timeout_ms > timeout_ms)
			timeout_ms = g->views[i].facts.failover_timeout_ms;
	return f != NULL && f->step_ms[STEP_PROMOTED] != 0 && m->now_ms - f->step_ms[STEP_PROMOTED] < timeout_ms / 2;
}

void failovers_message(struct model *m, struct group *g, struct node *sentinel, enum event_kind kind,
		       const struct sentinel_message *msg)
{
	if (kind == EVENT_VOTE_FOR_LEADER)
		take_vote(m, sentinel, msg);
	if (g == NULL)
		return;
	if (kind == EVENT_SDOWN || kind == EVENT_ODOWN)
		take_down(m, g, sentinel, kind, msg);
	if (kind == EVENT_SLAVE_RECONF_SENT || kind == EVENT_SLAVE_RECONF_DONE)
		take_reconfigured(m, g, sentinel, kind, msg);
	if (kind == EVENT_SWITCH_MASTER)
		take_switch(m, g, sentinel, msg);
	if (kind == EVENT_FAILOVER_END_FOR_TIMEOUT && !failovers_end_is_wanted(m, g, sentinel)) {
		struct failover_record *f = open_of(m, g, sentinel);
		if (f != NULL)
			failover_set_abort(f, ABORT_END_FOR_TIMEOUT);
	}
	for (size_t i = 0; i < STAGE_COUNT; i++)
		if (stages[i].kind == kind)
			take_stage(m, g, sentinel, i, msg);
	failovers_show_in_group(m, g);
}

/* --- replies ------------------------------------------------------------------------------------- */

/* Where its messages do not come, or not yet: each phase that its state shows began some time before. */
static void note_state(struct model *m, struct failover_record *f, const struct node *sentinel,
		       enum failover_phase phase)
{
	const struct deployment *d = deployment_get(m, f->deployment_id);
	/* The promotion happened before redoubt started. */
	if (phase == PHASE_RECONF && f->phase == PHASE_NONE && d->gap_count == 0 && !deployment_saw_since(d, m->now_ms)) {
		f->origin = FAILOVER_INFERRED_BEFORE;
		f->gap_ms = m->now_ms;
	}
	set_phase(m, f, phase);
	bool heard = sentinel->event_link.state == LINK_UP && failover_begin_ms(f) != 0;
	if (!heard && f->step_ms[begun[phase]] == 0)
		failover_note(m, f, begun[phase], m->now_ms);
}

/* facts: what the leader says of its master, which is the old one until the very end. By its own word the new one may be the
 * group's master before that. */
static void phase_from_state(struct model *m, struct group *g, const struct node *sentinel,
			     const struct sentinel_instance *facts, enum failover_phase phase)
{
	const struct node *old = node_by_addr(m, &facts->addr);
	resume(m, g, sentinel);
	struct failover_record *f = open_of(m, g, NULL);
	const struct failover *last = &g->failover;
	if (f == NULL && last->ended_ms != 0 && m->now_ms - last->ended_ms < JUST_ENDED_MS)
		return; /* just ended by its event; this reply was under way */
	if (f == NULL || (f == asked_for(m, g, sentinel) && open_of(m, g, sentinel) == NULL))
		f = begin(m, g, sentinel, old != NULL ? old->id : g->master_id);
	if (!failover_same_node(m, f->leader_id, sentinel->id))
		f = open_of(m, g, sentinel);
	if (f == NULL || phase <= f->phase)
		return;
	note_state(m, f, sentinel, phase);
	failovers_show_in_group(m, g);
	g->failover.phase_found = g->failover.phase_ms == m->now_ms &&
				  deployment_saw_since(deployment_get(m, g->deployment_id), m->now_ms) == 0;
}

void failovers_leader_state(struct model *m, struct group *g, const struct node *sentinel,
			    const struct sentinel_instance *facts)
{
	static const struct {
		const char *state;
		enum failover_phase phase;
	} states[] = {
		{ "wait_start", PHASE_TRY },
		{ "select_slave", PHASE_SELECT },
		{ "send_slaveof_noone", PHASE_SELECTED },
		{ "wait_promotion", PHASE_PROMOTION },
		{ "reconf_slaves", PHASE_RECONF },
		{ "update_config", PHASE_RECONF },
	};
	struct failover_record *f;
	if (facts->flags & SFLAG_FAILOVER_IN_PROGRESS) {
		for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++)
			if (strcmp(states[i].state, facts->failover_state) == 0)
				phase_from_state(m, g, sentinel, facts, states[i].phase);
		return;
	}
	/* One that we believe in but that its leader no longer runs ended unseen. */
	f = open_of(m, g, sentinel);
	if (f != NULL && m->now_ms - f->phase_ms >= STATE_LATE_MS)
		end_unseen(m, f, f->step_ms[STEP_PROMOTED] != 0 ? ABORT_NONE : ABORT_OUT_OF_SIGHT);
}

/* The replica that a failover chose says master, in INFO or ROLE, whichever comes first. */
bool node_note_promotion(struct model *m, const struct node *n)
{
	struct failover_record *f;
	bool noted = false;
	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (!failover_is_live(m, f) || f->kind != KIND_SENTINEL || f->phase == PHASE_ABORTED ||
		    f->step_ms[STEP_ROLE_MASTER] != 0 || f->deployment_id != n->deployment_id ||
		    !failover_same_node(m, f->new_master_id, n->id))
			continue;
		struct group *g = group_get(m, f->group_id);
		failover_note_master(m, f);
		if (g != NULL)
			failovers_show_in_group(m, g);
		deployment_get(m, n->deployment_id)->regroup = noted = true;
	}
	return noted;
}

/* A Sentinel whose messages do not come names the new master in its replies all the same. */
void failover_sentinel_settle(struct model *m, struct failover_record *f, const struct node *n,
			      enum question q)
{
	const struct group *g = model_group(m, f->group_id);
	const struct sentinel_view *v = g != NULL && n->is_sentinel ? group_view(g, n->id) : NULL;
	/* After a late start, only the leader's list of replicas shows its choice. */
	for (size_t i = 0; v != NULL && q == ASK_SENTINEL_REPLICAS && f->new_master_id == 0 && i < v->replica_count; i++) {
		const struct node *chosen = node_get(m, v->replicas[i].node_id);
		if (chosen != NULL && v->replicas[i].facts.flags & SFLAG_PROMOTED && f == open_of(m, g, n))
			failover_set_new_master(m, f, chosen);
	}
	if (q != ASK_SENTINEL_MASTERS || g == NULL || f->phase == PHASE_ABORTED ||
	    f->new_master_id == 0 || f->step_ms[STEP_SWITCHED_ALL] != 0)
		return;
	const struct node *named = v != NULL ? node_by_addr(m, &v->facts.addr) : NULL;
	if (n->event_link.state != LINK_UP && named != NULL &&
	    failover_same_node(m, f->new_master_id, named->id))
		failover_said(m, f, STEP_SWITCHED, n->id, m->now_ms);
	judge_agreement(m, f, g);
}

/* The steps before the promotion may have taken longer than ASKED_MS. */
void failover_sentinel_bypassed(struct model *m, const struct group *g, const struct node *n)
{
	struct failover_record *f = failover_recent(m, 0);
	for (size_t age = 1; f != NULL && !(failover_is_of(f, g) && f->cause == CAUSE_REDOUBT); age++)
		f = failover_recent(m, age);
	if (f == NULL || f->leader_id != 0)
		return;
	f->over = false;
	f->step_ms[STEP_ABORTED] = f->step_last_ms[STEP_ABORTED] = 0;
	f->step_sources[STEP_ABORTED] = 0;
	failover_set_abort(f, ABORT_NONE);
	failover_set_new_master(m, f, n);
	failover_note(m, f, STEP_PROMOTING, m->now_ms);
}

/* For a failover of redoubt's that no Sentinel has reported to lead. */
static void expire_without_leader(struct model *m, struct failover_record *f)
{
	int64_t allowed_ms = f->asked_digest != 0 ? ASKED_MS + ELECTION_WAIT_MS : ASKED_MS;
	bool is_overdue = m->now_ms - failover_end_ms(f) > allowed_ms;
	if (f->step_ms[STEP_SWITCHED_ALL] != 0 && f->step_ms[STEP_ROLE_MASTER] != 0) {
		failover_note(m, f, STEP_ENDED, failover_end_ms(f));
		end_unseen(m, f, ABORT_NONE);
	} else if (is_overdue && f->new_master_id != 0) {
		end_unseen(m, f, ABORT_NONE);
	} else if (is_overdue) {
		failover_finish(m, f, STEP_ABORTED, ABORT_UNKNOWN);
	}
}

void failover_sentinel_expire(struct model *m, struct failover_record *f)
{
	const struct group *g = model_group(m, f->group_id);
	const struct sentinel_view *best = g != NULL ? group_best_view(g) : NULL;
	const struct node *leader = node_get(m, f->leader_id);
	int64_t timeout_ms = best != NULL && best->facts.failover_timeout_ms > 0 ?
				 best->facts.failover_timeout_ms :
				 SENTINEL_FAILOVER_MS;
	if (f->phase == PHASE_NONE) {
		expire_without_leader(m, f);
		return;
	}
	bool silent = leader == NULL || leader->link.state != LINK_UP || g == NULL;
	/* No other Sentinel continues a failover; they only spread its result with their next hello. */
	if ((leader != NULL ? node_is_unresponsive(leader) && m->now_ms - leader->link.lost_ms > SENTINEL_HELLO_MS : f->leader_id != 0) &&
	    !contact_is_lost(deployment_get(m, f->deployment_id)))
		timeout_ms = SENTINEL_HELLO_MS;
	if (silent && m->now_ms - f->phase_ms > timeout_ms)
		end_unseen(m, f, f->step_ms[STEP_PROMOTED] != 0 ? ABORT_NONE : ABORT_OUT_OF_SIGHT);
}
