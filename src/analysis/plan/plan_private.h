/* Planner internals. Each part adds draft steps, and plan.c sorts and merges them. */
#ifndef PLAN_PLAN_PRIVATE_H
#define PLAN_PLAN_PRIVATE_H

#include "analysis/copies/overwrite.h"
#include "analysis/plan/plan_text.h"

struct form_row {
	enum plan_kind kind;
	const char *action; /* the action that can carry it out */
	bool is_typed;      /* the text names the action's : command */
	const char *text, *brief, *reason, *question;
	enum operator_answer answers[PLAN_ANSWERS_MAX];
};

const struct form_row *form_row(enum plan_form form);

/* A server's availability, ordered by the effort needed to use it. */
enum standing {
	STANDING_RUNNING,
	STANDING_LOADING,
	STANDING_STOPPED,
	STANDING_OPAQUE, /* not known to be down, but redoubt cannot query it */
	STANDING_HUNG,
	STANDING_SILENT,
	STANDING_OFF,  /* by the operator's answer, and its host is still silent */
	STANDING_GONE, /* by the operator's answer, or replaced by a new server */
};

enum standing standing_of(const struct model *m, const struct node *n);

/* A step for one server. */
struct draft {
	enum plan_form form;
	enum plan_phase phase;
	unsigned depth; /* the number of steps that must come first */
	size_t order;
	struct plan_server server;
	struct problem about;
};

struct planner {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	struct problems problems;
	struct draft *drafts;
	size_t count, cap;
	bool *is_handled;     /* by the place in d: a step already brings that server back */
	bool needs_sentinels; /* a promotion waits for one */
	bool holds_sentinels; /* more of them would promote a worse copy, or undo a promotion */
};

/* Steps for one group that must be done in order. A copy of it continues independently. */
struct chain {
	struct planner *p;
	const struct group *g; /* may be NULL */
	enum plan_phase phase;
	unsigned depth;
};

/* Adds a step that later ones need not wait for. The result is valid until the next one. */
struct draft *chain_add(const struct chain *c, enum plan_form form, const struct node *n,
			const struct node *target);
/* Adds a step that later ones wait for. */
struct draft *chain_then(struct chain *c, enum plan_form form, const struct node *n,
			 const struct node *target);
/* Returns a problem of that kind in the chain's group, or NULL. With n, it must be about n. */
const struct problem *chain_problem(const struct chain *c, enum problem_kind kind,
				    const struct node *n);
/* Marks n as handled. Returns false if it was already. */
bool planner_claim(struct planner *p, const struct node *n);

/* --- plan_master.c --- */
void plan_recovery(struct planner *p, const struct group *g);

/* --- plan_promotion.c --- */
/* Makes n, which runs by then, the master in place of one that is down. */
void plan_promotion(struct chain *c, const struct node *n);
/* Asks about the silent servers if they may still serve clients. */
void plan_partial_view(struct chain *c, const struct node *candidate);
/* True if SENTINEL FAILOVER would promote a server that has all the data of n. */
bool sentinels_would_keep(const struct chain *c, const struct node *n);

/* --- plan_members.c --- */
/* True if a resync from `master` may destroy data on n of which there is no backup. */
bool is_at_risk(const struct chain *c, const struct node *n, const struct node *master);
/* True if n was backed up, but may still accept writes, also from clients that are cut off with it. */
bool may_outgrow_backup(const struct model *m, const struct node *n);
/* Announces with the step that n resyncs from `master`, unless that is known to be harmless. */
void state_loss(const struct chain *c, struct draft *step, const struct node *n,
		const struct node *master);
/* Plans the return of a target of which nothing is known. Returns false for any other server. */
bool plan_stranger(struct planner *p, const struct node *n);
/* Makes n a replica of `master`, which may be NULL for a Sentinel or a cluster node. */
void plan_rejoin(struct chain c, const struct node *n, const struct node *master);
void plan_replica_count(struct chain c, const struct node *master);

/* --- plan_problems.c --- */
/* Adds the steps for problems and causes that need no choice between copies. Call it last. */
void plan_problems(struct planner *p);
/* True if the fix needs access to the hosts, or changes the topology. */
bool problem_needs_provider(const struct problem *p);
/* True if `master` is known to have all the data of n after a restart. */
bool restarts_with_all_of(const struct model *m, const struct node *master, const struct node *n);

#endif
