#include "analysis/sentinel/promotion_acl.h"

#include <string.h>

#include "model/acl_rights.h"
#include "model/clients/client_errors.h"
#include "model/failover/group_failover.h"

/* sentinel.c:sentinelSendSlaveOf, in Valkey too. One denied command aborts all of them. */
static const struct {
	const char *name, *rules;
} commands[] = {
    {"slaveof", "@all @admin @slow @dangerous slaveof"},
    {"config|rewrite", "@all @admin @slow @dangerous config config|rewrite"},
    {"client|kill", "@all @admin @slow @dangerous @connection client client|kill"},
    {"exec", "@all @slow @transaction exec"},
};

static const char *first_denied(const char *rules)
{
	/* Without MULTI, the commands run one by one, and SLAVEOF suffices. */
	size_t count = acl_allows(rules, "@all @fast @transaction multi")
			   ? sizeof(commands) / sizeof(commands[0])
			   : 1;

	for (size_t i = 0; i < count; i++)
		if (!acl_allows(rules, commands[i].rules))
			return commands[i].name;
	return NULL;
}

static const char *rules_of_sentinels(const struct node *n)
{
	const struct culprit *sentinel = culprit_of(n, FAULT_IS_SENTINEL);

	return sentinel ? acl_rules_of(n, sentinel->user) : NULL;
}

const char *promotion_denied_command(const struct node *n, const char **user)
{
	const char *rules = rules_of_sentinels(n);
	const struct culprit *c = culprit_of(n, rules ? FAULT_IS_SENTINEL : FAULT_NO_PROMOTION);

	if (!c)
		return NULL;
	*user = c->user;
	return rules ? first_denied(rules) : c->command;
}

static bool is_sentinel_replica(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && g->view_count > 0 && node_says_replica(n);
}

bool promotion_is_denied(const struct node *n)
{
	const char *rules = rules_of_sentinels(n);

	return rules && first_denied(rules);
}

void find_denied_promotion(const struct model *m, const struct node *n, struct problems *list)
{
	if (promotion_is_denied(n) && is_sentinel_replica(m, n))
		problem_add(list, PROBLEM_PROMOTION_DENIED, n, 0);
}

static bool lacks_command(const struct node *n, const char *name)
{
	const char *missing = node_settings_of(n)->missing_commands;

	if (strcmp(name, "CONFIG") == 0 && n->config_refused == ERROR_UNKNOWN_COMMAND)
		return true;
	return missing && acl_users_contain(missing, name);
}

const char *promotion_missing_command(const struct model *m, const struct node *n)
{
	static const char *const transaction[] = {"SLAVEOF", "CONFIG", "CLIENT", "EXEC"};
	enum deployment_kind kind = model_deployment(m, n->deployment_id)->kind;
	size_t count = lacks_command(n, "MULTI") ? 1 : sizeof(transaction) / sizeof(transaction[0]);

	if (kind == KIND_REPLICATION && lacks_command(n, "REPLICAOF"))
		return "REPLICAOF";
	for (size_t i = 0; kind == KIND_SENTINEL && i < count; i++)
		if (lacks_command(n, transaction[i]))
			return transaction[i];
	return NULL;
}

bool promotion_acl_needs_clients(const struct model *m, const struct node *n)
{
	const char *rules;
	char name[SETTING_VALUE_BYTES];

	if (!is_sentinel_replica(m, n) || client_list_is_long(n))
		return false;
	rules = node_settings_of(n)->acl_rules;
	while (acl_next_user(&rules, name))
		if (first_denied(rules) && acl_allows(rules, "@all @slow @dangerous info") &&
		    acl_allows(rules, "@all @pubsub @fast publish"))
			return true;
	return false;
}

bool promotion_acl_needs_log(const struct model *m, const struct node *n)
{
	return n->info.errors_execabort > 0 && n->info.errors_noperm > 0 &&
	       is_sentinel_replica(m, n) && group_sdown_count(m, model_group(m, n->group_id)) > 0;
}
