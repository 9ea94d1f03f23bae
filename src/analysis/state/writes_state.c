/*
 * Decides whether clients can write. availability.h has what each master admits. This file adds what
 * no master can report: a cluster's outage, a change of master, a second master and a partition.
 */
#include "analysis/state/state_private.h"

#include "analysis/clients/client_recovery.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/access.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/state/transition.h"
#include "base/number.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/endpoint/client_endpoint.h"

/* The masters that the question is about: those of a deployment, or that of one group. */
struct scope {
	const struct model *m;
	const struct deployment *d;
	const struct group *only; /* NULL: all groups */
	const struct deployment_state *counts;
	const struct problem *lead;  /* their leading fault; PROBLEM_NONE: they are healthy */
	const struct group *subject; /* the group of `lead`, or the only group; or NULL */
	int64_t now_ms;
};

/* Limited access and kept writes are problems, but no faults that a client could notice. */
static const struct problem *leading_fault(const struct verdict *v)
{
	static const struct problem none = {.kind = PROBLEM_NONE, .health = HEALTH_OK};

	return v->lead.is_access || v->lead.kind == PROBLEM_WRITES_KEPT ? &none : &v->lead;
}

/* --- a change of master ----------------------------------------------------------------------- */

/* True if the replica that a failover has chosen is unable to become master. */
static bool is_out_of_service(const struct model *m, const struct node *n)
{
	return node_hangs(n) || server_is_loading(n) ||
	       (node_connect_fails(n) && node_is_down(m, n));
}

/* True if g follows the new master of f. Clients learn that from the leader, before the others. */
static bool has_promoted(const struct model *m, const struct group *g,
			 const struct failover_record *f)
{
	if (model_node_resolve(m, f->new_master_id) != g->master_id)
		return false;
	return f->step_ms[STEP_ROLE_MASTER] != 0 ||
	       server_acts_as_master(model_node(m, g->master_id));
}

/* Returns the failover that redoubt is watching in g, until its switch is announced; or NULL. */
static const struct failover_record *running_failover(const struct scope *s, const struct group *g)
{
	if (!g || !group_failover_running(s->m, g, s->now_ms))
		return NULL;

	const struct failover_record *f = failover_latest(s->m, g);

	if (!f || f->step_ms[STEP_SWITCHED] != 0 || failover_is_inferred(f))
		return NULL;
	return f;
}

/* True if the running failover f will give g a new master, which clients cannot rely on yet. */
static bool clients_await(const struct scope *s, const struct group *g,
			  const struct failover_record *f)
{
	if (f->new_master_id == 0)
		return f->old_master_id == g->master_id;
	if (is_out_of_service(s->m, model_node(s->m, f->new_master_id)))
		return false;
	/* The old master may still have clients, so the promotion alone ends nothing. */
	if (failover_is_switchover(f))
		return true;
	/* Neither does it while the group is still in a critical state. */
	if (s->lead->health == HEALTH_CRITICAL && s->subject == g)
		return true;
	return !has_promoted(s->m, g, f);
}

/* True for the faults that a change of master leaves behind if it goes wrong. */
static bool is_failed_change(enum problem_kind kind)
{
	return kind == PROBLEM_REPLICA_WATCHED || kind == PROBLEM_SWITCHOVER_UNFINISHED ||
	       kind == PROBLEM_REPLICA_OF_ITSELF;
}

bool problem_threatens_data(const struct problem *p)
{
	enum alert_kind alert = problem_row(p->kind)->alert;

	return alert == ALERT_DATA_LOSS || alert == ALERT_SPLIT_BRAIN;
}

bool problem_outweighs_failover(const struct problem *p)
{
	const struct problem_row *row = problem_row(p->kind);
	bool has_own_status_word = p->health == HEALTH_CRITICAL && row->state;

	if (p->is_master_unresponsive || has_own_status_word || is_failed_change(p->kind))
		return true;
	if (p->is_progress)
		return false;
	return row->affects_clients || problem_threatens_data(p);
}

/* Returns the group in the scope that began a failover last; or NULL. */
static const struct group *last_changed_group(const struct scope *s)
{
	if (s->only)
		return s->only;
	const struct failover_record *f = deployment_last_failover(s->m, s->d);

	return f ? model_group(s->m, f->group_id) : NULL;
}

/* Returns the change of g's master, if that matters more to clients than the leading fault. */
static const struct failover_record *leading_change(const struct scope *s, const struct group *g)
{
	const struct failover_record *f = switchover_in_progress(s->m, g, s->now_ms);

	if (f && s->lead->health == HEALTH_WARNING)
		return f;
	if (problem_outweighs_failover(s->lead))
		return NULL;
	f = running_failover(s, g);
	return f && clients_await(s, g, f) ? f : NULL;
}

static bool is_own_switchover(const struct failover_record *f)
{
	return f->cause == CAUSE_REDOUBT && failover_is_switchover(f);
}

/* True if redoubt's own switchover has neither paused the master nor started a failover yet. */
static bool is_in_preparation(const struct model *m, const struct failover_record *f)
{
	const struct node *old = model_node(m, f->old_master_id);

	if (!is_own_switchover(f) || f->leader_id != 0 || f->new_master_id != 0 || !old)
		return false;
	bool seems_paused = old->info.blocked_clients > 0 && old->denials.still;

	return node_says_master(old) && !seems_paused;
}

/* --- an outage -------------------------------------------------------------------------------- */

/* True if each slot has a master that is not flagged as failed. */
static bool are_slots_covered(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (n && n->member && n->member->fail_since_ms != 0 && slot_count_of(d, n->id) > 0)
			return false;
	}
	return d->cluster->assigned == SLOT_COUNT;
}

/* Returns the cluster's latest failover while nodes that have not heard of it refuse clients. */
static const struct failover_record *spreading_promotion(const struct scope *s, enum denial why)
{
	bool is_whole_cluster = s->d->cluster && !s->only;

	if (!is_whole_cluster || s->lead->is_master_unresponsive)
		return NULL;

	const struct failover_record *f = promotion_in_gossip(s->m, s->d, s->now_ms);

	if (!f || !are_slots_covered(s->m, s->d))
		return NULL;
	if (s->d->cluster->down || why == DENIED_CLUSTER)
		return f;
	/* At the start, a target that has missed an earlier failover makes that one look new. */
	bool was_watched = deployment_saw_since(s->d, f->step_ms[STEP_LOST]) != 0;

	return s->lead->kind == PROBLEM_NODES_REFUSE && was_watched ? f : NULL;
}

/* True if the leading fault is a master that is certainly down. */
static bool is_master_down(const struct scope *s)
{
	if (!s->lead->is_master_unresponsive || !s->subject)
		return false;
	if (s->counts->masters_down > 1 && s->counts->has_stopped_master)
		return true;
	return group_master_condition(s->m, s->subject, s->now_ms) == MASTER_DOWN;
}

/* Returns since when g, whose master is down, has accepted no writes; 0: unknown. */
static int64_t outage_since_ms(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct availability writes;

	availability_of_writes(m, g, &writes);
	if (writes.since_ms != 0 || !master)
		return writes.since_ms;
	return node_down_since(m, master);
}

/* Returns the start of the outage that the promotion f is ending. Another master may have begun it. */
static int64_t mended_since_ms(const struct scope *s, const struct failover_record *f)
{
	const struct node *old = model_node(s->m, f->old_master_id);
	int64_t since_ms = f->step_ms[STEP_LOST];

	if (old && !node_answers(old))
		keep_earliest(&since_ms, node_down_since(s->m, old));
	if (s->d->cluster->down)
		keep_earliest(&since_ms, cluster_down_since(s->m, s->d));
	return since_ms;
}

/* Records that writes fail. If the masters give a reason themselves, that one is kept. */
static void set_outage(struct writes_state *w, enum denial why, const char *reason,
		       int64_t since_ms)
{
	w->impact = IMPACT_FAIL;
	w->service.since_ms = since_ms;
	if (w->service.state == AVAILABILITY_REFUSED)
		return;
	w->service.state = AVAILABILITY_REFUSED;
	w->service.why = why;
	text_format(w->service.reason, sizeof(w->service.reason), "%s", reason);
}

/* --- the masters' replies --------------------------------------------------------------------- */

/* True if the problem is that two servers act as master of one group. */
static bool is_about_two_masters(enum problem_kind kind)
{
	switch (kind) {
	case PROBLEM_MASTER_RETURNED:
	case PROBLEM_SECOND_MASTER:
	case PROBLEM_SECOND_MASTER_KEPT:
	case PROBLEM_SECOND_MASTER_IDLE:
		return true;
	default:
		return problem_row(kind)->alert == ALERT_SPLIT_BRAIN;
	}
}

/* Returns the impact of a problem whose row has affects_clients. */
static enum write_impact impact_on_requests(const struct problem_row *row)
{
	return row->alert == ALERT_SLOW ? IMPACT_SLOW : IMPACT_ERRORS;
}

/* Slots without an owner count for the deployment, but for none of its groups. */
static bool has_unassigned_slots(const struct scope *s)
{
	return !s->only && s->d->cluster && s->d->cluster->assigned < SLOT_COUNT;
}

/* Returns how a critical problem affects clients, although the masters accept writes. */
static enum write_impact impact_of_critical(const struct scope *s)
{
	const struct problem_row *row = problem_row(s->lead->kind);
	bool has_own_status_word = row->state != NULL; /* such as NO MASTER */
	bool may_be_outage = has_own_status_word || s->lead->is_master_unresponsive;
	bool lets_writes_succeed = row->alert == ALERT_DATA_LOSS || row->alert == ALERT_SLOW;

	if (is_about_two_masters(s->lead->kind))
		return IMPACT_AT_RISK;
	if (row->affects_clients)
		return impact_on_requests(row);
	if (may_be_outage && !lets_writes_succeed)
		return IMPACT_MAY_FAIL;
	if (has_unassigned_slots(s))
		return IMPACT_MAY_FAIL;
	return IMPACT_ACCEPTED;
}

/* Clients may not reach the masters, even if those accept writes. */
static enum write_impact impact_if_accepted(const struct scope *s)
{
	const struct problem_row *row = problem_row(s->lead->kind);
	struct client_recovery clients;

	if (s->lead->health == HEALTH_CRITICAL)
		return impact_of_critical(s);
	if (row->affects_clients && s->lead->is_progress)
		return IMPACT_ACCEPTED;
	if (row->affects_clients)
		return impact_on_requests(row);
	client_recovery_of(s->m, s->d, s->only, s->now_ms, &clients);
	return clients.state == CLIENT_RECOVERY_DONE ? IMPACT_NONE : IMPACT_ACCEPTED;
}

/* True if a server that redoubt can query has min-replicas-to-write. Replicas report that too. */
static bool uses_min_replicas(const struct scope *s)
{
	FOR_EACH_NODE(n, s->m, s->d->id)
		if (!n->is_sentinel && node_answers(n) && n->info.good_replicas != FACT_UNKNOWN)
			return true;
	return false;
}

static bool has_serving_replica(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (!node_is_master_of(m, n, g) && server_state_of(m, n).phase == SERVER_SERVING)
			return true;
	return false;
}

/* True if a hidden master has no replica left, which it needs if it has its peers' settings. */
static bool hidden_master_may_refuse(const struct scope *s)
{
	if (s->lead->health == HEALTH_OK || !uses_min_replicas(s))
		return false;
	for (size_t i = 0; i < s->d->group_count; i++) {
		const struct group *g = s->d->groups[i];
		const struct node *master = model_node(s->m, g->master_id);

		if ((s->only && g != s->only) || !node_is_hidden(master))
			continue;
		if (!master_has_no_clients(s->m, master) && !has_serving_replica(s->m, g))
			return true;
	}
	return false;
}

/* Judges by the leading fault, because some master has not shown whether it accepts writes. */
static enum write_impact impact_if_unknown(const struct scope *s)
{
	if (s->lead->health == HEALTH_CRITICAL || s->lead->is_master_unresponsive)
		return IMPACT_MAY_FAIL;
	if (s->counts->hidden == 0)
		return s->lead->health == HEALTH_OK ? IMPACT_UNOBSERVED : IMPACT_UNKNOWN;
	/* No Sentinel or cluster would report the failure of a hidden standalone master. */
	if (s->d->kind == KIND_REPLICATION && s->counts->undecided > 0)
		return IMPACT_MAY_FAIL;
	return hidden_master_may_refuse(s) ? IMPACT_MAY_FAIL : IMPACT_UNKNOWN;
}

static enum write_impact impact_of_replies(const struct scope *s, const struct availability *a)
{
	if (s->lead->health == HEALTH_UNKNOWN)
		return IMPACT_UNOBSERVED;
	if (s->lead->kind == PROBLEM_LATE)
		return IMPACT_MAY_FAIL;
	if (a->state == AVAILABILITY_OK)
		return impact_if_accepted(s);
	if (a->state == AVAILABILITY_UNKNOWN)
		return impact_if_unknown(s);
	if (a->why == DENIED_FULL || a->why == DENIED_CERTIFICATE)
		return IMPACT_NO_CONNECTIONS;
	return a->why == DENIED_PAUSE ? IMPACT_WAIT : IMPACT_FAIL;
}

/* --- the answer ------------------------------------------------------------------------------- */

/* True if a cluster has a critical fault, while the only nodes that could report on it are busy. */
static bool is_unwitnessed(const struct scope *s)
{
	if (s->lead->health != HEALTH_CRITICAL || !s->d->cluster)
		return false;
	bool has_busy = s->counts->busy || node_is_busy(s->m, model_node(s->m, s->lead->node_id));

	return has_busy && access_hides_votes(s->m, s->d);
}

/* Returns the first situation that applies. Sets w->change if that is a change of master. */
static enum impact_basis find_basis(const struct scope *s, struct writes_state *w)
{
	/* Without contact to any server, the evidence for the situations below is outdated. */
	if (problem_row(s->lead->kind)->category == CATEGORY_NO_CONTACT)
		return BASIS_REPLIES;
	if (is_unwitnessed(s))
		return BASIS_UNWITNESSED;
	w->change = spreading_promotion(s, w->service.why);
	if (w->change)
		return BASIS_GOSSIP;
	if (s->lead->kind == PROBLEM_CLUSTER_DOWN)
		return BASIS_CLUSTER_DOWN;
	if (s->lead->health < HEALTH_WARNING)
		return BASIS_REPLIES;

	w->change = leading_change(s, last_changed_group(s));
	if (!w->change)
		w->change = leading_change(s, s->subject);
	if (w->change)
		return is_in_preparation(s->m, w->change) ? BASIS_PREPARATION : BASIS_CHANGE;
	return is_master_down(s) ? BASIS_MASTER_DOWN : BASIS_REPLIES;
}

/* True if the cause of the leading fault may hide servers that still serve clients. */
static bool is_partial_view(const struct scope *s)
{
	if (s->lead->health < HEALTH_WARNING)
		return false;

	const struct root_cause *c = root_cause_of_problem(s->m, s->lead);

	if (!c)
		return false;
	bool may_be_network =
	    c->kind <= ROOT_HOST_DOWN || (c->kind == ROOT_PROCESS_DOWN && c->alternatives != 0);

	return may_be_network && view_is_partial(s->m, s->d, s->subject);
}

/* No server on this side of a partition knows whether the other side has a master. */
static enum write_impact impact_in_partial_view(const struct scope *s)
{
	if (s->d->cluster || !s->subject)
		return IMPACT_MAY_FAIL;
	bool has_master_here = server_acts_as_master(model_node(s->m, s->subject->master_id));

	return has_master_here ? IMPACT_AT_RISK : IMPACT_MAY_FAIL;
}

static enum impact_extent extent_of(const struct scope *s, enum impact_basis basis)
{
	const struct deployment_state *c = s->counts;

	if (c->masters < 2 || c->without_writes == c->masters)
		return EXTENT_ALL;
	if (basis == BASIS_GOSSIP || (s->d->cluster && s->d->cluster->down))
		return EXTENT_ALL;
	return c->without_writes + c->undecided == c->masters ? EXTENT_SOME_OR_ALL : EXTENT_SOME;
}

/*
 * Sets the impact that follows from w->basis. An outage also gets its start time, and its reason
 * unless the masters gave one.
 */
static void set_impact(const struct scope *s, struct writes_state *w)
{
	switch (w->basis) {
	case BASIS_REPLIES:
	case BASIS_PREPARATION:
		/* The probe can fail although no server admits a refusal (DENIED_NOT). */
		if (s->lead->kind == PROBLEM_PROBE_FAILS && w->service.state == AVAILABILITY_OK)
			set_outage(w, DENIED_NOT, "the write probe fails", s->lead->since_ms);
		else
			w->impact = impact_of_replies(s, &w->service);
		break;
	case BASIS_UNWITNESSED:
		w->impact = IMPACT_MAY_FAIL;
		break;
	case BASIS_CHANGE:
		w->impact = is_own_switchover(w->change) ? IMPACT_MAY_WAIT : IMPACT_MAY_FAIL;
		break;
	case BASIS_GOSSIP:
		set_outage(w, DENIED_CLUSTER, "the cluster is down", mended_since_ms(s, w->change));
		break;
	case BASIS_CLUSTER_DOWN:
		set_outage(w, DENIED_CLUSTER, "the cluster is down", s->lead->since_ms);
		break;
	case BASIS_MASTER_DOWN:
		set_outage(w, DENIED_DOWN, "the master is down", outage_since_ms(s->m, s->subject));
		break;
	}
}

/* Completes w, whose `service` has what the masters themselves admit. */
static void judge(const struct scope *s, struct writes_state *w)
{
	w->basis = find_basis(s, w);
	w->extent = extent_of(s, w->basis);
	w->is_older =
	    s->counts->is_outage_older || node_is_hidden(model_node(s->m, s->lead->node_id));
	w->is_partial_view = w->basis != BASIS_GOSSIP && is_partial_view(s);
	if (w->is_partial_view)
		w->impact = impact_in_partial_view(s);
	else
		set_impact(s, w);
}

struct writes_state group_writes_state(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct deployment_state counts = {0};
	struct scope s = {
	    .m = m, .d = d, .only = g, .counts = &counts, .subject = g, .now_ms = now_ms};
	struct writes_state w = {0};
	struct verdict v;

	count_master(m, d, g, &counts);
	health_group(m, g, now_ms, &v);
	s.lead = leading_fault(&v);
	availability_of_writes(m, g, &w.service);
	judge(&s, &w);
	return w;
}

/* Records a refusal if some clients use an endpoint that does not lead to a master. */
static void check_endpoints(const struct model *m, const struct deployment *d,
			    struct availability *service)
{
	const struct client_endpoint *e;

	for (size_t cursor = 0; (e = model_next_endpoint(m, &cursor));) {
		bool misses_master = e->state == LEADS_TO_REPLICA ||
				     e->state == LEADS_TO_SENTINEL || e->state == LEADS_NOWHERE;

		if (e->deployment_id != d->id || !misses_master ||
		    client_endpoint_health(e) != HEALTH_CRITICAL)
			continue;
		*service = (struct availability){
		    .state = AVAILABILITY_REFUSED,
		    .why = e->state == LEADS_TO_REPLICA ? DENIED_REPLICA : DENIED_NO_MASTER,
		    .since_ms = e->since_ms,
		    .refused_per_s = service->refused_per_s,
		    .reason = "a client endpoint does not lead to the master"};
		return;
	}
}

struct writes_state deployment_writes_state(const struct model *m, const struct deployment *d,
					    const struct deployment_state *all,
					    const struct verdict *v, int64_t now_ms)
{
	struct scope s = {
	    .m = m, .d = d, .counts = all, .lead = leading_fault(v), .now_ms = now_ms};
	struct writes_state w = {
	    .service = {.state = AVAILABILITY_OK, .refused_per_s = all->refused_per_s}};

	s.subject = d->group_count == 1 ? d->groups[0] : model_group(m, s.lead->group_id);
	/* If all masters are writable, a second pass over them would find nothing. */
	if (all->writable == 0 || all->writable < d->group_count)
		availability_of_all_writes(m, d, s.subject, &w.service);
	judge(&s, &w);
	if (w.service.state != AVAILABILITY_REFUSED)
		check_endpoints(m, d, &w.service);
	return w;
}
