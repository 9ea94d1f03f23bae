/* Helpers for the actions that target a client, a script or a key on one server. */
#ifndef ACTION_TARGETED_H
#define ACTION_TARGETED_H

#include "action/nodes.h"

/* An unanswered inquiry is retried for this long, because a slow master times out now and then. */
#define AIMED_PATIENCE_MS 20000

/* Returns the selected data node, or else the master. Returns NULL if there is no such node. */
const struct node *aimed_node(const struct model *m, const struct action_context *on);
/* Makes aimed_node the action's only target. If there is none, blocks the action and returns
 * NULL. */
const struct node *aimed_prepare(struct action *a, const struct model *m);
/* True if the inquiry was lost and should be retried. since_ms is the time of the first try. */
bool aimed_tries_again(const struct inquiry_answer *r, int64_t since_ms, int64_t now_ms);
/* Formats why the command failed: the missing permission, or else the error text. */
#define AIMED_WHY_BYTES WITH_ADDRESSES(1, 180)
char *aimed_why(const char *command, const struct inquiry_answer *r,
		char out[static AIMED_WHY_BYTES]);
/* These set the dialog's state before the action is sent. aimed_wait shows `words` and suspends the
 * confirmation prompt, aimed_go_on restores the prompt, and aimed_block refuses the action. */
void aimed_wait(struct action *a, const char *words);
void aimed_go_on(struct action *a);
void aimed_block(struct action *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Copies the action's command to *out, for the `next` callback of an action kind. Returns true. */
bool aimed_send(struct action *a, struct action_command *out);

/* Quotes arbitrary bytes as one argument for the redis-cli prompt. Every character that is special
 * there or in a shell is escaped. Returns false if the result does not fit. */
bool copy_word(const char *bytes, size_t len, char *out, size_t size);
/* Adds an ACL SETUSER line that forbids the command to the user. user is "" if unknown. */
void copy_forbid(struct sheet *s, const char *user, const char *command);
/* Adds the commands that the operator can copy to remedy the cause, if there are any. */
void copy_remedies(struct sheet *s, enum problem_kind cause);

#endif
