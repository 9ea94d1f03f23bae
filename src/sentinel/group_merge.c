/* Two deployments of Sentinels turn out to be one: what each Sentinel said of its masters stays. */
#include <stdlib.h>

#include "model/store.h"

/* Lists of members are by node id; the shorter way is to take them whole where there are none yet:
 * the next answer has them all. */
static void take_list(struct member_view **to, size_t *to_count, size_t *to_cap,
		      struct member_view **from, size_t *from_count, size_t *from_cap)
{
	if (*to_count > 0 || *from_count == 0)
		return;
	free(*to);
	*to = *from;
	*to_count = *from_count;
	*to_cap = *from_cap;
	*from = NULL;
	*from_count = *from_cap = 0;
}

static void take_views(struct model *m, struct group *to, struct group *from)
{
	for (size_t i = 0; i < from->view_count; i++) {
		const struct node *sentinel = node_get(m, from->views[i].sentinel_id);
		if (sentinel == NULL || group_view(to, sentinel->id) != NULL)
			continue;
		struct sentinel_view *v = group_view_obtain(m, to, sentinel);
		*v = from->views[i];
		v->sentinel_id = sentinel->id;
		from->views[i] = (struct sentinel_view){.sentinel_id = sentinel->id};
	}
}

void deployment_take_groups(struct model *m, struct deployment *keep, struct deployment *drop)
{
	if (keep->kind != KIND_SENTINEL || drop->kind != KIND_SENTINEL)
		return;
	for (size_t i = 0; i < drop->group_count; i++) {
		struct group *from = drop->groups[i], *to = group_obtain(m, keep, from->name);
		take_views(m, to, from);
		take_list(&to->replicas, &to->replica_count, &to->replica_cap, &from->replicas,
			  &from->replica_count, &from->replica_cap);
		take_list(&to->peers, &to->peer_count, &to->peer_cap, &from->peers,
			  &from->peer_count, &from->peer_cap);
		m->listener->group_goes(m, from, to);
		if (to->ckquorum_at_ms < from->ckquorum_at_ms) {
			to->ckquorum = from->ckquorum;
			to->ckquorum_from = from->ckquorum_from;
			to->ckquorum_at_ms = from->ckquorum_at_ms;
		}
	}
	keep->judge = true;
}
