#include "analysis/membership/membership.h"

#include "analysis/membership/retention.h"
#include "analysis/membership/voters.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "model/cluster/cluster_state.h"
#include "model/contact.h"
#include "model/inventory/node_labels.h"
#include "model/lost_writes/lost_writes.h"
#include "model/replication/second_master.h"
#include "model/route.h"
#include "model/sentinel/unlisted.h"
#include "model/server_timing.h"
#include "model/store.h"

/* After SENTINEL RESET, the living are listed again within a hello period and a reconnection. */
#define RELISTED_MS      (SENTINEL_HELLO_MS + SENTINEL_PING_MS)
#define FOREIGN_WAIT_MS  3000
#define OBSOLETE_WAIT_MS 2000
#define FOREVER_MS       INT64_MAX
#define CHAIN_MAX        16 /* a longer chain of replicas is a cycle */

static const struct deployment *deployment_of(const struct model *m, const struct node *n)
{
	return model_deployment(m, n->deployment_id);
}

/* Returns for how long neither a voter nor a master has listed n. */
static int64_t unclaimed_ms(const struct model *m, const struct node *n)
{
	return deployment_of(m, n)->listed_ms - n->claimed_ms;
}

/* Returns for how long lists of that authority must lack a server. */
static int64_t wait_for(const struct model *m, enum authority authority)
{
	if (authority == AUTHORITY_DIRECT)
		return RELISTED_MS + m->late_after_ms;
	return authority == AUTHORITY_RELAYED ? m->leave_after_ms : FOREVER_MS;
}

/* An outage is no reason to keep a server that is gone, or an address that never led to one. */
static int64_t wait_for_silent(const struct model *m, const struct node *n,
			       enum authority authority)
{
	bool is_unknown = !n->is_target && n->link.last_reply_ms == 0;

	if (authority == AUTHORITY_NONE && (is_unknown || answer_of(n) == ANSWER_GONE))
		return m->leave_after_ms;
	return wait_for(m, authority);
}

/* --- the timeout, where no voter decides ------------------------------------------------------ */

/* True for a node that was reset, and for a mistyped address of a master. */
static bool is_foreign(const struct model *m, const struct node *n)
{
	return n->was_reset || (n->is_stranger && n->info_at_ms == 0 &&
				!node_is_master_of(m, n, model_group(m, n->group_id)));
}

/* True for an old master whose target now leads to its successor, once that has as many replicas. */
static bool is_former_route(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!route_is_only_address(n) || n->info.role != ROLE_MASTER || n->listed_by != 0)
		return false;
	return master && node_answers(master) && n->info.replica_count > 0 &&
	       master->info.replica_count >= n->info.replica_count;
}

static int64_t standalone_timeout_ms(const struct model *m, const struct node *n)
{
	if (node_is_connected(n))
		return FOREVER_MS;
	if (is_foreign(m, n))
		return FOREIGN_WAIT_MS;
	if (redundancy_awaits(m, n))
		return FOREVER_MS;
	/* An old master may return as a second master, which only a working route would show. */
	if ((n->info.role == ROLE_REPLICA || route_is_only_address(n)) &&
	    redundancy_is_surplus(m, n))
		return m->leave_after_ms;
	return is_former_route(m, n) ? FOREIGN_WAIT_MS : UNLISTED_WAIT_MS;
}

static int64_t timeout_ms(const struct model *m, const struct node *n)
{
	if (deployment_of(m, n)->kind == KIND_REPLICATION && !node_was_replaced(n))
		return standalone_timeout_ms(m, n);
	return is_foreign(m, n) ? FOREIGN_WAIT_MS : m->leave_after_ms;
}

/* The first lists after a gap do not cover every node. */
static bool follows_gap(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_of(m, n);

	if (m->rules < RULES_1_5)
		return false;
	if (contact_gap_start(d, m->now_ms) != 0)
		return true;
	return d->gaps[0].to_ms != 0 && node_is_connected(n) &&
	       d->listed_ms - d->gaps[0].to_ms <= timeout_ms(m, n);
}

static bool has_timed_out(const struct model *m, const struct node *n)
{
	return !n->is_target && unclaimed_ms(m, n) > timeout_ms(m, n) && !follows_gap(m, n) &&
	       !node_replaces_master(m, n);
}

/* --- Sentinel deployments --------------------------------------------------------------------- */

/* A running replica is listed again at the Sentinels' next INFO, which may take 10 s. */
static bool may_be_relisted(const struct model *m, const struct group *g, const struct node *n)
{
	if (n->is_sentinel)
		return group_view_of(m, g, n->id) != NULL;
	if (!node_answers(n))
		return true;
	const struct node *source = model_find_node(m, n->deployment_id, &n->info.master);

	return node_says_replica(n) && source && source->group_id == g->id;
}

static bool group_has_removed(const struct model *m, const struct group *g, const struct node *n,
			      int64_t listed_ms)
{
	int64_t absent_ms = sentinels_latest_list_ms(g, n) - listed_ms;

	if (absent_ms <= RELISTED_MS)
		return false;
	/* The Sentinels list a promoted replica as master instead. */
	if (node_is_master_of(m, n, g))
		return absent_ms > m->leave_after_ms;
	if (sentinels_may_list(m, g, n))
		return false;
	if (node_is_unresponsive(n))
		return absent_ms > wait_for_silent(m, n, sentinels_authority(m, g));
	if (absent_ms > m->leave_after_ms)
		return true;
	return !may_be_relisted(m, g, n) && absent_ms > wait_for(m, sentinels_authority(m, g));
}

bool membership_entry_has_ended(const struct model *m, const struct group *g, const struct node *n,
				int64_t listed_ms)
{
	if (!group_has_removed(m, g, n, listed_ms))
		return false;
	bool is_listed_elsewhere = n->monitored_ms - listed_ms > RELISTED_MS;

	if (n->group_id != g->id || is_listed_elsewhere)
		return true;
	/* The entry holds a silent server in its group until it leaves. */
	return !node_is_unresponsive(n) && !retention_keeps(m, n);
}

bool membership_group_has_ended(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (node_replies(model_node(m, g->views[i].sentinel_id)))
			return false;
	return sentinels_majority_answers(m, g);
}

bool membership_is_outvoted(const struct model *m, const struct group *g,
			    const struct sentinel_view *v)
{
	if (!node_is_unresponsive(model_node(m, v->sentinel_id)))
		return false;
	const struct sentinel_view *current = group_best_answering(m, g);

	/* Its last news may still be on the way to the others. */
	return current && current->at_ms - v->at_ms > RELISTED_MS &&
	       sentinels_majority_answers(m, g);
}

static bool sentinel_has_left(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_of(m, n);
	enum authority best = AUTHORITY_NONE;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];

		if (group_view_of(m, g, n->id) || member_view_find(g->peers, g->peer_count, n->id))
			return node_rejects_us(n) && has_timed_out(m, n);
		if (sentinels_authority(m, g) > best)
			best = sentinels_authority(m, g);
	}
	if (n->is_target && !node_is_unresponsive(n))
		return false;
	return d->listed_ms - n->monitored_ms > wait_for(m, best) || has_timed_out(m, n);
}

static const struct node *replication_root(const struct model *m, const struct node *n)
{
	for (int i = 0; i < CHAIN_MAX && model_node(m, n->upstream_id); i++)
		n = model_node(m, n->upstream_id);
	return n;
}

/* A running server that stays would lead to its master and its replicas again. */
static bool has_lasting_follower(const struct model *m, const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id) {
		if (node_is_unresponsive(other) || (!other->is_target && other->group_id == 0))
			continue;
		if (model_node(m, other->upstream_id) == n || replication_root(m, other) == n)
			return true;
	}
	return false;
}

static bool is_listed_anywhere(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_of(m, n);

	for (size_t i = 0; i < d->group_count; i++)
		if (sentinels_latest_list_ms(d->groups[i], n) != 0 &&
		    sentinels_may_list(m, d->groups[i], n))
			return true;
	return false;
}

/* Such a master accepts the writes that waited in its sockets, and only later polls show them. */
static bool has_just_returned(const struct model *m, const struct node *n)
{
	return m->rules >= RULES_2_1 && node_says_master(n) && n->link.since_ms > n->monitored_ms &&
	       m->now_ms - n->link.since_ms <= wait_for(m, AUTHORITY_DIRECT);
}

/* For a server whose master is no longer monitored. */
static bool is_abandoned(const struct model *m, const struct node *n)
{
	const struct node *root = replication_root(m, n);
	const struct group *g = retention_group(m, n);
	/* SENTINEL REMOVE is also the first step of a manual recovery. */
	bool is_in_outage = root->info.role != ROLE_REPLICA && node_is_unresponsive(root) &&
			    root->link.lost_ms < root->monitored_ms;
	bool may_be_second_master = g && group_left_behind(m, g) == n;
	int64_t wait_ms = wait_for(m, AUTHORITY_DIRECT);

	if (is_in_outage || may_be_second_master || has_just_returned(m, root))
		wait_ms = m->leave_after_ms;
	return n->monitored_ms != 0 && deployment_of(m, n)->listed_ms - n->monitored_ms > wait_ms;
}

static bool is_unneeded(const struct model *m, const struct node *n)
{
	return !is_listed_anywhere(m, n) && !retention_keeps(m, n) && !has_lasting_follower(m, n);
}

/* Only the polls of an old master show when the writes that redoubt keeps are complete. */
static bool is_losing_writes(const struct model *m, const struct node *n)
{
	const struct deployment *d = deployment_of(m, n);

	for (size_t i = 0; node_says_master(n) && i < d->group_count; i++)
		if (lost_writes_growing_at(m, d->groups[i], n->id))
			return true;
	return false;
}

/* The running servers of an abandoned master leave together with it. */
static bool running_server_has_left(const struct model *m, const struct node *n)
{
	if (n->group_id != 0)
		return has_timed_out(m, n) && !retention_keeps(m, n);
	const struct node *root = replication_root(m, n);

	if (root->monitored_ms == 0)
		return has_timed_out(m, n);
	return is_abandoned(m, root) && is_unneeded(m, root) && !is_losing_writes(m, root);
}

static bool silent_server_has_left(const struct model *m, const struct node *n)
{
	const struct group *g = retention_group(m, n);

	if (node_is_master_of(m, n, g) || node_replaces_master(m, n))
		return false;
	bool is_removed = g ? group_has_removed(m, g, n, n->claimed_ms) : is_abandoned(m, n);

	return is_removed && is_unneeded(m, n);
}

static bool has_left_sentinels(const struct model *m, const struct node *n)
{
	if (!n->is_sentinel && !node_is_unresponsive(n))
		return running_server_has_left(m, n);
	/* The Sentinels never list some servers, such as the replica of a replica. */
	if (n->monitored_ms == 0)
		return has_timed_out(m, n) && !retention_keeps(m, n);
	return n->is_sentinel ? sentinel_has_left(m, n) : silent_server_has_left(m, n);
}

/* --- clusters --------------------------------------------------------------------------------- */

static bool is_forgotten(const struct model *m, const struct node *n)
{
	/* In a large cluster, it takes minutes to poll every node's list. */
	return unclaimed_ms(m, n) > timeout_ms(m, n) || cluster_node_is_forgotten(m, n);
}

static bool has_left_cluster(const struct model *m, const struct node *n, enum authority of_cluster)
{
	int64_t absent_ms = m->now_ms - n->claimed_ms;

	if (!is_forgotten(m, n) || retention_keeps(m, n))
		return false;
	if (node_is_unresponsive(n) && !n->was_reset)
		return absent_ms > wait_for_silent(m, n, shard_authority(m, n, of_cluster));
	if (has_timed_out(m, n))
		return true;
	if (node_has_slots(n) || cluster_node_is_alone(deployment_of(m, n), n))
		return false;
	if (n->is_target && !node_is_unresponsive(n))
		return false;
	return absent_ms > wait_for(m, shard_authority(m, n, of_cluster));
}

/* --- the decision ----------------------------------------------------------------------------- */

bool membership_ended_in_1_5(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (group_is_outsider(m, g, n) || has_timed_out(m, n))
		return !is_losing_writes(m, n);
	if (!g || n->is_target || !node_connect_fails(n) || server_last_role(n) == ROLE_MASTER)
		return false;
	return group_best_answering(m, g) && !group_replica_answering(m, g, n->id) &&
	       m->now_ms - n->claimed_ms > OBSOLETE_WAIT_MS && obsolete_of(m, n) != OBSOLETE_NO;
}

static bool has_left(const struct model *m, const struct node *n, enum authority of_cluster)
{
	enum deployment_kind kind = deployment_of(m, n)->kind;

	if (group_is_outsider(m, model_group(m, n->group_id), n))
		return true;
	if (kind == KIND_SENTINEL)
		return has_left_sentinels(m, n) && !follows_gap(m, n);
	if (kind == KIND_CLUSTER && n->member)
		return has_left_cluster(m, n, of_cluster) && !follows_gap(m, n);
	return has_timed_out(m, n);
}

size_t membership_find_departed(const struct model *m, const struct deployment *d, uint32_t **ids)
{
	enum authority of_cluster = cluster_authority(m, d);
	size_t count = 0, cap = 0;
	uint32_t *found = NULL;

	FOR_EACH_NODE(n, m, d->id)
		if (has_left(m, n, of_cluster) && !is_losing_writes(m, n))
			*MEM_APPEND(found, count, cap) = n->id;
	*ids = found;
	return count;
}

bool membership_is_unlisted(const struct model *m, const struct node *n)
{
	return n->member ? cluster_node_is_forgotten(m, n) : !is_listed_anywhere(m, n);
}

bool membership_is_ending(const struct model *m, const struct node *n)
{
	if (!node_is_unresponsive(n) || unclaimed_ms(m, n) < SENTINEL_PING_MS)
		return false;
	if (n->is_target && (m->rules < RULES_1_6 || (!n->member && n->monitored_ms == 0)))
		return false;
	if (!membership_is_unlisted(m, n) || retention_keeps(m, n))
		return false;
	if (n->member)
		return shard_authority(m, n, cluster_authority(m, deployment_of(m, n))) !=
		       AUTHORITY_NONE;
	const struct group *g = obsolete_listing_group(m, n);

	return g && sentinels_authority(m, g) != AUTHORITY_NONE;
}

static bool has_working_voters(const struct model *m, const struct deployment *d)
{
	if (d->kind != KIND_SENTINEL)
		return cluster_authority(m, d) == AUTHORITY_DIRECT;
	for (size_t i = 0; i < d->group_count; i++)
		if (sentinels_authority(m, d->groups[i]) != AUTHORITY_DIRECT)
			return false;
	return d->group_count > 0;
}

bool membership_may_be_retired(const struct model *m, const struct node *n)
{
	const struct deployment *own = deployment_of(m, n);

	if (!n->is_target || n->link.last_reply_ms != 0 || !node_connect_fails(n))
		return false;
	if (own->kind != KIND_UNKNOWN)
		return has_working_voters(m, own);
	FOR_EACH_DEPLOYMENT(d, m)
		if (d->profile == own->profile && has_working_voters(m, d))
			return true;
	return false;
}
