/* Fills a consent (consent.h) from the model. */
#ifndef CONSENT_CONSENT_MODEL_H
#define CONSENT_CONSENT_MODEL_H

#include "actions/consent/consent.h"
#include "model/model.h"

/* Returns an empty consent. Free it with free(). */
struct consent *consent_new(void);
/*
 * Adds a node as it was last seen, unless it is listed already. Returns its index, or CONSENT_NONE if
 * there is no such node or no room.
 */
size_t consent_add(struct consent *c, const struct model *m, uint32_t node_id);
/* The same for the master that is replaced. If it never answered, `replica_id` tells its stream. */
void consent_add_old_master(struct consent *c, const struct model *m, uint32_t node_id,
			    uint32_t replica_id);
/* Adds the members and Sentinels that have joined the group. Only their data can identify them. */
void consent_add_newcomers(struct consent *c, const struct model *m, const struct group *g);
/* Takes each server's latest report from the model. */
void consent_observe(struct consent *c, const struct model *m, uint32_t group_id);
/* Stores a report of the server NEWCOMER_ID from its open connection. The first one lists it. */
void consent_report_newcomer(struct consent *c, const struct endpoint *addr,
			     const struct server_report *report);
/* Call when that connection has ended. */
void consent_lose_newcomer(struct consent *c);
/* Returns the index of a node, or CONSENT_NONE. */
size_t consent_find(const struct consent *c, const struct model *m, uint32_t node_id);

#endif
