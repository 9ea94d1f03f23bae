/* Sends a command of the poll schedule ahead of its turn, for the Replies screen. */
#include "io/poll/watch_private.h"

#include <string.h>

static bool request_list(struct entry *e, enum question q, const char *master)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct deployment *d = n ? model_deployment(m, n->deployment_id) : NULL;

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct group *g = d->groups[i];

		if (strcmp(g->name, master) == 0)
			return group_view_of(m, g, n->id) && !group_name_was_cleaned(g) &&
			       watch_ask(e, q, g);
	}
	return false;
}

static bool request(struct entry *e, enum question q)
{
	return link_has_pending(e->link, q) || watch_ask(e, q, NULL);
}

static bool request_cluster_nodes(struct entry *e)
{
	e->nodes_applied_ms = 0; /* otherwise an unchanged reply is dropped */
	return request(e, ASK_CLUSTER_NODES);
}

bool watch_request_reply(struct watch *w, uint32_t node_id, enum question q, const char *master)
{
	struct entry *e = watch_find_up(w, node_id);

	if (!e || e->state != LINK_UP)
		return false;
	switch (q) {
	case ASK_INFO:
		return request(e, q);
	case ASK_CLUSTER_INFO:
		return watch_entry_mode(e) == MODE_CLUSTER && request(e, q);
	case ASK_CLUSTER_NODES:
		return request_cluster_nodes(e);
	case ASK_SENTINEL_MASTERS:
		return watch_entry_mode(e) == MODE_SENTINEL && request(e, q);
	case ASK_SENTINEL_REPLICAS:
	case ASK_SENTINEL_SENTINELS:
	case ASK_SENTINEL_CKQUORUM:
		return request_list(e, q, master);
	default:
		return false;
	}
}
