/* Forecasts of clusters and plain sets, by what the nodes say of themselves. Rules from
 * cluster_legacy.c:clusterHandleSlaveFailover and clusterGetSlaveRank. */
#include "analysis/failover/forecast_private.h"

#include <string.h>

#include "base/text.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/lag.h"

#define AGE_MAX_MS (INT64_C(1) << 50) /* no limit */

/* How long it may be without its master. The first node-timeout does not count: only after it is the
 * master held for failed. */
static int64_t age_allowed(const struct node *n, bool master_failed, bool *by_default)
{
	bool told[3];
	int64_t timeout_ms = server_config_of(n, CONFIG_NODE_TIMEOUT, &told[0]);
	int64_t factor = server_config_of(n, CONFIG_VALIDITY_FACTOR, &told[1]);
	int64_t ping_s = server_config_of(n, CONFIG_REPL_PING_PERIOD, &told[2]);
	*by_default = !told[0] || !told[1] || !told[2];
	if (factor <= 0 || timeout_ms <= 0 || factor > AGE_MAX_MS / timeout_ms ||
	    ping_s > AGE_MAX_MS / 1000)
		return AGE_MAX_MS;
	return ping_s * 1000 + timeout_ms * factor + (master_failed ? timeout_ms : 0);
}

/* cluster_legacy.c:clusterHandleSlaveFailover asks for the age of the data, not whether the link is up. */
static void judge_age(const struct node *n, bool master_failed, struct forecast_replica *r)
{
	const struct info_facts *f = &n->info;
	int64_t age_s = f->master_link_up == 1 ? f->master_last_io_s : f->master_link_down_s;
	r->link_down_allowed_ms = age_allowed(n, master_failed, &r->by_default);
	if (r->link_down_allowed_ms == AGE_MAX_MS || f->master_link_up == FACT_UNKNOWN ||
	    age_s == FACT_UNKNOWN)
		return;
	r->link_down_ms = age_s > 0 ? age_s * 1000 : 0;
	if (f->master_link_up == 0 && age_s < 0)
		r->passed_over |= PASS_NEVER_LINKED;
	else if (r->link_down_ms > r->link_down_allowed_ms)
		r->passed_over |= PASS_LINK_DOWN;
}

/* Whom it follows is a replica by its own word. */
static bool follows_a_replica(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *up = model_node(m, n->upstream_id);
	return up != NULL && up->id != model_node_resolve(m, g->master_id) && up->info_at_ms != 0 &&
	       up->info.role == ROLE_REPLICA;
}

/* An operator's command asks neither for the age nor for cluster-replica-no-failover. */
static void judge_election(const struct model *m, const struct group *g, const struct node *n,
			   enum forecast_case which, struct forecast_replica *r)
{
	const struct node *master = model_node(m, g->master_id);
	bool failed =
	    master != NULL && master->member != NULL && master->member->flags & CFLAG_FAIL;
	r->passed_over &= ~(unsigned)PASS_OFFLINE;
	if (follows_a_replica(m, g, n))
		r->passed_over |= PASS_SUB_REPLICA;
	if (which == FORECAST_MANUAL)
		r->passed_over &= ~(unsigned)PASS_NOFAILOVER;
	else if (node_answers(n) && n->info.role == ROLE_REPLICA)
		judge_age(n, failed, r);
}

static void judge_member(const struct model *m, const struct node *n, bool is_cluster,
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
	if (n->link.state == LINK_UP ? n->info_at_ms == 0 : !peer_report_is_up(m, n))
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

/* From Valkey 9.2 on cluster-replica-priority ranks replicas as well. True if it cannot change their order. */
static bool have_one_priority(const struct model *m, const struct forecast *f)
{
	int64_t first = 0;
	for (size_t i = 0; i < f->rivals; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		bool told = true;
		int64_t priority = 0;
		if (n != NULL && n->info.valkey && node_version_from(n, 9, 2))
			priority = server_config_of(n, CONFIG_CLUSTER_PRIORITY, &told);
		if (!told || (i > 0 && priority != first))
			return false;
		first = priority;
	}
	return true;
}

/* Of equal ones the smallest node id goes first in Valkey, in Redis chance: cluster_legacy.c:
 * clusterGetReplicaRank. */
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
	if (!have_one_priority(m, out)) {
		text_format(out->text, sizeof(out->text),
			    "a tie of %zu, cluster-replica-priority can decide", out->rivals);
		return;
	}
	put_first(out, best);
	out->rivals = 0;
	text_format(out->text, sizeof(out->text), "a tie, the lowest node id wins");
	forecast_cost(m, g, out);
}

/* An operator's command takes one of those with equal data: of the lowest priority, but 0 last; then the first by
 * address. Who follows another replica comes after all of them. */
static void name_first(const struct model *m, const struct group *g, struct forecast *out)
{
	struct forecast_replica *best = NULL;
	uint64_t best_priority = 0;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		for (size_t k = 0; n != NULL && k < out->rivals; k++) {
			/* 0 and what is not known are above all others. */
			uint64_t priority = follows_a_replica(m, g, n)
						? UINT64_MAX
						: (uint64_t)n->info.priority - 1;
			if (out->replicas[k].node_id != n->id ||
			    (best != NULL && priority >= best_priority))
				continue;
			best = &out->replicas[k];
			best_priority = priority;
		}
	}
	if (best == NULL)
		return;
	put_first(out, best);
	text_format(out->text, sizeof(out->text), "the first of %zu with equal data", out->rivals);
	out->rivals = 0;
	forecast_cost(m, g, out);
}

/* None is elected by itself. */
static void name_by_hand(const struct model *m, const struct group *g, struct forecast *out)
{
	const struct node *n = manual_failover_candidate(m, g, out);
	enum cluster_failover_mode form =
	    n != NULL ? cluster_failover_mode_for(m, g, n) : CLUSTER_SAFE;
	char addr[ENDPOINT_TEXT_BYTES];
	if (n != NULL)
		text_format(out->text, sizeof(out->text), "none automatically; %s manually%s%s%s",
			    endpoint_format(&n->addr, addr), form != CLUSTER_SAFE ? ", with " : "",
			    form != CLUSTER_SAFE ? cluster_failover_mode_name(form) : "",
			    manual_failover_replica_is_empty(m, g, n) ? ", but it has NO KEYS"
								      : "");
}

void forecast_members(const struct model *m, const struct group *g, bool is_cluster,
		      enum forecast_case which, int64_t now_ms, struct forecast *out)
{
	const struct node *master = model_node(m, g->master_id);
	bool lost = master == NULL || master->link.lost_ms != 0;
	out->known = true;
	out->at_ms = now_ms;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (n == NULL || n == master || (n->info_at_ms != 0 && n->info.role == ROLE_MASTER))
			continue;
		if (out->count == FORECAST_REPLICAS_MAX) {
			out->more++;
			continue;
		}
		struct forecast_replica *r = &out->replicas[out->count++];
		judge_member(m, n, is_cluster, now_ms, r);
		if (is_cluster)
			judge_election(m, g, n, which, r);
		else if (!lost && follows_a_replica(m, g, n) &&
			 node_answers(model_node(m, n->upstream_id)))
			r->passed_over |= PASS_SUB_REPLICA;
		if (lost) /* all of them have lost it: how long ago decides, which redoubt cannot know */
			r->passed_over &= ~(unsigned)PASS_OFFLINE;
	}
	forecast_choose(m, g, which, now_ms, out);
	if (is_cluster && out->tie && which == FORECAST_CRASH)
		break_tie(m, g, out);
	if (is_cluster && out->known && out->eligible == 0)
		name_by_hand(m, g, out);
	if (!is_cluster && out->tie && which == FORECAST_MANUAL)
		name_first(m, g, out);
	if (!is_cluster && out->known && out->eligible > 0 && which == FORECAST_CRASH) {
		out->candidate_id = 0;
		text_format(out->text, sizeof(out->text),
			    "manual only, no Sentinel watches this master");
	}
}
