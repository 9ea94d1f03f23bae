#include "analysis/health/prior_events.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "model/hooks.h"
#include "model/store.h"

/* Servers that started within this time of each other count as started together, not restarted. */
#define STARTED_TOGETHER_MS 60000
/* Promotions and restarts that are older than this are not logged. */
#define PAST_MS 3600000
/* Time for every responding member to complete its first poll. */
#define SETTLED_MS 2000
/* Tolerance when comparing times from two replies of one Sentinel. */
#define SAME_MOMENT_MS 100

static int64_t started_ms(const struct node *n)
{
	return n->info_at_ms != 0 && n->info.uptime_s > 0 ? n->info_at_ms - n->info.uptime_s * 1000
							  : 0;
}

/* A promoted replica keeps its previous replication id as replid2 (server.c:genRedisInfoString). */
static bool was_replica(const struct node *n)
{
	return n->info_at_ms != 0 && n->info.role == ROLE_MASTER &&
	       n->info.second_repl_offset > 0 && n->info.replid2[0] &&
	       strspn(n->info.replid2, "0") != strlen(n->info.replid2);
}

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
		if (listed_ms == 0 || (n && started_ms(n) > since_ms))
			continue;
		any = true;
		if (llabs(listed_ms - since_ms) <= SAME_MOMENT_MS)
			return true;
	}
	return !any;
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

		if (!s || since_ms == 0 || v->facts.role_reported != ROLE_MASTER ||
		    model_find_node(m, g->deployment_id, &v->facts.addr) !=
			model_node(m, g->master_id) ||
		    started_ms(s) == 0 || since_ms < started_ms(s) + SETTLED_MS)
			continue;
		if (first && since_ms >= first_ms)
			continue;
		first = v;
		first_ms = since_ms;
	}
	return first && switched_master(m, first) ? first_ms : 0;
}

static void find_restart(const struct model *m, const struct group *g, struct prior_events *out)
{
	int64_t oldest_ms = 0;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		int64_t at_ms = n ? started_ms(n) : 0;

		if (at_ms == 0)
			continue;
		if (oldest_ms == 0 || at_ms < oldest_ms)
			oldest_ms = at_ms;
		if (out->restarted_ms == 0 || at_ms > out->restarted_ms) {
			out->restarted_ms = at_ms;
			out->restarted_id = n->id;
		}
	}
	if (out->restarted_ms - oldest_ms < STARTED_TOGETHER_MS &&
	    (out->master_since_ms == 0 || out->restarted_ms < out->master_since_ms))
		out->restarted_id = 0;
}

void prior_events_of(const struct model *m, const struct group *g, struct prior_events *out)
{
	const struct node *master = model_node(m, g->master_id);

	*out = (struct prior_events){.was_replica = master && was_replica(master)};
	if (out->was_replica)
		out->master_since_ms = master_since(m, g);
	find_restart(m, g, out);
}

/* --- the first entries of the log ------------------------------------------------------------- */

static void log_prior_event(struct model *m, const struct node *n, int64_t at_ms, const char *what)
{
	char detail[SENTENCE_BYTES], wall[CLOCK_ISO_BYTES];

	snprintf(detail, sizeof(detail), "%s at %s, before redoubt started", what,
		 clock_format_hms(m->wall_ms - (m->now_ms - at_ms), wall));
	model_node_event(m, EVENT_BEFORE, n, detail);
}

/* since_ms is the end of the previous session, whose events are already logged; INT64_MIN: none. */
static void log_group_events(struct model *m, const struct group *g, int64_t since_ms)
{
	const struct node *master = model_node(m, g->master_id);
	bool was_watched = since_ms != INT64_MIN;
	struct prior_events p;

	prior_events_of(m, g, &p);
	if (p.master_since_ms != 0 && p.master_since_ms > since_ms &&
	    (was_watched || m->now_ms - p.master_since_ms < PAST_MS))
		log_prior_event(m, master, p.master_since_ms, "was promoted");
	if (!was_watched && p.restarted_id != 0 && m->now_ms - p.restarted_ms < PAST_MS)
		log_prior_event(m, model_node(m, p.restarted_id), p.restarted_ms, "was started");
}

struct start {
	const struct node *node;
	int64_t at_ms;
};

static int by_time(const void *a, const void *b)
{
	const struct start *x = a, *y = b;

	return (x->at_ms > y->at_ms) - (x->at_ms < y->at_ms);
}

/* Logs the restarts since the previous session, oldest first. */
static void log_restarts(struct model *m, const struct deployment *d)
{
	struct start *starts = mem_alloc((d->member_count + 1) * sizeof(*starts));
	size_t count = 0;

	for (size_t i = 0; i < d->member_count; i++) {
		const struct node *n = member_at(m, d, i);

		if (started_ms(n) != 0 && history_import_node_restarted(m, n, started_ms(n)))
			starts[count++] = (struct start){.node = n, .at_ms = started_ms(n)};
	}
	if (count > 0)
		qsort(starts, count, sizeof(*starts), by_time);
	for (size_t i = 0; i < count; i++)
		log_prior_event(m, starts[i].node, starts[i].at_ms, "was started");
	free(starts);
}

void prior_events_log(struct model *m, struct deployment *d)
{
	int64_t since_ms;

	if (d->past_told || d->complete_ms == 0 || m->now_ms - d->complete_ms < SETTLED_MS)
		return;
	d->past_told = true;
	history_import_resolve(m, d);
	since_ms = history_import_watched_until(m, d);
	for (size_t i = 0; i < d->group_count; i++)
		log_group_events(m, d->groups[i], since_ms);
	if (since_ms != INT64_MIN)
		log_restarts(m, d);
}
