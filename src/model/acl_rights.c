#include "model/acl_rights.h"

#include <string.h>

#include "base/text.h"
#include "model/version.h"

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

/* --- selectors -------------------------------------------------------------------------------- */

/* One set of permissions. A user may run whatever one of its selectors allows. */
struct selector {
	const char *at, *end;
};

/* Advances *rules, which start with the selector that has no parentheses. */
static bool next_selector(const char **rules, struct selector *out)
{
	char word[SETTING_VALUE_BYTES];
	const char *at = *rules;

	out->at = at;
	while (acl_next_rule(&at, word) && (word[0] != '(' || *rules == out->at))
		*rules = at;
	out->end = *rules;
	return out->end > out->at;
}

static bool is_about_commands(const char *word)
{
	return word[0] == '+' || word[0] == '-';
}

/* Copies the selector's next rule, without parentheses. */
static bool next_word(struct selector *s, char word[static SETTING_VALUE_BYTES])
{
	if (s->at >= s->end)
		return false;
	s->at += strspn(s->at, " ");
	s->at += *s->at == '(';
	acl_users_next(&s->at, word);
	if (is_about_commands(word))
		word[strcspn(word, ")")] = '\0';
	return true;
}

static bool selector_has(struct selector s, const char *rule)
{
	char word[SETTING_VALUE_BYTES];

	while (next_word(&s, word))
		if (strcmp(word, rule) == 0)
			return true;
	return false;
}

/* The last matching rule applies. */
static bool selector_allows(struct selector s, const char *matching)
{
	char word[SETTING_VALUE_BYTES];
	bool is_allowed = false;

	while (next_word(&s, word))
		if (is_about_commands(word) && acl_users_contain(matching, word + 1))
			is_allowed = word[0] == '+';
	return is_allowed;
}

bool acl_allows(const char *rules, const char *matching)
{
	struct selector s;

	while (next_selector(&rules, &s))
		if (selector_allows(s, matching))
			return true;
	return false;
}

bool acl_has_rule(const char *rules, const char *rule)
{
	char word[SETTING_VALUE_BYTES];

	while (acl_next_rule(&rules, word))
		if (strcmp(word, rule) == 0)
			return true;
	return false;
}

/* --- writes ----------------------------------------------------------------------------------- */

/* Patterns are compared as text, so only "~*" is known to cover another one. */
static bool may_write_keys(const char *rules, const char *pattern, const char *matching)
{
	struct selector s;

	while (next_selector(&rules, &s))
		if ((selector_has(s, "~*") || selector_has(s, pattern)) &&
		    selector_allows(s, matching))
			return true;
	return false;
}

static bool loses_keys(const char *before, const char *after, const char *matching)
{
	char word[SETTING_VALUE_BYTES];
	struct selector s;

	while (next_selector(&before, &s))
		for (bool writes_keys = selector_allows(s, matching);
		     writes_keys && next_word(&s, word);)
			if ((word[0] == '~' || text_starts_with(word, "%W")) &&
			    !may_write_keys(after, word, matching))
				return true;
	return false;
}

static bool loses_any_keys(const char *before, const char *after)
{
	for (size_t i = 0; i < sizeof(writes) / sizeof(writes[0]); i++)
		if (loses_keys(before, after, writes[i].matching))
			return true;
	return false;
}

static bool has_keys_to_write(const char *rules)
{
	return loses_any_keys(rules, "");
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
	return loses_any_keys(before, after) ? "write the same keys" : NULL;
}

/* --- other permissions ------------------------------------------------------------------------ */

/* Finds the next rule for commands, but skips those with that sign that only `s` has. */
static bool next_command_rule(struct selector *s, struct selector other, char sign,
			      char word[static SETTING_VALUE_BYTES])
{
	while (next_word(s, word))
		if (is_about_commands(word) && (word[0] != sign || selector_has(other, word)))
			return true;
	word[0] = '\0';
	return false;
}

static bool allows_all_commands(struct selector s)
{
	char word[SETTING_VALUE_BYTES];
	bool allows_all = false;

	while (next_word(&s, word))
		if (word[0] == '-' || strcmp(word, "+@all") == 0)
			allows_all = word[0] == '+';
	return allows_all;
}

/* True if `after` differs only in that it denies less or allows more. */
static bool keeps_commands(struct selector before, struct selector after)
{
	char ours[SETTING_VALUE_BYTES], theirs[SETTING_VALUE_BYTES];
	struct selector a = before, b = after;

	do {
		next_command_rule(&a, after, '-', ours);
		next_command_rule(&b, before, '+', theirs);
	} while (ours[0] && strcmp(ours, theirs) == 0);
	return strcmp(ours, theirs) == 0 || allows_all_commands(after);
}

/* Checks the patterns that start with one of the characters in `kind`. */
static bool keeps_patterns(struct selector before, struct selector after, const char *kind,
			   const char *all)
{
	char word[SETTING_VALUE_BYTES];

	if (selector_has(after, all))
		return true;
	while (next_word(&before, word))
		if (word[0] && strchr(kind, word[0]) && !selector_has(after, word))
			return false;
	return true;
}

bool acl_is_database_rule(const char *word)
{
	return text_starts_with(word, "db=") || text_starts_with(word, "resetdbs");
}

static bool keeps_databases(struct selector before, struct selector after)
{
	char word[SETTING_VALUE_BYTES];

	while (next_word(&after, word))
		if (acl_is_database_rule(word) && !selector_has(before, word))
			return false;
	return true;
}

static bool are_alike_from(const struct node *a, const struct node *b, int major, int minor)
{
	return (node_version_from(a, major, minor) && node_version_from(b, major, minor)) ||
	       version_is_same_release(a, b);
}

struct acl_scope acl_scope_of(const struct node *a, const struct node *b)
{
	return (struct acl_scope){.has_channels = are_alike_from(a, b, 6, 2),
				  .has_commands = are_alike_from(a, b, 7, 2)};
}

static bool keeps_selector(struct selector before, const char *after, struct acl_scope scope)
{
	struct selector s;

	while (next_selector(&after, &s))
		if (keeps_patterns(before, s, "~%", "~*") && keeps_databases(before, s) &&
		    (!scope.has_channels || keeps_patterns(before, s, "&", "&*")) &&
		    (!scope.has_commands || keeps_commands(before, s)))
			return true;
	return false;
}

/* True unless the rules show that `after` allows all that `before` does. */
static bool may_lose_permission(const char *before, const char *after, struct acl_scope scope)
{
	struct selector s;

	if (acl_has_rule(after, "off") ||
	    (acl_has_rule(before, "nopass") && !acl_has_rule(after, "nopass")))
		return true;
	while (next_selector(&before, &s))
		if (!keeps_selector(s, after, scope))
			return true;
	return false;
}

/* Returns the number that stands for the user's unknown rules, as text; or "". */
static const char *unknown_rules(const char *rules, char out[static SETTING_VALUE_BYTES])
{
	while (acl_next_rule(&rules, out))
		if (text_starts_with(out, "unknown-"))
			return out;
	return "";
}

static bool differ_in_unknown_rules(const char *before, const char *after)
{
	char ours[SETTING_VALUE_BYTES], theirs[SETTING_VALUE_BYTES];

	return strcmp(unknown_rules(before, ours), unknown_rules(after, theirs)) != 0;
}

/* --- a master and its replica ----------------------------------------------------------------- */

bool acl_rules_differ(const struct node *master, const struct node *replica)
{
	const char *a = node_settings_of(master)->acl_rules,
		   *b = node_settings_of(replica)->acl_rules;

	return a && b && strcmp(a, b) != 0;
}

/* CLIENT LIST can miss short connections, so a user without a known client is still a doubt. */
static enum right_loss judge_user(const struct node *master, const struct node *replica,
				  const char *before, struct lost_right *one)
{
	const char *after = acl_rules_of(replica, one->user);
	bool has_client = acl_user_client(master, one->user) != NULL;

	if (!after || !acl_has_rule(before, "on"))
		return RIGHT_KEPT;
	one->what = lost_write(before, after);
	if (one->what && (has_client || strcmp(one->user, "default") == 0))
		return RIGHT_WRITE_LOST;
	if (one->what && has_keys_to_write(before))
		return RIGHT_IDLE_WRITE_LOST;
	if (differ_in_unknown_rules(before, after))
		return RIGHT_UNKNOWN_RULE;
	if (has_client && may_lose_permission(before, after, acl_scope_of(master, replica)))
		return RIGHT_MAY_BE_LOST;
	return RIGHT_KEPT;
}

struct lost_right acl_lost_right(const struct node *master, const struct node *replica)
{
	const char *before = node_settings_of(master)->acl_rules;
	struct lost_right one, worst = {.loss = RIGHT_KEPT};

	if (!acl_rules_differ(master, replica))
		return worst;
	while (acl_next_user(&before, one.user)) {
		one.loss = judge_user(master, replica, before, &one);
		if (one.loss > worst.loss)
			worst = one;
	}
	return worst;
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
