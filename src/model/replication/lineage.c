/*
 * Infers from replication ids which of two standalone masters replaced the other, if redoubt did
 * not see the failover. A promotion keeps the previous id as replid2
 * (replication.c:shiftReplicationId). From Redis 7.0 on, so does a master that restarts with its
 * data file.
 */
#include <string.h>

#include "model/failover/failovers.h"
#include "model/sentinel/unlisted.h"
#include "model/store.h"

bool succession_changes(const struct info_facts *a, const struct info_facts *b)
{
	return a->role != b->role || (a->replica_count == 0) != (b->replica_count == 0) ||
	       strcmp(a->replid, b->replid) != 0 || strcmp(a->replid2, b->replid2) != 0;
}

/*
 * True if `next` continues the history of `old`, and only `next` has replicas. The second condition
 * excludes a replica that was detached on purpose.
 */
static bool is_successor(const struct node *next, const struct node *old)
{
	const struct info_facts *a = &next->info, *b = &old->info;
	bool continues = replid_is_set(a->replid2) && (strcmp(a->replid2, b->replid) == 0 ||
						       strcmp(a->replid2, b->replid2) == 0);

	return a->role == ROLE_MASTER && b->role == ROLE_MASTER && continues &&
	       a->replica_count > 0 && b->replica_count == 0;
}

static void set_successor(struct model *m, struct node *old, const struct node *next)
{
	old->successor_id = next->id;
	deployment_merge(m, old->deployment_id, next->deployment_id);
	deployment_get(m, old->deployment_id)->regroup = true;
}

void node_note_succession(struct model *m, struct node *n)
{
	const struct deployment *own = deployment_get(m, n->deployment_id);
	struct node *up = n->info.role == ROLE_REPLICA ? node_by_addr(m, &n->info.master) : NULL;
	const struct node *successor;

	n->successor_id = 0;
	/* Somebody has undone the promotion. */
	if (up && up->replaced_by != 0 && left_behind_by(m, up, &successor) && successor == n)
		up->replaced_by = 0;
	if (!own || own->kind != KIND_REPLICATION || n->info.role != ROLE_MASTER)
		return;
	for (size_t i = 0; i < m->node_count; i++) {
		struct node *other = m->nodes[i];
		const struct deployment *d = other ? deployment_get(m, other->deployment_id) : NULL;

		if (!d || d->kind != KIND_REPLICATION || d->profile != own->profile || other == n)
			continue;
		if (is_successor(other, n))
			set_successor(m, n, other);
		else if (is_successor(n, other))
			set_successor(m, other, n);
		own = deployment_get(m, n->deployment_id);
	}
}

/* --- replaced masters ------------------------------------------------------------------------- */

/*
 * Follows the failover records from index `from` on, because the successor may have been replaced
 * too.
 */
static const struct node *last_successor(const struct model *m, uint32_t id, size_t from,
					 int64_t since_ms)
{
	id = model_node_resolve(m, id);
	for (size_t i = from; id != 0 && i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->step_ms[STEP_ROLE_MASTER] != 0 && f->step_ms[STEP_ROLE_MASTER] > since_ms &&
		    model_node_resolve(m, f->old_master_id) == id)
			id = model_node_resolve(m, f->new_master_id);
	}
	return model_node(m, id);
}

void node_note_replacement(struct model *m, struct node *n, enum role role)
{
	const struct node *master;

	if (role == ROLE_REPLICA) {
		n->replaced_by = 0;
	} else if (n->info_at_ms == 0 && left_behind_by(m, n, &master)) {
		n->replaced_by = master->id;
		n->replaced_ms = m->now_ms;
	}
}

/* True if the replication ids show that n was replaced, in a failover that redoubt did not see. */
static bool has_inferred_successor(const struct model *m, const struct node *n,
				   const struct node **master)
{
	*master = last_successor(m, n->successor_id, 0, INT64_MIN);
	return *master && *master != n && node_says_master(*master);
}

bool node_was_master(const struct node *n)
{
	return n->info_at_ms != 0 ? n->info.role == ROLE_MASTER : n->replaced_by != 0;
}

bool left_behind_by(const struct model *m, const struct node *n, const struct node **master)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (!d || d->kind != KIND_REPLICATION)
		return false;
	if (n->replaced_by != 0 && !node_says_replica(n)) {
		*master = last_successor(m, n->replaced_by, 0, n->replaced_ms);
		return *master && *master != n;
	}
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->deployment_id != d->id || f->step_ms[STEP_ROLE_MASTER] == 0 ||
		    !failover_is_tracked(f))
			continue;
		/* n was promoted more recently than it was replaced, unless the next failover has
		 * no record yet. */
		if (model_node_resolve(m, f->new_master_id) == n->id) {
			*master = model_node(m, n->successor_id);
			return *master && node_says_master(*master) && is_successor(*master, n) &&
			       strcmp((*master)->info.replid2, n->info.replid) == 0;
		}
		if (model_node_resolve(m, f->old_master_id) != n->id)
			continue;
		*master = last_successor(m, f->new_master_id, i + 1, INT64_MIN);
		/* If n has been a replica since that failover, it is now a master on purpose. */
		return f->demoted_ms == 0 && n->role_ms <= f->step_ms[STEP_ROLE_MASTER] &&
		       *master && *master != n;
	}
	return has_inferred_successor(m, n, master);
}
