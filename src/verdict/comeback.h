/* Are the clients back after an outage? A master that takes writes again does not tell: a library sleeps between its tries, waits
 * at a server that hangs, or has the address of the old master. INFO counts the clients and their writes, before and after. */
#ifndef VERDICT_COMEBACK_H
#define VERDICT_COMEBACK_H

#include "model/model.h"

/* The more doubtful one is the greater. */
enum comeback_state {
	COMEBACK_DONE,
	COMEBACK_IN_DOUBT, /* a server is gone that clients may still use, or no Sentinel names the master */
	COMEBACK_QUIET, /* without an outage, the clients that wrote have left */
	COMEBACK_RUNS,  /* clients may still be on their way */
};

struct comeback_verdict {
	enum comeback_state state;
	int64_t back,
	    before;         /* clients, while fewer are connected than before; else FACT_UNKNOWN */
	int64_t written_ms; /* COMEBACK_QUIET: when the last write was seen */
};

/* Judges one master of a deployment; all of them if only is NULL. */
void comeback_of(const struct model *m, const struct deployment *d, const struct group *only,
		 int64_t now_ms, struct comeback_verdict *out);
/* True for a quarter of an hour after an outage that clients had. */
bool comeback_is_recent(const struct group *g, int64_t now_ms);
/* True while clients write steadily to the group's master, and have done so after since_ms. */
bool comeback_is_written(const struct group *g, int64_t since_ms, int64_t now_ms);
/* Takes each look at the group's master. refuses: it takes no writes now. */
void comeback_note(struct model *m, struct group *g, bool refuses);

#endif
