#include "model/known_server.h"

#include "model/sentinel/unlisted.h"
#include "model/store.h"

/* A Sentinel's timers of one entry start within this time of each other. */
#define SAME_MOMENT_MS 100
/* A replica dates the loss of its link in whole seconds. */
#define LINK_DATE_MS 2000

/* Iterates over the groups whose Sentinels may name n: its own, or without one all. */
static const struct group *next_group_for(const struct model *m, const struct node *n,
					  size_t *cursor)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	size_t i = (*cursor)++;

	if (n->group_id != 0)
		return i == 0 ? model_group(m, n->group_id) : NULL;
	return d && d->kind == KIND_SENTINEL && i < d->group_count ? d->groups[i] : NULL;
}

/* A lookup for each view of hundreds of groups would cost too much. */
static bool monitors(const struct model *m, const struct sentinel_view *v, const struct node *n)
{
	return n->group_id != 0 ? node_is_at(m, n, &v->facts.addr)
				: endpoint_equal(&n->addr, &v->facts.addr);
}

/* Iterates over the replicas that have reported n as their master. */
static const struct node *next_follower(const struct model *m, const struct node *n, size_t *cursor)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *other;

	while ((other = g ? group_next_member(m, g, cursor)
			  : model_next_member(m, n->deployment_id, cursor)))
		if (other->upstream_id == n->id && other->info_at_ms != 0)
			return other;
	return NULL;
}

/* --- evidence --------------------------------------------------------------------------------- */

static bool has_replied(const struct node *n)
{
	return node_replies(n) || n->link.last_reply_ms != 0 || n->info_at_ms != 0 ||
	       n->copy.held.at_ms != 0;
}

static bool has_id(const struct node *n)
{
	return n->run_id[0] || n->sentinel_id[0] || n->cluster_id[0];
}

/* A new entry dates its last reply from its creation (sentinel.c:createInstanceLink). */
static bool entry_had_reply(const struct listed_facts *f)
{
	return f->run_id[0] || (f->last_ping_reply_ms >= 0 &&
				f->role_reported_time_ms > f->last_ping_reply_ms + SAME_MOMENT_MS);
}

static bool master_had_reply(const struct sentinel_view *v)
{
	const struct listed_facts f = listed_facts_of(&v->facts);

	return entry_had_reply(&f);
}

static bool has_replied_to_sentinel(const struct model *m, const struct node *n)
{
	const struct group *g;

	for (size_t cursor = 0; (g = next_group_for(m, n, &cursor));)
		for (size_t i = 0; i < g->view_count; i++) {
			const struct sentinel_view *v = &g->views[i];
			const struct member_view *entry =
			    member_view_find(v->replicas, v->replica_count, n->id);

			if ((entry && entry_had_reply(&entry->facts)) ||
			    (monitors(m, v, n) && master_had_reply(v)))
				return true;
		}
	return false;
}

/* After REPLICAOF, the age of a lost link may be that of the link to the previous master. */
static bool had_link(const struct node *replica)
{
	const struct info_facts *f = &replica->info;

	if (f->master_link_up == 1 || f->sync_read_bytes > 0)
		return true;
	if (f->master_link_down_s < 0)
		return false;
	return replica->repointed_ms == 0 ||
	       f->master_link_down_s <
		   (replica->info_at_ms - replica->repointed_ms - LINK_DATE_MS) / 1000;
}

static bool may_hold_data(const struct node *n)
{
	return n->info.keys != 0 || n->info.loading == 1;
}

static bool has_fed_replica(const struct model *m, const struct node *n)
{
	const struct node *replica;

	for (size_t cursor = 0; (replica = next_follower(m, n, &cursor));)
		if (had_link(replica) || may_hold_data(replica))
			return true;
	return false;
}

/* A failover creates all entries anew, so only the promoted replica's data shows the old master. */
static bool may_have_fed_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || master == n || !group_replica_view(g, n->id))
		return false;
	const struct sentinel_view *v = group_best_view(g);
	bool may_be_promoted = master->info_at_ms == 0 || replid_is_set(master->info.replid2);

	return v && v->facts.config_epoch > 0 && may_be_promoted && may_hold_data(master);
}

static bool is_known_server(const struct model *m, const struct node *n)
{
	bool was_listed_by_master = n->lag_at_ms != 0;

	if (n->is_known_server || has_replied(n) || has_id(n) || was_listed_by_master)
		return true;
	return has_replied_to_sentinel(m, n) || has_fed_replica(m, n) || may_have_fed_master(m, n);
}

bool node_is_mere_address(const struct model *m, const struct node *n)
{
	return n && endpoint_is_set(&n->addr) && !is_known_server(m, n);
}

void known_servers_remember(struct model *m)
{
	FOR_EACH_MODEL_NODE(n, m)
		if (!n->is_known_server && is_known_server(m, n))
			node_get(m, n->id)->is_known_server = true;
}

/* True for an address in standalone replication that is known only from its replicas' replies. */
static bool is_named_only_by_replicas(const struct model *m, const struct node *n)
{
	return model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION && !n->is_target &&
	       !has_replied(n) && !has_id(n) && n->lag_at_ms == 0;
}

/* A replica that restarts with a mistyped replicaof still loads the data of its real master. */
static bool is_known_only_by_data(const struct model *m, const struct node *n)
{
	const struct node *replica;
	bool found = false;

	if (!is_named_only_by_replicas(m, n))
		return false;
	for (size_t cursor = 0; (replica = next_follower(m, n, &cursor));) {
		if (had_link(replica))
			return false;
		found |= may_hold_data(replica);
	}
	return found;
}

bool node_may_be_mistyped(const struct model *m, const struct node *n)
{
	return n && (node_is_mere_address(m, n) || is_known_only_by_data(m, n));
}

bool node_is_named_by_one_replica(const struct model *m, const struct node *n)
{
	size_t cursor = 0;

	return n && is_named_only_by_replicas(m, n) && next_follower(m, n, &cursor) &&
	       !next_follower(m, n, &cursor);
}

/* --- who names an address --------------------------------------------------------------------- */

const struct node *node_named_as_master_by(const struct model *m, const struct node *n)
{
	const struct group *g;

	for (size_t cursor = 0; (g = next_group_for(m, n, &cursor));)
		for (size_t i = 0; i < g->view_count; i++)
			if (monitors(m, &g->views[i], n) && group_view_answers(m, &g->views[i]))
				return model_node(m, g->views[i].sentinel_id);
	return next_follower(m, n, &(size_t){0});
}

const struct node *node_named_by(const struct model *m, const struct node *n)
{
	const struct node *member = node_named_as_master_by(m, n);
	const struct group *g = model_group(m, n->group_id);
	const struct member_view *entry = g ? group_replica_view(g, n->id) : NULL;

	if (member || !entry)
		return member;
	return model_node(m, entry->sentinel_id);
}

bool node_is_stray_address(const struct model *m, const struct node *n)
{
	if (!n || n->group_id != 0 || !node_is_mere_address(m, n))
		return false;
	const struct node *member = node_named_as_master_by(m, n);

	return member && member->is_sentinel;
}

bool node_is_unproven_master(const struct model *m, const struct node *n)
{
	return node_is_mere_address(m, n) &&
	       model_deployment(m, n->deployment_id)->kind == KIND_REPLICATION &&
	       node_named_as_master_by(m, n);
}
