/*
 * Declares the hooks that model_apply calls after an observation or a tick, so that higher layers
 * can update their state and log events.
 */
#ifndef MODEL_HOOKS_H
#define MODEL_HOOKS_H

#include "model/model.h"

/* --- write availability (availability_events.c) --- */
/*
 * Updates whether and since when a master accepts writes, and logs changes. Called after each
 * observation of the master.
 */
void availability_update_node(struct model *m, uint32_t node_id);
/* Updates whether the group's master accepts writes, and logs changes. Called at each tick. */
void availability_update_group(struct model *m, struct group *g);
/* Remembers since when a cluster is down. */
void availability_update_cluster(struct model *m, struct deployment *d);

/* --- data loss (loss_detection.c) --- */
/*
 * Detects that a master has lost keys. Called after an INFO reply has been applied and the groups
 * have been updated.
 */
void data_loss_observe(struct model *m, const struct observation *obs);

/* --- slow masters (slow_events.c) --- */
/*
 * Measures a master's load, and logs when slowness starts and ends. Called after a reply has been
 * applied.
 */
void slow_observe(struct model *m, const struct observation *obs);

/* --- client problems, hot shards, stalls (client_checks.c, hot_shard.c, stalls.c) --- */
/*
 * Tracks MONITOR clients, unread replies, connection leaks and blocking scripts. Called after every
 * observation.
 */
void client_checks_observe(struct model *m, const struct observation *obs);
/*
 * Checks whether master n is far busier than the cluster's other masters. Called at the end of each
 * load measurement interval. n may be NULL.
 */
void hot_shard_update(struct model *m, struct node *n);
/*
 * Adds the short stalls of slow master n to its history. Called at the end of each load measurement
 * interval. n may be NULL.
 */
void stalls_update(const struct node *n);

/* --- lasting problems without an event of their own (problem_log.c) --- */
/* Logs +problem and -problem events when lasting problems start and end. Called once a second. */
void problem_log_update(struct model *m, struct deployment *d);
/* The same for +cause and -cause (cause_log.c). */
void cause_log_update(struct model *m, struct deployment *d);

/* --- events from before redoubt started (prior_events.c) --- */
/*
 * Logs the promotions and restarts from before redoubt started, as far as the servers still show
 * them. Called once, as soon as all servers have replied.
 */
void prior_events_log(struct model *m, struct deployment *d);

/* --- history imported from the previous session (history_import.c) --- */
/*
 * Maps the previous session's events and failovers to the current nodes, and logs what has changed
 * since that session. Called once all servers have replied.
 */
void history_import_resolve(struct model *m, const struct deployment *d);
/*
 * Continues the node's graphs from the previous session's data. Called after an INFO reply has been
 * applied.
 */
void history_import_observe(struct model *m, const struct observation *obs);
/*
 * Returns the time until which the previous session monitored d; INT64_MIN if it did not monitor d.
 * Valid after history_import_resolve.
 */
int64_t history_import_watched_until(const struct model *m, const struct deployment *d);
/*
 * True if n has restarted since the previous session. Compares run ids if both are known. Otherwise
 * compares n's start time, started_ms, with the end of that session.
 */
bool history_import_node_restarted(const struct model *m, const struct node *n, int64_t started_ms);

/* --- acknowledgements (ack.c) --- */
void acks_observe(struct model *m, const struct observation *obs);
/* Removes acknowledgements that have expired or whose alert has ended. */
void acks_expire(struct model *m);

/* --- the goal of a rolling restart (roll_events.c) --- */
void roll_observe(struct model *m, const struct observation *obs);

#endif
