/* The placeholders for the measurements that an operator decides by, where no cure is proven. */
#include "analysis/health/details_private.h"

#include <string.h>

#include "analysis/maintenance/host.h"
#include "analysis/state/server_state.h"
#include "base/units.h"
#include "model/clients/clients.h"
#include "model/node_settings.h"

#define ADD_FACT(d, ...) (WRITE(d, "%s", (d)->out[0] ? "; " : ""), WRITE(d, __VA_ARGS__))

typedef int64_t limit_of(const struct node *n);

static int64_t maxmemory_of(const struct node *n)
{
	return n->info.maxmemory_bytes;
}

static int64_t maxclients_of(const struct node *n)
{
	return n->info.maxclients;
}

/* Returns the limit that all other servers of the group share, or FACT_UNKNOWN. */
static int64_t limit_of_others(const struct detail *d, limit_of *limit)
{
	int64_t common = FACT_UNKNOWN;

	if (!d->g)
		return common;
	FOR_EACH_MEMBER(n, d->m, d->g) {
		if (n == d->n || n->info_at_ms == 0 || limit(n) == FACT_UNKNOWN)
			continue;
		if (common != FACT_UNKNOWN && common != limit(n))
			return FACT_UNKNOWN;
		common = limit(n);
	}
	return common;
}

/* Writes "40 here, 200 on the replicas", if the limits differ. */
static void add_limit(const struct detail *d, limit_of *limit, char *(*unit)(int64_t, char *))
{
	int64_t own = limit(d->n), others = limit_of_others(d, limit);
	char text[UNITS_BYTES];

	if (own <= 0 || others == FACT_UNKNOWN || others == own)
		return;
	ADD_FACT(d, "%s here, ", unit(own, text));
	WRITE(d, "%s on the %s", others > 0 ? unit(others, text) : "no limit",
	      node_is_master_of(d->m, d->n, d->g) ? "replicas" : "others");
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
	add_limit(d, maxmemory_of, units_bytes);
	add_blocked_clients(d);
}

static void connection_facts(const struct detail *d)
{
	const struct clients *c = node_clients(d->n);

	add_limit(d, maxclients_of, units_exact);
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
		ADD_FACT(d, "%s not applied",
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
    {"disk facts", disk_facts, NODE},
    {"link facts", link_facts, NODE},
    {"lag facts", lag_facts, NODE},
    {"replica beside", replica_beside_sentinel, NODE | GROUP},
    {NULL, NULL, 0},
};
