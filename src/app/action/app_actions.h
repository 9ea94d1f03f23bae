/* The actions of a running program: which may be sent, the sheets that are open, what is on its way,
 * and the replies, which find their action again by a tag. What an action is and does is in
 * src/actions/action; what it looks like in views/dialogs/sheet.c. */
#ifndef ACTION_APP_ACTIONS_H
#define ACTION_APP_ACTIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "actions/failover/pending_demotion.h"
#include "actions/switchover/switchover.h"

#define APP_ACTIONS_MAX 16

struct app;

/* One slot: an action, whether its sheet is on the screen, and when each target was sent to. */
#define APP_REWRITES_MAX 64

struct sent_rewrite {
	uint32_t tag, node_id;
};

struct app_action {
	struct action *action;
	bool open; /* on the screen as a sheet */
	int64_t sent_us[ACTION_TARGETS_MAX];
	struct supervisor *supervisor; /* of a failover or a repair that was sent; else NULL */
	struct queued_demotion *order; /* NULL: none is wanted */
	struct placeholder_replicas *placeholders; /* NULL: none are wanted */
	struct newcomer_link *newcomer; /* NULL: none is wanted */
	uint32_t clients_of; /* whose clients were asked for; 0: there is no question */
	struct action_query inquiry; /* the last one */
	bool has_sought_rival, seeks_rival; /* preflight_find_rival: it has run, and its reply is pending */
	struct {
		struct pending_demotion pending;
		struct demotion_file *file; /* after a hangup: detached_demotions.h */
		size_t attempts;
		int64_t retry_ms;
		int64_t answered_ms, offset; /* of the old master's first reply */
		bool is_over;
	} demotion;             /* app_demotion.h */
	struct {
		int64_t since_ms; /* when the streams were permitted; 0: they were not */
		int64_t offset;   /* of the old master, at that time */
	} keeping;              /* app_keeping.h */
	struct sent_rewrite rewrites[APP_REWRITES_MAX];
	size_t rewrite_count;
	struct {
		bool has_start;
		char name[ENDPOINT_TEXT_BYTES];
		size_t steps;
	} printed;              /* by run_print_progress */
	bool is_reported;       /* the operator has seen its result */
	uint32_t inquirer_id;   /* the action's id when it sent the pending inquiry, which a rebuilt dialog drops; 0: none */
};

/* Why it cannot be sent now, whatever the servers are like: a recording, read-only, another one on
 * its way. NULL: nothing speaks against it. */
const char *app_action_refusal(const struct app *app, const struct action_kind *kind,
			       const struct action_context *on, char out[SENTENCE_BYTES]);
/* Opens an action's sheet and sends nothing. NULL with a notice when it may not even be opened. */
struct action *app_action_open(struct app *app, const struct action_kind *kind,
			       const struct action_context *on);
/* Whether our user may do it, in the form that was chosen: the answer comes to the sheet. */
void app_action_ask(struct app *app, struct action *a);
/* Checks again and sends. */
void app_action_send(struct app *app, struct action *a);
/* Logs that the action has passed its checks, and starts to send commands. */
void app_action_started(struct app *app, struct action *a);
/* Returns the slot of that action; NULL: it was left meanwhile. */
struct app_action *app_action_slot(struct app *app, uint32_t action_id);
/* Hands an action the answer to its inquiry, and tells what comes of that. */
void app_action_informed(struct app *app, struct app_action *slot, const struct query_reply *answer);
/* What has become of its standing order. */
void app_action_demotion_changed(struct app *app, uint32_t action_id, enum safeguard_state state, const char *client_id,
		      const char *why);
/* Its supervisor has ended it, or has news for its dialog. before: its stage until then. */
void app_action_changed(struct app *app, struct action *a, enum action_stage before);
/* Asks an action to end soon: a switchover is rolled back, or finished if it is too late for that. True: it is not over, and
 * must not be left alone yet. Call until then. */
bool app_action_stop(struct app *app, struct action *a);
/* Cancels a confirmed action that still waits. Does nothing if it is too late. */
void app_action_cancel(struct app *app, struct action *a);
/* The sheet was left: an action on its way is followed to its end all the same. */
void app_action_close(struct app *app, struct action *a);

/* For the plan's reminder of unsaved roles: call before the first command, and after a CONFIG REWRITE has succeeded. */
void app_action_note_roles(struct app *app, const struct action *a);
void app_action_note_rewrite(struct app *app, uint32_t node_id);

/* An operator's remark on the deployment of a node, into the log, the recording and the report. */
void app_note(struct app *app, uint32_t node_id, const char *subject, const char *text);
/* All that is wrong in the deployment of a node is known for so long; 0 takes that back. */
void app_ack(struct app *app, uint32_t node_id, int64_t seconds);
/* What an operator did past the actions, into the log. */
void app_tell_action(struct app *app, uint32_t node_id, struct action_facts *facts);
/* That on-alert fails, and why; NULL: it works again. */
void app_tell_alert(struct app *app, const char *why);

/* What their sheets say is brought up to date, what is due is sent, what is over and left is told.
 * After whatever may have moved one: an observation, a reply, the tick. */
void app_actions_follow(struct app *app);
/* The same after an observation. Sentinel switchovers ignore those about other groups. */
void app_actions_follow_poll(struct app *app, const struct observation *poll);
/* Ends a backup's pause on n once it is a replica, or the only master that is left. n may be NULL. */
void app_actions_end_pause(struct app *app, const struct node *n);
/* Returns a server whose writes a backup has paused, in this session or the last; or NULL. */
const struct node *app_actions_paused_node(const struct app *app);
/* An operator who wants to leave while an action is on its way is asked once. True: he stays for now. */
bool app_actions_hold(struct app *app);
/* The operator is gone: turns the loop until every switchover is finished or rolled back, or a second signal comes. */
void app_actions_finish(struct app *app);
/* The program ends: what is on its way has an outcome that nobody here will see, and says so. */
void app_actions_leave(struct app *app);
void app_actions_free(struct app *app);

#endif
