#include "intake/departures.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/membership/membership.h"
#include "analysis/replication/redundancy.h"
#include "model/cluster/reset.h"
#include "model/retired_targets.h"
#include "model/store.h"

static void note_monitored(struct model *m, uint32_t node_id, int64_t at_ms)
{
	struct node *n = node_get(m, node_id);

	if (n && at_ms > n->monitored_ms)
		n->monitored_ms = at_ms;
}

static void update_entries(struct model *m, const struct group *g, struct member_view *entries,
			   size_t *count)
{
	for (size_t i = *count; i-- > 0;) {
		const struct node *n = model_node(m, entries[i].node_id);

		note_monitored(m, entries[i].node_id, entries[i].at_ms);
		if (n && !membership_entry_has_ended(m, g, n, entries[i].at_ms))
			continue;
		memmove(&entries[i], &entries[i + 1], (--*count - i) * sizeof(*entries));
		deployment_get(m, g->deployment_id)->regroup = true;
	}
}

static bool view_has_ended(const struct model *m, const struct group *g,
			   const struct sentinel_view *v)
{
	const struct node *n = model_node(m, v->sentinel_id);

	if (!n)
		return true;
	return node_is_unresponsive(n) && !member_view_find(g->peers, g->peer_count, n->id) &&
	       membership_entry_has_ended(m, g, n, v->at_ms);
}

static void update_views(struct model *m, struct deployment *d, struct group *g)
{
	bool group_has_ended = membership_group_has_ended(m, g);

	for (size_t i = g->view_count; i-- > 0;) {
		struct sentinel_view *v = &g->views[i];

		note_monitored(m, v->sentinel_id, v->at_ms);
		note_monitored(m, g->master_id, v->at_ms);
		if (group_has_ended || view_has_ended(m, g, v)) {
			group_view_remove(m, g, i);
			d->judge = true;
		} else if (!v->is_outvoted && membership_is_outvoted(m, g, v)) {
			v->is_outvoted = true;
			d->regroup = true;
		}
	}
}

static void remove_member(struct model *m, struct deployment *d, struct node *n)
{
	cluster_moves_end(m, d, n);
	log_node_left(m, n);
	if (n->is_target)
		retired_target_add(m, n);
	node_remove(m, n);
	m->changed |= TOPIC_HEALTH;
}

/* Judges all members first, because the verdict on a replica can depend on its master. */
static void remove_members(struct model *m, struct deployment *d)
{
	uint32_t *ids;
	size_t count = membership_find_departed(m, d, &ids);

	for (size_t i = 0; i < count; i++)
		redundancy_note_departure(m, model_node(m, ids[i]));
	for (size_t i = 0; i < count; i++)
		remove_member(m, d, node_get(m, ids[i]));
	if (count > 0)
		cluster_state_received(m, d);
	free(ids);
}

static void release_detached_targets(const struct model *m, struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (n->group_id != 0 && node_is_detached_target(m, n))
			d->regroup = true;
}

static void remove_members_of_old_recording(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->member_count;) {
		struct node *n = member_at(m, d, i);

		legacy_release_target(d, n);
		if (membership_ended_in_1_5(m, n))
			remove_member(m, d, n);
		else
			i++;
	}
	for (size_t i = 0; i < d->group_count; i++)
		legacy_drop_views(m, d->groups[i]);
}

void departures_apply(struct model *m, struct deployment *d)
{
	if (m->rules < RULES_1_6) {
		remove_members_of_old_recording(m, d);
		return;
	}
	for (size_t i = 0; d->kind == KIND_SENTINEL && i < d->group_count; i++) {
		struct group *g = d->groups[i];

		update_entries(m, g, g->replicas, &g->replica_count);
		update_entries(m, g, g->peers, &g->peer_count);
		update_views(m, d, g);
	}
	release_detached_targets(m, d);
	remove_members(m, d);
}
