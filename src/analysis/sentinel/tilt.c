#include "analysis/sentinel/tilt.h"

#include <sys/param.h>

#include "analysis/health/liveness.h"
#include "analysis/reach/edges.h"
#include "base/loopback.h"
#include "model/majority.h"
#include "model/server_timing.h"

/* With two name servers and the defaults of resolv.conf, a lookup takes 20 s; two can follow each other. */
#define STALL_MOST_MS 45000
/* Stalls that are closer together than this belong to one series. */
#define CALM_MS SENTINEL_RECONNECT_MS

static bool is_in_tilt(const struct node *n)
{
	return n->info.sentinel_tilt == 1;
}

/* Returns when the Sentinel's TILT timer last started. Before 7.0, INFO does not tell. */
static int64_t last_stall_ms(const struct node *n)
{
	int64_t age_s = n->info.tilt_since_s;

	if (age_s < 0 || age_s > SENTINEL_TILT_MS / 1000)
		return MAX(n->link.resumed_ms, n->tilt_seen_ms);
	return MAX(n->link.resumed_ms, n->info_at_ms - age_s * 1000);
}

/* True if stalls have been restarting the timer for a while, and have not ceased. */
static bool tilt_recurs(const struct model *m, const struct node *n)
{
	return last_stall_ms(n) - n->tilt_seen_ms > CALM_MS &&
	       model_now_ms(m) - last_stall_ms(n) < CALM_MS;
}

int64_t sentinel_tilt_ends_ms(const struct model *m, const struct node *n)
{
	int64_t ends_ms = last_stall_ms(n) + SENTINEL_TILT_MS;
	bool is_overdue = model_now_ms(m) > ends_ms + model_late_after(m);

	return is_in_tilt(n) && !is_overdue && !tilt_recurs(m, n) ? ends_ms : 0;
}

int64_t group_tilt_ends_ms(const struct model *m, const struct group *g)
{
	int64_t first_ms = 0;

	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		int64_t ends_ms = sentinel_tilt_ends_ms(m, model_node(m, v->sentinel_id));

		if (ends_ms != 0 && (first_ms == 0 || ends_ms < first_ms))
			first_ms = ends_ms;
	}
	return first_ms;
}

/* --- blocked lookups -------------------------------------------------------------------------- */

static bool is_dns_name(const struct endpoint *addr)
{
	return addr->port != 0 && addr->host[0] && !endpoint_is_numeric(addr) &&
	       !endpoint_is_loopback(addr);
}

/* After a late start, nothing proves that a replica's name for its master is the Sentinels' master. */
static bool follows(const struct model *m, const struct node *replica, const struct node *n)
{
	const struct node *upstream = model_node(m, replica->upstream_id);
	bool is_unknown = !upstream || upstream->link.last_reply_ms == 0;

	return upstream == n ||
	       (is_unknown && node_is_master_of(m, n, model_group(m, n->group_id)));
}

/* Without announce-hostnames, Sentinels list the address, and only the replicas show the name. */
const char *server_dns_name(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (!g)
		return NULL;
	if (n->listed_by != 0 && is_dns_name(&n->addr))
		return n->addr.host;
	for (size_t i = 0; i < g->view_count; i++)
		if (group_named(m, g, &g->views[i]) == n && is_dns_name(&g->views[i].facts.addr))
			return g->views[i].facts.addr.host;
	FOR_EACH_MEMBER(replica, m, g)
		if (follows(m, replica, n) && is_dns_name(&replica->info.master))
			return replica->info.master.host;
	return NULL;
}

/*
 * True if the Sentinel has stalled and recovered since `dead` failed, and did so again just now. One
 * silence alone could be a partition. If redoubt's lookup fails too, the TILT mode is enough.
 */
static bool keeps_stalling(const struct model *m, const struct node *n, const struct node *dead)
{
	int64_t now_ms = model_now_ms(m);

	if (!n || n->tilt_seen_ms == 0 || last_stall_ms(n) < dead->link.last_reply_ms)
		return false;
	if (!node_is_connected(n))
		return !node_connect_fails(n) && now_ms - n->link.last_reply_ms < STALL_MOST_MS;
	return now_ms - last_stall_ms(n) < CALM_MS ||
	       (dead->link.cause == LINK_CAUSE_LOOKUP && is_in_tilt(n));
}

/* Long lookups follow each other without a pause, so the Sentinel only accepts connections. */
static bool hangs_since_failure(const struct model *m, const struct node *n,
				const struct node *dead)
{
	if (!node_hangs(n) || node_hangs(dead) || reach_own_state(m, n) != OWN_HUNG)
		return false;
	return n->link.lost_ms >= dead->link.last_reply_ms &&
	       n->link.lost_ms - dead->link.lost_ms < CALM_MS;
}

static bool is_stalled_by(const struct model *m, const struct node *n, const struct node *dead)
{
	return keeps_stalling(m, n, dead) || hangs_since_failure(m, n, dead);
}

static bool stalls_most_sentinels(const struct model *m, const struct group *g,
				  const struct node *dead)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count; i++)
		count += is_stalled_by(m, model_node(m, g->views[i].sentinel_id), dead);
	return is_majority(count, g->view_count);
}

static bool has_symptom(const struct node *sentinel)
{
	return node_is_connected(sentinel) ? is_in_tilt(sentinel) : node_hangs(sentinel);
}

static bool symptoms_last(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (n && has_symptom(n))
			return true;
	}
	return false;
}

/* The stalls come and go, so a cause that was proven stays while any Sentinel has its symptoms. */
static bool stalls_sentinels(const struct model *m, const struct group *g, const struct node *dead)
{
	return stalls_most_sentinels(m, g, dead) ||
	       (g->blocked_lookup_id == dead->id && symptoms_last(m, g));
}

const struct node *group_blocked_lookup(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_is_unresponsive(n) && stalls_sentinels(m, g, n) && server_dns_name(m, n) &&
		    !node_is_running(m, n))
			return n;
	return NULL;
}

void blocked_lookup_update(const struct model *m, struct group *g)
{
	const struct node *dead = g->view_count > 0 ? group_blocked_lookup(m, g) : NULL;

	g->blocked_lookup_id = dead ? dead->id : 0;
}

bool sentinel_stalls_on_lookup(const struct model *m, const struct node *n)
{
	if (!n->is_sentinel || (!node_hangs(n) && n->tilt_seen_ms == 0))
		return false;

	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *dead = group_blocked_lookup(m, d->groups[i]);

		if (dead && (is_stalled_by(m, n, dead) || (n->tilt_seen_ms != 0 && has_symptom(n))))
			return true;
	}
	return false;
}
