/* Predicts which replica is promoted in a cluster or in standalone replication. The cluster rules
 * are from cluster_legacy.c: clusterHandleSlaveFailover and clusterGetSlaveRank. */
#include "analysis/failover/forecast_private.h"

#include <string.h>

#include "base/text.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/lag.h"
#include "analysis/failover/ranking.h"
#include "model/change.h"
#include "analysis/state/server_state.h"
#include "analysis/reach/access.h"

#define AGE_MAX_MS (INT64_C(1) << 50) /* no limit */

/* Returns how long a replica may be disconnected from its master and still be elected. If the
 * master has failed, the node timeout needed to detect that is added. */
static int64_t max_data_age_ms(const struct node *n, bool master_failed, bool *by_default)
{
	bool is_known[3];
	int64_t timeout_ms = server_config_of(n, CONFIG_NODE_TIMEOUT, &is_known[0]);
	int64_t factor = server_config_of(n, CONFIG_VALIDITY_FACTOR, &is_known[1]);
	int64_t ping_s = server_config_of(n, CONFIG_REPL_PING_PERIOD, &is_known[2]);
	*by_default = !is_known[0] || !is_known[1] || !is_known[2];
	if (factor <= 0 || timeout_ms <= 0 || factor > AGE_MAX_MS / timeout_ms ||
	    ping_s > AGE_MAX_MS / 1000)
		return AGE_MAX_MS;
	return ping_s * 1000 + timeout_ms * factor + (master_failed ? timeout_ms : 0);
}

/* Excludes a replica whose data is too old. Like cluster_legacy.c:clusterHandleSlaveFailover, this
 * checks the age of the data, not whether the link is up. */
static void check_data_age(const struct node *n, bool master_failed, struct forecast_replica *r)
{
	const struct info_facts *f = &n->info;
	int64_t age_s = server_was_linked(n) ? f->master_last_io_s : f->master_link_down_s;
	r->link_down_allowed_ms = max_data_age_ms(n, master_failed, &r->by_default);
	if (r->link_down_allowed_ms == AGE_MAX_MS || f->master_link_up == FACT_UNKNOWN ||
	    age_s == FACT_UNKNOWN)
		return;
	r->link_down_ms = age_s > 0 ? age_s * 1000 : 0;
	if (server_was_unlinked(n) && age_s < 0)
		r->passed_over |= PASS_NEVER_LINKED;
	else if (r->link_down_ms > r->link_down_allowed_ms)
		r->passed_over |= PASS_LINK_DOWN;
}

bool node_is_sub_replica(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	return upstream != NULL && upstream->id != model_node_resolve(m, g->master_id) &&
	       server_last_role(upstream) == ROLE_REPLICA;
}

static void check_votes(const struct model *m, const struct node *n, struct forecast_replica *r)
{
	enum vote_obstacle obstacle = cluster_vote_obstacle(m, n);

	if (obstacle != VOTES_AVAILABLE)
		r->passed_over |= obstacle == VOTES_STRANGERS ? PASS_FORGOTTEN : PASS_NO_BUS;
	if (cluster_has_old_epoch(m, n))
		r->passed_over |= PASS_OLD_EPOCH;
}

/* Applies the cluster's election rules. A manual failover ignores the data age and
 * cluster-replica-no-failover. */
static void check_electable(const struct model *m, const struct group *g, const struct node *n,
			    enum forecast_case which, struct forecast_replica *r)
{
	const struct node *master = model_node(m, g->master_id);
	bool failed =
	    master != NULL && master->member != NULL && master->member->flags & CFLAG_FAIL;
	r->passed_over &= ~(unsigned)PASS_OFFLINE;
	if (node_is_sub_replica(m, g, n))
		r->passed_over |= PASS_SUB_REPLICA;
	if (which == FORECAST_MANUAL)
		r->passed_over &= ~(unsigned)PASS_NOFAILOVER;
	else if (server_is_replica(n))
		check_data_age(n, failed, r);
	else if (access_is_unsynced(m, n))
		r->passed_over |= PASS_NEVER_LINKED;
	if (which == FORECAST_CRASH && !(r->passed_over & (PASS_DOWN | PASS_UNREACHABLE)))
		check_votes(m, n, r);
}

static void evaluate_replica(const struct model *m, const struct node *n, bool is_cluster,
			     int64_t now_ms, struct forecast_replica *r)
{
	struct lag lag;
	lag_of(m, n, now_ms, &lag);
	*r = (struct forecast_replica){.node_id = n->id,
				       .priority = FACT_UNKNOWN,
				       .offset = lag.offset,
				       .listed_offset = FACT_UNKNOWN,
				       .loss_bytes = lag.bytes,
				       .info_age_ms = n->info_at_ms != 0 ? now_ms - n->info_at_ms
									 : FACT_UNKNOWN};
	text_format(r->run_id, sizeof(r->run_id), "%s", n->run_id);
	if (node_is_connected(n) ? n->info_at_ms == 0 && !n->is_hidden
				 : !node_counts_for_failover(m, n))
		r->passed_over |= PASS_UNREACHABLE;
	else if (!lag.link_up && (lag.link_known || n->info_at_ms != 0))
		r->passed_over |= PASS_OFFLINE;
	if (is_cluster && n->member != NULL && (n->member->flags & CFLAG_NOFAILOVER))
		r->passed_over |= PASS_NOFAILOVER;
	if (is_cluster && n->said_down)
		r->passed_over |= PASS_DOWN;
}

static void put_first(struct forecast *out, struct forecast_replica *best)
{
	const struct forecast_replica first = out->replicas[0];
	out->replicas[0] = *best;
	*best = first;
	out->tie = false;
	out->candidate_id = out->replicas[0].node_id;
	out->loss_bytes = out->replicas[0].loss_bytes;
}

/* True if the tied replicas are known to have the same cluster-replica-priority, which affects
 * their rank from Valkey 9.2 on. */
static bool have_same_priority(const struct model *m, const struct forecast *f)
{
	int64_t first = 0;
	for (size_t i = 0; i < f->rivals; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		bool is_known = true;
		int64_t priority = 0;
		if (n != NULL && n->info.valkey && node_version_from(n, 9, 2))
			priority = server_config_of(n, CONFIG_CLUSTER_PRIORITY, &is_known);
		if (!is_known || (i > 0 && priority != first))
			return false;
		first = priority;
	}
	return true;
}

/* Among replicas with equal offsets, Valkey prefers the lowest node id
 * (cluster_legacy.c:clusterGetReplicaRank). In Redis the winner is random. */
static void break_tie(const struct model *m, const struct group *g, struct forecast *out)
{
	struct forecast_replica *best = NULL;
	const char *best_id = "";
	for (size_t i = 0; i < out->rivals; i++) {
		const struct node *n = model_node(m, out->replicas[i].node_id);
		if (n == NULL || !n->info.valkey || !node_version_from(n, 8, 0) ||
		    n->cluster_id[0] == '\0')
			return;
		if (best != NULL && strcmp(best_id, n->cluster_id) < 0)
			continue;
		best = &out->replicas[i];
		best_id = n->cluster_id;
	}
	if (best == NULL)
		return;
	if (!have_same_priority(m, out)) {
		text_format(out->text, sizeof(out->text),
			    "a tie of %zu, cluster-replica-priority can decide", out->rivals);
		return;
	}
	put_first(out, best);
	out->rivals = 0;
	text_format(out->text, sizeof(out->text), "a tie, the lowest node id wins");
	forecast_cost(m, g, out);
}

/* Without Sentinels, redoubt itself chooses the replica of a manual failover. */
static void choose_by_ranking(const struct model *m, const struct group *g, struct forecast *out)
{
	const struct node *best = ranking_candidate(m, g, ranking_purpose_of(m, g));
	for (size_t i = 0; best != NULL && i < out->eligible; i++) {
		if (out->replicas[i].node_id != best->id)
			continue;
		put_first(out, &out->replicas[i]);
		out->rivals = 0;
		text_format(out->text, sizeof(out->text), "%s", ranking_explain(m, g, best));
		forecast_cost(m, g, out);
		return;
	}
}

/* Names a replica for a manual failover when the cluster would elect none automatically. */
static void suggest_manual_candidate(const struct model *m, const struct group *g,
				     struct forecast *out)
{
	const struct node *n = ranking_candidate(m, g, ranking_purpose_of(m, g));
	enum failover_mode_id mode =
	    n != NULL ? cluster_failover_mode_for(m, g, n) : FAILOVER_GRACEFUL;
	char addr[ENDPOINT_TEXT_BYTES];
	if (n != NULL)
		text_format(
		    out->text, sizeof(out->text), "none automatically; %s manually%s%s%s",
		    endpoint_format(&n->addr, addr), mode != FAILOVER_GRACEFUL ? ", with " : "",
		    cluster_failover_option(mode),
		    manual_failover_replica_is_empty(m, g, n) ? ", but it has NO KEYS" : "");
}

static bool needs_poll(const struct model *m, const struct group *g, const struct node *n,
		       int64_t now_ms)
{
	return n->info_at_ms == 0 ||
	       (n->id != g->master_id && now_ms - n->outdated_ms < SETTLING_MAX_MS &&
		deployment_is_settling(model_deployment(m, g->deployment_id), now_ms));
}

static bool awaits_member(const struct model *m, const struct group *g, int64_t now_ms)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->link.lost_ms == 0 && n->refusal_count == 0 && !n->said_down &&
		    needs_poll(m, g, n, now_ms))
			return true;
	return false;
}

void forecast_members(const struct model *m, const struct group *g, bool is_cluster,
		      enum forecast_case which, int64_t now_ms, struct forecast *out)
{
	const struct node *master = model_node(m, g->master_id);
	bool lost = master == NULL || node_is_unresponsive(master);
	out->known = true;
	out->at_ms = now_ms;
	FOR_EACH_MEMBER(n, m, g) {
		if (n == master || (server_last_role(n) == ROLE_MASTER))
			continue;
		if (out->count == FORECAST_REPLICAS_MAX) {
			out->more++;
			continue;
		}
		struct forecast_replica *r = &out->replicas[out->count++];
		evaluate_replica(m, n, is_cluster, now_ms, r);
		if (is_cluster)
			check_electable(m, g, n, which, r);
		else if (!lost && node_is_sub_replica(m, g, n) &&
			 node_answers(model_node(m, n->upstream_id)))
			r->passed_over |= PASS_SUB_REPLICA;
		/* If the master is unreachable, every replica's link is down, so that excludes no
		 * replica. */
		if (lost)
			r->passed_over &= ~(unsigned)PASS_OFFLINE;
	}
	forecast_choose(m, g, which, now_ms, out);
	if (out->eligible == 0 && awaits_member(m, g, now_ms)) {
		out->known = false;
		out->count = 0;
		out->candidate_id = 0;
		text_format(out->text, sizeof(out->text), "a member has not answered yet");
		return;
	}
	if (is_cluster && out->tie && which == FORECAST_CRASH)
		break_tie(m, g, out);
	if (is_cluster && out->known && out->eligible == 0)
		suggest_manual_candidate(m, g, out);
	if (out->known && which == FORECAST_MANUAL)
		choose_by_ranking(m, g, out);
	if (!is_cluster && out->known && out->eligible > 0 && which == FORECAST_CRASH) {
		out->candidate_id = 0;
		text_format(out->text, sizeof(out->text),
			    "manual only, no Sentinel watches this master");
	}
}
