/* Whether the Sentinels of a master agree, in one sentence, and whom they list though nobody reaches it. */
#ifndef VERDICT_AGREEMENT_VERDICT_H
#define VERDICT_AGREEMENT_VERDICT_H

#include "episodes/agreement.h"

struct agreement {
	bool known;                   /* at least one Sentinel was heard */
	bool agree;                   /* in every binding field, of those that answer */
	size_t answering, dissenting; /* Sentinels */
	bool passing;     /* all of it is what a failover of the last seconds explains */
	bool split_brain; /* two masters are named, or two nodes say master of themselves; never
				  * while that passes */
	bool two_named;   /* the first of the two */
	int64_t split_since_ms;
	uint32_t sentinel_id; /* node: whom text names as the one that differs; 0: nobody */
	int64_t since_ms;     /* of what text says; 0 while all agree */
	char text[200]; /* the worst of it in words, "switching: ..." while it passes; "" while
				  * all agree */
};

void agreement_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct agreement *out);

/* A Sentinel or replica that is still listed, but that nobody can reach. */
struct ghost {
	uint32_t node_id;
	bool is_sentinel;
	uint32_t listed_by[8]; /* Sentinels */
	size_t listed_count;   /* all of them */
	int64_t since_ms;      /* unreachable since, as far as is known; 0 unknown */
};
/* Fills at most max; returns how many were filled. A node counts as a ghost when it is listed by some
 * Sentinel, is down for those that list it and for redoubt, for at least GHOST_AFTER_MS by redoubt's or
 * the Sentinel's clock. */
#define GHOST_AFTER_MS 60000
size_t agreement_ghosts(const struct model *m, const struct group *g, int64_t now_ms,
			struct ghost *out, size_t max);
/* What clears a ghost, and how without harm. */
#define GHOST_CURE                                                                                 \
	"SENTINEL RESET, one Sentinel after the other, so that most of them know the master at "   \
	"any time"

#endif
