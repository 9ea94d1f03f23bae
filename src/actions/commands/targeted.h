/* Helpers for the actions that target a client, a script or a key on one server. */
#ifndef ACTION_TARGETED_H
#define ACTION_TARGETED_H

#include "actions/commands/nodes.h"

/* How long an action retries a query that got no reply. A slow master times out now and then. */
#define TARGETED_RETRY_MS 20000

/* Returns the selected node, or the master if no node is selected. Returns NULL if that node is
 * unknown or is a Sentinel. */
const struct node *targeted_node(const struct model *m, const struct action_context *on);
/* Makes the selected data node, or else the master, the action's only target, and returns it. If
 * there is none, blocks the action and returns NULL. */
const struct node *targeted_prepare(struct action *a, const struct model *m);
/* True if the query's reply was lost and the query should be sent again. since_ms is the time of
 * the first try. */
bool targeted_should_retry(const struct query_reply *r, int64_t since_ms, int64_t now_ms);
/* Size of the buffer for targeted_format_error. */
#define TARGETED_ERROR_BYTES WITH_ADDRESSES(1, 180)
/* Formats why a command failed: the missing ACL permission, or else the error text. Returns out. */
char *targeted_format_error(const char *command, enum server_error error, const char *text,
			    char out[static TARGETED_ERROR_BYTES]);
/*
 * Shows `text` in the action's dialog in place of the confirmation prompt, until targeted_resume.
 */
void targeted_wait(struct action *a, const char *text);
/* Shows the dialog's confirmation prompt again after targeted_wait. */
void targeted_resume(struct action *a);
/* Refuses the action, and shows the reason in its dialog. An earlier reason is not replaced. */
void targeted_block(struct action *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Copies the action's command to *out, for the `next` callback of an action kind. Returns true. */
bool targeted_send(struct action *a, struct action_command *out);

/* Quotes arbitrary bytes as one argument for the redis-cli prompt. Every character that is special
 * there or in a shell is escaped. Returns false if the result does not fit. */
bool suggest_quote_arg(const char *bytes, size_t len, char *out, size_t size);
/* Adds to the dialog an ACL SETUSER command that the operator can copy to deny `command` to `user`.
 * user is "" if unknown. */
void suggest_acl_deny(struct sheet *s, const char *user, const char *command);
/* Refers to :to-copy if the problem `cause` has commands. */
void suggest_remedies(struct sheet *s, enum problem_kind cause);

#endif
