/* Compares a server's settings and ACL user names before and after a restart, and with those of the
 * other members. This is needed because no server reports which settings its file lacks. */
#ifndef RESTART_NODE_SETTINGS_COMPARE_H
#define RESTART_NODE_SETTINGS_COMPARE_H

#include "model/node_settings.h"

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
 * Describes a change, as text that follows the node's name: "changed its maxmemory in the
 * restart, from 12 GB to no limit". It names no cause, because a command may have made the change since.
 */
const char *setting_change_text(const struct setting_change *c,
				char out[static SETTING_TEXT_BYTES]);
/*
 * Explains why n's settings cannot be compared or saved, as text that follows the node's name: "has
 * no configuration file: ...". Returns "" if they can.
 */
const char *settings_limit_text(const struct node *n, char out[static SETTING_TEXT_BYTES]);

#endif
