/* The plan of a rolling restart: a pure function of the model and a goal, made anew for every look. Replicas come first, then
 * the masters, each moved before it stops, then the Sentinels. redoubt restarts nothing itself. */
#ifndef ROLL_ROLL_H
#define ROLL_ROLL_H

#include "forecast/restart_cost.h"
#include "forecast/version_path.h"
#include "model/roll_goal.h"
#include "model/sheet.h"
#include "model/short_names.h"
#include "readiness/stop_gate.h"

/* In the order in which they stand in a plan. */
enum roll_state {
	ROLL_DONE,
	ROLL_SKIPPED,
	ROLL_AWAY,      /* it does not answer */
	ROLL_RETURNING, /* it meets the goal and is not ready, or it runs as a second master */
	ROLL_NEXT,
	ROLL_BLOCKED, /* it would be next */
	ROLL_WAITS,
};

enum roll_phase { ROLL_REPLICAS, ROLL_MASTERS, ROLL_SENTINELS, ROLL_PHASES };

struct roll_member {
	const struct node *node;      /* NULL: a plain set's, which nobody lists while it is down */
	const struct roll_mark *mark; /* NULL: nothing is noted of it */
	const struct group *group;
	enum roll_state state; /* never NEXT or BLOCKED: those are a step's */
	enum roll_phase phase;
	struct rejoin rejoin; /* away, returning: what is waited for */
	bool is_astray;       /* waits: a replica without its master's data */
	unsigned depth;       /* replicas between it and the master */
};

/* A step restarts one node, or all that the deployment has on one machine. */
struct roll_step {
	struct roll_member *members;
	size_t count;
	enum roll_state state;
	enum roll_phase phase;
	size_t masters; /* among the members */
};

enum roll_action {
	ROLL_RESTART, /* by the operator, on the host */
	ROLL_MOVE,    /* node hands over to `to` */
	ROLL_WRITE,   /* node writes its role into its file, or it would come back in the old one */
};

struct roll_next {
	const struct roll_step *step; /* NULL: none is next or blocked */
	enum roll_action action;
	const struct node *node, *to;
	bool moves_again; /* `to` has its own restart ahead */
	struct stop_verdict verdict;
};

enum roll_stance {
	ROLL_ALL_DONE,
	ROLL_GO,           /* the next step is safe */
	ROLL_REFUSED,      /* it is not */
	ROLL_UNSURE,       /* an answer is missing */
	ROLL_ONE_AWAY,     /* or returning */
	ROLL_SEVERAL_AWAY, /* steps that do not answer */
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
	enum roll_stance stance;
	struct roll_next next;
	struct version_path path;
	struct way_back way_back;
};

/* Takes time in proportion to n log n of the members. Free the result with roll_plan_free. */
struct roll_plan *roll_plan_new(const struct model *m, const struct deployment *d,
				const struct roll_goal *goal, int64_t now_ms);
void roll_plan_free(struct roll_plan *p);
/* True if the process that answered last was started as the goal wants it. */
bool roll_is_met(const struct model *m, const struct roll_goal *goal, const struct node *n);
/* True in a plain set if the member's configuration file is taken to name another master than it has now. */
bool roll_file_is_stale(const struct roll_plan *p, const struct roll_member *member);
/* Finds what the next step's restart costs; of a machine, at its dearest data node. Returns that node; NULL: it has none. */
const struct node *roll_cost(const struct roll_plan *p, struct restart_cost *out);

/* Fills a goal that begins at wall_ms. since_wall_ms 0: then, unless there is a version. False: `to` is no version. */
bool roll_goal_make(const struct model *m, const struct deployment *d, const char *to,
		    int64_t since_wall_ms, int64_t wall_ms, struct roll_goal *out);

/* --- words (roll_words.c); addresses are whole --- */
const char *roll_state_name(enum roll_state state);
const char *roll_action_name(enum roll_action action);
const char *roll_role_name(const struct roll_member *member); /* master replica sentinel, or "" */
#define ROLL_TEXT_BYTES 300
char *roll_member_name(const struct roll_member *member, char out[static ENDPOINT_TEXT_BYTES]);
/* Writes the address, or the machine's name. */
char *roll_step_name(const struct roll_plan *p, const struct roll_step *s,
		     char out[static ENDPOINT_TEXT_BYTES]);
/* Writes "replica", or of a machine "1 master, 1 Sentinel". */
char *roll_step_roles(const struct roll_plan *p, const struct roll_step *s,
		      char out[static ROLL_WORDS_BYTES]);
/* Returns the version, "mixed" or "?". */
const char *roll_step_version(const struct roll_step *s);
/* Writes what its row says: "back after 41 s, full resync", "next: restart it", or nothing. */
char *roll_step_words(const struct roll_plan *p, const struct roll_step *s,
		      char out[static ROLL_TEXT_BYTES]);
/* Writes "13:58:07", with the day where that is not within half a day. */
char *roll_since_words(const struct roll_goal *g, int64_t wall_ms,
		       char out[static ROLL_WORDS_BYTES]);

/* --- advice (roll_advice.c) --- */
struct roll_reader {
	const char *restart_command; /* of the deployment's settings; NULL: none */
	bool has_keys;               /* the reader sits at the screen of the plan */
	const char *cannot_act;      /* why nothing can be sent there; NULL: it can */
	struct short_names names;    /* for all but the command to copy */
};
/* Adds what to do now, what it costs and what is waited for, as lines with a label; then warnings, without one. */
void roll_advise(const struct roll_plan *p, const struct roll_reader *reader, struct sheet *out);

enum roll_command_kind { ROLL_OWN_COMMAND, ROLL_ON_HOST, ROLL_DELETES_POD };
/* Writes what to type for the step's restart (roll_typed.c). */
enum roll_command_kind roll_command(const struct roll_plan *p, const struct roll_step *s,
				    const char *restart_command, char out[static ROLL_TEXT_BYTES]);

#endif
