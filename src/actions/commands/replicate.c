/*
 * replicate: CLUSTER REPLICATE. A master without a replica gets one: an idle node, or a replica of
 * a shard that has several.
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/cluster_common.h"

#include "actions/commands/nodes.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/state/server_state.h"

/*
 * Finds a shard without a replica, and a spare node for it, based on the selection. Returns false
 * with the reason in *why. The node that an open dialog shows, or NULL, stays while it can be spared.
 */
static bool choose(const struct model *m, const struct action_context *on, const struct node *shown,
		   const struct group **shard, struct spare_replica *spare, const char **why)
{
	const struct node *n = cluster_selected_member(m, on);
	const struct node *master = on->step.intent ? model_node(m, on->step.target_id) : n;
	const struct group *own = master ? model_group(m, master->group_id) : NULL;

	*shard = own && shard_lacks_replica(m, own) ? own : NULL;
	if (!n) {
		*why = "select a node of a cluster first";
		return false;
	}
	if (on->step.intent) {
		*shard = own;
		*why = "this node cannot be spared any more";
		*spare = (struct spare_replica){.node = n, .master = master};
		return own && ((n->group_id == own->id && node_says_replica(n) &&
				server_was_unlinked(n)) ||
			       spare_replica_check(m, own, n, spare));
	}
	if (*shard) {
		*why =
		    "no other shard has a replica to spare, and no empty node is there: start one";
		return (shown && spare_replica_check(m, *shard, shown, spare)) ||
		       spare_replica_check(m, *shard, n, spare) ||
		       spare_replica_find(m, *shard, spare);
	}
	*shard = largest_shard_without_replica(m, model_deployment(m, on->deployment_id));
	*why = *shard ? "it cannot be spared: it is its master's only replica, or no replica at all"
		      : "every master has a replica";
	return *shard && spare_replica_check(m, *shard, n, spare);
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *shard;
	struct spare_replica spare;
	const char *why;

	(void)now_ms;
	return choose(m, on, NULL, &shard, &spare, &why) ||
	       (shard && cluster_selected_member(m, on)->group_id == shard->id);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *shard;
	struct spare_replica spare;
	const char *why;
	bool is_possible = choose(m, &a->on, model_node(m, a->target_ids[0]), &shard, &spare, &why);
	const struct node *master = shard ? model_node(m, shard->master_id) : NULL;

	(void)now_ms;
	a->sheet.confirm_what = "the new replica";
	if (master)
		cluster_set_subject(a, master);
	if (!is_possible || !master)
		return action_block(a, "%s", why);
	const char *const argv[] = {"CLUSTER", "REPLICATE", master->cluster_id};
	cluster_set_subject(a, spare.node);
	action_set_argv(a, 3, argv);
	a->target_ids[a->target_count++] = spare.node->id;
	a->master_id = master->id;
	return true;
}

/* --- confirmation dialog ---------------------------------------------------------------------- */

static void describe_down_replicas(struct action *a, const struct model *m,
				   const struct group *shard)
{
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_MEMBER(n, m, shard)
		if (n->id != shard->master_id && !node_answers(n))
			sheet_line_add(&a->sheet, HEALTH_WARNING, "or else",
				       "%s is its replica and is down: start that one, if you can",
				       endpoint_format(&n->addr, addr));
}

static void describe_donor(struct action *a, const struct spare_replica *s)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (s->master)
		sheet_line_add(&a->sheet, s->left > 1 ? HEALTH_OK : HEALTH_WARNING, "taken from",
			       "%s, which keeps %zu replica%s",
			       endpoint_format(&s->master->addr, addr), s->left,
			       s->left == 1 ? "" : "s");
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "taken from",
			       "no other master: it has no slots and no keys");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *shard;
	struct spare_replica s;
	const char *why;
	char addr[ENDPOINT_TEXT_BYTES], keys[UNITS_BYTES], size[UNITS_BYTES];

	if (!choose(m, &a->on, model_node(m, a->target_ids[0]), &shard, &s, &why))
		return;
	const struct node *master = model_node(m, shard->master_id);
	endpoint_format(&master->addr, addr);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "purpose", "%s has %s", addr,
		       s.master == master ? "a new address, which this replica does not use"
					  : "no replica: when it fails, its slots are down");
	if (s.master != master) {
		describe_down_replicas(a, m, shard);
		describe_donor(a, &s);
	}
	sheet_line_add(&a->sheet, HEALTH_WARNING, "full resync",
		       "it drops its data and copies %s key%s (%s in memory) from %s",
		       units_count(master->info.keys, keys), master->info.keys == 1 ? "" : "s",
		       units_bytes(master->info.used_memory_bytes, size), addr);
	if (s.same_host)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "same host",
			       "both run on %s: if it fails, both are gone", node_host(master));
	failover_brief_permission(a, m, now_ms);
}

const struct action_kind action_replicate = {
    .name = "replicate",
    .undoable = UNDOABLE_ROLES,
    .label = "Replace a missing replica",
    .help = "assign a spare replica to a master without one",
    .data_loss = "the new replica's current copy of data is replaced",
    .impact = "the master forks for a full resync",
    .needs_confirm = true,
    .changes = true,
    .overwrites_target = true,
    .changes_roles = true,
    .urgency = URGENCY_PLANNED,
    .live = true,
    .applies = applies,
    .prepare = prepare,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .follow = attached_follow,
};
