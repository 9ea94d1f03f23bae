/*
 * Marks a group whose switchover an earlier process left unfinished, according to its journal
 * (switchover/unfinished_report.h).
 */
#ifndef SWITCHOVER_UNFINISHED_SWITCHOVER_H
#define SWITCHOVER_UNFINISHED_SWITCHOVER_H

#include "model/model.h"

bool group_has_unfinished_switchover(const struct model *m, const struct group *g);
/* Returns the wall clock time at which that switchover started; 0: there is none. */
int64_t group_unfinished_switchover_wall_ms(const struct model *m, const struct group *g);
/* Applies an ACTION_UNFINISHED observation about n. */
void apply_unfinished_switchover(struct model *m, const struct action_facts *a, struct node *n);

#endif
