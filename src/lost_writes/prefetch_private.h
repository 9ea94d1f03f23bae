/* The state shared by prefetch.c, which decides when to read, and prefetch_offsets.c, which
 * collects the servers' offsets. */
#ifndef LOST_WRITES_PREFETCH_PRIVATE_H
#define LOST_WRITES_PREFETCH_PRIVATE_H

#include <ev.h>

#include "lost_writes/prefetch.h"
#include "lost_writes/replica_progress.h"

struct watched_master {
	struct prefetch *prefetch;
	uint32_t group_id;
	struct old_stream *stream;
	struct progress progress;
	int64_t seen_ms;       /* when it was last found to be its group's master */
	int64_t info_at_ms;    /* time of the last INFO that was processed */
	int64_t failover_ms;   /* since when a failover has been imminent; 0: none is */
	int64_t read_until_ms; /* reading stops then, unless a new sign of a failover appears */
	int64_t started_ms;    /* when reading last started; 0: never */
	ev_timer poll;         /* active while offsets are polled faster than the model does */
	int64_t poll_until_ms;
	int pending; /* ROLE commands without a reply */
	bool refuses_role;
};

struct prefetch {
	struct app *app;
	struct watched_master **by_node; /* indexed by node id */
	size_t node_count;
	size_t polled;
	struct watched_master *reading[16]; /* NULL marks a free slot */
};

/* Starts or stops reading, according to the current signs of a failover. */
void prefetch_decide(struct watched_master *w, int64_t now_ms);

void prefetch_collect_offsets(struct watched_master *w, int64_t now_ms);
/* Starts or stops the fast polls, depending on how much time the backlog covers. */
void prefetch_adjust_polls(struct watched_master *w, int64_t now_ms);
void prefetch_stop_polls(struct watched_master *w);

#endif
