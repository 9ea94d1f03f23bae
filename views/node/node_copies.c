/* The section of the node details that lists the copies of its group's data. */
#include "analysis/copies/copy_text.h"
#include "views/node/node_private.h"

static void add_copy(struct node_facts *f, const struct view_context *c, const struct copy *copy,
		     const struct copy *best)
{
	char addr[ENDPOINT_TEXT_BYTES], held[COPY_TEXT_BYTES], restart[COPY_TEXT_BYTES];

	facts_add(f, copy_state_name(copy->state), STYLE_TEXT, "%s: %s; after a restart: %s",
		  address_of(c->model, copy->node->id, addr),
		  copy_held_text(copy, &best->survives, held),
		  copy_restart_text(copy, c->now_ms, restart));
}

void facts_add_copies(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	const struct group *g = model_group(c->model, n->group_id);
	size_t count = 1;

	if (n->is_sentinel)
		return;
	struct copy copy = copy_of(c->model, n), best = copy_best(c->model, n);

	facts_section(f, "Copies");
	add_copy(f, c, &copy, &best);
	FOR_EACH_COPY(other, c->model, g) {
		if (other == n || count++ >= FACTS_LISTED_MAX)
			continue;
		copy = copy_of(c->model, other);
		add_copy(f, c, &copy, &best);
	}
	if (count > FACTS_LISTED_MAX)
		facts_add(f, "", STYLE_TEXT, "and %zu more", count - FACTS_LISTED_MAX);
}
