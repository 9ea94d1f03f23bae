/* A planned move without a screen: what --switchover and --drain share. Each prints what happens, a line
 * at a time, and ends with a status that tells how it ended (EXIT_* in app/options.h). */
#ifndef APP_RUN_H
#define APP_RUN_H

#include "action/action.h"
#include "app/app.h"
#include "app/run_lines.h"

struct run {
	struct app *app;
	struct run_lines out;
	char name[ENDPOINT_TEXT_BYTES]; /* whom it is about, as it was asked for */
	/* of the lines that are printed now */
	uint32_t deployment_id;            /* 0: none */
	char subject[ENDPOINT_TEXT_BYTES]; /* the name, or that of one set of several */
	bool several;
	/* of the last action that was sent, and the last failover */
	uint32_t action_id;
	enum action_stage stage;
	uint32_t new_master_id;
	uint32_t demote_id; /* of the last demotion that was told */
	size_t steps;       /* printed */
	int signals;        /* that came since the first one was sent */
};

/* Opens, looks until everything is known, has `move` do the rest. Returns the exit status. */
int run_planned(struct app *app, const char *name, int (*move)(struct run *r));

void run_say(struct run *r, enum run_event event, uint32_t node_id, const char *detail);
/* The last line. Returns status. */
int run_end(struct run *r, int status, uint32_t node_id, const char *detail);
/* "told to end" before anything was sent. */
int run_stopped(struct run *r);
/* What a sheet warns of, where nobody reads it. */
void run_warn(struct run *r, const struct sheet *sheet);
/* --yes, or the name typed on the terminal. 0: go ahead; else it has ended with that status. */
int run_confirmed(struct run *r, const struct sheet *sheet);

/* Clients may be waiting for our next command: from now on a signal is counted, and ends nothing. */
void run_take_signals(struct run *r);
/* After each turn of the loop; a: on its way, or NULL. False: leave now. */
bool run_goes_on(struct run *r, struct action *a);
/* By the program, for each action that may have come further. */
void run_follow(struct run *r, const struct action *a);
/* The exit status of the last action, once it is over. */
int run_status(const struct run *r);
int run_status_of(enum action_stage stage, bool has_moved);

#endif
