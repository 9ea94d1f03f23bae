/* Helpers for the actions that target a client, a script or a key on one server. */
#ifndef ACTION_TARGETED_H
#define ACTION_TARGETED_H

#include "action/nodes.h"

/* An unanswered inquiry is retried for this long, because a slow master times out now and then. */
#define TARGETED_RETRY_MS 20000

/* Returns the selected data node, or else the master. Returns NULL if there is no such node. */
const struct node *targeted_node(const struct model *m, const struct action_context *on);
/* Makes targeted_node the action's only target. If there is none, blocks the action and returns
 * NULL. */
const struct node *targeted_prepare(struct action *a, const struct model *m);
/* True if the inquiry was lost and should be retried. since_ms is the time of the first try. */
bool targeted_should_retry(const struct query_reply *r, int64_t since_ms, int64_t now_ms);
/* Formats why the command failed: the missing permission, or else the error text. */
#define TARGETED_ERROR_BYTES WITH_ADDRESSES(1, 180)
char *targeted_format_error(const char *command, const struct query_reply *r,
			    char out[static TARGETED_ERROR_BYTES]);
/* These set the dialog's state before the action is sent. targeted_wait shows `words` and suspends the
 * confirmation prompt, targeted_resume restores the prompt, and targeted_block refuses the action. */
void targeted_wait(struct action *a, const char *words);
void targeted_resume(struct action *a);
void targeted_block(struct action *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Copies the action's command to *out, for the `next` callback of an action kind. Returns true. */
bool targeted_send(struct action *a, struct action_command *out);

/* Quotes arbitrary bytes as one argument for the redis-cli prompt. Every character that is special
 * there or in a shell is escaped. Returns false if the result does not fit. */
bool suggest_quote_arg(const char *bytes, size_t len, char *out, size_t size);
/* Adds an ACL SETUSER line that forbids the command to the user. user is "" if unknown. */
void suggest_acl_deny(struct sheet *s, const char *user, const char *command);
/* Adds the commands that the operator can copy to remedy the cause, if there are any. */
void suggest_remedies(struct sheet *s, enum problem_kind cause);

#endif
