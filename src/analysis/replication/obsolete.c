#include "analysis/replication/obsolete.h"

#include <string.h>

#include "analysis/health/peer_report.h"
#include "model/store.h"
#include "model/route.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"

#define COMPARED_MAX 64   /* larger groups are not checked */
#define SLACK_MS     2000 /* uptimes and pings have a resolution of one second */
#define NEVER        INT64_MAX
/* sentinel.c:sentinelRefreshInstanceInfo */
#define DEMOTION_WAIT_MS (4 * SENTINEL_HELLO_MS)

/* When a member joined its group, and when it last answered if it is down. */
struct lifetime {
	int64_t joined_ms, ended_ms;
};

const struct group *obsolete_listing_group(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; n->is_sentinel && d && i < d->group_count; i++)
		if (member_view_find(d->groups[i]->peers, d->groups[i]->peer_count, n->id))
			return d->groups[i];
	return model_group(m, n->group_id);
}

/* An entry's role-reported-time starts at its creation (sentinel.c:createSentinelRedisInstance). */
static int64_t listed_since(const struct member_view *entry)
{
	return entry->facts.role_reported_time_ms > 0
		   ? entry->at_ms - entry->facts.role_reported_time_ms
		   : NEVER;
}

/* Uses the timestamps in the Sentinel view v, or redoubt's own if v is NULL. */
static struct lifetime lifetime_of(const struct sentinel_view *v, const struct node *n)
{
	const struct member_view *entry;

	if (!v)
		return (struct lifetime){n->info_at_ms != 0 ? n->joined_ms : NEVER,
					 node_connect_fails(n) ? n->link.last_reply_ms : NEVER};
	entry = member_view_find(v->replicas, v->replica_count, n->id);
	if (!entry || entry->facts.last_ok_ping_reply_ms < 0)
		return (struct lifetime){NEVER, NEVER};
	return (struct lifetime){
	    entry->facts.run_id[0] ? listed_since(entry) : NEVER,
	    node_connect_fails(n) ? entry->at_ms - entry->facts.last_ok_ping_reply_ms : NEVER};
}

/* Distinguishes a new server from a restarted one: a new cluster node has exchanged a MEET, and a
 * new Sentinel has never heard of the dead one. */
static bool is_newcomer(const struct group *g, const struct node *n, const struct node *dead)
{
	const struct sentinel_view *own = group_view(g, n->id);

	if (!n->is_sentinel)
		return n->cluster_info.meets_sent > 0 || n->cluster_info.meets_received > 0;
	return own && own->peers_at_ms != 0 &&
	       !member_view_find(own->peers, own->peer_count, dead->id);
}

/* For Sentinels and cluster nodes, if `dead` went down before redoubt started. */
static struct lifetime inferred_lifetime(const struct group *g, const struct node *n,
					 const struct node *dead)
{
	const struct member_view *peer = member_view_find(g->peers, g->peer_count, n->id);
	struct lifetime l = {NEVER, NEVER};

	if (node_started_ms(n) != 0 && is_newcomer(g, n, dead))
		l.joined_ms = node_started_ms(n);
	if (node_connect_fails(n) && peer && peer->facts.last_ok_ping_reply_ms >= 0)
		l.ended_ms = peer->at_ms - peer->facts.last_ok_ping_reply_ms;
	else if (node_connect_fails(n) && n->member && n->member->pong_ms != 0)
		l.ended_ms = n->member->pong_ms;
	return l;
}

/* A server that was running before is no replacement, even if it was discovered later. */
static bool ran_before(const struct node *n, int64_t at_ms)
{
	return n->info_at_ms != 0 && (n->info.uptime_s < 0 ||
				      n->info.uptime_s > (n->info_at_ms - at_ms + SLACK_MS) / 1000);
}

/* A cluster that restarts dates all pongs from its start, and start scripts often repeat MEET. */
static bool masters_ran_before(const struct model *m, const struct group *g, int64_t at_ms)
{
	FOR_EACH_NODE(n, m, g->deployment_id)
		if (node_has_slots(n) && node_answers(n) && !ran_before(n, at_ms))
			return false;
	return true;
}

/*
 * A restarted old master looks like a newcomer, because its role is new. But the Sentinels wait
 * before they demote it, and it then asks for a partial resync.
 */
static bool may_be_old_master(const struct node *master, const struct node *n, int64_t joined_ms)
{
	return joined_ms != NEVER &&
	       joined_ms - node_started_ms(n) >= DEMOTION_WAIT_MS - SLACK_MS &&
	       (n->info.second_repl_offset > 0 || (master && master->info.sync_partial_err > 0));
}

/* True if the group has regained its size at some time after since_ms. */
static bool has_regained_size(const struct lifetime *all, size_t count, int64_t since_ms)
{
	for (size_t i = 0; i < count; i++) {
		int64_t until_ms = all[i].joined_ms, balance = 0;

		if (until_ms == NEVER)
			continue;
		for (size_t k = 0; k < count; k++) {
			balance += all[k].joined_ms <= until_ms;
			balance -=
			    all[k].ended_ms >= since_ms - SLACK_MS && all[k].ended_ms < until_ms;
		}
		if (balance >= 0)
			return true;
	}
	return false;
}

static bool is_replaced(const struct model *m, const struct group *g, const struct sentinel_view *v,
			const struct node *n)
{
	size_t members = n->is_sentinel ? g->peer_count : g->member_count, count = 0;
	bool is_inferred = !v && n->link.last_reply_ms == 0;
	int64_t ended_ms = (is_inferred ? inferred_lifetime(g, n, n) : lifetime_of(v, n)).ended_ms;
	bool has_failed_over = v && v->facts.config_epoch > 0;
	struct lifetime all[COMPARED_MAX];

	if (ended_ms == NEVER || members > COMPARED_MAX)
		return false;
	for (size_t i = 0; i < members; i++) {
		const struct node *other =
		    model_node(m, n->is_sentinel ? g->peers[i].node_id : g->member_ids[i]);

		if (!other)
			continue;
		all[count] = is_inferred ? inferred_lifetime(g, other, n) : lifetime_of(v, other);
		/* A failover creates all entries anew, within a few milliseconds. */
		if (all[count].joined_ms <= ended_ms + (v ? 100 : 0) ||
		    ran_before(other, ended_ms) || route_is_former(other, NULL) ||
		    (has_failed_over &&
		     may_be_old_master(model_node(m, g->master_id), other, all[count].joined_ms)))
			all[count].joined_ms = NEVER;
		count++;
	}
	if (!has_regained_size(all, count, ended_ms))
		return false;
	return !is_inferred || masters_ran_before(m, g, ended_ms);
}

/* An entry as old as the master's was inherited from a failover or from the configuration file. */
static bool is_phantom(const struct model *m, const struct group *g, const struct node *n)
{
	bool is_discovered = false;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct member_view *entry =
		    member_view_find(v->replicas, v->replica_count, n->id);

		if (!entry || !group_view_answers(m, v))
			continue;
		if (entry->facts.run_id[0])
			return false;
		is_discovered |=
		    listed_since(entry) != NEVER && v->facts.role_reported_time_ms > 0 &&
		    listed_since(entry) > v->at_ms - v->facts.role_reported_time_ms + SLACK_MS;
	}
	return is_discovered;
}

/* True if the process of this entry now answers at another address. */
static bool has_new_entry(const struct model *m, const struct group *g, const struct node *n)
{
	const struct member_view *entry = group_replica_view(g, n->id);

	FOR_EACH_MEMBER(other, m, g)
		if (entry && entry->facts.run_id[0] && node_answers(other) &&
		    strcmp(other->run_id, entry->facts.run_id) == 0)
			return true;
	return false;
}

enum obsolete obsolete_of(const struct model *m, const struct node *n)
{
	const struct group *g = node_connect_fails(n) ? obsolete_listing_group(m, n) : NULL;
	struct peer_report report;

	if (!g || node_is_master_of(m, n, g))
		return OBSOLETE_NO;
	peer_report_of(m, n, &report);
	if (report.is_replicating || report.state == PEER_REPORT_UP)
		return OBSOLETE_NO;
	if (has_new_entry(m, g, n))
		return OBSOLETE_REPLACED;
	if (n->link.last_reply_ms != 0 || (n->said_down && (n->is_sentinel || n->member)))
		return is_replaced(m, g, NULL, n) ? OBSOLETE_REPLACED : OBSOLETE_NO;
	if (n->said_down && is_phantom(m, g, n))
		return OBSOLETE_PHANTOM;
	for (size_t i = 0; n->said_down && i < g->view_count; i++)
		if (group_view_answers(m, &g->views[i]) && is_replaced(m, g, &g->views[i], n))
			return OBSOLETE_REPLACED;
	return OBSOLETE_NO;
}

bool obsolete_is_harmless(const struct model *m, const struct node *n)
{
	FOR_EACH_MEMBER(other, m, model_group(m, n->group_id))
		if (n->link.last_reply_ms != 0 && other->joined_ms > n->link.last_reply_ms &&
		    server_is_unlinked(other) && other->info.master_link_down_s < 0)
			return false;
	return obsolete_of(m, n) != OBSOLETE_NO;
}
