/*
 * Runs an action in the rig's dashboard (outage_rig.h), and strikes a server after a chosen command.
 * Each command is judged by the servers' real contents before it is executed.
 */
#ifndef TESTS_JUDGED_ACTION_H
#define TESTS_JUDGED_ACTION_H

#include "tests/unit/helpers/outage_rig.h"

enum member_fault {
	RESTARTS_EMPTY,
	RESTARTS_STALE,
	RESTARTS_AS_MASTER, /* stale, and clients write to it */
	IS_PROMOTED,        /* by somebody else, and clients write to it */
	FOREIGN_MASTER,
	FOREIGN_REPLICA,
	MEMBER_FAULTS
};

extern struct judged {
	struct rig_process *dashboard;
	struct action *a;
	uint64_t given_up; /* the batches of writes whose loss the operator has confirmed */
	uint64_t promised; /* the batches that must survive if the result says "none" */
	uint64_t foreign;  /* the batch of another application */
	/* A promotion breaks no connection, so redoubt cannot know of its writes before a poll. */
	struct {
		int server;
		uint64_t writes;
		int64_t known_ms; /* when a poll has shown it, or should have */
	} promotion;
	bool is_graceful;
	int rounds; /* of commands that arrived together */
	int64_t round_ms;
	/* The replies to these are late, so that redoubt sees a fault first. */
	int held_round;
	const char *held_command;
	int64_t held_until_ms[OUTAGE_SERVERS];
	char violation[SENTENCE_BYTES]; /* the first one, or "" */
} judged;

/* Starts the servers. */
void judged_start(enum deployment_kind kind);
/* Starts a dashboard whose configuration names every server. */
void judged_watch(void);
/* Opens the dialog for server NEW. A newcomer is server OTHER. */
void judged_open(const struct action_kind *kind, enum failover_mode_id mode);
/* Confirms the dialog, which must accept that. */
void judged_confirm(void);
/* Lets time pass until that round has arrived. False: `has_ended` has become true first. */
bool judged_until_round(int round, bool (*has_ended)(void));
/* The same for the first command that matches the pattern. */
void judged_until_command(const char *pattern);
bool judged_is_over(void);
void judged_strike(enum member_fault fault, int victim);
/* Checks a final message against the real contents. */
void judged_outcome(const char *outcome);
/* Waits for the action's end, and fails the test after a violation. */
void judged_finish(void);
/* Returns the dashboard's model and the time. */
const struct world *judged_world(void);

#endif
