/* Tracks the replication offsets of one master's replicas, and detects stalled replicas.
 *
 * A replica acknowledges only once per second, which can be longer than the backlog lasts. So the
 * offsets that the replica reports itself count as well. A lag below 1/16 of the backlog is
 * harmless, and does not count as a stall. */
#ifndef LOST_WRITES_REPLICA_PROGRESS_H
#define LOST_WRITES_REPLICA_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PROGRESS_REPLICAS_MAX 8

struct replica_progress {
	uint32_t node_id;
	int64_t offset; /* the replica's replication offset; 0: not known */
	/* Time since which the replica has lagged without progress; 0: no lag. */
	int64_t lag_since_ms;
	/* Time since which the replica counts as stalled; 0: not stalled. */
	int64_t stalled_ms;
	int64_t promoted_at; /* the replica's offset when it was promoted; 0: not known */
	/* `offset` came from the replica itself, not from its acknowledgement at the master. */
	bool is_self_reported;
	bool is_promoted, is_down;
	int64_t info_at_ms; /* time of the last INFO that was processed */
	int pending;        /* number of ROLE commands that await a reply */
};

struct progress {
	int64_t master_offset, backlog_bytes;
	/* How long a lagging replica may make no progress before it counts as stalled. report_ms
	 * applies if the replica reports its offset itself. ack_ms applies if only its
	 * acknowledgements are known. */
	int64_t report_ms, ack_ms;
	struct replica_progress replicas[PROGRESS_REPLICAS_MAX];
	size_t count;
};

/* Finds or adds a replica. Returns NULL if there are too many. */
struct replica_progress *replica_progress_of(struct progress *p, uint32_t node_id);
void replica_progress_master_at(struct progress *p, int64_t offset, int64_t now_ms);
/* Records an offset that the replica reported after the master's latest offset was measured. */
void replica_progress_reported(const struct progress *p, struct replica_progress *r, int64_t offset,
			       int64_t now_ms);
void replica_progress_acknowledged(struct replica_progress *r, int64_t offset);
void replica_progress_promoted(struct replica_progress *r, int64_t now_ms);

/* Summarizes the signs of a coming failover among a master's replicas: stalls and promotions.
 * replica_progress_summarize ignores replicas that are down, or that stalled before `since_ms`. */
struct replica_progress_summary {
	int64_t least_offset; /* lowest replication offset of any replica; 0: unknown */
	int64_t promoted_at;  /* offset of a promoted replica; 0: none is known */
	bool has_stalled, has_promoted, has_current;
};
struct replica_progress_summary replica_progress_summarize(const struct progress *p,
							   int64_t since_ms);

#endif
