/* The guard of a switchover: a second process of this program, started with exec in a session of its own.
 *
 * It writes and locks the journal, so that redoubt's loop never waits for the disk, and it keeps the standing order's
 * connection open. If redoubt dies, hangs or gives up, the guard runs the recovery and logs the outcome. */
#ifndef APP_GUARD_H
#define APP_GUARD_H

#include "action/journal.h"
#include "net/link.h"
#include "net/tls.h"

#define GUARD_NAME      "redoubt-guard"
#define GUARD_WHY_BYTES 200

struct guard;

/* Everything is borrowed for the call of guard_start. */
struct guard_job {
	const struct journal *journal;
	const struct link_config *routes; /* one for each node of the journal */
	struct tls_options tls;
	int64_t timeout_ms;
	const char
	    *stored_path; /* of a repair: the file to lock, or "" for none; NULL: write a new one */
	const char *log_path; /* NULL: guard.log beside the journals */
	const char *operator_name;
};

enum guard_state {
	GUARD_STARTING,
	GUARD_READY,
	GUARD_NO_JOURNAL, /* it runs, but could not write the journal */
	GUARD_FAILED,     /* it does not run */
	GUARD_BUSY,       /* another guard works on the same servers */
};

enum guard_verdict {
	GUARD_WAIT,
	GUARD_FINISHED,  /* nothing is left: the journal is deleted */
	GUARD_TAKE_OVER, /* the guard goes on with the recovery */
	GUARD_LEAVE,     /* the journal stays for another repair */
};

/* Notes how the program was started. Without this call there is no guard. */
void guard_set_program(const char *argv0);
/* The main function of the guard. Returns its exit status. */
int guard_main(void);

/* ready: called from the loop, once, when the state is no longer GUARD_STARTING. */
struct guard *guard_start(struct ev_loop *loop, const struct guard_job *job,
			  void (*ready)(void *owner), void *owner);
enum guard_state guard_state(const struct guard *g);
/* The reason for a state other than GUARD_READY. */
const char *guard_why(const struct guard *g);
/* Sends the progress if it has changed, and once a second. order_fd: the connection of a standing order that holds, or -1. */
void guard_update(struct guard *g, const struct journal_progress *progress, bool order_holds,
		  int order_fd);
/* Tells the guard how to go on, and frees g. NULL is legal. */
void guard_end(struct guard *g, enum guard_verdict verdict);

#endif
