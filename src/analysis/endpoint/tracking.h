/* Keeps the state of the client endpoints up to date. Only model_apply and model_tick use this.
 *
 * Two equal samples are a new destination; three changes without a stable run between them are
 * several servers. Run ids are matched to nodes whenever the topology changes. Problems,
 * outputs, dialogs and the probe only read the resulting state. */
#ifndef ENDPOINT_TRACKING_H
#define ENDPOINT_TRACKING_H

#include "model/endpoint/client_endpoint.h"

/* Adds a sample to its endpoint's sequence, and updates that endpoint. */
void apply_endpoint(struct model *m, const struct observation *obs);
/* Compares the destinations of e with the topology, and logs changes. */
void client_endpoint_update(struct model *m, struct client_endpoint *e);
void client_endpoints_update(struct model *m);
/* Records in the latest failover of e's master whether the endpoints have followed. */
void client_endpoint_update_timeline(struct model *m, const struct client_endpoint *e);

#endif
