/*
 * Stores what a server reports about its configuration: settings, ACL user names and ACL rules.
 * Settings are requested by name; passwords and their hashes are never stored.
 *
 * All replies to CONFIG GET have one parser, and end in apply_settings. The requests differ in scope:
 *
 *   ASK_CONFIG             the settings that a check depends on now (server_config.h)
 *   ASK_COMPARED_SETTINGS  the settings that matter after a promotion
 *   ASK_SETTINGS           the settings that a restart may lose, including the compared ones
 *
 * Every reply updates the numbers that checks read (server_config_of). Only the last two scopes
 * update the text, because they are requested from all members of a group together. Otherwise a
 * change on all members, or a switchover's temporary value, would look like a difference.
 *
 * ASK_ACL_RULES is ACL LIST, or with one of the arguments below a request that follows it.
 * io/redis/acl_rules.h reduces each of these replies to a text without a secret.
 */
#ifndef MODEL_NODE_SETTINGS_H
#define MODEL_NODE_SETTINGS_H

#include "model/model.h"

#define SETTINGS_MAX        64
#define SETTING_NAME_BYTES  40
#define SETTING_VALUE_BYTES 112
#define USERS_BYTES         480

#define ARG_REPLICATION_LOGIN "login"    /* CONFIG GET of masteruser and masterauth */
#define ARG_REQUIRED_PASSWORD "password" /* CONFIG GET requirepass, instead of ACL LIST */
#define ARG_ROLE_COMMANDS     "commands" /* COMMAND INFO of the commands that change a role */

struct setting {
	char name[SETTING_NAME_BYTES], value[SETTING_VALUE_BYTES];
};

/* Calls since the server's start or CONFIG RESETSTAT. Only 7.0 and later count rewrites. */
struct role_commands {
	int64_t changes; /* successful REPLICAOF, SLAVEOF and FAILOVER */
	int64_t rewrites, failed_rewrites;
};

/* One reply to CONFIG GET, ACL USERS or INFO commandstats. */
struct settings_facts {
	int64_t numbers[CONFIG_COUNT]; /* FACT_UNKNOWN: not in the reply */
	struct setting items[SETTINGS_MAX];
	size_t count;
	char users[USERS_BYTES];
	int64_t sets, user_sets;
	struct role_commands role_commands;
};

struct node_settings {
	/* The values in the order of settings_name, such as "0;noeviction;?;". Owned; NULL: none. */
	char *values;
	char *acl_rules;            /* see io/redis/acl_rules.h. Owned; NULL: unknown */
	char *replication_login;    /* the same */
	char *required_password;    /* the same; read only where acl_rules cannot be */
	char *missing_commands;     /* the same; NULL: none, or unknown */
	int64_t rules_ms, login_ms; /* when the rules or password, and the login, were last read */
	int64_t logins_changed_ms;  /* when any of them last had a new value */
	/* ACL user names, separated by spaces; "": not reported, or too many. Owned. */
	char *users;
	/* `sets` counts CONFIG SET calls, and `user_sets` counts ACL user changes. Each is 0 if the
	 * server has ever saved such changes to its file, or is older than 7.0. */
	int64_t sets, user_sets;
	struct role_commands role_commands;
	char run_id[ID_BYTES]; /* run id of the server process that reported the settings */
	int64_t at_ms;         /* when settings and users were last read completely; 0: not yet */
	/* A read is half done: the settings have arrived, the user names not yet. */
	bool read_in_progress;
	/* The values as older key frames store them. Set only while such a key frame is read. */
	struct setting *items;
	size_t count;
};

/* Return the name of the index-th setting of a scope; NULL past the end. */
const char *settings_name(size_t index);
const char *compared_setting_name(size_t index);
/* The inverse of settings_name. Returns an index past the end for any other name. */
size_t settings_index(const char *name);
/* Paths are read for the recovery plan, and may differ between members. */
bool setting_is_path(const char *name);
/* False if n ignores the setting in its mode, so that its value is not worth comparing. */
bool setting_has_effect(const struct node *n, const char *name);

/* Returns what n's current process has reported; an empty record if there is nothing. */
const struct node_settings *node_settings_of(const struct node *n);
/* True once the node's current process has answered or refused ASK_SETTINGS and ASK_USERS. */
bool settings_are_read(const struct node *n);
/* Copies the value of a setting. Returns out, or NULL if the setting was not reported. */
const char *settings_value(const struct node *n, const char *name,
			   char out[static SETTING_VALUE_BYTES]);
/* Copies the next value of a list such as `values`, and advances *list. Returns out, or NULL if the
 * value is unknown or the list has ended. */
const char *settings_next_value(const char **list, char out[static SETTING_VALUE_BYTES]);

/* Returns the record for n's current process, which replaces that of an earlier process. */
struct node_settings *node_settings_edit(struct node *n);
void node_settings_merge(struct node_settings *s, const struct setting *items, size_t count);
void node_settings_free(struct node_settings *s); /* accepts NULL */
/* Applies a reply or an error. Ignores observations that are not about the configuration. */
void apply_settings(struct model *m, const struct observation *obs, struct node *n);

#endif
