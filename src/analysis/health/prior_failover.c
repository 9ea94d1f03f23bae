#include "analysis/health/prior_failover.h"

#include <stdlib.h>

#include "model/failover/group_failover.h"
#include "model/replication/link_age.h"
#include "analysis/state/server_state.h"

#define STARTING_MS    2000 /* a Sentinel creates its entries within this time of its start */
#define SAME_MOMENT_MS 100  /* the tolerance between two replies of one Sentinel */
#define ELECTION_MS    3000 /* Sentinels have begun a failover this long after +odown */
#define PING_PERIOD_S  10   /* the default repl-ping-replica-period */
#define RATE_FACTOR    4    /* the write rate may have grown by so much since the promotion */

/* --- the time, with Sentinels ----------------------------------------------------------------- */

/* Converts a Sentinel's role-reported-time into a timestamp; 0: unknown. */
static int64_t role_since(int64_t at_ms, int64_t age_ms)
{
	return at_ms != 0 && age_ms > 0 ? at_ms - age_ms : 0;
}

/*
 * Distinguishes a failover from SENTINEL RESET. A failover recreates the replica entries
 * immediately (sentinel.c:sentinelResetMasterAndChangeAddress); after a reset they appear up to 10
 * s later.
 */
static bool switched_master(const struct model *m, const struct sentinel_view *v)
{
	int64_t since_ms = role_since(v->at_ms, v->facts.role_reported_time_ms);
	bool any = false;

	for (size_t i = 0; i < v->replica_count; i++) {
		const struct member_view *r = &v->replicas[i];
		const struct node *n = model_node(m, r->node_id);
		int64_t listed_ms = role_since(r->at_ms, r->facts.role_reported_time_ms);

		/* Skip a node that restarted later, likely the old master: its role is newer. */
		if (listed_ms == 0 || (n && node_started_ms(n) > since_ms))
			continue;
		any = true;
		if (llabs(listed_ms - since_ms) <= SAME_MOMENT_MS)
			return true;
	}
	return !any && v->replica_count > 0;
}

/*
 * Returns when the master was promoted, or 0. A Sentinel resets role-reported-time when it switches
 * masters (sentinel.c:sentinelResetMaster), but also on a restart or reset, so the earliest time
 * counts.
 */
static int64_t master_since(const struct model *m, const struct group *g)
{
	const struct sentinel_view *first = NULL;
	int64_t first_ms = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *s = model_node(m, v->sentinel_id);
		int64_t since_ms = role_since(v->at_ms, v->facts.role_reported_time_ms);

		if (!s || since_ms == 0 || v->facts.role_reported != ROLE_MASTER)
			continue;
		if (model_find_node(m, g->deployment_id, &v->facts.addr) !=
		    model_node(m, g->master_id))
			continue;
		if (node_started_ms(s) == 0 || since_ms < node_started_ms(s) + STARTING_MS)
			continue;
		if (first && since_ms >= first_ms)
			continue;
		first = v;
		first_ms = since_ms;
	}
	return first && switched_master(m, first) ? first_ms : 0;
}

/* --- the time, without Sentinels -------------------------------------------------------------- */

/* False if the master is much older than its replica links, which must then have reconnected. */
static bool has_first_links(const struct node *master, int64_t linked_ms)
{
	const struct info_facts *f = &master->info;
	double age_s = (double)(master->info_at_ms - linked_ms) / 1000 + 2 * PING_PERIOD_S;
	double replica_s = (double)(linked_ms - node_started_ms(master)) / 1000;
	double rate = (double)REPL_PING_BYTES / PING_PERIOD_S;

	if (f->sync_full >= 0 && f->sync_partial_ok >= 0 &&
	    f->sync_full + f->sync_partial_ok <= f->connected_slaves)
		return true;
	if (f->replicated_bytes > 0 && replica_s >= 1)
		rate += (double)f->replicated_bytes / replica_s;
	return f->master_repl_offset >= 0 &&
	       (double)(f->master_repl_offset - f->second_repl_offset) <=
		   RATE_FACTOR * rate * age_s;
}

/* Returns when the master's oldest replica link was made, or 0. */
static int64_t linked_since(const struct model *m, const struct group *g, const struct node *master)
{
	int64_t first_ms = master->link_age.role == ROLE_MASTER ? master->link_age.since_ms : 0;

	/* Redis 8.2 and later report it without CLIENT LIST. */
	FOR_EACH_MEMBER(n, m, g) {
		int64_t at_ms;

		if (!node_says_replica(n) || !server_was_linked(n) ||
		    n->info.master_link_up_s < 0 || n->upstream_id != master->id)
			continue;
		at_ms = n->info_at_ms - n->info.master_link_up_s * 1000;
		if (first_ms == 0 || at_ms < first_ms)
			first_ms = at_ms;
	}
	return first_ms != 0 && has_first_links(master, first_ms) ? first_ms : 0;
}

static bool is_failed_former_master(const struct node *n)
{
	return node_is_former_master(n) && n->said_down && n->member->config_epoch > 0 &&
	       n->member->pong_ms != 0;
}

/*
 * A failed master no longer belongs to its shard. Each election raises the epoch, so the masters
 * that were promoted last have replaced the failed ones. Returns the first of those to fail, if
 * `master` is one of their successors, and their number.
 */
static const struct node *failed_predecessor(const struct model *m, const struct node *master,
					     size_t *count)
{
	const struct node *n, *first = NULL;
	size_t promoted_later = 0;

	for (size_t i = 0;
	     master->member && (n = model_next_member(m, master->deployment_id, &i));) {
		promoted_later += node_has_slots(n) && node_was_promoted(n) &&
				  n->member->config_epoch > master->member->config_epoch;
		if (!is_failed_former_master(n) ||
		    n->member->config_epoch >= master->member->config_epoch)
			continue;
		++*count;
		if (!first || n->member->pong_ms < first->member->pong_ms)
			first = n;
	}
	return promoted_later < *count ? first : NULL;
}

/* --- the old master --------------------------------------------------------------------------- */

enum trace {
	TRACE_NONE,
	TRACE_SERVED_REPLICAS,
	TRACE_RESTARTED,
	TRACE_NEVER_ANSWERED,
	TRACE_DEMOTED
};

static enum trace trace_in_view(const struct sentinel_view *v, const struct node *n)
{
	int64_t switched_ms = role_since(v->at_ms, v->facts.role_reported_time_ms);

	for (const struct member_view *r = v->replicas; r && r < v->replicas + v->replica_count;
	     r++) {
		if (r->node_id != n->id)
			continue;
		/* A replica that has joined since has a newer role as well, but has served none. */
		if (r->facts.role_reported == ROLE_MASTER ||
		    (role_since(r->at_ms, r->facts.role_reported_time_ms) >
			 switched_ms + SAME_MOMENT_MS &&
		     n->info.sync_full > 0))
			return TRACE_DEMOTED;
		if (r->facts.info_refresh_ms == 0 && !node_answers(n))
			return TRACE_NEVER_ANSWERED;
	}
	return TRACE_NONE;
}

static enum trace trace_of(const struct group *g, const struct node *n, int64_t promoted_ms)
{
	enum trace trace = TRACE_NONE;

	for (size_t i = 0; trace == TRACE_NONE && i < g->view_count; i++)
		trace = trace_in_view(&g->views[i], n);
	if (trace != TRACE_NONE || n->info_at_ms == 0)
		return trace;
	if (node_started_ms(n) != 0 && node_started_ms(n) > promoted_ms - STARTING_MS)
		return TRACE_RESTARTED;
	return n->info.sync_full > 0 || n->info.sync_partial_ok > 0 ? TRACE_SERVED_REPLICAS
								    : TRACE_NONE;
}

/* Returns the member with the strongest trace of having been the master, if there is only one. */
static const struct node *find_old_master(const struct model *m, const struct group *g,
					  int64_t promoted_ms)
{
	const struct node *old = NULL;
	enum trace best = TRACE_NONE;
	unsigned traces = 0;

	FOR_EACH_MEMBER(n, m, g) {
		enum trace trace =
		    !node_is_master_of(m, n, g) ? trace_of(g, n, promoted_ms) : TRACE_NONE;

		traces |= 1U << trace;
		if (trace >= best)
			old = trace > best ? n : NULL;
		best = trace > best ? trace : best;
	}
	/* A replica can restart or die too, so these traces do not outweigh the next weaker one. */
	if (best == TRACE_RESTARTED || best == TRACE_NEVER_ANSWERED)
		return traces & 1U << (best - 1) ? NULL : old;
	/* redoubt's own replication streams count as partial resyncs, also on a replica. */
	return old && best == TRACE_SERVED_REPLICAS && old->info.sync_full <= 0 ? NULL : old;
}

/* CLUSTER RESET leaves a second replication id too, but no votes, and no replica can continue. */
static bool may_have_been_reset(const struct node *master)
{
	const struct cluster_info_facts *f = &master->cluster_info;

	return (f->meets_sent > 0 || f->meets_received > 0) && f->votes_received <= 0 &&
	       master->info.sync_partial_ok == 0;
}

struct prior_failover prior_failover_of(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id), *failed;
	struct prior_failover p = {.origin = FAILOVER_INFERRED};
	size_t failed_count = 0;

	if (!master || !node_was_promoted(master))
		return p;
	if (g->view_count > 0) {
		p.at_ms = master_since(m, g);
	} else {
		p.at_ms = may_have_been_reset(master) ? 0 : linked_since(m, g, master);
		p.origin = FAILOVER_INFERRED_BEFORE;
	}
	if (p.at_ms != 0)
		p.old = find_old_master(m, g, p.at_ms);
	failed = failed_predecessor(m, master, &failed_count);
	if (!failed || (p.at_ms != 0 && llabs(p.at_ms - failed->member->pong_ms) > ONE_INCIDENT_MS))
		return p;
	p.old = failed_count == 1 ? failed : NULL;
	if (p.at_ms == 0) {
		p.at_ms = failed->member->pong_ms;
		p.origin = FAILOVER_INFERRED_AFTER;
	}
	return p;
}

/* --- aborted attempts ------------------------------------------------------------------------- */

static bool knows_later_vote(const struct sentinel_view *v)
{
	for (size_t i = 0; i < v->peer_count; i++)
		if (v->facts.config_epoch >= 0 &&
		    v->peers[i].facts.voted_leader_epoch > v->facts.config_epoch)
			return true;
	return false;
}

int64_t prior_attempt_ms(const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	int64_t first_ms = 0;
	bool has_vote = g->view_count == 1;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		int64_t at_ms = role_since(v->at_ms, v->facts.o_down_time_ms);

		has_vote |= knows_later_vote(v);
		if ((v->facts.flags & SFLAG_O_DOWN) && group_view_answers(m, v) && at_ms != 0 &&
		    (first_ms == 0 || at_ms < first_ms))
			first_ms = at_ms;
	}
	return has_vote && group_master_is_named(m, g) && first_ms < d->complete_ms - ELECTION_MS
		   ? first_ms
		   : 0;
}
