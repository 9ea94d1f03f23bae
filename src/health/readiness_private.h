/* Internal interface of the files that decide whether a master can fail over. */
#ifndef HEALTH_READINESS_PRIVATE_H
#define HEALTH_READINESS_PRIVATE_H

#include "health/readiness.h"

/* The context of one evaluation of a master. The reasons are collected in r. */
struct weighing {
	const struct model *m;
	const struct deployment *d;
	const struct group *g;
	int64_t now_ms;
	struct readiness *r;
	struct forecast f; /* for a crash; for a manual failover in standalone replication */
};

/*
 * Adds a reason against a failover. Its severity is that of its row, or p.ready if that is worse.
 * said is the value of {said} in its text, or NULL.
 */
void readiness_against(struct weighing *w, struct problem p, const char *said);
/* Calls readiness_against with a problem built from the given initializers, the kind first. */
#define AGAINST(w, said, ...) readiness_against(w, (struct problem){.kind = __VA_ARGS__}, said)

struct votes {
	size_t known;  /* voters: every Sentinel ever known, including stale entries */
	size_t usable; /* responding and not in TILT, or reported as up by their peers */
	size_t tilted;
	int64_t quorum; /* the highest quorum of any Sentinel; or FACT_UNKNOWN */
	size_t needed;  /* votes needed: sentinel.c:sentinelGetLeader */
	size_t ckquorum_ok, ckquorum_bad;
	const struct sentinel_view *bad; /* a Sentinel whose CKQUORUM fails */
};

/* --- readiness_votes.c --- */
/* Counts the Sentinels' votes. The nodes in `gone` do not count as usable. */
void readiness_count_votes(const struct model *m, const struct group *g, const uint32_t *gone,
			   size_t gone_count, int64_t now_ms, struct votes *out);
void readiness_judge_votes(struct weighing *w, const struct votes *v);
/* Adds the reasons that follow from a running or recent failover. */
void readiness_judge_last(struct weighing *w);
/* Checks whether a majority of the cluster's masters can vote, and writes their number into who. */
void readiness_judge_cluster(struct weighing *w, char *who, size_t size);

#endif
