/*
 * Lists the periods in which clients of a deployment could not write. They are derived from events
 * and failover records, so they reach back as far as the event log, including the previous session.
 */
#ifndef HEALTH_OUTAGES_H
#define HEALTH_OUTAGES_H

#include "model/model.h"

/* When outages overlap, the merged outage gets the kind that is listed last here. */
enum outage_kind {
	OUTAGE_PROBE,     /* writes of --probe failed */
	OUTAGE_NO_ANSWER, /* a standalone master did not respond; there is no other witness */
	OUTAGE_REFUSED,   /* a master refused writes */
	OUTAGE_NO_MASTER,
	OUTAGE_CLUSTER_DOWN,
};

struct outage {
	enum outage_kind kind;
	int64_t from_ms, to_ms; /* monotonic */
	bool goes_on;           /* still going on; to_ms is now */
	uint32_t group_id;      /* 0: several, or the whole deployment */
};

struct outages {
	struct outage *items; /* oldest first, without overlaps; owned */
	size_t count, cap;
	int64_t total_ms;
};

/*
 * Finds the outages that ended after since_ms, each with its full length. Writes that only waited
 * during a switchover do not count as an outage.
 */
void outages_of(const struct model *m, const struct deployment *d, int64_t since_ms, int64_t now_ms,
		struct outages *out);
void outages_free(struct outages *list);

#define OUTAGE_TEXT_BYTES (NAME_BYTES + 80)
/* Writes "no master for 5.7 s"; where there are several masters, "cache: no master for 5.7 s". */
void outage_describe(const struct model *m, const struct outage *o,
		     char out[static OUTAGE_TEXT_BYTES]);

#endif
