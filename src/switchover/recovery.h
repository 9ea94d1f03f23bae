/* Brings the servers of a switchover into a consistent state from any point, and verifies that
 * state.
 *
 * Recovery trusts only the journal and the servers' current replies. It works in rounds: the caller
 * polls every server, recovery_decide lists the missing commands, and the caller sends them and
 * polls again. Recovery ends with a round that needs no command. It completes a promotion that has
 * happened and rolls back one that has not; it never asks a Sentinel or a cluster for a failover.
 *
 * Recovery runs as the final check of every switchover, after a lost connection, in the guard, and
 * for the action `repair`. These functions do no I/O; src/switchover/recovery_run.h does. */
#ifndef SWITCHOVER_RECOVERY_H
#define SWITCHOVER_RECOVERY_H

#include "action/action.h"
#include "switchover/journal.h"
#include "switchover/loss_proof.h"

#define RECOVERY_COMMANDS_MAX 128

enum recovery_purpose {
	RECOVERY_CHECK,  /* the switchover has run to its end */
	RECOVERY_RESUME, /* redoubt lost contact with the servers */
	RECOVERY_GUARD,  /* redoubt is gone */
	RECOVERY_REPAIR, /* an operator asked for it, possibly much later */
};

enum reach {
	REACH_SILENT,
	REACH_DEAD, /* the connection was refused: no process runs there */
	REACH_ANSWERED,
};

/* What one server reported in the current round. */
struct recovery_node {
	enum reach reach;
	struct info_facts info;          /* of a data node, without its list of replicas */
	bool monitors;                   /* the node is a Sentinel that monitors the group */
	struct sentinel_instance master; /* that Sentinel's entry for the master */
};

enum recovery_target {
	RECOVERY_ROLE,
	RECOVERY_SETTING,
	RECOVERY_FILE,
	RECOVERY_RELEASE,
	RECOVERY_OPTIONAL
};

struct recovery_command {
	size_t node;
	enum recovery_target target;
	size_t setting; /* for RECOVERY_SETTING: index in the journal */
	bool restores;  /* the command sets the original value */
	struct action_command command;
};

struct recovery_result {
	bool is_complete;          /* the roles are consistent, and every setting is as before */
	bool has_repaired;         /* a role or a setting had to be corrected */
	size_t master;             /* index in the journal; JOURNAL_NONE: not known */
	struct loss_proof loss;    /* unknown without a master */
	int64_t full_resyncs;      /* FACT_UNKNOWN if not known */
	char left[SENTENCE_BYTES]; /* what is still incomplete, or what recovery waits for */
	char note[SENTENCE_BYTES]; /* a remark for the operator, or "" */
};

struct recovery {
	const struct journal *journal; /* borrowed; its progress may advance */
	enum recovery_purpose purpose;

	/* The caller fills these in before each recovery_decide. */
	struct recovery_node nodes[JOURNAL_NODES_MAX];
	int64_t values[JOURNAL_SETTINGS_MAX]; /* CONFIG GET at data nodes, or FACT_UNKNOWN */
	uint32_t unreadable;                  /* settings that our user may not read */

	struct recovery_command commands[RECOVERY_COMMANDS_MAX];
	size_t command_count;
	struct recovery_result result;

	/* Kept from round to round. */
	int64_t started_ms, now_ms;
	/* Since when servers have answered without a break; 0: none answers. */
	int64_t contact_ms;
	int64_t silent_ms; /* since when no server has answered */
	/* Since when a Sentinel has been running its failover; 0: none is. */
	int64_t pending_ms;
	int64_t idle_ms;        /* since when the servers have been idle; 0: they are not */
	int64_t settled_ms;     /* since when roles and settings have been right; 0: they are not */
	uint32_t changed;       /* settings that recovery itself changed */
	uint32_t confirmed;     /* settings whose restoring command was answered with OK */
	uint64_t stale_files;   /* nodes whose configuration file must be rewritten */
	uint64_t fresh_files;   /* nodes that have rewritten their configuration file */
	uint64_t other_masters; /* nodes other than the old master that were seen as master */
	uint8_t attempts[JOURNAL_NODES_MAX]; /* number of refused commands per node */
	char refusal[120];                   /* the error of the last refused command */
	bool saw_order_carried_out;
	/* The old master was restarted, or made master again, after its pause. */
	bool old_was_writable;
	bool must_disconnect;   /* disconnect the old master's clients once it is a replica */
	bool is_cancelled;      /* the old master confirmed that the standing order is gone */
	bool is_released;       /* the standing order and the pause were ended */
	struct loss_proof loss; /* the best evidence about lost writes from any round */
};

/* Free with free(). */
struct recovery *recovery_new(const struct journal *j, enum recovery_purpose purpose,
			      int64_t now_ms);
/* True if the value of that setting has to be read. */
bool recovery_wants_value(const struct recovery *r, size_t setting);
/* Evaluates a round, and fills `commands` and `result`. Returns true when recovery has ended,
 * whether or not it is complete. */
bool recovery_decide(struct recovery *r, int64_t now_ms);
/* Handles the reply to commands[index]. `text` is the server's error, or "". */
void recovery_replied(struct recovery *r, size_t index, enum answer answer, const char *text);

/* --- recovery_format.c --- */
/* Returns the stage in which a switchover or a repair with this result ends, and writes its closing
 * line. */
enum action_stage recovery_outcome(const struct recovery *r, char *out, size_t size);
/* Like recovery_outcome, for an action that already ended in `stage` (ACTION_NONE if it did not)
 * with the closing line `line`. If the recovery confirms that line, it is kept and extended. */
enum action_stage recovery_conclude(const struct recovery *r, const struct action *a,
				    enum action_stage stage, char *line, size_t size);
/* Adds the checks that a repair of this journal performs to the dialog. */
void recovery_describe(const struct journal *j, struct sheet *sheet);

#endif
