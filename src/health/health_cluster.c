/* What is wrong with a cluster as a whole: its slots, its state, and what its nodes say of each other. */
#include "health/health_private.h"

#include "model/cluster_state.h"
#include "model/server_config.h"
#include "verdict/cluster_doubts.h"
#include "verdict/cluster_lists.h"
#include "verdict/open_slots.h"

/* What a few say is told as theirs: the others serve. */
static void find_refusing_nodes(const struct model *m, const struct deployment *d,
				struct problems *list)
{
	struct cluster_words w;
	struct problem *p;

	cluster_words_of(m, d, &w);
	if (w.refusing == 0)
		return;
	p = problem_add(list, PROBLEM_NODES_REFUSE, w.witness, 0);
	p->count = (int64_t)w.refusing;
	p->of = (int64_t)w.nodes;
	p->health = w.owners_refusing > 0 ? HEALTH_CRITICAL : HEALTH_WARNING;
}

/* cluster.c:clusterUpdateState: with cluster-require-full-coverage no, the slots of a failed master are lost and
 * the others served. A node that counts them as failed and says ok is the proof. */
static void find_lost_slots(const struct model *m, const struct deployment *d,
			    struct problems *list)
{
	const struct node *n;
	size_t cursor = 0;

	while ((n = model_next_member(m, d->id, &cursor)))
		if (n->link.state == LINK_UP && n->cluster_info_at_ms != 0 &&
		    n->cluster_info.state_ok && n->cluster_info.slots_fail > 0) {
			problem_add(list, PROBLEM_SLOTS_LOST, NULL, 0)->count =
			    n->cluster_info.slots_fail;
			return;
		}
}

/* cluster_legacy.c:getPreferredEndpoint: a master without the name that it prefers sends clients to "?". */
static void find_nameless(const struct model *m, const struct deployment *d, struct problems *list)
{
	const struct node *first = NULL;
	int64_t count = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!n || !n->member || n->member->hostname[0] || n->member->slot_count == 0 ||
		    server_config_of(n, CONFIG_ENDPOINTS, NULL) != 1)
			continue;
		first = first ? first : n;
		count++;
	}
	if (first)
		problem_add(list, PROBLEM_REDIRECTS_NOWHERE, first, 0)->count = count;
}

/* cluster_legacy.c:clusterHandleSlaveFailover: of two masters with slots the one that is left is no majority. */
static void find_no_election(const struct model *m, const struct deployment *d,
			     struct problems *list)
{
	int64_t voting = 0, replicas = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!n || !n->member || n->member->slot_count == 0)
			continue;
		voting++;
		replicas += (int64_t)d->groups[i]->member_count - 1;
	}
	if (voting > 0 && voting < 3 && replicas > 0)
		problem_add(list, PROBLEM_NO_ELECTION, NULL, 0)->count = voting;
}

/* The nodes look for each other at the addresses in their nodes.conf, and all of those are old. */
static bool find_moved(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct problems *list)
{
	const struct node *stays = NULL, *first = NULL;
	int64_t count = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (n && cluster_has_moved(n, now_ms))
			first = count++ == 0 ? n : first;
		else if (n && node_answers(n))
			stays = n;
	}
	if (count < (stays ? 1 : 2))
		return false;
	problem_add(list, PROBLEM_NODES_MOVED, NULL, cluster_down_since(m, d))->other_id =
	    stays ? stays->id : first->id;
	return true;
}

/* The others list the old id without an address, so no row shows it. */
static void find_replaced_replica(const struct model *m, const struct deployment *d,
				  struct problems *list)
{
	const struct node *master = model_node(m, d->cluster->dead_id_master);
	const struct group *g = master ? model_group(m, master->group_id) : NULL;

	if (g && g->member_count == 1 && cluster_dead_id(m, d))
		problem_add(list, PROBLEM_REPLICA_REPLACED, master, 0);
}

static void find_half_open(const struct model *m, const struct deployment *d, struct problems *list)
{
	struct half_open_slot first;

	if (half_open_slots(m, d, &first, 1) > 0)
		problem_add(list, PROBLEM_SLOT_HALF_OPEN, NULL, first.slot->since_ms)->count =
		    first.slot->slot;
}

#define DOUBTS_LOOKED_AT 16

/* Of who refuses its clients that is told, and why stands below it. */
static void find_doubt(const struct model *m, const struct deployment *d, int64_t now_ms,
		       struct problems *list)
{
	struct cluster_doubt found[DOUBTS_LOOKED_AT];
	size_t count = cluster_doubts(m, d, now_ms, found, DOUBTS_LOOKED_AT);

	for (size_t i = 0; i < count && i < DOUBTS_LOOKED_AT; i++)
		if (!node_refuses_clients(found[i].by)) {
			problem_add(list, PROBLEM_NODE_DOUBTED, found[i].by,
				    found[i].claim->since_ms)
			    ->other_id = found[i].about->id;
			return;
		}
}

void find_cluster_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
			   struct problems *list)
{
	const struct cluster *c = d->cluster;

	if (!c || c->nodes_at_ms == 0)
		return;
	if (c->down) {
		if (!find_moved(m, d, now_ms, list))
			problem_add(list, PROBLEM_CLUSTER_DOWN, NULL, cluster_down_since(m, d));
	} else {
		find_lost_slots(m, d, list);
		find_refusing_nodes(m, d, list);
	}
	if (c->assigned < SLOT_COUNT)
		problem_add(list, PROBLEM_SLOTS_UNCOVERED, NULL, 0)->count =
		    (int64_t)(SLOT_COUNT - c->assigned);
	find_version_clash(m, d, list);
	find_nameless(m, d, list);
	find_no_election(m, d, list);
	find_replaced_replica(m, d, list);
	find_half_open(m, d, list);
	find_doubt(m, d, now_ms, list);
}

void find_cluster_refusal(const struct model *m, const struct node *n, bool is_master,
			  struct problems *list)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	/* While the cluster is down all say so, and it is told once. */
	if (!d || !d->cluster || d->cluster->down || !node_refuses_clients(n))
		return;
	if (cluster_is_alone(d, n)) {
		problem_add(list, PROBLEM_ALONE, n, 0);
		return;
	}
	problem_add(list, PROBLEM_REFUSES_ALL, n, 0)->health =
	    is_master && n->member && n->member->slot_count > 0 ? HEALTH_CRITICAL : HEALTH_WARNING;
}
