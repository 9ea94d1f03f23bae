/* Rules from cluster_legacy.c: clusterHandleReplicaFailover, clusterSendFailoverAuthIfNeeded and "failover" in
 * clusterCommandSpecial. */
#include "analysis/failover/manual_failover.h"

#include "base/text.h"
#include "analysis/failover/successor.h"
#include "analysis/health/advice_check.h"
#include "analysis/health/peer_report.h"

#define SILENT_MS 2000

const char *cluster_failover_mode_name(enum cluster_failover_mode form)
{
	static const char *const names[] = {
	    [CLUSTER_SAFE] = "safe",
	    [CLUSTER_FORCE] = "FORCE",
	    [CLUSTER_TAKEOVER] = "TAKEOVER",
	};
	return names[form];
}

/* --- votes --------------------------------------------------------------------------------- */

/* By its own word: then what it asks does not get there. */
static bool calls_down(const struct node *by, const struct node *n)
{
	for (size_t i = 0; i < n->member->claim_count; i++)
		if (n->member->claims[i].by == by->id && n->member->claims[i].how == CLAIM_DOWN)
			return true;
	return false;
}

static const struct node *voter_of(const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);
	return n && n->member && n->member->slot_count > 0 ? n : NULL;
}

void cluster_votes_of(const struct model *m, const struct deployment *d, const struct node *replica,
		      struct cluster_votes *out)
{
	*out = (struct cluster_votes){.voting = 0};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = voter_of(m, d->groups[i]);
		if (!n)
			continue;
		out->voting++;
		out->up += peer_report_is_up(m, n) && !(replica && calls_down(replica, n));
	}
	out->needed = out->voting / 2 + 1;
}

/* It answers neither us nor another node, and its replica hears nothing: it hangs. The connections to it
 * stand all the same, and a request to hand over would wait in one. */
static bool hangs(const struct node *master, const struct node *replica)
{
	const struct cluster_member *cm = master->member;
	return master->link.state != LINK_UP && master->link.lost_ms != 0 &&
	       cm->at_ms > master->link.lost_ms && cm->ping_ms != 0 &&
	       cm->at_ms - cm->ping_ms >= SILENT_MS &&
	       replica->info.master_last_io_s * 1000 >= SILENT_MS;
}

/* Without its master the safe form is refused. That only we cannot reach the master is no reason to lose
 * writes. */
static bool needs_force(const struct node *master, const struct node *replica)
{
	if (node_answers(replica) && replica->info.master_link_up == 0)
		return true;
	return master && master->member &&
	       (master->member->flags & CFLAG_FAIL || hangs(master, replica));
}

enum cluster_failover_mode cluster_failover_mode_for(const struct model *m, const struct group *g,
						     const struct node *replica)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct cluster_votes votes;
	if (!d)
		return CLUSTER_SAFE;
	cluster_votes_of(m, d, replica, &votes);
	if (votes.up < votes.needed)
		return CLUSTER_TAKEOVER;
	return needs_force(model_node(m, g->master_id), replica) ? CLUSTER_FORCE : CLUSTER_SAFE;
}

/* --- data ---------------------------------------------------------------------------------- */

int64_t manual_failover_master_keys(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	if (master && master->info_at_ms != 0 && master->info.role == ROLE_MASTER &&
	    master->info.loading != 1)
		return master->info.keys;
	return FACT_UNKNOWN;
}

static bool has_keys(const struct node *n)
{
	return n && node_answers(n) && n->info.keys > 0;
}

bool manual_failover_replica_is_empty(const struct model *m, const struct group *g,
				      const struct node *replica)
{
	if (!node_answers(replica) || replica->info.keys != 0)
		return false;
	if (manual_failover_master_keys(m, g) > 0)
		return true;
	for (size_t i = 0; i < g->member_count; i++)
		if (has_keys(model_node(m, g->member_ids[i])))
			return true;
	return false;
}

/* What counts first comes first: data, then a link, by which nothing is lost, then what clients have. */
static int rank_of(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);
	struct successor s;
	successor_of(m, g, n, master && node_answers(master), &s);
	return 4 * !manual_failover_replica_is_empty(m, g, n) + 2 * (n->info.master_link_up == 1) +
	       (s.state != SUCCESSOR_WORSE);
}

const struct node *manual_failover_candidate(const struct model *m, const struct group *g,
					     const struct forecast *f)
{
	const struct node *best = NULL;
	int best_rank = -1;
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);
		if (!n || !node_answers(n) || (f->replicas[i].passed_over & ~PASS_BY_HAND) != 0)
			continue;
		int rank = rank_of(m, g, n);
		if (rank <= best_rank)
			continue;
		best = n;
		best_rank = rank;
	}
	return best;
}

/* --- the cluster as a whole ---------------------------------------------------------------- */

static const struct node *replica_waiting(const struct model *m, const struct group *g)
{
	const struct node *master = voter_of(m, g);
	if (!master || peer_report_is_up(m, master))
		return NULL;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		if (n && n != master && node_answers(n) && n->info.role == ROLE_REPLICA)
			return n;
	}
	return NULL;
}

size_t manual_failover_count_shards(const struct model *m, const struct deployment *d,
				    const struct group *but, const struct group **first)
{
	size_t count = 0;
	*first = NULL;
	for (size_t i = 0; i < d->group_count; i++) {
		if (d->groups[i] == but || !replica_waiting(m, d->groups[i]))
			continue;
		if (count++ == 0)
			*first = d->groups[i];
	}
	return count;
}

/* The majority has it for failed, and elects nobody in its place. */
static bool is_left_alone(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = voter_of(m, g);
	struct forecast f;
	if (!master || !(master->member->flags & CFLAG_FAIL) || !replica_waiting(m, g))
		return false;
	forecast_group(m, g, FORECAST_CRASH, now_ms, &f, NULL);
	return f.known && f.eligible == 0 && manual_failover_candidate(m, g, &f);
}

/* A replica with data comes before an empty one, whose promotion would lose its shard's keys. */
static int urgency(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *n;
	struct forecast f;
	if (!replica_waiting(m, g))
		return 0;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	n = manual_failover_candidate(m, g, &f);
	return 1 + (n && !manual_failover_replica_is_empty(m, g, n)) +
	       2 * is_left_alone(m, g, now_ms);
}

const struct group *manual_failover_first_shard(const struct model *m, const struct deployment *d,
						int64_t now_ms)
{
	const struct group *first = NULL;
	int most = 0;
	for (size_t i = 0; i < d->group_count; i++) {
		int own = urgency(m, d->groups[i], now_ms);
		if (own <= most)
			continue;
		first = d->groups[i];
		most = own;
	}
	return first;
}

static void offer_mode(const struct model *m, const struct deployment *d,
		       enum cluster_failover_mode mode, int64_t now_ms, char *out, size_t size)
{
	const struct problem about = {.kind = PROBLEM_CLUSTER_DOWN, .deployment_id = d->id};
	enum advice_result result = advice_check(m, "failover", &about, now_ms);
	if (result != ADVICE_REFUSED)
		text_append(out, size, ", or %s%s", cluster_failover_mode_name(mode),
			    result == ADVICE_ACCEPTED ? " (f)" : "");
}

void manual_failover_advice(const struct model *m, const struct deployment *d, int64_t now_ms,
			    char *out, size_t size)
{
	struct cluster_votes votes;
	const struct group *first;
	out[0] = '\0';
	cluster_votes_of(m, d, NULL, &votes);
	if (votes.up < votes.needed) {
		text_format(out, size, "Start them");
		if (manual_failover_count_shards(m, d, NULL, &first) > 0)
			offer_mode(m, d, CLUSTER_TAKEOVER, now_ms, out, size);
		return;
	}
	for (size_t i = 0; i < d->group_count; i++)
		if (is_left_alone(m, d->groups[i], now_ms)) {
			text_format(out, size, "Start it");
			offer_mode(m, d, CLUSTER_FORCE, now_ms, out, size);
			return;
		}
}
