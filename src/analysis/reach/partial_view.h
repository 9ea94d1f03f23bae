/*
 * Decides whether redoubt may be on the small side of a partition. A timeout does not prove that a
 * server is down. The silent servers may be serving clients if they could form a majority, or include
 * a standalone master, or a cluster master that a peer still reaches. A promotion or demotion on this
 * side would discard their writes, so redoubt then advises none.
 */
#ifndef REACH_PARTIAL_VIEW_H
#define REACH_PARTIAL_VIEW_H

#include "model/model.h"

#define PARTIAL_VIEW_WARNING                                                                       \
	"CHECK FIRST: the silent servers may still work. Proceed only if applications cannot "     \
	"reach them"
#define PARTIAL_VIEW_LOSS                                                                          \
	"if the silent servers work, ALL their writes from the split until it heals"

/* With g NULL, true if that holds for any group of d. d may be NULL. */
bool view_is_partial(const struct model *m, const struct deployment *d, const struct group *g);

#endif
