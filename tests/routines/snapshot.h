/* Puts redoubt's JSON into sentences for the judge, and compares two redoubts. */
#ifndef ROUTINES_SNAPSHOT_H
#define ROUTINES_SNAPSHOT_H

#include "base/buf.h"
#include "truth.h"

struct model;

/* What every redoubt must agree on. An empty text is not known. */
struct opinion {
	int64_t wall_ms;
	char servers[TRUTH_SERVERS][16]; /* the status, or the role of a data node that is up */
	char writes[16];
};

struct snapshot {
	struct opinion opinion;
	struct buf facts;     /* "health ok. verdict none (no loss seen)." */
	struct buf plan;      /* the ready steps: "stop node-0:6379." */
	struct buf conflicts; /* between the JSON and the screen, one on each line */
};

void snapshot_take(struct snapshot *out, const struct model *m, const struct truth *truth,
		   int64_t at_ms);
/* Adds each difference from a new redoubt to the facts. */
void snapshot_compare(struct snapshot *s, const struct opinion *other, const struct truth *truth);
void snapshot_free(struct snapshot *s);

#endif
