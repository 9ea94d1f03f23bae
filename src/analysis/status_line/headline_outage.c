/* Headlines for a master that is down, or that has no automatic failover. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/failover/promotion_plan.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/peer_report.h"
#include "analysis/load/slow.h"
#include "analysis/health/progress.h"
#include "analysis/failover/ranking.h"

#define GROUPS_CHECKED_MAX 8    /* the most unhealthy groups checked per headline */
#define PEERS_NOTICE_MS    5000 /* peers notice a dead master within this time */
#define PING_OVERDUE_MS    1000
#define ELECTION_MS        10000 /* from the timeout until the votes have been counted */

/* Writes what prevents a failover into t->detail. */
static void describe_blocker(struct headline_ctx *t, const struct readiness_reason *why)
{
	const struct problem_row *row = problem_row(why->problem.kind);

	t->detail[0] = '\0';
	/* If the template needs {said}, use the text that the readiness check has formatted. */
	if (!problem_expand_template(&t->format, &why->problem, row->line ? row->line : row->words,
				     t->detail, sizeof(t->detail)))
		problem_shorten_addresses(&t->format, why->text, t->detail, sizeof(t->detail));
}

/* --- no master -------------------------------------------------------------------------------- */

/* Sets {left} to the time until the failover. Returns false if that is overdue or unknown. */
static bool count_down(struct headline_ctx *t)
{
	int64_t due_ms = progress_failover_due_ms(t->m, t->g), left_ms = due_ms - t->now_ms;
	bool is_known = due_ms != 0 && left_ms > -ELECTION_MS;

	t->about.needed = !is_known ? FACT_UNKNOWN
			  : left_ms > 0 && !group_failover_running(t->m, t->g, t->now_ms)
			      ? left_ms + 999
			      : 1000;
	return is_known;
}

/* A master without persistence would return empty, so its restart is not worth waiting for. */
static bool may_be_restarting(const struct headline_ctx *t, const struct node *n)
{
	return n && t->d->kind == KIND_REPLICATION && node_presence(n) == PRESENCE_REFUSED &&
	       n->info_at_ms != 0 && (n->info.aof_enabled == 1 || n->config[CONFIG_SAVES] != 0) &&
	       t->now_ms < progress_failover_due_ms(t->m, t->g);
}

static bool report_stuck(struct headline_ctx *t, const struct readiness_reason *why)
{
	describe_blocker(t, why);
	return headline_format(t, LINE_STUCK);
}

/* Announces the automatic failover if it is certain, and else what makes it doubtful. */
static bool report_successor(struct headline_ctx *t, const struct readiness *r)
{
	enum deployment_kind kind = t->d->kind;

	t->about.other_id = r->next_id;
	if (r->verdict == READY_NO || r->by_hand || kind == KIND_REPLICATION)
		return headline_format(t, LINE_DOWN);
	if (r->verdict == READY_YES)
		return headline_format(t, kind == KIND_SENTINEL ? LINE_SENTINELS_ACT
								: LINE_REPLICA_ACTS);
	problem_shorten_addresses(&t->format, r->text, t->detail, sizeof(t->detail));
	return headline_format(t, LINE_DOWN);
}

static bool report_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->g->master_id);
	const struct failover_record *f = failover_latest(t->m, t->g);
	const struct readiness *r = headline_readiness(t, t->g);
	const struct readiness_reason *why = readiness_blocker(r);
	uint32_t new_id = f ? f->new_master_id : 0;

	t->h->since_ms = t->about.since_ms = n ? node_down_since(t->m, n) : 0;
	/* Sentinels keep retrying even without a candidate, so a running failover may be stuck. */
	if (t->d->kind == KIND_SENTINEL && why &&
	    (!(r->running && new_id != 0) || why->problem.kind == PROBLEM_NEXT_LOADS ||
	     why->problem.kind == PROBLEM_PROMOTION_REFUSED))
		return report_stuck(t, why);
	t->about.other_id = r->next_id;
	const struct node *spare =
	    may_be_restarting(t, n) ? ranking_candidate(t->m, t->g, RANK_FOR_RECOVERY) : NULL;

	if (spare && !r->running) {
		t->about.other_id = spare->id;
		return t->needs_patience = headline_format(t, LINE_MAY_RESTART);
	}
	if (count_down(t) && r->running && new_id == 0 && t->d->kind == KIND_SENTINEL && f &&
	    f->cause == CAUSE_CRASH)
		return headline_format(t, LINE_SENTINELS_ACT);
	if (!r->running)
		return headline_masters_down(t) || report_successor(t, headline_readiness(t, t->g));
	/* If the promoted node itself died during the failover, do not name it as the successor. */
	t->about.other_id = model_node(t->m, new_id) != n ? new_id : 0;
	return headline_format(t, LINE_REPLACING);
}

/* --- only redoubt is known to have lost the master -------------------------------------------- */

/* True if a Sentinel also waits for the master's PONG: then our own link is not the cause. */
static bool sentinels_wait(const struct headline_ctx *t)
{
	for (size_t i = 0; i < t->g->view_count; i++)
		if (group_view_answers(t->m, &t->g->views[i]) &&
		    t->g->views[i].facts.last_ping_sent_ms >= PING_OVERDUE_MS)
			return true;
	return false;
}

static bool failover_is_pending(struct headline_ctx *t)
{
	return count_down(t) && sentinels_wait(t) &&
	       headline_readiness(t, t->g)->verdict == READY_YES;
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
	if (!wakes && failover_is_pending(t))
		return headline_format(t, LINE_STALLED);
	if (!slow_problem(n, &slow))
		return (wakes || suspect) && headline_format(t, wakes ? LINE_LATE : LINE_HELD_UP);
	ageless.without_ages = true;
	problem_format(&ageless, &slow, SCOPE_ROW, NULL, t->detail, sizeof(t->detail));
	return headline_format(t, LINE_SLOW);
}

static bool report_no_reply(struct headline_ctx *t, const struct node *n)
{
	struct peer_report others;

	if (node_hangs(n) && n->link.error != ERROR_PAUSED && report_silent(t, n))
		return true;
	peer_report_of(t->m, n, &others);
	if (t->now_ms - n->link.lost_ms >= PEERS_NOTICE_MS && others.state == PEER_REPORT_UP)
		return headline_format(t, n->link.cause == LINK_CAUSE_PROXY ? LINE_LOST_AT_PROXY
									    : LINE_LOST_HERE);
	return headline_format(t, LINE_LOST);
}

void headline_master_down(struct headline_ctx *t)
{
	const struct node *n = model_node(t->m, t->verdict->lead.node_id);
	struct promotion_plan plan = {0};
	struct availability s;

	availability_of_writes(t->m, t->g, t->now_ms, &s);
	if (t->d->kind == KIND_REPLICATION)
		promotion_plan_of(t->m, t->g, 0, t->now_ms, &plan);
	/*
	 * A standalone master with linked replicas only hangs; a promotion would cause split brain.
	 */
	if (n && plan.hangs_ms != 0)
		headline_format(t, LINE_HANGS);
	else if (s.why == DENIED_DOWN || s.why == DENIED_NO_MASTER || !n || n->link.lost_ms == 0)
		report_down(t);
	else
		report_no_reply(t, n);
}

/* --- the master is up, but has no automatic failover ------------------------------------------ */

/* Returns what prevents an automatic failover, or NULL. A shard without replicas is intentional. */
static const struct readiness_reason *lasting_blocker(struct headline_ctx *t, const struct group *g)
{
	const struct readiness_reason *why;

	if ((t->d->kind == KIND_CLUSTER && g->member_count < 2) ||
	    headline_readiness(t, g)->running)
		return NULL;
	why = readiness_blocker(&t->ready);
	return why && why->problem.kind != PROBLEM_LAST_FAILED ? why : NULL;
}

bool headline_no_failover(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct readiness *r = &t->ready;
	const struct readiness_reason *why, *cause;
	struct headline *h = t->h;

	/* A problem of the master itself has priority. */
	if (t->d->kind != KIND_SENTINEL || !t->g || t->verdict->health != HEALTH_WARNING ||
	    (problem_row(lead->kind)->of_node &&
	     node_is_master_of(t->m, model_node(t->m, lead->node_id), t->g)))
		return false;
	why = lasting_blocker(t, t->g);
	h->unprotected = why != NULL;
	/* Too few Sentinels answer here, but they may still reach each other. */
	if (!why && readiness_lead_is(r, PROBLEM_SENTINELS_FEW))
		why = &r->reasons[r->lead];
	if (!why)
		return false;
	/*
	 * Prefer a Sentinel fault as the root cause. For example, Sentinels list no replicas of a
	 * master that they cannot reach.
	 */
	cause = problem_row(lead->kind)->means[0] ? readiness_reason(r, lead->kind) : NULL;
	why = cause ? cause : why;
	headline_set_state(h, NULL, HEALTH_WARNING);
	h->since_ms = why->problem.since_ms;
	describe_blocker(t, why);
	PUT(h->least, "%s", h->unprotected ? "no automatic failover" : ready_words(r));
	PUT(h->text, "%s: %s", h->least, t->detail);
	PUT(h->brief, "%s", h->text);
	return true;
}

/*
 * Returns what blocks the failover of the headline's group, or of another unhealthy group; or NULL.
 */
static const struct readiness_reason *find_unprotected(struct headline_ctx *t)
{
	const struct readiness_reason *why = t->g ? lasting_blocker(t, t->g) : NULL;
	size_t left = t->verdict->bad_groups < GROUPS_CHECKED_MAX ? t->verdict->bad_groups
								  : GROUPS_CHECKED_MAX;

	for (size_t i = 0; !why && left > 0 && i < t->d->group_count; i++) {
		struct verdict v;

		health_group(t->m, t->d->groups[i], t->now_ms, &v);
		left -= v.health >= HEALTH_WARNING;
		if (v.health >= HEALTH_WARNING && t->d->groups[i] != t->g)
			why = lasting_blocker(t, t->d->groups[i]);
	}
	return why;
}

static bool mentions_failover(const struct headline_ctx *t)
{
	const struct problem_row *row = problem_row(t->verdict->lead.kind);

	return t->h->unprotected || t->h->topic == HEADLINE_CHANGE ||
	       (t->verdict->lead.is_progress && t->h->topic == HEADLINE_HEALTHY) ||
	       t->verdict->lead.of_master ||
	       (t->verdict->lead.kind == PROBLEM_LOADING && t->h->health == HEALTH_CRITICAL) ||
	       row->event == EVENT_CLUSTER_DOWN || row->alert == ALERT_NO_FAILOVER ||
	       t->verdict->lead.kind == PROBLEM_OWNER_REPLACED;
}

/* Appends the warning ("no automatic failover") and its reason to the headline. */
static void append_warning(struct headline *h, const char *warning, const char *why)
{
	bool is_healthy = h->topic == HEADLINE_HEALTHY;

	if (!h->brief[0])
		PUT(h->brief, "%s", h->text);
	h->warning_at = strlen(h->text);
	if (is_healthy && h->least[0])
		why = ""; /* the failover is the reason */
	ADD(h->text, "%s%s%s%s", h->text[0] ? "; " : "", warning, why[0] ? ": " : "", why);
	/* A critical problem, or one with its own state text, keeps the short forms to itself. */
	if (!is_healthy && (h->health == HEALTH_CRITICAL || !h->is_health))
		return;
	if (is_healthy && h->least[0])
		PUT(h->brief, "%s", h->least);
	else if (!is_healthy && h->cause == ROOT_NONE)
		PUT(h->least, "%s; %s", warning, h->brief);
	ADD(h->brief, "%s%s", h->brief[0] ? "; " : "", warning);
}

void headline_add_no_failover(struct headline_ctx *t)
{
	struct headline *h = t->h;
	bool is_healthy = h->topic == HEADLINE_HEALTHY;
	const struct readiness_reason *why;
	char warning[SENTENCE_BYTES] = "no automatic failover", name[NAME_BYTES];

	if ((t->d->kind != KIND_SENTINEL && t->d->kind != KIND_CLUSTER) ||
	    h->health == HEALTH_UNKNOWN || (!h->text[0] && h->cause == ROOT_NONE) ||
	    mentions_failover(t) || !(why = find_unprotected(t)))
		return;
	describe_blocker(t, why);
	/* The headline already names this cause. */
	if (t->ready_group == t->g && !is_healthy && why->problem.kind == t->verdict->lead.kind)
		t->detail[0] = '\0';
	if (t->ready_group != t->g || (t->d->kind == KIND_CLUSTER && !is_healthy))
		ADD(warning, " of %s",
		    problem_shorten_addresses(&t->format, t->ready_group->name, name,
					      sizeof(name)));
	else if (is_healthy && h->least[0]) /* beside a failover that has just succeeded */
		PUT(warning, "%s", t->d->cluster ? "no replica is ready" : "no further failover");
	append_warning(h, warning, t->detail);
}
