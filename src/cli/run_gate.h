/* Implements --ok-to-stop and --wait-ready, which scripts call around a restart, and the polling
 * that they share with --roll. */
#ifndef CLI_RUN_GATE_H
#define CLI_RUN_GATE_H

#include "app/app.h"
#include "maintenance/stop_check.h"

enum gate_status { GATE_YES, GATE_LESS_SAFE, GATE_NO, GATE_UNKNOWN };

/* Each returns the exit status. */
int run_ok_to_stop(struct app *app);
int run_wait_ready(struct app *app);

/* Replaces app_settle: also reads the settings, and polls again for some seconds while missing
 * replies keep a node from being proved ready. */
void gate_poll(struct app *app);
/* Waits for one interval, polls every node, and returns when the nodes that are up have replied. */
void gate_poll_again(struct app *app);
/* Requests CLUSTER NODES early from the nodes that do not yet list n as connected. */
void gate_request_node_lists(struct app *app, const struct node *n);
/* Returns the worst reason against a stop that may clear by itself, or NULL. Also requests the
 * replies that are missing for the verdict. */
const struct stop_reason *gate_transient_reason(struct app *app, const struct stop_verdict *v);
/* Returns how long to wait for missing replies. */
int64_t gate_wait_limit_ms(const struct app *app);
/* If no node answers, returns the error of one link; otherwise NULL. Sets *refused if all nodes
 * refuse redoubt's login. */
const char *gate_unreachable_reason(const struct model *m, bool *refused);
/* Parses --to and --since. If one is invalid, prints the error and returns false. */
bool gate_parse_goal(const struct options *o, struct rejoin_goal *out);
/* Writes the text to standard output and frees it. Returns `status`, or the exit status for a write
 * error. */
int gate_print(struct buf *text, int status);

#endif
