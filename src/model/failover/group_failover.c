/* Reports whether a group's failover is running, and how many Sentinels flag its master as down. */
#include "model/failover/group_failover.h"

#include <stdio.h>
#include <string.h>

#include "base/units.h"
#include "model/majority.h"
#include "model/replication/second_master.h"

#define FAILOVER_MAX_MS 600000
/* A replica that accepts the Sentinels' commands is promoted within this time. */
#define PROMOTED_WITHIN_MS 3000

/* True if a connected Sentinel reports the flag. The flags of a disconnected Sentinel may be
 * stale. */
static bool reports_flag(const struct model *m, const struct sentinel_view *v, uint32_t flag)
{
	const struct node *n = model_node(m, v->sentinel_id);
	return (v->facts.flags & flag) && n != NULL && n->link.state == LINK_UP;
}

/* A phase expires after FAILOVER_MAX_MS, because the leading Sentinel may have died without
 * announcing the end. */
bool failover_phase_is_running(const struct failover *f, int64_t now_ms)
{
	return f->phase > PHASE_NONE && f->phase < PHASE_ENDED &&
	       now_ms - f->phase_ms < FAILOVER_MAX_MS;
}

/* The leader sends the promotion once, ignores the reply, and then waits for failover-timeout
 * (sentinel.c:sentinelFailoverWaitPromotion). The first poll has only cumulative counters. */
bool group_promotion_was_aborted(const struct group *g, const struct node *n, int64_t now_ms)
{
	const struct failover *f = &g->failover;
	bool waits = f->phase == PHASE_PROMOTION;
	bool is_overdue = waits && now_ms - f->phase_ms > PROMOTED_WITHIN_MS;

	if (f->role_master_ms != 0 || !node_says_replica(n) || n->info.errors_execabort <= 0)
		return false;
	if (waits && f->phase_found)
		return true;
	return (f->phase == PHASE_ABORTED || is_overdue) && n->denials.aborted_ms != 0 &&
	       n->denials.aborted_ms >= f->started_ms;
}

bool group_leader_waits_in_vain(const struct model *m, const struct group *g, int64_t now_ms)
{
	for (size_t i = 0; g->failover.phase == PHASE_PROMOTION && i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && group_promotes(m, g, n) && group_promotion_was_aborted(g, n, now_ms))
			return n->info.errors_loading > 0 || n->info.errors_busy > 0;
	}
	return false;
}

/* Counts the Sentinels that neither redoubt nor their peers reach. */
static size_t count_lost_sentinels(const struct model *m, const struct group *g)
{
	size_t lost = 0;

	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);

		lost += n && !node_is_connected(n) && (g->peers[i].facts.flags & SFLAG_S_DOWN);
	}
	return lost;
}

/* Each Sentinel counts the majority among those that it knows (sentinel.c:sentinelGetLeader). */
bool group_cannot_elect(const struct model *m, const struct group *g)
{
	size_t lost = count_lost_sentinels(m, g);
	size_t all = lost > 0 ? group_sentinels_known(m, g) : 0;

	if (lost == 0 || lost >= all)
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_instance *facts = &g->views[i].facts;

		if (!group_view_answers(m, &g->views[i]))
			continue;
		if (facts->num_other_sentinels < 0)
			return false;
		size_t known = (size_t)facts->num_other_sentinels + 1;
		size_t up = (known > all ? known : all) - lost;

		if (up >= sentinel_votes_needed(known, facts->quorum))
			return false;
	}
	return true;
}

bool sentinel_elects_in_vain(const struct model *m, const struct group *g,
			     const struct sentinel_view *v)
{
	bool elects = strcmp(v->facts.failover_state, "wait_start") == 0 &&
		      !(v->facts.flags & SFLAG_FORCE_FAILOVER);

	return elects && group_cannot_elect(m, g);
}

/* A Sentinel flags a replica that it monitors as down, but finds no candidate through it. */
static bool monitors_lone_replica(const struct sentinel_view *v)
{
	return v->facts.role_reported == ROLE_REPLICA && v->facts.num_slaves == 0;
}

bool group_leader_monitors_replica(const struct group *g)
{
	if (g->failover.selected_id != 0)
		return false;
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].sentinel_id == g->failover.leader_id)
			return monitors_lone_replica(&g->views[i]);
	return false;
}

/* The events do not tell a forced failover from an election, but it leaves this phase at once. */
static bool is_phase_futile(const struct model *m, const struct group *g)
{
	return (g->failover.phase == PHASE_TRY && group_cannot_elect(m, g)) ||
	       group_leader_monitors_replica(g);
}

bool group_failover_running(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct failover *f = &g->failover;
	bool is_futile = group_leader_waits_in_vain(m, g, now_ms);
	if (failover_phase_is_running(f, now_ms) && !is_futile && !is_phase_futile(m, g))
		return true;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		/* The leader's flags are stale if it announced the end of the failover after its
		 * last poll. */
		bool outdated =
		    f->leader_id == v->sentinel_id && (is_futile || v->at_ms < f->ended_ms);
		if (!outdated && !v->is_foreign && reports_flag(m, v, SFLAG_FAILOVER_IN_PROGRESS) &&
		    v->at_ms >= model_node(m, v->sentinel_id)->returned_ms &&
		    !sentinel_elects_in_vain(m, g, v) && !monitors_lone_replica(v))
			return true;
	}
	const struct node *master = model_node(m, g->master_id);
	return master != NULL && master->link.state == LINK_UP &&
	       (strcmp(master->info.failover_state, "waiting-for-sync") == 0 ||
		strcmp(master->info.failover_state, "failover-in-progress") == 0);
}

bool group_failover_awaits_replicas(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return g->failover.phase == PHASE_RECONF && master && node_answers(master) &&
	       node_says_master(master) && group_promotes(m, g, master);
}

const char *group_failover_phase(const struct group *g, int64_t now_ms)
{
	static const char *const phases[] = {
	    [PHASE_TRY] = "electing a leader",           [PHASE_ELECTED] = "leader elected",
	    [PHASE_SELECT] = "choosing a replica",       [PHASE_SELECTED] = "replica chosen",
	    [PHASE_PROMOTION] = "waiting for promotion", [PHASE_RECONF] = "reconfiguring replicas",
	};
	return failover_phase_is_running(&g->failover, now_ms) ? phases[g->failover.phase] : "";
}

void group_failover_text(const struct group *g, int64_t now_ms, char *out, size_t size)
{
	const char *phase = group_failover_phase(g, now_ms);
	char text[UNITS_BYTES];
	if (phase[0] == '\0' || g->failover.phase_found)
		snprintf(out, size, "%s", phase);
	else
		snprintf(out, size, "%s %s", phase,
			 units_duration(now_ms - g->failover.phase_ms, text));
}

/* Counts the Sentinels that set this flag on the current master. Skips Sentinels that still report
 * the old master. */
static size_t count_flagging_sentinels(const struct model *m, const struct group *g, uint32_t flag)
{
	const struct sentinel_view *best = group_best_view(g);
	size_t count = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		count += reports_flag(m, v, flag) &&
			 model_same_node(m, g->deployment_id, &v->facts.addr, &best->facts.addr);
	}
	return count;
}

size_t group_sdown_count(const struct model *m, const struct group *g)
{
	return count_flagging_sentinels(m, g, SFLAG_S_DOWN);
}

size_t group_odown_count(const struct model *m, const struct group *g)
{
	return count_flagging_sentinels(m, g, SFLAG_O_DOWN);
}

bool group_master_is_named(const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	if (best == NULL)
		return false;
	const struct node *named = group_named(m, g, best);
	/* The model may already have the promoted replica as master, while the Sentinels still
	 * report the old master. */
	return named != NULL && named->id == model_node_resolve(m, g->master_id);
}
