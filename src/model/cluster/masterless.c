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
