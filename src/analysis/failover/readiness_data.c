/*
 * Proves that the candidate has its master's current data. The servers do not require that:
 * Sentinels promote a replica that has never synced (sentinel.c:sentinelSelectSlave), and a cluster
 * accepts data that is ten node timeouts old (cluster_legacy.c:clusterHandleSlaveFailover).
 */
#include "analysis/failover/readiness_private.h"

#include <string.h>

#include "analysis/failover/manual_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/peer_report.h"
#include "analysis/replication/lag.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/transition.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/change.h"
#include "model/replication/full_resync.h"
#include "model/replication/stale_replica.h"

#define CHAIN_MAX 16

/* From the best to the worst. */
enum sync {
	SYNC_CURRENT,
	SYNC_ASSUMED,    /* only its peers report on it, and none reports a broken link */
	SYNC_CONNECTING, /* it has data, and its new link is due within seconds */
	SYNC_BEHIND,
	SYNC_FOREIGN, /* it replicates another history */
	SYNC_MASTER,
	SYNC_COPYING,
	SYNC_NEVER,
};

struct currency {
	enum sync sync;
	int64_t behind_ms;
};

static struct currency behind_by(int64_t ms, enum sync otherwise)
{
	return (struct currency){ms >= LAG_WARNING_MS ? SYNC_BEHIND : otherwise, ms};
}

/* Returns for how long the master has had no acknowledgement from n, which may lack writes. */
static int64_t unacknowledged_ms(const struct model *m, const struct node *n)
{
	const struct node *upstream = model_node(m, n->upstream_id);

	if (!upstream || !node_answers(upstream) || n->lag_now_bytes == 0 || n->lag_now_s <= 0)
		return 0;
	/* A master that has dropped the link no longer lists it. */
	return n->lag_at_ms == upstream->info_at_ms ? min_i64(n->lag_now_s, INT32_MAX) * 1000 : 0;
}

/* An idle master is silent too, so both ends must agree on a silent link. */
static struct currency of_linked(const struct model *m, const struct node *n)
{
	int64_t silent_ms = min_i64(max_i64(n->info.master_last_io_s, 0), INT32_MAX) * 1000;

	if (!replica_has_half_open_link(m, n) && !node_is_stale_replica(n))
		silent_ms = min_i64(silent_ms, unacknowledged_ms(m, n));
	return behind_by(max_i64(silent_ms, replica_lag_ms(m, n)), SYNC_CURRENT);
}

/* Returns how long the master has run since a link broke at that time. */
static int64_t missed_ms(const struct readiness_ctx *w, int64_t broken_ms)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	if (!master)
		return 0;
	/* A master that rejects redoubt still runs, and its other clients may write. */
	if (node_replies(master) && !node_answers(master) && !master->said_down &&
	    master->link.error != ERROR_LOADING)
		return w->now_ms - broken_ms;
	if (master->info_at_ms == 0)
		return readiness_master_is_gone(w) ? 0 : w->now_ms - broken_ms;
	if (server_last_role(master) != ROLE_MASTER || server_was_loading(master))
		return 0;
	return master->info_at_ms - max_i64(broken_ms, node_started_ms(master));
}

static struct currency of_unlinked(const struct readiness_ctx *w, const struct node *n)
{
	int64_t down_s = min_i64(n->info.master_link_down_s, INT32_MAX);
	bool is_linking = server_is_linking(w->m, n, w->now_ms);

	if (server_was_loading(n) || full_resync_is_running(w->m, n))
		return (struct currency){.sync = n->info.keys == 0 && down_s < 0 ? SYNC_NEVER
										 : SYNC_COPYING};
	if (down_s < 0)
		return (struct currency){.sync = is_linking && n->info.keys > 0 ? SYNC_CONNECTING
										: SYNC_NEVER};
	/* A silent link breaks only at repl-timeout, so the data can be much older than the break. */
	int64_t lag_ms = unlinked_replica_lag_ms(w->m, n);
	int64_t unlinked_ms = missed_ms(w, n->info_at_ms - down_s * 1000);
	struct currency c = behind_by(max_i64(lag_ms, unlinked_ms),
				      lag_ms == FACT_UNKNOWN ? SYNC_CONNECTING : SYNC_CURRENT);

	if (c.sync == SYNC_BEHIND && is_linking && lag_ms < LAG_WARNING_MS)
		c.sync = SYNC_CONNECTING;
	return c;
}

/* For a replica that does not answer redoubt: the Sentinels' last INFO, and its master's list. */
static struct currency by_peers(const struct readiness_ctx *w, const struct node *n)
{
	const struct member_view *v = group_replica_answering(w->m, w->g, n->id);

	if (n->sync.listed_busy || node_is_busy(w->m, n))
		return (struct currency){.sync = SYNC_COPYING};
	if (v && v->facts.master_link_down_time_ms > 0)
		return behind_by(missed_ms(w, v->at_ms - v->facts.master_link_down_time_ms),
				 SYNC_ASSUMED);
	if (v ? v->facts.master_link_down_time_ms == -1000
	      : server_was_unlinked(n) && n->info.master_link_down_s < 0)
		return (struct currency){.sync = SYNC_NEVER};
	return behind_by(unacknowledged_ms(w->m, n), SYNC_ASSUMED);
}

static struct currency of_link(const struct readiness_ctx *w, const struct node *n)
{
	if (!node_answers(n))
		return by_peers(w, n);
	if (server_last_role(n) == ROLE_MASTER)
		return (struct currency){.sync = SYNC_MASTER};
	return server_was_unlinked(n) ? of_unlinked(w, n) : of_linked(w->m, n);
}

/* Behind NAT, only the replication id shows whose replica n is. */
static bool has_foreign_source(const struct model *m, const struct node *n,
			       const struct node *master)
{
	return server_is_linked(n) && server_acts_as_master(master) &&
	       model_node(m, n->upstream_id) != master && report_is_current(n, n->info_at_ms) &&
	       strcmp(n->info.replid, master->info.replid) != 0;
}

/* A replica of a replica is only as current as the worst link of its chain. */
static struct currency currency_of(const struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	struct currency worst = of_link(w, n);

	for (int hop = 0; hop < CHAIN_MAX && server_is_linked(n); hop++) {
		const struct node *upstream = model_node(w->m, n->upstream_id);

		if (upstream == master || !server_is_replica(upstream))
			break;
		struct currency c = of_link(w, upstream);

		worst = c.sync > worst.sync ? c : worst;
		n = upstream;
	}
	return has_foreign_source(w->m, n, master) ? (struct currency){.sync = SYNC_FOREIGN}
						   : worst;
}

static bool has_synced_replica(const struct readiness_ctx *w)
{
	FOR_EACH_MEMBER(n, w->m, w->g)
		if (!node_is_master_of(w->m, n, w->g) &&
		    (node_answers(n) || node_counts_for_failover(w->m, n)) &&
		    currency_of(w, n).sync <= SYNC_MASTER)
			return true;
	return false;
}

/* The verdict is "no" while there is time to act, although the servers do promote such a replica. */
static void object_unsynced(struct readiness_ctx *w, const struct node *n, const char *said)
{
	if (readiness_master_is_gone(w) || has_synced_replica(w))
		readiness_object(w, READY_DOUBTFUL, n, "%s", said);
	else if (!readiness_reason(w->r, PROBLEM_NO_HEALTHY_REPLICA))
		READINESS_REASON(w, said, PROBLEM_NO_HEALTHY_REPLICA, .ready = READY_NO,
				 .other_id = n->id);
}

/* Returns the words that lead from the candidate's name to its flaw. */
static const char *promotion_words(const struct readiness_ctx *w, enum sync sync)
{
	if (sync == SYNC_CONNECTING || !readiness_elects(w->r))
		return "";
	return w->r->next_id != 0 ? "would be promoted, but " : "may be promoted, but ";
}

static void object(struct readiness_ctx *w, const struct node *n, struct currency c)
{
	static const char *const texts[] = {
	    [SYNC_CONNECTING] = "is connecting to its master",
	    [SYNC_BEHIND] = "has a lag of ",
	    [SYNC_FOREIGN] = "replicates from another master",
	    [SYNC_MASTER] = "runs as a second master",
	    [SYNC_COPYING] = "has not finished its sync",
	    [SYNC_NEVER] = "has not synced with this master",
	};
	bool is_empty = node_answers(n) && !server_was_loading(n) && n->info.keys == 0 &&
			manual_failover_master_keys(w->m, w->g) > 0;
	char age[UNITS_BYTES], said[SENTENCE_BYTES];

	if (c.sync < SYNC_CONNECTING)
		return;
	text_format(said, sizeof(said), "%s%s%s%s", promotion_words(w, c.sync), texts[c.sync],
		    c.sync == SYNC_BEHIND ? units_age(c.behind_ms, age) : "",
		    is_empty ? ", and is empty" : "");
	if (c.sync >= SYNC_COPYING)
		object_unsynced(w, n, said);
	else
		readiness_object(w, c.sync == SYNC_CONNECTING ? READY_UNKNOWN : READY_DOUBTFUL, n,
				 "%s", said);
}

/* The servers choose by priority first, and only among the replicas that they reach. */
static void check_copy(struct readiness_ctx *w, const struct node *n)
{
	const struct node *newer = w->r->is_plain ? NULL : ranking_newer_copy(w->m, w->g, n);

	if (newer)
		READINESS_REASON(w, NULL, PROBLEM_WORSE_COPY_NEXT, .node_id = n->id,
				 .other_id = newer->id);
}

void prove_data(struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id), *n;
	char name[ENDPOINT_TEXT_BYTES];
	enum sync worst = SYNC_CURRENT;
	size_t count = 0;

	for (size_t at = 0; (n = readiness_next_candidate(w, &at)); count++) {
		/* A master that has become a replica is its own source. */
		struct currency c =
		    n == master ? (struct currency){.sync = SYNC_CURRENT} : currency_of(w, n);

		check_copy(w, n);
		if (!w->r->running && !readiness_reason(w->r, PROBLEM_WORSE_COPY_NEXT))
			object(w, n, c);
		worst = c.sync > worst ? c.sync : worst;
	}
	if (w->r->running)
		return;
	/* While the only replica returns, the servers' choice may not be known yet. */
	if (!w->r->is_plain && !readiness_blocker(w->r) && !readiness_master_is_gone(w) &&
	    redundancy_awaits_first(w->m, w->g))
		READINESS_REASON(w, NULL, PROBLEM_NO_HEALTHY_REPLICA, .ready = READY_NO);
	if (count == 0)
		return;
	const char *who = readiness_candidate_name(w, name);

	if (readiness_master_is_gone(w) || server_is_replica(master) || server_is_loading(master))
		readiness_prove(w, "no replica is known to have newer data than %s", who);
	else if (worst == SYNC_ASSUMED)
		readiness_prove(w, "%s is in sync (assumed: no peer reports otherwise)", who);
	else
		readiness_prove(w, "%s is in sync, with less than %d s of lag", who,
				LAG_WARNING_MS / 1000);
}
