/* Requests the age of replication links: see model/replication/link_age.h. */
#include "io/poll/watch_private.h"

#include "model/replication/link_age.h"

static void request(struct watch *w, uint32_t node_id)
{
	const struct node *n = model_node(w->config.model, node_id);
	struct entry *e =
	    n && link_age_is_wanted(w->config.model, n) ? watch_find_up(w, n->id) : NULL;

	if (e && !link_has_pending(e->link, ASK_LINK_AGE))
		link_ask(e->link, ASK_LINK_AGE, n->info.role == ROLE_MASTER ? "slave" : "master",
			 0);
}

/* A replica's need depends on its master's INFO, which can come later than its own. */
void watch_ask_link_ages(struct watch *w, uint32_t node_id)
{
	const struct node *n = model_node(w->config.model, node_id);
	const struct deployment *d = n ? model_deployment(w->config.model, n->deployment_id) : NULL;
	const struct group *g;

	if (!d || d->past_told)
		return;
	request(w, n->id);
	g = model_group(w->config.model, n->group_id);
	for (size_t i = 0; g && n->info.role == ROLE_MASTER && i < g->member_count; i++)
		request(w, g->member_ids[i]);
}
