/* Counts the Sentinels that can vote for the failover of a master. */
#ifndef FAILOVER_READINESS_VOTES_H
#define FAILOVER_READINESS_VOTES_H

#include "model/model.h"

struct votes {
	size_t known; /* number of Sentinels that count for the majority, including stale entries */
	/* Number of Sentinels that can vote: they respond and are not in TILT mode, or their peers
	 * report them as up. */
	size_t usable;
	size_t tilted;
	int64_t quorum; /* the highest quorum of any Sentinel; or FACT_UNKNOWN */
	/* Number of votes that a failover needs: the majority or the quorum, whichever is larger
	 * (sentinel.c:sentinelGetLeader). */
	size_t needed;
	size_t ckquorum_ok, ckquorum_bad;
	const struct sentinel_view *bad; /* a Sentinel whose CKQUORUM fails, or NULL */
};

/* Counts the Sentinels that can vote for a failover of the group. The Sentinels whose node ids are
 * in `gone` are treated as stopped. */
void readiness_count_votes(const struct model *m, const struct group *g, const uint32_t *gone,
			   size_t gone_count, int64_t now_ms, struct votes *out);
/* True if redoubt itself sees too few Sentinels for an automatic failover. */
bool group_lacks_votes(const struct model *m, const struct group *g);
/* Returns the prevailing CKQUORUM reply, or NULL. A Sentinel counts its dead peers until down-after
 * expires, so an OK becomes a failure if the group lacks votes. */
const struct ckquorum_facts *group_ckquorum_answering(const struct model *m, const struct group *g);

#endif
