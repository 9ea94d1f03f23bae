/* Decides when the Sentinels must be steered to the best replica (ranking.h), and refuses a switchover
 * that would harm clients. An emergency failover is not refused, but its dialog shows the harm. */
#include "actions/failover/failover.h"
#include "actions/failover/rejoin_login.h"
#include "actions/switchover/sentinel_switchover.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/successor.h"
#include "analysis/load/slow_causes.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/logins.h"
#include "model/replication/full_resync.h"

static bool master_responds(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && node_answers(master);
}

static void evaluate(const struct model *m, const struct group *g, const struct node *n,
		     struct successor *out)
{
	successor_of(m, g, n, master_responds(m, g), out);
}

static bool is_worse(const struct model *m, const struct group *g, const struct node *n)
{
	struct successor s;

	evaluate(m, g, n, &s);
	return s.state == SUCCESSOR_WORSE;
}

/* --- candidates ------------------------------------------------------------------------------- */

/* Replicas of equal priority. A Sentinel chooses among them by replication offset. */
struct candidates {
	size_t count;
	const struct node *nodes[FORECAST_REPLICAS_MAX];
};

static bool is_eligible(const struct forecast_replica *r)
{
	return r->passed_over == 0 && !r->says_master;
}

static void find_best_priority(const struct model *m, const struct forecast *f,
			       struct candidates *out)
{
	int64_t lowest = INT64_MAX;

	out->count = 0;
	for (size_t i = 0; i < f->count; i++)
		if (is_eligible(&f->replicas[i]) && f->replicas[i].priority < lowest)
			lowest = f->replicas[i].priority;
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);

		if (n && is_eligible(&f->replicas[i]) && f->replicas[i].priority == lowest)
			out->nodes[out->count++] = n;
	}
}

static void forecast_of(const struct action *a, const struct model *m, const struct group *g,
			struct forecast *f)
{
	const struct sentinel_view *v =
	    a->target_count > 0 ? group_view_of(m, g, a->target_ids[0]) : NULL;

	*f = (struct forecast){.known = false};
	if (v)
		forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), f);
}

static void find_successors(const struct action *a, const struct model *m, const struct group *g,
			    struct candidates *out)
{
	struct forecast f;

	out->count = 0;
	if (a->candidate_id != 0) {
		out->nodes[0] = model_node(m, a->candidate_id);
		out->count = out->nodes[0] != NULL;
		return;
	}
	forecast_of(a, m, g, &f);
	find_best_priority(m, &f, out);
}

/* --- choosing another replica ----------------------------------------------------------------- */

static bool has_selected(const struct action *a, const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, a->on.node_id);

	return n && !n->is_sentinel && n->id != model_node_resolve(m, g->master_id);
}

const struct node *failover_best_listed(const struct model *m, const struct group *g,
					const struct forecast *f)
{
	const struct node *best = NULL;

	for (size_t i = 0; i < f->count; i++)
		if (is_eligible(&f->replicas[i]) && !f->replicas[i].hidden)
			best = ranking_better(m, g, RANK_FOR_SWITCHOVER, best,
					      model_node(m, f->replicas[i].node_id));
	return best;
}

/* The Sentinel needs up to 10 s to read a new replica-priority. */
static bool is_worth_steering(const struct action *a, const struct model *m,
			      enum ranking_key reason)
{
	return reason != RANK_TIE && (reason != RANK_DISTANCE || !failover_writes_fail(a, m));
}

const struct node *failover_preferred_replica(const struct action *a, const struct model *m,
					      const struct group *g)
{
	struct forecast f;
	struct candidates candidates;

	forecast_of(a, m, g, &f);
	find_best_priority(m, &f, &candidates);
	const struct node *best = f.more == 0 ? failover_best_listed(m, g, &f) : NULL;

	for (size_t i = 0; best && node_answers(best) && i < candidates.count; i++)
		if (is_worth_steering(
			a, m,
			ranking_reason(m, g, RANK_FOR_SWITCHOVER, best, candidates.nodes[i])) &&
		    ranking_better(m, g, RANK_FOR_SWITCHOVER, best, candidates.nodes[i]) == best)
			return best;
	return NULL;
}

bool failover_may_promote(const struct action *a, const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, a->on.group_id);
	struct candidates candidates;

	if (!g || n->is_sentinel)
		return false;
	const struct node *steered = sentinel_switchover_steered(a, m, g);

	if (steered)
		return steered == n;
	find_successors(a, m, g, &candidates);
	for (size_t i = 0; i < candidates.count; i++)
		if (candidates.nodes[i] == n)
			return true;
	return candidates.count == 0 && n->info.priority != 0;
}

uint32_t failover_required_replica(const struct action *a, const struct model *m,
				   const struct group *g)
{
	const struct node *best =
	    has_selected(a, m, g) ? NULL : failover_preferred_replica(a, m, g);
	struct forecast f;
	struct candidates candidates;

	forecast_of(a, m, g, &f);
	find_best_priority(m, &f, &candidates);
	for (size_t i = 0; best && i < candidates.count; i++)
		if (is_worse(m, g, candidates.nodes[i]) != is_worse(m, g, best))
			return best->id;
	return a->on.node_id;
}

/* --- allowing or refusing the switchover ------------------------------------------------------ */

/* True for a planned switchover, which is safe to refuse because the old master still works. */
static bool is_planned(const struct action *a)
{
	return !a->failover.loses_writes && a->failover.mode != &mode_sentinel_immediate;
}

/* Only the current master's label counts, so a switchover back to the fixed master is allowed. */
static void refuse_if_fixed(struct action *a, const struct node *master)
{
	const char *reason = node_label(master, NODE_FIXED_MASTER);

	if (reason)
		text_append(a->failover.worse, sizeof(a->failover.worse),
			    "%s%s; to override, run --switchover or --drain with --anyway",
			    a->failover.worse[0] ? "; " : "", reason);
}

bool failover_successor_fits(struct action *a, const struct model *m, const struct group *g)
{
	struct candidates candidates;
	struct successor s;
	struct data_loss loss;
	bool rejects_replicas = false;

	if ((!master_responds(m, g) && !failover_awaits_master(a, m)) ||
	    failover_is_rescue(m, g, &loss))
		return true;
	a->failover.worse[0] = '\0';
	find_successors(a, m, g, &candidates);
	for (size_t i = 0; i < candidates.count; i++) {
		evaluate(m, g, candidates.nodes[i], &s);
		if (s.state == SUCCESSOR_WORSE &&
		    (a->failover.worse[0] == '\0' || (s.rejects_replicas && !rejects_replicas)))
			successor_text(candidates.nodes[i], &s, a->failover.worse,
				       sizeof(a->failover.worse));
		rejects_replicas = rejects_replicas || s.rejects_replicas;
	}
	if (a->failover.worse[0] == '\0')
		successor_leaves_writable(m, g, a->failover.worse, sizeof(a->failover.worse));
	refuse_if_fixed(a, model_node(m, g->master_id));
	/* An operator may override the refusal, unless the new master would reject its replicas.
	 * The switchover would then leave clients without any master. */
	return a->failover.worse[0] == '\0' || (a->failover.anyway && !rejects_replicas) ||
	       !is_planned(a) || action_block(a, "%s", a->failover.worse);
}

/* --- dialog lines ----------------------------------------------------------------------------- */

static void add_candidate_line(struct action *a, const struct node *n, const struct successor *s,
			       const char *label)
{
	static const enum health healths[] = {
	    [SUCCESSOR_ROLE_NOT_PERSISTED] = HEALTH_WARNING,
	    [SUCCESSOR_PENDING] = HEALTH_UNKNOWN,
	    [SUCCESSOR_UNSURE] = HEALTH_WARNING,
	    [SUCCESSOR_HAS_DRAWBACK] = HEALTH_WARNING,
	    [SUCCESSOR_DOUBTFUL] = HEALTH_WARNING,
	    [SUCCESSOR_WORSE] = HEALTH_CRITICAL,
	};
	char text[SUCCESSOR_TEXT_BYTES];

	sheet_line_add(&a->sheet, healths[s->state], label, "%s",
		       successor_text(n, s, text, sizeof(text)));
}

/* Guesses whether the master has replica-read-only no when CONFIG GET is unavailable. The guess
 * uses the replicas, which usually share the master's configuration. */
static bool may_leave_writable(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	if (!master_responds(m, g) || !server_config_matters(m, master, CONFIG_READ_ONLY) ||
	    master->config[CONFIG_READ_ONLY] != FACT_UNKNOWN)
		return false;
	FOR_EACH_MEMBER(n, m, g)
		if (node_says_replica(n) && n->info.read_only == 0)
			return true;
	return false;
}

static void add_old_master_warning(struct action *a, const struct model *m, const struct group *g)
{
	char text[SUCCESSOR_TEXT_BYTES];
	bool is_writable = successor_leaves_writable(m, g, text, sizeof(text));

	if (is_writable || may_leave_writable(m, g))
		a->failover.effect.loss_condition = "unless clients write to the demoted master";
	if (is_writable)
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "old master", "%s", text);
	else if (may_leave_writable(m, g))
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "old master",
		    "may accept writes after its demotion, and lose them: a replica has "
		    "replica-read-only no, and redoubt could not read the master's setting");
}

/* A rescue must come before this resync, so "wait for it" would be the wrong advice. */
static bool awaits_empty_snapshot(const struct model *m, const struct group *g,
				  const struct node *n)
{
	struct data_loss loss;

	return !server_was_loading(n) && full_resync_is_running(m, n) &&
	       failover_is_rescue(m, g, &loss);
}

/* In an outage nothing could be gained by comparing them first. */
static void add_uncompared(struct action *a, const struct model *m, const struct group *g,
			   const struct candidates *candidates)
{
	unsigned uncompared = 0;

	for (size_t i = 0; master_responds(m, g) && i < candidates->count; i++)
		uncompared |= logins_uncompared(m, g, candidates->nodes[i]);
	if (a->blocked[0] == '\0')
		rejoin_login_caveat(&a->sheet, uncompared);
}

void failover_brief_successor(struct action *a, const struct model *m, const struct group *g)
{
	struct candidates candidates;
	struct successor s;
	const struct node *chosen = model_node(m, a->candidate_id);
	size_t unsaved = 0;

	add_old_master_warning(a, m, g);
	find_successors(a, m, g, &candidates);
	for (size_t i = 0; i < candidates.count; i++) {
		evaluate(m, g, candidates.nodes[i], &s);
		if (s.state == SUCCESSOR_ROLE_NOT_PERSISTED && unsaved++ > 0)
			continue;
		if (s.state != SUCCESSOR_FINE && !awaits_empty_snapshot(m, g, candidates.nodes[i]))
			add_candidate_line(a, candidates.nodes[i], &s,
					   candidates.count > 1 ? "if promoted" : "new master");
	}
	add_uncompared(a, m, g, &candidates);
	/* Lists the replicas that were not chosen because they would be worse. */
	for (size_t i = 0; chosen && !has_selected(a, m, g) && i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		evaluate(m, g, n, &s);
		if (n != chosen && s.state == SUCCESSOR_WORSE && !awaits_empty_snapshot(m, g, n))
			add_candidate_line(a, n, &s, "not chosen");
	}
}

/* --- a slow master: whether the new master would be slow, too --------------------------------- */

void failover_brief_load(struct action *a, const struct model *m, const struct group *g,
			 int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	const struct format_ctx ctx = {.m = m, .now_ms = now_ms, .without_ages = true};
	struct slow_causes causes;
	char cause[PROBLEM_TEXT_BYTES];
	bool persists;

	if (!master)
		return;
	slow_causes_of(m, master, now_ms, &causes);
	if (!causes.is_slow || causes.count == 0)
		return;
	slow_cause_name(&ctx, &causes.items[0], cause, sizeof(cause));
	persists = slow_survives_failover(causes.items[0].kind);
	sheet_line_add(&a->sheet, persists ? HEALTH_WARNING : HEALTH_OK, "load",
		       "slow because of %s. %s", cause,
		       persists ? "The load would move to the new master, so stop it first"
				: "A failover to another host can help");
}
