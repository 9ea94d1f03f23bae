/* Statements about servers that are down, and about a master that has no automatic failover. */
#include <string.h>

#include "analysis/failover/manual_failover.h"
#include "analysis/host/zone.h"
#include "analysis/load/slow.h"
#include "analysis/plan/plan.h"
#include "analysis/replication/obsolete.h"
#include "analysis/status_line/headline_private.h"
#include "base/number.h"
#include "model/cluster/slots.h"
#include "model/inventory/node_labels.h"
#include "model/known_server.h"
#include "model/server_kind.h"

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

/* Sets {left} to the time until the automatic failover of g, if that is known. */
static void headline_set_countdown(struct headline_ctx *t, const struct group *g)
{
	t->about.expected = headline_failover(t, g)->expected;
}

/* --- several servers at once, as after a rack or switch failure ------------------------------- */

#define MANY_LEAST 10
#define SHARE      20 /* at least 1 in 20 members must be down */

/* The servers that are down, and what they have in common. */
struct down_servers {
	int64_t count, masters;
	int64_t members; /* of the deployment, whether down or not */
	int64_t since_ms[MANY_LEAST];
	const struct node *last;
	const char *zone;                 /* NULL: unknown, or several */
	char prefix[ENDPOINT_HOST_BYTES]; /* of their addresses */
};

/* Keeps the earliest MANY_LEAST times sorted; the last is when the threshold was reached. */
static void insert_failure_time(int64_t since[static MANY_LEAST], size_t count, int64_t at_ms)
{
	size_t at = count < MANY_LEAST ? count : MANY_LEAST - 1;

	if (count >= MANY_LEAST && at_ms >= since[at])
		return;
	for (; at > 0 && since[at - 1] > at_ms; at--)
		since[at] = since[at - 1];
	since[at] = at_ms;
}

/* Shortens prefix to the whole octets that it shares with host, such as "10.0.2.". */
static void narrow_prefix(char *prefix, const char *host)
{
	size_t same = 0;

	while (prefix[same] && prefix[same] == host[same])
		same++;
	if (prefix[same] || host[same])
		while (same > 0 && prefix[same - 1] != '.')
			same--;
	prefix[same] = '\0';
}

static void add_down_server(const struct model *m, const struct node *n, struct down_servers *down)
{
	if (down->count == 0) {
		down->zone = zone_of(m, n);
		PUT(down->prefix, "%s", n->addr.host);
	} else if (down->zone) {
		const char *zone = zone_of(m, n);

		if (!zone || strcmp(zone, down->zone) != 0)
			down->zone = NULL;
	}
	narrow_prefix(down->prefix, n->addr.host);
	insert_failure_time(down->since_ms, down->count, node_down_since(m, n));
	if (node_is_master_of(m, n, model_group(m, n->group_id)))
		down->masters++;
	down->last = n;
	down->count++;
}

/* Collects the servers that are down. Returns true if they are many. */
static bool find_mass_failure(const struct headline_ctx *t, struct down_servers *down)
{
	*down = (struct down_servers){0};
	FOR_EACH_NODE(n, t->m, t->d->id) {
		down->members++;
		if (node_is_confirmed_down(t->m, n))
			add_down_server(t->m, n, down);
	}
	return down->count >= MANY_LEAST && down->count * SHARE >= down->members;
}

static bool is_prefix_of_all(const struct headline_ctx *t, const char *prefix)
{
	FOR_EACH_NODE(n, t->m, t->d->id)
		if (strncmp(n->addr.host, prefix, strlen(prefix)) != 0)
			return false;
	return true;
}

/* Sets the counts, and {said} to the zone, network or host that sets these servers apart. */
static void describe_mass_failure(struct headline_ctx *t, const struct down_servers *down)
{
	const char *prefix = down->prefix;

	t->about = (struct problem){.deployment_id = t->d->id,
				    .kind = PROBLEM_DOWN,
				    .count = down->count,
				    .of = down->members,
				    .needed = down->masters > 0 ? down->masters : FACT_UNKNOWN,
				    .since_ms = down->since_ms[MANY_LEAST - 1]};
	if (down->zone) {
		PUT(t->detail, " in %s", down->zone);
		return;
	}
	if (!prefix[0] || is_prefix_of_all(t, prefix))
		return;
	if (prefix[strlen(prefix) - 1] == '.')
		PUT(t->detail, " at %s*", prefix);
	else
		PUT(t->detail, " at %s",
		    t->format.names ? node_short_host(t->m, down->last) : prefix);
}

bool headline_many_down(struct headline_ctx *t)
{
	struct down_servers down;

	if (!find_mass_failure(t, &down))
		return false;
	describe_mass_failure(t, &down);
	return headline_choose(t, LINE_MANY_GONE);
}

static bool has_exited(const struct headline_ctx *t, const struct node *n)
{
	return node_is_confirmed_down(t->m, n) && !node_hangs(n) &&
	       obsolete_of(t->m, n) == OBSOLETE_NO;
}

bool headline_several_down(struct headline_ctx *t)
{
	int64_t count = 0, since_ms = 0;
	bool is_one_group = true, are_all_sentinels = true;

	if (t->verdict->health != HEALTH_WARNING)
		return false;
	if (!has_exited(t, model_node(t->m, t->verdict->lead.node_id)))
		return false;
	FOR_EACH_NODE(n, t->m, t->d->id) {
		if (!has_exited(t, n))
			continue;
		count++;
		since_ms = max_i64(since_ms, node_down_since(t->m, n));
		if (n->group_id != t->about.group_id)
			is_one_group = false;
		if (!n->is_sentinel)
			are_all_sentinels = false;
	}
	if (count < 2)
		return false;
	bool has_faulty_group = t->verdict->bad_groups > 0;
	bool counts_sentinels = are_all_sentinels && t->has_panes;

	/* If all groups are healthy, the dead are outside them. Only the dashboard counts such Sentinels. */
	if (!has_faulty_group && !counts_sentinels)
		return false;
	if (!is_one_group)
		t->about.group_id = 0;
	t->about.count = count;
	t->about.since_ms = since_ms;
	t->h->since_ms = since_ms;
	t->h->dates_cause = since_ms != 0;
	return headline_choose(t, counts_sentinels ? LINE_SENTINELS_DOWN : LINE_SEVERAL_DOWN);
}

/* Returns the host of all masters that are down, if there are other hosts too; else "". */
static const char *common_host(const struct headline_ctx *t)
{
	const struct node *n = t->all.on_host;

	if (!n || root_causes_of(t->m, t->d)->host_count < 2)
		return "";
	return t->format.names ? node_short_host(t->m, n) : node_host(n);
}

/* Reports for how many of the dead masters an automatic failover comes. */
static bool report_their_failovers(struct headline_ctx *t)
{
	const struct dead_masters dead = deployment_dead_masters(t->m, t->d, t->now_ms);
	const struct group *first;

	if (dead.stuck == 0) {
		headline_set_countdown(t, t->all.last_due);
		if (dead.doubtful > 0)
			return headline_choose(t, LINE_ALL_MAY_FAIL_OVER);
		return headline_choose(t,
				       t->d->cluster ? LINE_REPLICAS_ACT : LINE_SENTINELS_ACT_ALL);
	}
	t->about.needed = (int64_t)dead.stuck;
	if (dead.stuck < t->all.masters_down)
		return headline_choose(t, LINE_REPLICAS_SOME);
	if (t->d->cluster && manual_failover_count_shards(t->m, t->d, NULL, &first) == 0)
		return headline_choose(t, LINE_REPLICAS_NONE);
	return headline_choose(t, LINE_REPLICAS_WAIT);
}

/* Several masters are down or silent. */
static bool headline_masters_down(struct headline_ctx *t)
{
	size_t down = t->all.masters_down;

	/* These lines forecast the servers' own failovers, not those of another system. */
	if (down < 2 || deployment_failover_owner(t->m, t->d))
		return false;
	t->about.count = (int64_t)down;
	t->about.of = down < t->all.masters ? (int64_t)t->all.masters : FACT_UNKNOWN;
	PUT(t->detail, "%s", common_host(t));
	if (t->writes.basis != BASIS_MASTER_DOWN)
		return headline_choose(t, LINE_ALL_LOST);
	return report_their_failovers(t);
}

/* --- a cluster -------------------------------------------------------------------------------- */

static bool is_marked_failed(const struct node *n)
{
	return n && n->member && n->member->fail_since_ms != 0;
}

/* Counts the slots that have no owner, or one that the cluster has marked as failed. */
static int64_t slots_without_master(const struct headline_ctx *t)
{
	int64_t count = SLOT_COUNT - t->d->cluster->assigned;

	for (size_t i = 0; i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (is_marked_failed(n))
			count += slot_count_of(t->d, n->id);
	}
	return count;
}

/* Returns the failed master that owns all of that many slots; or NULL. */
static const struct node *only_failed_owner(const struct headline_ctx *t, int64_t slots)
{
	for (size_t i = 0; slots > 0 && i < t->d->group_count; i++) {
		const struct node *n = model_node(t->m, t->d->groups[i]->master_id);

		if (is_marked_failed(n) && (int64_t)slot_count_of(t->d, n->id) == slots)
			return n;
	}
	return NULL;
}

static bool recovers_by_itself(const struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	return plan->step_count > 0 && plan->steps[0].form == STEP_AWAIT_FAILOVER;
}

/* The plan knows which shard takes longest. */
static bool report_election(struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	if (plan->step_count > 0)
		t->about.expected = plan_step_expectation(t->m, &plan->steps[0], t->now_ms);
	return headline_choose(t, LINE_CLUSTER_MENDS);
}

bool headline_promotion_spreads(struct headline_ctx *t)
{
	struct down_servers down;

	if (t->writes.basis != BASIS_GOSSIP)
		return false;
	/* Scripts and alerts get the status word of the leading problem. */
	if (!t->is_for_screen && t->verdict->lead.kind != PROBLEM_CLUSTER_DOWN)
		return false;
	/* In a mass failure, one promotion is not the news. */
	if (find_mass_failure(t, &down))
		return false;
	t->h->since_ms = t->writes.service.since_ms;
	t->is_electing = t->is_for_screen;
	return report_election(t);
}

bool headline_cluster_down(struct headline_ctx *t)
{
	struct down_servers down;

	if (find_mass_failure(t, &down)) {
		describe_mass_failure(t, &down);
		return headline_choose(t, LINE_CLUSTER_GONE);
	}
	if (recovers_by_itself(t)) {
		t->is_electing = t->is_for_screen && !t->omits_cause;
		return report_election(t);
	}
	int64_t slots = slots_without_master(t);
	const struct node *owner = only_failed_owner(t, slots);

	t->about.count = slots > 0 ? slots : FACT_UNKNOWN;
	/* A root cause names the servers itself. */
	if (!owner || root_cause_of_problem(t->m, &t->verdict->lead))
		return headline_choose(t, LINE_CLUSTER_DOWN);
	t->about.node_id = owner->id;
	PUT(t->detail, "%s", server_is_loading(owner) ? "is loading" : "has failed");
	return headline_choose(t, LINE_OWNER_FAILED);
}

/* --- one master ------------------------------------------------------------------------------- */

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
