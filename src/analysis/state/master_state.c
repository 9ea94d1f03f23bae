/* Decides who is the master of a group, whether it has failed, and whether there is a second one. */
#include "analysis/state/state_private.h"

#include "analysis/failover/latest_failover.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/access.h"
#include "analysis/reach/cause.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/transition.h"
#include "base/number.h"
#include "model/change.h"
#include "model/clients/clients.h"
#include "model/cluster/cluster_state.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "model/replication/shared_history.h"
#include "model/sentinel/reconcile.h"
#include "model/sentinel/sides.h"

/* --- the master ------------------------------------------------------------------------------- */

/* True if a silent standalone master still has its replicas linked, so its process exists. */
static bool hangs_with_replicas(const struct model *m, const struct group *g,
				const struct node *master, int64_t now_ms)
{
	struct promotion_plan plan;

	if (model_deployment(m, g->deployment_id)->kind != KIND_REPLICATION ||
	    node_is_busy(m, master))
		return false;
	promotion_plan_of(m, g, 0, now_ms, &plan);
	return plan.hangs_ms != 0;
}

enum master_condition group_master_condition(const struct model *m, const struct group *g,
					     int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	struct availability writes;

	if (!master)
		return MASTER_DOWN;
	if (node_is_connected(master))
		return MASTER_RUNS;
	if (hangs_with_replicas(m, g, master, now_ms))
		return MASTER_HUNG;
	availability_of_server(m, g, master, &writes);
	if (writes.why == DENIED_DOWN)
		return access_only_stalls(m, master) ? MASTER_SILENT : MASTER_DOWN;
	if (!node_is_unresponsive(master) || writes.why == DENIED_LOADING)
		return MASTER_RUNS;
	/* Failing to reach a server that was never reached says nothing about it. */
	if (node_is_out_of_reach(master) && !node_is_down(m, master))
		return MASTER_RUNS;
	return MASTER_SILENT;
}

/* True if n is the master of its group, and has not reported another role since. */
static bool is_still_master(const struct model *m, const struct node *n)
{
	return n && node_is_master_of(m, n, model_group(m, n->group_id)) && !server_is_replica(n) &&
	       !access_is_replica(m, n);
}

const struct failover_record *promotion_in_effect(const struct model *m, uint32_t deployment_id,
						  const struct group *g)
{
	const struct failover_record *latest = NULL;
	int64_t latest_ms = 0;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->deployment_id != deployment_id || (g && f->group_id != g->id))
			continue;
		int64_t at_ms = failover_replaced_ms(f);

		if (at_ms == 0 || (latest && at_ms <= latest_ms))
			continue;
		if (is_still_master(m, model_node(m, f->new_master_id)) &&
		    !failover_lost_race(m, f)) {
			latest = f;
			latest_ms = at_ms;
		}
	}
	return latest;
}

/* --- a second master -------------------------------------------------------------------------- */

/* Returns when the old master n was replaced or came back, whichever is later; 0: neither. */
static int64_t demotable_since_ms(const struct model *m, const struct group *g,
				  const struct node *n)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *master = model_node(m, g->master_id);
	int64_t back_ms = server_returned_ms(n), replaced_ms = 0;
	bool was_promoted_manually = n->role_ms > back_ms && n->repointed_ms >= n->role_ms;

	if (master && master->role_ms > n->role_ms)
		replaced_ms = deployment_saw_since(d, master->role_ms);
	if (back_ms == 0 || was_promoted_manually)
		return replaced_ms;
	return replaced_ms == 0 ? back_ms : max_i64(back_ms, replaced_ms);
}

/* True while the Sentinels or the cluster can be expected to make the old master n a replica. */
static struct expectation expect_demotion(const struct model *m, const struct group *g,
					  const struct second_master *s)
{
	enum actor actor = group_failover_actor(m, g);
	int64_t since_ms = demotable_since_ms(m, g, s->node);

	if (since_ms == 0)
		since_ms = s->since_ms != 0 ? s->since_ms : s->node->role_ms;
	return expectation_if(actor != ACTOR_SERVER,
			      expectation_after(actor, since_ms, SENTINEL_DEMOTION_MS));
}

static bool is_demotion_due(const struct model *m, const struct group *g, const struct node *n)
{
	const struct member_view *entry = group_replica_answering(m, g, n->id);
	int64_t since_ms = demotable_since_ms(m, g, n);

	if (since_ms == 0 || model_now_ms(m) - since_ms >= SENTINEL_DEMOTION_MS)
		return false;
	/* The Sentinels cannot resolve its name, although they retry every second. */
	if (entry && entry->facts.addr_digest == 0 && entry->at_ms - since_ms > SENTINEL_REPLIES_MS)
		return false;
	if (!n->member && group_sentinels_reachable(m, g) == 0)
		return false;
	return !root_cause_of_node(m, n) && !node_is_returned_master(m, g, n);
}

const char *sentinel_demotion_obstacle(const struct model *m, const struct group *g,
				       const struct node *n, int64_t since_ms, int64_t now_ms)
{
	const struct member_view *v = group_replica_answering(m, g, n->id);
	const struct root_cause *cause = root_cause_of_node(m, n);
	bool is_late = since_ms != 0 && now_ms - since_ms > SENTINEL_DEMOTION_MS;
	bool is_cut_off = cause && cause->kind < ROOT_LINK_BLOCKED;
	bool is_flagged = v && (v->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED));

	if (group_sentinels_reachable(m, g) == 0 && !group_sentinels_reject_us(m, g))
		return "no Sentinel is up to stop it";
	if (node_is_returned_master(m, g, n))
		return "the Sentinels do not know its new address";
	if (v && v->facts.addr_digest == 0)
		return "the Sentinels cannot resolve its name";
	if (is_cut_off || (is_flagged && (is_late || since_ms == 0)))
		return "the Sentinels do not reach it";
	return is_late ? "the Sentinels have not demoted it" : NULL;
}

/* True if n serves as a master, by a reply on its current connection. */
static bool reports_master_role(const struct node *n)
{
	if (server_last_role(n) != ROLE_MASTER || !node_is_connected(n) || n->leads_to != 0)
		return false;
	return n->info_at_ms >= n->link.since_ms && !server_is_loading(n) && !node_script(n);
}

/* True if n has a reason for its master role, or that role is part of a different fault. */
static bool is_expected_or_other_fault(const struct model *m, const struct group *g,
				       const struct node *n)
{
	if (n->info.is_active_replica || group_promotes(m, g, n) || group_is_outsider(m, g, n))
		return true;
	if (cluster_node_is_alone(model_deployment(m, g->deployment_id), n))
		return true;
	if (sentinels_monitor_replica_of(m, g) || reconcile_sole_writer(m, g) == n)
		return true;
	bool cluster_lists_as_master = n->member && !(n->member->flags & CFLAG_SLAVE);

	return cluster_lists_as_master && !is_demotion_due(m, g, n);
}

/* True if either server may have changed its role since its last reply. */
static bool are_roles_outdated(const struct node *n, const struct node *master)
{
	if (change_outdates(n, ASK_CLUSTER_NODES) || node_presence(master) == PRESENCE_CLOSED)
		return true;
	/* Nobody demotes a server while the master is unresponsive. */
	if (node_is_unresponsive(master))
		return false;
	return change_outdates(n, ASK_INFO) || change_outdates(master, ASK_INFO);
}

/* Compares n's stream with the master's. If that is impossible, n's change counter must do. */
static struct stray_master measure_writes(const struct model *m, const struct group *g,
					  const struct node *n)
{
	struct stray_master stray;

	if (stray_master_of(m, g, &stray) && stray.node_id == n->id)
		return stray;
	bool has_changed = n->copy.changed_ms > n->role_ms && n->copy.changed_ms > n->outdated_ms;
	bool master_reconnects = node_presence(model_node(m, g->master_id)) == PRESENCE_CLOSED;

	return (struct stray_master){.bytes = FACT_UNKNOWN,
				     .is_written = has_changed && !master_reconnects};
}

static bool is_paused_for_backup(const struct node *n)
{
	return n->copy.paused_ms != 0;
}

/* True if the operator is backing n up. The plan then ends with its demotion. */
static bool is_with_operator(const struct node *n)
{
	return is_paused_for_backup(n) || answer_of(n) == ANSWER_SAVED;
}

/* Returns what clients have done at the second master n: SECOND_IDLE, _KEPT or _WRITTEN. */
static enum second_master_kind use_by_clients(const struct model *m, const struct group *g,
					      const struct node *n,
					      const struct stray_master *stray)
{
	if (stray->node_id == n->id && lost_writes_growing_at(m, g, n->id))
		return SECOND_KEPT;
	return stray->is_written ? SECOND_WRITTEN : SECOND_IDLE;
}

/* True if n serves as a master besides g's own, without a reason. */
static bool is_extra_master(const struct model *m, const struct group *g, const struct node *n)
{
	if (!g || !reports_master_role(n) || node_is_master_of(m, n, g))
		return false;
	return !is_expected_or_other_fault(m, g, n);
}

struct second_master second_master_of(const struct model *m, const struct group *g,
				      const struct node *n)
{
	const struct second_master none = {.kind = SECOND_NONE};

	if (!is_extra_master(m, g, n))
		return none;

	const struct stray_master stray = measure_writes(m, g, n);
	struct second_master s = {.node = n, .since_ms = stray.since_ms, .bytes = stray.bytes};

	s.kind = use_by_clients(m, g, n, &stray);
	s.demotion = expect_demotion(m, g, &s);
	if (s.kind == SECOND_IDLE) {
		/* Without writes, the two roles are the only evidence, so they must be current. */
		if (are_roles_outdated(n, model_node(m, g->master_id)))
			return none;
		s.awaits_demotion = !is_with_operator(n) && is_demotion_due(m, g, n);
	}

	/* Writes that are still arriving disprove a fence by min-replicas-to-write. */
	bool is_fenced = stray.refuses && s.kind != SECOND_KEPT;

	if (is_fenced || is_paused_for_backup(n))
		s.kind = SECOND_REFUSES;
	return s;
}

struct second_master group_second_master(const struct model *m, const struct group *g)
{
	struct second_master worst = {.kind = SECOND_NONE};

	/* An old master is no member until the Sentinels list it as a replica. */
	if (!model_deployment(m, g->deployment_id)->cluster)
		worst = second_master_of(m, g, group_left_behind(m, g));
	FOR_EACH_MEMBER(n, m, g) {
		struct second_master s = second_master_of(m, g, n);

		if (s.kind > worst.kind)
			worst = s;
	}
	return worst;
}

const struct node *master_with_shared_history(const struct model *m, const struct node *n)
{
	const struct node *peer = shared_history_peer(m, n);

	if (!peer || (peer->group_id == n->group_id && n->group_id != 0))
		return NULL;
	if (node_is_watched_master(m, n) && node_is_watched_master(m, peer))
		return NULL;
	return node_former_group(m, n) || node_former_group(m, peer) ? NULL : peer;
}

struct master_state group_master_state(const struct model *m, const struct group *g)
{
	return (struct master_state){.node = model_node(m, g->master_id),
				     .second = group_second_master(m, g),
				     .promotion = promotion_in_effect(m, g->deployment_id, g)};
}
