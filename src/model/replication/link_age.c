#include "model/replication/link_age.h"

#include <string.h>

/* A master that has loaded a dump has a second replication id too, but has replicated nothing. */
bool node_was_promoted(const struct node *n)
{
	return n->info_at_ms != 0 && n->info.role == ROLE_MASTER &&
	       n->info.second_repl_offset > 0 && n->info.replid2[strspn(n->info.replid2, "0")] &&
	       n->info.replicated_bytes != 0;
}

bool node_served_resync(const struct node *n)
{
	return n->info.sync_full > 0 &&
	       (n->info.sync_full > n->info.connected_slaves || node_was_promoted(n));
}

bool link_age_is_wanted(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct node *master = model_node(m, n->upstream_id);

	if (!d || d->past_told || n->link_age.role != ROLE_UNKNOWN || !node_answers(n))
		return false;
	if (n->info.role == ROLE_MASTER)
		return d->kind != KIND_SENTINEL && n->info.connected_slaves > 0 &&
		       node_was_promoted(n);
	return master && node_served_resync(master) && n->info.master_link_up == 1 &&
	       n->info.second_repl_offset <= 0;
}

void apply_link_age(const struct observation *obs, struct node *n)
{
	bool is_known = obs->answer == ANSWER_OK && obs->u.link_age_s >= 0;

	n->link_age.role = n->info.role;
	n->link_age.since_ms = is_known ? obs->recv_ms - obs->u.link_age_s * 1000 : 0;
}
