#include "intake/departures.h"

#include "model/store.h"

void legacy_release_target(const struct deployment *d, struct node *n)
{
	bool cluster_serves = d->cluster && !d->cluster->down && d->listed_ms > n->link.lost_ms;

	if (n->was_reset && node_connect_fails(n) && !node_has_slots(n) && cluster_serves)
		n->is_target = false;
}

static bool keeps_view(const struct model *m, const struct group *g, const struct node *n)
{
	if (node_replies(n) || g->peer_count == 0 ||
	    member_view_find(g->peers, g->peer_count, n->id))
		return true;
	return deployment_get(m, g->deployment_id)->listed_ms - n->claimed_ms <= m->leave_after_ms;
}

void legacy_drop_views(struct model *m, struct group *g)
{
	for (size_t i = g->view_count; i-- > 0 && g->view_count > 1;) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (!n || !keeps_view(m, g, n))
			group_view_remove(m, g, i);
	}
}

bool legacy_entry_has_ended(const struct model *m, const struct node *n, int64_t listed_ms)
{
	bool node_leaves =
	    !n->is_target && !n->is_sentinel && node_connect_fails(n) && n->claimed_ms <= listed_ms;

	return !node_leaves && m->now_ms - listed_ms > m->leave_after_ms;
}
