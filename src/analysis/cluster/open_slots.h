/*
 * Analyses open slots, which are migrating from one master to another. A slot is half-open if only
 * one of the two masters reports it, as after an aborted resharding.
 *
 * A migration has stalled if no key has left a master's open slots for a minute; or for 4 s, if
 * they were open at redoubt's start and the master has counted TRYAGAIN.
 */
#ifndef CLUSTER_OPEN_SLOTS_H
#define CLUSTER_OPEN_SLOTS_H

#include "model/model.h"

struct half_open_slot {
	/* The source and the target of the migration; NULL for a node that has left the cluster. */
	const struct node *from, *to;
	const struct node *node; /* the master that reports the slot as open */
	const struct open_slot *slot;
};

#define HALF_OPEN_BYTES WITH_ADDRESSES(4, 240)

/*
 * Finds the half-open slots: only one of the two masters reports their migration. Stores at most
 * max, and returns the total number. Takes time linear in the number of nodes and open slots.
 */
size_t half_open_slots(const struct model *m, const struct deployment *d,
		       struct half_open_slot *out, size_t max);
/* Writes "slot 42 is half-open from 127.0.0.1:7001 to 127.0.0.1:7002". */
char *half_open_text(const struct half_open_slot *h, char *out, size_t size);
/* Returns a phrase for the half-open slot's effect on clients: "new keys in it are refused". */
const char *half_open_impact(const struct half_open_slot *h);
/*
 * Returns the migrating slot of n whose keys should be counted next: the one that was counted
 * longest ago. Returns -1 if no slot is migrating.
 */
int open_slots_next_to_count(const struct node *n);
#define OPEN_KEYS_BYTES 120
/*
 * Writes the progress of a migrating slot as a suffix: ", 217k keys left: about 16 s at 14k/s".
 * Writes "" while the number of keys is unknown.
 */
char *open_keys_text(const struct open_slot *o, int64_t now_ms, char out[static OPEN_KEYS_BYTES]);
/* Returns the last count of the slot's keys; FACT_UNKNOWN if it is missing or stale. */
int64_t open_keys_left(const struct open_slot *o, int64_t now_ms);
/* Returns the estimated time until the last key has moved, or FACT_UNKNOWN. */
int64_t open_keys_left_ms(const struct open_slot *o, int64_t now_ms);
/*
 * Describes what a failover would do to the master's open slots. Returns false if it has none, or
 * if the migration continues on the promoted replica.
 */
bool open_slots_failover_warning(const struct node *master, char *out, size_t size);
/*
 * True if n reports 0 keys for a slot that it neither owns nor imports, even if it has keys there.
 * Redis does so from 8.4 on (cluster.c:clusterCanAccessKeysInSlot).
 */
bool hides_keys_of_other_slots(const struct node *n);
/* Returns a migrating slot of n, if no key has left any of its open slots for long; else NULL. */
const struct open_slot *open_slot_stalled(const struct node *n);
/* True if any slot of the cluster is open, or in an atomic migration. */
bool slots_are_migrating(const struct model *m, const struct deployment *d);
/* The same, but only for slots that move from or to this master. */
bool slots_are_migrating_at(const struct model *m, const struct node *master);
/*
 * True if n's next CLUSTER NODES reply is needed to decide whether a slot is half-open. n is then
 * polled in every round.
 */
bool open_slots_need_poll(const struct node *n);
/*
 * True if n's next CLUSTER NODES reply is needed to decide whether a slot is half-open, and redoubt
 * started only seconds ago. The time limit lets a one-time run finish during a resharding.
 */
bool open_slots_need_initial_poll(const struct model *m, const struct node *n);

#endif
