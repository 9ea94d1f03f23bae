/* Chooses the master for a newcomer, checks the deployment's side, and defines the two actions. */
#include "actions/membership/newcomer_private.h"

#include <string.h>

#include "actions/commands/nodes.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/state/server_state.h"
#include "base/loopback.h"
#include "base/text.h"
#include "model/address.h"
#include "model/failover/group_failover.h"
#include "model/switchover/unfinished_switchover.h"

#define NEWCOMER_PORT 6379

const char *newcomer_parse_address(const char *typed, struct endpoint *out)
{
	if (strchr(typed, '@') || strstr(typed, "://"))
		return "the address must be HOST:PORT, without a scheme or a password";
	if (strchr(typed, ' ') || !endpoint_parse(out, typed, NEWCOMER_PORT) ||
	    endpoint_is_unix(out) || endpoint_is_mistyped(out))
		return "the address must be HOST:PORT";
	return NULL;
}

/* --- the master ------------------------------------------------------------------------------- */

static const struct node *working_master(const struct model *m, const struct group *g)
{
	const struct node *n = g ? model_node(m, g->master_id) : NULL;

	return n && node_answers(n) && node_says_master(n) ? n : NULL;
}

static bool can_be_chosen(const struct model *m, const struct group *g, const struct endpoint *addr)
{
	return working_master(m, g) && !node_is_at(m, working_master(m, g), addr);
}

const struct group *newcomer_neediest_shard(const struct model *m, const struct deployment *d,
					    const struct endpoint *addr)
{
	const struct group *g = d->cluster ? largest_shard_without_replica(m, d) : NULL;

	/* A master without slots is probably the start of a new shard. */
	for (size_t i = 0; !g && d->cluster && i < d->group_count; i++)
		if (d->groups[i]->member_count == 1 && can_be_chosen(m, d->groups[i], addr))
			g = d->groups[i];
	return g;
}

/* Any master can introduce a node to its cluster. */
static const struct group *choose_group(const struct action *a, const struct model *m,
					const struct deployment *d)
{
	const struct node *n = model_node(m, a->on.node_id);
	const struct group *g = model_group(m, n && n->group_id ? n->group_id : a->on.group_id);

	if (g && g->deployment_id == d->id &&
	    (newcomer_attaches(a) || can_be_chosen(m, g, &a->on.newcomer.addr)))
		return g;
	for (size_t i = 0; i < d->group_count; i++)
		if (can_be_chosen(m, d->groups[i], &a->on.newcomer.addr))
			return d->groups[i];
	return d->group_count > 0 ? d->groups[0] : NULL;
}

static bool next_master(const struct action *a, const struct model *m, bool backwards,
			uint32_t *node_id)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	size_t count = d ? d->group_count : 0, at = 0;

	while (at < count && d->groups[at]->id != a->on.group_id)
		at++;
	for (size_t i = 1; i < count; i++) {
		const struct group *g = d->groups[(backwards ? at + count - i : at + i) % count];

		if (!can_be_chosen(m, g, &a->on.newcomer.addr))
			continue;
		*node_id = g->master_id;
		return true;
	}
	return false;
}

/* redoubt's name for a standalone master may work only here, whereas a replica's is proven. */
static struct endpoint address_for_replicas(const struct model *m, const struct group *g,
					    const struct node *master)
{
	FOR_EACH_MEMBER(n, m, g)
		if (g->view_count == 0 && server_is_linked(n) &&
		    node_is_at(m, master, &n->info.master) &&
		    !endpoint_is_loopback(&n->info.master))
			return n->info.master;
	return master->addr;
}

static bool name_master(struct action *a, const struct model *m, const struct group *g,
			const struct node *master)
{
	struct newcomer *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	p->master =
	    master->member ? address_for_peers(m, master) : address_for_replicas(m, g, master);
	p->master_bus_port = master->member ? master->member->bus_port : 0;
	memcpy(p->master_id, master->cluster_id, sizeof(p->master_id));
	if (p->is_cluster && !endpoint_is_numeric(&p->master))
		return action_block(a, "the IP address of %s is not known yet",
				    endpoint_format(&master->addr, addr));
	return !endpoint_is_set(&p->server.addr) || !endpoint_equal(&p->master, &master->addr) ||
	       action_check_address(a, m, master, &p->server);
}

/* --- the actions ------------------------------------------------------------------------------ */

static void begin_plan(struct action *a, const struct deployment *d)
{
	struct newcomer *p = a->plan = mem_alloc(sizeof(*p));

	p->server.addr = a->on.newcomer.addr;
	for (size_t i = 0; i < CONFIG_COUNT; i++)
		p->server.config[i] = FACT_UNKNOWN;
	p->is_cluster = d && d->kind == KIND_CLUSTER;
	a->by_commands = a->needs_dialog = a->sheet.lists_commands = true;
	if (endpoint_is_set(&p->server.addr))
		endpoint_format(&p->server.addr, a->subject);
	/* Without an address, the dialog does not reach its confirmation. */
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s",
		    a->subject[0] ? a->subject : "ADDRESS");
	a->sheet.confirm_what = "the new server";
}

static bool check_group(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms)
{
	if (!working_master(m, g))
		return action_block(
		    a, "%s has no master that answers: follow the recovery plan (!)", g->name);
	if (group_failover_running(m, g, now_ms))
		return action_block(a, "a failover is running");
	return !group_has_unfinished_switchover(m, g) ||
	       action_block(a, "a switchover is unfinished: type :repair first");
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct group *g = d ? choose_group(a, m, d) : NULL;
	struct action_command main;

	begin_plan(a, d);
	if (!g)
		return action_block(a, "no master is known yet");
	if (!newcomer_attaches(a) && d->kind != KIND_CLUSTER)
		return action_block(a, "this is no cluster: add a replica with :replicate ADDRESS");
	a->on.group_id = g->id;
	if (!check_group(a, m, g, now_ms))
		return false;
	a->master_id = a->target_ids[a->target_count++] = working_master(m, g)->id;
	text_format(a->whom, sizeof(a->whom), "%s", a->subject[0] ? a->subject : "a new server");
	if (!name_master(a, m, g, working_master(m, g)))
		return false;
	newcomer_step_command(a->plan, newcomer_attaches(a) ? JOIN_ATTACH : JOIN_MEET, &main);
	a->argc = main.argc;
	memcpy(a->argv, main.argv, sizeof(a->argv));
	return true;
}

static bool is_cluster(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	(void)now_ms;
	return d && d->kind == KIND_CLUSTER;
}

static bool toggle_promotion(const struct action *a, const struct model *m,
			     struct action_context *on)
{
	(void)a, (void)m;
	on->newcomer.is_never_promoted = !on->newcomer.is_never_promoted;
	return true;
}

#define NEWCOMER_CALLBACKS                                                                         \
	.needs_confirm = true, .changes = true, .changes_roles = true, .adds_member = true,        \
	.urgency = URGENCY_PLANNED, .live = true, .yields = true, .prepare = prepare,              \
	.awaits = newcomer_awaits, .take_value = newcomer_take_value, .brief = newcomer_describe,  \
	.summarize = newcomer_summarize, .command_at = newcomer_command_at, .next = newcomer_next, \
	.replied = newcomer_command_replied, .follow = newcomer_follow, .stop = newcomer_stop

const struct action_kind action_add_replica = {
    .name = "add-replica",
    .label = "Add a replica",
    .help = "attach a new server as a replica (:replicate ADDRESS)",
    .undoable = UNDOABLE_ROLES,
    .next_candidate = next_master,
    .next_scope = toggle_promotion,
    NEWCOMER_CALLBACKS,
};

const struct action_kind action_add_node = {
    .name = "add-node",
    .label = "Add a cluster node",
    .help = "join a new server to the cluster (:meet ADDRESS)",
    .applies = is_cluster,
    NEWCOMER_CALLBACKS,
};
