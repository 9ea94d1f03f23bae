/* Counts the voters that remain when nodes stop, and finds running failovers and slot
 * migrations. */
#include "features/maintenance/stop_private.h"

#include "analysis/cluster/open_slots.h"
#include "model/failover/group_failover.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/peer_report.h"
#include "features/maintenance/rejoin_private.h"
#include "analysis/sentinel/faults.h"
#include "model/majority.h"

/* --- Sentinels -------------------------------------------------------------------------------- */

struct tally {
	const struct node *first;   /* the first Sentinel that stops */
	size_t ready, unproved;     /* numbers of remaining Sentinels in these states */
	const struct node *unready; /* the least ready remaining Sentinel; NULL: all are ready */
	struct rejoin unready_status;
};

/* Counts a Sentinel as a voter even if its lists lack dead members. */
static void check_voter(const struct model *m, const struct group *g, const struct node *n,
			struct rejoin *r)
{
	*r = (struct rejoin){.state = REJOIN_READY, .group_id = g->id};
	if (!node_answers(n))
		rejoin_of(m, n, NULL, r);
	else if (n->info.sentinel_tilt == 1)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_TILT, NULL);
	else
		rejoin_check_sentinel(m, g, n, r);
	if (r->state == REJOIN_STUCK && r->wait == WAIT_MEMBERS)
		r->state = REJOIN_READY;
	r->group_id = g->id;
}

static void count_voter(const struct stop_ctx *s, const struct group *g, const struct node *n,
			struct tally *t)
{
	struct rejoin r;
	if (!n)
		return;
	if (host_has(&s->nodes, n->id)) {
		t->first = t->first ? t->first : n;
		return;
	}
	check_voter(s->m, g, n, &r);
	t->ready += r.state == REJOIN_READY;
	t->unproved += r.state == REJOIN_UNPROVED;
	if (r.state > t->unready_status.state) {
		t->unready = n;
		t->unready_status = r;
	}
}

static bool stops_sentinel(const struct stop_ctx *s)
{
	for (size_t i = 0; i < s->nodes.count; i++)
		if (model_node(s->m, s->nodes.ids[i])->is_sentinel)
			return true;
	return false;
}

static void count_voters(const struct stop_ctx *s, const struct group *g, struct tally *t)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (!sentinel_has_duplicate_id(s->m, g, i))
			count_voter(s, g, model_node(s->m, g->views[i].sentinel_id), t);
	for (size_t i = 0; i < g->peer_count; i++)
		if (!group_view_of(s->m, g, g->peers[i].node_id))
			count_voter(s, g, model_node(s->m, g->peers[i].node_id), t);
}

static void report_no_majority(struct stop_ctx *s, const struct group *g, const struct tally *t,
			       struct stop_reason r)
{
	char addr[ENDPOINT_TEXT_BYTES] = "", text[REJOIN_TEXT_BYTES] = "";
	if (t->unready) {
		r.other_id = t->unready->id;
		r.member = t->unready_status;
		endpoint_format(&t->unready->addr, addr);
		rejoin_text(s->m, t->unready, NULL, &t->unready_status, text);
	}
	stop_add_reason(
	    s, r, "%s automatic failover of %s: %lld of %lld Sentinels left, %lld needed%s%s%s%s",
	    r.answer == STOP_UNKNOWN ? "perhaps no" : "no", g->name, (long long)r.count,
	    (long long)r.total, (long long)r.needed, t->unready ? "; " : "", addr,
	    t->unready ? " " : "", text);
}

void stop_check_sentinels(struct stop_ctx *s, const struct group *g)
{
	struct tally t = {.first = NULL};
	struct votes votes;
	const struct node *master = model_node(s->m, g->master_id);
	bool must_elect = s->is_crash && master && host_has(&s->nodes, master->id);
	if (must_elect || stops_sentinel(s))
		count_voters(s, g, &t);
	if (!t.first && !must_elect)
		return;
	readiness_count_votes(s->m, g, s->nodes.ids, s->nodes.count, s->now_ms, &votes);
	struct stop_reason r = {.kind = STOP_NO_MAJORITY,
				.answer = STOP_NO,
				.node_id = t.first ? t.first->id : master->id,
				.group_id = g->id,
				.count = (int64_t)t.ready,
				.total = (int64_t)votes.known,
				.needed = (int64_t)votes.needed};
	if (s->is_crash) {
		r.count += (int64_t)t.unproved;
		r.answer = must_elect ? STOP_NO : STOP_LESS_SAFE;
		if (r.count < r.needed)
			report_no_majority(s, g, &t, r);
	} else if (group_failover_running(s->m, g, s->now_ms)) {
		r.kind = STOP_FAILOVER;
		if (!stop_reason_of(s->v, STOP_FAILOVER))
			stop_add_reason(s, r, "a failover of %s is running", g->name);
	} else if (t.ready < votes.needed) {
		r.answer = t.ready + t.unproved < votes.needed ? STOP_NO : STOP_UNKNOWN;
		report_no_majority(s, g, &t, r);
	} else if (t.ready == votes.needed) {
		r.kind = STOP_BARE_MAJORITY;
		r.answer = STOP_LESS_SAFE;
		stop_add_reason(s, r,
				"%zu of %zu Sentinels left: one more failure, and %s has no "
				"automatic failover",
				t.ready, votes.known, g->name);
	}
}

/* --- a cluster -------------------------------------------------------------------------------- */

static void check_slots(struct stop_ctx *s, const struct deployment *d, struct stop_reason r)
{
	struct half_open_slot half;
	char text[HALF_OPEN_BYTES];
	if (half_open_slots(s->m, d, &half, 1) > 0) {
		r.kind = STOP_SLOT_HALF_OPEN;
		stop_add_reason(s, r, "%s: close it first",
				half_open_text(&half, text, sizeof(text)));
	} else if (slots_are_migrating(s->m, d)) {
		r.kind = STOP_SLOTS_MOVE;
		stop_add_reason(s, r, "slots are being moved: let that finish first");
	}
}

static void check_unfinished(struct stop_ctx *s, const struct deployment *d, struct stop_reason r)
{
	for (size_t i = 0; i < d->group_count && !stop_reason_of(s->v, STOP_FAILOVER); i++)
		if (group_failover_running(s->m, d->groups[i], s->now_ms))
			stop_add_reason(s, r, "a failover of %s is running", d->groups[i]->name);
	check_slots(s, d, r);
}

/* Masters with slots vote: cluster_legacy.c:clusterHandleSlaveFailover. */
struct voters {
	size_t all, stopping, left;
};

static struct voters count_masters(const struct stop_ctx *s, const struct deployment *d)
{
	struct voters v = {.all = 0};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(s->m, d->groups[i]->master_id);
		if (!node_has_slots(n))
			continue;
		bool stops = host_has(&s->nodes, n->id);
		v.all++;
		v.stopping += stops;
		v.left += !stops && peer_report_is_up(s->m, n);
	}
	return v;
}

void stop_check_cluster(struct stop_ctx *s, const struct deployment *d, const struct node *first)
{
	struct stop_reason r = {.kind = STOP_FAILOVER, .answer = STOP_NO, .node_id = first->id};
	const struct voters voters = count_masters(s, d);
	if (!s->is_crash)
		check_unfinished(s, d, r);
	/* A cluster's only master needs no majority for a planned stop, but its crash leaves no
	 * voter. */
	if (voters.stopping == 0 || (voters.all == 1 && !s->is_crash) ||
	    is_majority(voters.left, voters.all))
		return;
	r.kind = STOP_NO_MAJORITY;
	r.count = (int64_t)voters.left;
	r.total = (int64_t)voters.all;
	r.needed = (int64_t)majority_of(voters.all);
	stop_add_reason(s, r, "all keys would be refused: %zu of %zu masters left, %lld needed",
			voters.left, voters.all, (long long)r.needed);
}
