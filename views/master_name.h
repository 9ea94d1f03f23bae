/* Names a master among those of all deployments: "us/billing", or "cache/A" for a shard. */
#ifndef VIEWS_MASTER_NAME_H
#define VIEWS_MASTER_NAME_H

#include "views/parts.h"

#define FULL_NAME_BYTES (2 * NAME_BYTES)
#define LETTERED_SHARDS 16 /* more go by their master's server */

/* The names of one deployment's masters. */
struct master_names {
	const struct model *model;
	const struct deployment *deployment;
	struct owned *owned; /* owned; NULL: its shards have no letters */
};

struct master_names master_names_of(const struct model *m, const struct deployment *d);
void master_names_free(struct master_names *names);
/* Writes the name of g, or for NULL that of the deployment. Returns the part after the slash. */
const char *master_name_write(const struct master_names *names, const struct group *g,
			      char out[static FULL_NAME_BYTES]);
/* Finds a master by its whole name, or by the last part: in that deployment, and else in any.
 * *count is the number of masters that fit. */
const struct group *master_by_name(const struct model *m, uint32_t deployment_id, const char *typed,
				   size_t *count);

#endif
