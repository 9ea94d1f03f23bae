/* A failover of a cluster's shard: CLUSTER FAILOVER goes to the replica that is to take over. Of its forms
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
#define FORM_WORD_BYTES (sizeof("TAKEOVER") + 1)

/* Its own master has no slots that it could take over: cluster_legacy.c:clusterHandleSlaveFailover. */
static const struct node *replica_above(const struct model *m, const struct node *chosen)
{
	const struct node *up = model_node(m, chosen->upstream_id);
	return up != NULL && server_last_role(up) == ROLE_REPLICA ? up : NULL;
}

enum cluster_failover_mode failover_cluster_form(const struct action *a)
{
	return a->variant > 0 ? (enum cluster_failover_mode)(a->variant - 1) : CLUSTER_SAFE;
}

int64_t failover_hand_over_ms(const struct model *m, uint32_t candidate_id, uint32_t master_id)
{
	const struct node *candidate = model_node(m, candidate_id), *master = model_node(m, master_id);
	int64_t by_candidate = candidate != NULL ? server_config_of(candidate, CONFIG_HAND_OVER, NULL) : 0;
	int64_t by_master = master != NULL ? server_config_of(master, CONFIG_HAND_OVER, NULL) : 0;
	return by_candidate > by_master ? by_candidate : by_master;
}

/* The one that fits is first. FORCE is there for an operator who cannot wait for a master that hangs. The TAKEOVER
 * of a master that works is never first: the sheet opens blocked, and Tab asks for it. */
static void offer_forms(struct action *a, enum cluster_failover_mode fits, bool master_works)
{
	struct sheet *s = &a->sheet;
	bool is_second = fits == CLUSTER_TAKEOVER && master_works;
	enum cluster_failover_mode forms[] = { is_second ? CLUSTER_SAFE : fits, is_second ? CLUSTER_TAKEOVER : CLUSTER_FORCE };
	static const enum failover_mode modes[] = {
		[CLUSTER_SAFE] = FAILOVER_GRACEFUL, [CLUSTER_FORCE] = FAILOVER_FORCE, [CLUSTER_TAKEOVER] = FAILOVER_TAKEOVER };
	failover_offer_mode(a, modes[forms[0]]);
	if (forms[0] == CLUSTER_SAFE)
		failover_offer_mode(a, modes[forms[1]]);
	if (a->variant == 0 && s->form_count == 2 && a->on.mode == modes[forms[1]])
		a->form = 1;
	/* A sheet that is looked at again keeps its own, though another one would fit by now. */
	size_t chosen = a->form < s->form_count ? a->form : 0;
	if (a->variant == 0)
		a->variant = 1 + (int)forms[chosen];
	a->mode = modes[failover_cluster_form(a)];
	if (!failover_offers(a, a->mode))
		s->form_count = 0;
}

static void name_command(struct action *a, const char *addr)
{
	enum cluster_failover_mode form = failover_cluster_form(a);
	const char *const argv[] = { "CLUSTER", "FAILOVER", cluster_failover_mode_name(form) };
	char word[FORM_WORD_BYTES] = "";
	action_set_argv(a, form == CLUSTER_SAFE ? 2 : 3, argv);
	a->loses_writes = form != CLUSTER_SAFE;
	snprintf(a->subject, sizeof(a->subject), "%s", addr);
	/* What may lose writes is typed differently. */
	if (form != CLUSTER_SAFE)
		snprintf(word, sizeof(word), "%s ", cluster_failover_mode_name(form));
	snprintf(a->sheet.confirm, sizeof(a->sheet.confirm), "%s%s", word, addr);
	a->sheet.confirm_what = form == CLUSTER_SAFE ? "the new master" : NULL;
}

/* The sheet is open, and its form does not fit any more. */
static bool still_fits(struct action *a, enum cluster_failover_mode fits)
{
	enum cluster_failover_mode form = failover_cluster_form(a);
	if (fits == CLUSTER_TAKEOVER && form != CLUSTER_TAKEOVER)
		return action_block(a, "most masters are lost now: only TAKEOVER can do it. Open this again");
	if (form == CLUSTER_TAKEOVER && fits != CLUSTER_TAKEOVER)
		return action_block(a, "enough masters can vote again: no need for TAKEOVER. Open this again");
	if (form < fits)
		return action_block(a, "its master is down now, or has no link to it: only FORCE can do it. "
				       "Open this again");
	return true;
}

/* Too few masters can vote, and this shard's is not among the lost ones. */
static bool refuse_takeover(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct group *needy = manual_failover_first_shard(m, model_deployment(m, g->deployment_id), now_ms);
	if (failover_cluster_form(a) == CLUSTER_TAKEOVER)
		return action_block(a, "its master works again: no need for TAKEOVER");
	if (needy == NULL)
		return action_block(a, "its master works, and too few masters can vote: start the lost masters");
	return action_block(a, "its master works, and too few masters can vote: help the shard of %s first",
			    needy->name);
}

bool failover_prepare_cluster(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	const struct node *chosen = model_node(m, a->on.node_id);
	char addr[ENDPOINT_TEXT_BYTES], above[ENDPOINT_TEXT_BYTES];
	if (chosen == NULL || chosen->id == g->master_id)
		chosen = ranking_candidate(m, g, ranking_purpose_of(m, g));
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	if (chosen == NULL && master != NULL && !failover_node_is_up(master))
		return action_block(a, "no replica of this shard answers: start one, or the master %s",
				    endpoint_format(&master->addr, addr));
	if (chosen == NULL)
		return action_block(a, "no replica of this shard answers: start one");
	enum cluster_failover_mode fits = failover_awaits_master(a, m) ? cluster_failover_mode_after_stall(m, g, chosen) :
									 cluster_failover_mode_for(m, g, chosen);
	bool master_works = master != NULL && peer_report_is_up(m, master);
	offer_forms(a, fits, master_works);
	name_command(a, endpoint_format(&chosen->addr, addr));
	if (failover_cluster_form(a) == CLUSTER_SAFE)
		cluster_switchover_plan(a);
	a->candidate_id = chosen->id;
	a->deadline_ms = failover_hand_over_ms(m, chosen->id, g->master_id) + RESULT_SPREADS_MS;
	a->epoch = master != NULL && master->member != NULL ? master->member->config_epoch : 0;
	a->target_ids[a->target_count++] = chosen->id;
	if (!failover_node_is_up(chosen))
		return action_block(a, "%s does not answer: start it, or choose another replica", addr);
	if (server_last_role(chosen) != ROLE_REPLICA)
		return action_block(a, "%s is no replica: select one", addr);
	if (replica_above(m, chosen) != NULL)
		return action_block(a, "%s replicates from a replica, %s, and cannot be promoted: choose that one", addr,
				    endpoint_format(&replica_above(m, chosen)->addr, above));
	if (fits == CLUSTER_TAKEOVER && master_works && a->form == 0)
		return refuse_takeover(a, m, g, now_ms);
	return still_fits(a, fits);
}
