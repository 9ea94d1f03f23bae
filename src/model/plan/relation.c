#include "model/plan/relation.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/replication/shared_history.h"
#include "model/store.h"

/* A deployment that is not complete may yet merge during its discovery. */
static bool may_be_joined(const struct deployment *d)
{
	return d && !d->named && d->complete_ms != 0 &&
	       (d->kind == KIND_SENTINEL || d->kind == KIND_REPLICATION);
}

bool deployments_may_be_one(const struct deployment *a, const struct deployment *b)
{
	return may_be_joined(a) && may_be_joined(b) && a->profile == b->profile;
}

bool groups_look_alike(const struct model *m, const struct group *a, const struct group *b)
{
	const struct deployment *ours = model_deployment(m, a->deployment_id);
	const struct deployment *theirs = model_deployment(m, b->deployment_id);
	const struct node *one = model_node(m, a->master_id), *other = model_node(m, b->master_id);

	if (ours == theirs || !deployments_may_be_one(ours, theirs))
		return false;
	if (a->view_count > 0 && b->view_count > 0 && strcmp(a->name, b->name) == 0)
		return true;
	return (one && group_shares_history(m, b, one)) ||
	       (other && group_shares_history(m, a, other));
}

/* --- finding an answer ------------------------------------------------------------------------ */

static bool side_is(const struct model *m, const struct relation_side *side,
		    const struct deployment *d)
{
	const struct node *n = model_find_node(m, d->id, &side->master);

	if (!n && endpoint_is_set(&side->target))
		n = model_find_node(m, d->id, &side->target);
	return n && n->deployment_id == d->id;
}

static bool concerns(const struct model *m, const struct relation *r, const struct deployment *d)
{
	return r->profile == d->profile && (side_is(m, &r->one, d) || side_is(m, &r->other, d));
}

enum operator_answer relation_between(const struct model *m, const struct deployment *a,
				      const struct deployment *b)
{
	for (size_t i = 0; i < m->relation_count; i++)
		if (concerns(m, &m->relations[i], a) && concerns(m, &m->relations[i], b))
			return m->relations[i].kind;
	return ANSWER_NONE;
}

/* True if the side's master was n, or another member of its group. */
static bool side_has(const struct model *m, const struct relation_side *side, const struct node *n)
{
	const struct node *master = model_find_node(m, n->deployment_id, &side->master);

	return master == n || (master && n->group_id != 0 && master->group_id == n->group_id);
}

enum operator_answer relation_of_servers(const struct model *m, const struct node *a,
					 const struct node *b)
{
	if (a->deployment_id != b->deployment_id)
		return relation_between(m, model_deployment(m, a->deployment_id),
					model_deployment(m, b->deployment_id));
	for (size_t i = 0; i < m->relation_count; i++) {
		const struct relation *r = &m->relations[i];

		if ((side_has(m, &r->one, a) && side_has(m, &r->other, b)) ||
		    (side_has(m, &r->one, b) && side_has(m, &r->other, a)))
			return r->kind;
	}
	return ANSWER_NONE;
}

bool deployment_has_relation(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; d && i < m->relation_count; i++)
		if (concerns(m, &m->relations[i], d))
			return true;
	return false;
}

bool deployment_is_declared(const struct model *m, const struct deployment *d)
{
	if (d->named)
		return true;
	FOR_EACH_NODE(n, m, d->id)
		if (n->joined_by_answer)
			return true;
	return false;
}

/* --- merging and parting ---------------------------------------------------------------------- */

/* The deployment with Sentinels, or else with more members, keeps its groups and their records. */
static void unite(struct model *m, uint32_t a_id, uint32_t b_id)
{
	struct deployment *a = deployment_get(m, a_id), *b = deployment_get(m, b_id);
	bool keeps_a =
	    a->kind != b->kind ? a->kind == KIND_SENTINEL : a->member_count >= b->member_count;
	struct deployment *keep = keeps_a ? a : b, *drop = keeps_a ? b : a;

	for (size_t i = 0; i < drop->member_count; i++)
		member_at(m, drop, i)->joined_by_answer = true;
	m->scope = keep->profile;
	deployment_absorb(m, keep, drop);
	m->changed |= TOPIC_HEALTH;
}

/* True if a server replicates across the two sides, which makes them one without any answer. */
static bool are_sides_linked(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id) {
		const struct node *upstream = model_node(m, n->upstream_id);

		if (upstream && n->info.master_link_up == 1 &&
		    upstream->joined_by_answer != n->joined_by_answer)
			return true;
	}
	return false;
}

static void remove_views_of(struct model *m, const struct deployment *d, const struct node *n)
{
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];
		const struct sentinel_view *v = group_view_of(m, g, n->id);

		if (v)
			group_view_remove(m, g, (size_t)(v - g->views));
	}
}

/* Removes the members that an answer has added. Their targets are discovered anew. */
static void part(struct model *m, struct deployment *d)
{
	bool stays_whole = are_sides_linked(m, d);
	struct endpoint *targets = NULL;
	size_t count = 0, cap = 0;

	for (size_t i = d->member_count; i-- > 0;) {
		struct node *n = member_at(m, d, i);

		n->joined_by_answer &= !stays_whole;
		if (!n->joined_by_answer)
			continue;
		if (n->is_target)
			*MEM_APPEND(targets, count, cap) = *node_dial(n);
		remove_views_of(m, d, n);
		node_remove(m, n);
	}
	while (count > 0)
		target_add(m, d, &targets[--count]);
	free(targets);
	d->judge = true;
}

/* --- answers ---------------------------------------------------------------------------------- */

static struct relation_side side_of(const struct model *m, const struct node *master)
{
	struct relation_side side = {.master = master->addr};

	FOR_EACH_NODE(n, m, master->deployment_id)
		if (n->is_target && !endpoint_is_set(&side.target))
			side.target = *node_dial(n);
	return side;
}

static void withdraw(struct model *m, const struct node *n, const char *by)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	char detail[SENTENCE_BYTES];
	size_t kept = 0;

	for (size_t i = 0; i < m->relation_count; i++) {
		if (!concerns(m, &m->relations[i], d)) {
			m->relations[kept++] = m->relations[i];
			continue;
		}
		text_format(detail, sizeof(detail), "%s: withdrawn by %s",
			    answer_name(m->relations[i].kind), by);
		model_node_event(m, EVENT_ANSWER_OVER, n, detail);
	}
	m->relation_count = kept;
	part(m, d);
}

static void add(struct model *m, const struct node *n, const struct node *other,
		const union local_facts *f)
{
	const struct deployment *ours = model_deployment(m, n->deployment_id);
	const struct deployment *theirs = model_deployment(m, other->deployment_id);
	enum operator_answer kind = (enum operator_answer)f->relation.kind;
	char detail[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (n == other || (ours != theirs && !deployments_may_be_one(ours, theirs)) ||
	    relation_of_servers(m, n, other) != ANSWER_NONE)
		return;
	*MEM_APPEND(m->relations, m->relation_count, m->relation_cap) =
	    (struct relation){kind, ours->profile, side_of(m, n), side_of(m, other)};
	text_format(detail, sizeof(detail), "%s %s (%s), by %s",
		    kind == ANSWER_SAME ? "one deployment with" : "separate from",
		    endpoint_format(&other->addr, addr), answer_name(kind), f->relation.by);
	model_node_event(m, EVENT_ANSWER, n, detail);
	if (kind == ANSWER_SAME && ours != theirs)
		unite(m, ours->id, theirs->id);
}

void relation_apply(struct model *m, const struct node *n, const union local_facts *f)
{
	enum operator_answer kind = (enum operator_answer)f->relation.kind;
	const struct node *other = model_node(m, (uint32_t)f->relation.other_id);

	m->changed |= TOPIC_HEALTH;
	if (n && kind == ANSWER_NONE)
		withdraw(m, n, f->relation.by);
	else if (n && other && answer_is_relation(kind))
		add(m, n, other, f);
}

/* --- the answers of an earlier session -------------------------------------------------------- */

static const struct deployment *find_side(const struct model *m, const struct relation *r,
					  const struct relation_side *side)
{
	FOR_EACH_DEPLOYMENT(d, m)
		if (d->profile == r->profile && side_is(m, side, d))
			return d;
	return NULL;
}

/* Other servers may have those addresses by now. */
static bool still_look_alike(const struct model *m, const struct deployment *a,
			     const struct deployment *b)
{
	for (size_t i = 0; i < a->group_count; i++)
		for (size_t k = 0; k < b->group_count; k++)
			if (groups_look_alike(m, a->groups[i], b->groups[k]))
				return true;
	return false;
}

void relations_update(struct model *m)
{
	for (size_t i = 0; i < m->relation_count; i++) {
		const struct relation *r = &m->relations[i];
		const struct deployment *a = find_side(m, r, &r->one),
					*b = find_side(m, r, &r->other);

		if (r->kind == ANSWER_SAME && a && b && a != b && still_look_alike(m, a, b))
			unite(m, a->id, b->id);
	}
}

void relations_import(struct model *m, const struct model *old)
{
	m->relation_count = 0;
	for (size_t i = 0; i < old->relation_count; i++)
		*MEM_APPEND(m->relations, m->relation_count, m->relation_cap) = old->relations[i];
	m->log_imports += m->relation_count > 0; /* a replay needs a key frame with them */
}
