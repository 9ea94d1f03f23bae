/* Keeps planned moves away from replicas with which clients would be worse off: another replica is taken, or the move is
 * refused. A failover that cannot wait is not refused, but its sheet says what clients would lose. */
#include "config.h"

#include "action/failover_private.h"
#include "base/text.h"
#include "forecast/successor.h"

static bool lives(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && node_answers(master);
}

static void judge(const struct model *m, const struct group *g, const struct node *n,
		  struct successor *out)
{
	successor_of(m, g, n, lives(m, g), out);
}

static bool is_worse(const struct model *m, const struct group *g, const struct node *n)
{
	struct successor s;

	judge(m, g, n, &s);
	return s.state == SUCCESSOR_WORSE;
}

/* --- candidates ----------------------------------------------------------------------------------- */

/* Replicas of the same priority: a Sentinel chooses among them by their data at that moment. */
struct equals {
	size_t count;
	const struct node *nodes[FORECAST_REPLICAS_MAX];
};

static bool is_eligible(const struct forecast_replica *r)
{
	return r->passed_over == 0 && !r->says_master;
}

static void find_equals(const struct model *m, const struct forecast *f, struct equals *out)
{
	int64_t lowest = INT64_MAX;

	out->count = 0;
	for (size_t i = 0; i < f->count; i++)
		if (is_eligible(&f->replicas[i]) && f->replicas[i].priority < lowest)
			lowest = f->replicas[i].priority;
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = model_node(m, f->replicas[i].node_id);

		if (n && is_eligible(&f->replicas[i]) && f->replicas[i].priority == lowest)
			out->nodes[out->count++] = n;
	}
}

static void forecast_of(const struct action *a, const struct model *m, const struct group *g,
			struct forecast *f)
{
	const struct sentinel_view *v =
	    a->target_count > 0 ? group_view_of(m, g, a->target_ids[0]) : NULL;

	*f = (struct forecast){.known = false};
	if (v)
		forecast_by_sentinel(m, g, v, FORECAST_MANUAL, model_now_ms(m), f);
}

static void find_successors(const struct action *a, const struct model *m, const struct group *g,
			    struct equals *out)
{
	struct forecast f;

	out->count = 0;
	if (a->candidate_id != 0) {
		out->nodes[0] = model_node(m, a->candidate_id);
		out->count = out->nodes[0] != NULL;
		return;
	}
	forecast_of(a, m, g, &f);
	find_equals(m, &f, out);
}

/* --- another replica ------------------------------------------------------------------------------ */

static bool has_selected(const struct action *a, const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, a->on.node_id);

	return n && !n->is_sentinel && n->id != model_node_resolve(m, g->master_id);
}

uint32_t failover_fit_replica(const struct action *a, const struct model *m, const struct group *g)
{
	struct forecast f;
	struct equals equals;
	size_t worse = 0;

	if (has_selected(a, m, g))
		return a->on.node_id;
	forecast_of(a, m, g, &f);
	find_equals(m, &f, &equals);
	for (size_t i = 0; i < equals.count; i++)
		worse += is_worse(m, g, equals.nodes[i]);
	for (size_t i = 0; worse > 0 && i < f.count; i++) {
		const struct node *n = model_node(m, f.replicas[i].node_id);

		if (n && is_eligible(&f.replicas[i]) && !f.replicas[i].hidden && node_answers(n) &&
		    !is_worse(m, g, n))
			return n->id;
	}
	return a->on.node_id;
}

void failover_fit_takeover(const struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms, struct takeover *t)
{
	struct takeover other;

	if (t->how != TAKEOVER_HANDOVER || has_selected(a, m, g) ||
	    !is_worse(m, g, model_node(m, t->candidate_id)))
		return;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (!n || n->id == model_node_resolve(m, g->master_id) || !node_answers(n) ||
		    n->info.master_link_up != 1 || is_worse(m, g, n))
			continue;
		takeover_of(m, g, n->id, now_ms, &other);
		if (other.how != TAKEOVER_HANDOVER)
			continue;
		*t = other;
		return;
	}
}

/* --- the verdict ---------------------------------------------------------------------------------- */

/* True for a move in which the old master takes part, so that it could as well stay master. */
static bool is_planned(const struct action *a, const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);

	if (a->loses_writes)
		return false;
	return !d || d->kind != KIND_SENTINEL || !failover_is_at_once(a);
}

bool failover_successor_fits(struct action *a, const struct model *m, const struct group *g)
{
	struct equals equals;
	struct successor s;
	struct data_loss loss;
	bool is_shut = false;

	if (!lives(m, g) || failover_is_rescue(m, g, &loss))
		return true;
	find_successors(a, m, g, &equals);
	for (size_t i = 0; i < equals.count; i++) {
		judge(m, g, equals.nodes[i], &s);
		if (s.state == SUCCESSOR_WORSE && (a->worse[0] == '\0' || (s.is_shut && !is_shut)))
			successor_words(equals.nodes[i], &s, a->worse, sizeof(a->worse));
		is_shut = is_shut || s.is_shut;
	}
	/* An operator may insist on a worse replica, but not on one that no other server can follow: the old master would
	 * hand over, and clients would have no master at all. */
	return a->worse[0] == '\0' || (a->anyway && !is_shut) || !is_planned(a, m, g) ||
	       action_block(a, "%s", a->worse);
}

/* --- the sheet ------------------------------------------------------------------------------------ */

static void say(struct action *a, const struct node *n, const struct successor *s,
		const char *label)
{
	static const enum health healths[] = {
	    [SUCCESSOR_FORGETS] = HEALTH_WARNING, [SUCCESSOR_ASKED] = HEALTH_UNKNOWN,
	    [SUCCESSOR_UNSURE] = HEALTH_WARNING,  [SUCCESSOR_COSTS] = HEALTH_WARNING,
	    [SUCCESSOR_WORSE] = HEALTH_CRITICAL,
	};
	char text[SUCCESSOR_TEXT_BYTES];

	sheet_line_add(&a->sheet, healths[s->state], label, "%s",
		       successor_words(n, s, text, sizeof(text)));
}

void failover_brief_successor(struct action *a, const struct model *m, const struct group *g)
{
	struct equals equals;
	struct successor s;
	const struct node *chosen = model_node(m, a->candidate_id);

	find_successors(a, m, g, &equals);
	for (size_t i = 0; i < equals.count; i++) {
		judge(m, g, equals.nodes[i], &s);
		if (s.state != SUCCESSOR_FINE)
			say(a, equals.nodes[i], &s,
			    equals.count > 1 ? "maybe master" : "new master");
	}
	/* Lists the replicas that were not chosen because they would be worse. */
	for (size_t i = 0; chosen && !has_selected(a, m, g) && i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		judge(m, g, n, &s);
		if (n != chosen && s.state == SUCCESSOR_WORSE)
			say(a, n, &s, "not chosen");
	}
}
