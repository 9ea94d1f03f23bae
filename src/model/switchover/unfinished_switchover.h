/* Tracks which replication groups have a switchover that an earlier redoubt process left
 * unfinished. The reports come from journal files (app/switchover/journal_scan.c). */
#ifndef SWITCHOVER_UNFINISHED_SWITCHOVER_H
#define SWITCHOVER_UNFINISHED_SWITCHOVER_H

#include "model/model.h"

bool group_has_unfinished_switchover(const struct model *m, const struct group *g);
/* Returns the wall clock time at which the group's unfinished switchover started; 0: there is
 * none. */
int64_t group_unfinished_switchover_wall_ms(const struct model *m, const struct group *g);
/* Updates the model from a report (ASK_UNFINISHED) that n's group has, or no longer has, an
 * unfinished switchover. */
void apply_unfinished_switchover(struct model *m, struct node *n, int64_t wall_ms);

#endif
