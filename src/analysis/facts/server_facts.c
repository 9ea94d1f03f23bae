#include "analysis/facts/server_facts.h"

#include "analysis/failover/ranking.h"
#include "analysis/host/host.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/load/slow_calls.h"
#include "model/sentinel/agreement.h"

/* How long a fact that does not continue is shown. The Doctor and the node's details keep it. */
#define NEWS_MS 300000
/* A count of connections that hovers around the threshold must not make the fact flicker. */
#define CROWDED_MS      30000
#define CROWDED_PERCENT 80
/* A few health checks without a password stay below this rate. */
#define ERRORS_PER_MINUTE 30
#define ERRORS_MIN        20

/* The server whose facts are collected. */
struct search {
	const struct model *m;
	const struct node *n;
	int64_t now_ms;
	struct server_facts *found;
};

static bool outranks(const struct server_fact *a, const struct server_fact *b)
{
	return a->time != b->time ? a->time < b->time : a->kind < b->kind;
}

static struct server_fact *add(const struct search *s, enum server_fact_kind kind,
			       enum server_fact_time time, int64_t count)
{
	const struct server_fact fact = {.kind = kind, .time = time, .node = s->n, .count = count};
	struct server_fact *at = &s->found->items[s->found->count++];

	for (; at > s->found->items && outranks(&fact, at - 1); at--)
		*at = at[-1];
	*at = fact;
	return at;
}

static bool is_newly_watched(const struct node *n, int64_t now_ms)
{
	return now_ms - n->pressure.first_ms < NEWS_MS;
}

/* A counter says what the operator may have missed. Later, its lack of growth says more. */
static void add_undated(const struct search *s, enum server_fact_kind kind, int64_t count)
{
	if (count > 0 && is_newly_watched(s->n, s->now_ms))
		add(s, kind, SERVER_FACT_UNDATED, count);
}

/* --- clients ---------------------------------------------------------------------------------- */

static void find_connections(const struct search *s)
{
	const struct info_facts *f = &s->n->info;
	int64_t crowded_ms = s->n->pressure.crowded_ms;

	if (crowded_ms == 0 || s->now_ms - crowded_ms > CROWDED_MS || f->maxclients <= 0 ||
	    f->connected_clients == FACT_UNKNOWN)
		return;
	int64_t count = clients_counted_for_maxclients(s->n, f);

	if ((double)count * 100 >= (double)f->maxclients * CROWDED_PERCENT)
		add(s, SERVER_FACT_CONNECTIONS, SERVER_FACT_CURRENT, count);
}

static void find_refusals(const struct search *s)
{
	const struct counter_growth *g = &s->n->pressure.refused;

	if (streak_is_active(&g->polls, NEWS_MS, s->now_ms))
		add(s, SERVER_FACT_REFUSED, SERVER_FACT_CURRENT, g->count)->ms =
		    s->now_ms - g->polls.last_ms;
	else
		add_undated(s, SERVER_FACT_REFUSED, s->n->info.rejected_connections);
}

static void find_errors(const struct search *s)
{
	const struct node_pressure *p = &s->n->pressure;
	bool had_many = p->errors_before >= ERRORS_MIN &&
			p->errors_before / ERRORS_PER_MINUTE >= s->n->info.uptime_s / 60;

	if (counter_is_growing(&p->errors, s->now_ms) && p->errors.count >= ERRORS_MIN &&
	    p->errors.per_minute >= ERRORS_PER_MINUTE)
		add(s, SERVER_FACT_ERRORS, SERVER_FACT_CURRENT, p->errors.per_minute);
	else if (had_many && !s->n->link.open)
		add_undated(s, SERVER_FACT_ERRORS, s->n->info.error_replies);
}

/* --- load ------------------------------------------------------------------------------------- */

static int64_t larger_replica_limit(const struct search *s)
{
	const struct group *g = model_group(s->m, s->n->group_id);

	if (!g)
		return 0;
	FOR_EACH_MEMBER(r, s->m, g)
		if (r->upstream_id == s->n->id &&
		    r->info.maxmemory_bytes > s->n->info.maxmemory_bytes)
			return r->info.maxmemory_bytes;
	return 0;
}

static void find_evictions(const struct search *s)
{
	const struct counter_growth *g = &s->n->pressure.evicted;
	/* The table's figure, unless evictions are too rare for that. */
	int64_t per_s = units_calm(node_rate(s->n, RATE_EVICTIONS));

	if (counter_is_growing(g, s->now_ms))
		add(s, SERVER_FACT_EVICTIONS, SERVER_FACT_CURRENT,
		    per_s > 0 ? per_s * 60 : g->per_minute)
		    ->replica_limit = larger_replica_limit(s);
	else
		add_undated(s, SERVER_FACT_EVICTIONS, s->n->info.evicted_keys);
}

static void find_slow_calls(const struct search *s)
{
	struct repeated_calls calls;

	if (!slow_calls_find_repeated(s->n->load, s->now_ms, &calls))
		return;
	struct server_fact *f = add(s, SERVER_FACT_SLOW_CALLS, SERVER_FACT_CURRENT, calls.count);

	f->command = calls.command;
	f->client = calls.client;
	f->ms = calls.longest_ms;
}

/* --- replication ------------------------------------------------------------------------------ */

/* Each replica needs one full resync to begin with, and one replica may have been replaced. */
static void find_full_resyncs(const struct search *s, int64_t replicas)
{
	int64_t count = s->n->pressure.full_resyncs_before;

	if (count >= 2 * replicas && count >= replicas + 2)
		add_undated(s, SERVER_FACT_FULL_RESYNCS, s->n->info.sync_full);
}

/* One break of the network disconnects all replicas, and they return within a few polls. */
static void find_reconnections(const struct search *s, int64_t replicas)
{
	const struct streak *seen = &s->n->relinks;

	if (streak_is_active(seen, RELINKS_GAP_MS, s->now_ms) &&
	    seen->last_ms - seen->first_ms >= RELINKS_LAST_MS / 2)
		add(s, SERVER_FACT_RECONNECTS, SERVER_FACT_CURRENT, seen->count)->ms =
		    s->now_ms - seen->first_ms;
	else if (s->n->pressure.partial_resyncs_before >= RELINKS_LEAST * replicas)
		add_undated(s, SERVER_FACT_RECONNECTS, s->n->info.sync_partial_ok);
}

static void find_master_facts(const struct search *s, const struct group *g)
{
	int64_t replicas = g ? (int64_t)g->member_count - 1 : 0;

	find_slow_calls(s);
	if (replicas > 0) {
		find_full_resyncs(s, replicas);
		find_reconnections(s, replicas);
	}
	if (master_with_shared_history(s->m, s->n))
		add(s, SERVER_FACT_SHARED_HISTORY, SERVER_FACT_STANDING, 0);
}

/* Only Sentinels and cluster nodes obey the setting. A switchover changes it for a moment. */
static void find_never_promoted(const struct search *s, const struct group *g)
{
	if (g && ranking_is_barred(s->n) && (g->view_count > 0 || s->n->member) &&
	    !agreement_is_switching(s->m, g, s->now_ms))
		add(s, SERVER_FACT_NEVER_PROMOTED, SERVER_FACT_STANDING, 0);
}

/* --- placement -------------------------------------------------------------------------------- */

static bool has_sentinel_on_host(const struct model *m, const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other->is_sentinel && nodes_share_host(n, other))
			return true;
	return false;
}

/*
 * A server that no Sentinel lists is invisible. If all data nodes run beside Sentinels, this host
 * is the likely place for one; it may also have only a third vote.
 */
static void find_no_data_node(const struct search *s)
{
	size_t data_nodes = 0;

	if (!is_newly_watched(s->n, s->now_ms) || model_node_count(s->m) > LOAD_MANY_NODES)
		return;
	FOR_EACH_NODE(n, s->m, s->n->deployment_id) {
		if (n->is_sentinel)
			continue;
		if (nodes_share_host(n, s->n) || !has_sentinel_on_host(s->m, n))
			return;
		data_nodes++;
	}
	if (data_nodes > 1)
		add(s, SERVER_FACT_NO_DATA_NODE, SERVER_FACT_STANDING, 0);
}

/* --- all facts -------------------------------------------------------------------------------- */

void server_facts_of(const struct model *m, const struct node *n, int64_t now_ms,
		     struct server_facts *out)
{
	const struct search s = {.m = m, .n = n, .now_ms = now_ms, .found = out};

	out->count = 0;
	if (!node_answers(n) || n->pressure.first_ms == 0)
		return;
	find_connections(&s);
	find_refusals(&s);
	if (n->is_sentinel) {
		find_errors(&s);
		find_no_data_node(&s);
		return;
	}
	find_evictions(&s);
	if (server_last_role(n) == ROLE_MASTER)
		find_master_facts(&s, model_group(m, n->group_id));
	else if (server_last_role(n) == ROLE_REPLICA)
		find_never_promoted(&s, model_group(m, n->group_id));
}

bool server_facts_include(const struct server_facts *facts, enum server_fact_kind kind)
{
	for (size_t i = 0; i < facts->count; i++)
		if (facts->items[i].kind == kind)
			return true;
	return false;
}

static bool is_news(const struct server_fact *f, int64_t now_ms)
{
	if (f->kind == SERVER_FACT_NO_DATA_NODE)
		return false; /* too common for the status line */
	return f->time != SERVER_FACT_STANDING || is_newly_watched(f->node, now_ms) ||
	       now_ms - f->node->role_ms < NEWS_MS;
}

/* Among equal facts the first server's leads, so that changing figures do not change the subject. */
bool server_fact_leading(const struct model *m, const struct deployment *d, int64_t now_ms,
			 struct server_fact *out)
{
	struct server_facts facts;

	out->node = NULL;
	FOR_EACH_NODE(n, m, d->id) {
		server_facts_of(m, n, now_ms, &facts);
		if (facts.count > 0 && is_news(facts.items, now_ms) &&
		    (!out->node || outranks(facts.items, out)))
			*out = facts.items[0];
	}
	return out->node != NULL;
}

bool server_fact_is_urgent(const struct server_fact *f)
{
	return f->time == SERVER_FACT_CURRENT && f->kind != SERVER_FACT_EVICTIONS;
}
