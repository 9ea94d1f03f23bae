/* Delays CLUSTER FAILOVER until the replica can be elected again. Two rules in cluster_legacy.c
 * block repeated switchovers of a shard:
 *
 * clusterHandleSlaveFailover (Redis, and Valkey before 8.0): a replica requests votes again only
 * four node timeouts after its last election. CLUSTER FAILOVER does not reset that timer. It is set
 * when the master is flagged FAIL, even if another replica wins before this one requests a vote.
 *
 * clusterSendFailoverAuthIfNeeded (also Valkey 8.0): a node does not vote twice about the same
 * master within two node timeouts.
 *
 * Sent too early, the command pauses writes for 5 s. Redis may also count the last election's votes
 * again: the replica is promoted with an outdated epoch, and the other nodes demote it. For some
 * seconds after a switchover, voters may also still see the old master as a master ("it is a master
 * node").
 *
 * No server field has the time of the last election, so the age of a replication link is used. A
 * winner's current link was created after its election. A loser's link keeps its age through a
 * partial resync, so the winner's oldest link dates that election. There is no wait if the counters
 * show that the replica has requested no vote since its start, that it cannot have lost to a rival
 * and that nobody has tried to replace its master, and if that master and most voters list it as a
 * replica. */
#include <stdlib.h>
#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "base/number.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "model/server_config.h"
#include "model/majority.h"
#include "model/server_timing.h"

#define REPLICA_WAIT_TIMEOUTS 4
#define VOTER_WAIT_TIMEOUTS   2
#define REPLY_VALUE_MAX       INT32_MAX
#define RANK_DELAY_MS         1000 /* an election starts this much later for each rank */
#define FIRST_LINK_MS         2000
#define LINK_AGE_ERROR_MS     1000 /* CLIENT LIST reports whole seconds */
#define PING_LATE_MS          500  /* a ping that is due waits for the next cron */

static bool is_valkey_from(const struct node *n, int64_t major, int64_t minor)
{
	return n->info.valkey && node_version_from(n, major, minor);
}

/* True if most voting masters run Valkey 8.1 or later, which can vote again without waiting. */
static bool majority_has_no_cooldown(const struct model *m, const struct node *candidate)
{
	const struct deployment *d = model_deployment(m, candidate->deployment_id);
	size_t voters = 0, without_cooldown = 0;

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!n || n->info_at_ms == 0)
			continue;
		voters++;
		without_cooldown += is_valkey_from(n, 8, 1);
	}
	return is_majority(without_cooldown, voters);
}

/* Returns the minimum time between two elections of the candidate; 0 if there is no limit. */
static int64_t election_cooldown_ms(const struct model *m, const struct node *candidate,
				    int64_t timeout_ms)
{
	int64_t replica_ms = REPLICA_WAIT_TIMEOUTS * timeout_ms;

	if (!is_valkey_from(candidate, 8, 0))
		return replica_ms > CLUSTER_ELECTION_RETRY_MS ? replica_ms
							      : CLUSTER_ELECTION_RETRY_MS;
	return majority_has_no_cooldown(m, candidate) ? 0 : VOTER_WAIT_TIMEOUTS * timeout_ms;
}

static bool may_have_to_wait(const struct action *a, const struct model *m, const struct node *n)
{
	return n && a->failover.mode->id != FAILOVER_TAKEOVER && election_cooldown_ms(m, n, 1) > 0;
}

/* Besides the winner, a lost election involves a failed master, which is down or has rejoined. */
static bool has_third_server(const struct model *m, const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other != n && other->id != n->upstream_id &&
		    (other->group_id == n->group_id || !node_answers(other)))
			return true;
	return false;
}

/* True if the counters show that every election in n's shard was a switchover. The replaced master
 * then counts a request, and votes with all the others, which a failed master does not. */
static bool had_only_switchovers(const struct model *m, const struct node *n)
{
	int64_t voters = 0, elections = 0, switchovers = 0;

	FOR_EACH_NODE(voter, m, n->deployment_id)
		voters += node_has_slots(voter);
	FOR_EACH_MEMBER(member, m, model_group(m, n->group_id)) {
		int64_t votes = max_i64(member->cluster_info.votes_received, 0);

		if (voters == 0 || member->cluster_info_at_ms == 0 || !node_answers(member) ||
		    votes % voters != 0)
			return false;
		elections += min_i64(votes / voters, REPLY_VALUE_MAX);
		switchovers +=
		    min_i64(max_i64(member->cluster_info.switchovers_received, 0), REPLY_VALUE_MAX);
	}
	return elections > 0 && elections == switchovers;
}

/* Valkey 8.0 resets the timer when a replica changes its master (clusterSetPrimary). */
static bool may_have_lost_to_rival(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);
	bool saw_failure = n->cluster_info.fails_sent > 0 || n->cluster_info.fails_received > 0;

	if (!saw_failure || is_valkey_from(n, 8, 0) || !master || !node_answers(master))
		return false;
	return master->cluster_info.votes_received > 0 && has_third_server(m, n) &&
	       !had_only_switchovers(m, n);
}

size_t failover_election_questions(const struct action *a, const struct model *m)
{
	const struct node *n = model_node(m, a->candidate_id);

	if (!may_have_to_wait(a, m, n))
		return 0;
	if (a->failover.linked_ms == 0)
		return 1;
	return may_have_lost_to_rival(m, n) ? 3 : 2;
}

bool failover_election_ask(const struct action *a, size_t question, struct action_command *out)
{
	if (question == 0)
		return ACTION_COMMAND(out, a->target_ids[0], "CLIENT", "LIST", "TYPE", "master");
	if (question == 1)
		return ACTION_COMMAND(out, a->target_ids[0], "CONFIG", "GET",
				      "cluster-node-timeout");
	return ACTION_COMMAND(out, a->master_id, "CLIENT", "LIST", "TYPE", "replica");
}

/* Parses the number that follows `prefix` in `text`. Returns false if there is none. */
static bool parse_number_after(const char *text, const char *prefix, int64_t *out)
{
	const char *at = strstr(text, prefix);

	if (!at)
		return false;
	at += strlen(prefix);
	return number_parse(at, strcspn(at, " "), 0, REPLY_VALUE_MAX, out);
}

bool failover_election_on_reply(struct action *a, const struct action_reply *reply, int64_t now_ms)
{
	bool is_link = strncmp(a->may.command, "CLIENT LIST", strlen("CLIENT LIST")) == 0;
	/* The oldest client is listed first. */
	int64_t *link_ms =
	    a->may.node_id == a->master_id ? &a->failover.rival_won_ms : &a->failover.linked_ms;
	int64_t value;

	if (!is_link && strncmp(a->may.command, "CONFIG GET", strlen("CONFIG GET")) != 0)
		return false;
	if (reply->answer != ANSWER_OK)
		return true;
	if (is_link && parse_number_after(reply->text, " age=", &value))
		*link_ms = now_ms - value * 1000;
	else if (!is_link && parse_number_after(reply->text, "cluster-node-timeout ", &value))
		a->failover.node_timeout_ms = value;
	return true;
}

/* Returns when redoubt last saw n promoted, or 0. */
static int64_t promoted_ms(const struct model *m, const struct node *n)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->new_master_id != 0 && model_node_resolve(m, f->new_master_id) == n->id)
			return f->step_ms[STEP_ROLE_MASTER];
	}
	return 0;
}

/* True for n's first link. After a load or full resync, only an unbroken watch proves that. */
static bool linked_from_start(const struct model *m, const struct node *n, int64_t linked_ms)
{
	int64_t started_ms = node_started_ms(n);
	bool was_watched = n->link.since_ms <= started_ms + PEERS_NOTICE_MS &&
			   model_deployment(m, n->deployment_id)->gaps[0].to_ms < started_ms;

	return started_ms != 0 && (linked_ms <= started_ms + FIRST_LINK_MS ||
				   (was_watched && n->repointed_ms <= n->returned_ms &&
				    llabs(linked_ms - n->phase.ended_ms) <= FIRST_LINK_MS));
}

/* From Valkey 9.0 on, CONFIG RESETSTAT clears the counters of the cluster bus
 * (cluster_legacy.c:resetClusterStats). A counted MEET shows that this has not happened. */
static bool has_all_bus_counters(const struct node *n)
{
	return !is_valkey_from(n, 9, 0) || n->cluster_info.meets_sent > 0 ||
	       n->cluster_info.meets_received > 0;
}

/* True if n has neither won nor lost an election since its start. */
static bool never_requested_votes(const struct node *n, int64_t linked_ms)
{
	const struct cluster_info_facts *f = &n->cluster_info;

	return n->cluster_info_at_ms > linked_ms - LINK_AGE_ERROR_MS && has_all_bus_counters(n) &&
	       f->votes_requested <= 0 && f->votes_received <= 0;
}

/* A voter that has missed a demotion lists the old master as a master without slots. */
static bool lists_as_replica(const struct model *m, const struct node *voter, const struct node *n,
			     int64_t since_ms)
{
	return node_listing_of(m, voter, n) == LISTED_REACHED &&
	       voter->member->self_ms >= since_ms &&
	       !(voter->member->empty_masters & CLUSTER_NODE_BIT(n->id));
}

static bool majority_knows_role(const struct model *m, const struct node *n, int64_t linked_ms)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *master = model_node(m, n->upstream_id);
	int64_t since_ms = linked_ms - LINK_AGE_ERROR_MS;
	size_t voters = 0, knowing = 0;

	/* An earlier list may show n with the slots that it had as a master. */
	if (master && master->member && master->member->claim_ms > since_ms)
		since_ms = master->member->claim_ms;
	/* A master ignores the request of a node that it does not list as its replica. */
	if (!master || !master->member || !lists_as_replica(m, master, n, since_ms))
		return false;
	FOR_EACH_NODE(voter, m, d->id) {
		if (!node_has_slots(voter))
			continue;
		voters++;
		knowing += lists_as_replica(m, voter, n, since_ms);
	}
	return is_majority(knowing, voters);
}

/* Returns the latest time at which the voters may have voted about n's master, or 0. That vote may
 * have been for another replica, or for n before its restart. */
static int64_t last_vote_ms(const struct model *m, const struct node *n, int64_t linked_ms)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!master)
		return 0;
	if (master->cluster_info.switchovers_received > 0)
		return linked_ms;
	/* An elected master may have been replaced before its own restart. */
	return master->cluster_info.votes_received > 0 ? node_started_ms(master) : 0;
}

/* Returns when n can be elected again, or 0. A restart resets its own timer, but not the voters'. */
static int64_t electable_ms(const struct model *m, const struct node *n, int64_t linked_ms,
			    int64_t timeout_ms)
{
	int64_t seen_ms = promoted_ms(m, n), known_ms = 0, voters_ms = 0;
	bool is_first_link = linked_from_start(m, n, linked_ms);

	if (!is_first_link && !never_requested_votes(n, linked_ms))
		return (seen_ms != 0 && seen_ms < linked_ms ? seen_ms : linked_ms) +
		       election_cooldown_ms(m, n, timeout_ms);
	/* Every voter learns its new role from a ping, within half of the node timeout. */
	if (!is_first_link && !majority_knows_role(m, n, linked_ms))
		known_ms = linked_ms + LINK_AGE_ERROR_MS + timeout_ms / 2 + PING_LATE_MS;
	int64_t voted_ms = last_vote_ms(m, n, linked_ms);

	if (seen_ms > voted_ms)
		voted_ms = seen_ms;
	if (voted_ms != 0 && !majority_has_no_cooldown(m, n))
		voters_ms = voted_ms + VOTER_WAIT_TIMEOUTS * timeout_ms;
	return known_ms > voters_ms ? known_ms : voters_ms;
}

/* Returns when the timer of an election that n may have lost runs out, or 0. */
static int64_t after_defeat_ms(const struct action *a, const struct model *m, const struct node *n,
			       int64_t timeout_ms)
{
	const struct group *g = model_group(m, n->group_id);
	int64_t won_ms = a->failover.rival_won_ms, linked_ms = a->failover.linked_ms;
	bool joined_later =
	    linked_from_start(m, n, linked_ms) && linked_ms >= won_ms - LINK_AGE_ERROR_MS;

	if (!g || won_ms == 0 || joined_later)
		return 0;
	/* Its own turn may have been due after the winner's. */
	return won_ms + (int64_t)g->member_count * RANK_DELAY_MS +
	       election_cooldown_ms(m, n, timeout_ms);
}

void failover_hold_back(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->candidate_id);
	int64_t timeout_ms = a->failover.node_timeout_ms;
	char addr[ENDPOINT_TEXT_BYTES], wait[UNITS_BYTES];

	a->held_until_ms = 0;
	if (!may_have_to_wait(a, m, n) || a->failover.linked_ms == 0)
		return;
	if (timeout_ms == 0)
		timeout_ms = server_config_of(n, CONFIG_NODE_TIMEOUT, NULL);
	a->held_until_ms = max_i64(electable_ms(m, n, a->failover.linked_ms, timeout_ms),
				   after_defeat_ms(a, m, n, timeout_ms));
	if (a->held_until_ms > now_ms)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "waits",
			       "%s, then the command is sent: %s may have been in an election "
			       "a moment ago, and the servers allow no other so soon",
			       units_duration(a->held_until_ms - now_ms, wait),
			       endpoint_format(&n->addr, addr));
}
