/* The journal of a switchover: its servers, and every setting that it may change, with the original value.
 *
 * The journal is complete before the first command is sent, and holds all that recovery.h needs to finish the switchover or
 * roll it back. src/app/journal_file.h stores it. */
#ifndef ACTION_JOURNAL_H
#define ACTION_JOURNAL_H

#include "model/model.h"

#define JOURNAL_NODES_MAX    64 /* one bit each in a uint64_t */
#define JOURNAL_SETTINGS_MAX 32 /* one bit each in a uint32_t */
#define JOURNAL_OLD_MASTER   0  /* index in `nodes` */
#define JOURNAL_NONE         SIZE_MAX

/* The two temporary values of failover-timeout: one ends a failover, the other one aborts it. */
#define JOURNAL_TIMEOUT_END_MS   1
#define JOURNAL_TIMEOUT_ABORT_MS 2000

struct journal_node {
	uint32_t node_id; /* in the model of this process; not stored */
	struct endpoint addr;
	char run_id[ID_BYTES];
	bool is_sentinel;
	int64_t full_syncs; /* its sync_full at the start; FACT_UNKNOWN */
};

enum setting_key { SETTING_PRIORITY, SETTING_TIMEOUT, SETTING_FENCE, SETTING_KEYS };

struct journal_setting {
	size_t node;
	enum setting_key key;
	int64_t before, during;
};

/* How far the switchover has come. The guard gets each update; the file has none. */
struct journal_progress {
	uint32_t changed; /* settings for which a command was sent */
	uint32_t
	    restored;   /* settings whose server confirmed the original value, also for its file */
	uint64_t asked; /* Sentinels that were sent SENTINEL FAILOVER */
	bool paused;    /* CLIENT PAUSE was sent */
	bool roles;     /* a command was sent that changes a role, now or later */
	bool ordered;   /* the old master confirmed its standing order */
	bool held;      /* the old master provably acknowledged no write after `offset` */
	bool saw_two;   /* two different replicas were seen promoted */
	int64_t offset; /* of the old master within the pause; FACT_UNKNOWN */
	int64_t order_id; /* client id of the standing order's connection; 0: none */
};

struct journal {
	enum deployment_kind kind;
	char name[NAME_BYTES]; /* of the replication group */
	int64_t started_wall_ms;
	char replid[ID_BYTES]; /* of the old master */
	int64_t epoch;         /* the Sentinels' config epoch */
	size_t candidate; /* the replica that is to be promoted; JOURNAL_NONE: a Sentinel chooses */
	struct journal_node nodes[JOURNAL_NODES_MAX];
	size_t node_count;
	struct journal_setting settings[JOURNAL_SETTINGS_MAX];
	size_t setting_count;
	struct journal_progress progress;
};

/* Starts a journal with the old master, the candidate (may be NULL), the Sentinels and the other members of the group. */
void journal_begin(struct journal *j, const struct model *m, const struct group *g,
		   const struct node *old, const struct node *candidate);
/* Returns the index of a node, or JOURNAL_NONE. */
size_t journal_find_node(const struct journal *j, uint32_t node_id);
size_t journal_find_addr(const struct journal *j, const struct endpoint *addr);
void journal_add_setting(struct journal *j, uint32_t node_id, enum setting_key key, int64_t before,
			 int64_t during);
/* Notes that a command for the setting was sent, and whether the original value is confirmed again. */
void journal_note_setting(struct journal *j, uint32_t node_id, enum setting_key key,
			  bool is_restored);
/* True if the switchover may have set this value. Any other value is somebody else's, and is left alone. */
bool journal_is_temporary(const struct journal_setting *s, int64_t value);
/* True if a command was sent whose effect does not end by itself. */
bool journal_has_changes(const struct journal *j);
/* Sets the progress of a journal that was read from its file: any command may have been sent. */
void journal_assume_all_sent(struct journal *j);

/* Finds the journal's nodes in the model, and sets their ids; a node that is no longer listed gets 0. Returns the group that
 * they form now; NULL: the journal is about other servers. */
const struct group *journal_bind(struct journal *j, const struct model *m);

/* The server's name for the setting. */
const char *setting_key_name(enum setting_key key);

#endif
