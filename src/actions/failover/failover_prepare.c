/* Prepares a failover in each kind of deployment: which modes are offered, which command goes to
 * whom, and which permissions it needs. mode_table.c names these hooks. */
#include <stdio.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/commands/nodes.h"
#include "actions/failover/failover.h"
#include "actions/switchover/cluster_switchover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/standalone_switchover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/peer_report.h"
#include "analysis/remedy/cli_name.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
#include "base/units.h"
#include "model/sentinel/reconcile.h"
#include "model/server_config.h"

/* --- through Sentinels: which of them is asked, and in which mode ----------------------------- */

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

/* --- in a cluster ----------------------------------------------------------------------------- */

/* A failover of a cluster's shard: CLUSTER FAILOVER goes to the replica that is to take over. Of its modes
 * only those are offered that can work now, the one that may lose least first (analysis/failover/manual_failover.h). */

/* An election may follow, and the others have to hear of it. */
#define RESULT_SPREADS_MS 10000

/* Its own master has no slots that it could take over: cluster_legacy.c:clusterHandleSlaveFailover. */
static const struct node *replica_above(const struct model *m, const struct node *chosen)
{
	const struct node *up = model_node(m, chosen->upstream_id);
	return up != NULL && server_last_role(up) == ROLE_REPLICA ? up : NULL;
}

bool failover_forces_cluster(const struct action *a)
{
	return failover_mode_fits(a->failover.mode, KIND_CLUSTER) && failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC);
}

int64_t failover_hand_over_ms(const struct model *m, uint32_t candidate_id, uint32_t master_id)
{
	const struct node *candidate = model_node(m, candidate_id), *master = model_node(m, master_id);
	int64_t by_candidate = candidate != NULL ? server_config_of(candidate, CONFIG_HAND_OVER, NULL) : 0;
	int64_t by_master = master != NULL ? server_config_of(master, CONFIG_HAND_OVER, NULL) : 0;
	return by_candidate > by_master ? by_candidate : by_master;
}

static const struct node *choose_candidate(const struct action *a, const struct model *m, const struct group *g)
{
	const struct node *selected = model_node(m, a->on.node_id);
	return selected != NULL && selected->id != g->master_id ? selected : ranking_candidate(m, g, ranking_purpose_of(m, g));
}

static enum failover_mode_id safest_mode(const struct action *a, const struct model *m, const struct group *g,
					 const struct node *candidate)
{
	return failover_awaits_master(a, m) ? cluster_failover_mode_after_stall(m, g, candidate) :
					      cluster_failover_mode_for(m, g, candidate);
}

/* True if only TAKEOVER can promote a replica, although its master works. */
static bool must_overrule(const struct model *m, const struct group *g, enum failover_mode_id safest)
{
	const struct node *master = model_node(m, g->master_id);
	return safest == FAILOVER_TAKEOVER && master != NULL && peer_report_is_up(m, master);
}

/* The safest is first. FORCE is there for an operator who cannot wait for a master that hangs. The TAKEOVER
 * of a master that works is never first: the dialog opens blocked, and Tab asks for it. */
static void offer_modes(struct action *a, const struct model *m, const struct group *g, enum failover_mode_id safest)
{
	if (must_overrule(m, g, safest)) {
		failover_offer_mode(a, &mode_cluster_graceful);
		failover_offer_mode(a, &mode_cluster_overrule);
		return;
	}
	failover_offer_mode(a, failover_mode_find(KIND_CLUSTER, safest));
	if (safest == FAILOVER_GRACEFUL)
		failover_offer_mode(a, &mode_cluster_force);
}

static void refuse_without_candidate(struct action *a, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES];
	if (master != NULL && !failover_node_is_up(master))
		action_block(a, "no replica of this shard answers: start one, or the master %s",
			     endpoint_format(&master->addr, addr));
	else
		action_block(a, "no replica of this shard answers: start one");
}

const struct failover_mode *failover_choose_cluster(struct action *a, const struct model *m, const struct group *g,
						    enum failover_mode_id wanted)
{
	const struct node *candidate = choose_candidate(a, m, g);
	if (candidate == NULL) {
		refuse_without_candidate(a, model_node(m, g->master_id));
		return NULL;
	}
	offer_modes(a, m, g, safest_mode(a, m, g, candidate));
	/* An open dialog keeps its mode, even if another one would fit by now. */
	if (failover_mode_fits(a->failover.mode, KIND_CLUSTER))
		return a->failover.mode;
	return a->failover.offered_count == 2 && a->failover.offered[1]->id == wanted ? a->failover.offered[1] : a->failover.offered[0];
}

static void name_command(struct action *a, const char *addr)
{
	const char *option = cluster_failover_option(a->failover.mode->id);
	const char *const argv[] = { "CLUSTER", "FAILOVER", option };
	a->failover.loses_writes = failover_mode_has(a->failover.mode, MODE_SKIPS_SYNC);
	action_set_argv(a, a->failover.loses_writes ? 3 : 2, argv);
	snprintf(a->subject, sizeof(a->subject), "%s", addr);
	/* What may lose writes is typed differently. */
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s%s%s", option, a->failover.loses_writes ? " " : "", addr);
	a->sheet.confirm_what = a->failover.loses_writes ? NULL : "the new master";
}

/* Blocks an open dialog whose mode no longer fits. */
static bool still_fits(struct action *a, enum failover_mode_id safest)
{
	enum failover_mode_id mode = a->failover.mode->id;
	if (safest == FAILOVER_TAKEOVER && mode != FAILOVER_TAKEOVER)
		return action_block(a, "most masters are lost now: only TAKEOVER can do it. Open this again");
	if (mode == FAILOVER_TAKEOVER && safest != FAILOVER_TAKEOVER)
		return action_block(a, "enough masters can vote again: no need for TAKEOVER. Open this again");
	if (mode < safest)
		return action_block(a, "its master is down now, or has no link to it: only FORCE can do it. "
				       "Open this again");
	return true;
}

/* Too few masters can vote, and this shard's is not among the lost ones. */
static bool refuse_takeover(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct group *needy = manual_failover_first_shard(m, model_deployment(m, g->deployment_id), now_ms);
	if (a->failover.mode->id == FAILOVER_TAKEOVER)
		return action_block(a, "its master works again: no need for TAKEOVER");
	if (cluster_has_old_epoch(m, model_node(m, a->candidate_id)))
		return action_block(a, "its master works, and the replica has an old config epoch: restore the "
				       "cluster bus between them");
	if (needy == NULL)
		return action_block(a, "its master works, and too few masters can vote: start the lost masters");
	return action_block(a, "its master works, and too few masters can vote: help the shard of %s first",
			    needy->name);
}

bool failover_prepare_cluster(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	const struct node *chosen = choose_candidate(a, m, g);
	enum failover_mode_id safest = safest_mode(a, m, g, chosen);
	char addr[ENDPOINT_TEXT_BYTES], above[ENDPOINT_TEXT_BYTES];
	name_command(a, endpoint_format(&chosen->addr, addr));
	if (a->failover.mode == &mode_cluster_graceful)
		cluster_switchover_plan(a);
	a->candidate_id = chosen->id;
	a->deadline_ms = failover_hand_over_ms(m, chosen->id, g->master_id) + RESULT_SPREADS_MS;
	a->epoch = master != NULL && master->member != NULL ? master->member->config_epoch : 0;
	a->target_ids[a->target_count++] = chosen->id;
	if (!failover_node_is_up(chosen))
		return action_block(a, "%s does not answer: start it, or choose another replica", addr);
	if (server_last_role(chosen) != ROLE_REPLICA)
		return action_block(a, "%s is no replica: select one", addr);
	/* Every version answers CLUSTER FAILOVER with LOADING then, also with FORCE or TAKEOVER. */
	if (server_is_loading(chosen))
		return action_block(a, "%s is loading its data: wait, or choose another replica", addr);
	if (replica_above(m, chosen) != NULL)
		return action_block(a, "%s replicates from a replica, %s, and cannot be promoted: choose that one", addr,
				    endpoint_format(&replica_above(m, chosen)->addr, above));
	if (must_overrule(m, g, safest) && a->failover.mode != &mode_cluster_overrule)
		return refuse_takeover(a, m, g, now_ms);
	return still_fits(a, safest);
}

/* --- standalone ------------------------------------------------------------------------------- */

/* A failover of a set that nobody watches: whether it can be done, and how, is the model's verdict. */

static void plan_promotion(const struct action *a, const struct model *m, const struct group *g, int64_t now_ms,
			   struct promotion_plan *out)
{
	if (failover_awaits_master(a, m))
		promotion_plan_after_stall(m, g, a->on.node_id, now_ms, out);
	else
		promotion_plan_of(m, g, a->on.node_id, now_ms, out);
}

const struct failover_mode *failover_choose_plain(const struct action *a, const struct model *m, const struct group *g,
						  int64_t now_ms)
{
	struct promotion_plan t;
	plan_promotion(a, m, g, now_ms, &t);
	if (t.method != PROMOTION_SWITCHOVER && t.method != PROMOTION_IMPOSSIBLE)
		return &mode_standalone_immediate;
	if (t.method == PROMOTION_SWITCHOVER && client_pause_can_stick(model_node(m, g->master_id)))
		return &mode_standalone_no_pause;
	if (a->failover.mode == &mode_standalone_handover || a->failover.mode == &mode_standalone_bare)
		return a->failover.mode;
	return &mode_standalone_graceful;
}

bool failover_prepare_plain(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct promotion_plan t;
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	plan_promotion(a, m, g, now_ms, &t);
	a->sheet.confirm_what = t.method == PROMOTION_MASTER_DEAD	   ? "the dead master" :
				t.method == PROMOTION_NO_MASTER ? "the node that becomes master again" :
				t.method == PROMOTION_MASTER_EMPTY  ? "the master that came back empty" :
							     "the present master";
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (t.method == PROMOTION_IMPOSSIBLE && (t.hangs_ms != 0 || t.is_silent))
		return action_block(a, "%s. If it is off, type :answer %s off", t.why, endpoint_format(&master->addr, addr));
	if (t.method == PROMOTION_IMPOSSIBLE)
		return action_block(a, "%s", t.why);
	FOR_EACH_MEMBER(n, m, g)
		if (failover_node_is_up(n) && !action_check_address(a, m, model_node(m, t.candidate_id), n))
			return false;
	if (a->failover.mode == &mode_standalone_no_pause)
		text_format(a->failover.instead, sizeof(a->failover.instead),
			    "not possible: Redis %s can go on with a pause for ever, 6.2.6 or later can not",
			    master->info.version);
	standalone_switchover_plan(a, m, g, &t);
	return true;
}

/* --- permission probes, and what a missing permission leads to -------------------------------- */

/* ACLs came with Redis 6.0, to Sentinels with 6.2: before that everybody may do everything. */
static bool target_has_acl(const struct action *a, const struct model *m, enum deployment_kind kind)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return n != NULL && n->info_at_ms != 0 && node_version_from(n, 6, kind == KIND_SENTINEL ? 2 : 0);
}

bool failover_ask_standalone(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	return switchover_is_standalone(a) && target_has_acl(a, m, KIND_REPLICATION) &&
	       standalone_switchover_permission_check(a, questions, out);
}

bool failover_ask_sentinel(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	/* What the graceful mode needs at the master, to choose the replica, and for the fence. */
	if (switchover_is_sentinel(a) && questions > 0) {
		if (questions == 1)
			return acl_probe_command(ACL_PROBE_CLIENT_PAUSE, a->master_id, out);
		if (questions == 2)
			return acl_probe_command(ACL_PROBE_REPLICAOF, a->master_id, out);
		return sentinel_switchover_permission_check(a, questions - 3, out) || sentinel_fence_probe(a, m, out);
	}
	if (!target_has_acl(a, m, KIND_SENTINEL))
		return switchover_is_sentinel(a) && sentinel_fence_probe(a, m, out);
	return questions == 0 && acl_probe_command(ACL_PROBE_SENTINEL_FAILOVER, a->target_ids[0], out);
}

bool failover_ask_cluster(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	bool may_lack = target_has_acl(a, m, KIND_CLUSTER);
	if (a->by_commands) /* it was confirmed */
		return false;
	if (questions == 0 && may_lack)
		return acl_probe_command(ACL_PROBE_CLUSTER_FAILOVER, a->target_ids[0], out);
	questions -= may_lack;
	size_t elections = failover_election_questions(a, m);
	return questions < elections ? failover_election_ask(a, questions, out) :
				       cluster_switchover_permission_check(a, m, questions - elections, out);
}

/* The first question is of the command itself, which the fallback sends as well. */
bool failover_may_fall_back(const struct action *a)
{
	return a->by_commands && a->stage == ACTION_NONE && a->may.state == MAY_NO &&
	       a->failover.mode != NULL && a->failover.mode->fallback != NULL &&
	       (a->may.questions > 1 || switchover_is_standalone(a));
}

bool failover_fall_back(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->may.node_id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", why[sizeof(a->failover.instead)],
	     lacks[sizeof(a->may.lacks)];
	if (!failover_may_fall_back(a))
		return false;
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	text_format(why, sizeof(why), "not possible: the user lacks %s at %s", a->may.lacks, addr);
	memcpy(lacks, a->may.lacks, sizeof(lacks));
	if (a->sheet.state != SHEET_CONFIRM || !action_still_holds(a, m, "", now_ms))
		return false;
	a->on.mode = FAILOVER_ANY;
	action_reopen_in_mode(a, m, a->failover.mode->fallback, now_ms);
	memcpy(a->failover.instead, why, sizeof(a->failover.instead));
	a->failover.lacks_permission = true;
	if (a->sheet.state == SHEET_CONFIRM)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
			    "not the usual command: the user lacks %s", lacks);
	action_brief_again(a, m, now_ms);
	return true;
}

bool failover_lacks_both_ways(const struct action *a)
{
	return switchover_is_standalone(a) && a->failover.instead[0] != '\0' && strcmp(a->may.lacks, "+failover") != 0;
}

void failover_brief_permission(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->may.node_id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", age[UNITS_BYTES];
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	switch (a->may.state) {
	case MAY_UNASKED:
		break;
	case MAY_ASKED:
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "permission", "querying %s", addr);
		break;
	case MAY_YES:
		if (now_ms - a->may.at_ms < 2000)
			sheet_line_add(&a->sheet, HEALTH_OK, "permission", "yes, checked just now");
		else
			sheet_line_add(&a->sheet, HEALTH_OK, "permission", "yes, checked %s ago",
				       units_age(now_ms - a->may.at_ms, age));
		break;
	case MAY_NO:
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "permission", "lacks %s at %s: %s",
			       a->may.lacks, addr, a->may.words);
		break;
	case MAY_UNKNOWN:
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "permission", "not known: %s", a->may.words);
		break;
	}
}
