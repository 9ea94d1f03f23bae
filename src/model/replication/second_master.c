#include "model/replication/second_master.h"

#include <string.h>

#include "model/failover/failovers.h"
#include "model/store.h"
#include "model/copies/copy_record.h"
#include "model/phase.h"
#include "model/server_timing.h"

/* A promotion keeps the old replication id as the second one, up to the offset at which the promoted
 * one began a history of its own: replication.c:shiftReplicationId. */
static bool parted_at(const struct node *promoted, const struct node *other, int64_t *offset)
{
	if (promoted->info.second_repl_offset == FACT_UNKNOWN || promoted->info.second_repl_offset <= 0 ||
	    promoted->info.replid2[0] == '\0' ||
	    strcmp(promoted->info.replid2, other->info.replid) != 0)
		return false;
	*offset = promoted->info.second_repl_offset - 1;
	return true;
}

int64_t stray_bytes(const struct node *stray, const struct node *master)
{
	int64_t offset;
	if (stray->info_at_ms == 0 || master->info_at_ms == 0 ||
	    stray->info.master_repl_offset == FACT_UNKNOWN ||
	    (!parted_at(master, stray, &offset) && !parted_at(stray, master, &offset)))
		return FACT_UNKNOWN;
	return stray->info.master_repl_offset > offset ? stray->info.master_repl_offset - offset : 0;
}

/* When the one that became master last said so first. */
static int64_t both_since(const struct model *m, const struct node *a, const struct node *b)
{
	int64_t since = a->role_ms > b->role_ms ? a->role_ms : b->role_ms;
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		uint32_t old = model_node_resolve(m, f->old_master_id),
			 now = model_node_resolve(m, f->new_master_id);
		if (f->step_ms[STEP_ROLE_MASTER] == 0 ||
		    !((old == a->id && now == b->id) || (old == b->id && now == a->id)))
			continue;
		return f->step_ms[STEP_ROLE_MASTER];
	}
	return since;
}

bool group_promotes(const struct model *m, const struct group *g, const struct node *n)
{
	const struct failover *f = &g->failover;
	const struct node *master = model_node(m, g->master_id);
	/* A leader goes on with its failover if a later one has returned to the old master. */
	if (master != NULL && node_says_master(master) && node_says_master(n) &&
	    !node_may_have_started_since(master, n->role_ms) &&
	    deployment_saw_since(model_deployment(m, g->deployment_id), master->role_ms) > n->role_ms)
		return false;
	if (model_node_resolve(m, f->selected_id) == n->id && f->phase >= PHASE_SELECTED &&
	    f->phase < PHASE_ENDED)
		return true;
	/* Only the leader's list has it, and the others' lists may be later. */
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		for (size_t k = 0; group_view_answers(m, v) && k < v->replica_count; k++)
			if (v->replicas[k].facts.flags & SFLAG_PROMOTED &&
			    model_node_resolve(m, v->replicas[k].node_id) == n->id)
				return true;
	}
	return false;
}

const struct node *group_left_behind(const struct model *m, const struct group *g)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		const struct node *old = model_node(m, f->old_master_id);
		if (f->group_id != g->id)
			continue;
		return old != NULL && old->group_id == 0 && old->deployment_id == g->deployment_id ? old :
												     NULL;
	}
	return NULL;
}

/* A Sentinel that is away may still list it when it is back. */
static bool may_be_listed(const struct group *g, const struct node *n)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].replicas_at_ms < n->claimed_ms ||
		    member_view_find(g->views[i].replicas, g->views[i].replica_count, n->id) != NULL)
			return true;
	return false;
}

bool group_is_outsider(const struct model *m, const struct group *g, const struct node *n)
{
	return g != NULL && g->view_count > 0 && !n->is_target && node_says_master(n) &&
	       !node_is_master_of(m, n, g) && !may_be_listed(g, n) && (m->rules < RULES_1_7 || n->replaced_by == 0) &&
	       model_node(m, g->comeback.left_id) != n && n->info.uptime_s != FACT_UNKNOWN &&
	       n->info_at_ms - (n->info.uptime_s + 1) * 1000 > n->claimed_ms;
}

/* Both said so when we came: the Sentinels know for how long one has (sentinel.c:sentinelRefreshInstanceInfo,
 * role_reported_time). */
static int64_t known_since(const struct model *m, const struct group *g, const struct node *n, int64_t since_ms)
{
	int64_t seen_ms = deployment_saw_since(model_deployment(m, g->deployment_id), since_ms);
	const struct member_view *v = group_replica_answering(m, g, n->id);
	if (seen_ms != 0 || v == NULL || v->facts.role_reported != ROLE_MASTER ||
	    v->facts.role_reported_time_ms <= 0)
		return seen_ms;
	return v->at_ms - v->facts.role_reported_time_ms;
}

/* Each Sentinel repeats its hello much faster while the master is silent (sentinel.c:sentinelSendPeriodicCommands). */
static bool exceeds_own_traffic(const struct model *m, const struct group *g, const struct node *n, const struct stray_master *s)
{
	const struct data_set *old = &n->copy.held, *kept = &model_node(m, s->master_id)->copy.held;
	bool may_be_hellos = g->view_count > 0 && old->keys - old->expiring <= kept->keys - kept->expiring;
	int64_t expired = n->info.expired_keys > 0 ? n->info.expired_keys : 0;
	return s->since_ms != 0 && expired < s->bytes / EXPIRY_BYTES_MAX &&
	       (n->info.rdb_changes_since_last_save != 0 || n->copy.snapshot.at_ms > s->since_ms) &&
	       copy_record_exceeds_idle((s->bytes - expired * EXPIRY_BYTES_MAX) / (may_be_hellos ? (int64_t)g->view_count : 1),
					model_now_ms(m) - s->since_ms + (may_be_hellos ? SENTINEL_DOWN_AFTER_MS : 0));
}

static bool may_have_unseen_writes(const struct model *m, const struct node *n, const struct stray_master *s)
{
	return s->since_ms != 0 && s->since_ms < n->role_ms &&
	       (n->info.rdb_changes_since_last_save != 0 || n->copy.snapshot.at_ms > s->since_ms) &&
	       copy_record_exceeds_idle(s->bytes, model_now_ms(m) - s->since_ms);
}

/* A poll dates a change only as later than the previous poll, which may have preceded the promotion. */
static bool change_follows_fork(const struct node *n, const struct node *master, const struct stray_master *s)
{
	const struct data_set *old = &n->copy.held, *kept = &master->copy.held;
	const struct stream_position *fork = data_set_reach(kept, old->changed_after.stream);
	if (fork == NULL || s->bytes == FACT_UNKNOWN || old->changed_after.offset >= fork->offset)
		return true;
	return s->is_far_ahead || old->keys - old->expiring > kept->keys;
}

bool stray_master_of(const struct model *m, const struct group *g, struct stray_master *out)
{
	const struct node *master = model_node(m, g->master_id), *successor;
	const struct deployment *d = model_deployment(m, g->deployment_id);
	if (master == NULL || !node_says_master(master) || master->info.is_active_replica ||
	    (g->view_count == 0 && (d == NULL || d->kind != KIND_REPLICATION)))
		return false;
	for (size_t i = 0; i <= g->member_count; i++) {
		const struct node *n =
		    i < g->member_count ? model_node(m, g->member_ids[i]) : group_left_behind(m, g);
		if (n == NULL || n == master || !node_says_master(n) || n->info.loading == 1 || group_promotes(m, g, n) ||
		    group_is_outsider(m, g, n))
			continue;
		/* Without Sentinels only who was master before: any other was made one on purpose. */
		if (g->view_count == 0 && (!left_behind_by(m, n, &successor) || successor != master))
			continue;
		int64_t since = both_since(m, n, master);
		/* Its last word may be of before the promotion. */
		if (n->info_at_ms < since)
			continue;
		/* Another process may answer by now, and be a replica. */
		if (n->info_at_ms < n->link.since_ms && n->refusal_count == 0)
			continue;
		/* Who was away, and another process by now, takes writes since it is back. */
		if (n->info.uptime_s != FACT_UNKNOWN &&
		    n->info_at_ms - n->info.uptime_s * 1000 > since + 1000 && n->link.since_ms > since)
			since = n->link.since_ms;
		since = node_free_since(m, n, since);
		*out = (struct stray_master){ n->id, master->id, known_since(m, g, n, since),
					      stray_bytes(n, master), false, false, false, false };
		out->is_far_ahead = exceeds_own_traffic(m, g, n, out);
		/* Offsets are weaker evidence than the change counter, so they count only for the time before the first poll. */
		if (out->bytes == FACT_UNKNOWN || out->bytes > REPL_PING_BYTES || n->info.backlog_active == 0)
			out->is_written = (n->copy.changed_ms > since && change_follows_fork(n, master, out)) ||
					  (out->since_ms < n->role_ms && out->is_far_ahead);
		out->may_be_written = may_have_unseen_writes(m, n, out);
		out->refuses = n->info.good_replicas == 0 && out->bytes <= 0;
		return true;
	}
	return false;
}

bool stray_is_over(const struct model *m, const struct group *g, uint32_t stray_id)
{
	const struct node *n = model_node(m, stray_id), *master = model_node(m, g->master_id);
	/* Gone, named by now, of another set, or a replica. In no group it is between two lists. */
	return n == NULL || n == master || (n->group_id != 0 && n->group_id != g->id) ||
	       node_says_replica(n) || (master != NULL && node_says_replica(master));
}
