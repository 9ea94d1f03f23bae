/* Internal interface of the files that decide whether a master can fail over. */
#ifndef FAILOVER_READINESS_PRIVATE_H
#define FAILOVER_READINESS_PRIVATE_H

#include "failover/readiness.h"
#include "failover/readiness_votes.h"

/* The context of one evaluation of a master. The reasons are collected in r. */
struct readiness_ctx {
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
void readiness_add_reason(struct readiness_ctx *w, struct problem p, const char *said);
/* Calls readiness_add_reason with a problem built from the given initializers, the kind first. */
#define READINESS_REASON(w, said, ...)                                                             \
	readiness_add_reason(w, (struct problem){.kind = __VA_ARGS__}, said)

/* --- readiness_votes.c --- */
void readiness_check_votes(struct readiness_ctx *w, const struct votes *v);
/* Adds the reasons that follow from a running or recent failover. */
void readiness_check_last_failover(struct readiness_ctx *w);
/* Checks whether a majority of the cluster's masters can vote, and writes their number into who. */
void readiness_check_cluster(struct readiness_ctx *w, char *who, size_t size);

#endif
