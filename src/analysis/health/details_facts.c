/* The placeholders for the measurements that an operator decides by, where no cure is proven. */
#include "analysis/health/details_private.h"

#include <string.h>

#include "analysis/host/host.h"
#include "analysis/state/server_state.h"
#include "base/units.h"
#include "model/clients/clients.h"
#include "model/health/peer_limits.h"
#include "model/node_settings.h"

#define ADD_FACT(d, ...) (WRITE(d, "%s", (d)->out[0] ? "; " : ""), WRITE(d, __VA_ARGS__))

static void peers_maxmemory(const struct detail *d)
{
	char text[PEER_LIMIT_BYTES];

	WRITE(d, "%s", peer_limit_text(d->m, d->n, LIMIT_MAXMEMORY, text));
}

static void peers_maxclients(const struct detail *d)
{
	char text[PEER_LIMIT_BYTES];

	WRITE(d, "%s", peer_limit_text(d->m, d->n, LIMIT_MAXCLIENTS, text));
}

/* Writes "40 on this server, 200 on the replicas", if their limit is higher. */
static void add_limit(const struct detail *d, enum server_limit limit, const char *own)
{
	char theirs[PEER_LIMIT_BYTES];

	if (!peer_limit_text(d->m, d->n, limit, theirs)[0])
		return;
	if (limit == LIMIT_MAXCLIENTS && d->n->info.maxclients <= 0)
		ADD_FACT(d, "%s", theirs);
	else
		ADD_FACT(d, "%s on this server, %s", own, theirs);
}

static void add_blocked_clients(const struct detail *d)
{
	int64_t blocked = d->n->info.blocked_clients, most = d->n->denials.most_blocked;

	if (blocked != FACT_UNKNOWN && blocked * 2 < most)
		ADD_FACT(d, "blocked clients fell from %lld to %lld", (long long)most,
			 (long long)blocked);
}

static void memory_facts(const struct detail *d)
{
	char own[UNITS_BYTES];

	add_limit(d, LIMIT_MAXMEMORY, units_bytes(d->n->info.maxmemory_bytes, own));
	add_blocked_clients(d);
}

static void connection_facts(const struct detail *d)
{
	const struct clients *c = node_clients(d->n);
	char own[UNITS_BYTES];

	add_limit(d, LIMIT_MAXCLIENTS, units_exact(d->n->info.maxclients, own));
	for (size_t i = 0; c && i < c->application_count; i++) {
		const struct application *a = &c->applications[i];

		if (a->count * 2 > c->total && a->host[0])
			ADD_FACT(d, "%lld from %s", (long long)a->count,
				 a->name[0] ? a->name : a->host);
	}
}

static void disk_facts(const struct detail *d)
{
	char dir[SETTING_VALUE_BYTES];

	if (settings_value(d->n, "dir", dir))
		ADD_FACT(d, "dir %s", dir);
}

/* The master's counters show whether a replica's attempts arrive, and how they end. */
static void link_facts(const struct detail *d)
{
	const struct node *master =
	    node_says_master(d->n) ? d->n : model_node(d->m, d->n->upstream_id);

	if (!master || !node_answers(master) || master->info.sync_full == FACT_UNKNOWN ||
	    master->info.sync_partial_ok == FACT_UNKNOWN)
		return;
	ADD_FACT(d, "%s answers, and has served %lld full and %lld partial resyncs",
		 NAME(d, master), (long long)master->info.sync_full,
		 (long long)master->info.sync_partial_ok);
}

static void lag_facts(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->n->upstream_id);
	const struct info_facts *f = &d->n->info;
	char sent[UNITS_BYTES];

	if (master && master->info.master_repl_offset > f->slave_repl_offset &&
	    f->slave_repl_offset != FACT_UNKNOWN)
		ADD_FACT(d, "%s of writes not applied yet",
			 units_bytes(master->info.master_repl_offset - f->slave_repl_offset, sent));
	if (f->master_last_io_s >= 0)
		ADD_FACT(d, "last data from its master %lld s ago", (long long)f->master_last_io_s);
	if (f->paused_reason[0] && strcmp(f->paused_reason, "none") != 0)
		ADD_FACT(d, "it is paused");
}

/* A replica that shares a Sentinel's host, and reaches the master, rules out the network. */
static void replica_beside_sentinel(const struct detail *d)
{
	FOR_EACH_NODE(replica, d->m, d->d->id) {
		if (!server_is_linked(replica) || replica->upstream_id != d->n->id)
			continue;
		FOR_EACH_ANSWERING_VIEW(v, d->m, d->g)
			if (nodes_share_host(replica, model_node(d->m, v->sentinel_id))) {
				WRITE(d,
				      "%s reaches it from a Sentinel's host, but has its own bind "
				      "and tls-replication",
				      NAME(d, replica));
				return;
			}
	}
}

const struct placeholder fact_placeholders[] = {
    {"memory facts", memory_facts, NODE},
    {"connection facts", connection_facts, NODE},
    {"their maxmemory", peers_maxmemory, NODE},
    {"their maxclients", peers_maxclients, NODE},
    {"disk facts", disk_facts, NODE},
    {"link facts", link_facts, NODE},
    {"lag facts", lag_facts, NODE},
    {"replica beside", replica_beside_sentinel, NODE | GROUP},
    {NULL, NULL, 0},
};
