#include "analysis/remedy/remedy.h"

#include <string.h>

#include "analysis/failover/ranking.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/remedy/setting_names.h"
#include "model/cluster/functions.h"
#include "model/cluster/slots.h"

static const struct remedy rows[REMEDY_COUNT] = {
#define REMEDY(id, ...) [REMEDY_##id] = {__VA_ARGS__},
#include "analysis/remedy/remedy_table.h"
#undef REMEDY
};

const struct remedy *remedy_row(enum remedy_id id)
{
	return &rows[id];
}

enum remedy_id remedy_named(const char *name)
{
	for (enum remedy_id id = REMEDY_NONE; id < REMEDY_COUNT; id++)
		if (rows[id].name && strcmp(rows[id].name, name) == 0)
			return id;
	return REMEDY_NONE;
}

/* --- the servers ------------------------------------------------------------------------------ */

static void add(struct remedy_servers *out, const struct node *n)
{
	if (n && out->count < REMEDY_SERVERS_MAX)
		out->nodes[out->count++] = n;
}

static bool is_data_node(const struct node *n)
{
	return n && !n->is_sentinel;
}

static bool is_linked_replica(const struct node *n)
{
	return n && node_answers(n) && n->info.master_link_up == 1;
}

/* Prefers one that responds. */
static const struct node *any_data_node(const struct model *m, uint32_t deployment_id)
{
	const struct node *found = NULL;

	FOR_EACH_NODE(n, m, deployment_id)
		if (is_data_node(n) && (!found || (node_answers(n) && !node_answers(found))))
			found = n;
	return found;
}

static const struct node *master_of(const struct model *m, const struct group *g)
{
	return g ? model_node(m, g->master_id) : NULL;
}

static const struct node *replica_for(const struct model *m, const struct group *g,
				      const struct node *n)
{
	if (!is_linked_replica(n))
		n = g ? ranking_candidate(m, g, RANK_FOR_SWITCHOVER) : NULL;
	return is_linked_replica(n) ? n : NULL;
}

/* The scan of redis-cli 7.0 fails at a replica in a cluster. */
static const struct node *scanned_node(const struct model *m, const struct group *g,
				       const struct node *n)
{
	const struct node *replica = replica_for(m, g, n);

	if (n && n->member)
		return master_of(m, g);
	return replica ? replica : n;
}

static void add_group(const struct model *m, struct remedy_servers *out)
{
	const struct node *master = master_of(m, out->group);

	FOR_EACH_MEMBER(n, m, out->group)
		if (n != master && node_answers(n) && out->count + 1 < REMEDY_SERVERS_MAX)
			add(out, n);
	if (master && node_answers(master))
		add(out, master);
}

static void add_all_nodes(const struct model *m, uint32_t deployment_id, struct remedy_servers *out)
{
	FOR_EACH_NODE(n, m, deployment_id)
		if (n->member && node_answers(n) && !node_says_master(n))
			add(out, n);
	FOR_EACH_NODE(n, m, deployment_id)
		if (n->member && node_answers(n) && node_says_master(n))
			add(out, n);
}

static void add_sentinels(const struct model *m, uint32_t deployment_id, struct remedy_servers *out)
{
	if (out->group)
		FOR_EACH_ANSWERING_VIEW(v, m, out->group)
			add(out, model_node(m, v->sentinel_id));
	if (out->count > 0)
		return;
	FOR_EACH_NODE(n, m, deployment_id)
		if (n->is_sentinel)
			add(out, n);
}

static bool is_responding_master(const struct node *n)
{
	return n && n->member && node_answers(n) && node_says_master(n) && n->cluster_id[0];
}

/* After a failover, a slot's peer is the current master of that shard. */
static const struct node *shard_master(const struct model *m, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);

	return n ? master_of(m, model_group(m, n->group_id)) : NULL;
}

/* Takes the first such slot that n has open, if its source still owns it. */
static bool add_open_slot(const struct model *m, const struct node *n, bool is_half_open,
			  struct remedy_servers *out)
{
	for (size_t i = 0; is_responding_master(n) && i < n->member->open_count; i++) {
		const struct open_slot *o = &n->member->open[i];
		const struct node *peer = shard_master(m, o->peer_id);
		const struct node *source = o->importing ? peer : n;

		if (o->half != is_half_open || peer == n || !is_responding_master(peer) ||
		    slot_owner(model_deployment(m, n->deployment_id), o->slot) != source->id)
			continue;
		add(out, source);
		out->target = o->importing ? n : peer;
		out->slot = o->slot;
		return true;
	}
	return false;
}

static void add_migration(const struct model *m, const struct problem *p, bool is_half_open,
			  struct remedy_servers *out)
{
	if (add_open_slot(m, model_node(m, p->node_id), is_half_open, out))
		return;
	FOR_EACH_NODE(n, m, p->deployment_id)
		if (add_open_slot(m, n, is_half_open, out))
			return;
}

/* The copy replaces libraries, so a master that already serves some is left alone. */
static bool needs_functions(const struct node *n, const struct node *source)
{
	return is_responding_master(n) && functions_are_missing(n, source) &&
	       (!node_has_slots(n) || n->info.functions == 0);
}

static void add_master_without_functions(const struct model *m, const struct problem *p,
					 struct remedy_servers *out)
{
	const struct node *found = model_node(m, p->node_id);

	out->source = functions_source(m, p->deployment_id);
	FOR_EACH_NODE(n, m, p->deployment_id)
		if (!needs_functions(found, out->source))
			found = n;
	add(out, needs_functions(found, out->source) ? found : NULL);
}

static void add_swapped(const struct model *m, struct remedy_servers *out)
{
	struct replica_swap swap;

	if (!out->group || !replica_swap_find(m, out->group, &swap))
		return;
	add(out, swap.ours);
	out->source = swap.theirs;
	out->target = swap.their_master;
}

static void add_servers(const struct model *m, const struct problem *p, enum remedy_place at,
			struct remedy_servers *out)
{
	const struct node *n = model_node(m, p->node_id), *master = master_of(m, out->group);
	const struct node *any = any_data_node(m, p->deployment_id);
	const struct node *data = is_data_node(n) ? n : master ? master : any;

	switch (at) {
	case AT_REDOUBT:
		break;
	case AT_SERVER:
		add(out, n ? n : data);
		break;
	case AT_DATA_NODE:
		add(out, data);
		break;
	case AT_MASTER:
		add(out, master ? master : data);
		break;
	case AT_REPLICA:
		add(out, replica_for(m, out->group, n));
		break;
	case AT_NAMED_REPLICA:
		add(out, is_linked_replica(n) ? n : NULL);
		break;
	case AT_SCANNED:
		add(out, scanned_node(m, out->group, data));
		break;
	case AT_GROUP:
		if (out->group)
			add_group(m, out);
		break;
	case AT_SENTINELS:
		add_sentinels(m, p->deployment_id, out);
		break;
	case AT_ALL_NODES:
		add_all_nodes(m, p->deployment_id, out);
		break;
	case AT_CLUSTER:
		data = data && node_answers(data) ? data : any;
		add(out, data && data->member ? data : NULL);
		break;
	case AT_EMPTY_MASTER:
		add(out, is_responding_master(n) && !node_has_slots(n) ? n : NULL);
		break;
	case AT_NO_FUNCTIONS:
		add_master_without_functions(m, p, out);
		break;
	case AT_SWAPPED:
		add_swapped(m, out);
		break;
	case AT_MIGRATION:
	case AT_HALF_OPEN:
		add_migration(m, p, at == AT_HALF_OPEN, out);
		break;
	}
}

/* --- scopes ----------------------------------------------------------------------------------- */

bool remedy_has_scope(const struct remedy *r)
{
	return r->kind == REMEDY_IS_COMMAND && !r->only_reads &&
	       (r->at == AT_GROUP || r->at == AT_SENTINELS || r->at == AT_ALL_NODES);
}

static bool watches(const struct model *m, const struct group *g, const struct node *n)
{
	if (g)
		FOR_EACH_ANSWERING_VIEW(v, m, g)
			if (v->sentinel_id == n->id)
				return true;
	return false;
}

static size_t count_of_widest_scope(const struct model *m, const struct remedy *r,
				    const struct deployment *d, const struct group *g)
{
	size_t count = 0;

	if (r->at == AT_SENTINELS)
		return g ? g->view_count : 0;
	if (d->kind != KIND_CLUSTER)
		return g ? g->member_count : 0;
	FOR_EACH_NODE(n, m, d->id)
		count += n->member != NULL;
	return count;
}

static void add_scope(const struct model *m, const struct deployment *d,
		      const struct remedy_choice *choice, struct remedy_servers *out)
{
	const struct remedy *r = remedy_row(choice->id);
	const struct node *n = model_node(m, choice->about.node_id);
	size_t widest = count_of_widest_scope(m, r, d, out->group);

	if (choice->scope == REMEDY_SCOPE_SERVER) {
		if (n && node_answers(n) &&
		    (r->at == AT_SENTINELS ? watches(m, out->group, n) : is_data_node(n)))
			add(out, n);
	} else if (r->sets_name && setting_is_per_server(choice->name)) {
		return;
	} else if (choice->scope == REMEDY_SCOPE_PLACE) {
		add_servers(m, &choice->about, r->at, out);
	} else if (choice->scope == REMEDY_SCOPE_GROUP && r->at == AT_ALL_NODES) {
		add_servers(m, &choice->about, AT_GROUP, out);
	} else if (choice->scope == REMEDY_SCOPE_CLUSTER && r->at == AT_GROUP) {
		add_servers(m, &choice->about, AT_ALL_NODES, out);
	}
	out->omitted = widest > out->count ? widest - out->count : 0;
}

static size_t count_in_scope(const struct model *m, struct remedy_choice choice,
			     enum remedy_scope scope)
{
	struct remedy_servers servers;

	choice.scope = scope;
	return remedy_servers_of(m, &choice, &servers) ? servers.count : 0;
}

bool remedy_next_scope(const struct model *m, const struct remedy_choice *choice,
		       enum remedy_scope *out)
{
	static const enum remedy_scope by_width[] = {REMEDY_SCOPE_SERVER, REMEDY_SCOPE_GROUP,
						     REMEDY_SCOPE_PLACE, REMEDY_SCOPE_CLUSTER};
	const size_t scope_count = sizeof(by_width) / sizeof(by_width[0]);
	size_t present = count_in_scope(m, *choice, choice->scope), at = 0;

	if (!remedy_has_scope(remedy_row(choice->id)))
		return false;
	while (by_width[at] != choice->scope)
		at++;
	for (size_t i = 1; i < scope_count; i++) {
		*out = by_width[(at + i) % scope_count];
		size_t count = count_in_scope(m, *choice, *out);

		if (count > 0 && count != present)
			return true;
	}
	return false;
}

/* --- whether a remedy applies ----------------------------------------------------------------- */

static const struct group *group_for(const struct model *m, const struct deployment *d,
				     const struct problem *p)
{
	const struct node *n = model_node(m, p->node_id);
	const struct group *g = model_group(m, p->group_id == 0 && n ? n->group_id : p->group_id);

	return g || d->group_count == 0 ? g : d->groups[0];
}

static bool has_aim(const struct model *m, const struct problem *p, enum remedy_id id)
{
	const struct action_target aim = action_target_of_problem(m, p);

	return id == REMEDY_LOOK_AT_KEY ? aim.has_key : aim.kind != ACTION_TARGET_NONE;
}

bool remedy_servers_of(const struct model *m, const struct remedy_choice *choice,
		       struct remedy_servers *out)
{
	const struct remedy *r = remedy_row(choice->id);
	const struct deployment *d = model_deployment(m, choice->about.deployment_id);

	*out = (struct remedy_servers){.count = 0};
	if (!d || (r->only_in != KIND_UNKNOWN && r->only_in != d->kind))
		return false;
	if ((r->needs_name && !choice->name[0]) ||
	    (r->needs_newcomer && !model_node(m, choice->about.other_id)) ||
	    (r->needs_aim && !has_aim(m, &choice->about, choice->id)))
		return false;
	out->group = group_for(m, d, &choice->about);
	if (remedy_has_scope(r))
		add_scope(m, d, choice, out);
	else
		add_servers(m, &choice->about, r->at, out);
	return out->count > 0 || r->at == AT_REDOUBT;
}
