#include "analysis/reach/cause_private.h"

#include <stdlib.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/host/host.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"

/* A large deployment changes with every reply, so its causes are reused for this long. */
#define REUSE_MS 500
/* While all of its servers respond, the links between them are searched this often. */
#define CALM_SEARCH_MS 2000

const char *root_kind_name(enum root_kind kind)
{
	static const char *const names[] = {
#define X(id, name) name,
	    ROOT_CAUSES(X)
#undef X
	};

	return names[kind];
}

bool root_kind_is_network(enum root_kind kind)
{
	return kind >= ROOT_PARTITION && kind <= ROOT_PORT_BLOCKED;
}

/* --- building causes -------------------------------------------------------------------------- */

/* During the search, items is indexed by kind. */
struct root_cause *cause_obtain(struct cause_search *s, enum root_kind kind)
{
	s->out->items[kind].kind = kind;
	return &s->out->items[kind];
}

void cause_add_member(struct cause_search *s, struct root_cause *c, size_t member)
{
	const struct node *n = member_at(s->m, s->d, member);
	bool is_old_master = node_was_lost_as_master(s->m, n);
	enum role role = is_old_master ? ROLE_UNKNOWN : node_role(s->m, n);

	s->out->members[member].kind = (uint8_t)c->kind;
	c->servers++;
	c->masters += role == ROLE_MASTER;
	c->old_masters += is_old_master;
	c->replicas += role == ROLE_REPLICA;
	c->sentinels += role == ROLE_SENTINEL;
}

void cause_side_add(struct cause_side *side, const struct node *n)
{
	if (side->count < CAUSE_LOGGED_MAX)
		side->node_ids[side->count] = n->id;
	side->count++;
}

struct cause_side cause_side_of_hosts(const struct cause_search *s, const bool *chosen)
{
	const struct reach_host *hosts = s->hosts.items;
	struct cause_side side = {0};
	bool is_zones = true;

	for (size_t i = 0; i < s->hosts.count; i++) {
		bool continues_zone = i > 0 && reach_same_zone(&hosts[i - 1], &hosts[i]);

		is_zones &= !continues_zone || chosen[i] == chosen[i - 1];
		if (!chosen[i])
			continue;
		cause_side_add(&side, hosts[i].first);
		is_zones &= hosts[i].zone != NULL;
		if (is_zones && !continues_zone)
			text_append(side.zones, sizeof(side.zones), "%s%s",
				    side.zone_count++ > 0 ? " and " : "", hosts[i].zone);
	}
	if (!is_zones || side.zone_count == side.count || side.zone_count > CAUSE_NAMED_MAX) {
		side.zones[0] = '\0';
		side.zone_count = 0;
	}
	return side;
}

static void note_failure(void *owner, const struct reach_edge *e)
{
	*(bool *)owner |= e->state != REACH_OK;
}

static bool has_failure(const struct model *m, const struct deployment *d, bool with_edges)
{
	bool found = false;

	for (size_t i = 0; d->cluster && i < d->cluster->report_count; i++)
		found |= d->cluster->reports[i].ping_count > 0;
	for (size_t i = 0; !found && i < d->member_count; i++) {
		found = !node_is_connected(member_at(m, d, i));
		if (with_edges)
			reach_newest_edges_to(m, member_at(m, d, i), note_failure, &found);
	}
	return found;
}

static void search(const struct model *m, const struct deployment *d, struct root_causes *out)
{
	struct cause_search s = {.m = m, .d = d, .out = out};

	s.is_running = mem_alloc((d->member_count + 1) * sizeof(*s.is_running));
	reach_hosts_of(m, d, &s.hosts);
	out->host_count = s.hosts.count;
	out->has_many_addresses =
	    s.hosts.count > 1 || (s.hosts.count == 1 && !s.hosts.items->has_one_address &&
				  node_label(s.hosts.items->first, NODE_HOST));
	out->member_count = d->member_count;
	for (size_t i = 0; i < d->member_count; i++)
		out->members[i].id = d->member_ids[i];
	cause_find_silent(&s);
	if (s.hosts.count > 1 && !d->contact.is_lost && !out->is_healing)
		cause_find_network(&s);
	for (size_t i = 1; i < ROOT_COUNT; i++)
		if (out->items[i].kind != ROOT_NONE)
			out->items[out->count++] = out->items[i];
	reach_hosts_free(&s.hosts);
	free(s.is_running);
}

const struct root_causes *root_causes_of(const struct model *m, const struct deployment *d)
{
	static const struct root_causes none;
	struct deployment *owner = d ? deployment_get(m, d->id) : NULL;
	struct root_causes *all = owner ? owner->causes : NULL;

	if (!owner)
		return &none;
	if (all && (all->change == m->change ||
		    (d->member_count > JUDGED_AT_ONCE && m->now_ms >= all->at_ms &&
		     m->now_ms - all->at_ms < REUSE_MS)))
		return all;

	bool with_edges = !all || all->host_count > 0 || d->member_count <= JUDGED_AT_ONCE ||
			  all->at_ms / CALM_SEARCH_MS != m->now_ms / CALM_SEARCH_MS;

	free(all);
	all = owner->causes = mem_alloc(sizeof(*all) + d->member_count * sizeof(all->members[0]));
	all->change = m->change;
	all->at_ms = m->now_ms;
	if (d->contact.is_lost || has_failure(m, d, with_edges))
		search(m, d, all);
	return all;
}

/* --- queries ---------------------------------------------------------------------------------- */

static int by_id(const void *a, const void *b)
{
	const struct cause_member *x = a, *y = b;

	return (x->id > y->id) - (x->id < y->id);
}

static struct cause_member member_of(const struct root_causes *all, uint32_t id)
{
	const struct cause_member key = {.id = id};
	const struct cause_member *found =
	    bsearch(&key, all->members, all->member_count, sizeof(key), by_id);

	return found ? *found : key;
}

bool node_may_be_apart(const struct model *m, const struct node *n)
{
	return n && !node_is_connected(n) &&
	       member_of(root_causes_of(m, model_deployment(m, n->deployment_id)), n->id)
		   .may_be_apart;
}

const struct root_cause *root_cause_of_node(const struct model *m, const struct node *n)
{
	const struct root_causes *all = root_causes_of(m, model_deployment(m, n->deployment_id));
	enum root_kind kind = member_of(all, n->id).kind;

	for (size_t i = 0; i < all->count; i++)
		if (all->items[i].kind == kind)
			return &all->items[i];
	return NULL;
}

bool host_has_stopped(const struct model *m, const struct node *n)
{
	const struct root_causes *all = root_causes_of(m, model_deployment(m, n->deployment_id));

	FOR_EACH_NODE(other, m, n->deployment_id)
		if (nodes_share_host(n, other) &&
		    member_of(all, other->id).kind != ROOT_PROCESS_DOWN)
			return false;
	return all->host_count > 1;
}

const struct root_cause *root_cause_in_network(const struct model *m, const struct deployment *d)
{
	const struct root_causes *all = root_causes_of(m, d);

	for (size_t i = 0; i < all->count; i++)
		if (root_kind_is_network(all->items[i].kind))
			return &all->items[i];
	return NULL;
}

bool problem_is_symptom(const struct problem *p)
{
	enum cause_relation relation = problem_row(p->kind)->relation;

	return p->health < HEALTH_CRITICAL &&
	       (relation == RELATION_SYMPTOM || relation == RELATION_REPLICA_SYMPTOM);
}

/* A replica's lag or broken link has a cause only if that affects one of the two ends. */
static const struct root_cause *cause_of_replica(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);
	const struct root_cause *c = root_cause_of_node(m, n);

	if (!c && master)
		c = root_cause_of_node(m, master);
	return c && c->kind != ROOT_REDOUBT_CUT_OFF ? c : NULL;
}

static bool affects_group(const struct root_causes *all, const struct root_cause *c,
			  const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++)
		if (member_of(all, g->member_ids[i]).kind == c->kind)
			return true;
	return false;
}

/* True if c affects the servers, or the voters, on which p depends. */
static bool can_explain(const struct model *m, const struct root_cause *c, const struct problem *p)
{
	const struct deployment *d = model_deployment(m, p->deployment_id);
	const struct group *g = model_group(m, p->group_id);

	switch (p->kind) {
	case PROBLEM_SENTINELS_APART: /* enough of them are running */
		return c->sentinels > 0 && root_kind_is_network(c->kind);
	case PROBLEM_CLUSTER_DOWN:
	case PROBLEM_SLOTS_LOST:
	case PROBLEM_NODES_REFUSE:
	case PROBLEM_REFUSES_ALL:
		return c->servers > c->replicas || root_kind_is_network(c->kind);
	case PROBLEM_CKQUORUM_FAILS:
		return c->sentinels > 0;
	case PROBLEM_REPLICAS_FEW:
	case PROBLEM_SECOND_MASTER:
	case PROBLEM_SECOND_MASTER_IDLE:
	case PROBLEM_SECOND_MASTER_KEPT:
	case PROBLEM_SECOND_MASTER_REFUSES:
	case PROBLEM_SPLIT_BRAIN:
		break;
	default:
		if (p->kind == PROBLEM_NETWORK || c->sentinels > 0 || d->cluster)
			return true;
	}
	return !g || affects_group(root_causes_of(m, d), c, g);
}

const struct root_cause *root_cause_of_problem(const struct model *m, const struct problem *p)
{
	const struct deployment *d = model_deployment(m, p->deployment_id);
	enum cause_relation relation = problem_row(p->kind)->relation;
	const struct root_causes *all = root_causes_of(m, relation != RELATION_NONE ? d : NULL);
	const struct node *n = model_node(m, p->node_id);

	if (all->count == 0 || all->host_count < 2 || p->is_progress)
		return NULL;
	if (n && relation == RELATION_REPLICA_SYMPTOM)
		return cause_of_replica(m, n);
	if (n && !node_is_connected(n))
		return root_cause_of_node(m, n);
	if (root_cause_in_network(m, d) && can_explain(m, root_cause_in_network(m, d), p))
		return root_cause_in_network(m, d);
	/* A dead server explains missing votes and replicas, but not the state of a running one. */
	if (n && p->kind != PROBLEM_CKQUORUM_FAILS && p->kind != PROBLEM_REPLICAS_FEW &&
	    p->kind != PROBLEM_NODES_REFUSE && p->kind != PROBLEM_REFUSES_ALL)
		return NULL;
	for (const struct root_cause *c = all->items; c < all->items + all->count; c++)
		if (c->kind != ROOT_REDOUBT_CUT_OFF && can_explain(m, c, p) &&
		    (p->kind != PROBLEM_FAILOVER_RUNS || c->masters > 0 ||
		     (d->cluster && c->old_masters > 0)))
			return c;
	return NULL;
}
