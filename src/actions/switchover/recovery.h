/* Brings the servers of a switchover into a consistent state from any point, and verifies that
 * state.
 *
 * Recovery trusts only the journal and the servers' current replies. It works in rounds: the caller
 * polls every server, recovery_decide lists the missing commands, and the caller sends them and
 * polls again. Recovery ends with a round that needs no command. It completes a promotion that has
 * happened and rolls back one that has not; it never asks a Sentinel or a cluster for a failover.
 * If either would overwrite a copy without the operator's consent, it hands over to the plan.
 *
 * Recovery runs as the final check of every switchover, after a lost connection, in the guard, and
 * for the action `repair`. These functions do no I/O; src/app/switchover/recovery_run.h does. */
#ifndef SWITCHOVER_RECOVERY_H
#define SWITCHOVER_RECOVERY_H

#include "actions/switchover/switchover.h"
#include "actions/switchover/journal.h"
#include "actions/switchover/loss_proof.h"

#define RECOVERY_COMMANDS_MAX 128

enum recovery_purpose {
	RECOVERY_CHECK,  /* the final check after a switchover that ran to its end */
	RECOVERY_RESUME, /* redoubt lost contact with the servers during the switchover */
	RECOVERY_GUARD,  /* the guard process takes over, because redoubt died, hangs or gave up */
	RECOVERY_REPAIR, /* an operator started a repair, possibly long after the switchover */
	RECOVERY_VERIFY, /* changes no role; the first node of the journal is the new master */
};

enum reach {
	REACH_SILENT,
	REACH_DEAD, /* the connection was refused: no process runs there */
	REACH_ANSWERED,
};

/* What one server reported in the current round. */
struct recovery_node {
	enum reach reach;
	bool refuses_login, refuses_info; /* causes of REACH_SILENT at a server that runs */
	struct info_facts info;           /* a data node's INFO, without its list of replicas */
	bool monitors;                    /* the node is a Sentinel that monitors the group */
	/* If the node is a Sentinel: its entry in SENTINEL MASTERS. */
	struct sentinel_instance master;
};

enum recovery_target {
	RECOVERY_ROLE,
	RECOVERY_SETTING,
	RECOVERY_FILE,
	RECOVERY_ROLE_FILE,
	RECOVERY_RELEASE,
	RECOVERY_OPTIONAL
};

struct recovery_command {
	size_t node;
	enum recovery_target target;
	size_t setting; /* for RECOVERY_SETTING: index in journal.settings */
	bool restores;  /* the command sets a setting back to its original value */
	struct action_command command;
};

/* In order of severity. */
enum verification {
	VERIFY_PASSED,
	VERIFY_WAS_BROKEN, /* a replica has no link, and had none before */
	VERIFY_NO_FILE,
	VERIFY_NO_ACCESS,
	VERIFY_STALE_FILE,
	VERIFY_SKIPPED, /* a member was left as it is, for lack of consent */
	VERIFY_NO_LINK
};

struct recovery_result {
	bool is_complete;          /* the roles are consistent, and every setting is as before */
	bool is_refused;           /* only a new confirmation can make the roles consistent */
	bool is_handed_over;       /* the recovery has ended for that reason */
	bool has_master_restarted; /* during a RECOVERY_VERIFY */
	bool has_repaired;         /* a role or a setting had to be corrected */
	size_t master; /* index of the current master in journal.nodes; JOURNAL_NONE: unknown */
	struct loss_proof loss; /* whether writes were lost; PROOF_UNKNOWN if no master is known */
	/* Full resyncs served by the master since the switchover began, or FACT_UNKNOWN. */
	int64_t full_resyncs;
	char left[SENTENCE_BYTES];      /* what is still incomplete, or what recovery waits for */
	char note[SENTENCE_BYTES];      /* a remark for the operator, or "" */
	char temporary[SENTENCE_BYTES]; /* lines to correct in files that must not be rewritten */
	enum verification verification; /* the worst finding */
	unsigned findings;              /* bit mask by enum verification */
	bool awaits_links;
	char files[SENTENCE_BYTES]; /* the findings about configuration files alone */
	char unverified
	    [SENTENCE_BYTES]; /* one finding of each kind, with its fix; the worst first */
};

struct recovery {
	/* Not owned; its `progress` may change during the recovery. */
	const struct journal *journal;
	enum recovery_purpose purpose;
	bool needs_old_master; /* the repair is about that server, so its silence is no success */

	/* Input of a round: the caller polls the servers, and fills in the next three members
	 * before each call of recovery_decide. */
	struct recovery_node nodes[JOURNAL_NODES_MAX];
	/* Current value of each journal setting of a data node, from CONFIG GET, or
	 * FACT_UNKNOWN. */
	int64_t values[JOURNAL_SETTINGS_MAX];
	/* Bit mask of the journal's settings that redoubt's user may not read. */
	uint32_t unreadable;
	/* The replicas whose login the master seems to refuse, if the caller knows. */
	bool login_fails[JOURNAL_NODES_MAX];

	struct recovery_command commands[RECOVERY_COMMANDS_MAX];
	size_t command_count;
	struct recovery_result result;

	/* The remaining members are state that persists from one round to the next. */
	struct consent consent;
	int64_t started_ms, now_ms;
	int64_t refused_ms; /* since when result.is_refused holds; 0: it does not */
	/* Start of the current period in which at least one server answers; 0: none answers. */
	int64_t contact_ms;
	int64_t silent_ms; /* start of the latest period in which no server answered */
	/* When recovery first saw a Sentinel running a failover; 0: no failover is running. */
	int64_t pending_ms;
	/* Start of the current period without a promotion or failover in progress; 0: not in
	 * one. */
	int64_t idle_ms;
	/* Time since which all roles and settings have been correct; 0: they are not. */
	int64_t settled_ms;
	uint32_t changed; /* bit mask of the journal's settings that recovery itself changed */
	char changed_run_ids[JOURNAL_NODES_MAX][ID_BYTES]; /* by node: the process that got those */
	/* Bit mask of the journal's settings that were restored with the reply OK. */
	uint32_t confirmed;
	uint32_t warned;        /* bit mask of the settings in result.temporary */
	uint64_t stale_files;   /* bit mask of the nodes that still need CONFIG REWRITE */
	uint64_t fresh_files;   /* bit mask of the nodes that need no further CONFIG REWRITE */
	uint64_t denied_files;  /* those of them that have denied it to redoubt's user */
	uint64_t other_masters; /* bit mask of the nodes, besides the old master, seen as master */
	uint8_t attempts[JOURNAL_NODES_MAX]; /* number of refused commands per node */
	char refusal[120]; /* the latest error reply to a recovery command, or "" */
	/* Bit masks of the nodes that answered the verification's CONFIG REWRITE, and that failed. */
	uint64_t role_files, failed_files;
	char file_error[160];
	uint64_t unrestored;  /* bit mask of the nodes that may have a temporary setting */
	int64_t verifying_ms; /* when the verification began; 0: not yet */
	int64_t resyncing_ms; /* when the verification last saw a full resync */
	uint64_t progress;    /* the sum of the counters of all resyncs */
	int64_t advanced_ms;  /* when that sum last changed */
	int64_t full_syncs;   /* of the new master, when the first resync was seen */
	bool is_impatient;    /* the operator wants to leave, so no full resync is awaited */
	bool saw_queued_demotion_run;
	/* True if the old master may have accepted writes after its pause, because it was restarted
	 * or made master again. */
	bool old_was_writable;
	bool awaits_load;     /* a member can be pointed at the new master once it has loaded */
	bool must_disconnect; /* disconnect the old master's clients once it is a replica */
	bool is_cancelled;    /* the old master confirmed that its queued demotion is cancelled */
	bool is_released;     /* CLIENT UNPAUSE was sent, after any queued demotion was cancelled */
	struct loss_proof loss; /* the best evidence about lost writes from any round */
};

/* Allocates the state for a recovery of the switchover in j. Free it with free(). */
struct recovery *recovery_new(const struct journal *j, enum recovery_purpose purpose,
			      int64_t now_ms);
/* True if the caller must read the current value of journal.settings[setting] from its server,
 * because the setting may have been changed. */
bool recovery_wants_value(const struct recovery *r, size_t setting);
/* Evaluates the servers' latest replies. Fills r->commands with the commands to send next, and
 * updates r->result. Returns true when recovery has ended, successfully or not. */
bool recovery_decide(struct recovery *r, int64_t now_ms);
/* True if the journal is still needed after the recovery has ended. */
bool recovery_needs_journal(const struct recovery *r);
/* Handles the reply to commands[index]. `text` is the server's error, or "". */
void recovery_replied(struct recovery *r, size_t index, enum answer answer, const char *text);

/* True if a repair of this bound journal would only hand over to the plan. Writes the reason. */
bool recovery_would_hand_over(const struct journal *j, const struct model *m, const struct group *g,
			      char reason[static SENTENCE_BYTES]);

/* --- recovery_format.c --- */
/* Writes the final message of a switchover or repair, based on the recovery's result. Returns the
 * action's final stage: verified, failed or unknown. */
enum action_stage recovery_outcome(const struct recovery *r, char *out, size_t size);
/* Checks an action's own result against the recovery's result, and returns the action's final
 * stage. `stage` and `line` are the action's own stage and final message; `stage` is ACTION_NONE if
 * the action did not end by itself. If the recovery confirms `line`, the message is extended;
 * otherwise it is replaced. */
enum action_stage recovery_conclude(const struct recovery *r, const struct action *a,
				    enum action_stage stage, char *line, size_t size);
/* Adds to the dialog of a repair when the switchover started, and which settings will be
 * restored. */
void recovery_describe(const struct journal *j, struct sheet *sheet);

#endif
