#include "model/acl_rights.h"

#include <string.h>

/* A common write of each data type, with its categories (commands.def). */
static const struct {
	const char *what, *matching;
} writes[] = {
    {"run SET", "@all @write @string @slow set"},
    {"run DEL", "@all @write @keyspace @slow del"},
    {"run EXPIRE", "@all @write @keyspace @fast expire"},
    {"run HSET", "@all @write @hash @fast hset"},
    {"run LPUSH", "@all @write @list @fast lpush"},
    {"run SADD", "@all @write @set @fast sadd"},
    {"run ZADD", "@all @write @sortedset @fast zadd"},
    {"run XADD", "@all @write @stream @fast xadd"},
};

bool acl_next_user(const char **rules, char name[static SETTING_VALUE_BYTES])
{
	while (*rules && acl_users_next(rules, name))
		if (strcmp(name, "user") == 0)
			return acl_users_next(rules, name);
	return false;
}

const char *acl_rules_of(const struct node *n, const char *user)
{
	const char *rules = node_settings_of(n)->acl_rules;
	char name[SETTING_VALUE_BYTES];

	while (acl_next_user(&rules, name))
		if (strcmp(name, user) == 0)
			return rules;
	return NULL;
}

bool acl_next_rule(const char **rules, char word[static SETTING_VALUE_BYTES])
{
	return acl_users_next(rules, word) && strcmp(word, "user") != 0;
}

/* The last matching rule applies. */
bool acl_allows(const char *rules, const char *matching)
{
	char word[SETTING_VALUE_BYTES];
	bool is_allowed = false;

	while (acl_next_rule(&rules, word)) {
		if (word[0] == '(')
			return true;
		if ((word[0] == '+' || word[0] == '-') && acl_users_contain(matching, word + 1))
			is_allowed = word[0] == '+';
	}
	return is_allowed;
}

bool acl_has_rule(const char *rules, const char *rule)
{
	char word[SETTING_VALUE_BYTES];

	while (acl_next_rule(&rules, word))
		if (strcmp(word, rule) == 0)
			return true;
	return false;
}

/* Patterns are compared as text, so only "~*" is known to cover another one. */
static bool loses_keys(const char *before, const char *after)
{
	char word[SETTING_VALUE_BYTES];

	while (!acl_has_rule(after, "~*") && acl_next_rule(&before, word))
		if ((word[0] == '~' || (word[0] == '%' && word[1] == 'W')) &&
		    !acl_has_rule(after, word))
			return true;
	return false;
}

static bool loses_command(const char *before, const char *after, const char *matching)
{
	return acl_allows(before, matching) && !acl_allows(after, matching);
}

bool acl_may_write(const char *rules)
{
	for (size_t i = 0; i < sizeof(writes) / sizeof(writes[0]); i++)
		if (acl_allows(rules, writes[i].matching))
			return true;
	return false;
}

static const char *lost_write(const char *before, const char *after)
{
	for (size_t i = 0; i < sizeof(writes) / sizeof(writes[0]); i++)
		if (loses_command(before, after, writes[i].matching))
			return writes[i].what;
	if (!acl_may_write(before))
		return NULL;
	if (acl_has_rule(after, "off"))
		return "log in";
	if (acl_has_rule(before, "nopass") && !acl_has_rule(after, "nopass"))
		return "log in without a password";
	return loses_keys(before, after) ? "write the same keys" : NULL;
}

bool acl_rules_differ(const struct node *master, const struct node *replica)
{
	const char *a = node_settings_of(master)->acl_rules,
		   *b = node_settings_of(replica)->acl_rules;

	return a && b && strcmp(a, b) != 0;
}

bool acl_find_lost_write(const struct node *master, const struct node *replica,
			 struct lost_right *out)
{
	const char *before = node_settings_of(master)->acl_rules;

	while (acl_rules_differ(master, replica) && acl_next_user(&before, out->user)) {
		const char *after = acl_rules_of(replica, out->user);
		bool is_used =
		    strcmp(out->user, "default") == 0 || acl_user_client(master, out->user);

		if (after && is_used && acl_has_rule(before, "on") &&
		    (out->what = lost_write(before, after)))
			return true;
	}
	return false;
}

/* Without REPLCONF a replica acknowledges nothing, so it never counts as a good one. */
bool acl_may_replicate(const char *rules)
{
	return acl_has_rule(rules, "on") &&
	       acl_allows(rules, "@all @admin @slow @dangerous psync") &&
	       acl_allows(rules, "@all @admin @slow @dangerous replconf");
}

static bool loses_replication(const char *before, const char *after)
{
	return after && acl_may_replicate(before) && !acl_may_replicate(after);
}

bool acl_denies_replicas(const struct node *master, const struct node *replica)
{
	const char *before = acl_rules_of(master, "default");
	char user[SETTING_VALUE_BYTES];

	if (!acl_rules_differ(master, replica) || node_settings_of(replica)->replication_login)
		return false;
	/* Without masteruser, redoubt assumes the default wherever that can work. */
	if (before && acl_may_replicate(before))
		return loses_replication(before, acl_rules_of(replica, "default"));
	for (before = node_settings_of(master)->acl_rules; acl_next_user(&before, user);)
		if (loses_replication(before, acl_rules_of(replica, user)))
			return true;
	return false;
}
