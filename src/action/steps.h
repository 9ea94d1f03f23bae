/* The step runner of all moves: a switchover (under Sentinels), a takeover (in a plain set) and a cluster's move. Each has
 * its own steps and says which one comes next. The rules that they must keep are here: when a command is sent and sent again,
 * how long a pause holds, when a replica has every write, the way back, and what proves that no write was lost.
 *
 * A cluster's move needs only the steps, the pause and giving up: its servers drain and promote by themselves. */
#ifndef ACTION_STEPS_H
#define ACTION_STEPS_H

#include "action/journal.h"
#include "action/proof.h"
#include "action/step_down.h"

#define STEPS_MAX      28
#define STEPS_RETRY_MS 500

/* Enters the first step of the way back, or ends the action if nothing was changed. */
typedef void steps_back(struct action *a, int64_t now_ms);

/* The first member of a move's plan, so that a->plan points to it as well. */
struct steps {
	int step;                   /* of the move's own enum */
	int64_t since_ms;           /* when the step began */
	bool sent;                  /* its command has no answer yet */
	int64_t retry_ms;           /* its command is not sent again before that */
	int64_t over_ms[STEPS_MAX]; /* when each step was done; 0: it was not */
	struct {
		uint8_t step, part;
	} asked[ACTION_COMMANDS_MAX]; /* what each command was sent for */

	uint32_t old_id, new_id; /* the two masters */
	struct step_down down;
	bool frozen; /* the old master may be a replica */

	int64_t limit_ms;               /* of one pause */
	int64_t paused_ms, released_ms; /* when the first pause, and its end, were answered */
	int64_t renewed_ms;             /* when the last pause was sent */
	int64_t held_until_ms;          /* by the last pause that the master confirmed */
	bool renews;                    /* a renewal has no answer yet */
	bool pause_unheard;             /* the last one had no answer, and may begin yet */
	bool order_holds;               /* a standing order refuses writes after the pause */
	bool read_only;                 /* the old master has answered that it is */
	bool lapsed;                    /* the pause ended before that: it may have taken writes */

	char replid[ID_BYTES];     /* the old master's history */
	int64_t offset;            /* its offset within the pause; FACT_UNKNOWN */
	int64_t full_syncs_before; /* served by the new master before the move; FACT_UNKNOWN */
	int64_t full_syncs;        /* served since then; FACT_UNKNOWN */
	bool rejoined;             /* the old master is linked to the new one */

	steps_back *go_back;
	int64_t given_up_ms;
	char why[200]; /* "": it was not given up */
};

/* --- from step to step ------------------------------------------------------------------------ */

void steps_plan(struct steps *r, const struct node *old, int64_t limit_ms, steps_back *go_back);
/* Leaves the current step undone. */
void steps_enter(struct steps *r, int step, int64_t now_ms);
/* Marks the current step as done, so that the sheet lists it, and enters the next one. */
void steps_done(struct steps *r, int next, int64_t now_ms);
/* Goes back to where the move began; the reason is told at the end. */
void steps_give_up(struct action *a, int64_t now_ms, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* --- commands --------------------------------------------------------------------------------- */

/* Writes a command to *out. words ends with NULL. */
void steps_command(struct action_command *out, uint32_t node_id, const char *const *words);
#define STEPS_COMMAND(out, node_id, ...)                                                           \
	steps_command(out, node_id, (const char *const[]){__VA_ARGS__, NULL})
/* Writes REPLICAOF, with the address of master. */
void steps_follow_command(struct action_command *out, uint32_t node_id,
			  const struct endpoint *master);
/* Counts a command that is handed out, and notes what its answer belongs to. False: there is no room, it must not be sent. */
bool steps_note(struct action *a, int step, size_t part);
/* True if the step's command is to be sent now: once, and again after steps_again. */
bool steps_is_due(const struct steps *r, int64_t now_ms);
/* Does as steps_note for the command that was due. */
bool steps_send(struct action *a, int step, bool is_pause, int64_t now_ms);
void steps_again(struct steps *r, int64_t at_ms);
/* True if nobody knows whether the command was carried out. */
bool steps_is_unheard(enum answer answer);
/* Hands out the next command that makes the old master follow `to`. Nothing else may be sent while down.under_way. */
bool steps_step_down(struct action *a, int step, const struct node *to, int64_t now_ms,
		     struct action_command *out);

/* --- the pause: short and renewed, so that it ends by itself if redoubt dies ------------------ */

void steps_pause_command(const struct steps *r, struct action_command *out);
/* Hands out the next pause when half of the last one is over. step: what its answer belongs to. */
bool steps_renew_pause(struct action *a, int step, int64_t now_ms, struct action_command *out);
void steps_pause_answered(struct steps *r, bool is_first, enum answer answer, int64_t now_ms);
/* Notes that the old master takes no write any more, and whether the pause held until now. */
void steps_note_read_only(struct steps *r, int64_t now_ms);

/* --- level before the pause, and every write within it ---------------------------------------- */

#define STEPS_LEVEL_MS 10000
#define STEPS_DRAIN_MS 2000
#define STEPS_NOT_RENEWED                                                                          \
	"nothing was changed: the master did not answer when the pause had to be renewed"

/* True if the replica is so near to its master that the pause will be short. */
bool steps_is_level(const struct steps *r, const struct model *m, const struct node *n);
/* Says how far a replica is behind that is not level, and gives up after STEPS_LEVEL_MS. */
void steps_wait_for_level(struct action *a, const struct model *m, const struct node *n,
			  int64_t now_ms);
/* Takes the old master's offset, if it has reported one since the pause began. */
void steps_note_offset(struct steps *r, const struct model *m);
/* True if the replica has reported that offset since the pause began. */
bool steps_has_all(const struct steps *r, const struct node *n);

/* --- the way back ----------------------------------------------------------------------------- */

/* Has the step's command sent again in a moment. False: it was tried long enough, counted from since_ms. */
bool steps_retry(struct steps *r, int64_t since_ms, int64_t now_ms);

enum unpause { UNPAUSE_AGAIN, UNPAUSE_OVER, UNPAUSE_UNKNOWN };
/* Handles the answer to CLIENT UNPAUSE after giving up. A confirmed pause ends by itself soon, but one without an answer may
 * still begin when the master wakes up. */
enum unpause steps_unpause_answered(struct steps *r, enum answer answer, int64_t now_ms);
/* Handles the answer to REPLICAOF NO ONE at the old master, and goes on to step `next`. Nobody is master until then, so it is
 * repeated. True: it was never confirmed, which becomes the reason, behind `lead`. */
bool steps_thaw_answered(struct steps *r, enum answer answer, const char *lead, int next,
			 int64_t now_ms);

/* --- what is proved and said: steps_say.c ----------------------------------------------------- */

/* Counts the full resyncs that the new master has served. Its INFO must be newer than the last replica's link. */
void steps_count_full_syncs(struct steps *r, const struct node *new);
/* Brings the pause and the old master's offset in the journal up to date. */
void steps_progress(const struct steps *r, struct journal_progress *p);
/* Returns what the model proves about lost writes. */
struct proof steps_loss(const struct steps *r, const struct model *m);
/* Writes "no write was lost", and any full resyncs, for the closing line, and notes that claim in the action. False: it is not
 * proved that no write was lost. */
bool steps_say_loss(struct action *a, const struct model *m, char *out, size_t size);
/* Returns for how long writes will wait, by the longest round trip to the group's servers. */
int64_t steps_predict_pause_ms(const struct model *m, const struct group *g, int64_t base_ms,
			       int round_trips);
/* Returns the node's address, or "?". */
const char *steps_addr(const struct model *m, uint32_t id, char out[ENDPOINT_TEXT_BYTES]);
/* Add a line to the sheet, with the node and its command. */
void steps_say_command(struct action *a, const struct model *m, const struct action_command *c,
		       const char *note);
void steps_say_step_down(struct action *a, const struct model *m, const struct endpoint *to);
/* Labels the sheet's line number `first`, if there is one. */
void steps_label(struct action *a, size_t first, const char *label);
/* Lists the steps from `first` on that are done, with their times. A step without words is left out. */
void steps_say_done(struct action *a, int first, const char *const words[STEPS_MAX]);

#endif
