/* Statements about a server that loads, resyncs or rejoins without the operator's help. */
#include "analysis/status_line/headline_private.h"

/* Returns the server whose progress is the verdict, or else one that is joining; or NULL. */
static const struct node *node_in_progress(const struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;
	const struct node *doubted = model_node(t->m, lead->other_id);

	if (t->verdict->health == HEALTH_OK) {
		FOR_EACH_NODE(n, t->m, t->d->id)
			if (server_is_joining(t->m, n))
				return n;
		return NULL;
	}
	if (!lead->is_progress)
		return NULL;
	/* That problem's own node only flags the one that has returned. */
	if (lead->kind == PROBLEM_NODE_DOUBTED && doubted && server_awaits_peers(t->m, doubted))
		return doubted;
	return model_node(t->m, lead->node_id);
}

const struct node *headline_active_node(const struct headline_ctx *t)
{
	const struct node *n = node_in_progress(t);

	if (!n)
		return NULL;
	/* A load or a transfer outlasts the other phases. */
	if (t->all.busy)
		return t->all.busy;
	return node_is_unresponsive(n) ? NULL : n;
}

static const char *long_phase_template(enum server_phase phase)
{
	if (phase == SERVER_LOADING)
		return "{node} is loading[: {progress}]";
	if (phase == SERVER_SHUTTING_DOWN)
		return "{node} is shutting down";
	return "{node} is in a full resync[: {silence}|: {progress}]";
}

const char *headline_activity(const struct headline_ctx *t, const struct node *n)
{
	if (server_has_progress(t->m, n))
		return long_phase_template(node_phase(t->m, n));
	/* Only a new server is active without a warning. */
	if (t->verdict->health == HEALTH_OK)
		return n->is_sentinel ? "Sentinel {node} is joining" : "{node} is joining";
	if (n->is_sentinel)
		return "Sentinel {node} is back, and is reconnecting";
	bool is_master = node_is_master_of(t->m, n, model_group(t->m, n->group_id));
	bool is_cluster_master_without_slots = node_is_former_master(n);

	if (is_master && !is_cluster_master_without_slots)
		return "{node} is back, and is reconnecting";
	if (server_is_rejoining(t->m, n))
		return "{node} is back, and rejoins as a replica";
	if (problem_is_demotion(&t->verdict->lead))
		return "{node} becomes a replica next";
	/* A load, resync or shutdown that has not lasted long enough to be measured. */
	if (node_is_busy(t->m, n))
		return long_phase_template(node_phase(t->m, n));
	return "{node} is connecting to its master";
}

/* True if redoubt knows which change n is catching up with. After a late start, it does not. */
static bool follows_known_change(const struct headline_ctx *t, const struct node *n)
{
	if (!node_is_connected(n))
		return false;
	return n->outdated_ms != 0 || t->verdict->lead.kind == PROBLEM_SECOND_MASTER_IDLE;
}

bool headline_progress(struct headline_ctx *t)
{
	if (t->verdict->health != HEALTH_WARNING)
		return false;
	const struct node *n = node_in_progress(t);

	if (!n || !(server_has_progress(t->m, n) || follows_known_change(t, n)))
		return false;
	if (t->all.busy)
		n = t->all.busy;
	t->about.node_id = n->id;
	t->about.group_id = n->group_id;
	headline_expand(t, &t->about, headline_activity(t, n), t->detail);
	return headline_choose(t, LINE_PROGRESS);
}
