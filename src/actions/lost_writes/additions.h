/* Finds the members that a replicated write may add to its keys. */
#ifndef LOST_WRITES_ADDITIONS_H
#define LOST_WRITES_ADDITIONS_H

#include "actions/lost_writes/deletions.h"

struct additions {
	unsigned kinds; /* bits of enum item_kind; never ITEM_KEY */
	/* If the write names its members: `count` arguments from index `first` on, `step` apart. */
	size_t first, count, step;
};

struct additions additions_of(const struct key_rules *rules, const struct buffered_write *w);

#endif
