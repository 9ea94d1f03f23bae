/* Headlines for a master that is down, or that has no automatic failover. */
#include "analysis/status_line/headline_private.h"

#include "analysis/failover/promotion_plan.h"
#include "analysis/load/slow.h"
#include "analysis/failover/ranking.h"

#define GROUPS_CHECKED_MAX 8 /* the most unhealthy groups checked per headline */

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

/* Sets {left} to the time until the failover. Returns false if that is overdue or unknown. */
static bool count_down(struct headline_ctx *t)
{
	const struct group *g = t->all.masters_down > 1 ? t->all.last_due : t->g;
	int64_t due_ms = group_failover_due_ms(t->m, g), left_ms = due_ms - t->now_ms;
	bool is_known = due_ms != 0 && left_ms > -SENTINEL_ELECTION_MS;

	t->about.needed = !is_known ? FACT_UNKNOWN
			  : left_ms > 0 && !group_failover_running(t->m, g, t->now_ms)
			      ? left_ms + 999
			      : 1000;
	return is_known;
}

/* A master without persistence would return empty, so its restart is not worth waiting for. */
static bool may_be_restarting(const struct headline_ctx *t, const struct node *n)
{
	return n && t->d->kind == KIND_REPLICATION && node_presence(n) == PRESENCE_REFUSED &&
	       n->info_at_ms != 0 && (n->info.aof_enabled == 1 || n->config[CONFIG_SAVES] != 0) &&
	       t->now_ms < group_failover_due_ms(t->m, t->g);
}

/* Announces the automatic failover if it is certain, and else what makes it doubtful. */
static bool report_successor(struct headline_ctx *t, const struct group_state *s)
{
	if (s->failover == FAILOVER_READY)
		return headline_choose(t, t->d->cluster ? LINE_REPLICA_ACTS : LINE_SENTINELS_ACT);
	if (s->failover == FAILOVER_UNCERTAIN && t->d->kind != KIND_REPLICATION)
		problem_shorten_addresses(&t->format, s->readiness.text, t->detail,
					  sizeof(t->detail));
	return headline_choose(t, LINE_DOWN);
}

static bool report_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->g->master_id);
	const struct failover_record *f = failover_latest(t->m, t->g);
	const struct readiness *r = &headline_group(t, t->g)->readiness;
	bool is_due = count_down(t);
	uint32_t new_id = f ? f->new_master_id : 0;

	t->about.since_ms = n ? node_down_since(t->m, n) : 0;
	t->h->since_ms =
	    t->state.writes.since_ms != 0 ? t->state.writes.since_ms : t->about.since_ms;
	if (headline_masters_down(t, true))
		return true;
	if (t->state.is_stuck) {
		headline_describe_blocker(t, t->state.blocker, t->detail);
		return headline_choose(t, LINE_STUCK);
	}
	t->about.other_id = r->next_id;
	const struct node *spare =
	    may_be_restarting(t, n) ? ranking_candidate(t->m, t->g, RANK_FOR_RECOVERY) : NULL;

	if (spare && !r->running) {
		t->about.other_id = spare->id;
		return headline_choose(t, LINE_MAY_RESTART);
	}
	if (is_due && r->running && new_id == 0 && t->d->kind == KIND_SENTINEL && f &&
	    f->cause == CAUSE_CRASH)
		return headline_choose(t, LINE_SENTINELS_ACT);
	if (!r->running)
		return report_successor(t, &t->state);
	/* If the promoted node itself died during the failover, do not name it as the successor. */
	t->about.other_id = model_node(t->m, new_id) != n ? new_id : 0;
	return headline_choose(t, t->d->kind == KIND_SENTINEL ? LINE_REPLACING : LINE_DOWN);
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

/* Reports a silent master as stalled or slow. Returns false if there is no evidence for either. */
static bool report_silent(struct headline_ctx *t, const struct node *n)
{
	/* A master that recovers between stalls still replies to the Sentinels' pings. */
	bool wakes = n->load && n->load->timeouts > 1;
	const char *suspect = slow_suspect(n, t->now_ms);
	struct format_ctx ageless = t->format;
	struct problem slow;

	PUT(t->detail, "%s", suspect ? suspect : "");
	if (!wakes && count_down(t) && sentinels_wait(t) &&
	    headline_group(t, t->g)->failover == FAILOVER_READY)
		return headline_choose(t, LINE_STALLED);
	if (!slow_problem(n, &slow))
		return (wakes || suspect) && headline_choose(t, wakes ? LINE_LATE : LINE_HELD_UP);
	ageless.without_ages = true;
	problem_format(&ageless, &slow, SCOPE_ROW, NULL, t->detail, sizeof(t->detail));
	return headline_choose(t, LINE_SLOW);
}

static bool report_no_reply(struct headline_ctx *t, const struct node *n)
{
	if ((node_hangs(n) || n->is_hidden) && n->link.error != ERROR_PAUSED && report_silent(t, n))
		return true;
	if (t->now_ms - n->link.lost_ms >= PEERS_CONNECT_MS &&
	    liveness_of(t->m, n).peers == PEER_REPORT_UP)
		return headline_choose(t, n->link.cause == LINK_CAUSE_PROXY ? LINE_LOST_AT_PROXY
									    : LINE_LOST_HERE);
	return headline_choose(t, LINE_LOST);
}

bool headline_master_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	enum denial why = headline_group(t, t->g)->writes.why;
	struct promotion_plan plan = {0};

	if (t->d->kind == KIND_REPLICATION && !node_is_busy(t->m, n))
		promotion_plan_of(t->m, t->g, 0, t->now_ms, &plan);
	/* A standalone master with linked replicas is hung, not dead, and must not be replaced. */
	if (n && plan.hangs_ms != 0)
		return headline_choose(t, LINE_HANGS);
	if ((why == DENIED_DOWN && !access_only_stalls(t->m, n)) || why == DENIED_NO_MASTER || !n ||
	    n->link.lost_ms == 0 || (t->all.masters_down > 1 && t->all.has_stopped_master))
		return report_down(t);
	return headline_masters_down(t, false) || report_no_reply(t, n);
}

/* --- the master is up, but has no automatic failover ------------------------------------------ */

/* Returns what prevents an automatic failover, or NULL. A cluster may be meant to have no replicas. */
static const struct readiness_reason *lasting_blocker(struct headline_ctx *t, const struct group *g)
{
	static const struct readiness_reason none_ready = {.problem.kind =
							       PROBLEM_NO_HEALTHY_REPLICA};
	const struct readiness_reason *why;

	if (t->d->kind == KIND_CLUSTER && g->member_count < 2 && g != t->all.lone)
		return NULL;
	/* A failover runs on after the promotion, until the replicas have resynced. */
	bool is_running = headline_group(t, g)->failover == FAILOVER_RUNNING, is_alone = is_running;

	if (is_running && (t->is_of_group || t->all.without_writes > 0))
		return NULL;
	why = is_running ? NULL : t->state.blocker;
	/* The servers may still pick a replica that loads or resyncs, but it lacks the data. */
	FOR_EACH_MEMBER(n, t->m, g) {
		if (!why && t->state.replicas_ready == 0 &&
		    (node_is_busy(t->m, n) ||
		     (n != t->state.master && server_returns_to_cluster(t->m, n))) &&
		    (!is_running || t->all.busy))
			return &none_ready;
		is_alone &= n == t->state.master || node_hangs(n) ||
			    ((n->said_down || node_connect_fails(n)) && node_is_down(t->m, n));
	}
	why = is_alone ? &none_ready : why;
	return why && why->problem.kind != PROBLEM_LAST_FAILED ? why : NULL;
}

bool headline_no_failover(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct readiness *r = &t->state.readiness;
	const struct readiness_reason *why, *cause;
	struct headline *h = t->h;

	/* A problem of the master itself has priority. */
	if (t->d->kind != KIND_SENTINEL || !t->g || t->verdict->health != HEALTH_WARNING ||
	    (problem_row(lead->kind)->of_node &&
	     node_is_master_of(t->m, model_node(t->m, lead->node_id), t->g)))
		return false;
	why = lasting_blocker(t, t->g) ? t->state.blocker : NULL;
	h->unprotected = why != NULL;
	/* Too few Sentinels answer here, but they may still reach each other. */
	if (!why && readiness_lead_is(r, PROBLEM_SENTINELS_FEW))
		why = &r->reasons[r->lead];
	if (!why)
		return false;
	/* Prefer a Sentinel's fault: one that cannot reach a master also lists no replicas. */
	cause = problem_row(lead->kind)->means[0] ? readiness_reason(r, lead->kind) : NULL;
	why = cause ? cause : why;
	t->about = why->problem;
	h->since_ms = why->problem.since_ms;
	headline_describe_blocker(t, why, t->detail);
	return headline_choose(t, !h->unprotected                          ? LINE_FAILOVER_DOUBTED
				  : t->about.kind == PROBLEM_SENTINELS_FEW ? LINE_NO_QUORUM
									   : LINE_NO_FAILOVER);
}

static bool implies_no_failover(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct problem_row *row = problem_row(lead->kind);

	return t->h->unprotected || lead->of_master ||
	       (lead->kind == PROBLEM_LOADING && lead->health == HEALTH_CRITICAL) ||
	       row->event == EVENT_CLUSTER_DOWN || row->alert == ALERT_NO_FAILOVER ||
	       lead->kind == PROBLEM_OWNER_REPLACED;
}

const struct readiness_reason *headline_unprotected(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct node *n = model_node(t->m, lead->node_id);
	size_t left = t->verdict->bad_groups < GROUPS_CHECKED_MAX ? t->verdict->bad_groups
								  : GROUPS_CHECKED_MAX;
	/* Links and flags follow a change within seconds, but a load or a demotion takes time. */
	bool is_settling = lead->is_progress && !node_is_busy(t->m, n) &&
			   !problem_is_demotion(lead) && !server_returns_to_cluster(t->m, n);

	if ((t->d->kind != KIND_SENTINEL && t->d->kind != KIND_CLUSTER) ||
	    t->h->health == HEALTH_UNKNOWN || implies_no_failover(t) ||
	    (is_settling && !t->all.busy))
		return NULL;
	/* A Sentinel belongs to no group, but its failure can break every group's quorum. */
	const struct group *g =
	    !t->g && n && n->is_sentinel && t->d->group_count > 0 ? t->d->groups[0] : t->g;
	const struct group *found = g && lasting_blocker(t, g) ? g : NULL;

	for (size_t i = 0; !t->blocks_several && left > 0 && i < t->d->group_count; i++) {
		struct verdict v;

		health_group(t->m, t->d->groups[i], t->now_ms, &v);
		left -= v.health >= HEALTH_WARNING;
		if (v.health < HEALTH_WARNING || t->d->groups[i] == g ||
		    !lasting_blocker(t, t->d->groups[i]))
			continue;
		t->blocks_several = found != NULL;
		found = found ? found : t->d->groups[i];
	}
	found = found                         ? found
		: t->all.lone || !t->all.busy ? t->all.lone
					      : model_group(t->m, t->all.busy->group_id);
	return found ? lasting_blocker(t, found) : NULL;
}
