/* Writes that an old master took after it was replaced: how many of them redoubt keeps, how much is gone, and what became
 * of them. Their group lists them until somebody has decided what to do with them. */
#ifndef EPISODES_KEPT_WRITES_H
#define EPISODES_KEPT_WRITES_H

#include "episodes/failovers.h"
#include "facts/kept_facts.h"

#define KEPT_WRITES_MAX   8 /* of one group, whose master may change many times in a night */
#define KEPT_WORDS_BYTES  320
#define KEPT_MASTER_BYTES 80

struct kept_writes {
	struct kept_facts facts;
	/* Addresses of both masters at that time: the nodes may leave. */
	char old_master[KEPT_MASTER_BYTES], new_master[KEPT_MASTER_BYTES];
	/* What the last event said about them. */
	enum kept_state told;
	int64_t told_ms, told_writes, told_lost;
};

const char *
kept_state_name(enum kept_state s); /* nothing growing complete partly lost given-back ... */
/* True while nobody has decided what becomes of these writes. */
bool kept_is_undecided(const struct kept_facts *f);
/* True if some or all of the writes are gone for good. */
bool kept_has_loss(const struct kept_facts *f);
bool kept_is_open(const struct kept_writes *k);
/* True if somebody has dismissed the writes behind that parting. */
bool kept_was_dismissed(const struct group *g, int64_t parting);
/* Notes that the writes are gone, and why. */
void kept_lose(struct kept_facts *f, const char *why);
/* Returns the group's latest entry on which somebody has to decide; NULL: there is none. *more: how many others there are;
 * may be NULL. */
const struct kept_writes *kept_open_of(const struct group *g, size_t *more);

/* True if that member takes writes beside the master, and redoubt keeps them. */
bool kept_grows_at(const struct model *m, const struct group *g, uint32_t node_id);

/* Writes "311 writes of 6382 are kept", or "192 kB of writes to 6382 are gone for good: ...". of_whom: any name. */
void kept_words(const struct kept_facts *f, const char *of_whom, char out[static KEPT_WORDS_BYTES]);
/* Writes what an operator did with them: "311 writes of 6382 were given back to the new master". */
void kept_deed(const struct kept_facts *f, const char *of_whom, char out[static KEPT_WORDS_BYTES]);

/* Says whether lost writes are still in the old master's append-only file. They are gone from there once it is a
 * replica. */
enum kept_file { KEPT_IN_NO_FILE, KEPT_MAYBE_IN_FILE /* it is down */, KEPT_IN_FILE };
enum kept_file kept_file_of(const struct model *m, const struct kept_writes *k);

/* Returns what is known of the writes that the old master took after this failover; NULL: nothing. */
const struct kept_writes *kept_of_failover(const struct model *m, const struct failover_record *f);
/* Ends a sentence that begins with how much it was: "are kept", "were given back", "were LOST". */
const char *kept_fate(const struct kept_writes *k);
/* Returns the bytes of failover_lost_bytes, without those that are kept or were given back. */
int64_t kept_bytes_gone(const struct model *m, const struct failover_record *f);

#endif
