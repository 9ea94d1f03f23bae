#include "model/retired_targets.h"

#include "base/mem.h"
#include "model/store.h"

const struct retired_target *retired_target_next(const struct model *m, size_t *cursor)
{
	while (*cursor < m->retired_count) {
		const struct retired_target *t = &m->retired[(*cursor)++];

		if (model_deployment(m, t->deployment_id))
			return t;
	}
	return NULL;
}

const struct retired_target *retired_target_of(const struct model *m, uint32_t node_id)
{
	FOR_EACH_RETIRED_TARGET(t, m)
		if (t->node_id == node_id)
			return t;
	return NULL;
}

void retired_target_add(struct model *m, const struct node *n)
{
	*MEM_APPEND(m->retired, m->retired_count, m->retired_cap) =
	    (struct retired_target){.addr = *node_dial(n),
				    .node_id = n->id,
				    .deployment_id = n->deployment_id,
				    .is_sentinel = n->is_sentinel};
}

void retired_target_drop(struct model *m, uint32_t node_id)
{
	for (size_t i = m->retired_count; i-- > 0;)
		if (m->retired[i].node_id == node_id)
			m->retired[i] = m->retired[--m->retired_count];
	m->changed |= TOPIC_NODES;
}

void retired_targets_restore(struct model *m)
{
	for (size_t i = m->retired_count; i-- > 0;) {
		const struct retired_target *t = &m->retired[i];
		const struct node *n = model_find_node(m, t->deployment_id, &t->addr);

		if (!n)
			continue;
		/* If a list led to it instead, that has logged the event. */
		if (n->is_target)
			model_node_event(m, EVENT_NODE_JOINED, n, NULL);
		node_get(m, n->id)->is_target = true;
		m->retired[i] = m->retired[--m->retired_count];
		m->changed |= TOPIC_NODES;
	}
}

void retired_targets_redirect(struct model *m, uint32_t from_deployment, uint32_t to_deployment)
{
	for (size_t i = 0; i < m->retired_count; i++)
		if (m->retired[i].deployment_id == from_deployment)
			m->retired[i].deployment_id = to_deployment;
}
