/* What becomes of a replica that lags: a full resync, or it catches up. */
#ifndef HEALTH_OUTLOOK_H
#define HEALTH_OUTLOOK_H

#include "verdict/lag.h"
#include "verdict/problem.h"

enum outlook_kind {
	OUTLOOK_NONE, /* as usual */
	OUTLOOK_CATCHES_UP,
	/* A full resync lies ahead: its master's backlog does not reach back to its offset. */
	OUTLOOK_RESYNC_IF_LINK_DROPS,
	OUTLOOK_RESYNC_AT_RECONNECT,
};

struct outlook {
	enum outlook_kind kind;
	int64_t in_ms; /* until that is so, at the present trend; 0: it is so now */
};

/* lag: of that replica, by lag_of or lag_of_now. */
void outlook_of(const struct model *m, const struct node *replica, const struct lag *lag,
		struct outlook *out);
/* A warning; the others are none. */
bool outlook_is_resync(const struct outlook *o);
/* That warning as a problem of the replica; PROBLEM_NONE: there is none. */
struct problem outlook_problem(const struct outlook *o);

#endif
