/* The settings of one deployment, from the command line or from a section of the config file: one
 * table of names serves both. */
#ifndef CONFIG_SETTINGS_H
#define CONFIG_SETTINGS_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"
#include "config/configvalue.h"
#include "config/target.h"
#include "config/zones.h"
#include "config/endpoint_setting.h"
#include "model/inventory/inventory.h"
#include "model/facts.h"
#include "model/rewrite_policy.h"
#include "io/net/address_map.h"

/* Which links of a deployment speak TLS: Sentinels and data nodes may differ. */
enum tls_use { TLS_USE_NONE = 0, TLS_USE_DATA = 1, TLS_USE_SENTINEL = 2, TLS_USE_ALL = 3 };

#define SETTINGS_KEYS_MAX  40
#define SETTING_OVERRIDDEN (-1) /* in place of a line: an option has set the key of a section */

/* Of one master: its set's own credentials. */
struct master_access {
	char *master;
	char *user, *pass_file, *pass_env, *password;
};

struct settings {
	char name[NAME_BYTES];   /* of the section; "" for the command line */
	int line;                /* of the section in the file; 0: from the command line */
	int lines[SETTINGS_KEYS_MAX]; /* of the keys, in the table's order; 0: not said */
	bool is_system_wide;     /* from CONFIG_SYSTEM_FILE */
	bool is_excluded;        /* the command line selects other deployments, or names targets */
	bool ignores_option;     /* see struct connection_string */
	struct target *targets;  /* owned */
	size_t target_count, target_cap;
	struct endpoint_specs endpoints;
	char *user, *pass_file, *pass_env, *password;
	char *sentinel_user, *sentinel_pass_file, *sentinel_pass_env, *sentinel_password;
	char *pass_command, *sentinel_pass_command;
	struct master_access *masters; /* owned */
	size_t master_count, master_cap;
	enum tls_use tls;
	char *cacert, *cacertdir, *cert, *key, *sni;
	bool insecure;
	struct address_map map;
	struct zones zones;
	struct wanted_replicas {
		char master[NAME_BYTES]; /* "": all masters */
		int64_t count;
	} *replicas;             /* owned */
	size_t replicas_count, replicas_cap;
	struct inventory nodes;
	char *nodes_file;
	struct target proxy;     /* its address is unset: none */
	bool read_only;
	bool compare_acls, has_compare_acls;
	enum rewrite_policy rewrite_config;
	bool has_rewrite_config; /* otherwise actions/action/config_files.h decides */
	char *failover_manager;
	char *theme, *label;
	char *restart_command;   /* shown by a rolling restart, never run */
	char *log_command;
};

/* Sets one by its name; line: of the file, 0 for the command line. False with the reason in err;
 * unknown names as well. */
bool settings_set(struct settings *s, const char *name, const char *value, int line,
		  struct buf *err);
/* Removes the values that an option of this name replaces: a list, or all sources of one password. */
void settings_unset(struct settings *s, const char *name);
enum value_kind settings_value_kind(const char *name); /* how its value is read in a file */
/* Where in the file a key was set, else where its section begins; 0: on the command line. */
int settings_line(const struct settings *s, const char *name, size_t name_len);
/* The table's keys, for the documentation; false behind the last one. */
bool settings_key_at(size_t index, const char **name, const char **help);
/* One target, as an argument of the command line is one. */
bool settings_add_target(struct settings *s, const char *word, struct buf *err);
bool settings_parse_flag(const char *value, bool *out); /* yes no true false on off 1 0, in any case */
/* A password stands in the settings themselves, not in a file or variable that they name. */
bool settings_have_password(const struct settings *s);
void settings_done(struct settings *s); /* wipes passwords */
/* One "name = value" line, cleaned: it goes to a terminal. */
void settings_print_text(const char *name, const char *value, struct buf *out);
void settings_print_command(const char *name, const char *value, struct buf *out); /* without added quotes */
/* "name = value" lines without secrets. */
void settings_print(const struct settings *s, struct buf *out);

#endif
