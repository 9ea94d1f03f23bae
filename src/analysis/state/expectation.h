/*
 * An expectation names who will end a condition without the operator, and by when. Every wait, every
 * problem that is progress, and every such promise of the status line rests on one. Without an actor
 * nothing is expected. Only visible progress, or a new attempt that a server reports, moves a deadline.
 */
#ifndef STATE_EXPECTATION_H
#define STATE_EXPECTATION_H

#include <stdbool.h>
#include <stdint.h>

/* X(id, name in JSON, subject of a sentence) */
#define ACTORS(X)                                                                                  \
	X(ACTOR_NONE, "none", "")                                                                  \
	X(ACTOR_SERVER, "server", "the server") /* the one that the condition is about */          \
	X(ACTOR_PEERS, "peers", "the other servers")                                               \
	X(ACTOR_SENTINELS, "sentinels", "the Sentinels")                                           \
	X(ACTOR_CLUSTER, "cluster", "the cluster")                                                 \
	X(ACTOR_MANAGER, "manager", "the failover manager") /* or a provider */

enum actor {
#define X(id, name, subject) id,
	ACTORS(X)
#undef X
};

struct expectation {
	enum actor actor;
	/* The deadline is for the next progress of a load or a transfer, not for its end. */
	bool is_for_progress;
	int64_t deadline_ms;
	int64_t estimate_ms; /* when the end is likely; 0: unknown */
};

#define NO_EXPECTATION ((struct expectation){.actor = ACTOR_NONE})

/* Gives the actor span_ms from since_ms on. If since_ms is 0, nothing is expected. */
struct expectation expectation_after(enum actor actor, int64_t since_ms, int64_t span_ms);
struct expectation expectation_if(bool condition, struct expectation e);
/* Returns the one with the later deadline. */
struct expectation expectation_later(struct expectation a, struct expectation b);

/* True if it is reasonable to wait. */
bool expectation_holds(struct expectation e, int64_t now_ms);
/* True if there is an actor, and it has missed the deadline. */
bool expectation_is_overdue(struct expectation e, int64_t now_ms);

/* The time that all outputs state for an expectation. */
struct time_left {
	int64_t ms; /* in whole seconds, and at least 1 s; 0: no end can be stated */
	bool is_estimate;
};

/* Returns the time to the estimate, and once that has been missed, to the deadline. */
struct time_left expectation_time_left(struct expectation e, int64_t now_ms);
/* Returns the time to the deadline, rounded in the same way; 0 unless e holds. */
int64_t expectation_limit_ms(struct expectation e, int64_t now_ms);

const char *actor_name(enum actor actor);
const char *actor_subject(enum actor actor);

#endif
