/*
 * repair: finishes or rolls back a switchover that an earlier process left unfinished. The
 * supervisor (src/app/switchover/supervisor.h) runs the recovery (recovery.h) with the stored
 * journal. Without a journal, as on another host, only the roles can be repaired, because the
 * original settings are unknown.
 */
#include "actions/action/acl_probe.h"
#include "actions/action/action.h"
#include "actions/failover/failover.h"
#include "base/text.h"
#include "analysis/replication/self_replication.h"
#include "actions/switchover/journal.h"
#include "model/switchover/unfinished_switchover.h"

static const struct node *replica_of_itself(const struct model *m, const struct group *g)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);

	return d && d->kind == KIND_SENTINEL ? group_self_replicating_node(m, g) : NULL;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *g = model_group(m, on->group_id);

	(void)now_ms;
	return g && (group_has_unfinished_switchover(m, g) || replica_of_itself(m, g));
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const char *const argv[] = {"INFO"};
	const struct group *g = action_group(a, m);

	if (!g)
		return false;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	if (!applies(m, &a->on, now_ms) || g->member_count == 0)
		return action_block(a, "nothing to repair: no switchover is unfinished");
	if (group_needs_other_master(m, g))
		return action_block(a,
				    "a replica has data that the master lacks: fail over instead");
	action_set_argv(a, 1, argv);
	text_format(a->whom, sizeof(a->whom), "each server; then the commands below, where needed");
	a->target_ids[a->target_count++] = g->member_ids[0];
	a->by_commands = true;
	return true;
}

/* With a journal, a missing permission must not stop the steps that release paused clients. */
static bool check_permission(const struct action *a, const struct model *m, size_t checks_sent,
			     struct action_command *out)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *n =
	    g && !group_has_unfinished_switchover(m, g) ? replica_of_itself(m, g) : NULL;

	return n && a->target_count > 0 && checks_sent == 0 && acl_probe_is_needed(m, n->id) &&
	       acl_probe_command(ACL_PROBE_REPLICAOF, n->id, out);
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);

	if (!g || !applies(m, &a->on, now_ms))
		return;
	const struct node *n = replica_of_itself(m, g);
	char addr[ENDPOINT_TEXT_BYTES];

	if (n)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "server", "%s replicates from itself",
			       endpoint_format(&n->addr, addr));
	FOR_EACH_MEMBER(other, m, g)
		if (n && node_says_master(other) && !node_is_master_of(m, other, g))
			sheet_line_add(
			    &a->sheet, HEALTH_WARNING, "server",
			    "%s is a second master, whose own writes its demotion will discard",
			    endpoint_format(&other->addr, addr));
	sheet_line_add(&a->sheet, HEALTH_OK, "roles",
		       "REPLICAOF points the old master and its replicas at the current master; "
		       "if there is none, REPLICAOF NO ONE promotes one server");
	sheet_line_add(&a->sheet, HEALTH_OK, "",
		       "a replica whose master has lost data is detached; no failover is started");
	if (!group_has_unfinished_switchover(m, g))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "settings",
			       "not restored. If another host's switchover did this, compare "
			       "min-replicas-to-write, replica-priority and failover-timeout "
			       "between the servers");
	failover_brief_permission(a, m, now_ms);
}

bool repair_journal(const struct action *a, const struct model *m, struct journal *j)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *old = g ? replica_of_itself(m, g) : NULL;

	if (!old)
		return false;
	const struct sentinel_view *v = group_best_view(g);

	journal_begin(j, m, g, old, NULL);
	/* It may have two addresses, and Sentinels that were just reset report no run id. */
	if (v && endpoint_equal(&v->facts.addr, &old->info.master))
		j->nodes[JOURNAL_OLD_MASTER].addr = v->facts.addr;
	for (size_t i = JOURNAL_OLD_MASTER + 1; i < j->node_count; i++) {
		const struct node *n = model_node(m, j->nodes[i].node_id);

		if (n && node_says_master(n))
			j->nodes[i].master_stream = data_stream_of(n->info.replid);
	}
	journal_assume_all_sent(j);
	return true;
}

const struct action_kind action_repair = {
    .name = "repair",
    .label = "Repair the roles",
    .help = "end a self-replication or an interrupted switchover",
    .data_loss = "writes that only a demoted server has",
    .impact = "clients of a demoted server must reconnect",
    .needs_confirm = true,
    .changes = true,
    .role_files = ROLE_FILES_GROUP,
    .urgency = URGENCY_IMMEDIATE,
    .applies = applies,
    .prepare = prepare,
    .ask = check_permission,
    .brief = describe,
};
