/* The state of a direct switchover (direct_switchover.h), shared by its source files. */
#ifndef SWITCHOVER_DIRECT_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_DIRECT_SWITCHOVER_PRIVATE_H

#include "actions/switchover/direct_switchover.h"
#include "actions/switchover/steps.h"

/* A Sentinel whose name lookups block reads its connections only between two lookups. */
#define DIRECT_SENTINEL_MS 45000

enum direct_step {
	DIRECT_PROBE, /* most Sentinels must accept PUBLISH, or they could undo the promotion */
	DIRECT_PAUSE,
	DIRECT_SYNC,
	DIRECT_DEMOTE,
	DIRECT_PROMOTE,
	DIRECT_ANNOUNCE,
	DIRECT_RELEASE, /* the old master rejoins, and its clients are disconnected */
	DIRECT_RESTORE, /* after a failure: the old master is promoted again */
	DIRECT_RESUME,  /* after a failure: the pause ends */
};

/* Every command is idempotent, and is repeated if its reply is missing. */
struct direct_command {
	enum direct_step step;
	enum { DIRECT_DUE, DIRECT_SENT, DIRECT_OK, DIRECT_REFUSED } state;
	int64_t retry_ms, replied_ms;
	struct action_command command;
};

struct direct_switchover {
	struct steps run;
	size_t sentinels_needed;            /* most of those that may run; standalone: 0 */
	char error[WITH_ADDRESSES(1, 200)]; /* the first error reply of the current step */
	bool maybe_promoted;
	size_t count;
	struct direct_command commands[];
};

extern const struct switchover_ops direct_switchover_ops;

/* True if a connected server has not yet answered a command of this step. */
bool direct_step_is_pending(const struct direct_switchover *d, const struct model *m,
			    enum direct_step step);
/* True if the old master has refused a command of that name after the promotion. */
bool direct_release_is_refused(const struct direct_switchover *d, const char *name);
/* Ends the action, and returns true, if the Sentinels have ignored the hello. */
bool direct_end_if_hello_is_ignored(struct action *a, const struct model *m, int64_t now_ms);
void direct_switchover_checklist(const struct action *a, struct sheet_summary *out);

#endif
