/* Statements about a server that loads, resyncs or rejoins without the operator's help, or is down as planned. */
#include "analysis/status_line/headline_private.h"

#include "analysis/host/host.h"
#include "analysis/restart/planned_stop.h"
#include "base/number.h"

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

/* --- planned stops ---------------------------------------------------------------------------- */

static const struct node *find_planned_stop(const struct headline_ctx *t)
{
	FOR_EACH_NODE(n, t->m, t->d->id)
		if (node_is_down_as_planned(t->m, n))
			return n;
	return NULL;
}

/* Writes "2 servers on redis-a are down: anna drained the host 3 min ago". */
static void describe_planned_stop(const struct headline_ctx *t, const struct node *n,
				  char out[static SENTENCE_BYTES])
{
	const struct planned_stop *stop = &n->planned_stop;
	size_t here = 0, elsewhere = 0;
	char age[UNITS_BYTES];

	FOR_EACH_NODE(other, t->m, t->d->id)
		if (node_is_down_as_planned(t->m, other))
			++*(nodes_share_host(n, other) ? &here : &elsewhere);
	if (here > 1)
		text_format(out, SENTENCE_BYTES, "%zu servers on %s are down", here,
			    node_short_host(t->m, n));
	else
		headline_expand(t, &(struct problem){.deployment_id = t->d->id, .node_id = n->id},
				"{node} is down", out);
	units_age(max_i64(model_wall_ms(t->m, t->now_ms) - stop->wall_ms, 0), age);
	if (stop->reason == PLANNED_ROLL)
		text_append(out, SENTENCE_BYTES, " for the rolling restart by %s", stop->by);
	else
		text_append(out, SENTENCE_BYTES, ": %s drained the host %s ago", stop->by, age);
	if (elsewhere > 0)
		text_append(out, SENTENCE_BYTES, "; %zu more %s down as planned", elsewhere,
			    elsewhere == 1 ? "is" : "are");
}

bool headline_planned_stop(struct headline_ctx *t)
{
	const struct problem *lead = &t->verdict->lead;

	if (!lead->is_planned || t->all.busy ||
	    deployment_unprotected(t->m, t->d, &t->all, t->verdict, t->now_ms).first)
		return false;
	describe_planned_stop(t, model_node(t->m, lead->node_id), t->detail);
	headline_choose(t, LINE_PROGRESS);
	t->line.counts_servers = true;
	t->line.note = "no action is needed; redoubt waits up to an hour for the restart";
	t->line.note_brief = "no action is needed";
	t->states_planned_stop = true;
	return true;
}

void headline_note_planned_stop(const struct headline_ctx *t)
{
	struct headline *h = t->h;
	bool has_room = !h->todo[0] && (!h->note[0] || t->verdict->lead.is_planned);

	if (t->is_alert || t->states_planned_stop || h->health != HEALTH_WARNING || !has_room)
		return;
	const struct node *n = find_planned_stop(t);

	if (!n)
		return;
	describe_planned_stop(t, n, h->note);
	PUT(h->note_brief, "the stop was planned by %s", n->planned_stop.by);
}
