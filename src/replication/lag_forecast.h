/* Predicts whether a lagging replica will catch up or need a full resync. */
#ifndef REPLICATION_LAG_FORECAST_H
#define REPLICATION_LAG_FORECAST_H

#include "health/problem.h"
#include "replication/lag.h"

enum outlook_kind {
	OUTLOOK_NONE, /* nothing unusual */
	OUTLOOK_CATCHES_UP,
	/*
	 * A full resync lies ahead, because the replica's offset falls out of the master's backlog.
	 */
	OUTLOOK_RESYNC_IF_LINK_DROPS,
	OUTLOOK_RESYNC_AT_RECONNECT,
};

struct outlook {
	enum outlook_kind kind;
	int64_t in_ms; /* time until then at the current trend; 0: now */
};

/* lag is the replica's lag, from lag_of or lag_of_now. */
void outlook_of(const struct model *m, const struct node *replica, const struct lag *lag,
		struct outlook *out);
/* True if a full resync lies ahead. Only that outlook is a warning. */
bool outlook_is_resync(const struct outlook *o);
/* Returns that warning as a problem of the replica; its kind is PROBLEM_NONE if there is none. */
struct problem outlook_problem(const struct outlook *o);

#endif
