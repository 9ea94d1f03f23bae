/* Puts the facts of server_facts.h into words. */
#include "analysis/facts/server_facts.h"

#include <inttypes.h>

#include "analysis/state/group_state.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "model/load/slow_calls.h"

#define WRITE(...) text_format(out, SENTENCE_BYTES, __VA_ARGS__)

static const char *plural(int64_t count)
{
	return count == 1 ? "" : "s";
}

static void write_rate(const char *verb, const char *noun, int64_t per_minute, char *out)
{
	bool is_slow = per_minute < 60;
	int64_t rate = is_slow ? per_minute : (per_minute + 30) / 60;
	char count[UNITS_BYTES];

	WRITE("%s %s %s%s/%s", verb, units_count(units_calm(rate), count), noun, plural(rate),
	      is_slow ? "min" : "s");
}

static void write_undated(const struct server_fact *f, char *out)
{
	static const struct {
		const char *verb, *noun;
	} words[SERVER_FACT_KINDS] = {
	    [SERVER_FACT_REFUSED] = {"refused", "connection"},
	    [SERVER_FACT_FULL_RESYNCS] = {"served", "full resync"},
	    [SERVER_FACT_RECONNECTS] = {"had", "replica reconnection"},
	    [SERVER_FACT_ERRORS] = {"refused", "request"},
	    [SERVER_FACT_EVICTIONS] = {"evicted", "key"},
	};
	char count[UNITS_BYTES];

	WRITE("%s %s %s%s since its start", words[f->kind].verb, units_count(f->count, count),
	      words[f->kind].noun, plural(f->count));
}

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

char *server_fact_text(const struct format_ctx *s, const struct server_fact *f,
		       char out[static SENTENCE_BYTES])
{
	char count[UNITS_BYTES], time[UNITS_BYTES], name[PROBLEM_NAME_BYTES];

	if (f->time == SERVER_FACT_UNDATED)
		write_undated(f, out);
	else if (f->kind == SERVER_FACT_CONNECTIONS)
		WRITE("has %" PRId64 " of %" PRId64 " connections%s", f->count,
		      f->node->info.maxclients,
		      clients_unused_reserve(f->node, &f->node->info) > 0 ? " taken or reserved"
									  : "");
	else if (f->kind == SERVER_FACT_REFUSED)
		WRITE("refused %s connection%s %s%s ago", units_count(f->count, count),
		      plural(f->count), f->node->pressure.refused.polls.count > 1 ? "until " : "",
		      units_age(f->ms, time));
	else if (f->kind == SERVER_FACT_RECONNECTS)
		WRITE("lost its replicas %" PRId64 " times in %s", f->count,
		      units_age(f->ms, time));
	else if (f->kind == SERVER_FACT_SLOW_CALLS)
		WRITE("runs slow %s calls of up to %s ms", f->command,
		      units_exact(units_calm(f->ms), time));
	else if (f->kind == SERVER_FACT_SHARED_HISTORY)
		WRITE("shares its replication history with master %s",
		      history_peer_name(s, f->node, name));
	else if (f->kind == SERVER_FACT_ERRORS)
		write_rate("refuses", "request", f->count, out);
	else if (f->kind == SERVER_FACT_EVICTIONS)
		write_rate("evicts", "key", f->count, out);
	else if (f->kind == SERVER_FACT_NO_DATA_NODE)
		WRITE("no known data node runs on its host");
	else
		WRITE("never promoted");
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
	static const char *const fixed[SERVER_FACT_KINDS] = {
	    [SERVER_FACT_CONNECTIONS] = "at maxclients, it refuses new connections",
	    [SERVER_FACT_FULL_RESYNCS] =
		"its log has the causes; check client-output-buffer-limit and repl-backlog-size",
	    [SERVER_FACT_RECONNECTS] = "its log has the causes; check the network and repl-timeout",
	    [SERVER_FACT_SLOW_CALLS] = "all clients wait during each call; see the slow log",
	    [SERVER_FACT_NO_DATA_NODE] = "if one runs there, redoubt needs its address as a target",
	    [SERVER_FACT_SHARED_HISTORY] = "one is a restored copy or a former replica of the "
					   "other; they do not replicate to each other",
	    [SERVER_FACT_ERRORS] =
		"health checks, or clients with a wrong password or master name, get errors",
	};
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
		WRITE("%s", fixed[f->kind]);
	return out;
}
