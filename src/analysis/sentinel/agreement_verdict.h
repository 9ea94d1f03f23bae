/*
 * Summarizes whether the Sentinels of a master agree, and finds stale entries: nodes that they
 * still list although nobody can reach them.
 */
#ifndef SENTINEL_AGREEMENT_VERDICT_H
#define SENTINEL_AGREEMENT_VERDICT_H

#include "base/endpoint.h"
#include "model/sentinel/agreement.h"

struct agreement {
	bool known; /* at least one Sentinel responds */
	/* The responding Sentinels agree on the master, the epoch and the failover settings. */
	bool agree;
	size_t answering, dissenting; /* numbers of Sentinels that respond, and that disagree */
	/* The differences are temporary: a failover in the last seconds explains all of them. */
	bool passing;
	/*
	 * True if the Sentinels report different masters, or two nodes report the master role.
	 * Never true for temporary differences during a failover (`passing`).
	 */
	bool split_brain;
	bool masters_differ; /* the split brain is that Sentinels report different masters */
	int64_t split_since_ms;
	uint32_t sentinel_id; /* node id of the disagreeing Sentinel that `text` names; 0: none */
	int64_t since_ms;     /* when the reported disagreement began; 0 while all agree */
	/*
	 * Describes the worst disagreement; "" if all Sentinels agree. The text starts with
	 * "switching:" if a failover explains the disagreement.
	 */
	char text[WITH_ADDRESSES(4, 200)];
};

void agreement_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct agreement *out);

/* A stale entry: a Sentinel or replica that is still listed, but that nobody can reach. */
struct stale_entry {
	uint32_t node_id;
	bool is_sentinel;
	uint32_t listed_by[8]; /* node ids of the Sentinels that list it */
	/* Number of Sentinels that list the node; may exceed the capacity of listed_by. */
	size_t listed_count;
	int64_t since_ms; /* unreachable at least since this time; 0: unknown */
};
/* A node that a Sentinel still lists becomes a stale entry after it has been down for this long. */
#define STALE_ENTRY_AFTER_MS 60000
/*
 * Stores at most max stale entries, and returns their number. An entry is stale if a Sentinel lists
 * a node that neither this Sentinel nor redoubt can reach. One of the two must have seen the node
 * down for at least STALE_ENTRY_AFTER_MS, unless it is obsolete (analysis/replication/obsolete.h)
 * or the operator has answered gone.
 */
size_t agreement_stale_entries(const struct model *m, const struct group *g, int64_t now_ms,
			       struct stale_entry *out, size_t max);
/* The advice on how to remove a stale entry safely. */
#define STALE_ENTRY_ADVICE                                                                         \
	"SENTINEL RESET, one Sentinel after the other, so that most of them know the master at "   \
	"any time"

#endif
