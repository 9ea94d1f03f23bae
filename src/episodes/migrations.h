/* Atomic slot migrations (Valkey 9, Redis 8.4): a master sends whole ranges of slots to another one, which gets them all at once at
 * the end. Until then no slot is open, and CLUSTER NODES says nothing of it. */
#ifndef EPISODES_MIGRATIONS_H
#define EPISODES_MIGRATIONS_H

#include "facts/slot_text.h"
#include "model/model.h"

/* True for Redis, where the target starts a migration, tries it again after a failure, and knows how it ended. In Valkey
 * the source does. */
bool migrations_are_imports(const struct node *n);
/* Returns a number that changes with each migration, however short: the bytes that Valkey has sent, or the epoch of a Redis
 * master, which it raises when it gets slots. */
int64_t migrations_mark(const struct node *n);
/* True if this node has news of a migration, or has not told how one ended. asked_mark: its mark when it was asked last. */
bool migrations_wait_for(const struct model *m, const struct node *n, int64_t asked_mark);

#define MIGRATION_TEXT_BYTES 200
/* "1000 slots, 0-999"; of several ranges "1500 slots, first 0", for a row that has its progress as well */
char *migration_slots_text(const struct slot_migration *g, char out[static SLOTS_TEXT_BYTES]);
/* "snapshotting for 15 s, 40 %, about 22 s left" */
char *migration_progress_text(const struct model *m, const struct slot_migration *g, int64_t now_ms,
			      char out[static MIGRATION_TEXT_BYTES]);
/* How much of it is done, 0 to 1; below 0: nobody knows. */
double migration_done(const struct model *m, const struct slot_migration *g);
/* How long it will take from now on; FACT_UNKNOWN. */
int64_t migration_left_ms(const struct model *m, const struct slot_migration *g, int64_t now_ms);
/* What a failover of that master means for one that runs; false: none does. */
bool migrations_in_failover(const struct model *m, const struct node *master, char *out,
			    size_t size);

#endif
