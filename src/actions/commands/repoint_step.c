/* Plans a :repoint for a step of the recovery plan, which has already chosen the master. */
#include "actions/commands/repoint_private.h"

#include "actions/commands/nodes.h"
#include "model/sentinel/sides.h"
#include "model/switchover/unfinished_switchover.h"
#include "analysis/state/server_state.h"

static void refuse(struct repoint_plan *p, enum repoint_obstacle obstacle, const struct node *n)
{
	p->obstacle = obstacle;
	p->obstacle_id = n->id;
}

static void add_server(const struct model *m, struct repoint_plan *p, const struct node *n)
{
	size_t *count = n->is_sentinel ? &p->sentinel_count : &p->replica_count;

	if (!address_is_valid_at(m, model_node(m, p->master_id), n))
		refuse(p, REPOINT_ADDRESS, n);
	else if (*count == REPOINT_SERVERS_MAX)
		refuse(p, REPOINT_TOO_MANY, n);
	else
		(n->is_sentinel ? p->sentinels : p->replicas)[(*count)++] = n->id;
}

/* A second master keeps its data until its own step, and a chain of replicas stays as it is. */
static void add_member(const struct model *m, const struct node *master, const struct node *n,
		       struct repoint_plan *p)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	bool is_linked = upstream && server_was_linked(n);
	bool is_with_monitored = n->id == p->monitored_id || n->upstream_id == p->monitored_id;

	if (is_linked && !node_says_master(master) && !node_answers(upstream) &&
	    !answer_is_off(upstream))
		refuse(p, REPOINT_STILL_LINKED, upstream);
	if (n->also_listed_in != 0)
		refuse(p, REPOINT_FOREIGN, n);
	if (n != master && upstream != master && address_is_valid_at(m, master, n) &&
	    (is_with_monitored || (node_says_replica(n) && !is_linked)))
		add_server(m, p, n);
}

static void add_group(const struct model *m, const struct group *g, const struct node *master,
		      struct repoint_plan *p)
{
	p->epoch = repoint_epoch(g);
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (!side_needs_consent(m, g, v))
			add_server(m, p, model_node(m, v->sentinel_id));
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n))
			add_member(m, master, n, p);
	if (p->sentinel_count == 0 && master->watchers > 0)
		refuse(p, REPOINT_NO_SENTINEL, master);
	if (reconcile_sentinels_promote(m, g))
		refuse(p, REPOINT_FAILOVER_RUNS, master);
	if (group_has_unfinished_switchover(m, g))
		refuse(p, REPOINT_UNFINISHED, master);
}

void repoint_plan_for(const struct model *m, const struct group *g, const struct action_context *on,
		      struct repoint_plan *p)
{
	bool attaches = on->step.intent == INTENT_ATTACH;
	const struct node *n = model_node(m, on->step.node_id);
	const struct node *master = attaches ? model_node(m, on->step.target_id) : n;

	repoint_plan_of(m, g, p);
	if (!on->step.intent ||
	    (on->step.intent == INTENT_STEP && p->obstacle == REPOINT_POSSIBLE &&
	     p->master_id == on->step.node_id))
		return;
	*p = (struct repoint_plan){.obstacle = REPOINT_NOT_NEEDED};
	if (!g || !n || !master || !node_answers(n) || !node_answers(master))
		return;
	if (attaches && !node_says_master(master))
		return;
	*p = (struct repoint_plan){.kind = node_says_master(master) ? MISMATCH_PROMOTED
								    : MISMATCH_FORGOTTEN,
				   .master_id = master->id,
				   .monitored_id = attaches ? n->id : g->master_id};
	if (attaches)
		add_server(m, p, n);
	else if (on->step.intent == INTENT_STEP)
		add_group(m, g, master, p);
}
