#include "model/replication/shared_history.h"

#include <string.h>

#include "model/sentinel/unlisted.h"
#include "model/store.h"

/* Shards that were filled from one snapshot share a history too, but serve different keys. */
static bool may_share(const struct node *n)
{
	return !n->is_sentinel && n->info.role == ROLE_MASTER && n->info.mode != MODE_CLUSTER &&
	       !n->info.is_active_replica && n->info_at_ms != 0;
}

/* A promotion, and from Redis 7.0 on a start from a snapshot, keep the previous id as replid2. */
static bool continues(const struct info_facts *a, const struct info_facts *b)
{
	return a->second_repl_offset > 0 && replid_is_set(a->replid2) &&
	       (strcmp(a->replid2, b->replid) == 0 || strcmp(a->replid2, b->replid2) == 0);
}

bool masters_share_history(const struct node *a, const struct node *b)
{
	return a != b && may_share(a) && may_share(b) &&
	       (continues(&a->info, &b->info) || continues(&b->info, &a->info));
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
	if (!may_share(n))
		return;
	for (size_t i = 0; i < m->node_count; i++) {
		struct node *other = m->nodes[i];

		if (!other || other->gone || !masters_share_history(n, other))
			continue;
		offer_peer(m, n, other);
		offer_peer(m, other, n);
	}
}

const struct node *shared_history_peer(const struct model *m, const struct node *n)
{
	const struct node *peer = model_node(m, n->history_peer_id);

	return peer && node_answers(peer) && masters_share_history(n, peer) ? peer : NULL;
}
