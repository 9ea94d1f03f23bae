/* Following a failover of a cluster's shard. */
#include <stdio.h>

#include "actions/switchover/cluster_switchover.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/slots.h"
#include "analysis/state/server_state.h"

static void say_master(struct action *a, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES];
	sheet_line_add(&a->sheet, HEALTH_OK, "new master", "%s is master, %s after the "
		       "command", endpoint_format(&n->addr, addr),
		       units_duration(a->failover.promoted_ms - a->sent_ms, took));
}

static void say_old(struct action *a, const struct node *old, bool follows)
{
	char addr[ENDPOINT_TEXT_BYTES];
	if (old == NULL || old->is_hidden)
		return;
	endpoint_format(&old->addr, addr);
	if (!failover_node_is_up(old) || master_runs_script(old))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master", "%s does not answer%s", addr,
			       failover_forces_cluster(a) ?
				       ": when it is back it becomes a replica, and writes that only it has are lost" : "");
	else if (!follows && server_is_loading(old))
		sheet_line_add(&a->sheet, HEALTH_WARNING, "old master", "%s is still loading, and rejoins afterwards", addr);
	else if (follows)
		sheet_line_add(&a->sheet, HEALTH_OK, "old master", "%s replicates from the new one", addr);
	else
		sheet_line_add(&a->sheet, server_last_role(old) == ROLE_MASTER ? HEALTH_CRITICAL : HEALTH_WARNING,
			       "old master", "%s %s", addr,
			       server_last_role(old) == ROLE_MASTER ? "still master" :
							       "still replicates from another master");
}

/* --- cluster ----------------------------------------------------------------------------------- */

static size_t nodes_at_epoch(const struct model *m, uint32_t deployment_id, int64_t epoch, size_t *asked)
{
	size_t reached = 0;
	*asked = 0;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (!node_is_connected(n) || n->cluster_info_at_ms == 0 || server_was_loading(n) || master_runs_script(n))
			continue;
		(*asked)++;
		reached += n->cluster_info.current_epoch >= epoch;
	}
	return reached;
}

static bool old_follows(const struct action *a, const struct model *m, uint32_t deployment_id,
			const struct node *old, const struct node *n)
{
	return failover_node_is_up(old) && old->info_at_ms > a->sent_ms && server_last_role(old) == ROLE_REPLICA &&
	       model_find_node(m, deployment_id, &old->info.master) == n;
}

/* That it knows the epoch says nothing of the slots: somebody else must list the new master with
 * them, or the old one follow it by its own word. NULL: nobody yet. */
static const struct node *seconder(const struct action *a, const struct model *m,
				   const struct deployment *d, const struct node *n)
{
	const struct node *old = failover_old_master(a, m, d->id);
	if (old_follows(a, m, d->id, old, n))
		return old;
	const struct node *by = n->member != NULL ? model_node(m, n->member->seconded_by) : NULL;
	/* With access to this node alone, its own list is all the evidence. */
	if (by == NULL && old != NULL && old->is_hidden && (failover_forces_cluster(a) || old->upstream_id == n->id))
		return n;
	return by != NULL && by != n && n->member->seconded_ms > a->sent_ms ? by : NULL;
}

/* The majority held the old master for failed, and to us it has not said a word since: it cannot have handed
 * over. cluster.c:clusterHandleSlaveFailover then is the automatic one, whatever was asked for. */
static bool did_without(const struct action *a, const struct failover_record *f, const struct node *old)
{
	if (failover_forces_cluster(a))
		return false;
	if (f != NULL && f->step_ms[STEP_ODOWN] != 0 && f->step_ms[STEP_ODOWN] <= a->failover.promoted_ms)
		return true;
	return old != NULL && old->member != NULL && old->member->flags & CFLAG_FAIL &&
	       old->link.last_reply_ms <= a->sent_ms;
}

static void say_unconsented(struct action *a)
{
	if (!a->failover.unconsented)
		return;
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "consent",
		       "missing: the old master was down and did not pause writes, and the cluster failed over "
		       "by itself. Writes that were not replicated are LOST: size unknown");
}

static void say_cluster(struct action *a, const struct node *seconds, size_t slots, size_t reached,
			size_t asked, int64_t epoch)
{
	char by[ENDPOINT_TEXT_BYTES];
	sheet_line_add(&a->sheet, slots > 0 ? HEALTH_OK : HEALTH_WARNING, "slots", "%zu%s%s%s", slots,
		       seconds != NULL ? ", " : ", no other node knows it yet",
		       seconds != NULL ? endpoint_format(&seconds->addr, by) : "",
		       seconds != NULL ? " agrees" : "");
	sheet_line_add(&a->sheet, reached == asked ? HEALTH_OK : HEALTH_WARNING, "nodes",
		       "%zu of %zu reachable ones know epoch %lld", reached, asked, (long long)epoch);
}

void failover_follow_cluster(struct action *a, const struct model *m, const struct deployment *d,
			     const struct group *g, int64_t now_ms)
{
	const struct node *n = model_node(m, a->candidate_id);
	const struct failover_record *f = g != NULL ? failover_record_of(a, m, g) : NULL;
	char addr[ENDPOINT_TEXT_BYTES], first[UNITS_BYTES], all[UNITS_BYTES], felt[SENTENCE_BYTES], waited[SENTENCE_BYTES] = "";
	size_t asked, reached;
	if (!action_bound_is(m, &a->candidate, n) || !failover_says_master_since(n, a->sent_ms)) {
		failover_say_steps(a, f);
		return;
	}
	if (a->failover.promoted_ms == 0)
		a->failover.promoted_ms = now_ms;
	a->new_master_id = n->id;
	const struct node *old = failover_old_master(a, m, d->id), *seconds = seconder(a, m, d, n);
	size_t slots = slot_count_of(d, n->id);
	int64_t epoch = n->member != NULL ? n->member->config_epoch : 0;
	reached = nodes_at_epoch(m, d->id, epoch, &asked);
	a->failover.unconsented = a->failover.unconsented || did_without(a, f, old);
	say_unconsented(a);
	say_master(a, n);
	say_cluster(a, seconds, slots, reached, asked, epoch);
	if (g != NULL)
		failover_say_attached(a, m, g, n);
	say_old(a, old, old_follows(a, m, d->id, old, n));
	cluster_switchover_describe_result(a);
	failover_say_steps(a, f);
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
		    "%s is master. %zu of %zu nodes know it",
		    endpoint_format(&n->addr, addr), epoch > a->epoch ? reached : 0, asked);
	if (n->member == NULL || epoch <= a->epoch || slots == 0 || reached < asked || seconds == NULL ||
	    !cluster_switchover_is_done(a))
		return;
	if (a->failover.agreed_ms == 0)
		a->failover.agreed_ms = now_ms;
	if (client_impact_waits(a, now_ms))
		return;
	if (client_impact_format(a, m, felt, sizeof(felt)))
		text_format(waited, sizeof(waited), "; %s", felt);
	if (g != NULL && a->failover.loses_writes) {
		action_loss_verdict(a, m, g, felt);
		text_append(waited, sizeof(waited), "; %s", felt);
	}
	action_end(a, a->failover.unconsented ? ACTION_FAILED : ACTION_VERIFIED,
		   "%s%s is master of %zu slots after %s; %zu of %zu nodes agree after %s%s",
		   a->failover.unconsented ? "not by the switchover but by the cluster itself: " : "", addr, slots,
		   units_duration(a->failover.promoted_ms - a->sent_ms, first), reached, asked,
		   units_duration(a->failover.agreed_ms - a->sent_ms, all), waited);
}
