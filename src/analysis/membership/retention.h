/* The servers that remain members although nobody lists them, because they matter for the data. */
#ifndef MEMBERSHIP_RETENTION_H
#define MEMBERSHIP_RETENTION_H

#include "model/model.h"

/* How long redoubt waits for a dead server that no list can confirm. */
#define UNLISTED_WAIT_MS 3600000

/* Returns the group of n, or else the one whose master shares its history; or NULL. */
const struct group *retention_group(const struct model *m, const struct node *n);
/* True for a slot owner, an old master that was never demoted, and a possibly better copy. */
bool retention_keeps(const struct model *m, const struct node *n);

#endif
