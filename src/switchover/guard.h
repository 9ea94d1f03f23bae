/* The guard of a switchover: a second process of this program, started with exec in a session of
 * its own.
 *
 * It writes and locks the journal, so that redoubt's loop never waits for the disk, and it keeps
 * the standing order's connection open. If redoubt dies, hangs or gives up, the guard runs the
 * recovery and logs the outcome. */
#ifndef SWITCHOVER_GUARD_H
#define SWITCHOVER_GUARD_H

#include "net/link.h"
#include "net/tls.h"
#include "switchover/journal.h"

#define GUARD_NAME        "redoubt-guard"
#define GUARD_ERROR_BYTES WITH_ADDRESSES(1, 200)

struct guard;

/* The pointers need to be valid only during guard_start. */
struct guard_job {
	const struct journal *journal;
	const struct link_config *routes; /* one for each node of the journal */
	struct tls_options tls;
	int64_t timeout_ms;
	/* For a repair, the journal file to lock, or "" for none; NULL: write a new file. */
	const char *stored_path;
	const char *log_path; /* NULL: guard.log beside the journals */
	const char *operator_name;
};

enum guard_state {
	GUARD_STARTING,
	GUARD_READY,
	GUARD_NO_JOURNAL, /* the guard runs, but could not write the journal */
	GUARD_FAILED,     /* the guard does not run */
	GUARD_BUSY,       /* another guard works on the same servers */
};

enum guard_verdict {
	GUARD_WAIT,
	GUARD_FINISHED,  /* nothing is left to do: the guard deletes the journal */
	GUARD_TAKE_OVER, /* the guard continues the recovery */
	GUARD_LEAVE,     /* the journal stays for another repair */
};

/* Records how the program was started. Without this call, no guard can be started. */
void guard_set_program(const char *argv0);
/* The main function of the guard. Returns its exit status. */
int guard_main(void);

/* Starts the guard. The loop calls `ready` once, when the state is no longer GUARD_STARTING. */
struct guard *guard_start(struct ev_loop *loop, const struct guard_job *job,
			  void (*ready)(void *owner), void *owner);
enum guard_state guard_state(const struct guard *g);
/* Returns the reason for a state other than GUARD_READY. */
const char *guard_error(const struct guard *g);
/* Sends the progress to the guard if it has changed, and at least once a second. order_fd is the
 * connection of an active standing order, or -1. */
void guard_update(struct guard *g, const struct journal_progress *progress, bool order_holds,
		  int order_fd);
/* Sends the verdict to the guard, and frees g. Accepts NULL. */
void guard_end(struct guard *g, enum guard_verdict verdict);

#endif
