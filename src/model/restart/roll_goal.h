/*
 * Holds the persistent state of a rolling restart: its goal, and for each node the facts that were
 * only available before its restart. The order and the progress are not stored; roll.h derives them
 * from the servers.
 *
 * Every change is a line of text. The lines reach the model as ASK_ROLL_LINE observations, so
 * recordings contain them, and they also form the plan file. A later line overrides an earlier one:
 *
 *   goal BEGAN SINCE HOSTS TO FROM BY  starts a new plan
 *   hold 0|1                           1: do not switch masters over
 *   skip KEY 0|1                       1: skip this node
 *   was KEY RUN FOLLOWS                run id and role of the node before its restart
 *   settings KEY TEXT                  settings of the node before its restart
 *   file KEY FOLLOWS                   the node's configuration file was rewritten with this role
 *   done KEY RUN MS RESYNC             the process with this run id was ready after MS
 *   over WHEN                          the plan was completed
 *   others WORDS                       other redoubt processes with a plan; not in the file
 *   end                                the plan was removed; not in the file
 *   stop WHEN REASON BY                see planned_stop.h; needs no plan, and is not in the file
 *
 * Times are ms since 1970, and "-" stands for an empty word.
 */
#ifndef RESTART_ROLL_GOAL_H
#define RESTART_ROLL_GOAL_H

#include "base/buf.h"
#include "model/model.h"

#define ROLL_TO_BYTES       36
#define ROLL_KEY_BYTES      ENDPOINT_TEXT_BYTES
#define ROLL_SETTINGS_BYTES 850
#define ROLL_LINE_BYTES     (ROLL_KEY_BYTES + ROLL_SETTINGS_BYTES + 46)
#define ROLL_PEERS_BYTES    280

enum roll_resync { ROLL_RESYNC_UNKNOWN, ROLL_RESYNC_PARTIAL, ROLL_RESYNC_FULL };

struct roll_mark {
	char key[ROLL_KEY_BYTES];
	bool skipped;
	bool was_master;           /* the node was a master before its restart */
	char run_before[ID_BYTES]; /* the node's run id before its restart; "": unknown */
	/* The role that the node's configuration file is assumed to have: its master's address,
	 * "master", or "" if unknown. */
	char follows[ROLL_KEY_BYTES];
	/* A CONFIG REWRITE has succeeded, and `follows` has not been updated yet. */
	bool rewritten;
	/* The node's serialized settings before its restart; "": unknown. */
	char settings[ROLL_SETTINGS_BYTES];
	/* Run id of the restarted process that became ready; ready_after_ms and resync describe
	 * that restart. */
	char run_done[ID_BYTES];
	/* Time from the node's stop until it was ready, or FACT_UNKNOWN. */
	int64_t ready_after_ms;
	enum roll_resync resync;
};

struct roll_goal {
	int64_t began_wall_ms;
	int64_t since_wall_ms;    /* every process must have started after this time; 0: any time */
	char to[ROLL_TO_BYTES];   /* the target version: "Valkey 9.1"; "": any */
	char from[ROLL_TO_BYTES]; /* the version that the masters ran at the start */
	bool by_hosts, holds_masters;
	char by[160]; /* the operator who started the rolling restart */
	/* When the rolling restart was completed; 0: still in progress. */
	int64_t over_wall_ms;
	char others[ROLL_PEERS_BYTES];
	/* The saved facts of each node, sorted by roll_mark.key; owned. */
	struct roll_mark **marks;
	size_t mark_count, mark_cap;
};

void roll_goal_free(struct roll_goal *g); /* g may be NULL */
/* True if both goals have the same version, restart time and mode. */
bool roll_goal_is_same(const struct roll_goal *a, const struct roll_goal *b);
/* True if the rolling restart was completed at least an hour ago. :roll then starts a new plan. */
bool roll_goal_is_expired(const struct roll_goal *g, int64_t wall_ms);

/*
 * Writes the key that identifies the node across a restart: its cluster node id, else its address.
 */
char *roll_key(const struct node *n, char out[static ROLL_KEY_BYTES]);
/* Writes the node's current role: "master", the address of its master if it is a replica, or "". */
char *roll_role_text(const struct model *m, const struct node *n, char out[static ROLL_KEY_BYTES]);
/* Returns the facts that the rolling restart has saved about the node, or NULL. */
const struct roll_mark *roll_mark_of(const struct roll_goal *g, const struct node *n);
const char *roll_resync_name(enum roll_resync r); /* "", "partial", "full" */
#define ROLL_SHORT_TEXT_BYTES 120
/* Describes the goal: "to Redis 8.0.6", "host by host" or both. Writes "" for a restart node by
 * node without a version change. */
char *roll_goal_text(const struct roll_goal *g, char out[static ROLL_SHORT_TEXT_BYTES]);
/*
 * Describes the restart of the node's current process, as far as it was observed: "back after 41 s,
 * full resync", or "".
 */
char *roll_restart_result_text(const struct roll_mark *mark, const struct node *n,
			       char out[static ROLL_SHORT_TEXT_BYTES]);

/* --- lines: each function appends one complete line to out --- */
void roll_line_goal(const struct roll_goal *g, struct buf *out);
void roll_line_hold(bool holds, struct buf *out);
void roll_line_skip(const char *key, bool skipped, struct buf *out);
void roll_line_was(const struct node *n, const char *follows, struct buf *out);
void roll_line_settings(const struct node *n, const char *settings, struct buf *out);
void roll_line_file(const struct node *n, const char *follows, struct buf *out);
void roll_line_done(const struct node *n, int64_t ready_after_ms, enum roll_resync resync,
		    struct buf *out);
void roll_line_over(int64_t wall_ms, struct buf *out);
void roll_line_others(const char *text, struct buf *out);
#define ROLL_LINE_END "end\n"

enum roll_change {
	/* The line is malformed, is from a later release, or came before any goal. */
	ROLL_LINE_REFUSED,
	ROLL_LINE_QUIET, /* the line was applied, and no event needs to be logged */
	ROLL_LINE_BEGAN,
	ROLL_LINE_HELD,
	ROLL_LINE_SKIPPED,
	ROLL_LINE_DONE,
	ROLL_LINE_OVER,
	ROLL_LINE_ENDED,
};
/* Applies one line of a plan file to *goal. *goal is NULL while there is no plan; a line may create
 * or free it. Sets *mark to the entry of the node that the line refers to, or to NULL. */
enum roll_change roll_line_apply(struct roll_goal **goal, const char *line,
				 const struct roll_mark **mark);

/* --- the plan file: this header, then lines --- */
#define ROLL_FILE_HEADER "redoubt roll 1\n"
/*
 * Copies the next complete line and advances *text past it. Returns false if there is none. An
 * overlong line is copied as "".
 */
bool roll_next_line(const char **text, char out[static ROLL_LINE_BYTES]);
/*
 * Parses a plan file and skips invalid lines. The caller owns the result; NULL if the file has no
 * goal.
 */
struct roll_goal *roll_goal_parse(const char *text);

#endif
