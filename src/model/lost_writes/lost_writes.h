/* Tracks the writes that an old master accepted after it was replaced: how many redoubt has stored,
 * how much is lost for good, and what happened to them. The replication group lists these writes
 * until an operator has decided what to do with them. */
#ifndef LOST_WRITES_LOST_WRITES_H
#define LOST_WRITES_LOST_WRITES_H

#include "model/failover/failovers.h"
#include "model/lost_writes/lost_writes_facts.h"

/* Maximum number of lost-writes entries per replication group. Each failover can add one, and a
 * master may change many times in a night. */
#define LOST_WRITES_ENTRIES_MAX 8
#define LOST_WRITES_TEXT_BYTES  WITH_ADDRESSES(2, 320)

struct kept_writes {
	struct kept_facts facts;
	/* Addresses of both masters. They are copies, because the nodes may be removed from the
	 * model. */
	char old_master[ENDPOINT_TEXT_BYTES], new_master[ENDPOINT_TEXT_BYTES];
	struct stream_position branch; /* loss_branch of these writes; 0 until they are judged */
	/* The state, time and counts of the last event that was logged about the lost writes. */
	enum lost_writes_state logged_state;
	int64_t logged_ms, logged_writes, logged_lost_bytes;
};

/* Returns the state's name: "nothing", "growing", "complete", "partly", "given-back" and so on. */
const char *lost_writes_state_name(enum lost_writes_state s);
/* True while the lost writes still await an operator's decision. */
bool lost_writes_are_undecided(const struct kept_facts *f);
/* True if some or all of the writes are gone for good. */
bool lost_writes_some_gone(const struct kept_facts *f);
bool lost_writes_entry_is_open(const struct kept_writes *k);
/* True if an operator has dismissed the lost writes with this divergence_id. */
bool lost_writes_were_dismissed(const struct group *g, int64_t divergence_id);
/* Marks the writes as lost for good, with the reason. */
void lost_writes_mark_gone(struct kept_facts *f, const char *why);
/* Returns the group's latest entry of lost writes that awaits an operator's decision, or NULL. Sets
 * *more to the number of other such entries; more may be NULL. */
const struct kept_writes *lost_writes_latest_open(const struct group *g, size_t *more);

/* True if the node still accepts writes as a second master, and redoubt has stored all of those
 * writes. */
bool lost_writes_growing_at(const struct model *m, const struct group *g, uint32_t node_id);

/* Describes the state of the lost writes: "311 writes of 6382 are kept", or "192 kB of writes to
 * 6382 are gone for good: ...". old_master is the old master's name, here 6382. */
void lost_writes_text(const struct kept_facts *f, const char *old_master,
		      char out[static LOST_WRITES_TEXT_BYTES]);
/* The same, but "kept" cannot be taken for good news. */
void lost_writes_screen_text(const struct kept_facts *f, const char *old_master,
			     char out[static LOST_WRITES_TEXT_BYTES]);
/* Says what became of the writes that are not kept. Until its demotion, the old master has them. */
const char *lost_writes_gone_text(const struct kept_facts *f);
/* Describes the operator's decision: "311 writes of 6382 were given back to the new master". */
void lost_writes_decision_text(const struct kept_facts *f, const char *old_master,
			       char out[static LOST_WRITES_TEXT_BYTES]);

/*
 * Whether the lost writes are still in the old master's append-only file. They are gone from that
 * file once the server becomes a replica.
 */
enum lost_writes_aof {
	LOST_WRITES_NOT_IN_AOF,
	LOST_WRITES_MAYBE_IN_AOF /* the old master is down */,
	LOST_WRITES_IN_AOF
};
enum lost_writes_aof lost_writes_in_aof(const struct model *m, const struct kept_writes *k);

/* Returns the entry for the writes that the old master accepted after this failover, or NULL. */
const struct kept_writes *lost_writes_of_failover(const struct model *m,
						  const struct failover_record *f);
/*
 * Returns the end of a sentence about the writes: "were saved", "were given back", "were LOST". k may
 * be NULL.
 */
const char *lost_writes_outcome_text(const struct kept_writes *k);
/* Returns how many bytes of writes the failover has lost for good. Writes that redoubt still
 * stores, or has given back, do not count. */
int64_t lost_writes_bytes_gone(const struct model *m, const struct failover_record *f);

#endif
