/* Internal interface of the files that decide whether a master can fail over. */
#ifndef FAILOVER_READINESS_PRIVATE_H
#define FAILOVER_READINESS_PRIVATE_H

#include "analysis/failover/readiness.h"
#include "analysis/failover/readiness_votes.h"

/* The context for checking whether one master can fail over. `r` collects the reasons why not. */
struct readiness_ctx {
	const struct model *m;
	const struct deployment *d;
	const struct group *g;
	int64_t now_ms;
	struct readiness *r;
	enum condition_id condition;       /* the one that is being checked */
	enum ready worst[CONDITION_COUNT]; /* of the reasons against each */
	char voters[80];                   /* for the summary: "3 of 3 Sentinels up, 2 needed" */
	/* The forecast of which replica is promoted after a crash. In standalone replication it is
	 * the forecast for a manual failover. This stays the last member. */
	struct forecast f;
};

/* Adds problem p to the reasons why a failover may not work. Its severity is the default for its
 * kind, or p.ready if that is worse. `said` replaces the placeholder {said} in the problem's text,
 * and may be NULL. */
void readiness_add_reason(struct readiness_ctx *w, struct problem p, const char *said);
/* Adds a reason why a failover may not work. The variable arguments initialize a struct problem,
 * starting with its kind. */
#define READINESS_REASON(w, said, ...)                                                             \
	readiness_add_reason(w, (struct problem){.kind = __VA_ARGS__}, said)

/* Adds a reason in its own words. They follow the address of n, which may be NULL. */
void readiness_object(struct readiness_ctx *w, enum ready verdict, const struct node *n,
		      const char *fmt, ...) __attribute__((format(printf, 4, 5)));
/* Adds the problems that hinder a failover, or else all of them, and frees the list. */
void readiness_take_problems(struct readiness_ctx *w, struct problems *list, bool all);
/* States the evidence for the current condition, which is met unless there is a reason against it. */
void readiness_prove(struct readiness_ctx *w, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* --- readiness_votes.c: the voters reach each other --- */
void prove_sentinel_voters(struct readiness_ctx *w);
void prove_cluster_voters(struct readiness_ctx *w);
/* Checks whether a running or recent failover would block or delay the next one, and adds the
 * reasons to w->r. */
void readiness_check_last_failover(struct readiness_ctx *w);

/* --- readiness_candidate.c --- */
void prove_sentinel_candidate(struct readiness_ctx *w);
void prove_cluster_candidate(struct readiness_ctx *w);
void prove_standalone_candidate(struct readiness_ctx *w);

void prove_data(struct readiness_ctx *w);

void prove_writes(struct readiness_ctx *w);

#endif
