/* The step runner shared by all switchovers: under Sentinels (sentinel_switchover.h), in standalone
 * replication (standalone_switchover.h) and in a cluster (cluster_switchover.h). Each of these defines its own steps
 * and their order. This module has the common rules: when a command is sent and retried, how long a
 * pause lasts, when a replica has every write, how to roll back, and how to prove that no write was
 * lost.
 *
 * A cluster switchover uses only the steps, the pause and the abort, because its servers drain and
 * promote by themselves. */
#ifndef SWITCHOVER_STEPS_H
#define SWITCHOVER_STEPS_H

#include "switchover/journal.h"
#include "switchover/loss_proof.h"
#include "switchover/step_down.h"

#define STEPS_MAX      28
#define STEPS_RETRY_MS 500

/* Enters the first step of the rollback, or ends the action if nothing was changed. */
typedef void steps_rollback_fn(struct action *a, int64_t now_ms);

/* Must be the first member of a switchover's plan, so that a->plan also points to it. */
struct steps {
	int step;                   /* a value of the switchover's own enum */
	int64_t since_ms;           /* when the step began */
	bool sent;                  /* the step's command has no reply yet */
	int64_t retry_ms;           /* earliest time to send the step's command again */
	int64_t over_ms[STEPS_MAX]; /* when each step was completed; 0: it was not */
	struct {
		uint8_t step, part;
	} asked[ACTION_COMMANDS_MAX]; /* the step that each command belongs to */

	uint32_t old_id, new_id; /* node ids of the old and the new master */
	struct step_down down;
	bool frozen; /* the old master may be a replica */

	int64_t limit_ms;               /* duration of one CLIENT PAUSE */
	int64_t paused_ms, released_ms; /* when the first pause and the unpause were answered */
	int64_t renewed_ms;             /* when the last pause was sent */
	int64_t held_until_ms;          /* when the last confirmed pause expires */
	bool renews;                    /* a renewal of the pause has no reply yet */
	bool pause_unheard;             /* the last pause had no reply, and may still begin */
	bool order_holds;               /* a standing order refuses writes after the pause */
	bool read_only;                 /* the old master has confirmed that it is read-only */
	/* The pause ended before `read_only`: the old master may have accepted writes. */
	bool lapsed;

	char replid[ID_BYTES];     /* the old master's replication id */
	int64_t offset;            /* its offset during the pause, or FACT_UNKNOWN */
	int64_t full_syncs_before; /* the new master's sync_full at the start, or FACT_UNKNOWN */
	int64_t full_syncs;        /* full resyncs served since then, or FACT_UNKNOWN */
	bool rejoined;             /* the old master is linked to the new one */

	steps_rollback_fn *go_back;
	int64_t given_up_ms;
	char why[SENTENCE_BYTES]; /* why the switchover was aborted; "" if it was not */
};

/* --- transitions --- */

void steps_init(struct steps *r, const struct node *old, int64_t limit_ms,
		steps_rollback_fn *go_back);
/* Enters a step without marking the current one as completed. */
void steps_enter(struct steps *r, int step, int64_t now_ms);
/* Marks the current step as completed, so that the dialog lists it, and enters the next one. */
void steps_done(struct steps *r, int next, int64_t now_ms);
/* Aborts the switchover and starts the rollback. The reason is reported when the action ends. */
void steps_abort(struct action *a, int64_t now_ms, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* --- commands --- */

/* Writes a command to *out. words ends with NULL. */
void steps_command(struct action_command *out, uint32_t node_id, const char *const *words);
#define STEPS_COMMAND(out, node_id, ...)                                                           \
	steps_command(out, node_id, (const char *const[]){__VA_ARGS__, NULL})
/* Writes REPLICAOF, with the address of master. */
void steps_replicaof_command(struct action_command *out, uint32_t node_id,
			     const struct endpoint *master);
/* Counts a command that is about to be sent, and records its step for the reply. Returns false if
 * the table is full; the command must not be sent then. */
bool steps_record_command(struct action *a, int step, size_t part);
/* True if the step's command is to be sent now: once, and again after steps_resend_at. */
bool steps_is_due(const struct steps *r, int64_t now_ms);
/* Calls steps_record_command for the step's own command, and marks that command as sent. */
bool steps_send(struct action *a, int step, bool is_pause, int64_t now_ms);
void steps_resend_at(struct steps *r, int64_t at_ms);
/* True if the reply was lost or timed out, so that the command may or may not have run. */
bool steps_reply_is_missing(enum answer answer);
/* Writes the next command that makes the old master a replica of `to`. No other command may be sent
 * while down.under_way is true. */
bool steps_step_down(struct action *a, int step, const struct node *to, int64_t now_ms,
		     struct action_command *out);

/* --- the pause: short and renewed, so that it ends by itself if redoubt dies --- */

void steps_pause_command(const struct steps *r, struct action_command *out);
/* Writes a new CLIENT PAUSE once half of the last one has elapsed. Its reply belongs to `step`. */
bool steps_renew_pause(struct action *a, int step, int64_t now_ms, struct action_command *out);
void steps_pause_replied(struct steps *r, bool is_first, enum answer answer, int64_t now_ms);
/* Records that the old master refuses writes now, and whether the pause lasted until now. */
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
/* Records the old master's offset, if it has reported one since the pause began. */
void steps_record_offset(struct steps *r, const struct model *m);
/* True if the replica has reached the old master's offset, by a report since the pause began. */
bool steps_has_all_writes(const struct steps *r, const struct node *n);

/* --- rollback --- */

/* Schedules a retry of the step's command. Returns false if the retry period, which began at
 * since_ms, is over. */
bool steps_retry(struct steps *r, int64_t since_ms, int64_t now_ms);

enum unpause { UNPAUSE_AGAIN, UNPAUSE_OVER, UNPAUSE_UNKNOWN };
/* Handles the reply to CLIENT UNPAUSE after an abort. A confirmed pause soon ends by itself, but an
 * unanswered one may still begin when the master resumes. */
enum unpause steps_unpause_replied(struct steps *r, enum answer answer, int64_t now_ms);
/* Handles the reply to REPLICAOF NO ONE at the old master, and enters step `next`. There is no
 * master until the command succeeds, so it is retried. Returns true if it was never confirmed; the
 * abort reason then reports that, after the text `lead`. */
bool steps_restore_master_replied(struct steps *r, enum answer answer, const char *lead, int next,
				  int64_t now_ms);

/* --- proof and reporting: steps_format.c --- */

/* Counts the full resyncs that the new master has served. Its INFO must be newer than the last
 * replica's link. */
void steps_count_full_syncs(struct steps *r, const struct node *new);
/* Updates the state of the pause and the old master's offset in the journal. */
void steps_progress(const struct steps *r, struct journal_progress *p);
/* Returns what the model proves about lost writes. */
struct loss_proof steps_loss(const struct steps *r, const struct model *m);
/* Formats "no write was lost" and any full resyncs for the closing line, and records that claim in
 * the action. Returns false if a loss of writes cannot be ruled out. */
bool steps_format_loss(struct action *a, const struct model *m, char *out, size_t size);
/* Estimates how long writes will wait, from the longest round trip to the group's servers. */
int64_t steps_predict_pause_ms(const struct model *m, const struct group *g, int64_t base_ms,
			       int round_trips);
/* Returns the node's address, or "?". */
const char *steps_addr(const struct model *m, uint32_t id, char out[ENDPOINT_TEXT_BYTES]);
/* Add a line with the node and its command to the dialog. */
void steps_describe_command(struct action *a, const struct model *m, const struct action_command *c,
			    const char *note);
void steps_describe_step_down(struct action *a, const struct model *m, const struct endpoint *to);
/* Sets the label of the dialog's line number `first`, if that line exists. */
void steps_label(struct action *a, size_t first, const char *label);
/* Lists the completed steps from `first` on, with their times. Skips steps that have no text in
 * `words`. */
void steps_describe_done(struct action *a, int first, const char *const words[STEPS_MAX]);

#endif
