#include "model/sentinel/unlisted.h"

#include "model/sentinel/sides.h"
#include "model/store.h"

/* A Sentinel may have seen the promotion before redoubt started. */
static int64_t master_since(const struct group *g, const struct node *n)
{
	int64_t since_ms = n->role_ms;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct member_view *v =
		    member_view_find(g->views[i].replicas, g->views[i].replica_count, n->id);

		if (v && v->facts.role_reported == ROLE_MASTER &&
		    v->facts.role_reported_time_ms > v->at_ms - since_ms &&
		    v->facts.role_reported_time_ms > 0)
			since_ms = v->at_ms - v->facts.role_reported_time_ms;
	}
	return since_ms;
}

/* True if `master` got its role after n did, and before its own restart. Uptimes are rounded. */
static bool was_succeeded(const struct group *g, const struct node *n, const struct node *master)
{
	return master->role_ms > master_since(g, n) &&
	       (master->info_at_ms - master->role_ms) / 1000 - 1 > master->info.uptime_s;
}

/* True for a new server that clients have filled with as many keys as n has: it did not restart. */
static bool is_copy_of(const struct node *master, const struct node *n)
{
	int64_t lasting_keys = n->copy.held.keys - n->copy.held.expiring;
	bool is_new = master->joined_ms > n->role_ms && node_started_ms(master) > n->role_ms;

	if (!is_new || master->info.keys_loaded != 0)
		return false;
	return lasting_keys > 0 && master->info.keys >= lasting_keys;
}

bool node_promoted_before_restart(const struct group *g, const struct node *n,
				  const struct node *master)
{
	const struct info_facts *own = &n->info, *other = &master->info;
	bool was_promoted =
	    own->role == ROLE_MASTER && replid_is_set(own->replid2) && own->replicated_bytes != 0;
	bool started_as_master = other->role == ROLE_MASTER && other->replicated_bytes <= 0;
	bool is_related =
	    strcmp(other->replid2, own->replid) == 0 || strcmp(other->replid, own->replid2) == 0;

	if (!was_promoted || !started_as_master || is_related || is_copy_of(master, n) ||
	    was_succeeded(g, n, master))
		return false;
	return other->uptime_s >= 0 &&
	       (master->info_at_ms - master_since(g, n)) / 1000 > other->uptime_s;
}

static bool may_replace_master(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = g && g->view_count > 0 ? model_node(m, g->master_id) : NULL;

	if (!master || n->deployment_id != g->deployment_id || n->info.role != ROLE_MASTER ||
	    (!replid_is_set(n->info.replid2) && n->info.replica_count == 0) ||
	    strcmp(master->info.replid2, n->info.replid) == 0)
		return false;
	if (node_is_on_separate_side(m, g, n))
		return false;
	return !node_answers(master) || node_promoted_before_restart(g, n, master);
}

/*
 * Returns the group of d in which the target n was promoted lately, if its master is down and its
 * Sentinels list no replica. The remaining replicas still have the history that n continues.
 */
static struct group *group_of_origin(const struct model *m, const struct deployment *d,
				     const struct node *n)
{
	if (!n->is_target || n->info.role != ROLE_MASTER || !replid_is_set(n->info.replid2))
		return NULL;
	for (size_t i = 0; i < d->member_count; i++) {
		const struct node *other = member_at(m, d, i),
				  *up = model_node(m, other->upstream_id);
		struct group *g = up && up->said_down ? group_get(m, up->group_id) : NULL;

		if (g && node_is_master_of(m, up, g) && g->view_count > 0 &&
		    group_best_view(g)->facts.num_slaves == 0 &&
		    strcmp(other->info.replid, n->info.replid2) == 0 &&
		    other->info.backlog_first_byte_offset <= n->info.second_repl_offset)
			return g;
	}
	return NULL;
}

bool deployments_merge_promoted(struct model *m)
{
	for (size_t i = 0; i < m->deployment_count; i++) {
		const struct deployment *own = m->deployments[i];
		const struct node *n =
		    !own->gone && own->kind == KIND_REPLICATION && own->group_count == 1
			? model_node(m, own->groups[0]->master_id)
			: NULL;

		for (size_t k = 0; n && k < m->deployment_count; k++) {
			const struct deployment *d = m->deployments[k];

			if (d->gone || d->kind != KIND_SENTINEL || d->profile != own->profile ||
			    !group_of_origin(m, d, n))
				continue;
			deployment_merge(m, d->id, own->id);
			deployment_get(m, n->deployment_id)->regroup = true;
			return true;
		}
	}
	return false;
}

void groups_place_unlisted(struct model *m, struct deployment *d, const uint32_t *old_groups)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i), *upstream = node_get(m, n->upstream_id);
		struct group *g = group_get(m, n->group_id != 0 ? n->group_id : old_groups[i]);

		g = g ? g : group_of_origin(m, d, n);
		/* The master that a failover has just replaced is not its own successor. */
		if (g && n->group_id == 0 && n->id != g->led_by && may_replace_master(m, g, n))
			group_member_add(m, g, n);
		else if (g && upstream && upstream->group_id == 0 && upstream->id != g->led_by &&
			 may_replace_master(m, g, upstream))
			group_member_add(m, g, upstream);
	}
}

bool node_replaces_master(const struct model *m, const struct node *n)
{
	return n->link.state != LINK_FAILED &&
	       may_replace_master(m, model_group(m, n->group_id), n);
}
