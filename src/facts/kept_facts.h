/* Numbers about the writes of an old master that redoubt keeps. Only the keeper (src/app/keeper.h) has the data itself. */
#ifndef FACTS_KEPT_FACTS_H
#define FACTS_KEPT_FACTS_H

#include <stdbool.h>
#include <stdint.h>

enum kept_state {
	KEPT_NOTHING,    /* the old master took none */
	KEPT_GROWING,    /* the old master still accepts writes; all but lost_bytes are kept */
	KEPT_COMPLETE,   /* it takes none any more, and all are kept */
	KEPT_PARTLY,     /* some are gone for good: `why` */
	KEPT_LOST,       /* all are gone: `why` */
	KEPT_GIVEN_BACK, /* given back, but for `left` of them */
	KEPT_SAVED,
	KEPT_DISMISSED,
};

/* The keeper reports these whenever they change. apply_kept.c decides what becomes an event. */
struct kept_facts {
	enum kept_state state;
	int64_t
	    parting; /* names the byte at which the histories parted, the same in each redoubt; 0: not known */
	uint32_t group_id;                     /* 0: the one that the new master is in */
	uint32_t old_master_id, new_master_id; /* nodes */
	int64_t writes, bytes;                 /* kept; later: given back, saved or dismissed */
	int64_t lost_bytes;                    /* gone for good, or FACT_UNKNOWN */
	bool lost_at_least;                    /* the old master's final offset was not seen */
	int64_t
	    left; /* writes that were left for the operator, and were neither given back nor saved */
	/* When the first and the last of these writes came; monotonic. since_ms never changes, so it tells apart what one
	 * master left behind in two failovers. */
	int64_t since_ms, until_ms;
	char why[120];
};

#endif
