/* The times in which clients of a deployment could not write, from its events and its failovers. So they go back as far as the
 * log does, into the session before as well. */
#ifndef VERDICT_OUTAGES_H
#define VERDICT_OUTAGES_H

#include "model/model.h"

/* Of several that overlap, the later one here names the whole. */
enum outage_kind {
	OUTAGE_PROBE,     /* writes of --probe failed */
	OUTAGE_NO_ANSWER, /* a plain set's master did not answer redoubt: nobody else is there to ask */
	OUTAGE_REFUSED, /* a master refused writes */
	OUTAGE_NO_MASTER,
	OUTAGE_CLUSTER_DOWN,
};

struct outage {
	enum outage_kind kind;
	int64_t from_ms, to_ms; /* monotonic */
	bool goes_on;           /* to_ms is now */
	uint32_t group_id;      /* 0: several, or the whole deployment */
};

struct outages {
	struct outage *items; /* the oldest first, none overlaps another; owned */
	size_t count, cap;
	int64_t total_ms;
};

/* Finds those that lasted beyond since_ms, each with its whole length. Writes that waited for a planned move are no outage. */
void outages_of(const struct model *m, const struct deployment *d, int64_t since_ms, int64_t now_ms,
		struct outages *out);
void outages_free(struct outages *list);

#define OUTAGE_WORDS_BYTES (NAME_BYTES + 80)
/* Writes "no master for 5.7 s"; where there are several masters, "cache: no master for 5.7 s". */
void outage_words(const struct model *m, const struct outage *o,
		  char out[static OUTAGE_WORDS_BYTES]);

#endif
