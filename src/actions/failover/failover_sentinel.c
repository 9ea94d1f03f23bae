/* A failover through Sentinels: which of them is asked, and in which form. */

#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "base/text.h"
#include "analysis/failover/ranking.h"
#include "model/sentinel/reconcile.h"

/* Where redoubt's user was refused before, another Sentinel may let him. */
static bool is_refused(const struct node *n)
{
	return node_action_refusal(n, "+sentinel|failover") != NULL;
}

bool failover_sentinel_reaches(const struct model *m, const struct group *g, const struct node *sentinel, uint32_t chosen_id)
{
	const struct node *chosen = model_node(m, chosen_id);
	if (chosen != NULL && !chosen->is_sentinel && !node_is_master_of(m, chosen, g))
		return sentinel_reaches(m, sentinel, chosen);
	FOR_EACH_MEMBER(n, m, g)
		if (n->id != g->master_id && sentinel_reaches(m, sentinel, n))
			return true;
	return false;
}

/* A Sentinel that is cut off from the candidate would promote another replica, or none. An open dialog keeps
 * its Sentinel while that can promote. */
static int fitness(const struct action *a, const struct model *m, const struct group *g, const struct sentinel_view *v)
{
	enum { UNFIT = 1, REACHES_NONE, REACHES_SOME, REACHES_BEST, IS_SHOWN };
	const struct node *n = model_node(m, v->sentinel_id);
	const struct node *best = ranking_candidate(m, g, ranking_purpose_of(m, g));
	if (is_refused(n) || v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS)
		return UNFIT;
	if (!failover_sentinel_reaches(m, g, n, a->on.node_id))
		return REACHES_NONE;
	if (n->id == a->target_ids[0])
		return IS_SHOWN;
	return sentinel_reaches(m, n, best) ? REACHES_BEST : REACHES_SOME;
}

/* A Sentinel that acts: answers, not in TILT, and names the master that the best informed names. */
static const struct node *acting_sentinel(const struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *fittest = NULL;
	int highest = 0;
	for (size_t i = 0; best != NULL && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);
		if (!failover_node_is_up(n) || n->info.sentinel_tilt == 1 ||
		    !model_same_node(m, g->deployment_id, &v->facts.addr, &best->facts.addr) ||
		    v->facts.config_epoch != best->facts.config_epoch)
			continue;
		int score = fitness(a, m, g, v);
		if (score > highest) {
			fittest = n;
			highest = score;
		}
	}
	return fittest;
}

bool failover_overrides_election(const struct action *a, const struct model *m, const struct group *g)
{
	return switchover_is_direct(a) && g->view_count > 0 && acting_sentinel(a, m, g) == NULL &&
	       !reconcile_sentinels_promote(m, g);
}

static const enum failover_mode mode_of_form[] = {
	[FORM_SAFE] = FAILOVER_GRACEFUL,
	[FORM_AT_ONCE] = FAILOVER_IMMEDIATE,
	[FORM_COORDINATED] = FAILOVER_COORDINATED,
};

/* Without a master that answers there is one form only, and nothing to choose. COORDINATED is of Valkey 9's
 * Sentinels: the master must know FAILOVER, or the answer is NOGOODPRIMARY. */
static void offer_forms(struct action *a, const struct model *m, const struct group *g,
			const struct node *sentinel)
{
	struct data_loss loss;
	/* While nothing was lost, or nobody has it any more, the sheet is another one. */
	a->fingerprint = failover_is_rescue(m, g, &loss);
	if (a->fingerprint != 0 || sentinel == NULL || !sentinel_switchover_possible(a, m, g, a->instead, sizeof(a->instead))) {
		a->form = FORM_AT_ONCE;
		return;
	}
	a->simple_form = FORM_AT_ONCE;
	failover_offer_mode(a, FAILOVER_GRACEFUL);
	failover_offer_mode(a, FAILOVER_IMMEDIATE);
	if (sentinel->info.valkey && node_version_from(sentinel, 9, 0))
		failover_offer_mode(a, FAILOVER_COORDINATED);
}

bool failover_prepare_sentinel(struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *sentinel = acting_sentinel(a, m, g);
	const char *const argv[] = { "SENTINEL", "FAILOVER", g->name, "COORDINATED" };
	for (size_t form = FORM_SAFE; form <= FORM_COORDINATED; form++)
		if (mode_of_form[form] == a->on.mode)
			a->form = form;
	offer_forms(a, m, g, sentinel);
	a->mode = mode_of_form[a->form];
	bool coordinated = a->form == FORM_COORDINATED;
	action_set_argv(a, coordinated ? 4 : 3, argv);
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	a->sheet.confirm_what = "the master's name";
	a->epoch = best != NULL ? best->facts.config_epoch : 0;
	int64_t timeout_ms = best != NULL ? best->facts.failover_timeout_ms : FACT_UNKNOWN;
	/* Each phase may take failover-timeout; two follow one another. */
	a->deadline_ms = timeout_ms > 0 ? 2 * timeout_ms + FAILOVER_GRACE_MS : 60000;
	if (sentinel == NULL && group_sentinels_reachable(m, g) == 0)
		return action_block(a, "no Sentinel can act: none answers. Start one Sentinel, or press ! for the plan");
	if (sentinel == NULL)
		return action_block(a, "no Sentinel can act: all are down, in TILT or disagree. Start one, or press ! for the plan");
	a->target_ids[a->target_count++] = sentinel->id;
	if (group_name_was_cleaned(g))
		return action_block(a, "its name contains bytes that cannot be sent: use redis-cli");
	if (g->replica_count == 0)
		return action_block(a, "the Sentinels list no replica that could be promoted: start or add one");
	if (coordinated && a->sheet.form_count < 3)
		return action_block(a, "COORDINATED needs a Sentinel of Valkey 9 and a master that answers");
	a->loses_writes = a->fingerprint != 0;
	if (a->fingerprint != 0)
		return failover_rescue_fits(a, m, g);
	if (a->form != FORM_SAFE)
		return true;
	uint32_t selected = a->on.node_id;
	a->on.node_id = failover_required_replica(a, m, g);
	bool planned = sentinel_switchover_plan(a, m, g);
	a->on.node_id = selected;
	return planned;
}
