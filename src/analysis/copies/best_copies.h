/* Remembers each group's best copy, for an output that shows it beside every member. */
#ifndef COPIES_BEST_COPIES_H
#define COPIES_BEST_COPIES_H

#include "analysis/copies/copies.h"

/* Starts zeroed, and is valid until the model changes. */
struct best_copies {
	uint32_t *node_ids; /* by group id; 0: not searched yet */
	size_t cap;
};

/* Returns copy_best(m, n), but searches each group only once. */
struct copy best_copies_get(struct best_copies *b, const struct model *m, const struct node *n);
void best_copies_free(struct best_copies *b);

#endif
