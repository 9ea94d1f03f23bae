/* Decides which Sentinel gets SENTINEL FAILOVER, and at which moment, so that clients wait as
 * briefly as possible. */
#include <stdio.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover_private.h"
#include "model/server_timing.h"

/* --- the leader ------------------------------------------------------------------------------- */

/*
 * Chooses the leader: the Sentinel that gets SENTINEL FAILOVER. The leader lists the old master
 * slightly longer than the others, so the Sentinel with the fewest dependent clients is chosen.
 *
 * According to CLIENT LIST, a client depends on a Sentinel if its last command listed the masters,
 * or if it subscribes to this Sentinel but not to all. GET-MASTER-ADDR-BY-NAME does not count,
 * because the leader returns the new address without delay. Nor do monitoring tools that poll every
 * second. If CLIENT LIST is denied, any Sentinel is used.
 */

#define MONITORING_IDLE_S 2 /* a client that polls this often is a monitoring tool */

static struct leader_candidate *find_candidate(struct sentinel_switchover *s, uint32_t id)
{
	for (size_t i = 0; i < s->leader_count; i++)
		if (s->leaders[i].id == id)
			return &s->leaders[i];
	return NULL;
}

/* True if the Sentinel can accept SENTINEL FAILOVER, and reports the planned master and epoch. */
static bool may_lead(const struct action *a, const struct model *m, const struct group *g,
		     const struct sentinel_view *v)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *n = model_node(m, v->sentinel_id);

	return n != NULL && node_is_connected(n) && n->info.sentinel_tilt != 1 &&
	       v->facts.config_epoch == a->epoch &&
	       group_named(m, g, v) == model_node(m, s->run.old_id) &&
	       node_action_refusal(n, "+sentinel|failover") == NULL;
}

uint32_t sentinel_leader_node_to_list(struct action *a, const struct model *m,
				      const struct group *g)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	for (size_t i = 0; s->run.step < SWITCH_PAUSE && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];

		if (s->leader_count == SWITCH_LEADERS_MAX ||
		    find_candidate(s, v->sentinel_id) != NULL || !may_lead(a, m, g, v))
			continue;
		s->leaders[s->leader_count++] = (struct leader_candidate){.id = v->sentinel_id};
		return v->sentinel_id;
	}
	return 0;
}

/*
 * True if the client's last command asked for masters. Before 7.0 CLIENT LIST shows no subcommands,
 * so any SENTINEL counts.
 */
static bool queries_masters(const struct client_entry *c)
{
	return c->idle_s > MONITORING_IDLE_S &&
	       (strncmp(c->command, "sentinel|master", strlen("sentinel|master")) == 0 ||
		strcmp(c->command, "sentinel") == 0);
}

bool sentinel_leader_handle_list(struct action *a, uint32_t node_id,
				 const struct client_list_reply *c)
{
	struct leader_candidate *l = find_candidate(a->switchover->sentinel, node_id);

	if (l == NULL)
		return false;
	l->is_known = c != NULL;
	for (size_t i = 0; c != NULL && i < c->count; i++) {
		l->querying += queries_masters(&c->clients[i]);
		l->subscribed += c->clients[i].channels > 0 || c->clients[i].patterns > 0;
	}
	return true;
}

/*
 * Returns an upper bound for the number of clients that subscribe to every Sentinel. Such clients
 * do not depend on the leader.
 */
static size_t subscribed_to_all(const struct sentinel_switchover *s)
{
	size_t least = SIZE_MAX;

	for (size_t i = 0; i < s->leader_count; i++)
		if (s->leaders[i].is_known && s->leaders[i].subscribed < least)
			least = s->leaders[i].subscribed;
	return least;
}

static size_t dependent_clients(const struct sentinel_switchover *s,
				const struct leader_candidate *l)
{
	return l != NULL && l->is_known ? l->querying + l->subscribed - subscribed_to_all(s)
					: SIZE_MAX;
}

bool sentinel_leader_has_no_clients(struct sentinel_switchover *s)
{
	return dependent_clients(s, find_candidate(s, s->sentinel_id)) == 0;
}

static void sentinel_leader_choose(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct leader_candidate *best = find_candidate(s, s->sentinel_id);

	for (size_t i = 0; i < s->leader_count; i++) {
		const struct leader_candidate *l = &s->leaders[i];
		const struct sentinel_view *v = group_view_of(m, g, l->id);

		if (dependent_clients(s, l) < dependent_clients(s, best) && v != NULL &&
		    may_lead(a, m, g, v) &&
		    failover_sentinel_reaches(m, g, model_node(m, l->id), s->target.id) &&
		    (s->target.count == 0 || sentinel_priority_is_seen_by(m, g, v, &s->target)))
			best = l;
	}
	if (best == NULL || best->id == s->sentinel_id)
		return;
	s->sentinel_id = a->target_ids[0] = best->id;
	action_describe_targets(a, m);
	sentinel_timeout_plan(&s->timeout, group_view_of(m, g, best->id));
}

/* --- the moment ------------------------------------------------------------------------------- */

/*
 * Times SENTINEL FAILOVER so that the write pause is as short as possible.
 *
 * A Sentinel promotes a replica about 0.2 s after the command, and confirms the promotion from the
 * replica's INFO. It polls INFO every 10 s, and every second during a failover
 * (sentinel.c:sentinelSendPeriodicCommands). If the command arrives 0.7 to 0.8 s after a poll, the
 * next poll directly follows the promotion. If it arrives later, that poll is too early, and writes
 * wait another second. Clients are not affected while redoubt waits for this window.
 */

#define WINDOW_START_MS 715 /* counted from the Sentinel's last poll of the replica */
#define WINDOW_END_MS   765
/* Time from the CLIENT PAUSE reply until all replicas have reported their offsets. */
#define DRAIN_MS       5
#define POLL_PERIOD_MS (SENTINEL_INFO_MS + 40) /* with half a period of the Sentinel's timer */
#define WAIT_MAX_MS    (SENTINEL_INFO_MS + 2000)
/* Longest wait for the connections of the queued demotion and the placeholders. */
#define CONNECT_MS 4000

/*
 * Returns the time since the Sentinel polled the candidates (the oldest poll counts), or
 * FACT_UNKNOWN.
 */
static int64_t poll_age_ms(const struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct sentinel_view *v = group_view_of(m, g, s->sentinel_id);
	int64_t first_ms, last_ms;

	return v != NULL && sentinel_priority_poll_times(m, g, v, &s->target, &first_ms, &last_ms)
		   ? now_ms - first_ms
		   : FACT_UNKNOWN;
}

/*
 * Estimates the delay until SENTINEL FAILOVER arrives: one round trip for the pause, one for the
 * old master's safeguards, and half a round trip each for the command and for the Sentinel's last
 * report.
 */
static int64_t lead_ms(const struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *master = model_node(m, s->run.old_id);
	int64_t rtt_us = master != NULL && master->link.rtt_us > 0 ? master->link.rtt_us : 0;
	bool arms = a->switchover->demotion.state == SAFEGUARD_READY || s->fence != FENCE_NONE;

	return DRAIN_MS + rtt_us * (arms ? 3 : 2) / 1000;
}

/*
 * A Sentinel demotes a replica that it has known as a master for 8 s
 * (sentinel.c:sentinelRefreshInstanceInfo). If it has not read an old master since its demotion, a
 * new promotion of that node looks like no change, and the Sentinel undoes it.
 */
static bool has_outdated_role(const struct model *m, const struct member_view *listed)
{
	const struct node *sentinel = model_node(m, listed->sentinel_id);
	const struct node *replica = model_node(m, listed->node_id);

	return listed->facts.role_reported == ROLE_MASTER &&
	       !(listed->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) && sentinel != NULL &&
	       node_is_connected(sentinel) && replica != NULL && node_says_replica(replica);
}

/* Returns a Sentinel's outdated entry for a replica that may be promoted, or NULL. */
static const struct member_view *find_outdated_role(const struct sentinel_switchover *s,
						    const struct model *m, const struct group *g)
{
	uint32_t chosen = model_node_resolve(m, s->target.id);

	for (size_t i = 0; i < g->view_count; i++)
		for (size_t k = 0; k < g->views[i].replica_count; k++) {
			const struct member_view *listed = &g->views[i].replicas[k];

			if ((chosen == 0 || model_node_resolve(m, listed->node_id) == chosen) &&
			    has_outdated_role(m, listed))
				return listed;
		}
	return NULL;
}

static void wait_for_current_role(struct action *a, const struct model *m,
				  const struct member_view *listed, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	char sentinel[ENDPOINT_TEXT_BYTES], replica[ENDPOINT_TEXT_BYTES];

	s->outdated_ms = now_ms;
	if (now_ms - s->run.since_ms > SENTINEL_INFO_SEEN_MS)
		switchover_abort(a, now_ms,
				 "nothing was changed: Sentinel %s still lists %s as a master, and "
				 "could undo its promotion",
				 address_of(m, listed->sentinel_id, sentinel),
				 address_of(m, listed->node_id, replica));
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting until every Sentinel has seen that the former master is a "
			 "replica%s",
			 failover_writes_fail(a, m) ? "" : "; writes go on");
}

bool sentinel_timing_is_useful(const struct action *a, const struct model *m)
{
	return a->failover.stall_allowance_ms == 0 && !failover_writes_fail(a, m);
}

void sentinel_timing_wait(struct action *a, const struct model *m, const struct group *g,
			  int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct member_view *outdated = find_outdated_role(s, m, g);
	int64_t from_ms = s->outdated_ms > s->run.since_ms ? s->outdated_ms : s->run.since_ms;
	int64_t waited_ms = now_ms - from_ms, age_ms, arrival_ms;

	if (outdated != NULL) {
		wait_for_current_role(a, m, outdated, now_ms);
		return;
	}
	if (waited_ms < CONNECT_MS + a->failover.stall_allowance_ms &&
	    (a->switchover->demotion.state == SAFEGUARD_CONNECTING ||
	     (s->fence != FENCE_NONE && a->switchover->demotion.state == SAFEGUARD_READY &&
	      a->switchover->fence.placeholders == SAFEGUARD_CONNECTING)))
		return;
	sentinel_leader_choose(a, m, g);
	age_ms = poll_age_ms(a, m, g, now_ms);
	/*
	 * With high latency, the pause must start before the targeted poll is reported, hence the
	 * modulo.
	 */
	arrival_ms = age_ms != FACT_UNKNOWN ? (age_ms + lead_ms(a, m)) % POLL_PERIOD_MS : 0;
	if (!sentinel_timing_is_useful(a, m) || age_ms == FACT_UNKNOWN || waited_ms > WAIT_MAX_MS ||
	    (arrival_ms >= WINDOW_START_MS && arrival_ms <= WINDOW_END_MS)) {
		steps_done(&s->run, SWITCH_PAUSE, now_ms);
		return;
	}
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
		 "waiting up to 10 s for the shortest write pause; writes continue until "
		 "then");
}
