/*
 * Dates the INFO counters that show pressure on a server. A counter alone has no date: only its
 * growth between two polls shows that something happens now. analysis/facts/server_facts.h decides
 * what is shown.
 */
#ifndef HEALTH_PRESSURE_H
#define HEALTH_PRESSURE_H

#include "model/streak.h"

struct info_facts;
struct node;

/* The latest period in which a counter grew at least once a minute. */
struct counter_growth {
	struct streak polls; /* those that counted more */
	int64_t count;       /* the increase in that period */
	int64_t per_minute;  /* follows only large changes, so that it can be read; 0: unknown */
	int64_t window_ms, window_count; /* the time and `count` at which the next rate starts */
};

struct node_pressure {
	int64_t first_ms; /* the first poll; 0: none yet */
	struct counter_growth evicted, refused;
	struct counter_growth errors; /* a Sentinel's error replies to other clients than redoubt */
	int64_t own_errors;           /* its error replies to redoubt since the last INFO */
	int64_t crowded_ms;           /* when it was last near maxclients; 0: never */
	/* The counters at the first poll; 0 once they have been reset. */
	int64_t errors_before, full_resyncs_before, partial_resyncs_before;
};

/* Call before the new INFO reply f replaces n->info. */
void pressure_observe(struct node *n, const struct info_facts *f, int64_t now_ms);
/* True if the counter has grown in several polls, and its next increase is not overdue. */
bool counter_is_growing(const struct counter_growth *g, int64_t now_ms);

#endif
