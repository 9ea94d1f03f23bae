/*
 * Plans a standalone promotion: the steps of each method, their commands, and the replicas to
 * reconfigure.
 */
#include <stdio.h>

#include "actions/action/acl_probe.h"
#include "base/mem.h"
#include "actions/failover/failover.h"
#include "actions/switchover/standalone_switchover_private.h"
#include "model/address.h"

/* --- methods ---------------------------------------------------------------------------------- */

const enum standalone_switchover_step *standalone_method_steps(enum standalone_method method)
{
	static const enum standalone_switchover_step steps[STANDALONE_METHODS][12] = {
	    [METHOD_HANDOVER] = {STANDALONE_CATCH_UP, STANDALONE_FAILOVER, STANDALONE_AWAIT_MASTER,
				 STANDALONE_REPOINT},
	    /*
	     * Demote first, so that the old master already replicates from the candidate if redoubt
	     * dies after the promotion.
	     */
	    [METHOD_PAUSE] = {STANDALONE_CATCH_UP, STANDALONE_PAUSE, STANDALONE_DRAIN,
			      STANDALONE_DEMOTE, STANDALONE_READ_ROLES, STANDALONE_PROMOTE,
			      STANDALONE_AWAIT_MASTER, STANDALONE_UNPAUSE, STANDALONE_REPOINT},
	    [METHOD_DEAD] = {STANDALONE_CHECK, STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER,
			     STANDALONE_REPOINT},
	    [METHOD_ORPHANED] = {STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER, STANDALONE_REPOINT},
	    [METHOD_EMPTIED] = {STANDALONE_PROMOTE, STANDALONE_AWAIT_MASTER, STANDALONE_REPOINT},
	};

	return steps[method];
}

bool standalone_step_command(const struct standalone_switchover *t,
			     enum standalone_switchover_step step, const struct endpoint *to,
			     struct action_command *out)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", to->port);
	if (step == STANDALONE_FAILOVER)
		ACTION_COMMAND(out, t->run.old_id, "FAILOVER", "TO", to->host, port, "TIMEOUT",
			       FAILOVER_PLAIN_TIMEOUT_TEXT);
	else if (step == STANDALONE_PAUSE)
		steps_pause_command(&t->run, out);
	else if (step == STANDALONE_PROMOTE)
		ACTION_COMMAND(out, t->run.new_id, "REPLICAOF", "NO", "ONE");
	else if (step == STANDALONE_UNPAUSE)
		ACTION_COMMAND(out, t->run.old_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g)
{
	t->other_count = t->more = 0;
	for (size_t i = 0; i < g->member_count && t->method != METHOD_ORPHANED; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		bool old = n && n->id == t->run.old_id && t->method != METHOD_DEAD;
		/*
		 * No step demotes a master that restarted empty, so it is treated like a replica.
		 */
		bool is_old = old && t->method != METHOD_EMPTIED;

		if (!n || n->id == t->run.new_id || (!old && n->upstream_id != t->run.old_id))
			continue;
		if (t->other_count < STANDALONE_REPLICAS_MAX)
			t->others[t->other_count++] = (struct standalone_replica){
			    .id = n->id, .is_old = is_old, .was_reachable = node_is_connected(n)};
		else
			t->more++;
	}
}

bool standalone_follow_up_at(const struct action *a, const struct model *m, size_t index,
			     struct action_command *out)
{
	const struct standalone_switchover *t = a->switchover->standalone;
	uint32_t ids[STANDALONE_REPLICAS_MAX + 1] = {a->candidate_id};
	size_t count = 0;

	for (size_t i = 0; i < t->other_count; i++)
		if (t->others[i].was_reachable)
			ids[++count] = t->others[i].id;
	if (index == count && a->saves_promotion)
		return ACTION_COMMAND(out, a->candidate_id, "CONFIG", "REWRITE");
	if (index >= count)
		return index <= 2 * count && action_rewrite_policy(a, m) != REWRITE_NEVER &&
		       ACTION_COMMAND(out, ids[index - count], "CONFIG", "REWRITE");
	steps_replicaof_command(out, ids[index + 1], &model_node(m, a->candidate_id)->addr);
	return true;
}

void standalone_find_masters(struct action *a, const struct model *m)
{
	struct standalone_switchover *t = a->switchover->standalone;
	const struct node *old = failover_bound_node(m, a->on.deployment_id, &a->master);
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);

	t->run.old_id = old ? old->id : 0;
	t->run.new_id = new ? new->id : 0;
	for (size_t i = 0; i < t->other_count; i++)
		if (t->others[i].is_old)
			t->others[i].id = t->run.old_id;
}

static enum standalone_method method_of(const struct action *a,
					const struct promotion_plan *promotion)
{
	switch (promotion->method) {
	case PROMOTION_MASTER_DEAD:
		return METHOD_DEAD;
	case PROMOTION_NO_MASTER:
		return METHOD_ORPHANED;
	case PROMOTION_MASTER_EMPTY:
		return METHOD_EMPTIED;
	default:
		return failover_mode_has(a->failover.mode, MODE_HANDS_OVER) ? METHOD_HANDOVER
									    : METHOD_PAUSE;
	}
}

void standalone_switchover_plan(struct action *a, const struct model *m, const struct group *g,
				const struct promotion_plan *promotion)
{
	struct standalone_switchover *t = mem_alloc(sizeof(*t));
	const struct node *master = model_node(m, g->master_id),
			  *new = model_node(m, promotion->candidate_id);
	struct action_command c;
	const char *argv[ACTION_ARGV_MAX];

	*t = (struct standalone_switchover){
	    .method = method_of(a, promotion),
	    .run.down.how =
		a->failover.mode == &mode_standalone_bare ? STEP_DOWN_BARE : STEP_DOWN_TRANSACTION,
	    .had_no_master = group_has_only_replicas(m, g),
	    .run.new_id = new->id,
	    .loss_bytes = promotion->loss_bytes,
	};
	steps_init(&t->run, master, STANDALONE_PAUSE_MS);
	t->run.step = standalone_method_steps(t->method)[0];
	standalone_list_replicas(t, m, g);
	/* The dialog's header shows the command that causes the promotion. */
	standalone_step_command(
	    t, t->method == METHOD_HANDOVER ? STANDALONE_FAILOVER : STANDALONE_PROMOTE,
	    address_at_master(m, new), &c);
	for (int i = 0; i < c.argc; i++)
		argv[i] = c.argv[i];
	action_set_argv(a, c.argc, argv);
	a->target_ids[a->target_count++] = c.node_id;
	a->candidate_id = new->id;
	a->fingerprint = t->method + 1; /* several methods have the same main command */
	switchover_new(a, &standalone_switchover_ops, &t->run)->standalone = t;
	a->switchover->is_graceful = t->method == METHOD_PAUSE || t->method == METHOD_HANDOVER;
	a->by_commands = true;
	a->failover.loses_writes = t->method == METHOD_DEAD || t->method == METHOD_EMPTIED;
}

/*
 * Tests the method's commands at the old master and the candidate. Permissions at the other
 * replicas are optional.
 */
bool standalone_switchover_permission_check(const struct action *a, size_t checks_sent,
					    struct action_command *out)
{
	static const struct {
		size_t count;
		struct {
			enum acl_probe probe;
			bool at_candidate;
		} checks[4];
	} methods[STANDALONE_METHODS] = {
	    [METHOD_HANDOVER] = {1, {{ACL_PROBE_FAILOVER, false}}},
	    [METHOD_PAUSE] = {4,
			      {{ACL_PROBE_CLIENT_PAUSE, false},
			       {ACL_PROBE_REPLICAOF, false},
			       {ACL_PROBE_REPLICAOF, true},
			       {ACL_PROBE_CLIENT_KILL, false}}},
	    [METHOD_DEAD] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	    [METHOD_ORPHANED] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	    [METHOD_EMPTIED] = {1, {{ACL_PROBE_REPLICAOF, true}}},
	};
	const struct standalone_switchover *t = a->switchover->standalone;

	if (checks_sent >= methods[t->method].count)
		return false;
	enum acl_probe probe = methods[t->method].checks[checks_sent].probe;
	bool at_candidate = methods[t->method].checks[checks_sent].at_candidate;

	if (probe == ACL_PROBE_CLIENT_KILL && t->run.down.how == STEP_DOWN_BARE)
		return false;
	return acl_probe_command(probe, at_candidate ? t->run.new_id : t->run.old_id, out);
}
