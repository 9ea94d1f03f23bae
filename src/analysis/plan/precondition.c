#include "analysis/plan/precondition.h"

#include "analysis/copies/copies.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/membership/lookalike.h"
#include "analysis/membership/membership.h"
#include "analysis/membership/relatives.h"
#include "analysis/reach/partial_view.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/group_state.h"
#include "model/server_timing.h"
#include "model/endpoint/client_endpoint.h"
#include "model/endpoint/virtual_ip.h"
#include "model/failover/group_failover.h"
#include "model/sentinel/sides.h"
#include "model/switchover/unfinished_switchover.h"

/* CLUSTER RESET has emptied a node, so nothing is left to wait for once it is forgotten. */
static bool is_removed(const struct model *m, const struct node *n)
{
	return membership_is_ending(m, n) ||
	       (n->was_reset && node_is_unresponsive(n) && membership_is_unlisted(m, n));
}

static bool has_endpoint(const struct model *m, const struct group *g)
{
	return g && (group_next_endpoint(m, g, &(size_t){0}) || group_virtual_ip(m, g));
}

static bool has_spare_replica(const struct model *m, const struct group *g)
{
	struct spare_replica spare;

	return g && shard_lacks_replica(m, g) && spare_replica_find(m, g, &spare);
}

/* INFO counts good replicas only if min-replicas-to-write is set. */
static bool is_unguarded(const struct model *m, const struct group *g)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && master->info.good_replicas == FACT_UNKNOWN &&
	       master->info.replica_count > 0;
}

/* Other environments use the same name. A master without any replica may be a stray one, though. */
static bool namesake_may_be_second(const struct model *m, const struct group *g)
{
	const struct group *other = group_with_same_name(m, g);

	return other && (g->member_count == 1 || lookalike_of(m, g).master ||
			 !server_acts_as_master(model_node(m, other->master_id)));
}

static bool may_run(const struct node *n)
{
	return node_presence(n) != PRESENCE_REFUSED && answer_of(n) != ANSWER_GONE;
}

/* A Sentinel that stopped together with the old master still names it, which proves nothing. */
static bool other_side_may_have_master(const struct model *m, const struct group *g,
				       const struct node *master)
{
	if (!group_has_sides(m, g))
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *named = group_named(m, g, &g->views[i]);

		if (named != master && (!named || may_run(named)))
			return true;
	}
	return false;
}

/* True if another server is, may be, or is about to become a master of g's data. */
static bool second_master_is_in_sight(const struct model *m, const struct group *g,
				      const struct node *master)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);

	FOR_EACH_COPY(n, m, g)
		if (n != master && server_last_role(n) == ROLE_MASTER && may_run(n))
			return true;
	if (group_second_master(m, g).node || group_relative(m, g, NULL))
		return true;
	if (other_side_may_have_master(m, g, master) || namesake_may_be_second(m, g))
		return true;
	return view_is_partial(m, d, g) || master->said_down || group_sdown_count(m, g) > 0 ||
	       group_failover_running(m, g, model_now_ms(m));
}

static bool has_just_become_master(const struct model *m, const struct node *n)
{
	int64_t promoted_ms = node_said_since(n, n->role_ms);

	return (promoted_ms != 0 && model_now_ms(m) - promoted_ms < PEERS_CONNECT_MS) ||
	       (n->info.uptime_s >= 0 && n->info.uptime_s < PEERS_CONNECT_MS / 1000);
}

/* A switchover raises the setting on purpose. */
static bool guard_stops_master(const struct model *m, const struct group *g, const struct node *n)
{
	struct availability writes;

	if (!node_is_master_of(m, n, g) || group_has_unfinished_switchover(m, g) ||
	    has_just_become_master(m, n))
		return false;
	availability_of_writes_undated(m, g, &writes);
	return writes.state == AVAILABILITY_REFUSED && writes.why == DENIED_REPLICAS &&
	       !second_master_is_in_sight(m, g, n);
}

/* Sentinels and cluster nodes report a promotion, but a standalone master does not learn of one. */
static bool may_be_replaced_unseen(const struct model *m, const struct group *g,
				   const struct node *master)
{
	int64_t reached = 0;

	if (g->view_count > 0 || master->member || answer_of(master) == ANSWER_ONLY)
		return false;
	FOR_EACH_MEMBER(n, m, g) {
		if (n != master && !node_says_replica(n))
			return true;
		reached += n != master;
	}
	return reached == 0 || reached < redundancy_wanted(g) ||
	       reached < server_config_of(master, CONFIG_MIN_REPLICAS, NULL);
}

static bool is_master_at_stake(const struct model *m, const struct group *g)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !node_answers(master) || !node_says_master(master))
		return false;
	/* Cluster nodes keep their FAIL flag for up to two node timeouts after its return. */
	for (size_t i = 0; master->member && i < master->member->claim_count; i++)
		if (master->member->claims[i].fail)
			return true;
	return liveness_of(m, master).peers == PEER_REPORT_DOWN;
}

bool precondition_holds(const struct model *m, enum precondition when, const struct node *n)
{
	if (!n)
		return true;
	const struct group *g = model_group(m, n->group_id);

	switch (when) {
	case WHEN_REPORTED:
		break;
	case WHEN_MEMBER:
		return !is_removed(m, n);
	case WHEN_DOWN:
		return !node_is_running(m, n) && !is_removed(m, n);
	case WHEN_SILENT:
		return !node_answers(n);
	case WHEN_NOT_STOPPED:
		return node_presence(n) != PRESENCE_REFUSED || node_is_running(m, n);
	case WHEN_MASTER:
		return node_says_master(n);
	case WHEN_NOT_MASTER:
		return !node_says_master(n);
	case WHEN_LISTED:
		return !membership_is_unlisted(m, n);
	case WHEN_ENDPOINT:
		return has_endpoint(m, g);
	case WHEN_KEYS_FILL_MEMORY:
		return n->info.maxmemory_bytes <= 0 ||
		       (node_buffers_percent(n) == 0 && !has_large_bus_buffers(&n->info));
	case WHEN_SPARE_REPLICA:
		return has_spare_replica(m, g);
	case WHEN_NO_SPARE_REPLICA:
		return !has_spare_replica(m, g);
	case WHEN_MASTER_NOT_AT_STAKE:
		return !is_master_at_stake(m, g);
	case WHEN_UNGUARDED:
		return is_unguarded(m, g);
	case WHEN_GUARD_STOPS_ONLY_MASTER:
		return guard_stops_master(m, g, n) && !may_be_replaced_unseen(m, g, n);
	case WHEN_GUARD_MAY_STOP_OLD_MASTER:
		return guard_stops_master(m, g, n) && may_be_replaced_unseen(m, g, n);
	}
	return true;
}
