/* Runs --switchover, --drain and --repair without the dashboard. Each prints its progress line by
 * line, and reports the outcome in its exit status (EXIT_* in config/options.h). */
#ifndef CLI_RUN_H
#define CLI_RUN_H

#include "actions/action/action.h"
#include "app/app.h"
#include "app/cli/run_output.h"

struct run {
	struct app *app;
	struct run_output out;
	char name[ENDPOINT_TEXT_BYTES]; /* the master or host named on the command line */
	/* The next three members label the output lines that are currently printed. */
	uint32_t deployment_id; /* the deployment named in the output; 0: none */
	/* The subject named in the output: `name`, or the current replication group if the run
	 * covers several. */
	char subject[ENDPOINT_TEXT_BYTES];
	bool several;
	int signals; /* Number of requests to stop (SIGINT, SIGTERM, SIGHUP) received so far. */
};

/* Runs a command-line action: opens the output, polls until the deployments are known, and calls
 * `execute`, which does the work. `name` is the master or host from the command line. Returns the
 * exit status. */
int run_main(struct app *app, const char *name, int (*execute)(struct run *r));

void run_print(struct run *r, enum run_event event, uint32_t node_id, const char *detail);
/* Prints the run's final line, with its outcome and `detail`. Returns `status`, the exit status. */
int run_end(struct run *r, int status, uint32_t node_id, const char *detail);
/* Ends a run that a signal stopped before anything was sent. Returns the exit status. */
int run_stopped(struct run *r);
/* Prints what an action has left to the operator. */
void run_print_to_do(struct run *r, const char *unverified, const struct restart_notes *notes);
/* Asks for confirmation on the terminal; with --yes, prints the dialog's warnings instead. Returns 0
 * to proceed; otherwise the run has ended, and the result is its exit status. */
int run_confirmed(struct run *r, const struct sheet *dialog);

/* Makes SIGINT, SIGTERM and SIGHUP increment r->signals instead of ending the program. Exiting in
 * the middle of a switchover could leave clients paused. */
void run_catch_signals(struct run *r);
/* Acts on SIGINT, SIGTERM and SIGHUP: the first signal stops the running action `a` (may be NULL)
 * safely, and a further SIGINT or SIGTERM ends the program. Call after each iteration of the event
 * loop. Returns false if the program must exit now. */
bool run_should_continue(struct run *r, struct action *a);
/* Prints an action's new steps. The app calls this whenever an action may have advanced. */
void run_print_progress(struct run *r, struct app_action *slot);
/* Returns the time since a running action's last step. */
struct wait run_wait_of(const struct action *a);
/* Returns what a running action waits for. The text may be in `out`. */
const char *run_wait_text(const struct run *r, const struct action *a,
			  char out[static SENTENCE_BYTES]);
/* Runs the event loop until the action is over, or the program must exit. */
void run_follow(struct run *r, struct action *a);
/* Returns the exit status for a failover or repair that has ended. */
int run_status(const struct action *a);
int run_status_of(enum action_stage stage, bool has_moved);

#endif
