/*
 * Chooses the leader: the Sentinel that gets SENTINEL FAILOVER. The leader lists the old master
 * slightly longer than the others, so the Sentinel with the fewest dependent clients is chosen.
 *
 * According to CLIENT LIST, a client depends on a Sentinel if its last command listed the masters,
 * or if it subscribes to this Sentinel but not to all. GET-MASTER-ADDR-BY-NAME does not count,
 * because the leader returns the new address without delay. Nor do monitoring tools that poll every
 * second. If CLIENT LIST is denied, any Sentinel is used.
 */
#include <string.h>

#include "actions/switchover/sentinel_switchover_private.h"
#include "actions/failover/failover.h"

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

void sentinel_leader_choose(struct action *a, const struct model *m, const struct group *g)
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
