/*
 * Compares the functions (FUNCTION LOAD) of a cluster's masters. Neither the cluster bus nor a slot
 * migration carries them. INFO has only their number, so equal numbers prove nothing.
 */
#ifndef CLUSTER_FUNCTIONS_H
#define CLUSTER_FUNCTIONS_H

#include "model/model.h"

/* Returns the responding master with slots that has the most functions; NULL if none has any. */
const struct node *functions_source(const struct model *m, uint32_t deployment_id);
/* True if n has fewer functions than `source`, which may be NULL. */
bool functions_are_missing(const struct node *n, const struct node *source);
/* Writes which functions n lacks, and what that means for clients. Returns out. */
char *functions_missing_text(const struct model *m, const char *name, const struct node *n,
			     const struct node *source, char out[static SENTENCE_BYTES]);

#endif
