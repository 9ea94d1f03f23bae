/* Harmless settings and the names of users, to be compared before and after a restart: no server tells what is missing
 * in its configuration file. They are read by name, and only while a plan or a command wants them
 * (watch_want_settings); users also for model/users.h. Never a password or its hash. */
#ifndef MODEL_NODE_SETTINGS_H
#define MODEL_NODE_SETTINGS_H

#include "model/model.h"

#define SETTINGS_MAX        64
#define SETTING_NAME_BYTES  40
#define SETTING_VALUE_BYTES 112
#define USERS_BYTES         480

struct setting {
	char name[SETTING_NAME_BYTES], value[SETTING_VALUE_BYTES];
};

/* An answer to CONFIG GET or ACL USERS, and what a node keeps of all of them. */
struct node_settings {
	struct setting items[SETTINGS_MAX];
	size_t count;
	char users[USERS_BYTES]; /* with blanks between; "": not told, or too many */
	int64_t sets,
	    user_sets; /* CONFIG SET and changes of users at a server that never wrote its file; 7.0+ */
	char run_id[ID_BYTES]; /* of the process that was asked */
	int64_t at_ms;         /* when its last answer of a round came; 0: not yet */
	bool round_runs;       /* settings have come, and the users not yet */
};

/* Returns the names that are asked for, one by one; NULL behind the last. */
const char *settings_name(size_t index);
/* True once the process that answered last has told or refused them. */
bool settings_are_read(const struct node *n);
/* Returns one of them; NULL: not told. */
const char *settings_value(const struct node *n, const char *name);
/* Writes them as one line of printable text, to be stored until after the restart. False: they are not read yet. */
#define SETTINGS_LINE_BYTES 850
bool settings_store(const struct node *n, char out[static SETTINGS_LINE_BYTES]);

enum setting_change_kind {
	SETTING_CHANGED,   /* name: before, now */
	SETTING_USER_LOST, /* name: the user */
	SETTING_USER_NEW,
	SETTING_ONLY_HERE, /* name: now here, before at the others */
	SETTING_USER_ONLY_HERE,
	SETTING_UNWRITTEN, /* name: the command; now: how often it ran */
};

struct setting_change {
	enum setting_change_kind kind;
	char name[SETTING_VALUE_BYTES], before[SETTING_VALUE_BYTES], now[SETTING_VALUE_BYTES];
};

#define SETTING_CHANGES_MAX 16
struct setting_changes {
	struct setting_change items[SETTING_CHANGES_MAX]; /* the first of them */
	size_t count, more;
};

/* Compares a stored line with what the node has now. A setting that only one of two versions has is no change. */
void settings_compare(const char *stored, const struct node *n, struct setting_changes *out);
/* Finds settings and users that no other member of its set has: those were likely set by hand. Then the
 * commands that have changed some since its start, if it never wrote its file. */
void settings_only_here(const struct model *m, const struct node *n, struct setting_changes *out);

#define SETTING_TEXT_BYTES 320
/* Writes what follows the node's name: "came back with another maxmemory: 12 GB before, no limit now". */
const char *setting_change_text(const struct setting_change *c,
				char out[static SETTING_TEXT_BYTES]);
/* Writes what follows the node's name where its settings cannot be compared or written: "has no configuration file:
 * ...". "": they can. */
const char *settings_limit_text(const struct node *n, char out[static SETTING_TEXT_BYTES]);

/* The model's: takes an answer to ASK_SETTINGS, ASK_UNWRITTEN or ASK_USERS, or its refusal. */
void apply_settings(struct model *m, const struct observation *obs, struct node *n);

#endif
