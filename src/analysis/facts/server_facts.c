/* Finds the facts about a server (server_facts.h), and puts them into words. */
#include "analysis/facts/server_facts.h"

#include "analysis/failover/ranking.h"
#include "analysis/host/host.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "base/text.h"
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

/* --- the facts in words ----------------------------------------------------------------------- */

#define WRITE(...) text_format(out, SENTENCE_BYTES, __VA_ARGS__)

/* The first two are templates for problem_format.h; `undated` is for SERVER_FACT_UNDATED. */
static const struct {
	const char *text, *undated, *explanation;
} wording[SERVER_FACT_KINDS] = {
    [SERVER_FACT_CONNECTIONS] = {.text = "has {count} of {of} connections[ {said}]",
				 .explanation = "at maxclients, it refuses new connections"},
    [SERVER_FACT_REFUSED] = {.text =
				 "refused {rounded} {connection|connections} [{said} ]{period} ago",
			     .undated =
				 "refused {rounded} {connection|connections} since its start"},
    [SERVER_FACT_FULL_RESYNCS] =
	{.undated = "served {rounded} full {resync|resyncs} since its start",
	 .explanation =
	     "its log has the causes; check client-output-buffer-limit and repl-backlog-size"},
    [SERVER_FACT_RECONNECTS] =
	{.text = "lost its replicas {count} times in {period}",
	 .undated = "had {rounded} replica {reconnection|reconnections} since its start",
	 .explanation = "its log has the causes; check the network and repl-timeout"},
    [SERVER_FACT_SLOW_CALLS] = {.text = "runs slow {said} calls of up to {needed} ms",
				.explanation =
				    "all clients wait during each call; see the slow log"},
    [SERVER_FACT_SHARED_HISTORY] = {.text = "shares its replication history with master {said}",
				    .explanation =
					"one is a restored copy or a former replica of the other; "
					"they do not replicate to each other"},
    [SERVER_FACT_ERRORS] =
	{.text = "refuses {rounded} {request|requests}/{said}",
	 .undated = "refused {rounded} {request|requests} since its start",
	 .explanation =
	     "health checks, or clients with a wrong password or master name, get errors"},
    [SERVER_FACT_EVICTIONS] = {.text = "evicts {rounded} {key|keys}/{said}",
			       .undated = "evicted {rounded} {key|keys} since its start"},
    [SERVER_FACT_NEVER_PROMOTED] = {.text = "never promoted"},
    [SERVER_FACT_NO_DATA_NODE] = {.text = "no known data node runs on its host",
				  .explanation =
				      "if one runs there, redoubt needs its address as a target"},
};

/* The caller names only the servers of the fact's own deployment. */
static const char *history_peer_name(const struct format_ctx *s, const struct node *n,
				     char out[static PROBLEM_NAME_BYTES])
{
	const struct node *peer = master_with_shared_history(s->m, n);

	if (peer && peer->deployment_id != n->deployment_id &&
	    node_by_short_name(s->m, node_short_name(s->m, peer), false) == peer) {
		endpoint_format(&peer->addr, out);
		assigned_names_apply(&(struct short_names){s->m, peer->deployment_id}, out,
				     PROBLEM_NAME_BYTES);
		return out;
	}
	return problem_node_name(s, peer, out);
}

/* Returns the value of {said}, or NULL. */
static const char *detail_of(const struct format_ctx *s, const struct server_fact *f,
			     char name[static PROBLEM_NAME_BYTES])
{
	switch (f->kind) {
	case SERVER_FACT_CONNECTIONS:
		return clients_unused_reserve(f->node, &f->node->info) > 0 ? "taken or reserved"
									   : NULL;
	case SERVER_FACT_REFUSED:
		return f->node->pressure.refused.polls.count > 1 ? "until" : NULL;
	case SERVER_FACT_SLOW_CALLS:
		return f->command;
	case SERVER_FACT_SHARED_HISTORY:
		return history_peer_name(s, f->node, name);
	case SERVER_FACT_ERRORS:
	case SERVER_FACT_EVICTIONS:
		return f->count < 60 ? "min" : "s";
	default:
		return NULL;
	}
}

char *server_fact_text(const struct format_ctx *s, const struct server_fact *f,
		       char out[static SENTENCE_BYTES])
{
	struct problem values = {
	    .count = f->count, .of = f->node->info.maxclients, .needed = f->ms};
	struct format_ctx format = *s;
	char name[PROBLEM_NAME_BYTES];

	if (f->time == SERVER_FACT_UNDATED) {
		problem_expand_template(s, &values, wording[f->kind].undated, out, SENTENCE_BYTES);
		return out;
	}
	format.said = detail_of(s, f, name);
	if (f->kind == SERVER_FACT_ERRORS || f->kind == SERVER_FACT_EVICTIONS)
		values.count = units_calm(f->count < 60 ? f->count : (f->count + 30) / 60);
	else if (f->kind == SERVER_FACT_SLOW_CALLS)
		values.needed = units_calm(f->ms);
	problem_expand_template(&format, &values, wording[f->kind].text, out, SENTENCE_BYTES);
	return out;
}

char *server_fact_sentence(const struct format_ctx *s, const struct server_fact *f,
			   char out[static SENTENCE_BYTES])
{
	char name[PROBLEM_NAME_BYTES], text[SENTENCE_BYTES];

	WRITE("%s%s %s%s", f->node->is_sentinel ? "Sentinel " : "",
	      problem_node_name(s, f->node, name),
	      f->kind == SERVER_FACT_NEVER_PROMOTED ? "is " : "", server_fact_text(s, f, text));
	return out;
}

char *server_fact_explanation(const struct server_fact *f, char out[static SENTENCE_BYTES])
{
	const struct info_facts *info = &f->node->info;
	char limit[UNITS_BYTES], other[UNITS_BYTES], client[SLOW_ADDR_BYTES];

	if (f->kind == SERVER_FACT_REFUSED)
		WRITE("the cause is %smaxclients, which is %s",
		      clients_refused_by_protected_mode(f->node) ? "protected mode or " : "",
		      units_exact(info->maxclients, limit));
	else if (f->kind == SERVER_FACT_EVICTIONS && info->maxmemory_bytes == 0)
		WRITE("it has no maxmemory any more");
	else if (f->kind == SERVER_FACT_EVICTIONS && f->replica_limit > 0)
		WRITE("maxmemory is %s, but %s on its replica; its policy is %s",
		      units_bytes(info->maxmemory_bytes, limit),
		      units_bytes(f->replica_limit, other), info->maxmemory_policy);
	else if (f->kind == SERVER_FACT_SLOW_CALLS && f->client)
		WRITE("%s sends them, and all clients wait during each call",
		      slow_call_client(f->client, client));
	else if (f->kind == SERVER_FACT_EVICTIONS)
		WRITE("maxmemory is %s, and its policy is %s",
		      units_bytes(info->maxmemory_bytes, limit), info->maxmemory_policy);
	else if (f->kind == SERVER_FACT_NEVER_PROMOTED)
		WRITE("%s", f->node->member ? "its cluster-replica-no-failover is yes"
					    : "its replica-priority is 0");
	else
		WRITE("%s", wording[f->kind].explanation);
	return out;
}
