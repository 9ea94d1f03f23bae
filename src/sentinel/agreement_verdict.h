/*
 * Summarizes whether the Sentinels of a master agree, and finds stale entries ("ghosts"): nodes
 * that they still list although nobody can reach them.
 */
#ifndef SENTINEL_AGREEMENT_VERDICT_H
#define SENTINEL_AGREEMENT_VERDICT_H

#include "base/endpoint.h"
#include "sentinel/agreement.h"

struct agreement {
	bool known;                   /* at least one Sentinel responds */
	bool agree;                   /* the responding Sentinels agree in every binding field */
	size_t answering, dissenting; /* numbers of Sentinels */
	bool passing;                 /* a failover of the last seconds explains all differences */
	/*
	 * Sentinels name two masters, or two nodes report the master role. Never set together with
	 * `passing`.
	 */
	bool split_brain;
	bool two_named; /* split_brain because Sentinels name two masters */
	int64_t split_since_ms;
	uint32_t sentinel_id; /* node id of the dissenting Sentinel that `text` names; 0: none */
	int64_t since_ms;     /* start of the difference in `text`; 0 while all agree */
	/* The worst difference; "switching: ..." if passing; "" if all agree. */
	char text[WITH_ADDRESSES(4, 200)];
};

void agreement_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct agreement *out);

/* A stale entry: a Sentinel or replica that is still listed, but that nobody can reach. */
struct stale_entry {
	uint32_t node_id;
	bool is_sentinel;
	uint32_t listed_by[8]; /* node ids of the Sentinels that list it */
	size_t listed_count;   /* may exceed the size of listed_by */
	int64_t since_ms;      /* unreachable at least since this time; 0: unknown */
};
/*
 * agreement_stale_entries stores at most max stale entries and returns their number. A node counts if a
 * Sentinel lists it, and it has been down for that Sentinel and for redoubt for at least
 * STALE_ENTRY_AFTER_MS, by the clock of either.
 */
#define STALE_ENTRY_AFTER_MS 60000
size_t agreement_stale_entries(const struct model *m, const struct group *g, int64_t now_ms,
			       struct stale_entry *out, size_t max);
/* The advice on how to remove a stale entry safely. */
#define STALE_ENTRY_ADVICE                                                                         \
	"SENTINEL RESET, one Sentinel after the other, so that most of them know the master at "   \
	"any time"

#endif
