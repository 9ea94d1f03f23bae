/* Counts the Sentinels that can vote for the failover of a master. */
#ifndef FAILOVER_READINESS_VOTES_H
#define FAILOVER_READINESS_VOTES_H

#include "model/model.h"

struct votes {
	size_t known;  /* voters: every Sentinel ever known, including stale entries */
	size_t usable; /* responding and not in TILT, or reported as up by their peers */
	size_t tilted;
	int64_t quorum; /* the highest quorum of any Sentinel; or FACT_UNKNOWN */
	size_t needed;  /* votes needed: sentinel.c:sentinelGetLeader */
	size_t ckquorum_ok, ckquorum_bad;
	const struct sentinel_view *bad; /* a Sentinel whose CKQUORUM fails */
};

/* Counts the Sentinels' votes. The nodes in `gone` do not count as usable. */
void readiness_count_votes(const struct model *m, const struct group *g, const uint32_t *gone,
			   size_t gone_count, int64_t now_ms, struct votes *out);

#endif
