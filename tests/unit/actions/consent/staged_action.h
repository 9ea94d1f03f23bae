/*
 * Runs an action and its recovery against the simulated servers of outage.h, as the application does.
 * Each command is judged by the servers' real contents before it is executed.
 */
#ifndef TESTS_STAGED_ACTION_H
#define TESTS_STAGED_ACTION_H

#include "actions/switchover/recovery.h"
#include "tests/unit/helpers/outage.h"

enum { OLD, NEW, OTHER };

enum staged_fault {
	RESTARTS_EMPTY,
	RESTARTS_STALE,
	RESTARTS_AS_MASTER, /* stale, and clients write to it */
	IS_PROMOTED,        /* by somebody else, and clients write to it */
	FOREIGN_MASTER,
	FOREIGN_REPLICA,
	STAGED_FAULTS
};

struct staged {
	struct outage o;
	struct action *a;
	struct journal journal;
	bool has_journal;
	uint64_t given_up;  /* the batches of writes whose loss the operator has confirmed */
	uint64_t promised;  /* the batches that must survive if the result says "none" */
	uint64_t foreign;   /* the batch of another application */
	int unreported;     /* a server that has restarted since the last poll, or -1 */
	int commands;       /* that change a server; a transaction counts once */
	bool ignores_hello; /* the Sentinels reply to PUBLISH, and do nothing */

	/* The fault strikes when `commands` has reached fault_at; -1: it has struck, or there is none. */
	int fault_at, victim;
	enum staged_fault fault;
	int struck_at, stopped_at; /* the counts at which that, and the next one, happened */
	bool has_changed_roles;
	int stop_at; /* the action is abandoned at that count; -1: never */

	enum action_stage stage;
	char outcome[SENTENCE_BYTES];
	char violation[SENTENCE_BYTES]; /* the first one, or "" */
	struct buf trace;
};

/* A master and two replicas, whose snapshots lack the last writes. */
void staged_start(struct staged *s, enum deployment_kind kind, bool is_watched);
/* Opens the dialog for server NEW. */
void staged_open(struct staged *s, const struct action_kind *kind, enum failover_mode_id mode);
/* Returns false if the dialog refuses. */
bool staged_confirm(struct staged *s);
void staged_fault(struct staged *s, enum staged_fault fault, int victim);
void staged_run_action(struct staged *s);
void staged_run_recovery(struct staged *s, enum recovery_purpose purpose);
/* Checks the final message against the real contents. */
void staged_judge_outcome(struct staged *s);
void staged_end(struct staged *s);

#endif
