/* Assigns nodes to replication groups according to the Sentinels' lists. */
#include "model/store.h"
#include "model/sentinel/reconcile.h"
#include "model/sentinel/sides.h"
#include "model/server_timing.h"

/* The Sentinels name a promoted replica this long after the end of the failover at the latest. */
#define SWITCH_WITHIN_MS (2 * SENTINEL_HELLO_MS + 1000)

/*
 * Returns the id of the selected replica once it reports the master role, even before
 * +switch-master; else 0.
 */
static uint32_t promoted_early(const struct model *m, const struct group *g)
{
	const struct failover *f = &g->failover;
	/* +failover-end comes before the leader's own +switch-master. Without a leader, none follows. */
	bool just_ended = f->phase == PHASE_ENDED && f->leader_id != 0 &&
			  m->now_ms - f->ended_ms < SWITCH_WITHIN_MS;
	if (f->role_master_ms == 0 || f->phase < PHASE_SELECTED ||
	    (f->phase > PHASE_RECONF && !just_ended))
		return 0;
	return model_node_resolve(m, f->selected_id);
}

/* Marks n as listed in two groups, unless both are names for the same master. */
static void mark_second_group(const struct model *m, const struct group *g, struct node *n)
{
	const struct group *other = model_group(m, n->group_id);
	if (other != NULL && other->master_id != g->master_id && g->master_id != 0)
		n->also_listed_in = g->id;
}

const struct node *group_real_master(const struct model *m, const struct sentinel_view *best,
				     const struct node *named)
{
	/* An INFO reply from before the switch still shows the old role. */
	if (!node_says_replica(named) || named->info_at_ms <= best->freed_ms)
		return named;
	const struct node *up = model_find_node(m, named->deployment_id, &named->info.master);
	return up != NULL && up->deployment_id == named->deployment_id && node_says_master(up)
		   ? up
		   : named;
}

/*
 * If the Sentinels monitor a replica, uses its master instead, unless that is already in a group.
 */
static void place_real_master(struct model *m, struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *named = node_get(m, g->master_id);
	struct node *real;
	if (best == NULL || named == NULL)
		return;
	real = node_get(m, group_real_master(m, best, named)->id);
	if (real == named || real->group_id != 0)
		return;
	g->master_id = real->id;
	group_member_add(m, g, real);
}

/* If Sentinels name different masters, compares them again: newer INFO may show which is right. */
static void recheck_disagreement(struct model *m, struct group *g)
{
	for (size_t i = 1; i < g->view_count; i++)
		if (!endpoint_equal(&g->views[i].facts.addr, &g->views[0].facts.addr)) {
			m->listener->views_differ(m, g);
			return;
		}
}

static void place_master(struct model *m, const struct deployment *d, struct group *g)
{
	sides_mark_foreign(m, g);
	recheck_disagreement(m, g);
	const struct sentinel_view *best = group_best_view(g);
	struct node *master = best != NULL ? group_master_by(m, g, best) : NULL;
	uint32_t early = promoted_early(m, g);
	struct node *named = master;
	if (group_sentinels_reject_us(m, g) && node_get(m, g->master_id) != NULL)
		master = node_get(m, g->master_id);
	if (early != 0)
		master = node_get(m, early);
	/* The node has rejoined in another deployment; the next SENTINEL MASTERS merges the two. */
	if (master != NULL && master->deployment_id != d->id)
		master = NULL;
	g->master_id = master != NULL ? master->id : 0;
	if (master != NULL && master->group_id == 0)
		group_member_add(m, g, master);
	if (named != NULL && named->group_id == 0 && named->deployment_id == d->id &&
	    group_sentinels_reject_us(m, g))
		group_member_add(m, g, named);
}

static void place_replicas(struct model *m, const struct deployment *d, struct group *g)
{
	struct node *master = node_get(m, g->master_id);
	for (size_t k = 0; k < g->replica_count; k++) {
		struct node *n = node_get(m, g->replicas[k].node_id);
		if (n != NULL && node_is_on_separate_side(m, g, n))
			continue;
		if (n != NULL && n->group_id == 0 && n->deployment_id == d->id)
			group_member_add(m, g, n);
		else if (n != NULL && n->group_id != g->id)
			mark_second_group(m, g, n);
	}
	for (size_t k = 0; k < g->member_count; k++) {
		struct node *n = node_get(m, g->member_ids[k]);
		/* If a member has not reported its master, assume the Sentinels' master. */
		if (n->id != g->master_id && n->upstream_id == 0 && !node_says_master(n))
			n->upstream_id = g->master_id;
	}
	if (master != NULL)
		master->upstream_id = 0;
}

/* Places a master and a Sentinel that have returned at addresses which no peer lists. */
static void place_returned(struct model *m, struct group *g)
{
	if (!group_has_sides(m, g))
		return;
	for (size_t i = 0; i < g->view_count; i++) {
		struct node *n = node_by_addr(m, &g->views[i].facts.addr);
		sentinel_leave_address(m, g, &g->views[i]);
		if (n != NULL && n->group_id == 0 && n->deployment_id == g->deployment_id &&
		    node_is_returned_master(m, g, n))
			group_member_add(m, g, n);
	}
}

/* Places masters first, so that a master is never assigned to another group as a replica. */
void groups_place_listed(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		place_master(m, d, d->groups[i]);
	for (size_t i = 0; i < d->group_count; i++)
		place_real_master(m, d->groups[i]);
	for (size_t i = 0; i < d->group_count; i++)
		place_replicas(m, d, d->groups[i]);
	for (size_t i = 0; i < d->group_count; i++)
		place_returned(m, d->groups[i]);
}

/* While the Sentinels reject redoubt, only the data nodes show the result of a failover. */
static bool follow_data_nodes(const struct model *m, struct group *g)
{
	const struct node *master = model_node(m, g->master_id), *next = reconcile_promoted(m, g);
	if (next == NULL && master != NULL)
		next = group_real_master(m, group_best_view(g), master);
	if (next == NULL || next == master || next->group_id != g->id)
		return false;
	g->master_id = next->id;
	return true;
}

void groups_look_for_masters(const struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->group_count && !d->regroup; i++) {
		struct group *g = d->groups[i];
		const struct sentinel_view *best = group_best_view(g);
		if (best != NULL && group_sentinels_reject_us(m, g)) {
			d->regroup = follow_data_nodes(m, g);
			continue;
		}
		const struct node *named = best != NULL ? node_by_addr(m, &best->facts.addr) : NULL;
		const struct node *real = named != NULL ? group_real_master(m, best, named) : NULL;
		d->regroup = real != named && real->id != model_node_resolve(m, g->master_id) &&
			     (real->group_id == 0 || real->group_id == g->id);
		/* The Sentinels have not adopted the replica that a lost leader promoted. */
		d->regroup |= real != NULL && real->group_id == g->id && real->id != g->master_id &&
			      g->master_id == g->failover.selected_id && promoted_early(m, g) == 0;
	}
}
