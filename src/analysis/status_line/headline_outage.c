/* Headlines for a master that is down, or that has no automatic failover. */
#include "analysis/status_line/headline_private.h"

#include "analysis/load/slow.h"
#include "analysis/plan/plan.h"
#include "model/known_server.h"

void headline_describe_blocker(const struct headline_ctx *t, const struct readiness_reason *why,
			       char out[static SENTENCE_BYTES])
{
	const struct problem_row *row = problem_row(why->problem.kind);
	struct format_ctx format = t->format;

	format.said = NULL;
	/* If the template needs {said}, use the text that the readiness check has formatted. */
	if (!problem_expand_template(&format, &why->problem, row->line ? row->line : row->words,
				     out, SENTENCE_BYTES))
		problem_shorten_addresses(&format, why->text, out, SENTENCE_BYTES);
}

/* --- no master -------------------------------------------------------------------------------- */

void headline_set_countdown(struct headline_ctx *t, const struct group *g)
{
	t->about.expected = headline_failover(t, g)->expected;
}

/* Returns the replica that the plan promotes if the master stays down; 0 if another step is due. */
static uint32_t planned_successor(const struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);
	struct plan_step step;

	if (!plan_step_for(plan, &t->about, &step))
		return 0;
	if (step.kind == PLAN_PROMOTE)
		return step.servers[0].node_id;
	const struct node *fallback = model_node(t->m, step.servers[0].fallback_id);

	return step.form == STEP_START_MASTER && node_says_replica(fallback) ? fallback->id : 0;
}

/* Returns why the replica that the servers will promote may lack writes, or NULL. */
static const struct readiness_reason *unsafe_promotion(const struct readiness *r)
{
	const struct readiness_reason *why =
	    r->lead < r->reason_count ? &r->reasons[r->lead] : NULL;

	if (!why || why->condition != CONDITION_DATA || why->verdict < READY_DOUBTFUL)
		return NULL;
	return readiness_elects(r) ? why : NULL;
}

/* Reports a master that is down, with what becomes of its automatic failover. */
static bool report_down(struct headline_ctx *t)
{
	const struct failover_state *failover = headline_failover(t, t->g);
	const struct readiness_reason *flaw = unsafe_promotion(&failover->readiness);
	bool has_sentinels = t->d->kind == KIND_SENTINEL;

	headline_set_countdown(t, t->g);
	t->about.other_id = failover->successor ? failover->successor->id : 0;
	if (failover->is_overdue)
		return headline_choose(t, LINE_OVERDUE);
	switch (failover->is_unsafe ? FAILOVER_UNCERTAIN : failover->outlook) {
	case FAILOVER_READY:
		return headline_choose(t, has_sentinels ? LINE_SENTINELS_ACT : LINE_REPLICA_ACTS);
	case FAILOVER_RUNNING:
		/* Only Sentinels report that they are replacing a dead master. */
		if (failover->is_electing)
			return headline_choose(t, LINE_SENTINELS_ACT);
		return headline_choose(t, LINE_REPLACING);
	case FAILOVER_DELAYED:
	case FAILOVER_IMPOSSIBLE:
		headline_describe_blocker(t, failover->blocker, t->detail);
		return headline_choose(t, t->d->cluster ? LINE_SHARD_STUCK : LINE_STUCK);
	case FAILOVER_UNKNOWN:
	case FAILOVER_UNCERTAIN:
		PUT(t->detail, "%s", SHORTEN(t, flaw ? flaw->text : failover->readiness.text));
		return headline_choose(t, flaw ? LINE_UNSAFE_FAILOVER : LINE_MAY_FAIL_OVER);
	case FAILOVER_MANUAL:
		t->about.expected = expectation_after(ACTOR_SERVER, failover->due_ms, 0);
		t->about.other_id = failover->awaits_restart ? planned_successor(t) : 0;
		if (t->about.other_id != 0)
			return headline_choose(t, LINE_MAY_RESTART);
		break;
	case FAILOVER_MANAGED:
		return headline_choose(t, LINE_MANAGER_ACTS);
	case FAILOVER_EXTERNAL:
		break;
	}
	return headline_choose(t, LINE_DOWN);
}

/* --- only redoubt is known to have lost the master -------------------------------------------- */

/* True if a Sentinel also waits for the master's PONG: then our own link is not the cause. */
static bool sentinels_wait(const struct headline_ctx *t)
{
	for (size_t i = 0; i < t->g->view_count; i++)
		if (group_view_answers(t->m, &t->g->views[i]) &&
		    t->g->views[i].facts.last_ping_sent_ms >= SENTINEL_PING_MS)
			return true;
	return false;
}

/* True if the Sentinels have noticed the silence too, and will replace the master if it lasts. */
static bool failover_is_ahead(struct headline_ctx *t)
{
	const struct failover_state *failover = headline_failover(t, t->g);

	return failover->outlook == FAILOVER_READY && failover->due_ms != 0 && sentinels_wait(t);
}

/* Reports a silent master as stalled or slow. Returns false if there is no evidence for either. */
static bool report_stall(struct headline_ctx *t, const struct node *n)
{
	/* A master that recovers between stalls still replies to the Sentinels' pings. */
	bool recovers = n->load && n->load->timeouts > 1;
	const char *suspect = slow_suspect(t->m, n, t->now_ms);
	struct problem slow;

	PUT(t->detail, "%s", suspect ? suspect : "");
	if (!recovers && failover_is_ahead(t)) {
		headline_set_countdown(t, t->g);
		return headline_choose(t, LINE_STALLED);
	}
	if (slow_problem(n, &slow)) {
		struct format_ctx format = t->format;

		format.without_ages = true;
		problem_format(&format, &slow, SCOPE_ROW, NULL, t->detail, sizeof(t->detail));
		return headline_choose(t, LINE_SLOW);
	}
	if (recovers)
		return headline_choose(t, LINE_LATE);
	if (suspect)
		return headline_choose(t, LINE_HELD_UP);
	return false;
}

static bool report_no_reply(struct headline_ctx *t, const struct node *n)
{
	bool may_be_stalled = (node_hangs(n) || n->is_hidden) && n->link.error != ERROR_PAUSED;
	bool peers_had_time = t->now_ms - n->link.lost_ms >= PEERS_CONNECT_MS;

	if (may_be_stalled && report_stall(t, n))
		return true;
	if (!peers_had_time || liveness_of(t->m, n).peers != PEER_REPORT_UP)
		return headline_choose(t, LINE_LOST);
	if (n->link.cause == LINK_CAUSE_PROXY)
		return headline_choose(t, LINE_LOST_AT_PROXY);
	return headline_choose(t, LINE_LOST_HERE);
}

bool headline_master_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	bool is_down = !n || t->writes.basis == BASIS_MASTER_DOWN;

	if (node_is_unproven_master(t->m, n)) {
		t->about.other_id = node_named_as_master_by(t->m, n)->id;
		return headline_choose(t, LINE_UNPROVEN);
	}
	if (group_master_condition(t->m, t->g, t->now_ms) == MASTER_HUNG)
		return headline_choose(t, LINE_HANGS);
	if (is_down)
		t->h->since_ms = t->writes.service.since_ms;
	if (headline_masters_down(t))
		return true;
	return is_down ? report_down(t) : report_no_reply(t, n);
}

/* --- the master is up, but has no automatic failover ------------------------------------------ */

bool headline_lacks_sentinels(const struct problem *p)
{
	return p->kind >= PROBLEM_NO_SENTINEL && p->kind <= PROBLEM_CKQUORUM_FAILS;
}

/* Returns the obstacle to a failover that deserves to be the statement; or NULL. */
static const struct readiness_reason *obstacle_to_state(const struct failover_state *failover)
{
	const struct readiness *r = &failover->readiness;

	/* If the replica is not ready or not safe, its own problem says more. */
	if (failover->is_missing && !failover->is_unsafe &&
	    failover->blocker->problem.kind != PROBLEM_NO_HEALTHY_REPLICA)
		return failover->blocker;
	/* Too few Sentinels answer here, but they may still reach each other. */
	if (readiness_lead_is(r, PROBLEM_SENTINELS_FEW))
		return &r->reasons[r->lead];
	return NULL;
}

/*
 * Returns the leading problem instead of `obstacle` if it hinders a failover too, and says how.
 * For example, Sentinels list no replicas because they cannot reach the master.
 */
static const struct readiness_reason *prefer_lead(const struct problem *lead,
						  const struct readiness *r,
						  const struct readiness_reason *obstacle)
{
	const struct readiness_reason *same = readiness_reason(r, lead->kind);
	bool describes_effect = problem_row(lead->kind)->means[0] != NULL;

	return same && describes_effect ? same : obstacle;
}

static bool is_lead_about_master(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	return problem_row(lead->kind)->of_node &&
	       node_is_master_of(t->m, model_node(t->m, lead->node_id), t->g);
}

bool headline_is_failing_resync(const struct headline_ctx *t, const struct problem *obstacle)
{
	const struct problem *lead = &t->verdict->lead;

	return lead->kind == PROBLEM_RESYNC_FAILS && obstacle->node_id == lead->node_id;
}

bool headline_no_failover(struct headline_ctx *t)
{
	if (t->d->kind != KIND_SENTINEL || !t->g || t->verdict->health != HEALTH_WARNING)
		return false;
	if (is_lead_about_master(t))
		return false;
	const struct failover_state *failover = headline_failover(t, t->g);
	const struct readiness_reason *why = obstacle_to_state(failover);

	if (!why)
		return false;
	if (headline_is_failing_resync(t, &why->problem))
		return false;
	why = prefer_lead(&t->verdict->lead, &failover->readiness, why);
	t->about = why->problem;
	t->h->since_ms = why->problem.since_ms;
	t->h->unprotected = failover->is_missing;
	headline_describe_blocker(t, why, t->detail);
	if (!failover->is_missing)
		return headline_choose(t, LINE_FAILOVER_DOUBTED);
	if (why->problem.kind == PROBLEM_SENTINELS_FEW)
		return headline_choose(t, LINE_NO_QUORUM);
	if (why->problem.kind == PROBLEM_NEXT_LOADS)
		return headline_choose(t, LINE_CANDIDATE_LOADS);
	return headline_choose(t, LINE_NO_FAILOVER);
}

/* True if the statement already says, or implies, whether a failover comes. */
static bool states_failover(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct problem_row *row = problem_row(lead->kind);
	bool is_master_loading = lead->kind == PROBLEM_LOADING && lead->health == HEALTH_CRITICAL;

	if (t->h->unprotected || row->alert == ALERT_NO_FAILOVER)
		return true;
	if (t->line.topic == HEADLINE_CHANGE || t->is_electing)
		return true;
	if (lead->is_master_unresponsive || is_master_loading)
		return true;
	return row->category == CATEGORY_CLUSTER_DOWN || lead->kind == PROBLEM_OWNER_REPLACED;
}

void headline_find_unprotected(struct headline_ctx *t)
{
	if (t->is_alert || t->h->health == HEALTH_UNKNOWN || states_failover(t))
		return;
	const struct unprotected found =
	    deployment_unprotected(t->m, t->d, &t->all, t->verdict, t->now_ms);
	const struct group *own = model_group(t->m, t->about.group_id);

	t->unprotected = found.first;
	t->has_more_unprotected = found.has_more;
	if (own && own != found.first && t->d->group_count > 1 &&
	    headline_failover(t, own)->is_missing)
		t->unprotected = own;
}
