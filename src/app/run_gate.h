/* The questions of a script around a restart, and the looks at the servers that they share with --roll. */
#ifndef APP_RUN_GATE_H
#define APP_RUN_GATE_H

#include "app/app.h"
#include "readiness/stop_gate.h"

enum gate_status { GATE_YES, GATE_LESS_SAFE, GATE_NO, GATE_UNKNOWN };

/* Each returns the exit status. */
int run_ok_to_stop(struct app *app);
int run_wait_ready(struct app *app);

/* Takes the place of app_settle: also reads the settings, and looks again for some seconds while a node is not proved ready
 * for want of an answer. */
void gate_look(struct app *app);
/* Pauses, asks every node again, and returns when those that are up have answered. */
void gate_look_again(struct app *app);
/* Asks the nodes of a cluster that have yet to list n as connected, ahead of their turn. */
void gate_ask_lists(struct app *app, const struct node *n);
/* Returns the worst reason against a stop that may pass by itself, and asks for the answers that it lacks; NULL: there is none. */
const struct stop_reason *gate_may_pass(struct app *app, const struct stop_verdict *v);
/* For how long answers that are missing are worth waiting for. */
int64_t gate_patience_ms(const struct app *app);
/* Returns why no node answers, in the words of one link; NULL: one answers. *refused: all refuse redoubt's login. */
const char *gate_unreached(const struct model *m, bool *refused);
/* Reads --to and --since. False: one of them is wrong, as standard error says. */
bool gate_read_goal(const struct options *o, struct rejoin_goal *out);
/* Writes to standard output and frees the text. Returns status, or that for a failed output. */
int gate_print(struct buf *text, int status);

#endif
