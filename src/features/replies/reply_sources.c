#include "features/replies/reply_sources.h"

#include "analysis/failover/latest_failover.h"
#include "base/text.h"

/* These limit the requests that the open screen causes. */
#define GROUPS_MAX    8 /* of one Sentinel */
#define CLUSTER_PEERS 3 /* reachable nodes whose CLUSTER NODES is shown */

static const struct group *group_of(const struct model *m, const struct node *n)
{
	return n->group_id != 0 ? model_group(m, n->group_id) : node_former_group(m, n);
}

struct reply_subject reply_subject_of(const struct model *m, const struct node *n,
				      const struct group *g)
{
	struct reply_subject s = {.compares = !n};

	if (!n && g)
		n = model_node(m, g->master_id);
	if (!n && g)
		n = group_next_member(m, g, &(size_t){0});
	if (n && !g)
		g = group_of(m, n);
	if (n) {
		s.server = n->addr;
		text_format(s.cluster_id, sizeof(s.cluster_id), "%s", n->cluster_id);
	}
	if (g && g->view_count > 0)
		text_format(s.group, sizeof(s.group), "%s", g->name);
	return s;
}

const struct node *reply_subject_node(const struct reply_subject *s, const struct model *m,
				      uint32_t deployment_id)
{
	return endpoint_is_set(&s->server) ? model_find_node(m, deployment_id, &s->server) : NULL;
}

const struct group *reply_subject_group(const struct reply_subject *s, const struct model *m,
					uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(m, deployment_id);
	const struct node *n = reply_subject_node(s, m, deployment_id);

	for (size_t i = 0; d && s->group[0] && i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, s->group) == 0)
			return d->groups[i];
	return n ? group_of(m, n) : NULL;
}

static void add_server(struct reply_set *set, const struct deployment *d,
		       const struct endpoint *addr)
{
	if (!endpoint_is_set(addr))
		return;
	reply_set_obtain(set, addr, ASK_INFO, "");
	reply_set_obtain(set, addr, ASK_INFO_BRIEF, "");
	if (d->kind != KIND_CLUSTER)
		return;
	reply_set_obtain(set, addr, ASK_CLUSTER_INFO, "");
	reply_set_obtain(set, addr, ASK_CLUSTER_NODES, "");
}

static void add_lists(struct reply_set *set, const struct node *sentinel, const struct group *g)
{
	reply_set_obtain(set, &sentinel->addr, ASK_SENTINEL_MASTERS, "");
	reply_set_obtain(set, &sentinel->addr, ASK_SENTINEL_REPLICAS, g->name);
	reply_set_obtain(set, &sentinel->addr, ASK_SENTINEL_SENTINELS, g->name);
	reply_set_obtain(set, &sentinel->addr, ASK_SENTINEL_CKQUORUM, g->name);
}

static bool watches(const struct model *m, const struct node *n, const struct group *g)
{
	if (!n->is_sentinel || !endpoint_is_set(&n->addr))
		return false;
	for (size_t i = 0; i < g->peer_count; i++)
		if (model_node_resolve(m, g->peers[i].node_id) == n->id)
			return true;
	return n->masters_at_ms == 0 || group_view_of(m, g, n->id) != NULL;
}

/* A Sentinel's own replies, and the lists in which its peers describe it. */
static void add_sentinel(struct reply_set *set, const struct model *m, const struct deployment *d,
			 const struct node *sentinel)
{
	const struct group *chosen = reply_subject_group(&set->subject, m, d->id);
	size_t groups = 0;

	add_server(set, d, &sentinel->addr);
	reply_set_obtain(set, &sentinel->addr, ASK_SENTINEL_MASTERS, "");
	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];

		if ((chosen && g != chosen) || !watches(m, sentinel, g) || ++groups > GROUPS_MAX)
			continue;
		add_lists(set, sentinel, g);
		FOR_EACH_NODE(peer, m, d->id)
			if (watches(m, peer, g))
				reply_set_obtain(set, &peer->addr, ASK_SENTINEL_SENTINELS, g->name);
	}
	if (groups > GROUPS_MAX)
		set->omitted_groups = groups - GROUPS_MAX;
}

static void add_sentinels(struct reply_set *set, const struct model *m, const struct deployment *d,
			  const struct node *first)
{
	add_sentinel(set, m, d, first);
	FOR_EACH_NODE(n, m, d->id)
		if (set->subject.compares && n != first && n->is_sentinel &&
		    endpoint_is_set(&n->addr))
			add_sentinel(set, m, d, n);
}

static bool is_reachable(const struct node *n)
{
	return n && n->link.state == LINK_UP;
}

/* Returns false once there are enough peers. */
static bool add_peer(struct reply_set *set, const struct model *m, const struct node *peer)
{
	size_t reachable = 0;

	if (!is_reachable(peer))
		return true;
	for (size_t i = 0; i < set->count; i++)
		if (set->slots[i].question == ASK_CLUSTER_NODES)
			reachable += is_reachable(
			    model_find_node(m, peer->deployment_id, &set->slots[i].source));
	if (reachable >= CLUSTER_PEERS)
		return false;
	reply_set_obtain(set, &peer->addr, ASK_CLUSTER_NODES, "");
	return true;
}

/* The last report before an event has caused it; later ones only confirm it. */
static void add_reporters(struct reply_set *set)
{
	const struct reply_subject *s = &set->subject;
	size_t added = 0;

	for (size_t i = s->sender_count; i-- > 0 && added < CLUSTER_PEERS;) {
		if (s->senders[i].at_ms > s->at_ms)
			continue;
		reply_set_obtain(set, &s->senders[i].addr, ASK_CLUSTER_NODES, "");
		added++;
	}
}

/* The nodes on whose reports the model relies come first: a recording has their replies. */
static void add_cluster_peers(struct reply_set *set, const struct model *m,
			      const struct deployment *d, const struct node *n)
{
	const struct cluster_member *member = n ? n->member : NULL;

	add_reporters(set);
	for (size_t i = 0; member && i < member->claim_count; i++)
		add_peer(set, m, model_node(m, member->claims[i].by));
	if (member)
		add_peer(set, m, model_node(m, member->claimed_by));
	FOR_EACH_NODE(peer, m, d->id)
		if (!add_peer(set, m, peer))
			break;
}

static void add_data_nodes(struct reply_set *set, const struct model *m, const struct deployment *d,
			   const struct node *n)
{
	const struct group *g = reply_subject_group(&set->subject, m, d->id);

	add_server(set, d, n ? &n->addr : &set->subject.server);
	FOR_EACH_MEMBER(member, m, set->subject.compares ? g : NULL)
		add_server(set, d, &member->addr);
	if (d->kind == KIND_CLUSTER) {
		add_cluster_peers(set, m, d, n);
		return;
	}
	FOR_EACH_NODE(sentinel, m, d->id)
		if (g && watches(m, sentinel, g))
			add_lists(set, sentinel, g);
}

/* A cluster node can have another address after a restart, or at an earlier time. */
static const struct node *follow_subject(struct reply_subject *s, const struct model *m,
					 uint32_t deployment_id)
{
	const struct node *found = reply_subject_node(s, m, deployment_id);

	if (found || !s->cluster_id[0])
		return found;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (endpoint_is_set(&n->addr) && strcmp(n->cluster_id, s->cluster_id) == 0) {
			s->server = n->addr;
			return n;
		}
	}
	return NULL;
}

void reply_sources_update(struct reply_set *set, const struct model *m, uint32_t deployment_id)
{
	const struct reply_subject *s = &set->subject;
	const struct deployment *d = model_deployment(m, deployment_id);
	const struct node *n = follow_subject(&set->subject, m, deployment_id);

	if (!d)
		return;
	for (size_t i = 0; d->kind != KIND_CLUSTER && i < s->sender_count; i++)
		reply_set_obtain(set, &s->senders[i].addr, ASK_MESSAGE, s->event)->message_ms =
		    s->senders[i].at_ms;
	if (n && n->is_sentinel)
		add_sentinels(set, m, d, n);
	else
		add_data_nodes(set, m, d, n);
	for (size_t i = 0; i < set->count; i++) {
		const struct node *source = model_find_node(m, d->id, &set->slots[i].source);

		set->slots[i].node_id = source ? source->id : 0;
	}
}
