/*
 * Can this master fail over now? The answer is a proof: each condition is unknown until there is
 * evidence for it or a reason against it, and the verdict is "yes" only if all are met.
 */
#ifndef FAILOVER_READINESS_H
#define FAILOVER_READINESS_H

#include "analysis/failover/forecast.h"
#include "analysis/health/problem.h"

#define READINESS_REASONS_MAX 12
/* verdict READY_YES: nothing against it, but worth knowing */
struct readiness_reason {
	struct problem problem;
	enum ready verdict;
	enum condition_id condition; /* that it counts against */
	char text[WITH_ADDRESSES(4, 180)];
};
struct condition {
	bool applies;     /* to this kind of deployment */
	enum ready state; /* READY_YES: met. READY_DOUBTFUL and READY_NO: unmet. */
	char evidence[WITH_ADDRESSES(1, 120)]; /* if it is met */
};
struct readiness {
	enum ready verdict;          /* the worst reason's */
	bool by_hand;                /* an operator's failover works, none comes by itself */
	bool is_managed;             /* such a set has a failover manager */
	bool is_plain;               /* a set that never has one by itself */
	bool running;                /* one is: no further one now, and that is no bad news */
	bool is_certain;             /* one comes, even if the new master would refuse writes */
	unsigned uncompared;         /* of any candidate: a set of enum uncompared (model/logins.h) */
	size_t reason_count;
	size_t lead;                 /* the reason that `text` has; reason_count: none */
	bool has_next;               /* the rules choose a replica, or one of several that are equal */
	uint32_t next_id;            /* that replica; 0: none for certain */
	char text[SENTENCE_BYTES]; /* one line: "failover ok: 3 of 3 Sentinels, 2 needed, 10.0.0.2:6379 next" */
	/* These stay the last members: they are not cleared, and only `reason_count` reasons are initialised. */
	struct condition conditions[CONDITION_COUNT];
	struct readiness_reason reasons[READINESS_REASONS_MAX];
};

/* After a crash now. A reason that stands only against an operator's command says so. */
void readiness_of(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *out);
/* Appends to r->text whom a manual failover would pick, if that differs. It costs a second forecast. */
void readiness_add_manual_choice(const struct model *m, const struct group *g, int64_t now_ms, struct readiness *r);
const char *ready_name(enum ready r); /* "yes" "unknown" "doubtful" "no" */
enum health ready_health(enum ready r);
/* Of the whole verdict. What is bad about a failover that runs is why it runs. */
enum health readiness_health(const struct readiness *r);
/* The verdict as it is said everywhere: "failover ok", "NO failover", "failover running". */
const char *ready_words(const struct readiness *r);
/* Returns what a verdict "yes" leaves out, as in "ACLs and masterauth"; "" for other verdicts. */
const char *readiness_uncompared(const struct readiness *r);
/* Returns the first reason of that kind, or NULL. */
const struct readiness_reason *readiness_reason(const struct readiness *r, enum problem_kind kind);
/* True if the reason that `text` has is of that kind. */
bool readiness_lead_is(const struct readiness *r, enum problem_kind kind);
/* Why nobody would replace the master; NULL: somebody may. That a failover runs already is no reason. */
const struct readiness_reason *readiness_blocker(const struct readiness *r);
/* True if the servers would promote a replica, whatever its data. A verdict "no" then means unsafe. */
bool readiness_elects(const struct readiness *r);
/* Sentinels keep retrying even without a candidate, so a running failover may be stuck too. */
bool readiness_is_stuck(const struct model *m, const struct group *g, const struct readiness *r);

/* --- the proof as a list (readiness_list.c) --- */

#define PROOF_LINES_MAX (CONDITION_COUNT + READINESS_REASONS_MAX)
struct proof_line {
	const char *name; /* of the condition; "" for a further reason, or one outside the conditions */
	enum ready state;
	enum problem_kind kind; /* of a reason; else PROBLEM_NONE */
	const char *text;       /* borrowed from the readiness */
};
/* Lists each condition with its evidence or its reasons, and then the other reasons. Returns the count. */
size_t readiness_list(const struct readiness *r, struct proof_line out[static PROOF_LINES_MAX]);
/* The verdict above that list, with the phase of a running failover. */
const char *readiness_heading(const struct readiness *r);
const char *condition_name(enum condition_id id);

#endif
