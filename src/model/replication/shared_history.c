#include "model/replication/shared_history.h"

#include <string.h>

#include "model/store.h"

/* Shards that were filled from one snapshot share a history too, but serve different keys. */
static bool may_share(const struct node *n)
{
	return !n->is_sentinel && !n->member && n->info.mode != MODE_CLUSTER &&
	       !n->info.is_active_replica;
}

/* The lineage has the two ids of the last reply, and the earlier ones that redoubt has seen. */
static bool have_common_id(const struct node *a, const struct node *b)
{
	const struct data_set *ours = &a->copy.held;

	for (size_t i = 0; i < ours->depth; i++)
		if (data_set_reach(&b->copy.held, ours->lineage[i].stream))
			return true;
	return false;
}

bool servers_share_history(const struct node *a, const struct node *b)
{
	bool is_one_process = a == b || (a->run_id[0] && strcmp(a->run_id, b->run_id) == 0);

	if (is_one_process || !may_share(a) || !may_share(b))
		return false;
	return (a->family != 0 && a->family == b->family) || have_common_id(a, b);
}

static bool masters_share_history(const struct node *a, const struct node *b)
{
	return a->info.role == ROLE_MASTER && b->info.role == ROLE_MASTER &&
	       servers_share_history(a, b);
}

bool group_shares_history(const struct model *m, const struct group *g, const struct node *n)
{
	FOR_EACH_MEMBER(member, m, g)
		if (servers_share_history(member, n))
			return true;
	return false;
}

/* A peer in the same deployment matters more than a copy elsewhere. */
static void offer_peer(const struct model *m, struct node *n, const struct node *peer)
{
	const struct node *known = shared_history_peer(m, n);

	if (!known || known->deployment_id != n->deployment_id)
		n->history_peer_id = peer->id;
}

void shared_history_observe(struct model *m, struct node *n)
{
	if (n->info.role != ROLE_MASTER || !may_share(n))
		return;
	for (size_t i = 0; i < m->node_count; i++) {
		struct node *other = m->nodes[i];

		if (!other || other->gone || !masters_share_history(n, other))
			continue;
		offer_peer(m, n, other);
		offer_peer(m, other, n);
	}
}

static bool is_related_only_by_family(const struct model *m, const struct node *n)
{
	if (n->family == 0)
		return false;
	FOR_EACH_MODEL_NODE(other, m)
		if (other != n && other->family == n->family && !have_common_id(n, other))
			return true;
	return false;
}

void shared_history_set_family(struct model *m, uint32_t node_id, int64_t family)
{
	struct node *n = node_get(m, node_id);

	if (!n || n->family == family)
		return;
	bool has_mattered = is_related_only_by_family(m, n);

	n->family = family;
	if (!has_mattered && !is_related_only_by_family(m, n))
		return;
	shared_history_observe(m, n);
	m->changed |= TOPIC_HEALTH;
	m->log_imports++; /* a replay cannot repeat this, so it needs a key frame */
}

const struct node *shared_history_peer(const struct model *m, const struct node *n)
{
	const struct node *peer = model_node(m, n->history_peer_id);

	return peer && node_answers(peer) && masters_share_history(n, peer) ? peer : NULL;
}
