#include "output/output_causes.h"

#include "analysis/reach/cause_text.h"
#include "output/output_plan.h"
#include "output/output_values.h"

static json_t *next_step_json(const struct format_ctx *s, const struct deployment *d,
			      const struct root_cause *c)
{
	const struct node *n = model_node(s->m, c->subject.node_ids[0]);
	struct problem about = {.kind = PROBLEM_NETWORK,
				.what = c->kind,
				.deployment_id = d->id,
				.node_id = n ? n->id : 0};

	/* The repair of a network belongs to no group. */
	if (n && !root_kind_is_network(c->kind) && c->kind != ROOT_REDOUBT_CUT_OFF)
		about.group_id = n->group_id;
	return advice_json(s->m, &about, s->now_ms);
}

static json_t *cause_json(const struct format_ctx *s, const struct deployment *d,
			  const struct root_causes *all, const struct root_cause *c)
{
	json_t *o = json_object(), *alternatives = json_array(), *servers = json_array();
	struct cause_text text;

	cause_describe(s, c, &text);
	for (enum root_kind kind = ROOT_NONE; kind < ROOT_COUNT; kind++)
		if (c->alternatives & ROOT_BIT(kind))
			json_array_append_new(alternatives, value_string(root_kind_name(kind)));
	for (size_t i = 0; i < all->member_count; i++)
		if (all->members[i].kind == c->kind)
			json_array_append_new(servers, value_node(s->m, all->members[i].id));
	json_object_set_new(o, "kind", value_string(root_kind_name(c->kind)));
	json_object_set_new(o, "alternatives", alternatives);
	json_object_set_new(o, "servers", servers);
	json_object_set_new(o, "for_ms", value_age(s->now_ms, c->since_ms));
	json_object_set_new(o, "message", value_string(text.full));
	json_object_set_new(o, "todo", next_step_json(s, d, c));
	return o;
}

json_t *causes_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms, .without_ages = true};
	const struct root_causes *all = root_causes_of(m, d);
	json_t *list = json_array();

	for (size_t i = 0; i < all->count; i++)
		json_array_append_new(list, cause_json(&s, d, all, &all->items[i]));
	return list;
}
