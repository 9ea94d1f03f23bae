/*
 * Declares the hooks that model_apply calls after an observation or a tick, so that higher layers
 * can update their state and log events.
 */
#ifndef MODEL_HOOKS_H
#define MODEL_HOOKS_H

#include "model/model.h"

/* --- write availability (availability_events.c) --- */
/*
 * Update whether and since when a master accepts writes, and log changes. Called after each
 * observation of the master, and at each tick.
 */
void availability_update_node(struct model *m, uint32_t node_id);
void availability_update_group(struct model *m, struct group *g);

/* --- data loss (data_loss.c) --- */
/* Called after an INFO reply has been applied and the groups have been updated. */
void data_loss_observe(struct model *m, const struct observation *obs);

/* --- slow masters (slow_events.c) --- */
/* Called after a reply has been applied. */
void slow_observe(struct model *m, const struct observation *obs);

/* --- client problems, hot shards, stalls (client_checks.c, hot_shard.c, stalls.c) --- */
/* Called after every observation. */
void client_checks_observe(struct model *m, const struct observation *obs);
/* Checks whether a master is a hot shard, at the end of a load span. n may be NULL. */
void hot_shard_update(struct model *m, struct node *n);
/* Records the short stalls of a slow master, at the end of a load span. n may be NULL. */
void stalls_update(const struct node *n);

/* --- lasting problems without an event of their own (problem_log.c) --- */
/* Called once a second. */
void problem_log_update(struct model *m, struct deployment *d);

/* --- events from before redoubt started (prior_events.c) --- */
/* Called once, as soon as all members have replied. */
void prior_events_log(struct model *m, struct deployment *d);

/* --- history imported from the previous session (history_import.c) --- */
/*
 * Maps the imported events and failovers to the current nodes, and logs what has changed since.
 * Called once all members have replied.
 */
void history_import_resolve(struct model *m, const struct deployment *d);
/*
 * Continues the node's graphs from the imported data. Called after an INFO reply has been applied.
 */
void history_import_observe(struct model *m, const struct observation *obs);
/*
 * Returns until when the previous session watched d, or INT64_MIN if it did not. Valid after
 * history_import_resolve.
 */
int64_t history_import_watched_until(const struct model *m, const struct deployment *d);
/*
 * True if n started after the previous session ended, judging by its run id or else by started_ms.
 */
bool history_import_node_restarted(const struct model *m, const struct node *n, int64_t started_ms);

/* --- acknowledgements (ack.c) --- */
void acks_observe(struct model *m, const struct observation *obs);
/* Removes acknowledgements that have expired or whose alert has ended. */
void acks_expire(struct model *m);

/* --- the goal of a rolling restart (roll_events.c) --- */
void roll_observe(struct model *m, const struct observation *obs);

#endif
