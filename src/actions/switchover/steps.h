/* The step runner shared by all switchovers: under Sentinels (sentinel_switchover.h), in standalone
 * replication (standalone_switchover.h) and in a cluster (cluster_switchover.h). Each of these
 * defines its own steps and their order. This module has the common rules: when a command is sent
 * and retried, how long a pause lasts, when a replica has every write, and how to
 * prove that no write was lost.
 *
 * A cluster switchover uses only the steps, the pause and the abort, because its servers drain and
 * promote by themselves. */
#ifndef SWITCHOVER_STEPS_H
#define SWITCHOVER_STEPS_H

#include "actions/consent/action_consent.h"
#include "actions/switchover/journal.h"
#include "actions/switchover/loss_proof.h"
#include "actions/switchover/step_down.h"
#include "actions/switchover/rollback.h"
#include "model/address.h"

#define STEPS_MAX      28
#define STEPS_RETRY_MS 500

/* The state common to all switchovers. */
struct steps {
	int step;         /* the current step: a value of the enum of this kind of switchover */
	int64_t since_ms; /* when the step began */
	bool sent;        /* the step's command has no reply yet */
	int64_t retry_ms; /* earliest time to send the step's command again */
	int64_t done_ms[STEPS_MAX]; /* when each step was completed; 0: not completed */
	/* For each command sent: its step, and its index within that step. */
	struct {
		uint8_t step, part;
	} commands[ACTION_COMMANDS_MAX];

	uint32_t old_id, new_id; /* node ids of the old and the new master */
	struct step_down down;
	bool maybe_demoted; /* the old master may have been demoted */

	int64_t limit_ms; /* duration of one CLIENT PAUSE */
	/* paused_ms: when the first CLIENT PAUSE was answered. released_ms: when CLIENT UNPAUSE was
	 * answered. 0: not yet. */
	int64_t paused_ms, released_ms;
	int64_t renewed_ms;    /* when the last pause was sent; 0: none, or it was refused */
	int64_t held_until_ms; /* when the last confirmed pause expires */
	bool renewal_pending;  /* a renewal of the pause has no reply yet */
	/* The last CLIENT PAUSE had no reply, and may still take effect. */
	bool pause_unconfirmed;
	/* A demotion is queued, so the old master refuses writes after the pause. */
	bool demotion_is_queued;
	bool read_only; /* the old master has confirmed that it is read-only */
	/* The write pause expired before the old master became read-only, so the old master may
	 * have accepted writes. */
	bool lapsed;

	char replid[ID_BYTES]; /* the old master's replication id */
	int64_t offset; /* the old master's replication offset while paused, or FACT_UNKNOWN */
	/* The new master's sync_full (INFO) before the promotion, or FACT_UNKNOWN. */
	int64_t full_syncs_before;
	/* Full resyncs served by the new master since its promotion, or FACT_UNKNOWN. */
	int64_t full_syncs;
	bool rejoined; /* the old master now replicates from the new one */

	struct rollback rollback;
	char why[SENTENCE_BYTES]; /* why the switchover was aborted; "" if it was not */
};

/* --- transitions --- */

void steps_init(struct steps *r, const struct node *old, int64_t limit_ms);
/* Enters a step without marking the current one as completed. */
void steps_enter(struct steps *r, int step, int64_t now_ms);
/* Marks the current step as completed, so that the dialog lists it, and enters the next one. */
void steps_done(struct steps *r, int next, int64_t now_ms);

/* --- commands --- */

/* Writes to *out a REPLICAOF command that makes the node a replica of `master`. */
void steps_replicaof_command(struct action_command *out, uint32_t node_id,
			     const struct endpoint *master);
/* Registers a command that is about to be sent, so that its reply can be matched to `step`. Returns
 * false if the action has reached ACTION_COMMANDS_MAX; the command must not be sent then. */
bool steps_record_command(struct action *a, int step, size_t part);
/* True if the current step's command must be sent now: it was not sent yet, or its retry is due. */
bool steps_is_due(const struct steps *r, int64_t now_ms);
/* Registers the current step's command and marks it as sent. is_pause is true for CLIENT PAUSE.
 * Returns false if the action has too many commands; the command must not be sent then. */
bool steps_send(struct action *a, int step, bool is_pause, int64_t now_ms);
void steps_resend_at(struct steps *r, int64_t at_ms);
/* True if the reply was lost or timed out, so that the command may or may not have run. */
bool steps_reply_is_missing(enum answer answer);
/*
 * Writes the next command that makes the old master a replica of `to`. No other command may be sent
 * while down.in_progress is true.
 */
bool steps_step_down(struct action *a, int step, const struct endpoint *to, int64_t now_ms,
		     struct action_command *out);

/* Checks the candidate and its rivals. Until the drain ends, other replicas may be ahead of it. */
struct consent_answer steps_check_promotion(const struct action *a, const struct model *m,
					    enum role_change change);
/* True if the node may be pointed at the new master now. If it never may, it is skipped. */
bool steps_may_repoint(struct action *a, const struct model *m, uint32_t node_id, int64_t now_ms);

/* --- the pause: short and renewed, so that it ends by itself if redoubt dies --- */

void steps_pause_command(const struct steps *r, struct action_command *out);
/* Writes a CLIENT PAUSE that renews the write pause, once half of the last pause has elapsed. Its
 * reply is handled as part of `step`. Returns false if no renewal is due. */
bool steps_renew_pause(struct action *a, const struct model *m, int step, int64_t now_ms,
		       struct action_command *out);
void steps_pause_replied(struct steps *r, bool is_first, enum answer answer, int64_t now_ms);
/* Records that the old master is now read-only. Sets r->lapsed if the write pause expired earlier,
 * because the old master may then have accepted writes. */
void steps_record_read_only(struct steps *r, int64_t now_ms);

/* --- catching up before the pause, and draining during it --- */

#define STEPS_CATCH_UP_MS 10000
#define STEPS_DRAIN_MS    2000
#define STEPS_NOT_RENEWED                                                                          \
	"nothing was changed: the master did not answer when the pause had to be renewed"

/* True if the replica's lag is so small that the pause will be short. */
bool steps_has_caught_up(const struct steps *r, const struct model *m, const struct node *n);
/* Shows the lag of a replica that has not caught up, and aborts after STEPS_CATCH_UP_MS. */
void steps_wait_for_catch_up(struct action *a, const struct model *m, const struct node *n,
			     int64_t now_ms);
/* Stores the old master's replication offset, if the process that was paused has replied to ROLE
 * since. */
void steps_record_offset(struct action *a, const struct model *m);
/* Ends the drain: the new master must have all writes up to that offset, and no more are to come. */
void steps_require_all_writes(struct action *a);
/* True if the replica has reached the paused master's replication offset. Only a ROLE reply that
 * arrived after the pause began counts. */
bool steps_has_all_writes(const struct steps *r, const struct node *n);

/* --- proof and reporting --- */

/* Sets r->full_syncs to the number of full resyncs that the new master has served. Call only with
 * an INFO that was read after the last replica connected to the new master. */
void steps_count_full_syncs(struct steps *r, const struct node *new);
/* Copies the state of the write pause and the old master's offset to the journal's progress. */
void steps_progress(const struct steps *r, struct journal_progress *p);
/* Formats the result for the final message: "no write was lost" or the possible loss, and any full
 * resyncs. Sets a->switchover->claim accordingly. Returns true if it is proved that no write was lost. */
bool steps_format_loss(struct action *a, const struct model *m, char *out, size_t size);
/* Estimates how long writes will wait, from the longest round trip to the group's servers. */
int64_t steps_predict_pause_ms(const struct model *m, const struct group *g, int64_t base_ms,
			       int round_trips);
/* Adds a line to the dialog with the command, the node that receives it, and `note`. */
void steps_describe_command(struct action *a, const struct model *m, const struct action_command *c,
			    const char *note);
void steps_describe_step_down(struct action *a, const struct model *m, const struct endpoint *to);
/* Sets the label of the dialog's line number `first`, if that line exists. */
void steps_label(struct action *a, size_t first, const char *label);
/* Adds the completed steps to the dialog with their times, starting at step `first`. `words` has
 * the text of each step; a step whose text is NULL is skipped. */
void steps_describe_done(struct action *a, int first, const char *const words[STEPS_MAX]);

#endif
