/* Functions that the actions on a server's clients, scripts and keys share. */
#ifndef ACTION_AIMED_H
#define ACTION_AIMED_H

#include "action/nodes.h"

/* An inquiry that got no answer is repeated for so long: a slow master times out now and then. */
#define AIMED_PATIENCE_MS 20000

/* Returns the selected data node, else the master; NULL: there is none. */
const struct node *aimed_node(const struct model *m, const struct action_context *on);
/* The same as the one target; NULL and blocked: there is none. */
const struct node *aimed_prepare(struct action *a, const struct model *m);
/* True if the inquiry is to be sent again. since_ms: of its first try. */
bool aimed_tries_again(const struct inquiry_answer *r, int64_t since_ms, int64_t now_ms);
/* Writes why that command had no use: the permission that is missing, else the server's words. */
#define AIMED_WHY_BYTES 180
char *aimed_why(const char *command, const struct inquiry_answer *r,
		char out[static AIMED_WHY_BYTES]);
/* While nothing was sent: the sheet takes no name until the server has answered, or not at all. */
void aimed_wait(struct action *a, const char *words);
void aimed_go_on(struct action *a);
void aimed_block(struct action *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* For the kinds' next: the sheet's own command. */
bool aimed_send(struct action *a, struct action_command *out);

/* Writes any bytes as one word for the prompt of redis-cli. Nothing in it has a meaning there, nor in a shell. False: it does not
 * fit. */
bool copy_word(const char *bytes, size_t len, char *out, size_t size);
/* Adds the line of an ACL that forbids the command to that user; "": the user is not known. */
void copy_forbid(struct sheet *s, const char *user, const char *command);
/* Adds the lines to copy for that cause, if it has any. */
void copy_remedies(struct sheet *s, enum problem_kind cause);

#endif
