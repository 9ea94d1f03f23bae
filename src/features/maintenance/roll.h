/*
 * Computes the plan of a rolling restart as a pure function of the model and a goal, anew each time
 * it is needed. Replicas come first, then the masters, each switched over before it stops, then the
 * Sentinels. redoubt restarts nothing itself.
 */
#ifndef MAINTENANCE_ROLL_H
#define MAINTENANCE_ROLL_H

#include "model/action/sheet.h"
#include "features/maintenance/restart_cost.h"
#include "model/restart/roll_goal.h"
#include "features/maintenance/stop_check.h"
#include "features/maintenance/upgrade_path.h"
#include "model/short_names.h"

/* The state of a node or step in a rolling restart. A plan lists its steps in this order. */
enum roll_state {
	ROLL_DONE,
	ROLL_SKIPPED,
	ROLL_DOWN, /* the node does not respond */
	/* The node was restarted but is not ready yet, or it runs as a second master. */
	ROLL_RETURNING,
	ROLL_NEXT,
	/* This step would be next, but it is unsafe or its safety is unknown. */
	ROLL_BLOCKED,
	ROLL_WAITS,
};

enum roll_phase { ROLL_REPLICAS, ROLL_MASTERS, ROLL_SENTINELS, ROLL_PHASES };

struct roll_member {
	/* NULL for a member of standalone replication that is down, and so is not in the model. */
	const struct node *node;
	/* The facts saved about the node for this rolling restart; NULL: none. */
	const struct roll_mark *mark;
	const struct group *group;
	/* The node's state; never ROLL_NEXT or ROLL_BLOCKED, which apply only to steps. */
	enum roll_state state;
	enum roll_phase phase;
	/* What the node is waiting for, if its state is ROLL_DOWN or ROLL_RETURNING. */
	struct rejoin rejoin;
	bool is_unsynced; /* the node is a replica that is not in sync with its master */
	/* For a chained replica, the number of replicas between it and the master. */
	unsigned depth;
	size_t host; /* in a plan by hosts: equal for the members of one host */
};

/* A step restarts one node, or all of the deployment's nodes on one host. */
struct roll_step {
	struct roll_member *members;
	size_t count;
	enum roll_state state;
	enum roll_phase phase;
	size_t masters; /* number of masters among the members */
};

enum roll_action {
	ROLL_RESTART,        /* the operator restarts the step's nodes */
	ROLL_SWITCHOVER,     /* switch over from `node` to `to` */
	ROLL_REWRITE_CONFIG, /* CONFIG REWRITE on `node`, or it would restart in its old role */
};

struct roll_next {
	const struct roll_step *step; /* NULL: no step is next or blocked */
	enum roll_action action;
	const struct node *node, *to;
	/* The replica `to` still needs its own restart, so a second switchover will follow. */
	bool switches_again;
	struct stop_verdict verdict;
};

enum roll_status {
	ROLL_ALL_DONE,
	ROLL_GO,      /* the next step is safe */
	ROLL_REFUSED, /* the next step is not safe */
	/* A reply is missing, so it is unknown whether the restart can go on. */
	ROLL_UNSURE,
	/* Waiting for one step's nodes to respond, or for restarted nodes to become ready. */
	ROLL_ONE_DOWN,
	ROLL_SEVERAL_DOWN, /* the nodes of several steps do not respond */
	ROLL_HELD,
};

/* The plan of a rolling restart. It borrows pointers from the model and the goal. */
struct roll_plan {
	const struct model *model;
	const struct deployment *deployment;
	const struct roll_goal *goal;
	struct roll_member *members; /* owned */
	struct roll_step *steps;     /* the steps, in the order of the plan; owned */
	size_t member_count, step_count, done, skipped;
	enum roll_status status;
	struct roll_next next;
	struct upgrade_path path;
	struct rollback rollback;
};

/* Computes the plan of a rolling restart, in O(n log n) time for n members. Free it with
 * roll_plan_free. */
struct roll_plan *roll_plan_new(const struct model *m, const struct deployment *d,
				const struct roll_goal *goal, int64_t now_ms);
void roll_plan_free(struct roll_plan *p);
/* True if the node needs no further restart: as of its last INFO, it runs the goal's version, and
 * it started after the goal's restart time. */
bool roll_goal_is_met(const struct model *m, const struct roll_goal *goal, const struct node *n);
/* True if the member's configuration file is assumed to have an outdated role or master address.
 * Always false unless the deployment is standalone replication. */
bool roll_file_is_stale(const struct roll_plan *p, const struct roll_member *member);
/*
 * Estimates the cost of the next step's restart; for a host, that of its most expensive data node.
 * Returns that node, or NULL if the step has no data node.
 */
const struct node *roll_cost(const struct roll_plan *p, struct restart_cost *out);

/* Fills in the goal of a rolling restart that begins at wall_ms. `to` is the target version, or
 * NULL. Each node must have started after since_wall_ms; without `to`, 0 stands for wall_ms.
 * Returns false if `to` is not a valid version. */
bool roll_goal_make(const struct model *m, const struct deployment *d, const char *to,
		    int64_t since_wall_ms, int64_t wall_ms, struct roll_goal *out);

/* --- text (roll_format.c), with full addresses --- */
const char *roll_state_name(enum roll_state state);
const char *roll_action_name(enum roll_action action);
/* Returns "master", "replica", "sentinel" or "". */
const char *roll_role_name(const struct roll_member *member);
#define ROLL_TEXT_BYTES WITH_ADDRESSES(3, 300)
char *roll_member_name(const struct roll_member *member, char out[static ENDPOINT_TEXT_BYTES]);
/* Describes what a member that is down or not yet ready is waiting for, as text that follows its
 * name. */
char *roll_wait_text(const struct roll_plan *p, const struct roll_member *member,
		     char out[static REJOIN_TEXT_BYTES]);
/* Writes the step's name: the address of its node, or the name of its host. */
char *roll_step_name(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ENDPOINT_TEXT_BYTES]);
/* Writes the roles of the step's nodes: "replica", or for a host "1 master, 1 Sentinel". */
char *roll_step_roles(const struct roll_plan *p, const struct roll_step *s,
		      char out[static ROLL_SHORT_TEXT_BYTES]);
/* Returns the version that the step's nodes run; "mixed" if they differ, "?" if unknown. */
const char *roll_step_version(const struct roll_step *s);
/* Writes the step's status: "back after 41 s, full resync", "next: restart it", or "". */
char *roll_step_text(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ROLL_TEXT_BYTES]);
/* Writes the goal's start time, "13:58:07", with the day if that is 12 hours or more ago. */
char *roll_since_text(const struct roll_goal *g, int64_t wall_ms,
		      char out[static ROLL_SHORT_TEXT_BYTES]);

/* --- advice (roll_advice.c) --- */
struct roll_advice_options {
	/* The configured shell command that restarts a node; NULL: none. */
	const char *restart_command;
	/* The advice is shown on the interactive screen, so it may name keyboard shortcuts. */
	bool has_keys;
	/* Why redoubt cannot send commands to the servers; NULL if it can. */
	const char *cannot_act;
	/* Short names for addresses; used everywhere except in the shell command. */
	struct short_names names;
};
/* Adds the advice on a rolling restart to `out`: what to do now, what that costs, and what the plan
 * is waiting for. Each of those lines has a label. Warnings follow without a label. */
void roll_advise(const struct roll_plan *p, const struct roll_advice_options *options,
		 struct sheet *out);

enum roll_command_kind { ROLL_OWN_COMMAND, ROLL_ON_HOST, ROLL_DELETES_POD };
/* Writes the shell command that restarts the step, for the operator to copy (roll_command.c). */
enum roll_command_kind roll_command(const struct roll_plan *p, const struct roll_step *s,
				    const char *restart_command, char out[static ROLL_TEXT_BYTES]);

#endif
