/* Passes the operator's number of replicas to the model (analysis/replication/redundancy.h). */
#ifndef ALERT_WANTED_REPLICAS_H
#define ALERT_WANTED_REPLICAS_H

#include <stdbool.h>

#include "base/buf.h"

struct action;
struct app;

/* Applies the configuration to new groups. */
void wanted_replicas_configure(struct app *app);
/* Accepts the current number of healthy replicas of the master or deployment `name`. `target` is a
 * member of the deployment, or "". Writes the result or the reason for a refusal into `out`;
 * nothing if the name is unknown. */
bool wanted_replicas_accept(struct app *app, const char *name, const char *target, struct buf *out);
/* The same for the confirmed dialog of :accept-replicas, which gets the result. */
void wanted_replicas_confirm(struct app *app, struct action *a);

#endif
