#include "model/cluster/masterless.h"

#include <string.h>

#include "model/store.h"

bool node_replicates_lost_owner(const struct model *m, const struct node *n)
{
	const struct deployment *d = n && n->member ? model_deployment(m, n->deployment_id) : NULL;

	return d && d->cluster && d->cluster->lost_owner_slots > 0 &&
	       strcmp(n->member->master_id, d->cluster->lost_owner) == 0;
}

static bool lacks_master_address(const struct model *m, const struct node *n)
{
	if (!n->member || !(n->member->flags & CFLAG_SLAVE))
		return false;
	const struct node *master = node_by_key(m, "cluster:", n->member->master_id);

	return !master || !master->member || (master->member->flags & CFLAG_NOADDR);
}

bool masterless_correct_role(const struct model *m, const struct node *n, struct info_facts *f)
{
	/* A process that has replicated, or has replicas, was promoted instead. */
	if (m->rules < RULES_1_8 || f->role != ROLE_MASTER || f->replicated_bytes > 0 ||
	    f->replica_count > 0 || !lacks_master_address(m, n))
		return false;
	f->role = ROLE_REPLICA;
	f->master_link_up = 0;
	f->master_link_down_s = -1;
	return true;
}

/* Returns the deployment of n's upstream, if that is a cluster node that knows only itself. */
static struct deployment *lone_upstream(struct model *m, const struct node *n)
{
	const struct node *upstream = node_by_addr(m, &n->info.master);
	struct deployment *d = upstream ? deployment_get(m, upstream->deployment_id) : NULL;

	if (!d || d->kind != KIND_CLUSTER || d->member_count != 1 || !node_answers(upstream))
		return NULL;
	return strcmp(upstream->info.replid, n->info.replid) == 0 ? d : NULL;
}

static void join_upstream(struct model *m, struct deployment *d)
{
	m->scope = d->profile;
	FOR_EACH_NODE(n, m, d->id) {
		struct deployment *lone =
		    node_replicates_lost_owner(m, n) && n->info.master_link_up == 1
			? lone_upstream(m, n)
			: NULL;

		if (lone && lone != d) {
			deployment_absorb(m, d, lone);
			return;
		}
	}
}

void masterless_join_upstreams(struct model *m)
{
	for (size_t i = 0; m->rules >= RULES_1_8 && i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];

		if (!d->gone && d->cluster && d->cluster->lost_owner_slots > 0)
			join_upstream(m, d);
	}
}
