/*
 * Plans for targets that redoubt has never reached, and that no server lists. Without a section in
 * the configuration each is a deployment of its own, but may be a replica of another target.
 */
#include "analysis/plan/plan_private.h"

#include "analysis/membership/membership.h"
#include "model/known_server.h"

static bool is_stranger(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	bool has_company = g && (g->member_count > 1 || g->view_count > 0);

	return n->info_at_ms == 0 && !n->is_sentinel && !n->member && node_is_unresponsive(n) &&
	       !has_company;
}

/* Iterates over the deployment's servers, and the standalone ones that were given with them. */
static const struct node *next_neighbour(const struct planner *p, size_t *cursor)
{
	const struct node *n;

	while ((n = model_next_node(p->m, cursor))) {
		const struct deployment *d = model_deployment(p->m, n->deployment_id);
		bool was_given_with_it = d && !d->named && d->profile == p->d->profile &&
					 (d->kind == KIND_UNKNOWN || d->kind == KIND_REPLICATION);

		if (answer_of(n) != ANSWER_GONE && (d == p->d || was_given_with_it))
			return n;
	}
	return NULL;
}

static struct draft *add_fetch(const struct chain *c, const struct node *n)
{
	struct draft *step = chain_add(c,
				       node_presence(n) == PRESENCE_REFUSED ? STEP_START_BEST
				       : answer_is_off(n)                   ? STEP_POWER_BEST
									    : STEP_RECONNECT_BEST,
				       n, NULL);

	step->server.has_own_data = true;
	return step;
}

void fetch_strangers(const struct chain *c)
{
	const struct node *n;

	for (size_t cursor = 0;
	     c->p->d->kind == KIND_REPLICATION && (n = next_neighbour(c->p, &cursor));)
		if (is_stranger(c->p->m, n) && answer_of(n) != ANSWER_DISCARD &&
		    (n->deployment_id != c->p->d->id || planner_claim(c->p, n)))
			add_fetch(c, n)->server.fallback_id = c->future->id;
}

/*
 * Returns the master that n must not start beside. A server that is no target was listed in the only
 * group, and standalone servers of one deployment have one master.
 */
static const struct node *find_only_master(const struct planner *p, const struct node *n)
{
	const struct node *found = NULL;

	if (!n->is_target && p->d->group_count == 1)
		return model_node(p->m, p->d->groups[0]->master_id);
	if (p->d->kind != KIND_REPLICATION)
		return NULL;
	FOR_EACH_NODE(other, p->m, p->d->id) {
		if (!node_says_master(other))
			continue;
		if (found)
			return NULL;
		found = other;
	}
	return found;
}

/* True if n is all that redoubt was given, and accepts no connection: it is most likely mistyped. */
static bool is_lone_address(const struct planner *p, const struct node *n)
{
	FOR_EACH_MODEL_NODE(other, p->m)
		if (other != n &&
		    model_deployment(p->m, other->deployment_id)->profile == p->d->profile)
			return false;
	return node_connect_fails(n) && node_is_mere_address(p->m, n);
}

bool plan_stranger(struct planner *p, const struct node *n)
{
	struct chain c = {.p = p, .g = model_group(p->m, n->group_id), .phase = PLAN_REDUNDANCY};
	bool is_stopped = node_presence(n) == PRESENCE_REFUSED, is_in_doubt = false;
	size_t down = 0, running = 0, masters = 0;
	const struct node *other;

	if (!is_stranger(p->m, n))
		return false;
	if (answer_of(n) == ANSWER_GONE || !planner_claim(p, n) ||
	    (node_presence(n) == PRESENCE_CLOSED && n->link.last_reply_ms != 0 &&
	     standing_of(p->m, n) == STANDING_OPAQUE))
		return true;
	if (is_lone_address(p, n)) {
		if (is_stopped)
			chain_add(&c, HOLD_UNKNOWN, n, NULL);
		return true;
	}
	for (size_t cursor = 0; (other = next_neighbour(p, &cursor));) {
		down += other != n && node_is_unresponsive(other);
		running += node_answers(other) && !other->is_sentinel && !other->member;
		masters += node_says_master(other) || other->is_sentinel || other->member;
		is_in_doubt |= !other->member && may_have_restarted_alone(other);
	}
	if (running > 0 && masters == 0 && answer_of(n) != ANSWER_DISCARD) {
		add_fetch(&c, n); /* no master could overwrite it */
		return true;
	}
	if (masters == 0 && down > 0) {
		chain_add(&c, HOLD_UNKNOWN, n, NULL);
	} else if ((is_in_doubt || (running > 0 && down > 0)) && !answer_allows_resync(n)) {
		chain_add(&c, is_stopped ? HOLD_REJOIN : HOLD_RECONNECT, n, NULL);
		chain_then(&c, is_stopped ? STEP_COPY_FILES : STEP_BACK_UP_ISOLATED, n, NULL)
		    ->server.has_own_data = true;
	}
	const struct node *master = masters > 0 ? find_only_master(p, n) : NULL;

	if (membership_may_be_retired(p->m, n) && (masters > 0 || down + running == 0)) {
		chain_add(&c, STEP_CHECK_TARGET, n, master);
		return true;
	}
	enum plan_form start = master        ? STEP_START_AS_REPLICA
			       : masters > 0 ? STEP_START_STRANGER
					     : STEP_START_UNKNOWN;
	struct draft *step = chain_add(&c,
				       is_stopped                         ? start
				       : n->link.cause == LINK_CAUSE_HUNG ? STEP_RESUME
									  : STEP_FIND,
				       n, is_stopped ? master : NULL);

	if (down + masters > 0)
		state_loss(&c, step, n, NULL);
	return true;
}
