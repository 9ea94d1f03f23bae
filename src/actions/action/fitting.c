#include "actions/action/fitting.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/load/slow_causes.h"
#include "base/hash.h"
#include "base/mem.h"

/* How well a selection names what the action changes. Of equivalent ones, the best is listed. */
enum naming { NAMES_BYSTANDER, NAMES_SUBJECT, NAMES_CANDIDATE };

struct trial {
	struct action_context on;
	bool fits, can_run;
	enum naming naming;
	uint64_t effect; /* equal for selections that lead to the same commands */
};

struct search {
	const struct action_kind *kind;
	const struct model *m;
	int64_t now_ms;
	struct trial *trials;
	size_t count, data_nodes;
	char *shared_obstacle;
};

static uint64_t effect_of(const struct action *a)
{
	uint64_t hash = hash_text(hash_text(HASH_INIT, a->subject), a->sheet.command);

	hash = hash_add(hash_add(hash, a->target_ids[0]), a->candidate_id);
	return hash_text(hash_text(hash, a->on.aim.name), a->on.aim.host);
}

static enum naming naming_of(const struct action *a, const struct node *selected)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (!selected)
		return NAMES_BYSTANDER;
	if (selected->id == a->candidate_id)
		return NAMES_CANDIDATE;
	return strcmp(endpoint_format(&selected->addr, addr), a->subject) == 0 ? NAMES_SUBJECT
									       : NAMES_BYSTANDER;
}

static struct trial try_on(const struct action_kind *kind, const struct action_context *on,
			   const struct model *m, int64_t now_ms,
			   char obstacle[static SENTENCE_BYTES])
{
	struct action *a = mem_alloc(sizeof(*a));
	struct trial t = {.on = *on};

	a->kind = kind;
	a->on = *on;
	t.can_run = action_would_work(a, m, now_ms);
	t.fits = a->blocked[0] == '\0' || action_applies(kind, on, m, now_ms);
	t.naming = naming_of(a, model_node(m, on->node_id));
	t.effect = effect_of(a);
	memcpy(obstacle, a->blocked, SENTENCE_BYTES);
	action_free(a);
	return t;
}

bool action_fits(const struct action_kind *kind, const struct action_context *on,
		 const struct model *m, int64_t now_ms)
{
	char obstacle[SENTENCE_BYTES];

	return action_applies(kind, on, m, now_ms) || try_on(kind, on, m, now_ms, obstacle).fits;
}

static void add(struct search *s, const struct action_context *on,
		char obstacle[static SENTENCE_BYTES])
{
	const struct trial t = try_on(s->kind, on, s->m, s->now_ms, obstacle);

	if (!t.fits)
		return;
	for (struct trial *same = s->trials; same < s->trials + s->count; same++) {
		if (same->effect != t.effect)
			continue;
		if (t.naming > same->naming)
			*same = t;
		return;
	}
	s->trials[s->count++] = t;
}

/* Returns the client, script or key that the node's main trouble is blamed on, if it suits. */
static struct action_target aim_at(const struct search *s, struct action_context on,
				   const struct node *n)
{
	struct slow_causes causes;

	slow_causes_of(s->m, n, s->now_ms, &causes);
	for (size_t i = 0; i < causes.count; i++) {
		on.aim = action_target_of_problem(s->m, &causes.items[i]);
		if (action_applies(s->kind, &on, s->m, s->now_ms))
			return on.aim;
	}
	return (struct action_target){.kind = ACTION_TARGET_NONE};
}

static void add_node(struct search *s, struct action_context on, const struct node *n)
{
	char obstacle[SENTENCE_BYTES];

	on.group_id = n->group_id;
	on.node_id = n->id;
	if (s->kind->is_aimed && !n->is_sentinel && action_target_is_empty(&on.aim))
		on.aim = aim_at(s, on, n);
	add(s, &on, obstacle);
	if (n->is_sentinel)
		return;
	if (s->data_nodes++ == 0)
		memcpy(s->shared_obstacle, obstacle, SENTENCE_BYTES);
	else if (strcmp(s->shared_obstacle, obstacle) != 0)
		s->shared_obstacle[0] = '\0';
}

static void search_deployment(struct search *s, struct action_context on,
			      const struct deployment *d)
{
	char obstacle[SENTENCE_BYTES];

	on.node_id = 0;
	for (size_t i = 0; i < d->group_count; i++) {
		on.group_id = d->groups[i]->id;
		add(s, &on, obstacle);
		FOR_EACH_MEMBER(n, s->m, d->groups[i])
			add_node(s, on, n);
	}
	FOR_EACH_NODE(n, s->m, d->id)
		if (n->group_id == 0)
			add_node(s, on, n);
}

void action_fits_find(const struct action_kind *kind, const struct action_context *on,
		      const struct model *m, int64_t now_ms, struct action_fits *out)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	struct search s = {kind, m, now_ms, .shared_obstacle = out->shared_obstacle};
	size_t most = model_node_count(m) + 1;

	*out = (struct action_fits){0};
	if (!d)
		return;
	for (size_t i = 0; i < d->group_count; i++)
		most += 1 + d->groups[i]->member_count;
	s.trials = mem_alloc(most * sizeof(*s.trials));
	search_deployment(&s, *on, d);
	out->has_tried_servers = s.data_nodes > 0;
	out->items = mem_alloc((s.count + 1) * sizeof(*out->items));
	for (int can_run = 1; can_run >= 0; can_run--)
		for (size_t i = 0; i < s.count; i++)
			if (s.trials[i].can_run == can_run)
				out->items[out->count++] = s.trials[i].on;
	free(s.trials);
}

void action_fits_free(struct action_fits *fits)
{
	free(fits->items);
	*fits = (struct action_fits){0};
}
