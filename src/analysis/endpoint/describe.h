/* Describes a client endpoint for the screen, events and reports. */
#ifndef ENDPOINT_DESCRIBE_H
#define ENDPOINT_DESCRIBE_H

#include "model/endpoint/client_endpoint.h"

#define ENDPOINT_WAIT_TEXT "waiting for the endpoint to lead to the new master"

/* Writes "leads to replica 10.0.0.1:6379". Returns out. */
char *client_endpoint_predicate(const struct model *m, const struct client_endpoint *e,
				char out[static SENTENCE_BYTES]);
/* Writes "endpoint db:6379 leads to replica 10.0.0.1:6379". Returns out. */
char *client_endpoint_sentence(const struct model *m, const struct client_endpoint *e,
			       char out[static SENTENCE_BYTES]);
/*
 * True if e is shown for this deployment. A target that leads to no server is shown as a node
 * instead.
 */
bool client_endpoint_is_listed(const struct client_endpoint *e, uint32_t deployment_id);
/*
 * Returns the last measured time from a promotion in the group until its endpoints followed, or
 * FACT_UNKNOWN.
 */
int64_t group_endpoint_delay_ms(const struct model *m, uint32_t group_id);

#endif
