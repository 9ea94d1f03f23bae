/*
 * Plans the steps that outlast the problem that they follow. Each is derived from what is still
 * undone, so it stays in the plan while the deployment is healthy again.
 */
#include "analysis/plan/plan_private.h"

#include "analysis/clients/client_recovery.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/replication/redundancy.h"
#include "model/cluster/cluster_state.h"
#include "model/contact.h"
#include "model/majority.h"
#include "model/rewrite_policy.h"
#include "model/server_kind.h"

/* No server tells a standalone group's clients about their new master. */
static void redirect_clients(struct chain c)
{
	c.phase = PLAN_WRITES;
	if (client_recovery_needs_redirect(c.p->m, c.g, c.p->now_ms))
		chain_add(&c, STEP_REDIRECT, c.future, model_node(c.p->m, c.g->comeback.left_id));
}

static bool has_replica_for_each_shard(const struct planner *p)
{
	size_t replicas = 0;

	FOR_EACH_NODE(n, p->m, p->d->id)
		replicas += server_is_replica(n);
	return replicas >= p->d->cluster->owner_count;
}

/* A shard that never had a replica may be meant to have none, and an empty master to get slots. */
static void move_spare_replica(struct chain c)
{
	const struct model *m = c.p->m;
	const struct redundancy *r = &c.g->redundancy;
	bool wants_none = redundancy_wanted(c.g) == 0 && (r->is_configured || r->accepted_ms != 0);
	struct spare_replica spare;

	if (c.g->member_count != 1 || wants_none || !shard_lacks_replica(m, c.g) ||
	    !spare_replica_find(m, c.g, &spare) || slots_are_migrating(m, c.p->d))
		return;
	/* The replica would dial the wrong address. */
	if (c.p->has_kind[PROBLEM_ANNOUNCES_WRONG])
		return;
	/* A replica without a link may just have been moved. */
	if (spare.master && !server_is_linked(spare.node))
		return;
	if (shard_has_lost_replica(m, c.g) || (spare.master && has_replica_for_each_shard(c.p)))
		plan_new_replica(&c);
}

static void forget_replaced_replica(struct chain c)
{
	c.phase = PLAN_CLEANUP;
	if (c.p->d->cluster->dead_id_master == c.future->id && cluster_dead_id(c.p->m, c.p->d)[0])
		chain_add(&c, STEP_FORGET_ID, c.future, NULL);
}

/* INFO counts good replicas only if the setting is on. */
static int64_t min_replicas_of(const struct node *n)
{
	bool is_known;
	int64_t value = server_config_of(n, CONFIG_MIN_REPLICAS, &is_known);

	if (n->info.good_replicas == FACT_UNKNOWN)
		return 0;
	return is_known ? value : FACT_UNKNOWN;
}

int64_t min_replicas_to_restore(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t least = 0;

	if (!master || !node_says_master(master) || master->info.errors_noreplicas <= 0 ||
	    min_replicas_of(master) == FACT_UNKNOWN)
		return 0;
	FOR_EACH_MEMBER(n, m, g) {
		if (n == master || !server_is_replica(n))
			continue;
		if (min_replicas_of(n) <= min_replicas_of(master))
			return 0;
		least = least == 0 || min_replicas_of(n) < least ? min_replicas_of(n) : least;
	}
	return redundancy_healthy(m, g) >= least ? least : 0;
}

static void restore_min_replicas(struct chain c)
{
	if (min_replicas_to_restore(c.p->m, c.g) > 0)
		chain_add(&c, STEP_RESTORE_MIN_REPLICAS, c.future, NULL);
}

/* A server that still has to change its role gets that step first. */
static void save_roles(struct chain c)
{
	c.phase = PLAN_CLEANUP;
	if (c.p->d->kind != KIND_REPLICATION || !node_says_master(c.future) ||
	    model_rewrite_policy(c.p->m, c.p->d->id) == REWRITE_NEVER)
		return;
	FOR_EACH_MEMBER(n, c.p->m, c.g)
		if (node_answers(n) && role_is_unsaved(n) &&
		    (n == c.future || (node_says_replica(n) && n->upstream_id == c.future->id)))
			chain_add(&c, STEP_SAVE_ROLE, n, NULL);
}

static void remind_of(const struct chain *c, enum plan_form form, const struct node *n,
		      struct problem about)
{
	struct draft *step;

	if (chain_problem(c, about.kind, NULL))
		return; /* it has its own step */
	step = chain_add(c, form, n, NULL);
	about.deployment_id = step->about.deployment_id;
	about.group_id = step->about.group_id;
	about.node_id = n->id;
	step->about = about;
}

static void end_past_obstacle(struct chain c)
{
	const struct past_obstacle *o = &c.g->past_obstacle;
	const struct node *barred = model_node(c.p->m, o->barred_id);
	int64_t majority = (int64_t)majority_of(group_sentinels_known(c.p->m, c.g));

	c.phase = PLAN_CLEANUP;
	if (!node_says_master(c.future))
		return;
	if (barred && node_answers(barred))
		remind_of(&c, STEP_ALLOW_PROMOTION, barred,
			  (struct problem){.kind = barred->member ? PROBLEM_REPLICAS_BARRED
								  : PROBLEM_NO_CANDIDATE});
	if (o->quorum > majority)
		remind_of(&c, STEP_LOWER_QUORUM, c.future,
			  (struct problem){.kind = PROBLEM_QUORUM_TOO_HIGH,
					   .needed = o->quorum,
					   .of = majority});
}

/* A provider looks after its own cluster, and a new cluster is not complete yet. */
static bool operator_tends_cluster(const struct planner *p)
{
	return p->d->cluster && !p->d->cluster->down && !cluster_is_forming(p->d, p->now_ms) &&
	       !deployment_failover_owner(p->m, p->d);
}

void plan_follow_ups(struct planner *p)
{
	bool tends_cluster = operator_tends_cluster(p);

	for (size_t i = 0; !contact_is_lost(p->d) && i < p->d->group_count; i++) {
		struct chain c = {.p = p, .g = p->d->groups[i], .phase = PLAN_REDUNDANCY};

		c.future = chain_master(&c);
		if (!c.future)
			continue;
		redirect_clients(c);
		restore_min_replicas(c);
		save_roles(c);
		end_past_obstacle(c);
		if (tends_cluster) {
			move_spare_replica(c);
			forget_replaced_replica(c);
		}
	}
}
