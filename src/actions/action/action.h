/* What an operator can do: a table of actions; and one action on its way.
 *
 * An action knows nothing of sockets: it is given a way to send, and is told of replies and of the
 * model's changes. Every stage is reported as action_facts, which become an ASK_ACTION observation.
 *
 * Right before sending, action_recheck prepares the action again: with another master, epoch, command or `fingerprint`, or
 * a running failover, nothing is sent. From then on, consent/action_consent.h checks each role change.
 * An OK is only an acceptance: `follow` reads the outcome back. Commands go to all
 * targets at once, `in_turn` to one after the other, or `by_commands` as the kind names them (action_next). */
#ifndef ACTION_ACTION_H
#define ACTION_ACTION_H

#include "actions/action/action_reply.h"
#include "actions/action/config_files.h"
#include "actions/action/query.h"
#include "actions/commands/action_kinds.h"
#include "actions/consent/shown.h"
#include "actions/consent/withdrawal.h"
#include "actions/copies/action_keeping.h"
#include "actions/copies/action_loss.h"
#include "actions/failover/failover_action.h"
#include "actions/inventory/operator_warning.h"
#include "actions/setting/setting_request.h"
#include "model/permission.h"
#include "analysis/action/action_target.h"
#include "analysis/failover/mode_id.h"
#include "analysis/health/health.h"
#include "model/clients/client_list.h"
#include "actions/switchover/loss_proof.h"
#include "model/action/menu_items.h"
#include "model/model.h"
#include "model/action/sheet.h"

#define ACTION_ARGV_MAX    8
#define ACTION_TARGETS_MAX 16
#define ACTION_ASK_ARGV    5
#define ACTION_COMMANDS_MAX 256 /* of a failover's, with pauses renewed for a minute */
#define ACTION_REPLIES_MAX  32768 /* replies of one action that can be told apart */
#define ACTION_STEPS_MAX   32

/* The variant of an action that a step of the recovery plan needs. */
enum step_intent {
	INTENT_NONE,         /* the operator opened it, and it chooses its servers */
	INTENT_STEP,
	INTENT_ATTACH,       /* make the server a replica of the target */
	INTENT_PROMOTE_ONLY, /* change no other server */
	INTENT_DETACH,       /* the same, without saving settings that an intruder may have changed */
	INTENT_LAST_BACKUP,  /* pause writes first */
};

struct action_context {       /* what it acts on, fixed when the sheet opens */
	uint32_t deployment_id, group_id;
	uint32_t node_id;     /* the selected node; 0: the group as such */
	struct action_target aim;       /* what is selected within that node */
	struct {
		enum step_intent intent;
		uint32_t kind, node_id, target_id; /* as in analysis/plan/plan.h */
		uint32_t problem, value;           /* PLAN_FIX: its kind, and the advised setting or 0 */
	} step;
	struct setting_request setting; /* of :set for data nodes */
	struct {
		struct endpoint addr;   /* unset: the dialog asks for it */
		bool may_log_in;        /* the operator has agreed to send it the password */
		bool is_never_promoted;
	} newcomer;              /* membership/newcomer.h */
	bool is_attended;        /* an operator reads the dialog; false for scripts and drains */
	enum failover_mode_id mode; /* the requested mode */
	bool lists_all_modes;    /* the usual modes have been in doubt */
	unsigned failed_modes;   /* one bit for each mode that failed in the preceding dialogs */
};

/* What a node was when the sheet opened. An id alone is not enough: a moving address (a virtual IP, a
 * service name) takes its id along to another process. */
struct action_bound {
	uint32_t id;          /* 0: none */
	char run_id[ID_BYTES], cluster_id[ID_BYTES]; /* "" not known */
	struct endpoint addr;
};

struct action;
struct journal;

/* One of several different ones, to whichever node. */
struct action_command {
	uint32_t node_id;
	bool lists_clients; /* CLIENT LIST: its answer comes as a census */
	int argc;
	char argv[ACTION_ARGV_MAX][NAME_BYTES]; /* a word may be a host */
};

enum may { MAY_UNASKED, MAY_ASKED, MAY_YES, MAY_NO, MAY_UNKNOWN };

/* Whether our user may do it, by the server's word since the sheet opened. */
struct action_may {
	enum may state;
	bool is_deferred;     /* the next check waits until the master answers again */
	size_t questions;     /* so many were asked */
	uint32_t node_id;     /* who was asked */
	int64_t at_ms;        /* of the answer */
	char command[WITH_ADDRESSES(1, 160)]; /* with which it was asked */
	char lacks[PERMISSION_BYTES]; /* MAY_NO */
	char words[160];      /* the server's, for MAY_NO and MAY_UNKNOWN */
};

/* A number that is typed before the name: what the server itself takes. */
struct action_param {
	const char *name;     /* "quorum" */
	const char *unit;     /* "Sentinels", "ms" */
	int64_t min, max;
};

/* How the preflight (actions/preflight/preflight.h) treats an action. */
enum action_urgency {
	URGENCY_NONE,      /* it changes no role and no slot, and has no preflight */
	URGENCY_PLANNED,   /* it waits for busy servers, and yields to other operators */
	URGENCY_IMMEDIATE, /* it only yields to other operators */
	URGENCY_EMERGENCY, /* it only yields to another emergency */
};

/* What it costs to switch over without waiting for a busy server. */
enum busy_cost { COST_NOT_OFFERED, COST_SLOWER, COST_READERS_HANG, COST_CLIENTS_HANG };

struct action_kind {
	const char *name;     /* "failover"; typed behind `:` */
	const char *label;    /* for menus */
	const char *help;
	const char *data_loss, *impact; /* for the summary: what can be lost, and what clients notice; NULL: nothing */
	bool needs_confirm;   /* changes something: the name must be typed */
	bool changes;         /* refused in read-only */
	bool changes_roles;   /* without this, consent/action_consent.h lets it change none */
	bool promotes;        /* it can make its candidate the group's master */
	bool replaces_master; /* by a failover: it has modes, a choice of candidates, and checks of its own (`failover`) */
	bool overwrites_target; /* its first target becomes a replica, and loses its data */
	bool picks_server;    /* advised for a problem, it finds the server by itself */
	bool fixes_problem;   /* it takes its servers and its value from a problem */
	bool needs_roles;     /* it sends role changes in several steps, and must notice a promotion in between */
	bool needs_full_view; /* its summary warns if silent servers may still accept writes */
	enum role_files role_files; /* whose roles it may have to save */
	bool adds_member;     /* its commands go to on.newcomer, which is no node of the model */
	enum undoable undoable; /* what a Kubernetes operator could revert */
	enum action_urgency urgency;
	bool live;            /* its sheet is kept up to date while it waits for the name */
	bool in_turn;         /* to one target after the other: the kind says when the next is due */
	bool about_link;      /* its sheet says how the node is reached */
	bool is_aimed;        /* at something within the node: without a selection, at what line 2 is about */
	bool yields;          /* no other action waits for it: a failover must not wait for a client to come back */
	bool never_waits;     /* it may be opened beside any running action, because it sends no command */
	bool only_tells;      /* its sheet is all there is to it */
	const struct action_param *param; /* NULL: nothing to type but the name */
	/* Whether it makes sense for the selection at all; NULL: whenever a group is selected. Why it
	 * cannot be done now is prepare's. */
	bool (*applies)(const struct model *m, const struct action_context *on, int64_t now_ms);
	/* Picks target node and command for the context. False with the reason why it cannot be done. */
	bool (*prepare)(struct action *a, const struct model *m, int64_t now_ms);
	/* After prepare: true if the dialog warns that the server will refuse the command. NULL: it never does. */
	bool (*predicts_error)(const struct action *a, const struct model *m, int64_t now_ms);
	/* After prepare: lists the changing commands in their order. NULL: argv goes to each target. */
	bool (*command_at)(const struct action *a, const struct model *m, size_t index, struct action_command *out);
	/* After prepare: corrects the menu's entry where one command does not describe the action. May be NULL. */
	void (*preview)(const struct action *a, struct menu_entry *out);
	/* Writes the next permission probe (acl_probe.h), or a short query for `heard`; false: there is no more. NULL: a
	 * missing permission shows only when the command is sent. */
	bool (*ask)(const struct action *a, const struct model *m, size_t questions, struct action_command *out);
	/* Gets each reply to `ask`, whose command is in a->may.command. True: the reply does not decide the permission. */
	bool (*heard)(struct action *a, const struct action_reply *reply, int64_t now_ms);
	/* What is said before anything is sent. */
	void (*brief)(struct action *a, const struct model *m, int64_t now_ms);
	/* Fills the dialog's summary. NULL: it consists of help, data_loss and impact. */
	void (*summarize)(const struct action *a, const struct model *m, int64_t now_ms, struct sheet_summary *out);
	/* Finds the node that an arrow key selects. False, or NULL: there is no choice. */
	bool (*next_candidate)(const struct action *a, const struct model *m, bool backwards, uint32_t *node_id);
	/* Changes *on to the servers that Tab selects. False, or NULL: there is no choice. */
	bool (*next_scope)(const struct action *a, const struct model *m, struct action_context *on);
	/* After prepare: returns what the dialog waits for first. NULL: the param, if any, and the confirmation. */
	enum sheet_state (*awaits)(const struct action *a);
	/* Replaces action_set_value for a value that is no `param`. May be NULL. */
	bool (*take_value)(struct action *a, const struct model *m, const char *typed, int64_t now_ms);
	/* The reply to the command or target of that index, or its absence. NULL: action_single_reply. */
	void (*replied)(struct action *a, const struct model *m, size_t index, const struct action_reply *reply, int64_t now_ms);
	/* After OK: looks whether it has come true. Writes stage and outcome when decided. */
	void (*follow)(struct action *a, const struct model *m, int64_t now_ms);
	/* Of an action that goes by_commands: the next one that is due, counted in command_count. */
	bool (*next)(struct action *a, const struct model *m, int64_t now_ms, struct action_command *out);
	/* Of one that goes by_commands: as action_stop. */
	bool (*stop)(struct action *a, int64_t now_ms);
	/* Its next inquiry, also before anything is sent; false: none is due. And the answer, or its absence. */
	bool (*inquire)(struct action *a, const struct model *m, int64_t now_ms, struct action_query *out);
	void (*informed)(struct action *a, const struct model *m, const struct query_reply *r, int64_t now_ms);
};

/* What is over of an action that was sent, for who prints it as it happens. */
struct action_step {
	int64_t at_ms;
	char words[WITH_ADDRESSES(2, 100)];
};

struct action {
	uint32_t id;                    /* of this run, from 1 */
	const struct action_kind *kind;
	struct action_context on;
	enum action_stage stage;
	/* set by prepare */
	uint32_t target_ids[ACTION_TARGETS_MAX]; /* nodes that the command goes to */
	size_t target_count;
	char whom[WITH_ADDRESSES(1, 96)]; /* them in words; "" made of target_ids */
	size_t due, sent;               /* how many of them may be sent to by now, and were */
	bool by_commands;               /* several different ones, as the kind says, and not argv to each target */
	bool needs_dialog;              /* its commands are unsafe on their own, and are not offered for copying */
	bool has_paused;                /* a backup has paused writes at its target, and has not ended */
	enum rewrite_choice files_choice; /* whether the operator wants CONFIG REWRITE this time */
	bool saves_promotion;           /* only the candidate's file is rewritten; as the dialog last showed it */
	size_t command_count;           /* of those, sent so far */
	size_t answered, agreed;        /* replies so far, and those that were OK */
	size_t missing;                 /* those of `answered` that timed out, or were lost with the connection */
	int64_t reply_ms[ACTION_TARGETS_MAX]; /* when it said OK; 0: it did not */
	int32_t rtt_us[ACTION_TARGETS_MAX];   /* of that reply, by whoever hands it over */
	bool has_value;
	int64_t value;                  /* of kind->param */
	int argc;
	char argv[ACTION_ARGV_MAX][NAME_BYTES];
	char subject[NAME_BYTES];
	char blocked[SENTENCE_BYTES]; /* why not; "" when it can be done */
	/* bound when the sheet opened; a change stops it from sending */
	uint32_t master_id;             /* the group's master then: a failover replaces it, a demotion keeps it */
	uint32_t candidate_id;          /* replica that the command names; 0: the server chooses */
	struct action_bound master, candidate, targets[ACTION_TARGETS_MAX];
	int64_t epoch;
	uint64_t fingerprint;           /* of whatever else the sheet says that must not change */
	struct consent *consent;        /* owned; NULL unless kind->changes_roles */
	struct shown shown;
	struct withdrawal withdrawal;
	void *plan;                     /* the kind's own; owned, one block */
	struct failover_action failover;
	struct switchover *switchover;  /* owned; NULL unless this is a failover in several commands */
	struct client_impact *felt;              /* what clients feel of a move; owned; NULL: it is none, or not yet */
	struct action_wording {
		const char *label, *help, *impact, *data_loss;
	} words;                        /* those of its kind, unless `brief` has replaced them */
	struct action_loss loss;        /* as the dialog last showed it */
	struct action_keeping keeping;  /* likewise */
	struct action_may may;
	bool awaits_replicas;           /* only its verification still runs, which yields to the next action */
	enum busy_cost offered_cost, accepted_cost;
	bool failed_preflight;          /* it was confirmed, but nothing was sent */
	bool has_rival;                 /* the preflight has found another operator */
	bool may_resume;                /* what has blocked the open dialog may end */
	bool suspended;                 /* its own steps wait, or were abandoned: src/app/switchover/supervisor.h */
	const char *refusal;            /* why nothing that changes something is sent; NULL */
	bool is_only_refused;           /* nothing but `refusal` blocks it */
	int64_t held_until_ms;          /* nothing is sent before, though it was confirmed; the sheet says why */
	/* while followed */
	int64_t sent_ms, deadline_ms;
	int64_t replied_ms;             /* by a reply of the server, not by its lack; 0: none */
	char outcome[SENTENCE_BYTES]; /* words for the stage */
	char unverified[SENTENCE_BYTES]; /* a member that failed the verification, and the fix; or "" */
	struct {
		bool is_unfinished;     /* steps are left, and the outcome says which */
		bool has_loss;          /* writes were paused, so the offsets can prove the loss */
		struct loss_proof loss;
		char files[SENTENCE_BYTES]; /* what to correct in configuration files; or "" */
	} checked;                      /* what the final check of the servers found */
	struct restart_notes restart;
	enum server_error refused;      /* class of the first error reply, and what it said */
	char refused_words[160];
	uint32_t new_master_id;
	struct action_step steps[ACTION_STEPS_MAX];
	size_t step_count;
	struct sheet sheet;
};

/* Returns the action that fits the context's aim best; NULL: none does. */
const struct action_kind *action_for_aim(const struct model *m, const struct action_context *on);
/* Builds the journal of a repair that has no journal file. False: there is nothing to repair. */
bool repair_journal(const struct action *a, const struct model *m, struct journal *j);

/* refusal: why nothing that changes something may be sent at all; NULL: it may. */
struct action *action_open(const struct action_kind *kind, const struct action_context *on,
			   const struct model *m, const char *refusal, int64_t now_ms);
/* The same, and false if the server is expected to refuse. */
bool action_would_work(struct action *a, const struct model *m, int64_t now_ms);
void action_free(struct action *a);
/* Numbers what an operator does in this run. */
uint32_t action_new_id(void);
bool action_applies(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, int64_t now_ms);
/* What a menu says of it, without a sheet. */
void action_preview(const struct action_kind *kind, const struct action_context *on,
		    const struct model *m, const char *refusal, int64_t now_ms, struct menu_entry *out);
/* The value that was typed, while the sheet waits for one: the sheet is made anew with it. False: it
 * stays as it is and says why. */
bool action_set_value(struct action *a, const struct model *m, const char *typed, int64_t now_ms);
/* Chooses the rewrite of configuration files, or declines it. False: the dialog has no such choice. */
bool action_toggle_rewrite(struct action *a, const struct model *m, int64_t now_ms);
/* True if everything that the operator read on the sheet still holds. If not, the sheet says what changed, behind the prefix. */
bool action_still_holds(struct action *a, const struct model *m, const char *prefix, int64_t now_ms);
/* Everything is checked again, right before sending. False: it must not be sent, sheet says why. */
bool action_recheck(struct action *a, const struct model *m, int64_t now_ms);
/* The same for what it does not know of: another action, or read-only. */
void action_refuse(struct action *a, const struct model *m, const char *why, int64_t now_ms);
/* Call when the model changed or time passed, as long as the sheet waits: it is kept up to date, and is
 * blocked at once when what it was opened on does not hold any more. See also consent/shown.h. */
void action_watch(struct action *a, const struct model *m, int64_t now_ms);
/* Selects the next or previous candidate, and rebuilds the dialog in its safest mode. False: there is no choice. */
bool action_choose_candidate(struct action *a, const struct model *m, bool backwards, int64_t now_ms);
/* Rebuilds the dialog for the kind's next scope. False: there is no choice. */
bool action_choose_scope(struct action *a, const struct model *m, int64_t now_ms);
/* For the kinds: rebuilds the dialog after a change of a->on. */
void action_reopen(struct action *a, const struct model *m, int64_t now_ms);
/* The same for a failover, in a mode that overrides on.mode. */
void action_reopen_in_mode(struct action *a, const struct model *m, const struct failover_mode *mode, int64_t now_ms);
/* For the kinds: false once a change has blocked the open dialog, which then offers no other mode or candidate. */
bool action_accepts_choice(struct action *a, const struct model *m, int64_t now_ms);
/* Builds the dialog's summary from the current model. */
void action_summarize(const struct action *a, const struct model *m, int64_t now_ms, struct sheet_summary *out);
/* True if a change of master is done, but clients cannot write. Writes why, and the next step. */
bool action_leaves_outage(const struct action *a, const struct model *m, int64_t now_ms, char out[SENTENCE_BYTES]);
/* What asks, once the sheet is open, whether our user may: count of words, to may.node_id; 0: nothing. */
int action_ask(struct action *a, const struct model *m, char argv[ACTION_ASK_ARGV][NAME_BYTES],
	       int64_t now_ms);
/* The answer, or its absence. Blocks the sheet when the permission is missing. True: what is to be
 * remembered is in out, for an observation with the node may.node_id. The lines are written anew by
 * action_brief_again, once the model knows it. */
bool action_asked(struct action *a, enum answer answer, const char *text,
		  int64_t now_ms, struct action_facts *out);
/* While nothing was sent: the lines alone, a sheet that is blocked stays so. */
void action_brief_again(struct action *a, const struct model *m, int64_t now_ms);
bool action_confirmed(const struct action *a, const char *typed);
void action_sent(struct action *a, int64_t now_ms);
/* The preflight, if any, is over: times and deadlines count from now. */
void action_started(struct action *a, int64_t now_ms);
/* Confirmed, but nothing goes out before its held_until_ms: action_follow tells. */
bool action_is_held(const struct action *a);
/* The reply of target number `index`, or its absence. */
void action_replied(struct action *a, const struct model *m, size_t index, enum answer answer,
		    const char *text, int64_t now_ms);
/* The same for an error from the server: the first one is kept for the log. */
void action_refused(struct action *a, const struct model *m, size_t index,
		    const char *text, int64_t now_ms);
/* The answer to a command that lists_clients. */
void action_listed(struct action *a, size_t index, const struct client_list_reply *list);
/* The command for the next target that is due, counted in `sent`; false: none is. Call until then. */
bool action_next_target(struct action *a, const struct model *m, int64_t now_ms,
			struct action_command *out);
/* The next command of one that goes by_commands; false: none is due. Call until then. */
bool action_next(struct action *a, const struct model *m, int64_t now_ms, struct action_command *out);
/* Returns the node whose clients must be listed now, or 0. action_sees_clients gets the list, or NULL without a reply. */
uint32_t action_wants_clients(struct action *a, const struct model *m, int64_t now_ms);
void action_sees_clients(struct action *a, uint32_t node_id, const struct client_list_reply *c, int64_t now_ms);
/* Sentinels have a node write its configuration file when they give it another role or master. By its ROLE
 * after a setting was put back: the file may hold the other value. */
bool action_file_is_stale(const struct endpoint *upstream, const struct role_facts *now);
/* Call when the model changed or time passed; true when the stage changed. Targets may be due then. */
bool action_follow(struct action *a, const struct model *m, int64_t now_ms);
/* Whoever follows it wants to leave. What can be taken back is, and the action ends soon. True: not yet, clients
 * wait for what is still to be sent. Call until then. */
bool action_stop(struct action *a, int64_t now_ms);
/* For the kinds: a step is over. What was said before is not said again. */
void action_step(struct action *a, int64_t at_ms, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* For the kinds: ends the action with a stage and words; the sheet follows. */
void action_end(struct action *a, enum action_stage stage, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* For the kinds: it goes on, with words for the sheet and for the event that a new stage makes. */
void action_go_on(struct action *a, enum action_stage stage, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* For the kinds: the decisive command got this reply, and its result is awaited. */
void action_accepted(struct action *a, const char *reply);
/* For the kinds: sets blocked, returns false. */
bool action_block(struct action *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void action_set_argv(struct action *a, int argc, const char *const *argv);
bool action_is_over(const struct action *a);
/* True while an action that changes something is under way on the same group or node: another one
 * must wait. */
bool action_conflicts(const struct action *running, const struct action_context *on);
/* Another one may be opened all the same: a failover that lost writes waits for nothing but the end of its old master, which
 * that one brings about. */
bool action_goes_beside(const struct action_kind *kind, const struct action *running);
/* For the kinds: the group of the context; NULL and blocked when the selection does not hold together. */
const struct group *action_group(struct action *a, const struct model *m);
/* For the kinds: the node is that process still, wherever its id went. */
bool action_bound_is(const struct model *m, const struct action_bound *b, const struct node *n);
/* True if the master, the candidate or a target is another process than when the dialog opened. */
bool action_server_was_replaced(const struct action *a, const struct model *m);
/* The node that a stage's event is about. 0: none. */
uint32_t action_target_now(const struct action *a);
/* What the observation ASK_ACTION needs; command and operator_name stay the caller's. */
void action_facts_fill(const struct action *a, struct action_facts *out);
/* Returns how long writes waited. FACT_UNKNOWN: the action is not over, or did not measure that. */
int64_t action_waited_ms(const struct action *a);

/* --- action_commands.c --- */
/* These two fill *out, and return true. */
#define ACTION_COMMAND(out, node_id, ...) action_command(out, node_id, (const char *const[]){__VA_ARGS__, NULL})
bool action_command(struct action_command *out, uint32_t node_id, const char *const *words);
bool action_main_command(const struct action *a, uint32_t node_id, struct action_command *out);
/* These two return false past the last command. The main one is shown in the audit log. */
bool action_command_at(const struct action *a, const struct model *m, size_t index, struct action_command *out);
bool action_set_main_command(struct action *a, const struct model *m, size_t index);
void action_describe_commands(struct action *a, const struct model *m);
/* Names the targets in the dialog. */
void action_describe_targets(struct action *a, const struct model *m);
/* For kind->replied: an error ends the action, and OK leads to `follow`. */
void action_single_reply(struct action *a, const struct action_reply *reply, int64_t now_ms);
/* For kind->next and kind->replied: one command at a time, until the first error. */
bool action_next_command(struct action *a, const struct model *m, int64_t now_ms, struct action_command *out);
void action_command_replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply, int64_t now_ms);

/* A command as one line of text, words with spaces quoted. */
char *action_words(int argc, const char (*argv)[NAME_BYTES], char *out, size_t size);
/* That of the sheet. */
char *action_command_text(const struct action *a, char *out, size_t size);

#endif
