/* Adds to the failover records what a live redoubt learns by polling: the old master's outage, the
 * promotion, a cluster's election, and the replicas' new links. Sentinel events have already taken
 * their usual way, through failovers_message. */
#include "features/server_logs/apply_logs_private.h"

#include "base/text.h"

#define REQUEST_MS 10000  /* from an operator's command to the election */
#define RESULT_MS  1000   /* from a vote to the announcement of the winner */
#define SKEW_MS    500    /* between aligned clocks */
#define OUTAGE_MS  300000 /* an earlier line is about another outage */
#define IDLE_MS    600000 /* a record without a step for so long has no end in the logs */

static struct log_evidence *evidence_of(struct log_replay *r, const struct failover_record *f)
{
	return &r->logs->evidence[f->id % FAILOVERS_MAX];
}

static void note(struct log_replay *r, struct failover_record *f, enum failover_step step,
		 const struct log_entry *e)
{
	if (!e || evidence_of(r, f)->steps[step])
		return;
	if (f->step_ms[step] == 0)
		failover_note(r->m, f, step, e->at_ms);
	if (f->step_ms[step] == e->at_ms)
		evidence_of(r, f)->steps[step] = e;
}

static const struct log_entry *within(const struct log_entry *e, int64_t until_ms, int64_t span_ms)
{
	return e && e->at_ms <= until_ms && until_ms - e->at_ms <= span_ms ? e : NULL;
}

/* --- the cause -------------------------------------------------------------------------------- */

static void set_fate(struct log_replay *r, struct failover_record *f, enum old_fate fate,
		     const struct log_entry *e)
{
	f->cause = CAUSE_CRASH;
	f->logged_fate = fate;
	evidence_of(r, f)->cause = e;
}

/* A new record has the earliest reports in the event log, even those of a Sentinel that lost the
 * master hours before the others. The logged outage replaces them. */
static void forget_stale_reports(struct failover_record *f, int64_t down_ms)
{
	for (int s = STEP_SDOWN; s <= STEP_ODOWN; s++)
		if (f->step_ms[s] < down_ms)
			f->step_ms[s] = f->step_last_ms[s] = 0;
	for (size_t i = 0; i < f->observer_count; i++) {
		struct failover_observer *o = &f->observers[i];

		o->sdown_ms = o->sdown_ms < down_ms ? 0 : o->sdown_ms;
		o->odown_ms = o->odown_ms < down_ms ? 0 : o->odown_ms;
	}
	f->wall_ms = failover_begin_ms(f);
}

static void find_fate(struct log_replay *r, struct failover_record *f)
{
	const struct logged_outage *o = &r->nodes[f->old_master_id].outage;
	const struct log_entry *down = o->sdown ? o->sdown : o->odown;
	int64_t down_ms = down ? down->at_ms : r->e->at_ms;
	const struct log_entry *lost = within(o->lost, down_ms, down ? OUTAGE_MS : INT64_MAX);

	forget_stale_reports(f, down_ms);
	note(r, f, STEP_LOST, lost ? lost : within(o->exit, down_ms, OUTAGE_MS));
	note(r, f, STEP_LOST, within(o->refused, down_ms, down ? OUTAGE_MS : INT64_MAX));
	note(r, f, STEP_SDOWN, o->sdown);
	note(r, f, STEP_ODOWN, o->odown);
	if (o->exit)
		set_fate(r, f,
			 o->exit->kind == LOG_CRASHED || o->exit->kind == LOG_WARNING
			     ? FATE_CRASH_REPORT
			     : FATE_SHUT_DOWN,
			 o->exit);
	else if (o->refused)
		set_fate(r, f, FATE_CRASHED, o->refused);
	else if (down || lost)
		set_fate(r, f, FATE_SILENT, down ? down : lost);
}

/* Completes a new record. `request` is the operator's command that caused it, or NULL. */
static void adopt(struct log_replay *r, struct failover_record *f, const struct log_entry *request)
{
	*evidence_of(r, f) = (struct log_evidence){0};
	f->origin = FAILOVER_LOGGED;
	f->cause = CAUSE_UNKNOWN;
	find_fate(r, f);
	if (!request)
		return;
	f->cause = CAUSE_MANUAL;
	evidence_of(r, f)->cause = request;
}

static const struct log_entry *own_request(struct log_replay *r)
{
	return within(r->nodes[r->self->id].request, r->e->at_ms, REQUEST_MS);
}

/* The old master's first line after the failover shows whether its process survived. */
static void note_return(struct log_replay *r, struct failover_record *f)
{
	const struct logged_node *old = &r->nodes[f->old_master_id];

	if (f->cause != CAUSE_CRASH || f->old_lived || f->old_died || r->e->kind == LOG_PORT ||
	    r->e->kind == LOG_OWN_ID)
		return;
	f->old_died = r->e->kind == LOG_STARTED || f->logged_fate != FATE_SILENT;
	f->old_lived = !f->old_died && old->last && f->step_ms[STEP_LOST] == 0;
	if (old->outage.restart == r->e)
		set_fate(r, f, FATE_KILLED, r->e);
}

/* An operator can replace a master that hangs before anybody has reported it. Later lines show that. */
static void note_late_failure(const struct log_replay *r, struct failover_record *f)
{
	const struct log_entry *e = r->e;
	bool is_about_old = r->about && r->about->id == f->old_master_id;

	if (f->cause != CAUSE_MANUAL || f->demoted_ms != 0 || !failover_is_live(r->m, f))
		return;
	f->old_died |= (r->self->id == f->old_master_id && e->kind == LOG_STARTED) ||
		       (is_about_old && e->event == EVENT_REBOOT);
	f->old_unreachable |= is_about_old && e->event == EVENT_SDOWN;
}

/* --- records of data nodes -------------------------------------------------------------------- */

static struct failover_record *open_record(struct log_replay *r, const struct node *old,
					   const struct node *candidate,
					   const struct log_entry *request)
{
	const struct node *n = old ? old : candidate;
	const struct group *g =
	    model_group(r->m, n->group_id || !candidate ? n->group_id : candidate->group_id);
	struct group unnamed = {.deployment_id = n->deployment_id};
	struct failover_record *f;

	endpoint_format(&n->addr, unnamed.name);
	f = failover_open(r->m, g ? g : &unnamed, old ? old->id : 0, CAUSE_UNKNOWN);
	if (candidate)
		failover_set_new_master(r->m, f, candidate);
	adopt(r, f, request);
	/* An election shows that the failed node was a master. */
	if (old && f->kind == KIND_CLUSTER && r->nodes[old->id].outage.odown &&
	    !r->nodes[old->id].replacement) {
		r->nodes[old->id].is_master = true;
		log_fact_withdraw(r, &r->nodes[old->id].down_fact);
	}
	return f;
}

/* Returns the record that waits for the promotion of n, whose master is `old` (may be NULL). */
static struct failover_record *awaiting(struct log_replay *r, const struct node *n,
					const struct node *old)
{
	struct failover_record *f, *undecided = NULL;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++) {
		if (!failover_is_live(r->m, f) || f->step_ms[STEP_ABORTED] != 0 ||
		    f->step_ms[STEP_ROLE_MASTER] != 0)
			continue;
		if (f->new_master_id == n->id)
			return f;
		if (old && f->old_master_id == old->id && !failover_lost_race(r->m, f) &&
		    (f->new_master_id == 0 ||
		     (endpoint_is_unix(&n->addr) && f->kind == KIND_SENTINEL)))
			undecided = f;
	}
	return undecided;
}

static struct failover_record *own_record(struct log_replay *r, const struct log_entry *request)
{
	const struct node *old = r->master ? r->master : r->about;
	struct failover_record *f = awaiting(r, r->self, old);

	if (!f)
		return open_record(r, old, r->self, request);
	if (f->new_master_id == 0)
		failover_set_new_master(r->m, f, r->self);
	return f;
}

static void note_promotion(struct log_replay *r)
{
	bool is_manual = r->e->kind == LOG_TAKEOVER || (log_is_manual(r->e) && !r->e->is_anonymous);
	struct failover_record *f = own_record(r, is_manual ? r->e : own_request(r)), *rival;

	note(r, f, STEP_ROLE_MASTER, r->e);
	evidence_of(r, f)->was_master = false;
	if (f->leader_id == 0)
		failover_finish(r->m, f, STEP_COUNT, ABORT_NONE);
	for (size_t age = 0; f->kind == KIND_CLUSTER && (rival = failover_recent(r->m, age)); age++)
		if (!rival->over &&
		    failover_same_node(r->m, rival->old_master_id, f->old_master_id))
			failover_finish(r->m, rival, STEP_ABORTED, ABORT_ELECTION_LOST);
}

static void note_election(struct log_replay *r)
{
	struct failover_record *f = own_record(r, own_request(r));

	f->epoch = r->e->number;
	note(r, f, STEP_TRY, r->e);
}

/* A vote does not name the failed master. Returns NULL unless exactly one node fits. */
static const struct node *only_failed(const struct log_replay *r)
{
	const struct node *n, *found = NULL;

	for (size_t i = 0; (n = model_next_node(r->m, &i));) {
		const struct logged_node *known = &r->nodes[n->id];

		if (!known->outage.odown || known->replacement || n == r->about ||
		    (known->last && known->last->role == ROLE_REPLICA && !known->is_master))
			continue;
		if (found)
			return NULL;
		found = n;
	}
	return found && r->e->at_ms - r->nodes[found->id].outage.seen_ms <= FAILOVER_LATE_MS ? found
											     : NULL;
}

/* Without the candidate's log, a vote or a request to its master is the only trace of a failover. */
static void note_candidate(struct log_replay *r)
{
	bool is_vote = r->e->kind == LOG_VOTE;
	const struct node *old = r->self;
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++)
		if (is_vote ? f->epoch == r->e->number : !f->over && f->old_master_id == old->id)
			return;
	/* After a partition, old requests for votes still arrive. */
	if (is_vote && r->nodes[r->about->id].state == IF_MASTER)
		return;
	if (is_vote)
		old = only_failed(r);
	f = awaiting(r, r->about, NULL);
	if (!f)
		f = open_record(r, old, r->about, is_vote ? NULL : r->e);
	if (is_vote)
		f->epoch = r->e->number;
	note(r, f, STEP_TRY, r->e);
}

static void note_expiry(struct log_replay *r, enum abort_cause cause)
{
	struct failover_record *f = awaiting(r, r->self, NULL);

	if (f)
		failover_finish(r->m, f, STEP_ABORTED, cause);
}

/* If the cluster recovers while the failed master is still down, the candidate has won. */
static void note_recovery(struct log_replay *r)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++) {
		const struct log_entry *vote =
		    within(evidence_of(r, f)->steps[STEP_TRY], r->e->at_ms, RESULT_MS);
		const struct logged_node *old = &r->nodes[f->old_master_id];

		if (!f->over && vote && vote->kind == LOG_VOTE && old->outage.odown &&
		    !old->replacement && !r->nodes[f->new_master_id].last) {
			note(r, f, STEP_SWITCHED, r->e);
			failover_finish(r->m, f, STEP_COUNT, ABORT_NONE);
			return;
		}
	}
}

static void note_moved_slots(struct log_replay *r, const struct logged_node *old,
			     const struct logged_node *next)
{
	if (old->outage.odown ||
	    (old->has_restarted && within(old->start, r->e->at_ms, REQUEST_MS) && next->last &&
	     next->is_master))
		log_fact(r, IF_MAYBE_LOSS, old, r->e,
			 "the slots of %s went to %s without a logged failover, so their keys may "
			 "be lost",
			 old->name, next->name);
	else if (old->id == r->self->id && !next->last)
		log_fact(r, IF_SYMPTOM, old, r->e,
			 "master %s found its slots on %s, after a failover or resharding",
			 old->name, next->name);
}

/* A master that has given away its last slot logs the same, so a new record needs an outage. */
static void note_new_master(struct log_replay *r)
{
	const struct node *old = r->e->role == ROLE_MASTER ? r->self : r->master;
	struct failover_record *f = awaiting(r, r->about, NULL);
	const struct log_entry *fail = old ? r->nodes[old->id].outage.odown : NULL;
	const struct logged_node *next = &r->nodes[r->about->id];
	const struct failover_record *known;

	/* A node that was down can learn of a failover late, and under an old address. */
	if (next->has_moved)
		return;
	for (size_t age = 0; !f && fail && (known = failover_recent(r->m, age)); age++)
		if (failover_replaced_ms(known) >= fail->at_ms &&
		    (known->old_master_id == old->id || known->new_master_id == r->about->id))
			return;
	if (!f && fail && !(next->is_master && (next->last || r->nodes[old->id].replacement)))
		f = open_record(r, old, r->about, NULL);
	if (!f) {
		if (old && !r->nodes[old->id].replacement)
			note_moved_slots(r, &r->nodes[old->id], next);
		return;
	}
	note(r, f, STEP_SWITCHED, r->e);
	failover_finish(r->m, f, STEP_COUNT, ABORT_NONE);
}

/* Returns the record of the writer's FAILOVER command. The promotion can be sorted before it. */
static struct failover_record *yielding(struct log_replay *r)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++)
		if ((!f->over || r->e->at_ms - failover_replaced_ms(f) <= SKEW_MS) &&
		    (f->old_master_id == r->self->id ||
		     (r->about && f->new_master_id == r->about->id)))
			break;
	return f;
}

static void note_yield(struct log_replay *r)
{
	struct failover_record *f = yielding(r);

	if (!f)
		note(r, open_record(r, r->self, r->about, r->e), STEP_TRY, r->e);
	else if (f->new_master_id == 0 && r->about)
		failover_set_new_master(r->m, f, r->about);
}

/* The replica accepts its old master's PSYNC only after it has promoted itself. */
static void note_yield_end(struct log_replay *r)
{
	struct failover_record *f = yielding(r);

	if (!f || f->over || f->leader_id != 0 || f->cause != CAUSE_MANUAL)
		return;
	if (r->e->kind == LOG_YIELD_ABORTED) {
		failover_finish(r->m, f, STEP_ABORTED, ABORT_NO_PROMOTION);
	} else if (r->master && r->master->id == f->new_master_id) {
		note(r, f, STEP_SWITCHED, r->e);
		failover_finish(r->m, f, STEP_COUNT, ABORT_NONE);
	}
}

static void apply_data_entry(struct log_replay *r)
{
	switch (r->e->kind) {
	case LOG_PROMOTED:
	case LOG_ELECTED:
	case LOG_TAKEOVER:
		note_promotion(r);
		break;
	case LOG_REQUESTED:
		if (r->logs->writers[r->e->writer].is_cluster)
			note(r, own_record(r, r->e), STEP_TRY, r->e);
		break;
	case LOG_YIELD:
		note_yield(r);
		break;
	case LOG_YIELD_ABORTED:
	case LOG_FULL_SYNC:
	case LOG_SYNCED:
		note_yield_end(r);
		break;
	case LOG_ELECTION:
		note_election(r);
		break;
	case LOG_VOTE:
	case LOG_HANDOVER:
		if (r->about)
			note_candidate(r);
		break;
	case LOG_NEW_MASTER:
		if (r->about)
			note_new_master(r);
		break;
	case LOG_CLUSTER_UP:
		note_recovery(r);
		break;
	case LOG_ELECTION_EXPIRED:
		note_expiry(r, ABORT_ELECTION_LOST);
		break;
	case LOG_REQUEST_EXPIRED:
		note_expiry(r, ABORT_FAILED);
		break;
	default:
		break;
	}
}

/* --- all records ------------------------------------------------------------------------------ */

static struct failover_replica *replica_of(struct log_replay *r, struct failover_record *f,
					   const struct node *n)
{
	struct failover_replica *replica = failover_replica(r->m, f, n->id);

	if (replica || f->replica_count == FAILOVER_REPLICAS_MAX)
		return replica;
	replica = failover_replica_add(f);
	*replica = (struct failover_replica){.node_id = n->id,
					     .offset = FACT_UNKNOWN,
					     .lag_bytes = FACT_UNKNOWN,
					     .link_up = -1,
					     .reachable = true};
	endpoint_format(&n->addr, replica->addr);
	f->replica_total++;
	return replica;
}

/* The first +switch-master of a failover follows the writer's +failover-end or +config-update-from. */
static bool is_about_switch(const struct log_entry *e)
{
	return e->event == EVENT_SWITCH_MASTER || e->event == EVENT_FAILOVER_END ||
	       e->event == EVENT_CONFIG_UPDATE_FROM;
}

bool log_failovers_is_repeated_switch(const struct log_replay *r)
{
	const struct log_entry *e = r->e;

	if (e->event != EVENT_SWITCH_MASTER)
		return false;
	for (size_t i = (size_t)(e - r->logs->entries); i-- > 0;) {
		const struct log_entry *before = &r->logs->entries[i];

		if (e->at_ms - before->at_ms > FAILOVER_LATE_MS)
			break;
		if (before->writer == e->writer && before->name == e->name &&
		    is_about_switch(before))
			return before->event == EVENT_SWITCH_MASTER && before->addr == e->addr &&
			       before->master == e->master;
	}
	return false;
}

/* A Sentinel can announce the latest failover of a group at any time, but no earlier one again. */
static void prepare_switch(struct log_replay *r)
{
	struct failover_record *f;
	bool is_latest = true;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++) {
		bool has_announced = false;

		if (f->group_id != r->master->group_id || failover_replaced_ms(f) == 0)
			continue;
		for (size_t i = 0; i < f->observer_count; i++)
			has_announced |= f->observers[i].node_id == r->self->id &&
					 f->observers[i].switched_ms != 0;
		if (f->over && is_latest && !has_announced && f->new_master_id == r->master->id)
			f->over_ms = r->e->at_ms;
		else if (f->over && !is_latest && has_announced)
			f->over_ms = r->e->at_ms - FAILOVER_LATE_MS;
		is_latest = false;
	}
}

void log_failovers_prepare(struct log_replay *r)
{
	bool names_replica =
	    r->e->event == EVENT_SLAVE_RECONF_SENT || r->e->event == EVENT_SLAVE_RECONF_DONE;
	struct failover_record *f;

	if (r->e->event == EVENT_SWITCH_MASTER)
		prepare_switch(r);
	for (size_t age = 0; names_replica && (f = failover_recent(r->m, age)); age++)
		if (!f->over && f->leader_id == r->self->id && f->group_id == r->about->group_id)
			replica_of(r, f, r->about);
}

static void note_link(struct log_replay *r, struct failover_record *f)
{
	struct failover_replica *replica;

	if (r->e->kind != LOG_SYNCED || !r->master || f->new_master_id != r->master->id ||
	    f->leader_id != 0 || !failover_is_live(r->m, f))
		return;
	replica = replica_of(r, f, r->self);
	if (replica)
		failover_replica_done(r->m, f, replica);
}

/* The leader logs the other Sentinels' votes. A follower logs its own, and then from whom it has
 * the new configuration. */
static void note_votes(struct log_replay *r, struct failover_record *f)
{
	const struct logged_node *self = &r->nodes[r->self->id];
	const struct log_entry *e = r->e, *vote = within(self->vote, e->at_ms, OUTAGE_MS);

	if (!vote)
		return;
	if (e->kind == LOG_PEER_VOTE && f->leader_id == self->id && e->number == f->epoch &&
	    e->id == vote->id)
		evidence_of(r, f)->peer_votes++;
	if (e->event == EVENT_SWITCH_MASTER && f->step_ms[STEP_SWITCHED] == e->at_ms &&
	    !f->leader[0] && self->last->event == EVENT_CONFIG_UPDATE_FROM &&
	    self->last->id == vote->id) {
		text_format(f->leader, sizeof(f->leader), "%s", self->last->addr);
		f->epoch = vote->number;
	}
}

static void update_record(struct log_replay *r, struct failover_record *f)
{
	const struct log_entry **steps = evidence_of(r, f)->steps;
	bool is_replaced = failover_replaced_ms(f) != 0;

	note_votes(r, f);
	note_late_failure(r, f);
	if (is_replaced && !evidence_of(r, f)->is_applied) {
		const struct log_entry *last = r->nodes[f->new_master_id].last;

		evidence_of(r, f)->is_applied = true;
		evidence_of(r, f)->was_master = f->kind == KIND_SENTINEL && last &&
						last->role == ROLE_MASTER &&
						f->step_ms[STEP_ROLE_MASTER] == 0;
		log_outages_replace(r, f->old_master_id, f->new_master_id);
	}
	if (f->old_master_id == r->self->id) {
		note_return(r, f);
		if (is_replaced && f->demoted_ms == 0 && r->e->role == ROLE_REPLICA)
			f->demoted_ms = r->e->at_ms;
	} else if (is_replaced) {
		note_link(r, f);
	}
	if (r->e->event == EVENT_CONVERT_TO_SLAVE && f->old_master_id == r->about->id &&
	    is_replaced && f->demoted_ms == 0)
		f->demoted_ms = r->e->at_ms;
	for (int s = 0; failover_is_live(r->m, f) && s < STEP_COUNT; s++)
		if (f->step_ms[s] == r->e->at_ms && (!steps[s] || steps[s]->at_ms != r->e->at_ms))
			steps[s] = r->e;
	if (!f->over && r->e->at_ms - failover_end_ms(f) > IDLE_MS) {
		f->over = true;
		f->over_ms = failover_end_ms(f);
	}
}

void log_failovers_apply(struct log_replay *r, uint32_t last_id_before)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)) && f->id > last_id_before; age++) {
		adopt(r, f, own_request(r));
		r->nodes[r->self->id].request = NULL;
	}
	apply_data_entry(r);
	for (size_t age = 0; (f = failover_recent(r->m, age)); age++)
		update_record(r, f);
}

static size_t count_sentinels(const struct log_replay *r)
{
	size_t count = 0;

	FOR_EACH_MODEL_NODE(n, r->m)
		count += n->is_sentinel;
	return count;
}

void log_failovers_finish(struct log_replay *r)
{
	size_t sentinels = count_sentinels(r);
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(r->m, age)); age++) {
		const struct log_entry **steps = evidence_of(r, f)->steps;

		/* Without the new master's log, it was writable when the first other server knew. */
		note(r, f, STEP_ROLE_MASTER, steps[STEP_PROMOTED]);
		if (!failover_lost_race(r->m, f))
			note(r, f, STEP_ROLE_MASTER, steps[STEP_SWITCHED]);
		if (sentinels > 1 && f->step_sources[STEP_SWITCHED] >= sentinels) {
			failover_note(r->m, f, STEP_SWITCHED_ALL, f->step_last_ms[STEP_SWITCHED]);
			f->step_sources[STEP_SWITCHED_ALL] = f->step_sources[STEP_SWITCHED];
		}
		f->over = true;
		f->over_ms = failover_end_ms(f);
	}
}
