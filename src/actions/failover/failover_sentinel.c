/* A failover through Sentinels: which of them is asked, and in which mode. */

#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "analysis/remedy/cli_name.h"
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
	enum { UNFIT = 1, REACHES_NONE, ELECTS, REACHES_SOME, REACHES_BEST, IS_SHOWN };
	const struct node *n = model_node(m, v->sentinel_id);
	const struct node *best = ranking_candidate(m, g, ranking_purpose_of(m, g));
	bool is_busy = v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS;
	if (is_refused(n) || (is_busy && !sentinel_elects_in_vain(m, g, v)))
		return UNFIT;
	if (!failover_sentinel_reaches(m, g, n, a->on.node_id))
		return REACHES_NONE;
	if (n->id == a->target_ids[0])
		return IS_SHOWN;
	if (is_busy)
		return ELECTS;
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

/* COORDINATED is of Valkey 9's Sentinels: the master must know FAILOVER, or the answer is NOGOODPRIMARY. */
static bool can_coordinate(const struct node *sentinel)
{
	return sentinel->info.valkey && node_version_from(sentinel, 9, 0);
}

/* A rescue, or a master that does not answer, leaves only the immediate mode. */
const struct failover_mode *failover_choose_sentinel(struct action *a, const struct model *m, const struct group *g,
						     enum failover_mode_id wanted)
{
	const struct failover_mode *mode = failover_mode_find(KIND_SENTINEL, wanted);
	const struct node *sentinel = acting_sentinel(a, m, g);
	struct data_loss loss;
	char why[SENTENCE_BYTES];
	if (failover_is_rescue(m, g, &loss) || sentinel == NULL || !sentinel_switchover_possible(a, m, g, why, sizeof(why)))
		return &mode_sentinel_immediate;
	failover_offer_mode(a, &mode_sentinel_graceful);
	failover_offer_mode(a, &mode_sentinel_immediate);
	if (can_coordinate(sentinel))
		failover_offer_mode(a, &mode_sentinel_coordinated);
	return mode == NULL || failover_mode_has(mode, MODE_IS_DIRECT) ? &mode_sentinel_graceful : mode;
}

/* Addresses SENTINEL FAILOVER to a Sentinel that can act. */
static bool prepare_command(struct action *a, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *sentinel = acting_sentinel(a, m, g);
	const char *const argv[] = { "SENTINEL", "FAILOVER", g->name, "COORDINATED" };
	action_set_argv(a, a->failover.mode == &mode_sentinel_coordinated ? 4 : 3, argv);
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
		return action_block(a, "its name contains bytes that cannot be sent: use %s", cli_name());
	if (g->replica_count == 0)
		return action_block(a, "the Sentinels list no replica that could be promoted: start or add one");
	return true;
}

bool failover_prepare_sentinel_graceful(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	uint32_t selected = a->on.node_id;
	(void)now_ms;
	if (!prepare_command(a, m, g))
		return false;
	a->on.node_id = failover_required_replica(a, m, g);
	bool planned = sentinel_switchover_plan(a, m, g);
	a->on.node_id = selected;
	return planned;
}

bool failover_prepare_sentinel_coordinated(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	(void)now_ms;
	if (!prepare_command(a, m, g))
		return false;
	return can_coordinate(model_node(m, a->target_ids[0])) ||
	       action_block(a, "COORDINATED needs a Sentinel of Valkey 9 and a master that answers");
}

bool failover_prepare_sentinel_immediate(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct data_loss loss;
	bool is_rescue = failover_is_rescue(m, g, &loss);
	(void)now_ms;
	a->fingerprint = is_rescue; /* a rescue has a dialog of its own */
	if (!is_rescue && acting_sentinel(a, m, g) != NULL)
		sentinel_switchover_possible(a, m, g, a->failover.instead, sizeof(a->failover.instead));
	if (!prepare_command(a, m, g))
		return false;
	a->failover.loses_writes = is_rescue;
	return !is_rescue || failover_rescue_fits(a, m, g);
}
