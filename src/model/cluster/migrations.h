/*
 * Tracks atomic slot migrations (Valkey 9, Redis 8.4). A master sends whole slot ranges to another
 * master, which takes ownership of all of them at the end. Until then no slot is open, and CLUSTER
 * NODES shows nothing.
 *
 * A migration is failing if the same slots failed twice within 10 minutes, or Redis still retries
 * one that is 10 s old. It is stuck if, for a minute, it has kept its state and its counters, and
 * its target has grown by less than 1 MB.
 */
#ifndef CLUSTER_MIGRATIONS_H
#define CLUSTER_MIGRATIONS_H

#include "model/cluster/slot_text.h"
#include "model/model.h"

/*
 * True if n runs Redis, where the target of a slot migration starts it, retries it after a failure,
 * and knows its outcome. False for Valkey, where the source does all that.
 */
bool migrations_are_imports(const struct node *n);
/*
 * Returns a number that changes with every slot migration, even one that starts and ends between
 * two polls. For Valkey it is the number of bytes exported. For a Redis master it is the config
 * epoch, which rises when the master receives slots.
 */
int64_t migrations_change_counter(const struct node *n);
/*
 * True if n should be queried for its slot migrations: one is new or running, or its outcome is
 * still unknown. asked_mark is the value of migrations_change_counter at the last query.
 */
bool migrations_need_poll(const struct model *m, const struct node *n, int64_t asked_mark);

#define MIGRATION_TEXT_BYTES 200
/* Describes the migration's progress: "snapshotting for 15 s, 40 %, about 22 s left". */
char *migration_progress_text(const struct model *m, const struct slot_migration *g, int64_t now_ms,
			      char out[static MIGRATION_TEXT_BYTES]);
/* Returns the progress from 0 to 1; negative if unknown. */
double migration_progress(const struct model *m, const struct slot_migration *g);
/* Returns the estimated remaining time, or FACT_UNKNOWN. */
int64_t migration_left_ms(const struct model *m, const struct slot_migration *g, int64_t now_ms);
/*
 * Describes what a failover of this master would do to a running migration. Returns false if the
 * master takes part in none.
 */
bool migrations_failover_warning(const struct model *m, const struct node *master, char *out,
				 size_t size);
/* True if a migration from or to this master runs, or ended at since_ms or later. */
bool migrations_involve(const struct model *m, const struct node *master, int64_t since_ms);
/* Returns when a running migration last advanced, if that is a minute ago or more; else 0. */
int64_t migration_stuck_since(const struct model *m, const struct deployment *d,
			      const struct slot_migration *g);
/* Counts the failed attempts to move its slots. 0 unless g failed, and is the last attempt. */
size_t migration_failures(const struct model *m, const struct cluster *c,
			  const struct slot_migration *g);
/* True if an attempt failed, and Redis repeats it by itself. */
bool migration_is_retrying(const struct slot_migration *g);
bool migrations_contain(const struct migrations_facts *f, const char *name);

#endif
