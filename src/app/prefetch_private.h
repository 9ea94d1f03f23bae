/* The state shared by prefetch.c (when to read) and prefetch_offsets.c (how far each server has come). */
#ifndef APP_PREFETCH_PRIVATE_H
#define APP_PREFETCH_PRIVATE_H

#include <ev.h>

#include "app/prefetch.h"
#include "app/progress.h"

struct watched_master {
	struct prefetch *prefetch;
	uint32_t group_id;
	struct old_stream *stream;
	struct progress progress;
	int64_t seen_ms;       /* when it was last found to be its group's master */
	int64_t info_at_ms;    /* of the last INFO that was taken */
	int64_t failover_ms;   /* since when its deployment is about to replace it; 0: it is not */
	int64_t read_until_ms; /* unless there is another sign */
	int64_t started_ms;    /* when reading last started; 0: never */
	ev_timer poll;         /* active while it is polled faster than the model */
	int64_t poll_until_ms;
	int pending; /* ROLE commands without a reply */
	bool refuses_role;
};

struct prefetch {
	struct app *app;
	struct watched_master **by_node; /* indexed by node id */
	size_t node_count;
	size_t polled;
	struct watched_master *reading[16]; /* NULL: free */
};

/* Starts or stops reading, by what is known now. */
void prefetch_decide(struct watched_master *w, int64_t now_ms);

void prefetch_take_offsets(struct watched_master *w, int64_t now_ms);
/* Starts or stops the fast polls, by how long the backlog lasts. */
void prefetch_adjust_polls(struct watched_master *w, int64_t now_ms);
void prefetch_stop_polls(struct watched_master *w);

#endif
