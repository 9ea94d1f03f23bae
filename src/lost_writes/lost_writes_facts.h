/*
 * Status of the writes that an old master accepted after it was replaced. These are only counters;
 * the writes themselves are in the keeper (src/lost_writes/write_store.h).
 */
#ifndef LOST_WRITES_LOST_WRITES_FACTS_H
#define LOST_WRITES_LOST_WRITES_FACTS_H

#include <stdbool.h>
#include <stdint.h>

enum lost_writes_state {
	LOST_WRITES_NONE,     /* the old master accepted no writes */
	LOST_WRITES_GROWING,  /* the old master still accepts writes; all but lost_bytes are kept */
	LOST_WRITES_ALL_KEPT, /* the old master no longer accepts writes; all are kept */
	LOST_WRITES_PARTLY_GONE, /* some writes are lost for good; see `why` */
	LOST_WRITES_GONE,        /* all writes are lost for good; see `why` */
	LOST_WRITES_RESTORED,    /* given back to the new master, except `left` writes */
	LOST_WRITES_SAVED,
	LOST_WRITES_DISMISSED,
};

/*
 * The keeper reports this status on every change. apply_lost_writes.c decides which changes become events.
 */
struct kept_facts {
	enum lost_writes_state state;
	int64_t
	    /*
	     * Identifies the byte at which the two replication streams diverged. Every redoubt
	     * process computes the same value. 0: unknown.
	     */
	    parting;
	uint32_t group_id;                     /* 0: the new master's group */
	uint32_t old_master_id, new_master_id; /* node ids */
	int64_t writes, bytes;                 /* kept; later: given back, saved or dismissed */
	int64_t lost_bytes;                    /* lost for good, or FACT_UNKNOWN */
	bool lost_at_least; /* lost_bytes is a lower bound: the final offset was not seen */
	int64_t left;       /* writes neither given back nor saved: left for the operator */
	/*
	 * Monotonic times of the first and the last write. since_ms never changes, so it
	 * distinguishes the writes that the same master lost in two failovers.
	 */
	int64_t since_ms, until_ms;
	char why[120];
};

#endif
