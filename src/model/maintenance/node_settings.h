/* Stores a server's non-secret settings and ACL user names, to compare them before and after a
 * restart. This is needed because no server reports which settings its configuration file lacks.
 *
 * Settings are requested by name, and only while a rolling restart or a command needs them
 * (watch_want_settings). User names are also read for model/acl_users.h. Passwords and their hashes
 * are never read. */
#ifndef MAINTENANCE_NODE_SETTINGS_H
#define MAINTENANCE_NODE_SETTINGS_H

#include "model/model.h"

#define SETTINGS_MAX        64
#define SETTING_NAME_BYTES  40
#define SETTING_VALUE_BYTES 112
#define USERS_BYTES         480

struct setting {
	char name[SETTING_NAME_BYTES], value[SETTING_VALUE_BYTES];
};

/* Holds one reply to CONFIG GET or ACL USERS, or a node's merged replies. */
struct node_settings {
	struct setting items[SETTINGS_MAX];
	size_t count;
	/* ACL user names, separated by spaces; "": not reported, or too many. */
	char users[USERS_BYTES];
	/* `sets` counts CONFIG SET calls, and `user_sets` counts ACL user changes. Each is 0 if the
	 * server has ever saved such changes to its file, or is older than 7.0. */
	int64_t sets, user_sets;
	char run_id[ID_BYTES]; /* run id of the server process that reported the settings */
	int64_t at_ms;         /* when settings and users were last read completely; 0: not yet */
	/* A read is half done: the settings have arrived, the user names not yet. */
	bool read_in_progress;
};

/* Returns the name of the index-th setting to request; NULL past the end. */
const char *settings_name(size_t index);
/* True once the node's current process has reported its settings or refused to. */
bool settings_are_read(const struct node *n);
/* Returns the value of a setting; NULL if it was not reported. */
const char *settings_value(const struct node *n, const char *name);
/* Buffer size for settings_serialize. */
#define SETTINGS_LINE_BYTES 850
/* Writes the node's settings as one printable line, for comparison after its restart. Returns false
 * if the settings have not been read yet. */
bool settings_serialize(const struct node *n, char out[static SETTINGS_LINE_BYTES]);

enum setting_change_kind {
	SETTING_CHANGED,   /* the setting `name` changed from the value `before` to `now` */
	SETTING_USER_LOST, /* the ACL user `name` is missing after the restart */
	SETTING_USER_NEW,
	/* The setting `name` is `now` on this node, but `before` on the other members. */
	SETTING_ONLY_HERE,
	SETTING_USER_ONLY_HERE,
	/* The command `name` made changes that were never saved to a file; `now` says how often it
	 * ran. */
	SETTING_UNWRITTEN,
};

struct setting_change {
	enum setting_change_kind kind;
	char name[SETTING_VALUE_BYTES], before[SETTING_VALUE_BYTES], now[SETTING_VALUE_BYTES];
};

#define SETTING_CHANGES_MAX 16
struct setting_changes {
	/* The first SETTING_CHANGES_MAX changes; `more` counts those that did not fit. */
	struct setting_change items[SETTING_CHANGES_MAX];
	size_t count, more;
};

/* Lists the differences between the node's current settings and `stored`, a line from
 * settings_serialize. A setting that is missing on either side does not count as a change. */
void settings_compare(const char *stored, const struct node *n, struct setting_changes *out);
/*
 * Finds the settings and users that no other member of n's group has; they were probably set
 * manually. If n never wrote its configuration file, also lists the commands that have changed
 * settings since its start.
 */
void settings_unique_to_node(const struct model *m, const struct node *n,
			     struct setting_changes *out);

#define SETTING_TEXT_BYTES 320
/*
 * Describes a change, as text that follows the node's name: "came back with another maxmemory: 12
 * GB before, no limit now".
 */
const char *setting_change_text(const struct setting_change *c,
				char out[static SETTING_TEXT_BYTES]);
/*
 * Explains why n's settings cannot be compared or saved, as text that follows the node's name: "has
 * no configuration file: ...". Returns "" if they can.
 */
const char *settings_limit_text(const struct node *n, char out[static SETTING_TEXT_BYTES]);

/* Applies the reply or error to ASK_SETTINGS, ASK_UNWRITTEN or ASK_USERS. */
void apply_settings(struct model *m, const struct observation *obs, struct node *n);

#endif
