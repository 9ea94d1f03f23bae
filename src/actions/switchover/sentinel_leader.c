/* Chooses the Sentinel that leads a switchover. That one names the old master for a moment longer than the others do, so no
 * client should depend on it, which CLIENT LIST at each Sentinel tells. A client depends on a Sentinel if its last command
 * there asked for the list of masters, or if it listens to the messages of this Sentinel but not of all. A client that
 * asked for the address of one master does not: it gets the new one as early as from the others. Nor does one that asks
 * every second, which only watches. Where our user may not send CLIENT LIST, any Sentinel will do. */
#include "config.h"

#include <string.h>

#include "actions/switchover/sentinel_switchover_private.h"

#define WATCHES_S 2 /* a client that asks at least this often only watches */

static struct leader_candidate *place_of(struct sentinel_switchover *s, uint32_t id)
{
	for (size_t i = 0; i < s->leader_count; i++)
		if (s->leaders[i].id == id)
			return &s->leaders[i];
	return NULL;
}

/* True if the Sentinel answers, and sees the set as the one that was chosen first does. */
static bool may_lead(const struct action *a, const struct model *m, const struct group *g,
		     const struct sentinel_view *v)
{
	const struct sentinel_switchover *s = a->plan;
	const struct node *n = model_node(m, v->sentinel_id);

	return n != NULL && n->link.state == LINK_UP && n->info.sentinel_tilt != 1 &&
	       v->facts.config_epoch == a->epoch &&
	       group_named(m, g, v) == model_node(m, s->run.old_id) &&
	       node_action_refusal(n, "+sentinel|failover") == NULL;
}

uint32_t sentinel_leader_node_to_list(struct action *a, const struct model *m,
				      const struct group *g)
{
	struct sentinel_switchover *s = a->plan;

	for (size_t i = 0; s->run.step < SWITCH_PAUSE && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];

		if (s->leader_count == SWITCH_LEADERS_MAX || place_of(s, v->sentinel_id) != NULL ||
		    !may_lead(a, m, g, v))
			continue;
		s->leaders[s->leader_count++] = (struct leader_candidate){.id = v->sentinel_id};
		return v->sentinel_id;
	}
	return 0;
}

/* True if the client's last command asked for masters. Before 7.0 CLIENT LIST shows no subcommands, so any SENTINEL
 * counts. */
static bool asks_for_masters(const struct client_entry *c)
{
	return c->idle_s > WATCHES_S &&
	       (strncmp(c->command, "sentinel|master", strlen("sentinel|master")) == 0 ||
		strcmp(c->command, "sentinel") == 0);
}

bool sentinel_leader_handle_list(struct action *a, uint32_t node_id,
				 const struct client_list_reply *c)
{
	struct leader_candidate *l = place_of(a->plan, node_id);

	if (l == NULL)
		return false;
	l->is_known = c != NULL;
	for (size_t i = 0; c != NULL && i < c->count; i++) {
		l->asking += asks_for_masters(&c->clients[i]);
		l->hearing += c->clients[i].channels > 0 || c->clients[i].patterns > 0;
	}
	return true;
}

/* Returns an upper limit for the clients that listen to every Sentinel: they hear the news from the first one that has
 * it. */
static size_t hearing_all(const struct sentinel_switchover *s)
{
	size_t least = SIZE_MAX;

	for (size_t i = 0; i < s->leader_count; i++)
		if (s->leaders[i].is_known && s->leaders[i].hearing < least)
			least = s->leaders[i].hearing;
	return least;
}

static size_t depending(const struct sentinel_switchover *s, const struct leader_candidate *l)
{
	return l != NULL && l->is_known ? l->asking + l->hearing - hearing_all(s) : SIZE_MAX;
}

bool sentinel_leader_has_no_clients(struct sentinel_switchover *s)
{
	return depending(s, place_of(s, s->sentinel_id)) == 0;
}

void sentinel_leader_choose(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = a->plan;
	const struct leader_candidate *best = place_of(s, s->sentinel_id);

	for (size_t i = 0; i < s->leader_count; i++) {
		const struct leader_candidate *l = &s->leaders[i];
		const struct sentinel_view *v = group_view_of(m, g, l->id);

		if (depending(s, l) < depending(s, best) && v != NULL && may_lead(a, m, g, v) &&
		    (s->target.count == 0 || sentinel_priority_is_seen_by(m, g, v, &s->target)))
			best = l;
	}
	if (best == NULL || best->id == s->sentinel_id)
		return;
	s->sentinel_id = a->target_ids[0] = best->id;
	sentinel_timeout_plan(&s->recall, group_view_of(m, g, best->id));
}
