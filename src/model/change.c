#include "model/change.h"

#include "model/store.h"

#define RETRIED_WITHIN_MS 2500

/* The first replies are discovery, not changes. */
static struct deployment *begin_settling(struct model *m, const struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d || (deployment_saw_since(d, m->now_ms) == 0 && d->gap_count == 0))
		return NULL;
	if (!deployment_is_settling(d, m->now_ms))
		d->settling_ms = m->now_ms;
	m->changed |= TOPIC_HEALTH;
	return d;
}

void change_note(struct model *m, struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (!begin_settling(m, n))
		return;
	n->changed_ms = n->outdated_ms = m->now_ms;
	for (size_t i = 0; g && i < g->member_count; i++) {
		struct node *member = node_get(m, g->member_ids[i]);

		if (member)
			member->outdated_ms = m->now_ms;
	}
}

void change_note_cluster_state(struct model *m, struct node *n)
{
	const struct deployment *d =
	    node_has_slots(n) || n->cluster_info.state_ok || n->cluster_info.slots_fail > 0
		? begin_settling(m, n)
		: NULL;

	if (!d || !d->cluster)
		return;
	n->changed_ms = m->now_ms;
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *other = member_at(m, d, i);

		/* The nodes follow one by one, and each is polled again only once. */
		if (other->cluster_info.state_ok != n->cluster_info.state_ok &&
		    (other->outdated_ms < d->settling_ms || d->member_count <= JUDGED_AT_ONCE))
			other->outdated_ms = m->now_ms;
	}
}

bool report_is_current(const struct node *n, int64_t report_ms)
{
	return report_ms >= n->outdated_ms;
}

const struct fail_claim *newest_failure_report(const struct node *n)
{
	const struct fail_claim *newest = NULL;

	for (size_t i = 0; n->member && i < n->member->claim_count; i++) {
		const struct fail_claim *c = &n->member->claims[i];

		if (c->how == CLAIM_DOWN && (!newest || c->at_ms > newest->at_ms))
			newest = c;
	}
	return newest;
}

bool refusal_may_be_outdated(const struct model *m, const struct node *n)
{
	return node_presence(n) == PRESENCE_REFUSED && n->exited_ms > n->link.lost_ms &&
	       m->now_ms - n->exited_ms < RETRIED_WITHIN_MS;
}

bool change_outdates(const struct node *n, enum question q)
{
	if (!node_is_connected(n) || node_refusal(n, q) || (q != ASK_INFO && !n->member))
		return false;
	if (q == ASK_CLUSTER_NODES)
		return n->member->self_ms < n->changed_ms;
	return !report_is_current(n, q == ASK_INFO ? n->info_at_ms : n->cluster_info_at_ms);
}

bool reply_predates_promotion(const struct group *g, const struct node *n)
{
	return g && g->view_count > 0 && n->info.role == ROLE_REPLICA &&
	       n->info_at_ms < group_best_view(g)->freed_ms;
}

static bool awaits_node(const struct deployment *d, const struct node *n)
{
	/* Only the next connection attempt and the peers show whether the server has exited. */
	if (node_presence(n) == PRESENCE_CLOSED || node_presence(n) == PRESENCE_UNASKED ||
	    (node_connect_fails(n) && n->link.lost_ms >= d->settling_ms))
		return true;
	if (n->is_sentinel && node_is_connected(n) && !report_is_current(n, n->masters_at_ms))
		return true;
	return change_outdates(n, ASK_INFO) || change_outdates(n, ASK_CLUSTER_INFO) ||
	       (n->changed_ms >= d->settling_ms && change_outdates(n, ASK_CLUSTER_NODES));
}

static bool awaits_sentinels(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	for (size_t i = 0; master && i < g->view_count; i++)
		if (group_view_answers(m, &g->views[i]) &&
		    !report_is_current(master, g->views[i].replicas_at_ms))
			return true;
	return false;
}

static bool awaits_replies(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++)
		if (awaits_node(d, member_at(m, d, i)))
			return true;
	for (size_t i = 0; i < d->group_count; i++)
		if (awaits_sentinels(m, d->groups[i]))
			return true;
	return d->cluster && d->cluster->state_due;
}

bool deployment_is_settling(const struct deployment *d, int64_t now_ms)
{
	return d->settling_ms != 0 && now_ms - d->settling_ms < SETTLING_MAX_MS;
}

void change_update(struct model *m, struct deployment *d)
{
	if (!d || d->settling_ms == 0 ||
	    (deployment_is_settling(d, m->now_ms) && awaits_replies(m, d)))
		return;
	d->settling_ms = 0;
	m->changed |= TOPIC_HEALTH;
}
