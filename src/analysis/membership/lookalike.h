/*
 * Decides when the operator must say whether two deployments are one. They look alike
 * (model/plan/relation.h), both have a running master or one has only a stopped one, and one lacks
 * a member that the other's master could be. That is a split brain if they are one, and harmless if they are not.
 */
#ifndef MEMBERSHIP_LOOKALIKE_H
#define MEMBERSHIP_LOOKALIKE_H

#include "model/model.h"

struct lookalike {
	const struct node *master; /* of the other deployment; NULL: there is no doubt */
	bool lacks_member;         /* this group does, and not only the other one */
	bool is_larger;            /* this group has more running servers and Sentinels */
};

/* Returns the lookalike with the most running servers. g may be NULL. */
struct lookalike lookalike_of(const struct model *m, const struct group *g);
/*
 * True while advice that would build up g must wait for the answer: g is not the larger side.
 * If g is NULL, the advice concerns all of d, as its Sentinels do.
 */
bool lookalike_withholds(const struct model *m, const struct deployment *d, const struct group *g);

#endif
