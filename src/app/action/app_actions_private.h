/* Declarations shared by the files that implement app_actions.h. */
#ifndef ACTION_APP_ACTIONS_PRIVATE_H
#define ACTION_APP_ACTIONS_PRIVATE_H

#include "app/action/app_actions.h"

/* --- app_actions.c --- */
/* Returns why no changing command may be sent to that deployment, or NULL. */
const char *app_refusal(const struct app *app, uint32_t deployment_id);
/* True from the confirmation to the result. Accepts NULL. */
bool app_action_is_running(const struct action *a);
void app_action_free_slot(struct app_action *slot);
/* app_actions_follow after a reply that concerns only that group; 0: any group. */
void app_actions_follow_group(struct app *app, uint32_t group_id);

/* --- app_action_dialog.c --- */
/* Follows the model, before and after the confirmation. True if the dialog has changed. */
bool app_action_update_dialog(struct app *app, struct app_action *slot);

/* --- app_action_send.c --- */
/* Sends the action's one command to each target that is due. */
void app_action_send_to_targets(struct app *app, struct app_action *slot);
/* Sends the due commands of an action that has several. */
void app_action_send_commands(struct app *app, struct app_action *slot);
/* Requests the list of clients that the action wants, if any. */
void app_action_list_clients(struct app *app, struct app_action *slot);
/* The callback of watch_send. */
void app_action_on_reply(uint32_t tag, enum answer answer, enum server_error error,
			 const char *text, void *owner);

/* Creates, places or frees the queued demotion and the placeholder replicas. */
void app_action_keep_safeguards(struct app *app, struct app_action *slot);
/* Call before each command: the guard must know what may have been sent. */
void app_action_inform_guard(struct app_action *slot);

/* --- app_action_log.c --- */
/* `error` and `text` are those of the refusal that the facts are about. */
void app_action_observe(struct app *app, uint32_t node_id, struct action_facts *facts,
			enum server_error error, const char *text);
/* Reports the current stage. */
void app_action_report(struct app *app, const struct action *a);
/* The same if the stage has changed. A switchover is over only when its supervisor has checked the servers. */
void app_action_report_change(struct app *app, struct app_action *slot, enum action_stage before);

/* Call after each poll. */
void app_action_find_newcomer(struct app *app);
/* Call these two for each command, and for each reply that is no error. */
void app_action_await_rewrite(struct app_action *slot, const struct action_command *c,
			      uint32_t tag);
void app_action_note_success(struct app *app, const struct app_action *slot, uint32_t tag);

/* --- app_backup_pause.c --- */
void app_action_note_pause(struct app *app, const struct node *n, bool is_paused);
void app_action_follow_pause(struct app *app, struct action *a);

#endif
