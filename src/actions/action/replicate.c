/* replicate: CLUSTER REPLICATE. A master without a replica gets one: an idle node, or a replica of a shard that
 * has several. */
#include "actions/action/cluster_common.h"

#include <stdio.h>

#include "actions/action/nodes.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "model/inventory/node_labels.h"
#include "analysis/maintenance/spare_replicas.h"

/* The bare shard that the selection is about, and who is to help. False: `why` not. */
static bool choose(const struct model *m, const struct action_context *on,
		   const struct group **bare, struct spare_replica *spare, const char **why)
{
	const struct node *n = cluster_selected_member(m, on);
	const struct group *own = n ? model_group(m, n->group_id) : NULL;

	*bare = own && shard_lacks_replica(m, own) ? own : NULL;
	if (!n) {
		*why = "select a node of a cluster first";
		return false;
	}
	if (*bare) {
		*why =
		    "no other shard has a replica to spare, and no empty node is there: start one";
		return spare_replica_check(m, *bare, n, spare) ||
		       spare_replica_find(m, *bare, spare);
	}
	*bare = largest_shard_without_replica(m, model_deployment(m, on->deployment_id));
	*why = *bare ? "it cannot be spared: it is its master's only replica, or no replica at all"
		     : "every master has a replica";
	return *bare && spare_replica_check(m, *bare, n, spare);
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *bare;
	struct spare_replica spare;
	const char *why;

	(void)now_ms;
	return choose(m, on, &bare, &spare, &why) ||
	       (bare && cluster_selected_member(m, on)->group_id == bare->id);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *bare;
	struct spare_replica spare;
	const char *why;
	bool can = choose(m, &a->on, &bare, &spare, &why);
	const struct node *master = bare ? model_node(m, bare->master_id) : NULL;

	(void)now_ms;
	a->sheet.confirm_what = "the new replica";
	if (master)
		cluster_set_subject(a, master);
	if (!can || !master)
		return action_block(a, "%s", why);
	const char *const argv[] = {"CLUSTER", "REPLICATE", master->cluster_id};
	cluster_set_subject(a, spare.node);
	action_set_argv(a, 3, argv);
	a->target_ids[a->target_count++] = spare.node->id;
	a->old_master_id = master->id;
	return true;
}

static int ask(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
	       char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	(void)node_id;
	return questions == 0 && a->target_count > 0
		   ? cluster_permission_check(model_node(m, a->target_ids[0]), "REPLICATE", 1, argv)
		   : 0;
}

/* --- what is said before -------------------------------------------------------------------- */

static void say_own_replicas(struct action *a, const struct model *m, const struct group *bare)
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < bare->member_count; i++) {
		const struct node *n = model_node(m, bare->member_ids[i]);

		if (n && n->id != bare->master_id && !node_answers(n))
			sheet_line_add(&a->sheet, HEALTH_WARNING, "or else",
				       "%s is its replica and is down: start that one, if you can",
				       endpoint_format(&n->addr, addr));
	}
}

static void say_where_from(struct action *a, const struct spare_replica *s)
{
	char of[ENDPOINT_TEXT_BYTES];

	if (s->of)
		sheet_line_add(&a->sheet, s->left > 1 ? HEALTH_OK : HEALTH_WARNING, "taken from",
			       "%s, which keeps %zu replica%s", endpoint_format(&s->of->addr, of),
			       s->left, s->left == 1 ? "" : "s");
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "taken from",
			       "no other master: it has no slots and no keys");
}

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *bare;
	struct spare_replica s;
	const char *why;
	char addr[ENDPOINT_TEXT_BYTES], keys[UNITS_BYTES], size[UNITS_BYTES];

	if (!choose(m, &a->on, &bare, &s, &why))
		return;
	const struct node *master = model_node(m, bare->master_id);
	endpoint_format(&master->addr, addr);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "for what",
		       "%s has no replica: when it fails, its slots are down", addr);
	say_own_replicas(a, m, bare);
	say_where_from(a, &s);
	sheet_line_add(&a->sheet, HEALTH_WARNING, "full resync",
		       "it drops its data and copies %s keys (%s in memory) from %s",
		       units_count(master->info.keys, keys),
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
    .applies = applies,
    .prepare = prepare,
    .ask = ask,
    .brief = brief,
    .follow = attached_follow,
};
