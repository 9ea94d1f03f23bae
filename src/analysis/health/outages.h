/*
 * Lists the periods in which clients of a deployment could not write. They are derived from events
 * and failover records, so they reach back as far as the event log, including the previous session.
 */
#ifndef HEALTH_OUTAGES_H
#define HEALTH_OUTAGES_H

#include "model/model.h"

/*
 * The causes of an outage. Overlapping outages are merged into one, which gets the highest enum
 * value among them.
 */
enum outage_kind {
	OUTAGE_PROBE, /* the test writes that --probe sends failed */
	/* A standalone master did not respond to redoubt; no other server can confirm that. */
	OUTAGE_NO_ANSWER,
	OUTAGE_REFUSED, /* a master refused writes */
	OUTAGE_NO_MASTER,
	OUTAGE_CLUSTER_DOWN,
};

struct outage {
	enum outage_kind kind;
	int64_t from_ms, to_ms; /* start and end, on the monotonic clock */
	bool is_ongoing;        /* the outage has not ended; to_ms is the current time */
	bool may_be_longer;     /* it began or ended while redoubt was not watching */
	bool is_unproven;       /* clients may have been served for any part of it */
	/* The affected replication group; 0: several groups, or the whole deployment. */
	uint32_t group_id;
	int64_t partial_ms; /* OUTAGE_CLUSTER_DOWN: at first only a shard failed, for this long */
};

struct outages {
	struct outage *items; /* oldest first, without overlaps; owned */
	size_t count, cap;
	int64_t total_ms;
	bool may_be_longer; /* any of them */
};

/*
 * Finds the outages that ended after since_ms, each with its full length. Writes that only waited
 * during a switchover do not count as an outage.
 */
void outages_of(const struct model *m, const struct deployment *d, int64_t since_ms, int64_t now_ms,
		struct outages *out);
/* The same, but shards, refusals and a cluster that is down keep their own periods, which can overlap. */
void outages_by_cause(const struct model *m, const struct deployment *d, int64_t since_ms,
		      int64_t now_ms, struct outages *out);
/*
 * Like outages_of, but reads only the latest events, and remembers the result of the others for
 * half a minute. Unless group_id is 0, it leaves out the outages of other groups.
 */
void outages_for_frame(const struct model *m, const struct deployment *d, uint32_t group_id,
		       int64_t since_ms, int64_t now_ms, struct outages *out);
void outages_free(struct outages *list);
/* True if the event's server was its group's master at that time. */
bool outage_event_is_of_master(const struct model *m, const struct event *e);

#define OUTAGE_TEXT_BYTES (NAME_BYTES + 100)
/*
 * Describes the outage: "no master for 5.7 s". If there are several masters, the master's name
 * comes first: "cache: no master for 5.7 s".
 */
void outage_describe(const struct model *m, const struct outage *o,
		     char out[static OUTAGE_TEXT_BYTES]);

#endif
