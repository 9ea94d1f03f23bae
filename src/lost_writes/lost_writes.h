/*
 * Tracks the writes that an old master accepted after it was replaced: how many redoubt has kept,
 * how much is lost, and what happened to them. The group lists them until an operator has decided
 * what to do with them.
 */
#ifndef LOST_WRITES_LOST_WRITES_H
#define LOST_WRITES_LOST_WRITES_H

#include "failover/failovers.h"
#include "lost_writes/lost_writes_facts.h"

#define KEPT_WRITES_MAX  8 /* per group; its master may change many times in a night */
#define KEPT_WORDS_BYTES WITH_ADDRESSES(2, 320)

struct kept_writes {
	struct kept_facts facts;
	/* The addresses are copied because the nodes may be removed. */
	char old_master[ENDPOINT_TEXT_BYTES], new_master[ENDPOINT_TEXT_BYTES];
	/* The values in the last event about these writes. */
	enum kept_state told;
	int64_t told_ms, told_writes, told_lost;
};

/* Returns "nothing", "growing", "complete", "partly", "lost", "given-back" and so on. */
const char *kept_state_name(enum kept_state s);
/* True while nobody has decided what becomes of these writes. */
bool kept_is_undecided(const struct kept_facts *f);
/* True if some or all of the writes are gone for good. */
bool kept_has_loss(const struct kept_facts *f);
bool kept_is_open(const struct kept_writes *k);
/* True if an operator has dismissed the writes that follow this divergence point. */
bool kept_was_dismissed(const struct group *g, int64_t parting);
/* Marks the writes as lost for good, with the reason. */
void kept_lose(struct kept_facts *f, const char *why);
/*
 * Returns the group's latest undecided entry, or NULL. Sets *more to the number of other undecided
 * entries; more may be NULL.
 */
const struct kept_writes *kept_open_of(const struct group *g, size_t *more);

/* True if the node still accepts writes as a second master, and redoubt keeps all of them. */
bool kept_grows_at(const struct model *m, const struct group *g, uint32_t node_id);

/*
 * Writes "311 writes of 6382 are kept", or "192 kB of writes to 6382 are gone for good: ...".
 * of_whom is the name to use for the old master.
 */
void kept_words(const struct kept_facts *f, const char *of_whom, char out[static KEPT_WORDS_BYTES]);
/* Describes the operator's decision: "311 writes of 6382 were given back to the new master". */
void kept_deed(const struct kept_facts *f, const char *of_whom, char out[static KEPT_WORDS_BYTES]);

/*
 * Whether the lost writes are still in the old master's append-only file. They are gone from that
 * file once the server becomes a replica.
 */
enum kept_file { KEPT_IN_NO_FILE, KEPT_MAYBE_IN_FILE /* the old master is down */, KEPT_IN_FILE };
enum kept_file kept_file_of(const struct model *m, const struct kept_writes *k);

/* Returns the entry for the writes that the old master accepted after this failover, or NULL. */
const struct kept_writes *kept_of_failover(const struct model *m, const struct failover_record *f);
/*
 * Returns the end of a sentence about the writes: "are kept", "were given back", "were LOST". k may
 * be NULL.
 */
const char *kept_fate(const struct kept_writes *k);
/* Returns failover_lost_bytes minus the bytes that are kept or were given back. */
int64_t kept_bytes_gone(const struct model *m, const struct failover_record *f);

#endif
