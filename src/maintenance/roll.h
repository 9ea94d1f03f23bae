/*
 * Computes the plan of a rolling restart as a pure function of the model and a goal, anew each time
 * it is needed. Replicas come first, then the masters, each switched over before it stops, then the
 * Sentinels. redoubt restarts nothing itself.
 */
#ifndef MAINTENANCE_ROLL_H
#define MAINTENANCE_ROLL_H

#include "action/sheet.h"
#include "maintenance/restart_cost.h"
#include "maintenance/roll_goal.h"
#include "maintenance/stop_check.h"
#include "maintenance/upgrade_path.h"
#include "model/short_names.h"

/* In the order in which a plan lists its steps. */
enum roll_state {
	ROLL_DONE,
	ROLL_SKIPPED,
	ROLL_AWAY,      /* does not respond */
	ROLL_RETURNING, /* meets the goal but is not ready, or runs as a second master */
	ROLL_NEXT,
	ROLL_BLOCKED, /* would be next, but is not known to be safe */
	ROLL_WAITS,
};

enum roll_phase { ROLL_REPLICAS, ROLL_MASTERS, ROLL_SENTINELS, ROLL_PHASES };

struct roll_member {
	const struct node *node; /* NULL: a standalone member that nobody lists while it is down */
	const struct roll_mark *mark; /* NULL: nothing is stored about it */
	const struct group *group;
	enum roll_state state; /* never NEXT or BLOCKED, which only a step can be */
	enum roll_phase phase;
	struct rejoin rejoin; /* if away or returning: the condition to wait for */
	bool is_astray;       /* a replica that is not in sync with its master */
	unsigned depth;       /* number of replicas between it and the master */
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
	bool moves_again; /* `to` has yet to be restarted itself */
	struct stop_verdict verdict;
};

enum roll_status {
	ROLL_ALL_DONE,
	ROLL_GO,           /* the next step is safe */
	ROLL_REFUSED,      /* the next step is not safe */
	ROLL_UNSURE,       /* a reply is missing */
	ROLL_ONE_AWAY,     /* one step is away, or steps are returning */
	ROLL_SEVERAL_AWAY, /* several steps do not respond */
	ROLL_HELD,
};

/* Pointers are borrowed from the model and the goal. */
struct roll_plan {
	const struct model *model;
	const struct deployment *deployment;
	const struct roll_goal *goal;
	struct roll_member *members; /* owned */
	struct roll_step *steps;     /* in order; owned */
	size_t member_count, step_count, done, skipped;
	enum roll_status stance;
	struct roll_next next;
	struct upgrade_path path;
	struct rollback way_back;
};

/* Takes O(n log n) time for n members. Free the result with roll_plan_free. */
struct roll_plan *roll_plan_new(const struct model *m, const struct deployment *d,
				const struct roll_goal *goal, int64_t now_ms);
void roll_plan_free(struct roll_plan *p);
/* True if the process that last replied meets the goal's version and restart time. */
bool roll_goal_is_met(const struct model *m, const struct roll_goal *goal, const struct node *n);
/*
 * True in standalone replication if the member's configuration file is assumed to hold an outdated
 * role or master.
 */
bool roll_file_is_stale(const struct roll_plan *p, const struct roll_member *member);
/*
 * Estimates the cost of the next step's restart; for a host, that of its most expensive data node.
 * Returns that node, or NULL if the step has no data node.
 */
const struct node *roll_cost(const struct roll_plan *p, struct restart_cost *out);

/*
 * Fills in a goal that begins at wall_ms. Without a version `to`, a since_wall_ms of 0 defaults to
 * wall_ms. Returns false if `to` is not a valid version.
 */
bool roll_goal_make(const struct model *m, const struct deployment *d, const char *to,
		    int64_t since_wall_ms, int64_t wall_ms, struct roll_goal *out);

/* --- text (roll_format.c), with full addresses --- */
const char *roll_state_name(enum roll_state state);
const char *roll_action_name(enum roll_action action);
const char *roll_role_name(const struct roll_member *member); /* master replica sentinel, or "" */
#define ROLL_TEXT_BYTES WITH_ADDRESSES(3, 300)
char *roll_member_name(const struct roll_member *member, char out[static ENDPOINT_TEXT_BYTES]);
/* Writes the node's address, or the host's name. */
char *roll_step_name(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ENDPOINT_TEXT_BYTES]);
/* Writes "replica", or for a host "1 master, 1 Sentinel". */
char *roll_step_roles(const struct roll_plan *p, const struct roll_step *s,
		      char out[static ROLL_SHORT_TEXT_BYTES]);
/* Returns the version, "mixed" or "?". */
const char *roll_step_version(const struct roll_step *s);
/*
 * Writes the status in the step's row: "back after 41 s, full resync", "next: restart it", or "".
 */
char *roll_step_text(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ROLL_TEXT_BYTES]);
/* Writes the goal's start time, "13:58:07", with the day if that is 12 hours or more ago. */
char *roll_since_text(const struct roll_goal *g, int64_t wall_ms,
		      char out[static ROLL_SHORT_TEXT_BYTES]);

/* --- advice (roll_advice.c) --- */
struct roll_advice_options {
	const char *restart_command; /* from the deployment's settings; NULL: none */
	bool has_keys;               /* the advice is shown on the plan's screen, where keys work */
	const char *cannot_act;      /* why no commands can be sent; NULL: they can */
	struct short_names names;    /* applied to all text except the command to copy */
};
/*
 * Adds labelled lines that say what to do now, what it costs and what the plan waits for; then
 * warnings, without a label.
 */
void roll_advise(const struct roll_plan *p, const struct roll_advice_options *reader,
		 struct sheet *out);

enum roll_command_kind { ROLL_OWN_COMMAND, ROLL_ON_HOST, ROLL_DELETES_POD };
/* Writes the shell command that restarts the step, for the operator to copy (roll_command.c). */
enum roll_command_kind roll_command(const struct roll_plan *p, const struct roll_step *s,
				    const char *restart_command, char out[static ROLL_TEXT_BYTES]);

#endif
