/* Between the files that judge whether a master can fail over. */
#ifndef HEALTH_READINESS_PRIVATE_H
#define HEALTH_READINESS_PRIVATE_H

#include "health/readiness.h"

/* One look at a master; the reasons are collected in r. */
struct weighing {
	const struct model *m;
	const struct deployment *d;
	const struct group *g;
	int64_t now_ms;
	struct readiness *r;
	struct forecast f; /* of a crash; of a plain set by hand */
};

/* Adds a reason, as bad as its row says; p.ready may only be worse. said: what {said} in its words stands for, or NULL. */
void readiness_against(struct weighing *w, struct problem p, const char *said);
/* The same for the members of a problem, of which the kind comes first. */
#define AGAINST(w, said, ...) readiness_against(w, (struct problem){.kind = __VA_ARGS__}, said)

struct votes {
	size_t known;  /* voters: every Sentinel ever known, ghosts as well */
	size_t usable; /* answer redoubt and are not in TILT, or are up by their peers' word */
	size_t tilted;
	int64_t quorum; /* the highest that one has; FACT_UNKNOWN */
	size_t needed;  /* of the votes: sentinel.c:sentinelGetLeader */
	size_t ckquorum_ok, ckquorum_bad;
	const struct sentinel_view *bad; /* one that says no */
};

/* --- readiness_votes.c --- */
/* Usable are those that are left without the nodes in `gone`. */
void readiness_count_votes(const struct model *m, const struct group *g, const uint32_t *gone,
			   size_t gone_count, int64_t now_ms, struct votes *out);
void readiness_judge_votes(struct weighing *w, const struct votes *v);
/* A failover that runs, or one that ended a moment ago. */
void readiness_judge_last(struct weighing *w);
/* Writes how many masters of a cluster can vote. */
void readiness_judge_cluster(struct weighing *w, char *who, size_t size);

#endif
