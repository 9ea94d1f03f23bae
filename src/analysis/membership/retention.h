/*
 * The servers that remain members although nobody lists them, because they matter for the data.
 *
 * A server stays if it claims slots that nobody has taken, may have a better copy than the master,
 * or was last seen as master. The answer gone releases it. A new replica also releases an old
 * master, except a target under Sentinels. A server that is in no group stays for an hour at most.
 */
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
