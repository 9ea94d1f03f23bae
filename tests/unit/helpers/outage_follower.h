/*
 * A simulated operator, who takes the first ready step of the plan that no "do not" forbids, and
 * knows nothing else. The result is judged by the real contents of the servers (outage.h).
 */
#ifndef TESTS_OUTAGE_FOLLOWER_H
#define TESTS_OUTAGE_FOLLOWER_H

#include "outage.h"

enum { FOLLOW_STEPS_MOST = 14 };

struct follow_options {
	int pace_s;   /* from one step to the next */
	int settle_s; /* how long the deployment must stay healthy, without a step */
	int steps;    /* stop after so many */
};

struct follow_result {
	bool
	    is_healthy; /* all servers that can return run, and replicate from one writable master */
	bool was_interrupted; /* after the requested number of steps */
	int steps, errors, unwritable_s;
	int backups,
	    needless_backups; /* needless: the final master or an earlier backup has it all */
	/* Each batch of writes is in one of these. lost_before: no copy had it at the start. */
	uint64_t on_master, on_others, in_backups, lost_announced, lost_unannounced, lost_before;
	/* If one copy had all surviving writes at the start: those that the master lacks now. */
	uint64_t missed;
	struct buf log; /* the caller frees it */
};

struct follow_result outage_follow(struct outage *o, struct follow_options options);
/* Returns the writes in the memory and files of the members that can return. */
uint64_t outage_recoverable(const struct outage *o);

/* These append text in which servers have their names from outage_name. */
void outage_print_plan(const struct outage *o, struct buf *out);
void outage_print_servers(const struct outage *o, struct buf *out);
void outage_print_result(const struct outage *o, const struct follow_result *r, struct buf *out);

#endif
