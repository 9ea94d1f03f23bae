/* Implements --ok-to-stop and --wait-ready, which scripts call around a restart, and the polling
 * that they share with --roll. */
#ifndef MAINTENANCE_RUN_GATE_H
#define MAINTENANCE_RUN_GATE_H

#include "app/app.h"
#include "features/maintenance/stop_check.h"

enum gate_status { GATE_YES, GATE_LESS_SAFE, GATE_NO, GATE_UNKNOWN };

/* Does the initial polling, in place of app_settle: discovers all nodes and reads their settings.
 * Then polls for some more seconds while replies are missing that could prove a node ready. */
void gate_poll(struct app *app);
/* As gate_nodes_find, but looks up the hosts' names once if a name is unknown. */
struct gate_nodes;
void gate_find_nodes(struct app *app, const char *names, struct gate_nodes *nodes);
/* Waits for one interval, polls every node, and returns when the nodes that are up have replied. */
void gate_poll_again(struct app *app);
/* Requests CLUSTER NODES now, ahead of the schedule, from the nodes that do not yet list n as
 * connected. In a large cluster, one call covers only a batch of them. */
void gate_request_node_lists(struct app *app, const struct node *n);
/* Runs the event loop, and requests one batch after another, until all nodes have confirmed that
 * node or one has not. So each server gets at most one request. */
void gate_read_node_lists(struct app *app, uint32_t node_id);
/* Returns the most serious temporary reason why the server must not be stopped yet, or NULL if
 * there is none. A node that has not answered since `lost_ms` is not temporary; 0: any node is.
 * Also requests the replies that the verdict v still lacks. */
const struct stop_reason *gate_transient_reason(struct app *app, const struct stop_verdict *v,
						int64_t lost_ms);
/* Returns how long --ok-to-stop and similar checks keep polling for replies that are still
 * missing. */
int64_t gate_wait_limit_ms(const struct app *app);
/* Returns NULL if any node answers; otherwise the connection error of one node. Sets *refused to
 * whether all nodes reject redoubt's login. */
const char *gate_unreachable_reason(const struct model *m, bool *refused);
/* Parses --to and --since. If one is invalid, prints the error and returns false. */
bool gate_parse_goal(const struct options *o, struct rejoin_goal *out);
/* Writes the text to standard output and frees it. Returns `status`, or the exit status for a write
 * error. */
int gate_print(struct buf *text, int status);

#endif
