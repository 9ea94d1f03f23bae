/* Tracks the replication offsets of one master's replicas, to tell whether all that could be
 * promoted have lost the master.
 *
 * A replica acknowledges only once per second, which can be longer than the backlog lasts. So the
 * offsets that the replica reports itself count as well. A replica that keeps answering with the same
 * offset, while the master writes, is cut off. One that does not answer may merely be busy. A lag below
 * 1/16 of the backlog is harmless. */
#ifndef LOST_WRITES_REPLICA_PROGRESS_H
#define LOST_WRITES_REPLICA_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PROGRESS_REPLICAS_MAX 8

struct replica_progress {
	uint32_t node_id;
	int64_t offset;      /* the replica's replication offset; 0: none yet */
	int64_t moved_ms;    /* when the offset last grew */
	int64_t reported_ms; /* when the replica last reported it; 0: not known */
	int advances;        /* consecutive reports with a higher offset, before any repeats */
	int repeats;         /* separate reports of that offset since it grew */
	/* Time since which the replica has lagged without progress; 0: no lag. */
	int64_t lag_since_ms;
	int64_t forgotten_ms; /* 0: never */
	int64_t promoted_ms;  /* 0: not promoted */
	int64_t promoted_at;  /* the replica's offset when it was promoted; 0: not known */
	/* `offset` came from the replica itself, not from its acknowledgement at the master. */
	bool is_self_reported;
	bool is_cut_off;
	bool is_ineligible; /* it is configured never to be promoted */
	int64_t info_at_ms; /* time of the last INFO that was processed */
	int pending;        /* number of ROLE commands that await a reply */
};

struct progress {
	int64_t master_offset, master_ms, backlog_bytes;
	int64_t patience_ms; /* how long a replica that answers may lag without progress */
	int64_t ack_ms;      /* the same for one that does not answer */
	struct replica_progress replicas[PROGRESS_REPLICAS_MAX];
	size_t count;
};

/* Finds or adds a replica. Returns NULL if there are too many. */
struct replica_progress *replica_progress_of(struct progress *p, uint32_t node_id);
void replica_progress_master_at(struct progress *p, int64_t offset, int64_t now_ms);
void replica_progress_reported(const struct progress *p, struct replica_progress *r, int64_t offset,
			       int64_t now_ms);
void replica_progress_acknowledged(struct replica_progress *r, int64_t offset, int64_t now_ms);
/* True if an offset was reported and not forgotten since. That of a new replica may be 0. */
bool replica_progress_is_known(const struct replica_progress *r);
void replica_progress_promoted(struct replica_progress *r, int64_t now_ms);
/* For a replica that has stopped, left or begun a resync: its offset is no evidence. That lasts for ack_ms, because after a diskless sync the master sends nothing until the next acknowledgement. */
void replica_progress_forget(struct replica_progress *r, int64_t now_ms);

struct replica_progress_summary {
	int64_t
	    least_offset; /* lowest offset of a replica that is or could be promoted; 0: unknown */
	int64_t promoted_at; /* offset of a promoted replica; 0: none is known */
	/* Since when no replica has advanced, if only a newer offset of the master can tell why; else 0. */
	int64_t idle_since_ms;
	int64_t moved_ms; /* when a replica last advanced */
	bool has_promoted, has_current;
	bool all_stopped; /* all advanced with every report, and now repeat their offsets */
	bool all_cut_off; /* no promotable replica advances, and at least one of them answers */
	bool all_silent;  /* none advances or answers */
};
/* Ignores replicas that stalled or were promoted before `since_ms`. */
struct replica_progress_summary replica_progress_summarize(const struct progress *p,
							   int64_t since_ms);

#endif
