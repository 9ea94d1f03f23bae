/* Evaluates a server's ACL rules, in the form of io/redis/acl_rules.h. Rules are not replicated. */
#ifndef MODEL_ACL_RIGHTS_H
#define MODEL_ACL_RIGHTS_H

#include "model/acl_users.h"

/* Advances *rules, which may be NULL, to those of the next user. Returns false at the end. */
bool acl_next_user(const char **rules, char name[static SETTING_VALUE_BYTES]);
/* Returns the rules of that user at n; NULL if the user or the rules are unknown. */
const char *acl_rules_of(const struct node *n, const char *user);
/* Returns false at the end of the user's rules. */
bool acl_next_rule(const char **rules, char word[static SETTING_VALUE_BYTES]);
bool acl_has_rule(const char *rules, const char *rule);
/* `matching` lists a command's name and categories. A selector is assumed to allow the command. */
bool acl_allows(const char *rules, const char *matching);
bool acl_may_write(const char *rules);
bool acl_may_replicate(const char *rules);
/* False if the rules of either server are unknown. */
bool acl_rules_differ(const struct node *master, const struct node *replica);

struct lost_right {
	char user[SETTING_VALUE_BYTES];
	const char *what; /* follows "may not": "log in" */
};
/*
 * Finds what a client that writes to `master` may not do at `replica`. Only the default user and
 * those with a known application count.
 */
bool acl_find_lost_write(const struct node *master, const struct node *replica,
			 struct lost_right *out);
/* True if `master` lets the replicas' user replicate, and `replica` does not. Always false where
 * redoubt has read their logins, which logins.h judges. */
bool acl_denies_replicas(const struct node *master, const struct node *replica);

#endif
