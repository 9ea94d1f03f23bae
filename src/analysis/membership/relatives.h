/*
 * A relative of a group is a running master that shares a replication id with one of its members
 * (model/replication/shared_history.h), or has taken its last replica. It may have replaced the
 * group's master, so no advice makes a master beside it. It may also be a restored backup for another
 * purpose, so it never changes the membership.
 * Configuration sections, separate Sentinels and the answer `separate` keep two groups apart.
 */
#ifndef MEMBERSHIP_RELATIVES_H
#define MEMBERSHIP_RELATIVES_H

#include "model/model.h"

/*
 * Returns the relative with the best data, other than g's master and `except`; or NULL. Both may be
 * NULL. The relative may have fallen silent since.
 */
const struct node *group_relative(const struct model *m, const struct group *g,
				  const struct node *except);
/* True if the relative is a member of g, or the operator has answered `same`. */
bool relative_belongs_to(const struct model *m, const struct group *g, const struct node *relative);
/* True if two related masters are one deployment by a configuration section or an answer. */
bool relatives_are_declared(const struct model *m, const struct node *a, const struct node *b);
/*
 * Returns the master beside which n is reported as the second one, or NULL. The two are declared
 * as one deployment, or are standalone and both take clients' writes.
 */
const struct node *relative_in_conflict(const struct model *m, const struct node *n);
/* True for a standalone master with a relative, whose next polls may show such a conflict. */
bool relative_may_conflict(const struct model *m, const struct node *n);

#endif
