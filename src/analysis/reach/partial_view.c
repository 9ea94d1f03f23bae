#include "analysis/reach/partial_view.h"

#include "analysis/health/peer_report.h"
#include "analysis/reach/cause.h"
#include "analysis/replication/data_loss.h"
#include "model/failover/group_failover.h"
#include "analysis/reach/edges.h"
#include "model/majority.h"
#include "model/server_timing.h"

static bool is_silent(const struct model *m, const struct node *n)
{
	return node_may_be_apart(m, n) && !peer_report_is_up(m, n);
}

/* Without a quorum against the master, a Sentinel that redoubt cannot query may still reach it. */
static size_t count_silent_sentinels(const struct model *m, const struct group *g, bool is_disputed)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count + g->peer_count; i++) {
		bool is_peer = i >= g->view_count;
		const struct node *n = model_node(m, is_peer ? g->peers[i - g->view_count].node_id
							     : g->views[i].sentinel_id);

		if (n && !(is_peer && group_view_of(m, g, n->id)))
			count += is_disputed && !n->is_hidden ? node_may_be_apart(m, n)
							      : is_silent(m, n);
	}
	return count;
}

static void count_supporter(void *owner, const struct reach_edge *e)
{
	bool is_current = e->source == REACH_SENTINEL ||
			  (e->source == REACH_BUS && !e->to->is_hidden &&
			   e->at_ms + PEERS_NOTICE_MS > e->from->link.last_reply_ms);

	*(size_t *)owner += is_current && e->state == REACH_OK && !e->is_flagged &&
			    e->to->link.lost_ms != 0 && e->since_ms > e->to->link.lost_ms;
}

/* An existing master needs no votes, so half of the Sentinels suffice beside it. */
static bool group_is_partial(const struct model *m, const struct group *g)
{
	bool has_master = is_silent(m, model_node(m, g->master_id));
	size_t silent = 0, supporters = 0;

	/* Peers that still reach the master are on its side. */
	if (has_master)
		reach_edges_to(m, model_node(m, g->master_id), count_supporter, &supporters);
	if (model_deployment(m, g->deployment_id)->cluster)
		return supporters > 0;
	for (size_t i = 0; i < g->member_count; i++)
		silent += is_silent(m, model_node(m, g->member_ids[i]));
	if (silent == 0 || g->view_count == 0)
		return has_master;
	silent = count_silent_sentinels(m, g, has_master && group_odown_count(m, g) == 0);
	return is_majority(silent + supporters + has_master,
			   group_sentinels_known(m, g) + has_master);
}

bool view_is_partial(const struct model *m, const struct deployment *d, const struct group *g)
{
	struct data_loss loss;

	if (!d || !root_causes_of(m, d)->has_many_addresses)
		return false;
	/* The reports of the small side are out of date until it has reconnected. But a replica copies an empty master within seconds, so its rescue cannot wait. */
	if (root_causes_of(m, d)->is_healing &&
	    !(g && data_loss_is_imminent(m, g, model_now_ms(m), &loss)))
		return true;
	if (d->cluster && is_majority(root_causes_of(m, d)->silent_owners, d->cluster->owner_count))
		return true;
	for (size_t i = 0; !g && i < d->group_count; i++)
		if (group_is_partial(m, d->groups[i]))
			return true;
	return g && group_is_partial(m, g);
}
