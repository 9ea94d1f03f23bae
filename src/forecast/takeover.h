/* How a plain set gets another master: nobody promotes a replica there but an operator. What the screen says
 * of that, and what his command does, come from here. */
#ifndef FORECAST_TAKEOVER_H
#define FORECAST_TAKEOVER_H

#include "model/model.h"

enum takeover_how {
	TAKEOVER_NONE,     /* it cannot be done: why says so */
	TAKEOVER_HANDOVER, /* the master answers, and hands over */
	TAKEOVER_DEAD,     /* it does not, to nobody: a replica is promoted without it */
	TAKEOVER_ORPHANED, /* nobody is master: the one that the others follow is made one */
	TAKEOVER_EMPTIED, /* it came back without its data: a replica that still has it is promoted */
};

struct takeover {
	enum takeover_how how;
	uint32_t candidate_id; /* whom; 0: nobody */
	int64_t loss_bytes;    /* TAKEOVER_DEAD: what it can lack at most; FACT_UNKNOWN */
	size_t lost_by;        /* so many replicas cannot reach the master either */
	size_t still_linked;   /* ... of which so many hear nothing, on a link that is still up */
	int64_t hangs_ms;      /* TAKEOVER_NONE because it hangs: its last answer; else 0 */
	bool unsure;           /* TAKEOVER_NONE for now: the next answers decide */
	char why[200];
};

/* chosen_id: the replica that the operator wants, or 0: the one with the most data. */
void takeover_of(const struct model *m, const struct group *g, uint32_t chosen_id, int64_t now_ms,
		 struct takeover *out);
/* Redis 6.2.0 to 6.2.5 takes the end of a new CLIENT PAUSE for that of the latest one that it ever had, and has had one
 * without an end after a FAILOVER: such a pause must not be left to end by itself. */
bool takeover_pause_can_stick(const struct node *master);
/* It follows itself, or one that follows it, and nobody is master: what is left of a change of masters that was broken
 * off, or a slip. */
bool takeover_is_orphaned(const struct model *m, const struct group *g);

#endif
