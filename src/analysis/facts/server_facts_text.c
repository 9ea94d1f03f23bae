/* Puts the facts of server_facts.h into words. */
#include "analysis/facts/server_facts.h"

#include "analysis/state/group_state.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/load/slow_calls.h"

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
