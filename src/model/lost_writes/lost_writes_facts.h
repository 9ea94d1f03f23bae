/* Status of the writes that an old master accepted after it was replaced. These are only counters;
 * the writes themselves are in the write store (write_store.h). */
#ifndef LOST_WRITES_LOST_WRITES_FACTS_H
#define LOST_WRITES_LOST_WRITES_FACTS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/endpoint.h"

enum lost_writes_state {
	LOST_WRITES_NONE, /* the old master accepted no writes */
	/* The old master still accepts writes; redoubt has stored all except lost_bytes. */
	LOST_WRITES_GROWING,
	/* The old master no longer accepts writes; redoubt has stored all of them. */
	LOST_WRITES_ALL_KEPT,
	/* Some writes are lost for good; kept_facts.why has the reason. */
	LOST_WRITES_PARTLY_GONE,
	LOST_WRITES_GONE, /* all writes are lost for good; kept_facts.why has the reason */
	/* The writes were given back to the new master; kept_facts.left counts any that were
	 * not. */
	LOST_WRITES_RESTORED,
	LOST_WRITES_SAVED,
	LOST_WRITES_DISMISSED,
	/* Another redoubt reads the stream, and kept_facts.why describes it. Only `bytes` is known,
	 * which becomes 0 when that redoubt has stopped reading. */
	LOST_WRITES_ELSEWHERE,
};

/* The status of one old master's lost writes. The write store reports it on every change, and
 * apply_lost_writes.c decides which changes become events. */
struct kept_facts {
	enum lost_writes_state state;
	/* Identifies the byte at which the two replication streams diverged. Every redoubt process
	 * computes the same value. 0: unknown. */
	int64_t divergence_id;
	uint32_t group_id; /* replication group; 0: use the new master's group */
	uint32_t old_master_id, new_master_id; /* node ids */
	/* Number and size of the writes that redoubt has stored. After the operator's decision,
	 * they describe the writes that were given back, saved or dismissed. */
	int64_t writes, bytes;
	int64_t lost_bytes; /* bytes of writes that are lost for good, or FACT_UNKNOWN */
	bool lost_at_least; /* lost_bytes is a lower bound: the final offset was not seen */
	/* Number of writes that were neither given back nor saved, and are left to the operator. */
	int64_t left;
	/*
	 * Monotonic times of the first and the last write. since_ms never changes, so it
	 * distinguishes the writes that the same master lost in two failovers.
	 */
	int64_t since_ms, until_ms;
	/* When the detached dashboard that keeps the writes discards them; 0: none keeps them. */
	int64_t deadline_wall_ms;
	char why[WITH_ADDRESSES(1, 160)];
};

#endif
