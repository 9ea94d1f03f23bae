/* Which of two masters of a plain set went on with the other's data, where nobody saw that happen. A promotion keeps the
 * id of the history before it as the second one (replication.c:shiftReplicationId), and so does a master that is
 * restarted with its data file from Redis 7.0 on. */
#include <string.h>

#include "model/failover/failovers.h"
#include "model/store.h"
#include "model/replication/second_master.h"

static bool is_id(const char *replid)
{
	return replid[strspn(replid, "0")] != '\0';
}

bool succession_changes(const struct info_facts *a, const struct info_facts *b)
{
	return a->role != b->role || (a->replica_count == 0) != (b->replica_count == 0) ||
	       strcmp(a->replid, b->replid) != 0 || strcmp(a->replid2, b->replid2) != 0;
}

/* A replica that was made a master on purpose went on as well: it counts where the replicas are. */
static bool went_on(const struct node *next, const struct node *old)
{
	const struct info_facts *a = &next->info, *b = &old->info;

	return a->role == ROLE_MASTER && b->role == ROLE_MASTER && a->replica_count > 0 &&
	       b->replica_count == 0 && is_id(a->replid2) &&
	       (strcmp(a->replid2, b->replid) == 0 || strcmp(a->replid2, b->replid2) == 0);
}

static void succeed(struct model *m, struct node *old, const struct node *next)
{
	old->successor_id = next->id;
	deployment_merge(m, old->deployment_id, next->deployment_id);
	deployment_get(m, old->deployment_id)->regroup = true;
}

void node_note_succession(struct model *m, struct node *n)
{
	const struct deployment *own = deployment_get(m, n->deployment_id);

	n->successor_id = 0;
	if (!own || own->kind != KIND_REPLICATION || n->info.role != ROLE_MASTER)
		return;
	for (size_t i = 0; i < m->node_count; i++) {
		struct node *other = m->nodes[i];
		const struct deployment *d =
		    other && !other->gone ? deployment_get(m, other->deployment_id) : NULL;

		if (!d || d->kind != KIND_REPLICATION || d->profile != own->profile || other == n)
			continue;
		if (went_on(other, n))
			succeed(m, n, other);
		else if (went_on(n, other))
			succeed(m, other, n);
		own = deployment_get(m, n->deployment_id);
	}
}

/* --- who stays behind ------------------------------------------------------------------------- */

/* The one that took over may have been replaced as well since: by the records from that place on, in order. */
static const struct node *last_successor(const struct model *m, uint32_t id, size_t from)
{
	id = model_node_resolve(m, id);
	for (size_t i = from; id != 0 && i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->step_ms[STEP_ROLE_MASTER] != 0 &&
		    model_node_resolve(m, f->old_master_id) == id)
			id = model_node_resolve(m, f->new_master_id);
	}
	return model_node(m, id);
}

/* Nobody saw it, but their histories tell. */
static bool is_outlived(const struct model *m, const struct node *n, const struct node **master)
{
	*master = last_successor(m, n->successor_id, 0);
	return *master && *master != n && node_says_master(*master);
}

bool left_behind_by(const struct model *m, const struct node *n, const struct node **master)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (!d || d->kind != KIND_REPLICATION)
		return false;
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->deployment_id != d->id || f->step_ms[STEP_ROLE_MASTER] == 0)
			continue;
		/* It took over itself since. */
		if (model_node_resolve(m, f->new_master_id) == n->id)
			return false;
		if (model_node_resolve(m, f->old_master_id) != n->id)
			continue;
		*master = last_successor(m, f->new_master_id, i + 1);
		/* A replica since, however late: as a master after that it was made one on purpose. */
		return f->demoted_ms == 0 && n->role_ms <= f->step_ms[STEP_ROLE_MASTER] &&
		       *master && *master != n;
	}
	return is_outlived(m, n, master);
}
