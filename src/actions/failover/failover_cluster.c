/* A failover of a cluster's shard: CLUSTER FAILOVER goes to the replica that is to take over. Of its modes
 * only those are offered that can work now, the one that may lose least first (analysis/failover/manual_failover.h). */
#include <stdio.h>

#include "actions/failover/failover.h"
#include "base/text.h"
#include "model/server_config.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/peer_report.h"
#include "actions/switchover/cluster_switchover.h"
#include "analysis/state/server_state.h"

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
