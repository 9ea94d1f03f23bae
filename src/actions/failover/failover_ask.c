/* The permission probes of each kind of failover, and what a missing permission leads to. */
#include <string.h>

#include "actions/action/acl_probe.h"
#include "actions/switchover/cluster_switchover.h"
#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/standalone_switchover.h"
#include "base/text.h"
#include "base/units.h"

/* ACLs came with Redis 6.0, to Sentinels with 6.2: before that everybody may do everything. */
static bool target_has_acl(const struct action *a, const struct model *m, enum deployment_kind kind)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return n != NULL && n->info_at_ms != 0 && node_version_from(n, 6, kind == KIND_SENTINEL ? 2 : 0);
}

bool failover_ask_standalone(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	return switchover_is_standalone(a) && target_has_acl(a, m, KIND_REPLICATION) &&
	       standalone_switchover_permission_check(a, questions, out);
}

bool failover_ask_sentinel(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	/* What the graceful mode needs at the master, to choose the replica, and for the fence. */
	if (switchover_is_sentinel(a) && questions > 0) {
		if (questions == 1)
			return acl_probe_command(ACL_PROBE_CLIENT_PAUSE, a->master_id, out);
		if (questions == 2)
			return acl_probe_command(ACL_PROBE_REPLICAOF, a->master_id, out);
		return sentinel_switchover_permission_check(a, questions - 3, out) || sentinel_fence_probe(a, m, out);
	}
	if (!target_has_acl(a, m, KIND_SENTINEL))
		return switchover_is_sentinel(a) && sentinel_fence_probe(a, m, out);
	return questions == 0 && acl_probe_command(ACL_PROBE_SENTINEL_FAILOVER, a->target_ids[0], out);
}

bool failover_ask_cluster(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	bool may_lack = target_has_acl(a, m, KIND_CLUSTER);
	if (a->by_commands) /* it was confirmed */
		return false;
	if (questions == 0 && may_lack)
		return acl_probe_command(ACL_PROBE_CLUSTER_FAILOVER, a->target_ids[0], out);
	questions -= may_lack;
	size_t elections = failover_election_questions(a, m);
	return questions < elections ? failover_election_ask(a, questions, out) :
				       cluster_switchover_permission_check(a, m, questions - elections, out);
}

/* The first question is of the command itself, which the fallback sends as well. */
bool failover_may_fall_back(const struct action *a)
{
	return a->by_commands && a->stage == ACTION_NONE && a->may.state == MAY_NO &&
	       a->failover.mode != NULL && a->failover.mode->fallback != NULL &&
	       (a->may.questions > 1 || switchover_is_standalone(a));
}

bool failover_fall_back(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->may.node_id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", why[sizeof(a->failover.instead)],
	     lacks[sizeof(a->may.lacks)];
	if (!failover_may_fall_back(a))
		return false;
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	text_format(why, sizeof(why), "not possible: the user lacks %s at %s", a->may.lacks, addr);
	memcpy(lacks, a->may.lacks, sizeof(lacks));
	if (a->sheet.state != SHEET_CONFIRM || !action_still_holds(a, m, "", now_ms))
		return false;
	a->on.mode = FAILOVER_ANY;
	action_reopen_in_mode(a, m, a->failover.mode->fallback, now_ms);
	memcpy(a->failover.instead, why, sizeof(a->failover.instead));
	a->failover.lacks_permission = true;
	if (a->sheet.state == SHEET_CONFIRM)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
			    "not the usual command: the user lacks %s", lacks);
	action_brief_again(a, m, now_ms);
	return true;
}

bool failover_lacks_both_ways(const struct action *a)
{
	return switchover_is_standalone(a) && a->failover.instead[0] != '\0' && strcmp(a->may.lacks, "+failover") != 0;
}

void failover_brief_permission(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->may.node_id);
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)", age[UNITS_BYTES];
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	switch (a->may.state) {
	case MAY_UNASKED:
		break;
	case MAY_ASKED:
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "permission", "querying %s", addr);
		break;
	case MAY_YES:
		if (now_ms - a->may.at_ms < 2000)
			sheet_line_add(&a->sheet, HEALTH_OK, "permission", "yes, checked just now");
		else
			sheet_line_add(&a->sheet, HEALTH_OK, "permission", "yes, checked %s ago",
				       units_age(now_ms - a->may.at_ms, age));
		break;
	case MAY_NO:
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "permission", "lacks %s at %s: %s",
			       a->may.lacks, addr, a->may.words);
		break;
	case MAY_UNKNOWN:
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "permission", "not known: %s", a->may.words);
		break;
	}
}
