/* Planner internals. Each part adds draft steps, and plan_chain.c sorts and merges them. */
#ifndef PLAN_PLAN_PRIVATE_H
#define PLAN_PLAN_PRIVATE_H

#include "base/arena.h"
#include "analysis/copies/overwrite.h"
#include "analysis/plan/plan_text.h"
#include "analysis/plan/precondition.h"
#include "analysis/state/group_state.h"

/* A running server may close its connections, so a closed one proves nothing for this time. */
#define RECONNECTS_WITHIN_MS 2000

struct form_row {
	enum plan_kind kind;
	enum precondition when;
	const char *action; /* the action that can carry it out */
	bool is_typed;      /* the text names the action's : command */
	bool is_hold;
	bool is_last; /* a last resort: it is listed last among the steps that restore writes */
	enum plan_form overdue;   /* the check that replaces a wait after its deadline */
	unsigned needs, provides; /* enum gate */
	const char *text, *brief, *line, *reason, *question;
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

/* Conditions that order the steps of different chains: a step that needs one waits for its providers. */
enum gate {
	GATE_VIEW = 1 << 0,      /* the silent servers are known not to serve clients */
	GATE_SENTINEL = 1 << 1,  /* a Sentinel runs */
	GATE_CANDIDATE = 1 << 2, /* the group's Sentinels can promote a replica */
	GATE_VOTE =
	    1 << 3, /* more Sentinels would neither elect a worse copy, nor undo a promotion */
	GATE_SETTLED = 1 << 4, /* a majority that has just formed has held its elections */
	GATE_RESYNC = 1 << 5,  /* the group's replicas may resync */
	GATE_HOST = 1 << 6,    /* the host of the provider's `isolated` server may return */
	GATE_TWIN = 1 << 7, /* the group's running servers are backed up, and may cover this copy */
	GATE_JOINED = 1 << 8, /* the cluster's nodes know each other */
	GATE_MEMBERS =
	    1 << 9, /* the members are back; a step that needs this cannot be done without */
};

/* A list of drafts. Lists share their tails, so a chain can be copied. */
struct wait {
	struct draft *draft;
	const struct wait *next;
};

/* A step for one server. */
struct draft {
	struct plan_server server;
	struct problem about;
	enum plan_phase phase;
	const struct wait *waits;
	unsigned needs, provides; /* enum gate */
	const struct node *isolated;
	bool is_first; /* nothing in its own chain must come before it */
	bool checks_manager;
	bool opens_sentinel_port; /* a repair of the network that reconnects no data node */
	bool is_urgent;           /* by its own phase, whatever waits for it */
	/* For plan_reasons.c: whether it lacks a reason, and the earlier draft that it repeats. */
	bool is_dropped;
	struct draft *twin;
	/* For plan_chain.c: its place when added, the longest path to it, and its step. */
	size_t order, depth, step;
	bool is_visited;
};

struct planner {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	struct problems problems;
	bool has_kind[PROBLEM_COUNT];
	struct arena arena; /* of the drafts and their lists */
	struct draft **drafts;
	size_t count, cap;
	unsigned needed, provided; /* the gates of all drafts */
	struct {
		bool is_handled; /* a step already brings that server back */
		bool is_held;    /* a hold already forbids its start */
	} * members;             /* by the place in d */
};

/* Steps for one group that must be done in order. A copy of it continues independently. */
struct chain {
	struct planner *p;
	const struct group *g;     /* may be NULL */
	const struct node *future; /* the future master; NULL if there is none */
	/* Each new step inherits the rest. */
	enum plan_phase phase;
	const struct wait *waits;
	unsigned needs, provides;
	const struct node *isolated;
};

/* --- plan_chain.c --- */
/* Adds a step that later ones need not wait for, or a hold. */
struct draft *chain_add(const struct chain *c, enum plan_form form, const struct node *n,
			const struct node *target);
/* Adds a step that later ones wait for. */
struct draft *chain_then(struct chain *c, enum plan_form form, const struct node *n,
			 const struct node *target);
/* The same for a step that itself need not wait. */
struct draft *chain_first(struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target);
/* Makes later steps wait for all that were added since the planner's count was `mark`. */
void chain_join(struct chain *c, size_t mark);
void chain_wait(struct chain *c, struct draft *step);
/* True if the chain's next step has nothing to wait for. */
bool chain_is_ready(const struct chain *c);
/* Makes a step that was already added wait for another one. */
void draft_wait(struct planner *p, struct draft *step, struct draft *awaited);
/* Returns the group's present master. */
const struct node *chain_master(const struct chain *c);
/* Returns a problem of that kind in the chain's group, or NULL. With n, it must be about n. */
const struct problem *chain_problem(const struct chain *c, enum problem_kind kind,
				    const struct node *n);
/* Marks n as handled. Returns false if it was already. */
bool planner_claim(struct planner *p, const struct node *n);

typedef bool draft_test(const struct draft *step);
/* Removes the group's drafts that match, and those that follow them. Returns true if there were any. */
bool plan_withhold(struct planner *p, uint32_t group_id, draft_test *matches);

/* Sorts the drafts by what they wait for, and folds equal ones. The caller frees the result. */
struct recovery_plan *plan_order(struct planner *p);

/* --- plan_waits.c: like chain_add, but for a wait, or for the check that replaces it --- */
struct draft *chain_await(const struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target, struct expectation expected);
struct draft *await_failover(const struct chain *c, const struct failover_state *s);
/* Adds a check for each running failover that is overdue, and that no other step explains. */
void check_overdue_failovers(struct planner *p);
/* Waits for a cluster that is down only because its last promotion is recent. */
void await_cluster(struct planner *p);
/* Waits for the end of TILT mode. */
struct draft *await_sentinels(const struct chain *c);
/* Waits until the peers have reconnected to n. */
struct draft *await_peers(const struct chain *c, const struct node *n);
/* Waits while servers return from a partition. Returns false if there is no reason to. */
bool await_healing(const struct chain *c);
struct draft *await_demotion(const struct chain *c, const struct node *n);
/* Waits for a load, a resync or a shutdown of n. */
struct draft *await_phase(const struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target);
/*
 * If the Sentinels know only the former process of n, returns by when they will have polled the new
 * one; else 0. Their old INFO can expire before that, and they then refuse to promote n.
 */
int64_t sentinel_poll_due_ms(const struct chain *c, const struct node *n);
/* Returns when n last became usable after a start or a stall; 0: unknown. */
int64_t last_return_ms(const struct model *m, const struct node *n);

/* --- plan_reasons.c --- */
/* Removes the drafts that have no reason in the present state. Call it when all are added. */
void plan_require_reasons(struct planner *p);
/* Removes the drafts with is_dropped. The steps that waited for them no longer do. */
void plan_remove_dropped(struct planner *p);

/* Removes or delays the steps that add a member. Call it when all others are final. */
void plan_additions(struct planner *p);

/* --- plan_follow_ups.c --- */
void plan_follow_ups(struct planner *p);

/* --- plan_choice.c --- */
enum standing standing_of(const struct model *m, const struct node *n);
/* True if n's connection was closed and new ones fail without a refusal, as behind a forwarder. */
bool may_have_exited(const struct model *m, const struct node *n);
/* True if n is hung or silent, so that its memory may be intact. */
bool may_resume(const struct model *m, const struct node *n);
/* Compares the copies on two servers, like copy_rank. */
int prefer(const struct model *m, const struct node *a, const struct node *b);
/* Returns the best server that takes no more effort than `most`, apart from `except`; or NULL. */
const struct node *find_best(const struct chain *c, enum standing most, const struct node *except);
/* True if the replica n has had the time to begin a resync from that master, and has not. */
bool cannot_resync(const struct chain *c, const struct node *n, const struct node *master);
/* True if n may evict any key, and has no persistence: its data justifies no interruption. */
bool is_disposable_cache(const struct node *n);
/* True if the master was down when redoubt started, and has returned as a replica without a link. */
bool was_started_to_compare(const struct node *master);
/* True if something restarts n again and again, which undoes a promotion. */
bool keeps_restarting(const struct chain *c, const struct node *n);
/* True if the master is down, or has become a replica, and no other server has taken its place. */
bool lacks_master(const struct chain *c);
/* Returns the server whose copy the group continues with, or NULL if none is left. */
const struct node *choose_future_master(const struct chain *c);
/* True if the Sentinels list n as a replica, which is stopped, and redoubt has never seen it. */
bool is_unseen_stopped_replica(const struct chain *c, const struct node *n);
/* True if n is a replica that must return before the promotion: it is, or may be, the best. */
bool is_wanted(const struct chain *c, const struct node *n);

/* --- plan_backup.c --- */
/* Returns what a resync of n from `master` takes out of service. Backups do not count. */
enum overwrite_loss loss_of(const struct chain *c, const struct node *n, const struct node *master);
/* True if n may hold writes that `master` lacks, beyond those in flight at an ordinary failure. */
bool is_at_risk(const struct chain *c, const struct node *n, const struct node *master);
/* True if neither a backup nor redoubt has those writes. */
bool needs_backup(const struct chain *c, const struct node *n, const struct node *master);
/* The same against the future master, for a server that is down, and may have served clients unseen. */
bool needs_backup_to_return(const struct chain *c, const struct node *n);
/* True if redoubt's link to n failed again soon after it had recovered. */
bool is_unstable(const struct node *n);
/* Adds the backup that suits the state of n. */
struct draft *add_backup(struct chain *c, const struct node *n, const struct node *master);
/* True if n was backed up, but may still accept writes, also from clients that are cut off with it. */
bool may_outgrow_backup(const struct model *m, const struct node *n);
/* Announces with the step that n resyncs from `master`, unless that is known to be harmless. */
void state_loss(const struct chain *c, struct draft *step, const struct node *n,
		const struct node *master);
/* A host returns with all of its servers, so each step that reconnects it announces their loss. */
void state_shared_losses(struct planner *p);
/* Decides for each start which files the operator keeps first. */
void keep_files_before_starts(const struct planner *p);
/* True if this master started recently, and has had no master, nor any replica that is missing now. */
bool may_have_restarted_alone(const struct node *master);
/* True if `master` is known to have all the data of n after a restart. */
bool restarts_with_all_of(const struct model *m, const struct node *master, const struct node *n);

/* --- plan_master.c --- */
void plan_recovery(struct planner *p, const struct group *g);

/* --- plan_promotion.c --- */
/* Promotes the future master, which runs by then, in place of one that is down. */
void plan_promotion(struct chain *c);
/* Replaces a master whose script cannot be killed, or that the Sentinels are about to replace. */
void plan_blocked_master(struct chain *c);
/* Asks about the silent servers if they may still serve clients. */
void plan_partial_view(struct chain *c, const struct node *candidate);
/* Asks first about a cluster master that may run at a new address. */
void plan_address_check(struct chain *c);
/* True if SENTINEL FAILOVER would promote a server that has all the data of the future master. */
bool sentinels_would_keep(const struct chain *c);
/* True if waiting could let the servers promote a replica that lacks writes of the future master. */
bool may_elect_worse(const struct chain *c);
/* True if too many Sentinels are stopped for an automatic failover. */
bool sentinels_cannot_elect(const struct chain *c);
/* True if the operator has given up every Sentinel. */
bool sentinels_are_gone(const struct chain *c);
/* True if an automatic failover could promote the running replica n. */
bool is_electable(const struct chain *c, const struct node *n);

/* --- plan_members.c --- */
/* Makes n a replica of the future master, which may be NULL for a Sentinel or a cluster node. */
void plan_rejoin(struct chain c, const struct node *n);
void plan_replica_count(struct chain c);
/* Gives the future master a replica. A spare cluster node is offered to one shard at a time. */
void plan_new_replica(struct chain *c);

/* --- plan_relatives.c --- */
/* Asks whether another deployment is part of this one, and withholds steps until then. Call it last. */
void plan_lookalikes(struct planner *p);

/* Returns the relative that the group must follow instead of promoting `best`; else `best`. */
const struct node *choose_beside_relative(const struct chain *c, const struct node *best);
/* Attaches the running members to the future master, which is a master outside the group. */
void plan_following(struct chain *c);
/* Withholds or delays the steps that would make a second master, and plans the end of one. */
void plan_relatives(struct planner *p);

/* Plans the return of a target of which nothing is known. Returns false for any other server. */
bool plan_stranger(struct planner *p, const struct node *n);
/* Brings such targets back before a standalone promotion, because one may have the best copy. */
void fetch_strangers(const struct chain *c);

/* --- plan_problems.c --- */
/* Adds the steps for problems and causes that need no choice between copies. Call it last. */
void plan_problems(struct planner *p);
/* True if an outdated address keeps the members of the chain's shard apart. */
bool has_moved_member(const struct chain *c);
/* True if the fix lets a replica connect to its master again. */
bool problem_repairs_link(const struct problem *p);
/* True if the fix needs access to the hosts, or changes the topology. */
bool problem_needs_provider(const struct problem *p);

#endif
