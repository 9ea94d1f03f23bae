/*
 * The recovery plan: the ordered steps from the present state of a deployment to a healthy one, and
 * what must not be done yet. It is the only source of advice on starting, stopping, promoting,
 * repointing and forgetting servers. Other advice stays in problem_kinds.h, and becomes a step.
 *
 * The plan keeps no progress. It is derived from the problems, the causes, the copies and the
 * operator's answers, so a step disappears when its effect is observed, whoever acted.
 * plan_text.h formats the steps.
 */
#ifndef PLAN_PLAN_H
#define PLAN_PLAN_H

#include "analysis/health/problem.h"

/* X(id, name in JSON) */
#define PLAN_KINDS(X)                                                                              \
	X(WAIT, "wait")                                                                            \
	X(RECONNECT, "reconnect")                                                                  \
	X(BACKUP, "backup")                                                                        \
	X(KEEP_WRITES, "keep-writes")                                                              \
	X(STOP, "stop")                                                                            \
	X(START, "start")                                                                          \
	X(PROMOTE, "promote")                                                                      \
	X(REPLICATE, "replicate")                                                                  \
	X(REPOINT, "repoint")                                                                      \
	X(MEET, "meet")                                                                            \
	X(FORGET, "forget")                                                                        \
	X(ASSIGN_SLOTS, "assign-slots")                                                            \
	X(ADD_REPLICA, "add-replica")                                                              \
	X(RESTORE, "restore")                                                                      \
	X(FIX, "fix")                                                                              \
	X(CONFIRM, "confirm")

enum plan_kind {
#define X(id, name) PLAN_##id,
	PLAN_KINDS(X)
#undef X
};

enum plan_phase { PLAN_PROTECT, PLAN_WRITES, PLAN_REDUNDANCY, PLAN_CLEANUP };

/* A variant of a kind, with its own reason and commands. */
enum plan_form {
#define FORM(id, ...) id,
#include "analysis/plan/plan_forms.h"
#undef FORM
};

/* A server that a step applies to. Unused ids are 0. */
struct plan_server {
	enum plan_form form; /* differs from the step's only in STEP_BACK_UP_ALL */
	uint32_t node_id, group_id;
	uint32_t target_id; /* the master that it joins, or the server that the reason names */
	/* The step can replace the copy on lost_id with that on kept_id. */
	uint32_t lost_id, kept_id;
	uint32_t fallback_id;        /* the best copy without this server */
	uint32_t sentinel_id;        /* starts with this server, because their whole host is down */
	struct expectation expected; /* of a wait; one that is not ready yet may lack a deadline */
	unsigned kept_files;         /* of a start: the enum kept_files to keep first; 0: none */
	bool has_own_data;           /* giving it up may lose data */
	bool lost_may_be_ahead;      /* lost_id may have replicated more than anybody has seen */
	bool withholds_steps;        /* the plan leaves out steps until this question is answered */
};

#define PLAN_WAITS_MAX 8

struct plan_step {
	enum plan_kind kind;
	enum plan_form form;
	enum plan_phase phase;
	bool is_ready;                                /* no other step must come first */
	size_t waits_for[PLAN_WAITS_MAX], wait_count; /* indices of the steps just before it */
	/* The first server and its group, on which a dialog opens; for PLAN_FIX, the problem. */
	struct problem about;
	const struct plan_server *servers; /* equal steps are folded into one */
	size_t server_count;
};

struct recovery_plan {
	uint64_t change; /* of the model, when the plan was derived */
	int64_t at_ms;
	size_t step_count, hold_count;
	size_t problem_count;          /* the distinct problems that it was derived from */
	const struct plan_step *holds; /* what must not be done yet */
	struct plan_step steps[];      /* the first one is ready */
};

/* The result is cached in d, and valid until the next call with another model state or time. */
const struct recovery_plan *recovery_plan_of(const struct model *m, const struct deployment *d,
					     int64_t now_ms);
/* Finds the next step that helps against p. Returns false if there is none. */
bool plan_step_for(const struct recovery_plan *plan, const struct problem *p,
		   struct plan_step *out);
/* Returns what a step waits for at its slowest server. It has no actor unless the step is a wait. */
struct expectation plan_step_expectation(const struct model *m, const struct plan_step *step,
					 int64_t now_ms);
/* Returns the step as it applies to one of its servers. */
struct plan_step plan_step_at(const struct plan_step *step, size_t index);
/*
 * If g's master has refused writes, has a lower min-replicas-to-write than its replicas now, and
 * enough of them are in sync, returns their value; else 0.
 */
int64_t min_replicas_to_restore(const struct model *m, const struct group *g);
const char *plan_kind_name(enum plan_kind kind);
const char *plan_phase_name(enum plan_phase phase);

#endif
