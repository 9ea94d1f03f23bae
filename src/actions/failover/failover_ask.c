/* May this user do it? There is no question for that which every user may ask (ACL DRYRUN takes +acl), so
 * the command itself is sent in a form that no server carries out. The ACL is judged before a command looks
 * at its arguments (server.c:processCommand), and by the subcommand at most:
 *
 *   SENTINEL FAILOVER NAME   of a master that no Sentinel has: "No such master with that name"
 *                            (sentinel.c:sentinelCommand looks the name up first)
 *   CLUSTER FAILOVER WORD    "syntax error", before the role is looked at (cluster.c:clusterCommand)
 *   FAILOVER WORD            likewise (replication.c:failoverCommand; one word that counts: ABORT)
 *   CLIENT PAUSE WORD        "timeout is not an integer" (networking.c:clientCommand)
 *   CLIENT KILL TYPE WORD    "Unknown client type", before any client is looked at (networking.c:clientCommand)
 *   CLIENT KILL WORD         "No such client", CLIENT LIST WORD "syntax error" (the same)
 *   REPLICAOF WORD WORD      the port is looked at before anything is done (replication.c:replicaofCommand)
 *   CONFIG SET WORD WORD     no setting has that name (config.c:configSetCommand)
 *
 * So in Redis 5.0 to 7.2 and Valkey 8.0. */
#include <inttypes.h>
#include <stdio.h>

#include "actions/switchover/cluster_switchover.h"
#include "actions/failover/failover.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/standalone_switchover.h"
#include "base/port.h"
#include "base/units.h"

#define ASK_NAME "redoubt-asks-permission"

/* A Sentinel that has such a master by chance would fail it over. */
static bool unheard_of_name(char out[NAME_BYTES])
{
	uint64_t n[2];
	if (!port_random(n, sizeof(n)))
		return false;
	snprintf(out, NAME_BYTES, ASK_NAME "-%016" PRIx64 "%016" PRIx64, n[0], n[1]);
	return true;
}

/* ACLs came with Redis 6.0, to Sentinels with 6.2: before that everybody may do everything. */
static bool target_has_acl(const struct action *a, const struct model *m, enum deployment_kind kind)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return n != NULL && n->info_at_ms != 0 && node_version_from(n, 6, kind == KIND_SENTINEL ? 2 : 0);
}

static int words(char argv[ACTION_ASK_ARGV][NAME_BYTES], const char *a, const char *b, const char *c)
{
	const char *const all[ACTION_ASK_ARGV] = { a, b, c };
	int argc = 0;
	for (; argc < ACTION_ASK_ARGV && all[argc] != NULL; argc++)
		snprintf(argv[argc], NAME_BYTES, "%s", all[argc]);
	return argc;
}

int failover_ask_standalone(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
			    char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	if (!switchover_is_standalone(a) || !target_has_acl(a, m, KIND_REPLICATION))
		return 0;
	return standalone_switchover_permission_check(a, questions, ASK_NAME, node_id, argv);
}

int failover_ask_sentinel(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
			  char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	char name[NAME_BYTES];
	/* What the graceful mode needs at the master, to choose the replica, and for the fence. */
	if (switchover_is_sentinel(a) && questions > 0) {
		*node_id = a->old_master_id;
		int argc = questions == 1 ? words(argv, "CLIENT", "PAUSE", ASK_NAME) :
			   questions == 2 ? words(argv, "REPLICAOF", ASK_NAME, ASK_NAME) :
					    sentinel_switchover_permission_check(a, questions - 3, node_id, argv);
		return argc > 0 ? argc : sentinel_fence_probe(a, m, node_id, argv);
	}
	if (!target_has_acl(a, m, KIND_SENTINEL))
		return switchover_is_sentinel(a) ? sentinel_fence_probe(a, m, node_id, argv) : 0;
	return questions == 0 && unheard_of_name(name) ? words(argv, "SENTINEL", "FAILOVER", name) : 0;
}

int failover_ask_cluster(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
			 char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	bool may_lack = target_has_acl(a, m, KIND_CLUSTER);
	if (a->by_commands) /* it was confirmed */
		return 0;
	if (questions == 0 && may_lack)
		return words(argv, "CLUSTER", "FAILOVER", ASK_NAME);
	questions -= may_lack;
	size_t elections = failover_election_questions(a, m);
	return questions < elections ? failover_election_ask(questions, argv) :
				       cluster_switchover_permission_check(a, m, questions - elections, ASK_NAME, node_id, argv);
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
