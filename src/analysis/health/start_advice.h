/* Advises which servers to start, how to start them, and which must wait until the data is safe. */
#ifndef HEALTH_START_ADVICE_H
#define HEALTH_START_ADVICE_H

#include "analysis/health/problem_format.h"

/*
 * True if n is down and should be started. False if n only hangs, if another server reports it as
 * up, if it has been replaced, or if its return would undo a manual promotion.
 */
bool start_is_needed(const struct model *m, const struct node *n, int64_t now_ms);
/* Counts the group's replicas that are up and have data. */
size_t start_replicas_up(const struct model *m, const struct group *g);

enum start_scope {
	START_ALL, /* all servers of the deployment */
	START_NODE,
	START_SENTINELS,
	START_MEMBERS, /* the master and replicas of one replication group */
	START_MASTER,  /* a group's master, if starting it loses no data */
	START_MASTERS, /* every master that can be started without data loss */
	START_FAILED,  /* the failed masters whose slots nobody serves */
};
struct start_selection {
	enum start_scope which;
	/* The node id for START_NODE; the group id for START_MEMBERS and START_MASTER; else 0. */
	uint32_t id;
};
/*
 * Writes advice to start the selected servers that are down: "start 6382 or 6383 as a replica of
 * 6380". For a hung server, the advice is to check its host. Returns false if no selected server is
 * down or hung.
 */
bool start_advice_text(const struct format_ctx *s, const struct deployment *d,
		       struct start_selection selection, char *out, size_t size);
/*
 * Writes "start 14207, 14210 and 4 more" for all servers that are down, and returns their number.
 * Sets *since_ms to the time at which the last of them was lost.
 */
size_t start_advice_all_text(const struct format_ctx *s, const struct deployment *d,
			     int64_t *since_ms, char *out, size_t size);

#endif
