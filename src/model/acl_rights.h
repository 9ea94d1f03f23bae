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
/* `matching` lists a command's name and categories. Its keys are assumed to be allowed. */
bool acl_allows(const char *rules, const char *matching);
bool acl_may_write(const char *rules);
bool acl_may_replicate(const char *rules);
/* False if the rules of either server are unknown. */
bool acl_rules_differ(const struct node *master, const struct node *replica);

bool acl_is_database_rule(const char *word);

/*
 * What can be compared, beside logins and keys. Channels came with 6.2. Before 7.2 a server
 * recomputes the rules for commands, with a result that depends on its release.
 */
struct acl_scope {
	bool has_channels, has_commands;
};
struct acl_scope acl_scope_of(const struct node *a, const struct node *b);

/* From the least to the worst. */
enum right_loss {
	RIGHT_KEPT,
	RIGHT_UNKNOWN_RULE,    /* a rule that redoubt does not understand differs */
	RIGHT_MAY_BE_LOST,     /* a connected client's user has rules that may allow less */
	RIGHT_IDLE_WRITE_LOST, /* a user without a known client loses a write */
	RIGHT_WRITE_LOST,      /* the default user or that of a connected client does */
};
struct lost_right {
	enum right_loss loss;
	char user[SETTING_VALUE_BYTES];
	const char *what; /* for a lost write; follows "may not": "log in" */
};
/* Returns the worst that a user of `master` loses at `replica`. */
struct lost_right acl_lost_right(const struct node *master, const struct node *replica);
/* True if `master` lets the replicas' user replicate, and `replica` does not. Always false where
 * redoubt has read their logins, which logins.h judges. */
bool acl_denies_replicas(const struct node *master, const struct node *replica);

#endif
