/* The guard is a helper process that finishes or rolls back a switchover if redoubt dies, hangs or
 * gives up, and logs the outcome. It is this same program, started with exec in its own session.
 *
 * The guard writes and locks the switchover's journal, so that redoubt's event loop never waits for
 * the disk. It also keeps the connection of the queued demotion open. That is a transaction that
 * makes the old master a replica when its write pause ends (queued_demotion.h). */
#ifndef SWITCHOVER_GUARD_H
#define SWITCHOVER_GUARD_H

#include "app/switchover/journal_file.h"
#include "io/net/link.h"
#include "io/net/tls.h"
#include "actions/switchover/journal.h"

#define GUARD_NAME        "redoubt-guard"
#define GUARD_ERROR_BYTES WITH_ADDRESSES(1, 200)

struct guard;

/* The input of a guard process. Its pointers need to be valid only during guard_start. */
struct guard_job {
	const struct journal *journal;
	const struct link_config *routes; /* connection settings for each node of the journal */
	struct tls_options tls;
	int64_t timeout_ms;
	/* Path of the existing journal file that a repair locks; "": a repair without a file. NULL
	 * for a switchover: the guard writes a new file. */
	const char *stored_path;
	const char *log_path; /* the guard's log file; NULL: guard.log in the journals' directory */
	const char *operator_name;
};

enum guard_state {
	GUARD_STARTING,
	GUARD_READY,
	GUARD_NO_JOURNAL, /* the guard runs, but could not write the journal */
	GUARD_FAILED,     /* the guard does not run */
	GUARD_NO_TLS,     /* nor here: it could not load the TLS files */
	GUARD_TOO_SLOW,   /* nor here: it did not reply, probably because the disk hangs */
	GUARD_BUSY,       /* another guard works on the same servers */
};

enum guard_verdict {
	GUARD_WAIT,
	GUARD_FINISHED,  /* nothing is left to do: the guard deletes the journal */
	GUARD_TAKE_OVER, /* the guard continues the recovery */
	GUARD_LEAVE,     /* the guard exits, and leaves the journal file for a later repair */
};

/* Finds and stores the path of this program's executable, which the guard process runs too. Must be
 * called before a guard can be started. */
void guard_set_program(const char *argv0);
/* The main function of the guard. Returns its exit status. */
int guard_main(void);

/* Starts the guard process. The event loop calls `ready` when the guard has started or failed to
 * start, and again if it ends early; guard_state tells which. */
struct guard *guard_start(struct ev_loop *loop, const struct guard_job *job,
			  void (*ready)(void *owner), void *owner);
enum guard_state guard_state(const struct guard *g);
bool guard_is_running(const struct guard *g);
/* Returns the reason for a state other than GUARD_READY. */
const char *guard_error(const struct guard *g);
/*
 * Sends the switchover's progress to the guard if it has changed, and at least once a second.
 * demotion_is_queued is true while a demotion is queued at the old master, to run when the write
 * pause ends. demotion_fd is the connection on which it is queued, or -1.
 */
void guard_update(struct guard *g, const struct journal_progress *progress, bool demotion_is_queued,
		  int demotion_fd);
/* Tells the guard process what to do from now on (`verdict`), disconnects from it, and frees g.
 * Accepts NULL. If the guard has died, `orphan` gets the path of its journal, and otherwise "". */
void guard_end(struct guard *g, enum guard_verdict verdict, char orphan[static JOURNAL_PATH_BYTES]);

#endif
