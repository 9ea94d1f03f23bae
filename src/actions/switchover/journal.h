/* The journal of a switchover: its servers, and every setting that it may change, with the original
 * value.
 *
 * The journal is complete before the first command is sent, and holds all that recovery.h needs to
 * finish the switchover or roll it back. src/app/switchover/journal_file.h stores it. */
#ifndef SWITCHOVER_JOURNAL_H
#define SWITCHOVER_JOURNAL_H

#include "actions/consent/consent.h"
#include "model/model.h"
#include "model/rewrite_policy.h"

#define JOURNAL_NODES_MAX    64 /* limited by the uint64_t bit masks of nodes */
#define JOURNAL_SETTINGS_MAX 32 /* limited by the uint32_t bit masks of settings */
#define JOURNAL_OLD_MASTER   0  /* index of the old master in journal.nodes */
#define JOURNAL_NONE         SIZE_MAX

/* A temporary failover-timeout that makes a Sentinel end its failover right after the promotion. */
#define JOURNAL_TIMEOUT_END_MS 1
/* A temporary failover-timeout that makes a Sentinel abort a failover that promotes no replica. */
#define JOURNAL_TIMEOUT_ABORT_MS 2000

struct journal_node {
	/* The node's id in this process's model; not stored in the journal file. */
	uint32_t node_id;
	struct endpoint addr;
	struct endpoint alias; /* another address by which its replicas name it, or unset */
	char run_id[ID_BYTES];
	bool is_sentinel;
	bool was_broken; /* a replica that had no link beforehand; not stored in the journal file */
	bool keeps_file; /* its role was right beforehand, so it is not saved; not stored either */
	bool saves_promotion; /* as master, it is rewritten under REWRITE_NEVER too; not stored */
	enum consent_verdict skipped; /* why the action left it out; not stored either */
	int64_t
	    master_stream; /* of a second master that a repair's dialog has shown, or 0; not stored */
	int64_t full_syncs; /* the node's sync_full (INFO) before the switchover, or FACT_UNKNOWN */
};

enum setting_key { SETTING_PRIORITY, SETTING_TIMEOUT, SETTING_FENCE, SETTING_KEYS };

struct journal_setting {
	size_t node;
	enum setting_key key;
	int64_t before, during;
};

/* Records which commands of the switchover have been sent. The guard process receives each update;
 * the journal file does not store the progress. */
struct journal_progress {
	uint32_t changed; /* bit i: a command was sent to change journal.settings[i] */
	/* Bit i: journal.settings[i] is confirmed as restored, also in the server's configuration
	 * file. */
	uint32_t restored;
	uint64_t asked; /* bit i: journal.nodes[i] is a Sentinel that was sent SENTINEL FAILOVER */
	uint64_t repointed;      /* bit i: journal.nodes[i] was pointed at the promoted replica */
	bool has_saved_demotion; /* the old master has confirmed CONFIG REWRITE as a replica */
	bool paused;             /* CLIENT PAUSE was sent */
	bool roles; /* a command was sent that changes a server's role, immediately or later */
	/* The old master has queued its own demotion, to run when the pause ends. */
	bool demotion_queued;
	bool held; /* it is proved that the old master acknowledged no write after `offset` */
	bool spared_candidate; /* the standalone candidate has certainly not been promoted */
	bool saw_two_promoted; /* two different replicas were seen promoted */
	int64_t offset; /* the old master's replication offset while paused, or FACT_UNKNOWN */
	/* CLIENT ID of the connection on which the old master's demotion is queued; 0: none. */
	int64_t demotion_client_id;
};

struct journal {
	enum deployment_kind kind;
	char name[NAME_BYTES]; /* name of the replication group */
	int64_t started_wall_ms;
	char replid[ID_BYTES]; /* replication id of the old master */
	int64_t epoch;         /* the Sentinels' config epoch before the switchover */
	/* Index in `nodes` of the replica to promote; JOURNAL_NONE: a Sentinel chooses. */
	size_t candidate;
	struct journal_node nodes[JOURNAL_NODES_MAX];
	size_t node_count;
	struct journal_setting settings[JOURNAL_SETTINGS_MAX];
	size_t setting_count;
	struct journal_progress progress;
	enum rewrite_policy rewrite; /* not stored in the journal file: a repair decides anew */
	bool has_manager;            /* nor is this: a failover manager sets the role at a start */
};

/* Initializes the journal with the group's servers: the old master, the replica to promote
 * (`candidate`, may be NULL), the Sentinels and the other replicas. */
void journal_begin(struct journal *j, const struct model *m, const struct group *g,
		   const struct node *old, const struct node *candidate);
/* Returns the index of a node in j->nodes, or JOURNAL_NONE if the journal does not list it. */
size_t journal_find_node(const struct journal *j, uint32_t node_id);
size_t journal_find_addr(const struct journal *j, const struct endpoint *addr);
void journal_add_setting(struct journal *j, uint32_t node_id, enum setting_key key, int64_t before,
			 int64_t during);
/* Records that a command was sent to change this setting on this node. is_restored tells whether
 * the setting has its original value again. */
void journal_record_setting(struct journal *j, uint32_t node_id, enum setting_key key,
			    bool is_restored);
/* True if `value` is a temporary value that the switchover may have given the setting. Recovery
 * restores only such values, so that it never undoes someone else's change. */
bool journal_is_temporary(const struct journal_setting *s, int64_t value);
/* True if the switchover has sent a command that changes a setting or a role. CLIENT PAUSE does not
 * count, because it expires by itself. */
bool journal_has_changes(const struct journal *j);
/* Marks every command as possibly sent. Call for a journal that was read from its file, because the
 * file does not store the progress. */
void journal_assume_all_sent(struct journal *j);

/* Matches the journal's servers to the nodes of the model, and sets each node_id (0 for a server
 * that the model lacks). Returns the servers' current replication group, or NULL if the journal
 * belongs to no monitored deployment. */
const struct group *journal_bind(struct journal *j, const struct model *m);

/* Returns the setting's name in the server's configuration. */
const char *setting_key_name(enum setting_key key);

#endif
