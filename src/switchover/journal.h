/* The journal of a switchover: its servers, and every setting that it may change, with the original
 * value.
 *
 * The journal is complete before the first command is sent, and holds all that recovery.h needs to
 * finish the switchover or roll it back. src/switchover/journal_file.h stores it. */
#ifndef SWITCHOVER_JOURNAL_H
#define SWITCHOVER_JOURNAL_H

#include "model/model.h"

#define JOURNAL_NODES_MAX    64 /* one bit each in a uint64_t */
#define JOURNAL_SETTINGS_MAX 32 /* one bit each in a uint32_t */
#define JOURNAL_OLD_MASTER   0  /* index in `nodes` */
#define JOURNAL_NONE         SIZE_MAX

/* The temporary values of failover-timeout: the first ends a failover, the second aborts it. */
#define JOURNAL_TIMEOUT_END_MS   1
#define JOURNAL_TIMEOUT_ABORT_MS 2000

struct journal_node {
	uint32_t node_id; /* in the model of this process; not stored */
	struct endpoint addr;
	char run_id[ID_BYTES];
	bool is_sentinel;
	int64_t full_syncs; /* sync_full at the start, or FACT_UNKNOWN */
};

enum setting_key { SETTING_PRIORITY, SETTING_TIMEOUT, SETTING_FENCE, SETTING_KEYS };

struct journal_setting {
	size_t node;
	enum setting_key key;
	int64_t before, during;
};

/* The progress of the switchover. The guard receives each update; the file does not store it. */
struct journal_progress {
	uint32_t changed; /* bit mask of the settings for which a command was sent */
	/* Bit mask of the settings that are confirmed as restored, also in the server's file. */
	uint32_t restored;
	uint64_t asked;   /* bit mask of the Sentinels that were sent SENTINEL FAILOVER */
	bool paused;      /* CLIENT PAUSE was sent */
	bool roles;       /* a command was sent that changes a role, now or later */
	bool ordered;     /* the old master confirmed its standing order */
	bool held;        /* the old master provably acknowledged no write after `offset` */
	bool saw_two;     /* two different replicas were seen promoted */
	int64_t offset;   /* the old master's offset during the pause, or FACT_UNKNOWN */
	int64_t order_id; /* client id of the standing order's connection; 0: none */
};

struct journal {
	enum deployment_kind kind;
	char name[NAME_BYTES]; /* of the replication group */
	int64_t started_wall_ms;
	char replid[ID_BYTES]; /* of the old master */
	int64_t epoch;         /* the Sentinels' config epoch */
	size_t candidate;      /* the replica to promote; JOURNAL_NONE: a Sentinel chooses */
	struct journal_node nodes[JOURNAL_NODES_MAX];
	size_t node_count;
	struct journal_setting settings[JOURNAL_SETTINGS_MAX];
	size_t setting_count;
	struct journal_progress progress;
};

/* Starts a journal with the old master, the candidate (may be NULL), the Sentinels and the other
 * members of the group. */
void journal_begin(struct journal *j, const struct model *m, const struct group *g,
		   const struct node *old, const struct node *candidate);
/* Returns the index of a node, or JOURNAL_NONE. */
size_t journal_find_node(const struct journal *j, uint32_t node_id);
size_t journal_find_addr(const struct journal *j, const struct endpoint *addr);
void journal_add_setting(struct journal *j, uint32_t node_id, enum setting_key key, int64_t before,
			 int64_t during);
/* Records that a command for the setting was sent, and whether its original value is restored. */
void journal_record_setting(struct journal *j, uint32_t node_id, enum setting_key key,
			    bool is_restored);
/* True if the switchover may have set this value. Recovery leaves any other value alone. */
bool journal_is_temporary(const struct journal_setting *s, int64_t value);
/* True if a command was sent whose effect does not end by itself. */
bool journal_has_changes(const struct journal *j);
/* Sets the progress of a journal that was read from its file: any command may have been sent. */
void journal_assume_all_sent(struct journal *j);

/* Looks up the journal's nodes in the model and sets their ids, or 0 for a node that is no longer
 * listed. Returns their current group, or NULL if the journal is about other servers. */
const struct group *journal_bind(struct journal *j, const struct model *m);

/* Returns the setting's name in the server's configuration. */
const char *setting_key_name(enum setting_key key);

#endif
