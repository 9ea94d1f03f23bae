#include "analysis/status_line/discovery.h"

#include "base/text.h"

static bool has_failed(const struct node *n)
{
	return node_rejects_us(n) || node_is_unresponsive(n) || n->said_down;
}

static bool is_polled(const struct node *n)
{
	if (n->refusal_count > 0)
		return true;
	if (n->is_sentinel)
		return n->masters_at_ms != 0;
	return n->info_at_ms != 0 && (n->info.mode != MODE_CLUSTER || n->cluster_info_at_ms != 0);
}

/* True if a Sentinel can list the group's members, and none has done so yet. */
static bool awaits_members(const struct model *m, const struct group *g)
{
	bool can_list = false;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);

		if (v->replicas_at_ms != 0 && v->peers_at_ms != 0)
			return false;
		can_list |= n && !has_failed(n) && n->refusal_count == 0;
	}
	return can_list;
}

/* True if Sentinels monitor the master, but their hello messages have not named them yet. */
static bool awaits_sentinels(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return g->view_count == 0 && master && master->watchers > 0 && master->refusal_count == 0 &&
	       master->event_link.lost_ms == 0;
}

static size_t count_polled(const struct model *m, const struct deployment *d)
{
	size_t count = 0;

	FOR_EACH_NODE(n, m, d->id)
		if (!has_failed(n) && is_polled(n))
			count++;
	return count;
}

/* True while a first poll, a list of members or the slot map is still to come. */
static bool is_running(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (!has_failed(n) && !is_polled(n))
			return true;
	for (size_t i = 0; i < d->group_count; i++)
		if (awaits_members(m, d->groups[i]) || awaits_sentinels(m, d->groups[i]))
			return true;
	return d->cluster && !d->cluster->mapped && count_polled(m, d) > 0;
}

static bool has_failed_master(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *master = model_node(m, d->groups[i]->master_id);

		if (master && has_failed(master))
			return true;
	}
	return false;
}

bool discovery_is_running(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		if (is_running(m, d))
			return true;
	return model_deployment_count(m) == 0;
}

bool discovery_replace_headline(const struct model *m, const struct deployment *d,
				struct headline *h)
{
	if (h->health == HEALTH_CRITICAL || has_failed_master(m, d) || !is_running(m, d))
		return false;
	*h = (struct headline){.health = HEALTH_UNKNOWN, .state = "CONNECTING"};
	text_format(h->text, sizeof(h->text), "%zu of %zu server%s", count_polled(m, d),
		    d->member_count, d->member_count == 1 ? "" : "s");
	return true;
}
