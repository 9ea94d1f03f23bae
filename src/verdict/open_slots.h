/* Open slots: on their way from one master to another. Half-open: only one of the two says so,
 * which a reshard that broke off leaves behind. */
#ifndef VERDICT_OPEN_SLOTS_H
#define VERDICT_OPEN_SLOTS_H

#include "model/model.h"

struct half_open_slot {
	const struct node *from, *to; /* either may be NULL: it is no member any more */
	const struct node *node;      /* the one that says so */
	const struct open_slot *slot;
};

#define HALF_OPEN_BYTES 240

/* Returns how many there are, fills at most max. Linear in the nodes and their open slots. */
size_t half_open_slots(const struct model *m, const struct deployment *d,
		       struct half_open_slot *out, size_t max);
/* "slot 42 is half-open from 127.0.0.1:7001 to 127.0.0.1:7002" */
char *half_open_text(const struct half_open_slot *h, char *out, size_t size);
/* What it means for clients. */
const char *half_open_cost(const struct half_open_slot *h);
/* The slot of that node whose keys were counted longest ago; -1: none is on its way to another one. */
int open_slots_to_count(const struct node *n);
#define OPEN_KEYS_BYTES 120
/* ", 217k keys left: about 16 s at 14k/s"; "" while nobody knows. */
char *open_keys_text(const struct open_slot *o, int64_t now_ms, char out[static OPEN_KEYS_BYTES]);
/* As they were counted last; FACT_UNKNOWN. */
int64_t open_keys_left(const struct open_slot *o, int64_t now_ms);
/* Until its last key will have moved; FACT_UNKNOWN. */
int64_t open_keys_left_ms(const struct open_slot *o, int64_t now_ms);
/* What a failover of a shard means for slots that its master has open; false: it has none, or they
 * go on with its replica. */
bool open_slots_in_failover(const struct node *master, char *out, size_t size);
/* From Redis 8.4 on, a node reports no keys for a slot that it neither owns nor imports, even if it has some
 * (cluster.c:clusterCanAccessKeysInSlot). */
bool hides_keys_of_other_slots(const struct node *n);
/* The commands that close it, to be copied. */
char *half_open_remedy(const struct half_open_slot *h, char *out, size_t size);
/* Whether one of its slots is half-open shows with its next answer: it is asked in each round. */
bool open_slots_wait_for(const struct node *n);
/* The same, but for seconds only: a snapshot in the middle of a reshard must end. */
bool open_slots_first_look(const struct model *m, const struct node *n);

#endif
