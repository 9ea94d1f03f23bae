/* Tracks how far the replicas of one master have come in its stream, and finds those that have stalled.
 *
 * A replica acknowledges only once per second, which can be longer than the backlog lasts. So its own reports count as well.
 * Lag below 1/16 of the backlog endangers nothing, and is no stall. */
#ifndef APP_PROGRESS_H
#define APP_PROGRESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PROGRESS_REPLICAS_MAX 8

struct replica_progress {
	uint32_t node_id;
	int64_t offset;      /* 0: not known */
	int64_t behind_ms;   /* since when it lags at this offset; 0: it does not */
	int64_t stalled_ms;  /* since when it is stalled; 0: it is not */
	int64_t promoted_at; /* its offset when it was promoted; 0: not known */
	bool reports;        /* it reported this offset itself */
	bool is_promoted, is_down;
	int64_t info_at_ms; /* of the last INFO that was taken */
	int pending;        /* ROLE commands without a reply */
};

struct progress {
	int64_t master_offset, backlog_bytes;
	/* How long a lagging replica may be silent: one that reports its offset, one that only acknowledges. */
	int64_t report_ms, ack_ms;
	struct replica_progress replicas[PROGRESS_REPLICAS_MAX];
	size_t count;
};

/* Finds or adds a replica. NULL: there are too many. */
struct replica_progress *progress_of(struct progress *p, uint32_t node_id);
void progress_master_at(struct progress *p, int64_t offset, int64_t now_ms);
/* Takes an offset that the replica reported after the master's last one was measured. */
void progress_reported(const struct progress *p, struct replica_progress *r, int64_t offset,
		       int64_t now_ms);
void progress_acknowledged(struct replica_progress *r, int64_t offset);
void progress_promoted(struct replica_progress *r, int64_t now_ms);

/* The replicas' signs of a coming failover. A replica that is down or stalled before `since_ms` is left out. */
struct progress_summary {
	int64_t least_offset; /* 0: none is known */
	int64_t promoted_at;  /* 0: no such offset is known */
	bool has_stalled, has_promoted, has_current;
};
struct progress_summary progress_sum_up(const struct progress *p, int64_t since_ms);

#endif
