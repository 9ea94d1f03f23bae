/* Rules from cluster_legacy.c: clusterHandleReplicaFailover, clusterSendFailoverAuthIfNeeded and
 * "failover" in clusterCommandSpecial. */
#include "analysis/failover/manual_failover.h"

#include "analysis/copies/copies.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/peer_report.h"
#include "analysis/state/server_state.h"
#include "analysis/failover/master_contact.h"

#define SILENT_MS 2000

const char *cluster_failover_option(enum failover_mode_id mode)
{
	if (mode == FAILOVER_TAKEOVER)
		return "TAKEOVER";
	return mode == FAILOVER_FORCE ? "FORCE" : "";
}

/* --- modes --------------------------------------------------------------------------------- */

/* True if the master responds to neither redoubt, another node nor its replica. Its connections
 * stay open, so a graceful failover request would just wait. */
static bool hangs(const struct node *master, const struct node *replica)
{
	const struct cluster_member *cm = master->member;
	return node_is_unresponsive(master) && cm->at_ms > master->link.lost_ms &&
	       cm->ping_ms != 0 && cm->at_ms - cm->ping_ms >= SILENT_MS &&
	       replica->info.master_last_io_s >= SILENT_MS / 1000;
}

/* True if the replica or the cluster has lost the master, so that a graceful failover cannot work.
 * If only redoubt cannot reach the master, FORCE would risk writes needlessly. */
static bool needs_force(const struct node *master, const struct node *replica)
{
	/* A write pause does not stop a running script, so its writes could be lost. */
	if (server_is_unlinked(replica) || master_runs_script(master))
		return true;
	return master && master->member &&
	       (master->member->flags & CFLAG_FAIL || hangs(master, replica));
}

enum failover_mode_id cluster_failover_mode_for(const struct model *m, const struct group *g,
						const struct node *replica)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct cluster_votes votes;
	if (!d)
		return FAILOVER_GRACEFUL;
	cluster_votes_of(m, d, replica, &votes);
	if (votes.up < votes.needed || cluster_has_old_epoch(m, replica))
		return FAILOVER_TAKEOVER;
	return needs_force(model_node(m, g->master_id), replica) ? FAILOVER_FORCE
								 : FAILOVER_GRACEFUL;
}

enum failover_mode_id cluster_failover_mode_after_stall(const struct model *m,
							const struct group *g,
							const struct node *replica)
{
	enum failover_mode_id mode = cluster_failover_mode_for(m, g, replica);

	return mode == FAILOVER_FORCE && server_is_linked(replica) ? FAILOVER_GRACEFUL : mode;
}

/* --- data ---------------------------------------------------------------------------------- */

int64_t manual_failover_master_keys(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	if (master && server_last_role(master) == ROLE_MASTER && !server_was_loading(master))
		return master->info.keys;
	return FACT_UNKNOWN;
}

bool manual_failover_replica_is_empty(const struct model *m, const struct group *g,
				      const struct node *replica)
{
	if (!node_answers(replica) || replica->info.keys != 0)
		return false;
	struct copy own = copy_of(m, replica);

	FOR_EACH_COPY(n, m, g) {
		struct copy other = copy_of(m, n);

		if (other.held.kind == DATA_KEYS && (replica->info.master_link_down_s == -1 ||
						     !copy_covers(&own.held, &other.held)))
			return true;
	}
	return false;
}

/* --- the cluster as a whole ---------------------------------------------------------------- */

static const struct node *replica_of_down_master(const struct model *m, const struct group *g)
{
	const struct node *master = cluster_voter_of(m, g);
	if (!master || peer_report_is_up(m, master))
		return NULL;
	FOR_EACH_MEMBER(n, m, g)
		if (n != master && server_is_replica(n))
			return n;
	return NULL;
}

size_t manual_failover_count_shards(const struct model *m, const struct deployment *d,
				    const struct group *except, const struct group **first)
{
	size_t count = 0;
	*first = NULL;
	for (size_t i = 0; i < d->group_count; i++) {
		if (d->groups[i] == except || !replica_of_down_master(m, d->groups[i]))
			continue;
		if (count++ == 0)
			*first = d->groups[i];
	}
	return count;
}

/* True if the master is flagged as failed, and a replica can be promoted only manually. */
static bool needs_manual_failover(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = cluster_voter_of(m, g);
	struct forecast f;
	if (!master || !(master->member->flags & CFLAG_FAIL) || !replica_of_down_master(m, g))
		return false;
	forecast_group(m, g, FORECAST_CRASH, now_ms, &f, NULL);
	return f.known && f.eligible == 0 && ranking_candidate(m, g, RANK_FOR_RECOVERY);
}

/* Scores how urgently a shard needs a manual failover. A shard with an empty candidate ranks lower,
 * because promoting that replica would lose all keys. */
static int urgency(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *n;
	if (!replica_of_down_master(m, g))
		return 0;
	n = ranking_candidate(m, g, RANK_FOR_RECOVERY);
	return 1 + (n && !manual_failover_replica_is_empty(m, g, n)) +
	       2 * needs_manual_failover(m, g, now_ms);
}

const struct group *manual_failover_first_shard(const struct model *m, const struct deployment *d,
						int64_t now_ms)
{
	const struct group *first = NULL;
	int max_urgency = 0;
	for (size_t i = 0; i < d->group_count; i++) {
		int shard_urgency = urgency(m, d->groups[i], now_ms);
		if (shard_urgency <= max_urgency)
			continue;
		first = d->groups[i];
		max_urgency = shard_urgency;
	}
	return first;
}
